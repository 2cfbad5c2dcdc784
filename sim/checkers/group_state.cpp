#include "sim/checkers/group_state.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <string_view>
#include <utility>

#include "engine/base/state_visitor.hpp"

namespace logarium::checkers {
namespace {

void remember(std::vector<Cause>& causes, const GroupStates::At& at, std::string text) {
  if (causes.size() == GroupStates::kCausesMax) causes.erase(causes.begin());
  causes.push_back({at.event, at.time, at.node, std::move(text)});
}

std::string_view why(note::RebalanceReason reason) {
  switch (reason) {
    case note::RebalanceReason::kMemberJoined:
      return "a member joined";
    case note::RebalanceReason::kMemberLeft:
      return "a member left";
    case note::RebalanceReason::kSessionExpired:
      return "a member's session expired";
    case note::RebalanceReason::kSubscriptionChanged:
      return "a member rejoined with a different subscription";
    case note::RebalanceReason::kLeaderRejoined:
      return "its leader rejoined";
    case note::RebalanceReason::kStaticMemberReplaced:
      return "a static member was replaced";
    case note::RebalanceReason::kNoSyncInTime:
      return "a member did not send SyncGroup in time";
    case note::RebalanceReason::kAssignmentNotStored:
      return "the assignment was not stored";
    case note::RebalanceReason::kGroupTooLarge:
      return "it has too many members";
    case note::RebalanceReason::kTopicsChanged:
      return "subscribed topics were created, deleted or given more partitions";
    case note::RebalanceReason::kNotRevokedInTime:
      return "a member did not revoke its partitions in time";
    case note::RebalanceReason::kPartitionsGivenUp:
      return "a member revoked partitions";
    case note::RebalanceReason::kProtocolChanged:
      return "only members of the classic protocol are left";
  }
  return "";
}

}  // namespace

const Owner* GroupPartition::owner(NodeIndex node) const {
  const auto at = std::find_if(owners.begin(), owners.end(),
                               [node](const Owner& owner) { return owner.node == node; });
  return at == owners.end() ? nullptr : &*at;
}

const GroupMember* GroupState::member(NodeIndex node) const {
  const auto at = std::find_if(members.begin(), members.end(),
                               [node](const GroupMember& member) { return member.node == node; });
  return at == members.end() ? nullptr : &*at;
}

const GroupPartition* GroupState::find(PartitionRef partition) const {
  const std::size_t* place = places.find(partition);
  return place == nullptr ? nullptr : &partitions[*place];
}

bool GroupState::expelled(const GroupMember& member) const {
  return std::any_of(gone.begin(), gone.end(), [&member](const auto& one) {
    return one.first == member.id && member.generation <= one.second;
  });
}

std::string GroupState::text() const {
  return name.empty() ? fmt::format("a group ({:x})", ref.value()) : "group " + name;
}

const GroupState* GroupStates::find(GroupRef group) const {
  const auto at = std::find_if(groups_.begin(), groups_.end(),
                               [group](const GroupState& one) { return one.ref == group; });
  return at == groups_.end() ? nullptr : &*at;
}

const GroupStates::Belongs* GroupStates::belongs(NodeIndex node) const {
  const auto at = std::find_if(belongs_.begin(), belongs_.end(),
                               [node](const Belongs& one) { return one.node == node; });
  return at == belongs_.end() ? nullptr : &*at;
}

const GroupState* GroupStates::group_of(NodeIndex node) const {
  const Belongs* known = belongs(node);
  return known == nullptr ? nullptr : find(known->group);
}

bool GroupStates::has_newer_protocol(NodeIndex node) const {
  const Belongs* known = belongs(node);
  return known != nullptr && known->newer;
}

bool GroupStates::same_instance(NodeIndex a, NodeIndex b) const {
  const Belongs* one = belongs(a);
  const Belongs* other = belongs(b);
  return one != nullptr && other != nullptr && !one->instance.empty() &&
         one->instance == other->instance && one->group == other->group;
}

GroupState& GroupStates::group(GroupRef ref) {
  const auto at = std::find_if(groups_.begin(), groups_.end(),
                               [ref](const GroupState& one) { return one.ref == ref; });
  if (at != groups_.end()) return *at;
  GroupState& fresh = groups_.emplace_back();
  fresh.ref = ref;
  if (const auto name = mentioned_.find(ref); name != mentioned_.end()) fresh.name = name->second;
  return fresh;
}

GroupPartition& GroupStates::partition(GroupRef ref, PartitionRef wanted) {
  GroupState& state = group(ref);
  const auto [place, is_new] = state.places.get(wanted);
  if (!is_new) return state.partitions[place];
  place = state.partitions.size();
  GroupPartition& fresh = state.partitions.emplace_back();
  fresh.ref = wanted;
  return fresh;
}

void GroupStates::introduce(NodeIndex node, const std::string& group_id,
                            const std::string& instance, bool newer) {
  const GroupRef ref = group_ref(group_id);
  group(ref).name = group_id;
  std::erase_if(belongs_, [node](const Belongs& one) { return one.node == node; });
  belongs_.push_back({node, ref, instance, newer});
}

// ---- what coordinators tell ---------------------------------------------------------------------

void GroupStates::apply(const At&, const note::GroupCoordinatorLoaded& n) {
  offsets_topic_ = n.partition.topic;
}

void GroupStates::apply(const At& at, const note::GroupStateChanged& n) {
  GroupState& state = group(n.group);
  if (n.state == note::GroupState::kStable)
    state.classic = state.state == note::GroupState::kCompletingRebalance;
  // A coordinator may load a generation that its predecessor stored but could not announce.
  if (n.state == note::GroupState::kStable && n.members > 0) state.empty_since.reset();
  if (n.state == note::GroupState::kEmpty)
    state.empty_since = std::min(state.empty_since.value_or(at.clocks.wall), at.clocks.wall);
  // Only a stored generation counts: the next coordinator may use the others' numbers again.
  if (state.state == note::GroupState::kCompletingRebalance &&
      n.state == note::GroupState::kStable && state.coordinator == at.node) {
    state.last_classic = n.generation;
  }
  state.state = n.state;
  state.generation = n.generation;
  state.changed = at.time;
  if (n.state == note::GroupState::kReconciling) state.newer = true;
  if (n.state == note::GroupState::kReconciling || n.state == note::GroupState::kAssigning)
    state.classic = false;
  if (n.state == note::GroupState::kPreparingRebalance) state.newer = false;
  if (n.state != note::GroupState::kDead) {
    state.coordinator = at.node;
    return;
  }
  if (state.coordinator == at.node) state.coordinator.reset();
  // The next group of that name begins anew.
  state.completed = {};
  state.last_classic = Generation(-1);
  for (GroupPartition& one : state.partitions) one.released.reset();
  may_be_deleted(n.group);
}

void GroupStates::may_be_deleted(GroupRef ref) {
  for (GroupMember& member : group(ref).members) member.outlived = true;
}

void GroupStates::apply(const At& at, const note::RebalanceStarted& n) {
  constexpr std::size_t kGoneMax = 1000;
  const bool left = n.reason == note::RebalanceReason::kMemberLeft ||
                    n.reason == note::RebalanceReason::kSessionExpired ||
                    n.reason == note::RebalanceReason::kNoSyncInTime ||
                    n.reason == note::RebalanceReason::kNotRevokedInTime;
  auto& gone = group(n.group).gone;
  if (left) gone.emplace_back(n.member, n.generation);
  if (gone.size() > kGoneMax) gone.erase(gone.begin());
  remember(group(n.group).rebalances, at,
           fmt::format("a rebalance after generation {}: {}", n.generation.value(), why(n.reason)));
}

void GroupStates::apply(const At& at, const note::RebalanceCompleted& n) {
  GroupState& state = group(n.group);
  state.completed = {n.generation, at.event, at.time};
  if (n.members > 0) state.empty_since.reset();
  remember(state.rebalances, at,
           fmt::format("generation {} of the group is stable with {} member{}",
                       n.generation.value(), n.members, n.members == 1 ? "" : "s"));
}

void GroupStates::apply(const At& at, const note::OffsetCommitted& n) {
  GroupPartition& one = partition(n.group, n.partition);
  // A transaction's offsets are stamped when they are sent, and noted when it has committed.
  constexpr Duration kTransactionMax = seconds(900);
  const WallTime stamp{at.clocks.wall.ns - (n.generation.value() < 0 ? kTransactionMax.ns : 0)};
  one.stamp = std::min(one.stamp.value_or(stamp), stamp);
  one.last_written = Commit{n.offset, n.generation, at.node, at.event, stamp};
  one.loaded.reset();
  if (one.written.size() == kWrittenMax) one.written.erase(one.written.begin());
  one.written.push_back(*one.last_written);
}

void GroupStates::apply(const At& at, const note::OffsetForgotten& n) {
  // Who has not read all yet cannot know that an offset is old.
  const std::optional<NodeIndex>& coordinator = group(n.group).coordinator;
  if (n.cause == note::ForgetCause::kExpired && coordinator && *coordinator != at.node) return;
  GroupPartition& one = partition(n.group, n.partition);
  one.acked.reset();
  one.written.clear();
  one.last_written.reset();
  one.deleted = n.cause == note::ForgetCause::kDeleted;
}

void GroupStates::may_be_forgotten(const At& at, const note::OffsetForgotten& n) {
  std::vector<Commit>& written = partition(n.group, n.partition).written;
  if (written.size() == kWrittenMax) written.erase(written.begin());
  written.push_back({Offset(-1), Generation(-1), at.node, at.event, at.clocks.wall});
}

// ---- what members tell --------------------------------------------------------------------------

void GroupStates::apply(const At& at, const note::MemberJoined& n) {
  // A classic member gives up what it has inherited only after its next rebalance.
  const GroupMember* before = group(n.group).member(at.node);
  const bool lingers = before != nullptr && !has_newer_protocol(at.node);
  for (GroupPartition& one : group(n.group).partitions) {
    for (Owner& owner : one.owners) {
      if (owner.node == at.node && !(lingers && before->joined < owner.since))
        owner.inherited = false;
    }
  }
  std::vector<GroupMember>& members = group(n.group).members;
  std::erase_if(members, [&](const GroupMember& member) { return member.node == at.node; });
  members.push_back({at.node, n.member, n.generation, at.event});
  if (belongs(at.node) == nullptr) belongs_.push_back({at.node, n.group, {}, false});
}

void GroupStates::apply(const At& at, const note::PartitionAssigned& n) {
  GroupPartition& one = partition(n.group, n.partition);
  std::erase_if(one.owners, [&](const Owner& owner) { return owner.node == at.node; });
  const auto& [lost_in, lost] = last_lost_;
  const bool inherited =
      lost_in == at.event && lost.partition == n.partition.partition &&
      lost.topic != n.partition.topic &&
      (has_newer_protocol(at.node) || !group(n.group).classic || group(n.group).newer);
  one.owners.push_back({at.node, n.generation, at.event, Offset(-1), inherited});
  remember(one.changes, at,
           fmt::format("was assigned the partition in generation {}", n.generation.value()));
}

void GroupStates::apply(const At& at, const note::PartitionRevoked& n) {
  GroupPartition& one = partition(n.group, n.partition);
  const bool inherited = one.owner(at.node) != nullptr && one.owner(at.node)->inherited;
  std::erase_if(one.owners, [&](const Owner& owner) { return owner.node == at.node; });
  const GroupMember* member = group(n.group).member(at.node);
  one.released = {at.node, member == nullptr ? n.generation : member->generation,
                  member == nullptr ? 0 : member->joined, n.cause, inherited};
  if (member != nullptr && member->outlived) one.released.reset();
  const bool lost = n.cause == note::RevokeCause::kLost;
  if (lost) last_lost_ = {at.event, n.partition};
  remember(one.changes, at,
           lost ? "learned that it had lost the partition" : "revoked the partition");
}

// A member commits one thing after the other, and its successor after it: a late answer to the
// former owner says nothing of now.
void GroupStates::apply(const At& at, const note::CommitAcked& n) {
  GroupPartition& one = partition(n.group, n.partition);
  if (one.acked && one.acked->generation > n.generation) return;
  one.acked = Commit{n.offset, n.generation, at.node, at.event, {}};
  const auto same = [&n](const Commit& written) {
    return written.offset == n.offset && written.generation == n.generation;
  };
  const auto first = std::find_if(one.written.begin(), one.written.end(), same);
  for (auto later = first; later != one.written.end(); ++later) {
    one.stamp = later == first ? later->stamp : std::min(*one.stamp, later->stamp);
  }
  const auto last = std::find_if(one.written.rbegin(), one.written.rend(), same);
  one.written.erase(one.written.begin(), last.base());
}

void GroupStates::apply(const At& at, const note::PositionFromCommit& n) {
  for (Owner& owner : partition(n.group, n.partition).owners) {
    if (owner.node == at.node) owner.began = n.offset;
  }
}

void GroupStates::process_ended(NodeIndex node) {
  for (GroupState& state : groups_) {
    std::erase_if(state.members, [node](const GroupMember& member) { return member.node == node; });
    for (GroupPartition& one : state.partitions) {
      std::erase_if(one.owners, [node](const Owner& owner) { return owner.node == node; });
    }
  }
}

// ---- telling ------------------------------------------------------------------------------------

void Owner::describe(StateVisitor& v) const {
  visit(v, "node", node);
  visit(v, "assigned in", assigned_in);
  visit(v, "began", began);
}

void GroupMember::describe(StateVisitor& v) const {
  visit(v, "node", node);
  visit(v, "id", id);
  visit(v, "generation", generation);
}

void GroupPartition::describe(StateVisitor& v) const {
  visit(v, "partition", ref);
  visit(v, "owners", owners);
  visit(v, "committed", last_written ? last_written->offset : Offset(-1));
  visit(v, "acked", acked ? acked->offset : Offset(-1));
}

void GroupState::describe(StateVisitor& v) const {
  visit(v, "group", name);
  visit(v, "state", state);
  visit(v, "generation", completed.generation);
  visit(v, "members", members);
  visit(v, "partitions", partitions);
}

void GroupStates::describe(StateVisitor& v) const { visit(v, "groups", groups_); }

}  // namespace logarium::checkers
