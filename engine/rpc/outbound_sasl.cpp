// How Outbound authenticates a connection: SaslHandshake, then rounds of SaslAuthenticate. As in
// Kafka, the first request after 85 to 95 % of a session's lifetime starts the same again
// (KIP-368).

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <utility>

#include "engine/base/printable.hpp"
#include "engine/protocol/messages/sasl_authenticate.hpp"
#include "engine/protocol/messages/sasl_handshake.hpp"
#include "engine/rpc/outbound.hpp"
#include "engine/security/sasl_client.hpp"

namespace logarium::rpc {
namespace {

constexpr auto kSaslHandshakeKey = static_cast<std::int16_t>(protocol::ApiKey::kSaslHandshake);
constexpr auto kSaslAuthenticateKey =
    static_cast<std::int16_t>(protocol::ApiKey::kSaslAuthenticate);

std::size_t door_index(Peer peer) { return static_cast<std::size_t>(door_of(peer.lane)); }

std::string handshake_refusal(const protocol::SaslHandshakeResponse& response,
                              std::string_view mechanism) {
  if (response.error_code == protocol::ErrorCode::kUnsupportedSaslMechanism) {
    return fmt::format(
        "Client SASL mechanism '{}' not enabled in the server, enabled mechanisms are [{}]",
        mechanism, fmt::join(response.mechanisms, ", "));
  }
  if (response.error_code == protocol::ErrorCode::kIllegalSaslState) {
    return "Unexpected handshake request: the listener does not use SASL";
  }
  return fmt::format("The handshake for SASL mechanism '{}' failed", mechanism);
}

}  // namespace

struct Outbound::Sasl {
  security::SaslClient client = {};
  // The request whose response is awaited.
  std::int32_t correlation = 0;
  std::int16_t api_key = 0;
};

const AuthenticationFailure* Outbound::authentication_failure(Peer to) const {
  const Link* link = find_link(to);
  return link == nullptr ? nullptr : link->refusal.get();
}

void Outbound::begin_sasl(StepContext& ctx, Link& link) {
  if (!link.versions->pick(kSaslAuthenticateKey) || link.versions->pick(kSaslHandshakeKey) != 1) {
    return sasl_failed(ctx, link,
                       static_cast<std::int16_t>(protocol::ErrorCode::kUnsupportedVersion),
                       "The server does not support SaslAuthenticate (Kafka 1.0 or newer)");
  }
  auto request = std::make_shared<protocol::SaslHandshakeRequest>();
  request->mechanism = name_of(options_.logins[door_index(link.peer)]->mechanism);
  send_sasl(ctx, link, std::move(request), Sasl{});
}

void Outbound::send_sasl(StepContext& ctx, Link& link, MessageRef request, Sasl next) {
  next.api_key = request->api_key();
  next.correlation = link.next_correlation;
  link.next_correlation = next.correlation == 0x7fffffff ? 0 : next.correlation + 1;
  ctx.act(Send{link.connection, Frame{std::move(request), next.correlation,
                                      link.versions->pick(next.api_key).value_or(0), client_id_}});
  link.sasl = std::make_shared<const Sasl>(std::move(next));
  if (is_in_setup(link)) return;
  // The server reads it after it has answered the requests in flight.
  Instant read_by = std::max(ctx.now(), link.muted_until);
  for (const Pending& pending : link.sent) read_by = std::max(read_by, pending.deadline);
  link.setup_deadline = read_by + link.request_timeout;
  watch(ctx, link, link.setup_deadline);
}

bool Outbound::sasl_answered(StepContext& ctx, Link& link, const Frame& frame) {
  if (frame.correlation_id != link.sasl->correlation) return false;
  if (frame.body->api_key() != link.sasl->api_key || !link.sent.empty()) {
    take_down(ctx, link, Failure::kGivenUp);
  } else if (link.sasl->api_key == kSaslHandshakeKey) {
    const auto& response = protocol::as<protocol::SaslHandshakeResponse>(frame.body);
    if (response.error_code == protocol::ErrorCode::kNone) {
      continue_sasl(ctx, link, "", 0);
    } else {
      const security::Mechanism mechanism = options_.logins[door_index(link.peer)]->mechanism;
      sasl_failed(ctx, link, static_cast<std::int16_t>(response.error_code),
                  handshake_refusal(response, name_of(mechanism)));
    }
  } else {
    const auto& response = protocol::as<protocol::SaslAuthenticateResponse>(frame.body);
    if (response.error_code == protocol::ErrorCode::kNone) {
      continue_sasl(ctx, link, text_of(response.auth_bytes.view()),
                    frame.api_version > 0 ? response.session_lifetime_ms : 0);
    } else {
      sasl_failed(ctx, link, static_cast<std::int16_t>(response.error_code),
                  response.error_message.value_or("Authentication failed"));
    }
  }
  return true;
}

void Outbound::continue_sasl(StepContext& ctx, Link& link, std::string_view challenge,
                             std::int64_t session_ms) {
  const std::size_t door = door_index(link.peer);
  const security::Login& login = *options_.logins[door];
  Sasl next = *link.sasl;
  const security::SaslRound round = security::play_round(ctx, [&](std::string_view seed) {
    return next.client.take(
        challenge, {login, salted_[door], security::make_nonce(login.entropy, seed), ctx.wall()});
  });
  if (round.result.kind == security::SaslResult::Kind::kContinue) {
    auto request = std::make_shared<protocol::SaslAuthenticateRequest>();
    request->auth_bytes = Bytes::copy_of(round.token);
    return send_sasl(ctx, link, std::move(request), std::move(next));
  }
  if (round.result.kind != security::SaslResult::Kind::kSuccess) {
    return sasl_failed(ctx, link,
                       static_cast<std::int16_t>(protocol::ErrorCode::kSaslAuthenticationFailed),
                       round.result.message);
  }
  link.sasl = nullptr;
  link.refusal = refusal_ = nullptr;
  link.reauthenticate_at =
      session_ms > 0 ? ctx.now() + milliseconds(session_ms) / 1000 * ctx.random().between(850, 950)
                     : kNever;
  if (link.state == State::kHandshake) return become_ready(ctx, link);
  link.setup_deadline = kNever;
  flush(ctx, link);
}

void Outbound::sasl_failed(StepContext& ctx, Link& link, std::int16_t error, std::string message) {
  message = printable(message);
  // A server logs each new reason once. A client's owner asks for it.
  if (options_.self && (!link.refusal || link.refusal->message != message)) {
    ctx.warn(fmt::format("cannot authenticate to node {}: {}: {}", link.peer.node.value(),
                         name_of(static_cast<protocol::ErrorCode>(error)), message));
  }
  link.refusal = refusal_ = std::make_shared<const AuthenticationFailure>(
      AuthenticationFailure{link.peer, error, std::move(message)});
  take_down(ctx, link, Failure::kGivenUp);
}

}  // namespace logarium::rpc
