#pragma once
// Which partition a record goes to: explicit, else by the key's murmur2 hash over all partitions
// of the topic, else sticky (KIP-480, KIP-794) or in turn.

#include <cstdint>
#include <optional>
#include <span>

#include "engine/base/bytes.hpp"
#include "engine/base/random.hpp"
#include "engine/client/metadata.hpp"

namespace logarium::client {

// Kafka's 32-bit murmur2 with its seed; murmur2("foobar") = -790332482.
[[nodiscard]] std::int32_t murmur2(ByteView bytes);
// REQUIRES: partitions > 0.
[[nodiscard]] PartitionIndex partition_of_key(ByteView key, std::int32_t partitions);

// The choice for records without a key, per topic.
class KeylessPartitioner {
 public:
  enum class Kind : std::uint8_t { kSticky, kRoundRobin };

  KeylessPartitioner() = default;
  explicit KeylessPartitioner(Kind kind) : kind_(kind) {}

  [[nodiscard]] Kind kind() const { return kind_; }

  // Per partition the batches that wait to be sent; empty for one that is to be avoided.
  using Loads = std::span<const std::optional<std::uint32_t>>;

  // Whether the next pick() looks at its loads.
  [[nodiscard]] bool will_draw(const TopicInfo& topic) const;
  // The partition of the next record. Prefers partitions with a leader. With loads, a new sticky
  // partition has the weight: longest queue + 1 - its own queue.
  // REQUIRES: the topic has partitions; there are no loads, or one for each.
  [[nodiscard]] PartitionIndex pick(Random& random, const TopicInfo& topic, Loads loads = {});
  // `bytes` went to the sticky partition. A switch is due after switch_bytes when the batch is
  // complete, and at twice of that in any case.
  enum class BatchState : std::uint8_t { kFilling, kComplete };
  void appended(std::int64_t bytes, std::int64_t switch_bytes, BatchState state);
  // The sticky partition, if a switch waits only for its batch.
  [[nodiscard]] std::optional<PartitionIndex> overdue(std::int64_t switch_bytes) const {
    return produced_bytes_ >= switch_bytes ? sticky_ : std::nullopt;
  }
  void describe(StateVisitor& v) const;

 private:
  [[nodiscard]] static PartitionIndex draw(Random& random, const TopicInfo& topic);
  // Empty when all partitions are to be avoided.
  [[nodiscard]] static std::optional<PartitionIndex> draw_by_load(Random& random, Loads loads);

  Kind kind_ = Kind::kSticky;
  std::optional<PartitionIndex> sticky_;
  std::int64_t produced_bytes_ = 0;
  std::int32_t next_ = -1;  // round-robin; -1 before the random start
};

}  // namespace logarium::client
