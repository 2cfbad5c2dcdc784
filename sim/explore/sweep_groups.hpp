#pragma once
// Groups: the seeds of a sweep that went wrong, those with the same signature (signature.hpp)
// together.

#include <cstdint>
#include <string>
#include <vector>

#include "sim/explore/sweep.hpp"

namespace logarium::explore {

struct SweepGroup {
  std::string signature;
  bool failed = false;               // else inconclusive
  std::string property;              // the id of the violated one; empty without any
  std::vector<std::uint64_t> seeds;  // ascending
  // The seed whose run has the fewest events, and why that is not as it should be.
  std::uint64_t cheapest = 0, events = 0;
  std::string reason, loss_behind;
  bool differ = false;    // its seeds have other reasons too, such as other figures
  std::int64_t lost = 0;  // acknowledged records, of all its seeds together
  std::uint64_t losing_seeds = 0;
};

// Failures before inconclusive ones, and of these the group with most seeds first. REQUIRES: the
// result is sorted.
[[nodiscard]] std::vector<SweepGroup> groups_of(const SweepResult& result);

// The groups to show where there is room for `most`: the greatest of each property come before
// further ones of the same. In the order of groups_of().
[[nodiscard]] std::vector<SweepGroup> varied(const std::vector<SweepGroup>& groups,
                                             std::size_t most);

}  // namespace logarium::explore
