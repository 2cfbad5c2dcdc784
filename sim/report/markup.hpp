#pragma once
// Markup: text of users in HTML and XML, where it stays text.

#include <string>
#include <string_view>

namespace logarium::run {

// For elements and for attributes in double quotes. Neither language has a place for other control
// characters than the end of a line, not even escaped: they become spaces.
[[nodiscard]] std::string markup_text(std::string_view text);

}  // namespace logarium::run
