#include "sim/import/config_text.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "engine/config/kafka_names.hpp"
#include "engine/config/value_text.hpp"
#include "sim/import/hard_wrap.hpp"
#include "sim/import/pasted.hpp"
#include "sim/scenario/config_names.hpp"

namespace logarium::importer {
namespace {

constexpr auto kNowhere = std::string_view::npos;
constexpr std::string_view kHead = "Config values:";

std::string_view without_leading_quotes(std::string_view line) {
  while (without_blanks(line).starts_with('>') && line.find('>') < 2) {
    line.remove_prefix(line.find('>') + 1);
    if (line.starts_with(' ')) line.remove_prefix(1);
  }
  return line;
}

// A fence may touch the first and the last line of its block.
struct FencedLine {
  std::string_view text;
  bool fence_before = false, fence_after = false;
};

FencedLine without_fences(std::string_view line) {
  FencedLine out{line};
  const std::string_view bare = without_blanks(line);
  if (bare.starts_with("```") || bare.starts_with("~~~")) {
    // A word after it names a language.
    const bool has_config = bare.find_first_of("=:") != kNowhere;
    out = {has_config ? bare.substr(bare.find_first_not_of(bare.front())) : "", true};
  } else if ((bare.starts_with("{code") || bare.starts_with("{noformat")) &&
             bare.find('}') != kNowhere) {
    out = {bare.substr(bare.find('}') + 1), true};
  } else if (bare.size() > 2 && bare.front() == '`' && bare.find('`', 1) == bare.size() - 1) {
    return {bare.substr(1, bare.size() - 2)};
  }
  for (const std::string_view fence : {"```", "{code}", "{noformat}"}) {
    if (!without_blanks(out.text).ends_with(fence)) continue;
    out.text = out.text.substr(0, out.text.rfind(fence));
    out.fence_after = true;
  }
  return out;
}

bool is_head(std::string_view line) {
  line = without_blanks(line);
  return line.ends_with(kHead) && !line.starts_with('#') && !line.starts_with('!');
}

// "kafka-1" of "kafka-1  | ...": Docker Compose mixes the lines of its containers.
std::string_view container_of(std::string_view line) {
  const std::string_view before = without_blanks(line.substr(0, line.find(" |")));
  return line.find(" |") != kNowhere && before.find_first_of(" \t=") == kNowhere ? before : "";
}

std::vector<std::string_view> words_before_value(std::string_view line) {
  return split(line.substr(0, line.find(" =")), " \t");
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
  const std::string_view title = lines[head].substr(0, lines[head].rfind(kHead));
  LoggedConfigs::Dump out{title.substr(title.find_last_of(" \t.:]") + 1), {}};
  std::size_t words = 0;
  std::string last;
  bool interrupted = false;
  for (std::size_t i = head + 1; i < lines.size(); ++i) {
    const std::string_view line = lines[i];
    if (without_blanks(line).empty() || container_of(line) != container_of(lines[head])) continue;
    if (is_head(line)) break;
    const std::vector<std::string_view> before = words_before_value(line);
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

// "broker 1" of "All configs for broker 1 are:", which kafka-configs prints; else empty.
std::string_view entity_in(std::string_view line) {
  constexpr std::string_view kFor = "onfigs for ", kAre = " are:";
  line = without_blanks(line);
  const std::size_t at = line.find(kFor);
  if (at == kNowhere || !line.ends_with(kAre) || line.starts_with('#')) return {};
  line.remove_suffix(kAre.size());
  return line.substr(std::min(at + kFor.size(), line.size()));
}

// Files that head or tail has joined, and the brokers of kafka-configs.
Result<std::vector<Entries>> listed_servers(std::string_view text) {
  std::vector<std::string> parts(1);
  for (int number = 1; const std::string_view line : lines_with_empty_ones(text)) {
    if (const std::string_view entity = entity_in(line); entity.starts_with("broker ")) {
      parts.push_back(fmt::format("broker.id={}\n", entity.substr(entity.find(' '))));
    } else if (entity.starts_with("brokers ") || line.starts_with("==> ")) {
      parts.emplace_back();
    } else if (!entity.empty()) {
      return Error{
          fmt::format("{}: these configs are not a broker's; those of topics come with "
                      "kafka-topics --describe, for --describe",
                      number)};
    } else if (const std::size_t end = line.find(" sensitive=");
               end == kNowhere || !line.substr(0, end).ends_with("=null")) {
      parts.back().append(line.substr(0, end)) += '\n';
    }
    ++number;
  }
  std::vector<Entries> out;
  for (const std::string& part : parts) out.push_back(live::parse_properties(part));
  return out;
}

}  // namespace

std::string without_markup(std::string_view text, const std::string& file, Notes& notes) {
  const std::string plain = without_odd_blanks(text);
  std::vector<FencedLine> lines;
  int fences = 0;
  for (const std::string_view line : lines_with_empty_ones(plain)) {
    const FencedLine& one = lines.emplace_back(without_fences(without_leading_quotes(line)));
    fences += (one.fence_before ? 1 : 0) + (one.fence_after ? 1 : 0);
  }
  const bool has_blocks = fences > 0 && fences % 2 == 0;
  std::string out;
  bool inside = false;
  for (const auto& [line, fence_before, fence_after] : lines) {
    inside = inside != fence_before;
    if (inside || !has_blocks) {
      out += line;
    } else if (!without_blanks(line).empty()) {
      notes.add(Notes::Kind::kLeftOut, "the text outside the code blocks of", file);
    }
    inside = inside != fence_after;
    out += '\n';
  }
  return out;
}

LoggedConfigs logged_configs(std::string_view text) {
  const TextLines lines = lines_with_empty_ones(text);
  std::vector<bool> taken(lines.size());
  LoggedConfigs out;
  for (std::size_t i = 0; i < lines.size(); ++i) {
    if (is_head(lines[i])) out.dumps.push_back(dump_at(lines, i, taken));
    const std::string name(without_blanks(lines[i].substr(0, lines[i].find('='))));
    if (!taken[i] && (is_client_config(name) || scenario::is_of_servers(name)))
      out.properties.append(without_blanks(lines[i])) += '\n';
  }
  return out;
}

Result<std::vector<Entries>> server_entries(std::string_view text) {
  LoggedConfigs logged = logged_configs(text);
  if (logged.dumps.empty()) return listed_servers(text);
  std::vector<Entries> out = {live::parse_properties(logged.properties)};
  for (LoggedConfigs::Dump& dump : logged.dumps) {
    if (dump.kind == "Kafka") out.push_back(std::move(dump.entries));
  }
  return out;
}

}  // namespace logarium::importer
