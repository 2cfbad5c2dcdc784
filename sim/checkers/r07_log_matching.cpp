#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <optional>
#include <vector>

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
  [[nodiscard]] NoteSet interests() const override {
    return NoteSet::of<note::Appended, note::EpochStarted>();
  }
  void on_note(const ClusterState& state, const ClusterState::At& at, const Note& note,
               Findings& findings) override {
    if (const auto* started = note.get_if<note::EpochStarted>())
      return follow_epochs(state, at, *started);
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
      const auto fork =
          fork_of(state, partition.ref, {name_of(own->id), own->entries, own->log_end},
                  {name_of(other.id), other.entries, other.log_end});
      report(findings, at,
             {fmt::format("{} and {} hold different records at or below offset {} of {}, both in "
                          "leader epoch {}",
                          name_of(own->id), name_of(other.id), entry.base.value(),
                          name_of(partition.ref), entry.leader_epoch.value()),
              "equal logs below an offset that both hold in the same epoch",
              theirs->content == entry.content ? "an earlier batch differs" : "this batch differs",
              origin_of(partition, fork), fork});
    }
  }

 private:
  // Offsets that a follower got no batch for, because of compaction, before a new leader epoch.
  struct Gap {
    NodeId replica;
    Offset from, to;
    LeaderEpoch epoch;
    Cause cause;
  };

  void follow_epochs(const ClusterState& state, const ClusterState::At& at,
                     const note::EpochStarted& started) {
    const PartitionState* partition = state.find(started.partition);
    if (partition == nullptr || started.start > partition->compacted_below) return;
    const ReplicaState* replica = partition->replica(state.node(at.node).id);
    if (replica == nullptr || started.start <= replica->log_end) return;
    gaps_[started.partition].push_back(
        {replica->id, replica->log_end, started.start, started.leader_epoch,
         Cause{
             at.event, at.time, at.node,
             fmt::format("{} copied a compacted log that no longer shows where the leader epoch "
                         "changed between offsets {} and {}",
                         name_of(replica->id), replica->log_end.value(), started.start.value())}});
  }
  // Adds the last gap that hid the fork from a later leader.
  [[nodiscard]] Origin origin_of(const PartitionState& partition,
                                 const std::optional<Fork>& fork) const {
    Origin origin = records_of(partition);
    const auto gaps = gaps_.find(partition.ref);
    if (!fork || gaps == gaps_.end()) return origin;
    const auto gap = std::find_if(gaps->second.rbegin(), gaps->second.rend(), [&](const Gap& one) {
      return one.from <= fork->at && fork->at < one.to &&
             std::any_of(partition.leaders.upper_bound(one.epoch), partition.leaders.end(),
                         [&](const auto& led) { return led.second == one.replica; });
    });
    if (gap == gaps->second.rend()) return origin;
    origin.causes.insert(
        std::ranges::upper_bound(origin.causes, gap->cause.event, {}, &Cause::event), gap->cause);
    return origin;
  }

  std::map<PartitionRef, std::vector<Gap>> gaps_;
};

}  // namespace

std::unique_ptr<Checker> make_log_matching() { return std::make_unique<LogMatching>(); }

}  // namespace logarium::checkers
