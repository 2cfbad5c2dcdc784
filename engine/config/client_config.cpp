#include "engine/config/client_config.hpp"

#include <algorithm>
#include <array>
#include <optional>

#include "engine/base/state_visitor.hpp"
#include "engine/config/value_text.hpp"

namespace logarium {
namespace {

// Sequences are checked over a window of five batches per producer and partition.
constexpr std::int64_t kInFlightMaxIdempotent = 5;

// Kafka's names for producers and consumers that no row has, in order. Each client takes all.
constexpr std::array<std::string_view, 43> kUnused{
    "auto.commit.interval.ms",
    "auto.include.jmx.reporter",
    "bootstrap.resolve.timeout.ms",
    "buffer.memory.allocation.strategy",
    "client.dns.lookup",
    "compression.gzip.level",
    "compression.lz4.level",
    "compression.zstd.level",
    "config.providers",
    "connections.max.idle.ms",
    "enable.auto.commit",
    "enable.metrics.push",
    "exclude.internal.topics",
    "group.id",
    "group.instance.id",
    "group.protocol",
    "group.remote.assignor",
    "heartbeat.interval.ms",
    "interceptor.classes",
    "key.deserializer",
    "key.serializer",
    "max.poll.interval.ms",
    "metadata.cluster.check.enable",
    "metadata.max.idle.ms",
    "metric.reporters",
    "metrics.num.samples",
    "metrics.recording.level",
    "metrics.sample.window.ms",
    "partition.assignment.strategy",
    "partitioner.adaptive.partitioning.enable",
    "partitioner.availability.timeout.ms",
    "partitioner.class",
    "partitioner.rack.aware",
    "receive.buffer.bytes",
    "security.protocol",
    "security.providers",
    "send.buffer.bytes",
    "session.timeout.ms",
    "share.acknowledgement.mode",
    "share.acquire.mode",
    "transaction.two.phase.commit.enable",
    "value.deserializer",
    "value.serializer",
};

// Those of them that make a consumer a member of a group.
constexpr std::array<std::string_view, 10> kOfMembers{
    "auto.commit.interval.ms", "enable.auto.commit",   "group.id",
    "group.instance.id",       "group.protocol",       "group.remote.assignor",
    "heartbeat.interval.ms",   "max.poll.interval.ms", "partition.assignment.strategy",
    "session.timeout.ms"};

// What a member of the newer protocol leaves to its coordinator, with the coordinator's config for
// it. Kafka's consumer refuses them, too.
struct LeftToCoordinator {
  std::string_view name, decides;
};
constexpr std::array<LeftToCoordinator, 3> kLeftToCoordinator{{
    {"heartbeat.interval.ms", "the broker's group.consumer.heartbeat.interval.ms"},
    {"partition.assignment.strategy", "group.remote.assignor"},
    {"session.timeout.ms", "the broker's group.consumer.session.timeout.ms"},
}};

bool is_unused(std::string_view name, ClientRole role) {
  const bool of_members = std::binary_search(kOfMembers.begin(), kOfMembers.end(), name);
  if (of_members && role == ClientRole::kConsumer) return false;
  const bool of_partitioner = name == "partitioner.adaptive.partitioning.enable" ||
                              name == "partitioner.availability.timeout.ms";
  if (of_partitioner && role == ClientRole::kProducer) return false;
  // Without effect in Kafka, too, as long as security.protocol is PLAINTEXT.
  if (name.starts_with("ssl.") || name.starts_with("sasl.")) return true;
  return std::binary_search(kUnused.begin(), kUnused.end(), name);
}

// What a client cannot do must not be passed over.
std::optional<Error> check_promises(const Properties& given) {
  const auto security = given.find("security.protocol");
  if (security != given.end() && security->second != "PLAINTEXT") {
    return Error{"config security.protocol is \"" + security->second +
                 "\"; only PLAINTEXT is supported"};
  }
  if (given.contains("bootstrap.servers")) {
    return Error{"config bootstrap.servers cannot be set here; the servers are given separately"};
  }
  return std::nullopt;
}

template <Config C>
Result<C> parse_client_config(const Properties& given) {
  if (const auto error = check_promises(given)) return *error;
  C config;
  PropertyReader reader(given, NameKind::kOwn);
  config.fields(reader);
  for (const std::string_view name : kUnused) reader.know(name);
  for (const std::string& name : unused_client_configs(given, ClientRole::kProducer)) {
    reader.know(name);
  }
  if (const Result<> end = reader.finish(); !end) return end.error();
  return config;
}

// As in Kafka, reconnect.backoff.ms without its maximum is a constant pause.
std::optional<Error> settle_client(ClientConfig& client, const Properties& given) {
  if (given.contains("reconnect.backoff.ms") && !given.contains("reconnect.backoff.max.ms")) {
    client.reconnect_backoff_max_ms = client.reconnect_backoff_ms;
  }
  if (client.rebootstraps() || lower_case(client.metadata_recovery_strategy) == "none") {
    return std::nullopt;
  }
  return Error{"config metadata.recovery.strategy is \"" + client.metadata_recovery_strategy +
               "\"; allowed is rebootstrap or none"};
}

// A producer that did not ask for idempotence loses it silently when other configs exclude it;
// one that did is told so. (Kafka: ProducerConfig, KIP-679.)
std::optional<Error> settle_idempotence(ProducerConfig& config, const Properties& given) {
  if (!config.enable_idempotence) return std::nullopt;
  std::string conflict;
  if (config.acks_number() != -1) conflict = "acks must be all";
  if (config.retries == 0) conflict = "retries must be greater than 0";
  if (config.max_in_flight_requests_per_connection > kInFlightMaxIdempotent) {
    // Kafka refuses this one even when idempotence is on by default only.
    return Error{"config max.in.flight.requests.per.connection (" +
                 std::to_string(config.max_in_flight_requests_per_connection) +
                 ") must be at most 5 with enable.idempotence=true"};
  }
  if (conflict.empty()) return std::nullopt;
  if (given.contains("enable.idempotence")) {
    return Error{"config enable.idempotence=true: " + conflict};
  }
  config.enable_idempotence = false;
  return std::nullopt;
}

}  // namespace

void ClientConfig::fields(FieldVisitor& v) {
  field(v, "client.id", client_id, kAnyText, "Client name that is sent with each request.");
  field(v, "request.timeout.ms", request_timeout_ms, kNonNegative,
        "How long a client waits for the response to a request.");
  field(v, "retry.backoff.ms", retry_backoff_ms, kNonNegative,
        "Backoff before the first retry of a failed request.");
  field(v, "retry.backoff.max.ms", retry_backoff_max_ms, kNonNegative,
        "Maximum retry backoff; the backoff doubles, with 20 % jitter.");
  field(v, "reconnect.backoff.ms", reconnect_backoff_ms, kNonNegative,
        "Backoff before the first attempt to reconnect.");
  field(
      v, "reconnect.backoff.max.ms", reconnect_backoff_max_ms, kNonNegative,
      "Maximum reconnect backoff. If only reconnect.backoff.ms is set, that is the maximum, too.");
  field(v, "socket.connection.setup.timeout.ms", socket_connection_setup_timeout_ms, kPositive,
        "How long the first attempt to connect may take.");
  field(v, "socket.connection.setup.timeout.max.ms", socket_connection_setup_timeout_max_ms,
        kPositive, "How long an attempt to connect may take after repeated failures.");
  field(v, "metadata.max.age.ms", metadata_max_age_ms, kPositive,
        "Age at which metadata is refreshed even if nothing has changed.");
  field(v, "metadata.recovery.strategy", metadata_recovery_strategy, kAnyText,
        "What a client does when it reaches no known broker: rebootstrap (it returns to the "
        "bootstrap servers, KIP-899) or none.");
  field(v, "metadata.recovery.rebootstrap.trigger.ms", metadata_recovery_rebootstrap_trigger_ms,
        kNonNegative,
        "How long a client tries to get metadata before it returns to the bootstrap servers.");
}

bool ClientConfig::rebootstraps() const {
  return lower_case(metadata_recovery_strategy) == "rebootstrap";
}

std::vector<std::string> ClientConfig::warnings() const {
  std::vector<std::string> out;
  const auto check = [&out](const std::string& stem, std::int64_t first, std::int64_t most) {
    if (first <= most) return;
    out.push_back(stem + ".ms (" + std::to_string(first) + ") is above " + stem + ".max.ms (" +
                  std::to_string(most) + "), so the client always uses " + std::to_string(most));
  };
  check("retry.backoff", retry_backoff_ms, retry_backoff_max_ms);
  check("reconnect.backoff", reconnect_backoff_ms, reconnect_backoff_max_ms);
  check("socket.connection.setup.timeout", socket_connection_setup_timeout_ms,
        socket_connection_setup_timeout_max_ms);
  return out;
}

void ProducerConfig::fields(FieldVisitor& v) {
  client.fields(v);
  field(v, "acks", acks, Words{"all|-1|0|1"},
        "Which replicas must store a record before it is acknowledged.");
  field(v, "enable.idempotence", enable_idempotence,
        "Whether sequence numbers keep retries from duplicating or reordering records.");
  field(v, "retries", retries, Range{0, 2'147'483'647}, "Maximum number of retries of a batch.");
  field(v, "max.in.flight.requests.per.connection", max_in_flight_requests_per_connection,
        kPositive, "Maximum number of unanswered requests to one broker.");
  field(v, "batch.size", batch_size, kNonNegative, "Bytes at which a batch is full.");
  field(v, "linger.ms", linger_ms, kNonNegative, "How long a batch waits for more records.");
  field(v, "buffer.memory", buffer_memory, kNonNegative,
        "Bytes of records that may wait for sending; beyond it the application blocks.");
  field(v, "max.block.ms", max_block_ms, kNonNegative,
        "How long a record may wait for memory or metadata.");
  field(v, "delivery.timeout.ms", delivery_timeout_ms, kNonNegative,
        "Time limit for reporting a record's success or failure after it is sent.");
  field(v, "max.request.size", max_request_size, kNonNegative, "Maximum bytes in one request.");
  field(v, "compression.type", compression_type, Words{"none|gzip|snappy|lz4|zstd"},
        "Codec of the batches.");
  field(v, "partitioner.ignore.keys", partitioner_ignore_keys,
        "Whether keyed records are spread like those without a key.");
  field(v, "partitioner.adaptive.partitioning.enable", partitioner_adaptive_partitioning_enable,
        "Whether records without a key go more often to partitions where fewer batches wait "
        "(KIP-794).");
  field(v, "partitioner.availability.timeout.ms", partitioner_availability_timeout_ms,
        Range{0, 0x7fffffff},
        "How long a broker may accept no request before records without a key avoid it; 0 for no "
        "limit.");
  field(v, "transactional.id", transactional_id, kAnyText,
        "Id that identifies a transactional producer across restarts; empty for no transactions.");
  field(v, "transaction.timeout.ms", transaction_timeout_ms, kPositive,
        "How long a transaction may be open before its coordinator aborts it.");
  field(v, "logarium.partitioner", logarium_partitioner, Words{"sticky|round-robin"},
        "How records without a key are spread over partitions.");
}

void ProducerConfig::describe(StateVisitor& v) const { describe_config(*this, v); }

std::int16_t ProducerConfig::acks_number() const {
  if (acks == "0") return 0;
  if (acks == "1") return 1;
  return -1;
}

void ConsumerConfig::fields(FieldVisitor& v) {
  client.fields(v);
  field(v, "auto.offset.reset", auto_offset_reset, Words{"latest|earliest|none"},
        "Where the consumer resumes when its offset is missing or out of range.");
  field(v, "isolation.level", isolation_level, Words{"read_uncommitted|read_committed"},
        "Whether records of open and aborted transactions are read.");
  field(v, "max.poll.records", max_poll_records, kPositive,
        "Maximum number of records in one poll.");
  field(v, "fetch.min.bytes", fetch_min_bytes, kNonNegative,
        "Minimum bytes for a broker to answer a fetch without waiting.");
  field(v, "fetch.max.wait.ms", fetch_max_wait_ms, kNonNegative,
        "How long a broker holds a fetch that has less than fetch.min.bytes.");
  field(v, "fetch.max.bytes", fetch_max_bytes, kNonNegative, "Maximum bytes to fetch per request.");
  field(v, "max.partition.fetch.bytes", max_partition_fetch_bytes, kNonNegative,
        "Maximum bytes to fetch per partition.");
  field(v, "default.api.timeout.ms", default_api_timeout_ms, kNonNegative,
        "Timeout of calls that do not specify one.");
  field(v, "client.rack", client_rack, kAnyText,
        "The client's rack, for KIP-392 and KIP-881; empty for none.");
  field(v, "check.crcs", check_crcs, "Whether the checksums of fetched batches are verified.");
  field(v, "allow.auto.create.topics", allow_auto_create_topics,
        "Whether a metadata request for an unknown topic may create it.");
  field(v, "group.id", group_id, kAnyText, "The consumer group; empty for none.");
  field(v, "group.instance.id", group_instance_id, kAnyText,
        "Name of a static member, which keeps its partitions over a restart; empty for none.");
  field(v, "group.protocol", group_protocol, kAnyText,
        "How the group assigns partitions: classic (its members do) or consumer (the coordinator "
        "does, KIP-848).");
  field(
      v, "group.remote.assignor", group_remote_assignor, kAnyText,
      "With group.protocol=consumer: the coordinator's assignor, e.g. uniform or range; empty for "
      "the coordinator's choice.");
  field(v, "partition.assignment.strategy", partition_assignment_strategy, kAnyText,
        "Assignors in order of preference: range, roundrobin, sticky, cooperative-sticky.");
  field(v, "session.timeout.ms", session_timeout_ms, kPositive,
        "Time without a heartbeat after which a member is removed from its group.");
  field(v, "heartbeat.interval.ms", heartbeat_interval_ms, kPositive,
        "Time between a member's heartbeats.");
  field(v, "max.poll.interval.ms", max_poll_interval_ms, kPositive,
        "Maximum time between two polls; a member that exceeds it leaves its group.");
  field(v, "enable.auto.commit", enable_auto_commit,
        "Whether the consumer commits its offsets automatically.");
  field(v, "auto.commit.interval.ms", auto_commit_interval_ms, kNonNegative,
        "Time between automatic offset commits.");
}

void ConsumerConfig::describe(StateVisitor& v) const { describe_config(*this, v); }

namespace {

struct AssignorName {
  std::string_view name, java_class;
};
constexpr std::array<AssignorName, 4> kAssignors{{
    {"range", "org.apache.kafka.clients.consumer.RangeAssignor"},
    {"roundrobin", "org.apache.kafka.clients.consumer.RoundRobinAssignor"},
    {"sticky", "org.apache.kafka.clients.consumer.StickyAssignor"},
    {"cooperative-sticky", "org.apache.kafka.clients.consumer.CooperativeStickyAssignor"},
}};

// The texts between commas, without blanks around them.
std::vector<std::string> listed(std::string_view list) {
  std::vector<std::string> out;
  while (!list.empty()) {
    const std::size_t comma = std::min(list.find(','), list.size());
    std::string_view one = list.substr(0, comma);
    const std::size_t first = std::min(one.find_first_not_of(" \t"), one.size());
    one.remove_prefix(first);
    one = one.substr(0, one.find_last_not_of(" \t") + 1);
    if (!one.empty()) out.emplace_back(one);
    list.remove_prefix(std::min(comma + 1, list.size()));
  }
  return out;
}

constexpr std::string_view kNewerProtocol = "consumer";

std::optional<Error> check_protocol(const ConsumerConfig& config, const Properties& given) {
  const std::string protocol = lower_case(config.group_protocol);
  if (protocol != "classic" && protocol != kNewerProtocol) {
    return Error{"config group.protocol is \"" + config.group_protocol +
                 "\"; allowed is classic or consumer"};
  }
  if (protocol == "classic") return std::nullopt;
  for (const auto& [name, decides] : kLeftToCoordinator) {
    const auto set = given.find(std::string(name));
    if (set == given.end() || set->second.empty()) continue;
    return Error{"config " + std::string(name) + " cannot be set with group.protocol=consumer: " +
                 std::string(decides) + " decides"};
  }
  return std::nullopt;
}

std::optional<Error> check_member(const ConsumerConfig& config) {
  for (const std::string& name : config.assignors()) {
    const bool known = std::any_of(kAssignors.begin(), kAssignors.end(),
                                   [&name](const AssignorName& one) { return one.name == name; });
    if (known) continue;
    return Error{"config partition.assignment.strategy: \"" + name +
                 "\" is not one of range, roundrobin, sticky, cooperative-sticky"};
  }
  if (config.assignors().empty()) {
    return Error{"config partition.assignment.strategy names no assignor"};
  }
  if (config.heartbeat_interval_ms >= config.session_timeout_ms) {
    return Error{"config heartbeat.interval.ms (" + std::to_string(config.heartbeat_interval_ms) +
                 ") must be lower than session.timeout.ms (" +
                 std::to_string(config.session_timeout_ms) + ")"};
  }
  return std::nullopt;
}

}  // namespace

bool ConsumerConfig::has_newer_protocol() const {
  return lower_case(group_protocol) == kNewerProtocol;
}

std::vector<std::string> ConsumerConfig::assignors() const {
  std::vector<std::string> out = listed(partition_assignment_strategy);
  for (std::string& name : out) {
    for (const AssignorName& known : kAssignors) {
      if (name == known.java_class) name = known.name;
    }
  }
  return out;
}

void AdminConfig::fields(FieldVisitor& v) {
  client.fields(v);
  field(v, "retries", retries, Range{0, 2'147'483'647}, "Maximum number of retries of a call.");
  field(v, "default.api.timeout.ms", default_api_timeout_ms, kNonNegative,
        "Timeout of a call, including retries.");
}

void AdminConfig::describe(StateVisitor& v) const { describe_config(*this, v); }

Result<ProducerConfig> parse_producer_config(const Properties& properties) {
  Result<ProducerConfig> parsed = parse_client_config<ProducerConfig>(properties);
  if (!parsed) return parsed;
  ProducerConfig& config = parsed.value();
  if (const auto error = settle_client(config.client, properties)) return *error;
  const std::int64_t least =
      std::min(config.linger_ms, INT64_MAX - config.client.request_timeout_ms) +
      config.client.request_timeout_ms;
  if (config.delivery_timeout_ms < least) {
    if (properties.contains("delivery.timeout.ms")) {
      return Error{"config delivery.timeout.ms (" + std::to_string(config.delivery_timeout_ms) +
                   ") must be at least linger.ms + request.timeout.ms (" + std::to_string(least) +
                   ")"};
    }
    config.delivery_timeout_ms = least;
  }
  if (const auto error = settle_idempotence(config, properties)) return *error;
  if (config.transactional_id.size() > INT16_MAX) {
    return Error{"config transactional.id is longer than the 32767 bytes that the protocol allows"};
  }
  if (!config.transactional_id.empty() && !config.enable_idempotence) {
    return Error{
        "config transactional.id needs enable.idempotence=true, acks=all and retries above 0"};
  }
  return parsed;
}

Result<ConsumerConfig> parse_consumer_config(const Properties& properties) {
  Result<ConsumerConfig> parsed = parse_client_config<ConsumerConfig>(properties);
  if (!parsed) return parsed;
  if (const auto error = settle_client(parsed.value().client, properties)) return *error;
  if (const auto error = check_protocol(parsed.value(), properties)) return *error;
  if (const auto error = check_member(parsed.value())) return *error;
  return parsed;
}

Result<AdminConfig> parse_admin_config(const Properties& properties) {
  Result<AdminConfig> parsed = parse_config<AdminConfig>(properties);
  if (!parsed) return parsed;
  if (const auto error = settle_client(parsed.value().client, properties)) return *error;
  return parsed;
}

std::vector<std::string> unused_client_configs(const Properties& properties, ClientRole role) {
  const auto protocol = properties.find("group.protocol");
  const bool newer = protocol != properties.end() && lower_case(protocol->second) == kNewerProtocol;
  std::vector<std::string> out;
  for (const auto& [name, value] : properties) {
    const bool for_newer = name == "group.remote.assignor" && !newer;
    if (for_newer || is_unused(name, role)) out.push_back(name);
  }
  return out;
}

}  // namespace logarium
