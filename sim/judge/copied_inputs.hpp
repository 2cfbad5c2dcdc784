#pragma once
// What became of the inputs of a group of copiers.

#include <vector>

#include "sim/judge/outcome.hpp"
#include "sim/run/run.hpp"
#include "sim/workload/uid_set.hpp"

namespace logarium::run {

// Adds the lost, doubled and pending inputs to `out`, which names the group. `outputs` are the
// records that clients have read with read_committed.
void count_inputs(const Run& run, const std::vector<NodeIndex>& copiers,
                  const workload::UidSet& outputs, Copied& out);

}  // namespace logarium::run
