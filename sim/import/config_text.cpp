#include "sim/import/config_text.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <set>
#include <utility>

#include "engine/config/kafka_names.hpp"
#include "engine/config/value_text.hpp"
#include "sim/import/client_file.hpp"
#include "sim/import/hard_wrap.hpp"
#include "sim/import/markup.hpp"
#include "sim/import/pasted.hpp"
#include "sim/scenario/config_names.hpp"

namespace logarium::importer {
namespace {

constexpr std::string_view kHead = "Config values:";

bool is_head(std::string_view line) {
  line = without_blanks(line);
  return (line.ends_with(kHead) || line.find("KafkaConfig values:") != kNowhere) &&
         !line.starts_with('#') && !line.starts_with('!');
}

std::string_view kind_in(std::string_view head) {
  for (const std::string_view kind : {"Kafka", "Producer", "Consumer"}) {
    if (head.substr(0, head.rfind(kHead)).ends_with(kind)) return kind;
  }
  return {};
}

bool is_client_config(const std::string& name) {
  return scenario::has_config(scenario::ConfigKind::kProducer, name) ||
         scenario::has_config(scenario::ConfigKind::kConsumer, name) ||
         scenario::has_no_effect(name);
}

// A list is logged as "[class a, class b]".
std::string logged_value(std::string_view text) {
  if (!text.starts_with('[') || !text.ends_with(']')) return std::string(text);
  std::string out;
  for (const std::string_view item : split(text.substr(1, text.size() - 2), ", ")) {
    if (item != "class") out.append(out.empty() ? "" : ",").append(item);
  }
  return out;
}

// The lines of a dump have one shape. Other messages may stand between them or follow, so after one
// of those only a known config counts; of a client, one that continues the alphabetical order.
LoggedConfigs::Dump dump_at(const TextLines& lines, std::size_t head, std::vector<bool>& taken) {
  constexpr std::size_t kForeignLinesMax = 1000;
  LoggedConfigs::Dump out{kind_in(lines[head]), static_cast<int>(head + 1), {}};
  const bool mixed = head + 1 < lines.size() && !container_of(lines[head + 1]).empty();
  std::size_t words = 0, own = head;
  std::string last;
  bool interrupted = false;
  for (std::size_t i = head + 1; i < lines.size() && i - own < kForeignLinesMax; ++i) {
    const std::string_view line = lines[i];
    if (without_blanks(line).empty() || (mixed && container_of(line) != container_of(lines[head])))
      continue;
    if (is_head(line)) break;
    own = i;
    const std::vector<std::string_view> before = split(line.substr(0, line.find(" =")), " \t");
    const bool sets = line.find(" =") != kNowhere && !before.empty();
    if (words == 0 && sets) words = before.size();
    interrupted = interrupted || !sets || before.size() != words;
    if (!sets || before.size() != words) continue;
    const std::string name(before.back());
    if (interrupted && (out.kind == "Kafka" ? !scenario::is_of_servers(name)
                                            : name <= last || !is_client_config(name)))
      continue;
    last = name;
    taken[i] = true;
    std::string value = logged_value(without_blanks(line.substr(line.find(" =") + 2)));
    if (value != "null" && !value.empty())
      out.entries.push_back({name, std::move(value), static_cast<int>(i + 1)});
  }
  return out;
}

// Files that head or tail has joined.
std::vector<Entries> joined_files(std::string_view text) {
  std::set<std::string> ids, roles;
  for (const live::PropertyLine& entry : live::parse_properties(text)) {
    if (entry.name == "broker.id" || entry.name == "node.id") ids.insert(entry.value);
    if (entry.name == "process.roles") roles.insert(entry.value);
  }
  std::vector<std::string> parts(1);
  for (const std::string_view line : lines_with_empty_ones(text)) {
    // grep leaves the entries of kafka-configs without their title.
    const std::size_t end =
        line.find("DYNAMIC_TOPIC_CONFIG") == kNowhere ? line.find(" sensitive=") : kNowhere;
    if (line.starts_with("==> ")) {
      if (ids.size() > 1 || roles.size() > 1) parts.emplace_back();
    } else if (end == kNowhere || !line.substr(0, end).ends_with("=null")) {
      parts.back().append(line.substr(0, end)) += '\n';
    }
  }
  std::vector<Entries> out;
  for (const std::string& part : parts) out.push_back(live::parse_properties(part));
  return out;
}

// Whether the line continues the list of addresses in `entry`.
bool continues_addresses(std::string_view entry, std::string_view line) {
  constexpr std::string_view kDigits = "0123456789";
  constexpr std::size_t kListBytesMax = 8192;
  if (entry.size() > kListBytesMax) return false;
  const std::string_view name = without_blanks(entry.substr(0, entry.find('=')));
  const auto names_addresses = [name](std::string_view end) { return name.ends_with(end); };
  if (!entry.contains('=') || entry.starts_with('#') || entry.ends_with('\\') || line.empty() ||
      line.contains('=') || line.contains(": ") || line.starts_with('#') ||
      std::ranges::none_of(std::array{"servers", "listeners", "voters", "connect", "broker.list"},
                           names_addresses))
    return false;
  const std::string head(line.substr(0, line.find(':')));
  Notes unused;
  Entries alone(1);
  alone.front().name = head;
  if (head.starts_with("spring.") || scenario::is_of_servers(head) || is_client_config(head) ||
      from_librdkafka(alone, unused))
    return false;
  const bool has_port = kDigits.contains(line.back()) || line.ends_with(',') || line.contains('/');
  const bool is_whole =
      entry.substr(0, entry.find_last_not_of(kDigits) + 1).ends_with(':') && !entry.ends_with(':');
  return (line.contains(':') && has_port && !is_whole) || line.starts_with(',') ||
         line.substr(0, line.find(',')).find_first_not_of(kDigits) == kNowhere;
}

}  // namespace

std::string with_whole_addresses(std::string_view text, Notes& notes) {
  std::vector<std::string> lines;
  std::size_t last = 0;  // the lines after it have joined it
  for (const std::string_view line : lines_with_empty_ones(text)) {
    if (lines.empty() || !continues_addresses(without_blanks(lines[last]), without_blanks(line))) {
      last = lines.size();
      lines.emplace_back(line);
      continue;
    }
    lines[last].erase(lines[last].find_last_not_of(" \t\r") + 1).append(without_blanks(line));
    lines.emplace_back();
    notes.add(Notes::Kind::kAssumed, "a list of addresses goes on in the next line");
  }
  return fmt::format("{}\n", fmt::join(lines, "\n"));
}

LoggedConfigs logged_configs(std::string_view text, Notes& notes) {
  const TextLines lines = lines_with_empty_ones(text);
  std::vector<bool> taken(lines.size());
  LoggedConfigs out;
  if (std::ranges::none_of(lines, is_head)) return out;
  bool continues = false;
  for (std::size_t i = 0; i < lines.size(); ++i) {
    if (is_head(lines[i])) out.dumps.push_back(dump_at(lines, i, taken));
    const std::string_view before = lines[i].substr(0, lines[i].find('='));
    const std::string name(without_blanks(before));
    const bool sets = !taken[i] && before != lines[i] &&
                      (is_client_config(name) || scenario::is_of_servers(name));
    const bool kept = continues || (sets && !before.ends_with(' '));
    // Any other name may be a part of a secret.
    if (sets && !kept && scenario::owner_of(name))
      notes.add(Notes::Kind::kLeftOut, "logged configs that are not below their \"Config values:\"",
                name);
    out.properties.append(kept ? lines[i] : "") += '\n';
    continues = kept && lines[i].ends_with('\\');
  }
  return out;
}

std::vector<Entries> server_entries(std::string_view text, Notes& notes) {
  LoggedConfigs logged = logged_configs(text, notes);
  std::erase_if(logged.dumps, [](const auto& dump) { return dump.kind != "Kafka"; });
  if (logged.dumps.empty())
    return joined_files(logged.properties.empty() ? text : logged.properties);
  // Other lines belong to the dump above them, or to the first.
  std::vector<Entries> out;
  const Entries others = live::parse_properties(logged.properties);
  auto other = others.begin();
  for (std::size_t i = 0; i < logged.dumps.size(); ++i) {
    Entries& entries = out.emplace_back(std::move(logged.dumps[i].entries));
    const bool last = i + 1 == logged.dumps.size();
    for (; other != others.end() && (last || other->line < logged.dumps[i + 1].line); ++other)
      entries.push_back(*other);
    std::ranges::stable_sort(entries, {}, &live::PropertyLine::line);
  }
  return out;
}

}  // namespace logarium::importer
