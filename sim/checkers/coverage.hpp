#pragma once
// How far a run was judged: for each property how often it was checked and excused, and whether it
// applied and was not judged. Whether a property applies is read from the run, not from its
// checker.

#include <vector>

#include "sim/checkers/checker.hpp"

namespace logarium::checkers {

// Which properties a suite has checkers for (is_of_servers).
enum class Judged : std::uint8_t { kAll, kServers };

// In the order of all_properties(). REQUIRES: the checkers have seen the end of the run.
[[nodiscard]] std::vector<PropertyResult> results_of(const ClusterState& state,
                                                     const world::World& world,
                                                     const Findings& findings, Judged judged);

}  // namespace logarium::checkers
