#pragma once
// What transaction coordinators have stored, read from the ledger. O(history).

#include <functional>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "engine/txn/transaction.hpp"
#include "sim/checkers/cluster_state.hpp"

namespace logarium::checkers {

struct StoredTransaction {
  txn::Transaction transaction;
  EventAt at;
  const PartitionState* home = nullptr;  // of __transaction_state
};

// Calls `take` with each record and its transactional id, in the order of each partition; without
// the tombstones of ids that expired.
void for_each_stored(const ClusterState& state,
                     const std::function<void(const std::string&, StoredTransaction&&)>& take);

struct CoordinatorLog {
  std::map<std::string, StoredTransaction> last;  // by transactional id
  std::map<ProducerId, std::string> ids;
};
[[nodiscard]] CoordinatorLog coordinator_log(const ClusterState& state);
// What one batch of __transaction_state holds.
[[nodiscard]] std::vector<std::pair<std::string, txn::Transaction>> transactions_in(
    const protocol::Batch& batch);

// Why the coordinator of the transactional id may have forgotten, by `event`, what it had stored.
[[nodiscard]] std::optional<Excuse> forgotten(const ClusterState& state, const std::string& id,
                                              std::uint64_t event);
// The same by a producer id. When the log lacks it, any coordinator may have had it.
[[nodiscard]] std::optional<Excuse> forgotten(const ClusterState& state, const CoordinatorLog& log,
                                              ProducerId producer, std::uint64_t event);
// A coordinator that lost its state gives out a producer epoch again. A leader then takes a new
// batch for the retry of an old one, and acknowledges it at that offset without writing it.
[[nodiscard]] std::optional<Excuse> taken_for_retry(const ClusterState& state,
                                                    const PartitionState& partition, Offset offset);

}  // namespace logarium::checkers
