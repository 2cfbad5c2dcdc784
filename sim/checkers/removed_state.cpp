#include "sim/checkers/removed_state.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "engine/base/note_list.hpp"
#include "engine/group/changes.hpp"
#include "engine/metadata/partition.hpp"
#include "engine/protocol/messages/delete_topics.hpp"
#include "sim/checkers/checker.hpp"
#include "sim/checkers/coordinator_log.hpp"
#include "sim/checkers/properties.hpp"

namespace logarium::checkers {

const NoteSet RemovedState::kInterests =
    NoteSet::of<note::LogStartMoved, note::GroupCoordinatorLoaded,
                note::TransactionCoordinatorLoaded, note::TopicDeleted>();

void RemovedState::hear(const protocol::DeleteTopicsRequest& request) {
  names_to_delete_.insert(request.topic_names.begin(), request.topic_names.end());
  for (const auto& topic : request.topics) {
    if (topic.name) names_to_delete_.insert(*topic.name);
    ids_to_delete_.insert(topic.topic_id);
  }
}

void RemovedState::hear(const ClusterState& state, const Findings& findings, const EventAt& at,
                        const Note& note) {
  if (const auto* moved = note.get_if<note::LogStartMoved>()) {
    const std::string& topic = state.find(moved->partition)->promise.name;
    const bool asked = moved->cause == note::StartCause::kDeleteRecords;
    if (!metadata::is_internal(topic) || (!asked && moved->cause != note::StartCause::kRetention))
      return;
    const std::string text =
        asked ? "a DeleteRecords request removed records of " + topic
              : fmt::format("retention removed records of {}, whose cleanup.policy includes delete",
                            topic);
    starts_[moved->partition].try_emplace(moved->start, Cause{at.event, at.time, at.node, text});
  } else if (const auto* groups = note.get_if<note::GroupCoordinatorLoaded>()) {
    loaded(state, findings, at, groups->partition);
    for (Loss& loss : losses_) {
      if (!deleted_.contains(groups->partition.topic))
        loss.stored_by = std::min(loss.stored_by, at.event);
    }
  } else if (const auto* transactions = note.get_if<note::TransactionCoordinatorLoaded>()) {
    loaded(state, findings, at, transactions->partition);
  } else if (const auto* gone = note.get_if<note::TopicDeleted>()) {
    // A new controller reports it again.
    if (deleted_.insert(gone->topic).second) deleted(state, at, gone->topic);
  }
}

void RemovedState::loaded(const ClusterState& state, const Findings& findings, const EventAt& at,
                          PartitionRef ref) {
  const PartitionState* home = state.find(ref);
  const ReplicaState* own = home == nullptr ? nullptr : home->replica(state.node(at.node).id);
  if (own != nullptr && explains_start(ref, own->log_start, findings))
    add(state, at, *home, own->log_start, starts_.at(ref).lower_bound(own->log_start)->second);
}

void RemovedState::deleted(const ClusterState& state, const EventAt& at, Uuid topic) {
  for (const PartitionState& home : state.partitions()) {
    const std::string& name = home.promise.name;
    if (home.ref.topic != topic || !metadata::is_internal(name) || home.ghost_end == Offset(0))
      continue;
    if (!names_to_delete_.contains(name) && !ids_to_delete_.contains(topic)) return;
    add(state, at, home, home.ghost_end,
        {at.event, at.time, at.node, "a DeleteTopics request deleted " + name});
    // Its coordinators go on until they learn of it, at the latest until the topic is re-created.
    losses_.back().stored_by = UINT64_MAX;
  }
}

void RemovedState::add(const ClusterState& state, const EventAt& at, const PartitionState& home,
                       Offset below, const Cause& action) {
  const auto partitions = static_cast<std::int32_t>(std::ranges::count(
      state.partitions(), home.ref.topic, [](const auto& one) { return one.ref.topic; }));
  Loss& loss = losses_.emplace_back(Loss{home.ref, partitions,
                                         home.promise.name == coordinator::kOffsetsTopic, below,
                                         action, action.event, at});
  if (!state.transactions().of_coordinators(home.ref)) return;
  const PartitionLedger& ledger = state.transactions().of(home);
  for (const auto& one : ledger.unfinished) loss.open.insert(one.first);
  for (const LedgerBatch& batch : ledger.batches) {
    if (batch.next <= below || batch.is_control()) continue;
    for (const auto& kept : transactions_in(ledger.records_of(batch))) loss.open.erase(kept.first);
  }
}

bool RemovedState::Loss::keeps(const std::string& group) const {
  return of_groups && group::partition_for(group, partitions) == partition.partition;
}

bool RemovedState::explains_start(PartitionRef partition, Offset start,
                                  const Findings& findings) const {
  const auto known = starts_.find(partition);
  return known != starts_.end() && start > Offset(0) && start <= known->second.rbegin()->first &&
         std::ranges::none_of(findings.violations(), [](const Violation& one) {
           return one.property.id == kRetention.id;
         });
}

bool RemovedState::took_group(const std::string& group, std::uint64_t event,
                              std::uint64_t by) const {
  bool took = false;
  for (const Loss& loss : losses_) {
    if (event <= loss.stored_by && loss.at.event <= by && loss.keeps(group))
      took = loss.missed = true;
  }
  return took;
}

bool RemovedState::took_transaction(const std::string& id, std::uint64_t by) const {
  return std::ranges::any_of(
      losses_, [&](const Loss& loss) { return loss.at.event <= by && loss.open.contains(id); });
}

bool RemovedState::took_anything() const {
  return std::ranges::any_of(losses_,
                             [](const Loss& loss) { return loss.missed || !loss.open.empty(); });
}

void RemovedState::report(const ClusterState& state, Findings& findings) const {
  const std::vector<ExcuseUse> uses = findings.excuses();
  std::map<PartitionRef, Offset> reported;
  for (const Loss& loss : losses_) {
    const auto noticed = [&](const GroupState& group) {
      return loss.missed && loss.keeps(group.name) &&
             std::ranges::any_of(uses, [&](const ExcuseUse& use) {
               return use.excuse == Excuse::kLostGroupState && use.last_event >= loss.at.event &&
                      use.first.subject == group.text();
             });
    };
    Offset& from = reported[loss.partition];
    if (from >= loss.below ||
        (loss.open.empty() && std::ranges::none_of(state.groups().all(), noticed)))
      continue;
    std::vector<Cause> causes{loss.action};
    if (loss.at.event > loss.action.event)
      causes.push_back({loss.at.event, loss.at.time, loss.at.node,
                        "became the coordinator without those records"});
    findings.explained(
        {loss.partition, std::exchange(from, loss.below), loss.below, loss.at.event, loss.at.time,
         fmt::format("{} lost: {}", loss.of_groups ? "group state was" : "open transactions were",
                     loss.action.text),
         std::move(causes)});
  }
}

}  // namespace logarium::checkers
