#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>
#include <utility>
#include <vector>

#include "engine/base/note_client.hpp"
#include "engine/base/note_transaction.hpp"
#include "engine/config/broker_config.hpp"
#include "engine/log/log.hpp"
#include "sim/checkers/base_checker.hpp"
#include "sim/checkers/foreign_server.hpp"
#include "sim/checkers/properties.hpp"
#include "sim/checkers/stored_batch.hpp"

namespace logarium::checkers {
namespace {

using note::TransactionOutcome;

// What read_committed consumers are given: nothing aborted (T2) and nothing beyond an undecided
// transaction (R13). And what each replica would give them: its last stable offset (R9) and its
// aborted transactions (R19) are those of the ledger.
class ReadCommitted final : public CheckerOf<ReadCommitted> {
 public:
  [[nodiscard]] Property property() const override { return kReadCommitted; }
  [[nodiscard]] NoteSet interests() const override {
    return NoteSet::of<note::Delivered, note::TransactionEnded, note::UnstableFrom,
                       note::Truncated>();
  }
  void on_note(const ClusterState& state, const ClusterState::At& at, const Note& note,
               Findings& findings) override {
    if (const auto* moved = note.get_if<note::UnstableFrom>())
      return moved_.push_back(moved->partition);
    if (const auto* cut = note.get_if<note::Truncated>()) {
      if (cut->to > cut->from) {
        started_over_[cut->partition].push_back(
            {state.node(at.node).id, cut->to, state.find(cut->partition)->leader_epoch});
        starts_over_ = true;
      }
      return;
    }
    if (const auto* ended = note.get_if<note::TransactionEnded>()) {
      Offset& last = markers_[{ended->partition, ended->producer}];
      last = std::max(last, ended->marker);
      return;
    }
    const TransactionLedger& ledger = state.transactions();
    if (!ledger.reads_committed(at.node)) return;
    const Read read{note.get<note::Delivered>(), at};
    const PartitionState* partition = state.find(read.note.partition);
    if (partition == nullptr) return;
    findings.checked(kReadCommitted);
    check_decided(ledger, *partition, read, findings);
    if (!judge(state, read, findings)) early_.push_back(read);
  }
  void look(const ClusterState& state, const world::World& world, const ClusterState::At& at,
            Findings& findings) override {
    if (std::exchange(starts_over_, false)) {
      const BrokerConfig* config = broker_config_at(world, at.node);
      followers_serve_ |= config == nullptr || !config->replica_selector_class.empty();
    }
    for (const PartitionRef ref : std::exchange(moved_, {})) {
      const PartitionState& partition = *state.find(ref);
      const NodeState& node = state.node(at.node);
      const ReplicaState* replica = partition.replica(node.id);
      if (replica == nullptr || !partition.legitimate(*replica) || !state.transactions().active())
        continue;
      const log::Log* log = log_of(world, at.node, ref);
      if (log != nullptr && log->ready() && log->high_watermark() == partition.ghost_end &&
          !partition.deleted)
        check_stable_offset(
            {state.transactions(), partition, *log, node.id, at, findings, node.rot_in(partition)});
    }
  }
  void at_end(const ClusterState& state, const world::World& world, const Moment& moment,
              Findings& findings) override {
    const TransactionLedger& ledger = state.transactions();
    if (!ledger.active()) return;
    for (const Read& read : early_) judge(state, read, findings);
    for (const PartitionState& partition : state.partitions()) {
      if (ledger.of(partition).brackets.empty()) continue;
      for (const ReplicaState& replica : partition.states) {
        const log::Log* log = log_of(world, replica.node, partition.ref);
        const bool level = log != nullptr && log->ready() &&
                           log->pending_end() == partition.ghost_end &&
                           log->high_watermark() == partition.ghost_end;
        if (!level || partition.deleted) continue;
        const Case c{ledger,
                     partition,
                     *log,
                     replica.id,
                     moment_of(moment, replica.node),
                     findings,
                     state.node(replica.node).rot_in(partition)};
        check_stable_offset(c);
        check_aborted(c, highest_start(state, replica.node, *log));
      }
    }
  }

 private:
  struct Read {
    note::Delivered note;
    ClusterState::At at;
  };
  struct Start {
    NodeId replica;
    Offset offset;
    LeaderEpoch epoch;
  };
  struct Case {
    const TransactionLedger& ledger;
    const PartitionState& partition;
    const log::Log& log;
    NodeId replica;
    ClusterState::At at;
    Findings& findings;
    bool rot = false;

    [[nodiscard]] bool excused(const Property& property, Offset offset, bool lost = false) const {
      const auto excuse = rot    ? Excuse::kBitRot
                          : lost ? Excuse::kLostRecords
                                 : ledger.damage(partition, offset);
      return findings.excuse(property, excuse, {at.event, partition.ref, offset, name_of(replica)});
    }
  };

