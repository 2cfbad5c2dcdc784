#pragma once
// The losses that a sampled run may miss. They take the last records of a log, of which a sample
// may have none.

#include <vector>

#include "sim/outcome/outcome.hpp"
#include "sim/run/run.hpp"

namespace logarium::run {

// At most one for each topic. Empty for an exact run.
[[nodiscard]] std::vector<PossibleLoss> possible_losses(const Run& run);

}  // namespace logarium::run
