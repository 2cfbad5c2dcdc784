#pragma once
// The timeline of a report: the faults as they fired, and what the cluster did about them.

#include <vector>

#include "sim/judge/outcome.hpp"
#include "sim/run/run.hpp"

namespace logarium::run {

// In order. REQUIRES: the outcome has the names of topics.
[[nodiscard]] std::vector<Happening> timeline_of(const Run& run, const Outcome& outcome);

}  // namespace logarium::run
