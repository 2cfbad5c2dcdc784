#pragma once
// Followers that cannot copy their leader's log because of bit rot in it.

#include "sim/checkers/cluster_state.hpp"
#include "sim/world/world.hpp"

namespace logarium::run {

// Whether the follower runs, lags and has stopped where a bit flipped in the leader's segment. The
// place is as exact as the segment's index, so other causes of a lag come first.
[[nodiscard]] bool stops_at_corrupt_batch(const world::World& world,
                                          const checkers::PartitionState& partition,
                                          world::NodeIndex follower);

}  // namespace logarium::run
