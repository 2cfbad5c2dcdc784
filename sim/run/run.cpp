#include "sim/run/run.hpp"

#include <algorithm>
#include <optional>
#include <utility>

#include "engine/base/ensure.hpp"
#include "sim/checkers/catalogue.hpp"
#include "sim/run/groups.hpp"
#include "sim/run/memory.hpp"
#include "sim/run/patience.hpp"
#include "sim/run/unready.hpp"
#include "sim/scenario/faults/admin.hpp"

namespace logarium::run {
namespace {

auto checkers_for(const world::World& world, scenario::Openness openness) {
  auto chosen = openness == scenario::Openness::kEndless ? checkers::checkers_of_servers()
                                                         : checkers::all_checkers();
  if (const world::ForeignServers* foreign = world.options().foreign.get()) {
    std::erase_if(chosen, [foreign](const auto& one) {
      return std::ranges::count(foreign->properties, one->property().id) == 0;
    });
  }
  return chosen;
}

}  // namespace

Run::State::State(scenario::Built built, const scenario::PlanRef& plan, scenario::Openness openness)
    : world(std::move(built.world)),
      driver(plan, std::move(built.roster), openness),
      suite(checkers_for(world, openness)),
      feed(world, driver),
      patient(openness == scenario::Openness::kClosed && !has_deadline(plan->model)) {
  suite.start(world);
  suite.set_elr(plan->model.cluster.elr);
  // The clients of a run that is open may set quotas themselves.
  if (openness != scenario::Openness::kClosed) hindrances.watch_quotas();
  for (const scenario::Fault& fault : plan->model.faults) {
    if (fault.action.as<scenario::faults::SetQuota>() != nullptr) hindrances.watch_quotas();
  }
  watch();
}

Run::State::State(const State& other)
    : world::Observer(other),
      world(other.world),
      driver(other.driver),
      suite(other.suite),
      hindrances(other.hindrances),
      surprises(other.surprises),
      retention(other.retention),
      group_costs(other.group_costs),
      feed(other.feed),
      causes(other.causes),
      milestones(other.milestones),
      real(other.real),
      rest(other.rest),
      isr_changes_at_ready(other.isr_changes_at_ready),
      start_up_counts(other.start_up_counts),
      unrest(other.unrest),
      awaited(other.awaited),
      broken(other.broken),
      started(other.started),
      over(other.over),
      judged(other.judged),
      patient(other.patient),
      events_max(other.events_max),
      patience_min(other.patience_min) {
  watch();
}

// A node that broke off in the middle of a step is judged by that alone.
void Run::State::on_event(const world::EventView& event) {
  if (event.broken) return;
  if (!isr_changes_at_ready && driver.ready_at()) {
    std::vector<std::uint32_t>& changes = isr_changes_at_ready.emplace();
    for (const auto& partition : suite.state().partitions())
      changes.push_back(partition.isr_changes);
    start_up_counts = suite.state().counts();
  }
  suite.on_event(world, event);
  const Scene scene = this->scene();
  const bool has_notes = !event.effects->notes.empty();
  if (has_notes || !event.effects->marks.empty() || hindrances.watches_quotas())
    hindrances.on_event(event);
  group_costs.on_event(world, suite.state(), event, subscribed, driver.watch().unnamed().size());
  feed.on_event(scene, event);
  surprises.on_event(scene, event);
  retention.on_event(scene, event);
  causes.on_event(scene, event, hindrances.watches_quotas());
  if (has_notes) milestones.on_event(scene, event);
  if (causes.due(event.time)) look_at_waits();
}

void Run::State::look_at_waits() {
  const Scene scene = this->scene();
  feed.look(scene);
  if (real != nullptr) real->look(feed.history());
  causes.look(scene, feed, real);
}

// The checkers see an event first, then the driver, which may plan a fault because of it.
void Run::State::watch() {
  subscribed = [this, names = std::map<GroupRef, std::string>()](GroupRef group) mutable {
    const auto& members = driver.roster().members;
    if (names.size() != members.size()) {
      for (const auto& [name, nodes] : members) names.emplace(group_ref(name), name);
    }
    return names.contains(group) ? subscribed_topics(world, driver, members.at(names.at(group)))
                                 : std::set<Uuid>();
  };
  world.add_observer(*this);
  world.add_observer(driver);
}

Run::Run(scenario::PlanRef plan, const RunOptions& options, scenario::Openness openness) {
  check_memory_before(*plan);
  state_ = std::make_unique<State>(scenario::build(*plan, options), plan, openness);
}

Run::Run(const Run& other) : state_(std::make_unique<State>(*other.state_)) {}

Run& Run::operator=(const Run& other) {
  if (this != &other) state_ = std::make_unique<State>(*other.state_);
  return *this;
}

void Run::add_observer(world::Observer& observer) { state_->world.add_observer(observer); }

bool Run::step() {
  State& state = *state_;
  if (state.over) return false;
  check_memory_during(state.driver.plan(), state.world.now());
  try {
    // Not before the first step, so that whoever watches sees the first event too.
    if (!std::exchange(state.started, true)) state.driver.start(state.world);
    bool goes_on = state.driver.step(state.world);
    if (goes_on && state.driver.stage() == scenario::Stage::kQuiesce &&
        state.rest.due(state.world.now())) {
      goes_on = !state.rest.look(state.world, state.driver, state.suite.state(), history()) ||
                !state.awaited.empty();
    }
    if (!goes_on && extend()) goes_on = true;
    if (!goes_on || (state.events_max != 0 && state.world.events() > state.events_max)) finish();
  } catch (const EnsureFailure& failed) {
    state.broken = failed.what();
    state.over = true;
  }
  return !state.over;
}

std::uint32_t Run::isr_changes(const checkers::PartitionState& partition) const {
  const auto& before = state_->isr_changes_at_ready;
  if (!before) return 0;
  return partition.isr_changes -
         (partition.index < before->size() ? (*before)[partition.index] : 0);
}

void Run::to_end() {
  while (step()) {
  }
}

bool Run::to_event(std::uint64_t events) {
  while (world().events() < events) {
    if (!step()) break;
  }
  return world().events() >= events;
}

void Run::prolong(Duration by) {
  ENSURE(over());
  state_->driver.prolong(by);
  state_->events_max = 0;
  state_->over = false;
}

world::NodeIndex Run::add_foreign_client(const std::string& client_id,
                                         const world::NodeOptions& node) {
  State& state = *state_;
  const world::NodeIndex index = state.world.add_node(node);
  state.suite.start(state.world);
  state.world.start(index);
  state.driver.add_foreign_client(state.world, client_id, index);
  return index;
}

void Run::add_foreign_member(const std::string& group, world::NodeIndex node) {
  state_->suite.hear_of_member(node, group);
  state_->driver.add_foreign_member(group, node);
}

void Run::look_at_waits() {
  if (!over() && state_->causes.due(world().now())) state_->look_at_waits();
}

void Run::conclude(std::string unrest) {
  State& state = *state_;
  if (std::exchange(state.over, true)) return;
  state.unrest = std::move(unrest);
  state.judged = true;
  state.look_at_waits();
  state.suite.at_end(
      state.world, {.event = state.world.events(), .time = state.world.now(), .healed_since = {}});
}

// At the end of its duration a run that has no answer yet gets more time, once.
bool Run::extend() {
  State& state = *state_;
  const bool timed_out = state.driver.stage() == scenario::Stage::kOver &&
                         state.driver.healed_at() && !state.world.failure() &&
                         state.world.now() >= *state.driver.deadline();
  if (!timed_out || !std::exchange(state.patient, false)) return false;
  if (state.suite.findings().violation_count() > 0) return false;
  if (state.awaited.empty() &&
      RestWatch(state.rest).look(state.world, state.driver, state.suite.state(), history()))
    return false;
  state.driver.prolong(
      std::max(patience_of(state.world, state.driver.plan().model), state.patience_min));
  state.events_max = events_allowed(state.world.events());
  return true;
}

void Run::finish() {
  State& state = *state_;
  state.over = true;
  if (state.world.failure()) return;
  state.look_at_waits();
  state.feed.forget_lost_positions(state.scene());
  bool at_rest = false;
  if (!state.driver.failure().empty()) {
    state.unrest = state.driver.failure();
    if (state.driver.never_ready()) {
      state.unrest += ": " + what_is_not_ready(state.world, state.suite.state());
    }
  } else if (state.driver.healed_at()) {
    at_rest = state.rest.look(state.world, state.driver, state.suite.state(), history());
    state.unrest = at_rest ? state.awaited : state.rest.missing();
  } else {
    state.unrest = "no events are pending";
  }
  if (std::exchange(state.judged, true)) return;
  // What must come about in time has its time once nothing is overloaded or starting any more.
  std::optional<Instant> healed_since = state.driver.healed_at();
  if (healed_since) healed_since = std::max(*healed_since, state.rest.slow_until());
  state.suite.at_end(state.world,
                     {.event = state.world.events(),
                      .time = state.world.now(),
                      .quiescent = at_rest,
                      .healed_since = healed_since,
                      .healed_wholly = state.driver.plan().heal == scenario::HealKind::kAll,
                      .chatter = state.rest.chatter()});
}

}  // namespace logarium::run
