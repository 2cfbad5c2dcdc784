#include "engine/config/topic_config.hpp"

#include <algorithm>

#include "engine/base/state_visitor.hpp"
#include "engine/config/kafka_values.hpp"
#include "engine/config/value_text.hpp"

namespace logarium {
namespace {

constexpr Range kMs = kMinusOneOrMore;
constexpr Range kSegmentBytes{14, 0x7fffffff};

struct Table {
  FieldVisitor& v;
  void operator()(std::string_view name, std::string_view server, std::int64_t& member, Range range,
                  std::string_view meaning) {
    v.number({name, server, meaning, range, {}}, member);
  }
  void operator()(std::string_view name, std::string_view server, bool& member,
                  std::string_view meaning) {
    v.flag({name, server, meaning, kAny, {}}, member);
  }
  void operator()(std::string_view name, std::string_view server, std::string& member, Words words,
                  std::string_view meaning) {
    v.text({name, server, meaning, kAny, words.allowed}, member);
  }
};

bool digits(std::string_view text) {
  return text.find_first_not_of("0123456789") == std::string_view::npos;
}

// "", "*", or PARTITION:BROKER,...
bool is_replica_list(std::string_view text) {
  if (without_blanks(text) == "*") return true;
  const std::vector<std::string_view> pairs = parts_of(without_blanks(text), ',');
  return std::all_of(pairs.begin(), pairs.end(), [](std::string_view pair) {
    const std::size_t colon = pair.find(':');
    if (colon == 0 || colon == std::string_view::npos || colon + 1 == pair.size()) return false;
    return digits(pair.substr(0, colon)) && digits(pair.substr(colon + 1));
  });
}

// What a range and words cannot say.
Result<> check_texts(const TopicConfig& config, const Properties& overrides) {
  const auto wrong = [](std::string_view name, const std::string& value, std::string_view allowed) {
    return Error{"config " + std::string(name) + " is \"" + value + "\"; allowed is " +
                 std::string(allowed)};
  };
  if (!ratio_in_millionths(config.min_cleanable_dirty_ratio)) {
    return wrong("min.cleanable.dirty.ratio", config.min_cleanable_dirty_ratio,
                 "a number from 0 to 1");
  }
  if (config.min_compaction_lag_ms > config.max_compaction_lag_ms) {
    return wrong("min.compaction.lag.ms", std::to_string(config.min_compaction_lag_ms),
                 "at most max.compaction.lag.ms, " + std::to_string(config.max_compaction_lag_ms));
  }
  for (const char* name :
       {"leader.replication.throttled.replicas", "follower.replication.throttled.replicas"}) {
    const auto list = overrides.find(name);
    if (list == overrides.end() || is_replica_list(list->second)) continue;
    return wrong(name, list->second, "*, or PARTITION:BROKER and more of them behind commas");
  }
  return Ok{};
}

void read_overrides(PropertyReader& reader, TopicConfig& config) {
  config.fields(reader);
  // Kafka's way to segments below its smallest segment.bytes.
  field(reader, "internal.segment.bytes", config.segment_bytes, kSegmentBytes, "");
}

}  // namespace

void TopicConfig::fields(FieldVisitor& v) {
  Table t{v};
  t("cleanup.policy", "log.cleanup.policy", cleanup_policy,
    Words{"|delete|compact|compact,delete|delete,compact"},
    "Whether old records are deleted by time and size, or compacted by key; empty keeps them.");
  t("compression.type", "compression.type", compression_type,
    Words{"producer|uncompressed|gzip|snappy|lz4|zstd"},
    "Codec of stored batches; producer keeps what the producer chose.");
  t("message.timestamp.type", "log.message.timestamp.type", message_timestamp_type,
    Words{"CreateTime|LogAppendTime"},
    "Whether a record's timestamp is set by the producer or by the leader.");
  t("message.timestamp.before.max.ms", "log.message.timestamp.before.max.ms",
    message_timestamp_before_max_ms, kNonNegative,
    "How far a record's timestamp may lie before the broker's clock.");
  t("message.timestamp.after.max.ms", "log.message.timestamp.after.max.ms",
    message_timestamp_after_max_ms, kNonNegative,
    "How far a record's timestamp may lie after the broker's clock.");
  t("max.message.bytes", "message.max.bytes", max_message_bytes, kNonNegative,
    "Largest record batch that is accepted.");
  t("min.insync.replicas", "min.insync.replicas", min_insync_replicas, Range{1, 32},
    "Size of the ISR below which acks=all is refused and the high watermark does not advance.");
  t("unclean.leader.election.enable", "unclean.leader.election.enable",
    unclean_leader_election_enable,
    "Whether a replica outside ISR and ELR may lead, losing acknowledged records.");
  t("segment.bytes", "log.segment.bytes", segment_bytes, kSegmentBytes,
    "Size at which the log starts a new segment.");
  t("segment.ms", "log.roll.ms", segment_ms, kPositive,
    "Age at which the log starts a new segment.");
  t("segment.jitter.ms", "log.roll.jitter.ms", segment_jitter_ms, kNonNegative,
    "Maximum random jitter subtracted from segment.ms.");
  t("segment.index.bytes", "log.index.size.max.bytes", segment_index_bytes, Range{4, 0x7fffffff},
    "Size at which an index is full and the segment rolls.");
  t("index.interval.bytes", "log.index.interval.bytes", index_interval_bytes, kNonNegative,
    "Bytes of log per index entry.");
  t("retention.ms", "log.retention.ms", retention_ms, kMs,
    "Age at which a segment is deleted; -1 for never.");
  t("retention.bytes", "log.retention.bytes", retention_bytes, kMinusOneOrMore,
    "Size of a partition beyond which its oldest segments are deleted; -1 for no limit.");
  t("file.delete.delay.ms", "log.segment.delete.delay.ms", file_delete_delay_ms, kNonNegative,
    "How long a deleted segment's files stay.");
  t("flush.messages", "log.flush.interval.messages", flush_messages, kPositive,
    "Records after which the log is synced.");
  t("flush.ms", "log.flush.interval.ms", flush_ms, kNonNegative,
    "Time after which the log is synced.");
  t("delete.retention.ms", "log.cleaner.delete.retention.ms", delete_retention_ms, kNonNegative,
    "How long a tombstone survives compaction.");
  t("min.compaction.lag.ms", "log.cleaner.min.compaction.lag.ms", min_compaction_lag_ms,
    kNonNegative, "Minimum time before a record may be compacted.");
  t("max.compaction.lag.ms", "log.cleaner.max.compaction.lag.ms", max_compaction_lag_ms, kPositive,
    "Maximum time before a record must be compacted.");
  t("min.cleanable.dirty.ratio", "log.cleaner.min.cleanable.ratio", min_cleanable_dirty_ratio,
    kAnyText, "Uncompacted share of a log at which compaction starts; a number from 0 to 1.");
}

void TopicConfig::describe(StateVisitor& v) const { describe_config(*this, v); }

Result<> check_topic_defaults(const TopicConfig& defaults) {
  const std::string& ratio = defaults.min_cleanable_dirty_ratio;
  if (!ratio_in_millionths(ratio)) {
    return Error{"config log.cleaner.min.cleanable.ratio is \"" + ratio +
                 "\"; allowed is a number from 0 to 1"};
  }
  if (defaults.min_compaction_lag_ms > defaults.max_compaction_lag_ms) {
    return Error{
        "config log.cleaner.min.compaction.lag.ms is more than "
        "log.cleaner.max.compaction.lag.ms"};
  }
  return Ok{};
}

std::int64_t millionths(std::string_view ratio) {
  constexpr std::int64_t kHalf = 500'000;
  return ratio_in_millionths(ratio).value_or(kHalf);
}

Result<TopicConfig> parse_topic_config(const TopicConfig& defaults, const Properties& overrides) {
  TopicConfig config = defaults;
  PropertyReader reader(overrides, NameKind::kOwn);
  read_overrides(reader, config);
  if (const Result<> read = reader.finish_known(); !read) return read.error();
  if (const Result<> checked = check_texts(config, overrides); !checked) return checked.error();
  const Result<> others = accept_unused(kafka_topic_configs(), overrides, reader);
  if (!others) return others.error();
  if (reader.finish()) return config;
  // The nearest name to a misspelt one may be any of Kafka's.
  for (const KafkaConfig& row : kafka_topic_configs()) reader.know(row.name);
  return reader.finish().error();
}

TopicConfig effective_topic_config(const TopicConfig& server_defaults,
                                   const Properties& cluster_dynamic, const Properties& overrides) {
  TopicConfig config = server_defaults;
  PropertyReader dynamic(cluster_dynamic, NameKind::kServer);
  config.fields(dynamic);
  PropertyReader own(overrides, NameKind::kOwn);
  read_overrides(own, config);
  return config;
}

}  // namespace logarium
