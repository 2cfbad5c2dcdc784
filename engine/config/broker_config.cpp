#include "engine/config/broker_config.hpp"

#include <algorithm>

#include "engine/base/state_visitor.hpp"
#include "engine/config/coordinator_rows.hpp"
#include "engine/config/server_rows.hpp"
#include "engine/config/value_text.hpp"

namespace logarium {
namespace {

using BrokerTable = ConfigTable<BrokerValues, config_rows::kServer, config_rows::kCoordinator>;

// The rows that are synonyms of another config, the finest unit first.
const std::vector<KafkaConfig>& synonym_rows() {
  static const std::vector<KafkaConfig> rows = [] {
    std::vector<KafkaConfig> found = BrokerTable::kafka_configs();
    std::erase_if(found, [](const KafkaConfig& row) { return row.traits.synonym_of.empty(); });
    std::stable_sort(found.begin(), found.end(), [](const auto& a, const auto& b) {
      return a.traits.unit_ms < b.traits.unit_ms;
    });
    return found;
  }();
  return rows;
}

// The server's own configs, and those that set the defaults of topics.
std::vector<KafkaConfig> list_server_configs() {
  std::vector<KafkaConfig> configs = BrokerTable::kafka_configs();
  for (KafkaConfig config : kafka_topic_configs()) {
    if (config.traits.server_name.empty()) continue;
    config.name = config.traits.server_name;
    const bool removed = config.status == ConfigStatus::kRemoved;
    config.mode = removed ? UpdateMode::kReadOnly : UpdateMode::kClusterWide;
    // Kafka leaves the default and the range to the synonyms, where there are any.
    if (config_synonyms(config.name).size() > 1) {
      config.default_value.reset();
      config.allowed = {};
    }
    configs.push_back(config);
  }
  return configs;
}

// Replaces synonyms in coarser units; the finer one wins when both are given. Error: a value, under
// the name that was given.
Result<> convert_units(Properties& properties) {
  for (const KafkaConfig& row : synonym_rows()) {
    const std::string from(row.name), to(row.traits.synonym_of);
    if (row.traits.unit_ms == 0 || !properties.contains(from)) continue;
    if (!properties.contains(to)) {
      std::int64_t coarse = 0;
      PropertyReader reader(properties, NameKind::kOwn);
      // Where Kafka has no range, -1 stands for no limit.
      const std::string range =
          std::string(row.allowed.empty() ? "-1.." : row.allowed) + "2147483647";
      reader.visit({row.name, row.type, row.use, {}, range}, {.number = &coarse});
      if (Result<> read = reader.finish_known(); !read) return read;
      properties.emplace(to, std::to_string(coarse < 0 ? coarse : coarse * row.traits.unit_ms));
    }
    properties.erase(from);
  }
  return Ok{};
}

// What Kafka knows and has no effect here is no mistake.
Result<> finish(PropertyReader& reader, const Properties& given) {
  for (const auto& [name, value] : given) {
    const auto config = find_kafka_config(name);
    if (config && !has_effect(config->use)) reader.know(name);
  }
  if (reader.finish()) return Ok{};
  // The nearest name to a misspelt one may be one of them, too.
  for (const KafkaConfig& config : kafka_server_configs()) {
    if (!has_effect(config.use)) reader.know(config.name);
  }
  return reader.finish();
}

}  // namespace

std::span<const KafkaConfig> kafka_server_configs() {
  static const auto configs = sorted_by_name(list_server_configs());
  return configs;
}

std::vector<std::string_view> config_synonyms(std::string_view name) {
  for (const KafkaConfig& row : synonym_rows()) {
    if (row.name == name) name = row.traits.synonym_of;
  }
  std::vector<std::string_view> names{name};
  for (const KafkaConfig& row : synonym_rows()) {
    if (row.traits.synonym_of == name) names.push_back(row.name);
  }
  return names;
}

BrokerConfig::BrokerConfig() : BrokerValues(BrokerTable::defaults()) {}
void BrokerConfig::fields(FieldVisitor& v) { BrokerTable::visit(*this, v); }
void BrokerConfig::describe(StateVisitor& v) const { describe_config(*this, v); }

void ServerConfig::describe(StateVisitor& v) const {
  visit(v, "broker", broker);
  visit(v, "topic defaults", topic_defaults);
}

Result<ServerConfig> parse_server_config(const Properties& given, ServerConfig start) {
  for (const auto& [name, value] : given) {
    const auto config = find_kafka_config(name);
    if (!config || config->use != ConfigUse::kProcess) continue;
    return Error{"config " + name + " can only be set in the file that a server starts with"};
  }
  Properties properties = given;
  if (const Result<> converted = convert_units(properties); !converted) return converted.error();
  for (auto& [name, value] : properties) {
    const auto* row = BrokerTable::find(name);
    if (row != nullptr && row->traits.form == TextForm::kAnyCase) value = lower_case(value);
  }
  PropertyReader reader(properties, NameKind::kServer);
  start.broker.fields(reader);
  start.topic_defaults.fields(reader);
  const Result<> end = finish(reader, given);
  if (!end) return end.error();
  const Result<> defaults = check_topic_defaults(start.topic_defaults);
  if (!defaults) return defaults.error();
  const BrokerConfig& broker = start.broker;
  if (broker.broker_session_timeout_ms <= broker.broker_heartbeat_interval_ms) {
    return Error{"config broker.session.timeout.ms (" +
                 std::to_string(broker.broker_session_timeout_ms) +
                 ") must be greater than broker.heartbeat.interval.ms (" +
                 std::to_string(broker.broker_heartbeat_interval_ms) + ")"};
  }
  if (broker.group_consumer_session_timeout_ms <= broker.group_consumer_heartbeat_interval_ms) {
    return Error{"config group.consumer.session.timeout.ms (" +
                 std::to_string(broker.group_consumer_session_timeout_ms) +
                 ") must be greater than group.consumer.heartbeat.interval.ms (" +
                 std::to_string(broker.group_consumer_heartbeat_interval_ms) + ")"};
  }
  return start;
}

}  // namespace logarium
