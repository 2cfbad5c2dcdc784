// Log: everything that removes batches from its end.

#include <algorithm>

#include "engine/base/ensure.hpp"
#include "engine/base/mark.hpp"
#include "engine/base/note_replica.hpp"
#include "engine/config/rules.hpp"
#include "engine/log/io.hpp"
#include "engine/log/log.hpp"
#include "engine/log/paths.hpp"

namespace logarium::log {
namespace {

note::StartCause start_cause(note::TruncateCause cause) {
  switch (cause) {
    case note::TruncateCause::kSnapshot:
      return note::StartCause::kSnapshot;
    case note::TruncateCause::kRecovery:
      return note::StartCause::kRecovery;
    case note::TruncateCause::kDivergingEpoch:
    case note::TruncateCause::kHighWatermark:
    case note::TruncateCause::kOutOfRange:
      return note::StartCause::kLeader;
  }
  return note::StartCause::kLeader;
}

}  // namespace

void Log::truncate_to(StepContext& ctx, Offset offset, note::TruncateCause cause) {
  ENSURE(ready());
  if (offset >= pending_end_) {
    // An epoch that began here without any record may be unknown to the leader: it goes, or the
    // follower would be told of the same divergence for ever.
    if (epochs_.truncate_from_end(pending_end_)) {
      MARK("log: a truncation removes an empty epoch");
      persist_epochs(ctx);
    }
    events_.push_back(TruncateDone{log_end_});
    return;
  }
  if (offset < segments_.front().base) return truncate_fully_and_start_at(ctx, offset, cause);
  stop_compaction(ctx);
  ++generation_;
  const auto cut = tail_.truncate(offset);
  const Offset end = cut ? cut->end : offset;
  if (!cut) tail_.reset(end, 0);
  while (segments_.size() > 1 && segments_.active().base > end) {
    MARK("log: a truncation removes a segment");
    const Segment& last = segments_.active();
    remove_segment_files(ctx, identity_, last);
    ctx.note(note::SegmentDeleted{identity_.partition, last.base, pending_end_,
                                  note::DeleteCause::kTruncation,
                                  wall_of_ms(last.max_timestamp_ms)});
    segments_.resize(segments_.size() - 1);
    // After a power loss it must not come back behind a segment that has been cut.
    if (segments_.active().base <= end)
      sync_directory(ctx, cookie_of(identity_.slot, What::kStep), identity_.directory);
  }
  lower_end(ctx, end, cause);
  // The greatest timestamp that remains may be in any batch after the last index entry. Nothing
  // uses that of the metadata log.
  const Segment& active = segments_.active();
  const bool knows_timestamps =
      identity_.slot == kMetadataLogSlot || active.max_timestamp_offset < end ||
      tail_.start() <= active.base ||
      (!tail_.entries().empty() &&
       tail_.entries().front().position <= active.position_before(Offset(end.value() - 1)));
  if (!cut || !knows_timestamps || !restore_producers(end)) return cut_by_reading(ctx, end);
  cut_active(ctx, *cut);
  end_truncation(ctx);
}

void Log::end_truncation(StepContext& ctx) {
  set_barrier(ctx);
  verifications_.clear();
  note_open_transactions(ctx);
  events_.push_back(TruncateDone{log_end_});
}

// What is at or above `end` is gone as far as offsets go; files follow.
void Log::lower_end(StepContext& ctx, Offset end, note::TruncateCause cause) {
  const Offset from = log_end_;
  pending_end_ = end;
  log_end_ = std::min(log_end_, end);
  if (log_end_ < from) {
    ctx.note(note::Truncated{identity_.partition, from, log_end_, cause,
                             tail_.chain_at(log_end_).value_or(0)});
  }
  if (log_start_ > log_end_) {
    MARK("log: a truncation goes below the log start");
    log_start_ = log_end_;
    ctx.note(note::LogStartMoved{identity_.partition, log_start_, start_cause(cause)});
  }
  if (epochs_.truncate_from_end(end)) persist_epochs(ctx);
  compacted_end_ = std::min(compacted_end_, end);
  segments_.active().aborted.truncate(end);
  flusher_.truncate(end);
  active_cut_ = true;
  drop_snapshots_above(ctx, end);
  // Below the high watermark: legal for a follower of an unclean leader, an alarm otherwise.
  const LeaderEpoch epoch = latest_epoch().value_or(LeaderEpoch(0));
  if (high_watermark_ > log_end_) {
    MARK("log: a truncation goes below the high watermark");
    set_high_watermark(ctx, {log_end_, epoch, note::Role::kFollower});
  }
}

void Log::cut_active(StepContext& ctx, const Tail::Cut& cut) {
  Segment& active = segments_.active();
  ENSURE(active.base <= cut.end);
  active.cut_index(cut.end);
  active.size = cut.position;
  for (const TailEntry& entry : tail_.entries()) {
    if (entry.batch.base_offset < active.base) continue;
    if (entry.batch.max_timestamp <= active.max_timestamp_ms) continue;
    active.max_timestamp_ms = entry.batch.max_timestamp;
    active.max_timestamp_offset = entry.batch.last_offset();
  }
  FileOp op;
  op.kind = FileOpKind::kTruncate;
  op.cookie = cookie_of(identity_.slot, What::kStep);
  op.file = active.file;
  op.length = cut.position;
  ctx.issue(std::move(op));
}

// The producer state as it was at `end`, from memory; false when that takes reading.
bool Log::restore_producers(Offset end) {
  if (!producers_.reaches(end) || !identity_.rules.on(Rule::kTruncateProducerState)) return true;
  if (tail_.start() > segments_.front().base) return false;
  // Only a snapshot has the producers whose segments were deleted.
  if (segments_.front().base > Offset(0) && !snapshots_.empty()) return false;
  producers_.clear();
  for (const TailEntry& entry : tail_.entries()) producers_.append(entry.batch);
  return true;
}

void Log::cut_by_reading(StepContext& ctx, Offset end) {
  MARK("log: a truncation rebuilds state from disk");
  state_ = State::kCutting;
  RecoveredLog known;
  known.segments = segments_;
  known.producers = producers_;
  known.snapshots = snapshots_;
  recovery_.put(Recovery::of_cut(std::move(known), end, generation_));
  recovery_->start(ctx, identity_);
  if (recovery_->finished()) finish_cut(ctx, recovery_->take());
}

void Log::finish_cut(StepContext& ctx, RecoveredLog found) {
  recovery_.reset();
  segments_ = std::move(found.segments);
  producers_ = std::move(found.producers);
  snapshots_ = std::move(found.snapshots);
  if (found.log_end < pending_end_) {
    MARK("log: a truncation falls inside a batch");
    // The cut fell inside a batch. An epoch that began at the cut begins at the end now.
    const auto latest = epochs_.latest();
    const bool began_there = latest && latest->start >= pending_end_;
    if (!tail_.truncate(found.log_end)) tail_.reset(found.log_end, 0);
    lower_end(ctx, found.log_end, note::TruncateCause::kDivergingEpoch);
    if (began_there) assign_epoch_start(ctx, latest->epoch);
  }
  state_ = State::kReady;
  end_truncation(ctx);
}

void Log::truncate_fully_and_start_at(StepContext& ctx, Offset offset, note::TruncateCause cause) {
  ENSURE(ready() || state_ == State::kCutting);
  const Offset from = log_end_;
  const Offset old_start = log_start_;
  const Offset old_watermark = high_watermark_;
  const LeaderEpoch epoch = latest_epoch().value_or(LeaderEpoch(0));
  start_over(ctx, offset);
  state_ = State::kReady;
  ctx.note(note::Truncated{identity_.partition, from, offset, cause, 0});
  if (old_start != offset) {
    ctx.note(note::LogStartMoved{identity_.partition, offset, start_cause(cause)});
  }
  if (old_watermark != offset) {
    ctx.note(
        note::HighWatermarkMoved{identity_.partition, offset, epoch, note::Role::kFollower, 0});
  }
  ctx.note(note::Synced{identity_.partition, offset});
  end_truncation(ctx);
}

void Log::start_over(StepContext& ctx, Offset offset) {
  MARK("log: a log starts over");
  recovery_.reset();
  stop_compaction(ctx);
  compacted_end_ = offset;
  ++generation_;
  // The newest first: what a power failure leaves is then still the beginning of the log.
  for (std::size_t i = segments_.size(); i-- > 0;) {
    remove_segment_files(ctx, identity_, segments_[i]);
  }
  segments_ = {};
  // Recovery would take the new segments for older than deleted ones.
  deleter_.remove_all(ctx, delete_cookies());
  drop_snapshots_above(ctx, Offset(-1));
  epochs_.clear();
  persist_epochs(ctx);
  producers_.clear();
  tail_.reset(offset, 0);
  flusher_.reset(offset);
  log_start_ = log_end_ = pending_end_ = high_watermark_ = offset;
  add_only_segment(ctx, offset);
}

void Log::drop_snapshots_above(StepContext& ctx, Offset end) {
  while (!snapshots_.empty() && snapshots_.back() > end) {
    remove_path(ctx, cookie_of(identity_.slot, What::kTolerant),
                file_path(identity_.directory, snapshots_.back(), kSnapshotSuffix));
    snapshots_.pop_back();
    // A removed snapshot must not come back after a power failure.
    flusher_.touch_directory();
  }
}

}  // namespace logarium::log
