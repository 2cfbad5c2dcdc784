// Network: messages that wait for a link's bandwidth or a TCP window. Connections take turns, as
// TCP's share a link. Each turn looks at the link anew, so a fault also affects a message that is
// half sent.

#include <algorithm>
#include <utility>

#include "sim/world/exchanges.hpp"
#include "sim/world/network.hpp"

namespace logarium::world {
namespace {

constexpr Duration kTurn = milliseconds(2);
// The kernel keeps a send buffer of its own choice small on a narrow link.
constexpr std::int64_t kKernelBufferBytes = 128 << 10;

}  // namespace

void Network::size_windows(Connection& connection) const {
  auto& [near, far] = connection.ends;
  const SocketBuffers::Sizes &client = buffers(near.node).opened,
                             &server = buffers(far.node).accepted;
  near.window = Window(std::min(window_of(server.send), window_of(client.receive)));
  far.window = Window(std::min(window_of(client.send), window_of(server.receive)));
}

Duration Network::round_trip(const Connection& connection) const {
  const auto& [near, far] = connection.ends;
  const Duration both = links_.distance(near.link) + links_.distance(far.link);
  const bool applies = both > kLocalRoundTrip && tcp().windows && near.node != far.node &&
                       links_.is_stream(far.link);
  return applies ? both : Duration{};
}

bool Network::in_transit(std::uint32_t node, ConnectionId id, Instant now) const {
  const Name* name = find(node, id);
  if (name == nullptr) return false;
  const auto& [near, far] = connections_[name->connection].ends;
  return links_.distance(near.link) + links_.distance(far.link) > kLongWay &&
         std::max(near.last_arrival, far.last_arrival) > now;
}

bool Network::measured(std::uint32_t from, ConnectionId id) const {
  const Name* name = links_.any_measured() ? find(from, id) : nullptr;
  if (name == nullptr) return false;
  const Connection& connection = connections_[name->connection];
  return links_.has_bandwidth(connection.ends[1 - name->side].link) ||
         round_trip(connection).ns > 0;
}

bool Network::leaves_at_once(Instant now, Connection& connection, End& to, std::int64_t bytes) {
  if (links_.has_bandwidth(to.link) || bytes > to.window.room(now)) return false;
  to.window.sent(now, round_trip(connection), bytes);
  return true;
}

void Network::queue_up(NetworkScope scope, std::uint32_t index, unsigned side, Unsent message) {
  End& to = connections_[index].ends[side];
  message.counted = links_.count_limit(to.link, scope.counts);
  to.unsent_bytes += message.bytes;
  to.unsent.push(std::move(message));
  // Otherwise the connection takes turns already, or waits for a retransmission.
  if (to.unsent.size() == 1) take_turns(scope, index, side);
}

void Network::take_turns(NetworkScope scope, std::uint32_t index, unsigned side) {
  End& to = connections_[index].ends[side];
  if (to.unsent.empty() || std::exchange(to.takes_turns, true)) return;
  Ring<Turn>& turns = turns_[to.link];
  turns.push({index, connections_[index].generation, side, kTurn});
  if (turns.size() == 1) transmit(scope, to.link);
}

void Network::drop_unsent(NetworkScope scope, End& end) {
  for (; !end.unsent.empty(); end.unsent.drop()) {
    const Held& message = end.unsent.front().message;
    drop(scope, end.node, message.frame, message.origin);
  }
  end.unsent.clear();
  end.unsent_bytes = 0;
}

std::int64_t Network::send_buffer(const Connection& connection, unsigned side) const {
  const SocketBuffers& own = buffers(connection.ends[1 - side].node);
  const std::int64_t size = side == 1 ? own.opened.send : own.accepted.send;
  return size < 0 ? kKernelBufferBytes : window_of(size);
}

void Network::keep_socket_buffers(NetworkScope scope, std::uint32_t node) {
  for (const Name& name : ends_[node].by_id) keep_socket_buffer(scope, name);
}

// With acks=0 a real producer would have waited for its writes before it closed.
void Network::give_up_writes(NetworkScope scope, const Name& sender) {
  const Ring<Unsent>& unsent = connections_[sender.connection].ends[1 - sender.side].unsent;
  for (std::size_t i = 0; i < unsent.size(); ++i) {
    const Message& message = *unsent[i].message.frame.body;
    if (message.direction() == Message::Direction::kRequest && !has_response(message)) return;
  }
  keep_socket_buffer(scope, sender);
}

void Network::keep_socket_buffer(NetworkScope scope, const Name& sender) {
  const unsigned side = 1U - sender.side;
  End& to = connections_[sender.connection].ends[side];
  const std::int64_t buffer = send_buffer(connections_[sender.connection], side);
  if (bytes_left(to) <= buffer) return;
  const std::int64_t most = to.unsent.front().sent.bytes() + buffer;
  Ring<Unsent> kept;
  std::int64_t bytes = 0;
  for (; bytes + to.unsent.front().bytes <= most; to.unsent.drop()) {
    bytes += to.unsent.front().bytes;
    kept.push(std::move(to.unsent.front()));
  }
  drop_unsent(scope, to);
  to.unsent = std::move(kept);
  to.unsent_bytes = bytes;
}

bool Network::keeps_turn(NetworkScope scope, const Turn& turn) {
  Connection& connection = connections_[turn.connection];
  if (connection.generation != turn.generation) return false;
  End& to = connection.ends[turn.side];
  End& from = connection.ends[1 - turn.side];
  if (from.state == EndState::kClosed && !powered_[from.node]) {
    from.state = EndState::kVanished;
    watch_idle(scope, turn.connection, turn.side);
  }
  // Without acknowledgements no more than a socket buffer leaves.
  const bool unanswered =
      links_.cut(from.link) && bytes_left(to) > send_buffer(connection, turn.side);
  const bool stalled = links_.is_stream(to.link) && (blocked(to) || unanswered || to.retries > 0);
  if (from.state == EndState::kVanished || (stalled && !live(from))) drop_unsent(scope, to);
  if (!to.unsent.empty() && !stalled) return true;
  to.takes_turns = false;
  if (!to.unsent.empty()) {
    if (links_.cut(to.link) || unanswered)
      links_.count_cut(links_.cut(to.link) ? to.link : from.link, scope.counts);
    to.unacknowledged = to.unacknowledged || unanswered;
    retransmit_later(scope, turn.connection, turn.side);
  } else if (from.state == EndState::kClosed) {
    tell_peer(scope, turn.connection, 1 - turn.side);
  }
  return false;
}

bool Network::has_room(NetworkScope scope, const Turn& turn) {
  Connection& connection = connections_[turn.connection];
  Window& window = connection.ends[turn.side].window;
  if (window.room(scope.now) > 0) return true;
  schedule(scope, window.wait(scope.now, round_trip(connection)), PendingKind::kWindowOpened,
           turn.connection, turn.side);
  WindowWait& longest = ends_[connection.ends[0].node].longest_wait;
  if (turn.side == 0 && window.waited(scope.now) > longest.lasted)
    longest = {NodeIndex(connection.ends[1].node), window.waited(scope.now)};
  return false;
}

void Network::on_window_opened(NetworkScope scope, const Pending& pending) {
  if (stale(pending)) return;
  End& to = connections_[pending.connection].ends[pending.side];
  if (!to.window.open(scope.now)) return;
  Ring<Turn>& turns = turns_[to.link];
  turns.push({pending.connection, pending.generation, pending.side, kTurn});
  if (turns.size() == 1) transmit(scope, to.link);
}

void Network::shorten_round_trips(NetworkScope scope) {
  for (std::uint32_t index = 0; index < connections_.size(); ++index) {
    Connection& connection = connections_[index];
    if (!connection.used) continue;
    const Instant latest = scope.now + round_trip(connection);
    for (unsigned side = 0; side < 2; ++side) {
      if (connection.ends[side].window.acknowledge_by(latest))
        schedule(scope, latest, PendingKind::kWindowOpened, index, side);
    }
  }
}

void Network::transmit(NetworkScope scope, LinkIndex link) {
  Ring<Turn>& turns = turns_[link];
  while (!turns.empty() && !(keeps_turn(scope, turns.front()) && has_room(scope, turns.front())))
    turns.drop();
  if (turns.empty()) return;
  Turn& turn = turns.front();
  End& to = connections_[turn.connection].ends[turn.side];
  Unsent& next = to.unsent.front();
  next.counted = next.counted || links_.count_limit(link, scope.counts);
  const Duration trip = round_trip(connections_[turn.connection]);
  const std::int64_t room = trip.ns > 0 ? to.window.room(scope.now) : next.bytes;
  const std::int64_t before = next.sent.bytes();
  const Duration takes = links_.transmit(link, scope.now, turn.left, next.bytes, room, next.sent);
  if (trip.ns > 0) to.window.sent(scope.now, trip, next.sent.bytes() - before);
  turn.left = turn.left - takes;
  schedule(scope, scope.now + takes, PendingKind::kTransmitted, turn.connection, turn.side).hash =
      link;
}

void Network::on_transmitted(NetworkScope scope, const Pending& pending) {
  const auto link = static_cast<LinkIndex>(pending.hash);
  Ring<Turn>& turns = turns_[link];
  Turn turn = turns.front();
  if (!keeps_turn(scope, turn)) {
    turns.drop();
    return transmit(scope, link);
  }
  End& to = connections_[turn.connection].ends[turn.side];
  if (to.unsent.front().sent.all) {
    Unsent done = std::move(to.unsent.front());
    to.unsent.drop();
    to.unsent_bytes -= done.bytes;
    Instant& arrival = done.passage.hindrance.unhindered;
    arrival = arrival + (scope.now - done.queued);
    depart(scope, turn.connection, turn.side, std::move(done.message), done.passage);
  }
  if (turn.left.ns == 0) {
    turn.left = kTurn;
    turns.drop();
    turns.push(turn);
  }
  transmit(scope, link);
}

std::int64_t Network::bytes_left(const End& to) {
  return to.unsent.empty() ? 0 : to.unsent_bytes - to.unsent[0].sent.bytes();
}

Duration Network::backlog(LinkIndex link, std::int64_t bytes_each) const {
  const Ring<Turn>& turns = turns_.at(link);
  std::int64_t bytes = 0;
  for (std::size_t i = 0; i < turns.size(); ++i) {
    const Connection& connection = connections_[turns[i].connection];
    if (connection.generation == turns[i].generation)
      bytes += std::min(bytes_each, bytes_left(connection.ends[turns[i].side]));
  }
  return links_.wire_time(link, bytes);
}

Network::Behind Network::most_behind(Instant now) const {
  Behind most;
  for (const auto& [link, turns] : turns_) {
    const Duration by = links_.busy_for(link, now) + backlog(link, INT64_MAX);
    if (by > most.by) most = {links_.from(link), links_.to(link), by};
  }
  if (turns_.empty()) return most;
  for (const Connection& connection : connections_) {
    for (const End& to : connection.ends) {
      if (!to.window.waits()) continue;
      const Duration by = to.window.backlog(round_trip(connection), bytes_left(to));
      if (by > most.by) most = {links_.from(to.link), to.node, by};
    }
  }
  return most;
}

WindowUse Network::window_use(std::uint32_t client, std::uint32_t server, Message::Direction way,
                              Instant now) const {
  WindowUse out = WindowUse::kNoWindow;
  if (!links_.any_measured()) return out;
  for (const Name& name : ends_[client].by_id) {
    const Connection& connection = connections_[name.connection];
    if (name.side != 0 || connection.ends[1].node != server) continue;
    const Duration trip = round_trip(connection);
    if (trip.ns == 0) break;
    const End& to = connection.ends[way == Message::Direction::kRequest ? 1 : 0];
    if (to.window.limits(now, trip, bytes_left(to))) return WindowUse::kLimits;
    out = WindowUse::kSuffices;
  }
  return out;
}

}  // namespace logarium::world
