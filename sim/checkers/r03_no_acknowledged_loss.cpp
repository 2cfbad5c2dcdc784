#include <fmt/format.h>

#include <algorithm>
#include <set>
#include <utility>
#include <vector>

#include "engine/base/note_client.hpp"
#include "sim/checkers/base_checker.hpp"
#include "sim/checkers/coordinator_log.hpp"
#include "sim/checkers/properties.hpp"
#include "sim/checkers/stored_batch.hpp"
#include "sim/world/world.hpp"

namespace logarium::checkers {
namespace {

struct Acked {
  Offset base;
  std::uint64_t content = 0;
  std::uint64_t event = 0;
  std::int32_t records = 0;
  std::int16_t acks = 0;
  static auto columns(auto& self) {
    auto& [a, b, c, d, e] = self;
    return std::tie(a, b, c, d, e);
  }
};

// Property R3. What a producer was told is stored stands at its offset in the leader's log, or
// was removed legally, or its loss is explained. Judged at quiescence and at the end.
class NoAcknowledgedLoss final : public CheckerOf<NoAcknowledgedLoss> {
 public:
  [[nodiscard]] Property property() const override { return kNoAcknowledgedLoss; }
  [[nodiscard]] NoteSet interests() const override { return NoteSet::of<note::BatchAcked>(); }
  void on_note(const ClusterState& state, const ClusterState::At& at, const Note& note,
               Findings&) override {
    const auto& ack = note.get<note::BatchAcked>();
    const PartitionState* partition = state.find(ack.partition);
    if (ack.base.value() < 0 || partition == nullptr) return;
    if (acked_.size() <= partition->index) acked_.resize(partition->index + 1);
    acked_[partition->index].push_back({ack.base, ack.content, at.event, ack.records, ack.acks});
  }
  void at_end(const ClusterState& state, const world::World& world, const Moment& moment,
              Findings& findings) override {
    r4_runs_ = world.options().foreign == nullptr;
    for (std::size_t i = 0; i < acked_.size(); ++i) {
      const PartitionState& partition = state.partitions()[i];
      findings.checked(kNoAcknowledgedLoss, acked_[i].size());
      const ReplicaState* leader =
          partition.leader ? partition.replica(*partition.leader) : nullptr;
      if (partition.deleted || leader == nullptr || !partition.legitimate(*leader)) {
        for (const Acked& batch : acked_[i]) {
          if (lost_before_deletion(state, partition, batch)) {
            judge_missing(state, partition, *partition.last_leader(), batch, moment, findings);
            continue;
          }
          findings.excuse(kNoAcknowledgedLoss,
                          partition.deleted ? Excuse::kDeletedTopic : Excuse::kNoLeader,
                          {batch.event, partition.ref, batch.base});
        }
        continue;
      }
      compare(state, world, partition, *leader, moment, findings);
    }
  }

