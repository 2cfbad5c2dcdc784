#pragma once
// The periods in which a client's commits waited, at the end of a run.

#include <vector>

#include "sim/history/history.hpp"
#include "sim/run/run.hpp"

namespace logarium::run {

// Offsets still wait if the run ends between a simulated consumer's failed commit and its next one,
// or if the consumer has stopped after a fatal error and nobody in its group has committed since.
[[nodiscard]] std::vector<history::Period> commit_periods(const Run& run,
                                                          const history::Committer& who,
                                                          const history::Waiter& waiter);

}  // namespace logarium::run
