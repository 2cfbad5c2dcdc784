#include "sim/run/skipped.hpp"

#include <algorithm>

namespace logarium::run {

void OffsetRanges::add(Offset from, Offset next) {
  if (from >= next) return;
  auto at = ranges_.upper_bound(from);
  if (at == ranges_.begin() || std::prev(at)->second < from) {
    at = ranges_.emplace_hint(at, from, next);
  } else {
    --at;
  }
  at->second = std::max(at->second, next);
  for (auto later = std::next(at); later != ranges_.end() && later->first <= at->second;) {
    at->second = std::max(at->second, later->second);
    later = ranges_.erase(later);
  }
}

void OffsetRanges::add(const OffsetRanges& other) {
  for (const auto& [from, next] : other.ranges_) add(from, next);
}

bool OffsetRanges::contains(Offset offset) const {
  const auto after = ranges_.upper_bound(offset);
  return after != ranges_.begin() && offset < std::prev(after)->second;
}

Skipped skipped_by(const checkers::ClusterState& state, const checkers::GroupPartition& committed,
                   const OffsetRanges& got, std::optional<Offset> first_commit) {
  Skipped out;
  const checkers::PartitionState* partition = state.find(committed.ref);
  if (partition == nullptr || partition->deleted || !committed.last_written) return out;
  const Offset end = std::min(committed.last_written->offset, partition->ghost_end);
  Offset at = first_commit.value_or(end);
  if (!got.ranges().empty()) at = std::min(at, got.ranges().begin()->first);
  at = std::max({at, partition->ghost_start, partition->compacted_below});
  const auto pass_gap = [&](Offset to) {
    for (; at < to; at = at + 1) {
      if (state.transactions().active()) at = state.transactions().next_visible(*partition, at);
      if (at >= to) break;
      ++out.records;
      if (!out.first) out.first = at;
    }
  };
  for (const auto& [from, next] : got.ranges()) {
    pass_gap(std::min(from, end));
    at = std::max(at, next);
  }
  pass_gap(end);
  return out;
}

std::int64_t lag_in(const checkers::ClusterState& state,
                    const checkers::GroupPartition& committed) {
  const checkers::PartitionState* partition = state.find(committed.ref);
  if (partition == nullptr || partition->deleted) return 0;
  Offset from = partition->ghost_start;
  if (committed.last_written) from = std::max(from, committed.last_written->offset);
  if (state.transactions().active()) from = state.transactions().next_visible(*partition, from);
  return std::max<std::int64_t>(partition->ghost_end - from, 0);
}

}  // namespace logarium::run
