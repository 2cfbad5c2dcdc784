#pragma once
// The timers of the transaction coordinator, as they stand in Cookie::what.

#include <cstdint>

#include "engine/base/cookie.hpp"
#include "engine/base/ids.hpp"

namespace logarium::txn {

enum class Timer : std::uint8_t {
  kAbortOverdue,
  kExpireIds,
  kRetryMarkers,
  kWriteTimeout,     // of a partition's oldest request
  kRetryCompletion,  // a partition has refused the last record of a transaction
  kAbortTimedOut,    // of a partition: what timed out while a record was on its way
};

[[nodiscard]] constexpr Cookie timer_cookie(Timer timer, PartitionIndex partition = {}) {
  return {Machine::kTransaction, static_cast<std::uint8_t>(timer),
          static_cast<std::uint32_t>(partition.value()), 0};
}

}  // namespace logarium::txn
