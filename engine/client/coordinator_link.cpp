#include "engine/client/coordinator_link.hpp"

#include <algorithm>
#include <utility>

#include "engine/base/state_visitor.hpp"
#include "engine/config/rules.hpp"
#include "engine/protocol/messages/find_coordinator.hpp"

namespace logarium::client {
namespace {

using protocol::ErrorCode;
using protocol::FindCoordinatorRequest;
using protocol::FindCoordinatorResponse;

constexpr Duration kRepeatMin = milliseconds(50);  // bounds the requests without a retry backoff
constexpr std::int8_t kGroupKey = 0;
constexpr std::int8_t kTransactionKey = 1;
// From this version on the request names several keys, and the answer has one entry for each.
constexpr std::int16_t kFirstWithKeys = 4;

// The answer of any version as an entry of the newest.
FindCoordinatorResponse::Coordinator answer_of(const rpc::Reply& reply) {
  const auto& response = protocol::as<FindCoordinatorResponse>(reply.body);
  if (reply.api_version >= kFirstWithKeys) {
    if (!response.coordinators.empty()) return response.coordinators.front();
    FindCoordinatorResponse::Coordinator none;
    none.error_code = ErrorCode::kCoordinatorNotAvailable;
    return none;
  }
  FindCoordinatorResponse::Coordinator found;
  found.node_id = response.node_id;
  found.host = response.host;
  found.port = response.port;
  found.error_code = response.error_code;
  return found;
}

}  // namespace

CoordinatorLink::CoordinatorLink(std::string group, const ClientConfig& config, std::uint8_t what,
                                 const Rules& rules, Use use)
    : group_(std::move(group)),
      rules_(rules),
      request_timeout_(milliseconds(config.request_timeout_ms)),
      backoff_{milliseconds(config.retry_backoff_ms), milliseconds(config.retry_backoff_max_ms)},
      what_(what),
      use_(use) {}

void CoordinatorLink::find(Context& c) {
  if (next_deadline() > c.now()) return;
  const auto broker = c.metadata.any_broker(c.port);
  if (!broker) {
    try_later(c);
    return;
  }
  auto request = std::make_shared<FindCoordinatorRequest>();
  request->key = group_;
  request->key_type = use_ == Use::kTransaction ? kTransactionKey : kGroupKey;
  request->coordinator_keys.push_back(group_);
  asking_ = true;
  asked_ = broker->node;
  asked_at_ = c.now();
  const Machine owner = of_consumer() ? Machine::kConsumer : Machine::kProducer;
  c.port.send(*broker, std::move(request), Cookie{owner, what_, 0, 0},
              {.timeout = request_timeout_});
}

void CoordinatorLink::try_later(Context& c) {
  retry_at_ = c.now() + backoff_.pause(c.step().random(), ++failures_);
}

void CoordinatorLink::lose(Context& c, ErrorCode told) {
  if (!node_) return;
  if (told == ErrorCode::kNotCoordinator && !rules_.on(Rule::kRediscoverCoordinator)) return;
  if (use_ == Use::kClassicGroup) c.port.outbound.disconnect(c.step(), {*node_, rpc::Lane::kGroup});
  node_.reset();
  try_later(c);
}

void CoordinatorLink::send(Context& c, MessageRef request, Cookie cookie, Duration timeout,
                           std::optional<std::int16_t> version) const {
  ENSURE(node_.has_value());
  c.port.send(peer(), std::move(request), cookie, {.timeout = timeout, .version = version});
}

void CoordinatorLink::send_past(Context& c, MessageRef request, Cookie cookie,
                                Duration timeout) const {
  ENSURE(node_.has_value());
  rpc::Peer to{*node_, rpc::Lane::kGroup};
  if (c.port.outbound.in_flight(to) > 0) to.number = 1;
  c.port.send(to, std::move(request), cookie, {.timeout = timeout});
}

void CoordinatorLink::on_reply(Context& c, const rpc::Reply& reply) {
  asking_ = false;
  if (node_) return;
  if (reply.outcome != rpc::Outcome::kAnswered) {
    try_later(c);
    return;
  }
  const FindCoordinatorResponse::Coordinator found = answer_of(reply);
  const bool usable = found.node_id >= 0 && found.port >= 0 && found.port <= 0xffff;
  if (found.error_code != ErrorCode::kNone || !usable) {
    if (!protocol::is_retriable(found.error_code)) error_ = found.error_code;
    try_later(c);
    return;
  }
  node_ = NodeId(found.node_id);
  failures_ = 0;
  c.port.outbound.set_endpoint(
      c.step(), *node_, {found.host, static_cast<std::uint16_t>(found.port)}, rpc::Door::kBroker);
}

bool CoordinatorLink::backs_off(Context& c) const {
  return c.port.outbound.status(peer()) == rpc::Outbound::Status::kDown &&
         !c.port.outbound.ready(peer(), c.now());
}

Instant CoordinatorLink::next_deadline() const {
  if (node_ || (asking_ && !repeats_)) return kNever;
  return asking_ ? std::max(retry_at_, asked_at_ + std::max(backoff_.first * 2, kRepeatMin))
                 : retry_at_;
}

ErrorCode CoordinatorLink::take_error() { return std::exchange(error_, ErrorCode::kNone); }

void CoordinatorLink::describe(StateVisitor& v) const {
  visit(v, "node", node_);
  visit(v, "asking", asking_);
  visit(v, "repeats", repeats_);
  visit(v, "asked at", asked_at_);
  visit(v, "failures", failures_);
  visit(v, "retry at", retry_at_);
  visit(v, "error", error_);
}

}  // namespace logarium::client
