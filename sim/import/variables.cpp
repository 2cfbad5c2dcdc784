#include "sim/import/variables.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <map>
#include <optional>
#include <set>
#include <utility>
#include <vector>

#include "engine/config/value_text.hpp"
#include "engine/live/environment.hpp"
#include "sim/import/hard_wrap.hpp"
#include "sim/import/manifest.hpp"
#include "sim/import/markup.hpp"
#include "sim/scenario/config_names.hpp"

namespace logarium::importer {
namespace {

// As a shell splits it: without quotes, a comment and the backslash at its end. A quote that stays
// open, or a command in backquotes, leaves its word without a known value.
std::vector<std::string> shell_words(std::string_view line) {
  std::vector<std::string> out(1);
  char quote = 0;
  for (const char c : line) {
    if (quote == 0 && c == '#' && out.back().empty()) break;
    if (c == '`') {
      out.back() += kNoValue;
    } else if (quote == 0 ? c == '"' || c == '\'' : c == quote) {
      quote = quote == 0 ? c : '\0';
    } else if (quote != 0 || !std::string_view(" \t\r;").contains(c)) {
      out.back() += c;
    } else if (!out.back().empty()) {
      out.emplace_back();
    }
  }
  if (quote != 0) out.back() += kNoValue;
  std::erase_if(out, [](const std::string& word) { return word.empty() || word == "\\"; });
  return out;
}

// What one line sets.
struct Assignments {
  Properties variables;
  std::vector<std::string> overrides;  // of kafka-server-start.sh
};

// Any command may have "A=b" among its words. "KAFKA_A: b" is a line of YAML that is not valid.
Assignments assignments_in(std::string_view line) {
  Assignments out;
  if (line.starts_with("//") || line.starts_with('!') || line.starts_with(';')) return out;
  std::string* value = nullptr;  // in YAML it follows a blank, and a list may have blanks
  bool overrides = false;
  std::string plain(line);
  // A JSON list, as of `docker inspect` or a Dockerfile's CMD.
  const bool is_list = line.ends_with(']') && (line.starts_with('[') || line.contains(" [\""));
  for (std::size_t at = 0; is_list && (at = plain.find("\",", at)) != kNowhere;) plain[++at] = ' ';
  for (std::size_t at = 0; (at = plain.find("--override=", at)) != kNowhere;)
    plain[plain.find('=', at)] = ' ';
  const std::vector<std::string> words = shell_words(plain);
  // A Dockerfile's "ENV NAME VALUE", whose value is the rest of the line.
  if (words.size() > 2 && words[0] == "ENV" && variable_at_start(words[1]) == words[1]) {
    out.variables[words[1]] = fmt::format("{}", fmt::join(words.begin() + 2, words.end(), " "));
    return out;
  }
  for (std::string_view word : words) {
    if (word == "echo" || word == "printf") break;
    const bool first = word.data() == words.front().data();
    for (const std::string_view option : {"--env=", "-e", "["}) {
      if (word.starts_with(option)) word.remove_prefix(option.size());
    }
    if (is_list && word.ends_with(']')) word.remove_suffix(1);
    const std::string name(variable_at_start(word));
    const std::string_view rest = word.substr(name.size());
    if (std::exchange(overrides, word == "--override")) {
      out.overrides.emplace_back(word);
    } else if (first && rest.starts_with(':') && name.starts_with(kOfKafka)) {
      value = &(out.variables[name] = rest.substr(1));
    } else if (value != nullptr && !word.empty() && (value->empty() || value->ends_with(','))) {
      // Only valid YAML has blocks, anchors and aliases. kubectl describes references.
      *value +=
          value->empty() && std::string_view(">|&*(<").contains(word.front()) ? kNoValue : word;
    } else if (rest.starts_with('=') && !name.empty()) {
      std::string& own = out.variables[name] = rest.substr(1);
      value = first && own.ends_with(',') ? &own : nullptr;
    } else {
      value = nullptr;
    }
  }
  return out;
}

// Replaces $A, ${A}, ${A:-default} and Kubernetes' $(A). A placeholder without a value leaves the
// whole value unknown.
std::string with_values(const std::string& variable, std::string_view value,
                        const Properties& known, Notes& notes) {
  constexpr std::size_t kBytesMax = 1024;
  std::string out;
  for (std::size_t at = value.find('$'); at != kNowhere; at = value.find('$')) {
    out += value.substr(0, at);
    value.remove_prefix(at + 1);
    std::string_view inner = variable_at_start(value);
    if (value.starts_with('{') || value.starts_with('(')) {
      const std::size_t end = value.find(value.starts_with('{') ? '}' : ')');
      if (end == kNowhere) return std::string(kNoValue);
      inner = value.substr(1, end - 1);
      value.remove_prefix(2);
    }
    value.remove_prefix(inner.size());
    const std::string name(variable_at_start(inner));
    std::string_view rest = inner.substr(name.size());
    if (rest.starts_with(':')) rest.remove_prefix(1);
    const auto found = known.find(name);
    const bool has_value = found != known.end() && !found->second.empty();
    if (has_value && (rest.empty() || rest.starts_with('-') || rest.starts_with('?'))) {
      out += found->second;
    } else if (rest.starts_with('-') && !rest.contains('$')) {
      out += rest.substr(1);
      if (variable.starts_with(kOfKafka))
        notes.add(Notes::Kind::kAssumed, "these variables have their placeholders' defaults",
                  variable);
    } else {
      return std::string(kNoValue);
    }
    if (out.size() > kBytesMax) return std::string(kNoValue);
  }
  return out.append(value);
}

struct Container {
  std::vector<live::EnvironmentSetting> settings, overrides;

