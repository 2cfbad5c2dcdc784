#include "engine/config/topic_config.hpp"

#include <algorithm>

#include "engine/base/state_visitor.hpp"
#include "engine/config/kafka_values.hpp"

namespace logarium {
namespace {

constexpr Range kMs = kMinusOneOrMore;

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

// A number from 0 to 1, such as 0.5 or .5.
bool is_ratio(std::string_view text) {
  const std::size_t point = std::min(text.find('.'), text.size());
  const std::string_view whole = text.substr(0, point);
  const std::string_view rest = text.substr(std::min(point + 1, text.size()));
  if (!digits(whole) || !digits(rest) || (whole.empty() && rest.empty())) return false;
  const std::size_t first = whole.find_first_not_of('0');
  if (first == std::string_view::npos) return true;
  return whole.substr(first) == "1" && rest.find_first_not_of('0') == std::string_view::npos;
}

// "", "*", or PARTITION:BROKER,...
bool is_replica_list(std::string_view text) {
  if (text.empty() || text == "*") return true;
  while (true) {
    const std::size_t comma = std::min(text.find(','), text.size());
    const std::string_view pair = text.substr(0, comma);
    const std::size_t colon = pair.find(':');
    if (colon == 0 || colon == std::string_view::npos || colon + 1 == pair.size()) return false;
    if (!digits(pair.substr(0, colon)) || !digits(pair.substr(colon + 1))) return false;
    if (comma == text.size()) return true;
    text.remove_prefix(comma + 1);
  }
}

// What a range and words cannot say.
Result<> check_texts(const TopicConfig& used, const UnusedTopicConfig& config) {
  const auto wrong = [](std::string_view name, const std::string& value, std::string_view allowed) {
    return Error{"config " + std::string(name) + " is \"" + value + "\"; allowed is " +
                 std::string(allowed)};
  };
  if (!is_ratio(used.min_cleanable_dirty_ratio)) {
    return wrong("min.cleanable.dirty.ratio", used.min_cleanable_dirty_ratio,
                 "a number from 0 to 1");
  }
  if (used.min_compaction_lag_ms > used.max_compaction_lag_ms) {
    return wrong("min.compaction.lag.ms", std::to_string(used.min_compaction_lag_ms),
                 "at most max.compaction.lag.ms, " + std::to_string(used.max_compaction_lag_ms));
  }
  if (config.compression_gzip_level == 0) {
    return wrong("compression.gzip.level", "0", "-1, or a whole number, 1 to 9");
  }
  constexpr std::string_view kReplicas = "*, or PARTITION:BROKER and more of them behind commas";
  if (!is_replica_list(config.leader_replication_throttled_replicas)) {
    return wrong("leader.replication.throttled.replicas",
                 config.leader_replication_throttled_replicas, kReplicas);
  }
  if (!is_replica_list(config.follower_replication_throttled_replicas)) {
    return wrong("follower.replication.throttled.replicas",
                 config.follower_replication_throttled_replicas, kReplicas);
  }
  return Ok{};
}

}  // namespace

void TopicConfig::fields(FieldVisitor& v) {
  Table t{v};
  t("cleanup.policy", "log.cleanup.policy", cleanup_policy,
    Words{"|delete|compact|compact,delete|delete,compact"},
    "What happens to old records: deleted by time and size, or compacted by key; nothing: they "
    "stay.");
  t("compression.type", "compression.type", compression_type,
    Words{"producer|uncompressed|gzip|snappy|lz4|zstd"},
    "Codec of stored batches; producer keeps what the producer chose.");
  t("message.timestamp.type", "log.message.timestamp.type", message_timestamp_type,
    Words{"CreateTime|LogAppendTime"},
    "Whether a record's time is the producer's or the leader's.");
  t("message.timestamp.before.max.ms", "log.message.timestamp.before.max.ms",
    message_timestamp_before_max_ms, kNonNegative,
    "How far a record's timestamp may lie before the broker's clock.");
  t("message.timestamp.after.max.ms", "log.message.timestamp.after.max.ms",
    message_timestamp_after_max_ms, kNonNegative,
    "How far a record's timestamp may lie after the broker's clock.");
  t("max.message.bytes", "message.max.bytes", max_message_bytes, kNonNegative,
    "Largest record batch that is accepted.");
  t("min.insync.replicas", "min.insync.replicas", min_insync_replicas, Range{1, 32},
    "Size of the ISR below which acks=all is refused and the high watermark stands still.");
  t("unclean.leader.election.enable", "unclean.leader.election.enable",
    unclean_leader_election_enable,
    "Whether a replica outside ISR and ELR may lead, losing acknowledged records.");
  t("segment.bytes", "log.segment.bytes", segment_bytes, Range{14, 0x7fffffff},
    "Size at which the log starts a new segment.");
  t("segment.ms", "log.roll.ms", segment_ms, kPositive,
    "Age at which the log starts a new segment.");
  t("segment.jitter.ms", "log.roll.jitter.ms", segment_jitter_ms, kNonNegative,
    "Largest random part taken off segment.ms.");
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
    kNonNegative, "How long a record stays out of compaction.");
  t("max.compaction.lag.ms", "log.cleaner.max.compaction.lag.ms", max_compaction_lag_ms, kPositive,
    "After how long a record must be compacted.");
  t("min.cleanable.dirty.ratio", "log.cleaner.min.cleanable.ratio", min_cleanable_dirty_ratio,
    kAnyText, "Share of a log that is not compacted from which on it is; a number from 0 to 1.");
}

