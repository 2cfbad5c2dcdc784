#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>
#include <vector>

#include "engine/base/note_replica.hpp"
#include "engine/base/note_transaction.hpp"
#include "engine/log/log.hpp"
#include "engine/protocol/control.hpp"
#include "sim/checkers/base_checker.hpp"
#include "sim/checkers/compacted_producers.hpp"
#include "sim/checkers/liveness.hpp"
#include "sim/checkers/properties.hpp"
#include "sim/checkers/stored_batch.hpp"
#include "sim/world/world.hpp"

namespace logarium::checkers {
namespace {

// What the newest batches of a log imply. It shares no code with log::ProducerState.
struct ImpliedState {
  struct Producer {
    protocol::Batch last;
    std::optional<Offset> open_since;
    std::uint64_t content = 0;  // of its last batch that is no marker
  };
  struct Abort {
    ProducerId producer;
    Offset first, marker;
    Offset stable;  // the start of the oldest transaction that stays open, or the next offset
  };
  Offset from;  // of the oldest batch that was read
  std::map<ProducerId, Producer> producers;
  std::vector<Abort> aborts;
  std::set<Offset> abort_markers;

  void add(const protocol::Batch& batch) {
    if (!batch.has_producer_id()) return;
    Producer& producer = producers[batch.producer_id];
    producer.last = batch;
    if (const auto marker = protocol::marker_of(batch)) {
      const std::optional<Offset> first = std::exchange(producer.open_since, std::nullopt);
      if (marker->commits()) return;
      abort_markers.insert(batch.base_offset);
      Offset stable = batch.next_offset();
      for (const auto& [id, other] : producers)
        stable = std::min(stable, other.open_since.value_or(stable));
      if (first) aborts.push_back({batch.producer_id, *first, batch.base_offset, stable});
      return;
    }
    producer.content = batch.content();
    if (batch.is_transactional() && !producer.open_since) producer.open_since = batch.base_offset;
  }
  // A transaction may have begun before the batches that were read.
  [[nodiscard]] bool same_start(Offset implied, Offset known) const {
    return known == implied || known < from;
  }
};

// Reads a bounded number of batches, so that a restart costs the same however long the log is.
ImpliedState implied_state(const world::World& world, const PartitionState& partition,
                           const ReplicaState& replica) {
  constexpr std::size_t kBatches = 32, kBatchesWithTransactions = 128;
  const Offset floor = std::max(replica.log_start, partition.compacted_below);
  ImpliedState out;
  out.from = replica.log_end;
  std::vector<protocol::Batch> newest;
  std::size_t limit = kBatches;
  for (std::size_t at = replica.entries.size(); at-- > 0 && newest.size() < limit;) {
    const LogEntry entry = replica.entries[at];
    // No note shows the batches that return when a power loss undoes a truncation.
    if (entry.base < floor || entry.next != out.from) break;
    auto batch = stored_batch(world, partition, entry);
    if (!batch) break;
    if (batch->is_transactional()) limit = kBatchesWithTransactions;
    out.from = entry.base;
    newest.push_back(*std::move(batch));
  }
  std::for_each(newest.rbegin(), newest.rend(), [&out](const auto& batch) { out.add(batch); });
  return out;
}

struct StateMismatch {
  ProducerId producer;
  std::string expected, seen;
};

std::string open_transaction_text(std::optional<Offset> first) {
  return first ? fmt::format("a transaction open since offset {}", first->value())
               : "no open transaction";
}

std::string last_batch_text(Offset first, Offset last, Sequence sequence) {
  return fmt::format("offsets {} to {} with last sequence {}", first.value(), last.value(),
                     sequence.value());
}

std::optional<StateMismatch> compare_producer(const ImpliedState& implied, ProducerId id,
                                              const log::ProducerEntry& known) {
  const std::string seen =
      known.count == 0 ? "no batch"
                       : last_batch_text(known.last().first_offset(), known.last().last_offset,
                                         known.last().last_sequence);
  const auto found = implied.producers.find(id);
  if (found == implied.producers.end()) {
    if (known.count == 0 || known.last().last_offset < implied.from) return std::nullopt;
    return {{id, fmt::format("no batch from offset {} on", implied.from.value()), seen}};
  }
  const auto& [last, open, content] = found->second;
  if (last.producer_epoch != known.epoch) {
    return {{id, fmt::format("epoch {}", last.producer_epoch.value()),
             fmt::format("epoch {}", known.epoch.value())}};
  }
  const std::optional<Offset> first = known.transaction_first;
  if (open && first ? !implied.same_start(*open, *first) : open != first)
    return {{id, open_transaction_text(open), open_transaction_text(first)}};
  // The id expires by this time.
  if (last.max_timestamp != known.last_timestamp_ms) {
    return {{id, fmt::format("last timestamp {}", last.max_timestamp),
             fmt::format("{}", known.last_timestamp_ms)}};
  }
  if (const auto marker = protocol::marker_of(last);
      marker && known.coordinator_epoch != std::max(marker->coordinator_epoch, 0)) {
    return {{id, fmt::format("coordinator epoch {}", marker->coordinator_epoch),
             fmt::format("{}", known.coordinator_epoch)}};
  }
  if (last.is_control()) return std::nullopt;
  const std::string expected =
      last_batch_text(last.base_offset, last.last_offset(), last.last_sequence());
  if (expected == seen) return std::nullopt;
  return {{id, expected, seen}};
}

std::optional<StateMismatch> compare_aborts(const ImpliedState& implied, const log::Log& log) {
  const auto text = [](const auto& abort) {
    return fmt::format("an aborted transaction from offset {} to {}", abort.first.value(),
                       abort.marker.value());
  };
  std::vector<log::AbortedTransaction> indexed;
  for (std::size_t i = log.segments().find(implied.from); i < log.segments().size(); ++i)
    log.segments()[i].aborted.collect(implied.from, Offset(INT64_MAX), indexed);
  for (const log::AbortedTransaction& one : indexed) {
    if (!implied.abort_markers.contains(one.marker))
      return {{one.producer, "an abort marker for each index entry", text(one)}};
  }
  for (const ImpliedState::Abort& abort : implied.aborts) {
    const auto one = std::ranges::find(indexed, abort.marker, &log::AbortedTransaction::marker);
    if (one == indexed.end()) return {{abort.producer, text(abort), "no index entry"}};
    if (!implied.same_start(abort.first, one->first))
      return {{abort.producer, text(abort), text(*one)}};
    // A fetch searches the index no further than that.
    if (one->last_stable > abort.stable)
      return {{abort.producer,
               fmt::format("{} with a last stable offset of at most {}", text(abort),
                           abort.stable.value()),
               fmt::format("{}", one->last_stable.value())}};
  }
  return std::nullopt;
}

// Property R24. Wrong producer state harms a client only if that replica later leads and gets the
// right request, which few runs reach. So the state is compared with the log when it is rebuilt.
class RebuiltProducers final : public CheckerOf<RebuiltProducers> {
 public:
  [[nodiscard]] Property property() const override { return kProducerState; }
  // A truncation that reads the disk ends without a note, so later notes are chances to look.
  [[nodiscard]] NoteSet interests() const override {
    return NoteSet::of<note::ReplicaOpened, note::Truncated, note::BecameLeader,
                       note::BecameFollower, note::UnstableFrom, note::SegmentCompacted>();
  }
  void on_note(const ClusterState& state, const ClusterState::At& at, const Note& note,
               Findings&) override {
    const auto* opened = note.get_if<note::ReplicaOpened>();
    const auto* truncated = note.get_if<note::Truncated>();
    if (const auto* compacted = note.get_if<note::SegmentCompacted>())
      compacted_.push_back(*compacted);
    if (truncated != nullptr) rolled_back_.emplace(at.node, truncated->partition);
    if (opened == nullptr && truncated == nullptr) return;
    const PartitionRef ref = opened ? opened->partition : truncated->partition;
    if (truncated != nullptr && truncated->to > truncated->from) started_over_.insert(ref);
    const bool is_new = opened && state.find(ref)->ghost.empty() && opened->log_end == Offset(0);
    if (ref != kMetadataPartition && !is_new) rebuilt_[at.node].insert(ref);
  }
  void look(const ClusterState& state, const world::World& world, const ClusterState::At& at,
            Findings& findings) override {
    std::erase_if(rebuilt_[at.node], [&](PartitionRef ref) {
      const log::Log* log = log_of(world, at.node, ref);
      if (log == nullptr) return true;
      if (!log->ready() || log->pending_end() != log->log_end()) return false;
      check(state, world, at, *log, findings);
      return true;
    });
    started_over_.clear();
    for (const note::SegmentCompacted& one : std::exchange(compacted_, {}))
      check_compacted(state, world, at, one, findings);
  }

