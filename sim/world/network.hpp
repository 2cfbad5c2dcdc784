#pragma once
// Network: connections between nodes, in the manner of TCP (or, opt-in, of datagrams over a
// connection). It decides when messages, closes and resets arrive and puts them into the
// scheduler; the world hands arriving things back to it and passes on what comes out.
//
// A connection has two ends, 0 (connecting) and 1 (accepting). A direction is named by the end it
// leads to. A direction that loses a message (packet loss, a cut link, a target without power)
// holds it and all later ones back in order and retransmits with doubling timeouts; after the last
// one the sending end is reset, and the other end learns it from its keepalive, or from sending.

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "engine/base/input.hpp"
#include "engine/base/search_hints.hpp"
#include "sim/world/links.hpp"
#include "sim/world/ring.hpp"
#include "sim/world/scheduler.hpp"
#include "sim/world/types.hpp"
#include "sim/world/window.hpp"

namespace logarium::world {

// What the network needs of its world during one call.
struct NetworkScope {
  Instant now;
  Scheduler& scheduler;
  FaultCounts& counts;
  std::uint64_t event = 0;         // that sends
  std::vector<LostMessage>& lost;  // gathers the messages that will never arrive
};

class Network {
 public:
  Network(const NetworkOptions& options, Random root) : links_(options, root) {}

  void add_node(std::string_view name, const SocketBuffers& buffers) {
    ends_.push_back({});
    ends_.back().buffers = buffers;
    powered_.push_back(true);
    links_.add_node(name);
  }
  [[nodiscard]] const SocketBuffers& buffers(std::uint32_t node) const {
    return ends_[node].buffers;
  }
  [[nodiscard]] Links& links() { return links_; }
  [[nodiscard]] const Links& links() const { return links_; }
  void begin_fault(NetworkScope scope, FaultId id, const LinkFault& fault);
  // Where no fault slows a link any more, what is still under way arrives as it would have without
  // the fault, but not before now.
  void end_fault(NetworkScope scope, FaultId id);

  // ---- asked for by a node's effects ----
  void connect(NetworkScope scope, std::uint32_t from, std::uint32_t incarnation, ConnectionId id,
               std::uint32_t to, std::shared_ptr<const std::string> principal = nullptr);
  // The endpoint's host does not exist.
  static void refuse(NetworkScope scope, std::uint32_t from, std::uint32_t incarnation,
                     ConnectionId id);
  // Messages on a connection that is not open (any more) vanish; the node is being told.
  void send(NetworkScope scope, std::uint32_t from, ConnectionId id, const Exchange& exchange,
            std::uint64_t hash, std::int64_t bytes);
  // The node at the other end; empty when there is no such connection.
  [[nodiscard]] std::optional<NodeIndex> peer(std::uint32_t from, ConnectionId id) const;
  // Whether send() needs the size of a message.
  [[nodiscard]] bool measured(std::uint32_t from, ConnectionId id) const;
  void disconnect(NetworkScope scope, std::uint32_t from, ConnectionId id);

  // ---- arrivals; what is returned is for the node now ----
  struct Arrival {
    std::uint32_t node = 0;
    std::uint32_t incarnation = 0;
    ConnectionId connection;
  };
  struct Caller {
    std::optional<std::uint32_t> node;             // empty: it has given the connection up
    std::shared_ptr<const std::string> principal;  // Connect::principal
  };
  [[nodiscard]] Caller caller(const Pending& pending) const;
  // Lets a connection request come again after a round trip and `delay`. False when it has done so
  // already, or the link is cut. REQUIRES: it has a caller.
  bool begin_handshake(NetworkScope scope, const Pending& pending, Duration delay);
  enum class Answer : std::uint8_t { kAccept, kRefuse, kSilence };
  // A connection request reached its target, which answers. With kAccept the target gets
  // Accepted on the returned arrival unless the link was cut meanwhile.
  std::optional<Arrival> on_connect(NetworkScope scope, const Pending& pending, Answer answer,
                                    std::uint32_t incarnation);
  std::optional<Arrival> on_connected(NetworkScope scope, const Pending& pending);
  std::optional<Arrival> on_connect_failed(NetworkScope scope, const Pending& pending);
  // The message of `pending` may be given to the returned arrival; otherwise it was held back or
  // came too late.
  std::optional<Arrival> on_message(NetworkScope scope, Pending& pending);
  std::optional<Arrival> on_close(NetworkScope scope, const Pending& pending);
  std::optional<Arrival> on_keepalive(NetworkScope scope, const Pending& pending);
  std::optional<Arrival> on_retransmit(NetworkScope scope, const Pending& pending);
  void on_transmitted(NetworkScope scope, const Pending& pending);
  void on_window_opened(NetworkScope scope, const Pending& pending);

