// A comparison for spreadsheets.

#include <fmt/format.h>

#include "sim/explore/compare.hpp"
#include "sim/scenario/counts.hpp"

namespace logarium::explore {
namespace {

// A field as RFC 4180 has it. One that a spreadsheet would take for a formula stays text.
std::string csv_field(std::string_view text) {
  std::string out;
  const bool formula =
      !text.empty() && std::string_view("=+-@").find(text.front()) != std::string_view::npos;
  if (formula) out += '\'';
  for (const char c : text) out += c == '"' ? std::string("\"\"") : std::string(1, c);
  const bool plain = out.find_first_of(",\"\r\n") == std::string::npos;
  return plain ? out : '"' + out + '"';
}

}  // namespace

std::string to_csv(const Comparison& comparison) {
  std::string out = "count,scenario";
  for (const auto& [name, value] : comparison.variants.front().settings) {
    out += "," + csv_field(name);
  }
  out += ",median,least,greatest\r\n";
  for (const std::string_view count : comparison.rows()) {
    for (const VariantResult& one : comparison.variants) {
      const Spread spread = one.spread(count);
      out += std::string(count) + "," + csv_field(one.name);
      for (const auto& [of, value] : one.settings) out += "," + csv_field(value);
      out += fmt::format(",{},{},{}\r\n", spread.median, spread.least, spread.greatest);
    }
  }
  return out;
}

}  // namespace logarium::explore
