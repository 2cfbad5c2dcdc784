#pragma once
// Driver: carries a run from start to end: starts the servers, has the topics created, starts the
// clients when the cluster is ready, applies each fault when its trigger fires, heals, and says
// when the cluster should be at rest. A value: a copy continues identically (once it observes the
// copied world).
//
// It watches the world as an Observer and acts between events: a trigger fires after the host has
// taken over the event's effects and before the next event. Time in a plan counts from *ready*.
//
// Use:  Built built = build(plan);  Driver driver(plan, built.roster);
//       built.world.add_observer(driver);
//       driver.start(built.world);
//       while (driver.step(built.world)) { ... }
// What it does not do: judge. Whether all is at rest is for its user to find (sim/run), who then
// stops stepping; at the deadline step() returns false.
//
// A lab's run is *open*: it gets faults and real clients while it goes on.

#include <algorithm>
#include <array>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "engine/base/note_security.hpp"
#include "sim/scenario/budget.hpp"
#include "sim/scenario/build.hpp"
#include "sim/scenario/commands.hpp"
#include "sim/scenario/plan.hpp"
#include "sim/scenario/triggers.hpp"
#include "sim/scenario/watch.hpp"
#include "sim/scenario/world_backend.hpp"
#include "sim/world/world.hpp"

namespace logarium::scenario {

enum class Stage : std::uint8_t {
  kStarting,  // until brokers are unfenced and the topics have leaders
  kChaos,
  kQuiesce,  // healed; producers send no more
  kOver,     // the deadline has passed, ready never came, or a node failed an ENSURE
};
[[nodiscard]] std::string_view stage_name(Stage stage);

// What became of one fault of the plan.
struct FaultOutcome {
  std::uint64_t fired = 0;
  std::uint64_t applied = 0;      // took effect
  std::uint64_t not_applied = 0;  // its target named nothing, or was in no state for it
  std::uint64_t over_budget = 0;  // left out to keep the budget
  std::set<Idle> why_not;         // it was not applied
  std::map<Idle, std::set<std::string>> missed;  // it was applied, but not to these targets
  bool too_late = false;                         // it was still due when chaos ended
  bool ended_at_once = false;                    // its `until` held when it began
  bool never_ended = false;                      // it still waited for its `until` when chaos ended
  std::uint64_t dormant = 0;        // applied, but none of its processes ran while it lasted
  std::uint64_t needless = 0;       // applied, but AdminFault::changes_nothing()
  std::uint64_t denials = 0;        // of its user's requests or logins, until it was undone
  std::vector<CommandId> commands;  // given to the admin client, in this order
  std::set<CommandId> conflicting;  // of those: they create a topic that exists in another form
  world::Tally tally;               // with Fires::kOnEachHit: of the times that it has ended
  Duration early;                   // expire: the most that a deadline came before its time
  bool continued_other = false;     // it kept the state of another fault beyond that one's end
  bool withdrawn = false;           // it fires no more
  std::uint64_t occurrences = 0;    // that its `when` had counted by then
};

// Where a fault stands now.
struct Progress {
  world::Tally tally;             // with Fires::kWhenInjected: the times that it was applied
  bool waiting = false;           // for its trigger
  bool on = false;                // it goes on and is not spent
  std::uint64_t effects = 0;      // what the world has counted of it, such as refused handshakes
  bool asking = false;            // a node has not answered it yet
  std::uint64_t occurrences = 0;  // that its `when` has counted
};

// A request of the admin client that took more than a second.
struct LateAnswer {
  std::size_t fault = 0;
  CommandId command;
  Instant asked, answered;
};

enum class Openness : std::uint8_t {
  kClosed,
  kOpen,     // and it takes the plan's course
  kEndless,  // open, and chaos does not end
};

// One fault as it was applied: enough to write it into a scenario file again.
struct Realised {
  std::size_t fault = 0;    // index into the plan's faults
  std::uint64_t event = 0;  // after which
  Duration at;              // since ready
  std::vector<world::NodeIndex> nodes, from, to;
  std::optional<Duration> lasted;                // of what was ended by an action
  std::uint64_t strike = 0;                      // Driver::strikes() then
  std::vector<world::NodeIndex> kept_down = {};  // by another fault, when this one ended
  std::vector<world::NodeIndex> stopping = {};   // still, when it ended
};

class Driver final : public world::Observer {
 public:
  // A cluster that is not ready after so long never will be.
  static constexpr Duration kReadyMax = seconds(120);
  static constexpr Duration kReadyBacklogMax = milliseconds(250);  // of a disk

  Driver(PlanRef plan, RosterRef roster, Openness openness = Openness::kClosed);

