#include "sim/lab/owners.hpp"

#include <algorithm>

#include "engine/base/note_group.hpp"
#include "engine/protocol/consumer_protocol.hpp"
#include "engine/protocol/messages/consumer_group_heartbeat.hpp"
#include "engine/protocol/messages/leave_group.hpp"
#include "engine/protocol/messages/sync_group.hpp"

namespace logarium::lab {

void Owners::answered(const Client& client, const Message& request, const Message& response) {
  const std::size_t partitions = run_.history().partitions().size();
  if (std::exchange(partitions_seen_, partitions) != partitions) follow_recreations();
  if (protocol::is<protocol::SyncGroupRequest>(request)) {
    hear_sync(client.node, request, response);
  } else if (protocol::is<protocol::ConsumerGroupHeartbeatRequest>(request)) {
    hear_heartbeat(client.node, request, response);
  } else if (protocol::is<protocol::LeaveGroupRequest>(request)) {
    const auto& left = protocol::as<protocol::LeaveGroupRequest>(request);
    leave({group_ref(left.group_id), member_ref(left.member_id)});
    for (const auto& one : left.members)
      leave({group_ref(left.group_id), member_ref(one.member_id)});
  }
}

// A classic member keeps its partitions by name until the next rebalance.
void Owners::follow_recreations() {
  const scenario::Watch& watch = run_.driver().watch();
  for (const auto& [key, member] : members_) {
    if (!member.classic) continue;
    std::set<PartitionRef> present;
    for (const PartitionRef one : member.partitions) {
      const std::string* name = watch.name_of(one.topic);
      const std::optional<Uuid> id = name == nullptr ? std::nullopt : watch.topic_id(*name);
      const PartitionRef next{id.value_or(one.topic), one.partition};
      const bool moves = watch.partitions().contains(next) && !owners_.contains({key.first, next});
      present.insert(moves ? next : one);
    }
    assign(key, present);
  }
}

void Owners::hear_sync(NodeIndex node, const Message& request, const Message& response) {
  const auto& asked = protocol::as<protocol::SyncGroupRequest>(request);
  const auto& told = protocol::as<protocol::SyncGroupResponse>(response);
  if (told.error_code != protocol::ErrorCode::kNone) return;
  const Key key{group_ref(asked.group_id), member_ref(asked.member_id)};
  join(key, node, Generation(asked.generation_id));
  members_.at(key).classic = true;
  std::set<PartitionRef> partitions;
  // Groups of other protocols, such as Connect's, share out something else.
  if (const auto assignment = protocol::decode_assignment(told.assignment)) {
    for (const auto& topic : assignment.value().assigned_partitions) {
      const std::optional<Uuid> id = run_.driver().watch().topic_id(topic.topic);
      if (!id) continue;
      for (const std::int32_t one : topic.partitions) partitions.insert({*id, PartitionIndex(one)});
    }
  }
  std::erase_if(partitions, [this](PartitionRef one) {
    return !run_.driver().watch().partitions().contains(one);
  });
  assign(key, partitions);
}

void Owners::hear_heartbeat(NodeIndex node, const Message& request, const Message& response) {
  const auto& asked = protocol::as<protocol::ConsumerGroupHeartbeatRequest>(request);
  const auto& told = protocol::as<protocol::ConsumerGroupHeartbeatResponse>(response);
  if (told.error_code != protocol::ErrorCode::kNone) return;
  const Key key{group_ref(asked.group_id), member_ref(told.member_id.value_or(asked.member_id))};
  if (asked.member_epoch < 0) return leave(key);
  join(key, node, Generation(told.member_epoch));
  if (!told.assignment) return;
  std::set<PartitionRef> partitions;
  for (const auto& topic : told.assignment->topic_partitions) {
    for (const std::int32_t one : topic.partitions) {
      partitions.insert({topic.topic_id, PartitionIndex(one)});
    }
  }
  assign(key, partitions);
}

void Owners::join(Key key, NodeIndex node, Generation generation) {
  Member& member = members_[key];
  member.node = node;
  run_.driver().foreign_member_joined(node);
  if (std::exchange(member.generation, generation) == generation) return;
  tell(node, note::MemberJoined{key.first, key.second, generation});
}

void Owners::assign(Key key, const std::set<PartitionRef>& partitions) {
  Member& member = members_.at(key);
  for (const PartitionRef one : std::set(member.partitions)) {
    if (!partitions.contains(one)) revoke(key, one, note::RevokeCause::kRevoked);
  }
  for (const PartitionRef one : partitions) {
    if (member.partitions.contains(one)) continue;
    // Its owner has died, or has not been answered yet.
    if (const auto before = owners_.find({key.first, one}); before != owners_.end()) {
      revoke({key.first, before->second}, one, note::RevokeCause::kRevoked);
    }
    member.partitions.insert(one);
    owners_[{key.first, one}] = key.second;
    tell(member.node, note::PartitionAssigned{key.first, one, member.generation, Offset(-1)});
  }
}

void Owners::revoke(Key key, PartitionRef partition, note::RevokeCause cause) {
  Member& member = members_.at(key);
  member.partitions.erase(partition);
  owners_.erase({key.first, partition});
  tell(member.node, note::PartitionRevoked{key.first, partition, member.generation, cause});
}

void Owners::leave(Key key) {
  const auto member = members_.find(key);
  if (member == members_.end()) return;
  for (const PartitionRef one : std::set(member->second.partitions)) {
    revoke(key, one, note::RevokeCause::kClosed);
  }
  const NodeIndex node = member->second.node;
  members_.erase(member);
  if (std::ranges::none_of(members_,
                           [node](const auto& other) { return other.second.node == node; }))
    run_.driver().foreign_member_left(node);
}

}  // namespace logarium::lab
