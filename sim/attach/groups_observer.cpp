#include "sim/attach/groups_observer.hpp"

#include <algorithm>
#include <utility>

#include "engine/base/note_group.hpp"
#include "engine/base/note_host.hpp"

namespace logarium::attach {
namespace {

using protocol::ErrorCode;

// A coordinator that reads its groups again does not name them for a moment.
constexpr int kAbsencesOfGroup = 3;
// Coordinators tell nobody why a group rebalances.
constexpr auto kNotTold = static_cast<note::RebalanceReason>(0xff);

const std::set<PartitionRef>& of_member(const std::map<std::string, std::set<PartitionRef>>& all,
                                        const std::string& member) {
  static const std::set<PartitionRef> kNone;
  const auto at = all.find(member);
  return at == all.end() ? kNone : at->second;
}

}  // namespace

// ---- which there are ----------------------------------------------------------------------------

void GroupsObserver::coordinates(NodeId broker, const std::string& name, bool newer) {
  run_.group(name);
  Group& group = groups_[name];
  group.coordinator = broker;
  group.newer = newer;
  group.absent = 0;
}

void GroupsObserver::listed(Instant now, NodeId broker, const protocol::ListGroupsResponse& told) {
  if (told.error_code != ErrorCode::kNone) return;
  std::set<std::string> there;
  for (const auto& one : told.groups) {
    const bool newer = one.group_type == "consumer";
    // Share groups and others keep no such assignments.
    if (!newer && !one.group_type.empty() && one.group_type != "classic") continue;
    there.insert(one.group_id);
    coordinates(broker, one.group_id, newer);
  }
  for (auto group = groups_.begin(); group != groups_.end();) {
    const bool gone = group->second.coordinator == broker && !there.contains(group->first) &&
                      ++group->second.absent >= kAbsencesOfGroup;
    if (gone) end(now, group->first, group->second);
    group = gone ? groups_.erase(group) : std::next(group);
  }
}

void GroupsObserver::end(Instant now, const std::string& name, Group& group) {
  if (!group.state) return;
  ToldGroup nothing;
  nothing.name = name;
  nothing.state = note::GroupState::kDead;
  nothing.generation = group.generation;
  described(now, nothing);
}

std::vector<GroupsObserver::Listed> GroupsObserver::coordinated_by(NodeId broker) const {
  std::vector<Listed> out;
  for (const auto& [name, group] : groups_) {
    if (group.coordinator == broker) out.push_back({name, group.newer});
  }
  return out;
}

std::optional<NodeId> GroupsObserver::coordinator(const std::string& group) const {
  const auto at = groups_.find(group);
  return at == groups_.end() ? std::nullopt : std::optional(at->second.coordinator);
}

void GroupsObserver::tell(Instant now, const Group& group, const std::vector<Note>& notes) {
  if (tells_ == Tells::kMembers) return;
  if (const auto node = run_.find_server(group.coordinator)) run_.tell(now, *node, notes);
}

// ---- members and what they read -----------------------------------------------------------------

void GroupsObserver::described(Instant now, const ToldGroup& told) {
  const auto at = groups_.find(told.name);
  if (at == groups_.end()) return;
  Group& group = at->second;
  const Partitions partitions = partitions_of(told, group);
  // First who loses what, then who gets it: no partition has two readers in between.
  tell_beginning(now, group, told, partitions);
  tell_losses(now, group, told, partitions);
  tell_state(now, group, told);
  tell_gains(now, group, told, partitions);
  group.described = now;
}

GroupsObserver::Partitions GroupsObserver::partitions_of(const ToldGroup& told,
                                                         const Group& group) const {
  Partitions out;
  for (const ToldMember& member : told.members) {
    std::set<PartitionRef>& all = out[member.id];
    if (!told.tells_partitions) {
      const auto known = group.members.find(member.id);
      if (known != group.members.end()) all = known->second.partitions;
      continue;
    }
    for (const TopicPartition& one : member.partitions) {
      if (const auto topic = run_.topic(one.topic)) all.insert({*topic, one.partition});
    }
  }
  return out;
}

void GroupsObserver::tell_beginning(Instant now, Group& group, const ToldGroup& told,
                                    const Partitions& parts) {
  if (group.rebalances_since) return;
  std::vector<Note> notes;
  const auto because = [&](note::RebalanceReason reason, const std::string& member) {
    notes.emplace_back(note::RebalanceStarted{group_ref(told.name), group.generation, reason,
                                              member.empty() ? MemberRef(0) : member_ref(member)});
  };
  if (group.state) {
    for (const ToldMember& member : told.members) {
      if (!group.members.contains(member.id))
        because(note::RebalanceReason::kMemberJoined, member.id);
    }
    for (const auto& [id, member] : group.members) {
      if (!parts.contains(id)) because(note::RebalanceReason::kMemberLeft, id);
    }
  }
  const bool moved = std::any_of(group.members.begin(), group.members.end(), [&](const auto& one) {
    return one.second.partitions != of_member(parts, one.first);
  });
  if (notes.empty() && (note::rebalances(told.state) || (group.state && moved))) {
    because(kNotTold, "");
  }
  if (notes.empty()) return;
  // It began after the answer before.
  group.rebalances_since = group.state ? group.described : now;
  tell(now, group, notes);
}

void GroupsObserver::tell_losses(Instant now, Group& group, const ToldGroup& told,
                                 const Partitions& parts) {
  const GroupRef ref = group_ref(told.name);
  for (auto member = group.members.begin(); member != group.members.end();) {
    const bool gone = !parts.contains(member->first);
    const std::set<PartitionRef>& keeps = of_member(parts, member->first);
    std::set<PartitionRef>& has = member->second.partitions;
    std::vector<Note> notes;
    for (auto one = has.begin(); one != has.end();) {
      if (keeps.contains(*one)) {
        ++one;
        continue;
      }
      notes.emplace_back(
          note::PartitionRevoked{ref, *one, group.generation,
                                 gone ? note::RevokeCause::kClosed : note::RevokeCause::kRevoked});
      one = has.erase(one);
    }
    if (gone) notes.emplace_back(note::ProcessEnded{Incarnation(1), note::EndCause::kClean});
    run_.tell(now, member->second.node, notes);
    if (gone) run_.client_gone(member->second.node);
    member = gone ? group.members.erase(member) : std::next(member);
  }
}

void GroupsObserver::tell_state(Instant now, Group& group, const ToldGroup& told) {
  const GroupRef ref = group_ref(told.name);
  const auto members = static_cast<std::int32_t>(told.members.size());
  std::vector<Note> notes;
  if (told.state == note::GroupState::kStable && group.rebalances_since) {
    notes.emplace_back(note::RebalanceCompleted{ref, told.generation, members, MemberRef(0),
                                                now - *group.rebalances_since, Duration{}});
  }
  if (group.state != told.state || group.generation != told.generation || !notes.empty()) {
    notes.emplace_back(note::GroupStateChanged{ref, told.state, told.generation, members});
  }
  if (!note::rebalances(told.state)) group.rebalances_since.reset();
  group.state = told.state;
  group.generation = told.generation;
  tell(now, group, notes);
}

void GroupsObserver::tell_gains(Instant now, Group& group, const ToldGroup& told,
                                const Partitions& parts) {
  const GroupRef ref = group_ref(told.name);
  for (const ToldMember& one : told.members) {
    std::vector<Note> notes;
    const auto [at, fresh] = group.members.try_emplace(one.id);
    if (fresh) {
      const ObservedRun::Client client = run_.client(one.client_id);
      at->second.node = client.node;
      notes.emplace_back(note::ProcessStarted{client.incarnation});
      notes.emplace_back(note::MemberJoined{ref, member_ref(one.id), group.generation});
    }
    for (const PartitionRef partition : of_member(parts, one.id)) {
      if (!at->second.partitions.insert(partition).second) continue;
      notes.emplace_back(note::PartitionAssigned{ref, partition, group.generation, Offset(-1)});
    }
    run_.tell(now, at->second.node, notes);
  }
}

// ---- offsets ------------------------------------------------------------------------------------

void GroupsObserver::committed(Instant now, const std::string& name,
                               const protocol::OffsetFetchResponse& told) {
  const auto at = groups_.find(name);
  if (at == groups_.end() || told.error_code != ErrorCode::kNone) return;
  Group& group = at->second;
  std::map<PartitionRef, Offset> offsets;
  const auto take = [&](const auto& topics) {
    for (const auto& topic : topics) {
      const auto id = run_.topic(topic.name);
      for (const auto& one : topic.partitions) {
        if (!id || one.committed_offset < 0) continue;
        offsets[{*id, PartitionIndex(one.partition_index)}] = Offset(one.committed_offset);
      }
    }
  };
  take(told.topics);
  for (const auto& one : told.groups) {
    if (one.error_code != ErrorCode::kNone) return;
    take(one.topics);
  }
  const GroupRef ref = group_ref(name);
  std::vector<Note> notes;
  for (const auto& [partition, offset] : offsets) {
    const auto known = group.offsets.find(partition);
    if (known != group.offsets.end() && known->second == offset) continue;
    notes.emplace_back(note::OffsetCommitted{ref, partition, offset, group.generation});
  }
  for (const auto& [partition, offset] : group.offsets) {
    if (offsets.contains(partition)) continue;
    notes.emplace_back(note::OffsetForgotten{ref, partition, note::ForgetCause::kDeleted});
  }
  group.offsets = std::move(offsets);
  tell(now, group, notes);
}

}  // namespace logarium::attach
