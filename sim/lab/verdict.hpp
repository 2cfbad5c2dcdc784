#pragma once
// The verdict of a lab: the simulator's own, on a copy of the run, with what real clients wrote and
// read, and with the faults that never fired. The lab goes on as it was.

#include <string>

#include "sim/lab/lab.hpp"
#include "sim/lab/requests.hpp"
#include "sim/run/outcome.hpp"

namespace logarium::lab {

// `unrest`: what had not come to rest when it should have; empty: nothing.
[[nodiscard]] run::Outcome verdict_of(const Lab& lab, const Judging& judging, std::string unrest);

// The offsets of the partition that members of the group were sent.
[[nodiscard]] run::OffsetRanges sent_to_group(const Lab& lab, const std::string& group,
                                              PartitionRef partition);

}  // namespace logarium::lab
