// Network: what the model of TLS needs (world_tls.cpp).

#include <algorithm>

#include "sim/world/network.hpp"

namespace logarium::world {

Network::Caller Network::caller(const Pending& pending) const {
  if (stale(pending)) return {};
  const Connection& connection = connections_[pending.connection];
  return {connection.ends[0].node, connection.principal};
}

bool Network::begin_handshake(NetworkScope scope, const Pending& pending, Duration delay) {
  Connection& connection = connections_[pending.connection];
  End& far = connection.ends[1];
  const LinkIndex back = connection.ends[0].link;
  if (connection.handshake_begun || links_.cut(far.link) || links_.cut(back)) return false;
  connection.handshake_begun = true;
  if (delay.ns > 0) scope.counts.add(FaultKind::kSlowHandshake);
  Hindrance way = links_.crossing(back, scope.now, scope.counts);
  const Hindrance there = links_.crossing(far.link, way.unhindered + delay, scope.counts);
  way.unhindered = there.unhindered;
  way.delays.insert(way.delays.end(), there.delays.begin(), there.delays.end());
  const Instant arrival = line_up(scope, far, scope.now, way);
  schedule(scope, arrival, PendingKind::kConnect, pending.connection, 1).node = far.node;
  return true;
}

bool Network::connected(std::uint32_t from, std::uint32_t to) const {
  return std::any_of(ends_[from].by_id.begin(), ends_[from].by_id.end(), [&](const Name& name) {
    const End* ends = connections_[name.connection].ends;
    return name.side == 0 && ends[1].node == to && ends[0].state == EndState::kOpen;
  });
}

}  // namespace logarium::world
