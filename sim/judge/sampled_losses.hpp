#pragma once
// The losses that a sampled run may miss. They take the last records of a log, of which a sample
// may have none.

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "sim/outcome/outcome.hpp"
#include "sim/run/run.hpp"

namespace logarium::run {

// At most one for each topic. Empty for an exact run.
[[nodiscard]] std::vector<PossibleLoss> possible_losses(const Run& run);

// Why the exact run may be on the other side of an upper limit on ISR or leader changes.
[[nodiscard]] std::optional<Reason> isr_doubt(const Outcome& outcome, const Run& run,
                                              const std::string& name, std::int64_t limit);

}  // namespace logarium::run
