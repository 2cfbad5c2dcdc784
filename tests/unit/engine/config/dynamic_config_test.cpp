#include "engine/config/dynamic_config.hpp"

#include <algorithm>
#include <catch2/catch_test_macros.hpp>

namespace logarium {

TEST_CASE("every default of a topic config can change while brokers run") {
  for (const ConfigEntry& entry : config_entries(TopicConfig{})) {
    CAPTURE(entry.server_name);
    CHECK(update_mode(entry.server_name) == UpdateMode::kClusterWide);
  }
}

// Whoever adds one has to see to it that all who read it go by replica::Setup.
TEST_CASE("of a broker's own configs only those read from its replica manager can change") {
  std::vector<std::string> dynamic;
  for (const ConfigEntry& entry : config_entries(BrokerConfig{})) {
    if (update_mode(entry.name) != UpdateMode::kReadOnly) dynamic.push_back(entry.name);
  }
  std::sort(dynamic.begin(), dynamic.end());
  CHECK(dynamic == std::vector<std::string>{
                       "group.consumer.assignment.interval.ms", "log.cleaner.backoff.ms",
                       "log.cleaner.dedupe.buffer.size", "num.replica.fetchers",
                       "producer.id.expiration.ms", "transaction.partition.verification.enable"});
}

TEST_CASE("a broker's dynamic configs go over the cluster's, and these over its file") {
  ServerConfig file;
  file.topic_defaults.segment_ms = 1;
  file.topic_defaults.retention_bytes = 1;
  file.topic_defaults.retention_ms = 1;
  const ServerConfig config =
      effective_server_config(file, {{"log.retention.bytes", "2"}, {"log.retention.ms", "2"}},
                              {{"log.retention.ms", "3"}, {"log.cleaner.backoff.ms", "3"}});
  CHECK(config.topic_defaults.segment_ms == 1);
  CHECK(config.topic_defaults.retention_bytes == 2);
  CHECK(config.topic_defaults.retention_ms == 3);
  CHECK(config.broker.log_cleaner_backoff_ms == 3);
}

TEST_CASE("what an earlier version stored without effect stays without effect") {
  const ServerConfig config =
      effective_server_config({}, {{"replica.lag.time.max.ms", "5"}, {"min.insync.replicas", "2"}},
                              {{"min.insync.replicas", "3"}});
  CHECK(config.broker.replica_lag_time_max_ms == BrokerConfig{}.replica_lag_time_max_ms);
  CHECK(config.topic_defaults.min_insync_replicas == 2);
}

}  // namespace logarium
