#pragma once
// Remarks: the notes at the end of a report. They do not change the verdict.

#include <string>

#include "sim/impact/evidence.hpp"
#include "sim/outcome/outcome.hpp"
#include "sim/run/run.hpp"

namespace logarium::run {

// REQUIRES: the outcome has its records, impact, counts and idle faults.
void add_remarks(Outcome& outcome, const Run& run, const Evidence& evidence);
// "15 records failed: REQUEST_TIMED_OUT 15", with what is known of the causes; empty if none did.
[[nodiscard]] std::string failed_sends(const Outcome& outcome);

}  // namespace logarium::run