  // ---- asked for by processes and faults ----
  // A process crashes: only what fits into its sockets' buffers still leaves a narrow link.
  void keep_socket_buffers(NetworkScope scope, std::uint32_t node);
  // A process ended and its machine runs on: its peers hear it after one latency.
  void process_ended(NetworkScope scope, std::uint32_t node);
  // The machine lost its power: silence.
  void power_lost(NetworkScope scope, std::uint32_t node);
  void power_restored(std::uint32_t node) { powered_[node] = true; }
  // Both ends of all connections between two nodes are reset. Returns how many.
  std::uint64_t reset_between(NetworkScope scope, std::uint32_t a, std::uint32_t b);

  // The worst on any connection of `a` to `b`.
  [[nodiscard]] Obstacle obstacle(std::uint32_t a, std::uint32_t b, Instant now,
                                  std::optional<ConnectionId> only) const;
  [[nodiscard]] bool in_transit(std::uint32_t node, ConnectionId id, Instant now) const;
  [[nodiscard]] bool connected(std::uint32_t from, std::uint32_t to) const;
  [[nodiscard]] WindowWait longest_window_wait(std::uint32_t node) const {
    return ends_[node].longest_wait;
  }
  [[nodiscard]] WindowUse window_use(std::uint32_t client, std::uint32_t server,
                                     Message::Direction way, Instant now) const;
  // The link whose bandwidth or window needs the longest for what it has to send, and how long.
  struct Behind {
    std::uint32_t from = 0, to = 0;
    Duration by;
  };
  [[nodiscard]] Behind most_behind(Instant now) const;
  // Open or opening connections of one node.
  [[nodiscard]] std::size_t connections(std::uint32_t node) const {
    return ends_[node].by_id.size();
  }

 private:
  static constexpr Duration kLongWay = milliseconds(50);  // a network that adds to waits

  enum class EndState : std::uint8_t {
    kNone,     // end 1 before it accepted
    kOpening,  // end 0 before it heard of the consent
    kOpen,
    kClosed,    // closed; the peer is being told
    kVanished,  // gone without a word
  };
  struct Held {
    Frame frame;
    std::uint64_t hash = 0;
    Origin origin;
    Hindrance hindrance = {};  // it arrives no earlier, as its link decided when it was sent
  };
  // A message that waits for its link's bandwidth or for the window.
  struct Unsent {
    Held message;
    Passage passage;  // as if it had left when it was queued
    Instant queued;
    std::int64_t bytes = 0;
    Sent sent = {};
    bool counted = false;  // by a fault that limits the link
  };
  // A direction's place among those that share a link.
  struct Turn {
    std::uint32_t connection = 0, generation = 0;
    unsigned side = 0;
    Duration left;
  };
  // Something under way towards an end.
  struct UnderWay {
    std::uint64_t number = 0;  // in the scheduler
    Instant arrival;
    Instant earliest;  // it also waits for those ahead of it
    Hindrance hindrance;
  };
  // The direction that leads to an end, and that end.
  struct End {
    std::uint32_t node = 0;
    std::uint32_t incarnation = 0;
    ConnectionId id;
    EndState state = EndState::kNone;
    bool retransmitting = false;  // a kRetransmit is scheduled
    bool unacknowledged = false;  // a message arrived, and its acknowledgement was lost
    bool keepalive = false;       // a kKeepalive is scheduled
    bool silenced = false;        // by a filter: nothing comes through any more
    bool takes_turns = false;     // it is in `turns_`, or waits for its window
    std::int32_t retries = 0;     // retransmissions that were lost
    std::uint32_t overtaken = 0;  // the first so many of `held` were under way when they were lost
    Instant heard{0};             // when the end last received anything
    LinkIndex link = 0;           // of the direction
    Instant last_arrival{0};      // nothing on this direction arrives before it
    std::vector<Held> held;       // blocked messages, in order
    Ring<UnderWay> slowed;        // from the first on that a fault slowed; else empty
    Ring<Unsent> unsent;
    std::int64_t unsent_bytes = 0;
    Window window{};
  };
  struct Connection {
    End ends[2];
    std::uint32_t generation = 0;
    bool used = false;
    bool handshake_begun = false;
    std::shared_ptr<const std::string> principal;
  };
  // Which connection and end a node's id names.
  struct Name {
    std::uint64_t id = 0;
    std::uint32_t connection = 0;
    std::uint8_t side = 0;
  };
  struct NodeEnds {
    std::vector<Name> by_id;  // sorted by id
    SearchHints hints;
    std::uint64_t next_accepted = 1;
    SocketBuffers buffers;
    WindowWait longest_wait;
  };

