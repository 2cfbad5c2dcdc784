#pragma once
// The offsets of a partition that compaction has removed from any replica, each with the time of
// its first removal. They are read from the cleaner's new segment, so they outlive the replica.

#include <map>
#include <utility>
#include <vector>

#include "engine/base/note_replica.hpp"
#include "sim/world/types.hpp"

namespace logarium::world {
class World;
}

namespace logarium::checkers {

class CompactedRecords {
 public:
  using Ranges = std::vector<std::pair<Offset, Offset>>;  // [from, next), ascending
  static constexpr Instant kEver{INT64_MAX};

  // A cleaner has left only `left` of the offsets [base, next).
  void add(Offset base, Offset next, const Ranges& left, Instant now);

  [[nodiscard]] bool empty() const { return levels_.empty(); }
  [[nodiscard]] bool has(Offset offset, Instant by = kEver) const {
    return next_kept(offset, offset + 1, by) > offset;
  }
  // The first offset in [from, to) that no cleaner had removed by that time; `to` without one.
  [[nodiscard]] Offset next_kept(Offset from, Offset to, Instant by = kEver) const;
  [[nodiscard]] Ranges kept_below(Offset limit) const;
  [[nodiscard]] bool any_after(Instant time) const { return !empty() && last_ > time; }

 private:
  struct Removal {
    Offset from, next;
    Instant at;
  };
  [[nodiscard]] const Removal* find(Offset offset) const;

  // By their ends. They follow from `levels_`, and keep the cost of add() to that of the segment.
  std::map<Offset, Offset> kept_{{Offset(INT64_MAX), Offset(0)}};
  // Each is sorted, and less than half as long as the one before.
  std::vector<std::vector<Removal>> levels_;
  Instant last_;
};

// The offsets in the segment that the node's cleaner is swapping in. None if it is damaged.
[[nodiscard]] CompactedRecords::Ranges left_by_cleaner(const world::World& world,
                                                       world::NodeIndex node,
                                                       const note::SegmentCompacted& compacted);

}  // namespace logarium::checkers
