#include "engine/server/authorization/authorization.hpp"

#include <algorithm>
#include <utility>

#include "engine/base/note_security.hpp"
#include "engine/base/printable.hpp"
#include "engine/base/state_visitor.hpp"
#include "engine/config/rules.hpp"
#include "engine/protocol/error_response.hpp"
#include "engine/security/settings.hpp"
#include "engine/server/authorization/api_checks.hpp"

namespace logarium::server {
namespace {

void report_denial(StepContext& step, const Check& check) {
  constexpr std::size_t kNameMax = 300;
  if (!check.first_denial) return;
  const Check::Denial& denial = *check.first_denial;
  const rpc::Caller& caller = *check.request.caller;
  step.note(
      note::RequestDenied{check.original->api_key(), static_cast<std::int16_t>(denial.error)});
  std::string line = std::string(check.api->name) + " denied: " + caller.principal;
  if (!caller.host.empty()) line += " from " + caller.host;
  line += " may not " + std::string(security::operation_name(denial.operation)) + " " +
          std::string(security::resource_type_name(denial.type)) + ":" +
          denial.name.substr(0, kNameMax);
  if (check.image == nullptr) line += " (only super.users may act until the metadata is loaded)";
  step.warn(printable(line));
}

// Their filter is kept by the group, so a super user must bring one too.
bool resolves_regexes(const Message& request) {
  const auto key = static_cast<protocol::ApiKey>(request.api_key());
  return key == protocol::ApiKey::kConsumerGroupHeartbeat || key == protocol::ApiKey::kJoinGroup;
}

}  // namespace

bool Authorization::admit(rpc::Port& port, const HandlerContext& context, protocol::ApiOwner owner,
                          rpc::Request& request) {
  using protocol::ApiOwner;
  const auto& config = context.setup.security->authorizer;
  if (config == nullptr || request.caller == nullptr) return true;
  if (owner == ApiOwner::kNobody || owner == ApiOwner::kForward) return true;
  if (!context.setup.rules.on(Rule::kAuthorizeRequests)) return true;
  Permissions permissions(config, context.image, request.caller);
  if (permissions.is_super_user() && !resolves_regexes(*request.body)) return true;
  // Kafka opens a broker's listener only when the ACLs are loaded. One that the controller shares
  // is open earlier, and a denial there would be fatal for a client that is allowed. ApiVersions
  // comes before SASL, so the quorum's voters are still anonymous then.
  if (context.image == nullptr && context.serves.broker && context.serves.controller &&
      !permissions.is_super_user() &&
      static_cast<protocol::ApiKey>(request.body->api_key()) != protocol::ApiKey::kApiVersions) {
    port.inbound.close(port.step, request.id);
    return false;
  }

  Check check(request, std::move(permissions), context.image);
  check.at_controller = owner == ApiOwner::kQuorum || !context.serves.broker;
  check.creates_topics = context.setup.config.broker.auto_create_topics_enable;
  check.known_summary = summary_;
  check_api(check);
  summary_ = check.known_summary;
  report_denial(port.step, check);
  if (check.answered) {
    if (check.own_response == nullptr) {
      port.inbound.close(port.step, request.id);
    } else {
      port.answer(request.id, check.own_response);
    }
    return false;
  }
  request = check.request;
  if (check.edits.empty()) return true;
  if (waiting_.size() >= sweep_at_) {
    std::erase_if(waiting_, [&](const auto& one) { return !port.inbound.waiting(one.first); });
    sweep_at_ = std::max(kSweepFrom, 2 * waiting_.size());
  }
  port.inbound.hold_answer(request, rpc::Inbound::Holder::kAuthorization);
  waiting_[request.id] = std::make_shared<const Check>(std::move(check));
  return true;
}

void Authorization::release(rpc::Port& port, rpc::Inbound::HeldAnswer held) {
  const auto found = waiting_.find(held.request.id);
  if (found == waiting_.end()) return;  // its connection is gone
  const std::shared_ptr<const Check> kept = std::move(found->second);
  waiting_.erase(found);
  // A producer with acks=0 learns of a refused entry only in this way.
  if (held.response == nullptr) return port.inbound.close(port.step, held.request.id);
  Check check = *kept;
  // Clients and brokers look for another controller only if all entries say so.
  if (check.api->says_not_controller != nullptr && check.api->says_not_controller(*held.response)) {
    held.response = protocol::error_response(*check.original, check.version(),
                                             protocol::ErrorCode::kNotController);
  } else {
    for (const auto& edit : kept->edits) held.response = edit(check, held.response);
  }
  if (!kept->first_denial) report_denial(port.step, check);
  port.inbound.release(port.step, held, rpc::Inbound::Then::kGoOn);
}

void Authorization::describe(StateVisitor& v) const {
  if (!waiting_.empty()) visit(v, "authorized requests", waiting_.size());
}

}  // namespace logarium::server
