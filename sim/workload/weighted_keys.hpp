#pragma once
// WeightedKeys: keys that Kafka's partitioner spreads over the partitions in given shares.

#include <cstdint>
#include <vector>

#include "engine/base/bytes.hpp"
#include "engine/base/random.hpp"

namespace logarium::workload {

[[nodiscard]] Bytes key_of(std::uint64_t number);

class WeightedKeys {
 public:
  // One weight for each partition. REQUIRES: none is negative, and one is positive.
  explicit WeightedKeys(const std::vector<std::int64_t>& weights);

  // A number for key_of().
  [[nodiscard]] std::uint64_t draw(Random& random) const;
  // Proportional to the records that each partition gets if a topic has so many.
  [[nodiscard]] std::vector<std::int64_t> weights_in(std::int32_t partitions) const;

 private:
  static constexpr std::size_t kKeysPerPartition = 32;

  std::vector<std::int64_t> sums_;      // of the weights up to each partition
  std::vector<std::uint32_t> numbers_;  // those of partition 0, then those of partition 1, ...
};

}  // namespace logarium::workload
