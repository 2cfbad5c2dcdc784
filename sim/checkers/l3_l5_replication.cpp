#include <fmt/format.h>

#include <algorithm>
#include <bit>
#include <map>

#include "engine/base/note_replica.hpp"
#include "sim/checkers/liveness.hpp"
#include "sim/checkers/properties.hpp"
#include "sim/world/world.hpp"

namespace logarium::checkers {
namespace {

// Property L3.
class ReplicasCatchUp final : public CheckerOf<ReplicasCatchUp> {
 public:
  [[nodiscard]] Property property() const override { return kReplicasCatchUp; }
  [[nodiscard]] NoteSet interests() const override { return NoteSet::of<note::Truncated>(); }
  void on_note(const ClusterState&, const ClusterState::At& at, const Note& note,
               Findings&) override {
    truncated_[{at.node, note.get<note::Truncated>().partition}] = at.time;
  }
  void at_end(const ClusterState& state, const world::World& world, const Moment& moment,
              Findings& findings) override {
    const Duration bound = LivenessBounds::of(world).replication;
    for (const PartitionState& partition : state.partitions()) {
      if (partition.deleted || !partition.leader) continue;
      const ReplicaState* leader = partition.replica(*partition.leader);
      if (leader == nullptr || !partition.legitimate(*leader)) continue;  // L2 judges that
      for (const NodeId id : partition.replicas) {
        const ReplicaState* replica = partition.replica(id);
        if (moment.healed()) findings.checked(kReplicasCatchUp);
        if (replica != nullptr && !partition.in(partition.isr, id) &&
            kept_out_by_rot(state, world, partition, *leader, *replica)) {
          findings.excuse(kReplicasCatchUp, Excuse::kBitRot,
                          {moment.event, partition.ref, {}, name_of(id)});
          continue;
        }
        check_in_sync(state, world, partition, id, moment, bound, findings);
      }
      check_committed(partition, *leader, moment, bound, findings);
    }
  }

 private:
  // When a follower that lacks committed records last came closer. A long log takes any time to
  // copy, but a follower that keeps truncating gets nowhere.
  [[nodiscard]] Instant last_progress(const PartitionState& partition, NodeId id,
                                      Duration bound) const {
    const ReplicaState* replica = partition.replica(id);
    if (replica == nullptr || replica->log_end >= partition.ghost_end) return Instant{0};
    const auto last = truncated_.find({replica->node, partition.ref});
    return last != truncated_.end() && replica->written - last->second < bound / 2
               ? Instant{0}
               : replica->written;
  }
  void check_in_sync(const ClusterState& state, const world::World& world,
                     const PartitionState& partition, NodeId id, const Moment& moment,
                     Duration bound, Findings& findings) const {
    const NodeState* node = state.server(id);
    const bool alive =
        node != nullptr && node->up && !node->fenced && !node->in_controlled_shutdown;
    if (!alive || partition.in(partition.isr, id)) return;
    const Instant since =
        std::max({partition.changed, partition.placed, node->started, node->registration_changed,
                  last_progress(partition, id, bound)});
    if (!overdue(moment, since, bound) ||
        !overdue(moment, last_throttled_copy(state, world, partition, id), bound))
      return;
    report(
        findings, moment_of(moment, *state.server_index(id)),
        {fmt::format("{} is running but does not rejoin the ISR of {}", name_of(id),
                     name_of(partition.ref)),
         "every live replica in the ISR", lasted_text(moment, since, bound), causes_in(partition)});
  }
  void check_committed(const PartitionState& partition, const ReplicaState& leader,
                       const Moment& moment, Duration bound, Findings& findings) const {
    if (std::popcount(partition.isr.value()) < partition.effective_min_isr()) return;
    if (leader.high_watermark >= leader.log_end) return;
    const Instant since = std::max(partition.changed, leader.written);
    if (!overdue(moment, since, bound)) return;
    report(findings, moment_of(moment, leader.node),
           {fmt::format("the last records of {} are never committed", name_of(partition.ref)),
            fmt::format("high watermark {}", leader.log_end.value()),
            fmt::format("high watermark {}, {}", leader.high_watermark.value(),
                        lasted_text(moment, since, bound)),
            causes_in(partition)});
  }

  std::map<std::pair<NodeIndex, PartitionRef>, Instant> truncated_;
};

// Property L5; a change of the ISR that is on its way for ever blocks every later one.
class IsrChangeResolves final : public CheckerOf<IsrChangeResolves> {
 public:
  [[nodiscard]] Property property() const override { return kIsrChangeResolves; }
  void at_end(const ClusterState& state, const world::World& world, const Moment& moment,
              Findings& findings) override {
    const Duration bound = LivenessBounds::of(world).alter_partition;
    for (const PartitionState& partition : state.partitions()) {
      for (const ReplicaState& replica : partition.states) {
        if (!replica.leading) continue;
        if (moment.healed()) findings.checked(kIsrChangeResolves);
        if (!isr_change_in_flight(world, partition.ref, replica.node)) continue;
        const Instant since = std::max(replica.isr_changed, state.node(replica.node).started);
        if (!overdue(moment, since, bound)) continue;
        report(findings, moment_of(moment, replica.node),
               {fmt::format("an ISR change of {} is never answered", name_of(partition.ref)),
                "a response from the controller, or new metadata",
                lasted_text(moment, since, bound), causes_in(partition)});
      }
    }
  }
};

}  // namespace

std::unique_ptr<Checker> make_replicas_catch_up() { return std::make_unique<ReplicasCatchUp>(); }
std::unique_ptr<Checker> make_isr_change_resolves() {
  return std::make_unique<IsrChangeResolves>();
}

}  // namespace logarium::checkers
