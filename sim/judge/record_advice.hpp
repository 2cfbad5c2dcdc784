#pragma once
// The settings behind records that were skipped, delivered twice, failed or aborted, and behind
// missed deletions. Those behind lost records are in sim/outcome/loss_remedies.hpp.

#include "sim/impact/evidence.hpp"
#include "sim/outcome/outcome.hpp"
#include "sim/run/run.hpp"

namespace logarium::run {

// Adds the notes that name them, and `record_advice`. REQUIRES: the outcome has its counts.
void add_record_advice(Outcome& outcome, const Run& run, const Evidence& evidence);

}  // namespace logarium::run
