#include <fmt/format.h>

#include <algorithm>
#include <vector>

#include "engine/base/note_replica.hpp"
#include "sim/checkers/base_checker.hpp"
#include "sim/checkers/properties.hpp"

namespace logarium::checkers {
namespace {

// Property R23. A follower serves consumers below its high watermark (KIP-392), and keeps it when
// it becomes leader. So some leader must have reached that offset, with the same records below it.
// Whether that leader might commit them is for R2.
class FollowerHighWatermark final : public CheckerOf<FollowerHighWatermark> {
 public:
  [[nodiscard]] Property property() const override { return kFollowerHighWatermark; }
  [[nodiscard]] NoteSet interests() const override {
    return NoteSet::of<note::HighWatermarkMoved, note::BecameLeader, note::Truncated>();
  }
  void on_note(const ClusterState& state, const ClusterState::At& at, const Note& note,
               Findings& findings) override {
    if (note.is<note::Truncated>()) {
      truncated_in_ = at.event;
      return;
    }
    const auto* moved = note.get_if<note::HighWatermarkMoved>();
    const PartitionRef ref = moved ? moved->partition : note.get<note::BecameLeader>().partition;
    if (ref == kMetadataPartition) return;
    const PartitionState& partition = *state.find(ref);
    const ReplicaState& replica = *partition.replica(state.node(at.node).id);
    if (reached_.size() <= partition.index) reached_.resize(partition.index + 1);
    Offset& reached = reached_[partition.index];
    if (!told_by_follower(note)) {
      reached = std::max(reached, replica.high_watermark);
      return;
    }
    // A truncation only lowers the high watermark, and nothing lies below the log start.
    if (truncated_in_ == at.event || moved->high_watermark <= replica.log_start) return;
    findings.checked(kFollowerHighWatermark);
    if (moved->high_watermark > reached) {
      report(findings, at,
             {fmt::format("the high watermark of {}, a follower of {}, covers uncommitted records",
                          name_of(replica.id), name_of(ref)),
              fmt::format("at most {}, which a leader has committed", reached.value()),
              fmt::format("{}", moved->high_watermark.value()), records_of(partition)});
    } else {
      compare_with_leader(partition, replica, at, findings);
    }
  }

 private:
  // Below the last batch the logs match if they do there (R7).
  void compare_with_leader(const PartitionState& partition, const ReplicaState& follower,
                           const ClusterState::At& at, Findings& findings) const {
    const auto leader = std::find_if(
        partition.states.begin(), partition.states.end(),
        [&](const auto& one) { return one.leading && one.leader_epoch == follower.leader_epoch; });
    const std::size_t below = entries_below(follower.entries, follower.high_watermark);
    if (leader == partition.states.end() || below == 0) return;
    const LogEntry own = follower.entries[below - 1];
    if (own.next <= leader->log_start) return;
    const std::size_t place = entry_at(leader->entries, own.base);
    if (own.base < partition.compacted_below || place == leader->entries.size()) return;
    const LogEntry committed = leader->entries[place];
    if (committed.base == own.base && committed.content == own.content) return;
    report(findings, at,
           {fmt::format("the high watermark of {}, a follower of {}, covers records that its "
                        "leader does not have",
                        name_of(follower.id), name_of(partition.ref)),
            fmt::format("the batch of {} at offset {}", name_of(leader->id), own.base.value()),
            fmt::format("a batch of leader epoch {}, below high watermark {}",
                        own.leader_epoch.value(), follower.high_watermark.value()),
            records_of(partition)});
  }

  std::vector<Offset> reached_;  // by partition index: the highest high watermark of any leader
  std::uint64_t truncated_in_ = 0;
};

}  // namespace

std::unique_ptr<Checker> make_follower_high_watermark() {
  return std::make_unique<FollowerHighWatermark>();
}

}  // namespace logarium::checkers
