#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <vector>

#include "engine/base/note_replica.hpp"
#include "sim/checkers/base_checker.hpp"
#include "sim/checkers/properties.hpp"

namespace logarium::checkers {
namespace {

// Property R22. A leader's answer to a fetch has both its high watermark and its log start. So a
// follower whose high watermark passes the one that the leader had when its log start moved has
// been told the new start with it, however long the answer took. What a follower was told at last,
// with no new records, is compared at rest (f_direct_view.cpp).
class LogStarts final : public CheckerOf<LogStarts> {
 public:
  [[nodiscard]] Property property() const override { return kLogStarts; }
  [[nodiscard]] NoteSet interests() const override {
    return NoteSet::of<note::LogStartMoved, note::BecameLeader, note::HighWatermarkMoved>();
  }
  void on_note(const ClusterState& state, const ClusterState::At& at, const Note& note,
               Findings& findings) override {
    if (const auto* moved = note.get_if<note::HighWatermarkMoved>()) {
      if (moved->role == note::Role::kFollower) follower_told(state, *moved);
      return;
    }
    const auto* office = note.get_if<note::BecameLeader>();
    const PartitionRef ref =
        office != nullptr ? office->partition : note.get<note::LogStartMoved>().partition;
    // Members of the quorum remove metadata when they have a snapshot of their own.
    if (ref == kMetadataPartition) return;
    const PartitionState& partition = *state.find(ref);
    const ReplicaState* leader = partition.replica(state.node(at.node).id);
    if (leader == nullptr) return;
    const bool follows =
        office == nullptr && note.get<note::LogStartMoved>().cause == note::StartCause::kLeader;
    check_not_ahead(state, partition, *leader, follows, at, findings);
    if (!leader->leading) return;
    Start& start = start_of(partition);
    if (leader->leader_epoch < start.leader_epoch) return;  // deposed, and has not heard of it
    start = {leader->leader_epoch, leader->log_start, leader->high_watermark, leader->id};
  }
  // A follower moves its high watermark first, then its log start.
  void after_event(const ClusterState& state, const ClusterState::At& at,
                   Findings& findings) override {
    findings.checked(kLogStarts, told_.size());
    for (const PartitionRef ref : told_) {
      const PartitionState& partition = *state.find(ref);
      const ReplicaState* follower = partition.replica(state.node(at.node).id);
      const Start& start = start_of(partition);
      if (follower == nullptr || !follower->open || follower->log_start >= start.offset) continue;
      report(findings, at,
             {fmt::format("{} still has records of {} that its leader {} has removed",
                          name_of(follower->id), name_of(ref), name_of(start.leader)),
              fmt::format("a log that starts at {} or above", start.offset.value()),
              fmt::format("log start {}, high watermark {}", follower->log_start.value(),
                          follower->high_watermark.value()),
              causes_in(partition)});
    }
    told_.clear();
  }

 private:
  // Where the log of the newest leader starts, and its high watermark when that came to be.
  struct Start {
    LeaderEpoch leader_epoch{-1};
    Offset offset, high_watermark;
    NodeId leader;
  };

  // A follower that starts too high lacks committed records, which R1 takes for removed ones.
  void check_not_ahead(const ClusterState& state, const PartitionState& partition,
                       const ReplicaState& replica, bool follows, const ClusterState::At& at,
                       Findings& findings) {
    Highest& known = highest_[partition.ref];
    Offset& own = replica.leading ? known.of_leaders : known.of_followers[replica.id];
    const Offset highest = std::max(known.of_leaders, own);
    const bool ahead = follows && replica.log_start > highest;
    if (ahead && state.node(at.node).rot_in(partition)) {
      findings.excuse(kLogStarts, Excuse::kBitRot,
                      {at.event, partition.ref, replica.log_start, name_of(replica.id)});
    } else if (ahead) {
      report(findings, at,
             {fmt::format("{} lacks records of {} that no leader has removed", name_of(replica.id),
                          name_of(partition.ref)),
              fmt::format("a log that starts at {} or below", highest.value()),
              fmt::format("log start {}", replica.log_start.value()), causes_in(partition)});
    }
    own = std::max(own, replica.log_start);
  }
  void follower_told(const ClusterState& state, const note::HighWatermarkMoved& moved) {
    if (moved.partition == kMetadataPartition) return;
    const Start& start = start_of(*state.find(moved.partition));
    const bool knows =
        moved.leader_epoch == start.leader_epoch && moved.high_watermark > start.high_watermark;
    if (knows) told_.push_back(moved.partition);
  }
  Start& start_of(const PartitionState& partition) {
    if (starts_.size() <= partition.index) starts_.resize(partition.index + 1);
    return starts_[partition.index];
  }

  struct Highest {
    Offset of_leaders;
    std::map<NodeId, Offset> of_followers;
  };
  std::map<PartitionRef, Highest> highest_;  // log starts so far
  std::vector<Start> starts_;                // by PartitionState::index
  std::vector<PartitionRef> told_;           // in this event, of a start
};

}  // namespace

std::unique_ptr<Checker> make_log_starts() { return std::make_unique<LogStarts>(); }

}  // namespace logarium::checkers
