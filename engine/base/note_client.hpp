#pragma once
// Notes of producers and consumers. note.hpp says what notes are.

#include <cstdint>

#include "engine/base/ids.hpp"
#include "engine/base/note.hpp"
#include "engine/base/note_values.hpp"

namespace logarium::note {

struct ProducerIdAssigned {
  static constexpr NoteKind kKind{35, "producer id assigned"};
  ProducerId id;
  ProducerEpoch epoch;
  template <class V>
  void fields(V&& v) const {
    v("id", id), v("epoch", epoch);
  }
};
// A batch leaves the producer, for the attempt-th time (from 1).
struct BatchSent {
  static constexpr NoteKind kKind{36, "batch sent"};
  PartitionRef partition;
  std::uint64_t content = 0;
  std::int32_t records = 0, attempt = 0;
  Sequence sequence;  // -1 without idempotence
  template <class V>
  void fields(V&& v) const {
    v("partition", partition), v("content", content), v("records", records), v("attempt", attempt),
        v("sequence", sequence);
  }
};
struct BatchAcked {
  static constexpr NoteKind kKind{37, "batch acked"};
  PartitionRef partition;
  Offset base;  // -1 with acks=0, or when the broker does not know it
  std::int32_t records = 0;
  std::int16_t acks = 0;
  std::uint64_t content = 0;
  template <class V>
  void fields(V&& v) const {
    v("partition", partition), v("base", base), v("records", records), v("acks", acks),
        v("content", content);
  }
};
// The producer gave the batch up; it may be in the log nevertheless.
struct BatchFailed {
  static constexpr NoteKind kKind{38, "batch failed"};
  PartitionRef partition;
  std::uint64_t content = 0;
  std::int32_t records = 0;
  std::int16_t error = 0;
  template <class V>
  void fields(V&& v) const {
    v("partition", partition), v("content", content), v("records", records), v("error", error);
  }
};
// A batch was too large. One note for each part that takes its place.
struct BatchSplit {
  static constexpr NoteKind kKind{86, "batch split"};
  PartitionRef partition;
  std::uint64_t whole = 0, content = 0;
  std::int32_t records = 0;  // of the part
  template <class V>
  void fields(V&& v) const {
    v("partition", partition), v("whole", whole), v("content", content), v("records", records);
  }
};
// The records [base, next) of a batch were handed to the application.
struct Delivered {
  static constexpr NoteKind kKind{39, "delivered"};
  PartitionRef partition;
  Offset base, next;
  LeaderEpoch leader_epoch;
  std::uint64_t content = 0;  // of the whole batch
  template <class V>
  void fields(V&& v) const {
    v("partition", partition), v("base", base), v("next", next), v("leader epoch", leader_epoch),
        v("content", content);
  }
};
struct PositionReset {
  static constexpr NoteKind kKind{40, "position reset"};
  PartitionRef partition;
  Offset from, to;
  ResetCause cause = ResetCause::kOutOfRange;
  template <class V>
  void fields(V&& v) const {
    v("partition", partition), v("from", from), v("to", to), v("cause", cause);
  }
};
// A consumer saw by OffsetForLeaderEpoch that its position was truncated (KIP-320).
struct TruncationDetected {
  static constexpr NoteKind kKind{41, "truncation detected"};
  PartitionRef partition;
  Offset position, end;
  template <class V>
  void fields(V&& v) const {
    v("partition", partition), v("position", position), v("end", end);
  }
};

}  // namespace logarium::note
