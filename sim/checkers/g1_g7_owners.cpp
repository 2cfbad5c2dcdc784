#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <optional>

#include "engine/base/note_group.hpp"
#include "engine/group/consumer_group.hpp"
#include "engine/protocol/messages/consumer_group_heartbeat.hpp"
#include "sim/checkers/base_checker.hpp"
#include "sim/checkers/group_judgement.hpp"
#include "sim/checkers/properties.hpp"
#include "sim/world/world.hpp"

namespace logarium::checkers {
namespace {

// Properties G1 and G7: who owns a partition of a group.
//
// A member that was expelled owns its partitions until it hears of that, while its successor reads
// them already. That is no harm as long as the coordinator takes nothing from it any more. Members
// of one generation have no such excuse: of them one at most owns a partition, and the partition of
// one comes to the other a generation after the first has given it up.
class GroupOwners final : public CheckerOf<GroupOwners> {
 public:
  [[nodiscard]] Property property() const override { return kOneOwner; }
  [[nodiscard]] NoteSet interests() const override {
    return NoteSet::of<note::PartitionAssigned, note::MemberJoined, note::OffsetCommitted>();
  }
  void on_note(const ClusterState& state, const ClusterState::At& at, const Note& note,
               Findings& findings) override {
    if (const auto* assigned = note.get_if<note::PartitionAssigned>()) {
      check_assigned(state, at, *assigned, findings);
    } else if (const auto* joined = note.get_if<note::MemberJoined>()) {
      check_joined(state, at, *joined, findings);
    } else {
      check_committed(state, at, note.get<note::OffsetCommitted>(), findings);
    }
  }
  // A static member that leaves for not polling keeps its place, but not what it had to revoke.
  [[nodiscard]] bool watches_group_steps() const override { return true; }
  void on_group_step(const ClusterState&, const world::World&, const world::EventView& event,
                     Findings&) override {
    using Heartbeat = protocol::ConsumerGroupHeartbeatRequest;
    const auto* received = std::get_if<Received>(event.input);
    if (received == nullptr || !protocol::is<Heartbeat>(*received->frame.body)) return;
    const auto& request = protocol::as<Heartbeat>(*received->frame.body);
    if (request.member_epoch == group::kLeavesForAWhile)
      left_[member_ref(request.member_id)] = event.number;
  }
  void check_fully(const ClusterState& state, const world::World& world, const Moment& moment,
                   Findings& findings) override {
    if (!moment.quiescent) return;
    for (const GroupState& group : state.groups().all()) {
      for (const GroupPartition& partition : group.partitions) {
        check_at_rest(state, world, moment, {group, partition}, findings);
      }
    }
  }

 private:
  struct Owned {
    const GroupState& group;
    const GroupPartition& partition;
  };

  // Why this member and `other` may both believe that they own a partition. `since` is the event in
  // which the other one was told so.
  static bool excused(const Property& property, const ClusterState& state, const GroupState& group,
                      const ClusterState::At& at, NodeIndex other, std::uint64_t since,
                      Findings& findings) {
    const GroupMember* self = group.member(at.node);
    const std::optional<Excuse> excuse =
        state.groups().same_instance(other, at.node)
            ? Excuse::kReplacedMember
            : forgotten(state, group, std::min(since, self == nullptr ? since : self->joined));
    return findings.excuse(property, excuse, scope_of(state, group, at.event));
  }

  // A group that was deleted, or changed its protocol while empty, counts its generations anew.
  static bool of_former_group(const ClusterState& state, const Owned& owned,
                              const ClusterState::At& at, NodeIndex other, Findings& findings) {
    const GroupMember* member = owned.group.member(other);
    if (member == nullptr || !member->outlived) return false;
    const GroupStates& groups = state.groups();
    const auto is_it = [member](const auto& gone) { return gone.first == member->id; };
    return (groups.has_newer_protocol(other) != groups.has_newer_protocol(at.node) ||
            std::ranges::any_of(owned.group.gone, is_it)) &&
           findings.excuse(kOneOwner, Excuse::kExpelledMember,
                           {at.event, owned.partition.ref, {}, owned.group.text()});
  }

