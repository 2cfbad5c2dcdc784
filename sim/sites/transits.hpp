#pragma once
// Transits: when each record was acknowledged at the source and committed at the target. The lag,
// the delays and the recovery point (RPO) of a mirror follow from them.

#include <vector>

#include "sim/outcome/sites_outcome.hpp"
#include "sim/sites/copies.hpp"

namespace logarium::sites {

struct Transit {
  Duration acked;
  Duration arrived;   // kForever: never
  bool lost = false;  // at the source, so it is none of the originals that Copies counts
};

struct Outage {
  Duration from, to;
};

// Without its name and topics. `end`: of the run.
[[nodiscard]] run::SitesOutcome::Mirror figures_of(const Copies& copies,
                                                   const std::vector<Transit>& transits,
                                                   Duration end);
// The age at `end` of the oldest record that has not arrived; 0 if all have.
[[nodiscard]] Duration longest_wait(const std::vector<Transit>& transits, Duration end);
// Sets `records` to those that were acknowledged and had not arrived at `point.at`, and `span` to
// the age of the oldest one when the source went down, or else at `point.at`.
void count_missing(const std::vector<Transit>& transits, const std::vector<Outage>& of_source,
                   run::SitesOutcome::RecoveryPoint& point);

}  // namespace logarium::sites
