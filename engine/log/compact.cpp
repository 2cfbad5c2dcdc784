// Log: compaction. The Cleaner reads and writes; here stands what may be compacted, and how a new
// segment takes the place of old ones.

#include <algorithm>
#include <utility>

#include "engine/base/ensure.hpp"
#include "engine/base/mark.hpp"
#include "engine/base/note_replica.hpp"
#include "engine/log/io.hpp"
#include "engine/log/log.hpp"
#include "engine/log/paths.hpp"

namespace logarium::log {
namespace {

constexpr std::int64_t kWhole = 1'000'000;

std::int64_t share(std::int64_t part, std::int64_t all) {
  if (all <= 0) return 0;
  return part < INT64_MAX / kWhole ? part * kWhole / all : part / (all / kWhole);
}

}  // namespace

bool Log::has_dirt() const {
  return identity_.config->compacted && compactable_ && segments_.size() > 1 &&
         compacted_end_ < segments_.active().base;
}

std::optional<Log::Dirt> Log::dirt(WallTime now) const {
  const Config& config = *identity_.config;
  if (!has_dirt() || cleaner_ || !ready()) return std::nullopt;
  Dirt dirt;
  dirt.from = std::max(compacted_end_, log_start_);
  dirt.to = dirt.from;
  const std::size_t first = segments_.find(dirt.from);
  std::int64_t clean = 0;
  for (std::size_t i = 0; i < first; ++i) clean += segments_[i].size;
  std::int64_t dirty = 0;
  const std::int64_t now_ms = now.unix_ms();
  for (std::size_t i = first; i + 1 < segments_.size(); ++i) {
    const Segment& segment = segments_[i];
    if (segments_[i + 1].base > std::min(last_stable_offset(), log_end_)) break;
    if (config.min_compaction_lag_ms > 0 &&
        segment.newest_ms() > now_ms - config.min_compaction_lag_ms) {
      break;
    }
    dirty += segment.size;
    dirt.to = segments_[i + 1].base;
  }
  if (dirt.to <= dirt.from) return std::nullopt;
  dirt.millionths = share(dirty, dirty + clean);
  dirt.due = dirt.millionths > config.min_dirty_millionths;
  for (std::size_t i = first; !dirt.due && i + 1 < segments_.size(); ++i) {
    const std::int64_t begun = segments_[i].first_timestamp_ms.value_or(0);
    dirt.due = begun > 0 && now_ms - begun > config.max_compaction_lag_ms;
  }
  return dirt;
}

void Log::compact(StepContext& ctx, const Dirt& dirt, std::int64_t buffer_bytes) {
  ENSURE(ready() && !cleaner_);
  pass_began_ = ctx.now();
  cleaner_.put(
      Cleaner({dirt.from, dirt.to, ctx.wall().unix_ms(), buffer_bytes}, ++generation_of_cleaner_));
  cleaner_->start(ctx, clean_view());
}

void Log::clean_io(StepContext& ctx, const IoDone& done) {
  if (done.status != IoStatus::kOk) return fail(ctx, done);
  if (!cleaner_) return;
  cleaner_->on_io(ctx, clean_view(), done);
  judge_compaction(ctx);
}

void Log::judge_compaction(StepContext& ctx) {
  while (auto copy = cleaner_->take_copy()) {
    swap_in(ctx, std::move(*copy));
    cleaner_->go_on(ctx, clean_view());
  }
  if (cleaner_->finished()) {
    compacted_end_ = cleaner_->end();
    cleaner_.reset();
    events_.push_back(Compacted{compacted_end_});
  } else if (const auto obstacle = cleaner_->obstacle()) {
    compactable_ = false;
    ctx.note(note::CompactionRefused{identity_.partition, obstacle->offset, obstacle->kind});
    stop_compaction(ctx);
  }
}

void Log::clean_timer(StepContext& ctx, Cookie fired) {
  if (!cleaner_) return;
  cleaner_->on_timer(ctx, clean_view(), fired);
  judge_compaction(ctx);
}

void Log::stop_compaction(StepContext& ctx) {
  if (!cleaner_) return;
  MARK("log: a compaction is interrupted");
  cleaner_->stop(ctx, identity_);
  cleaner_.reset();
  events_.push_back(Compacted{compacted_end_});
}

// The new segment is complete under another name before the first old one goes, and its name says
// which those are: recovery finishes what a crash has interrupted.
void Log::swap_in(StepContext& ctx, Cleaner::Copy copy) {
  const Cookie step = cookie_of(identity_.slot, What::kStep);
  const Cookie tolerant = cookie_of(identity_.slot, What::kTolerant);
  const Offset base = copy.segment.base;
  const auto path = [this](Offset offset, std::string_view suffix) {
    return file_path(identity_.directory, offset, suffix);
  };
  const std::string swap = swap_path(identity_.directory, {base, copy.next});
  const auto drop_snapshots_from = [&](Offset from) {
    std::erase_if(snapshots_, [&](Offset at) {
      if (at < from || at >= copy.next) return false;
      remove_path(ctx, tolerant, path(at, kSnapshotSuffix));
      return true;
    });
  };
  // An older snapshot may have a transaction open whose marker is gone now.
  if (copy.lost_markers) {
    MARK("log: compaction removes a marker");
    drop_snapshots_from(Offset(0));
  }
  MARK("log: a compacted segment is swapped in");
  rename_path(ctx, step, path(base, kCleanedSuffix), swap);
  sync_directory(ctx, step, identity_.directory);
  for (std::size_t i = copy.first; i < copy.first + copy.count; ++i) {
    const Segment& old = segments_[i];
    close_file(ctx, tolerant, old.file);
    for (const std::string_view index : suffixes_of(old).subspan(1)) {
      remove_path(ctx, tolerant, path(old.base, index));
    }
    // Also the one whose name is taken next: a live host removes large files beside its other work.
    remove_path(ctx, tolerant, path(old.base, kLogSuffix));
  }
  sync_directory(ctx, step, identity_.directory);
  rename_path(ctx, step, swap, path(base, kLogSuffix));
  ctx.note(note::SegmentCompacted{identity_.partition, base, copy.next, copy.records, copy.removed,
                                  copy.without_key, copy.segment.size,
                                  copy.bytes_before - copy.segment.size});
  compaction_began_ = pass_began_;
  segments_.replace(copy.first, copy.count, std::move(copy.segment));
  write_indexes(ctx, identity_, segments_[copy.first]);
  // Producers are known at the start of each segment that there is.
  drop_snapshots_from(base + 1);
  flusher_.touch_directory();
  tail_.drop_below(copy.next);
  ++generation_;  // the old files are closed to whoever reads them
}

}  // namespace logarium::log
