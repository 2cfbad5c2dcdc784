#pragma once
// Exponential backoff as in Kafka's clients (KIP-580): the pause doubles from `first`, varies by
// 20 %, and never exceeds `most`. If `most` is not above `first`, every pause is exactly `most`.

#include <algorithm>
#include <cstdint>

#include "engine/base/random.hpp"
#include "engine/base/time.hpp"

namespace logarium::rpc {

struct Backoff {
  Duration first = milliseconds(100);
  Duration most = milliseconds(1000);

  // The pause after `failures` failures in a row, from 1.
  [[nodiscard]] Duration pause(Random& random, std::int32_t failures) const {
    if (most <= first) return most;
    if (first == Duration{}) return first;
    Duration grown = first;
    for (std::int32_t i = 1; i < failures && grown < most; ++i) grown = grown * 2;
    grown = std::min(grown, most);
    return std::min(random.between(grown - grown / 5, grown + grown / 5), most);
  }
};

}  // namespace logarium::rpc
