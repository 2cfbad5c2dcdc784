#pragma once
// Times as seconds for the columns of a report, where one stands below the other. A time in a
// sentence is to_string(Duration) (time.hpp).

#include <string>

#include "engine/base/time.hpp"

namespace logarium {

// "12.480": rounded to so many decimals. REQUIRES: `decimals` is from 1 to 9.
[[nodiscard]] std::string in_seconds(Duration d, int decimals = 3);
// Since the clock's start.
[[nodiscard]] inline std::string in_seconds(Instant t, int decimals = 3) {
  return in_seconds(Duration{t.ns}, decimals);
}

}  // namespace logarium
