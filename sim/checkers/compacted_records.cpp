#include "sim/checkers/compacted_records.hpp"

#include <algorithm>

#include "engine/log/log.hpp"
#include "engine/log/paths.hpp"
#include "engine/protocol/records.hpp"
#include "sim/checkers/stored_batch.hpp"
#include "sim/world/world.hpp"

namespace logarium::checkers {

void CompactedRecords::add(Offset base, Offset next, const Ranges& left, Instant now) {
  std::vector<Removal> removed;
  const auto remove = [&](Offset from, Offset to) {
    for (auto kept = kept_.upper_bound(from); from < to && kept != kept_.end();) {
      const auto [end, start] = *kept;
      if (start >= to) break;
      removed.push_back({std::max(start, from), std::min(end, to), now});
      kept = kept_.erase(kept);
      if (start < from) kept_[from] = start;
      if (to < end) kept_[end] = to;
    }
  };
  for (const auto& [from, to] : left) {
    remove(base, std::min(from, next));
    base = std::max(base, to);
  }
  remove(base, next);
  if (removed.empty()) return;
  last_ = now;
  while (!levels_.empty() && levels_.back().size() <= 2 * removed.size()) {
    std::vector<Removal> both(levels_.back().size() + removed.size());
    std::ranges::merge(levels_.back(), removed, both.begin(), {}, &Removal::from, &Removal::from);
    removed = std::move(both);
    levels_.pop_back();
  }
  levels_.push_back(std::move(removed));
}

const CompactedRecords::Removal* CompactedRecords::find(Offset offset) const {
  for (const std::vector<Removal>& level : levels_) {
    const auto at = std::ranges::upper_bound(level, offset, {}, &Removal::next);
    if (at != level.end() && at->from <= offset) return &*at;
  }
  return nullptr;
}

Offset CompactedRecords::next_kept(Offset from, Offset to, Instant by) const {
  while (from < to) {
    const Removal* removal = find(from);
    if (removal == nullptr || removal->at > by) return from;
    from = removal->next;
  }
  return to;
}

CompactedRecords::Ranges CompactedRecords::kept_below(Offset limit) const {
  Ranges out;
  for (const auto& [end, start] : kept_) {
    if (start < limit) out.emplace_back(start, std::min(end, limit));
  }
  return out;
}

CompactedRecords::Ranges left_by_cleaner(const world::World& world, NodeIndex node,
                                         const note::SegmentCompacted& compacted) {
  const log::Log* log = log_of(world, node, compacted.partition);
  if (log == nullptr) return {};
  const world::FileSystem& files = world.files(node);
  const auto inode =
      files.find(log::file_path(log->identity().directory, compacted.base, log::kCleanedSuffix));
  if (inode == world::FileSystem::kNone) return {};
  CompactedRecords::Ranges left;
  bool sound = true;
  const auto add = [&left, &sound](Offset from, Offset next) {
    sound = sound && (left.empty() || left.back().second <= from);
    if (left.empty() || left.back().second != from) left.emplace_back(from, next);
    left.back().second = next;
  };
  for_each_batch(files.file(inode), [&](const protocol::Batch& batch) {
    // No CRC covers a batch's offset.
    sound = sound && batch.readable() && batch.crc_matches() && batch.base_offset >= Offset(0) &&
            batch.base_offset < compacted.next;
    if (!sound) return;
    if (batch.record_count == batch.next_offset() - batch.base_offset)
      return add(batch.base_offset, batch.next_offset());
    protocol::RecordReader reader(batch);
    for (protocol::RecordView one; reader.next(one);) add(one.offset, one.offset + 1);
  });
  if (!sound) left.clear();
  return left;
}

}  // namespace logarium::checkers
