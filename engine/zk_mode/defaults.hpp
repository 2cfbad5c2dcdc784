#pragma once
// Where the defaults of ZooKeeper mode, those of Kafka 3.9, are not those of KRaft mode, and which
// configs belong to one mode.

#include <cstdint>
#include <string_view>

#include "engine/config/broker_config.hpp"

namespace logarium::zk_mode {

// The start of parse_server_config.
[[nodiscard]] inline ServerConfig with_defaults(ServerConfig config) {
  config.broker.leader_imbalance_per_broker_percentage = 10;
  config.broker.logarium_transaction_version = 0;
  config.topic_defaults.message_timestamp_after_max_ms = INT64_MAX;  // until KIP-1030
  return config;
}

[[nodiscard]] constexpr bool is_only_for_zookeeper(std::string_view config) {
  return config.starts_with("zookeeper.") || config == "controlled.shutdown.max.retries" ||
         config == "controlled.shutdown.retry.backoff.ms";
}

[[nodiscard]] constexpr bool is_only_for_kraft(std::string_view config) {
  for (const std::string_view prefix :
       {"controller.quorum.", "metadata.", "broker.heartbeat.", "broker.session.",
        "initial.broker.registration.", "unclean.leader.election.interval.", "group.consumer.",
        "logarium.quorum.", "logarium.lifecycle.", "logarium.registration.", "logarium.quick."}) {
    if (config.starts_with(prefix)) return true;
  }
  return false;
}

}  // namespace logarium::zk_mode
