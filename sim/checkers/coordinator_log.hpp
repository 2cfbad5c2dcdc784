#pragma once
// What transaction coordinators have stored, read from the ledger. O(history).

#include <map>
#include <string>
#include <vector>

#include "engine/txn/transaction.hpp"
#include "sim/checkers/cluster_state.hpp"

namespace logarium::checkers {

struct StoredTransaction {
  txn::Transaction transaction;
  EventAt at;
  const PartitionState* home = nullptr;  // of __transaction_state
};

// By transactional id, oldest first; without the tombstones of ids that expired.
using CoordinatorLog = std::map<std::string, std::vector<StoredTransaction>>;
[[nodiscard]] CoordinatorLog coordinator_log(const ClusterState& state);

}  // namespace logarium::checkers