  // Starts the servers and the admin client. Call once, after add_observer.
  void start(world::World& world);
  // Lets one thing happen in the world, or performs what is due. False when the run is over.
  bool step(world::World& world);
  void on_event(const world::EventView& event) override;
  // Goes on for so long after the deadline, as if the plan had said so. REQUIRES: healed, and over.
  void prolong(Duration by);
  // Whether the next step() performs what is due, such as a fault, instead of an event.
  [[nodiscard]] bool acts_next(const world::World& world) const {
    return next_due() <= world.now() || next_due() < world.next_time();
  }
  // When step() has something to do next.
  [[nodiscard]] Instant next_time(const world::World& world) const {
    return std::min(next_due(), world.next_time());
  }

  // ---- of an open run (driver_open.cpp) ---------------------------------------------------------
  // They become the plan's last faults. Times count from now; without a trigger a fault strikes
  // now. REQUIRES: the stage is chaos, and they were checked.
  void add_faults(const world::World& world, const std::vector<Fault>& faults);
  // The fault ends, and fires no more. Servers that its failing disk has stopped start again.
  void withdraw(world::World& world, std::size_t index);
  // Those that are down, stopping or unregistered.
  void start_servers(world::World& world);
  // For failovers. The client shuts down gracefully, and the heal does not start it.
  void send_away(world::World& world, world::NodeIndex client);
  void bring_back(world::World& world, world::NodeIndex client);
  void expect(const Expect& expect);
  // A new node stands for a real client. Faults that go on and name it hit it from now on.
  void add_foreign_client(world::World& world, const std::string& client_id, world::NodeIndex node);
  void add_foreign_member(const std::string& group, world::NodeIndex node);
  // A real client is in no group any more; it is in one again.
  void foreign_member_left(world::NodeIndex node) { away_.insert(node); }
  void foreign_member_joined(world::NodeIndex node) { away_.erase(node); }
  [[nodiscard]] Progress progress(const world::World& world, std::size_t index) const;
  // The last time that a fault with the label was applied; null when none was.
  [[nodiscard]] const Realised* last_realised(const std::string& label) const;

  [[nodiscard]] Stage stage() const { return stage_; }
  // True time of ready and of the heal; empty before.
  [[nodiscard]] std::optional<Instant> ready_at() const { return ready_at_; }
  [[nodiscard]] std::optional<Instant> healed_at() const { return healed_at_; }
  // True time at which the run ends at the latest; empty before ready.
  [[nodiscard]] std::optional<Instant> deadline() const;
  // Why the cluster did not become ready; empty otherwise.
  [[nodiscard]] const std::string& failure() const { return failure_; }
  // Its reason is that the cluster was not ready in time.
  [[nodiscard]] bool never_ready() const { return never_ready_; }
  [[nodiscard]] const Watch& watch() const { return watch_; }
  [[nodiscard]] const Roster& roster() const { return *roster_; }
  // Steps leave it in place. Only add_faults() and expect() replace it.
  [[nodiscard]] const Plan& plan() const { return *plan_; }
  // The plan's, with what prolong() has added.
  [[nodiscard]] Duration quiesce_within() const { return plan_->quiesce_within + prolonged_; }
  [[nodiscard]] Situation situation() const {
    return {*roster_, watch_, labels_, away_, on_leave_};
  }
  // By the plan's faults.
  [[nodiscard]] const std::vector<FaultOutcome>& outcomes() const { return outcomes_; }
  [[nodiscard]] std::uint64_t faults_applied() const { return realised_.size(); }
  // Whether the plan keeps the fault budget, and no power loss of the whole site has exceeded it.
  [[nodiscard]] bool kept_budget() const;
  // The servers that a heal of the quorum has left "down", "paused" or "isolated".
  [[nodiscard]] const std::map<world::NodeIndex, std::string_view>& unhealed() const {
    return unhealed_;
  }
  // Faults whose trigger has fired, one that is being applied included.
  [[nodiscard]] std::uint64_t strikes() const { return strikes_; }
  // How often a note of this kind came (by its index), for expect.happened.
  [[nodiscard]] std::uint64_t notes_seen(std::size_t note) const { return notes_seen_[note]; }
  // Whether it is a client whose `start` is still to come.
  [[nodiscard]] bool starts_later(const world::World& world, world::NodeIndex node) const;
  // Whether what `expect.happened` names did: a note by its name, or a fault by its label.
  [[nodiscard]] bool happened(const std::string& what, bool since_ready = false) const;
  [[nodiscard]] const std::vector<Realised>& realised() const { return realised_; }
  [[nodiscard]] const std::vector<LateAnswer>& late_answers() const { return late_answers_; }
  // The schedule as it happened, as a scenario with explicit times and nodes.
  [[nodiscard]] Model realised_model() const;
  void describe(StateVisitor& v) const;

