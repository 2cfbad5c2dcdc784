#pragma once
// Dynamic configs of brokers (KIP-226): which configs may change while a broker runs, and what is
// in force then. A broker's own go over those of the cluster, and these over its file.

#include <cstdint>
#include <string>
#include <string_view>

#include "engine/config/broker_config.hpp"
#include "engine/config/kafka_names.hpp"

namespace logarium {

// As in Kafka 4.4, except that listeners and their protocols are read-only.
[[nodiscard]] UpdateMode update_mode(std::string_view name);

// For whom a dynamic config is set.
enum class ConfigScope : std::uint8_t { kCluster, kBroker };

// Whether this config may be set for this scope, with a value of its type. Error: why not. The
// range of one with an effect is parse_server_config's matter.
[[nodiscard]] Result<> check_dynamic_config(const std::string& name, const std::string& value,
                                            ConfigScope scope);

// The stored entries that count. Metadata of an earlier version may hold others: read-only ones,
// and min.insync.replicas of one broker, about which leaders and the controller must agree
// (KIP-966).
[[nodiscard]] Properties dynamic_in_force(const Properties& stored, ConfigScope scope);

// What a broker goes by, from its file and the stored entries of the cluster and of itself. Invalid
// entries do not count.
[[nodiscard]] ServerConfig effective_server_config(ServerConfig file, const Properties& of_cluster,
                                                   const Properties& of_broker);

}  // namespace logarium
