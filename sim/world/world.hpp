#pragma once
// World: a simulated cluster: nodes as processes on machines with clocks and disks, a network
// between them, and faults. It is the host of its nodes (engine/base/node.hpp): it gives inputs,
// performs effects, and orders everything by (time, sequence number).
//
// A World is a value. A copy continues identically; it shares what does not change (full chunks of
// files, messages, batches) and starts without observers. One owner, one thread, no globals.
//
// Time here is true time: nanoseconds since the world began. Each node sees its own clocks.
//
// What it does not do: choose faults (sim/scenario does), judge (sim/checkers does), record.

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "engine/base/digest.hpp"
#include "engine/base/ensure.hpp"
#include "engine/base/node.hpp"
#include "engine/base/note_host.hpp"
#include "engine/base/random.hpp"
#include "sim/workload/application.hpp"
#include "sim/world/answers.hpp"
#include "sim/world/network.hpp"
#include "sim/world/options.hpp"
#include "sim/world/process.hpp"
#include "sim/world/scheduler.hpp"
#include "sim/world/types.hpp"

namespace logarium::world {

class World {
 public:
  explicit World(const WorldOptions& options);
  World(const World&) = default;
  World(World&&) = default;
  World& operator=(const World&) = default;
  World& operator=(World&&) = default;
  ~World() = default;

  // ---- building -------------------------------------------------------------------------------
  // Adds a node slot; its process does not run yet. REQUIRES: the name is new.
  NodeIndex add_node(const NodeOptions& options);
  // The application that drives a client node by Commands. It is told started() after each
  // Started of its node. REQUIRES: the node has none and does not run.
  void attach(NodeIndex client, std::unique_ptr<workload::Application> application);
  // A setup for the node's next start (changed configs).
  void set_setup(NodeIndex node, NodeSetupRef setup);
  // A program for the node's next start in place of the one it was added with.
  void set_prototype(NodeIndex node, std::shared_ptr<const Node> prototype);
  // Latency, bandwidth and loss of one direction.
  void set_link(NodeIndex from, NodeIndex to, const LinkOptions& options);
  // All applications end their load at this true time, whatever their clocks show.
  void end_load_at(Instant end);
  // Connections to this endpoint reach the node, as those to its name do.
  void add_address(const Endpoint& endpoint, NodeIndex node) { by_address_[endpoint] = node; }
  // From the node's next start on `to` reaches it, and a connect to `from` gets no response.
  void move_at_next_start(NodeIndex node, const Endpoint& from, const Endpoint& to) {
    moves_[node] = {from, to};
  }
  [[nodiscard]] bool moves(NodeIndex node) const { return moves_.contains(node); }
  // The calendar says this now, on every machine whose clock is right.
  void set_calendar(WallTime time);
  // Called after every event, in the order of adding. Not owned; a copy has none. REQUIRES: it
  // outlives the world or is removed.
  void add_observer(Observer& observer);
  void remove_observer(Observer& observer);

  // ---- running --------------------------------------------------------------------------------
  // Lets one thing happen: at most one event, or something inside the host (a message held back, a
  // stale wake-up), which is no event. False when nothing is left, or after an ENSURE failed.
  bool step();
  // Steps while something is due at or before `until`, then sets now() to it. False after a failed
  // ENSURE.
  bool run_until(Instant until);
  // When the next thing happens; kNever when nothing is left.
  [[nodiscard]] Instant next_time() const { return scheduler_.next_time(); }
  [[nodiscard]] Instant now() const { return now_; }
  // Number of events so far.
  [[nodiscard]] std::uint64_t events() const { return counters_.events; }
  // Over all events so far; see README.md for what enters it.
  [[nodiscard]] std::uint64_t digest() const { return digest_.value(); }
  [[nodiscard]] const std::optional<EnsureReport>& failure() const { return failure_; }
  [[nodiscard]] const FaultCounts& fault_counts() const { return fault_counts_; }
  [[nodiscard]] const Counters& counters() const { return counters_; }

