#include "sim/import/manifest.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <map>
#include <ranges>
#include <set>
#include <utility>

#include "engine/config/value_text.hpp"
#include "sim/import/client_file.hpp"
#include "sim/import/markup.hpp"
#include "sim/scenario/config_names.hpp"

namespace logarium::importer {
namespace {

// What follows may be the file of another server.
constexpr const char* kNextFile = "==> file <==\n";

std::string_view parent_of(std::string_view path) { return path.substr(0, path.rfind('/')); }

std::string_view key_of(std::string_view path) { return path.substr(path.rfind('/') + 1); }

bool is_server_config(const live::PropertyLine& leaf) {
  return leaf.name.contains('.') && scenario::is_of_servers(key_of(leaf.name));
}

bool is_properties_file(const live::PropertyLine& leaf) {
  return (leaf.name.ends_with(".properties") || leaf.name.ends_with("/server.config")) &&
         leaf.value.contains('\n');
}

// The path of the service or container that has this leaf; empty if it is in none.
std::string_view container_at(std::string_view path) {
  for (const std::string_view list : {"/services/", "/containers/", "/initContainers/"}) {
    if (const std::size_t at = path.find(list); at != kNowhere)
      return path.substr(0, path.find('/', at + list.size()));
  }
  const std::size_t at = path.rfind("/environment/");
  return at == kNowhere ? "" : path.substr(0, at);
}

bool is_of_command(std::string_view path) {
  return path.contains("/command") || path.contains("/args") || path.contains("/entrypoint");
}

std::string assignment(std::string_view name, std::string value) {
  std::ranges::replace(value, '\n', ' ');
  std::ranges::replace(value, '\'', '"');
  return fmt::format("{}='{}'\n", name, without_blanks(value));
}

bool is_file_of_others(std::string_view key) {
  constexpr std::array kOthers = {"producer", "consumer", "client", "admin",
                                  "connect",  "log4j",    "zoo",    "mirror"};
  return key.ends_with(".properties") &&
         std::ranges::any_of(kOthers, [key](const char* word) { return key.contains(word); });
}

bool sets_server_config(std::string_view text) {
  return text.contains('=') &&
         scenario::is_of_servers(std::string(without_blanks(text.substr(0, text.find('=')))));
}

// Indented properties below a heading are valid YAML, which joins their lines.
bool has_folded_properties(const live::PropertyLine& leaf) {
  return !is_of_command(leaf.name) && !leaf.value.contains('\n') &&
         std::ranges::count(leaf.value, '=') > (is_server_config(leaf) ? 0 : 1) &&
         std::ranges::any_of(split(leaf.value, " "), sets_server_config);
}

// Compose takes the values of placeholders from the host, not from the container's variables.
std::string from_host(std::string_view value) {
  std::string out;
  for (const char c : value) {
    if (out.ends_with("${") || (out.ends_with('$') && c != '{')) out += "HOST_";
    out += c;
  }
  return out;
}

// Any other text may be a secret or an address.
std::string lines_of_text(std::string_view text, bool is_command) {
  std::string out;
  for (const std::string_view line : split(text, "\n")) {
    std::string_view bare = without_blanks(line);
    if (bare.starts_with("export ")) bare = without_blanks(bare.substr(bare.find(' ')));
    const bool assigns = bare.substr(variable_at_start(bare).size()).starts_with('=');
    const bool sets = is_command
                          ? assigns || line.contains(kOfKafka) || line.contains("--override")
                          : sets_server_config(line) || (assigns && bare.starts_with(kOfKafka));
    if (sets) out.append(line) += '\n';
  }
  return out;
}

// What one leaf sets. `names`: the member "name" of each map that has one.
std::string lines_of_leaf(const live::PropertyLine& leaf,
                          const std::map<std::string_view, std::string_view>& names) {
  const std::string_view path = leaf.name, key = key_of(path);
  const std::string value = path.contains("/environment/") ? from_host(leaf.value) : leaf.value;
  const std::size_t reference = path.find("/valueFrom/");
  const auto name = names.find(reference == kNowhere ? parent_of(path) : path.substr(0, reference));
  if (name != names.end() && (key == "value" || reference != kNowhere)) {
    if (name->second != variable_at_start(name->second)) return {};
    return assignment(name->second, reference == kNowhere ? value : std::string(kNoValue));
  }
  if (key.starts_with(kOfKafka) && key == variable_at_start(key)) return assignment(key, value);
  if (scenario::is_of_servers(std::string(key))) return fmt::format("{}={}\n", key, value);
  if (to_index(key) && !is_of_command(path) && value.starts_with(kOfKafka)) {
    // Without a value it comes from the host's environment.
    const std::string_view variable = variable_at_start(value);
    return assignment(
        variable, variable == value ? std::string(kNoValue) : value.substr(variable.size() + 1));
  }
  const bool is_listed = to_index(key) && !is_of_command(path) && sets_server_config(value);
  if (is_listed || is_properties_file(leaf)) return value + '\n';
  return lines_of_text(value, is_of_command(path) || to_index(key) || key.ends_with(".sh"));
}

}  // namespace

std::string_view variable_at_start(std::string_view text) {
  return text.substr(0, text.find_first_not_of("ABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_"
                                               "abcdefghijklmnopqrstuvwxyz"));
}

std::optional<Entries> manifest_leaves(std::string_view text) {
  const Result<Entries> leaves = yaml_leaves(std::string(text));
  if (!leaves || leaves.value().empty() ||
      std::ranges::any_of(leaves.value(), has_folded_properties))
    return std::nullopt;
  const bool of_kafka = text.contains(kOfKafka) || text.contains("--override") ||
                        std::ranges::any_of(leaves.value(), is_properties_file) ||
                        text.contains(".properties: |") ||
                        std::ranges::any_of(leaves.value(), is_server_config);
  return of_kafka ? std::optional(leaves.value()) : std::nullopt;
}

std::string lines_of_manifest(const Entries& leaves, Notes& notes) {
  const bool has_services = std::ranges::any_of(
      leaves, [](const live::PropertyLine& leaf) { return leaf.name.contains("/services/"); });
  std::map<std::string_view, std::string_view> names;
  std::set<std::string_view> of_configs;  // maps
  for (const live::PropertyLine& leaf : leaves) {
    if (leaf.name.ends_with("/name")) names[parent_of(leaf.name)] = leaf.value;
    if (is_server_config(leaf) || leaf.name.starts_with("0/config/"))
      of_configs.insert(parent_of(leaf.name));
  }
  const auto lines_of = [&](const live::PropertyLine& leaf) {
    const std::string_view key = key_of(leaf.name);
    // Other names beside a server's configs get their notes.
    if (of_configs.contains(parent_of(leaf.name)) && key.contains('.') &&
        !leaf.value.contains('\n'))
      return fmt::format("{}={}\n", key, leaf.value);
    return (is_properties_file(leaf) ? kNextFile : "") + lines_of_leaf(leaf, names);
  };
  std::string shared;
  bool after_option = false;
  std::map<std::string_view, std::pair<std::string, std::string>> containers;  // and commands
  for (const live::PropertyLine& leaf : leaves) {
    const std::string_view path = leaf.name, container = container_at(path);
    // Compose keeps anchors there.
    if (has_services && path.substr(variable_at_start(path).size()).starts_with("/x-")) continue;
    const bool overrides = std::exchange(after_option, leaf.value == "--override");
    if (path.contains("/env_file") || path.contains("/envFrom/")) {
      notes.add(Notes::Kind::kLeftOut, kOtherFiles);
    } else if (path.contains("/topics/") && container.empty()) {
      notes.add(Notes::Kind::kLeftOut, "a list of topics in a manifest");
    } else if (is_file_of_others(key_of(path))) {
      notes.add(Notes::Kind::kLeftOut, "properties files of clients and tools in a manifest");
    } else if (const std::string lines =
                   overrides ? fmt::format("--override '{}'\n", leaf.value) : lines_of(leaf);
               !lines.empty()) {
      if (container.empty()) {
        shared += lines;
      } else {
        auto& [variables, commands] = containers[container];
        (is_of_command(path) ? commands : variables) += lines;
      }
    }
  }
  if (std::ranges::count_if(leaves, is_properties_file) > 1) shared += kNextFile;
  for (const auto& [variables, commands] : std::views::values(containers))
    shared += fmt::format("{}\n{}{}", kNextContainer, variables, commands);
  return shared;
}

}  // namespace logarium::importer
