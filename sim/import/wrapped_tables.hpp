#pragma once
// The tables of kafka-consumer-groups are wider than most terminals and mails. A terminal wraps
// them at its width, also inside a word, and a mail program wraps them at blanks.

#include <string>
#include <string_view>

namespace logarium::importer {

// Puts the head and each row of such a table on one line again. Empty lines take the place of their
// parts, so that all other lines keep their numbers. Log messages do not end a table.
[[nodiscard]] std::string with_joined_rows(std::string_view text);

}  // namespace logarium::importer
