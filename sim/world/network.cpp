#include "sim/world/network.hpp"

#include <algorithm>
#include <utility>

#include "engine/base/ensure.hpp"
#include "engine/protocol/enveloping.hpp"

namespace logarium::world {
namespace {

// In a kClose: the end's own machine gives the connection up; no link can lose the news.
constexpr std::uint64_t kLocal = 1;
// A name that cannot be resolved fails after this.
constexpr Duration kResolveTime = milliseconds(1);
// The first retransmission timeout of a handshake (RFC 6298).
constexpr Duration kSynTimeout = seconds(1);
// Linux retransmits the FIN of a closed socket so often (tcp_orphan_retries).
constexpr std::uint8_t kFinRetries = 8;

unsigned other(unsigned side) { return 1 - side; }

std::uint8_t one_more(std::uint8_t retries) { return static_cast<std::uint8_t>(retries + 1); }

}  // namespace

// ---- names and connections ----------------------------------------------------------------------

const Network::Name* Network::find(std::uint32_t node, ConnectionId id) const {
  if (last_receiver_ && last_receiver_->first == node && last_receiver_->second.id == id.value())
    return &last_receiver_->second;
  const std::vector<Name>& names = ends_[node].by_id;
  const std::size_t at =
      ends_[node].hints.find(names, id.value(), [](const Name& name) { return name.id; });
  return at < names.size() ? &names[at] : nullptr;
}

void Network::bind(std::uint32_t node, ConnectionId id, std::uint32_t connection,
                   std::uint8_t side) {
  std::vector<Name>& names = ends_[node].by_id;
  const auto at = std::lower_bound(names.begin(), names.end(), id.value(),
                                   [](const Name& a, std::uint64_t b) { return a.id < b; });
  ENSURE(at == names.end() || at->id != id.value());
  names.insert(at, {id.value(), connection, side});
}

std::uint32_t Network::make() {
  std::uint32_t index;
  if (free_.empty()) {
    index = static_cast<std::uint32_t>(connections_.size());
    connections_.emplace_back();
  } else {
    index = free_.back();
    free_.pop_back();
  }
  connections_[index].used = true;
  return index;
}

void Network::unbind(NetworkScope scope, std::uint32_t index, unsigned side, EndState state) {
  Connection& connection = connections_[index];
  End& end = connection.ends[side];
  ENSURE(live(end));
  std::vector<Name>& names = ends_[end.node].by_id;
  const auto found = std::lower_bound(names.begin(), names.end(), end.id.value(),
                                      [](const Name& a, std::uint64_t b) { return a.id < b; });
  ENSURE(found != names.end());
  names.erase(found);
  last_receiver_.reset();
  end.state = state;
  drop_held(scope, end);
  if (state == EndState::kClosed) drop_unsent(scope, end);
  if (live(connection.ends[other(side)])) return;
  for (End& one : connection.ends) drop_all(scope, one);
  const std::uint32_t generation = connection.generation + 1;
  connection = Connection();
  connection.generation = generation;
  free_.push_back(index);
}

bool Network::stale(const Pending& pending) const {
  const Connection& connection = connections_[pending.connection];
  return !connection.used || connection.generation != pending.generation;
}

bool Network::blocked(const End& end) const { return links_.cut(end.link) || !powered_[end.node]; }

Duration Network::backoff(Duration first, std::int32_t retries) const {
  Duration wait = first;
  for (std::int32_t i = 0; i < retries && wait < tcp().retransmit_timeout_max; ++i) wait = wait * 2;
  return std::min(wait, tcp().retransmit_timeout_max);
}

Pending& Network::schedule(NetworkScope scope, Instant when, PendingKind kind, std::uint32_t index,
                           unsigned side) {
  Pending& pending = scope.scheduler.push(when);
  pending.kind = kind;
  pending.side = static_cast<std::uint8_t>(side);
  pending.retries = 0;
  pending.connection = index;
  pending.generation = connections_[index].generation;
  pending.hash = 0;
  return pending;
}

// ---- connecting ---------------------------------------------------------------------------------

void Network::connect(NetworkScope scope, std::uint32_t from, std::uint32_t incarnation,
                      ConnectionId id, std::uint32_t to,
                      std::shared_ptr<const std::string> principal) {
  const std::uint32_t index = make();
  const LinkIndex there = links_.get(from, to);
  const LinkIndex back = links_.get(to, from);
  Connection& connection = connections_[index];
  connection.principal = std::move(principal);
  End& near = connection.ends[0];
  near.node = from;
  near.incarnation = incarnation;
  near.id = id;
  near.state = EndState::kOpening;
  near.link = back;
  End& far = connection.ends[1];
  far.node = to;
  far.link = there;
  size_windows(connection);
  bind(from, id, index, 0);
  if (links_.cut(there)) {
    links_.count_cut(there, scope.counts);
    return retry_handshake(scope, PendingKind::kConnect, index, 0);
  }
  const Instant arrival =
      line_up(scope, far, scope.now, links_.crossing(there, scope.now, scope.counts));
  schedule(scope, arrival, PendingKind::kConnect, index, 1).node = to;
}

void Network::retry_handshake(NetworkScope scope, PendingKind kind, std::uint32_t index,
                              std::uint8_t retries) {
  const Instant when = scope.now + backoff(kSynTimeout, retries);
  if (retries >= tcp().syn_retries) {
    schedule(scope, when, PendingKind::kConnectFailed, index, 0);
    return;
  }
  const unsigned side = kind == PendingKind::kConnect ? 1 : 0;
  Pending& pending = schedule(scope, when, kind, index, side);
  pending.node = connections_[index].ends[side].node;
  pending.retries = one_more(retries);
}

void Network::refuse(NetworkScope scope, std::uint32_t from, std::uint32_t incarnation,
                     ConnectionId id) {
  Pending& pending = scope.scheduler.push(scope.now + kResolveTime);
  pending.kind = PendingKind::kInput;
  pending.node = from;
  pending.incarnation = incarnation;
  pending.hash = 0;
  pending.input.emplace<ConnectFailed>(ConnectFailed{id});
}

std::optional<Network::Arrival> Network::on_connect(NetworkScope scope, const Pending& pending,
                                                    Answer answer, std::uint32_t incarnation) {
  if (stale(pending)) return std::nullopt;
  Connection& connection = connections_[pending.connection];
  End& near = connection.ends[0];
  End& far = connection.ends[1];
  const bool cut = links_.cut(far.link) || links_.cut(near.link);
  if (cut) links_.count_cut(links_.cut(far.link) ? far.link : near.link, scope.counts);
  if (cut || answer == Answer::kSilence) {
    retry_handshake(scope, PendingKind::kConnect, pending.connection, pending.retries);
    return std::nullopt;
  }
  const Instant back =
      line_up(scope, near, scope.now, links_.crossing(near.link, scope.now, scope.counts));
  if (answer == Answer::kRefuse) {
    schedule(scope, back, PendingKind::kConnectFailed, pending.connection, 0);
    return std::nullopt;
  }
  NodeEnds& ends = ends_[far.node];
  far.id = ConnectionId(ends.next_accepted);
  ends.next_accepted += 2;
  far.incarnation = incarnation;
  far.state = EndState::kOpen;
  far.heard = scope.now;
  bind(far.node, far.id, pending.connection, 1);
  schedule(scope, back, PendingKind::kConnected, pending.connection, 0);
  return Arrival{far.node, far.incarnation, far.id};
}

std::optional<Network::Arrival> Network::on_connected(NetworkScope scope, const Pending& pending) {
  if (stale(pending)) return std::nullopt;
  End& near = connections_[pending.connection].ends[0];
  if (near.state != EndState::kOpening) return std::nullopt;
  if (blocked(near)) {
    links_.count_cut(near.link, scope.counts);
    retry_handshake(scope, PendingKind::kConnected, pending.connection, pending.retries);
    return std::nullopt;
  }
  near.state = EndState::kOpen;
  near.heard = scope.now;
  if (!live(connections_[pending.connection].ends[1])) watch_idle(scope, pending.connection, 0);
  return Arrival{near.node, near.incarnation, near.id};
}

std::optional<Network::Arrival> Network::on_connect_failed(NetworkScope scope,
                                                           const Pending& pending) {
  if (stale(pending)) return std::nullopt;
  const End& near = connections_[pending.connection].ends[0];
  if (near.state != EndState::kOpening) return std::nullopt;
  return lose(scope, pending.connection, 0);
}

// ---- what is under way --------------------------------------------------------------------------

Instant Network::line_up(NetworkScope scope, End& to, Instant earliest,
                         const Hindrance& hindrance) const {
  while (!to.slowed.empty() && to.slowed.front().arrival <= scope.now) to.slowed.drop();
  // Those ahead of the first were not slowed and keep their times.
  if (to.slowed.empty()) earliest = std::max(earliest, to.last_arrival);
  to.last_arrival = std::max({earliest, to.last_arrival, links_.arrival(hindrance)});
  if (!hindrance.delays.empty() || !to.slowed.empty())
    to.slowed.push({scope.scheduler.next_number(), to.last_arrival, earliest, hindrance});
  return to.last_arrival;
}

void Network::bring_forward(Instant now, End& to, std::vector<Scheduler::Move>& moves) const {
  Instant when = now;
  for (Ring<UnderWay> all = std::exchange(to.slowed, {}); !all.empty(); all.drop()) {
    UnderWay& next = all.front();
    if (next.arrival <= now) continue;
    when = std::min(next.arrival, std::max({when, next.earliest, links_.arrival(next.hindrance)}));
    if (std::exchange(next.arrival, when) != when) moves.push_back({next.number, when});
    to.slowed.push(std::move(next));
  }
  to.last_arrival = when;
}

void Network::begin_fault(NetworkScope scope, FaultId id, const LinkFault& fault) {
  links_.begin_fault(id, fault);
  if (fault.kind != FaultKind::kCut) return;
  for (std::uint32_t index = 0; index < connections_.size(); ++index) {
    const Connection& connection = connections_[index];
    if (!connection.used) continue;
    if (!links_.cut(connection.ends[0].link) && !links_.cut(connection.ends[1].link)) continue;
    watch_idle(scope, index, 0);
    watch_idle(scope, index, 1);
  }
}

void Network::end_fault(NetworkScope scope, FaultId id) {
  links_.end_fault(id);
  std::vector<Scheduler::Move> moves;
  for (Connection& connection : connections_) {
    for (End& to : connection.ends) {
      if (!to.slowed.empty()) bring_forward(scope.now, to, moves);
    }
  }
  scope.scheduler.move(std::move(moves));
  shorten_round_trips(scope);
}

// ---- messages -----------------------------------------------------------------------------------

void Network::drop(NetworkScope scope, std::uint32_t to, const Frame& frame, Origin origin) {
  scope.lost.push_back({origin, to, scope.now, protocol::carried_api_key(*frame.body),
                        frame.body->direction(), frame.correlation_id});
}

void Network::drop_held(NetworkScope scope, End& end) {
  for (const Held& message : end.held) drop(scope, end.node, message.frame, message.origin);
  end.held.clear();
  end.overtaken = 0;
}

void Network::drop_all(NetworkScope scope, End& end) {
  drop_held(scope, end);
  drop_unsent(scope, end);
}

void Network::schedule_message(NetworkScope scope, Instant when, std::uint32_t index, unsigned side,
                               Held message) {
  Pending& pending = schedule(scope, when, PendingKind::kMessage, index, side);
  pending.hash = message.hash;
  pending.origin = message.origin;
  pending.node = connections_[index].ends[side].node;
  pending.input.emplace<Received>(
      Received{connections_[index].ends[side].id, std::move(message.frame)});
}

void Network::hold(NetworkScope scope, std::uint32_t index, unsigned side, Held message) {
  End& to = connections_[index].ends[side];
  if (links_.cut(to.link)) links_.count_cut(to.link, scope.counts);
  to.held.push_back(std::move(message));
  retransmit_later(scope, index, side);
}

void Network::retransmit_later(NetworkScope scope, std::uint32_t index, unsigned side) {
  End& to = connections_[index].ends[side];
  if (std::exchange(to.retransmitting, true)) return;
  schedule(scope, scope.now + backoff(tcp().retransmit_timeout, to.retries),
           PendingKind::kRetransmit, index, side);
}

void Network::release_held(NetworkScope scope, std::uint32_t index, unsigned side) {
  End& to = connections_[index].ends[side];
  to.overtaken = 0;
  for (Held& message : std::exchange(to.held, {})) {
    const Hindrance again = links_.crossing(to.link, scope.now, scope.counts);
    const bool later = links_.arrival(again) > links_.arrival(message.hindrance);
    const Instant arrival = line_up(scope, to, again.unhindered, later ? again : message.hindrance);
    schedule_message(scope, arrival, index, side, std::move(message));
  }
  take_turns(scope, index, side);
}

std::optional<NodeIndex> Network::peer(std::uint32_t from, ConnectionId id) const {
  const Name* name = find(from, id);
  if (name == nullptr) return std::nullopt;
  return NodeIndex(connections_[name->connection].ends[other(name->side)].node);
}

void Network::send(NetworkScope scope, std::uint32_t from, ConnectionId id,
                   const Exchange& exchange, std::uint64_t hash, std::int64_t bytes) {
  const Frame& frame = exchange.message;
  const Name* name = find(from, id);
  if (name == nullptr) return;
  const std::uint32_t index = name->connection;
  const unsigned side = other(name->side);
  End& to = connections_[index].ends[side];
  const Origin origin{from, scope.event};
  if (to.state == EndState::kClosed || to.silenced) return drop(scope, to.node, frame, origin);
  const bool stalled = links_.is_stream(to.link) && blocked(to);
  const bool queues = !to.unsent.empty() ||
                      (bytes > 0 && !leaves_at_once(scope.now, connections_[index], to, bytes));
  if (stalled && !queues) return hold(scope, index, side, {frame, hash, origin});
  const Passage passage = stalled ? Passage{links_.crossing(to.link, scope.now, scope.counts)}
                                  : links_.pass(to.link, scope.now, exchange, scope.counts);
  if (passage.silenced) to.silenced = links_.is_stream(to.link);
  if (queues)
    return queue_up(scope, index, side, {{frame, hash, origin}, passage, scope.now, bytes});
  depart(scope, index, side, {frame, hash, origin}, passage);
}

void Network::depart(NetworkScope scope, std::uint32_t index, unsigned side, Held message,
                     const Passage& passage) {
  End& to = connections_[index].ends[side];
  const bool stream = links_.is_stream(to.link);
  Instant arrival = links_.arrival(passage.hindrance);
  if (passage.filtered || (passage.dropped && !stream)) {
    drop(scope, to.node, message.frame, message.origin);
    scope.lost.back().filtered = passage.filtered;
    if (stream) drop_unsent(scope, to);
    if (stream && !passage.silenced) reset(scope, index, arrival);
    return;
  }
  // As in tell_peer(), data that is lost once still arrives before the FIN.
  const bool lost = passage.dropped && live(connections_[index].ends[other(side)]);
  // After a timeout TCP sends nothing new until its retransmission is acknowledged.
  if (stream && (lost || !to.held.empty() || to.retries > 0)) {
    message.hindrance = passage.hindrance;
    return hold(scope, index, side, std::move(message));
  }
  if (!passage.out_of_order) arrival = line_up(scope, to, scope.now, passage.hindrance);
  if (passage.duplicated) {
    schedule_message(scope, arrival, index, side, message);
    arrival = arrival + links_.latency(to.link);
  }
  schedule_message(scope, arrival, index, side, std::move(message));
}

std::optional<Network::Arrival> Network::on_message(NetworkScope scope, Pending& pending) {
  const Frame& frame = std::get<Received>(pending.input).frame;
  const auto vanish = [&] {
    drop(scope, pending.node, frame, pending.origin);
    return std::nullopt;
  };
  if (stale(pending)) return vanish();
  Connection& connection = connections_[pending.connection];
  End& to = connection.ends[pending.side];
  End& from = connection.ends[other(pending.side)];
  if (blocked(to) || to.overtaken > 0) {
    if (!links_.is_stream(to.link)) {
      if (links_.cut(to.link)) links_.count_cut(to.link, scope.counts);
      return vanish();
    }
    hold(scope, pending.connection, pending.side, {frame, pending.hash, pending.origin});
    // It was sent before those that were held back when they were sent.
    std::rotate(to.held.begin() + to.overtaken++, to.held.end() - 1, to.held.end());
    return std::nullopt;
  }
  if (to.state == EndState::kVanished && live(from)) {
    // The machine runs again and knows nothing of this connection: it answers with a reset.
    schedule(scope, scope.now + links_.latency(from.link), PendingKind::kClose, pending.connection,
             other(pending.side));
    return vanish();
  }
  if (to.state != EndState::kOpen) return vanish();
  to.heard = scope.now;
  last_receiver_.emplace(to.node, Name{to.id.value(), pending.connection, pending.side});
  if (links_.cut(from.link) && live(from)) {
    to.unacknowledged = true;
    retransmit_later(scope, pending.connection, pending.side);
  }
  return Arrival{to.node, to.incarnation, to.id};
}

std::optional<Network::Arrival> Network::on_retransmit(NetworkScope scope, const Pending& pending) {
  if (stale(pending)) return std::nullopt;
  Connection& connection = connections_[pending.connection];
  End& to = connection.ends[pending.side];
  End& from = connection.ends[other(pending.side)];
  to.retransmitting = false;
  if (!live(from)) {
    if (!to.held.empty() || !to.takes_turns) drop_all(scope, to);
    return std::nullopt;
  }
  if (to.retries >= tcp().retries) {
    ++scope.counts.connections_reset;
    drop_all(scope, to);
    return lose(scope, pending.connection, other(pending.side));
  }
  if (blocked(to) || (to.unacknowledged && blocked(from)) || links_.loses(to.link, scope.counts)) {
    links_.count_cut_again(to.link);
    ++to.retries;
    retransmit_later(scope, pending.connection, pending.side);
    return std::nullopt;
  }
  to.retries = 0;
  to.unacknowledged = false;
  if (live(to)) {
    release_held(scope, pending.connection, pending.side);
    return std::nullopt;
  }
  // The machine knows nothing of this connection any more: it answers with a reset.
  drop_all(scope, to);
  schedule(scope, scope.now + links_.latency(from.link), PendingKind::kClose, pending.connection,
           other(pending.side));
  return std::nullopt;
}

// ---- ends of connections ------------------------------------------------------------------------

std::optional<Network::Arrival> Network::lose(NetworkScope scope, std::uint32_t index,
                                              unsigned side) {
  const End& end = connections_[index].ends[side];
  const Arrival arrival{end.node, end.incarnation, end.id};
  watch_idle(scope, index, other(side));
  unbind(scope, index, side, EndState::kVanished);
  return arrival;
}

void Network::tell_peer(NetworkScope scope, std::uint32_t index, unsigned closing_side) {
  End& peer = connections_[index].ends[other(closing_side)];
  if (!live(peer)) return;
  // Data that was lost once still arrives before the FIN; a stalled connection gives its data up.
  if (blocked(peer) || peer.retries > 0) drop_all(scope, peer);
  release_held(scope, index, other(closing_side));
  if (peer.takes_turns) return;  // the FIN follows its last turn
  const Instant arrival = line_up(scope, peer, scope.now + links_.latency(peer.link));
  schedule(scope, arrival, PendingKind::kClose, index, other(closing_side));
}

void Network::reset(NetworkScope scope, std::uint32_t index, Instant when) {
  ++scope.counts.connections_reset;
  for (unsigned side = 0; side < 2; ++side) {
    if (!live(connections_[index].ends[side])) continue;
    schedule(scope, when, PendingKind::kClose, index, side).hash = kLocal;
  }
}

void Network::disconnect(NetworkScope scope, std::uint32_t from, ConnectionId id) {
  const Name* name = find(from, id);
  if (name == nullptr) return;
  const std::uint32_t index = name->connection;
  const unsigned side = name->side;
  give_up_writes(scope, *name);
  tell_peer(scope, index, side);
  unbind(scope, index, side, EndState::kClosed);
}

std::optional<Network::Arrival> Network::on_close(NetworkScope scope, const Pending& pending) {
  if (stale(pending)) return std::nullopt;
  Connection& connection = connections_[pending.connection];
  End& end = connection.ends[pending.side];
  if (!live(end)) return std::nullopt;
  if (pending.hash != kLocal && blocked(end)) {
    links_.count_cut(end.link, scope.counts);
    End& peer = connection.ends[other(pending.side)];
    // A FIN is retransmitted for a while. A reset is not, but the next message causes another.
    const bool fin = peer.state == EndState::kClosed || pending.retries > 0;
    peer.state = EndState::kVanished;
    if (fin && pending.retries < kFinRetries) {
      const Instant when = scope.now + backoff(tcp().retransmit_timeout, pending.retries);
      schedule(scope, when, PendingKind::kClose, pending.connection, pending.side).retries =
          one_more(pending.retries);
    } else if (!fin) {
      peer.unacknowledged = true;
      retransmit_later(scope, pending.connection, other(pending.side));
    }
    watch_idle(scope, pending.connection, pending.side);
    return std::nullopt;
  }
  // The machine has lost its power since the first FIN.
  if (pending.retries > 0 && !powered_[connection.ends[other(pending.side)].node]) {
    return std::nullopt;
  }
  return lose(scope, pending.connection, pending.side);
}

// While all was well, the probes since `heard` were answered.
void Network::watch_idle(NetworkScope scope, std::uint32_t index, unsigned side) {
  End& end = connections_[index].ends[side];
  if (end.state != EndState::kOpen || std::exchange(end.keepalive, true)) return;
  const Duration idle = tcp().keepalive_time;
  end.heard = scope.now - Duration{(scope.now - end.heard).ns % idle.ns};
  schedule(scope, end.heard + idle, PendingKind::kKeepalive, index, side);
}

std::optional<Network::Arrival> Network::on_keepalive(NetworkScope scope, const Pending& pending) {
  if (stale(pending)) return std::nullopt;
  End& end = connections_[pending.connection].ends[pending.side];
  const End& peer = connections_[pending.connection].ends[other(pending.side)];
  if (!live(end)) return std::nullopt;
  const auto again = [&](Instant when, std::uint8_t probes) {
    schedule(scope, when, PendingKind::kKeepalive, pending.connection, pending.side).retries =
        probes;
    return std::nullopt;
  };
  // Only an idle connection is probed; one with unacknowledged data is left to retransmission.
  if (peer.retransmitting) return again(scope.now + tcp().keepalive_time, 0);
  const Instant idle_at = end.heard + tcp().keepalive_time;
  if (idle_at > scope.now) return again(idle_at, 0);
  if (pending.retries < tcp().keepalive_probes && (blocked(end) || blocked(peer))) {
    return again(scope.now + tcp().keepalive_interval, one_more(pending.retries));
  }
  if (pending.retries < tcp().keepalive_probes && live(peer)) {
    end.keepalive = false;
    end.heard = scope.now;
    return std::nullopt;
  }
  if (live(peer)) ++scope.counts.connections_reset;
  return lose(scope, pending.connection, pending.side);
}

void Network::process_ended(NetworkScope scope, std::uint32_t node) {
  while (!ends_[node].by_id.empty()) {
    const Name name = ends_[node].by_id.front();
    tell_peer(scope, name.connection, name.side);
    unbind(scope, name.connection, name.side, EndState::kClosed);
  }
  ends_[node].next_accepted = 1;
}

void Network::power_lost(NetworkScope scope, std::uint32_t node) {
  while (!ends_[node].by_id.empty()) {
    const Name name = ends_[node].by_id.front();
    (void)lose(scope, name.connection, name.side);
  }
  ends_[node].next_accepted = 1;
  powered_[node] = false;
}

std::uint64_t Network::reset_between(NetworkScope scope, std::uint32_t a, std::uint32_t b) {
  std::uint64_t count = 0;
  for (const Name& name : ends_[a].by_id) {
    const Connection& connection = connections_[name.connection];
    if (connection.ends[other(name.side)].node != b) continue;
    reset(scope, name.connection, scope.now);
    ++count;
  }
  return count;
}

Obstacle Network::obstacle(std::uint32_t a, std::uint32_t b, Instant now,
                           std::optional<ConnectionId> only) const {
  if (links_.cut_between(a, b)) return Obstacle::kPartition;
  Obstacle worst = Obstacle::kNone;
  for (const Name& name : ends_[a].by_id) {
    const Connection& connection = connections_[name.connection];
    if (connection.ends[1 - name.side].node != b || (only && only->value() != name.id)) continue;
    for (const End& end : connection.ends) {
      if (end.silenced || end.state == EndState::kVanished) return Obstacle::kDeadConnection;
      if (!end.held.empty() || (!end.unsent.empty() && !end.takes_turns))
        worst = std::max(worst, Obstacle::kRetransmission);
      if (end.last_arrival - now > kLongWay ||
          end.window.backlog(round_trip(connection), bytes_left(end)) > kLongWay ||
          (end.takes_turns && backlog(end.link, bytes_left(end)) > kLongWay))
        worst = std::max(worst, Obstacle::kDelay);
    }
  }
  return worst;
}

}  // namespace logarium::world