 private:
  void check_compacted(const ClusterState& state, const world::World& world,
                       const ClusterState::At& at, const note::SegmentCompacted& one,
                       Findings& findings) {
    const bool rolled_back = rolled_back_.erase({at.node, one.partition}) > 0;
    const auto step = ServerStep::of(state, world, at);
    const log::Log* log = log_of(world, at.node, one.partition);
    auto wrong = step && log ? lost_to_compaction(world.files(at.node), *log, one, rolled_back)
                             : std::nullopt;
    if (!wrong) return;
    wrong->explanation = fmt::format("the compaction of {} on {} {}", name_of(one.partition),
                                     name_of(state.node(at.node).id), wrong->explanation);
    tell(kProducerState, *step, one.partition, findings, *std::move(wrong));
  }

  void check(const ClusterState& state, const world::World& world, const ClusterState::At& at,
             const log::Log& log, Findings& findings) const {
    const PartitionState& partition = *state.find(log.identity().partition);
    const ReplicaState& replica = *partition.replica(state.node(at.node).id);
    const ImpliedState implied = implied_state(world, partition, replica);
    findings.checked(kProducerState);
    std::optional<StateMismatch> wrong = compare_aborts(implied, log);
    const auto& known = log.producers().producers();
    for (const auto& [id, entry] : known) {
      if (started_over_.contains(partition.ref))
        wrong = {id, "no producer in a log that starts over", "the state of the former log"};
      if (!wrong) wrong = compare_producer(implied, id, entry);
    }
    for (const auto& [id, producer] : implied.producers) {
      if (wrong || known.contains(id)) continue;
      // Real clients can shorten producer.id.expiration.ms for a while, so theirs may be gone.
      const bool simulated = state.sends().find(partition.ref, producer.content).has_value();
      const bool kept = simulated && !state.producer_expiry().may_have_expired(
                                         world, at, producer.last.max_timestamp);
      if (producer.open_since || kept) {
        wrong = {id, fmt::format("its batch at offset {}", producer.last.base_offset.value()),
                 "an unknown producer"};
      }
    }
    if (!wrong) return;
    // It reads its producers from disk at its start, and from its segments when it truncates.
    const NodeState& node = state.node(at.node);
    if (node.rot_in(partition) &&
        (node.started >= node.rotten_since || serves_rot(state, world, partition.ref, at.node))) {
      findings.excuse(kProducerState, Excuse::kBitRot,
                      {at.event, partition.ref, {}, name_of(replica.id)});
      return;
    }
    report(findings, at,
           {fmt::format("the state of producer id {} on {} differs from its log of {}",
                        wrong->producer.value(), name_of(replica.id), name_of(partition.ref)),
            wrong->expected, wrong->seen, records_of(partition)});
  }

  std::map<NodeIndex, std::set<PartitionRef>> rebuilt_;       // and not compared yet
  std::set<PartitionRef> started_over_;                       // in this event
  std::vector<note::SegmentCompacted> compacted_;             // the same
  std::set<std::pair<NodeIndex, PartitionRef>> rolled_back_;  // since their last compaction
};

}  // namespace

std::unique_ptr<Checker> make_producer_state() { return std::make_unique<RebuiltProducers>(); }

}  // namespace logarium::checkers
