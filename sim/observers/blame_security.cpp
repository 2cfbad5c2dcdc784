// Blame: certificates and credentials.
#include <algorithm>

#include "sim/observers/blame.hpp"

namespace logarium::run {

std::optional<Cause> Blame::handshake(NodeIndex client, NodeIndex server) const {
  const world::World& world = scene_.world;
  if (world.certificate_expired(server)) return Cause{Why::kExpiredCertificate, server};
  if (world.cannot_open_tls(client)) return Cause{Why::kExpiredCertificate, client};
  // A handshake that has begun outlasts its fault. No other fault delays a new connection.
  const bool under_way = world.fault_counts().of(world::FaultKind::kSlowHandshake) > 0 &&
                         world.obstacle(client, server) == world::Obstacle::kDelay &&
                         !world.connected(client, server);
  const bool slow =
      under_way || (world.handshake_delay(server) + world.handshake_delay(client)).ns > 0;
  const bool own = world.handshake_delay(client) > world.handshake_delay(server);
  return slow ? std::optional(Cause{Why::kSlowHandshake, own ? client : server}) : std::nullopt;
}

std::optional<Cause> Blame::cannot_connect(NodeIndex broker, NodeIndex other) const {
  return broker == other || scene_.world.connected(broker, other) ? std::nullopt
                                                                  : handshake(broker, other);
}

bool Blame::has_locked_out_follower(const PartitionState& partition, NodeIndex leader) const {
  return std::ranges::any_of(partition.states, [&](const checkers::ReplicaState& one) {
    if (partition.in(partition.isr, one.id) || !runs(one.node)) return false;
    const std::optional<Cause> cause = cannot_connect(one.node, leader);
    return cause && cause->why == Why::kExpiredCertificate;
  });
}

std::string_view Blame::tls_failure(NodeIndex server, std::optional<NodeIndex> other) const {
  const std::optional<Cause> cause = other ? cannot_connect(server, *other) : std::nullopt;
  if (!cause || obstacle(server, *other) > world::Obstacle::kDelay) return {};
  if (cause->why == Why::kExpiredCertificate) {
    return cause->node == server ? "its own certificate has expired"
                                 : "the controller's certificate has expired";
  }
  const Duration delay =
      scene_.world.handshake_delay(server) + scene_.world.handshake_delay(*other);
  // A short one only delays a registration. Without a delay the fault is over, and its last
  // handshake is still under way.
  const Duration session = milliseconds(config_of(other).broker_session_timeout_ms);
  return delay >= session || delay == Duration{} ? "the TLS handshake is slow" : "";
}

// What keeps the client from getting a usable connection to the broker, or to any if it needs no
// particular one.
std::optional<Cause> Blame::locked_out(const Request& request,
                                       std::optional<NodeIndex> broker) const {
  using Kind = client::Blocker::Kind;
  const Kind kind = request.blocker.kind;
  const bool any = kind == Kind::kMetadata || kind == Kind::kLookup || kind == Kind::kProducerId;
  const bool connects = kind == Kind::kConnection || kind == Kind::kReconnectBackoff;
  const auto obstacle = [&](NodeIndex server) -> std::optional<Cause> {
    if (!runs(server)) return std::nullopt;
    const bool down = connects || !scene_.world.connected(request.client, server);
    if (auto cause = down ? handshake(request.client, server) : std::nullopt) return cause;
    const bool refused = kind != Kind::kResponse || down || request.config == nullptr;
    if (!refused || !clues_.unauthenticated.contains({request.client, server})) return std::nullopt;
    // A client that does not reach the broker does not get as far as its login.
    return silent(request.client, server).value_or(Cause{Why::kUnauthenticated, server});
  };
  if (broker && !any) return obstacle(*broker);
  if (!any && request.config != nullptr) return std::nullopt;
  std::optional<Cause> found;
  for (const NodeIndex server : scene_.driver.roster().brokers) {
    const std::optional<Cause> cause = obstacle(server);
    if (!cause && scene_.world.connected(request.client, server)) return std::nullopt;
    if (!found) found = cause;
  }
  return found;
}

}  // namespace logarium::run
