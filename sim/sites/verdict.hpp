#pragma once
// The verdict of a run with several sites: those of the sites, the mirrors' properties, and the
// limits across the sites.

#include <string>

#include "sim/impact/evidence.hpp"
#include "sim/outcome/sites_outcome.hpp"
#include "sim/sites/copies.hpp"
#include "sim/sites/sites_run.hpp"

namespace logarium::sites {

// REQUIRES: the run is over.
[[nodiscard]] run::Outcome judge(const SitesRun& run, const run::Evidence& evidence = {});

// The work that was left at the end of a run.
struct Unfinished {
  std::string unrest;    // what has not converged; empty: nothing
  Duration mirror_wait;  // the longest_wait() of all mirrors
};

// The steps of judge(), in order, which a lab takes too. Reasons that the caller adds before the
// last step make the run inconclusive.
[[nodiscard]] run::Outcome begin_outcome(const scenario::SitesPlan& plan);
void add_mirror(const std::string& name, const Copies& copies, run::Outcome& out);
void finish_outcome(const scenario::SitesExpect& expect, run::SitesOutcome across,
                    const Unfinished& left, run::Outcome& out);
// For comparisons: the lost and failed records of all sites, and the longest waits of any.
// "not recovered" is the number of clients whose RTO is only a lower bound.
[[nodiscard]] std::map<std::string, std::int64_t> client_impact(const run::SitesOutcome& across);

}  // namespace logarium::sites
