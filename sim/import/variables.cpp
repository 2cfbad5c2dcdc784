#include "sim/import/variables.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <optional>
#include <ranges>
#include <set>
#include <utility>
#include <vector>

#include "engine/config/value_text.hpp"
#include "engine/live/environment.hpp"
#include "sim/import/client_file.hpp"
#include "sim/import/hard_wrap.hpp"
#include "sim/import/markup.hpp"
#include "sim/scenario/config_names.hpp"

namespace logarium::importer {
namespace {

constexpr std::string_view kOfKafka = "KAFKA_";
constexpr std::string_view kNextContainer = "environment:";
constexpr std::string_view kNoValue = "${}";

// As a shell splits it: without quotes, a comment and the backslash at its end. A quote that stays
// open leaves the last word without a known value.
std::vector<std::string> shell_words(std::string_view line) {
  std::vector<std::string> out(1);
  char quote = 0;
  for (const char c : line) {
    if (quote == 0 && c == '#' && out.back().empty()) break;
    if (quote == 0 ? c == '"' || c == '\'' : c == quote) {
      quote = quote == 0 ? c : '\0';
    } else if (quote != 0 || (c != ' ' && c != '\t' && c != '\r')) {
      out.back() += c;
    } else if (!out.back().empty()) {
      out.emplace_back();
    }
  }
  if (quote != 0) out.back() += kNoValue;
  std::erase_if(out, [](const std::string& word) { return word.empty() || word == "\\"; });
  return out;
}

std::string_view name_at_start(std::string_view text) {
  return text.substr(0, text.find_first_not_of("ABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_"
                                               "abcdefghijklmnopqrstuvwxyz"));
}

// Where the name ends in "A=b" or "KAFKA_A:"; 0 for any other word.
std::size_t end_of_variable(std::string_view word) {
  const std::size_t end = name_at_start(word).size();
  const std::string_view rest = word.substr(end);
  return rest.starts_with('=') || (rest.starts_with(':') && word.starts_with(kOfKafka)) ? end : 0;
}

Properties variables_in(std::string_view line) {
  std::vector<std::string> words = shell_words(line);
  if (!words.empty() && words.front() == "-") words.erase(words.begin());
  if (words.empty()) return {};
  const std::string first = words.front();
  const bool of_shell =
      first.starts_with('-') || first == "export" || first == "docker" || first == "podman";
  if (!of_shell && end_of_variable(first) == 0) return {};
  Properties out;
  std::string* value = nullptr;  // in YAML it follows a blank, and a list may have blanks
  for (std::string_view word : words) {
    if (word.starts_with("--env=")) word.remove_prefix(word.find('=') + 1);
    const bool continues =
        !of_shell && value != nullptr && (value->empty() || value->ends_with(','));
    const std::size_t end = end_of_variable(word);
    if (end > 0 && (!continues || word.starts_with(kOfKafka))) {
      value = &(out[std::string(word.substr(0, end))] = word.substr(end + 1));
    } else if (continues) {
      // Only valid YAML has blocks, anchors and aliases.
      *value += value->empty() && std::string_view(">|&*").contains(word.front()) ? kNoValue : word;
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
    std::string_view inner = name_at_start(value);
    if (value.starts_with('{') || value.starts_with('(')) {
      const std::size_t end = value.find(value.starts_with('{') ? '}' : ')');
      if (end == kNowhere) return std::string(kNoValue);
      inner = value.substr(1, end - 1);
      value.remove_prefix(2);
    }
    value.remove_prefix(inner.size());
    const std::string name(name_at_start(inner));
    std::string_view rest = inner.substr(name.size());
    if (rest.starts_with(':')) rest.remove_prefix(1);
    const auto found = known.find(name);
    const bool has_value = found != known.end() && !found->second.empty();
    if (has_value && (rest.empty() || rest.starts_with('-') || rest.starts_with('?'))) {
      out += found->second;
    } else if (rest.starts_with('-') && !rest.contains('$')) {
      out += rest.substr(1);
      notes.add(Notes::Kind::kAssumed, "these variables have their placeholders' defaults",
                variable);
    } else {
      return std::string(kNoValue);
    }
    if (out.size() > kBytesMax) return std::string(kNoValue);
  }
  return out.append(value);
}

// The YAML's variables as "KAFKA_A='b'", with a line kNextContainer before each container, and the
// configs and scripts that it holds. Empty unless it is YAML with such variables.
std::optional<std::string> lines_of_yaml(std::string_view text) {
  const Result<Entries> entries = yaml_leaves(std::string(text));
  if (!entries) return std::nullopt;
  std::string out, container, named;  // `named`: by the last "name" of a Kubernetes list
  bool any = false;
  const auto add = [&](std::string_view owner, std::string_view name, std::string value) {
    // The data of a ConfigMap are those of the container that uses it.
    if (name.starts_with(kOfKafka) && !owner.ends_with("/data") && owner != container &&
        !std::exchange(container, std::string(owner)).empty())
      out.append(kNextContainer) += '\n';
    any = any || name.starts_with(kOfKafka);
    std::ranges::replace(value, '\n', ' ');
    std::ranges::replace(value, '\'', '"');
    out += fmt::format("{}='{}'\n", name, without_blanks(value));
  };
  const auto parent = [](std::string_view path) { return path.substr(0, path.rfind('/')); };
  for (const live::PropertyLine& entry : entries.value()) {
    const std::string_view path = entry.name, key = path.substr(path.rfind('/') + 1);
    const std::string_view value = entry.value, variable = name_at_start(value);
    if (path.substr(name_at_start(path).size()).starts_with("/x-"))
      continue;  // Compose's place for anchors
    const bool in_list = parent(parent(path)).ends_with("/env");
    if (in_list && key == "name") {
      named = value;
    } else if (in_list && key == "value") {
      add(parent(parent(path)), named, entry.value);
    } else if (path.contains("/env/") && path.contains("/valueFrom/")) {
      add(path.substr(0, path.rfind("/env/") + 4), named, std::string(kNoValue));
    } else if (key.starts_with(kOfKafka) && key == name_at_start(key)) {
      add(parent(path), key, entry.value);
    } else if (to_index(key) && value.starts_with(kOfKafka) && !value.contains('\n')) {
      const bool bare = variable == value;  // it comes from the host's environment
      add(parent(path), variable, std::string(bare ? kNoValue : value.substr(variable.size() + 1)));
    } else if (scenario::is_of_servers(std::string(key))) {
      out += fmt::format("{}={}\n", key, value);
    } else if (value.contains('=') && !to_index(key)) {
      out.append(value) += '\n';
    }
  }
  return any ? std::optional(out) : std::nullopt;
}

// The configs of one file.
Result<> add_configs(std::string_view text, std::string& out, Notes& notes) {
  const std::optional<std::string> of_yaml =
      text.contains(kOfKafka) ? lines_of_yaml(text) : std::nullopt;
  std::set<std::string> ids;
  Properties known;
  int containers = 0;    // that have variables
  bool counted = false;  // the present one
  for (const std::string_view whole : lines_with_empty_ones(of_yaml ? *of_yaml : text)) {
    const std::string_view line = without_blanks(whole);
    if (line.starts_with(kNextContainer) || line.contains("docker run")) counted = false;
    Properties variables = variables_in(line);
    for (auto& [name, value] : variables) {
      Notes of_others;
      value = with_values(name, value, known, name.starts_with(kOfKafka) ? notes : of_others);
      known[name] = value;
    }
    std::erase_if(variables, [](const auto& one) { return !one.first.starts_with(kOfKafka); });
    if (variables.empty()) {
      out.append(whole) += '\n';
      continue;
    }
    if (!std::exchange(counted, true)) ++containers;
    // A backslash of the shell must not join it to the line before.
    if (out.ends_with("\\\n")) out.erase(out.size() - 2, 1);
    for (const live::EnvironmentSetting& one : live::settings_in(variables)) {
      if ((one.name == "node.id" || one.name == "broker.id") && one.value != "-1")
        ids.insert(one.value);
      if (!one.name.starts_with("logarium.")) out += one.name + '=' + one.value + '\n';
    }
    if (ids.size() > 1 || containers > 1)
      return Error{"it has KAFKA_* variables of several containers; give each server its own file"};
  }
  return Ok{};
}

}  // namespace

Result<std::string> with_variables_as_configs(std::string_view text, Notes& notes) {
  if (text.contains("KafkaConfig values:") || !text.contains(kOfKafka)) return std::string(text);
  std::string out, file;
  for (const std::string_view line : lines_with_empty_ones(text)) {
    if (!without_blanks(line).starts_with("==> ")) {
      file.append(line) += '\n';
      continue;
    }
    if (const Result<> added = add_configs(std::exchange(file, {}), out, notes); !added)
      return added.error();
    out.append(line) += '\n';
  }
  if (const Result<> added = add_configs(file, out, notes); !added) return added.error();
  return out;
}

}  // namespace logarium::importer
