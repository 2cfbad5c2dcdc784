#include <fmt/format.h>

#include <algorithm>
#include <bit>
#include <string>

#include "engine/base/note_replica.hpp"
#include "sim/checkers/base_checker.hpp"
#include "sim/checkers/properties.hpp"

namespace logarium::checkers {
namespace {

// The controller fills the ELR by a raised min.insync.replicas before the leader has read it.
std::string late_min_isr(const ClusterState& state, const PartitionState& partition,
                         NodeIndex leader) {
  const bool late = std::ranges::any_of(state.nodes(), [&](const NodeState& node) {
    return node.metadata_applied > state.node(leader).metadata_applied;
  });
  if (!late || partition.elr.value() == 0 ||
      std::popcount(partition.isr.value()) >= partition.effective_min_isr())
    return {};
  return fmt::format("; the ISR is below min.insync.replicas={}, but the leader's metadata is late",
                     partition.promise.min_insync_replicas);
}

// Property R2; hachikuji kafka-specification StrongIsr, Vanlightly LeaderCandidateCompleteness.
class ValidHighWatermark final : public CheckerOf<ValidHighWatermark> {
 public:
  [[nodiscard]] Property property() const override { return kValidHighWatermark; }
  [[nodiscard]] NoteSet interests() const override {
    return NoteSet::of<note::HighWatermarkMoved>();
  }
  [[nodiscard]] NoteSet of_leaders_only() const override {
    return NoteSet::of<note::HighWatermarkMoved>();
  }
  void on_note(const ClusterState& state, const ClusterState::At& at, const Note& note,
               Findings& findings) override {
    const auto& moved = note.get<note::HighWatermarkMoved>();
    const PartitionState& partition = *state.find(moved.partition);
    const ReplicaState* leader = partition.replica(state.node(at.node).id);
    if (leader == nullptr || !partition.legitimate(*leader)) return;
    findings.checked(kValidHighWatermark);
    // A leader may know a change of its ISR, or of the assignment, before the controller tells of
    // it; who may be elected now is not known then.
    if (leader->partition_epoch > partition.partition_epoch) {
      findings.excuse(kValidHighWatermark, Excuse::kUnreportedChange, {at.event, partition.ref});
      return;
    }
    for (const ReplicaState& replica : partition.states) {
      const bool candidate =
          partition.in(partition.isr, replica.id) || partition.in(partition.elr, replica.id);
      if (!candidate || !partition.current(replica)) continue;
      if (replica.log_end >= moved.high_watermark) continue;
      report(findings, at,
             {fmt::format("the leader of {} committed records that {}, a member of the ISR or the "
                          "ELR, does not have{}",
                          name_of(partition.ref), name_of(replica.id),
                          late_min_isr(state, partition, at.node)),
              fmt::format("a high watermark of at most {}", replica.log_end.value()),
              fmt::format("high watermark {}", moved.high_watermark.value()),
              with_loss(causes_in(partition), partition, &replica)});
    }
  }
};

}  // namespace

std::unique_ptr<Checker> make_valid_high_watermark() {
  return std::make_unique<ValidHighWatermark>();
}

}  // namespace logarium::checkers