void TopicConfig::describe(StateVisitor& v) const { describe_config(*this, v); }

void UnusedTopicConfig::fields(FieldVisitor& v) {
  constexpr Range kLocal{-2, kAny.high};
  Table t{v};
  t("preallocate", "log.preallocate", preallocate,
    "Whether a segment's file gets its full size at once. No effect here.");
  t("compression.gzip.level", "compression.gzip.level", compression_gzip_level, Range{-1, 9},
    "Level of gzip where compression.type is gzip. No effect here.");
  t("compression.lz4.level", "compression.lz4.level", compression_lz4_level, Range{1, 17},
    "Level of lz4 where compression.type is lz4. No effect here.");
  t("compression.zstd.level", "compression.zstd.level", compression_zstd_level, Range{-131072, 22},
    "Level of zstd where compression.type is zstd. No effect here.");
  t("leader.replication.throttled.replicas", "leader.replication.throttled.replicas",
    leader_replication_throttled_replicas, kAnyText,
    "Replicas that count for leader.replication.throttled.rate while they lead.");
  t("follower.replication.throttled.replicas", "follower.replication.throttled.replicas",
    follower_replication_throttled_replicas, kAnyText,
    "Replicas that count for follower.replication.throttled.rate while they follow.");
  t("remote.storage.enable", "remote.storage.enable", remote_storage_enable,
    "Whether closed segments go to tiered storage. No effect here: all stay on disk.");
  t("local.retention.ms", "log.local.retention.ms", local_retention_ms, kLocal,
    "How long segments in tiered storage stay on disk, too. No effect here.");
  t("local.retention.bytes", "log.local.retention.bytes", local_retention_bytes, kLocal,
    "Size up to which segments in tiered storage stay on disk, too. No effect here.");
  t("remote.log.copy.disable", "remote.log.copy.disable", remote_log_copy_disable,
    "Whether tiered storage gets nothing new. No effect here.");
  t("remote.log.delete.on.disable", "remote.log.delete.on.disable", remote_log_delete_on_disable,
    "Whether a topic that leaves tiered storage is deleted there. No effect here.");
  t("remote.copy.lag.ms", "log.remote.copy.lag.ms", remote_copy_lag_ms, kMs,
    "Age from which on a segment goes to tiered storage. No effect here.");
  t("remote.copy.lag.bytes", "log.remote.copy.lag.bytes", remote_copy_lag_bytes, kMinusOneOrMore,
    "Size of newer segments from which on one goes to tiered storage. No effect here.");
  t("errors.deadletterqueue.group.enable", "errors.deadletterqueue.group.enable",
    errors_deadletterqueue_group_enable,
    "Whether share groups may use the topic for records that nobody can process. No effect here.");
  t("message.downconversion.enable", "log.message.downconversion.enable",
    message_downconversion_enable, "Gone since Kafka 4.0, without effect.");
  t("message.format.version", "log.message.format.version", message_format_version, kAnyText,
    "Gone since Kafka 4.0, without effect.");
  t("message.timestamp.difference.max.ms", "log.message.timestamp.difference.max.ms",
    message_timestamp_difference_max_ms, kNonNegative, "Gone since Kafka 4.0, without effect.");
}

Result<> check_topic_defaults(const TopicConfig& defaults) {
  const std::string& ratio = defaults.min_cleanable_dirty_ratio;
  if (!is_ratio(ratio)) {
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
  constexpr std::int64_t kWhole = 1'000'000;
  if (!is_ratio(ratio)) return kWhole / 2;
  const std::size_t point = std::min(ratio.find('.'), ratio.size());
  if (ratio.substr(0, point).find('1') != std::string_view::npos) return kWhole;
  std::int64_t value = 0;
  std::int64_t place = kWhole / 10;
  for (std::size_t i = point + 1; i < ratio.size() && place > 0; ++i, place /= 10) {
    value += (ratio[i] - '0') * place;
  }
  return value;
}

Result<TopicConfig> parse_topic_config(const TopicConfig& defaults, const Properties& overrides) {
  TopicConfig config = defaults;
  UnusedTopicConfig unused;
  PropertyReader reader(overrides, NameKind::kOwn);
  config.fields(reader);
  unused.fields(reader);
  if (const Result<> read = reader.finish_known(); !read) return read.error();
  if (const Result<> checked = check_texts(config, unused); !checked) return checked.error();
  const Result<> others = accept_unused(kafka_topic_configs(), overrides, reader);
  if (!others) return others.error();
  if (const Result<> end = reader.finish(); !end) return end.error();
  return config;
}

TopicConfig effective_topic_config(const TopicConfig& server_defaults,
                                   const Properties& cluster_dynamic, const Properties& overrides) {
  TopicConfig config = server_defaults;
  PropertyReader dynamic(cluster_dynamic, NameKind::kServer);
  config.fields(dynamic);
  PropertyReader own(overrides, NameKind::kOwn);
  config.fields(own);
  return config;
}

UnusedTopicConfig unused_topic_config(const Properties& cluster_dynamic,
                                      const Properties& overrides) {
  UnusedTopicConfig config;
  PropertyReader dynamic(cluster_dynamic, NameKind::kServer);
  config.fields(dynamic);
  PropertyReader own(overrides, NameKind::kOwn);
  config.fields(own);
  return config;
}

}  // namespace logarium
