#pragma once
// SentBatches: the batches that producers sent to one partition, numbered in the order of their
// first sending or split. A batch is known by its content, too. The newest ones are searched; old
// ones are packed, and get an index only if somebody asks for a content that is not among the
// newest.

#include <cstdint>
#include <map>

#include "engine/base/flat_map.hpp"
#include "engine/base/ids.hpp"
#include "engine/base/ring.hpp"
#include "sim/archive/packed.hpp"
#include "sim/world/types.hpp"

namespace logarium::checkers {

using world::NodeIndex;

// How many batches were sent to the partition before this one.
using ContentNumber = std::uint32_t;
inline constexpr ContentNumber kNoContent = ~ContentNumber{0};

struct SentBatch {
  std::uint64_t content = 0;
  NodeIndex producer;
  Incarnation life{};   // of its process; each has a producer id of its own
  Sequence sequence{};  // of the last sending: a new producer epoch numbers anew
  // Of the first sending among all of the producer's, from 1. It stays when the batch goes to the
  // next topic of the same name: the producer keeps its order there.
  std::uint64_t order = 0;
  std::uint64_t event = 0;   // of the first sending to this partition
  std::uint64_t acked = 0;   // event; 0: not
  std::uint64_t failed = 0;  // the same; its producer sends it no more
  // Where and in which epoch a leader wrote it last; none before it did.
  Offset base{-1};
  LeaderEpoch written_in{-1};
  Sequence written_as{};
  bool idempotent = false;
  bool written_again = false;  // leaders wrote it more than once
  // How many records its producer had acknowledged before; says which are its own.
  std::uint32_t acked_before = 0;
  // Its greatest timestamp when a leader first wrote it, from which its producer id expires; 0:
  // none. An open transaction keeps its producer id, and its marker renews it.
  std::int64_t idle_from_ms = 0;
  // Whether it was on its way at that event: neither order nor uniqueness is promised of it when
  // the leader's memory of the producer was lost then.
  [[nodiscard]] bool in_flight(std::uint64_t at) const {
    return event < at && (acked == 0 || at < acked);
  }
  [[nodiscard]] bool ended() const { return acked != 0 || failed != 0; }
  static auto columns(auto& self) {
    auto& [a, b, c, d, e, f, g, h, i, j, k, l, m, n, o] = self;
    return std::tie(a, b, c, d, e, f, g, h, i, j, k, l, m, n, o);
  }
};

class SentBatches {
 public:
  // REQUIRES: its content is new here.
  void add(const SentBatch& batch);
  // kNoContent when there is none.
  [[nodiscard]] ContentNumber number_of(std::uint64_t content) const;
  // The same among the newest alone.
  [[nodiscard]] ContentNumber recent_number_of(std::uint64_t content) const;
  // REQUIRES, of both: a number that was given out.
  [[nodiscard]] SentBatch at(ContentNumber number) const;
  // Valid until the next add().
  [[nodiscard]] SentBatch& edit(ContentNumber number);

 private:
  // So many stay unpacked; more while the oldest of them has not ended.
  static constexpr std::size_t kRecentMin = 32, kRecentMax = 1024;

  Ring<std::uint64_t> contents_;  // of recent_, close together for the search
  Ring<SentBatch> recent_;        // from number old_.size() on
  archive::PackedVector<SentBatch> old_;
  std::map<ContentNumber, SentBatch> edited_;  // in place of those of old_
  mutable FlatMap<std::uint64_t, ContentNumber> index_;
  mutable ContentNumber indexed_ = 0;  // so many of old_
};

}  // namespace logarium::checkers
