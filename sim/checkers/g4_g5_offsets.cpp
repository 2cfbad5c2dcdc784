#include <fmt/format.h>

#include <algorithm>
#include <map>

#include "engine/base/note_client.hpp"
#include "engine/base/note_group.hpp"
#include "sim/checkers/base_checker.hpp"
#include "sim/checkers/group_judgement.hpp"
#include "sim/checkers/properties.hpp"

namespace logarium::checkers {
namespace {

// Properties G4 and G5: what becomes of committed offsets, and which are committed.
class GroupOffsets final : public CheckerOf<GroupOffsets> {
 public:
  [[nodiscard]] Property property() const override { return kCommitsKept; }
  [[nodiscard]] NoteSet interests() const override {
    return NoteSet::of<note::PositionFromCommit, note::OffsetCommitted, note::PositionReset>();
  }
  void on_note(const ClusterState& state, const ClusterState::At& at, const Note& note,
               Findings& findings) override {
    if (const auto* read = note.get_if<note::PositionFromCommit>()) {
      check_read(state, at, *read, findings);
    } else if (const auto* committed = note.get_if<note::OffsetCommitted>()) {
      check_committed(state, at, *committed, findings);
    } else {
      const auto& reset = note.get<note::PositionReset>();
      const GroupState* group = state.groups().group_of(at.node);
      if (group != nullptr && reset.to < reset.from)
        went_back_[{group->ref, reset.partition}] = reset.to;
    }
  }

 private:
  // Whoever asks gets the last commit that was acknowledged, or a later one.
  void check_read(const ClusterState& state, const ClusterState::At& at,
                  const note::PositionFromCommit& n, Findings& findings) const {
    const GroupState& group = *state.groups().find(n.group);
    const GroupPartition& partition = *group.find(n.partition);
    const auto& acked = partition.acked;
    if (!acked || n.offset >= acked->offset) return;
    const bool later = std::any_of(partition.written.begin(), partition.written.end(),
                                   [&n](const Commit& one) { return one.offset == n.offset; });
    if (later) return;
    // An old answer to a member that the group has expelled meanwhile. (Generations begin anew when
    // the group itself was forgotten.)
    const Owner* owner = partition.owner(at.node);
    const Generation newest = std::min(acked->generation, group.completed.generation);
    if (owner != nullptr && owner->assigned_in < newest) return;
    if (may_have_forgotten(state, group, acked->event)) return;
    tell(kCommitsKept, at, findings,
         {fmt::format("{} has forgotten an offset of {} that it had stored", group.text(),
                      name_of(n.partition)),
          fmt::format("offset {}, acknowledged in generation {}, or a later commit",
                      acked->offset.value(), acked->generation.value()),
          n.offset.value() < 0 ? std::string("none") : fmt::format("offset {}", n.offset.value()),
          causes_in(group, partition)});
  }

  void check_committed(const ClusterState& state, const ClusterState::At& at,
                       const note::OffsetCommitted& n, Findings& findings) {
    // Administrators commit what they like.
    if (n.generation.value() < 0) return;
    const GroupState& group = *state.groups().find(n.group);
    const PartitionState* records = state.find(n.partition);
    const bool beyond = records != nullptr && !records->deleted && !records->misread &&
                        records->cuts.empty() && n.offset > records->ghost_end;
    if (beyond) {
      tell(kCommitsRise, at, findings,
           {fmt::format("{} committed an offset of {} beyond its end", group.text(),
                        name_of(n.partition)),
            fmt::format("at most {}", records->ghost_end.value()),
            fmt::format("{}", n.offset.value()), causes_in(group, *group.find(n.partition))});
    }
    const auto& acked = group.find(n.partition)->acked;
    if (!acked || n.offset >= acked->offset) return;
    // A member may have had to go back, or been sent back.
    const auto back = went_back_.find({n.group, n.partition});
    if (back != went_back_.end() && n.offset >= back->second) return;
    if (may_have_forgotten(state, group, acked->event) || !coordinates(state, group, at.node)) {
      return;
    }
    tell(kCommitsRise, at, findings,
         {fmt::format("the committed offset of {} in {} went back without a reset", group.text(),
                      name_of(n.partition)),
          fmt::format("{} or more, which generation {} had stored", acked->offset.value(),
                      acked->generation.value()),
          fmt::format("{}, of generation {}", n.offset.value(), n.generation.value()),
          causes_in(group, *group.find(n.partition))});
  }

  // To which offset a member last went back.
  std::map<std::pair<GroupRef, PartitionRef>, Offset> went_back_;
};

}  // namespace

std::unique_ptr<Checker> make_group_offsets() { return std::make_unique<GroupOffsets>(); }

}  // namespace logarium::checkers
