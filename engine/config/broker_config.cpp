#include "engine/config/broker_config.hpp"

#include "engine/base/state_visitor.hpp"
#include "engine/config/kafka_names.hpp"
#include "engine/config/value_text.hpp"

namespace logarium {
namespace {

void quorum_fields(BrokerConfig& c, FieldVisitor& v) {
  field(v, "controller.quorum.election.timeout.ms", c.controller_quorum_election_timeout_ms,
        kPositive, "How long a voter waits without a leader before it starts an election.");
  field(v, "controller.quorum.fetch.timeout.ms", c.controller_quorum_fetch_timeout_ms, kPositive,
        "How long a follower goes without a successful fetch before it starts an election.");
  field(v, "controller.quorum.election.backoff.max.ms", c.controller_quorum_election_backoff_max_ms,
        kPositive, "Maximum backoff after a lost election.");
  field(v, "controller.quorum.append.linger.ms", c.controller_quorum_append_linger_ms, kNonNegative,
        "How long the quorum leader gathers records before it writes them.");
  field(v, "controller.quorum.request.timeout.ms", c.controller_quorum_request_timeout_ms,
        kPositive, "Timeout of requests between quorum members.");
  field(v, "controller.quorum.retry.backoff.ms", c.controller_quorum_retry_backoff_ms, kPositive,
        "Backoff before a failed quorum request is retried.");
  field(v, "metadata.max.idle.interval.ms", c.metadata_max_idle_interval_ms, kNonNegative,
        "Idle time after which the controller writes a NoOp record; 0 for never.");
  field(v, "metadata.log.max.record.bytes.between.snapshots",
        c.metadata_log_max_record_bytes_between_snapshots, kPositive,
        "Bytes of new metadata records after which a snapshot is written.");
  field(v, "metadata.log.max.snapshot.interval.ms", c.metadata_log_max_snapshot_interval_ms,
        kNonNegative, "Time after which a snapshot is written; 0 for never.");
  field(v, "metadata.log.segment.bytes", c.metadata_log_segment_bytes, Range{12, 0x7fffffff},
        "Size of a segment of the metadata log.");
  field(v, "metadata.max.retention.bytes", c.metadata_max_retention_bytes, kMinusOneOrMore,
        "Size of metadata log and snapshots beyond which old ones are deleted.");
  field(v, "metadata.max.retention.ms", c.metadata_max_retention_ms, kMinusOneOrMore,
        "Age beyond which old metadata segments and snapshots are deleted.");
  field(v, "logarium.quorum.first.election.ms", c.logarium_quorum_first_election_ms,
        kMinusOneOrMore,
        "At startup, voter number k (by id, from 0) waits k times this long for a leader before it "
        "requests votes; -1 for the usual timeouts.");
}

void lifecycle_fields(BrokerConfig& c, FieldVisitor& v) {
  field(v, "broker.heartbeat.interval.ms", c.broker_heartbeat_interval_ms, kPositive,
        "Time between a broker's heartbeats to the controller.");
  field(v, "broker.session.timeout.ms", c.broker_session_timeout_ms, kPositive,
        "Time without a heartbeat after which the controller fences a broker.");
  field(v, "initial.broker.registration.timeout.ms", c.initial_broker_registration_timeout_ms,
        kPositive, "How long a starting broker tries to register before it gives up.");
  field(v, "controlled.shutdown.enable", c.controlled_shutdown_enable,
        "Whether a stopping broker first transfers its partition leadership.");
  field(v, "logarium.lifecycle.retry.backoff.ms", c.logarium_lifecycle_retry_backoff_ms, kPositive,
        "Initial backoff before retrying a registration or heartbeat that did not reach the active "
        "controller; it doubles up to broker.heartbeat.interval.ms.");
  field(v, "logarium.registration.replace.silent", c.logarium_registration_replace_silent,
        "Whether a broker may register again before the session of its previous incarnation "
        "expires, if the active controller has not heard from that incarnation.");
  field(v, "logarium.quick.restart.enable", c.logarium_quick_restart_enable,
        "Whether a graceful shutdown ends the broker's session at once. With false, as in Kafka, "
        "the restarted broker registers only after broker.session.timeout.ms. `serve` and `lab` "
        "default to true.");
  field(v, "broker.rack", c.broker_rack, kAnyText, "The broker's rack; empty for none.");
}

void replication_fields(BrokerConfig& c, FieldVisitor& v) {
  field(v, "default.replication.factor", c.default_replication_factor, Range{1, 32},
        "Default replication factor of new topics.");
  field(v, "num.partitions", c.num_partitions, kPositive, "Default partition count of new topics.");
  field(v, "num.replica.fetchers", c.num_replica_fetchers, Range{1, 255},
        "Number of replica fetchers per source broker.");
  field(v, "replica.lag.time.max.ms", c.replica_lag_time_max_ms, kPositive,
        "How long a follower may lag behind before it leaves the ISR.");
  field(v, "replica.fetch.wait.max.ms", c.replica_fetch_wait_max_ms, kNonNegative,
        "How long a leader holds a follower's fetch while there is no new data.");
  field(v, "replica.fetch.min.bytes", c.replica_fetch_min_bytes, kNonNegative,
        "Minimum bytes for a leader to answer a follower's fetch without waiting.");
  field(v, "replica.fetch.max.bytes", c.replica_fetch_max_bytes, kNonNegative,
        "Maximum bytes that a follower fetches per partition.");
  field(v, "replica.fetch.response.max.bytes", c.replica_fetch_response_max_bytes, kNonNegative,
        "Maximum bytes that a follower fetches per request.");
  field(v, "replica.fetch.backoff.ms", c.replica_fetch_backoff_ms, kNonNegative,
        "Backoff of a partition or fetcher after an error.");
  field(v, "replica.socket.timeout.ms", c.replica_socket_timeout_ms, kPositive,
        "Timeout of a follower's requests.");
  field(v, "replica.high.watermark.checkpoint.interval.ms",
        c.replica_high_watermark_checkpoint_interval_ms, kPositive,
        "Time between writes of the high watermarks to disk.");
  field(v, "replica.selector.class", c.replica_selector_class,
        Words{"|org.apache.kafka.common.replica.RackAwareReplicaSelector|"
              "org.apache.kafka.common.replica.LeaderSelector"},
        "Which replica a consumer may fetch from (KIP-392); empty for the leader.");
  field(v, "auto.leader.rebalance.enable", c.auto_leader_rebalance_enable,
        "Whether the controller moves leadership back to preferred replicas.");
  field(v, "leader.imbalance.check.interval.seconds", c.leader_imbalance_check_interval_seconds,
        kPositive, "Seconds between checks for leaders that are not preferred.");
  field(v, "leader.imbalance.per.broker.percentage", c.leader_imbalance_per_broker_percentage,
        Range{0, 100},
        "Percent of a broker's preferred partitions that may stay with other leaders. Kafka 4 has "
        "no such config and acts as with 0.");
  field(v, "unclean.leader.election.interval.ms", c.unclean_leader_election_interval_ms, kPositive,
        "Time between checks for leaderless partitions that allow an unclean election.");
}

void serving_fields(BrokerConfig& c, FieldVisitor& v) {
  field(v, "auto.create.topics.enable", c.auto_create_topics_enable,
        "Whether a metadata request for an unknown topic creates it.");
  field(v, "delete.topic.enable", c.delete_topic_enable, "Whether topics may be deleted.");
  field(v, "fetch.max.bytes", c.fetch_max_bytes, Range{1024, 0x7fffffff},
        "Maximum bytes in one fetch response.");
  field(v, "max.incremental.fetch.session.cache.slots", c.max_incremental_fetch_session_cache_slots,
        kNonNegative, "Fetch sessions that a broker keeps (KIP-227).");
  field(v, "queued.max.requests", c.queued_max_requests, kPositive,
        "Requests that may wait for handling.");
  field(v, "socket.request.max.bytes", c.socket_request_max_bytes, kPositive,
        "Largest request that is accepted.");
  field(v, "connections.max.idle.ms", c.connections_max_idle_ms, kMinusOneOrMore,
        "Idle time after which a live server closes a connection; -1 for never.");
  field(v, "logarium.kafka.ranges.enable", c.logarium_kafka_ranges_enable,
        Words{"true|false|except-segment-bytes"},
        "Whether configs in requests and in a server's file must be within Kafka's ranges, where "
        "Logarium's are wider. `serve` defaults to except-segment-bytes.");
  field(v, "log.flush.offset.checkpoint.interval.ms", c.log_flush_offset_checkpoint_interval_ms,
        kPositive, "Time between writes of the recovery points to disk.");
  field(v, "log.flush.start.offset.checkpoint.interval.ms",
        c.log_flush_start_offset_checkpoint_interval_ms, kPositive,
        "Time between writes of the log start offsets to disk.");
  field(v, "log.retention.check.interval.ms", c.log_retention_check_interval_ms, kPositive,
        "Time between checks for segments to delete.");
  field(v, "log.initial.task.delay.ms", c.log_initial_task_delay_ms, kNonNegative,
        "Time from start to the first of the log's periodic tasks.");
  field(v, "log.dir.failure.timeout.ms", c.log_dir_failure_timeout_ms, kPositive,
        "How long a broker may try to report a failed log directory to the controller.");
  field(v, "log.cleaner.enable", c.log_cleaner_enable,
        "Whether logs whose cleanup.policy has compact are compacted.");
  field(v, "log.cleaner.backoff.ms", c.log_cleaner_backoff_ms, kNonNegative,
        "How long the cleaner waits when no log is worth compacting.");
  field(v, "log.cleaner.dedupe.buffer.size", c.log_cleaner_dedupe_buffer_size,
        Range{1024 * 1024, kAny.high},
        "Maximum memory for the keys of one cleaner pass, at 24 bytes each; further keys wait for "
        "the next pass.");
  field(v, "producer.id.expiration.ms", c.producer_id_expiration_ms, kPositive,
        "Idle time after which a producer's state expires.");
  field(v, "producer.id.expiration.check.interval.ms", c.producer_id_expiration_check_interval_ms,
        kPositive, "Time between checks for idle producers.");
  field(v, "logarium.log.directory", c.logarium_log_directory, kAnyText,
        "Folder of the partitions below the node's data directory; empty for that directory "
        "itself.");
  field(v, "logarium.log.advertised.directory", c.logarium_log_advertised_directory, kAnyText,
        "The path reported to clients as log.dirs; a live broker reports its real one.");
  field(v, "logarium.log.tail.bytes", c.logarium_log_tail_bytes, kNonNegative,
        "Bytes of a partition's newest batches that are served from memory.");
  field(v, "logarium.log.tail.unreplicated.bytes", c.logarium_log_tail_unreplicated_bytes,
        kNonNegative,
        "Bytes of batches above the high watermark that are served from memory, if more than "
        "logarium.log.tail.bytes.");
}

void group_fields(BrokerConfig& c, FieldVisitor& v) {
  field(v, "group.min.session.timeout.ms", c.group_min_session_timeout_ms, kPositive,
        "Minimum session timeout that a group member may request.");
  field(v, "group.max.session.timeout.ms", c.group_max_session_timeout_ms, kPositive,
        "Maximum session timeout that a group member may request.");
  field(v, "group.initial.rebalance.delay.ms", c.group_initial_rebalance_delay_ms, kNonNegative,
        "How long a new group waits for more members before its first rebalance.");
  field(v, "group.max.size", c.group_max_size, kPositive, "Maximum number of members in a group.");
  field(v, "group.consumer.session.timeout.ms", c.group_consumer_session_timeout_ms, kPositive,
        "Time without a heartbeat after which a member of a KIP-848 group is removed.");
  field(v, "group.consumer.heartbeat.interval.ms", c.group_consumer_heartbeat_interval_ms,
        kPositive, "Heartbeat interval of the members of KIP-848 groups.");
  field(v, "group.consumer.min.session.timeout.ms", c.group_consumer_min_session_timeout_ms,
        kPositive, "Minimum consumer.session.timeout.ms in a group's config.");
  field(v, "group.consumer.max.session.timeout.ms", c.group_consumer_max_session_timeout_ms,
        kPositive, "Maximum consumer.session.timeout.ms in a group's config.");
  field(v, "group.consumer.min.heartbeat.interval.ms", c.group_consumer_min_heartbeat_interval_ms,
        kPositive, "Minimum consumer.heartbeat.interval.ms in a group's config.");
  field(v, "group.consumer.max.heartbeat.interval.ms", c.group_consumer_max_heartbeat_interval_ms,
        kPositive, "Maximum consumer.heartbeat.interval.ms in a group's config.");
  field(v, "group.consumer.max.size", c.group_consumer_max_size, kPositive,
        "Maximum number of members in a KIP-848 group.");
  field(v, "group.consumer.assignors", c.group_consumer_assignors,
        Words{"uniform,range|range,uniform|uniform|range"},
        "Assignors for KIP-848 groups; the first is used unless members request another.");
  field(v, "group.consumer.migration.policy", c.group_consumer_migration_policy,
        Words{"bidirectional|upgrade|downgrade|disabled"},
        "Whether a group may change its protocol while it has members.");
  field(v, "offset.metadata.max.bytes", c.offset_metadata_max_bytes, kNonNegative,
        "Maximum size of the metadata of a committed offset.");
  field(v, "offsets.commit.timeout.ms", c.offsets_commit_timeout_ms, kPositive,
        "How long committed offsets may wait for the replicas of the offsets topic.");
  field(v, "offsets.load.buffer.size", c.offsets_load_buffer_size, kPositive,
        "Bytes that a new coordinator reads at a time from its partition of the offsets topic.");
  field(v, "offsets.retention.minutes", c.offsets_retention_minutes, kPositive,
        "How long the offsets of a group without members are kept.");
  field(v, "offsets.retention.check.interval.ms", c.offsets_retention_check_interval_ms, kPositive,
        "Time between checks for expired offsets.");
  field(v, "offsets.topic.num.partitions", c.offsets_topic_num_partitions, kPositive,
        "Partitions of the offsets topic when it is created.");
  field(v, "offsets.topic.replication.factor", c.offsets_topic_replication_factor, kPositive,
        "Replication factor of the offsets topic when it is created.");
  field(v, "offsets.topic.segment.bytes", c.offsets_topic_segment_bytes, kPositive,
        "segment.bytes of the offsets topic when it is created.");
}

void transaction_fields(BrokerConfig& c, FieldVisitor& v) {
  field(v, "transaction.partition.verification.enable", c.transaction_partition_verification_enable,
        "Whether a broker asks the coordinator before it appends the first batch of a transaction "
        "(KIP-890).");
  field(v, "transaction.max.timeout.ms", c.transaction_max_timeout_ms, kPositive,
        "Maximum transaction.timeout.ms that a producer may request.");
  field(v, "transactional.id.expiration.ms", c.transactional_id_expiration_ms, kPositive,
        "How long a transactional id without transactions is kept.");
  field(v, "transaction.abort.timed.out.transaction.cleanup.interval.ms",
        c.transaction_abort_timed_out_transaction_cleanup_interval_ms, kPositive,
        "Time between checks for timed-out transactions.");
  field(v, "transaction.remove.expired.transaction.cleanup.interval.ms",
        c.transaction_remove_expired_transaction_cleanup_interval_ms, kPositive,
        "Time between checks for expired transactional ids.");
  field(v, "transaction.state.log.load.buffer.size", c.transaction_state_log_load_buffer_size,
        kPositive,
        "Bytes that a new coordinator reads at a time from its partition of __transaction_state.");
  field(v, "transaction.state.log.num.partitions", c.transaction_state_log_num_partitions,
        kPositive, "Partitions of __transaction_state when it is created.");
  field(v, "transaction.state.log.replication.factor", c.transaction_state_log_replication_factor,
        kPositive, "Replication factor of __transaction_state when it is created.");
  field(v, "transaction.state.log.min.isr", c.transaction_state_log_min_isr, kPositive,
        "min.insync.replicas of __transaction_state when it is created.");
  field(v, "transaction.state.log.segment.bytes", c.transaction_state_log_segment_bytes, kPositive,
        "segment.bytes of __transaction_state when it is created.");
  field(v, "logarium.transaction.version", c.logarium_transaction_version, Range{0, 2},
        "Kafka's feature transaction.version: with 2 each transaction has a producer epoch of its "
        "own, and partitions join it with their first batch (KIP-890).");
  field(v, "logarium.transaction.first.epoch", c.logarium_transaction_first_epoch, Range{0, 32'765},
        "Producer epoch with which a new transactional id begins. A high one lets a short test "
        "reach the last epoch, where the producer id changes.");
}

// Kafka's coarser units of a default; the finer one wins when both are given. Error: its value,
// under the name that was given.
Result<> convert_unit(Properties& properties, const std::string& from, const std::string& to,
                      std::int64_t factor, std::int64_t low) {
  if (!properties.contains(from)) return Ok{};
  if (!properties.contains(to)) {
    std::int64_t coarse = 0;
    PropertyReader reader(properties, NameKind::kServer);
    field(reader, from, coarse, {low, INT32_MAX}, "");
    if (Result<> read = reader.finish_known(); !read) return read;
    properties.emplace(to, std::to_string(coarse < 0 ? coarse : coarse * factor));
  }
  properties.erase(from);
  return Ok{};
}

Result<> convert_units(Properties& properties) {
  struct Unit {
    const char *from, *to;
    std::int64_t factor, low;
  };
  constexpr std::int64_t kMinute = 60'000;
  for (const Unit& unit : {Unit{"log.retention.minutes", "log.retention.ms", kMinute, -1},
                           Unit{"log.retention.hours", "log.retention.ms", 60 * kMinute, -1},
                           Unit{"log.roll.hours", "log.roll.ms", 60 * kMinute, 1},
                           Unit{"log.roll.jitter.hours", "log.roll.jitter.ms", 60 * kMinute, 0}}) {
    Result<> converted = convert_unit(properties, unit.from, unit.to, unit.factor, unit.low);
    if (!converted) return converted;
  }
  return Ok{};
}

// What a process reads once for itself; empty: none of them is given.
std::string process_config(const Properties& given) {
  for (const auto& [name, value] : given) {
    const auto config = find_kafka_config(name);
    if (config && config->use == ConfigUse::kProcess) return name;
  }
  return {};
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

void BrokerConfig::fields(FieldVisitor& v) {
  quorum_fields(*this, v);
  lifecycle_fields(*this, v);
  replication_fields(*this, v);
  serving_fields(*this, v);
  group_fields(*this, v);
  transaction_fields(*this, v);
}

void BrokerConfig::describe(StateVisitor& v) const { describe_config(*this, v); }

void ServerConfig::describe(StateVisitor& v) const {
  visit(v, "broker", broker);
  visit(v, "topic defaults", topic_defaults);
}

Result<ServerConfig> parse_server_config(const Properties& given, ServerConfig start) {
  if (const std::string name = process_config(given); !name.empty()) {
    return Error{"config " + name + " can only be set in the file that a server starts with"};
  }
  Properties properties = given;
  if (const Result<> converted = convert_units(properties); !converted) return converted.error();
  // Kafka reads this policy in any case, as it does true and false.
  for (const char* name : {"group.consumer.migration.policy", "logarium.kafka.ranges.enable"}) {
    const auto word = properties.find(name);
    if (word != properties.end()) word->second = lower_case(word->second);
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
