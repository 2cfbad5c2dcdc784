#pragma once
// The size that a producer expects a batch to have after compression. It decides how many records
// fit batch.size, and so buffer.memory (Kafka: CompressionRatioEstimator).

#include <algorithm>
#include <cstdint>

#include "engine/protocol/batch.hpp"

namespace logarium::client {

class CompressionEstimate {
 public:
  // The default is for a producer without a codec: batches keep their size.
  CompressionEstimate() = default;
  explicit CompressionEstimate(protocol::Codec codec)
      : compresses_(codec != protocol::Codec::kNone) {}

  // Both sizes include the batch header.
  [[nodiscard]] std::int64_t of(std::int64_t plain_bytes) const {
    if (!compresses_) return plain_bytes;
    return kHeader + (plain_bytes - kHeader) * ratio_ * kMarginPercent / (kWhole * 100);
  }
  // Learns from a batch that stands for `weight` batches: slowly if it is smaller than expected,
  // else at once.
  void observe(std::int64_t plain_bytes, std::int64_t compressed_bytes, std::int64_t weight) {
    const std::int64_t seen =
        std::max((compressed_bytes - kHeader) * kWhole / (plain_bytes - kHeader), kLeast);
    ratio_ = std::max(seen > ratio_ ? ratio_ + kStepUp : ratio_ - kStepDown * weight, seen);
  }
  // A broker has refused a batch as too large.
  void reset() { ratio_ = std::max(ratio_, kWhole); }
  [[nodiscard]] std::int64_t ratio() const { return ratio_; }

 private:
  static constexpr auto kHeader = static_cast<std::int64_t>(protocol::kBatchHeaderBytes);
  static constexpr std::int64_t kWhole = 10'000, kStepUp = 500, kStepDown = 50;
  static constexpr std::int64_t kMarginPercent = 105;
  // Open batches hold their records uncompressed, so this bounds the memory that they take.
  static constexpr std::int64_t kLeast = 500;

  std::int64_t ratio_ = kWhole;
  bool compresses_ = false;
};

}  // namespace logarium::client
