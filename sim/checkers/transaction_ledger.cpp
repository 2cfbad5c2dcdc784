#include "sim/checkers/transaction_ledger.hpp"

#include <algorithm>
#include <limits>
#include <utility>

#include "engine/base/note_client.hpp"
#include "engine/base/note_cluster.hpp"
#include "engine/base/note_replica.hpp"
#include "engine/client/client_node.hpp"
#include "engine/protocol/control.hpp"
#include "sim/checkers/coordinator_log.hpp"
#include "sim/checkers/stored_batch.hpp"
#include "sim/world/world.hpp"

namespace logarium::checkers {

using note::TransactionOutcome;

namespace {

constexpr Offset kNoEnd{std::numeric_limits<std::int64_t>::max()};

LedgerBatch::Kind ledger_kind(const protocol::Batch& batch,
                              std::optional<protocol::Marker> marker) {
  using Kind = LedgerBatch::Kind;
  if (marker) return marker->commits() ? Kind::kCommit : Kind::kAbort;
  if (batch.is_control()) return Kind::kEmptiedMarker;
  return batch.is_transactional() ? Kind::kRecords : Kind::kState;
}

void follow_states(PartitionLedger& ledger, const protocol::Batch& batch) {
  for (auto& [id, transaction] : transactions_in(batch)) {
    ledger.unfinished.erase(id);
    if (transaction.open()) ledger.unfinished.emplace(id, std::move(transaction.partitions));
  }
}

void enter(PartitionLedger& ledger, LedgerBatch entry) {
  if (entry.is_marker()) {
    if (const auto open = ledger.open.extract(entry.producer)) {
      Bracket bracket = ledger.brackets[open.mapped().bracket];
      bracket.marker = entry.base;
      bracket.outcome = entry.kind == LedgerBatch::Kind::kCommit ? TransactionOutcome::kCommitted
                                                                 : TransactionOutcome::kAborted;
      bracket.ended = entry.committed;
      ledger.brackets.replace(open.mapped().bracket, bracket);
    }
  } else if (entry.kind == LedgerBatch::Kind::kRecords) {
    const auto [open, fresh] =
        ledger.open.insert({entry.producer, {entry.base, ledger.brackets.size()}});
    if (fresh) ledger.brackets.push_back({entry.producer, entry.base, entry.committed});
    entry.bracket = open->second.bracket;
  }
  ledger.batches.push_back(entry);
}

void enter_new(PartitionLedger& ledger, const protocol::Batch& batch, const EventAt& committed,
               std::uint64_t written) {
  const std::optional<protocol::Marker> marker = protocol::marker_of(batch);
  enter(ledger, {.kind = ledger_kind(batch, marker),
                 .epoch = batch.producer_epoch,
                 .coordinator_epoch = marker ? marker->coordinator_epoch : 0,
                 .producer = batch.producer_id,
                 .base = batch.base_offset,
                 .next = batch.next_offset(),
                 .committed = committed,
                 .written = written,
                 .position = ledger.bytes.size()});
  if (batch.is_control()) return;
  if (!batch.is_transactional()) follow_states(ledger, batch);
  ledger.bytes.append(batch.to_file());
  ledger.bytes.pack();
}

// Whether the bracket's producer has had a whole transaction between the cut and it. The first one
// after a cut may lack records, or follow a lost marker.
bool has_begun_anew(const PartitionState& partition, const PartitionLedger& ledger,
                    std::size_t bracket, const GhostCut& cut) {
  const ProducerId producer = ledger.brackets[bracket].producer;
  while (bracket-- > 0 && ledger.brackets[bracket].first >= cut.anew) {
    if (ledger.brackets[bracket].producer != producer) continue;
    const auto entry = entry_from(partition.ghost, ledger.brackets[bracket].first, 0);
    return entry && entry->leader_epoch >= cut.leader_epoch;
  }
  return false;
}

}  // namespace

// ---- following the ghosts -----------------------------------------------------------------------

void TransactionLedger::take(const ClusterState& state, const world::World& world,
                             const EventAt& at, const Note& note) {
  if (!active()) {
    state_topic_ = note.get<note::TransactionCoordinatorLoaded>().partition.topic;
    for (const PartitionState& partition : state.partitions()) {
      edit(partition).read = partition.ghost.size();
      edit(partition).cuts = partition.cuts.size();
    }
    for (std::uint32_t i = 0; i < world.size(); ++i) hear_of_reader(world, NodeIndex(i));
  } else if (const auto* moved = note.get_if<note::HighWatermarkMoved>()) {
    follow(*state.find(moved->partition), world, at);
  } else if (const auto* leads = note.get_if<note::BecameLeader>()) {
    follow(*state.find(leads->partition), world, at);
  } else if (const auto* elected = note.get_if<note::PartitionCommitted>()) {
    follow(*state.find(elected->partition), world, at);
  } else if (note.is<note::PositionReset>() || note.is<note::Delivered>()) {
    hear_of_reader(world, at.node);
  } else if (const auto* deleted = note.get_if<note::TopicDeleted>()) {
    for (const PartitionState& partition : state.partitions()) {
      if (partition.ref.topic != deleted->topic) continue;
      edit(partition).holes.push_back(
          {partition.ghost_end, kNoEnd, at.event, Excuse::kDeletedTopic});
    }
  }
}

void TransactionLedger::hear_of_reader(const world::World& world, NodeIndex node) {
  if (readers_.contains(node)) return;
  const auto* client = dynamic_cast<const client::ClientNode*>(world.node(node));
  if (client == nullptr || client->setup() == nullptr) return;
  readers_.insert(node);
  const auto* config = std::get_if<ConsumerConfig>(&client->setup()->config);
  if (config != nullptr && config->isolation_level == "read_committed")
    committed_readers_.insert(node);
}

PartitionLedger& TransactionLedger::edit(const PartitionState& partition) {
  if (partitions_.size() <= partition.index) partitions_.resize(partition.index + 1);
  return partitions_[partition.index];
}

void TransactionLedger::follow(const PartitionState& partition, const world::World& world,
                               const EventAt& at) {
  if (partition.ref == kMetadataPartition) return;
  follow_cuts(partition);
  PartitionLedger& ledger = edit(partition);
  for (; ledger.read < partition.ghost.size(); ++ledger.read) {
    const LogEntry& entry = partition.ghost[ledger.read];
    const std::optional<protocol::Batch> batch = stored_batch(world, partition, entry);
    if (!batch) {
      // Its replicas are down, and the next note brings it; or it is gone before it was seen here.
      if (entry.next > std::max(partition.compacted_below, partition.ghost_start)) break;
      ledger.holes.push_back({entry.base, Offset(entry.next.value() - 1), entry.event});
    } else if (batch->is_transactional() || of_coordinators(partition.ref)) {
      enter_new(ledger, *batch, at, entry.event);
    }
  }
}

// What stays is entered once more: a transaction whose marker is gone is open again.
void TransactionLedger::follow_cuts(const PartitionState& partition) {
  PartitionLedger& ledger = edit(partition);
  for (; ledger.cuts < partition.cuts.size(); ++ledger.cuts) {
    const Offset anew = partition.cuts[ledger.cuts].anew;
    ledger.read = std::min(ledger.read, entries_below(partition.ghost, anew));
    if (ledger.batches.empty() || ledger.batches.back().next <= anew) continue;
    ledger.unfinished.clear();
    ledger.brackets.clear();
    ledger.open.clear();
    for (const LedgerBatch& entry : std::exchange(ledger.batches, {})) {
      if (entry.next > anew) break;
      enter(ledger, entry);
      if (entry.kind == LedgerBatch::Kind::kState) follow_states(ledger, ledger.records_of(entry));
    }
  }
}

// ---- questions ----------------------------------------------------------------------------------

std::optional<LedgerBatch> PartitionLedger::at(Offset offset) const {
  if (batches.empty() || batches.back().next <= offset) return std::nullopt;
  const LedgerBatch found = batches[batches.partition_point(
      [offset](const LedgerBatch& one) { return one.next <= offset; })];
  return found.base <= offset ? std::optional(found) : std::nullopt;
}

std::optional<Bracket> PartitionLedger::bracket_at(Offset offset) const {
  const std::optional<LedgerBatch> found = at(offset);
  if (!found || found->kind != LedgerBatch::Kind::kRecords) return std::nullopt;
  return brackets[found->bracket];
}

protocol::Batch PartitionLedger::records_of(const LedgerBatch& batch) const {
  ENSURE(!batch.is_control());
  return batch_at(bytes, batch.position).value();
}

const PartitionLedger& TransactionLedger::of(const PartitionState& partition) const {
  static const PartitionLedger kNothing;
  return partition.index < partitions_.size() ? partitions_[partition.index] : kNothing;
}

std::optional<Excuse> TransactionLedger::damage(const PartitionState& partition, Offset offset,
                                                std::optional<std::uint64_t> reader_started) const {
  if (partition.misled()) return Excuse::kCorruptHeader;
  const PartitionLedger& ledger = of(partition);
  const std::optional<Bracket> found = ledger.bracket_at(offset);
  const Offset first = found ? found->first : offset;
  const Offset last = found ? found->marker.value_or(kNoEnd) : offset;
  for (const GhostCut& cut : partition.cuts) {
    const bool there =
        found ? !cut.took_nothing() && first <= cut.reach && last >= cut.anew : cut.covers(offset);
    if (!there) continue;
    if ((reader_started ? partition.was_visible(cut, *reader_started) : !found) ||
        (found && !has_begun_anew(partition, ledger, ledger.at(offset)->bracket, cut)))
      return Excuse::kLostRecords;
  }
  for (const PartitionLedger::Hole& hole : ledger.holes) {
    if (first <= hole.last && last >= hole.first) return hole.excuse;
  }
  // No running replica has the next batch whole.
  const bool stuck =
      active() && ledger.read < partition.ghost.size() && last >= partition.ghost[ledger.read].base;
  return stuck ? std::optional(Excuse::kRemoved) : std::nullopt;
}

std::optional<Excuse> TransactionLedger::damage_by(const PartitionState& partition,
                                                   std::uint64_t event, std::uint64_t since) const {
  if (partition.misled()) return Excuse::kCorruptHeader;
  for (const GhostCut& cut : partition.cuts) {
    if (!cut.took_nothing() && (cut.oldest_write == 0 ? cut.event : cut.oldest_write) <= event &&
        partition.was_visible(cut, since))
      return Excuse::kLostRecords;
  }
  for (const PartitionLedger::Hole& hole : of(partition).holes) {
    if (since <= hole.event && hole.event <= event) return hole.excuse;
  }
  return std::nullopt;
}

bool TransactionLedger::any_open() const {
  return std::any_of(partitions_.begin(), partitions_.end(),
                     [](const PartitionLedger& one) { return !one.open.empty(); });
}

TransactionOutcome TransactionLedger::outcome_at(const PartitionState& partition,
                                                 Offset offset) const {
  const std::optional<Bracket> found = of(partition).bracket_at(offset);
  return found ? found->outcome : TransactionOutcome::kCommitted;
}

Offset TransactionLedger::stable_end(const PartitionState& partition) const {
  const PartitionLedger& ledger = of(partition);
  Offset end = partition.ghost_end;
  for (const auto& [producer, open] : ledger.open) end = std::min(end, open.first);
  return end;
}

Offset TransactionLedger::next_visible(const PartitionState& partition, Offset from,
                                       std::optional<NodeIndex> reader) const {
  const bool committed_only = !reader || reads_committed(*reader);
  while (const std::optional<LedgerBatch> found = of(partition).at(from)) {
    const bool aborted =
        committed_only && found->kind == LedgerBatch::Kind::kRecords &&
        of(partition).brackets[found->bracket].outcome == TransactionOutcome::kAborted;
    if (!aborted && !found->is_control()) break;
    from = found->next;
  }
  return from;
}

Offset TransactionLedger::next_kept(const PartitionState& partition, Offset from, Offset to,
                                    Instant by, std::optional<NodeIndex> reader) const {
  from = next_visible(partition, from, reader);
  while (from < to && partition.compacted.has(from, by))
    from = next_visible(partition, partition.compacted.next_kept(from, to, by), reader);
  return from;
}

}  // namespace logarium::checkers
