#pragma once
// Skipped records: those that a consumer group has committed past although none of its members got
// them; and those that it has not committed yet.

#include <cstdint>
#include <map>
#include <optional>

#include "sim/checkers/cluster_state.hpp"

namespace logarium::run {

// Offsets of one partition.
class OffsetRanges {
 public:
  // [from, next). O(log n) amortised.
  void add(Offset from, Offset next);
  void add(const OffsetRanges& other);
  [[nodiscard]] bool contains(Offset offset) const;
  // From each first offset to the one after the last; they neither touch nor overlap.
  [[nodiscard]] const std::map<Offset, Offset>& ranges() const { return ranges_; }

 private:
  std::map<Offset, Offset> ranges_;
};

struct Skipped {
  std::int64_t records = 0;
  std::optional<Offset> first;
};
// Between where the group began, by `got` or else at `first_commit`, and what it committed last.
// Markers and aborted records do not count, nor does what retention or compaction may have removed.
[[nodiscard]] Skipped skipped_by(const checkers::ClusterState& state,
                                 const checkers::GroupPartition& committed, const OffsetRanges& got,
                                 std::optional<Offset> first_commit = {});

// Records beyond what the group has committed, or all where it has committed nothing. Markers and
// aborted records count only between others.
[[nodiscard]] std::int64_t lag_in(const checkers::ClusterState& state,
                                  const checkers::GroupPartition& committed);

}  // namespace logarium::run
