#pragma once
// Inbound: the serving end of a node's connections. As with Kafka's muted channel one request per
// connection is in progress; the next one is handed out after the answer, so responses leave in
// request order. Requests of one process to itself (loopback) come through here too.
//
// What it does not do: look into messages. Handlers take a Request from next() and later, in this
// step or any other, answer it by id.

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "engine/base/node.hpp"
#include "engine/base/ring.hpp"
#include "engine/base/search_hints.hpp"
#include "engine/rpc/request.hpp"

namespace logarium::rpc {

class Inbound {
 public:
  // Requests that may wait on one connection behind the one in progress. A connection that sends
  // more is closed in the simulator; a live host stops reading before that.
  static constexpr std::size_t kWaitingMax = 1'000'000;

  void accepted(ConnectionId connection, std::uint16_t listener, std::string peer_host = {},
                std::string principal = {});
  // The connection has authenticated. Call it before the answer that releases its next request.
  void set_principal(ConnectionId connection, std::string principal);
  // Closes the connection, if it still exists.
  void disconnect(StepContext& ctx, ConnectionId connection);
  // Forgets the connection; answers to its requests are dropped silently from now on.
  void disconnected(ConnectionId connection);
  // A request frame. Frames of unknown connections are dropped (they raced with a disconnect).
  void received(StepContext& ctx, ConnectionId connection, const Frame& frame,
                std::optional<std::int16_t> injected_error = std::nullopt);
  // A request of a machine of this process; its answer comes back through take_loopback().
  RequestId local(const MessageRef& body, std::int16_t api_version);

  // Whether next(), take_loopback() or take_held() may have something.
  [[nodiscard]] bool has_work() const {
    return !ready_.empty() || !local_.empty() || !loopback_.empty() || !held_.empty();
  }
  // The next request to handle; empty when every connection is idle or has one in progress.
  [[nodiscard]] std::optional<Request> next() {
    if (!local_.empty()) return local_.pop_front();
    if (!ready_.empty()) return ready_.pop_front();
    return std::nullopt;
  }
  // Sends the answer and releases the connection's next request. Each id is answered once.
  void answer(StepContext& ctx, RequestId id, MessageRef response);
  // Releases the connection without a response (acks=0).
  void finish_silently(RequestId id);
  // Closes the connection of the request (unknown API, malformed use).
  void close(StepContext& ctx, RequestId id);
  // Whether the request can still be answered; false after its connection is gone.
  [[nodiscard]] bool waiting(RequestId id) const;

  // Of the request's header. REQUIRES: waiting(id).
  [[nodiscard]] std::int32_t correlation_id(RequestId id) const { return find(id)->correlation_id; }

  // Null when the connection is gone.
  [[nodiscard]] const Caller* caller(ConnectionId connection) const;
  // Requests of the connection that wait or are in progress.
  [[nodiscard]] std::size_t unanswered(ConnectionId connection) const;
  [[nodiscard]] bool has_waiting(ConnectionId connection) const;
  // Of the connections on which such a request waits. Linear in all waiting requests.
  [[nodiscard]] Queue queue_of(std::int16_t api_key, std::string_view client_id) const;

  struct LoopbackAnswer {
    RequestId id;
    MessageRef response;
  };
  [[nodiscard]] std::optional<LoopbackAnswer> take_loopback() {
    if (loopback_.empty()) return std::nullopt;
    return loopback_.pop_front();
  }

  // The stages of a server that look at an answer before it leaves.
  enum class Holder : std::uint8_t { kEnvelope, kQuotas, kAuthorization };
  // The answer to this request does not leave at once. It comes out of take_held() and goes on with
  // release(), in the same step. Of several holders, the last one to ask gets the answer first.
  // REQUIRES: the request is in progress.
  void hold_answer(const Request& request, Holder holder);
  struct HeldAnswer {
    Request request;      // as given to hold_answer()
    MessageRef response;  // null: there is none (acks=0)
    Holder holder = Holder::kQuotas;
  };
  [[nodiscard]] std::optional<HeldAnswer> take_held() {
    if (held_.empty()) return std::nullopt;
    return held_.pop_front();
  }
  // With kMute the connection's next request waits until unmute() (KIP-219).
  enum class Then : std::uint8_t { kGoOn, kMute };
  void release(StepContext& ctx, const HeldAnswer& held, Then then);
  // Does nothing when the connection is gone.
  void unmute(ConnectionId connection);

  void describe(StateVisitor& v) const;

 private:
  struct Waiting {
    Frame frame;
    std::optional<std::int16_t> injected_error;
  };
  struct Connection {
    ConnectionId id;
    std::uint16_t listener = 0;
    std::shared_ptr<const Caller> caller;
    std::optional<RequestId> in_progress;
    Ring<Waiting> waiting;            // behind the one in progress
    std::vector<HeldAnswer> to_hold;  // the one in progress, once for each hold_answer()
    bool muted = false;
    void describe(StateVisitor& v) const;
  };
  struct InProgress {
    RequestId id;
    ConnectionId connection;  // 0: this process itself
    std::int32_t correlation_id = 0;
    std::int16_t api_version = 0;
    void describe(StateVisitor& v) const;
  };
  // Puts an idle connection's next request in progress.
  void begin(Connection& connection, Waiting next);
  [[nodiscard]] Connection* find(ConnectionId connection);
  [[nodiscard]] const Connection* find(ConnectionId connection) const;
  [[nodiscard]] const InProgress* find(RequestId id) const;
  // Takes the request out of progress; empty when its connection is gone.
  std::optional<InProgress> finish(RequestId id);
  // Whether the answer was put aside for take_held().
  bool hold(RequestId id, const MessageRef& response);
  void drop_connection(ConnectionId connection);

  std::vector<Connection> connections_;  // ascending ids
  SearchHints connection_hints_;
  std::vector<InProgress> in_progress_;  // ascending ids: new ones go to the end
  // In progress, but not handed out yet: of connections, and of this process itself, which go
  // first.
  Ring<Request> ready_, local_;
  Ring<LoopbackAnswer> loopback_;
  Ring<HeldAnswer> held_;
  std::vector<HeldAnswer> local_to_hold_;  // as Connection::to_hold, for all of the loopback
  std::size_t to_hold_ = 0;                // entries in all these lists
  std::uint64_t next_id_ = 1;
};

}  // namespace logarium::rpc
