#include "sim/checkers/group_judgement.hpp"

#include <algorithm>

#include "engine/client/client_node.hpp"
#include "engine/group/changes.hpp"
#include "engine/group/coordinator.hpp"
#include "engine/metadata/image.hpp"
#include "engine/replica/manager.hpp"
#include "engine/replica/partition.hpp"
#include "engine/server/server_node.hpp"
#include "sim/checkers/liveness.hpp"
#include "sim/world/world.hpp"

namespace logarium::checkers {
namespace {

std::int32_t partitions_of(const ClusterState& state, Uuid topic) {
  return static_cast<std::int32_t>(std::ranges::count_if(
      state.partitions(), [topic](const PartitionState& one) { return one.ref.topic == topic; }));
}

// Whether `former` is a deleted partition with the name of `ref` that had reached the offset.
bool had_offset(const ClusterState& state, PartitionRef former, PartitionRef ref, Offset offset) {
  if (former == ref || former.partition != ref.partition) return false;
  const PartitionState* old = state.find(former);
  const PartitionState* records = state.find(ref);
  return old != nullptr && records != nullptr && old->deleted &&
         old->promise.name == records->promise.name && offset <= old->ghost_end;
}

// Null unless the member takes this position from its group's committed offset.
const GroupPartition* read_from_commit(const ClusterState& state, NodeIndex node,
                                       const note::PositionReset& reset) {
  if (reset.cause != note::ResetCause::kNoPosition) return nullptr;
  const GroupState* group = state.groups().group_of(node);
  const GroupPartition* partition = group == nullptr ? nullptr : group->find(reset.partition);
  const Owner* owner = partition == nullptr ? nullptr : partition->owner(node);
  return owner != nullptr && owner->began.value() >= 0 ? partition : nullptr;
}

}  // namespace

const PartitionState* home_of(const ClusterState& state, const GroupState& group) {
  const std::optional<Uuid>& topic = state.groups().offsets_topic();
  if (!topic || (group.name.empty() && group.ref != group_ref(""))) return nullptr;
  const std::int32_t partitions = partitions_of(state, *topic);
  if (partitions == 0) return nullptr;
  return state.find({*topic, group::partition_for(group.name, partitions)});
}

std::optional<Excuse> forgotten(const ClusterState& state, const GroupState& group,
                                std::uint64_t event, std::uint64_t by) {
  const PartitionState* home = home_of(state, group);
  if (home == nullptr) return std::nullopt;
  if (home->misled()) return Excuse::kCorruptHeader;
  bool lost = false;
  for (const GhostCut& cut : home->cuts) {
    if (cut.event > by) break;
    lost = lost || (!cut.took_nothing() && cut.event >= event) || cut.deposed_until >= event;
    // A deposed coordinator goes on until it hears of its successor.
    for (const ReplicaState& replica : home->states) {
      lost = lost || (replica.leading && replica.leader_epoch < cut.leader_epoch);
    }
  }
  lost = lost || state.removed().took_group(group.name, event, by) || home->deleted;
  return lost ? std::optional(Excuse::kLostGroupState) : std::nullopt;
}

Scope scope_of(const ClusterState& state, const GroupState& group, std::uint64_t event) {
  const PartitionState* home = home_of(state, group);
  return {event, home == nullptr ? std::nullopt : std::optional(home->ref), {}, group.text()};
}

bool coordinates(const ClusterState& state, const GroupState& group, NodeIndex node) {
  const PartitionState* home = home_of(state, group);
  if (home == nullptr) return true;
  const ReplicaState* replica = home->replica(state.node(node).id);
  return replica != nullptr && home->legitimate(*replica);
}

bool has_successor(const ClusterState& state, const GroupState& group, NodeIndex node) {
  const PartitionState* home = home_of(state, group);
  if (home == nullptr) return false;
  const ReplicaState* replica = home->replica(state.node(node).id);
  return replica == nullptr || !(home->legitimate(*replica) || home->commits(*replica));
}

std::uint64_t first_started(const ClusterState& state, GroupRef group) {
  std::optional<std::uint64_t> first;
  for (NodeIndex node(0); node.value() < state.nodes().size(); node = node.next()) {
    const GroupState* own = state.groups().group_of(node);
    if (own != nullptr && own->ref == group)
      first = std::min(first.value_or(UINT64_MAX), state.node(node).first_started);
  }
  return first.value_or(0);
}

bool is_of_deleted_topic(const ClusterState& state, const note::OffsetCommitted& commit) {
  const GroupState* group = state.groups().find(commit.group);
  const GroupPartition* own = group == nullptr ? nullptr : group->find(commit.partition);
  if (own == nullptr || own->acked) return false;
  const auto has_reached = [&](const Reader& one) {
    return one.next >= commit.offset && state.groups().group_of(one.node) == group;
  };
  return std::ranges::any_of(group->partitions,
                             [&](const GroupPartition& one) {
                               return had_offset(state, one.ref, own->ref, commit.offset);
                             }) &&
         std::ranges::none_of(state.find(own->ref)->readers, has_reached);
}

bool is_of_deleted_topic(const ClusterState& state, NodeIndex node,
                         const note::PositionReset& reset) {
  if (reset.cause == note::ResetCause::kRecreated) return true;
  const GroupPartition* own = read_from_commit(state, node, reset);
  if (own == nullptr || own->acked || own->last_written) return false;
  const GroupState& group = *state.groups().group_of(node);
  const PartitionState* home = home_of(state, group);
  // A coordinator removes the offsets once, when it sees the deletion. As in Kafka, they stay if it
  // has not loaded the group then, or if its write fails.
  return home != nullptr && std::ranges::any_of(group.partitions, [&](const GroupPartition& one) {
           return had_offset(state, one.ref, own->ref, reset.to) &&
                  (one.loaded == reset.to || home->changed >= state.find(one.ref)->changed);
         });
}

bool reads_on_for_group(const ClusterState& state, NodeIndex node,
                        const note::PositionReset& reset) {
  return read_from_commit(state, node, reset) != nullptr &&
         !is_of_deleted_topic(state, node, reset);
}

const group::Shard* shard_of(const ServerStep& step, const std::string& group) {
  const replica::Partition* home = step.home(group::kOffsetsTopic, group);
  if (home == nullptr || step.server.groups() == nullptr) return nullptr;
  const auto& shards = step.server.groups()->shards();
  const auto found = shards.find(home->index());
  return found == shards.end() || found->second.loading() ? nullptr : &found->second;
}

GroupConfig group_config_at(const world::World& world, NodeIndex broker, const std::string& group) {
  return effective_group_config(
      group_defaults(config_in_force(world, broker).broker),
      server_at(world, broker)->image()->config(metadata::ResourceType::kGroup, group));
}

std::optional<AssignmentDelay> assignment_delay(const world::World& world,
                                                std::optional<NodeIndex> coordinator,
                                                const std::string& group) {
  const server::ServerNode* server = coordinator ? server_at(world, *coordinator) : nullptr;
  if (server == nullptr || server->groups() == nullptr) return std::nullopt;
  const group::ConsumerGroup* found = server->groups()->consumer_group(group);
  if (found == nullptr || found->epoch() <= found->target_epoch()) return std::nullopt;
  const std::int64_t interval =
      group_config_at(world, *coordinator, group).consumer_assignment_interval_ms;
  if (interval == 0 || found->target_timestamp() <= 0) return std::nullopt;
  // Bit rot can make any timestamp.
  const auto ahead = std::min<std::int64_t>(
      found->target_timestamp() - world.clock(*coordinator).wall.unix_ms(), INT32_MAX);
  return AssignmentDelay{milliseconds(interval), milliseconds(ahead) + milliseconds(interval)};
}

void ClusterState::follow_load(const world::World& world, NodeIndex node, PartitionRef home) {
  const server::ServerNode* server = server_at(world, node);
  const group::Coordinator* coordinator = server == nullptr ? nullptr : server->groups();
  if (coordinator == nullptr || !coordinator->shards().contains(home.partition) ||
      groups_.all().empty())
    return;
  const group::OffsetTable& table = coordinator->shards().at(home.partition).offsets();
  const std::int32_t homes = partitions_of(*this, home.topic);
  for (const GroupState& group : groups_.all()) {
    if (group.name.empty() || group::partition_for(group.name, homes) != home.partition ||
        has_successor(*this, group, node))
      continue;
    const group::OffsetTable::Offsets* offsets = table.of(group.name);
    for (const GroupPartition& one : group.partitions) {
      const PartitionState* records = find(one.ref);
      if (!one.last_written || records == nullptr) continue;
      const TopicPartition name{records->promise.name, one.ref.partition};
      const auto entry = offsets != nullptr && offsets->contains(name)
                             ? offsets->at(name)
                             : group::OffsetTable::Entry{};
      // A transaction's marker may be loaded, and not committed yet.
      if (entry.pending > 0) continue;
      groups_.set_loaded(group.ref, one.ref, Offset(entry.latest ? entry.latest->offset : -1));
    }
  }
}

std::vector<Coordinated> coordinated(const ClusterState& state, const world::World& world) {
  std::vector<Coordinated> out;
  const std::optional<Uuid>& topic = state.groups().offsets_topic();
  for (std::uint32_t i = 0; topic && i < world.size(); ++i) {
    const NodeIndex node(i);
    const server::ServerNode* server = server_at(world, node);
    const group::Coordinator* groups = server == nullptr ? nullptr : server->groups();
    const replica::Manager* manager = server == nullptr ? nullptr : server->replicas();
    if (groups == nullptr || manager == nullptr) continue;
    for (const auto& [index, shard] : groups->shards()) {
      const PartitionRef ref{*topic, index};
      const PartitionState* partition = state.find(ref);
      const replica::Partition* replica = manager->find(ref);
      if (shard.loading() || partition == nullptr || replica == nullptr) continue;
      const ReplicaState* told = partition->replica(state.node(node).id);
      if (told != nullptr && partition->legitimate(*told)) out.push_back({node, shard, *replica});
    }
  }
  return out;
}

bool fails_to_load(const ClusterState& state, const world::World& world,
                   const PartitionState& home) {
  const ReplicaState* leader = home.leader ? home.replica(*home.leader) : nullptr;
  if (leader == nullptr || !home.legitimate(*leader) ||
      !serves_rot(state, world, home.ref, leader->node, leader->log_start))
    return false;
  const server::ServerNode* server = server_at(world, leader->node);
  return server != nullptr && server->groups() != nullptr &&
         !server->groups()->shards().contains(home.ref.partition);
}

std::string_view why_overlooked(const world::World& world, const GroupState* group,
                                PartitionRef partition) {
  const auto skipped = [&](const GroupMember& member) {
    const auto* client = dynamic_cast<const client::ClientNode*>(world.node(member.node));
    return client != nullptr &&
           client->read_blocker(partition, world.clock(member.node).monotonic).skipped_assignment;
  };
  return group != nullptr && std::ranges::any_of(group->members, skipped)
             ? "; as in Kafka, the return of the static group leader started no rebalance (KIP-814)"
             : "";
}

bool lacks_lost_records(const Property& property, const ClusterState& state,
                        const std::string& group, std::uint64_t event, Findings& findings) {
  const GroupState* told = state.groups().find(group_ref(group));
  return told != nullptr &&
         forgotten(state, *told, told->completed.event) == Excuse::kLostGroupState &&
         findings.excuse(property, Excuse::kLostGroupState, scope_of(state, *told, event));
}

}  // namespace logarium::checkers
