#pragma once
// Notes of one replica's log, from what was said of its offsets before and now.

#include <optional>
#include <vector>

#include "engine/base/ids.hpp"
#include "engine/base/note.hpp"
#include "engine/base/note_values.hpp"

namespace logarium::attach {

// What a broker said of its replica of a partition.
struct ReplicaOffsets {
  std::optional<Offset> start, end;
  std::optional<Offset> committed;  // the high watermark; leaders tell it
  // In which epochs the first and the last record were written; -1: not told.
  LeaderEpoch first_epoch{-1}, last_epoch{-1};
  // The last stable offset, asked for after the high watermark; leaders tell it.
  std::optional<Offset> stable = std::nullopt;
};

// Where the epochs of a partition's leaders begin, as far as it was seen. All replicas are told of
// by the same list: answers that came at different instants must not look like histories that
// differ.
struct SeenEpoch {
  LeaderEpoch epoch{-1};  // -1: not known
  Offset start;
};
using SeenEpochs = std::vector<SeenEpoch>;

// A replica's log as it was last told of. -1: not known.
struct SeenLog {
  Offset start{-1}, end{-1}, committed{-1};
  Offset unstable{-1};  // the last stable offset while it is below the high watermark
};

// Appends what has changed, and remembers it. REQUIRES: told.end.
struct LogNotes {
  PartitionRef partition;
  note::Role role = note::Role::kFollower;
  const SeenEpochs& epochs;

  void see(SeenLog& log, const ReplicaOffsets& told, std::vector<Note>& notes) const;

 private:
  void see_offsets(SeenLog& log, const ReplicaOffsets& told, std::vector<Note>& notes) const;
  void found(const SeenLog& log, std::vector<Note>& notes) const;
  void grown(Offset from, Offset to, std::vector<Note>& notes) const;
};

}  // namespace logarium::attach