  // ---- looking --------------------------------------------------------------------------------
  [[nodiscard]] std::size_t size() const { return processes_.size(); }
  [[nodiscard]] std::optional<NodeIndex> find(std::string_view name) const;
  [[nodiscard]] const std::string& name(NodeIndex node) const { return at(node).name; }
  [[nodiscard]] const WorldOptions& options() const { return options_; }
  [[nodiscard]] NodeId node_id(NodeIndex node) const { return at(node).id; }
  [[nodiscard]] bool tried_old_address(NodeIndex node) const { return at(node).tried_old_address; }
  // For its next start.
  [[nodiscard]] const NodeSetupRef& setup(NodeIndex node) const { return at(node).setup; }
  [[nodiscard]] NodeKind kind(NodeIndex node) const { return at(node).kind; }
  [[nodiscard]] ProcessState state(NodeIndex node) const { return at(node).state; }
  [[nodiscard]] bool paused(NodeIndex node) const { return at(node).paused; }
  // It neither answers nor resets a connection.
  [[nodiscard]] bool silent(NodeIndex node) const {
    return paused(node) || state(node) == ProcessState::kOff;
  }
  // Its process runs, and its start time is not over yet.
  [[nodiscard]] bool starting(NodeIndex node) const {
    const Ring<WaitingInput>& waiting = at(node).waiting;
    return at(node).start_time > Duration{} && !waiting.empty() &&
           std::holds_alternative<Started>(waiting[0].input);
  }
  [[nodiscard]] Incarnation incarnation(NodeIndex node) const {
    return Incarnation(at(node).incarnation);
  }
  // Why the last process of a node that is down stopped by itself ("metadata log: ..."); empty when
  // it ended otherwise.
  [[nodiscard]] const std::string& gave_up(NodeIndex node) const { return at(node).gave_up; }
  // The running node; null unless state is kUp. Valid until the next change of the world.
  [[nodiscard]] const Node* node(NodeIndex node) const { return at(node).node.get(); }
  [[nodiscard]] const workload::Application* application(NodeIndex node) const {
    return at(node).application.get();
  }
  [[nodiscard]] const FileSystem& files(NodeIndex node) const { return at(node).disk.files(); }
  // The bits that rot() flipped since the node's disk was last empty.
  [[nodiscard]] const std::vector<Disk::Rot>& rotten(NodeIndex node) const {
    return at(node).disk.rotten();
  }
  // What is furthest behind with its work: a node's disk, by how long it has not rested, or a link
  // with a bandwidth, by how long a message waits for earlier ones.
  struct Behind {
    Duration by;
    std::string text;  // "the disk of broker-2 has had no rest for 3s"; empty when all is idle
  };
  [[nodiscard]] Behind most_behind() const;
  [[nodiscard]] bool lossy(NodeIndex a, NodeIndex b) const {
    return network_.links().lossy_between(a.value(), b.value());
  }
  [[nodiscard]] Duration round_trip(NodeIndex a, NodeIndex b) const {
    return network_.links().round_trip(a.value(), b.value());
  }
  [[nodiscard]] bool saturated(NodeIndex from, NodeIndex to) const {
    return network_.links().saturated(from.value(), to.value(), now_);
  }
  // The worst for the requests or responses on the connections that `client` has opened.
  [[nodiscard]] WindowUse window_use(NodeIndex client, NodeIndex server,
                                     Message::Direction way) const {
    return network_.window_use(client.value(), server.value(), way, now_);
  }
  [[nodiscard]] WindowWait longest_window_wait(NodeIndex client) const {
    return network_.longest_window_wait(client.value());
  }
  [[nodiscard]] const SocketBuffers& buffers(NodeIndex node) const {
    return network_.buffers(node.value());
  }
  // `only`: one connection of `a`, in place of all.
  [[nodiscard]] Obstacle obstacle(NodeIndex a, NodeIndex b,
                                  std::optional<ConnectionId> only = {}) const {
    return network_.obstacle(a.value(), b.value(), now_, only);
  }
  // Whether the node's connection has a long round trip, and a message is under way on it.
  [[nodiscard]] bool in_transit(NodeIndex node, ConnectionId connection) const {
    return network_.in_transit(node.value(), connection, now_);
  }
  // How long the node's disk has worked without a rest.
  [[nodiscard]] Duration disk_busy_for(NodeIndex node) const {
    return at(node).disk.busy_for(now_);
  }
  [[nodiscard]] bool disk_idle(NodeIndex node) const { return at(node).disk.idle(); }
  [[nodiscard]] bool disk_slowed(NodeIndex node) const { return at(node).disk.slowed(); }
  [[nodiscard]] Duration disk_backlog(NodeIndex node) const { return at(node).disk.backlog(); }
  [[nodiscard]] bool slowed(NodeIndex node) const { return at(node).slow_factor > 1; }
  // How long a slowed process takes for its waiting inputs and one more.
  [[nodiscard]] Duration input_delay(NodeIndex node) const;
  [[nodiscard]] Duration longest_input_delay(NodeIndex node) const {
    return at(node).longest_input_delay;
  }
  // Messages sent so far from one node to another. Entries keep their places; new ones come last.
  [[nodiscard]] std::vector<Traffic> traffic() const { return network_.links().traffic(); }
  // See links.hpp.
  [[nodiscard]] std::optional<Duration> longest_way(
      const std::vector<NodeIndex>& among = {}) const {
    return network_.links().longest_way(among);
  }
  [[nodiscard]] Now clock(NodeIndex node) const { return at(node).clock.read(now_); }
  // The state of every process, node and application, for comparing two worlds field by field.
  void describe(StateVisitor& v) const;

