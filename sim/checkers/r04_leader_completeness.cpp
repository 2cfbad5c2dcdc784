#include <fmt/format.h>

#include <set>

#include "engine/base/note_cluster.hpp"
#include "engine/base/note_replica.hpp"
#include "sim/checkers/base_checker.hpp"
#include "sim/checkers/fork.hpp"
#include "sim/checkers/loss_judgement.hpp"
#include "sim/checkers/properties.hpp"

namespace logarium::checkers {
namespace {

// Lost records may come back with another leader and be lost again. They count once.
Offset first_new_loss(const PartitionState& partition) {
  const GhostCut& cut = partition.cuts.back();
  Offset from = cut.from;
  for (std::size_t i = entries_below(cut.lost, from); i < cut.lost.size(); ++i) {
    const LogEntry entry = cut.lost[i];
    const auto took_it = [&entry](const GhostCut& earlier) {
      const std::optional<LogEntry> same = entry_from(earlier.lost, entry.base, 0);
      return earlier.judgement.explained && entry.base >= earlier.from && same &&
             same->content == entry.content && same->leader_epoch == entry.leader_epoch;
    };
    if (std::none_of(partition.cuts.begin(), partition.cuts.end() - 1, took_it)) break;
    from = entry.next;
  }
  return from;
}

// Property R4; Vanlightly kip_966 LeaderCompleteness. ClusterState notices a leader that takes
// office without committed records (GhostCut); this property says whether that was allowed.
class LeaderCompleteness final : public CheckerOf<LeaderCompleteness> {
 public:
  [[nodiscard]] Property property() const override { return kLeaderCompleteness; }
  [[nodiscard]] NoteSet interests() const override {
    return NoteSet::of<note::BecameLeader, note::PartitionCommitted, note::TopicDeleted>();
  }
  void on_note(const ClusterState& state, const ClusterState::At& at, const Note& note,
               Findings& findings) override {
    if (note.is<note::TopicDeleted>()) return report_deleted(state, findings);
    const auto* became = note.get_if<note::BecameLeader>();
    const PartitionState& partition = *state.find(
        became != nullptr ? became->partition : note.get<note::PartitionCommitted>().partition);
    if (became != nullptr) findings.checked(kLeaderCompleteness);
    if (partition.cuts.empty() || partition.cuts.back().event != at.event) return;
    const GhostCut& cut = partition.cuts.back();
    if (cut.from == cut.to) return;
    LossJudgement judgement = cut.judgement;
    if (judgement.explained) {
      const Offset from = first_new_loss(partition);
      if (from >= cut.to) return;
      findings.explained({partition.ref, from, cut.to, at.event, at.time,
                          std::move(judgement.reason), std::move(judgement.causes), false});
      return;
    }
    const ReplicaState* leader = partition.replica(cut.leader);
    std::string lacks = inner_difference(partition, cut);
    if (lacks.empty()) lacks = fmt::format(" without {} committed records", cut.to - cut.from);
    report(findings, at,
           {fmt::format("{} became leader of {} in leader epoch {}{}: {}", name_of(cut.leader),
                        name_of(partition.ref), cut.leader_epoch.value(), lacks, judgement.reason),
            fmt::format("a leader that holds all records below {}", cut.to.value()),
            fmt::format("a log that matches the committed records up to {}", cut.from.value()),
            with_loss({std::move(judgement.causes), nullptr}, partition, leader),
            leader == nullptr ? std::nullopt
                              : fork_of(state, partition.ref,
                                        {name_of(cut.leader), leader->entries, leader->log_end},
                                        {kCommittedLog, cut.lost, cut.to})});
  }
  // A partition may end without a leader that would show the loss.
  void at_end(const ClusterState& state, const world::World&, const Moment& moment,
              Findings& findings) override {
    for (const PartitionState& partition : state.partitions()) {
      if (partition.leader || partition.deleted || partition.ref == kMetadataPartition) continue;
      if (const auto cut = loss_of_all_copies(partition, moment_of(moment, {})))
        explain(partition, *cut, findings);
    }
  }

 private:
  static void explain(const PartitionState& partition, const GhostCut& cut, Findings& findings) {
    findings.explained({partition.ref, cut.from, cut.to, cut.event, cut.time, cut.judgement.reason,
                        cut.judgement.causes, false});
  }
  // No leader will take office there, but the deletion does not undo a loss.
  void report_deleted(const ClusterState& state, Findings& findings) {
    for (const PartitionState& partition : state.partitions()) {
      const std::optional<GhostCut>& cut = partition.lost_before_deletion;
      if (cut && reported_.insert(partition.ref).second) explain(partition, *cut, findings);
    }
  }

  std::set<PartitionRef> reported_;
};

}  // namespace

std::unique_ptr<Checker> make_leader_completeness() {
  return std::make_unique<LeaderCompleteness>();
}

}  // namespace logarium::checkers
