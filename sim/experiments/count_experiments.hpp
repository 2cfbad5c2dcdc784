#pragma once
// The part of `run --explain` that is about records: the scenario runs again with the settings that
// a report names for lost, skipped or failed records, and the same count is taken.
// REQUIRES, for both: `outcome` is that of this model.

#include <optional>
#include <vector>

#include "sim/experiments/rerun.hpp"

namespace logarium::run {

// One run with the remedies of all losses. Empty if none has a remedy, or the run was stopped.
[[nodiscard]] std::optional<CountExperiment> try_remedies(const scenario::Model& model,
                                                          const Outcome& outcome,
                                                          const RunOptions& options,
                                                          const Finisher& finish);
// One run for each of Outcome::record_advice, until one is stopped.
[[nodiscard]] std::vector<CountExperiment> try_record_advice(const scenario::Model& model,
                                                             const Outcome& outcome,
                                                             const RunOptions& options,
                                                             const Finisher& finish);

}  // namespace logarium::run
