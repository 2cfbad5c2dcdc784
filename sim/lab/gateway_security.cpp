// Gateway: TLS, and the limits of connections that have not authenticated.

#include <fmt/format.h>

#include "engine/protocol/messages/sasl_authenticate.hpp"
#include "sim/lab/gateway.hpp"

namespace logarium::lab {
namespace {

// As `serve` has them by default.
constexpr std::size_t kUnauthenticatedBytesMax = 524'288;
constexpr std::chrono::seconds kFirstRequestWithin{30};

}  // namespace

live::ConnectionTls Gateway::tls_of(const Line& line) const {
  if (parts_.security == nullptr) return {};
  return {parts_.security->context_of(parts_.run.world(), broker_of(line))};
}

// From its first request on, the simulated broker limits the time to authenticate.
void Gateway::start_secured(ConnectionId id, Line& line) {
  world::World& world = parts_.run.world();
  const Duration delay = world.handshake_delay(broker_of(line));
  if (delay.ns > 0) world.count_effect(world::FaultKind::kSlowHandshake, broker_of(line));
  line.certificate_expired = world.certificate_expired(broker_of(line));
  line.timer = std::make_unique<live::LoopTimer>(parts_.loop);
  const auto at = std::chrono::steady_clock::now() + std::chrono::nanoseconds(delay.ns);
  line.timer->arm(at, [this, id, at] {
    Line& waiting = lines_.at(id);
    waiting.socket->start();
    if (!parts_.security->has_sasl()) return;
    waiting.timer->arm(at + kFirstRequestWithin, [this, id] {
      const Line& silent = lines_.at(id);
      if (silent.client == nullptr && silent.uninjected == 0) on_broken(*silent.socket, "");
    });
  });
}

std::optional<std::size_t> Gateway::frame_limit(const live::Connection& connection) {
  const bool open = parts_.security == nullptr || !parts_.security->has_sasl();
  if (open || lines_.at(connection.id()).authenticated) return std::nullopt;
  return kUnauthenticatedBytesMax;
}

// The last response of a successful exchange is empty, or has SCRAM's server signature.
bool Gateway::ends_authentication(const Message& response) {
  if (!protocol::is<protocol::SaslAuthenticateResponse>(response)) return false;
  const auto& answer = protocol::as<protocol::SaslAuthenticateResponse>(response);
  const std::string_view token = text_of(answer.auth_bytes.view());
  return answer.error_code == protocol::ErrorCode::kNone &&
         (token.empty() || token.starts_with("v="));
}

}  // namespace logarium::lab
