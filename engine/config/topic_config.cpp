#include "engine/config/topic_config.hpp"

#include <algorithm>

#include "engine/base/state_visitor.hpp"
#include "engine/config/kafka_values.hpp"
#include "engine/config/row.hpp"
#include "engine/config/value_text.hpp"

namespace logarium {
namespace config_rows {

using T = TopicValues;
constexpr Row<T> kTopic[] = {
    {"cleanup.policy", &T::cleanup_policy, kList, "delete",
     "|delete|compact|compact,delete|delete,compact",
     "Whether old records are deleted by time and size, or compacted by key; empty keeps them.",
     Traits{.server_name = "log.cleanup.policy", .kafka_allowed = "compact|delete"}},
    {"compression.type", &T::compression_type, kString, "producer",
     "producer|uncompressed|gzip|snappy|lz4|zstd",
     "Codec of stored batches; producer keeps what the producer chose.",
     Traits{.server_name = "compression.type",
            .kafka_allowed = "gzip|lz4|producer|snappy|uncompressed|zstd"}},
    {"message.timestamp.type", &T::message_timestamp_type, kString, "CreateTime",
     "CreateTime|LogAppendTime",
     "Whether a record's timestamp is set by the producer or by the leader.",
     Traits{.server_name = "log.message.timestamp.type"}},
    {"message.timestamp.before.max.ms", &T::message_timestamp_before_max_ms, kLong, kLongMax, "0..",
     "How far a record's timestamp may lie before the broker's clock.",
     Traits{.server_name = "log.message.timestamp.before.max.ms"}},
    {"message.timestamp.after.max.ms", &T::message_timestamp_after_max_ms, kLong, "3600000", "0..",
     "How far a record's timestamp may lie after the broker's clock.",
     Traits{.server_name = "log.message.timestamp.after.max.ms"}},
    {"max.message.bytes", &T::max_message_bytes, kInt, "1048588", "0..",
     "Largest record batch that is accepted.", Traits{.server_name = "message.max.bytes"}},
    {"min.insync.replicas", &T::min_insync_replicas, kInt, "1", "1..32",
     "Size of the ISR below which acks=all is refused and the high watermark does not advance.",
     Traits{.server_name = "min.insync.replicas", .kafka_allowed = "1..", .cluster_only = true}},
    {"unclean.leader.election.enable", &T::unclean_leader_election_enable, kBoolean, "false", "",
     "Whether a replica outside ISR and ELR may lead, losing acknowledged records.",
     Traits{.server_name = "unclean.leader.election.enable"}},
    {"segment.bytes", &T::segment_bytes, kInt, "1073741824", "14..2147483647",
     "Size at which the log starts a new segment.",
     Traits{
         .server_name = "log.segment.bytes", .kafka_allowed = "1048576..", .segment_size = true}},
    {"segment.ms", &T::segment_ms, kLong, "604800000", "1..",
     "Age at which the log starts a new segment.", Traits{.server_name = "log.roll.ms"}},
    {"segment.jitter.ms", &T::segment_jitter_ms, kLong, "0", "0..",
     "Maximum random jitter subtracted from segment.ms.",
     Traits{.server_name = "log.roll.jitter.ms"}},
    {"segment.index.bytes", &T::segment_index_bytes, kInt, "10485760", "4..2147483647",
     "Size at which an index is full and the segment rolls.",
     Traits{.server_name = "log.index.size.max.bytes", .kafka_allowed = "4.."}},
    {"index.interval.bytes", &T::index_interval_bytes, kInt, "4096", "0..",
     "Bytes of log per index entry.", Traits{.server_name = "log.index.interval.bytes"}},
    {"retention.ms", &T::retention_ms, kLong, "604800000", "-1..",
     "Age at which a segment is deleted; -1 for never.", Traits{.server_name = "log.retention.ms"}},
    {"retention.bytes", &T::retention_bytes, kLong, "-1", "-1..",
     "Size of a partition beyond which its oldest segments are deleted; -1 for no limit.",
     Traits{.server_name = "log.retention.bytes", .kafka_allowed = ""}},
    {"file.delete.delay.ms", &T::file_delete_delay_ms, kLong, "60000", "0..",
     "How long a deleted segment's files stay.",
     Traits{.server_name = "log.segment.delete.delay.ms"}},
    {"flush.messages", &T::flush_messages, kLong, kLongMax, "1..",
     "Records after which the log is synced; that append waits for the sync.",
     Traits{.server_name = "log.flush.interval.messages"}},
    {"flush.ms", &T::flush_ms, kLong, kLongMax, "0..", "Time after which the log is synced.",
     Traits{.server_name = "log.flush.interval.ms"}},
    {"delete.retention.ms", &T::delete_retention_ms, kLong, "86400000", "0..",
     "How long a tombstone survives compaction.",
     Traits{.server_name = "log.cleaner.delete.retention.ms"}},
    {"min.compaction.lag.ms", &T::min_compaction_lag_ms, kLong, "0", "0..",
     "Minimum time before a record may be compacted.",
     Traits{.server_name = "log.cleaner.min.compaction.lag.ms"}},
    {"max.compaction.lag.ms", &T::max_compaction_lag_ms, kLong, kLongMax, "1..",
     "Maximum time before a record must be compacted.",
     Traits{.server_name = "log.cleaner.max.compaction.lag.ms"}},
    {"min.cleanable.dirty.ratio", &T::min_cleanable_dirty_ratio, kDouble, "0.5", "",
     "Uncompacted share of a log at which compaction starts; a number from 0 to 1.",
     Traits{.server_name = "log.cleaner.min.cleanable.ratio",
            .kafka_allowed = "0..1",
            .form = kRatio}},
    // Without a member, by name.
    {"compression.gzip.level", kInt, kNoEffect, "-1", "1..9|-1",
     Traits{.server_name = "compression.gzip.level"}},
    {"compression.lz4.level", kInt, kNoEffect, "9", "1..17",
     Traits{.server_name = "compression.lz4.level"}},
    {"compression.zstd.level", kInt, kNoEffect, "3", "-131072..22",
     Traits{.server_name = "compression.zstd.level"}},
    {"errors.deadletterqueue.group.enable", kBoolean, kNoEffect, "false"},
    {"internal.segment.bytes", kInt, kRequested, kNone, "", kInternal,
     Traits{.synonym_of = "segment.bytes"}},
    {"leader.replication.throttled.replicas", kList, kRequested, "", "",
     Traits{.form = kReplicaList}},
    {"follower.replication.throttled.replicas", kList, kRequested, "", "",
     Traits{.form = kReplicaList}},
    {"local.retention.bytes", kLong, kNoEffect, "-2", "-2..",
     Traits{.server_name = "log.local.retention.bytes"}},
    {"local.retention.ms", kLong, kNoEffect, "-2", "-2..",
     Traits{.server_name = "log.local.retention.ms"}},
    {"max.decompressed.message.bytes", kInt, kNoEffect, "2147483639", "1..2147483639",
     Traits{.server_name = "max.decompressed.message.bytes"}},
    {"message.downconversion.enable", kBoolean, kNoEffect, "true", "", kRemoved,
     Traits{.server_name = "log.message.downconversion.enable"}},
    {"message.format.version", kString, kNoEffect, "3.0-IV1", "", kRemoved,
     Traits{.server_name = "log.message.format.version"}},
    {"message.timestamp.difference.max.ms", kLong, kNoEffect, kLongMax, "0..", kRemoved,
     Traits{.server_name = "log.message.timestamp.difference.max.ms"}},
    {"preallocate", kBoolean, kNoEffect, "false", "", Traits{.server_name = "log.preallocate"}},
    {"remote.copy.lag.bytes", kLong, kNoEffect, "-1", "-1..",
     Traits{.server_name = "log.remote.copy.lag.bytes"}},
    {"remote.copy.lag.ms", kLong, kNoEffect, "0", "-1..",
     Traits{.server_name = "log.remote.copy.lag.ms"}},
    {"remote.log.copy.disable", kBoolean, kNoEffect, "false"},
    {"remote.log.delete.on.disable", kBoolean, kNoEffect, "false"},
    {"remote.storage.enable", kBoolean, kNoEffect, "false"},
};

}  // namespace config_rows
namespace {

using TopicTable = ConfigTable<TopicValues, config_rows::kTopic>;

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

Result<> check_ratios(const TopicConfig& config, NameKind kind) {
  for (const auto& row : config_rows::kTopic) {
    if (row.traits.form != TextForm::kRatio) continue;
    const std::string& ratio = config.*row.member.text;
    if (ratio_in_millionths(ratio)) continue;
    return wrong_value(row.name_as(kind), ratio, "a number from 0 to 1");
  }
  return Ok{};
}

// What a range and words cannot say.
Result<> check_texts(const TopicConfig& config, const Properties& overrides) {
  if (Result<> ratios = check_ratios(config, NameKind::kOwn); !ratios) return ratios;
  if (config.min_compaction_lag_ms > config.max_compaction_lag_ms) {
    return wrong_value(
        "min.compaction.lag.ms", std::to_string(config.min_compaction_lag_ms),
        "at most max.compaction.lag.ms, " + std::to_string(config.max_compaction_lag_ms));
  }
  for (const auto& row : config_rows::kTopic) {
    if (row.traits.form != TextForm::kReplicaList) continue;
    const auto list = overrides.find(std::string(row.name));
    if (list == overrides.end() || is_replica_list(list->second)) continue;
    return wrong_value(row.name, list->second,
                       "*, or PARTITION:BROKER and more of them behind commas");
  }
  return Ok{};
}

void read_overrides(PropertyReader& reader, TopicConfig& config) {
  config.fields(reader);
  for (const auto& synonym : config_rows::kTopic) {
    if (synonym.traits.synonym_of.empty()) continue;
    auto row = *TopicTable::find(synonym.traits.synonym_of);
    row.name = synonym.name;
    row.visit(config, reader);
  }
}

}  // namespace

std::span<const KafkaConfig> kafka_topic_configs() {
  static const auto configs = sorted_by_name(TopicTable::kafka_configs(UpdateMode::kDynamic));
  return configs;
}

TopicConfig::TopicConfig() : TopicValues(TopicTable::defaults()) {}
void TopicConfig::fields(FieldVisitor& v) { TopicTable::visit(*this, v); }
void TopicConfig::describe(StateVisitor& v) const { describe_config(*this, v); }

Result<> check_topic_defaults(const TopicConfig& defaults) {
  if (Result<> ratios = check_ratios(defaults, NameKind::kServer); !ratios) return ratios;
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
