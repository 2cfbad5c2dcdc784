#include "sim/observers/replication_throttle.hpp"

#include "engine/replica/manager.hpp"
#include "engine/server/server_node.hpp"
#include "sim/checkers/liveness.hpp"

namespace logarium::run {

bool is_throttled(const world::World& world, PartitionRef ref, world::NodeIndex leader,
                  world::NodeIndex follower) {
  const auto throttles = [&](world::NodeIndex node) {
    const server::ServerNode* server = checkers::server_at(world, node);
    const replica::Manager* replicas = server == nullptr ? nullptr : server->replicas();
    return replicas != nullptr && replicas->throttles(ref, world.clock(node).monotonic);
  };
  return throttles(leader) || throttles(follower);
}

}  // namespace logarium::run
