#include "engine/rpc/outbound.hpp"

#include <algorithm>

#include "engine/base/state_visitor.hpp"

namespace logarium::rpc {
namespace {

constexpr std::uint64_t name_of(Peer peer) {
  const auto node = static_cast<std::uint32_t>(peer.node.value());
  return (std::uint64_t{node} << 16) | (static_cast<std::uint64_t>(peer.lane) << 8) | peer.number;
}

}  // namespace

Outbound::Outbound(OutboundOptions options)
    : options_(std::move(options)),
      client_id_(std::make_shared<const std::string>(options_.client_id)) {}

const Endpoint* Outbound::find_endpoint(Peer peer) const {
  const std::size_t at =
      known_hints_.find(known_, peer.node.value(), [](const Known& k) { return k.node.value(); });
  if (at == known_.size()) return nullptr;
  const auto& endpoint = known_[at].doors[static_cast<std::size_t>(door_of(peer.lane))];
  return endpoint ? &*endpoint : nullptr;
}

void Outbound::set_endpoint(StepContext& ctx, NodeId node, const Endpoint& endpoint, Door door) {
  auto at = std::lower_bound(known_.begin(), known_.end(), node,
                             [](const Known& k, NodeId n) { return k.node < n; });
  if (at == known_.end() || at->node != node) at = known_.insert(at, Known{node, {}});
  std::optional<Endpoint>& known = at->doors[static_cast<std::size_t>(door)];
  if (known == endpoint) return;
  const bool moved = known.has_value();
  known = endpoint;
  if (!moved) return;
  for (Link& link : links_) {
    if (link.peer.node != node || link.loopback || door_of(link.peer.lane) != door) continue;
    take_down(ctx, link, Failure::kClosedByUs);
    link.failures = 0;
    link.retry_at = Instant{0};
  }
}

bool Outbound::knows(Peer peer) const {
  return peer.node == options_.self || find_endpoint(peer) != nullptr;
}

const Outbound::Link* Outbound::find_link(Peer peer) const {
  const std::size_t at =
      name_hints_.find(by_name_, name_of(peer), [](const Named& n) { return n.name; });
  return at < by_name_.size() ? &links_[by_name_[at].link] : nullptr;
}

std::uint32_t Outbound::link_index(Peer peer) {
  if (const Link* known = find_link(peer)) return static_cast<std::uint32_t>(known - links_.data());
  const std::uint64_t name = name_of(peer);
  const auto at =
      std::lower_bound(by_name_.begin(), by_name_.end(), name,
                       [](const Named& n, std::uint64_t asked) { return n.name < asked; });
  const auto index = static_cast<std::uint32_t>(links_.size());
  by_name_.insert(at, {name, index});
  Link link;
  link.peer = peer;
  link.loopback = peer.node == options_.self;
  links_.push_back(std::move(link));
  return index;
}

Outbound::Link* Outbound::link_of(ConnectionId connection) {
  const std::size_t at = open_hints_.find(open_, connection.value(),
                                          [](const Open& o) { return o.connection.value(); });
  return at < open_.size() ? &links_[open_[at].link] : nullptr;
}

void Outbound::finish(const Link& link, const Pending& pending, Outcome outcome, MessageRef body) {
  replies_.push_back({pending.cookie, outcome, link.peer, std::move(body), pending.api_version,
                      pending.body == nullptr});
}

void Outbound::report(const Link& link, ConnectionChange::Kind kind) {
  if (options_.reports_changes) changes_.push_back({link.peer, kind});
}

void Outbound::send(StepContext& ctx, Inbound& loopback, Peer to, MessageRef request, Cookie cookie,
                    const SendOptions& options) {
  ENSURE(request != nullptr);
  Link& link = links_[link_index(to)];
  Pending pending;
  pending.api_key = request->api_key();
  pending.body = std::move(request);
  pending.client_id = options.client_id;
  pending.cookie = cookie;
  pending.timeout = options.timeout;
  pending.deadline = ctx.now() + options.timeout;
  pending.response = options.response;
  if (options.version) pending.version_max = *options.version;
  const bool known = link.loopback || link.state != State::kIdle || find_endpoint(to) != nullptr;
  if (!known || link.queued.size() + link.sent.size() >= kQueuedMax) {
    finish(link, pending, Outcome::kDisconnected);
    return;
  }
  const Instant deadline = pending.deadline;
  link.request_timeout = std::min(options.timeout, options_.handshake_timeout_max);
  if (link.loopback) {
    send_local(loopback, link, std::move(pending));
  } else if (link.state == State::kReady && may_send(ctx, link)) {
    send_now(ctx, link, std::move(pending));
  } else {
    link.queued.push_back(std::move(pending));
    if (link.state == State::kIdle) {
      if (link.retry_at <= ctx.now()) {
        connect(ctx, link);
      } else {
        watch(ctx, link, link.retry_at);
      }
    }
  }
  if (!link.queued.empty() || !link.sent.empty()) watch(ctx, link, deadline);
}

void Outbound::send_local(Inbound& loopback, Link& link, Pending&& pending) {
  const auto version = newest_version(pending.api_key);
  if (!version) {
    finish(link, pending, Outcome::kUnsupportedVersion);
    return;
  }
  pending.api_version = std::min(*version, pending.version_max);
  const MessageRef body = std::exchange(pending.body, nullptr);
  pending.number = loopback.local(body, pending.api_version).value();
  if (pending.response == SendOptions::Response::kNone) {
    finish(link, pending, Outcome::kAnswered);
  } else {
    link.sent.push_back(std::move(pending));
  }
}

void Outbound::connect(StepContext& ctx, Link& link) {
  ENSURE(link.state == State::kIdle);
  const Endpoint* endpoint = find_endpoint(link.peer);
  ENSURE(endpoint != nullptr);
  link.state = State::kConnecting;
  link.connection = ctx.new_connection();
  const auto index = static_cast<std::uint32_t>(&link - links_.data());
  open_.push_back({link.connection, index});
  ctx.act(Connect{link.connection, *endpoint});
  link.setup_deadline =
      ctx.now() + options_.connection_setup_timeout.pause(ctx.random(), link.failed_connects + 1);
  watch(ctx, link, link.setup_deadline);
}

bool Outbound::is_in_setup(const Link& link) const {
  if (link.state != State::kHandshake) return link.state == State::kConnecting;
  const auto door = static_cast<std::size_t>(door_of(link.peer.lane));
  return !options_.first_handshake_timeout && (options_.models_tls || options_.logins[door]);
}

void Outbound::send_handshake(StepContext& ctx, Link& link, std::int16_t version) {
  link.state = State::kHandshake;
  ctx.act(Send{link.connection,
               Frame{api_versions_request(), link.next_correlation++, version, client_id_}});
  if (is_in_setup(link)) return;
  link.setup_deadline = ctx.now() + link.request_timeout;
  if (const auto first = options_.first_handshake_timeout) {
    // All peers count, since all may be equally slow. Dead ones say nothing about that.
    std::int64_t times = 1;
    for (const Link& one : links_) times += std::max(one.failures - one.failed_connects, 0);
    link.setup_deadline = std::min(link.setup_deadline, ctx.now() + *first * times);
  }
  watch(ctx, link, link.setup_deadline);
}

void Outbound::handshake_answered(StepContext& ctx, Link& link, const Message& response) {
  Handshake handshake = read_handshake(response);
  if (handshake.retry) {
    send_handshake(ctx, link, *handshake.retry);
    return;
  }
  if (!handshake.versions) {
    take_down(ctx, link, Failure::kGivenUp);
    return;
  }
  link.versions = intern(std::move(handshake.versions));
  if (options_.logins[static_cast<std::size_t>(door_of(link.peer.lane))]) {
    begin_sasl(ctx, link);
  } else {
    become_ready(ctx, link);
  }
}

void Outbound::become_ready(StepContext& ctx, Link& link) {
  link.state = State::kReady;
  link.failures = 0;
  link.setup_deadline = kNever;
  report(link, ConnectionChange::Kind::kUp);
  if (!options_.reports_changes) flush(ctx, link);
}

VersionsRef Outbound::intern(VersionsRef versions) {
  for (const VersionsRef& known : versions_) {
    if (*known == *versions) return known;
  }
  versions_.push_back(versions);
  return versions;
}

bool Outbound::may_send(StepContext& ctx, Link& link) {
  if (link.reauthenticate_at > ctx.now()) return true;
  if (!link.sasl) begin_sasl(ctx, link);
  return false;
}

void Outbound::flush(StepContext& ctx, Link& link) {
  while (!link.queued.empty() && may_send(ctx, link)) send_now(ctx, link, link.queued.pop_front());
}

void Outbound::send_now(StepContext& ctx, Link& link, Pending&& pending) {
  ENSURE(link.state == State::kReady);
  const auto version = link.versions->pick(pending.api_key);
  if (!version) {
    finish(link, pending, Outcome::kUnsupportedVersion);
    return;
  }
  pending.api_version = std::min(*version, pending.version_max);
  const std::int32_t correlation = link.next_correlation;
  link.next_correlation = correlation == 0x7fffffff ? 0 : correlation + 1;
  pending.number = static_cast<std::uint64_t>(correlation);
  pending.deadline = std::max(ctx.now(), link.muted_until) + pending.timeout;
  ctx.act(Send{link.connection,
               Frame{std::exchange(pending.body, nullptr), correlation, pending.api_version,
                     pending.client_id ? pending.client_id : client_id_}});
  if (pending.response == SendOptions::Response::kNone) {
    finish(link, pending, Outcome::kAnswered);
  } else {
    link.sent.push_back(std::move(pending));
  }
}

std::size_t Outbound::in_flight(Peer to) const {
  const Link* link = find_link(to);
  return link == nullptr ? 0 : link->queued.size() + link->sent.size();
}

Instant Outbound::ready_at(Peer to, Instant now) const {
  if (!knows(to)) return kNever;
  const Link* link = find_link(to);
  if (link == nullptr || link->state != State::kIdle) return now;
  return std::max(now, link->retry_at);
}

bool Outbound::ready(Peer to, Instant now) const { return ready_at(to, now) == now; }

Outbound::Status Outbound::status(Peer to) const {
  if (to.node == options_.self) return Status::kUp;
  const Link* link = find_link(to);
  if (link == nullptr || link->state == State::kIdle) return Status::kDown;
  return link->state == State::kReady ? Status::kUp : Status::kConnecting;
}

std::optional<ConnectionId> Outbound::connection(Peer to) const {
  const Link* link = find_link(to);
  return link != nullptr && link->state == State::kReady ? std::optional(link->connection)
                                                         : std::nullopt;
}

bool Outbound::has_failed_to_connect(Peer to) const {
  const Link* link = find_link(to);
  return link != nullptr && link->failed_connects > 0;
}

Instant Outbound::backoff_end(Peer to) const {
  const Link* link = find_link(to);
  return link == nullptr ? Instant{0} : link->retry_at;
}

void Outbound::open(StepContext& ctx, Peer to, Duration timeout) {
  if (status(to) != Status::kDown || !ready(to, ctx.now())) return;
  Link& link = links_[link_index(to)];
  link.request_timeout = timeout;
  connect(ctx, link);
}

void Outbound::send_queued(StepContext& ctx, Peer to) {
  if (status(to) == Status::kUp) flush(ctx, links_[link_index(to)]);
}

std::optional<std::int16_t> Outbound::version(Peer to, std::int16_t api_key) const {
  if (to.node == options_.self) return newest_version(api_key);
  const Link* link = find_link(to);
  if (link == nullptr || link->state != State::kReady) return std::nullopt;
  return link->versions->pick(api_key);
}

std::int16_t Outbound::transaction_version(Peer to) const {
  const Link* link = find_link(to);
  if (link == nullptr || link->state != State::kReady) return 0;
  return link->versions->transaction_version();
}

void Outbound::close(StepContext& ctx, Peer peer) {
  if (find_link(peer) == nullptr) return;
  Link& link = links_[link_index(peer)];
  take_down(ctx, link, Failure::kClosedByUs);
  link.failed_connects = 0;
}

void Outbound::disconnect(StepContext& ctx, Peer peer) {
  if (find_link(peer) != nullptr) take_down(ctx, links_[link_index(peer)], Failure::kDropped);
}

void Outbound::forget_connection(Link& link) {
  const auto at = std::lower_bound(open_.begin(), open_.end(), link.connection,
                                   [](const Open& o, ConnectionId c) { return o.connection < c; });
  ENSURE(at != open_.end() && at->connection == link.connection);
  open_.erase(at);
  link.connection = ConnectionId{};
}

void Outbound::take_down(StepContext& ctx, Link& link, Failure failure) {
  if (link.state != State::kIdle) {
    const bool failed_to_connect =
        failure == Failure::kSetupTimeout ||
        (link.state == State::kConnecting && failure != Failure::kClosedByUs);
    link.failed_connects = failed_to_connect ? link.failed_connects + 1 : 0;
    if (failure != Failure::kBrokenByPeer) ctx.act(Disconnect{link.connection});
    forget_connection(link);
    link.state = State::kIdle;
    link.versions = nullptr;
    link.sasl = nullptr;
    link.reauthenticate_at = kNever;
    link.muted_until = Instant{0};
    link.setup_deadline = kNever;
    if (failure != Failure::kClosedByUs) {
      link.retry_at = ctx.now() + options_.reconnect_backoff.pause(ctx.random(), ++link.failures);
    }
    const bool wanted = failure == Failure::kClosedByUs || failure == Failure::kDropped;
    report(link, wanted ? ConnectionChange::Kind::kClosed : ConnectionChange::Kind::kLost);
  }
  ctx.timers().cancel(link.timer);
  while (!link.sent.empty()) finish(link, link.sent.pop_front(), Outcome::kDisconnected);
  while (!link.queued.empty()) finish(link, link.queued.pop_front(), Outcome::kDisconnected);
}

bool Outbound::connected(StepContext& ctx, ConnectionId connection) {
  Link* link = link_of(connection);
  if (link == nullptr) return false;
  if (link->state == State::kConnecting) send_handshake(ctx, *link, api_versions_version());
  return true;
}

bool Outbound::connect_failed(StepContext& ctx, ConnectionId connection) {
  return disconnected(ctx, connection);
}

bool Outbound::disconnected(StepContext& ctx, ConnectionId connection) {
  Link* link = link_of(connection);
  if (link == nullptr) return false;
  take_down(ctx, *link, Failure::kBrokenByPeer);
  return true;
}

bool Outbound::received(StepContext& ctx, ConnectionId connection, const Frame& frame) {
  Link* link = link_of(connection);
  if (link == nullptr) return false;
  if (frame.body == nullptr || frame.body->direction() != Message::Direction::kResponse) {
    take_down(ctx, *link, Failure::kGivenUp);
    return true;
  }
  if (link->sasl && sasl_answered(ctx, *link, frame)) return true;
  if (link->state == State::kHandshake && !link->sasl) {
    handshake_answered(ctx, *link, *frame.body);
    return true;
  }
  // The answer is to the oldest request. One to a later request means that an answer was lost below
  // TCP (the opt-in datagram network): as in Kafka the connection is of no use any more, lest an
  // idempotent producer go on past a gap. An answer that comes twice is passed over.
  for (std::size_t i = 0; i < link->sent.size(); ++i) {
    if (link->sent[i].number != static_cast<std::uint64_t>(frame.correlation_id)) continue;
    if (i > 0 || link->sent[i].api_key != frame.body->api_key()) {
      take_down(ctx, *link, Failure::kGivenUp);
      return true;
    }
    const Pending pending = link->sent.erase(i);
    // The throttle time of a request that was passed on is its client's, not this connection's.
    const std::int32_t time_ms = pending.client_id ? 0 : frame.body->throttle_ms();
    if (time_ms > 0) throttled(*link, ctx.now(), milliseconds(time_ms));
    finish(*link, pending, Outcome::kAnswered, frame.body);
    return true;
  }
  return true;
}

void Outbound::throttled(Link& link, Instant now, Duration time) {
  link.muted_until = now + time;
  for (std::size_t i = 0; i < link.sent.size(); ++i) {
    link.sent[i].deadline = std::max(link.sent[i].deadline, now + time + link.sent[i].timeout);
  }
}

void Outbound::loopback_answered(const Inbound::LoopbackAnswer& answer) {
  for (Link& link : links_) {
    if (!link.loopback) continue;
    for (std::size_t i = 0; i < link.sent.size(); ++i) {
      if (link.sent[i].number != answer.id.value()) continue;
      const Pending pending = link.sent.erase(i);
      finish(link, pending, Outcome::kAnswered, answer.response);
      return;
    }
  }
}

Instant Outbound::earliest_deadline(const Link& link) const {
  Instant earliest = link.setup_deadline;
  if (link.state == State::kIdle && !link.queued.empty()) {
    earliest = std::min(earliest, link.retry_at);
  }
  for (const Pending& pending : link.sent) earliest = std::min(earliest, pending.deadline);
  for (const Pending& pending : link.queued) earliest = std::min(earliest, pending.deadline);
  return earliest;
}

// The timer is moved to an earlier instant only; an answer leaves it where it is, and when it
// fires with nothing overdue it is set anew. So a busy connection costs one wake per timeout.
void Outbound::watch(StepContext& ctx, Link& link, Instant when) {
  if (when == kNever || ctx.timers().deadline(link.timer) <= when) return;
  Cookie cookie{Machine::kRpc, options_.number, static_cast<std::uint32_t>(&link - links_.data()),
                0};
  ctx.timers().rearm(link.timer, when, cookie);
}

bool Outbound::expire(Link& link, Instant now) {
  bool sent_timed_out = false;
  for (std::size_t i = 0; i < link.sent.size();) {
    if (link.sent[i].deadline > now) {
      ++i;
      continue;
    }
    finish(link, link.sent.erase(i), Outcome::kTimedOut);
    sent_timed_out = true;
  }
  for (std::size_t i = 0; i < link.queued.size();) {
    if (link.queued[i].deadline > now) {
      ++i;
      continue;
    }
    finish(link, link.queued.erase(i), Outcome::kTimedOut);
  }
  return sent_timed_out;
}

void Outbound::on_timer(StepContext& ctx, Cookie cookie) {
  ENSURE(cookie.machine == Machine::kRpc && cookie.slot < links_.size());
  Link& link = links_[cookie.slot];
  link.timer = TimerHandle{};
  const bool setup_over = link.setup_deadline <= ctx.now();
  // As in Kafka an overdue answer closes the connection: later answers would be out of step.
  const bool broken = expire(link, ctx.now()) && !link.loopback;
  if (setup_over || broken) {
    const bool connecting = is_in_setup(link);
    timeouts_ = {timeouts_.last, ctx.now(), link.peer.node, connecting,
                 connecting ? options_.connection_setup_timeout.most : link.request_timeout};
    take_down(ctx, link, connecting ? Failure::kSetupTimeout : Failure::kGivenUp);
    return;
  }
  if (link.state == State::kIdle && !link.queued.empty() && link.retry_at <= ctx.now()) {
    connect(ctx, link);
  }
  watch(ctx, link, earliest_deadline(link));
}

}  // namespace logarium::rpc
