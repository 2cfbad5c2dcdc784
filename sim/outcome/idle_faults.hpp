#pragma once
// The faults of a run that were applied, had no effect, or were incomplete.

#include <map>
#include <set>
#include <vector>

#include "sim/outcome/outcome.hpp"
#include "sim/run/run.hpp"

namespace logarium::run {

// By their place in the scenario.
[[nodiscard]] std::map<std::size_t, AppliedFault> applied_faults_of(const Run& run);
// Each name once. A fault that waits for one of these is left out.
[[nodiscard]] std::vector<IdleFault> idle_faults_of(const Run& run);
// `fault` is an index into the plan's faults.
[[nodiscard]] bool had_effect(const Run& run, std::size_t fault);
// Whether it set a quota or a replication throttle that nothing reached.
[[nodiscard]] bool throttled_nothing(const Run& run, std::size_t fault);
// A fault that fired several times may have had several reasons. REQUIRES: it had no effect.
[[nodiscard]] std::set<scenario::Idle> why_idle(const Run& run, std::size_t fault);
// Adds what a fault that had an effect has left undone.
void add_incomplete(const Run& run, std::size_t fault, std::vector<IdleFault>& out);
// Its label, else its action.
[[nodiscard]] std::string name_of(const scenario::Fault& fault);

}  // namespace logarium::run
