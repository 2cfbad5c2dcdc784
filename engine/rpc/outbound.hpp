#pragma once
// Outbound: the calling end of a node's connections: connects on demand, asks for ApiVersions,
// authenticates (outbound_sasl.cpp), picks the newest version both sides know, correlates answers,
// times requests out and backs off before it connects again (reconnect.backoff.ms).
//
// Used by clients, fetchers, raft, heartbeats and AlterPartition alike. A caller names the peer
// and a lane: each lane is a connection of its own, so that a long poll never delays a heartbeat.
// Every send ends in exactly one Reply, also when the connection breaks or the time is over.

#include <array>
#include <cstdint>
#include <limits>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "engine/base/node.hpp"
#include "engine/base/ring.hpp"
#include "engine/base/search_hints.hpp"
#include "engine/rpc/backoff.hpp"
#include "engine/rpc/inbound.hpp"
#include "engine/rpc/versions.hpp"

namespace logarium::security {
struct Login;
struct SaltedPassword;
}  // namespace logarium::security

namespace logarium::rpc {

// kMain, kFetch, kBootstrap and kGroup go to a node as a broker, the others to it as a controller.
enum class Lane : std::uint8_t {
  kMain,
  kFetch,
  kQuorum,
  kQuorumFetch,
  kControl,
  kBootstrap,
  kForward,      // what a broker asks of the controller for its clients
  kGroup,        // what a member asks of its group's coordinator
  kTransaction,  // what partition leaders ask of a transaction coordinator
  kMarker,       // what a transaction coordinator tells partition leaders
};

// Which of a node's listeners. A node that has only one has the same endpoint at both.
enum class Door : std::uint8_t { kBroker, kController };
[[nodiscard]] constexpr Door door_of(Lane lane) {
  const bool broker = lane == Lane::kMain || lane == Lane::kFetch || lane == Lane::kBootstrap ||
                      lane == Lane::kGroup || lane == Lane::kTransaction || lane == Lane::kMarker;
  return broker ? Door::kBroker : Door::kController;
}

// Where a request goes. Bootstrap servers have negative node ids (-1, -2, ...) as in Kafka.
struct Peer {
  NodeId node;
  Lane lane = Lane::kMain;
  std::uint8_t number = 0;  // e.g. of the fetcher
  constexpr auto operator<=>(const Peer&) const = default;
};

enum class Outcome : std::uint8_t {
  kAnswered,
  kTimedOut,            // request.timeout passed; the connection is closed
  kDisconnected,        // could not connect, or the connection broke before the answer
  kUnsupportedVersion,  // the peer knows no common version of this API
};

struct Reply {
  Cookie cookie;
  Outcome outcome = Outcome::kDisconnected;
  Peer from;
  MessageRef body;  // null unless kAnswered; null also for a request that expects no response
  std::int16_t api_version = 0;
  bool sent = true;  // false: the request never left, for lack of a connection
};

// A connection has become usable, or has ended.
struct ConnectionChange {
  enum class Kind : std::uint8_t {
    kUp,
    kLost,    // refused, broken or timed out
    kClosed,  // by this node, on purpose
  };
  Peer peer;
  Kind kind = Kind::kUp;
};

// A peer refused this node's login, or failed to prove its own identity.
struct AuthenticationFailure {
  Peer peer;
  std::int16_t error = 0;  // Kafka's error code
  std::string message;     // the server's, if it sent one
};

// The last two times that a timeout of this node ended a connection. Only reports read it.
struct Timeouts {
  std::optional<Instant> previous, last;
  NodeId peer;              // of the last one
  bool connecting = false;  // so it was the connection setup timeout
  Duration limit;           // the request's timeout, or the longest one for the setup
};

struct OutboundOptions {
  std::string client_id;
  Backoff reconnect_backoff{milliseconds(50), milliseconds(1000)};
  // How long the network may take to connect; doubles from the first to the second while that keeps
  // failing (KIP-601). The ApiVersions exchange after it has the timeout of the requests that wait,
  // up to `handshake_timeout_max`. As in Kafka, SASL and TLS are part of the setup.
  Backoff connection_setup_timeout{seconds(10), seconds(30)};
  Duration handshake_timeout_max = kCentury;
  // A further limit of that exchange, which grows by as much with each failure in a row.
  std::optional<Duration> first_handshake_timeout = {};
  // Whether the owner drains next_change(). If so, it calls send_queued() after each kUp; what it
  // sends before that goes first.
  bool reports_changes = false;
  // Cookie.what of its timers, for a node that has more than one Outbound.
  std::uint8_t number = 0;
  // This process's own id: requests to it go over the loopback.
  std::optional<NodeId> self;
  // How to authenticate, by Door; null: no SASL.
  std::array<std::shared_ptr<const security::Login>, 2> logins = {};
  // The host models TLS without the server's process, so the ApiVersions exchange stands for it.
  bool models_tls = false;
};

struct SendOptions {
  Duration timeout = seconds(30);
  // The request gets no response (Produce with acks=0); its Reply (answered, body null) comes as
  // soon as it is sent.
  enum class Response : std::uint8_t { kExpected, kNone } response = Response::kExpected;
  // The version to send it in, if the peer knows that; else, or when empty, the newest common one.
  // For a request that is passed on in the shape in which it came.
  std::optional<std::int16_t> version{};
  // In place of OutboundOptions::client_id, for a request that is passed on.
  std::shared_ptr<const std::string> client_id{};
};

class Outbound {
 public:
  // Requests that may be in flight or queued per peer and lane; more end in kDisconnected.
  static constexpr std::size_t kQueuedMax = 10'000;

