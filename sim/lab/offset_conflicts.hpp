#pragma once
// Property K3 for real clients: the records that were acknowledged at an offset and those that were
// fetched from it are the same. O(n log n) in the batches; only those that differ are decoded.

#include "sim/impact/evidence.hpp"
#include "sim/lab/ledger.hpp"

namespace logarium::lab {

void add_offset_conflicts(const run::Run& run, const Ledger& ledger, run::Evidence& evidence);

}  // namespace logarium::lab
