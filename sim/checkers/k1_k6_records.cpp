#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <optional>
#include <unordered_map>
#include <vector>

#include "engine/base/note_client.hpp"
#include "sim/checkers/base_checker.hpp"
#include "sim/checkers/client_view.hpp"
#include "sim/checkers/coordinator_log.hpp"
#include "sim/checkers/group_judgement.hpp"
#include "sim/checkers/operator_commits.hpp"
#include "sim/checkers/properties.hpp"
#include "sim/checkers/unavailability.hpp"
#include "sim/workload/application.hpp"
#include "sim/workload/group_consumer_application.hpp"
#include "sim/workload/transaction_history.hpp"
#include "sim/world/world.hpp"

namespace logarium::checkers {
namespace {

std::string name_of_record(Uid uid) {
  return fmt::format("record {} of application {}", workload::counter_of(uid),
                     workload::application_of(uid));
}

// Jepsen's anomalies of single records (jepsen.tests.kafka): lost-write, unseen,
// inconsistent-offsets, duplicate, G1a, and damaged values. One observation, six properties.
class ClientRecords final : public CheckerOf<ClientRecords> {
 public:
  [[nodiscard]] Property property() const override { return kLostWrite; }
  [[nodiscard]] NoteSet interests() const override {
    return NoteSet::of<note::PositionReset, note::OffsetCommitted, note::Delivered,
                       note::PositionFromCommit>();
  }
  void on_note(const ClusterState& state, const ClusterState::At& at, const Note& note,
               Findings&) override {
    if (const auto* commit = note.get_if<note::OffsetCommitted>())
      return moved_.hear(state, *commit, at.event);
    if (const auto* read = note.get_if<note::Delivered>())
      return leave_reset(state, at.node, read->partition, read->base, read->leader_epoch);
    if (const auto* resumed = note.get_if<note::PositionFromCommit>()) {
      // The commit of a reset position has no leader epoch either.
      const auto reset = find_reset(state, at.node, resumed->partition);
      if (reset != unvalidated_.end() && reset->second.to != resumed->offset)
        unvalidated_.erase(reset);
      return;
    }
    const auto& reset = note.get<note::PositionReset>();
    leave_reset(state, at.node, reset.partition, reset.to);
    if (reset.cause != note::ResetCause::kTruncation && reset.to > Offset(0))
      unvalidated_.insert({reset.partition, {at.node, reset.to, at.event}});
    if (reads_on_for_group(state, at.node, reset)) return;
    Offset from = reset.from.value() < 0 ? read_before(state, at.node, reset) : reset.from;
    // It goes back after a loss, but the first records that replaced the lost ones are deleted. Or
    // it has read nothing since its last reset, so it cannot find where the logs diverge (KIP-320).
    const PartitionState* partition = state.find(reset.partition);
    if (partition != nullptr && reset.to < from) {
      const bool blind =
          reset.cause == note::ResetCause::kOutOfRange &&
          std::ranges::find(partition->readers, at.node, &Reader::node)->delivered != reset.from;
      for (const GhostCut& cut : partition->cuts) {
        if (reset.to <= partition->ghost_start ||
            (blind && cut.covers(Offset(reset.from.value() - 1))))
          from = std::min(from, cut.anew);
      }
    }
    if (from < reset.to) leaps_[reset.partition].push_back({at.node, from, reset.to});
  }
  void at_end(const ClusterState& state, const world::World& world, const Moment& moment,
              Findings& findings) override {
    const ClientView view(world, state);
    view.for_each_partition([&](const PartitionView& reads) {
      const PartitionState* partition = state.find(reads.ref);
      if (partition == nullptr || reads.readers.empty()) return;
      std::vector<Leap> leaps =
          leaps_.contains(reads.ref) ? leaps_.at(reads.ref) : std::vector<Leap>();
      for (auto [reset, end] = unvalidated_.equal_range(reads.ref); reset != end; ++reset)
        add_undetected(*partition, reset->second, std::nullopt, leaps);
      const Case one{state, world, view, reads, *partition, leaps, moment, findings};
      const std::size_t read = reads.read.size() + reads.unplaced.size();
      const std::size_t due = read + reads.unmet.size();
      for (const Property& property : {kConsistentOffsets, kNoDuplicate, kIntactValues})
        findings.checked(property, read);
      findings.checked(kLostWrite, due);
      if (moment.quiescent && moment.healed_wholly) findings.checked(kSeen, due);
      check_acked(one);
      check_conflicts(one);
      check_duplicates(one);
    });
    for (const auto& [node, count] : view.corrupt()) {
      tell(kIntactValues, moment_of(moment, node), findings,
           {"a consumer received corrupt values", "every value as it was sent",
            fmt::format("{} corrupt values", count)});
    }
    findings.checked(kNoFailedRead, view.failed().size());
    for (const auto& failed : view.failed()) {
      if (!view.was_read(failed.uid)) continue;
      tell(
          kNoFailedRead, moment_of(moment, failed.node), findings,
          {fmt::format("{} failed with a definite error, but was read", name_of_record(failed.uid)),
           "no consumer reads a record whose send definitely failed",
           fmt::format("read from {}", name_of(failed.partition))});
    }
  }

