#include <fmt/format.h>

#include <algorithm>
#include <map>

#include "engine/base/note_cluster.hpp"
#include "engine/base/note_replica.hpp"
#include "engine/base/note_zookeeper.hpp"
#include "sim/checkers/base_checker.hpp"
#include "sim/checkers/properties.hpp"

namespace logarium::checkers {
namespace {

// Property Q3: of what the quorum has committed no member truncates what it held, whatever it knows
// of the high watermark itself; and a leader that restarts never leads the same epoch again. (That
// logs match is R7, which covers the metadata log.)
class QuorumLogKept final : public CheckerOf<QuorumLogKept> {
 public:
  [[nodiscard]] Property property() const override { return kQuorumLogKept; }
  [[nodiscard]] NoteSet interests() const override {
    return NoteSet::of<note::Truncated, note::QuorumRoleChanged, note::ZooKeeperCommitted,
                       note::HighWatermarkMoved>();
  }
  [[nodiscard]] NoteSet of_leaders_only() const override {
    return NoteSet::of<note::HighWatermarkMoved>();
  }
  void on_note(const ClusterState& state, const ClusterState::At& at, const Note& note,
               Findings& findings) override {
    if (const auto* committed = note.get_if<note::ZooKeeperCommitted>())
      return check_history(at, *committed, findings);
    if (const auto* moved = note.get_if<note::HighWatermarkMoved>()) {
      if (moved->partition == kMetadataPartition)
        committed_[QuorumEpoch(moved->leader_epoch.value())] = moved->high_watermark;
      return;
    }
    if (const auto* truncated = note.get_if<note::Truncated>()) {
      if (truncated->partition != kMetadataPartition) return;
      if (truncated->cause == note::TruncateCause::kSnapshot ||
          truncated->cause == note::TruncateCause::kRecovery) {
        return;
      }
      findings.checked(kQuorumLogKept);
      const ReplicaState* replica = state.metadata_log()->replica(state.node(at.node).id);
      if (replica == nullptr || truncated->to >= replica->agreed) return;
      if (follows_deposed_leader(state.node(at.node), truncated->to)) return;
      report(
          findings, at,
          {fmt::format("{} truncated committed metadata", name_of(replica->id)),
           fmt::format("to keep everything below {}", replica->agreed.value()),
           fmt::format("truncated from {} to {}", truncated->from.value(), truncated->to.value())});
      return;
    }
    const auto& role = note.get<note::QuorumRoleChanged>();
    if (role.role != note::QuorumRole::kLeader) return;
    findings.checked(kQuorumLogKept);
    const Incarnation now = state.node(at.node).incarnation;
    const auto [led, fresh] = led_.try_emplace({at.node, role.epoch}, now);
    if (fresh || led->second == now) return;
    report(
        findings, at,
        {fmt::format("{} leads quorum epoch {} again after a restart",
                     name_of(state.node(at.node).id), role.epoch.value()),
         "a new epoch after a restart, since its unsynced records may be gone", "the same epoch"});
  }

 private:
  // A leader need not hold what later epochs commit. A node that still follows it was no part of
  // their majority, and may drop those records.
  [[nodiscard]] bool follows_deposed_leader(const NodeState& node, Offset from) const {
    const auto first =
        std::ranges::find_if(committed_, [from](const auto& one) { return one.second > from; });
    return node.quorum_leader && first != committed_.end() && node.quorum_epoch < first->first;
  }

  // Each transaction has the same successor on all servers, so none is lost, skipped or replaced.
  void check_history(const ClusterState::At& at, const note::ZooKeeperCommitted& now,
                     Findings& findings) {
    findings.checked(kQuorumLogKept);
    const note::ZooKeeperCommitted& first =
        successors_.try_emplace(now.previous, now).first->second;
    if (first.zxid == now.zxid && first.hash == now.hash) return;
    const auto text = [](const note::ZooKeeperCommitted& one) {
      return fmt::format("zxid {:#x} with hash {:016x}", one.zxid, one.hash);
    };
    report(findings, at,
           {fmt::format("ZooKeeper committed two different transactions after zxid {:#x}",
                        now.previous),
            text(first), text(now)});
  }

