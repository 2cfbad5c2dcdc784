#pragma once
// The timeline of a report: the faults as they fired, and what the cluster did about them.

#include <vector>

#include "sim/outcome/outcome.hpp"
#include "sim/run/run.hpp"

namespace logarium::run {

// "crash leader(orders-0): broker-3"
[[nodiscard]] std::string fault_text(const scenario::Realised& fired, const Run& run);

// In order. REQUIRES: the outcome has the names of topics.
[[nodiscard]] std::vector<Happening> timeline_of(const Run& run, const Outcome& outcome);

}  // namespace logarium::run
