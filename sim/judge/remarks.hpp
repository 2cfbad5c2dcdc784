#pragma once
// Remarks: the notes at the end of a report. They do not change the verdict.

#include "sim/judge/evidence.hpp"
#include "sim/judge/outcome.hpp"
#include "sim/run/run.hpp"

namespace logarium::run {

// REQUIRES: the outcome has its records, impact, counts and idle faults.
void add_remarks(Outcome& outcome, const Run& run, const Evidence& evidence);

}  // namespace logarium::run
