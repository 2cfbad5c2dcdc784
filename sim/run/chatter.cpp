#include "sim/run/chatter.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "engine/client/client_node.hpp"
#include "engine/server/server_node.hpp"
#include "sim/checkers/foreign_server.hpp"
#include "sim/checkers/liveness.hpp"
#include "sim/run/groups.hpp"

namespace logarium::run {
namespace {

// The shortest time for which anybody lets a request wait, or waits between two, in ms.
std::int64_t shortest_wait(const world::World& world) {
  std::int64_t shortest = 500;  // the quorum's fetches and its idle records
  for (std::uint32_t i = 0; i < world.size(); ++i) {
    const world::NodeIndex node(i);
    if (const server::ServerNode* server = checkers::server_at(world, node)) {
      if (server->setup() == nullptr) continue;
      const BrokerConfig& config = server->setup()->config.broker;
      shortest =
          std::min({shortest, config.replica_fetch_wait_max_ms, config.broker_heartbeat_interval_ms,
                    config.metadata_max_idle_interval_ms > 0 ? config.metadata_max_idle_interval_ms
                                                             : shortest});
    } else if (const auto* client = dynamic_cast<const client::ClientNode*>(world.node(node))) {
      const client::ClientSetup* setup = client->setup();
      const auto* consumer = setup ? std::get_if<ConsumerConfig>(&setup->config) : nullptr;
      if (consumer != nullptr) shortest = std::min(shortest, consumer->fetch_max_wait_ms);
    }
  }
  if (const auto commits = auto_commits(world))
    shortest = std::min(shortest, commits->shortest.whole_ms());
  return std::max<std::int64_t>(shortest, 1);
}

// More than an idle cluster has to say one way between two nodes: some lanes (fetchers, the quorum,
// heartbeats) with a request and an answer to each wait, and single questions besides.
std::uint64_t most_per_second(const world::World& world) {
  constexpr std::int64_t kOtherLanes = 4, kBesides = 50;
  std::int64_t fetchers = 1;
  for (std::uint32_t i = 0; i < world.size(); ++i) {
    if (const BrokerConfig* config = checkers::broker_config_at(world, world::NodeIndex(i)))
      fetchers = std::max(fetchers, config->num_replica_fetchers);
  }
  return static_cast<std::uint64_t>(kBesides +
                                    2 * (kOtherLanes + fetchers) * 1000 / shortest_wait(world));
}

// Who reads rotten bytes asks on and on, as with Kafka.
bool has_rot(const world::World& world, const world::Traffic& link) {
  return !world.rotten(link.from).empty() || !world.rotten(link.to).empty();
}

}  // namespace

void Chatter::look(const world::World& world, bool idle) {
  const bool judged = idle && world.now() - since_ >= kWindow;
  if (idle && !judged) return;
  std::vector<world::Traffic> now = world.traffic();
  text_.clear();
  if (judged) {
    const auto ms = static_cast<std::uint64_t>((world.now() - since_).whole_ms());
    std::uint64_t most = most_per_second(world);
    for (std::size_t i = 0; i < now.size(); ++i) {
      const std::uint64_t earlier = i < before_.size() ? before_[i].messages : 0;
      const std::uint64_t rate = (now[i].messages - earlier) * 1000 / ms;
      if (rate <= most || has_rot(world, now[i])) continue;
      most = rate;
      text_ = fmt::format("{} sends {} {} messages per second", world.name(now[i].from),
                          world.name(now[i].to), rate);
    }
  }
  since_ = world.now();
  before_ = std::move(now);
}

}  // namespace logarium::run
