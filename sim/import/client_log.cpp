// The Java client's configs as it logs them when it starts.
#include <fmt/format.h>

#include <algorithm>
#include <map>

#include "engine/config/value_text.hpp"
#include "sim/import/client_file.hpp"
#include "sim/import/hard_wrap.hpp"
#include "sim/scenario/config_names.hpp"

namespace logarium::importer {
namespace {

constexpr std::string_view kHead = "Config values:";

bool is_head(std::string_view line) {
  return line.ends_with(kHead) && !line.starts_with('#') && !line.starts_with('!');
}

// "acks = 1", perhaps behind some words, such as a container's name.
std::optional<live::PropertyLine> logged_line(std::string_view line, std::size_t words_before) {
  const std::size_t equals = line.find(" =");
  if (equals == std::string_view::npos) return std::nullopt;
  const std::vector<std::string_view> words = split(line.substr(0, equals), " \t");
  if (words.size() != words_before + 1) return std::nullopt;
  return live::PropertyLine{std::string(words.back()),
                            std::string(without_blanks(line.substr(equals + 2)))};
}

bool is_client_config(const std::string& name) {
  return scenario::has_config(scenario::ConfigKind::kProducer, name) ||
         scenario::has_config(scenario::ConfigKind::kConsumer, name) ||
         scenario::has_no_effect(name);
}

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

bool is_client_log(std::string_view text) {
  return std::ranges::any_of(lines_with_empty_ones(text),
                             [](std::string_view line) { return is_head(without_blanks(line)); });
}

Result<Entries> logged_entries(std::string_view text) {
  const TextLines lines = lines_with_empty_ones(text);
  std::map<std::string, std::string> seen;
  for (std::size_t head = 0; head + 1 < lines.size(); ++head) {
    const std::string_view line = without_blanks(lines[head]);
    const std::string_view kind = line.ends_with("ProducerConfig values:")   ? "producer"
                                  : line.ends_with("ConsumerConfig values:") ? "consumer"
                                                                             : "";
    if (kind.empty() || !is_head(line)) continue;
    // The lines of a block have one shape. Other messages may stand between them or follow, so
    // after one of those only a client's config that continues the alphabetical order counts.
    const std::size_t words =
        split(lines[head + 1].substr(0, lines[head + 1].find(" =")), " \t").size();
    std::string last;
    bool interrupted = false;
    for (std::size_t i = head + 1;
         i < lines.size() && words > 0 && !is_head(without_blanks(lines[i])); ++i) {
      const std::optional<live::PropertyLine> entry = logged_line(lines[i], words - 1);
      interrupted = interrupted || !entry;
      if (!entry || (interrupted && (entry->name <= last || !is_client_config(entry->name))))
        continue;
      last = entry->name;
      const std::string value = logged_value(entry->value);
      if (value == "null" || value.empty() || entry->name == "client.id") continue;
      const auto [known, fresh] = seen.try_emplace(fmt::format("{}.{}", kind, entry->name), value);
      const bool per_instance =
          entry->name == "group.instance.id" || entry->name == "transactional.id";
      if (fresh || known->second == value || per_instance) continue;
      return Error{fmt::format(
          "{}: the log has several {}s that differ; give each a file of its own", i + 1, kind)};
    }
  }
  Entries out;
  for (const auto& [name, value] : seen) out.push_back({name, value});
  return out;
}

}  // namespace logarium::importer
