#include "sim/checkers/transaction_ledger.hpp"

#include <algorithm>
#include <limits>
#include <utility>

#include "engine/base/note_client.hpp"
#include "engine/base/note_cluster.hpp"
#include "engine/base/note_replica.hpp"
#include "engine/client/client_node.hpp"
#include "engine/log/prefix_length.hpp"
#include "engine/protocol/control.hpp"
#include "sim/checkers/coordinator_log.hpp"
#include "sim/checkers/stored_batch.hpp"
#include "sim/world/world.hpp"

namespace logarium::checkers {

using note::TransactionOutcome;

namespace {

constexpr Offset kNoEnd{std::numeric_limits<std::int64_t>::max()};

void enter(PartitionLedger& ledger, LedgerBatch entry) {
  const protocol::Batch& batch = entry.batch;
  if (const auto marker = protocol::marker_of(batch)) {
    if (const auto open = ledger.open.extract(batch.producer_id)) {
      Bracket bracket = ledger.brackets[open.mapped()];
      bracket.marker = batch.base_offset;
      bracket.outcome =
          marker->commits() ? TransactionOutcome::kCommitted : TransactionOutcome::kAborted;
      bracket.ended = entry.committed;
      ledger.brackets.replace(open.mapped(), bracket);
    }
  } else if (batch.is_transactional()) {
    const auto [open, fresh] = ledger.open.try_emplace(batch.producer_id, ledger.brackets.size());
    if (fresh) ledger.brackets.push_back({batch.producer_id, batch.base_offset, entry.committed});
    entry.bracket = open->second;
  } else {
    for (const auto& [id, transaction] : transactions_in(batch)) {
      ledger.unfinished.erase(id);
      if (transaction.open()) ledger.unfinished.insert(id);
    }
  }
  ledger.batches.push_back(std::move(entry));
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
    std::optional<protocol::Batch> batch = stored_batch(world, partition, entry);
    if (!batch) {
      // Its replicas are down, and the next note brings it; or it is gone before it was seen here.
      if (entry.next > std::max(partition.compacted_below, partition.ghost_start)) break;
      ledger.holes.push_back({entry.base, Offset(entry.next.value() - 1), entry.event});
    } else if (batch->is_transactional() || of_coordinators(partition.ref)) {
      enter(ledger, {std::move(*batch), at, entry.event});
    }
  }
}

// What stays is entered once more: a transaction whose marker is gone is open again.
void TransactionLedger::follow_cuts(const PartitionState& partition) {
  PartitionLedger& ledger = edit(partition);
  for (; ledger.cuts < partition.cuts.size(); ++ledger.cuts) {
    const Offset anew = partition.cuts[ledger.cuts].anew;
    ledger.read = std::min(ledger.read, entries_below(partition.ghost, anew));
    ledger.unfinished.clear();
    ledger.brackets.clear();
    ledger.open.clear();
    for (const LedgerBatch& entry : std::exchange(ledger.batches, {})) {
      if (entry.batch.next_offset() <= anew) enter(ledger, entry);
    }
  }
}

// ---- questions ----------------------------------------------------------------------------------

const LedgerBatch* PartitionLedger::at(Offset offset) const {
  const std::size_t below = log::prefix_length(
      batches, [offset](const LedgerBatch& one) { return one.batch.next_offset() <= offset; });
  return below < batches.size() && batches[below].batch.base_offset <= offset ? &batches[below]
                                                                              : nullptr;
}

const PartitionLedger& TransactionLedger::of(const PartitionState& partition) const {
  static const PartitionLedger kNothing;
  return partition.index < partitions_.size() ? partitions_[partition.index] : kNothing;
}

std::optional<Excuse> TransactionLedger::damage(const PartitionState& partition,
                                                Offset offset) const {
  if (partition.misled()) return Excuse::kCorruptHeader;
  const PartitionLedger& ledger = of(partition);
  const LedgerBatch* found = ledger.at(offset);
  if (found == nullptr || !found->batch.is_transactional() || found->batch.is_control()) {
    if (partition.rewritten(offset)) return Excuse::kLostRecords;
    found = nullptr;
  }
  const Offset first = found == nullptr ? offset : ledger.brackets[found->bracket].first;
  const Offset last =
      found == nullptr ? offset : ledger.brackets[found->bracket].marker.value_or(kNoEnd);
  for (const GhostCut& cut : partition.cuts) {
    if (found != nullptr && !cut.took_nothing() && first <= cut.reach && last >= cut.anew)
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
                                                   std::uint64_t event) const {
  if (partition.misled()) return Excuse::kCorruptHeader;
  for (const GhostCut& cut : partition.cuts) {
    if (!cut.took_nothing() && (cut.oldest_write == 0 ? cut.event : cut.oldest_write) <= event)
      return Excuse::kLostRecords;
  }
  for (const PartitionLedger::Hole& hole : of(partition).holes) {
    if (hole.event <= event) return hole.excuse;
  }
  return std::nullopt;
}

bool TransactionLedger::any_open() const {
  return std::any_of(partitions_.begin(), partitions_.end(),
                     [](const PartitionLedger& one) { return !one.open.empty(); });
}

TransactionOutcome TransactionLedger::outcome_at(const PartitionState& partition,
                                                 Offset offset) const {
  const PartitionLedger& ledger = of(partition);
  const LedgerBatch* found = ledger.at(offset);
  if (found == nullptr || !found->batch.is_transactional() || found->batch.is_control()) {
    return TransactionOutcome::kCommitted;
  }
  return ledger.brackets[found->bracket].outcome;
}

Offset TransactionLedger::stable_end(const PartitionState& partition) const {
  const PartitionLedger& ledger = of(partition);
  Offset end = partition.ghost_end;
  for (const auto& [producer, bracket] : ledger.open)
    end = std::min(end, ledger.brackets[bracket].first);
  return end;
}

Offset TransactionLedger::next_visible(const PartitionState& partition, Offset from,
                                       std::optional<NodeIndex> reader) const {
  const bool committed_only = !reader || reads_committed(*reader);
  while (const LedgerBatch* found = of(partition).at(from)) {
    const bool aborted =
        committed_only && outcome_at(partition, from) == TransactionOutcome::kAborted;
    if (!aborted && !found->batch.is_control()) break;
    from = found->batch.next_offset();
  }
  return from;
}

}  // namespace logarium::checkers
