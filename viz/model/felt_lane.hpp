#pragma once
// Felt lane: when clients could not write or read, as what lasted, for the timeline: one lane for
// all partitions together, and the same in the lane of each.

#include "viz/model/felt.hpp"
#include "viz/model/history.hpp"
#include "viz/model/run_clock.hpp"

namespace logarium::viz {

// Partitions whose trouble begins or ends within this time of each other are told of together. A
// report has no shorter trouble.
inline constexpr Duration kFeltTogether = seconds(1);

// Without stays where there is nothing to tell.
[[nodiscard]] LaneHistory make_felt_lane(const Felt& felt, RunClock clock);
// Puts that lane after the faults, if there is anything to tell, and into the lanes of partitions
// what was felt of them.
void add_felt(const Felt& felt, RunClock clock, History& history);

}  // namespace logarium::viz
