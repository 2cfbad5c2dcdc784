#include "sim/checkers/stored_batch.hpp"

#include <algorithm>

#include "engine/log/paths.hpp"
#include "engine/replica/manager.hpp"
#include "engine/replica/partition.hpp"
#include "engine/server/server_node.hpp"
#include "sim/checkers/foreign_server.hpp"
#include "sim/checkers/liveness.hpp"
#include "sim/world/world.hpp"

namespace logarium::checkers {
namespace {

// The first sound batch at or above `base`.
std::optional<protocol::Batch> batch_from(const world::FileSystem& files, const log::Log& log,
                                          Offset base) {
  if (const log::Tail& tail = log.tail(); base >= tail.start()) {
    const std::size_t at = tail.find(base);
    return at < tail.entries().size() ? std::optional(tail.entries()[at].batch) : std::nullopt;
  }
  const log::Segment& segment = log.segments()[log.segments().find(base)];
  const auto inode =
      files.find(log::file_path(log.identity().directory, segment.base, log::kLogSuffix));
  if (inode == world::FileSystem::kNone) return std::nullopt;
  const world::File& file = files.file(inode);
  for (std::int64_t at = segment.position_before(base); auto head = header_at(file, at);) {
    if (head->header.base_offset >= base) {
      const std::optional<protocol::Batch> batch = batch_at(file, at);
      return batch && batch->crc_matches() ? batch : std::nullopt;
    }
    at += static_cast<std::int64_t>(head->batch_bytes);
  }
  return std::nullopt;
}

}  // namespace

const log::Log* log_of(const world::World& world, NodeIndex node, PartitionRef ref) {
  const server::ServerNode* server = server_at(world, node);
  const replica::Manager* manager = server == nullptr ? nullptr : server->replicas();
  const replica::Partition* partition = manager == nullptr ? nullptr : manager->find(ref);
  return partition == nullptr ? nullptr : &partition->log();
}

std::optional<protocol::Batch> stored_batch(const world::World& world,
                                            const PartitionState& partition,
                                            const LogEntry& entry) {
  for (const ReplicaState& replica : partition.states) {
    if (auto batch = stored_batch(world, partition, replica, entry)) return batch;
  }
  return std::nullopt;
}

std::optional<protocol::Batch> stored_batch(const world::World& world,
                                            const PartitionState& partition,
                                            const ReplicaState& replica, const LogEntry& entry) {
  if (!replica.open || replica.log_end < entry.next) return std::nullopt;
  std::optional<protocol::Batch> batch;
  const log::Log* log = log_of(world, replica.node, partition.ref);
  if (log != nullptr && log->ready()) {
    batch = batch_from(world.files(replica.node), *log, entry.base);
  } else if (const ForeignServer* foreign = foreign_server_at(world, replica.node)) {
    batch = foreign->batch(partition.ref, entry.base);
  }
  if (batch &&
      (batch->base_offset != entry.base || batch->partition_leader_epoch != entry.leader_epoch ||
       batch->content() != entry.content))
    batch.reset();
  return batch;
}

Offset highest_start(const ClusterState& state, NodeIndex node, const log::Log& log) {
  const ReplicaState* replica = state.find(log.identity().partition)->replica(state.node(node).id);
  return replica == nullptr ? log.log_start() : std::max(log.log_start(), replica->dropped_below);
}

bool is_swapping(const world::FileSystem& files, const std::string& directory) {
  std::vector<std::string> names;
  if (files.list(directory, names) != IoStatus::kOk) return true;
  return std::any_of(names.begin(), names.end(), [](const std::string& name) {
    return name.ends_with(log::kCleanedSuffix) || log::parse_swap_name(name);
  });
}

bool read_log(const world::FileSystem& files, const log::Log& log, Offset from, Offset to,
              const std::function<bool(const protocol::Batch&)>& take) {
  to = std::min(to, log.log_end());
  if (from >= to) return true;
  const auto goes_on = [&](const protocol::Batch& batch) {
    return batch.next_offset() <= from ||
           (batch.base_offset < to && take(batch) && batch.next_offset() < to);
  };
  if (const log::Tail& tail = log.tail(); from >= tail.start()) {
    std::size_t at = tail.find(from);
    while (at < tail.entries().size() && goes_on(tail.entries()[at].batch)) ++at;
    return true;
  }
  const std::string& directory = log.identity().directory;
  const log::Segments& segments = log.segments();
  if (from < segments.active().base && is_swapping(files, directory)) return false;
  for (std::size_t i = segments.find(from); i < segments.size() && segments[i].base < to; ++i) {
    const auto inode = files.find(log::file_path(directory, segments[i].base, log::kLogSuffix));
    if (inode == world::FileSystem::kNone) return false;
    for (std::int64_t at = segments[i].position_before(from); at < segments[i].size;) {
      const std::optional<protocol::Batch> batch = batch_at(files.file(inode), at);
      if (!batch || !batch->crc_matches()) return false;
      if (!goes_on(*batch)) return true;
      at += static_cast<std::int64_t>(batch->size_bytes());
    }
  }
  return true;
}

void for_each_batch(const world::File& file,
                    const std::function<void(const protocol::Batch&)>& take) {
  std::int64_t window = world::Content::kBlockBytes;
  for (std::int64_t at = 0; at < file.size();) {
    const std::int64_t from = at;
    for (const protocol::Batch& batch :
         protocol::split_batches(file.read(from, window), protocol::Tail::kDropPartial)) {
      take(batch);
      if (!batch.readable()) return;
      at += static_cast<std::int64_t>(batch.size_bytes());
    }
    if (from + window >= file.size()) return;
    if (at == from) window *= 2;
  }
}

}  // namespace logarium::checkers
