#pragma once
// attempt: one run that ends as soon as it is known how it fails. A sweep runs each seed to its
// end; who tries hundreds of variants of one failure has no time for that.

#include <cstdint>
#include <functional>
#include <string>

#include "sim/explore/seed_result.hpp"
#include "sim/run/run.hpp"

namespace logarium::explore {

// kViolation: only violated properties count, and the run ends with the one that counts.
// kAny: what is wrong at the end counts, too: lost records, no rest, too little of something.
enum class FailureKind : std::uint8_t { kViolation, kAny };

struct AttemptLimits {
  FailureKind kind = FailureKind::kViolation;
  // The property that has to be violated, by its id: the run goes on when it is another one. Empty:
  // the first violation counts.
  std::string wanted;
  std::uint64_t events_max = ~std::uint64_t{0};
  // Asked now and then; when it says so, the run is given up.
  std::function<bool()> given_up;
};

// `signature` is empty when the run did not fail or was given up; `events` and `simulated_ns` tell
// when it ended. Counts are not taken.
[[nodiscard]] SeedResult attempt(const scenario::Model& model, std::uint64_t seed,
                                 const AttemptLimits& limits);
// The same for a run that the caller has made and goes on to look into.
[[nodiscard]] SeedResult attempt(run::Run& run, const AttemptLimits& limits);

}  // namespace logarium::explore
