#pragma once
// Checkers know topics and servers by id only (sim/checkers/names.hpp). A report has their names.

#include "sim/outcome/outcome.hpp"
#include "sim/run/run.hpp"

namespace logarium::run {

// In the texts of violations, explained losses and unavailable partitions.
void name_findings(Outcome& outcome, const Run& run);

}  // namespace logarium::run
