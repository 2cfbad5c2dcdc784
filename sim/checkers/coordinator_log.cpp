#include "sim/checkers/coordinator_log.hpp"

#include <algorithm>

#include "engine/protocol/records.hpp"
#include "engine/txn/records.hpp"

namespace logarium::checkers {

std::vector<std::pair<std::string, txn::Transaction>> transactions_in(
    const protocol::Batch& batch) {
  std::vector<std::pair<std::string, txn::Transaction>> all;
  protocol::RecordReader reader(batch);
  protocol::RecordView record;
  while (reader.next(record)) {
    if (!record.key || !record.value) continue;
    const auto id = txn::decode_key(reader.share(*record.key));
    auto value = txn::decode_value(reader.share(*record.value));
    if (id && value) all.emplace_back(id.value(), std::move(value).value());
  }
  return all;
}

void for_each_stored(const ClusterState& state,
                     const std::function<void(const std::string&, StoredTransaction&&)>& take) {
  for (const PartitionState& partition : state.partitions()) {
    if (!state.transactions().of_coordinators(partition.ref)) continue;
    const PartitionLedger& ledger = state.transactions().of(partition);
    for (const LedgerBatch& stored : ledger.batches) {
      if (stored.is_control()) continue;
      for (auto& [id, transaction] : transactions_in(ledger.records_of(stored)))
        take(id, {std::move(transaction), stored.committed, &partition});
    }
  }
}

CoordinatorLog coordinator_log(const ClusterState& state) {
  CoordinatorLog out;
  for_each_stored(state, [&out](const std::string& id, StoredTransaction&& record) {
    out.ids.try_emplace(record.transaction.producer.id, id);
    out.last[id] = std::move(record);
  });
  return out;
}

std::optional<Excuse> forgotten(const ClusterState& state, const std::string& id,
                                std::uint64_t event) {
  if (state.removed().took_transaction(id, event)) return Excuse::kLostTransactionState;
  const TransactionLedger& ledger = state.transactions();
  const auto count = static_cast<std::int32_t>(
      std::count_if(state.partitions().begin(), state.partitions().end(),
                    [&](const PartitionState& one) { return ledger.of_coordinators(one.ref); }));
  for (const PartitionState& home : state.partitions()) {
    if (!ledger.of_coordinators(home.ref) || !ledger.damage_by(home, event)) continue;
    if (id.empty() || home.ref.partition == txn::partition_for(id, count))
      return Excuse::kLostTransactionState;
  }
  return std::nullopt;
}

std::optional<Excuse> forgotten(const ClusterState& state, const CoordinatorLog& log,
                                ProducerId producer, std::uint64_t event) {
  const auto id = log.ids.find(producer);
  return forgotten(state, id == log.ids.end() ? "" : id->second, event);
}

std::optional<Excuse> taken_for_retry(const ClusterState& state, const PartitionState& partition,
                                      Offset offset) {
  const std::optional<LedgerBatch> stored = state.transactions().of(partition).at(offset);
  const auto event = stored ? state.sends().acked_unwritten(partition.ref, offset) : std::nullopt;
  return event ? forgotten(state, coordinator_log(state), stored->producer, *event) : std::nullopt;
}

}  // namespace logarium::checkers
