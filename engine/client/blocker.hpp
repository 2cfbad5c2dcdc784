#pragma once
// Blocker: what a client is waiting for at this moment, as far as it knows. Reports ask for it when
// a client makes no progress; asking changes nothing.

#include <cstdint>
#include <optional>
#include <vector>

#include "engine/base/ids.hpp"
#include "engine/protocol/error_code.hpp"
#include "engine/rpc/outbound.hpp"

namespace logarium::client {

struct Blocker {
  enum class Kind : std::uint8_t {
    kNothing,
    kMetadata,          // it knows no leader
    kProducerId,        // of an idempotent producer
    kLookup,            // it knows no coordinator
    kReconnectBackoff,  // before it connects to `node` again
    kConnection,        // to `node`, including the ApiVersions exchange
    kResponse,          // from `node`
    kRetryBackoff,      // after `error`
    kLinger,
    kPoll,        // the records are fetched, and the application has not asked for them
    kAssignment,  // the consumer does not have the partition, or is giving it up
    kPosition,    // it has no valid offset, and no auto.offset.reset to find one
  };
  enum class Role : std::uint8_t { kLeader, kGroupCoordinator, kTransactionCoordinator };
  // What a member puts off, and for what. The other fields are then about the partition; with the
  // last two, about another one that waits for its committed offset.
  enum class Deferred : std::uint8_t {
    kNo,
    kPositionForRebalance,
    kPositionForCoordinator,
    kPollForCoordinator,
    kPollForOffsets,
    kRequestForOffsets,
  };

  Kind kind = Kind::kNothing;
  Role role = Role::kLeader;  // of the broker that it needs
  std::optional<NodeId> node = {};
  protocol::ErrorCode error = protocol::ErrorCode::kNone;  // the last one since its last success
  std::optional<PartitionRef> partition = {};  // of the batch that a producer waits with
  // The partitions of the oldest Produce request to `node`; later requests queue behind it.
  std::vector<PartitionRef> ahead = {};
  // Set while a JoinGroup is unanswered, which has its own timeout; other requests queue behind it.
  std::optional<std::int64_t> rebalance_timeout_ms = {};
  bool connects_again = false;  // an earlier attempt failed, so the timeout of this one is longer
  // The broker that has not answered its Metadata request.
  std::optional<NodeId> metadata_from = {};
  // It is connected to no broker that it knows, so lookups wait for its connection to this one.
  std::optional<NodeId> lookups_wait_for = {};
  // With kAssignment: the group's leader knows the partition, and sees no reason to rebalance.
  bool skipped_assignment = false;
  // With kAssignment, if its metadata lacks the partition: when it asks again.
  std::optional<Instant> learns_at = {};
  // The setting that limits what a producer has on its way to `node`.
  enum class Window : std::uint8_t { kBatchSize, kRequestSize, kBufferMemory, kNone };
  Window window = Window::kBatchSize;
  std::optional<ConnectionId> connection = {};  // with kResponse
  std::optional<NodeId> asked = {};  // with kLookup and kProducerId, until that broker responds
  bool heartbeats = false;           // a classic member keeps its session alive
  bool commits_first = false;        // a rebalance waits for its offset commit
  bool closes = false;               // a consumer that was told to stop waits for its last commit
  bool all_acks = false;             // the unanswered Produce of a real client has acks=all
  Deferred deferred = Deferred::kNo;
  bool unread_join = false;  // the response to its JoinGroup waits for a busy application

  // The state of a connection: kNothing when it is up and idle.
  [[nodiscard]] static Blocker on(const rpc::Outbound& outbound, rpc::Peer peer, Instant now);
};

}  // namespace logarium::client
