#pragma once
// Scene: what observers may look at while a run goes on. All of it has seen the present event,
// except the driver, which sees it last.

#include "sim/checkers/cluster_state.hpp"
#include "sim/observers/group_costs.hpp"
#include "sim/scenario/driver.hpp"
#include "sim/world/world.hpp"

namespace logarium::run {

struct Scene {
  const world::World& world;
  const checkers::ClusterState& state;
  const scenario::Driver& driver;
  const GroupCosts& groups;
  bool quorum_lost = false;
};

// How far the node's wall clock is ahead of true time.
[[nodiscard]] inline Duration clock_lead(const world::World& world, world::NodeIndex node) {
  return world.clock(node).wall - (world.options().wall_start + (world.now() - Instant{0}));
}
// Clocks that differ by less explain nothing.
inline constexpr Duration kNotableSkew = seconds(1);

}  // namespace logarium::run
