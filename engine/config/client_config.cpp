#include "engine/config/client_config.hpp"

#include <algorithm>
#include <array>
#include <optional>

#include "engine/base/state_visitor.hpp"
#include "engine/config/row.hpp"
#include "engine/config/value_text.hpp"

namespace logarium {
namespace config_rows {

using K = ClientValues;
constexpr Row<K> kClient[] = {
    {"client.id", &K::client_id, kString, "", "", "Client name that is sent with each request."},
    {"request.timeout.ms", &K::request_timeout_ms, kLong, "30000", "0..",
     "How long a client waits for the response to a request."},
    {"retry.backoff.ms", &K::retry_backoff_ms, kLong, "100", "0..",
     "Backoff before the first retry of a failed request."},
    {"retry.backoff.max.ms", &K::retry_backoff_max_ms, kLong, "1000", "0..",
     "Maximum retry backoff; the backoff doubles, with 20 % jitter."},
    {"reconnect.backoff.ms", &K::reconnect_backoff_ms, kLong, "50", "0..",
     "Backoff before the first attempt to reconnect."},
    {"reconnect.backoff.max.ms", &K::reconnect_backoff_max_ms, kLong, "1000", "0..",
     "Maximum reconnect backoff. If only reconnect.backoff.ms is set, that is the maximum, too."},
    {"socket.connection.setup.timeout.ms", &K::socket_connection_setup_timeout_ms, kLong, "10000",
     "1..", "How long the first attempt to connect may take."},
    {"socket.connection.setup.timeout.max.ms", &K::socket_connection_setup_timeout_max_ms, kLong,
     "30000", "1..", "How long an attempt to connect may take after repeated failures."},
    {"metadata.max.age.ms", &K::metadata_max_age_ms, kLong, "300000", "0..",
     "Age at which metadata is refreshed even if nothing has changed."},
    {"metadata.recovery.strategy", &K::metadata_recovery_strategy, kString, "rebootstrap", "",
     "What a client does when it reaches no known broker: rebootstrap (it returns to the bootstrap "
     "servers, KIP-899) or none.",
     Traits{.form = kAnyCase}},
    {"metadata.recovery.rebootstrap.trigger.ms", &K::metadata_recovery_rebootstrap_trigger_ms,
     kLong, "300000", "0..",
     "How long a client tries to get metadata before it returns to the bootstrap servers."},
};

using P = ProducerValues;
constexpr Row<P> kProducer[] = {
    {"acks", &P::acks, kString, "all", "all|-1|0|1",
     "Which replicas must store a record before it is acknowledged."},
    {"enable.idempotence", &P::enable_idempotence, kBoolean, "true", "",
     "Whether sequence numbers keep retries from duplicating or reordering records."},
    {"retries", &P::retries, kLong, "2147483647", "0..2147483647",
     "Maximum number of retries of a batch."},
    {"max.in.flight.requests.per.connection", &P::max_in_flight_requests_per_connection, kLong, "5",
     "1..", "Maximum number of unanswered requests to one broker."},
    {"batch.size", &P::batch_size, kLong, "16384", "0..", "Bytes at which a batch is full."},
    {"linger.ms", &P::linger_ms, kLong, "5", "0..", "How long a batch waits for more records."},
    {"buffer.memory", &P::buffer_memory, kLong, "33554432", "0..",
     "Bytes of records that may wait for sending; beyond it the application blocks."},
    {"send.buffer.bytes", &P::send_buffer_bytes, kLong, "131072", "-1..2147483647",
     "In a simulation, the bytes that reach one broker per round trip; -1 for 3 MiB."},
    {"max.block.ms", &P::max_block_ms, kLong, "60000", "0..",
     "How long a record may wait for memory or metadata, and a transactional call for its end."},
    {"delivery.timeout.ms", &P::delivery_timeout_ms, kLong, "120000", "0..",
     "Time limit for reporting a record's success or failure after it is sent."},
    {"max.request.size", &P::max_request_size, kLong, "1048576", "0..",
     "Maximum bytes in one request."},
    {"compression.type", &P::compression_type, kString, "none", "none|gzip|snappy|lz4|zstd",
     "Codec of the batches."},
    {"partitioner.ignore.keys", &P::partitioner_ignore_keys, kBoolean, "false", "",
     "Whether keyed records are spread like those without a key."},
    {"partitioner.adaptive.partitioning.enable", &P::partitioner_adaptive_partitioning_enable,
     kBoolean, "true", "",
     "Whether records without a key go more often to partitions where fewer batches wait "
     "(KIP-794)."},
    {"partitioner.availability.timeout.ms", &P::partitioner_availability_timeout_ms, kLong, "0",
     "0..2147483647",
     "How long a broker may accept no request before records without a key avoid it; 0 for no "
     "limit."},
    {"partitioner.rack.aware", &P::partitioner_rack_aware, kBoolean, "false", "",
     "Whether records without a key stay with the leaders in client.rack (KIP-1123)."},
    {"client.rack", &P::client_rack, kString, "", "", "The rack for partitioner.rack.aware."},
    {"transactional.id", &P::transactional_id, kString, "", "",
     "Id that identifies a transactional producer across restarts; empty for no transactions."},
    {"transaction.timeout.ms", &P::transaction_timeout_ms, kLong, "60000", "1..",
     "How long a transaction may be open before its coordinator aborts it."},
    {"logarium.partitioner", &P::logarium_partitioner, kString, "sticky", "sticky|round-robin",
     "How records without a key are spread over partitions."},
};

using C = ConsumerValues;
constexpr Row<C> kConsumer[] = {
    {"auto.offset.reset", &C::auto_offset_reset, kString, "latest", "latest|earliest|none",
     "Where the consumer resumes when its offset is missing or out of range."},
    {"isolation.level", &C::isolation_level, kString, "read_uncommitted",
     "read_uncommitted|read_committed",
     "Whether records of open and aborted transactions are read."},
    {"max.poll.records", &C::max_poll_records, kLong, "500", "1..",
     "Maximum number of records in one poll."},
    {"fetch.min.bytes", &C::fetch_min_bytes, kLong, "1", "0..",
     "Minimum bytes for a broker to answer a fetch without waiting."},
    {"fetch.max.wait.ms", &C::fetch_max_wait_ms, kLong, "500", "0..",
     "How long a broker holds a fetch that has less than fetch.min.bytes."},
    {"fetch.max.bytes", &C::fetch_max_bytes, kLong, "52428800", "0..",
     "Maximum bytes to fetch per request."},
    {"max.partition.fetch.bytes", &C::max_partition_fetch_bytes, kLong, "1048576", "0..",
     "Maximum bytes to fetch per partition."},
    {"receive.buffer.bytes", &C::receive_buffer_bytes, kLong, "65536", "-1..2147483647",
     "In a simulation, the bytes that arrive from one broker per round trip; -1 for 3 MiB."},
    {"default.api.timeout.ms", &C::default_api_timeout_ms, kLong, "60000", "0..",
     "Timeout of calls that do not specify one."},
    {"client.rack", &C::client_rack, kString, "", "",
     "The client's rack, for KIP-392 and KIP-881; empty for none."},
    {"check.crcs", &C::check_crcs, kBoolean, "true", "",
     "Whether the checksums of fetched batches are verified."},
    {"allow.auto.create.topics", &C::allow_auto_create_topics, kBoolean, "true", "",
     "Whether a metadata request for an unknown topic may create it."},
    {"group.id", &C::group_id, kString, "", "", "The consumer group; empty for none."},
    {"group.instance.id", &C::group_instance_id, kString, "", "",
     "Name of a static member, which keeps its partitions over a restart; empty for none."},
    {"group.protocol", &C::group_protocol, kString, "classic", "",
     "How the group assigns partitions: classic (its members do) or consumer (the coordinator "
     "does, KIP-848).",
     Traits{.form = kAnyCase}},
    {"group.remote.assignor", &C::group_remote_assignor, kString, "", "",
     "With group.protocol=consumer: the coordinator's assignor, e.g. uniform or range; empty for "
     "the coordinator's choice."},
    {"partition.assignment.strategy", &C::partition_assignment_strategy, kString,
     "range,cooperative-sticky", "",
     "Assignors in order of preference: range, roundrobin, sticky, cooperative-sticky.",
     Traits{.decided_by = "group.remote.assignor"}},
    {"session.timeout.ms", &C::session_timeout_ms, kLong, "45000", "1..",
     "Time without a heartbeat after which a member is removed from its group.",
     Traits{.decided_by = "the broker's group.consumer.session.timeout.ms"}},
    {"heartbeat.interval.ms", &C::heartbeat_interval_ms, kLong, "3000", "1..",
     "Time between a member's heartbeats.",
     Traits{.decided_by = "the broker's group.consumer.heartbeat.interval.ms"}},
    {"max.poll.interval.ms", &C::max_poll_interval_ms, kLong, "300000", "1..",
     "Maximum time between two polls; a member that exceeds it leaves its group."},
    {"enable.auto.commit", &C::enable_auto_commit, kBoolean, "true", "",
     "Whether the consumer commits its offsets automatically."},
    {"auto.commit.interval.ms", &C::auto_commit_interval_ms, kLong, "5000", "0..",
     "Time between automatic offset commits."},
};

using A = AdminValues;
constexpr Row<A> kAdmin[] = {
    {"retries", &A::retries, kLong, "2147483647", "0..2147483647",
     "Maximum number of retries of a call."},
    {"default.api.timeout.ms", &A::default_api_timeout_ms, kLong, "60000", "0..",
     "Timeout of a call, including retries."},
};

}  // namespace config_rows
namespace {

using ClientTable = ConfigTable<ClientValues, config_rows::kClient>;
using ProducerTable = ConfigTable<ProducerValues, config_rows::kProducer>;
using ConsumerTable = ConfigTable<ConsumerValues, config_rows::kConsumer>;
using AdminTable = ConfigTable<AdminValues, config_rows::kAdmin>;

// Sequences are checked over a window of five batches per producer and partition.
constexpr std::int64_t kInFlightMaxIdempotent = 5;

// Kafka's names that producers and consumers accept even without a row for them, in order.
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

bool is_unused(std::string_view name, ClientRole role) {
  if (name == "send.buffer.bytes" || name == "receive.buffer.bytes") return true;
  if (role == ClientRole::kConsumer && ConsumerTable::find(name) != nullptr) return false;
  if (role == ClientRole::kProducer && ProducerTable::find(name) != nullptr) return false;
  // Without effect in Kafka, too, as long as security.protocol is PLAINTEXT.
  if (name.starts_with("ssl.") || name.starts_with("sasl.")) return true;
  return std::binary_search(kUnused.begin(), kUnused.end(), name);
}

// What a client cannot do must not be passed over.
std::optional<Error> check_promises(const Properties& given) {
  const auto security = given.find("security.protocol");
  if (security != given.end() && security->second != "PLAINTEXT") {
    return Error{"config security.protocol is \"" + security->second +
                 "\"; only PLAINTEXT can be set here, others in the file of --command-config"};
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
  return wrong_value("metadata.recovery.strategy", client.metadata_recovery_strategy,
                     "rebootstrap or none");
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

ClientConfig::ClientConfig() : ClientValues(ClientTable::defaults()) {}
void ClientConfig::fields(FieldVisitor& v) { ClientTable::visit(*this, v); }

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

ProducerConfig::ProducerConfig() : ProducerValues(ProducerTable::defaults()) {}
void ProducerConfig::fields(FieldVisitor& v) {
  client.fields(v);
  ProducerTable::visit(*this, v);
}
void ProducerConfig::describe(StateVisitor& v) const { describe_config(*this, v); }

std::int16_t ProducerConfig::acks_number() const {
  if (acks == "0") return 0;
  if (acks == "1") return 1;
  return -1;
}

ConsumerConfig::ConsumerConfig() : ConsumerValues(ConsumerTable::defaults()) {}
void ConsumerConfig::fields(FieldVisitor& v) {
  client.fields(v);
  ConsumerTable::visit(*this, v);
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
    return wrong_value("group.protocol", config.group_protocol, "classic or consumer");
  }
  if (protocol == "classic") return std::nullopt;
  for (const auto& [name, value] : given) {
    const auto* row = ConsumerTable::find(name);
    if (row == nullptr || row->traits.decided_by.empty() || value.empty()) continue;
    return Error{"config " + name + " cannot be set with group.protocol=consumer: " +
                 std::string(row->traits.decided_by) + " decides"};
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

AdminConfig::AdminConfig() : AdminValues(AdminTable::defaults()) {}
void AdminConfig::fields(FieldVisitor& v) {
  client.fields(v);
  AdminTable::visit(*this, v);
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
  if (config.partitioner_rack_aware && config.client_rack.empty())
    return Error{"config partitioner.rack.aware=true needs client.rack"};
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
