#pragma once
// Configs of the clients: producer, consumer and admin, under Kafka 4.x names and defaults (times
// in ms, sizes in bytes). Names that Kafka does not have start with "logarium.".
// bootstrap.servers is not here: it comes with the client's setup.

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "engine/config/definition.hpp"

namespace logarium {

class StateVisitor;

// What all clients share.
struct ClientValues {
  std::string client_id;
  std::int64_t request_timeout_ms;
  std::int64_t retry_backoff_ms;
  std::int64_t retry_backoff_max_ms;
  std::int64_t reconnect_backoff_ms;
  std::int64_t reconnect_backoff_max_ms;
  std::int64_t socket_connection_setup_timeout_ms;
  std::int64_t socket_connection_setup_timeout_max_ms;
  std::int64_t metadata_max_age_ms;
  std::string metadata_recovery_strategy;  // rebootstrap | none, in any letter case
  std::int64_t metadata_recovery_rebootstrap_trigger_ms;
};
struct ClientConfig : ClientValues {
  ClientConfig();
  void fields(FieldVisitor& v);
  // Whether the client returns to its bootstrap servers when it reaches no broker (KIP-899).
  [[nodiscard]] bool rebootstraps() const;
  // One sentence for each backoff or timeout that exceeds its maximum and is cut to it.
  [[nodiscard]] std::vector<std::string> warnings() const;
};

struct ProducerValues {
  std::string acks;  // all | -1 | 0 | 1
  bool enable_idempotence;
  std::int64_t retries;
  std::int64_t max_in_flight_requests_per_connection;
  std::int64_t batch_size;
  std::int64_t linger_ms;
  std::int64_t buffer_memory;
  std::int64_t send_buffer_bytes;  // -1: the operating system's choice
  std::int64_t max_block_ms;
  std::int64_t delivery_timeout_ms;
  std::int64_t max_request_size;
  std::string compression_type;  // none | gzip | snappy | lz4 | zstd
  bool partitioner_ignore_keys;
  bool partitioner_adaptive_partitioning_enable;
  std::int64_t partitioner_availability_timeout_ms;  // 0: none
  bool partitioner_rack_aware;
  std::string client_rack;
  std::string transactional_id;  // empty: no transactions
  std::int64_t transaction_timeout_ms;
  // Kafka's default partitioner for records without a key ("sticky", KIP-480 and KIP-794), or its
  // RoundRobinPartitioner ("round-robin").
  std::string logarium_partitioner;
};
struct ProducerConfig : ProducerValues {
  ClientConfig client;
  // How many records each record stands for in batch.size, max.request.size and buffer.memory. No
  // property: a sampled run sets it.
  std::int64_t record_weight = 1;
  // Whether send.buffer.bytes applies. No property: a scenario sets it.
  bool models_send_buffer = false;
  ProducerConfig();
  void fields(FieldVisitor& v);
  void describe(StateVisitor& v) const;
  // 0, 1, or -1 for all.
  [[nodiscard]] std::int16_t acks_number() const;
};

struct ConsumerValues {
  std::string auto_offset_reset;  // latest | earliest | none
  std::string isolation_level;
  std::int64_t max_poll_records;
  std::int64_t fetch_min_bytes;
  std::int64_t fetch_max_wait_ms;
  std::int64_t fetch_max_bytes;
  std::int64_t max_partition_fetch_bytes;
  std::int64_t receive_buffer_bytes;  // -1: the operating system's choice
  std::int64_t default_api_timeout_ms;
  std::string client_rack;  // empty: none
  bool check_crcs;
  bool allow_auto_create_topics;
  // Of a member of a group. Without a group.id the others have no effect.
  std::string group_id;
  std::string group_instance_id;      // of a static member; empty: none
  std::string group_protocol;         // classic | consumer, in any letter case
  std::string group_remote_assignor;  // KIP-848 only; empty: the coordinator chooses
  // Names as assignors() gives them, or the names of Kafka's classes.
  std::string partition_assignment_strategy;
  std::int64_t session_timeout_ms;
  std::int64_t heartbeat_interval_ms;
  std::int64_t max_poll_interval_ms;
  bool enable_auto_commit;
  std::int64_t auto_commit_interval_ms;
};
struct ConsumerConfig : ConsumerValues {
  ClientConfig client;
  // Whether it keeps its position in a re-created topic, as Java's does. No property: a consumer
  // that verifies the cluster's data must not.
  bool keeps_stale_position = true;
  ConsumerConfig();
  void fields(FieldVisitor& v);
  void describe(StateVisitor& v) const;
  // Whether its group is of the newer protocol (KIP-848). The coordinator says then how partitions
  // are shared out, how often the member sends heartbeats, and when its session ends.
  [[nodiscard]] bool has_newer_protocol() const;
  // range, roundrobin, sticky, cooperative-sticky: the one it likes best first.
  [[nodiscard]] std::vector<std::string> assignors() const;
};

struct AdminValues {
  std::int64_t retries;
  std::int64_t default_api_timeout_ms;
};
struct AdminConfig : AdminValues {
  ClientConfig client;
  AdminConfig();
  void fields(FieldVisitor& v);
  void describe(StateVisitor& v) const;
};

// Defaults with the given properties set. Error: an unknown name with the nearest valid one, a
// value that is not allowed, or values that exclude each other (delivery.timeout.ms below
// linger.ms + request.timeout.ms; idempotence with acks other than all, with more than five
// requests in flight, or without retries; group.protocol=consumer with what the coordinator decides
// there).
[[nodiscard]] Result<ProducerConfig> parse_producer_config(const Properties& properties);
[[nodiscard]] Result<ConsumerConfig> parse_consumer_config(const Properties& properties);
[[nodiscard]] Result<AdminConfig> parse_admin_config(const Properties& properties);

// The configs of Kafka's producer and consumer among these that have no effect on such a client on
// real sockets. The parsers above take them; they refuse what would change whom a client talks to,
// or how.
enum class ClientRole : std::uint8_t { kProducer, kConsumer };
[[nodiscard]] std::vector<std::string> unused_client_configs(const Properties& properties,
                                                             ClientRole role);

// What a message about INVALID_SESSION_TIMEOUT ends with.
inline constexpr std::string_view kSessionBounds =
    "; the broker's group.min.session.timeout.ms and group.max.session.timeout.ms limit "
    "session.timeout.ms";

}  // namespace logarium
