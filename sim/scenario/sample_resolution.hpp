#pragma once
// How finely a sampled run measures waits. A wait shows only from its first simulated record on.

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "sim/scenario/model.hpp"

namespace logarium::scenario {

// The share of a producer's records that each partition gets.
[[nodiscard]] std::vector<double> partition_shares(const Client& producer, std::int64_t partitions);
// The greatest of those shares, relative to their average.
[[nodiscard]] double skew_of(const Client& producer, std::int64_t partitions);

// The mean time between two simulated records of the partition that gets the fewest.
struct Resolution {
  Duration spacing;
  std::string topic;

  // Records go to partitions at random, so one gap in 20 is longer than this.
  [[nodiscard]] Duration long_gap() const { return spacing * 3; }
};
// Of the topic with the longest spacing, or of the named one; with an index, of that partition.
[[nodiscard]] Resolution resolution_of(const Model& model, const std::string& topic = {},
                                       std::optional<std::int32_t> partition = {});
// The longest mean time between two simulated records of one producer; an empty topic: of any.
[[nodiscard]] Duration producer_spacing(const Model& model, const std::string& topic);
// Why the sample cannot show that two waits in the topic differ by so much; empty when it can.
[[nodiscard]] std::string too_coarse_for(const Model& model, const std::string& topic,
                                         Duration difference,
                                         std::optional<std::int32_t> partition = {});
// What the reader of a sampled run's report must know; empty for an exact run.
[[nodiscard]] std::string sample_notice(const Model& model);

}  // namespace logarium::scenario
