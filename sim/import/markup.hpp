#pragma once
// What mail, Markdown, Jira and container logs add to a pasted text.

#include <string>
#include <string_view>

#include "sim/import/facts.hpp"

namespace logarium::importer {

inline constexpr auto kNowhere = std::string_view::npos;

// Without the ">" marks at its start.
[[nodiscard]] std::string_view without_reply_marks(std::string_view line);

// "kafka-1" of "kafka-1  | ...", or empty. Docker Compose and kubectl mix the lines of containers.
[[nodiscard]] std::string_view container_of(std::string_view line);

// The messages of lines in Docker's json-file format, {"log":"...\n","stream":...}, in their place.
[[nodiscard]] std::string without_json_log(std::string_view text);

// Without quote marks, fences and what lies around them, and the characters that browsers and
// editors add. Every line keeps its number.
[[nodiscard]] std::string without_markup(std::string_view text, const std::string& file,
                                         Notes& notes);

}  // namespace logarium::importer
