#include <fmt/format.h>

#include "engine/base/note_replica.hpp"
#include "sim/checkers/base_checker.hpp"
#include "sim/checkers/fork.hpp"
#include "sim/checkers/properties.hpp"

namespace logarium::checkers {
namespace {

// Property R7 (and Q3 for the metadata log); Raft's Log Matching. A replica that appends a batch
// which another holds at the same offset in the same epoch holds the same records there, and below.
class LogMatching final : public CheckerOf<LogMatching> {
 public:
  [[nodiscard]] Property property() const override { return kLogMatching; }
  [[nodiscard]] NoteSet interests() const override { return NoteSet::of<note::Appended>(); }
  void on_note(const ClusterState& state, const ClusterState::At& at, const Note& note,
               Findings& findings) override {
    const auto& appended = note.get<note::Appended>();
    if (appended.role == note::Role::kLeader) return;
    const PartitionState& partition = *state.find(appended.partition);
    const ReplicaState* own = partition.replica(state.node(at.node).id);
    if (own == nullptr || own->entries.empty()) return;
    findings.checked(kLogMatching);
    const LogEntry& entry = own->entries.back();
    for (const ReplicaState& other : partition.states) {
      if (other.id == own->id) continue;
      const auto theirs = entry_from(other.entries, entry.base, own->entries.size() - 1);
      if (!theirs || theirs->leader_epoch != entry.leader_epoch) continue;
      if (theirs->content == entry.content &&
          partition.same_up_to(own->entries, entry, other.entries, *theirs)) {
        continue;
      }
      report(findings, at,
             {fmt::format("{} and {} hold different records at or below offset {} of {}, both in "
                          "leader epoch {}",
                          name_of(own->id), name_of(other.id), entry.base.value(),
                          name_of(partition.ref), entry.leader_epoch.value()),
              "equal logs below an offset that both hold in the same epoch",
              theirs->content == entry.content ? "an earlier batch differs" : "this batch differs",
              records_of(partition),
              fork_of(state, partition.ref, {name_of(own->id), own->entries, own->log_end},
                      {name_of(other.id), other.entries, other.log_end})});
    }
  }
};

}  // namespace

std::unique_ptr<Checker> make_log_matching() { return std::make_unique<LogMatching>(); }

}  // namespace logarium::checkers
