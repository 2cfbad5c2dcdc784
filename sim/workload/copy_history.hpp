#pragma once
// CopyHistory: which input each output of a copier was made from. It grows with the run; copies
// share what is full.

#include <cstdint>
#include <string>

#include "engine/base/chunked.hpp"
#include "sim/workload/history.hpp"

namespace logarium::workload {

enum class Guarantee : std::uint8_t {
  kAtMostOnce,   // offsets are committed before the outputs are sent
  kAtLeastOnce,  // after the outputs are acknowledged
  kExactlyOnce,  // in one transaction with the outputs
};

struct CopyHistory {
  Guarantee guarantee = Guarantee::kExactlyOnce;
  std::string group;
  std::string from, to;             // topics
  ChunkedVector<Uid, 1024> inputs;  // by the counter of the output's uid

  // REQUIRES: this copier sent `output`.
  [[nodiscard]] Uid input_of(Uid output) const { return inputs[counter_of(output)]; }
};

}  // namespace logarium::workload
