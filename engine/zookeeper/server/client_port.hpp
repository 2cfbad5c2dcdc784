#pragma once
// ClientPort: the accepted connections of clients. It answers reads from this server's tree, which
// may be behind the leader's, and leaves writes for the leader or follower to take. The requests of
// a connection take effect and are answered in order, and a watch event leaves before any response
// that shows the change.

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <variant>

#include "engine/base/ring.hpp"
#include "engine/zookeeper/node.hpp"
#include "engine/zookeeper/server/scope.hpp"
#include "engine/zookeeper/server/watches.hpp"

namespace logarium::zookeeper {

// A client wants to continue its session here. Only the leader knows whether it may.
struct Revalidation {
  std::int64_t ticket = 0;
  SessionId session = 0;
  std::string password;
};
using ForLeader = std::variant<Transaction, Revalidation>;

class ClientPort {
 public:
  // Tickets must differ from those of earlier incarnations, whose transactions may still commit.
  explicit ClientPort(std::int64_t first_ticket) : next_ticket_(first_ticket) {}

  void accepted(const Scope& scope, const Accepted& input);
  [[nodiscard]] bool has(ConnectionId connection) const { return lines_.contains(connection); }
  // Lets go of a connection whose first message is a server's. False: it is not allowed to be one.
  [[nodiscard]] bool release(const Scope& scope, ConnectionId connection);
  // REQUIRES: has(connection).
  void received(const Scope& scope, ConnectionId connection, const Frame& frame);
  void forget(ConnectionId connection);
  void on_response_timer(const Scope& scope);
  // Closes connections that have been silent for too long.
  void on_tick(const Scope& scope);

  // While it does not serve, it closes every connection that has or wants a session.
  [[nodiscard]] bool serving() const { return serving_; }
  void start_serving() { serving_ = true; }
  void stop_serving(const Scope& scope);

  [[nodiscard]] std::optional<ForLeader> next_for_leader();
  // The sessions that were heard since the last call.
  [[nodiscard]] std::set<SessionId> take_heard() { return std::exchange(heard_, {}); }
  void revalidated(const Scope& scope, std::int64_t ticket, bool valid);
  // Executes the oldest uncommitted transaction, fires its watches and answers its client.
  // REQUIRES: there is one.
  Executed commit_next(const Scope& scope);

  [[nodiscard]] bool has_session(SessionId session) const { return sessions_.contains(session); }
  [[nodiscard]] std::size_t unanswered(ConnectionId connection) const;
  [[nodiscard]] ServerCounts counts() const;
  void describe(StateVisitor& v) const;

 private:
  enum class Stage : std::uint8_t { kNew, kOpening, kOpen };
  struct Line {
    std::uint16_t listener = 0;
    std::string host;
    Instant heard;
    Duration silence_max;
    Stage stage = Stage::kNew;
    SessionId session = 0;
    bool has_read_only = true;
    Ring<Frame> calls = {};  // unanswered
    std::size_t seen = 0;    // the writes among the first so many have gone to the leader
    std::optional<std::int64_t> last_write = {};  // its ticket
  };
  struct Outgoing {
    Instant due;
    ConnectionId connection;
    Frame frame;  // without a body: close the connection
  };

  void greet(const Scope& scope, ConnectionId connection, const ConnectRequest& hello);
  void open(const Scope& scope, ConnectionId connection, SessionId session);
  void advance(const Scope& scope, ConnectionId connection);
  void complete(const Scope& scope, ConnectionId connection, Response response);
  [[nodiscard]] Response answer(const Scope& scope, ConnectionId connection,
                                const Request& request);
  [[nodiscard]] Code set_watches(const Scope& scope, ConnectionId connection,
                                 const WatchList& list);
  [[nodiscard]] Code find_watches(ConnectionId connection, const Request& request);
  void fire(const Scope& scope, const WatchEvent& change);
  [[nodiscard]] std::int64_t new_ticket(ConnectionId connection);
  // None when the connection is gone.
  [[nodiscard]] std::optional<ConnectionId> redeem(std::int64_t ticket);
  void respond(const Scope& scope, ConnectionId connection, Packet::Content content);
  // After the responses that wait.
  void close(const Scope& scope, ConnectionId connection);
  void post(const Scope& scope, Outgoing outgoing);

  bool serving_ = false;
  std::map<ConnectionId, Line> lines_;
  std::map<SessionId, ConnectionId> sessions_;
  Watches data_watches_, child_watches_;
  std::int64_t next_ticket_;
  std::map<std::int64_t, ConnectionId> tickets_;
  // The last ticket that a closed connection has left open. The session's reads wait for it.
  std::map<SessionId, std::int64_t> left_writes_;
  Ring<ForLeader> for_leader_;
  std::set<SessionId> heard_;
  Ring<Outgoing> outbox_;
  TimerHandle response_timer_;
  std::int64_t received_ = 0, sent_ = 0;
};

}  // namespace logarium::zookeeper
