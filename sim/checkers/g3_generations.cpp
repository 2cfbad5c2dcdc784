#include <fmt/format.h>

#include <map>
#include <set>

#include "engine/base/note_group.hpp"
#include "sim/checkers/base_checker.hpp"
#include "sim/checkers/group_judgement.hpp"
#include "sim/checkers/properties.hpp"

namespace logarium::checkers {
namespace {

// Property G3. A generation whose members were told their assignments is committed, so that every
// later coordinator knows it. One that began and was not completed may come again.
class GroupGenerations final : public CheckerOf<GroupGenerations> {
 public:
  [[nodiscard]] Property property() const override { return kRisingGenerations; }
  [[nodiscard]] NoteSet interests() const override {
    return NoteSet::of<note::RebalanceCompleted, note::MemberJoined, note::GroupStateChanged>();
  }
  void on_note(const ClusterState& state, const ClusterState::At& at, const Note& note,
               Findings& findings) override {
    if (const auto* completed = note.get_if<note::RebalanceCompleted>()) {
      findings.checked(kRisingGenerations);
      const auto [last, fresh] = completed_.try_emplace(completed->group, Last{at.event});
      // With KIP-848 a member may come, go or change its protocol without a new epoch.
      const bool classic = syncing_.erase({completed->group, at.node}) > 0;
      const bool again = completed->generation == last->second.generation && classic;
      if (!fresh && (again || completed->generation < last->second.generation)) {
        check(state, at, completed->group, *last, completed->generation, findings);
      }
      last->second = {at.event, completed->generation};
    } else if (const auto* joined = note.get_if<note::MemberJoined>()) {
      findings.checked(kRisingGenerations);
      const auto [last, fresh] = joined_.try_emplace({joined->group, at.node}, Last{at.event});
      if (!fresh && joined->generation < last->second.generation) {
        check(state, at, joined->group, *last, joined->generation, findings);
      }
      last->second = {at.event, joined->generation};
    } else if (const auto& changed = note.get<note::GroupStateChanged>();
               changed.state == note::GroupState::kCompletingRebalance) {
      syncing_.insert({changed.group, at.node});
    } else if (changed.state != note::GroupState::kStable) {
      syncing_.erase({changed.group, at.node});
      if (changed.state != note::GroupState::kDead) return;
      // The next group of that name counts anew.
      completed_.erase(changed.group);
      std::erase_if(joined_, [&](const auto& one) { return one.first.first == changed.group; });
    }
  }

 private:
  struct Last {
    std::uint64_t event = 0;
    Generation generation{-1};
  };
  template <class Entry>
  void check(const ClusterState& state, const ClusterState::At& at, GroupRef ref, const Entry& last,
             Generation now, Findings& findings) const {
    const GroupState& group = *state.groups().find(ref);
    std::optional<Excuse> excuse = forgotten(state, group, last.second.event);
    // As in Kafka, a coordinator loads its log without checking CRCs.
    const PartitionState* home = home_of(state, group);
    if (!excuse && home != nullptr && group.coordinator &&
        state.node(*group.coordinator).rot_in(*home))
      excuse = Excuse::kBitRot;
    if (findings.excuse(property(), excuse, scope_of(state, group, at.event))) return;
    report(findings, at,
           {fmt::format("the generation of {} did not increase", group.text()),
            fmt::format("a generation after {}", last.second.generation.value()),
            fmt::format("generation {}", now.value()), causes_in(group)});
  }

  std::map<GroupRef, Last> completed_;
  std::map<std::pair<GroupRef, NodeIndex>, Last> joined_;
  std::set<std::pair<GroupRef, NodeIndex>> syncing_;  // classic groups, at their coordinators
};

}  // namespace

std::unique_ptr<Checker> make_group_generations() { return std::make_unique<GroupGenerations>(); }

}  // namespace logarium::checkers
