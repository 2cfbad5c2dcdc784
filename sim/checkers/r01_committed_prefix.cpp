#include <fmt/format.h>

#include <bit>

#include "engine/base/note_replica.hpp"
#include "sim/checkers/base_checker.hpp"
#include "sim/checkers/fork.hpp"
#include "sim/checkers/properties.hpp"

namespace logarium::checkers {
namespace {

// A replica in the committed ISR that acts by the newest leader epoch holds, below the ghost's
// end, what the ghost holds (property R1; Vanlightly kafka-tlaplus LogMatching).
class CommittedPrefix final : public CheckerOf<CommittedPrefix> {
 public:
  [[nodiscard]] Property property() const override { return kCommittedPrefix; }
  [[nodiscard]] NoteSet interests() const override {
    return NoteSet::of<note::HighWatermarkMoved, note::Appended, note::BecameLeader,
                       note::BecameFollower>();
  }
  [[nodiscard]] NoteSet of_leaders_only() const override {
    return NoteSet::of<note::HighWatermarkMoved>();
  }
  void on_note(const ClusterState& state, const ClusterState::At& at, const Note& note,
               Findings& findings) override {
    if (const auto* moved = note.get_if<note::HighWatermarkMoved>()) {
      const PartitionState& partition = *state.find(moved->partition);
      for (const ReplicaState& replica : partition.states) {
        check(state, partition, replica, at, findings);
      }
    } else if (const auto* appended = note.get_if<note::Appended>()) {
      const PartitionState& partition = *state.find(appended->partition);
      // What lies beyond the ghost is looked at when the high watermark gets there.
      if (appended->base < partition.ghost_end) check_own(state, partition, at, findings);
    } else {
      const auto* leads = note.get_if<note::BecameLeader>();
      const PartitionRef ref =
          leads != nullptr ? leads->partition : note.get<note::BecameFollower>().partition;
      check_own(state, *state.find(ref), at, findings);
    }
  }

 private:
  void check_own(const ClusterState& state, const PartitionState& partition,
                 const ClusterState::At& at, Findings& findings) const {
    const ReplicaState* replica = partition.replica(state.node(at.node).id);
    if (replica != nullptr) check(state, partition, *replica, at, findings);
  }
  void check(const ClusterState& state, const PartitionState& partition,
             const ReplicaState& replica, const ClusterState::At& at, Findings& findings) const {
    if (!partition.current(replica) || !partition.in(partition.isr, replica.id)) return;
    // R4 judges it when it is elected.
    if (!partition.leader &&
        (state.last_standing(partition) || partition.outsiders.contains(partition.leader_epoch)))
      return;
    findings.checked(kCommittedPrefix);
    if (partition.agrees(replica, partition.ghost_end)) return;
    // A process with both roles acts on a smaller ISR before its controller reports it.
    const ReplicaState* leader = partition.last_leader();
    if (leader != nullptr && leader != &replica &&
        std::popcount(leader->isr.value()) < std::popcount(partition.isr.value()) &&
        leader->partition_epoch > partition.partition_epoch &&
        findings.excuse(property(), Excuse::kUnreportedChange, {at.event, partition.ref}))
      return;
    // As in Kafka, a leader cannot tell that a follower has diverged below the leader's log start.
    if (replica.log_end <= partition.ghost_start &&
        findings.excuse(property(), Excuse::kRemoved,
                        {at.event, partition.ref, partition.agreement(replica)}))
      return;
    report(findings, at,
           {fmt::format("{} holds records in {} that differ from the committed ones",
                        name_of(replica.id), name_of(partition.ref)),
            fmt::format("the committed records up to offset {}", partition.ghost_end.value()),
            fmt::format("its log agrees up to offset {} only, and ends at {}",
                        partition.agreement(replica).value(), replica.log_end.value()),
            with_loss(records_of(partition), partition, &replica),
            fork_of(state, partition.ref, {name_of(replica.id), replica.entries, replica.log_end},
                    {kCommittedLog, partition.ghost, partition.ghost_end})});
  }
};

}  // namespace

std::unique_ptr<Checker> make_committed_prefix() { return std::make_unique<CommittedPrefix>(); }

}  // namespace logarium::checkers
