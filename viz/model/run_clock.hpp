#pragma once
// Run clock: the one place where an instant becomes text. People read times that count from the
// moment the cluster was ready, as scenarios and reports do, so start-up has negative times. Every
// Instant in the viewer stays on the run file's clock.

#include <optional>
#include <string>

#include "engine/base/time.hpp"

namespace logarium::viz {

class RunClock {
 public:
  // The run file's own clock: for a run that never became ready, a live recording and an attached
  // cluster.
  RunClock() = default;
  explicit RunClock(std::optional<Instant> ready) : ready_(ready) {}

  [[nodiscard]] std::optional<Instant> ready() const { return ready_; }
  // The instant that is shown as 0.
  [[nodiscard]] Instant zero() const { return ready_.value_or(Instant{}); }

  // "12.480": seconds, rounded to so many decimals. REQUIRES: `decimals` is from 0 to 9.
  [[nodiscard]] std::string text(Instant time, int decimals = 3) const;
  // "12.480000 s".
  [[nodiscard]] std::string exact(Instant time) const { return text(time, 6) + " s"; }

 private:
  std::optional<Instant> ready_;
};

// To the nearest multiple of `step`; a half goes away from zero.
[[nodiscard]] Duration round_to(Duration duration, Duration step);

}  // namespace logarium::viz