 private:
  struct Leap {
    NodeIndex node;
    Offset from, to;
  };
  struct Case {
    const ClusterState& state;
    const world::World& world;
    const ClientView& view;
    const PartitionView& reads;
    const PartitionState& partition;
    const std::vector<Leap>& leaps;
    const Moment& moment;
    Findings& findings;
  };

  // A reset gives a position without a leader epoch. As in Kafka, the consumer cannot detect a
  // truncation below it (KIP-320) until it has read a batch.
  struct Reset {
    NodeIndex node;
    Offset to;
    std::uint64_t event = 0;
  };
  using Resets = std::multimap<PartitionRef, Reset>;
  // That of the consumer, or of its group.
  Resets::iterator find_reset(const ClusterState& state, NodeIndex node, PartitionRef ref) {
    for (auto [one, end] = unvalidated_.equal_range(ref); one != end; ++one) {
      const GroupState* group = state.groups().group_of(node);
      if (one->second.node == node ||
          (group != nullptr && state.groups().group_of(one->second.node) == group))
        return one;
    }
    return unvalidated_.end();
  }
  // The consumer goes on at `next`. `epoch` is that of the batch there, if it has read one.
  void leave_reset(const ClusterState& state, NodeIndex node, PartitionRef ref, Offset next,
                   std::optional<LeaderEpoch> epoch = {}) {
    const auto found = find_reset(state, node, ref);
    if (found == unvalidated_.end()) return;
    Reset reset = unvalidated_.extract(found).mapped();
    reset.to = std::min(reset.to, next);
    add_undetected(*state.find(ref), reset, epoch, leaps_[ref]);
  }
  static void add_undetected(const PartitionState& partition, const Reset& reset,
                             std::optional<LeaderEpoch> epoch, std::vector<Leap>& leaps) {
    for (const GhostCut& cut : partition.cuts) {
      if (reset.event <= std::max(cut.event, cut.deposed_until) &&
          epoch.value_or(cut.leader_epoch) >= cut.leader_epoch)
        leaps.push_back({reset.node, cut.anew, reset.to});
    }
  }

  // A consumer without a position passes over nothing that it, or its group, has read past before.
  static Offset read_before(const ClusterState& state, NodeIndex node,
                            const note::PositionReset& reset) {
    const PartitionState& partition = *state.find(reset.partition);
    const GroupState* group = state.groups().group_of(node);
    Offset read(-1);
    for (const Reader& reader : partition.readers) {
      const bool ours = reader.node == node ||
                        (group != nullptr && state.groups().group_of(reader.node) == group);
      if (ours) read = std::max(read, reader.delivered);
    }
    for (const GhostCut& cut : partition.cuts) read = std::min(read, cut.anew);
    return read;
  }
  static bool excused(const Case& c, const Property& property, std::optional<Excuse> excuse,
                      Offset offset) {
    return c.findings.excuse(property, excuse, {c.moment.event, c.reads.ref, offset});
  }

