#include "sim/scenario/config_names.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "engine/config/broker_config.hpp"
#include "engine/config/client_config.hpp"
#include "engine/config/group_config.hpp"
#include "engine/config/kafka_names.hpp"
#include "engine/config/topic_config.hpp"
#include "engine/config/value_text.hpp"
#include "sim/scenario/faults/admin.hpp"
#include "sim/scenario/number.hpp"

namespace logarium::scenario {
namespace {

bool is_unused_by(ClientRole role, const std::string& name) {
  // The protocol matters for the configs that only one of the two has.
  const std::vector<std::string> unused =
      unused_client_configs({{name, ""}, {"group.protocol", "consumer"}}, role);
  return std::find(unused.begin(), unused.end(), name) != unused.end();
}

bool is_of_brokers(std::string_view name) {
  if (find_config(ConfigKind::kServer, name) != nullptr) return true;
  const auto kafka = find_kafka_config(name);
  return kafka && kafka->use == ConfigUse::kApplied;
}

struct ValueEnding {
  std::string_view of;
  Unit unit;
  std::int64_t step;
};
constexpr ValueEnding kValueEndings[] = {{".ms", Unit::kDuration, 1'000'000},
                                         {".seconds", Unit::kDuration, 1'000'000'000},
                                         {".minutes", Unit::kDuration, 60'000'000'000},
                                         {".hours", Unit::kDuration, 3'600'000'000'000},
                                         {".bytes", Unit::kBytes, 1},
                                         {".bytes.between.snapshots", Unit::kBytes, 1},
                                         {".max.size", Unit::kCount, 1},
                                         {".size", Unit::kBytes, 1},
                                         {".memory", Unit::kBytes, 1}};

// Empty when the config is no whole number.
std::optional<ValueEnding> unit_of_config(std::string_view name) {
  for (const ValueEnding& ending : kValueEndings) {
    if (name.ends_with(ending.of)) return ending;
  }
  const ConfigEntry* entry = find_topic_config(name);
  for (const ConfigKind kind :
       {ConfigKind::kServer, ConfigKind::kProducer, ConfigKind::kConsumer}) {
    if (entry == nullptr) entry = find_config(kind, name);
  }
  const bool whole = is_topic_key(name) || (entry != nullptr && entry->type == "long");
  return whole ? std::optional(ValueEnding{"", Unit::kCount, 1}) : std::nullopt;
}

// In the config's own unit, which a number without one has.
UnitValue read_config_number(const ValueEnding& ending, const std::string& value) {
  const bool has_unit = value.find_first_of("kKM") != std::string::npos;
  if (UnitValue bare = parse_unit(Unit::kCount, value); bare.ok && !has_unit) return bare;
  const UnitValue read = parse_unit(ending.unit, value);
  if (!read.ok) return read;
  if (read.value % ending.step == 0) return {true, read.value / ending.step, {}};
  return {false, 0, "a multiple of " + unit_text(ending.unit, ending.step)};
}

}  // namespace

const std::vector<ConfigEntry>& config_table(ConfigKind kind) {
  static const std::vector<ConfigEntry> server = config_entries(BrokerConfig{});
  static const std::vector<ConfigEntry> topic = config_entries(TopicConfig{});
  static const std::vector<ConfigEntry> producer = config_entries(ProducerConfig{});
  static const std::vector<ConfigEntry> consumer = config_entries(ConsumerConfig{});
  static const std::vector<ConfigEntry> group = config_entries(GroupConfig{});
  switch (kind) {
    case ConfigKind::kServer:
      return server;
    case ConfigKind::kTopic:
      return topic;
    case ConfigKind::kProducer:
      return producer;
    case ConfigKind::kConsumer:
      return consumer;
    case ConfigKind::kGroup:
      return group;
  }
  return server;
}

const ConfigEntry* find_config(ConfigKind kind, std::string_view name) {
  const std::vector<ConfigEntry>& all = config_table(kind);
  const auto found = std::find_if(all.begin(), all.end(),
                                  [name](const ConfigEntry& one) { return one.name == name; });
  return found == all.end() ? nullptr : &*found;
}

const ConfigEntry* find_topic_config(std::string_view name) {
  const std::vector<ConfigEntry>& all = config_table(ConfigKind::kTopic);
  const auto found = std::find_if(all.begin(), all.end(), [name](const ConfigEntry& one) {
    return one.name == name || one.server_name == name;
  });
  return found == all.end() ? nullptr : &*found;
}

bool has_config(ConfigKind kind, std::string_view name) {
  return kind == ConfigKind::kServer ? is_of_brokers(name) : find_config(kind, name) != nullptr;
}

bool is_of_servers(std::string_view name) {
  const auto kafka = find_kafka_config(name);
  return kafka && has_effect(kafka->use);
}

bool has_no_effect(std::string_view name) {
  if (owner_of(name) || is_of_servers(name)) return false;
  return find_kafka_config(name) || is_unused_by(ClientRole::kProducer, std::string(name)) ||
         find_in(kafka_topic_configs(), name) != nullptr;
}

bool is_topic_key(std::string_view name) {
  return name == "partitions" || name == "replication.factor";
}

bool brokers_make_topics(const Model& model) {
  return std::any_of(model.faults.begin(), model.faults.end(), [](const Fault& fault) {
    return fault.action.as<faults::CreateTopic>() != nullptr ||
           fault.action.as<faults::DeleteTopic>() != nullptr;
  });
}

bool is_member_config(std::string_view name) {
  const std::string text(name);
  return name != "group.id" && find_config(ConfigKind::kConsumer, name) != nullptr &&
         is_unused_by(ClientRole::kProducer, text) && !is_unused_by(ClientRole::kConsumer, text);
}

std::optional<ConfigOwner> owner_of(std::string_view name) {
  if (is_topic_key(name) || find_config(ConfigKind::kTopic, name) != nullptr) {
    return ConfigOwner{"topics", "a topic's \"config\"", "topic:"};
  }
  const bool producers = find_config(ConfigKind::kProducer, name) != nullptr;
  const bool consumers = find_config(ConfigKind::kConsumer, name) != nullptr;
  if (producers && consumers) return ConfigOwner{"clients", "a client's \"config\"", "client:"};
  if (producers) return ConfigOwner{"producers", "a producer's \"config\"", "client:"};
  if (consumers) return ConfigOwner{"consumers", "a consumer's \"config\"", "client:"};
  if (!is_of_brokers(name)) return std::nullopt;
  return ConfigOwner{"brokers", "the \"config\" of \"cluster\"", "broker:"};
}

std::string misplaced(ConfigKind given_to, std::string_view name) {
  if (is_topic_key(name)) {
    return fmt::format("{} is a topic key, not a config; put it next to the topic's \"name\"",
                       name);
  }
  for (const ConfigEntry& row : config_table(ConfigKind::kGroup)) {
    if (given_to != ConfigKind::kGroup && name == row.name) {
      return fmt::format(
          "{0} is a config of one group: set it with \"change group config\", or set group.{0} for "
          "the brokers",
          name);
    }
    if (given_to == ConfigKind::kGroup &&
        (name == "group." + row.name || row.name == fmt::format("consumer.{}", name)))
      return fmt::format("a group's own config is called {}", row.name);
  }
  const ConfigEntry* topic = find_topic_config(name);
  const bool servers_name = topic != nullptr && topic->name != name;
  if (given_to == ConfigKind::kTopic && servers_name) {
    return fmt::format("{} is the broker config; the topic config is {}", name, topic->name);
  }
  if (given_to == ConfigKind::kServer && topic != nullptr && topic->server_name != name) {
    return fmt::format("{} is a topic config; the broker config for its default is {}", name,
                       topic->server_name);
  }
  const std::optional<ConfigOwner> owner =
      has_config(given_to, name) ? std::nullopt : owner_of(name);
  if (!owner) return {};
  return fmt::format("{} is a config of {}: it belongs in {}", name, owner->whom, owner->place);
}

std::string plain_value(std::string_view name, const std::string& value) {
  const UnitValue share = parse_unit(Unit::kShare, value);
  if (share.ok && share.value > 0 && name.ends_with(".ratio")) {
    const std::string ratio = fmt::format("{}e-6", share.value);
    return double_text(ratio).value_or(ratio);
  }
  const std::optional<ValueEnding> ending = unit_of_config(name);
  const UnitValue read = ending ? read_config_number(*ending, value) : UnitValue{};
  return read.ok ? std::to_string(read.value) : value;
}

std::string unit_problem(std::string_view name, const std::string& value) {
  const std::optional<ValueEnding> ending = unit_of_config(name);
  if (!ending) return {};
  const UnitValue read = read_config_number(*ending, value);
  return read.ok ? "" : fmt::format("\"{}\" is not {}", value, read.error);
}

std::int64_t config_number(const ConfigMap& config, const std::string& name,
                           std::int64_t otherwise) {
  const auto found = config.find(name);
  return found == config.end() ? otherwise : whole_number(found->second.text).value_or(otherwise);
}

std::int64_t config_number(const ConfigMap& config, ConfigKind kind, const std::string& name) {
  return config_number(config, name,
                       whole_number(find_config(kind, name)->default_value).value_or(0));
}

std::int64_t topic_number(const ConfigMap& brokers, const ConfigMap& own, const std::string& name) {
  return config_number(own, name,
                       config_number(brokers, find_topic_config(name)->server_name,
                                     config_number(brokers, ConfigKind::kTopic, name)));
}

}  // namespace logarium::scenario
