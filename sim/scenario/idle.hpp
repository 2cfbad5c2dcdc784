#pragma once
// Why a fault had no effect, or only a part of it.

#include <cstdint>

namespace logarium::scenario {

enum class Idle : std::uint8_t {
  kNeverFired,
  kNoTarget,
  kHitNothing,
  kRefused,
  kNotNeeded,
  kLeadsAlready,
  kNoFollower,
  kUnaffected,
  kNoDenial,
  kNoHandshake,
  kIsRemoved,
  kNoDelay,
  kNoLogin,
  kOverBudget,
  kNotRunning,
  kEndedAtOnce,
  kUnconfirmed,
  kTooLate,
  kNoThrottling,
  kFixedInput,
  kTooFrequent,
  kNeverEnded,
  kNothingToEnd,
};

}  // namespace logarium::scenario
