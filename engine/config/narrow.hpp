#pragma once

#include <algorithm>
#include <cstdint>
#include <limits>

namespace logarium {

// A config for a field of a request. Scenarios accept values above Kafka's greatest int.
[[nodiscard]] constexpr std::int32_t capped_int32(std::int64_t config) {
  return static_cast<std::int32_t>(
      std::min<std::int64_t>(config, std::numeric_limits<std::int32_t>::max()));
}

}  // namespace logarium
