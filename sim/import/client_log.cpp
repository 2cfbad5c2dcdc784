// The Java client's configs as it logs them when it starts.
#include <fmt/format.h>

#include <map>

#include "engine/config/value_text.hpp"
#include "sim/import/client_file.hpp"
#include "sim/import/hard_wrap.hpp"

namespace logarium::importer {
namespace {

// The client logs a list as "[class a, class b]".
std::string logged_value(std::string_view text) {
  if (!text.starts_with('[') || !text.ends_with(']')) return std::string(text);
  std::string out;
  for (const std::string_view item : split(text.substr(1, text.size() - 2), ", ")) {
    if (item != "class") out.append(out.empty() ? "" : ",").append(item);
  }
  return out;
}

}  // namespace

Result<Entries> logged_entries(std::string_view text) {
  std::map<std::string, std::string> seen;
  std::string_view prefix;
  int number = 0;
  for (const std::string_view whole : lines_with_empty_ones(text)) {
    ++number;
    const std::string_view line = without_blanks(whole);
    if (line.ends_with("Config values:")) {
      prefix = line.ends_with("ProducerConfig values:")   ? "producer."
               : line.ends_with("ConsumerConfig values:") ? "consumer."
                                                          : "";
      continue;
    }
    // A container's name or a time may stand before each line.
    const std::size_t equals = line.find(" = ");
    if (prefix.empty() || equals == std::string_view::npos) continue;
    const std::size_t blank = line.find_last_of(" \t", equals - 1);
    const std::size_t start = blank == std::string_view::npos ? 0 : blank + 1;
    const std::string_view name = line.substr(start, equals - start);
    const std::string value = logged_value(without_blanks(line.substr(equals + 3)));
    if (value == "null" || value.empty() || name == "client.id") continue;
    const auto [known, fresh] = seen.try_emplace(std::string(prefix).append(name), value);
    if (fresh || known->second == value || name == "group.instance.id") continue;
    return Error{fmt::format("{}: the log has several {}s that differ; give each a file of its own",
                             number, prefix.substr(0, prefix.size() - 1))};
  }
  Entries out;
  for (const auto& [name, value] : seen) out.push_back({name, value});
  return out;
}

}  // namespace logarium::importer
