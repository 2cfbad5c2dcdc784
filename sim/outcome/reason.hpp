#pragma once
// Reason: why a run is inconclusive or not as expected, in parts. Sweeps group runs by `what` and
// `detail`, and `shrink` keeps `what`.

#include <string>

namespace logarium::run {

struct Reason {
  std::string what;           // "not converged at the deadline"
  std::string detail = {};    // "orders-0 has no leader"
  std::string advice = {};    // what would help, or what else a reader should know
  bool of_limit = false;      // an expectation that is not reached, or cannot be decided
  std::string exceeded = {};  // the name of the "at most" limit or pipeline that is not met
  bool of_possible_loss = false;

  [[nodiscard]] std::string problem() const { return detail.empty() ? what : what + ": " + detail; }
  [[nodiscard]] std::string text() const {
    return advice.empty() ? problem() : problem() + "; " + advice;
  }
};

}  // namespace logarium::run
