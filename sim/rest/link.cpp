#include "sim/rest/link.hpp"

namespace logarium::rest {

Link::Link(const Upstream& upstream, client::ClientConfigVariant config, Duration close_timeout,
           OnResult on_result)
    : loop_(upstream.loop), on_result_(std::move(on_result)), ended_(upstream.loop) {
  live::ClientHost::Callbacks callbacks;
  callbacks.on_answer = std::bind_front(&Link::on_answer, this);
  callbacks.on_end = ended_.raiser();
  callbacks.on_denied = [this, &log = upstream.log](const std::string& why) {
    if (!denial_) log.limited(live::Level::kWarning, kClientId, why);
    denied_ = Clock::now();
    denial_ = Refusal{Reason::kKafkaAuthentication, "the proxy cannot use the cluster: " + why};
  };
  host_ = admin::connect(loop_, upstream.log, upstream.target, std::move(config),
                         std::move(callbacks), close_timeout);
}

Task<CommandResultRef> Link::call(CommandRef command) {
  const CommandId id = host_->give(std::move(command));
  if (early_) co_return std::exchange(early_, nullptr);
  Signal answered(loop_);
  const auto awaited = std::make_shared<Awaited>();
  awaited->raise = answered.raiser();
  awaited_.emplace(id.value(), awaited);
  co_await answered;
  co_return awaited->result;
}

void Link::on_answer(CommandId id, const CommandResultRef& result) {
  if (on_result_) return on_result_(*result);
  if (const auto found = awaited_.extract(id.value())) {
    found.mapped()->result = result;
    found.mapped()->raise();
  } else {
    early_ = result;
  }
}

Task<> Link::close() {
  Signal ended = std::move(ended_);
  host_->close();
  co_await ended;
  co_return Ok{};
}

}  // namespace logarium::rest
