// ClusterState: the transaction markers that compaction has removed before a replica copied them.
#include <fmt/format.h>

#include <algorithm>

#include "engine/base/note_replica.hpp"
#include "engine/base/note_transaction.hpp"
#include "sim/checkers/cluster_state.hpp"
#include "sim/checkers/names.hpp"

namespace logarium::checkers {
namespace {

void forget_from(ReplicaState& replica, Offset end) {
  std::erase_if(replica.open_transactions, [end](const auto& one) { return one.second >= end; });
}

// The replica's log has just grown. It has missed the marker of each open transaction that has
// ended below, unless the next note says that this very batch is the marker.
void add_missed(const PartitionLedger& ledger, PartitionState& partition,
                const ReplicaState& replica, const EventAt& at) {
  for (const auto& [producer, first] : replica.open_transactions) {
    const std::optional<Bracket> bracket = ledger.bracket_at(first);
    if (!bracket || bracket->producer != producer || !bracket->marker ||
        *bracket->marker >= std::min(replica.log_end, partition.compacted_below) ||
        partition.rewritten(first) || partition.missed_marker(replica.id, first) != nullptr)
      continue;
    const bool commits = bracket->outcome == note::TransactionOutcome::kCommitted;
    partition.missed_markers.push_back(
        {replica.id, first, *bracket->marker,
         Cause{at.event, at.time, at.node,
               fmt::format("{} missed the {} marker at offset {}, which compaction had removed "
                           "after delete.retention.ms",
                           name_of(replica.id), commits ? "commit" : "abort",
                           bracket->marker->value())}});
  }
}

}  // namespace

const MissedMarker* PartitionState::missed_marker(NodeId id, Offset first) const {
  const auto found = std::ranges::find_if(missed_markers, [&](const MissedMarker& one) {
    return one.replica == id && one.first == first;
  });
  return found == missed_markers.end() ? nullptr : &*found;
}

void ClusterState::follow_markers(const At& at, const Note& note) {
  if (const auto* appended = note.get_if<note::Appended>()) {
    PartitionState& state = partition(appended->partition);
    if (appended->role != note::Role::kLeader && state.compacted_below > Offset(0))
      add_missed(transactions_.of(state), state, replica(at, state), at);
  } else if (const auto* began = note.get_if<note::TransactionBegan>()) {
    replica(at, began->partition).open_transactions[began->producer] = began->first;
  } else if (const auto* ended = note.get_if<note::TransactionEnded>()) {
    ReplicaState& own = replica(at, ended->partition);
    own.open_transactions.erase(ended->producer);
    std::erase_if(partition(ended->partition).missed_markers, [&](const MissedMarker& one) {
      return one.replica == own.id && one.marker == ended->marker;
    });
  } else if (const auto* cut = note.get_if<note::Truncated>()) {
    // A log that starts over has no records left.
    forget_from(replica(at, cut->partition), cut->to > cut->from ? Offset(0) : cut->to);
  } else if (const auto* opened = note.get_if<note::ReplicaOpened>()) {
    forget_from(replica(at, opened->partition), opened->log_end);
  }
}

}  // namespace logarium::checkers