  // Whether this member or the other one only kept the name of the partition of a deleted topic.
  static bool inherited(const Property& property, const Owned& owned, const ClusterState::At& at,
                        bool by_other, Findings& findings) {
    return (by_other || owned.partition.owner(at.node)->inherited) &&
           findings.excuse(property, Excuse::kDeletedTopic,
                           {at.event, owned.partition.ref, {}, owned.group.text()});
  }

  void check_assigned(const ClusterState& state, const ClusterState::At& at,
                      const note::PartitionAssigned& n, Findings& findings) const {
    const GroupState& group = *state.groups().find(n.group);
    const GroupPartition& partition = *group.find(n.partition);
    findings.checked(kOneOwner);
    findings.checked(kGivenUpFirst);
    for (const Owner& owner : partition.owners) {
      const GroupMember* member = group.member(owner.node);
      if (member == nullptr || owner.node == at.node || member->generation != n.generation)
        continue;
      if (of_former_group(state, {group, partition}, at, owner.node, findings)) continue;
      const bool both_new = owner.assigned_in == n.generation;
      const Property property = both_new ? kOneOwner : kGivenUpFirst;
      if (inherited(property, {group, partition}, at, owner.inherited, findings)) continue;
      if (excused(property, state, group, at, owner.node, std::min(owner.since, member->joined),
                  findings))
        continue;
      tell(property, at, findings,
           {fmt::format("{} of {} was assigned to a member while another member of the same "
                        "generation owns it",
                        name_of(n.partition), group.text()),
            both_new ? "one owner in a generation"
                     : "the former owner revokes it one generation earlier",
            fmt::format(
                "the owner has had it since generation {}, the other member since generation {}",
                owner.assigned_in.value(), n.generation.value()),
            causes_in(group, partition)});
      return;
    }
    check_free(state, at, n, findings);
    const auto& released = partition.released;
    // Who has lost it did not have to give it up.
    if (!released || released->cause == note::RevokeCause::kLost) return;
    if (released->node == at.node || released->member_of != n.generation) return;
    if (inherited(kGivenUpFirst, {group, partition}, at, released->inherited, findings)) return;
    if (excused(kGivenUpFirst, state, group, at, released->node, released->joined, findings))
      return;
    tell(kGivenUpFirst, at, findings,
         {fmt::format("{} of {} was assigned to a member in the same generation in which another "
                      "member had to revoke it",
                      name_of(n.partition), group.text()),
          "the former owner revokes it one generation earlier",
          fmt::format("both happened in generation {}", n.generation.value()),
          causes_in(group, partition)});
  }

  // In a group of the newer protocol only a member that was expelled may still own the partition.
  void check_free(const ClusterState& state, const ClusterState::At& at,
                  const note::PartitionAssigned& n, Findings& findings) const {
    const GroupState& group = *state.groups().find(n.group);
    const GroupStates& groups = state.groups();
    if (!groups.has_newer_protocol(at.node)) return;
    const GroupMember* self = group.member(at.node);
    const GroupPartition& partition = *group.find(n.partition);
    for (const Owner& owner : partition.owners) {
      const GroupMember* member = group.member(owner.node);
      if (owner.node == at.node || member == nullptr) continue;
      if (!groups.has_newer_protocol(owner.node)) continue;
      const bool has_left = left_.contains(member->id) && left_.at(member->id) > member->joined;
      // An answer may come late to this member, too.
      if (has_left || group.expelled(*member) || (self != nullptr && group.expelled(*self))) {
        findings.excuse(kOneOwner, Excuse::kExpelledMember,
                        {at.event, n.partition, {}, group.text()});
        continue;
      }
      if (inherited(kOneOwner, {group, partition}, at, owner.inherited, findings)) continue;
      if (excused(kOneOwner, state, group, at, owner.node, owner.since, findings)) continue;
      tell(kOneOwner, at, findings,
           {fmt::format("{} of {} was assigned to a member before its owner revoked it",
                        name_of(n.partition), group.text()),
            "one owner, or a former owner that was removed from the group",
            fmt::format("the owner is in epoch {}, the other member in epoch {}",
                        member->generation.value(), n.generation.value()),
            causes_in(group, partition)});
      return;
    }
  }