  // Tools and applications have such variables, too. Confluent's setup jobs give them the value
  // "ignored".
  [[nodiscard]] bool is_server() const {
    const auto of_servers = [](const auto& one) { return scenario::is_of_servers(one.name); };
    const auto has = [this](std::string_view name) {
      return std::ranges::contains(settings, name, &live::EnvironmentSetting::name);
    };
    return std::ranges::any_of(settings, of_servers) &&
           !std::ranges::contains(settings, "ignored", &live::EnvironmentSetting::value) &&
           (has("node.id") || has("broker.id") || has("listeners") ||
            !(has("bootstrap.servers") || has("brokers")));
  }
};

// Appends the configs of the one server among the containers. The first stands for what they share.
Result<> add_variables(std::vector<Container> containers, std::string& out, Notes& notes) {
  for (Container& one : containers) one.settings.append_range(one.overrides);
  Container shared = std::exchange(containers.front(), {});
  std::erase_if(containers, [](const Container& one) { return one.settings.empty(); });
  if ((containers.size() > 1 || shared.is_server()) &&
      std::erase_if(containers, [](const Container& one) { return !one.is_server(); }) > 0)
    notes.add(Notes::Kind::kLeftOut, "KAFKA_* variables of containers that are no Kafka server");
  containers.insert(containers.begin(), std::move(shared));
  std::set<std::string> ids;
  for (const Container& container : containers) {
    for (const live::EnvironmentSetting& one : container.settings) {
      if ((one.name == "node.id" || one.name == "broker.id") && one.value != "-1")
        ids.insert(one.value);
      if (!one.name.starts_with("logarium.")) out += one.name + '=' + one.value + '\n';
    }
  }
  if (ids.size() > 1 || containers.size() > 2)
    return Error{"it has KAFKA_* variables of several containers; give each server its own file"};
  return Ok{};
}

// The image of a Dockerfile is its last stage, with the stages that this is built from.
class Stages {
 public:
  // `line`: "FROM [--platform=...] IMAGE [AS NAME]".
  void begin(std::string_view line, Container& current, Notes& notes) {
    std::vector<std::string_view> words = split(line, " \t");
    std::erase_if(words, [](std::string_view word) { return word.starts_with("--"); });
    const auto before = std::exchange(name_, words.size() > 3 ? lower_case(words[3]) : "");
    if (!before || words.size() < 2) return;
    const std::string image = lower_case(words[1]);
    if (image != *before && !current.settings.empty())
      notes.add(Notes::Kind::kAssumed, "the image of a Dockerfile is its last stage");
    earlier_[*before] = std::exchange(current, {});
    if (earlier_.contains(image)) current = earlier_.at(image);
  }

 private:
  std::optional<std::string> name_;
  std::map<std::string, Container> earlier_;
};

// Appends the configs of one file. Variables override its other lines, and `--override` both.
Result<> add_configs(std::string_view text, std::string& out, Notes& notes) {
  constexpr std::size_t kContainersMax = 1000;
  std::vector<Container> containers(1);
  Properties shared, known;
  Stages stages;
  bool in_property = false;  // its value may be a secret with any text
  for (const std::string_view whole : lines_with_empty_ones(text)) {
    const std::string_view line = without_blanks(whole);
    const std::string_view name = without_blanks(line.substr(0, line.find('=')));
    if (in_property ||
        (name != line && name.contains('.') && !name.contains(' ') && !name.starts_with('['))) {
      in_property = line.ends_with('\\');
      out.append(whole) += '\n';
      continue;
    }
    if (line.starts_with(kNextContainer) || line.contains("docker run")) {
      if (containers.size() == 1) shared = known;
      if (containers.size() > kContainersMax) return Error{"it has more than 1,000 containers"};
      known = shared;
      containers.emplace_back();
    }
    if (line.starts_with("FROM ")) stages.begin(line, containers.back(), notes);
    if (line.contains("--env-file")) notes.add(Notes::Kind::kLeftOut, kOtherFiles);
    Assignments own = assignments_in(line);
    for (auto& [variable, value] : own.variables)
      known[variable] = value = with_values(variable, value, known, notes);
    for (const std::string& one : own.overrides) {
      const std::string config = one.substr(0, one.find('='));
      if (config == one) continue;
      containers.back().overrides.push_back(
          {{}, config, with_values(config, one.substr(config.size() + 1), known, notes)});
    }
    std::erase_if(own.variables, [](const auto& one) { return !one.first.starts_with(kOfKafka); });
    containers.back().settings.append_range(live::settings_in(own.variables));
    // A line that is left empty also ends one that a backslash of the shell continues.
    const bool is_read = !own.variables.empty() || !own.overrides.empty() || line == kNextContainer;
    out.append(is_read ? "" : whole) += '\n';
  }
  out += '\n';
  return add_variables(std::move(containers), out, notes);
}

}  // namespace

Result<std::string> with_variables_as_configs(std::string_view text, Notes& notes) {
  if (text.contains("KafkaConfig values:")) return std::string(text);
  std::vector<std::string> files(1);
  for (const std::string_view line : lines_with_empty_ones(text)) {
    const bool title = without_blanks(line).starts_with("==> ");
    (title ? files.emplace_back() : files.back()).append(line) += '\n';
    if (title) files.emplace_back();
  }
  std::string out;
  for (const std::string& file : files) {
    const std::optional<Entries> leaves = manifest_leaves(file);
    const Result<> added =
        add_configs(leaves ? lines_of_manifest(*leaves, notes) : file, out, notes);
    if (!added) return added.error();
  }
  return out;
}

Result<std::string> configs_in_leaves(const Entries& leaves, Notes& notes) {
  std::string out;
  const Result<> added = add_configs(lines_of_manifest(leaves, notes), out, notes);
  if (!added) return added.error();
  return out;
}

}  // namespace logarium::importer
