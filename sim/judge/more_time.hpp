#pragma once
// Why a run has not converged, and whether more time would have helped.

#include "sim/outcome/reason.hpp"
#include "sim/run/run.hpp"

namespace logarium::run {

// Where the scenario sets a deadline, a copy of the run goes on to see when it would converge. That
// takes up to as long as the run did. REQUIRES: the run is over, and has not converged.
[[nodiscard]] Reason why_not_converged(const Run& run);

}  // namespace logarium::run
