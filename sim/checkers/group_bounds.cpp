#include "sim/checkers/group_bounds.hpp"

#include <algorithm>

#include "engine/client/client_node.hpp"
#include "engine/server/server_node.hpp"
#include "sim/checkers/foreign_server.hpp"
#include "sim/checkers/liveness.hpp"
#include "sim/world/world.hpp"

namespace logarium::checkers {
namespace {

constexpr Duration kAnswers = seconds(5);  // requests, pauses after failures

GroupBounds of_member(const world::World& world, const ConsumerConfig& config) {
  const Duration session = longest_session(world, config);
  const Duration rebalance = milliseconds(config.max_poll_interval_ms);
  const Duration metadata = milliseconds(config.client.metadata_max_age_ms);
  const Duration stable = session + rebalance * 2 + kAnswers;
  return {stable + metadata, stable + rebalance + milliseconds(config.fetch_max_wait_ms)};
}

}  // namespace

GroupBounds GroupBounds::of(const world::World& world, std::string_view group) {
  GroupBounds bounds;
  for (std::uint32_t i = 0; i < world.size(); ++i) {
    const auto* client = dynamic_cast<const client::ClientNode*>(world.node(world::NodeIndex(i)));
    if (client == nullptr || client->setup() == nullptr) continue;
    const auto* config = std::get_if<ConsumerConfig>(&client->setup()->config);
    if (config == nullptr || config->group_id != group) continue;
    const GroupBounds own = of_member(world, *config);
    bounds.rebalance = std::max(bounds.rebalance, own.rebalance);
    bounds.progress = std::max(bounds.progress, own.progress);
  }
  return bounds.rebalance == Duration{} ? of_member(world, ConsumerConfig{}) : bounds;
}

Duration longest_session(const world::World& world, const ConsumerConfig& member) {
  Duration longest = milliseconds(member.session_timeout_ms);
  for (std::uint32_t i = 0; member.has_newer_protocol() && i < world.size(); ++i) {
    if (world.application(world::NodeIndex(i)) != nullptr) break;  // the servers come first
    const BrokerConfig* config = broker_config_at(world, world::NodeIndex(i));
    if (config == nullptr) continue;
    const std::int64_t session = std::max(config->group_consumer_session_timeout_ms,
                                          config->group_consumer_max_session_timeout_ms);
    const std::int64_t heartbeat = std::max(config->group_consumer_heartbeat_interval_ms,
                                            config->group_consumer_max_heartbeat_interval_ms);
    // After the session has ended, a partition moves with two more heartbeats.
    longest = std::max(longest, milliseconds(std::min<std::int64_t>(session, INT32_MAX) +
                                             2 * std::min<std::int64_t>(heartbeat, INT32_MAX)));
  }
  return longest;
}

std::int64_t group_size_max(const world::World& world) {
  for (std::uint32_t i = 0; i < world.size(); ++i) {
    const server::ServerNode* server = server_at(world, world::NodeIndex(i));
    if (server != nullptr && server->setup() != nullptr) {
      return server->setup()->config.broker.group_max_size;
    }
  }
  return BrokerConfig{}.group_max_size;
}

}  // namespace logarium::checkers