  [[nodiscard]] const Name* find(std::uint32_t node, ConnectionId id) const;
  void bind(std::uint32_t node, ConnectionId id, std::uint32_t connection, std::uint8_t side);
  // Ends an end: its node's id names nothing any more. Frees the connection with its last end.
  void unbind(NetworkScope scope, std::uint32_t connection, unsigned side, EndState state);
  [[nodiscard]] std::uint32_t make();
  [[nodiscard]] bool stale(const Pending& pending) const;
  [[nodiscard]] static bool live(const End& end) {
    return end.state == EndState::kOpen || end.state == EndState::kOpening;
  }
  // Nothing gets through towards this end at present.
  [[nodiscard]] bool blocked(const End& end) const;
  Pending& schedule(NetworkScope scope, Instant when, PendingKind kind, std::uint32_t connection,
                    unsigned side);
  // When something arrives, behind what is ahead of it. It must be the next thing that is
  // scheduled.
  [[nodiscard]] Instant line_up(NetworkScope scope, End& to, Instant earliest,
                                const Hindrance& hindrance = {}) const;
  void bring_forward(Instant now, End& to, std::vector<Scheduler::Move>& moves) const;
  // The last byte of the message leaves its sender.
  void depart(NetworkScope scope, std::uint32_t connection, unsigned side, Held message,
              const Passage& passage);
  void hold(NetworkScope scope, std::uint32_t connection, unsigned side, Held message);
  // Starts the direction's retransmission timer, unless it runs.
  void retransmit_later(NetworkScope scope, std::uint32_t connection, unsigned side);
  // A retransmission came through: all that was held back follows.
  void release_held(NetworkScope scope, std::uint32_t connection, unsigned side);
  // A SYN (kConnect) or its answer (kConnected) was lost, after so many retransmissions.
  void retry_handshake(NetworkScope scope, PendingKind kind, std::uint32_t connection,
                       std::uint8_t retries);
  // Starts the end's keepalive timer, unless it runs. It runs only where a probe can fail.
  void watch_idle(NetworkScope scope, std::uint32_t connection, unsigned side);
  void schedule_message(NetworkScope scope, Instant when, std::uint32_t connection, unsigned side,
                        Held message);
  // The message will not arrive; all that are held back for an end will not.
  static void drop(NetworkScope scope, std::uint32_t to, const Frame& frame, Origin origin);
  static void drop_held(NetworkScope scope, End& end);
  // Those, and all that are not sent yet.
  static void drop_all(NetworkScope scope, End& end);
  void tell_peer(NetworkScope scope, std::uint32_t connection, unsigned closing_side);
  // Both ends learn of a reset at `when`.
  void reset(NetworkScope scope, std::uint32_t connection, Instant when);
  // The end is gone now, and its peer is not told.
  std::optional<Arrival> lose(NetworkScope scope, std::uint32_t connection, unsigned side);
  [[nodiscard]] const TcpOptions& tcp() const { return links_.options().tcp; }
  // The retransmission timeout after so many retransmissions.
  [[nodiscard]] Duration backoff(Duration first, std::int32_t retries) const;

  // network_bandwidth.cpp
  void size_windows(Connection& connection) const;
  // Zero where windows do not apply.
  [[nodiscard]] Duration round_trip(const Connection& connection) const;
  // True if the message needs no turn. Then it counts as sent.
  [[nodiscard]] bool leaves_at_once(Instant now, Connection& connection, End& to,
                                    std::int64_t bytes);
  // False if the direction must wait for its window.
  [[nodiscard]] bool has_room(NetworkScope scope, const Turn& turn);
  void shorten_round_trips(NetworkScope scope);
  // Of the end that sends towards `side`.
  [[nodiscard]] std::int64_t send_buffer(const Connection& connection, unsigned side) const;
  void keep_socket_buffer(NetworkScope scope, const Name& sender);
  // The sender closes: its unfinished writes are lost.
  void give_up_writes(NetworkScope scope, const Name& sender);
  void queue_up(NetworkScope scope, std::uint32_t connection, unsigned side, Unsent message);
  void take_turns(NetworkScope scope, std::uint32_t connection, unsigned side);
  // False if the direction cannot send now. Then it waits for a retransmission, or sends its FIN.
  [[nodiscard]] bool keeps_turn(NetworkScope scope, const Turn& turn);
  void transmit(NetworkScope scope, LinkIndex link);
  static void drop_unsent(NetworkScope scope, End& end);
  [[nodiscard]] static std::int64_t bytes_left(const End& to);
  // How long the link needs for up to so many bytes of each connection.
  [[nodiscard]] Duration backlog(LinkIndex link, std::int64_t bytes_each) const;

  Links links_;
  std::map<LinkIndex, Ring<Turn>> turns_;  // the first of each is being transmitted
  std::vector<Connection> connections_;
  std::vector<std::uint32_t> free_;
  std::vector<NodeEnds> ends_;  // by node
  std::vector<bool> powered_;   // the same
  // The end that got the last message, with its node: most messages are sent in response to it.
  std::optional<std::pair<std::uint32_t, Name>> last_receiver_;
};

}  // namespace logarium::world
