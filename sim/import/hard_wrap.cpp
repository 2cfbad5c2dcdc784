#include "sim/import/hard_wrap.hpp"

#include <algorithm>
#include <cctype>
#include <vector>

#include "engine/config/value_text.hpp"
#include "sim/import/topic_lines.hpp"

namespace logarium::importer {
namespace {

std::size_t columns_of(std::string_view line) {
  constexpr std::size_t kTab = 8;
  std::size_t columns = 0;
  for (const char one : line) columns += one == '\t' ? kTab - columns % kTab : 1;
  return columns;
}

bool begins_row(std::string_view line) {
  return lower_case(line).find("topic:") != std::string::npos;
}

// Whether the next line can only be the rest of this one: a remark or a prompt would not look so.
bool is_rest_of_line(const TextLines& lines, std::size_t i) {
  const std::string_view rest = lines[i + 1];
  const std::string joined = std::string(lines[i]) + std::string(rest);
  if (joined.find("Configs:") != std::string::npos && rest.find("Partition:") != std::string::npos)
    return false;
  // Mail programs wrap at blanks, too, and such lines need no joining.
  const bool after_label = lines[i].ends_with(':') && !rest.starts_with(' ');
  if (begins_with_label(rest) || (after_label && count_labels(rest) > 0)) return false;
  if (count_labels(joined) > count_labels(lines[i])) return true;
  const auto is_alnum = [](char one) { return std::isalnum(static_cast<unsigned char>(one)) != 0; };
  const std::string_view word = rest.substr(0, rest.find_last_not_of(" \t") + 1);
  if (word.find_first_of(" \t") != std::string_view::npos || std::ranges::none_of(word, is_alnum))
    return false;
  return word.find_first_of("0123456789=") != std::string_view::npos ||
         (i + 2 < lines.size() && begins_row(lines[i + 2]));
}

}  // namespace

TextLines lines_with_empty_ones(std::string_view text) {
  TextLines out;
  for (std::size_t at = 0; at < text.size();) {
    std::string_view line = text.substr(at, text.find('\n', at) - at);
    at += line.size() + 1;
    if (line.ends_with('\r')) line.remove_suffix(1);
    out.push_back(line);
  }
  return out;
}

std::string without_quote_marks(std::string_view text) {
  std::string out;
  for (std::string_view line : lines_with_empty_ones(text)) {
    while (line.starts_with('>')) line.remove_prefix(line.starts_with("> ") ? 2 : 1);
    out.append(line).push_back('\n');
  }
  return out;
}

std::string without_long_line_ends(std::string_view text) {
  std::string out;
  for (const std::string_view line : lines_with_empty_ones(text)) {
    // The first line may have had a command before it.
    const bool joins = out.empty() || line.size() >= kWrapWidthMin;
    out.append(line).append(joins ? "" : "\n");
  }
  return out;
}

std::string without_hard_wraps(std::string_view text) {
  const TextLines lines = lines_with_empty_ones(text);
  std::size_t width = 0;
  for (const std::string_view line : lines) {
    if (count_labels(line) > 0) width = std::max(width, columns_of(line));
  }
  const auto full = [&](std::size_t i) {
    return i + 1 < lines.size() && columns_of(lines[i]) == width && !lines[i + 1].empty() &&
           !begins_row(lines[i + 1]);
  };
  bool wrapped = false;
  for (std::size_t i = 0; i < lines.size() && !wrapped && width >= kWrapWidthMin; ++i)
    wrapped = full(i) && count_labels(lines[i]) > 0 && is_rest_of_line(lines, i);
  if (!wrapped) return std::string(text);
  std::string out;
  for (std::size_t i = 0; i < lines.size(); ++i) {
    const std::size_t first = i;
    out += lines[i];
    while (count_labels(lines[first]) > 0 && full(i)) out += lines[++i];
    out.append(i - first + 1, '\n');
  }
  return out;
}

}  // namespace logarium::importer
