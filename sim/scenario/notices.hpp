#pragma once
// Notices: what a scenario may say and what then means something else than it seems to.

#include <string>
#include <vector>

#include "sim/scenario/model.hpp"

namespace logarium::scenario {

struct Roster;

// One sentence each; `explain`, `validate` and reports print them.
// With the roster of its run, it also compares the nodes that entries of `links` name.
[[nodiscard]] std::vector<std::string> notices(const Model& model, const Roster* roster = nullptr);

}  // namespace logarium::scenario