  explicit Outbound(OutboundOptions options);

  // Tells where a node listens; a changed endpoint closes the connections to it.
  void set_endpoint(StepContext& ctx, NodeId node, const Endpoint& endpoint, Door door);
  [[nodiscard]] bool knows(Peer peer) const;

  // Queues the request; it leaves when the connection is up. A peer without an endpoint gives
  // kDisconnected at once. The timeout counts from now, and once more from when the request leaves:
  // as in Kafka a slow connection does not eat up the time for the answer.
  void send(StepContext& ctx, Inbound& loopback, Peer to, MessageRef request, Cookie cookie,
            const SendOptions& options);
  // Requests sent or queued whose Reply is not there yet.
  [[nodiscard]] std::size_t in_flight(Peer to) const;
  // Whether a send would leave at once or after connecting now: known, not in reconnect backoff.
  [[nodiscard]] bool ready(Peer to, Instant now) const;
  // When ready() becomes true again; `now` when it is, kNever for a peer without an endpoint.
  [[nodiscard]] Instant ready_at(Peer to, Instant now) const;
  // kConnecting lasts until the versions are negotiated and the login is accepted. With kUp a send
  // leaves at once, or after a re-authentication.
  enum class Status : std::uint8_t { kDown, kConnecting, kUp };
  [[nodiscard]] Status status(Peer to) const;
  // The peer's last failure since it accepted the login; null without one.
  [[nodiscard]] const AuthenticationFailure* authentication_failure(Peer to) const;
  // The last failure since any peer accepted the login; null without one.
  [[nodiscard]] const AuthenticationFailure* authentication_failure() const {
    return refusal_.get();
  }
  [[nodiscard]] const Timeouts& timeouts() const { return timeouts_; }
  // When the peer's last reconnect backoff ended or ends; 0 if it never had one.
  [[nodiscard]] Instant backoff_end(Peer to) const;
  [[nodiscard]] bool has_failed_to_connect(Peer to) const;  // since its last connection
  // Empty unless its status is kUp.
  [[nodiscard]] std::optional<ConnectionId> connection(Peer to) const;
  // Begins to connect without a request, unless there is a connection or the peer is not ready().
  // `timeout` limits the ApiVersions exchange.
  void open(StepContext& ctx, Peer to, Duration timeout);
  // Sends the requests that have waited for the connection, if that is up.
  void send_queued(StepContext& ctx, Peer to);
  // The version that a request of this API to this peer has; empty before the handshake, and for
  // an API without a common version.
  [[nodiscard]] std::optional<std::int16_t> version(Peer to, std::int16_t api_key) const;
  // See Versions; 0 before the handshake.
  [[nodiscard]] std::int16_t transaction_version(Peer to) const;
  // Closes a peer's lane; its requests end in kDisconnected.
  void close(StepContext& ctx, Peer peer);
  // The same, followed by the reconnect backoff (Kafka: NetworkClient.disconnect).
  void disconnect(StepContext& ctx, Peer peer);

