#pragma once
// The final read-back of our own cluster: the ghost of a partition, which also has what retention
// and compaction have removed, and what its last leader holds beyond that.

#include <functional>
#include <map>
#include <string>

#include "sim/history/accounting.hpp"
#include "sim/observers/client_feed.hpp"
#include "sim/observers/group_costs.hpp"

namespace logarium::run {

// For batches of real clients: appends the entry's records to the list, made like `whole`. Returns
// false when the batch is not of a real client.
using SplitBatch = std::function<bool(const checkers::PartitionState&, const checkers::LogEntry&,
                                      const history::Stored& whole, std::vector<history::Stored>&)>;

[[nodiscard]] history::Log read_back(const checkers::ClusterState& state, const ClientFeed& feed,
                                     PartitionRef ref, const SplitBatch& split);

// Records beyond what the group has committed, or all where it has committed nothing. Markers and
// aborted records count only between others.
[[nodiscard]] std::int64_t lag_in(const checkers::ClusterState& state,
                                  const checkers::GroupPartition& committed);
// The same by partition, for one group or, without a name, summed over all. A group also lags where
// its readers never got as far as an assignment or a commit. A group without members keeps the
// offsets that a tool has deleted.
[[nodiscard]] std::map<PartitionRef, std::int64_t> lags_of(const checkers::ClusterState& state,
                                                           const history::History& history,
                                                           const GroupCosts& costs,
                                                           const std::string& group);

// The batches above the high watermark, in the log of the leader or of its best successor.
[[nodiscard]] std::vector<checkers::LogEntry> tail_of(const checkers::PartitionState& partition);
// Without a leader nothing says which log counts. What no replica holds is lost in any case.
[[nodiscard]] Offset end_of_copies(const checkers::PartitionState& partition);

}  // namespace logarium::run
