#pragma once
// Latencies: a histogram with logarithmic bins that are 3 % wide. Each bin keeps its least and
// greatest value.

#include <cstddef>
#include <cstdint>
#include <vector>

#include "engine/base/time.hpp"

namespace logarium::history {

class Latencies {
 public:
  void add(Duration took, std::uint32_t times = 1);
  void add(const Latencies& other);
  // What was added after `earlier`; its longest is exact only within 3 %. REQUIRES: this has all
  // that `earlier` has.
  [[nodiscard]] Latencies since(const Latencies& earlier) const;
  [[nodiscard]] std::uint64_t count() const { return count_; }
  // That many of a hundred took no longer, up to 3 % too much; 0 without any. REQUIRES: 0 to 100.
  [[nodiscard]] Duration percentile(int percent) const;
  // The exact percentile is not below this.
  [[nodiscard]] Duration percentile_at_least(int percent) const;
  [[nodiscard]] Duration longest() const { return longest_; }

 private:
  struct Bin {
    std::uint32_t count = 0;
    std::uint16_t least = UINT16_MAX, most = 0;  // the leading bits of the place within the bin
  };
  [[nodiscard]] std::size_t bin_at(int percent) const;

  std::vector<Bin> bins_;  // by logarithms; as many as were needed
  std::uint64_t count_ = 0;
  Duration longest_;
};

}  // namespace logarium::history
