#include "engine/server/authenticator.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <utility>

#include "engine/base/mark.hpp"
#include "engine/base/printable.hpp"
#include "engine/base/state_visitor.hpp"
#include "engine/protocol/error_response.hpp"
#include "engine/protocol/messages/sasl_authenticate.hpp"
#include "engine/protocol/messages/sasl_handshake.hpp"
#include "engine/security/settings.hpp"
#include "engine/server/asks.hpp"

namespace logarium::server {
namespace {

protocol::ApiKey requested_api(const rpc::Request& request) {
  return static_cast<protocol::ApiKey>(request.body->api_key());
}

std::string_view peer_name(const rpc::Inbound& inbound, ConnectionId connection) {
  const rpc::Caller* caller = inbound.caller(connection);
  return caller == nullptr || caller->host.empty() ? std::string_view("a client") : caller->host;
}

Cookie authentication_cookie(ConnectionId connection) {
  return handler_cookie(HandlerAsk::kAuthenticate, connection.value());
}

const security::ScramCredential* find_credential(const security::ScramUser& user,
                                                 const Loader* loader,
                                                 const security::Bootstrap& bootstrap) {
  if (loader == nullptr) return nullptr;  // ZooKeeper mode has no SCRAM
  const metadata::Image& image = *loader->image();
  if (const security::ScramCredential* found = image.scram_credential(user)) return found;
  // A new cluster's log gets the bootstrap credentials with its features.
  if (loader->published() != nullptr && !image.features().empty()) return nullptr;
  const auto found = bootstrap.credentials.find(user);
  return found == bootstrap.credentials.end() ? nullptr : &found->second;
}

}  // namespace

Authenticator::Authenticator(std::shared_ptr<const ServerSetup> setup) : setup_(std::move(setup)) {
  for (const Listener& listener : setup_->listeners) {
    const auto found = setup_->security->sasl.find(listener.name);
    auto& sasl = listeners_.emplace_back();
    if (found != setup_->security->sasl.end()) {
      sasl = found->second;
    } else if (uses_sasl(static_cast<security::Protocol>(listener.security_protocol))) {
      sasl = std::make_shared<const security::SaslListener>();  // it lets nobody in
    }
  }
}

void Authenticator::accepted(rpc::Port& port, const Accepted& connection) {
  if (connection.listener >= listeners_.size() || !listeners_[connection.listener]) return;
  if (sessions_.size() >= sweep_at_) {
    std::erase_if(sessions_, [&](const auto& one) { return !port.inbound.caller(one.first); });
    sweep_at_ = std::max(kSweepFrom, 2 * sessions_.size());
  }
  Session& session = sessions_[connection.connection];
  session.listener = connection.listener;
  session.timer = port.step.arm(kTimeMax, authentication_cookie(connection.connection));
}

void Authenticator::disconnected(StepContext& ctx, ConnectionId connection) {
  const auto found = sessions_.find(connection);
  if (found == sessions_.end()) return;
  ctx.timers().cancel(found->second.timer);
  sessions_.erase(found);
}

bool Authenticator::intercept(rpc::Port& port, const rpc::Request& request, const Loader* loader) {
  const auto found = sessions_.find(request.connection);
  if (found == sessions_.end()) return false;
  const Turn turn{port, request, found->second};
  const protocol::ApiKey api = requested_api(request);
  const bool sasl =
      api == protocol::ApiKey::kSaslHandshake || api == protocol::ApiKey::kSaslAuthenticate;
  if (sasl && request.injected_error) return false;
  switch (turn.session.state) {
    case State::kHandshake:
      return before_handshake(turn);
    case State::kExchange:
      exchange(turn, loader);
      return true;
    case State::kAuthenticated:
      return after_authentication(turn);
    case State::kFailed:  // the failed request is still in progress, so no other comes
      break;
  }
  return true;
}

bool Authenticator::before_handshake(const Turn& turn) {
  const protocol::ApiKey api = requested_api(turn.request);
  if (api == protocol::ApiKey::kSaslHandshake) {
    handshake(turn);
  } else if (api != protocol::ApiKey::kApiVersions) {
    fail(turn, Problem::kOutOfOrder,
         fmt::format("it sent {} without a SASL handshake; check its security.protocol",
                     name_of(api)),
         nullptr);
  } else if (++turn.session.version_requests > kVersionRequestsMax) {
    fail(turn, Problem::kOutOfOrder, "it keeps sending ApiVersions without a SASL handshake",
         nullptr);
  } else {
    return false;
  }
  return true;
}

bool Authenticator::after_authentication(const Turn& turn) {
  Session& session = turn.session;
  if (session.expires_at == kNever) return false;
  StepContext& step = turn.port.step;
  if (requested_api(turn.request) == protocol::ApiKey::kSaslHandshake &&
      step.now() >= session.may_reauthenticate_at) {
    session.may_reauthenticate_at = step.now() + kReauthenticationGap;
    step.rearm(session.timer, kTimeMax, authentication_cookie(turn.request.connection));
    handshake(turn);
    return true;
  }
  if (step.now() <= session.expires_at) return false;
  fail(turn, Problem::kSessionExpired,
       fmt::format("the session of user \"{}\" expired without re-authentication",
                   session.user.value_or("")),
       nullptr);
  return true;
}

void Authenticator::handshake(const Turn& turn) {
  Session& session = turn.session;
  const auto& asked = protocol::as<protocol::SaslHandshakeRequest>(turn.request.body).mechanism;
  const std::optional<security::Mechanism> mechanism = security::find_mechanism(asked);
  auto response = std::make_shared<protocol::SaslHandshakeResponse>();
  for (const auto& enabled : settings(session).mechanisms) {
    response->mechanisms.emplace_back(name_of(enabled.first));
  }
  if (!mechanism || !settings(session).mechanisms.contains(*mechanism)) {
    response->error_code = protocol::ErrorCode::kUnsupportedSaslMechanism;
    const std::string cause =
        fmt::format("the mechanism \"{:.40}\" is not {}; enabled are {}", printable(asked),
                    asked == "GSSAPI" ? "supported (Kerberos)" : "enabled",
                    fmt::join(response->mechanisms, ", "));
    return fail(turn, Problem::kMechanism, cause, std::move(response));
  }
  if (session.user && *mechanism != session.server.mechanism()) {
    response->error_code = protocol::ErrorCode::kSaslAuthenticationFailed;
    return fail(turn, Problem::kMechanism,
                fmt::format("it re-authenticates with {} after {}", asked,
                            name_of(session.server.mechanism())),
                std::move(response));
  }
  session.state = State::kExchange;
  session.server = security::SaslServer(*mechanism);
  turn.port.answer(turn.request.id, std::move(response));
}

void Authenticator::exchange(const Turn& turn, const Loader* loader) {
  const rpc::Request& request = turn.request;
  Session& session = turn.session;
  if (requested_api(request) != protocol::ApiKey::kSaslAuthenticate) {
    const std::string text =
        fmt::format("Unexpected Kafka request of type {} during SASL authentication.",
                    name_of(requested_api(request)));
    return fail(turn, Problem::kOutOfOrder, text,
                protocol::error_response(*request.body, request.api_version,
                                         protocol::ErrorCode::kIllegalSaslState, text));
  }
  const Bytes& token = protocol::as<protocol::SaslAuthenticateRequest>(request.body).auth_bytes;
  const auto credential = [&](const security::ScramUser& user) {
    return find_credential(user, loader, setup_->security->bootstrap);
  };
  const security::SaslRound round = security::play_round(turn.port.step, [&](const auto& seed) {
    const security::SaslListener& listener = settings(session);
    return session.server.take(text_of(token.view()),
                               {listener, credential, security::make_nonce(listener.entropy, seed),
                                turn.port.step.wall()});
  });
  using Kind = security::SaslResult::Kind;
  if (round.result.kind == Kind::kFailure) return refuse_credentials(turn, round.result);
  if (round.result.kind == Kind::kSuccess) return succeed(turn, round);
  if (round.result.kind == Kind::kRefusing) {
    report(turn.port, request.connection, session, Problem::kBadCredentials,
           fmt::format("{}: {}", name_of(session.server.mechanism()), round.result.cause));
  }
  auto response = std::make_shared<protocol::SaslAuthenticateResponse>();
  response->auth_bytes = Bytes::copy_of(round.token);
  turn.port.answer(request.id, std::move(response));
}

void Authenticator::succeed(const Turn& turn, const security::SaslRound& round) {
  Session& session = turn.session;
  StepContext& step = turn.port.step;
  const security::SaslResult& result = round.result;
  if (session.user && *session.user != result.user) {
    const std::string text = fmt::format(
        "Cannot change principals during re-authentication from User.{:.100}: User.{:.100}",
        printable(*session.user), printable(result.user));
    return refuse_credentials(turn, {.message = text, .cause = text});
  }
  if (!result.cause.empty() && !setup_->roles.zookeeper && !std::exchange(warned_of_nonce_, true)) {
    MARK("server: a client repeats its SCRAM nonce");
    step.warn(result.cause);
  }
  auto response = std::make_shared<protocol::SaslAuthenticateResponse>();
  response->auth_bytes = Bytes::copy_of(round.token);
  std::optional<std::int64_t> lifetime_ms;
  if (const std::int64_t max = settings(session).mechanisms.at(session.server.mechanism());
      max > 0) {
    lifetime_ms = max;
  }
  if (result.expires_ms != 0) {
    const std::int64_t left = std::max<std::int64_t>(result.expires_ms - step.wall().unix_ms(), 0);
    lifetime_ms = std::min(left, lifetime_ms.value_or(left));
  }
  response->session_lifetime_ms = lifetime_ms.value_or(0);
  session.expires_at = lifetime_ms ? step.now() + milliseconds(*lifetime_ms) : kNever;
  session.state = State::kAuthenticated;
  session.user = result.user;
  session.server = security::SaslServer(session.server.mechanism());
  step.timers().cancel(session.timer);
  turn.port.inbound.set_principal(turn.request.connection, "User:" + result.user);
  turn.port.answer(turn.request.id, std::move(response));
}

void Authenticator::refuse_credentials(const Turn& turn, const security::SaslResult& result) {
  const std::string_view mechanism = name_of(turn.session.server.mechanism());
  auto response = std::make_shared<protocol::SaslAuthenticateResponse>();
  response->error_code = protocol::ErrorCode::kSaslAuthenticationFailed;
  response->error_message = result.message;
  if (result.message.empty()) {
    response->error_message = fmt::format(
        "Authentication failed during {} due to invalid credentials with SASL mechanism {}",
        turn.session.user ? "re-authentication" : "authentication", mechanism);
  }
  fail(turn, Problem::kBadCredentials, fmt::format("{}: {}", mechanism, result.cause),
       std::move(response));
}

void Authenticator::fail(const Turn& turn, Problem problem, std::string_view cause,
                         MessageRef response) {
  Session& session = turn.session;
  report(turn.port, turn.request.connection, session, problem, cause);
  session.state = State::kFailed;
  session.failed = turn.request.id;
  session.refusal = std::move(response);
  const bool delayed = problem != Problem::kSessionExpired;
  turn.port.step.rearm(session.timer,
                       milliseconds(delayed ? settings(session).failure_delay_ms : 0),
                       authentication_cookie(turn.request.connection));
}

void Authenticator::report(rpc::Port& port, ConnectionId connection, Session& session,
                           Problem problem, std::string_view cause) {
  if (std::exchange(session.reported, true)) return;
  port.step.note(note::AuthenticationFailed{problem});
  port.step.warn(printable(fmt::format("failed authentication with {} at listener {}: {}",
                                       peer_name(port.inbound, connection),
                                       setup_->listeners[session.listener].name, cause)));
}

void Authenticator::on_timer(rpc::Port& port, Cookie cookie) {
  const ConnectionId connection(cookie.value);
  auto closing = sessions_.extract(connection);
  if (closing.empty() || port.inbound.caller(connection) == nullptr) return;
  Session& session = closing.mapped();
  report(port, connection, session, Problem::kTimeout,
         fmt::format("it did not authenticate within {}", to_string(kTimeMax)));
  if (session.refusal) port.answer(session.failed, std::move(session.refusal));
  // This also drops a request that the answer has released.
  port.inbound.disconnect(port.step, connection);
}

bool Authenticator::has_failed(ConnectionId connection) const {
  const auto found = sessions_.find(connection);
  return found != sessions_.end() && found->second.state == State::kFailed;
}

std::optional<std::size_t> Authenticator::frame_limit(ConnectionId connection) const {
  const auto found = sessions_.find(connection);
  if (found == sessions_.end() || found->second.user) return std::nullopt;
  return static_cast<std::size_t>(settings(found->second).receive_bytes_max);
}

void Authenticator::describe(StateVisitor& v) const {
  v.open_list("sessions", sessions_.size());
  for (const auto& [connection, session] : sessions_) {
    v.open_struct("");
    visit(v, "connection", connection);
    visit(v, "state", session.state);
    visit(v, "user", session.user);
    visit(v, "expires at", session.expires_at);
    v.close();
  }
  v.close();
}

void warn_of_stray_sasl(rpc::Port& port, const rpc::Request& request, const ServerSetup& setup) {
  if (requested_api(request) != protocol::ApiKey::kSaslHandshake) return;
  if (request.listener >= setup.listeners.size()) return;
  const Listener& listener = setup.listeners[request.listener];
  const bool sasl = setup.security && setup.security->sasl.contains(listener.name);
  port.step.warn(printable(
      fmt::format("{} sent SaslHandshake to listener {}{}",
                  peer_name(port.inbound, request.connection), listener.name,
                  sasl ? " again, but its session does not expire or was renewed less than 1 s ago"
                       : ", which does not use SASL; check its security.protocol")));
}

}  // namespace logarium::server
