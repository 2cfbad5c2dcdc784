#include "sim/import/variables.hpp"

#include <algorithm>
#include <ranges>
#include <set>
#include <utility>
#include <vector>

#include "engine/config/value_text.hpp"
#include "engine/live/environment.hpp"

namespace logarium::importer {
namespace {

// As a shell splits it: without quotes, a comment and the backslash at its end.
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
  std::erase_if(out, [](const std::string& word) { return word.empty() || word == "\\"; });
  return out;
}

// Where the name ends in "KAFKA_A=b" or "KAFKA_A:"; 0 for any other word.
std::size_t end_of_variable(std::string_view word) {
  const std::size_t end = word.find_first_not_of("ABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_");
  const bool named = word.starts_with("KAFKA_") && end != std::string_view::npos;
  return named && (word[end] == '=' || word[end] == ':') ? end : 0;
}

Properties variables_in(std::string_view line) {
  if (!line.contains("KAFKA_")) return {};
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
    if (const std::size_t end = end_of_variable(word); end > 0) {
      value = &(out[std::string(word.substr(0, end))] = word.substr(end + 1));
    } else if (!of_shell && value != nullptr && (value->empty() || value->ends_with(','))) {
      *value += word;
    } else {
      value = nullptr;
    }
  }
  return out;
}

}  // namespace

Result<std::string> with_variables_as_configs(std::string_view text) {
  if (text.contains("KafkaConfig values:")) return std::string(text);
  std::string out;
  std::set<std::string> ids;  // in this file
  int containers = 0;         // that have variables
  bool counted = false;       // the present one
  for (const auto part : std::views::split(text, '\n')) {
    const std::string_view line = without_blanks(std::string_view(part));
    if (line.starts_with("==> ")) {
      ids.clear();
      containers = 0;
    }
    if (line.starts_with("==> ") || line.starts_with("environment:") || line.contains("docker run"))
      counted = false;
    const Properties variables = variables_in(line);
    if (variables.empty()) {
      out.append_range(part);
      out += '\n';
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
  return out;
}

}  // namespace logarium::importer