  // Whether a leader wrote the record after the last cut at its offset, and it is still there. One
  // that is older than a cut may come back with a replica that lost its truncation with its power:
  // a consumer that read another there since is not sent back for it (KIP-320 compares the last
  // epoch only).
  static bool committed(const Case& c, const AckedRecord& record) {
    const LogEntries& ghost = c.partition.ghost;
    const std::size_t at = entry_at(ghost, record.offset);
    if (at == ghost.size() || ghost[at].sent == kNoContent) return false;
    for (const GhostCut& cut : c.partition.cuts) {
      if (cut.covers(record.offset) && ghost[at].leader_epoch < cut.leader_epoch) return false;
    }
    // A batch's records are acknowledged one after the other.
    const SentBatch batch = c.state.sends().at(c.partition.ref, ghost[at].sent);
    const auto place = static_cast<std::uint32_t>(record.offset - ghost[at].base);
    return batch.acked != 0 && batch.producer == record.producer &&
           batch.acked_before + place == record.acked_before;
  }

  void check_acked(const Case& c) const {
    std::vector<Offset> unseen;
    std::optional<std::vector<Uid>> read_here;  // few need it
    for (const AckedRecord& record : c.reads.unmet) {
      // A leader took office without the record, which R3 and R4 judge; or the record came after
      // that, and is judged like any other.
      const bool rewritten = c.partition.rewritten(record.offset);
      if (!committed(c, record)) {
        std::optional<Excuse> excuse = taken_for_retry(c.state, c.partition, record.offset);
        if (c.partition.deleted) excuse = Excuse::kDeletedTopic;
        if (rewritten) excuse = Excuse::kLostRecords;
        if (c.state.node(record.producer).acks != std::int16_t{-1}) excuse = Excuse::kAcksOne;
        if (excused(c, kLostWrite, excuse, record.offset)) continue;
      }
      const Uid there = c.reads.read_at(record.offset);
      if (there != kNoUid && !rewritten) {
        tell(kConsistentOffsets, moment_of(c.moment, record.producer), c.findings,
             {fmt::format("offset {} of {} was acknowledged for one record and read as another",
                          record.offset.value(), name_of(c.reads.ref)),
              name_of_record(record.uid), name_of_record(there), records_of(c.partition)});
        continue;
      }
      if (c.view.was_read(record.uid)) {
        if (!read_here) read_here = c.reads.uids();
        if (std::binary_search(read_here->begin(), read_here->end(), record.uid)) continue;
      }
      // read_committed consumers do not get what is aborted or undecided (T1 and L8 judge that).
      const TransactionLedger& ledger = c.state.transactions();
      if (ledger.outcome_at(c.partition, record.offset) != note::TransactionOutcome::kCommitted)
        continue;
      if (excused(c, kLostWrite, why_passed_over(c, record.offset), record.offset)) continue;
      // Whoever read what stood here before is beyond it, but goes back before all is at rest
      // (KIP-320).
      const bool may_go_back = rewritten && !c.moment.quiescent && !c.moment.healed_since;
      if (there == kNoUid && !may_go_back && check_passed_over(c, record)) continue;
      if (!excused(c, kSeen, c.partition.gone(record.offset), record.offset))
        unseen.push_back(record.offset);
    }
    check_unseen(c, unseen);
  }
  [[nodiscard]] std::optional<Excuse> why_passed_over(const Case& c, Offset offset) const {
    if (c.partition.compacted.has(offset)) return Excuse::kCompacted;
    if (all_leapt(c, offset)) return Excuse::kPositionReset;
    const TransactionLedger& ledger = c.state.transactions();
    if (!ledger.of(c.partition).at(offset) && ledger.of(c.partition).holes.empty())
      return std::nullopt;
    return ledger.damage(c.partition, offset, 0);
  }
  // Whether the consumer's position was reset beyond the offset: by its policy, when what it was to
  // read next had been removed (R16 judges whether that was so). Or that of another member of its
  // group, which read for it. Or the group's offset, by an operator.
  bool leapt(const Case& c, const ReaderSpan& consumer, Offset offset) const {
    const auto covers = [offset](const auto& leap) {
      return leap.from <= offset && offset < leap.to;
    };
    const GroupState* group = c.state.groups().group_of(consumer.node);
    if (group != nullptr &&
        std::ranges::any_of(moved_.of(c.state, c.world, group->ref, c.reads.ref), covers))
      return true;
    // That member may never have got a record of the partition.
    return std::ranges::any_of(c.leaps, [&](const Leap& leap) {
      return covers(leap) && (leap.node == consumer.node ||
                              (group != nullptr && c.state.groups().group_of(leap.node) == group));
    });
  }
  bool all_leapt(const Case& c, Offset offset) const {
    return std::ranges::all_of(c.reads.readers,
                               [&](const ReaderSpan& span) { return leapt(c, span, offset); });
  }
  // A consumer that began before the record and is beyond it should have met it.
  bool check_passed_over(const Case& c, const AckedRecord& record) const {
    for (const ReaderSpan& span : c.reads.readers) {
      if (span.first > record.offset || span.last <= record.offset) continue;
      if (leapt(c, span, record.offset)) continue;
      tell(kLostWrite, moment_of(c.moment, span.node), c.findings,
           {fmt::format("{} was acknowledged at offset {} of {}; a consumer read past that offset, "
                        "but no consumer read the record",
                        name_of_record(record.uid), record.offset.value(), name_of(c.reads.ref)),
            "a consumer that passes the offset of an acknowledged record reads it",
            fmt::format("a consumer read from {} to {}", span.first.value(), span.last.value()),
            records_of(c.partition)});
      return true;
    }
    return false;
  }

