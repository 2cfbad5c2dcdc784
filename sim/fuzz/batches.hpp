#pragma once
// The record batches of the fuzzer's Produce requests.

#include <cstdint>

#include "engine/base/random.hpp"
#include "engine/protocol/batch.hpp"
#include "sim/fuzz/knowledge.hpp"

namespace logarium::fuzz {

// A valid batch with the producer's next sequence, in any codec.
[[nodiscard]] protocol::Batch usual_batch(const Subject& subject, const Knowledge& known,
                                          std::int64_t now_ms, Random& random);
// No batch, two of them, or the batch with one defect.
[[nodiscard]] protocol::Records odd_records(const protocol::Batch& batch, Random& random);

}  // namespace logarium::fuzz
