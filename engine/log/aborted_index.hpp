#pragma once
// AbortedIndex: the transactions whose abort markers stand in one segment, in the order of those
// markers. Its file is Kafka's .txnindex, with entries of 34 bytes.

#include <cstdint>
#include <vector>

#include "engine/base/bytes.hpp"
#include "engine/base/chunked.hpp"
#include "engine/base/ids.hpp"

namespace logarium {
class StateVisitor;
}

namespace logarium::log {

struct AbortedTransaction {
  ProducerId producer;
  Offset first, marker;
  Offset last_stable;  // no transaction that ends later began below it

  constexpr bool operator==(const AbortedTransaction&) const = default;
  void describe(StateVisitor& v) const;
};

class AbortedIndex {
 public:
  // REQUIRES: its marker is above all others.
  void add(const AbortedTransaction& aborted) { entries_.push_back(aborted); }
  // Forgets those whose marker is at or above `end`.
  void truncate(Offset end) { entries_.truncate(below(end)); }
  // Adds those that overlap [from, to) to `found`. True when no later segment can have any.
  bool collect(Offset from, Offset to, std::vector<AbortedTransaction>& found) const;
  [[nodiscard]] bool empty() const { return entries_.empty(); }

  [[nodiscard]] Bytes encode() const;
  // False, with no entries, when the bytes are no possible index of a segment that begins at
  // `base`.
  bool decode(ByteView bytes, Offset base);
  void describe(StateVisitor& v) const;

 private:
  // How many markers are below `offset`. O(log n).
  [[nodiscard]] std::size_t below(Offset offset) const;

  ChunkedVector<AbortedTransaction> entries_;
};

}  // namespace logarium::log