  struct Unseen {
    std::uint64_t count = 0;
    Offset first, last;
  };
  // Of the records that nobody has read, those that the consumer was to read.
  Unseen unseen_by(const Case& c, const ReaderSpan& span,
                   const std::vector<Offset>& offsets) const {
    Unseen out;
    for (const Offset offset : offsets) {
      if (offset < span.first) continue;
      if (leapt(c, span, offset) && excused(c, kSeen, Excuse::kPositionReset, offset)) continue;
      out.first = out.count == 0 ? offset : std::min(out.first, offset);
      out.last = out.count == 0 ? offset : std::max(out.last, offset);
      ++out.count;
    }
    return out;
  }
  // Whether a running member of the group still wants the topic.
  static bool is_subscribed(const Case& c, GroupRef group, const std::string& topic) {
    for (std::uint32_t i = 0; i < c.world.size(); ++i) {
      const NodeIndex node(i);
      const auto* member =
          dynamic_cast<const workload::GroupConsumerApplication*>(c.world.application(node));
      const GroupState* own = member == nullptr ? nullptr : c.state.groups().group_of(node);
      if (own != nullptr && own->ref == group && c.world.state(node) == world::ProcessState::kUp &&
          std::ranges::count(member->topics(), topic) > 0)
        return true;
    }
    return false;
  }
  // At rest, whoever reads the partition has read all of it; one that nobody may lead, nobody
  // reads.
  void check_unseen(const Case& c, const std::vector<Offset>& offsets) const {
    if (offsets.empty() || !c.moment.quiescent || !c.moment.healed_wholly) return;
    if (explained_unavailability(c.state, c.world, c.partition) &&
        excused(c, kSeen, Excuse::kNoLeader, std::ranges::min(offsets)))
      return;
    for (const ReaderSpan& span : c.reads.readers) {
      const bool runs = c.world.state(span.node) == world::ProcessState::kUp;
      if (!runs || c.world.paused(span.node)) continue;
      // Who makes transfers reads only to restore its balances.
      const auto* own = c.world.application(span.node)->transaction_history();
      if (own != nullptr && own->accounts()) continue;
      const std::string& topic = c.partition.promise.name;
      if (span.group != GroupRef() && !topic.empty() && !is_subscribed(c, span.group, topic))
        continue;
      const Unseen unseen = unseen_by(c, span, offsets);
      if (unseen.count == 0) continue;
      tell(kSeen, moment_of(c.moment, span.node), c.findings,
           {fmt::format("{} acknowledged records of {} were never read", unseen.count,
                        name_of(c.reads.ref)),
            "a consumer that reads to the end of the log",
            fmt::format("offsets {} to {} unread; the consumer is at offset {}",
                        unseen.first.value(), unseen.last.value(), span.last.value()),
            records_of(c.partition)});
      return;
    }
  }

