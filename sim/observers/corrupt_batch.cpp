#include "sim/observers/corrupt_batch.hpp"

#include <algorithm>

#include "engine/log/paths.hpp"
#include "engine/log/prefix_length.hpp"
#include "engine/replica/partition.hpp"
#include "sim/checkers/foreign_server.hpp"
#include "sim/checkers/liveness.hpp"
#include "sim/observers/replication_throttle.hpp"

namespace logarium::run {
namespace {

// A read starts at an index entry, and passes the headers of the batches before its own.
bool is_read_for(Offset offset, const log::Log& log, const world::Disk::Rot& rot) {
  if (log.segments().empty()) return false;
  const log::Segment& segment = log.segments()[log.segments().find(offset)];
  if (rot.path != log::file_path(log.identity().directory, segment.base, log::kLogSuffix))
    return false;
  const std::size_t behind = 1 + log::prefix_length(segment.index, [&](const log::IndexEntry& one) {
                               return one.relative < offset - segment.base;
                             });
  const std::int64_t end =
      behind < segment.index.size() ? segment.index[behind].position : segment.size;
  return segment.position_before(offset) <= rot.position && rot.position < end;
}

}  // namespace

bool stops_at_corrupt_batch(const world::World& world, const checkers::PartitionState& partition,
                            world::NodeIndex follower) {
  const auto* leader = partition.leader ? partition.replica(*partition.leader) : nullptr;
  if (leader == nullptr || world.rotten(leader->node).empty()) return false;
  const BrokerConfig* config = checkers::broker_config_at(world, follower);
  if (config == nullptr || !checkers::partition_at(world, partition.ref, follower)) return false;
  // A healthy follower also stands still while the leader holds its fetch.
  const Duration stopped = milliseconds(config->replica_fetch_wait_max_ms) + milliseconds(500);
  const auto own = std::ranges::find(partition.states, follower, &checkers::ReplicaState::node);
  if (own == partition.states.end() || world.paused(follower) || own->log_end >= leader->log_end ||
      world.now() - own->written < stopped)
    return false;
  if (world.obstacle(leader->node, follower) != world::Obstacle::kNone) return false;
  if (is_throttled(world, partition.ref, leader->node, follower)) return false;
  const replica::Partition* led = checkers::partition_at(world, partition.ref, leader->node);
  if (led == nullptr || led->leader() == nullptr) return false;
  const replica::RemoteReplica* remote = led->leading().remote(own->id);
  if (remote == nullptr || remote->log_end != own->log_end ||
      remote->caught_up(led->log_end(), world.clock(leader->node).monotonic, stopped))
    return false;
  return std::ranges::any_of(world.rotten(leader->node), [&](const world::Disk::Rot& rot) {
    return is_read_for(own->log_end, led->log(), rot);
  });
}

}  // namespace logarium::run
