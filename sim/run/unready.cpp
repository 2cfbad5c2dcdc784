#include "sim/run/unready.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <functional>
#include <vector>

#include "engine/base/note_values.hpp"
#include "engine/base/some_of.hpp"

namespace logarium::run {
namespace {

using checkers::NodeState;

std::string names_in(const std::vector<std::string>& names) { return some_of(names, 4); }

std::vector<std::string> servers_where(const world::World& world,
                                       const checkers::ClusterState& state,
                                       const std::function<bool(const NodeState&)>& wanted) {
  std::vector<std::string> out;
  for (std::uint32_t i = 0; i < world.size(); ++i) {
    const world::NodeIndex node(i);
    if (world.kind(node) == world::NodeKind::kClient || !wanted(state.node(node))) continue;
    out.push_back(world.name(node));
  }
  return out;
}

std::string first_exit(const world::World& world) {
  for (std::uint32_t i = 0; i < world.size(); ++i) {
    const world::NodeIndex node(i);
    if (world.node(node) == nullptr && !world.gave_up(node).empty())
      return fmt::format(" ({}: {})", world.name(node), world.gave_up(node));
  }
  return {};
}

std::string first_obstacle(const world::World& world, const checkers::ClusterState& state) {
  const auto where = [&](const std::function<bool(const NodeState&)>& wanted) {
    return names_in(servers_where(world, state, wanted));
  };
  std::string names = where([](const NodeState& node) { return !node.up; });
  if (!names.empty()) return "these servers are not running: " + names + first_exit(world);
  names = where([](const NodeState& node) { return node.controls(); });
  if (names.empty() && state.has_zookeeper()) return "no broker has become the controller";
  if (names.empty()) return "the controllers do not agree on a leader";
  names = where([&](const NodeState& node) { return node.is_broker() && !node.broker_epoch; });
  if (!names.empty()) return "the active controller has not registered " + names;
  names = where([&](const NodeState& node) { return node.is_broker() && node.fenced; });
  if (!names.empty()) return "the active controller keeps these brokers fenced: " + names;
  for (const checkers::PartitionState& partition : state.partitions()) {
    const bool all =
        std::all_of(partition.replicas.begin(), partition.replicas.end(),
                    [&partition](NodeId replica) { return partition.in(partition.isr, replica); });
    if (partition.deleted || partition.ref == kMetadataPartition || all) continue;
    return "not all replicas are in sync";
  }
  return "its topics do not exist yet";
}

}  // namespace

std::string what_is_not_ready(const world::World& world, const checkers::ClusterState& state) {
  constexpr QuorumEpoch kManyElections(5);
  QuorumEpoch epoch;
  for (const NodeState& node : state.nodes()) epoch = std::max(epoch, node.quorum_epoch);
  if (state.has_zookeeper() || epoch < kManyElections) return first_obstacle(world, state);
  return fmt::format(
      "{}; the controllers held {} elections, so controller.quorum.election.timeout.ms or "
      "controller.quorum.fetch.timeout.ms may be too short for their disks or links",
      first_obstacle(world, state), epoch.value());
}

}  // namespace logarium::run
