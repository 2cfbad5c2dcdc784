#pragma once
// Watch: what a run's committed metadata says now, as far as targets and triggers need it: each
// partition's replicas, leader and ISR, the active controller. A fold of the notes, O(1) per note.

#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "engine/base/ids.hpp"
#include "engine/base/note_cluster.hpp"
#include "engine/base/note_group.hpp"
#include "engine/base/note_replica.hpp"
#include "engine/base/note_set.hpp"
#include "sim/cluster/committed.hpp"
#include "sim/world/types.hpp"

namespace logarium {
class StateVisitor;
}

namespace logarium::scenario {

class Watch {
 public:
  struct Partition : cluster::Partition {
    std::optional<Offset> high_watermark;  // the greatest that a leader told
    std::uint64_t led_since = 0;  // the number of group reports before its leader's election
    void describe(StateVisitor& v) const;
  };
  using Partitions = std::map<PartitionRef, Partition>;

  [[nodiscard]] static constexpr NoteSet interests() {
    return NoteSet::of<note::PartitionCommitted, note::ReplicaPlaced, note::ControllerActive,
                       note::QuorumRoleChanged, note::TopicCreated, note::TopicDeleted,
                       note::ControllerKnown, note::ZooKeeperRoleChanged, note::BrokerRegistered,
                       note::BrokerFenced, note::BrokerUnfenced, note::BrokerInControlledShutdown,
                       note::MemberJoined>();
  }
  // Frequent notes that only state predicates need.
  [[nodiscard]] static constexpr NoteSet of_states() {
    return NoteSet::of<note::HighWatermarkMoved, note::GroupStateChanged>();
  }
  // Notes of one node; others than these change nothing. False when the note repeats what is
  // known, as those of a new controller may. The states of groups need the node's id.
  bool on_note(world::NodeIndex node, const Note& note, NodeId id = {});
  [[nodiscard]] const Partitions& partitions() const { return partitions_; }
  // Null when nothing was committed about it yet.
  [[nodiscard]] const Partition* find(const std::string& topic, std::int32_t partition) const;
  // The partitions of the topic that have a committed state.
  [[nodiscard]] std::int32_t partition_count(Uuid topic) const;
  // Of "orders-0"; empty when that is no partition of a known topic.
  [[nodiscard]] std::optional<PartitionRef> ref_of(const std::string& text) const;
  // What its coordinator reported last or, until that has loaded the group, an earlier one; null
  // before any did.
  [[nodiscard]] const note::GroupStateChanged* group(const std::string& name) const;
  // The member ids with which the client has joined its group.
  [[nodiscard]] std::set<MemberRef> members_at(world::NodeIndex client) const {
    return members_.contains(client) ? members_.at(client) : std::set<MemberRef>();
  }
  // The id of the newest topic of that name; empty before it is known.
  [[nodiscard]] std::optional<Uuid> topic_id(const std::string& topic) const;
  // Notes tell of topics by id only: those that exist and whose name is not known yet.
  [[nodiscard]] const std::vector<Uuid>& unnamed() const { return unnamed_; }
  // Topics are named in the order in which they were made.
  void name_topic(Uuid id, const std::string& name);
  // Null before it is known.
  [[nodiscard]] const std::string* name_of(Uuid topic) const;
  // What reports call every topic that there was. The newest of a name has it for itself; those
  // that were deleted before it was made are "orders#1", "orders#2".
  [[nodiscard]] std::map<Uuid, std::string> names() const;
  [[nodiscard]] std::optional<world::NodeIndex> controller() const {
    const std::optional<std::uint32_t> node = controllers_.active();
    return node ? std::optional(world::NodeIndex(*node)) : std::nullopt;
  }
  [[nodiscard]] std::optional<world::NodeIndex> zookeeper_leader() const {
    const std::optional<std::uint32_t> node = controllers_.zookeeper_leader();
    return node ? std::optional(world::NodeIndex(*node)) : std::nullopt;
  }
  void describe(StateVisitor& v) const;

 private:
  Partitions partitions_;
  std::map<NodeId, cluster::Broker> brokers_;
  std::map<std::string, std::vector<Uuid>> topics_;  // by name, the newest last
  std::map<Uuid, std::string> names_;
  std::vector<Uuid> unnamed_;
  struct GroupReport {
    std::uint64_t number = 0;
    note::GroupStateChanged state;
  };
  std::map<GroupRef, std::map<NodeId, GroupReport>> groups_;  // the last of each coordinator
  std::uint64_t group_reports_ = 0;
  std::map<world::NodeIndex, std::set<MemberRef>> members_;
  cluster::Controllers controllers_;
};

// The partition of an internal topic that holds the group or transactional id; empty before the
// topic is there.
[[nodiscard]] std::optional<PartitionRef> home_of(std::string_view topic, const std::string& key,
                                                  const Watch& watch);

// "orders" for "orders#1", the first of the topics that had that name.
[[nodiscard]] inline std::string_view without_incarnation(std::string_view topic) {
  return topic.substr(0, topic.find('#'));
}

}  // namespace logarium::scenario
