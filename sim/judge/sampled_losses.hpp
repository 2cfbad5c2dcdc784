#pragma once
// The losses that a sampled run may miss. They take the last records of a log, of which a sample
// may have none.

#include <string>
#include <vector>

#include "sim/judge/reason.hpp"
#include "sim/run/run.hpp"

namespace logarium::run {

struct PossibleLoss {
  std::string topic;
  Reason reason;
  bool acks_one = false;  // only records that no follower had may be lost
};

// At most one for each topic. Empty for an exact run.
[[nodiscard]] std::vector<PossibleLoss> possible_losses(const Run& run);

}  // namespace logarium::run
