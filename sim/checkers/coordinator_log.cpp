#include "sim/checkers/coordinator_log.hpp"

#include "engine/protocol/records.hpp"
#include "engine/txn/records.hpp"

namespace logarium::checkers {

CoordinatorLog coordinator_log(const ClusterState& state) {
  CoordinatorLog all;
  for (const PartitionState& partition : state.partitions()) {
    if (!state.transactions().of_coordinators(partition.ref)) continue;
    for (const LedgerBatch& stored : state.transactions().of(partition).batches) {
      protocol::RecordReader reader(stored.batch);
      protocol::RecordView record;
      while (reader.next(record)) {
        if (!record.key || !record.value) continue;
        const auto id = txn::decode_key(reader.share(*record.key));
        auto value = txn::decode_value(reader.share(*record.value));
        if (id && value)
          all[id.value()].push_back({std::move(value).value(), stored.committed, &partition});
      }
    }
  }
  return all;
}

}  // namespace logarium::checkers