  // ---- processes ------------------------------------------------------------------------------
  // All of these take effect at once, between events. They return whether they took effect: a
  // crash of a node that does not run is none. `tag` is what the fault's notes carry.

  // Starts (or restarts) the process: ProcessStarted, then Started as the next event.
  bool start(NodeIndex node);
  // Asks for an orderly stop (ShutdownRequested).
  bool request_shutdown(NodeIndex node);
  // Gives the node a command of the owner's own (an admin action). Applications use ids of their
  // own; REQUIRES: `id` is not one of them.
  bool command(NodeIndex node, CommandId id, CommandRef command);
  // Tells the application of a client node. False when its process does not run or stands still.
  bool instruct(NodeIndex client, const workload::Instruction& instruction);
  // An event of the node with notes that its owner makes for it.
  void tell(NodeIndex node, std::span<const Note> notes);
  // The process dies, the machine runs on: the page cache stays.
  bool crash(NodeIndex node, FaultTag tag = {});
  // The same, as a consequence of something else: it does not count as a fault.
  void kill(NodeIndex node);
  // The machine dies: what is not synced is lost, peers hear nothing. Also of a stopped process.
  bool power_loss(NodeIndex node, FaultTag tag = {});
  // SIGSTOP and SIGCONT: inputs and timers wait, the machine's disk and network go on.
  bool pause(NodeIndex node, FaultTag tag = {});
  bool resume(NodeIndex node);
  // Empties the disk; a running process crashes first.
  bool wipe(NodeIndex node, FaultTag tag = {});
  // Each input keeps the node busy for handling_time * factor. 1 switches it off.
  bool slow(NodeIndex node, std::int64_t factor, FaultTag tag = {});

  // ---- network --------------------------------------------------------------------------------
  FaultId begin(const LinkFault& fault, FaultTag tag = {});
  // Resets all connections between two nodes. False when there is none.
  bool reset_connections(NodeIndex a, NodeIndex b, FaultTag tag = {});

  // Has servers answer requests with an error (answers.hpp).
  FaultId begin(const AnswerFault& fault, FaultTag tag = {});
  // One node more on a side of a running LinkFault, or among the senders of an AnswerFault.
  void add_to_side(FaultId fault, Links::Side side, NodeIndex node);
  // For faults that select by topic: newer requests have the id in place of the name.
  void name_topic(Uuid id, const std::string& name);
  // Of a running LinkFault or AnswerFault; null for any other.
  [[nodiscard]] const Tally* tally(FaultId fault) const;

  // ---- disks ----------------------------------------------------------------------------------
  FaultId begin(NodeIndex node, const DiskFault& fault, FaultTag tag = {});
  // Flips one seeded bit in a file whose path starts with `path_prefix`. False when there is none.
  bool rot(NodeIndex node, std::string_view path_prefix, FaultTag tag = {});

