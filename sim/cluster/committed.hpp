#pragma once
// The committed metadata of a cluster, as the active controller's notes report it. Checkers, fault
// targets, `diff` and the viewer all fold those notes here, so they agree on who leads and who is
// in sync.

#include <cstdint>
#include <map>
#include <optional>
#include <vector>

#include "engine/base/note_cluster.hpp"
#include "engine/base/note_set.hpp"
#include "engine/base/note_zookeeper.hpp"

namespace logarium::cluster {

struct Partition {
  std::vector<NodeId> replicas;  // the assignment, in order
  std::optional<NodeId> leader;
  LeaderEpoch leader_epoch{-1};  // -1 until a state is committed
  PartitionEpoch partition_epoch{-1};
  ReplicaSet isr, elr;  // by place in `replicas`

  // Ignores a place that no assignment can have: a damaged run file may say anything.
  void apply(const note::ReplicaPlaced& placed);
  void apply(const note::PartitionCommitted& committed);
  [[nodiscard]] bool in(ReplicaSet set, NodeId id) const {
    for (std::size_t i = 0; i < replicas.size(); ++i) {
      if (replicas[i] == id) return (set.value() >> i & 1U) != 0;
    }
    return false;
  }
  // In the order of the assignment.
  [[nodiscard]] std::vector<NodeId> members(ReplicaSet set) const;
};

struct Broker {
  std::optional<BrokerEpoch> broker_epoch;
  bool fenced = true;
  bool in_controlled_shutdown = false;

  void apply(const note::BrokerRegistered& registered) { *this = {registered.epoch, true, false}; }
  void apply(const note::BrokerFenced&) { fenced = true; }
  void apply(const note::BrokerUnfenced&) { fenced = false; }
  void apply(const note::BrokerInControlledShutdown&) { in_controlled_shutdown = true; }
  bool operator==(const Broker&) const = default;
};

// The notes by which a controller reports what it has committed.
inline constexpr NoteSet kCommittedNotes =
    NoteSet::of<note::TopicCreated, note::TopicDeleted, note::ReplicaPlaced,
                note::PartitionCommitted, note::BrokerRegistered, note::BrokerFenced,
                note::BrokerUnfenced, note::BrokerInControlledShutdown, note::ShutdownGranted,
                note::ReassignmentCompleted, note::SessionExpired>();

// Which node is the active controller. Nodes are named by their number in the run.
class Controllers {
 public:
  void apply(std::uint32_t node, const note::QuorumRoleChanged& role) {
    epochs_[node] = role.epoch;
  }
  void apply(std::uint32_t node, const note::ControllerKnown& known);
  void apply(std::uint32_t node, const note::ControllerActive& active);
  void apply(std::uint32_t node, const note::ZooKeeperRoleChanged& role);
  // The same for any note.
  void apply(std::uint32_t node, const Note& note);
  // The last one to become active in the newest epoch. Its process may have ended since.
  [[nodiscard]] std::optional<std::uint32_t> active() const { return active_; }
  // The last server to lead the ZooKeeper ensemble in its newest epoch.
  [[nodiscard]] std::optional<std::uint32_t> zookeeper_leader() const { return zookeeper_leader_; }
  // A controller that was deposed, and does not know it yet, still reports what it has committed.
  // Its successor reported all that when it took over, and may have changed it since.
  [[nodiscard]] bool outdated(std::uint32_t node, const Note& note) const {
    return kCommittedNotes.has(note.index()) && deposed(node);
  }

 private:
  [[nodiscard]] bool deposed(std::uint32_t node) const;

  std::map<std::uint32_t, QuorumEpoch> epochs_;  // the newest that each node knows
  std::optional<std::uint32_t> active_;
  QuorumEpoch active_epoch_{-1};
  std::optional<std::uint32_t> zookeeper_leader_;
  std::int64_t zookeeper_epoch_ = -1;
};

}  // namespace logarium::cluster