  // The ledger says nothing of a batch that was lost.
  static std::optional<Excuse> damage_for(const Read& read, const TransactionLedger& ledger,
                                          const PartitionState& partition, Offset offset) {
    const std::size_t at = entry_at(partition.ghost, read.note.base);
    if (partition.rewritten(read.note.base) &&
        (at == partition.ghost.size() ||
         partition.ghost[at].leader_epoch != read.note.leader_epoch))
      return Excuse::kLostRecords;
    return ledger.damage(partition, offset);
  }
  // A replica whose log started over behind a transaction's records cannot know them. That matters
  // once it serves consumers.
  [[nodiscard]] bool is_unknown_to_a_server(const PartitionState& partition, Offset first) const {
    const auto starts = started_over_.find(partition.ref);
    if (starts == started_over_.end()) return false;
    return std::ranges::any_of(starts->second, [&](const Start& start) {
      return first < start.offset &&
             (followers_serve_ ||
              std::any_of(partition.leaders.lower_bound(start.epoch), partition.leaders.end(),
                          [&](const auto& led) { return led.second == start.replica; }));
    });
  }
  // A marker in any log shows that the coordinator has stored its decision.
  void check_decided(const TransactionLedger& all, const PartitionState& partition,
                     const Read& read, Findings& findings) const {
    const PartitionLedger& ledger = all.of(partition);
    for (const auto& [producer, open] : ledger.open) {
      const Offset first = open.first;
      const auto marker = markers_.find({read.note.partition, producer});
      if (first >= read.note.next || (marker != markers_.end() && marker->second > first)) continue;
      const bool unknown = is_unknown_to_a_server(partition, first);
      if (findings.excuse(kReadConsistency,
                          unknown ? Excuse::kRemoved : damage_for(read, all, partition, first),
                          {read.at.event, partition.ref, first}))
        continue;
      tell(kReadConsistency, read.at, findings,
           {fmt::format("a read_committed consumer read offset {} of {}, which was not stable yet",
                        read.note.next.value() - 1, name_of(read.note.partition)),
            "records below the last stable offset only",
            fmt::format("the transaction of producer {} is open from offset {}", producer.value(),
                        first.value())});
      return;
    }
  }
  // False while the outcome is not known.
  bool judge(const ClusterState& state, const Read& read, Findings& findings) const {
    const PartitionState& partition = *state.find(read.note.partition);
    const TransactionOutcome outcome = state.transactions().outcome_at(partition, read.note.base);
    if (outcome == TransactionOutcome::kAborted &&
        !findings.excuse(kReadCommitted,
                         damage_for(read, state.transactions(), partition, read.note.base),
                         {read.at.event, partition.ref, read.note.base})) {
      report(
          findings, read.at,
          {fmt::format(
               "a read_committed consumer read offset {} of {}, whose transaction is aborted",
               read.note.base.value(), name_of(partition.ref)),
           "records of committed transactions only", "an aborted record", records_of(partition)});
    }
    return outcome != TransactionOutcome::kUnknown && read.note.base < partition.ghost_end;
  }

  static void check_stable_offset(const Case& c) {
    const Offset expected = c.ledger.stable_end(c.partition);
    // A replica that began after an open transaction's records knows nothing of it.
    if (expected == c.log.last_stable_offset() || expected < c.log.log_start()) return;
    if (c.excused(kBounds, std::min(expected, c.log.last_stable_offset()))) return;
    tell(kBounds, c.at, c.findings,
         {fmt::format("the last stable offset of {} on {} does not match its transactions",
                      name_of(c.partition.ref), name_of(c.replica)),
          fmt::format("{}", expected.value()),
          fmt::format("{}", c.log.last_stable_offset().value()), records_of(c.partition)});
  }
  static void check_aborted(const Case& c, Offset highest_start) {
    const Offset from = std::max(c.log.log_start(), c.partition.compacted_below);
    std::set<Offset> indexed;
    for (const auto& one : c.log.segments().aborted(from, c.log.log_end()))
      indexed.insert(one.marker);
    for (const Bracket& bracket : c.ledger.of(c.partition).brackets) {
      const bool aborted = bracket.outcome == TransactionOutcome::kAborted;
      if (bracket.first < from || !bracket.marker || indexed.contains(*bracket.marker) == aborted)
        continue;
      // A follower does not truncate lost records below the log start. A crash may bring them back.
      const bool returned = bracket.first < highest_start && c.partition.rewritten(bracket.first);
      if (c.excused(kRecovery, bracket.first, returned)) continue;
      tell(kRecovery, c.at, c.findings,
           {fmt::format("the index of aborted transactions of {} on {} does not match its log",
                        name_of(c.partition.ref), name_of(c.replica)),
            fmt::format("{} entry for the marker at offset {}", aborted ? "an" : "no",
                        bracket.marker->value()),
            aborted ? "none" : "one", records_of(c.partition)});
      return;
    }
  }

  std::map<std::pair<PartitionRef, ProducerId>, Offset> markers_;  // the last one in any log
  std::map<PartitionRef, std::vector<Start>> started_over_;
  bool starts_over_ = false;      // a replica does in this event
  bool followers_serve_ = false;  // KIP-392
  ChunkedVector<Read, 32> early_;
  std::vector<PartitionRef> moved_;  // their last stable offsets, in this event
};

}  // namespace

std::unique_ptr<Checker> make_read_committed() { return std::make_unique<ReadCommitted>(); }

}  // namespace logarium::checkers