  // ---- TLS ------------------------------------------------------------------------------------
  // Empty without TLS, and for the expiry of a client that has no certificate.
  std::optional<FaultId> begin(NodeIndex node, const HandshakeFault& fault, FaultTag tag = {});
  // Only a lab's clients can tell the new certificate from the old one.
  bool rotate_certificate(NodeIndex node);
  [[nodiscard]] std::uint32_t certificates_rotated(NodeIndex node) const {
    return at(node).certificates_rotated;
  }
  [[nodiscard]] bool certificate_expired(NodeIndex node) const;
  // Whether that also fails the connections that the node opens.
  [[nodiscard]] bool cannot_open_tls(NodeIndex node) const;
  [[nodiscard]] Duration handshake_delay(NodeIndex node) const;
  // A real socket has met such a fault of the node.
  void count_effect(FaultKind kind, NodeIndex node) {
    fault_counts_.add(kind);
    ++at(node).handshakes[kind];
  }
  // The part of fault_counts() that a fault of the node's disk or handshakes has caused.
  [[nodiscard]] std::uint64_t handshakes_at(NodeIndex node, FaultKind kind) const;
  [[nodiscard]] std::uint64_t disk_effects(NodeIndex node, FaultId fault) const {
    return at(node).disk.effects(fault);
  }
  // Whether `from` has an open connection to `to`.
  [[nodiscard]] bool connected(NodeIndex from, NodeIndex to) const {
    return network_.connected(from.value(), to.value());
  }

  // Ends a fault that begin() returned. False when it does not run (any more).
  bool end(FaultId fault);
  // Ends everything that goes on: link, answer and disk faults, pauses, slowness, drift and
  // offsets. Down processes stay down.
  void end_all_faults();

  // ---- clocks ---------------------------------------------------------------------------------
  bool set_drift(NodeIndex node, std::int64_t ppm, FaultTag tag = {});
  bool set_wall_offset(NodeIndex node, Duration offset, FaultTag tag = {});
  bool step_wall(NodeIndex node, Duration by, FaultTag tag = {});
  // Back to what the machine's clocks were when it was added.
  bool restore_drift(NodeIndex node);
  bool restore_wall_offset(NodeIndex node);

 private:
  struct RunningFault {
    FaultKind kind = FaultKind::kCut;
    std::optional<NodeIndex> disk;  // of a disk fault
    std::vector<NodeIndex> nodes;   // that the notes name
    FaultTag tag;
    std::vector<note::FaultSide> sides = {};  // of a fault of links, by node
    Duration delay = {};                      // of a slow handshake
  };
  // Watchers belong to an owner, not to the value: a copy has none.
  struct Observers {
    std::vector<Observer*> list;
    Observers() = default;
    Observers(const Observers&) {}
    Observers(Observers&&) = default;
    Observers& operator=(const Observers&) { return *this; }
    Observers& operator=(Observers&&) = default;
    ~Observers() = default;
  };
  // Memory that is used again; holds nothing between steps.
  struct Scratch {
    Effects effects;
    Effects host;
    workload::Calls calls;
    std::vector<std::byte> wire;
    Scratch() = default;
    Scratch(const Scratch&) {}
    Scratch(Scratch&&) = default;
    Scratch& operator=(const Scratch&) { return *this; }
    Scratch& operator=(Scratch&&) = default;
    ~Scratch() = default;
  };

  [[nodiscard]] const Process& at(NodeIndex node) const { return processes_[node.value()]; }
  [[nodiscard]] Process& at(NodeIndex node) { return processes_[node.value()]; }
  [[nodiscard]] NetworkScope scope() {
    return {now_, scheduler_, fault_counts_, counters_.events, lost_};
  }

