#include "sim/scenario/world_backend.hpp"

#include <fmt/format.h>

#include <array>
#include <memory>

#include "engine/base/note_host.hpp"
#include "engine/client/client_node.hpp"
#include "engine/client/command.hpp"
#include "engine/metadata/image.hpp"
#include "engine/server/server_node.hpp"
#include "engine/server/setup.hpp"
#include "sim/checkers/liveness.hpp"
#include "sim/scenario/zookeeper.hpp"

namespace logarium::scenario {

bool Shutdowns::start(world::World& world, world::NodeIndex node) {
  if (site_outages == 0 || world.kind(node) == world::NodeKind::kClient) return world.start(node);
  deferred.insert(node);
  return false;
}

bool WorldBackend::shut_down(NodeIndex node, std::set<NodeIndex>& noted) {
  // Kafka ignores a second signal.
  const bool stops = shutdowns_.stopping.contains(node) || shutdowns_.to_restart.contains(node);
  if (stops ? world_.state(node) != world::ProcessState::kUp : !world_.request_shutdown(node))
    return false;
  noted.insert(node);
  return true;
}

void WorldBackend::start_when_stopped(NodeIndex node) {
  start(node);
  if (shutdowns_.stopping.contains(node)) shutdowns_.to_restart.insert(node);
}

bool WorldBackend::change_address(NodeIndex node) {
  const auto* before = dynamic_cast<const server::ServerSetup*>(world_.setup(node).get());
  if (before == nullptr || !before->roles.broker) return false;
  if (world_.moves(node)) return true;
  const Endpoint& from = before->listeners.front().advertised;
  const std::optional<Endpoint> to =
      roster_.new_address ? roster_.new_address(before->node_id)
                          : Endpoint{fmt::format("{}.pod-{}", world_.name(node),
                                                 world_.incarnation(node).value() + 1),
                                     from.port};
  if (!to) return false;
  auto setup = std::make_shared<server::ServerSetup>(*before);
  setup->listeners.front().advertised = *to;
  world_.move_at_next_start(node, from, *to);
  world_.set_setup(node, std::move(setup));
  return true;
}

bool WorldBackend::call(CommandRef command, const std::string& queue) {
  const std::optional<CommandId> id =
      commands_.give(world_, std::move(command), {fault_, roster_.admin, queue});
  if (id) requests_.push_back(*id);
  return id.has_value();
}

std::vector<MessageRef> WorldBackend::waiting(const std::string& queue) const {
  std::vector<MessageRef> out;
  for (const CommandRef& command : commands_.in(queue))
    out.push_back(dynamic_cast<const client::AdminCall&>(*command).request);
  return out;
}

metadata::ImageRef WorldBackend::image(NodeIndex server) const {
  const server::ServerNode* node = checkers::server_at(world_, server);
  return node == nullptr ? nullptr : node->committed_image();
}

// The server that keeps the deadline acts; the others answer that they have none.
bool WorldBackend::expire(server::Expire::What what, NodeId broker, const std::string& name,
                          Duration by, std::optional<std::set<MemberRef>> members) {
  const auto command = std::make_shared<server::Expire>();
  command->what = what;
  command->broker = broker;
  command->name = name;
  command->by = by;
  command->members = std::move(members);
  const bool of_ensemble =
      what == server::Expire::What::kBrokerSession && !roster_.zookeepers.empty();
  bool any = false;
  for (const NodeIndex server : roster_.servers) {
    const bool in_ensemble = world_.kind(server) == world::NodeKind::kZooKeeper;
    if (world_.paused(server) || in_ensemble != of_ensemble) continue;
    any =
        commands_.give(world_, of_ensemble ? session_expiry(broker) : command, {fault_, server, {}})
            .has_value() ||
        any;
  }
  return any;
}

std::string WorldBackend::client_id_of(NodeIndex client) const {
  if (const std::string* real = roster_.client_id_of(client)) return *real;
  const auto* setup = dynamic_cast<const client::ClientSetup*>(world_.setup(client).get());
  if (setup == nullptr) return world_.name(client);
  return std::visit([](const auto& config) { return config.client.client_id; }, setup->config);
}

// The client id also finds a member that has not completed its first join.
bool WorldBackend::expire_member(NodeIndex client) {
  const std::string id = client_id_of(client);
  bool shared = false;
  for (NodeIndex other(0); other.value() < world_.size(); other = other.next()) {
    shared = shared || (other != client && world_.kind(other) == world::NodeKind::kClient &&
                        client_id_of(other) == id);
  }
  return expire(server::Expire::What::kMemberSession, {}, id, {},
                shared && roster_.client_id_of(client) == nullptr
                    ? std::optional(watch_.members_at(client))
                    : std::nullopt);
}

bool WorldBackend::expire_sessions(const std::vector<NodeIndex>& nodes) {
  using What = server::Expire::What;
  // To checkers and the viewer it is a clock that jumps for this one deadline.
  const auto kind = static_cast<std::int32_t>(world::FaultKind::kClock);
  const std::array<Note, 2> notes{note::FaultBegan{tag_.fault, kind},
                                  note::FaultEnded{tag_.fault, kind}};
  for (const NodeIndex node : nodes) world_.tell(node, notes);
  bool any = false;
  for (const NodeIndex node : nodes) {
    if (world_.kind(node) != world::NodeKind::kClient) {
      any = expire(What::kBrokerSession, world_.node_id(node), {}, {}) || any;
      continue;
    }
    any = expire_member(node) || any;
  }
  return any;
}

}  // namespace logarium::scenario
