#include "sim/checkers/base_checker.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <iterator>
#include <ranges>
#include <utility>

#include "sim/checkers/coordinator_log.hpp"
#include "sim/checkers/group_judgement.hpp"

namespace logarium::checkers {

std::vector<Cause> recent_causes(const PartitionState& partition) {
  static constexpr std::size_t kMost = 8;
  std::vector<Cause> causes;
  const std::size_t count = partition.losses.size();
  for (std::size_t i = count - std::min(count, kMost); i < count; ++i) {
    causes.push_back(partition.losses[i].cause);
  }
  for (const MissedMarker& one :
       partition.missed_markers | std::views::reverse | std::views::take(2))
    causes.insert(std::ranges::upper_bound(causes, one.cause.event, {}, &Cause::event), one.cause);
  return causes;
}

Origin causes_in(const PartitionState& partition) { return {recent_causes(partition), nullptr}; }

Origin records_of(const PartitionState& partition) {
  return {recent_causes(partition), &partition};
}

Origin with_loss(Origin origin, const PartitionState& partition, const ReplicaState* replica) {
  using Kind = LossEvent::Kind;
  if (replica == nullptr) return origin;
  const auto last = std::find_if(
      partition.losses.rbegin(), partition.losses.rend(), [replica](const LossEvent& loss) {
        return loss.replica == replica->id &&
               (loss.kind == Kind::kWipe || loss.kind == Kind::kTruncation ||
                loss.kind == Kind::kRecoveryCut);
      });
  if (last == partition.losses.rend()) return origin;
  // A log that has grown since then lacks its records for another reason.
  if ((last->kind == Kind::kWipe ? Offset(0) : last->from) == replica->log_end)
    origin.loss = last->cause;
  return origin;
}

void tell(const Property& property, const ServerStep& step, PartitionRef ref, Findings& findings,
          Words words) {
  const PartitionState& partition = *step.state.find(ref);
  const NodeState& node = step.state.node(step.at.node);
  if (node.rot_in(partition)) {
    findings.excuse(property, Excuse::kBitRot, {step.at.event, ref, {}, name_of(node.id)});
    return;
  }
  words.origin = records_of(partition);
  tell(property, step.at, findings, std::move(words));
}

void tell(const Property& property, const ClusterState& state, GroupRef group, const EventAt& at,
          Findings& findings, Words words) {
  const GroupState* known = state.groups().find(group);
  const PartitionState* home = known == nullptr ? nullptr : home_of(state, *known);
  if (home != nullptr && state.node(at.node).rot_in(*home)) {
    findings.excuse(property, Excuse::kBitRot, scope_of(state, *known, at.event));
    return;
  }
  tell(property, at, findings, std::move(words));
}

Origin causes_in(const GroupState& group) { return {group.rebalances, nullptr}; }

Origin causes_in(const GroupState& group, const GroupPartition& partition) {
  std::vector<Cause> causes;
  std::merge(group.rebalances.begin(), group.rebalances.end(), partition.changes.begin(),
             partition.changes.end(), std::back_inserter(causes),
             [](const Cause& a, const Cause& b) { return a.event < b.event; });
  return {std::move(causes), nullptr};
}

void tell(const Property& property, const ClusterState::At& at, Findings& findings, Words words) {
  const PartitionState* partition = words.origin.records_of;
  if (partition != nullptr && partition->misled()) {
    findings.excuse(property, Excuse::kCorruptHeader, {at.event, partition->ref});
    return;
  }
  findings.violation({property, at.event, at.time, at.node, std::move(words.explanation),
                      std::move(words.expected), std::move(words.seen),
                      std::move(words.origin.causes), std::move(words.fork),
                      std::move(words.origin.loss)});
}

std::optional<Excuse> out_of_sequence(const ClusterState& state, const PartitionState& partition,
                                      Offset offset) {
  if (partition.rewritten(offset)) return Excuse::kLostRecords;
  if (const auto lost = taken_for_retry(state, partition, offset)) return lost;
  const std::size_t at = entry_at(partition.ghost, offset);
  const ContentNumber sent = at == partition.ghost.size() ? kNoContent : partition.ghost[at].sent;
  if (sent != kNoContent && state.producer_expiry().explains(partition.ref, partition.ghost[at])) {
    return Excuse::kExpiredProducer;
  }
  if (sent == kNoContent ||
      !state.sends().sent_anew(partition.ref, state.sends().at(partition.ref, sent))) {
    return std::nullopt;
  }
  return Excuse::kSentAgain;
}

}  // namespace logarium::checkers
