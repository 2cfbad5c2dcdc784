#pragma once
// Notes of a replica on a broker, or of the metadata log on a quorum member (kMetadataPartition).
// note.hpp says what notes are.

#include <cstdint>

#include "engine/base/ids.hpp"
#include "engine/base/note.hpp"
#include "engine/base/note_values.hpp"
#include "engine/base/time.hpp"

namespace logarium::note {

// A replica is open after loading or recovery.
struct ReplicaOpened {
  static constexpr NoteKind kKind{0, "replica opened"};
  PartitionRef partition;
  Offset log_start, log_end, high_watermark;
  std::uint64_t chain = 0;  // hash chain at log_end; 0 when recovery starts it anew
  template <class V>
  void fields(V&& v) const {
    v("partition", partition), v("log start", log_start), v("log end", log_end),
        v("high watermark", high_watermark), v("chain", chain);
  }
};
// Recovery after an unclean stop found this batch whole on the disk; comes before ReplicaOpened.
struct BatchRecovered {
  static constexpr NoteKind kKind{49, "batch recovered"};
  PartitionRef partition;
  Offset base, next;
  LeaderEpoch leader_epoch;
  std::uint64_t content = 0;
  template <class V>
  void fields(V&& v) const {
    v("partition", partition), v("base", base), v("next", next), v("leader epoch", leader_epoch),
        v("content", content);
  }
};
// The replica is gone from this broker (topic deleted, or reassigned away).
struct ReplicaDeleted {
  static constexpr NoteKind kKind{1, "replica deleted"};
  PartitionRef partition;
  template <class V>
  void fields(V&& v) const {
    v("partition", partition);
  }
};
struct BecameLeader {
  static constexpr NoteKind kKind{2, "became leader"};
  PartitionRef partition;
  LeaderEpoch leader_epoch;
  PartitionEpoch partition_epoch;
  Offset log_end;
  template <class V>
  void fields(V&& v) const {
    v("partition", partition), v("leader epoch", leader_epoch),
        v("partition epoch", partition_epoch), v("log end", log_end);
  }
};
struct BecameFollower {
  static constexpr NoteKind kKind{3, "became follower"};
  PartitionRef partition;
  NodeId leader;  // -1: none
  LeaderEpoch leader_epoch;
  PartitionEpoch partition_epoch;
  Offset log_end;
  template <class V>
  void fields(V&& v) const {
    v("partition", partition), v("leader", leader), v("leader epoch", leader_epoch),
        v("partition epoch", partition_epoch), v("log end", log_end);
  }
};
// A batch is written (page cache): the log now ends at `next`. `content` identifies the batch's
// records; `chain` folds (base, leader epoch, content) over all batches from the log's start.
struct Appended {
  static constexpr NoteKind kKind{4, "appended"};
  PartitionRef partition;
  Offset base, next;
  LeaderEpoch leader_epoch;
  Role role = Role::kFollower;
  std::uint64_t content = 0;
  std::uint64_t chain = 0;
  template <class V>
  void fields(V&& v) const {
    v("partition", partition), v("base", base), v("next", next), v("leader epoch", leader_epoch),
        v("role", role), v("content", content), v("chain", chain);
  }
};
// All bytes below `end` are on stable storage.
struct Synced {
  static constexpr NoteKind kKind{5, "synced"};
  PartitionRef partition;
  Offset end;
  template <class V>
  void fields(V&& v) const {
    v("partition", partition), v("end", end);
  }
};
struct Truncated {
  static constexpr NoteKind kKind{6, "truncated"};
  PartitionRef partition;
  Offset from, to;  // old and new log end
  TruncateCause cause = TruncateCause::kDivergingEpoch;
  std::uint64_t chain = 0;  // at the new end
  template <class V>
  void fields(V&& v) const {
    v("partition", partition), v("from", from), v("to", to), v("cause", cause), v("chain", chain);
  }
};
struct LogStartMoved {
  static constexpr NoteKind kKind{7, "log start moved"};
  PartitionRef partition;
  Offset start;
  StartCause cause = StartCause::kRetention;
  template <class V>
  void fields(V&& v) const {
    v("partition", partition), v("start", start), v("cause", cause);
  }
};
struct HighWatermarkMoved {
  static constexpr NoteKind kKind{8, "high watermark moved"};
  PartitionRef partition;
  Offset high_watermark;
  LeaderEpoch leader_epoch;
  Role role = Role::kFollower;
  std::uint64_t chain = 0;  // at the high watermark, 0 when it lies inside a batch
  template <class V>
  void fields(V&& v) const {
    v("partition", partition), v("high watermark", high_watermark), v("leader epoch", leader_epoch),
        v("role", role), v("chain", chain);
  }
};
// An entry of the leader-epoch cache: `leader_epoch` starts at `start`.
struct EpochStarted {
  static constexpr NoteKind kKind{9, "epoch started"};
  PartitionRef partition;
  LeaderEpoch leader_epoch;
  Offset start;
  template <class V>
  void fields(V&& v) const {
    v("partition", partition), v("leader epoch", leader_epoch), v("start", start);
  }
};
struct SegmentRolled {
  static constexpr NoteKind kKind{10, "segment rolled"};
  PartitionRef partition;
  Offset base;
  template <class V>
  void fields(V&& v) const {
    v("partition", partition), v("base", base);
  }
};
struct SegmentDeleted {
  static constexpr NoteKind kKind{11, "segment deleted"};
  PartitionRef partition;
  Offset base, next;
  DeleteCause cause = DeleteCause::kTime;
  WallTime largest_timestamp;
  template <class V>
  void fields(V&& v) const {
    v("partition", partition), v("base", base), v("next", next), v("cause", cause),
        v("largest timestamp", largest_timestamp);
  }
};
// The leader's view of the ISR: what is committed and what counts for the high watermark.
struct IsrState {
  static constexpr NoteKind kKind{12, "isr state"};
  PartitionRef partition;
  PartitionEpoch partition_epoch;
  ReplicaSet committed, maximal;
  template <class V>
  void fields(V&& v) const {
    v("partition", partition), v("partition epoch", partition_epoch), v("committed", committed),
        v("maximal", maximal);
  }
};
// The leader answers a produce request's partition.
struct ProduceAnswered {
  static constexpr NoteKind kKind{13, "produce answered"};
  PartitionRef partition;
  Offset base, next;
  std::int16_t error = 0;  // Kafka's error code
  std::int16_t acks = 0;
  template <class V>
  void fields(V&& v) const {
    v("partition", partition), v("base", base), v("next", next), v("error", error), v("acks", acks);
  }
};
// A fetch got OFFSET_OUT_OF_RANGE.
struct OutOfRange {
  static constexpr NoteKind kKind{14, "out of range"};
  PartitionRef partition;
  Offset asked, log_start, log_end;
  LeaderEpoch leader_epoch;
  template <class V>
  void fields(V&& v) const {
    v("partition", partition), v("asked", asked), v("log start", log_start), v("log end", log_end),
        v("leader epoch", leader_epoch);
  }
};
// A consumer was told where the log begins or ends, as `asked` says (ListOffsets: -1 latest, -2
// earliest).
struct EndTold {
  static constexpr NoteKind kKind{67, "end told"};
  PartitionRef partition;
  std::int64_t asked = 0;
  Offset offset;
  LeaderEpoch leader_epoch;
  template <class V>
  void fields(V&& v) const {
    v("partition", partition), v("asked", asked), v("offset", offset),
        v("leader epoch", leader_epoch);
  }
};
// Compaction put one segment in the place of those that held [base, next).
struct SegmentCompacted {
  static constexpr NoteKind kKind{68, "segment compacted"};
  PartitionRef partition;
  Offset base, next;
  std::int64_t records = 0, removed = 0;  // left, and gone
  std::int64_t without_key = 0;           // among those that are gone
  std::int64_t bytes = 0, bytes_removed = 0;
  template <class V>
  void fields(V&& v) const {
    v("partition", partition), v("base", base), v("next", next), v("records", records),
        v("removed", removed), v("without key", without_key), v("bytes", bytes),
        v("bytes removed", bytes_removed);
  }
};
// What stands at `offset` cannot be compacted: the log stays as it is while this process runs.
struct CompactionRefused {
  static constexpr NoteKind kKind{69, "compaction refused"};
  PartitionRef partition;
  Offset offset;
  CompactionObstacle obstacle = CompactionObstacle::kDamage;
  template <class V>
  void fields(V&& v) const {
    v("partition", partition), v("offset", offset), v("obstacle", obstacle);
  }
};
struct DirectoryOffline {
  static constexpr NoteKind kKind{15, "directory offline"};
  template <class V>
  void fields(V&&) const {}
};

}  // namespace logarium::note
