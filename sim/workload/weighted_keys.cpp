#include "sim/workload/weighted_keys.hpp"

#include <algorithm>
#include <numeric>
#include <string>

#include "engine/client/partitioner.hpp"

namespace logarium::workload {
namespace {

std::size_t partition_of_number(std::uint32_t number, std::size_t partitions) {
  return static_cast<std::size_t>(
      client::partition_of_key(key_of(number).view(), static_cast<std::int32_t>(partitions))
          .value());
}

}  // namespace

Bytes key_of(std::uint64_t number) { return Bytes::copy_of("key-" + std::to_string(number)); }

WeightedKeys::WeightedKeys(const std::vector<std::int64_t>& weights)
    : sums_(weights.size()), numbers_(weights.size() * kKeysPerPartition) {
  std::partial_sum(weights.begin(), weights.end(), sums_.begin());
  std::vector<std::size_t> found(weights.size());
  std::size_t missing = numbers_.size();
  for (std::uint32_t number = 0; missing > 0; ++number) {
    const std::size_t partition = partition_of_number(number, weights.size());
    if (found[partition] == kKeysPerPartition) continue;
    numbers_[partition * kKeysPerPartition + found[partition]++] = number;
    --missing;
  }
}

std::uint64_t WeightedKeys::draw(Random& random) const {
  const auto at = static_cast<std::int64_t>(random.below(static_cast<std::uint64_t>(sums_.back())));
  const auto partition =
      static_cast<std::size_t>(std::ranges::upper_bound(sums_, at) - sums_.begin());
  return numbers_[partition * kKeysPerPartition + random.below(kKeysPerPartition)];
}

std::vector<std::int64_t> WeightedKeys::weights_in(std::int32_t partitions) const {
  std::vector<std::int64_t> out(static_cast<std::size_t>(partitions));
  for (std::size_t i = 0; i < numbers_.size(); ++i) {
    const std::size_t own = i / kKeysPerPartition;
    out[partition_of_number(numbers_[i], out.size())] +=
        sums_[own] - (own == 0 ? 0 : sums_[own - 1]);
  }
  return out;
}

}  // namespace logarium::workload
