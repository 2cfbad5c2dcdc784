#include "viz/model/run_clock.hpp"

#include "engine/base/ensure.hpp"
#include "engine/base/time_text.hpp"

namespace logarium::viz {

Duration round_to(Duration duration, Duration step) {
  ENSURE(step.ns > 0);
  const std::int64_t rest = duration.ns % step.ns;
  const std::int64_t away = rest * 2 >= step.ns ? step.ns : rest * 2 <= -step.ns ? -step.ns : 0;
  return Duration{duration.ns - rest + away};
}

std::string RunClock::text(Instant time, int decimals) const {
  ENSURE(decimals >= 0 && decimals <= 9);
  Duration step = seconds(1);
  for (int i = 0; i < decimals; ++i) step.ns /= 10;
  // Rounded first, so that an instant just before ready is not "-0.000".
  const Duration shown = round_to(time - printed_zero(), step);
  return decimals == 0 ? std::to_string(shown.ns / step.ns) : in_seconds(shown, decimals);
}

}  // namespace logarium::viz
