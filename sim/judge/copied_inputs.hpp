#pragma once
// What became of the inputs of a group of copiers.

#include <map>
#include <vector>

#include "sim/judge/outcome.hpp"
#include "sim/run/run.hpp"
#include "sim/workload/uid_set.hpp"

namespace logarium::run {

// By input: its outputs in a topic to which several groups copy.
using OutputCounts = std::map<workload::Uid, std::int32_t>;

// Adds the lost, doubled and pending inputs to `out`, which names the group. `outputs` are the
// records that auditing consumers have read.
void count_inputs(const Run& run, const std::vector<NodeIndex>& copiers,
                  const workload::UidSet& outputs, OutputCounts* shared, Copied& out);

}  // namespace logarium::run
