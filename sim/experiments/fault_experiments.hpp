#pragma once
// Fault experiments: `run --explain-faults`. The scenario runs again with the same seed and without
// one of its faults, and the two outcomes are compared.

#include <vector>

#include "sim/experiments/experiments.hpp"

namespace logarium::run {

// Heartbeats and backoffs fall differently in another run, which moves a wait by up to this.
inline constexpr Duration kWaitNoise = seconds(2);

// One run for each fault that was applied and, if the plan has several, one without any; until one
// is stopped. REQUIRES: `outcome` is that of this plan.
[[nodiscard]] std::vector<FaultExperiment> try_without_faults(const scenario::Plan& plan,
                                                              const Outcome& outcome,
                                                              const RunOptions& options,
                                                              const Finisher& finish);

}  // namespace logarium::run
