#include <fmt/format.h>

#include <algorithm>

#include "engine/base/note_replica.hpp"
#include "sim/checkers/base_checker.hpp"
#include "sim/checkers/properties.hpp"

namespace logarium::checkers {
namespace {

// Property R17.
class Retention final : public CheckerOf<Retention> {
 public:
  [[nodiscard]] Property property() const override { return kRetention; }
  [[nodiscard]] NoteSet interests() const override { return NoteSet::of<note::SegmentDeleted>(); }
  void on_note(const ClusterState& state, const ClusterState::At& at, const Note& note,
               Findings& findings) override {
    const auto& deleted = note.get<note::SegmentDeleted>();
    if (deleted.cause == note::DeleteCause::kTruncation) return;
    if (deleted.partition == kMetadataPartition) return;
    const PartitionState& partition = *state.find(deleted.partition);
    if (deleted.cause == note::DeleteCause::kTime && partition.promise.never_expires == true) {
      report(
          findings, at,
          {fmt::format("retention deleted records of {} by their age", name_of(deleted.partition)),
           "none, by the topic's retention.ms or cleanup.policy",
           fmt::format("the segment [{}, {})", deleted.base.value(), deleted.next.value())});
      return;
    }
    const ReplicaState* replica = partition.replica(state.node(at.node).id);
    const Offset committed = replica == nullptr ? Offset(0) : replica->high_watermark;
    if (deleted.next <= std::max(partition.ghost_end, committed)) return;
    report(findings, at,
           {fmt::format("retention deleted records of {} that were not committed",
                        name_of(deleted.partition)),
            fmt::format("only segments below {}", committed.value()),
            fmt::format("the segment [{}, {})", deleted.base.value(), deleted.next.value())});
  }
};

}  // namespace

std::unique_ptr<Checker> make_retention() { return std::make_unique<Retention>(); }

}  // namespace logarium::checkers
