#include "sim/checkers/quorum_memory.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "sim/checkers/names.hpp"

namespace logarium::checkers {
namespace {

// Up to where any node knows the metadata to be committed, or knew it before its last start.
Offset committed(const PartitionState& metadata) {
  Offset end = metadata.ghost_end;
  for (const ReplicaState& replica : metadata.states) end = std::max(end, replica.high_watermark);
  return end;
}

bool holds(const PartitionState& metadata, const ReplicaState* replica, Offset end) {
  return replica != nullptr && replica->synced_end >= end && metadata.agrees(*replica, end);
}

// Whether a leader takes office without committed metadata that no majority holds any more.
bool elected_by_forgetful(const ClusterState& state, const PartitionState& metadata,
                          const NodeState& leader) {
  const Offset end = committed(metadata);
  if (holds(metadata, metadata.replica(leader.id), end)) return false;
  std::size_t voters = 0;
  std::size_t holders = 0;
  for (const NodeState& node : state.nodes()) {
    if (!node.votes()) continue;
    ++voters;
    if (holds(metadata, metadata.replica(node.id), end)) ++holders;
  }
  return holders * 2 <= voters;
}

// Recovery drops a corrupt batch and all behind it. These are the recoveries without which a
// majority would hold the committed metadata; none if they do not suffice.
std::vector<Cause> rotten_recoveries(const ClusterState& state, const PartitionState& metadata) {
  const Offset end = committed(metadata);
  std::vector<Cause> out;
  std::size_t voters = 0, holders = 0;
  for (const NodeState& node : state.nodes()) {
    if (!node.votes()) continue;
    ++voters;
    const auto dropped = [&](const LossEvent& loss) {
      return loss.kind == LossEvent::Kind::kRecoveryCut && loss.replica == node.id &&
             loss.from < end && loss.cause.time >= node.rotten_since;
    };
    if (holds(metadata, metadata.replica(node.id), end)) {
      ++holders;
    } else if (const auto loss = std::ranges::find_if(metadata.losses, dropped);
               loss != metadata.losses.end() && node.rot_in(metadata)) {
      out.push_back(loss->cause);
    }
  }
  return (holders + out.size()) * 2 > voters ? out : std::vector<Cause>();
}

}  // namespace

ExplainedLoss QuorumMemory::forget(const ClusterState::At& at, Offset knew, std::string why) {
  lost_ = true;
  ExplainedLoss loss;
  loss.partition = kMetadataPartition;
  loss.next = knew;
  loss.event = at.event;
  loss.time = at.time;
  loss.explanation = std::move(why) + "; later events are not checked";
  for (Forgetful& one : forgetful_) loss.causes.push_back(std::move(one.cause));
  return loss;
}

// A wiped server is forgetful until it serves again.
std::optional<ExplainedLoss> QuorumMemory::hear_zookeeper(const ClusterState& state,
                                                          const ClusterState::At& at,
                                                          const Note& note) {
  const auto same = [&at](const Forgetful& one) { return one.cause.node == at.node; };
  if (const auto* committed = note.get_if<note::ZooKeeperCommitted>()) {
    committed_zxid_ = std::max(committed_zxid_, committed->zxid);
  } else if (const auto* role = note.get_if<note::ZooKeeperRoleChanged>()) {
    if (role->role == note::ZooKeeperRole::kLeader && role->zxid < committed_zxid_ &&
        !forgetful_.empty()) {
      return forget(at, Offset(0),
                    "a ZooKeeper server whose disk had been wiped helped elect a leader that lacks "
                    "committed metadata");
    }
    if (role->role != note::ZooKeeperRole::kLooking) std::erase_if(forgetful_, same);
  } else if (note.is<note::DiskWiped>()) {
    std::erase_if(forgetful_, same);
    forgetful_.push_back({Offset(0), {at.event, at.time, at.node, "its disk was wiped"}});
    const auto servers =
        std::ranges::count(state.nodes(), world::NodeKind::kZooKeeper, &NodeState::kind);
    if (std::cmp_greater(forgetful_.size() * 2, servers)) {
      return forget(at, Offset(0),
                    "the disks of a majority of the ZooKeeper servers were wiped, so the ensemble "
                    "lost its durable state");
    }
  }
  return std::nullopt;
}

std::optional<ExplainedLoss> QuorumMemory::hear(const ClusterState& state,
                                                const ClusterState::At& at, const Note& note) {
  const PartitionState* metadata = state.metadata_log();
  const NodeState& node = state.node(at.node);
  if (!lost_ && node.kind == world::NodeKind::kZooKeeper) return hear_zookeeper(state, at, note);
  if (lost_ || metadata == nullptr || !node.votes()) return std::nullopt;
  if (const auto* role = note.get_if<note::QuorumRoleChanged>()) {
    if (role->role != note::QuorumRole::kLeader || !elected_by_forgetful(state, *metadata, node))
      return std::nullopt;
    const bool wiped = !forgetful_.empty();
    for (Cause& cause : rotten_recoveries(state, *metadata))
      forgetful_.push_back({Offset(0), std::move(cause)});
    if (forgetful_.empty()) return std::nullopt;
    ExplainedLoss loss = forget(
        at, committed(*metadata),
        fmt::format(
            "voters of the metadata quorum whose {} elected {}, which lacks committed metadata",
            wiped ? "disks had been wiped" : "logs had flipped bits", name_of(node.id)));
    if (const ReplicaState* own = metadata->replica(node.id); own != nullptr && !wiped)
      loss.base = metadata->agreement(*own);
    return loss;
  }
  const auto same = [&at](const Forgetful& one) { return one.cause.node == at.node; };
  if (!note.is<note::DiskWiped>()) {
    const ReplicaState* replica = metadata->replica(node.id);
    std::erase_if(forgetful_, [&](const Forgetful& one) {
      return same(one) && replica != nullptr && replica->synced_end >= one.knew;
    });
    return std::nullopt;
  }
  std::erase_if(forgetful_, same);
  const std::string text = fmt::format("the disk of {} was wiped", name_of(node.id));
  forgetful_.push_back({committed(*metadata), {at.event, at.time, at.node, text}});
  const auto voters = std::count_if(state.nodes().begin(), state.nodes().end(),
                                    [](const NodeState& one) { return one.votes(); });
  if (std::cmp_less_equal(forgetful_.size() * 2, voters)) return std::nullopt;
  return forget(at, forgetful_.back().knew,
                "the disks of a majority of the metadata quorum's voters were wiped, so the quorum "
                "lost its durable state");
}

}  // namespace logarium::checkers
