#pragma once
// Experiments: `run --explain`. Each setting that a report names as the cause of a wait is changed,
// the scenario runs again with the same seed, and the same wait is measured.

#include <cstdint>
#include <vector>

#include "sim/judge/outcome.hpp"
#include "sim/run/run.hpp"

namespace logarium::run {

// One or two runs for each setting. REQUIRES: `outcome` is that of this model and seed.
[[nodiscard]] std::vector<Experiment> try_advice(const scenario::Model& model,
                                                 const Outcome& outcome, const RunOptions& options);

}  // namespace logarium::run
