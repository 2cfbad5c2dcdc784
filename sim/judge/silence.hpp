#pragma once
// Silence: clients that were to write or read and did not, and why. A run in which nobody wrote, or
// nobody read although there was something to read, shows nothing about the cluster.

#include <vector>

#include "sim/impact/impact.hpp"
#include "sim/outcome/reason.hpp"
#include "sim/run/run.hpp"

namespace logarium::run {

struct Silence {
  // By entry of the scenario's clients, when all that were to write were silent, or all that were
  // to read: "nothing that producer-1 sent to orders was acknowledged: ...".
  std::vector<Reason> of_all;
  // The same when others of their kind were heard.
  std::vector<Reason> of_some;
};

// Producers with acks=0 have written when they sent something. Consumers that begin at the end have
// nothing to read before something new comes. Nobody is silent whom the scenario wants so: by
// `at most` 0 acked or consumed, or by `at least` some that failed. REQUIRES: the run is over.
[[nodiscard]] Silence silence_of(const Run& run, const Impact& impact);
[[nodiscard]] bool wants_no_writes(const scenario::Expect& expect);

}  // namespace logarium::run
