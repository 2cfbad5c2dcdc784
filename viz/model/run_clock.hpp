#pragma once
// Run clock: the one place where an instant becomes text. People read times that count from the
// moment the cluster was ready, as scenarios and reports do, so start-up has negative times. Every
// Instant in the viewer stays on the run file's clock.

#include <cstdint>
#include <optional>
#include <string>

#include "engine/base/time.hpp"

namespace logarium::viz {

class RunClock {
 public:
  // The run file's own clock: for a run that never became ready, a live recording and an attached
  // cluster.
  RunClock() = default;
  // `--dump` is read by scripts, and prints times as `--at` takes them.
  enum class Prints : std::uint8_t { kSinceReady, kFileTimes };
  explicit RunClock(std::optional<Instant> ready, Prints prints = Prints::kSinceReady)
      : ready_(ready), prints_(prints) {}

  [[nodiscard]] std::optional<Instant> ready() const { return ready_; }
  [[nodiscard]] Prints prints() const { return prints_; }
  // The instant from which a time with a sign counts, and the one that is printed as 0.
  [[nodiscard]] Instant zero() const { return ready_.value_or(Instant{}); }
  [[nodiscard]] Instant printed_zero() const {
    return prints_ == Prints::kFileTimes ? Instant{} : zero();
  }

  // "12.480": seconds, rounded to so many decimals. REQUIRES: `decimals` is from 0 to 9.
  [[nodiscard]] std::string text(Instant time, int decimals = 3) const;
  // "12.480000 s".
  [[nodiscard]] std::string exact(Instant time) const { return text(time, 6) + " s"; }

 private:
  std::optional<Instant> ready_;
  Prints prints_ = Prints::kSinceReady;
};

// To the nearest multiple of `step`; a half goes away from zero.
[[nodiscard]] Duration round_to(Duration duration, Duration step);

}  // namespace logarium::viz
