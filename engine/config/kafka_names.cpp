#include "engine/config/kafka_names.hpp"

#include <algorithm>

#include "engine/base/ensure.hpp"

namespace logarium {
namespace {

const KafkaConfig* row_of(std::string_view name) { return find_in(kafka_server_configs(), name); }

// What follows the first dot; empty when there is none.
std::string_view behind_dot(std::string_view name) {
  const std::size_t dot = name.find('.');
  return dot == std::string_view::npos ? std::string_view{} : name.substr(dot + 1);
}

}  // namespace

std::vector<KafkaConfig> sorted_by_name(std::vector<KafkaConfig> configs) {
  std::sort(configs.begin(), configs.end(),
            [](const auto& a, const auto& b) { return a.name < b.name; });
  for (std::size_t i = 1; i < configs.size(); ++i) ENSURE(configs[i - 1].name != configs[i].name);
  return configs;
}

const KafkaConfig* find_in(std::span<const KafkaConfig> table, std::string_view name) {
  const auto at = std::lower_bound(
      table.begin(), table.end(), name,
      [](const KafkaConfig& row, std::string_view wanted) { return row.name < wanted; });
  return at != table.end() && at->name == name ? &*at : nullptr;
}

std::optional<KafkaConfig> find_kafka_config(std::string_view name) {
  if (const KafkaConfig* row = row_of(name)) return *row;
  constexpr std::string_view kListener = "listener.name.";
  if (!name.starts_with(kListener)) return std::nullopt;
  const std::string_view of_listener = behind_dot(name.substr(kListener.size()));
  if (of_listener.empty()) return std::nullopt;
  const KafkaConfig* row = row_of(of_listener);
  if (row == nullptr) row = row_of(behind_dot(of_listener));  // of a mechanism
  KafkaConfig out{name, ConfigType::kString, ConfigUse::kNoEffect};
  if (row != nullptr) {
    out.type = row->type;
    out.allowed = row->allowed;
    if (!has_effect(row->use)) out.use = row->use;
  }
  return out;
}

}  // namespace logarium
