#pragma once
// The operator's figures: replication lag, recovery point (RPO), recovery time (RTO), and what
// groups read twice or never. They come from the ledgers alone.

#include <vector>

#include "sim/outcome/sites_outcome.hpp"
#include "sim/sites/ledger_copies.hpp"
#include "sim/sites/sites_run.hpp"

namespace logarium::sites {

// Returns the longest_wait() of all mirrors.
// REQUIRES: `copies` are those of the run's mirrors, in order.
[[nodiscard]] Duration measure_recovery(const SitesRun& run,
                                        const std::vector<LedgerCopies>& copies,
                                        run::SitesOutcome& out);

}  // namespace logarium::sites
