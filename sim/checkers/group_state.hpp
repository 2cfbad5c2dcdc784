#pragma once
// GroupStates: what the notes of a run say of consumer groups, for all checkers of groups: which
// processes believe that they may read a partition, in which generation, and what was committed.
// Part of ClusterState.
//
// Members learn late of what their coordinator decides: one that was expelled goes on for a while.
// So several processes may own a partition here; whether they may is for the checkers to say.

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "engine/base/flat_map.hpp"
#include "engine/base/note.hpp"
#include "engine/base/note_group.hpp"
#include "sim/checkers/verdict.hpp"
#include "sim/world/types.hpp"

namespace logarium {
class StateVisitor;
}

namespace logarium::checkers {

using world::NodeIndex;

// A process that may read the partition, as far as it knows.
struct Owner {
  NodeIndex node;
  Generation assigned_in;   // the partition may have been kept through later generations
  std::uint64_t since = 0;  // event
  Offset began{-1};         // where the group had committed, as its coordinator told; -1: nothing
  // A KIP-848 member reads by name, so it keeps a partition of a re-created topic without an
  // assignment. It gets no new epoch before it has revoked the old one.
  bool inherited = false;
  void describe(StateVisitor& v) const;
};

// An offset that was committed: where and when it was told.
struct Commit {
  Offset offset;
  Generation generation;
  NodeIndex node;
  std::uint64_t event = 0;
  WallTime stamp;  // by that node's clock
};

struct GroupPartition {
  PartitionRef ref;
  std::vector<Owner> owners;  // in the order in which they came
  // Who gave it up last, and the generation that it belonged to by then.
  struct Release {
    NodeIndex node;
    Generation member_of;
    std::uint64_t joined = 0;  // that generation, in this event
    note::RevokeCause cause = note::RevokeCause::kRevoked;
    bool inherited = false;  // as of Owner
  };
  std::optional<Release> released;
  // The newest commit whose member knows that it is stored; none after its removal.
  std::optional<Commit> acked;
  // What the coordinator has written since, oldest first: stored or not.
  std::vector<Commit> written;
  // The last that a coordinator wrote, acknowledged or not; none after its removal.
  std::optional<Commit> last_written;
  // What a later coordinator has loaded, or -1 for none. Checkers do not trust it.
  std::optional<Offset> loaded;
  bool deleted = false;  // the last removal was by request, not by expiry
  // The offset that is stored has no earlier commit timestamp.
  std::optional<WallTime> stamp;
  std::vector<Cause> changes;  // of its owners; the last few

  // The offset from which the group would go on.
  [[nodiscard]] std::optional<Offset> committed() const {
    const Offset offset = !last_written ? Offset(-1) : loaded.value_or(last_written->offset);
    return offset < Offset(0) ? std::nullopt : std::optional(offset);
  }
  [[nodiscard]] const Owner* owner(NodeIndex node) const;
  void describe(StateVisitor& v) const;
};

// What a process belongs to, since its last start.
struct GroupMember {
  NodeIndex node;
  MemberRef id;
  Generation generation;
  std::uint64_t joined = 0;  // that generation, in this event
  bool outlived = false;     // its group was deleted, and the next of that name counts anew
  void describe(StateVisitor& v) const;
};

struct GroupState {
  GroupRef ref;
  std::string name;  // empty until a member or a request has named it
  // As its coordinator told last.
  note::GroupState state = note::GroupState::kEmpty;
  Generation generation{-1};
  Instant changed;
  // Who told it. A coordinator does so for each group when it has read all that is known of it.
  std::optional<NodeIndex> coordinator;
  // The newest generation whose members have their assignments: it was committed.
  struct Completed {
    Generation generation{-1};
    std::uint64_t event = 0;
    Instant time;
  };
  Completed completed;
  Generation last_classic{-1};  // the newest generation that the classic protocol stored
  std::vector<GroupMember> members;
  std::vector<GroupPartition> partitions;
  FlatMap<PartitionRef, std::size_t> places;  // in `partitions`
  std::vector<Cause> rebalances;              // the last few
  bool newer = false;                         // of the KIP-848 protocol, as far as was seen
  // The last few that left it or were expelled, with the generation that this ended.
  std::vector<std::pair<MemberRef, Generation>> gone;
  // Since when it has had no members, by its coordinators' clocks.
  std::optional<WallTime> empty_since;
  bool classic = false;  // its last generation was one of the classic protocol

