#pragma once
// Faults of a simulated run that had no effect, or were incomplete.

#include <vector>

#include "sim/judge/outcome.hpp"
#include "sim/run/run.hpp"

namespace logarium::run {

// Each name once. A fault that waits for one of these is left out.
[[nodiscard]] std::vector<IdleFault> idle_faults_of(const Run& run);
// `fault` is an index into the plan's faults.
[[nodiscard]] bool had_effect(const Run& run, std::size_t fault);
// Its label, else its action.
[[nodiscard]] std::string name_of(const scenario::Fault& fault);

}  // namespace logarium::run
