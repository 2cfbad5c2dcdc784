#pragma once
// Cleaner: one pass of compaction over a log. Of the records of one key the newest one stays, at
// its old offset.
//
//   kMapping --> kCopying --> kSyncing --> kCopied -- go_on() --> kCopying ... --> kDone
//   damage or too many keys in one batch --> kFailed
//
// Mapping notes the last offset of each key in [first_dirty, end); what lies below was compacted
// before, so that each key stands there once. Copying then reads the log from its first segment on
// and writes what is left of as many segments as fit into one new file; the log puts it into the
// place of those. The last batch of each file stays, if need be without records: a segment ends
// where the next one begins, and gaps are within segments only.
//
// Aborted records go at once and supersede nothing. A marker stays while a batch of its transaction
// does, and then for delete.retention.ms, as a tombstone.

#include <cstdint>
#include <optional>
#include <vector>

#include "engine/base/node.hpp"
#include "engine/base/note_values.hpp"
#include "engine/log/cleaned_transactions.hpp"
#include "engine/log/config.hpp"
#include "engine/log/key_map.hpp"
#include "engine/log/producer_state.hpp"
#include "engine/log/scanner.hpp"
#include "engine/log/segments.hpp"
#include "engine/protocol/records.hpp"

namespace logarium::log {

class Cleaner {
 public:
  // What a pass is about.
  struct Pass {
    Offset first_dirty, end;        // a boundary of segments
    std::int64_t now_ms = 0;        // on this node's clock
    std::int64_t buffer_bytes = 0;  // most memory for keys
  };
  // The log as the cleaner sees it during a step.
  struct View {
    const Identity& identity;
    const Segments& segments;
    const ProducerState& producers;
  };
  // One new segment, on stable storage under its temporary name, for [segment.base, next).
  struct Copy {
    std::size_t first = 0, count = 0;  // the segments that it replaces
    Segment segment;
    Offset next;
    std::int64_t records = 0, removed = 0, without_key = 0, bytes_before = 0;
    bool lost_markers = false;
  };

  Cleaner(const Pass& pass, std::uint32_t generation);

  void start(StepContext& ctx, const View& view);
  // REQUIRES: the operation succeeded.
  void on_io(StepContext& ctx, const View& view, const IoDone& done);
  // A rest is over; see rest().
  void on_timer(StepContext& ctx, const View& view, Cookie fired);
  // The copy that is ready; the log replaces the segments and calls go_on().
  [[nodiscard]] std::optional<Copy> take_copy();
  void go_on(StepContext& ctx, const View& view);
  // Ends the pass and removes what it has written and the log has not taken.
  void stop(StepContext& ctx, const Identity& identity);

  [[nodiscard]] bool finished() const { return phase_ == Phase::kDone; }
  // What stood in the way, once it has failed.
  struct Obstacle {
    note::CompactionObstacle kind = note::CompactionObstacle::kDamage;
    Offset offset;
  };
  [[nodiscard]] const std::optional<Obstacle>& obstacle() const { return obstacle_; }
  // Everything below is compacted when the pass is finished.
  [[nodiscard]] Offset end() const { return mapped_end_; }
  void describe(StateVisitor& v) const;

 private:
  enum class Phase : std::uint8_t { kMapping, kCopying, kSyncing, kCopied, kDone, kFailed };
  // The lower half of a cookie's value.
  enum class Op : std::uint8_t { kStep, kRead, kSync };
  [[nodiscard]] Cookie cookie(const Identity& identity, Op op) const;
  // After some work the node's other work gets its turn: what a live host reads from the page cache
  // comes at once, again and again.
  void rest(StepContext& ctx, const Identity& identity);
  // Reads the segment, or goes on when there is nothing to read in it.
  void scan(StepContext& ctx, const View& view, std::size_t segment, Offset from);
  void go_on_reading(StepContext& ctx, const View& view);
  void segment_read(StepContext& ctx, const View& view);
  void map(const Rules& rules, const protocol::Batch& batch);
  void copy_group(StepContext& ctx, const View& view, std::size_t first);
  void end_copy(StepContext& ctx, const View& view);
  void copy(const View& view, const protocol::Batch& batch);
  void copy_marker(const View& view, const protocol::Batch& batch);
  [[nodiscard]] bool keeps(const Identity& identity, const protocol::Batch& batch,
                           const protocol::RecordView& record) const;
  // When a tombstone or a marker may go that this pass is the first to find needless.
  [[nodiscard]] std::int64_t horizon_of(const Identity& identity) const;
  void put(const Identity& identity, const protocol::Batch& batch);
  void write(StepContext& ctx, const Identity& identity);
  void fail(note::CompactionObstacle kind, Offset at);
  [[nodiscard]] std::size_t group_size(const View& view, std::size_t first) const;

  Pass pass_;
  std::uint32_t generation_ = 0;
  Phase phase_ = Phase::kMapping;
  KeyMap keys_;
  CleanedTransactions transactions_;
  Offset mapped_end_;
  std::size_t segment_ = 0;  // being read
  Scanner scanner_;
  Offset read_to_;  // in that segment
  Copy copy_;
  std::optional<protocol::Batch> dropped_;  // the last batch read, when nothing was left of it
  std::int64_t worked_ = 0;                 // bytes read since the last rest
  TimerHandle timer_;
  std::vector<bool> kept_;  // of the batch being copied
  std::vector<std::byte> unwritten_;
  bool writing_ = false;  // copy_.segment.file is this machine's
  std::optional<Obstacle> obstacle_;
};

}  // namespace logarium::log