  void check_conflicts(const Case& c) const {
    for (const ReadConflict& conflict : c.reads.conflicts) {
      if (c.partition.rewritten(conflict.offset) &&
          excused(c, kConsistentOffsets, Excuse::kLostRecords, conflict.offset))
        continue;
      tell(kConsistentOffsets, moment_of(c.moment, conflict.reader), c.findings,
           {fmt::format("offset {} of {} was read as two different records",
                        conflict.offset.value(), name_of(c.reads.ref)),
            name_of_record(conflict.first), name_of_record(conflict.second),
            records_of(c.partition)});
    }
  }

  static std::optional<Excuse> why_twice(const Case& c, Offset first, Offset again) {
    // A later leader may never have held the record, and cannot know its retry then.
    const auto removal = c.partition.removals.upper_bound(first);
    const std::size_t retry = entry_at(c.partition.ghost, again);
    if (removal != c.partition.removals.end() &&
        (retry == c.partition.ghost.size() ||
         (removal->second <= c.partition.ghost[retry].event &&
          !c.state.sends().leader_knew(c.partition, first, c.partition.ghost[retry])))) {
      return Excuse::kRemoved;
    }
    const auto excuse = out_of_sequence(c.state, c.partition, again);
    return excuse ? excuse : out_of_sequence(c.state, c.partition, first);
  }
  // Where a record of an idempotent producer was read first; others may repeat theirs.
  void check_duplicates(const Case& c) const {
    if (!c.reads.repeats) return;
    std::unordered_map<Uid, Offset> first;
    first.reserve(c.reads.read.size());
    for (std::size_t i = 0; i < c.reads.read.size(); ++i) {
      const Uid uid = c.reads.read[i];
      if (uid == kNoUid) continue;
      const Offset offset = c.reads.begin + static_cast<std::int64_t>(i);
      const auto [at, fresh] = first.try_emplace(uid, offset);
      if (fresh) continue;
      const auto producer = c.view.producer_of(uid);
      if (!producer || !c.state.node(*producer).idempotent) continue;
      if (excused(c, kNoDuplicate, why_twice(c, at->second, offset), offset)) continue;
      tell(kNoDuplicate, moment_of(c.moment, *producer), c.findings,
           {fmt::format("{} of an idempotent producer was read at two offsets of {}",
                        name_of_record(uid), name_of(c.reads.ref)),
            fmt::format("once, at offset {}", at->second.value()),
            fmt::format("again at offset {}", offset.value()), records_of(c.partition)});
    }
  }

  std::map<PartitionRef, std::vector<Leap>> leaps_;
  Resets unvalidated_;  // after which nothing was read
  OperatorCommits moved_;
};

}  // namespace

std::unique_ptr<Checker> make_client_records() { return std::make_unique<ClientRecords>(); }

}  // namespace logarium::checkers
