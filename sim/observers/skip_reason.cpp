#include "sim/observers/skip_reason.hpp"

#include "sim/checkers/group_judgement.hpp"

namespace logarium::run {

history::Skip missing_offset(const checkers::ClusterState& state, const history::History& history,
                             history::ReaderId reader, PartitionRef ref) {
  const history::Reading* reading = history.reading(reader, ref);
  const checkers::GroupState* group =
      state.groups().find(group_ref(history.readers()[reader].group));
  const checkers::GroupPartition* stored = group == nullptr ? nullptr : group->find(ref);
  const bool lost = stored != nullptr && stored->last_written &&
                    checkers::forgotten(state, *group, stored->last_written->event);
  if (lost) return history::Skip::kOffsetsLost;
  // A commit of -1 takes the offset away.
  if (stored != nullptr && stored->last_written && stored->last_written->offset < Offset(0))
    return history::Skip::kNoCommittedOffset;
  // The history has no commits of transactions.
  const bool removed = stored != nullptr && stored->stamp && !stored->last_written;
  if (removed && stored->deleted) return history::Skip::kOffsetsDeleted;
  return removed || (reading != nullptr && reading->committed) ? history::Skip::kOffsetsExpired
                                                               : history::Skip::kNoCommittedOffset;
}

bool is_superseded(const checkers::ClusterState& state, world::NodeIndex member, PartitionRef ref) {
  const checkers::GroupState* group = state.groups().group_of(member);
  const checkers::GroupPartition* shared = group == nullptr ? nullptr : group->find(ref);
  const checkers::Owner* own = shared == nullptr ? nullptr : shared->owner(member);
  return own != nullptr && own != &shared->owners.back() &&
         own->assigned_in < shared->owners.back().assigned_in;
}

history::Skip reason_for(const note::PositionReset& reset, const checkers::ClusterState& state,
                         history::Skip missing, bool without_offset) {
  using history::Skip;
  const checkers::PartitionState* partition = state.find(reset.partition);
  if (reset.cause == note::ResetCause::kOutOfRange) return Skip::kOutOfRange;
  if (reset.cause == note::ResetCause::kTruncation) return Skip::kTruncation;
  if (partition != nullptr && reset.to <= partition->ghost_start) return Skip::kOutOfRange;
  if (reset.cause == note::ResetCause::kRecreated) return Skip::kRecreated;
  if (!without_offset) {
    return reset.cause == note::ResetCause::kSeek ? Skip::kSeek : Skip::kCommittedEarly;
  }
  return missing;
}

}  // namespace logarium::run
