#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <utility>

#include "engine/base/note_replica.hpp"
#include "sim/checkers/base_checker.hpp"
#include "sim/checkers/properties.hpp"

namespace logarium::checkers {
namespace {

bool has_rotten_segment(const NodeState& node, const PartitionState& partition) {
  const std::string folder =
      fmt::format("/{}-{}/", partition.promise.name, partition.ref.partition.value());
  return node.rotten && std::ranges::any_of(node.rot, [&folder](const world::Disk::Rot& one) {
           return one.path.ends_with(".log") && one.path.find(folder) != std::string::npos;
         });
}

// Property R20. A member of the ISR never cuts what was committed. (After an unclean election the
// ghost has been cut already, so the truncation that follows is none.)
class TruncationBelowCommitted final : public CheckerOf<TruncationBelowCommitted> {
 public:
  [[nodiscard]] Property property() const override { return kTruncation; }
  [[nodiscard]] NoteSet interests() const override { return NoteSet::of<note::Truncated>(); }
  void on_note(const ClusterState& state, const ClusterState::At& at, const Note& note,
               Findings& findings) override {
    const auto& truncated = note.get<note::Truncated>();
    if (truncated.partition == kMetadataPartition || truncated.to >= truncated.from) return;
    if (truncated.cause == note::TruncateCause::kRecovery) return;  // R19 judges recovery
    findings.checked(kTruncation);
    const bool goes_on =
        std::exchange(ends_[{at.node, truncated.partition}], truncated.to) == truncated.from;
    const PartitionState& partition = *state.find(truncated.partition);
    const ReplicaState* replica = partition.replica(state.node(at.node).id);
    if (replica == nullptr || truncated.to >= partition.ghost_end) return;
    if (!partition.in(partition.isr, replica->id) || !partition.current(*replica)) return;
    // After a truncation the log reads what is left, and ends it at a batch that is damaged.
    const Scope scope{at.event, partition.ref, truncated.to, name_of(replica->id)};
    if (goes_on && has_rotten_segment(state.node(at.node), partition) &&
        findings.excuse(kTruncation, Excuse::kBitRot, scope))
      return;
    report(findings, at,
           {fmt::format("{}, a member of the ISR, truncated committed records of {}",
                        name_of(replica->id), name_of(partition.ref)),
            fmt::format("to keep everything below {}", partition.ghost_end.value()),
            fmt::format("truncated from {} to {}", truncated.from.value(), truncated.to.value()),
            with_loss(causes_in(partition), partition, replica)});
  }

 private:
  std::map<std::pair<NodeIndex, PartitionRef>, Offset> ends_;  // of the last truncations
};

}  // namespace

std::unique_ptr<Checker> make_truncation() { return std::make_unique<TruncationBelowCommitted>(); }

}  // namespace logarium::checkers