  // world.cpp: the loop and one event
  void happen(Pending& pending);
  [[nodiscard]] static Network::Answer answer_of(const Process& target);
  template <class T>
  void give_arrival(Pending& pending, const std::optional<Network::Arrival>& arrival);
  void disk_done(NodeIndex node, Pending& pending);
  void wake(NodeIndex node);
  void reschedule_wake(NodeIndex node);
  // An input comes while the node is paused, busy, or has earlier ones waiting.
  [[nodiscard]] bool held(const Process& process) const {
    return process.paused || process.busy_until > now_ || !process.waiting.empty();
  }
  // Delivers the input now, or lets it wait.
  void give(NodeIndex node, std::uint64_t hash, Origin origin, Input& input);
  void schedule_drain(NodeIndex node);
  void drain(NodeIndex node, std::uint32_t incarnation);
  void deliver(NodeIndex node, std::uint64_t hash, Origin origin, const Input& input);
  // The node's step and what the host makes of it; how the process ends, if it does.
  std::optional<note::EndCause> handle(const EventView& event, std::uint64_t hash);
  void count_injected(const Effects& effects);
  void publish(EventView event);
  void drive(NodeIndex node, const Now& now, const Input& input, const Effects& effects);
  void issue_calls(NodeIndex node);
  // Runs what may fail an ENSURE: nodes, applications, observers, the host itself. False when one
  // failed; it is charged to the active node.
  template <class F>
  bool guarded(F&& run) {
    try {
      run();
      return !failure_;
    } catch (const EnsureFailure& failed) {
      in_observer_ = false;
      // The first one counts: what comes of it is no news.
      if (!failure_) failure_ = EnsureReport{counters_.events, now_, active_, failed.what()};
      return false;
    }
  }

  struct Performer;
  // world_effects.cpp: what a step asked for; folds it into `hash`. Returns how the process ends.
  std::optional<note::EndCause> perform(NodeIndex node, const Effects& effects,
                                        std::uint64_t& hash);
  void send(NodeIndex node, const Send& effect, std::uint64_t& hash);
  void transmit(NodeIndex node, ConnectionId connection, const Exchange& exchange,
                std::uint64_t& hash);
  void open_connection(NodeIndex node, const Connect& effect);
  void schedule_disk(NodeIndex node);
  void schedule_disk_at(NodeIndex node, Disk::Due due);

  // world_tls.cpp
  void connection_requested(Pending& pending);
  [[nodiscard]] bool has_certificate(NodeIndex node) const;

  // world_exchanges.cpp: requests and responses while faults choose among them.
  [[nodiscard]] bool selects() const { return !answers_.idle() || network_.links().any_selects(); }
  void send_request(NodeIndex client, const Send& effect, std::uint64_t& hash);
  void send_response(NodeIndex server, const Send& effect, std::uint64_t& hash);
  void receive_request(NodeIndex server, Origin origin, Received& received);

  // world_faults.cpp: processes, faults and the host's notes, which are gathered and then
  // published as one event of a node.
  void host_note(Note note);
  void publish_host_notes(NodeIndex node);
  void began(FaultKind kind, FaultTag tag);
  void ended(FaultKind kind, FaultTag tag);
  void forget_waiting(NodeIndex node);
  void forget_process(NodeIndex node, note::EndCause cause);
  void end_process(NodeIndex node, note::EndCause cause);
  // An input for the node's running incarnation, next at this time.
  Input& schedule_input(NodeIndex node);
  FaultId remember(RunningFault fault);
  bool change_clock(NodeIndex node, std::int64_t ppm, Duration offset, FaultTag tag);

  WorldOptions options_;
  Random root_;
  Instant now_{0};
  Instant load_end_{0};
  Scheduler scheduler_;
  Network network_;
  Answers answers_;
  Exchanges exchanges_;
  std::vector<Process> processes_;
  std::map<std::string, NodeIndex, std::less<>> by_name_;
  std::map<Endpoint, std::optional<NodeIndex>> by_address_;   // empty: its node has moved
  std::map<NodeIndex, std::pair<Endpoint, Endpoint>> moves_;  // from, to
  std::map<FaultId, RunningFault> running_faults_;
  bool any_tls_fault_ = false;                                   // has begun
  std::vector<Uuid> internal_topics_{kMetadataPartition.topic};  // their records have no weight
  FaultId next_fault_{1};
  Digest digest_;
  Counters counters_;
  FaultCounts fault_counts_;
  std::vector<LostMessage> lost_;  // since the last event
  std::optional<EnsureReport> failure_;
  NodeIndex active_;  // of the running or latest event
  bool in_observer_ = false;
  Observers observers_;
  Scratch scratch_;
};

}  // namespace logarium::world
