#pragma once
// Run: one run of a plan from start to end: the world, the driver that carries it through its
// phases, the checkers that watch every event, and the look for rest after the heal. A value: a
// copy continues identically and shares what does not change; the original may be gone.
//
//   start -> ready -> chaos -> heal -> quiesce, until the cluster has converged.
//
// A scenario may set a deadline for that. Without one, the run goes on until every timeout of its
// clients has had its chance (patience.hpp).
//
// What it does not do: write (sim/trace), print, measure time.

#include <algorithm>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>

#include "sim/checkers/suite.hpp"
#include "sim/observers/cause_log.hpp"
#include "sim/observers/client_feed.hpp"
#include "sim/observers/group_costs.hpp"
#include "sim/observers/hindrances.hpp"
#include "sim/observers/milestones.hpp"
#include "sim/observers/retention_clues.hpp"
#include "sim/observers/topic_surprises.hpp"
#include "sim/run/rest.hpp"
#include "sim/scenario/driver.hpp"

namespace logarium::run {

using RunOptions = scenario::BuildOptions;

class Run {
 public:
  // An endless run is judged by the properties of servers alone.
  explicit Run(scenario::PlanRef plan, const RunOptions& options = {},
               scenario::Openness openness = scenario::Openness::kClosed);
  Run(const Run& other);
  Run& operator=(const Run& other);
  Run(Run&&) noexcept = default;
  Run& operator=(Run&&) noexcept = default;
  ~Run() = default;

  // Lets one thing happen. False when the run is over; the checkers have then had their last word.
  bool step();
  void to_end();
  // Goes on until that many events have happened. False when the run was over before.
  bool to_event(std::uint64_t events);
  // A run that is over because its deadline has come goes on for so long. The checkers are not
  // asked for a last word again: it is to see what comes of it. REQUIRES: it was healed.
  void prolong(Duration by);
  // Sees every event from now on: all of them before the first step(). Not owned; a copy has none.
  // REQUIRES: it outlives the run.
  void add_observer(world::Observer& observer);

  // ---- of an open run (sim/lab) -----------------------------------------------------------------
  [[nodiscard]] scenario::Driver& driver() { return state_->driver; }
  // Adds and starts a node that stands for the real client with this client.id.
  world::NodeIndex add_foreign_client(const std::string& client_id, const world::NodeOptions& node);
  void add_foreign_member(const std::string& group, world::NodeIndex node);
  // Not owned. REQUIRES: it outlives the run and its copies.
  void watch_real_clients(RealClients& clients) { state_->real = &clients; }
  [[nodiscard]] ClientFeed& clients() { return state_->feed; }
  // Notes what clients wait for, if that is due. Real clients wait even while no event happens.
  void look_at_waits();
  // While this is not empty the run has not converged, for that reason (sim/sites).
  void wait_for(std::string missing) { state_->awaited = std::move(missing); }
  // If the run goes on beyond its duration, then for at least so long.
  void raise_patience(Duration to) { state_->patience_min = std::max(state_->patience_min, to); }
  // Whether it is one of several sites, whose runs wait for each other.
  [[nodiscard]] bool has_peers() const { return state_->patience_min.ns > 0; }
  // Ends the run as it stands; `unrest`: what keeps it from being at rest, if anything.
  void conclude(std::string unrest);

  [[nodiscard]] bool over() const { return state_->over; }
  [[nodiscard]] const world::World& world() const { return state_->world; }
  // To try what a change of the world does to a run; ordinary runs are never touched.
  [[nodiscard]] world::World& world() { return state_->world; }
  [[nodiscard]] const scenario::Driver& driver() const { return state_->driver; }
  [[nodiscard]] const checkers::Suite& suite() const { return state_->suite; }
  [[nodiscard]] const scenario::Plan& plan() const { return state_->driver.plan(); }
  [[nodiscard]] const TopicSurprises& surprises() const { return state_->surprises; }
  [[nodiscard]] const RetentionClues& retention() const { return state_->retention; }
  [[nodiscard]] const Hindrances& hindrances() const { return state_->hindrances; }
  [[nodiscard]] const GroupCosts& group_costs() const { return state_->group_costs; }
  [[nodiscard]] const ClientFeed& clients() const { return state_->feed; }
  [[nodiscard]] const history::History& history() const { return state_->feed.history(); }
  [[nodiscard]] const CauseLog& causes() const { return state_->causes; }
  [[nodiscard]] const Milestones& milestones() const { return state_->milestones; }
  [[nodiscard]] const RestWatch& rest() const { return state_->rest; }
  // What happened before the cluster was ready.
  [[nodiscard]] const checkers::Counts& start_up_counts() const { return state_->start_up_counts; }
  // Since the cluster was ready.
  [[nodiscard]] std::uint32_t isr_changes(const checkers::PartitionState& partition) const;
  // Why the run did not come to rest; empty when it did. Meaningful when over.
  [[nodiscard]] const std::string& unrest() const { return state_->unrest; }
  // An ENSURE that failed outside of the world's steps, in the driver or in a checker's full form.
  [[nodiscard]] const std::optional<std::string>& broken() const { return state_->broken; }

 private:
  // Lives at one address: the world holds pointers to its observers.
  struct State final : world::Observer {
    State(scenario::Built built, const scenario::PlanRef& plan, scenario::Openness openness);
    State(const State& other);
    State& operator=(const State&) = delete;
    State(State&&) = delete;
    State& operator=(State&&) = delete;
    ~State() override = default;
    void on_event(const world::EventView& event) override;
    [[nodiscard]] Scene scene() const {
      return {world, suite.state(), driver, group_costs, suite.quorum_lost()};
    }
    void look_at_waits();
    void watch();

    world::World world;
    scenario::Driver driver;
    checkers::Suite suite;
    Hindrances hindrances;
    TopicSurprises surprises;
    RetentionClues retention;
    GroupCosts group_costs;
    GroupCosts::Subscribed subscribed;  // refers to this state
    ClientFeed feed;
    CauseLog causes;
    Milestones milestones;
    RealClients* real = nullptr;
    RestWatch rest;
    std::optional<std::vector<std::uint32_t>> isr_changes_at_ready;  // by PartitionState::index
    checkers::Counts start_up_counts;
    std::string unrest;
    std::string awaited;
    std::optional<std::string> broken;
    bool started = false;
    bool over = false;
    bool judged = false;
    bool patient = false;          // it may go on beyond the end of its duration
    std::uint64_t events_max = 0;  // while it does
    Duration patience_min;
  };
  [[nodiscard]] bool extend();
  void finish();

  std::unique_ptr<State> state_;
};

}  // namespace logarium::run
