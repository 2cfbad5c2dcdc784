#pragma once
// The logs of running brokers, and the batches on their simulated disks.

#include <array>
#include <functional>
#include <optional>
#include <utility>

#include "engine/protocol/batch.hpp"
#include "sim/checkers/cluster_state.hpp"
#include "sim/world/file.hpp"
#include "sim/world/file_system.hpp"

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
// The same from one replica.
[[nodiscard]] std::optional<protocol::Batch> stored_batch(const world::World& world,
                                                          const PartitionState& partition,
                                                          const ReplicaState& replica,
                                                          const LogEntry& entry);

// The highest start that the server's log has had. As in Kafka, a crash may bring back records
// below it, whose leader epochs are forgotten.
[[nodiscard]] Offset highest_start(const ClusterState& state, NodeIndex node, const log::Log& log);

// Whether a compacted segment is about to take its place, so that the files belong to two times.
[[nodiscard]] bool is_swapping(const world::FileSystem& files, const std::string& directory);

// Calls `take` with the written batches of a log that end above `from` and begin below `to`, until
// it returns false. False when the files cannot tell: they are damaged, or being replaced.
[[nodiscard]] bool read_log(const world::FileSystem& files, const log::Log& log, Offset from,
                            Offset to, const std::function<bool(const protocol::Batch&)>& take);

// The header of the batch at a position of a segment file. Empty when the batch is not whole there.
template <class File>
[[nodiscard]] std::optional<protocol::ParsedHeader> header_at(const File& file, std::int64_t at) {
  std::array<std::byte, protocol::kBatchHeaderBytes> bytes;
  if (at + std::ssize(bytes) > file.size()) return std::nullopt;
  file.copy(at, bytes);
  const auto head = protocol::parse_batch_header(bytes);
  if (!head || std::cmp_greater(head.value().batch_bytes, file.size() - at)) return std::nullopt;
  return head.value();
}

// The same with its records.
template <class File>
[[nodiscard]] std::optional<protocol::Batch> batch_at(const File& file, std::int64_t at) {
  constexpr auto kHeader = static_cast<std::int64_t>(protocol::kBatchHeaderBytes);
  const std::optional<protocol::ParsedHeader> head = header_at(file, at);
  if (!head) return std::nullopt;
  const auto size = static_cast<std::int64_t>(head->batch_bytes);
  return protocol::Batch(head->header, file.read(at + kHeader, size - kHeader));
}

// Calls `take` with each whole batch of a segment file. It holds only a part of the file at a time.
void for_each_batch(const world::File& file,
                    const std::function<void(const protocol::Batch&)>& take);

}  // namespace logarium::checkers
