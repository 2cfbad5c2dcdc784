#include "engine/log/cleaner.hpp"

#include <algorithm>
#include <utility>

#include "engine/base/ensure.hpp"
#include "engine/base/state_visitor.hpp"
#include "engine/config/rules.hpp"
#include "engine/log/io.hpp"
#include "engine/log/paths.hpp"
#include "engine/protocol/control.hpp"

namespace logarium::log {
namespace {

// A few milliseconds of work, and then about as long for everybody else.
constexpr std::int64_t kCleanChunk = 256 * 1024;
constexpr Duration kCleanRest = milliseconds(3);

bool is_last_of_producer(const ProducerState& producers, const protocol::Batch& batch) {
  const auto at = producers.producers().find(batch.producer_id);
  if (at == producers.producers().end()) return false;
  const ProducerEntry& entry = at->second;
  // Without a batch in its newest epoch, only a marker tells that epoch.
  if (entry.count == 0) return batch.is_control() && batch.producer_epoch == entry.epoch;
  return entry.last().last_offset == batch.last_offset();
}

}  // namespace

Cleaner::Cleaner(const Pass& pass, std::uint32_t generation)
    : pass_(pass), generation_(generation), keys_(pass.buffer_bytes) {}

Cookie Cleaner::cookie(const Identity& identity, Op op) const {
  return cookie_of(identity.slot, What::kClean,
                   tagged_value(generation_, static_cast<std::uint32_t>(op)));
}

void Cleaner::fail(note::CompactionObstacle kind, Offset at) {
  phase_ = Phase::kFailed;
  obstacle_ = {kind, at};
}

// ---- reading ------------------------------------------------------------------------------------

void Cleaner::start(StepContext& ctx, const View& view) {
  ENSURE(pass_.first_dirty < pass_.end);
  transactions_ = CleanedTransactions(view.segments.aborted(Offset(0), pass_.end));
  scan(ctx, view, view.segments.find(pass_.first_dirty), pass_.first_dirty);
}

void Cleaner::scan(StepContext& ctx, const View& view, std::size_t segment, Offset from) {
  segment_ = segment;
  read_to_ = view.segments[segment].base;
  const Segment& source = view.segments[segment];
  const bool verifies = view.identity.rules.on(Rule::kVerifyBatchCrc);
  scanner_ = Scanner(source, source.position_before(from), kCleanChunk,
                     verifies ? Scanner::Crc::kVerify : Scanner::Crc::kTrust);
  go_on_reading(ctx, view);
}

void Cleaner::go_on_reading(StepContext& ctx, const View& view) {
  if (scanner_.finished()) return segment_read(ctx, view);
  ctx.issue(scanner_.next_read(cookie(view.identity, Op::kRead)));
}

void Cleaner::on_io(StepContext& ctx, const View& view, const IoDone& done) {
  if (high_half(done.cookie.value) != generation_ || finished() || obstacle_) return;
  const auto op = static_cast<Op>(low_half(done.cookie.value));
  if (op == Op::kSync) phase_ = Phase::kCopied;
  if (op != Op::kRead) return;
  for (const Scanner::Found& found : scanner_.feed(done.data)) {
    const protocol::Batch& batch = found.batch;
    if (phase_ == Phase::kMapping) {
      map(view.identity.rules, batch);
      if (mapped_end_ > Offset(0)) return copy_group(ctx, view, 0);  // the map is full
    } else if (batch.is_control()) {
      copy_marker(view, batch);
    } else {
      copy(view, batch);
    }
    if (obstacle_) return;
    read_to_ = batch.next_offset();
  }
  if (scanner_.damaged()) return fail(note::CompactionObstacle::kDamage, read_to_);
  if (phase_ == Phase::kCopying) write(ctx, view.identity);
  worked_ += static_cast<std::int64_t>(done.data.size());
  if (worked_ >= kCleanChunk) return rest(ctx, view.identity);
  go_on_reading(ctx, view);
}

void Cleaner::rest(StepContext& ctx, const Identity& identity) {
  worked_ = 0;
  timer_ = ctx.arm(kCleanRest,
                   cookie_of(identity.slot, What::kCleanTimer, tagged_value(generation_, 0)));
}

void Cleaner::on_timer(StepContext& ctx, const View& view, Cookie fired) {
  if (high_half(fired.value) != generation_ || finished() || obstacle_) return;
  timer_ = {};
  go_on_reading(ctx, view);
}

void Cleaner::segment_read(StepContext& ctx, const View& view) {
  const std::size_t next = segment_ + 1;
  if (phase_ == Phase::kMapping) {
    if (view.segments[next].base < pass_.end) return scan(ctx, view, next, Offset(0));
    mapped_end_ = pass_.end;
    return copy_group(ctx, view, 0);
  }
  if (next < copy_.first + copy_.count) return scan(ctx, view, next, Offset(0));
  end_copy(ctx, view);
}

void Cleaner::map(const Rules& rules, const protocol::Batch& batch) {
  if (batch.next_offset() <= pass_.first_dirty || batch.is_control()) return;
  if (transactions_.aborted(batch) != nullptr && rules.on(Rule::kCompactByCommittedRecords)) return;
  protocol::RecordReader reader(batch);
  protocol::RecordView record;
  while (reader.next(record)) {
    if (!record.key || keys_.put(*record.key, record.offset)) continue;
    // What of this batch is noted already does no harm: it lies beyond the end and stays.
    if (batch.base_offset <= pass_.first_dirty) {
      return fail(note::CompactionObstacle::kTooManyKeys, batch.base_offset);
    }
    mapped_end_ = batch.base_offset;
    return;
  }
  if (reader.error()) fail(note::CompactionObstacle::kDamage, batch.base_offset);
}

// ---- copying ------------------------------------------------------------------------------------

// As many segments as fit into one.
std::size_t Cleaner::group_size(const View& view, std::size_t first) const {
  const Config& config = *view.identity.config;
  const Offset base = view.segments[first].base;
  std::int64_t bytes = 0;
  std::int64_t index_bytes = 0;
  std::size_t count = 0;
  for (std::size_t i = first; view.segments[i].base < mapped_end_; ++i, ++count) {
    const Segment& segment = view.segments[i];
    bytes += segment.size;
    index_bytes += static_cast<std::int64_t>(segment.index.size()) * kTimeEntryBytes;
    const bool fits = bytes <= config.segment_bytes && index_bytes <= config.segment_index_bytes &&
                      view.segments[i + 1].base - base <= INT32_MAX;
    if (!fits && count > 0) break;
  }
  return count;
}

void Cleaner::copy_group(StepContext& ctx, const View& view, std::size_t first) {
  const std::size_t count = group_size(view, first);
  if (count == 0) {
    phase_ = Phase::kDone;
    return;
  }
  phase_ = Phase::kCopying;
  copy_ = {};
  copy_.first = first;
  copy_.count = count;
  copy_.next = view.segments[first + count].base;
  for (std::size_t i = first; i < first + count; ++i) copy_.bytes_before += view.segments[i].size;
  Segment& segment = copy_.segment;
  segment.base = segment.max_timestamp_offset = view.segments[first].base;
  segment.created = view.segments[first + count - 1].created;
  segment.untimed_append_ms = view.segments[first + count - 1].untimed_append_ms;
  const Cookie step = cookie(view.identity, Op::kStep);
  writing_ = true;
  segment.file =
      open_file(ctx, step, file_path(view.identity.directory, segment.base, kCleanedSuffix));
  FileOp empty;
  empty.kind = FileOpKind::kTruncate;
  empty.cookie = step;
  empty.file = segment.file;
  ctx.issue(std::move(empty));
  scan(ctx, view, first, Offset(0));
}

bool Cleaner::keeps(const Identity& identity, const protocol::Batch& batch,
                    const protocol::RecordView& record) const {
  if (record.offset >= mapped_end_) return true;
  if (!record.key) return false;
  const std::optional<Offset> newest = keys_.find(*record.key);
  if (newest && record.offset < *newest) return false;
  if (record.value) return true;
  if (!identity.rules.on(Rule::kTombstonesAgeFromCleaning)) {
    return pass_.now_ms - record.timestamp < identity.config->delete_retention_ms;
  }
  return !batch.delete_horizon() || pass_.now_ms < *batch.delete_horizon();
}

void Cleaner::copy(const View& view, const protocol::Batch& batch) {
  const Identity& identity = view.identity;
  protocol::RecordReader reader(batch);
  protocol::RecordView record;
  transactions_.batch_read(batch);
  const bool aborted = transactions_.aborted(batch) != nullptr;
  kept_.clear();
  std::int64_t left = 0;
  bool tombstones = false;
  while (reader.next(record)) {
    if (!record.key) ++copy_.without_key;
    const bool keep = !aborted && keeps(identity, batch, record);
    kept_.push_back(keep);
    if (!keep) continue;
    ++left;
    tombstones = tombstones || !record.value;
  }
  if (reader.error()) return fail(note::CompactionObstacle::kDamage, batch.base_offset);
  const auto all = static_cast<std::int64_t>(kept_.size());
  copy_.records += left;
  copy_.removed += all - left;
  if (left == 0) {
    dropped_ = protocol::emptied(batch);
    const bool needed = identity.rules.on(Rule::kKeepLastBatchOfProducer) &&
                        is_last_of_producer(view.producers, batch);
    if (needed) put(identity, *std::exchange(dropped_, std::nullopt));
    return;
  }
  dropped_.reset();
  std::optional<std::int64_t> horizon = batch.delete_horizon();
  const bool stamped = tombstones && !horizon;
  if (stamped) horizon = horizon_of(identity);
  if (left == all && !stamped) return put(identity, batch);
  put(identity, protocol::retain_records(batch, kept_, horizon));
}

void Cleaner::copy_marker(const View& view, const protocol::Batch& batch) {
  const Identity& identity = view.identity;
  dropped_.reset();
  if (transactions_.marker_read(batch)) {
    if (const auto* aborted = transactions_.aborted(batch)) copy_.segment.aborted.add(*aborted);
    return put(identity, batch);
  }
  const std::optional<std::int64_t> horizon = batch.delete_horizon();
  if (!horizon && batch.record_count == 1 && protocol::marker_of(batch)) {
    return put(identity, protocol::retain_records(batch, {true}, horizon_of(identity)));
  }
  if (horizon && pass_.now_ms < *horizon) return put(identity, batch);
  // As in Kafka, the empty batch keeps the producer's epoch, but ends no transaction of a replica.
  dropped_ = protocol::emptied(batch);
  const bool needed = is_last_of_producer(view.producers, batch);
  if (needed) put(identity, *std::exchange(dropped_, std::nullopt));
  if (needed && batch.record_count == 0) return;
  copy_.lost_markers = true;
}

std::int64_t Cleaner::horizon_of(const Identity& identity) const {
  return pass_.now_ms + std::min(identity.config->delete_retention_ms, INT64_MAX / 2);
}

void Cleaner::put(const Identity& identity, const protocol::Batch& batch) {
  Segment& segment = copy_.segment;
  segment.note_batch(batch, segment.size, identity.config->index_interval_bytes);
  segment.size += static_cast<std::int64_t>(batch.size_bytes());
  batch.encode(unwritten_);
}

void Cleaner::write(StepContext& ctx, const Identity& identity) {
  if (unwritten_.empty()) return;
  FileOp op;
  op.kind = FileOpKind::kWrite;
  op.cookie = cookie(identity, Op::kStep);
  op.file = copy_.segment.file;
  op.position = copy_.segment.size - static_cast<std::int64_t>(unwritten_.size());
  op.bytes = FileBytes::of(Bytes(std::exchange(unwritten_, {})));
  ctx.issue(std::move(op));
}

void Cleaner::end_copy(StepContext& ctx, const View& view) {
  if (dropped_) put(view.identity, *std::exchange(dropped_, std::nullopt));
  copy_.segment.finish_times();
  write(ctx, view.identity);
  FileOp sync;
  sync.kind = FileOpKind::kSync;
  sync.cookie = cookie(view.identity, Op::kSync);
  sync.file = copy_.segment.file;
  ctx.issue(std::move(sync));
  phase_ = Phase::kSyncing;
}

std::optional<Cleaner::Copy> Cleaner::take_copy() {
  if (phase_ != Phase::kCopied || !writing_) return std::nullopt;
  writing_ = false;
  Copy copy = std::move(copy_);
  copy_ = {};
  copy_.first = copy.first;
  return copy;
}

void Cleaner::go_on(StepContext& ctx, const View& view) { copy_group(ctx, view, copy_.first + 1); }

void Cleaner::stop(StepContext& ctx, const Identity& identity) {
  ctx.timers().cancel(timer_);
  if (!std::exchange(writing_, false)) return;
  const Cookie tolerant = cookie_of(identity.slot, What::kTolerant);
  close_file(ctx, tolerant, copy_.segment.file);
  remove_path(ctx, tolerant, file_path(identity.directory, copy_.segment.base, kCleanedSuffix));
}

void Cleaner::describe(StateVisitor& v) const {
  visit(v, "phase", phase_);
  visit(v, "first dirty", pass_.first_dirty);
  visit(v, "end", pass_.end);
  visit(v, "mapped end", mapped_end_);
  visit(v, "keys", keys_.size());
  visit(v, "segment", segment_);
  visit(v, "scanner", scanner_);
  visit(v, "unwritten", unwritten_.size());
}

}  // namespace logarium::log
