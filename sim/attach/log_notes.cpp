#include "sim/attach/log_notes.hpp"

#include <algorithm>

#include "engine/base/note_replica.hpp"
#include "engine/base/note_transaction.hpp"

namespace logarium::attach {
namespace {

// Calls each with [base, next) and its epoch; epochs ascend from the first range's start.
template <class F>
void in_pieces(const SeenEpochs& epochs, Offset from, Offset to, F&& each) {
  for (std::size_t i = 0; i <= epochs.size() && from < to; ++i) {
    const Offset end = i < epochs.size() ? std::min(epochs[i].start, to) : to;
    if (end <= from) continue;
    each(from, end, i == 0 ? LeaderEpoch(-1) : epochs[i - 1].epoch);
    from = end;
  }
}

}  // namespace

void LogNotes::see(SeenLog& log, const ReplicaOffsets& told, std::vector<Note>& notes) const {
  if (log.end < Offset(0)) log.unstable = Offset(-1);
  see_offsets(log, told, notes);
  if (!told.stable && role == note::Role::kLeader) return;
  const Offset unstable = told.stable && *told.stable < log.committed ? *told.stable : Offset(-1);
  if (unstable == log.unstable) return;
  log.unstable = unstable;
  notes.emplace_back(note::UnstableFrom{partition, unstable, ProducerId(-1)});
}

void LogNotes::see_offsets(SeenLog& log, const ReplicaOffsets& told,
                           std::vector<Note>& notes) const {
  const SeenLog before = log;
  log.end = *told.end;
  log.start = std::min(told.start.value_or(before.start), log.end);
  // A leader that is new cannot tell it for a moment.
  if (told.committed || role == note::Role::kFollower) {
    log.committed = told.committed.value_or(Offset(-1));
  }
  if (before.end < Offset(0)) return found(log, notes);
  if (log.end > before.end) {
    grown(before.end, log.end, notes);
  } else if (log.end < before.end) {
    notes.emplace_back(
        note::Truncated{partition, before.end, log.end, note::TruncateCause::kDivergingEpoch, 0});
  }
  if (log.start > before.start) {
    notes.emplace_back(note::LogStartMoved{partition, log.start, note::StartCause::kRetention});
  }
  if (log.committed != before.committed) {
    const LeaderEpoch epoch = epochs.empty() ? LeaderEpoch(-1) : epochs.back().epoch;
    notes.emplace_back(note::HighWatermarkMoved{partition, log.committed, epoch, role, 0});
  }
}

void LogNotes::found(const SeenLog& log, std::vector<Note>& notes) const {
  in_pieces(epochs, std::max(log.start, Offset(0)), log.end,
            [&](Offset base, Offset next, LeaderEpoch epoch) {
              notes.emplace_back(note::BatchRecovered{partition, base, next, epoch, 0});
            });
  notes.emplace_back(
      note::ReplicaOpened{partition, std::max(log.start, Offset(0)), log.end, log.committed, 0});
  notes.emplace_back(note::Synced{partition, Offset(-1)});
}

void LogNotes::grown(Offset from, Offset to, std::vector<Note>& notes) const {
  in_pieces(epochs, from, to, [&](Offset base, Offset next, LeaderEpoch epoch) {
    notes.emplace_back(note::Appended{partition, base, next, epoch, role, 0, 0});
  });
}

}  // namespace logarium::attach
