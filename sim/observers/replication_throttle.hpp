#pragma once
// Whether a replication throttle holds a partition back now, at its leader or at a follower.

#include "sim/world/world.hpp"

namespace logarium::run {

[[nodiscard]] bool is_throttled(const world::World& world, PartitionRef ref,
                                world::NodeIndex leader, world::NodeIndex follower);

}  // namespace logarium::run