  // Host events. Each returns true when the connection is one of ours.
  bool connected(StepContext& ctx, ConnectionId connection);
  bool connect_failed(StepContext& ctx, ConnectionId connection);
  bool disconnected(StepContext& ctx, ConnectionId connection);
  bool received(StepContext& ctx, ConnectionId connection, const Frame& frame);
  // A timer with Machine::kRpc fired.
  void on_timer(StepContext& ctx, Cookie cookie);
  // An answer of this process to itself.
  void loopback_answered(const Inbound::LoopbackAnswer& answer);

  [[nodiscard]] bool has_replies() const { return !replies_.empty(); }
  // Finished requests in order. The owner of the node drains this and routes by cookie.machine.
  [[nodiscard]] std::optional<Reply> next_reply() {
    if (replies_.empty()) return std::nullopt;
    return replies_.pop_front();
  }
  // In order; always empty without OutboundOptions::reports_changes.
  [[nodiscard]] std::optional<ConnectionChange> next_change() {
    if (changes_.empty()) return std::nullopt;
    return changes_.pop_front();
  }

  void describe(StateVisitor& v) const;

 private:
  // A connection's states:
  //   kIdle --send, backoff over--> kConnecting --Connected--> kHandshake --ApiVersions--> kReady
  //   kConnecting, kHandshake, kReady --failure, timeout, Disconnected--> kIdle (with backoff)
  // With a login, kHandshake includes SASL. A re-authentication takes place in kReady.
  enum class State : std::uint8_t { kIdle, kConnecting, kHandshake, kReady };
  struct Sasl;  // an authentication in progress

  struct Pending {
    MessageRef body;                               // kept until it is sent
    std::shared_ptr<const std::string> client_id;  // null: this node's own
    Cookie cookie;
    Instant deadline;
    Duration timeout;
    std::uint64_t number = 0;  // correlation id, or the loopback's request id
    std::int16_t api_key = 0;
    std::int16_t api_version = 0;
    SendOptions::Response response = SendOptions::Response::kExpected;
    std::int16_t version_max = std::numeric_limits<std::int16_t>::max();
    void describe(StateVisitor& v) const;
  };
  struct Link {
    Peer peer;
    State state = State::kIdle;
    bool loopback = false;
    ConnectionId connection;
    std::int32_t next_correlation = 0;
    std::int32_t failures = 0;         // in a row, since the last handshake
    std::int32_t failed_connects = 0;  // in a row, before the network had connected
    Instant retry_at{0};               // end of the reconnect backoff
    Duration request_timeout{0};       // of the newest request
    Instant setup_deadline = kNever;   // of kConnecting or kHandshake
    Instant muted_until{0};  // the peer throttles this connection, and reads nothing before
    VersionsRef versions;    // set by the answer to ApiVersions
    Ring<Pending> queued;    // not sent yet
    Ring<Pending> sent;      // in the order of sending
    TimerHandle timer;       // fires at or before the earliest deadline of this link
    std::shared_ptr<const Sasl> sasl;
    Instant reauthenticate_at = kNever;  // the first request from then on waits for that (KIP-368)
    std::shared_ptr<const AuthenticationFailure> refusal;
    void describe(StateVisitor& v) const;
  };
  struct Named {
    std::uint64_t name = 0;  // the peer as one number
    std::uint32_t link = 0;
  };
  struct Known {
    NodeId node;
    std::array<std::optional<Endpoint>, 2> doors;
    void describe(StateVisitor& v) const;
  };
  struct Open {
    ConnectionId connection;
    std::uint32_t link = 0;
  };
  enum class Failure : std::uint8_t {
    kClosedByUs,    // on purpose: no backoff
    kDropped,       // on purpose: backoff
    kGivenUp,       // closed by us since it is of no use: backoff
    kSetupTimeout,  // the same, and the next attempt gets more time
    kBrokenByPeer,  // the host reported it gone: backoff
  };

