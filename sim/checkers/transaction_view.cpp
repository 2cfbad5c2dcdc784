#include "sim/checkers/transaction_view.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>

#include "sim/checkers/coordinator_log.hpp"
#include "sim/workload/application.hpp"
#include "sim/workload/balance.hpp"
#include "sim/workload/record_value.hpp"
#include "sim/world/world.hpp"

namespace logarium::checkers {
namespace {

constexpr std::size_t kPiecesTold = 4;

// A batch holds records of one transaction: any of them tells which.
std::optional<workload::Uid> first_uid(const protocol::Batch& batch) {
  protocol::RecordReader reader(batch);
  protocol::RecordView record;
  return reader.next(record) ? workload::uid_of(record) : std::nullopt;
}

void add_balances(const protocol::Batch& batch, SeenTransaction::Piece& piece) {
  protocol::RecordReader reader(batch);
  for (protocol::RecordView record; reader.next(record);) {
    if (const auto balance = workload::balance_of(record))
      piece.balances.emplace_back(balance->account, balance->amount);
  }
}

}  // namespace

const SeenTransaction::Piece* SeenTransaction::piece(note::TransactionOutcome outcome) const {
  const auto found = std::find_if(pieces.begin(), pieces.end(),
                                  [outcome](const Piece& one) { return one.outcome == outcome; });
  return found == pieces.end() ? nullptr : &*found;
}

std::string SeenTransaction::text() const {
  return fmt::format("transaction {} of \"{}\"", ordinal, history->transactional_id());
}

std::optional<Excuse> SeenTransaction::damage(const ClusterState& state, const world::World& world,
                                              std::uint64_t event) const {
  const TransactionLedger& ledger = state.transactions();
  for (const Piece& one : pieces) {
    if (const auto excuse = ledger.damage(*one.partition, one.base)) return excuse;
  }
  // Records that were acknowledged, and are no pieces any more.
  const workload::History& sent = *world.application(node)->history();
  for (const workload::SendOp& send : sent.sends()) {
    if (send.uid < op->first_uid || send.uid >= op->first_uid + op->records) continue;
    if (!send.offset || send.partition == workload::SendOp::kNoPartition) continue;
    const PartitionState* partition = state.find(sent.partitions()[send.partition]);
    const auto holds_it = [&](const Piece& one) {
      return one.partition == partition && one.base <= *send.offset &&
             *send.offset < one.base + one.records;
    };
    if (partition == nullptr || std::ranges::any_of(pieces, holds_it)) continue;
    if (partition->rewritten(*send.offset)) return Excuse::kLostRecords;
    if (const auto excuse = ledger.damage(*partition, *send.offset)) return excuse;
  }
  return forgotten(state, history->transactional_id(), event);
}

Origin SeenTransaction::origin(const ClusterState& state) const {
  std::vector<Cause> causes;
  const auto add = [&causes](const EventAt& at, std::string text) {
    causes.push_back({at.event, at.time, at.node, std::move(text)});
  };
  for (std::size_t i = 0; i < std::min(pieces.size(), kPiecesTold); ++i) {
    const LedgerBatch batch = pieces[i].stored(state);
    const Bracket bracket = state.transactions().of(*pieces[i].partition).brackets[batch.bracket];
    const std::string where = name_of(pieces[i].partition->ref);
    add(batch.committed,
        fmt::format("producer {} wrote to {} at offset {}, in epoch {}", batch.producer.value(),
                    where, batch.base.value(), batch.epoch.value()));
    const bool told = i > 0 && pieces[i - 1].partition == pieces[i].partition &&
                      pieces[i - 1].first == bracket.first;
    if (!bracket.marker || told) continue;
    const bool commits = bracket.outcome == note::TransactionOutcome::kCommitted;
    add(bracket.ended, fmt::format("the marker at offset {} of {} says {}", bracket.marker->value(),
                                   where, commits ? "commit" : "abort"));
  }
  std::stable_sort(causes.begin(), causes.end(),
                   [](const Cause& a, const Cause& b) { return a.event < b.event; });
  return {std::move(causes)};
}

std::vector<SeenTransaction> seen_transactions(const ClusterState& state,
                                               const world::World& world) {
  std::vector<SeenTransaction> all;
  std::map<workload::Uid, std::size_t> by_last_uid;
  for (std::uint32_t i = 0; i < world.size(); ++i) {
    const workload::Application* application = world.application(NodeIndex(i));
    const auto* history = application == nullptr ? nullptr : application->transaction_history();
    if (history == nullptr) continue;
    std::size_t ordinal = 0;
    const auto add = [&](const workload::TransactionOp& op) {
      if (op.records > 0) by_last_uid[op.first_uid + op.records - 1] = all.size();
      all.push_back({NodeIndex(i), history, &op, ++ordinal, {}});
    };
    for (const workload::TransactionOp& op : history->ended()) add(op);
    if (history->open()) add(*history->open());
  }
  for (const PartitionState& partition : state.partitions()) {
    const PartitionLedger& ledger = state.transactions().of(partition);
    for (const LedgerBatch& stored : ledger.batches) {
      if (stored.kind != LedgerBatch::Kind::kRecords) continue;
      const protocol::Batch batch = ledger.records_of(stored);
      const auto uid = first_uid(batch);
      const auto at = uid ? by_last_uid.lower_bound(*uid) : by_last_uid.end();
      if (at == by_last_uid.end() || all[at->second].op->first_uid > *uid) continue;
      SeenTransaction& one = all[at->second];
      const Bracket bracket = ledger.brackets[stored.bracket];
      one.pieces.push_back({&partition, stored.base, bracket.first, stored.written,
                            batch.record_count, bracket.outcome, bracket.ended});
      if (one.history->accounts()) add_balances(batch, one.pieces.back());
    }
  }
  return all;
}

}  // namespace logarium::checkers
