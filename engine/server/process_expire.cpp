// Process: which machine keeps the deadline that a host wants to come now (expire.hpp).

#include <algorithm>
#include <memory>
#include <utility>

#include "engine/base/ensure.hpp"
#include "engine/server/expire.hpp"
#include "engine/server/process.hpp"

namespace logarium::server {

void Process::take_command(rpc::Port& port, const CommandInput& input) {
  const auto* command = dynamic_cast<const Expire*>(input.command.get());
  ENSURE(command != nullptr && "a server takes no other command than Expire");
  auto result = std::make_shared<Expired>();
  for (const Duration early : expire(port, *command)) {
    ++result->deadlines;
    result->early = std::max(result->early, early);
  }
  port.step.act(Answer{input.id, std::move(result)});
}

std::vector<Duration> Process::expire(rpc::Port& port, const Expire& command) {
  if (stopping_ != Stopping::kNo) return {};
  std::optional<Duration> early;
  switch (command.what) {
    case Expire::What::kBrokerSession:
      early = plane_->end_session({port, *this}, command.broker);
      break;
    case Expire::What::kMemberSession:
      if (groups_) return groups_->end_sessions({port, *replicas_}, command);
      break;
    case Expire::What::kTransaction:
      if (!transactions_) break;
      early = transactions_->time_out({port, *replicas_}, command.name, producer_ids_);
      break;
    case Expire::What::kRetention:
      if (replicas_) return replicas_->retain_early(port, command.name, command.by);
      break;
  }
  if (!early) return {};
  return {*early};
}

}  // namespace logarium::server