  // Whether connection_setup_timeout applies to what the link waits for.
  [[nodiscard]] bool is_in_setup(const Link& link) const;
  // Null when nothing is known of the node's door for this lane.
  [[nodiscard]] const Endpoint* find_endpoint(Peer peer) const;
  [[nodiscard]] const Link* find_link(Peer peer) const;
  std::uint32_t link_index(Peer peer);
  Link* link_of(ConnectionId connection);
  void finish(const Link& link, const Pending& pending, Outcome outcome, MessageRef body = {});
  void report(const Link& link, ConnectionChange::Kind kind);
  void connect(StepContext& ctx, Link& link);
  void send_handshake(StepContext& ctx, Link& link, std::int16_t version);
  void handshake_answered(StepContext& ctx, Link& link, const Message& response);
  void become_ready(StepContext& ctx, Link& link);
  // outbound_sasl.cpp
  // Whether a request may leave now. Begins a re-authentication that is due.
  bool may_send(StepContext& ctx, Link& link);
  void begin_sasl(StepContext& ctx, Link& link);
  void send_sasl(StepContext& ctx, Link& link, MessageRef request, Sasl next);
  // False when the frame answers another request.
  bool sasl_answered(StepContext& ctx, Link& link, const Frame& frame);
  void continue_sasl(StepContext& ctx, Link& link, std::string_view challenge,
                     std::int64_t session_ms);
  void sasl_failed(StepContext& ctx, Link& link, std::int16_t error, std::string message);
  void flush(StepContext& ctx, Link& link);
  void send_now(StepContext& ctx, Link& link, Pending&& pending);
  void send_local(Inbound& loopback, Link& link, Pending&& pending);
  // Takes the link down: every request of it ends in kDisconnected.
  void take_down(StepContext& ctx, Link& link, Failure failure);
  // The time for which the peer throttles a connection counts for no timeout (KIP-219).
  static void throttled(Link& link, Instant now, Duration time);
  void forget_connection(Link& link);
  // Ends what is overdue. True when a request that had been sent timed out.
  bool expire(Link& link, Instant now);
  [[nodiscard]] Instant earliest_deadline(const Link& link) const;
  // Makes the link's timer fire no later than `when`.
  void watch(StepContext& ctx, Link& link, Instant when);
  VersionsRef intern(VersionsRef versions);

  OutboundOptions options_;
  std::shared_ptr<const std::string> client_id_;
  std::vector<Known> known_;    // ascending node ids
  std::vector<Link> links_;     // never removed; a timer's cookie.slot is an index
  std::vector<Named> by_name_;  // every link once, ascending names
  std::vector<Open> open_;      // ascending connection ids
  SearchHints known_hints_, name_hints_, open_hints_;
  std::vector<VersionsRef> versions_;  // each different one once
  Ring<Reply> replies_;
  Ring<ConnectionChange> changes_;  // empty between steps
  std::shared_ptr<const AuthenticationFailure> refusal_;
  Timeouts timeouts_;
  // By Door: the last one computed, so that a reconnect costs no PBKDF2.
  std::array<std::shared_ptr<const security::SaltedPassword>, 2> salted_;
};

// What a machine that talks gets for one step.
struct Port {
  StepContext& step;
  Inbound& inbound;
  Outbound& outbound;

  void send(Peer to, MessageRef request, Cookie cookie, const SendOptions& options = {}) {
    outbound.send(step, inbound, to, std::move(request), cookie, options);
  }
  void answer(RequestId id, MessageRef response) { inbound.answer(step, id, std::move(response)); }
};

}  // namespace logarium::rpc
