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

CoordinatorLog coordinator_log(const ClusterState& state) {
  CoordinatorLog all;
  for (const PartitionState& partition : state.partitions()) {
    if (!state.transactions().of_coordinators(partition.ref)) continue;
    for (const LedgerBatch& stored : state.transactions().of(partition).batches) {
      for (auto& [id, transaction] : transactions_in(stored.batch)) {
        all[id].push_back({std::move(transaction), stored.committed, &partition});
      }
    }
  }
  return all;
}

std::optional<Excuse> forgotten(const ClusterState& state, const std::string& id,
                                std::uint64_t event) {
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
  for (const auto& [id, records] : log) {
    for (const StoredTransaction& record : records) {
      if (record.transaction.producer.id == producer) return forgotten(state, id, event);
    }
  }
  return forgotten(state, "", event);
}

}  // namespace logarium::checkers
