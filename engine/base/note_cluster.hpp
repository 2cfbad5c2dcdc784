#pragma once
// Notes of a server process, of the metadata quorum, and of the active controller. note.hpp says
// what notes are.

#include <cstdint>

#include "engine/base/ids.hpp"
#include "engine/base/note.hpp"
#include "engine/base/note_values.hpp"

namespace logarium::note {

// ---- a broker or quorum member ------------------------------------------------------------------

struct BrokerStateChanged {
  static constexpr NoteKind kKind{16, "broker state"};
  BrokerState state = BrokerState::kNotRunning;
  template <class V>
  void fields(V&& v) const {
    v("state", state);
  }
};
// The broker acts by the metadata below `next`.
struct MetadataApplied {
  static constexpr NoteKind kKind{17, "metadata applied"};
  Offset next;
  QuorumEpoch epoch;
  std::uint64_t image_hash = 0;
  template <class V>
  void fields(V&& v) const {
    v("next", next), v("epoch", epoch), v("image hash", image_hash);
  }
};
struct QuorumRoleChanged {
  static constexpr NoteKind kKind{18, "quorum role"};
  QuorumRole role = QuorumRole::kUnattached;
  QuorumEpoch epoch;
  NodeId leader;  // -1: unknown
  template <class V>
  void fields(V&& v) const {
    v("role", role), v("epoch", epoch), v("leader", leader);
  }
};
// A vote is durable and will be answered.
struct VotePersisted {
  static constexpr NoteKind kKind{19, "vote persisted"};
  QuorumEpoch epoch;
  NodeId candidate;
  template <class V>
  void fields(V&& v) const {
    v("epoch", epoch), v("candidate", candidate);
  }
};
struct VoteRefused {
  static constexpr NoteKind kKind{20, "vote refused"};
  QuorumEpoch epoch;
  NodeId candidate;
  template <class V>
  void fields(V&& v) const {
    v("epoch", epoch), v("candidate", candidate);
  }
};
struct SnapshotWritten {
  static constexpr NoteKind kKind{21, "snapshot written"};
  Offset end;
  QuorumEpoch epoch;
  template <class V>
  void fields(V&& v) const {
    v("end", end), v("epoch", epoch);
  }
};
struct SnapshotLoaded {
  static constexpr NoteKind kKind{22, "snapshot loaded"};
  Offset end;
  QuorumEpoch epoch;
  template <class V>
  void fields(V&& v) const {
    v("end", end), v("epoch", epoch);
  }
};
// A request that this listener does not serve, or not in this version: its connection is closed.
struct RequestRefused {
  static constexpr NoteKind kKind{50, "request refused"};
  std::int16_t api_key = 0, api_version = 0;
  template <class V>
  void fields(V&& v) const {
    v("api key", api_key), v("api version", api_version);
  }
};
// The host had a request answered with an error (Received::injected_error) instead of handled.
struct ErrorInjected {
  static constexpr NoteKind kKind{51, "error injected"};
  std::int16_t api_key = 0, error = 0;  // Kafka's error code
  template <class V>
  void fields(V&& v) const {
    v("api key", api_key), v("error", error);
  }
};
// The controller does not create __consumer_offsets, so no group has a coordinator.
struct OffsetsTopicRefused {
  static constexpr NoteKind kKind{54, "offsets topic refused"};
  std::int16_t error = 0;
  template <class V>
  void fields(V&& v) const {
    v("error", error);
  }
};

// ---- the active controller, when the change is committed ----------------------------------------

struct ControllerActive {
  static constexpr NoteKind kKind{23, "controller active"};
  QuorumEpoch epoch;
  template <class V>
  void fields(V&& v) const {
    v("epoch", epoch);
  }
};
struct TopicCreated {
  static constexpr NoteKind kKind{24, "topic created"};
  Uuid topic;
  std::int32_t partitions = 0;
  template <class V>
  void fields(V&& v) const {
    v("topic", topic), v("partitions", partitions);
  }
};
struct TopicDeleted {
  static constexpr NoteKind kKind{25, "topic deleted"};
  Uuid topic;
  template <class V>
  void fields(V&& v) const {
    v("topic", topic);
  }
};
// Replica number `position` of `count` in the partition's assignment is `node`.
struct ReplicaPlaced {
  static constexpr NoteKind kKind{26, "replica placed"};
  PartitionRef partition;
  std::int32_t position = 0, count = 0;
  NodeId node;
  template <class V>
  void fields(V&& v) const {
    v("partition", partition), v("position", position), v("count", count), v("node", node);
  }
};
// The committed state of a partition. `election` says how its leader came to be.
struct PartitionCommitted {
  static constexpr NoteKind kKind{27, "partition committed"};
  PartitionRef partition;
  NodeId leader;  // -1: none
  LeaderEpoch leader_epoch;
  PartitionEpoch partition_epoch;
  ReplicaSet isr, elr;
  ElectionKind election = ElectionKind::kKeep;
  template <class V>
  void fields(V&& v) const {
    v("partition", partition), v("leader", leader), v("leader epoch", leader_epoch),
        v("partition epoch", partition_epoch), v("isr", isr), v("elr", elr),
        v("election", election);
  }
};
struct BrokerRegistered {
  static constexpr NoteKind kKind{28, "broker registered"};
  NodeId broker;
  BrokerEpoch epoch;
  template <class V>
  void fields(V&& v) const {
    v("broker", broker), v("epoch", epoch);
  }
};
struct BrokerFenced {
  static constexpr NoteKind kKind{29, "broker fenced"};
  NodeId broker;
  BrokerEpoch epoch;
  template <class V>
  void fields(V&& v) const {
    v("broker", broker), v("epoch", epoch);
  }
};
// The controller has not heard from the broker for its session timeout and decided to fence it.
// That it is fenced is told once it is committed.
struct SessionExpired {
  static constexpr NoteKind kKind{53, "session expired"};
  NodeId broker;
  BrokerEpoch epoch;
  template <class V>
  void fields(V&& v) const {
    v("broker", broker), v("epoch", epoch);
  }
};
struct BrokerUnfenced {
  static constexpr NoteKind kKind{30, "broker unfenced"};
  NodeId broker;
  BrokerEpoch epoch;
  template <class V>
  void fields(V&& v) const {
    v("broker", broker), v("epoch", epoch);
  }
};
struct BrokerInControlledShutdown {
  static constexpr NoteKind kKind{31, "broker in controlled shutdown"};
  NodeId broker;
  BrokerEpoch epoch;
  template <class V>
  void fields(V&& v) const {
    v("broker", broker), v("epoch", epoch);
  }
};
// The controller lets a stopping broker go.
struct ShutdownGranted {
  static constexpr NoteKind kKind{32, "shutdown granted"};
  NodeId broker;
  BrokerEpoch epoch;
  template <class V>
  void fields(V&& v) const {
    v("broker", broker), v("epoch", epoch);
  }
};
struct ReassignmentCompleted {
  static constexpr NoteKind kKind{33, "reassignment completed"};
  PartitionRef partition;
  template <class V>
  void fields(V&& v) const {
    v("partition", partition);
  }
};
// The controller answered one partition of an AlterPartition request.
struct AlterPartitionAnswered {
  static constexpr NoteKind kKind{34, "alter partition answered"};
  PartitionRef partition;
  NodeId broker;
  LeaderEpoch leader_epoch;
  PartitionEpoch partition_epoch;  // asked for
  std::int16_t error = 0;
  template <class V>
  void fields(V&& v) const {
    v("partition", partition), v("broker", broker), v("leader epoch", leader_epoch),
        v("partition epoch", partition_epoch), v("error", error);
  }
};

}  // namespace logarium::note
