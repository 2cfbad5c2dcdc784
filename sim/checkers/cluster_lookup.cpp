// How ClusterState finds and adds its nodes, partitions and replicas.
#include <algorithm>
#include <utility>

#include "sim/checkers/cluster_state.hpp"
#include "sim/fuzz/names.hpp"

namespace logarium::checkers {

void ClusterState::add_node(NodeIndex node, NodeId id, world::NodeKind kind) {
  if (nodes_.size() <= node.value()) nodes_.resize(node.value() + 1);
  NodeState& state = nodes_[node.value()];
  state.id = id;
  state.kind = kind;
  if (state.is_broker() || state.votes()) servers_[id] = node;
  has_zookeeper_ = has_zookeeper_ || kind == world::NodeKind::kZooKeeper;
}

bool ClusterState::is_fuzzed(std::string_view topic) const {
  return has_fuzzers_ && topic.starts_with(fuzz::kOwnPrefix);
}

bool ClusterState::is_fuzzed(GroupRef group) const {
  return has_fuzzers_ && fuzz::is_own_group(group);
}

const PartitionState* ClusterState::search(PartitionRef ref) const {
  const std::size_t* at = index_.find(ref);
  return at == nullptr ? nullptr : &partitions_[*at];
}

std::optional<NodeIndex> ClusterState::server_index(NodeId id) const {
  const auto at = servers_.find(id);
  return at == servers_.end() ? std::nullopt : std::optional(at->second);
}

const NodeState* ClusterState::server(NodeId id) const {
  const auto index = server_index(id);
  return index ? &nodes_[index->value()] : nullptr;
}

const ReplicaState* PartitionState::last_leader() const {
  if (deleted && kept_office == office) return kept_leader.get();
  const auto last = leaders.find(office);
  return last == leaders.end() ? nullptr : replica(last->second);
}

void PartitionState::keep_last_leader(NodeId id) {
  const ReplicaState* last = last_leader();
  if (last == nullptr || last->id != id || kept_office == office) return;
  kept_leader = std::make_shared<const ReplicaState>(*last);
  kept_office = office;
}

PartitionState& ClusterState::partition(PartitionRef ref) {
  if (last_ref_ == ref) return partitions_[last_partition_];
  const auto [at, fresh] = index_.get(ref);
  if (fresh) {
    at = partitions_.size();
    // A topic's partitions mostly show up one after the other.
    const auto sibling =
        std::find_if(partitions_.rbegin(), partitions_.rend(),
                     [&](const PartitionState& state) { return state.ref.topic == ref.topic; });
    const TopicPromise promise = sibling == partitions_.rend() ? TopicPromise{} : sibling->promise;
    partitions_.emplace_back();
    partitions_.back().ref = ref;
    partitions_.back().promise = promise;
    partitions_.back().index = at;
  }
  last_ref_ = ref;
  last_partition_ = at;
  return partitions_[at];
}

ReplicaState& ClusterState::replica(const At& at, PartitionState& state) {
  const NodeId id = nodes_[at.node.value()].id;
  if (ReplicaState* found = state.replica(id)) return *found;
  ReplicaState fresh;
  fresh.node = at.node;
  fresh.id = id;
  state.states.push_back(std::move(fresh));
  return state.states.back();
}

}  // namespace logarium::checkers