 private:
  struct Fire {
    std::size_t fault = 0;
  };
  struct End {
    std::size_t running = 0;  // key into running_
  };
  struct StartNode {
    world::NodeIndex node;
  };
  struct Heal {};
  struct Readmit {};
  struct Deadline {};
  struct Give {
    std::string queue;  // of commands; its next one is sent
  };
  using Due = std::variant<Fire, End, StartNode, Heal, Readmit, Deadline, Give>;
  struct Running {
    std::size_t fault = 0;
    std::size_t realised = 0;
    Hit hit;
    std::uint64_t effects_before = 0;  // of `hit.handshakes` at its nodes
    bool began_down = false;           // it sets a value of processes, and all of them were down
  };
  // Triggers make faults fire, and end what runs.
  [[nodiscard]] static Triggers::Key key_of_fault(std::size_t index) { return 2 * index; }
  [[nodiscard]] static Triggers::Key key_of_running(std::size_t key) { return 2 * key + 1; }

  void heed(const world::EventView& event, const Note& note);
  void hear_answers(const world::EventView& event);
  void revive(world::NodeIndex node, Instant now);
  void readmit(world::World& world);
  void stop_readmitting();
  void plan_for(Instant when, Due due);
  [[nodiscard]] Instant next_due() const {
    return agenda_.empty() ? kNever : agenda_.begin()->first.first;
  }
  void perform_next(world::World& world);
  void perform(world::World& world, const Due& due);
  void check_ready(world::World& world);
  void become_ready(world::World& world);
  void learn_names(world::World& world);
  void arm(Instant now, std::size_t index);
  void plan_fired(Instant now);
  void look_at_faults(const world::World& world);

  class Injector;

  // driver_faults.cpp
  void fire(world::World& world, std::size_t index);
  void keep_budget(std::size_t index, Hit& hit);
  [[nodiscard]] bool has_rival(const Action& action) const;
  // Fires the wipe that follows bit rot again later, if the budget refuses it and chaos goes on.
  bool postpone_repair(const world::World& world, std::size_t index,
                       const std::vector<world::NodeIndex>& aimed);
  // Applies a fault of messages that has waited for a real client.
  void apply_late(world::World& world, Running& running);
  [[nodiscard]] world::Tally tally_of(const world::World& world, const Running& running) const;
  static void add(world::Tally& sum, const world::Tally& more);
  void applied(const world::World& world, std::size_t index, Hit hit);

  // driver_ends.cpp
  bool end_those(world::World& world, const std::function<bool(const Running&)>& ends);
  [[nodiscard]] bool ends_now(const world::World& world, const Running& running) const;
  void end_running(world::World& world, std::size_t key);
  // Adds what it has done to the outcome of its fault.
  void sum_up(const world::World& world, const Running& running);
  // REQUIRES: it has been taken out of running_.
  void end(world::World& world, std::size_t key, Running running);
  bool end_at(world::World& world, const std::vector<world::NodeIndex>& nodes);
  void hear_denial(const world::EventView& event, const Note& note);
  void heal(world::World& world);
  void heal_quorum(world::World& world);
  void start_down_nodes(world::World& world, const std::set<world::NodeIndex>& spared);

  // driver_open.cpp
  void begin_waiting(Instant now, std::size_t index);
  void add_to_side(world::World& world, Running& running, world::Links::Side side,
                   world::NodeIndex node);

  PlanRef plan_;
  RosterRef roster_;
  Openness openness_;
  Commands commands_;
  Watch watch_;
  Triggers triggers_;
  Budget budget_;
  NoteSet heeded_;  // notes that are more than counted
  Stage stage_ = Stage::kStarting;
  Duration prolonged_;
  std::optional<Instant> ready_at_;
  std::optional<Instant> healed_at_;
  std::string failure_;
  bool never_ready_ = false;
  // What is to be done, by time and order of planning.
  std::map<std::pair<Instant, std::uint64_t>, Due> agenda_;
  std::uint64_t next_order_ = 0;
  std::vector<Random> random_;  // of each fault
  std::vector<FaultOutcome> outcomes_;
  std::vector<Realised> realised_;
  std::vector<LateAnswer> late_answers_;
  std::map<std::size_t, Running> running_;
  std::set<std::size_t> being_undone_;  // faults whose request to undo them has no answer yet
  std::size_t next_running_ = 0;
  std::uint64_t strikes_ = 0;
  std::map<std::string, std::vector<world::NodeIndex>> labels_;
  Shutdowns shutdowns_;
  std::set<world::NodeIndex> away_;  // members of groups: left, or not come yet
  std::map<world::NodeIndex, std::string_view> unhealed_;
  std::set<world::NodeIndex> on_leave_;  // members that left `for` a while
  std::set<world::NodeIndex> revived_;   // servers that gave up once all was healed
  std::array<std::uint64_t, kNoteKindsMax> notes_seen_{}, notes_at_ready_{};
  Triggers::Fired fired_;
  bool may_be_ready_ = false;  // check_ready() has to look again
};

}  // namespace logarium::scenario
