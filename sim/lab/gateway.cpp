#include "sim/lab/gateway.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "engine/base/note_host.hpp"
#include "engine/live/node_host.hpp"
#include "engine/protocol/framing.hpp"
#include "sim/checkers/foreign_server.hpp"
#include "sim/lab/relay.hpp"

namespace logarium::lab {
namespace {

using SteadyClock = std::chrono::steady_clock;

constexpr std::size_t kOldPortsMax = 200;

const BrokerConfig& config_of_brokers(const run::Run& run) {
  return *checkers::broker_config_at(run.world(), run.driver().roster().brokers.front());
}

std::optional<std::chrono::milliseconds> idle_limit_of(const BrokerConfig& config) {
  if (config.connections_max_idle_ms < 0) return std::nullopt;
  return std::chrono::milliseconds(config.connections_max_idle_ms);
}

// Of what may arrive at a relay; empty for other inputs.
std::optional<ConnectionId> connection_in(const Input& input) {
  const auto of = [](const auto& one) -> std::optional<ConnectionId> {
    if constexpr (requires { one.connection; }) return one.connection;
    return std::nullopt;
  };
  return std::visit(of, input);
}

}  // namespace

Result<Gateway::Door> bind_door(NodeId broker, const Endpoint& at,
                                const std::string& advertised_host) {
  Result<live::Port> port = live::Port::bind(at);
  if (!port) return port.error();
  const Endpoint advertised{advertised_host, port.value().endpoint().port};
  return Gateway::Door{broker, std::move(port).value(), advertised};
}

std::string bootstrap_of(const std::vector<Gateway::Door>& doors) {
  std::string out;
  for (const Gateway::Door& door : doors) {
    out += (out.empty() ? "" : ",") + live::to_string(door.advertised);
  }
  return out;
}

Gateway::Gateway(Parts parts, std::vector<Door> doors)
    : parts_(std::move(parts)),
      doors_(std::move(doors)),
      request_bytes_max_(
          static_cast<std::size_t>(config_of_brokers(parts_.run).socket_request_max_bytes)),
      sweep_timer_(parts_.loop),
      idle_timer_(parts_.loop),
      idle_(idle_limit_of(config_of_brokers(parts_.run))) {}

NodeIndex Gateway::broker_of(const Line& line) const {
  return parts_.run.driver().roster().by_id.at(doors_[line.door].broker);
}

// ---- from the sockets ---------------------------------------------------------------------------

void Gateway::accept(std::size_t door, live::OwnedFd socket) {
  const ConnectionId id(next_line_++);
  Line& line = lines_[id];
  line.door = door;
  line.socket = std::make_unique<live::Connection>(parts_.loop, std::move(socket), id,
                                                   request_bytes_max_, *this, tls_of(line));
  if (parts_.security == nullptr) {
    line.socket->start();
  } else {
    start_secured(id, line);
  }
  idle_.touch(id, SteadyClock::now());
  if (!idle_armed_) close_idle();
}

void Gateway::on_frame(live::Connection& connection, const Bytes& frame) {
  ++lines_.at(connection.id()).uninjected;
  inbound_.push_back({connection.id(), frame});
  last_heard_ = SteadyClock::now();
  idle_.touch(connection.id(), last_heard_);
}

// The same limits as those of `serve`.
bool Gateway::wants_frames(const live::Connection& connection) {
  const Line& line = lines_.at(connection.id());
  const bool wants = line.uninjected + line.asked.size() < live::NodeHost::kWaitingMax &&
                     connection.unsent_bytes() <= live::NodeHost::kUnsentPause;
  if (!wants) held_.insert(connection.id());
  return wants;
}

void Gateway::on_read(live::Connection&) { parts_.wake(); }

void Gateway::on_broken(live::Connection& connection, const std::string& reason) {
  Line& line = lines_.at(connection.id());
  if (line.timer) line.timer->cancel();
  if (line.certificate_expired && line.client == nullptr && line.uninjected == 0) {
    parts_.run.world().count_effect(world::FaultKind::kExpiredCertificate, broker_of(line));
  } else if (connection.refused()) {
    if (line.client == nullptr && line.uninjected == 0) ++unreadable_;
    parts_.log.limited(live::Level::kWarning, "-",
                       fmt::format("closing the connection of {}: {}", connection.peer(), reason));
  }
  inbound_.push_back({connection.id(), std::nullopt, !reason.empty()});
  // A write may find it broken, and then no turn of reading ends.
  sweep_timer_.arm(SteadyClock::now(), [this] { closed_.clear(), parts_.wake(); });
}

void Gateway::close_idle() {
  idle_armed_ = false;
  while (const auto id = idle_.due(SteadyClock::now())) {
    idle_.remove(*id);
    on_broken(*lines_.at(*id).socket, "");
  }
  const auto next = idle_.next_due();
  if (!next) return;
  idle_armed_ = true;
  idle_timer_.arm(*next, [this] { close_idle(); });
}

// ---- into the world -----------------------------------------------------------------------------

bool Gateway::inject() {
  const std::vector<Inbound> all = std::exchange(inbound_, {});
  for (const Inbound& one : all) {
    const auto found = lines_.find(one.line);
    if (found == lines_.end() || found->second.socket == nullptr) continue;
    Line& line = found->second;
    if (one.frame) {
      --line.uninjected;
      take_request(one.line, line, *one.frame);
      continue;
    }
    // A socket that is closed with unread bytes resets its connection.
    if (one.reset) parts_.ledger.unanswered(line.answered_last);
    close(one.line, !one.reset && line.asked.empty() ? End::kOrderly : End::kByClient);
  }
  return !all.empty();
}

void Gateway::take_request(ConnectionId id, Line& line, const Bytes& bytes) {
  const Result<Frame> decoded = line.raw_sasl.decode(bytes);
  if (!decoded) {
    parts_.log.limited(live::Level::kWarning, parts_.run.world().name(broker_of(line)),
                       fmt::format("closing the connection of {}: {}", line.socket->peer(),
                                   decoded.error().message));
    if (line.client == nullptr) ++unreadable_;
    return close(id);
  }
  const Frame& request = decoded.value();
  if (line.client == nullptr) {
    line.client = &parts_.clients.get(request.client_id ? *request.client_id : "");
    ++line.client->connections;
    line.principal = std::make_shared<const std::string>(line.socket->principal());
    line.entered = parts_.ledger.open_line(broker_of(line));
    parts_.feed.opened(line.entered, *line.client, broker_of(line));
    dial(id, line);
  }
  parts_.clients.hear(*line.client, broker_of(line), request);
  const Ledger::Entry entry = parts_.ledger.requested(line.entered, *line.client, *request.body);
  parts_.feed.requested(line.entered, entry, *request.body);
  if (world::has_response(*request.body)) line.asked.push_back({request, entry});
  if (line.connected) {
    relay(line, Send{line.relayed, request});
  } else {
    line.unsent.push_back(request);
  }
}

void Gateway::dial(ConnectionId id, Line& line) {
  line.relayed = ConnectionId(std::exchange(next_relayed_, next_relayed_ + 2));
  by_relayed_.emplace(line.relayed, id);
  relay(line, Connect{line.relayed, doors_[line.door].advertised, line.principal});
}

void Gateway::relay(const Line& line, Action action) {
  parts_.run.world().command(line.client->node, CommandId(0), relayed(std::move(action)));
}

// A line that has ended before it was connected stays until what it brought has been sent.
void Gateway::close(ConnectionId id, End end) {
  Line& line = lines_.at(id);
  if (line.socket != nullptr) {
    line.socket->abandon();
    line.timer.reset();
    closed_.push_back(std::move(line.socket));
    sweep_timer_.arm(SteadyClock::now(), [this] { closed_.clear(), parts_.wake(); });
    idle_.remove(id);
    held_.erase(id);
    for (const Asked& asked : std::exchange(line.asked, {})) parts_.ledger.unanswered(asked.entry);
    if (line.client != nullptr) {
      --line.client->connections;
      parts_.ledger.close_line(line.entered, end == End::kOrderly, end == End::kByUs);
      parts_.feed.closed(line.entered, end != End::kByUs);
    }
  }
  const auto expects_nothing = [](const Frame& one) { return !world::has_response(*one.body); };
  if (std::any_of(line.unsent.begin(), line.unsent.end(), expects_nothing)) return;
  if (line.client != nullptr) relay(line, Disconnect{line.relayed});
  by_relayed_.erase(line.relayed);
  lines_.erase(id);
}

// ---- out of the world ---------------------------------------------------------------------------

void Gateway::on_event(const world::EventView& event) {
  if (event.input == nullptr) {
    for (const Note& note : event.effects->notes) {
      fault_ended_ = fault_ended_ || note.is<note::FaultEnded>() || note.is<note::ProcessStarted>();
    }
    return;
  }
  const world::World& world = parts_.run.world();
  const bool at_relay = world.kind(event.node) == world::NodeKind::kClient &&
                        world.application(event.node) == nullptr;
  if (at_relay && connection_in(*event.input)) arrived_.push_back(*event.input);
}

void Gateway::deliver() {
  for (const Input& input : arrived_) {
    const auto known = by_relayed_.find(*connection_in(input));
    if (known == by_relayed_.end()) continue;
    const ConnectionId id = known->second;
    Line& line = lines_.at(id);
    if (const auto* received = std::get_if<Received>(&input)) {
      take_response(id, line, received->frame);
      continue;
    }
    line.connected = std::holds_alternative<Connected>(input);
    for (Frame& request : std::exchange(line.unsent, {})) {
      if (line.connected) relay(line, Send{line.relayed, std::move(request)});
    }
    if (!line.connected || line.socket == nullptr) close(id);
  }
  arrived_.clear();
  if (!std::exchange(fault_ended_, false)) return;
  // The real connect has long succeeded, so the client does not wait for the next simulated SYN.
  for (auto& [id, line] : lines_) {
    if (line.client == nullptr || line.connected) continue;
    relay(line, Disconnect{line.relayed});
    by_relayed_.erase(line.relayed);
    dial(id, line);
  }
}

void Gateway::take_response(ConnectionId id, Line& line, const Frame& response) {
  // A filter has taken the response before this one, and the connection's end is on its way.
  if (line.asked.empty() || line.asked.front().request.correlation_id != response.correlation_id) {
    return close(id);
  }
  const Asked asked = std::move(line.asked.front());
  line.asked.pop_front();
  line.answered_last = asked.entry;
  parts_.ledger.answered(*line.client, asked.entry, *response.body);
  parts_.feed.answered(line.entered, *asked.request.body, *response.body);
  owners_.answered(*line.client, *asked.request.body, *response.body);
  protocol::Gathered gathered;
  protocol::RawSasl::gather(response, gathered);
  line.raw_sasl.sent(response);
  if (ends_authentication(*response.body)) line.authenticated = line.client->authenticated = true;
  line.socket->send(std::move(gathered));
  // At once: the simulated connection may end in the next event.
  line.socket->flush();
  idle_.touch(id, SteadyClock::now());
}

std::optional<Endpoint> Gateway::add_next_door(NodeId broker, const std::string& host) {
  Result<Door> door = bind_door(broker, {host, 0}, doors_.front().advertised.host);
  if (!door) {
    parts_.log.line(live::Level::kWarning, "-", "no new address: " + door.error().message);
    return std::nullopt;
  }
  return next_doors_.insert_or_assign(broker, std::move(door).value()).first->second.advertised;
}

// The old port stays bound: clients may still connect to it, and must not reach another program.
void Gateway::change_door(std::size_t door) {
  std::vector<ConnectionId> old;
  for (const auto& [id, line] : lines_) {
    if (line.door == door) old.push_back(id);
  }
  for (const ConnectionId id : old) {
    lines_.at(id).unsent.clear();
    close(id);
  }
  live::Port& port = old_ports_.emplace_back(std::move(doors_[door].port));
  port.set_presence(live::Port::Presence::kResponds);
  if (port.is_open()) port.close();
  if (old_ports_.size() > kOldPortsMax) old_ports_.pop_front();
  doors_[door] = std::move(next_doors_.extract(doors_[door].broker).mapped());
}

Result<> Gateway::tend() {
  for (const ConnectionId id : std::exchange(held_, {})) {
    live::Connection& socket = *lines_.at(id).socket;
    if (wants_frames(socket)) socket.resume();
  }
  const world::World& world = parts_.run.world();
  for (std::size_t i = 0; i < doors_.size(); ++i) {
    const NodeIndex broker = parts_.run.driver().roster().by_id.at(doors_[i].broker);
    if (next_doors_.contains(doors_[i].broker) && !world.moves(broker)) change_door(i);
    live::Port& port = doors_[i].port;
    // A machine without power refuses nothing, and only a port that listens can be silent.
    const Node* node = world.node(broker);
    const bool off = world.state(broker) == world::ProcessState::kOff;
    port.set_presence(off ? live::Port::Presence::kSilent : live::Port::Presence::kResponds);
    const bool takes = off || (node != nullptr && node->listens(0));
    if (takes == port.is_open()) continue;
    if (!takes) {
      port.close();
      continue;
    }
    const auto complain = [this](const std::string& why) {
      parts_.log.line(live::Level::kWarning, "-", "cannot accept a connection: " + why);
    };
    const auto take = [this, i](live::OwnedFd socket) { accept(i, std::move(socket)); };
    if (Result<> opened = port.open(parts_.loop, take, complain); !opened) return opened;
  }
  return Ok{};
}

}  // namespace logarium::lab
