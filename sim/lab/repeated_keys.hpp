#pragma once
// The judge compares the totals of each key of a real pipeline. If input keys repeat, a repeated
// output can hide a missing one.

#include "sim/lab/ledger.hpp"
#include "sim/outcome/outputs.hpp"

namespace logarium::lab {

// Adds a doubt if the totals pass, there is a sign of a repeated output, and the values do not
// match the outputs with their inputs.
void add_repeated_keys(const run::Run& run, const Ledger& ledger, const scenario::Outputs& expected,
                       run::Evidence& evidence);

}  // namespace logarium::lab
