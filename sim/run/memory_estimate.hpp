#pragma once
// A lower bound of the memory that a run needs. It counts only what is sure to be there at once, so
// a scenario with retention, compression or many faults may need much more than it says.

#include <cstdint>
#include <string>

#include "sim/scenario/plan.hpp"

namespace logarium::run {

struct MemoryEstimate {
  std::int64_t bytes = 0;
  std::string reduce;  // the keys that decide its largest part
};
[[nodiscard]] MemoryEstimate estimate_memory(const scenario::Plan& plan);

}  // namespace logarium::run
