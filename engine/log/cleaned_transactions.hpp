#pragma once
// CleanedTransactions: what one pass of compaction knows of transactions: which batches are
// aborted, and whether a marker still has a batch to decide about.

#include <map>
#include <set>
#include <utility>
#include <vector>

#include "engine/log/aborted_index.hpp"
#include "engine/protocol/batch.hpp"

namespace logarium::log {

class CleanedTransactions {
 public:
  CleanedTransactions() = default;
  explicit CleanedTransactions(const std::vector<AbortedTransaction>& aborted) {
    for (const AbortedTransaction& one : aborted) aborted_[{one.producer, one.marker}] = one;
  }

  // The aborted transaction to which a batch or a marker belongs; null when there is none.
  [[nodiscard]] const AbortedTransaction* aborted(const protocol::Batch& batch) const {
    if (!batch.is_transactional()) return nullptr;
    const auto at = aborted_.lower_bound({batch.producer_id, batch.base_offset});
    const bool within = at != aborted_.end() && at->second.producer == batch.producer_id &&
                        at->second.first <= batch.base_offset;
    return within ? &at->second : nullptr;
  }

  // REQUIRES of both: the batches of the log come in order, from its first one.
  void batch_read(const protocol::Batch& batch) {
    if (batch.is_transactional()) open_.insert(batch.producer_id);
  }
  // Whether a batch of the marker's transaction was read.
  bool marker_read(const protocol::Batch& marker) { return open_.erase(marker.producer_id) > 0; }

 private:
  std::map<std::pair<ProducerId, Offset>, AbortedTransaction> aborted_;  // by producer and marker
  std::set<ProducerId> open_;
};

}  // namespace logarium::log
