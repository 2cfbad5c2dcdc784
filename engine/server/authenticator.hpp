#pragma once
// Authenticator: takes the requests of a SASL listener's connection until it has authenticated, and
// again when it re-authenticates (KIP-368). A failure is answered after
// connection.failed.authentication.delay.ms, and closes the connection.
//
// SCRAM credentials come from the committed metadata. The bootstrap credentials count too, until
// the process has read the metadata log: controllers need them to form the quorum that has the log.

#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "engine/base/note_security.hpp"
#include "engine/rpc/outbound.hpp"
#include "engine/security/sasl_server.hpp"
#include "engine/server/loader.hpp"
#include "engine/server/setup.hpp"

namespace logarium::server {

class Authenticator {
 public:
  // For the first authentication of a connection, and for each later one.
  static constexpr Duration kTimeMax = seconds(30);
  // ApiVersions requests before the handshake.
  static constexpr int kVersionRequestsMax = 4;
  // As in Kafka, a connection re-authenticates at most once in this time.
  static constexpr Duration kReauthenticationGap = seconds(1);

  // REQUIRES: the setup has `security`.
  explicit Authenticator(std::shared_ptr<const ServerSetup> setup);

  // After Inbound has been told.
  void accepted(rpc::Port& port, const Accepted& connection);
  void disconnected(StepContext& ctx, ConnectionId connection);
  // True when the request is taken; otherwise it goes its usual way.
  [[nodiscard]] bool intercept(rpc::Port& port, const rpc::Request& request, const Loader* loader);
  void on_timer(rpc::Port& port, Cookie cookie);
  // Whether the connection is about to be closed; its frames are to be dropped.
  [[nodiscard]] bool has_failed(ConnectionId connection) const;
  // Node::frame_limit.
  [[nodiscard]] std::optional<std::size_t> frame_limit(ConnectionId connection) const;
  void describe(StateVisitor& v) const;

 private:
  //   kHandshake --SaslHandshake--> kExchange --success--> kAuthenticated
  //   kAuthenticated --SaslHandshake, if the session expires--> kExchange
  //   any --failure--> kFailed --delay--> closed
  enum class State : std::uint8_t { kHandshake, kExchange, kAuthenticated, kFailed };
  using Problem = note::AuthenticationProblem;
  // Sessions of connections that this process closed are forgotten when there are this many, or
  // twice as many as were left last time.
  static constexpr std::size_t kSweepFrom = 64;

  struct Session {
    State state = State::kHandshake;
    std::uint16_t listener = 0;
    int version_requests = 0;
    bool reported = false;  // its failure is noted and logged
    security::SaslServer server;
    std::optional<std::string> user;  // from the first success on
    Instant expires_at = kNever;
    Instant may_reauthenticate_at{0};
    TimerHandle timer;  // kTimeMax, or the delay of a failure
    // kFailed: the request, and its response if it gets one.
    rpc::RequestId failed;
    MessageRef refusal;
  };
  struct Turn {
    rpc::Port& port;
    const rpc::Request& request;
    Session& session;
  };

  bool before_handshake(const Turn& turn);
  bool after_authentication(const Turn& turn);
  void handshake(const Turn& turn);
  void exchange(const Turn& turn, const Loader* loader);
  void succeed(const Turn& turn, const security::SaslRound& round);
  void refuse_credentials(const Turn& turn, const security::SaslResult& result);
  void fail(const Turn& turn, Problem problem, std::string_view cause, MessageRef response);
  void report(rpc::Port& port, ConnectionId connection, Session& session, Problem problem,
              std::string_view cause);
  [[nodiscard]] const security::SaslListener& settings(const Session& session) const {
    return *listeners_[session.listener];
  }

  std::shared_ptr<const ServerSetup> setup_;
  std::vector<std::shared_ptr<const security::SaslListener>> listeners_;  // null: no SASL
  std::map<ConnectionId, Session> sessions_;
  std::size_t sweep_at_ = kSweepFrom;
  bool warned_of_nonce_ = false;
};

// The log line for a SASL request that no Authenticator took.
void warn_of_stray_sasl(rpc::Port& port, const rpc::Request& request, const ServerSetup& setup);

}  // namespace logarium::server
