// Log: appends, rolls, syncs, and the offsets that follow from them.

#include <algorithm>

#include "engine/base/ensure.hpp"
#include "engine/base/mark.hpp"
#include "engine/base/note_replica.hpp"
#include "engine/base/prefetch.hpp"
#include "engine/config/rules.hpp"
#include "engine/log/checkpoint.hpp"
#include "engine/log/io.hpp"
#include "engine/log/log.hpp"
#include "engine/log/paths.hpp"

namespace logarium::log {
namespace {

// Longer delays of flush.ms mean "never".
constexpr std::int64_t kFlushMsMax = INT64_MAX / 4'000'000;

// Whether the tail may keep the batch, and with it a much larger frame, for long. A batch that is
// larger than the tail leaves it once it is replicated, and only few large ones wait for that.
bool pins_memory(const protocol::Batch& batch, const Config& config) {
  constexpr std::int64_t kLargeBatchBytes = 256 * 1024;
  return !batch.payload().is_compact() && static_cast<std::int64_t>(batch.size_bytes()) <=
                                              std::max(config.tail_bytes, kLargeBatchBytes);
}

// Whether the batches behind it will have pushed it out of the tail by the time it is written, so
// that nobody reads its records there. Those of transactions are read when they are written.
bool passes_tail(const protocol::Batch& batch, std::int64_t bytes_behind, const Config& config) {
  return bytes_behind > std::max(config.tail_bytes, config.tail_unreplicated_bytes) &&
         !batch.is_transactional() && !batch.is_control();
}

// KIP-354: the active segment is never compacted, so it must end within the lag.
std::int64_t roll_ms(const Config& config) {
  return config.compacted ? std::min(config.segment_ms, config.max_compaction_lag_ms)
                          : config.segment_ms;
}

}  // namespace

// ---- appending ----------------------------------------------------------------------------------

void Log::prefetch_for_append(ProducerId producer) const {
  if (segments_.empty()) return;
  prefetch(segments_.active());
  if (!epochs_.entries().empty()) prefetch(epochs_.entries().back());
  if (tail_.entries().size() > 1) {
    // Eviction reads the entry that it drops, and the one that it keeps.
    prefetch(tail_.entries()[0]);
    prefetch(tail_.entries()[1]);
    prefetch(tail_.entries().back());
  }
  const auto& producers = producers_.producers();
  if (const auto known = producers.find(producer); known != producers.end()) prefetch(*known);
}

Appended Log::append_as_leader(StepContext& ctx, protocol::Batch batch, LeaderEpoch epoch) {
  ENSURE(ready());
  ENSURE(batch.readable());
  batch.restamp(pending_end_, epoch);
  if (identity_.config->log_append_time) batch.restamp_append_time(ctx.wall().unix_ms());
  return append(ctx, batch, note::Role::kLeader);
}

std::optional<Appended> Log::append_as_follower(StepContext& ctx, const protocol::Batch& batch,
                                                std::int64_t bytes_behind) {
  ENSURE(ready());
  if (!batch.readable() || batch.last_offset_delta < 0) return std::nullopt;
  const bool empty = segments_.size() == 1 && segments_.active().size == 0;
  const bool straddles = batch.base_offset < pending_end_ && batch.next_offset() > pending_end_;
  if (empty && straddles && batch.base_offset >= Offset(0)) {
    MARK("log: the leader's log starts inside a batch");
    // The leader's log starts inside this batch (KAFKA-6975): the segment begins with the batch.
    remove_segment_files(ctx, identity_, segments_.active());
    segments_.resize(0);
    add_only_segment(ctx, batch.base_offset);
    tail_.reset(batch.base_offset, 0);
    return append(ctx, batch, note::Role::kFollower, bytes_behind);
  }
  const bool metadata = identity_.slot == kMetadataLogSlot;
  if (batch.base_offset < pending_end_ || (metadata && batch.base_offset != pending_end_)) {
    return std::nullopt;
  }
  if (segments_.active().size == 0 && batch.last_offset() - segments_.active().base > INT32_MAX) {
    // Offsets are kept relative to the segment's, in 32 bits.
    remove_segment_files(ctx, identity_, segments_.active());
    segments_.resize(segments_.size() - 1);
    add_only_segment(ctx, batch.base_offset);
  }
  return append(ctx, batch, note::Role::kFollower, bytes_behind);
}

Appended Log::append(StepContext& ctx, const protocol::Batch& batch, note::Role role,
                     std::int64_t bytes_behind) {
  const bool passing = passes_tail(batch, bytes_behind, *identity_.config);
  if (!passing && pins_memory(batch, *identity_.config))
    return append(ctx, batch.compact(), role, bytes_behind);
  if (must_roll(ctx, batch)) {
    finish_active(ctx);
    const Offset base = std::max(pending_end_, batch.last_offset() - INT32_MAX);
    add_segment(ctx, base);
    ctx.note(note::SegmentRolled{identity_.partition, base});
  }
  const LeaderEpoch epoch = batch.partition_leader_epoch;
  if (epoch >= LeaderEpoch(0) && epochs_.assign(epoch, batch.base_offset)) {
    ctx.note(note::EpochStarted{identity_.partition, epoch, batch.base_offset});
    persist_epochs(ctx);
    set_barrier(ctx);
  }
  Segment& segment = segments_.active();
  const std::int64_t position = segment.size;
  if (batch.max_timestamp < 0) segment.untimed_append_ms = ctx.wall().unix_ms();
  segment.note_batch(batch, position, identity_.config->index_interval_bytes);
  segment.size += static_cast<std::int64_t>(batch.size_bytes());
  const std::uint64_t write = next_write_++;
  const bool hashed = identity_.config->hash_chain;
  const TransactionStep step = producers_.append(batch);
  if (step.aborted) segment.aborted.add(*step.aborted);
  if (batch.is_transactional()) verifications_.appended(batch);
  tail_.push(passing ? batch.without_payload(hashed ? batch.content() : 0) : batch, position, write,
             role, hashed ? Tail::Hashes::kKept : Tail::Hashes::kNone,
             step.first.value_or(Offset(-1)));
  if (passing) tail_.keep_none_up_to(write);
  pending_end_ = batch.next_offset();
  // As in Kafka, the append that reaches flush.messages includes the sync, and a follower appends
  // all batches of a fetch as one.
  const bool flushes = pending_end_ - flusher_.awaited_end() >= identity_.config->flush_messages &&
                       bytes_behind == 0;
  FileOp& op = ctx.issue(FileOpKind::kWrite,
                         cookie_of(identity_.slot, flushes ? What::kStep : What::kWrite, write));
  op.file = segment.file;
  op.position = position;
  op.after = barrier_;
  op.fetched = role == note::Role::kFollower;
  op.bytes = batch.to_file();
  if (hashed) op.body_hash = batch.payload_hash();
  if (flushes) {
    sync(ctx);
    flusher_.hold(write);
  }
  return {batch.base_offset, pending_end_};
}

void Log::written(StepContext& ctx, std::uint64_t write) {
  tail_.done(write);
  bool moved = false;
  while (const TailEntry* entry = tail_.next_written()) {
    const protocol::Batch& batch = entry->batch;
    log_end_ = batch.next_offset();
    ctx.note(note::Appended{identity_.partition, batch.base_offset, log_end_,
                            batch.partition_leader_epoch, entry->role,
                            identity_.config->hash_chain ? batch.content() : 0, entry->chain});
    if (batch.is_transactional()) note_transaction(ctx, *entry);
    moved = true;
  }
  if (!moved) return;
  report_end(log_end_);
  trim_tail();
  flush_if_due(ctx);
}

void Log::trim_tail() {
  const Config& config = *identity_.config;
  tail_.evict({config.tail_bytes, config.tail_unreplicated_bytes, high_watermark_});
}

// Several writes that end in one step are one fact for the owner.
void Log::report_end(Offset end) {
  if (!events_.empty()) {
    if (auto* last = std::get_if<LeoMoved>(&events_.back())) {
      last->end = end;
      return;
    }
  }
  events_.push_back(LeoMoved{end});
}

SequenceCheck Log::check_producer(const protocol::Batch& batch) const {
  if (!ready()) return protocol::ErrorCode::kNotLeaderOrFollower;
  const Rules& rules = identity_.rules;
  // Where no record ever was, a producer that does not begin with its first batch has lost that on
  // its way. Taken now, this one would shut the first one out for ever (KAFKA-15591).
  const bool numbered = batch.has_producer_id() && !batch.is_control();
  if (numbered && pending_end_ == Offset(0) && batch.base_sequence != Sequence(0) &&
      rules.on(Rule::kIdempotentSequences) && rules.on(Rule::kBeginAtSequenceZero)) {
    MARK("log: the first batch of a log is missing");
    return protocol::ErrorCode::kOutOfOrderSequenceNumber;
  }
  // The same where the first batch was refused while its coordinator was asked (KAFKA-14920).
  if (batch.is_transactional() && !producers_.producers().contains(batch.producer_id) &&
      verifications_.overtakes(batch) && rules.on(Rule::kRememberUnverified)) {
    MARK("log: a batch overtakes an unverified one");
    return protocol::ErrorCode::kOutOfOrderSequenceNumber;
  }
  return producers_.check(batch, rules);
}

void Log::expire_producers(WallTime now) {
  producers_.expire(now.unix_ms(), identity_.config->producer_id_expiration_ms);
  verifications_.expire(now.unix_ms() - identity_.config->producer_id_expiration_ms);
}

// ---- segments -----------------------------------------------------------------------------------

bool Log::must_roll(StepContext& ctx, const protocol::Batch& batch) const {
  const Segment& active = segments_.active();
  if (active.size == 0) return false;
  const Config& config = *identity_.config;
  const auto size = static_cast<std::int64_t>(batch.size_bytes());
  if (active.size + size > config.segment_bytes) return true;
  // Positions and relative offsets of the index are 32 bits wide.
  if (active.size + size > INT32_MAX || batch.last_offset() - active.base > INT32_MAX) return true;
  if (active.index_full(config.segment_index_bytes)) return true;
  const bool stamped = active.first_timestamp_ms && *active.first_timestamp_ms >= 0;
  const std::int64_t from = stamped ? *active.first_timestamp_ms : active.created.unix_ms();
  const std::int64_t to = stamped ? batch.max_timestamp : ctx.wall().unix_ms();
  return to > from && to - from > roll_ms(config) - active.roll_jitter_ms;
}

void Log::add_segment(StepContext& ctx, Offset base) {
  const Config& config = *identity_.config;
  Segment segment;
  segment.base = base;
  segment.max_timestamp_offset = base;
  segment.created = ctx.wall();
  if (config.segment_jitter_ms > 0) {
    const std::int64_t bound = std::min(config.segment_jitter_ms, config.segment_ms);
    segment.roll_jitter_ms = bound > 0 ? ctx.random().between(0, bound - 1) : 0;
  }
  segment.file = ctx.new_file();
  FileOp& open = ctx.issue(FileOpKind::kOpen, cookie_of(identity_.slot, What::kStep));
  open.file = segment.file;
  open.path = file_path(identity_.directory, base, kLogSuffix);
  open.after = barrier_;
  active_reopened_ = active_cut_ = false;
  segments_.add(std::move(segment));
  flusher_.touch_directory();
}

// The segment of a log that was started over, in an empty file whatever bore its name.
void Log::add_only_segment(StepContext& ctx, Offset base) {
  set_barrier(ctx);
  add_segment(ctx, base);
  FileOp empty;
  empty.kind = FileOpKind::kTruncate;
  empty.cookie = cookie_of(identity_.slot, What::kStep);
  empty.file = segments_.active().file;
  ctx.issue(std::move(empty));
  set_barrier(ctx);
}

// The active segment takes no more appends: its indexes and the producers go to disk.
void Log::finish_active(StepContext& ctx) {
  // The next segment may begin before this one is durable, since recovery scans what is unsynced or
  // has no index. But it would trust the old indexes of a reopened segment that is synced, and
  // batches that a power loss has brought back after a truncation.
  const bool next_waits = active_cut_ || (active_reopened_ && flusher_.covers(pending_end_));
  segments_.active().finish_times();
  write_indexes(ctx, identity_, segments_.active());
  persist_snapshot(ctx);
  sync(ctx);
  if (next_waits) set_barrier(ctx);
}

void Log::roll(StepContext& ctx) {
  if (!ready() || segments_.active().size == 0) return;
  finish_active(ctx);
  add_segment(ctx, pending_end_);
  ctx.note(note::SegmentRolled{identity_.partition, pending_end_});
}

void Log::persist_snapshot(StepContext& ctx) {
  write_whole(ctx, cookie_of(identity_.slot, What::kStep),
              file_path(identity_.directory, pending_end_, kSnapshotSuffix), producers_.encode());
  if (snapshots_.empty() || snapshots_.back() != pending_end_) snapshots_.push_back(pending_end_);
  flusher_.touch_directory();
}

void Log::persist_epochs(StepContext& ctx) {
  const Cookie step = cookie_of(identity_.slot, What::kStep);
  replace_file(ctx, {join_path(identity_.directory, kEpochCheckpoint),
                     Bytes::copy_of(epochs_.encode()), step, step});
}

// ---- syncing ------------------------------------------------------------------------------------

void Log::sync(StepContext& ctx, Turn turn) {
  if (segments_.empty() || flusher_.covers(pending_end_)) return;
  const std::size_t first = segments_.find(flusher_.dirty_from());
  const std::uint64_t number = flusher_.begin(pending_end_);
  FileOp op;
  op.cookie = cookie_of(identity_.slot, What::kStep);
  // New files must be complete before they count as synced.
  const bool new_files = flusher_.take_directory_dirty();
  if (!new_files && turn == Turn::kOvertakes) op.after = std::max(barrier_, ordered_sync_);
  if (new_files && identity_.rules.on(Rule::kSyncNewFilesIntoDirectory)) {
    op.kind = FileOpKind::kSyncDir;
    op.path = identity_.directory;
    ctx.issue(op);
    op.path.clear();
  }
  op.kind = FileOpKind::kSync;
  for (std::size_t i = first; i < segments_.size(); ++i) {
    const bool last = i + 1 == segments_.size();
    if (last) op.cookie = cookie_of(identity_.slot, What::kSync, number);
    op.file = segments_[i].file;
    ctx.issue(op);
  }
  if (!op.after) ordered_sync_ = ctx.last_issued();
}

void Log::flush_if_due(StepContext& ctx) {
  const Config& config = *identity_.config;
  if (config.flush_ms > kFlushMsMax || log_end_ <= flusher_.synced_end()) return;
  const Duration wait = milliseconds(config.flush_ms);
  if (ctx.timers().deadline(flusher_.timer()) > ctx.now() + wait)
    ctx.rearm(flusher_.timer(), wait, cookie_of(identity_.slot, What::kFlushTimer));
}

// ---- offsets ------------------------------------------------------------------------------------

Offset Log::segment_base(Offset offset) const {
  return segments_.empty() ? log_start_ : segments_[segments_.find(offset)].base;
}

bool Log::set_high_watermark(StepContext& ctx, const HighWatermarkUpdate& update) {
  const bool bounded =
      update.role == note::Role::kLeader || identity_.rules.on(Rule::kClampFollowerHighWatermark);
  const Offset most = bounded ? log_end_ : std::max(log_end_, update.offset);
  const Offset clamped = std::clamp(update.offset, log_start_, most);
  if (clamped == high_watermark_) return false;
  high_watermark_ = clamped;
  ctx.note(note::HighWatermarkMoved{identity_.partition, clamped, update.leader_epoch, update.role,
                                    tail_.chain_at(clamped).value_or(0)});
  update_stable_offset(ctx);
  if (identity_.config->tail_unreplicated_bytes > 0) trim_tail();
  return true;
}

void Log::assign_epoch_start(StepContext& ctx, LeaderEpoch epoch) {
  ENSURE(ready() || state_ == State::kCutting);
  if (!epochs_.assign(epoch, pending_end_)) return;
  ctx.note(note::EpochStarted{identity_.partition, epoch, pending_end_});
  persist_epochs(ctx);
  set_barrier(ctx);
}

std::optional<LeaderEpoch> Log::latest_epoch() const {
  const auto latest = epochs_.latest();
  if (!latest) return std::nullopt;
  return latest->epoch;
}

std::optional<EpochEnd> Log::end_offset_for(LeaderEpoch epoch) const {
  return epochs_.end_offset_for(epoch, log_end_);
}

}  // namespace logarium::log
