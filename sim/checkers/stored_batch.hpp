#pragma once
// The logs of running brokers, and the batches on their simulated disks.

#include <functional>
#include <optional>

#include "engine/protocol/batch.hpp"
#include "sim/checkers/cluster_state.hpp"
#include "sim/workload/history.hpp"
#include "sim/world/file.hpp"

namespace logarium::log {
class Log;
}

namespace logarium::checkers {

// Null when the node does not run or has no such replica.
[[nodiscard]] const log::Log* log_of(const world::World& world, NodeIndex node, PartitionRef ref);

// The batch that an entry of the ghost stands for; empty when no running replica has it whole.
[[nodiscard]] std::optional<protocol::Batch> stored_batch(const world::World& world,
                                                          const PartitionState& partition,
                                                          const LogEntry& entry);
// The same, also when compaction has removed some or all of its records.
[[nodiscard]] std::optional<protocol::Batch> remains_of_batch(const world::World& world,
                                                              const PartitionState& partition,
                                                              const LogEntry& entry);

// Whether compaction has removed this record of the committed batch at `offset` from a replica.
// Also true in a compacted part of the log that no replica can show.
[[nodiscard]] bool compaction_removed(const world::World& world, const PartitionState& partition,
                                      Offset offset, workload::Uid uid);

// Calls `take` with each whole batch of a segment file. It holds only a part of the file at a time.
void for_each_batch(const world::File& file,
                    const std::function<void(const protocol::Batch&)>& take);

}  // namespace logarium::checkers
