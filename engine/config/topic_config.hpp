#pragma once
// Configs of a topic, under Kafka 4.x names and defaults (times in ms, sizes in bytes). A broker's
// static config and its dynamic one give the defaults; a topic's own entries override them.

#include <cstdint>
#include <string>

#include "engine/config/definition.hpp"

namespace logarium {

class StateVisitor;

// Their rows, with defaults and ranges, are in topic_config.cpp.
struct TopicValues {
  std::string cleanup_policy;  // delete | compact | compact,delete | nothing
  std::string compression_type;
  std::string message_timestamp_type;  // CreateTime | LogAppendTime
  std::int64_t message_timestamp_before_max_ms;
  std::int64_t message_timestamp_after_max_ms;
  std::int64_t max_message_bytes;
  std::int64_t min_insync_replicas;
  bool unclean_leader_election_enable;
  std::int64_t segment_bytes;
  std::int64_t segment_ms;
  std::int64_t segment_jitter_ms;
  std::int64_t segment_index_bytes;
  std::int64_t index_interval_bytes;
  std::int64_t retention_ms;
  std::int64_t retention_bytes;
  std::int64_t file_delete_delay_ms;
  std::int64_t flush_messages;
  std::int64_t flush_ms;
  std::int64_t delete_retention_ms;
  std::int64_t min_compaction_lag_ms;
  std::int64_t max_compaction_lag_ms;
  std::string min_cleanable_dirty_ratio;  // a number from 0 to 1
};
struct TopicConfig : TopicValues {
  TopicConfig();
  void fields(FieldVisitor& v);
  void describe(StateVisitor& v) const;
};

// Of a server's defaults for its topics, under the server's names: what a range and words cannot
// say.
[[nodiscard]] Result<> check_topic_defaults(const TopicConfig& defaults);
// A ratio such as "0.5" in millionths; what is none counts as 0.5.
[[nodiscard]] std::int64_t millionths(std::string_view ratio);

// What holds for one topic: the server's defaults, overridden by `overrides` (a topic's own
// entries, among which internal.segment.bytes goes over segment.bytes). Error: the first invalid
// entry. Callers that read committed metadata, which the controller has checked, take
// effective_topic_config.
[[nodiscard]] Result<TopicConfig> parse_topic_config(const TopicConfig& defaults,
                                                     const Properties& overrides);

// Server's static defaults, then the cluster's dynamic ones (server names such as log.retention.ms,
// other names are passed over), then the topic's own entries. Invalid entries do not count.
[[nodiscard]] TopicConfig effective_topic_config(const TopicConfig& server_defaults,
                                                 const Properties& cluster_dynamic,
                                                 const Properties& overrides);

}  // namespace logarium