  // The same seen from the other side: the former owner hears of the generation after its
  // successor.
  void check_joined(const ClusterState& state, const ClusterState::At& at,
                    const note::MemberJoined& n, Findings& findings) const {
    const GroupState& group = *state.groups().find(n.group);
    for (const GroupPartition& partition : group.partitions) {
      if (partition.owner(at.node) == nullptr) continue;
      for (const Owner& owner : partition.owners) {
        if (owner.node == at.node || owner.assigned_in != n.generation) continue;
        if (of_former_group(state, {group, partition}, at, owner.node, findings)) continue;
        if (inherited(kGivenUpFirst, {group, partition}, at, owner.inherited, findings)) continue;
        const std::uint64_t since = std::min(owner.since, partition.owner(at.node)->since);
        if (excused(kGivenUpFirst, state, group, at, owner.node, since, findings)) continue;
        tell(kGivenUpFirst, at, findings,
             {fmt::format("a member of {} joined a generation while owning {}, which that "
                          "generation assigned to another member",
                          group.text(), name_of(partition.ref)),
              "the former owner revokes it one generation earlier",
              fmt::format("both own it in generation {}", n.generation.value()),
              causes_in(group, partition)});
        return;
      }
    }
  }

  static bool moved_after(const GroupPartition& partition, Generation generation) {
    return std::any_of(partition.owners.begin(), partition.owners.end(), [&](const Owner& owner) {
      const bool rejoined = partition.released && partition.released->node == owner.node;
      return owner.assigned_in > generation && !rejoined;
    });
  }

  void check_committed(const ClusterState& state, const ClusterState::At& at,
                       const note::OffsetCommitted& n, Findings& findings) const {
    const GroupState& group = *state.groups().find(n.group);
    const GroupState::Completed& now = group.completed;
    findings.checked(kOneOwner);
    if (n.generation.value() < 0 || n.generation >= now.generation) return;
    // With KIP-848 an older epoch is valid for a partition that has not changed its owner since.
    if (now.generation > group.last_classic &&
        !moved_after(*group.find(n.partition), n.generation)) {
      return;
    }
    if (!coordinates(state, group, at.node)) return;
    if (findings.excuse(kOneOwner, forgotten(state, group, now.event),
                        scope_of(state, group, at.event)))
      return;
    tell(kOneOwner, at, findings,
         {fmt::format("a former member of {} committed an offset of {}", group.text(),
                      name_of(n.partition)),
          fmt::format("commits of generation {} only", now.generation.value()),
          fmt::format("offset {} of generation {}", n.offset.value(), n.generation.value()),
          causes_in(group, *group.find(n.partition))});
  }

  // Everybody who runs has heard of everything.
  void check_at_rest(const ClusterState& state, const world::World& world, const Moment& moment,
                     const Owned& owned, Findings& findings) const {
    std::vector<NodeIndex> owners;
    for (const Owner& owner : owned.partition.owners) {
      if (!world.paused(owner.node)) owners.push_back(owner.node);
    }
    if (owners.size() < 2) return;
    const bool one_instance = state.groups().same_instance(owners[0], owners[1]);
    tell(one_instance ? kGivenUpFirst : kOneOwner, moment_of(moment, owners.back()), findings,
         {fmt::format("{} of {} has more than one owner after the cluster converged",
                      name_of(owned.partition.ref), owned.group.text()),
          one_instance ? "one process for each group.instance.id" : "one owner",
          fmt::format("{} owners", owners.size()), causes_in(owned.group, owned.partition)});
  }

  std::map<MemberRef, std::uint64_t> left_;  // the event in which each last did
};

}  // namespace

std::unique_ptr<Checker> make_group_owners() { return std::make_unique<GroupOwners>(); }

}  // namespace logarium::checkers
