#include "engine/server/producer_ids.hpp"

#include <memory>
#include <utility>

#include "engine/base/state_visitor.hpp"
#include "engine/protocol/error_code.hpp"
#include "engine/protocol/message_base.hpp"
#include "engine/protocol/messages/allocate_producer_ids.hpp"
#include "engine/protocol/messages/init_producer_id.hpp"
#include "engine/server/asks.hpp"

namespace logarium::server {

void ProducerIds::handle(rpc::Port& port, const rpc::Request& request) {
  auto response = std::make_shared<protocol::InitProducerIdResponse>();
  const std::optional<ProducerId> id = take(port);
  response->producer_id = id ? id->value() : -1;
  response->producer_epoch = id ? 0 : -1;
  if (!id) response->error_code = protocol::ErrorCode::kCoordinatorLoadInProgress;
  port.answer(request.id, std::move(response));
}

std::optional<ProducerId> ProducerIds::take(rpc::Port& port) {
  if (current_.empty()) current_ = std::exchange(spare_, {});
  if (current_.next >= current_.prefetch_at) prefetch(port);
  if (current_.empty()) return std::nullopt;
  return ProducerId(current_.next++);
}

void ProducerIds::prefetch(rpc::Port& port) {
  if (asking_until_ || !spare_.empty()) return;
  asking_until_ = port.step.now() + kRetryFor;
  ask_for_block(port);
}

void ProducerIds::ask_for_block(rpc::Port& port) {
  if (!controller_ || !epoch_) {
    port.step.arm(kRetryBackoff, handler_cookie(HandlerAsk::kProducerIds, 0));
    return;
  }
  auto request = std::make_shared<protocol::AllocateProducerIdsRequest>();
  request->broker_id = self_.value();
  request->broker_epoch = epoch_->value();
  port.send({*controller_, rpc::Lane::kForward, 0}, std::move(request),
            handler_cookie(HandlerAsk::kProducerIds, 0));
}

void ProducerIds::on_reply(rpc::Port& port, const rpc::Reply& reply) {
  if (reply.outcome == rpc::Outcome::kAnswered) {
    const auto& response = protocol::as<protocol::AllocateProducerIdsResponse>(reply.body);
    if (response.error_code == protocol::ErrorCode::kNone) {
      asking_until_.reset();
      const std::int64_t first = response.producer_id_start, size = response.producer_id_len;
      spare_ = {.next = first, .end = first + size, .prefetch_at = first + size * 9 / 10};
      return;
    }
  }
  port.step.arm(kRetryBackoff, handler_cookie(HandlerAsk::kProducerIds, 0));
}

void ProducerIds::on_timer(rpc::Port& port) {
  ENSURE(asking_until_.has_value());
  if (port.step.now() < *asking_until_) return ask_for_block(port);
  asking_until_.reset();
}

void ProducerIds::Block::describe(StateVisitor& v) const {
  visit(v, "next", next), visit(v, "end", end), visit(v, "prefetch at", prefetch_at);
}

void ProducerIds::describe(StateVisitor& v) const {
  visit(v, "controller", controller_);
  visit(v, "broker epoch", epoch_);
  visit(v, "current", current_);
  visit(v, "spare", spare_);
  visit(v, "asking until", asking_until_);
}

}  // namespace logarium::server
