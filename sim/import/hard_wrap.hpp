#pragma once
// A terminal breaks long lines at its width, also inside a word or a number.

#include <string>
#include <string_view>
#include <vector>

namespace logarium::importer {

// No terminal or mail program wraps at fewer columns.
inline constexpr std::size_t kWrapWidthMin = 40;

using TextLines = std::vector<std::string_view>;
[[nodiscard]] TextLines lines_with_empty_ones(std::string_view text);

// Removes the ">" with which mail programs and Markdown begin quoted lines.
[[nodiscard]] std::string without_quote_marks(std::string_view text);

// Joins each line that may have been wrapped with the next one. It is for JSON.
[[nodiscard]] std::string without_long_line_ends(std::string_view text);

// Joins the lines of kafka-topics --describe that were broken so. Empty lines take the place of
// their parts, so that all other lines keep their numbers.
[[nodiscard]] std::string without_hard_wraps(std::string_view text);

}  // namespace logarium::importer