 private:
  void compare(const ClusterState& state, const world::World& world,
               const PartitionState& partition, const ReplicaState& leader, const Moment& moment,
               Findings& findings) const {
    const LogEntries& log = leader.entries;
    const archive::PackedVector<Acked>& acked = acked_[partition.index];
    std::size_t next = 0;  // acknowledgements come nearly in the order of the log
    std::vector<std::size_t> claimed_by(log.size(), acked.size());
    std::set<std::pair<Offset, std::uint64_t>> missing;  // a retry may be acknowledged again
    for (std::size_t i = 0; i < acked.size(); ++i) {
      Acked batch = acked[i];
      const bool guessed = next < log.size() && log[next].base == batch.base;
      const std::size_t at = guessed ? next : entry_at(log, batch.base);
      if (at < log.size()) next = at + 1;
      if (at < log.size() && log[at].content == batch.content) {
        // Without idempotence each acknowledgement is for an append of its own. Of equal batches at
        // one offset the last is in the log.
        const std::size_t earlier = std::exchange(claimed_by[at], i);
        if (earlier == acked.size() || acked[earlier].acks != 1) continue;
        const auto stored = stored_batch(world, partition, log[at]);
        if (!stored || stored->has_producer_id()) continue;
        batch = acked[earlier];
      }
      const bool repeats = batch.acks != 1 && !is_removed(state, partition, leader, batch) &&
                           !missing.emplace(batch.base, batch.content).second;
      if (!repeats) judge_missing(state, partition, leader, batch, moment, findings);
    }
  }
  // What a leader of the cut's epoch or a later one wrote there, the cut did not take.
  static bool written_after(const ClusterState& state, PartitionRef partition, const Acked& batch,
                            const GhostCut& cut) {
    const auto sent = state.sends().find(partition, batch.content);
    return sent && sent->base == batch.base && sent->written_in >= cut.leader_epoch;
  }
  static bool offset_is_removed(const PartitionState& partition, const ReplicaState& leader,
                                const Acked& batch) {
    const Offset next = batch.base + batch.records;
    if (next <= leader.log_start && leader.log_start <= partition.ghost_start) return true;
    // Removed once, and back in a log whose older files lost their removal: nobody told of them.
    const bool untold = leader.entries.empty() || next <= leader.entries.front().base;
    // After a loss, a leader may hold other records where committed ones had been removed.
    const bool superseded = !partition.cuts.empty() && holds(partition.ghost, batch);
    if ((untold || superseded) && next <= partition.ghost_start) return true;
    return std::any_of(partition.cuts.begin(), partition.cuts.end(), [&](const GhostCut& cut) {
      return cut.concerns_removed(next, batch.event);
    });
  }
  static bool holds(const LogEntries& log, const Acked& batch) {
    const std::size_t at = entry_at(log, batch.base);
    return at < log.size() && log[at].content == batch.content;
  }
  // The leader before the cut's own lacked it already.
  static bool gone_before(const GhostCut& cut, const Acked& batch) {
    return batch.event < cut.previous_since && !holds(cut.lost, batch) &&
           (batch.base < cut.to || batch.base >= cut.previous_end);
  }
  // It was acknowledged by a leader that had not heard of an election from outside the ISR.
  static bool by_deposed_leader(const ClusterState& state, const PartitionState& partition,
                                const Acked& batch) {
    const auto sent = state.sends().find(partition.ref, batch.content);
    if (!sent || committed(partition, batch)) return false;
    const auto next = partition.outsiders.upper_bound(sent->written_in);
    return next != partition.outsiders.end() && next->second <= batch.event;
  }
  static bool committed(const PartitionState& partition, const Acked& batch) {
    const auto took = [&batch](const GhostCut& cut) { return holds(cut.lost, batch); };
    return holds(partition.ghost, batch) || std::ranges::any_of(partition.cuts, took);
  }
  // R4 has told of the committed records that a cut took.
  [[nodiscard]] bool explained_by_r4(const GhostCut& cut, const Acked& batch) const {
    return r4_runs_ && cut.judgement.explained && cut.from <= batch.base && batch.base < cut.to &&
           (holds(cut.lost, batch) || (batch.acks != 1 && batch.event < cut.event));
  }
  // Retention has removed what stood at its offset, but that was another batch.
  static bool replaced_before_commit(const ClusterState& state, const PartitionState& partition,
                                     const Acked& batch) {
    const auto concerns = [&batch](const GhostCut& cut) {
      return cut.anew < batch.base + batch.records && batch.base < std::max(cut.to, cut.reach);
    };
    return (batch.acks == 1 || std::ranges::none_of(partition.cuts, concerns) ||
            by_deposed_leader(state, partition, batch)) &&
           !committed(partition, batch) &&
           entry_at(partition.ghost, batch.base) < partition.ghost.size();
  }
  static bool is_removed(const ClusterState& state, const PartitionState& partition,
                         const ReplicaState& leader, const Acked& batch) {
    return offset_is_removed(partition, leader, batch) &&
           !replaced_before_commit(state, partition, batch);
  }
  // R4 has reported the loss of committed records when it happened.
  static bool lost_before_deletion(const ClusterState& state, const PartitionState& partition,
                                   const Acked& batch) {
    const ReplicaState* last = partition.deleted ? partition.last_leader() : nullptr;
    if (last == nullptr || committed(partition, batch) || holds(last->entries, batch)) return false;
    // A real client's request may have reached the next topic of this name.
    const auto sent = state.sends().find(partition.ref, batch.content);
    return batch.acks == 1 || (sent && sent->base == batch.base);
  }
  // The leader's log does not hold the batch where it was acknowledged.
  void judge_missing(const ClusterState& state, const PartitionState& partition,
                     const ReplicaState& leader, const Acked& batch, const Moment& moment,
                     Findings& findings) const {
    if (is_removed(state, partition, leader, batch)) {
      findings.excuse(kNoAcknowledgedLoss, Excuse::kRemoved,
                      {batch.event, partition.ref, batch.base});
      return;
    }
    const auto reported = [&](const GhostCut& cut) { return explained_by_r4(cut, batch); };
    if (batch.acks == 1 && std::ranges::any_of(partition.cuts, reported)) return;
    const Offset next = batch.base + batch.records;
    ExplainedLoss loss{partition.ref, batch.base, next, moment.event,
                       moment.time,   {},         {},   batch.acks == 1};
    if (batch.acks == 1) {
      loss.explanation =
          "acknowledged with acks=1, which waits for no follower; the next leader did not "
          "have the records";
      loss.causes = recent_causes(partition);
      findings.explained(std::move(loss));
      return;
    }
    LossJudgement judgement{false, "no fault explains it", {}};
    for (const GhostCut& cut : partition.cuts) {
      // A cut after the acknowledgement took all from there on, known to be committed or not.
      const bool beyond = batch.base >= std::max(cut.to, cut.reach) && cut.event <= batch.event;
      if (beyond || next <= cut.from || written_after(state, partition.ref, batch, cut)) continue;
      if (gone_before(cut, batch)) continue;
      if (explained_by_r4(cut, batch)) return;
      judgement = cut.judgement;
      if (judgement.explained) break;
    }
    if (!judgement.explained && by_deposed_leader(state, partition, batch)) {
      judgement = {
          true,
          "an election from outside the ISR had replaced the leader that acknowledged the records",
          recent_causes(partition)};
    }
    if (!judgement.explained && taken_for_retry(state, partition, batch.base)) {
      judgement = {true,
                   "__transaction_state lost records, so a producer epoch was used twice, and the "
                   "leader took the new batch for a retry",
                   {}};
    }
    if (judgement.explained) {
      loss.explanation = judgement.reason;
      loss.causes = std::move(judgement.causes);
      findings.explained(std::move(loss));
      return;
    }
    findings.lost(partition.ref.topic, batch.records);
    report(findings, moment_of(moment, leader.node),
           {fmt::format("records {} to {} of {} were acknowledged at event {} and are lost: {}",
                        batch.base.value(), next.value() - 1, name_of(partition.ref), batch.event,
                        judgement.reason),
            "every acknowledged record in the log of the current leader",
            fmt::format("{} leads with a log from {} to {}", name_of(leader.id),
                        leader.log_start.value(), leader.log_end.value()),
            {std::move(judgement.causes), nullptr}});
  }

  std::vector<archive::PackedVector<Acked>> acked_;  // by partition index
  bool r4_runs_ = true;                              // not on Apache Kafka
};

}  // namespace

std::unique_ptr<Checker> make_no_acknowledged_loss() {
  return std::make_unique<NoAcknowledgedLoss>();
}

}  // namespace logarium::checkers
