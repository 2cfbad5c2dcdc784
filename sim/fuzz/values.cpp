#include "sim/fuzz/values.hpp"

#include "sim/fuzz/names.hpp"

namespace logarium::fuzz {
namespace {

// The first row that matches a field applies. `fields` is a list like a cell. Each of its entries
// is a field's name, "Parent.Name" or "Api:Name".
struct FieldRow {
  std::string_view fields;
  Choices choices;
};

// No odd name of a topic, a group or a transactional id may be valid and belong to a scenario.
constexpr Choices kTopicName{"$topic", "|.|..|fuzz/a|fuzz-none|fuzz-A_b|fuzz-A.b|$long|$any name"};
constexpr Choices kGroupName{"$group", kOddGroups};

constexpr FieldRow kValues[] = {
    // Names that are no topic's.
    {"Configs.Name|ConfigurationKeys", {"$config", "|fuzz.unknown"}},
    {"Configs.Value", {"$config value", "$odd config value|$odd config value|null||x|$long"}},
    {"Protocols.Name|ProtocolName", {"range|range|range|roundrobin", "null||sticky"}},
    {"Deletions.Name|Upsertions.Name|Users.Name", {"fuzz-user-1|fuzz-user-2", "|"}},
    {"Ops.Key",
     {"controller_mutation_rate|producer_byte_rate|consumer_byte_rate|connection_creation_rate",
      "request_percentage|fuzz"}},
    {"Dirs.Path", {"logs", "|/"}},
    // Topics and partitions.
    {"Metadata:Name", {"$topic", "null||fuzz-none|fuzz/a|$any name"}},
    {"DeleteTopics:Name", {"$topic|null", "|fuzz-none|fuzz/a|$any name"}},
    {"TopicData.Name", {"$topic", "|fuzz-none|__consumer_offsets"}},
    {"CreateTopics:Name", {"$topic", "|..|fuzz~|fuzz-A_b|fuzz-A.b|$long|__cluster_metadata"}},
    {"Name|Topic|TopicName|TopicNames|Topics|SubscribedTopicNames", kTopicName},
    {"DeleteTopics:TopicId", {"0|$topic id", "$random"}},
    {"Metadata:TopicId", {"0", "$topic id"}},
    {"TopicId", {"$topic id", "0|$random"}},
    {"Assignments.PartitionIndex", {"$index", "-1|0|2"}},
    {"Index|Partition|PartitionIndex|Partitions|PartitionIndexes", {"$partition", "0|1|7|$limit"}},
    {"NumPartitions", {"1|2|2|-1", "0|-2|2147483647"}},
    {"ReplicationFactor", {"3|-1", "0|-2|100|32767"}},
    {"Count", {"2|3", "1|0|-1|2147483647"}},
    {"BrokerIds|Replicas", {"$replica", "$broker|-1|9999"}},
    // An unclean election would lose records.
    {"ElectionType", {"0", "2|-1"}},
    {"AllowReplicationFactorChange", {"1", "0"}},
    {"ResponsePartitionLimit", {"2000|1|3", "$limit"}},
    // Records. With a broker's id the fuzzer would speak for a follower.
    {"ReplicaId", {"-1", "-2"}},
    {"ReplicaEpoch", {"-1"}},
    {"Acks", {"-1|-1|-1|1", "0|2|-2"}},
    {"CurrentLeaderEpoch|LastFetchedEpoch", {"-1", "0|1|2|$limit"}},
    {"LeaderEpoch|CommittedLeaderEpoch", {"0|1|2", "$limit"}},
    {"FetchOffset", {"0|$offset", "$limit"}},
    {"Offset", {"0|1|$offset", "$limit"}},
    {"Timestamp", {"-1|-2|-3|0|$time|$time|$time", "-4|-5|-6|-7|$limit"}},
    {"MaxBytes|PartitionMaxBytes", {"1048576|300", "1|$limit"}},
    {"MinBytes", {"1|0", "100000|$limit"}},
    {"MaxWaitMs", {"0|20", "-1"}},
    {"IsolationLevel", {"0|1", "2|-1"}},
    {"SessionId", {"$session", "0|$limit"}},
    {"SessionEpoch", {"$session epoch", "0|1|$limit"}},
    {"ClusterId", {"null", "fuzz"}},
    {"ConsumerGroupHeartbeat:RackId", {"null|null|a", "|"}},
    {"RackId", {"|a|b", "null"}},
    // Groups. Timeouts stay short, so that the cluster can converge.
    {"GroupId|Groups|GroupIds|GroupsNames|Key|CoordinatorKeys", kGroupName},
    {"KeyType", {"0|1", "2|-1"}},
    {"ConsumerGroupHeartbeat:MemberId", {"$own member", "|fuzz-none|$other member"}},
    {"Assignments.MemberId", {"$member|$other member", "fuzz-none"}},
    {"OffsetFetch:MemberId", {"null|$member", "|fuzz-none"}},
    {"Members.MemberId", {"$member|$member|$other member|fuzz-none", "|"}},
    {"MemberId", {"$member", "|fuzz-none|$other member"}},
    {"GroupInstanceId|InstanceId", {"$instance", "null||fuzz-instance-1|fuzz-instance-2"}},
    {"ConsumerGroupHeartbeat:MemberEpoch", {"$member epoch", "0|-1|-2|-3|1|$previous generation"}},
    {"GenerationIdOrMemberEpoch|TxnOffsetCommit:GenerationId",
     {"$generation|$generation|$older generation", "-1|-1|0|$limit"}},
    {"GenerationId|MemberEpoch", {"$generation", "-1|-1|0|$previous generation|$limit"}},
    {"SessionTimeoutMs", {"6000", "0|$limit"}},
    {"ConsumerGroupHeartbeat:RebalanceTimeoutMs", {"$rebalance timeout", "300|-1|0"}},
    {"RebalanceTimeoutMs", {"300|1000", "-1|-1|0"}},
    {"ProtocolType", {"$protocol type", "null||connect"}},
    {"SubscribedTopicRegex", {"null|null|fuzz-.*|fuzz-[12]", "|("}},
    {"ServerAssignor", {"null|uniform|range", "fuzz"}},
    {"TxnOffsetCommit:CommittedOffset", {"0|1|2"}},
    // Any other offset might go back or lie beyond the log's end, which G5 holds against a client.
    {"CommittedOffset", {"0"}},
    {"RetentionTimeMs", {"-1|-1|0|50", "1000|$limit"}},
    {"CommittedMetadata", {"|null|note", "$long"}},
    {"StatesFilter", {"Stable|Empty|reconciling", "fuzz"}},
    {"TypesFilter", {"classic|consumer", "fuzz"}},
    // Transactions.
    {"Produce:TransactionalId|InitProducerId:TransactionalId", {"$transaction", "null|"}},
    {"TransactionalId|V3AndBelowTransactionalId|TransactionalIds",
     {"$transactional id", "|fuzz-none"}},
    {"InitProducerId:ProducerId", {"$producer", "-1"}},
    {"InitProducerId:ProducerEpoch", {"$epoch", "-1|$previous epoch"}},
    {"ProducerId|V3AndBelowProducerId|ProducerIdFilters", {"$producer", "-1|9223372036854775807"}},
    {"ProducerEpoch|V3AndBelowProducerEpoch", {"$epoch", "$previous epoch|$limit"}},
    {"TransactionTimeoutMs", {"1000|3000", "0|$limit"}},
    {"StateFilters", {"Ongoing|Empty|CompleteCommit", "fuzz"}},
    {"DurationFilter", {"-1|0|500", "$limit"}},
    {"TransactionalIdPattern", {"null|fuzz-.*", "|("}},
    {"VerifyOnly", {"0|0|1"}},
    {"Enable2Pc|KeepPreparedTxn|Remove", {"0", "1"}},
    // Configs, quotas, users and ACLs.
    {"CreateAcls:ResourceType|ResourceTypeFilter", {"2|3|5", "0|1|4|7|8"}},
    {"CreateAcls:ResourceName", {"fuzz-1|fuzz-2", "|kafka-cluster"}},
    {"ResourceType|ResourceTypes", {"2|2|4|32", "0|8|16|-1"}},
    {"ResourceName", {"$resource", "|||fuzz-none|fuzz/a|9999|01|9999999999"}},
    {"ConfigOperation", {"0|0|0|1|2|3", "4|-1"}},
    {"EntityType", {"client-id|client-id|user|ip", "fuzz"}},
    {"EntityName|Match", {"fuzzer-1|fuzz-user-1|192.0.2.1", "!null|"}},
    {"Ops.Value", {"5|100000", "0|-1|4294967296|9223372036854775807"}},
    {"MatchType", {"0|1|2", "3"}},
    {"Mechanism", {"1|2", "0|3"}},
    {"Iterations", {"4096", "1|100000"}},
    {"ResourceNameFilter|HostFilter", {"null", "fuzz-1|*"}},
    {"ResourcePatternType|PatternTypeFilter", {"3|4", "0|1|2|5"}},
    {"Principal|PrincipalFilter", {"User:fuzz-user-1|User:fuzz-user-2", "fuzz-user-1"}},
    {"Host", {"*|192.0.2.1", "|192.0.2.0/24|192.0.2.0/99"}},
    {"Operation", {"3|4", "0|1|99"}},
    {"PermissionType", {"3|2", "0|1"}},
    {"EndpointType", {"1", "2|0"}},
    {"TimeoutMs|timeoutMs", {"1000", "0|-1|1"}},
    {"ValidateOnly|validateOnly", {"$dry", "1"}},
};

constexpr FieldRow kLengths[] = {
    // Without a list, ElectLeaders is about every partition.
    {"ElectLeaders:TopicPartitions", {"1|2", "0"}},
    {"ConsumerGroupHeartbeat:TopicPartitions", {"0|0|null", "1"}},
    {"SubscribedTopicNames", {"1|2|null", "0"}},
    {"DeleteTopics:Topics", {"1|2", "0|3"}},
    {"CreateTopics:Assignments", {"0|0|0|2", "1|3"}},
    {"CreatePartitions:Assignments", {"null", "0|1|2"}},
    {"AlterPartitionReassignments:Replicas", {"3|3|null", "0|4|40"}},
    {"BrokerIds", {"3", "0|4"}},
    {"ForgottenTopicsData|OwnedPartitions", {"0", "1"}},
    {"StatesFilter|TypesFilter|StateFilters|ProducerIdFilters|Deletions", {"0|1", "2"}},
    {"ConfigurationKeys", {"1|3|null", "0"}},
    {"OffsetFetch:Topics|ListPartitionReassignments:Topics|DescribeLogDirs:Topics|Users",
     {"1|null", "0|2"}},
    {"OffsetCommit:Partitions|TxnOffsetCommit:Partitions", {"1|2", "0|3"}},
    {"PartitionData", {"1|1|2", "0|3"}},
    {"Members|Transactions|Groups|GroupsNames", {"1|2|3", "0"}},
    {"Configs|Protocols|SyncGroup:Assignments", {"1|2", "0|3"}},
};
constexpr Choices kLength{"1|1|1|1|2", "null|0|3"};

constexpr ConfigRow kTopicConfigs[] = {
    {"cleanup.policy", {"delete|compact|compact,delete", "compact , delete ,"}},
    {"compression.type", {"producer|uncompressed|gzip|zstd|lz4|snappy", "zip"}},
    {"message.timestamp.type", {"CreateTime|LogAppendTime", "Now"}},
    {"message.timestamp.before.max.ms", {"1000|100000", "-1"}},
    {"max.message.bytes", {"150|1000000", "-1"}},
    {"segment.ms", {"200|2000", "0"}},
    {"segment.jitter.ms", {"0|100", "-1"}},
    {"segment.index.bytes", {"64|4096", "1"}},
    {"index.interval.bytes", {"0|100", "-1"}},
    {"retention.ms", {"500|2000|-1", "-2"}},
    {"retention.bytes", {"1000|-1", "0"}},
    {"flush.messages", {"1|5", "0"}},
    {"flush.ms", {"10|500", "-1"}},
    {"delete.retention.ms", {"0|1000", "-1"}},
    {"min.cleanable.dirty.ratio", {"0|0.5", "2"}},
    {"min.compaction.lag.ms", {"0|1000", "9223372036854775807"}},
    {"max.compaction.lag.ms", {"500|5000", "0"}},
    {"min.insync.replicas", {"2", "0"}},
    {"leader.replication.throttled.replicas", {"*|0:1,1:2", "0|:"}},
    {"follower.replication.throttled.replicas", {"*|0:1,0:2,0:3", "a:b"}},
    {"remote.storage.enable", {"false", "!true"}},
};
// Those without a mark have no effect on a simulated broker.
constexpr ConfigRow kBrokerConfigs[] = {
    {"!log.cleanup.policy", {"delete|compact", "none"}},
    {"!log.retention.ms", {"1000", "-2"}},
    {"!min.insync.replicas", {"1|2", "0"}},
    {"!leader.replication.throttled.rate", {"100000", "-1"}},
    {"num.io.threads", {"8", "0|1000"}},
    {"!log.retention.hours", {"1", "-2"}},
    {"!log.cleaner.min.compaction.lag.ms", {"1000", "-1"}},
    {"!log.cleaner.max.compaction.lag.ms", {"1", "0"}},
    {"!node.id", {"1", "-1"}},
    {"listener.name.fuzz.ssl.keystore.password", {"secret", "$long"}},
    {"listener.name.fuzz.ssl.keystore.location", {"fuzz.jks", "$long"}},
};
constexpr ConfigRow kGroupConfigs[] = {
    {"consumer.session.timeout.ms", {"!45000", "1"}},
    {"consumer.heartbeat.interval.ms", {"!5000", "1"}},
    {"share.auto.offset.reset", {"earliest|latest", "never"}},
};

bool names_field(std::string_view entry, const FieldPlace& place) {
  if (!entry.ends_with(place.field)) return false;
  entry.remove_suffix(place.field.size());
  if (entry.empty()) return true;
  const std::string_view owner = entry.substr(0, entry.size() - 1);
  return (entry.back() == '.' && owner == place.parent) ||
         (entry.back() == ':' && owner == place.api);
}

const Choices* find_row(std::span<const FieldRow> rows, const FieldPlace& place) {
  for (const FieldRow& row : rows) {
    if (row.fields.find(place.field) == std::string_view::npos) continue;
    for (const std::string_view entry : entries_of(row.fields)) {
      if (names_field(entry, place)) return &row.choices;
    }
  }
  return nullptr;
}

}  // namespace

std::vector<std::string_view> entries_of(std::string_view cell) {
  std::vector<std::string_view> out;
  for (std::size_t end = 0; end != std::string_view::npos; cell.remove_prefix(end + 1)) {
    end = cell.find('|');
    out.push_back(cell.substr(0, end));
  }
  return out;
}

const Choices* value_choices(const FieldPlace& place) { return find_row(kValues, place); }

const Choices& length_choices(const FieldPlace& place) {
  const Choices* row = find_row(kLengths, place);
  return row == nullptr ? kLength : *row;
}

std::span<const ConfigRow> config_rows(Resource resource) {
  if (resource == Resource::kBroker) return kBrokerConfigs;
  if (resource == Resource::kGroup) return kGroupConfigs;
  return kTopicConfigs;
}

}  // namespace logarium::fuzz
