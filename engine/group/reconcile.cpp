#include "engine/group/reconcile.hpp"

#include <algorithm>
#include <iterator>
#include <utility>

#include "engine/base/ensure.hpp"
#include "engine/base/state_visitor.hpp"
#include "engine/config/rules.hpp"

namespace logarium::group {
namespace {

PartitionSet common(const PartitionSet& a, const PartitionSet& b) {
  PartitionSet out;
  std::set_intersection(a.begin(), a.end(), b.begin(), b.end(), std::back_inserter(out));
  return out;
}

PartitionSet without(const PartitionSet& a, const PartitionSet& b) {
  PartitionSet out;
  std::set_difference(a.begin(), a.end(), b.begin(), b.end(), std::back_inserter(out));
  return out;
}

// Who says nothing of what it owns may own anything.
bool still_owns(const std::optional<PartitionSet>& owned, const PartitionSet& revoked) {
  return !owned || !common(*owned, revoked).empty();
}

bool has_partition(const PartitionSet& partitions, PartitionRef partition) {
  return std::binary_search(partitions.begin(), partitions.end(), partition);
}

// The member keeps its epoch until it has revoked all that is not in `kept`.
Reading revoke_all_but(const Reading& now, PartitionSet kept, const PartitionSet& pending) {
  Reading next;
  next.epoch = next.previous_epoch = now.epoch;
  next.state = MemberState::kUnrevoked;
  next.revoking = without(now.assigned, kept);
  next.revoking.insert(next.revoking.end(), pending.begin(), pending.end());
  tidy(next.revoking);
  next.assigned = std::move(kept);
  for (const AssignmentEpoch& one : now.assignment_epochs) {
    if (has_partition(next.assigned, one.partition) ||
        has_partition(next.revoking, one.partition)) {
      next.assignment_epochs.push_back(one);
    }
  }
  return next;
}

// A member that is still revoking also loses the topics that it has unsubscribed from.
Reading while_revoking(const Reading& now, const Goal& goal) {
  if (goal.new_topics == nullptr) return now;
  PartitionSet kept = now.assigned;
  keep_topics(kept, *goal.new_topics);
  return kept == now.assigned ? now : revoke_all_but(now, std::move(kept), now.revoking);
}

std::vector<OwnedPartitions> with_epochs(const PartitionSet& partitions, const Reading& reading) {
  std::vector<OwnedPartitions> topics = to_topics<OwnedPartitions>(partitions);
  for (OwnedPartitions& topic : topics) {
    std::vector<std::int32_t>& epochs = topic.assignment_epochs.emplace();
    for (const std::int32_t index : topic.partitions) {
      epochs.push_back(reading.assignment_epoch({topic.topic_id, PartitionIndex(index)})
                           .value_or(std::max(reading.epoch, 0)));
    }
  }
  return topics;
}

void read_epochs(const std::vector<OwnedPartitions>& topics, Reading& reading) {
  for (const OwnedPartitions& topic : topics) {
    const bool has_epochs =
        topic.assignment_epochs && topic.assignment_epochs->size() == topic.partitions.size();
    for (std::size_t i = 0; i < topic.partitions.size(); ++i) {
      reading.assignment_epochs.push_back(
          {{topic.topic_id, PartitionIndex(topic.partitions[i])},
           has_epochs ? (*topic.assignment_epochs)[i] : std::max(reading.epoch, 0)});
    }
  }
}

bool by_partition(const AssignmentEpoch& a, const AssignmentEpoch& b) {
  return a.partition < b.partition;
}

}  // namespace

void AssignmentEpoch::describe(StateVisitor& v) const {
  visit(v, "partition", partition), visit(v, "epoch", epoch);
}

std::optional<std::int32_t> Reading::assignment_epoch(PartitionRef partition) const {
  const auto at = std::lower_bound(assignment_epochs.begin(), assignment_epochs.end(),
                                   AssignmentEpoch{partition}, by_partition);
  if (at == assignment_epochs.end() || at->partition != partition) return std::nullopt;
  return at->epoch;
}

void Reading::describe(StateVisitor& v) const {
  visit(v, "epoch", epoch), visit(v, "previous epoch", previous_epoch), visit(v, "state", state);
  visit(v, "assigned", assigned), visit(v, "revoking", revoking);
  visit(v, "assignment epochs", assignment_epochs);
}

Reading reading_of(const CurrentAssignmentValue& value) {
  Reading reading;
  reading.epoch = value.member_epoch;
  reading.previous_epoch = value.previous_member_epoch;
  reading.state = static_cast<MemberState>(value.state);
  reading.assigned = to_set(value.assigned_partitions);
  reading.revoking = to_set(value.partitions_pending_revocation);
  read_epochs(value.assigned_partitions, reading);
  read_epochs(value.partitions_pending_revocation, reading);
  std::stable_sort(reading.assignment_epochs.begin(), reading.assignment_epochs.end(),
                   by_partition);
  return reading;
}

CurrentAssignmentValue record_value_of(const Reading& reading) {
  CurrentAssignmentValue value;
  value.member_epoch = reading.epoch;
  value.previous_member_epoch = reading.previous_epoch;
  value.state = static_cast<std::int8_t>(reading.state);
  value.assigned_partitions = with_epochs(reading.assigned, reading);
  value.partitions_pending_revocation = with_epochs(reading.revoking, reading);
  return value;
}

void tidy(PartitionSet& partitions) {
  std::sort(partitions.begin(), partitions.end());
  partitions.erase(std::unique(partitions.begin(), partitions.end()), partitions.end());
}

void keep_topics(PartitionSet& partitions, const std::vector<Uuid>& topics) {
  std::erase_if(partitions, [&topics](const PartitionRef& partition) {
    return !std::binary_search(topics.begin(), topics.end(), partition.topic);
  });
}

// ---- claims -------------------------------------------------------------------------------------

void Claims::change(std::map<PartitionRef, Count>& counts, const PartitionSet& partitions,
                    std::uint32_t Count::*which, std::uint32_t by) {
  for (const PartitionRef& partition : partitions) {
    const auto at = counts.try_emplace(partition).first;
    at->second.*which += by;
    if (at->second.reading == 0 && at->second.revoking == 0) counts.erase(at);
  }
}

void Claims::add(const Reading& reading) {
  change(counts_, reading.assigned, &Count::reading, 1);
  change(counts_, reading.revoking, &Count::revoking, 1);
}

void Claims::drop(const Reading& reading) {
  constexpr std::uint32_t kOneLess = ~std::uint32_t{0};  // wraps
  change(counts_, reading.assigned, &Count::reading, kOneLess);
  change(counts_, reading.revoking, &Count::revoking, kOneLess);
}

bool Claims::free(PartitionRef partition, const Rules& rules) const {
  const auto at = counts_.find(partition);
  if (at == counts_.end()) return true;
  return at->second.reading == 0 && !rules.on(Rule::kWaitForRevokedPartitions);
}

// ---- a member -----------------------------------------------------------------------------------

Reading next_step(const Reading& now, const Goal& goal, const Claims& claims,
                  const std::optional<PartitionSet>& owned, const Rules& rules) {
  ENSURE(now.state != MemberState::kUnknown);
  const bool unsubscribed =
      goal.new_topics != nullptr && !without(now.assigned, goal.partitions).empty();
  if (now.state == MemberState::kStable && now.epoch == goal.epoch && !unsubscribed) return now;
  if (now.state == MemberState::kUnrevoked && still_owns(owned, now.revoking)) {
    return while_revoking(now, goal);
  }
  PartitionSet kept = common(now.assigned, goal.partitions);
  if (kept != now.assigned && still_owns(owned, without(now.assigned, kept))) {
    return revoke_all_but(now, std::move(kept), {});
  }
  Reading next;
  next.previous_epoch = now.epoch;
  next.epoch = goal.epoch;
  for (const PartitionRef& partition : goal.partitions) {
    const bool keeps = has_partition(kept, partition);
    // The claim on a partition that the member has just revoked is its own.
    if (!keeps && !has_partition(now.revoking, partition) && !claims.free(partition, rules)) {
      next.state = MemberState::kUnreleased;
      continue;
    }
    next.assigned.push_back(partition);
    next.assignment_epochs.push_back(
        {partition, keeps ? now.assignment_epoch(partition).value_or(goal.epoch) : goal.epoch});
  }
  return next;
}

bool waits_for_others(const Reading& now, const PartitionSet& goal, const Claims& claims,
                      const Rules& rules) {
  const PartitionSet missing = without(goal, now.assigned);
  return std::any_of(missing.begin(), missing.end(),
                     [&](const PartitionRef& partition) { return !claims.free(partition, rules); });
}

}  // namespace logarium::group
