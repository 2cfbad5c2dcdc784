#include "engine/rpc/inbound.hpp"

#include <algorithm>
#include <utility>

#include "engine/security/acl.hpp"

namespace logarium::rpc {
namespace {

constexpr ConnectionId kLoopback{};

}  // namespace

const Inbound::Connection* Inbound::find(ConnectionId connection) const {
  const std::size_t at = connection_hints_.find(connections_, connection.value(),
                                                [](const Connection& c) { return c.id.value(); });
  return at < connections_.size() ? &connections_[at] : nullptr;
}
Inbound::Connection* Inbound::find(ConnectionId connection) {
  return const_cast<Connection*>(std::as_const(*this).find(connection));
}

const Inbound::InProgress* Inbound::find(RequestId id) const {
  const auto at = std::lower_bound(in_progress_.begin(), in_progress_.end(), id,
                                   [](const InProgress& p, RequestId r) { return p.id < r; });
  return at != in_progress_.end() && at->id == id ? &*at : nullptr;
}

void Inbound::accepted(ConnectionId connection, std::uint16_t listener, std::string peer_host,
                       std::string principal) {
  ENSURE(connection != kLoopback);
  const auto at = std::lower_bound(connections_.begin(), connections_.end(), connection,
                                   [](const Connection& c, ConnectionId id) { return c.id < id; });
  ENSURE(at == connections_.end() || at->id != connection);
  Connection accepted;
  accepted.id = connection;
  accepted.listener = listener;
  if (principal.empty()) principal = security::kAnonymous;
  accepted.caller =
      std::make_shared<const Caller>(Caller{std::move(principal), std::move(peer_host)});
  connections_.insert(at, std::move(accepted));
}

void Inbound::set_principal(ConnectionId connection, std::string principal) {
  Connection* found = find(connection);
  if (found == nullptr) return;
  found->caller = std::make_shared<const Caller>(Caller{std::move(principal), found->caller->host});
}

void Inbound::disconnect(StepContext& ctx, ConnectionId connection) {
  if (find(connection) == nullptr) return;
  ctx.act(Disconnect{connection});
  drop_connection(connection);
}

void Inbound::drop_connection(ConnectionId connection) {
  const Connection* found = find(connection);
  if (found == nullptr) return;
  to_hold_ -= found->to_hold.size();
  if (found->in_progress) {
    const InProgress* request = find(*found->in_progress);
    ENSURE(request != nullptr);
    in_progress_.erase(in_progress_.begin() + (request - in_progress_.data()));
    for (std::size_t i = ready_.size(); i > 0; --i) {
      if (ready_[i - 1].connection == connection) ready_.erase(i - 1);
    }
  }
  connections_.erase(connections_.begin() + (found - connections_.data()));
}

void Inbound::disconnected(ConnectionId connection) { drop_connection(connection); }

void Inbound::received(StepContext& ctx, ConnectionId connection, const Frame& frame,
                       std::optional<std::int16_t> injected_error) {
  Connection* found = find(connection);
  if (found == nullptr) return;
  const bool request =
      frame.body != nullptr && frame.body->direction() == Message::Direction::kRequest;
  if (!request || found->waiting.size() >= kWaitingMax) {
    ctx.act(Disconnect{connection});
    drop_connection(connection);
    return;
  }
  if (found->in_progress || found->muted) {
    found->waiting.push_back({frame, injected_error});
  } else {
    begin(*found, {frame, injected_error});
  }
}

void Inbound::begin(Connection& connection, Waiting next) {
  ENSURE(!connection.in_progress);
  auto& [frame, injected_error] = next;
  const RequestId id(next_id_++);
  connection.in_progress = id;
  in_progress_.push_back({id, connection.id, frame.correlation_id, frame.api_version});
  ready_.push_back({id, std::move(frame.body), frame.api_version, std::move(frame.client_id),
                    connection.id, connection.listener, injected_error, connection.caller});
}

RequestId Inbound::local(const MessageRef& body, std::int16_t api_version) {
  const RequestId id(next_id_++);
  in_progress_.push_back({id, kLoopback, 0, api_version});
  local_.push_back({id, body, api_version, nullptr, kLoopback, 0, std::nullopt});
  return id;
}

std::optional<Inbound::InProgress> Inbound::finish(RequestId id) {
  const InProgress* found = find(id);
  if (found == nullptr) return std::nullopt;
  const InProgress request = *found;
  in_progress_.erase(in_progress_.begin() + (found - in_progress_.data()));
  if (request.connection == kLoopback) return request;
  Connection* connection = find(request.connection);
  ENSURE(connection != nullptr && connection->in_progress == id);
  connection->in_progress.reset();
  if (!connection->waiting.empty() && !connection->muted) {
    begin(*connection, connection->waiting.pop_front());
  }
  return request;
}

void Inbound::answer(StepContext& ctx, RequestId id, MessageRef response) {
  ENSURE(response != nullptr);
  ENSURE(response->direction() == Message::Direction::kResponse);
  if (to_hold_ > 0 && hold(id, response)) return;
  const auto request = finish(id);
  if (!request) return;
  if (request->connection == kLoopback) {
    loopback_.push_back({id, std::move(response)});
    return;
  }
  ctx.act(Send{request->connection,
               Frame{std::move(response), request->correlation_id, request->api_version, nullptr}});
}

void Inbound::finish_silently(RequestId id) {
  if (to_hold_ == 0 || !hold(id, nullptr)) finish(id);
}

void Inbound::hold_answer(const Request& request, Holder holder) {
  ENSURE(waiting(request.id));
  Connection* connection = find(request.connection);
  std::vector<HeldAnswer>& list = connection == nullptr ? local_to_hold_ : connection->to_hold;
  list.push_back({request, nullptr, holder});
  ++to_hold_;
}

bool Inbound::hold(RequestId id, const MessageRef& response) {
  const InProgress* request = find(id);
  if (request == nullptr) return false;
  Connection* connection = find(request->connection);
  std::vector<HeldAnswer>& list = connection == nullptr ? local_to_hold_ : connection->to_hold;
  const auto last = std::find_if(list.rbegin(), list.rend(),
                                 [id](const HeldAnswer& held) { return held.request.id == id; });
  if (last == list.rend()) return false;
  last->response = response;
  held_.push_back(std::move(*last));
  list.erase(std::next(last).base());
  --to_hold_;
  return true;
}

void Inbound::release(StepContext& ctx, const HeldAnswer& held, Then then) {
  if (!waiting(held.request.id)) return;
  Connection* connection = find(held.request.connection);
  if (connection != nullptr && then == Then::kMute) connection->muted = true;
  if (held.response == nullptr) {
    finish_silently(held.request.id);
  } else {
    answer(ctx, held.request.id, held.response);
  }
}

void Inbound::unmute(ConnectionId id) {
  Connection* connection = find(id);
  if (connection == nullptr || !std::exchange(connection->muted, false)) return;
  if (!connection->waiting.empty()) begin(*connection, connection->waiting.pop_front());
}

void Inbound::close(StepContext& ctx, RequestId id) {
  const auto request = finish(id);
  if (!request) return;
  if (request->connection == kLoopback) {
    to_hold_ -= std::erase_if(local_to_hold_,
                              [id](const HeldAnswer& held) { return held.request.id == id; });
    return;
  }
  ctx.act(Disconnect{request->connection});
  drop_connection(request->connection);
}

const Caller* Inbound::caller(ConnectionId connection) const {
  const Connection* found = find(connection);
  return found == nullptr ? nullptr : found->caller.get();
}

std::size_t Inbound::unanswered(ConnectionId connection) const {
  const Connection* found = find(connection);
  return found == nullptr ? 0 : found->waiting.size() + (found->in_progress ? 1 : 0);
}

bool Inbound::has_waiting(ConnectionId connection) const {
  const Connection* found = find(connection);
  return found != nullptr && !found->waiting.empty();
}

Queue Inbound::queue_of(std::int16_t api_key, std::string_view client_id) const {
  Queue worst = Queue::kEmpty;
  for (const Connection& connection : connections_) {
    for (const auto& [frame, injected_error] : connection.waiting) {
      if (frame.body->api_key() != api_key || !frame.client_id || *frame.client_id != client_id)
        continue;
      worst = std::max(worst, connection.muted ? Queue::kMuted : Queue::kBusy);
      break;
    }
  }
  return worst;
}

bool Inbound::waiting(RequestId id) const { return find(id) != nullptr; }

}  // namespace logarium::rpc
