#pragma once
// GroupCosts: what rebalances cost the consumer groups of a run: each rebalance with its reasons,
// who was waited for, which partitions changed their owner, and for how long partitions had none.
// A fold of the notes, O(log n) per note; it looks and never acts.
//
// A member *has* a partition from the moment at which it is told so until it gives the partition
// up, it stops or its process ends, or it is out of the group: a member that its coordinator has
// put out, or that left because its application did not poll, may go on with its records for a
// while, but what it commits is refused. How members take part in a rebalance, one after the other
// or all at once, makes no difference.

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>

#include "engine/base/note.hpp"
#include "sim/checkers/cluster_state.hpp"
#include "sim/history/history.hpp"
#include "sim/observers/rebalances.hpp"
#include "sim/world/world.hpp"

namespace logarium::run {

using world::NodeIndex;

class GroupCosts {
 public:
  struct Partition {
    bool counts = false;              // a member subscribes to it, or has had it
    std::uint32_t owners = 0;         // members that have it
    std::optional<NodeIndex> last;    // who got it last
    std::optional<Offset> committed;  // or where the group began to read
    // Its first commit, if no note had told where the group began: real consumers have no notes.
    Instant first_commit = kNever;
    std::int64_t end_at_first_commit = 0;
    Instant first_assignment = kNever;
    Offset end_at_first_assignment;
    bool ever_committed = false;
    bool expired = false;  // `committed` is gone, and the group still has to read on from there
    std::optional<Offset> deleted;  // the offset that a tool deleted, until a member joins again
  };
  struct Lag {
    std::int64_t records = 0;
    PartitionRef partition;
  };
  struct Group {
    Rebalances rebalances;
    std::map<PartitionRef, Partition> partitions;
    std::set<std::pair<NodeIndex, PartitionRef>> held;
    // Partitions of deleted topics. A member reads by name, so it owns their successors.
    std::set<std::pair<NodeIndex, PartitionRef>> held_by_name;
    std::int64_t without_owner = 0;  // partitions now
    Instant since;                   // since when so many
    Duration partition_time;         // until `since`: summed up over the partitions without owner
    Duration any_time;               // until `since`: with at least one of them
    Lag lag;                         // the greatest of one partition, at any commit so far

    [[nodiscard]] Duration partition_time_at(Instant now) const {
      return partition_time + (now - since) * without_owner;
    }
    [[nodiscard]] Duration any_time_at(Instant now) const {
      return any_time + (without_owner > 0 ? now - since : Duration{});
    }
    [[nodiscard]] std::int64_t moved() const;
  };
  // The topics that simulated members of the group read now. What nobody wants needs no owner.
  using Subscribed = std::function<std::set<Uuid>(GroupRef)>;
  // `state` has the event already. `unnamed` topics exist that `subscribed` cannot return yet.
  void on_event(const world::World& world, const checkers::ClusterState& state,
                const world::EventView& event, const Subscribed& subscribed, std::size_t unnamed);

  [[nodiscard]] const std::map<GroupRef, Group>& groups() const { return groups_; }
  // The client that joined or asked to join with this member id, if it had done so by then.
  [[nodiscard]] std::optional<NodeIndex> node_of(MemberRef member, Instant by = kNever) const;
  // Of the clients that have asked to join.
  [[nodiscard]] const std::map<NodeIndex, std::string>& client_ids() const { return client_ids_; }
  // Each group's greatest lag so far, with what is uncommitted now, also where the group has not
  // begun to read.
  [[nodiscard]] std::map<GroupRef, Lag> greatest_lags(const checkers::ClusterState& state,
                                                      const history::History& history) const;

 private:
  struct Folder;
  struct Member {
    GroupRef group;
    MemberRef id;
  };

  void on_request(const world::World& world, const world::EventView& event, const Frame& frame);
  void put_out(MemberRef member, Instant now);
  void let_go_all(NodeIndex node, Instant now);

  std::map<GroupRef, Group> groups_;
  std::map<NodeIndex, Member> members_;                       // what each process is, or was last
  std::map<MemberRef, std::pair<NodeIndex, Instant>> nodes_;  // of every id, and since when
  std::map<NodeIndex, std::string> client_ids_;
  std::set<Uuid> deleted_;  // topics
  std::set<PartitionRef> placed_;
  std::size_t unnamed_ = 0;
  bool has_new_partitions_ = false;  // or one that was held by name is free
};

}  // namespace logarium::run