  std::map<QuorumEpoch, Offset> committed_;  // the last high watermark of each leader
  std::map<std::pair<NodeIndex, QuorumEpoch>, Incarnation> led_;
  std::map<std::uint64_t, note::ZooKeeperCommitted> successors_;  // by the zxid before
};

// Property Q4; Raft's Leader Completeness with stable storage.
class QuorumDurability final : public CheckerOf<QuorumDurability> {
 public:
  [[nodiscard]] Property property() const override { return kQuorumDurability; }
  [[nodiscard]] NoteSet interests() const override {
    return NoteSet::of<note::HighWatermarkMoved, note::QuorumRoleChanged, note::SnapshotLoaded>();
  }
  [[nodiscard]] NoteSet of_leaders_only() const override {
    return NoteSet::of<note::HighWatermarkMoved>();
  }
  void on_note(const ClusterState& state, const ClusterState::At& at, const Note& note,
               Findings& findings) override {
    const auto* moved = note.get_if<note::HighWatermarkMoved>();
    if (moved != nullptr && moved->partition != kMetadataPartition) return;
    const PartitionState* log = state.metadata_log();
    if (log == nullptr) return;
    if (const auto* snapshot = note.get_if<note::SnapshotLoaded>()) {
      const ReplicaState* own = log->replica(state.node(at.node).id);
      if (own == nullptr || own->log_end >= snapshot->end) return;
      return report(
          findings, at,
          {fmt::format("the metadata log of {} ends before its snapshot", name_of(own->id)),
           fmt::format("a log end of {} or more", snapshot->end.value()),
           fmt::format("log end {}", own->log_end.value())});
    }
    if (moved != nullptr) {
      committed_in_ = std::max(committed_in_, QuorumEpoch(moved->leader_epoch.value()));
      check_majority(state, *log, at, moved->high_watermark, findings);
      return;
    }
    const auto& role = note.get<note::QuorumRoleChanged>();
    if (role.role != note::QuorumRole::kLeader) return;
    // Complete is a leader in what earlier epochs committed: an election may be won before, and
    // become known after, the leader of a later epoch commits.
    if (role.epoch <= committed_in_) return;
    const ReplicaState* leader = log->replica(state.node(at.node).id);
    if (leader == nullptr || log->ghost_end.value() == 0) return;
    if (leader->log_end >= log->ghost_end && log->agrees(*leader, log->ghost_end)) return;
    // A flipped epoch changes the hash chain from its batch on, whatever the records are.
    if (leader->log_end >= log->ghost_end && log->misled() && log->misread->replica == leader->id &&
        log->agreement(*leader) == log->misread->base &&
        findings.excuse(kQuorumDurability, Excuse::kCorruptHeader, {at.event, log->ref}))
      return;
    report(findings, at,
           {fmt::format("{} leads the quorum without all committed metadata", name_of(leader->id)),
            fmt::format("a log that agrees up to {}", log->ghost_end.value()),
            fmt::format("log end {}, agrees up to {}", leader->log_end.value(),
                        log->agreement(*leader).value())});
  }

 private:
  void check_majority(const ClusterState& state, const PartitionState& log,
                      const ClusterState::At& at, Offset committed, Findings& findings) const {
    findings.checked(kQuorumDurability);
    std::size_t voters = 0;
    std::size_t stable = 0;
    for (const NodeState& node : state.nodes()) {
      if (!node.votes()) continue;
      ++voters;
      const ReplicaState* replica = log.replica(node.id);
      if (replica == nullptr) continue;
      // The leader counts whom it has heard of, also when that one's disk has been emptied since.
      if (replica->emptied_synced >= committed ||
          (replica->synced_end >= committed && log.agrees(*replica, committed)))
        ++stable;
    }
    if (stable * 2 > voters) return;
    report(findings, at,
           {"the quorum committed metadata that a majority does not have on stable storage",
            fmt::format("synced up to {} on {} of {} voters", committed.value(), voters / 2 + 1,
                        voters),
            fmt::format("on {} of {}", stable, voters)});
  }

  QuorumEpoch committed_in_;  // the newest epoch in which a leader moved the high watermark
};

}  // namespace

std::unique_ptr<Checker> make_quorum_log_kept() { return std::make_unique<QuorumLogKept>(); }
std::unique_ptr<Checker> make_quorum_durability() { return std::make_unique<QuorumDurability>(); }

}  // namespace logarium::checkers
