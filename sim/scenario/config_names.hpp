#pragma once
// Config names: who in a scenario has which config of Kafka, and how people write its value. For
// files (reader.hpp) and for settings of a command line (settings.hpp).

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "engine/config/definition.hpp"
#include "sim/scenario/binding.hpp"

namespace logarium::scenario {

// The configs of a kind, with defaults and meanings.
[[nodiscard]] const std::vector<ConfigEntry>& config_table(ConfigKind kind);
// Null when the kind has none of this name.
[[nodiscard]] const ConfigEntry* find_config(ConfigKind kind, std::string_view name);
// A topic's config by its own name or by that of its default in the server's config.
[[nodiscard]] const ConfigEntry* find_topic_config(std::string_view name);

// Whether it has an effect there, under this very name.
[[nodiscard]] bool has_config(ConfigKind kind, std::string_view name);

// Whether it is a config of Kafka's servers that counts, be it that a simulation decides it.
[[nodiscard]] bool is_of_servers(std::string_view name);
// Whether Kafka knows it, and nothing here has a use for it.
[[nodiscard]] bool has_no_effect(std::string_view name);

// "partitions" and "replication.factor": what a topic has beside its configs.
[[nodiscard]] bool is_topic_key(std::string_view name);
// Whether brokers may make topics by themselves, with default.replication.factor and
// num.partitions: clients can ask for a topic before it is created, or after it was deleted.
[[nodiscard]] bool brokers_make_topics(const Model& model);
// Whether only members of a consumer group have a use for this config of consumers.
[[nodiscard]] bool is_member_config(std::string_view name);

// Who has a config, or one of the keys of topics.
struct ConfigOwner {
  std::string_view whom;   // "producers"
  std::string_view place;  // where a file has it: "a producer's \"config\""
  std::string_view scope;  // what stands before the name on a command line: "client:"
};
// Empty when it has an effect nowhere.
[[nodiscard]] std::optional<ConfigOwner> owner_of(std::string_view name);
// What is wrong with giving the config to this kind, when another one has it; else empty.
[[nodiscard]] std::string misplaced(ConfigKind given_to, std::string_view name);

// "3s" of a config in milliseconds is "3000", "1MiB" of one in bytes "1048576", "2.0" of a whole
// number "2", "50%" of a ratio "0.5"; all else stays.
[[nodiscard]] std::string plain_value(std::string_view name, const std::string& value);
// Why plain_value() cannot read the value of a config that is a number; else empty.
[[nodiscard]] std::string unit_problem(std::string_view name, const std::string& value);

// A config's value as a number. REQUIRES: the configs are resolved.
[[nodiscard]] std::int64_t config_number(const ConfigMap& config, const std::string& name,
                                         std::int64_t otherwise);
// The same, or else its default. REQUIRES: the kind has this config.
[[nodiscard]] std::int64_t config_number(const ConfigMap& config, ConfigKind kind,
                                         const std::string& name);
// A topic config: the topic's own value, or else that of the brokers.
[[nodiscard]] std::int64_t topic_number(const ConfigMap& brokers, const ConfigMap& own,
                                        const std::string& name);

}  // namespace logarium::scenario
