#pragma once
// What became of the inputs of a group of copiers.

#include <vector>

#include "sim/outcome/outcome.hpp"
#include "sim/run/run.hpp"

namespace logarium::run {

// Adds the lost, doubled and pending inputs to `out`, which names the group and its output topic.
void count_inputs(const Run& run, const std::vector<NodeIndex>& copiers, Copied& out);

}  // namespace logarium::run
