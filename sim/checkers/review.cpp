#include "sim/checkers/review.hpp"

#include <algorithm>
#include <array>
#include <set>

#include "engine/base/note_cluster.hpp"
#include "sim/checkers/properties.hpp"
#include "sim/world/world.hpp"

namespace logarium::checkers {
namespace {

// Their checkers' at_end() changes nothing and needs no converged cluster.
constexpr std::array kReviewed = {kNoAcknowledgedLoss.id, kOneOutcome.id,      kZombiesFenced.id,
                                  kExactlyOnce.id,        kTransactionsEnd.id, kLostWrite.id,
                                  kNoPollSkip.id,         kAtLeastOnce.id};
constexpr Duration kOneIncident = seconds(1);  // it truncates or deletes many partitions
constexpr std::uint64_t kPassesMax = 4;        // of earlier reviews over the history, in all

bool lacks_records(const PartitionState& partition, const ReplicaState& replica) {
  return replica.log_end < partition.ghost_end || !partition.agrees(replica, partition.ghost_end);
}

// A broker may lead before the controller reports its election. Until then the ghost does not show
// what clients see.
bool has_unreported_leader(const PartitionState& partition) {
  return !partition.deleted && partition.ref != kMetadataPartition &&
         std::ranges::any_of(partition.states, [&](const ReplicaState& replica) {
           return replica.leading && replica.leader_epoch > partition.leader_epoch;
         });
}

void add_new(const Findings& from, Findings& to) {
  std::set<std::string_view> known;
  for (const Violation& one : to.violations()) known.insert(one.property.id);
  for (const Violation& one : from.violations()) {
    if (!known.contains(one.property.id)) to.violation(one);
  }
}

}  // namespace

bool Review::is_due(const ClusterState& state, const EventAt& at, const Note& note) {
  if (const auto* deleted = note.get_if<note::TopicDeleted>()) {
    return std::ranges::any_of(state.partitions(), [&](const PartitionState& one) {
      return one.ref.topic == deleted->topic && !one.deleted && !one.ghost.empty();
    });
  }
  const auto* leads = note.get_if<note::BecameLeader>();
  const PartitionState* partition = leads == nullptr ? nullptr : state.find(leads->partition);
  if (partition == nullptr || partition->deleted || leads->leader_epoch < partition->leader_epoch)
    return false;
  const ReplicaState* replica = partition->replica(state.node(at.node).id);
  return replica != nullptr && lacks_records(*partition, *replica);
}

void Review::run(std::span<const std::unique_ptr<Checker>> checkers, const ClusterState& state,
                 const world::World& world, const EventAt& at) {
  if ((last_ && at.time < *last_ + kOneIncident) || events_reviewed_ > kPassesMax * at.event)
    return;
  // What Apache Kafka's logs hold is known only at the end.
  if (world.options().foreign != nullptr) return;
  if (std::ranges::any_of(state.partitions(), has_unreported_leader)) return;
  last_ = at.time;
  events_reviewed_ += at.event;
  Findings now;
  for (const auto& checker : checkers) {
    if (std::ranges::count(kReviewed, checker->property().id) > 0)
      checker->at_end(state, world, {.event = at.event, .time = at.time, .healed_since = {}}, now);
  }
  add_new(now, found_);
}

void Review::add_to(Findings& findings) const { add_new(found_, findings); }

}  // namespace logarium::checkers