  [[nodiscard]] const GroupMember* member(NodeIndex node) const;
  [[nodiscard]] const GroupPartition* find(PartitionRef partition) const;
  // Whether the group has removed the member, and the member has not joined again.
  [[nodiscard]] bool expelled(const GroupMember& member) const;
  // "group billing"
  [[nodiscard]] std::string text() const;
  void describe(StateVisitor& v) const;
};

class GroupStates {
 public:
  static constexpr std::size_t kWrittenMax = 100;  // commits kept per partition
  static constexpr std::size_t kCausesMax = 6;     // of one kind

  using At = EventAt;
  void apply(const At& at, const note::GroupCoordinatorLoaded& n);
  void apply(const At& at, const note::GroupStateChanged& n);
  void apply(const At& at, const note::RebalanceStarted& n);
  void apply(const At& at, const note::RebalanceCompleted& n);
  void apply(const At& at, const note::OffsetCommitted& n);
  void apply(const At& at, const note::OffsetForgotten& n);
  void apply(const At& at, const note::MemberJoined& n);
  void apply(const At& at, const note::PartitionAssigned& n);
  void apply(const At& at, const note::PartitionRevoked& n);
  void apply(const At& at, const note::CommitAcked& n);
  void apply(const At& at, const note::PositionFromCommit& n);
  // By a deposed coordinator, whose log may still win.
  void may_be_forgotten(const At& at, const note::OffsetForgotten& n);
  void may_be_deleted(GroupRef ref);
  void set_loaded(GroupRef group, PartitionRef ref, Offset offset) {
    partition(group, ref).loaded = offset;
  }
  void process_ended(NodeIndex node);
  // What a member is configured as, which notes do not tell. `instance`: empty unless it is static.
  // `newer`: it speaks the protocol of KIP-848.
  void introduce(NodeIndex node, const std::string& group, const std::string& instance, bool newer);
  // A request names this group, which need not exist.
  void mention(const std::string& id) { mentioned_.try_emplace(group_ref(id), id); }

  [[nodiscard]] const std::vector<GroupState>& all() const { return groups_; }
  [[nodiscard]] const GroupState* find(GroupRef group) const;
  // The group that the process belongs to, or belonged to before it ended; null: none.
  [[nodiscard]] const GroupState* group_of(NodeIndex node) const;
  // Whether the member has an epoch of its own, and gets a partition only when that is free.
  [[nodiscard]] bool has_newer_protocol(NodeIndex node) const;
  // Whether the two are, one after the other, the same static member (KIP-345).
  [[nodiscard]] bool same_instance(NodeIndex a, NodeIndex b) const;
  // The topic in which groups are kept; absent before a broker coordinated any.
  [[nodiscard]] const std::optional<Uuid>& offsets_topic() const { return offsets_topic_; }
  void describe(StateVisitor& v) const;

 private:
  GroupState& group(GroupRef ref);
  GroupPartition& partition(GroupRef group, PartitionRef ref);

  std::vector<GroupState> groups_;  // in the order in which they showed up
  struct Belongs {
    NodeIndex node;
    GroupRef group;
    std::string instance;
    bool newer = false;
  };
  [[nodiscard]] const Belongs* belongs(NodeIndex node) const;
  std::vector<Belongs> belongs_;
  std::map<GroupRef, std::string> mentioned_;
  std::optional<Uuid> offsets_topic_;
  std::pair<std::uint64_t, PartitionRef> last_lost_;  // by a member, and in which event
};

}  // namespace logarium::checkers
