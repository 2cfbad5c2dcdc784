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

}  // namespace logarium::run
