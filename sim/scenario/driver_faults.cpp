// Driver: applying faults, ending them, healing.

#include <algorithm>

#include "engine/metadata/image.hpp"
#include "engine/server/lifecycle.hpp"
#include "engine/server/server_node.hpp"
#include "sim/checkers/liveness.hpp"
#include "sim/scenario/driver.hpp"
#include "sim/scenario/faults/admin.hpp"
#include "sim/scenario/faults/process.hpp"
#include "sim/scenario/faults/schedule.hpp"

namespace logarium::scenario {
namespace {

using world::NodeIndex;

std::vector<NodeIndex> without(std::vector<NodeIndex> nodes, const std::vector<NodeIndex>& others) {
  std::erase_if(nodes, [&others](NodeIndex node) {
    return std::find(others.begin(), others.end(), node) != others.end();
  });
  return nodes;
}

bool is_needless(const Action& action, const world::World& world, const Watch& watch) {
  const auto* operation = action.as<faults::AdminFault>();
  if (operation == nullptr || !watch.controller()) return false;
  const server::ServerNode* server = checkers::server_at(world, *watch.controller());
  const metadata::ImageRef image = server == nullptr ? nullptr : server->committed_image();
  return image != nullptr && operation->changes_nothing(*image, world);
}

std::uint64_t effects_of(const world::World& world, const Hit& hit) {
  return hit.effect ? world.fault_counts().of(*hit.effect) : 0;
}

bool changes_node_state(const Descriptor& kind) {
  using Layer = Descriptor::Layer;
  return kind.layer == Layer::kProcess || kind.layer == Layer::kMember ||
         kind.layer == Layer::kClock;
}

bool is_of_permissions(const Descriptor& kind) { return kind.is_admin() && kind.can_last(); }

bool needs_running_process(const Descriptor& kind) {
  return kind.span == Descriptor::Span::kDowntime || &kind == &faults::Pause::kDescriptor;
}

bool has_end(const Fault& fault, const Model& model) {
  const auto ends_it = [&fault](const Fault& other) {
    const auto* end = other.action.as<faults::End>();
    return end != nullptr && end->label == fault.label;
  };
  return fault.lasts || fault.until || std::ranges::any_of(model.faults, ends_it);
}

// Whether a heal of `nodes` ends a fault of messages: one of them is on a side that the fault
// names, or they are all the brokers of a side that it leaves open.
bool is_healed(const Action& action, const Hit& hit, const std::vector<NodeIndex>& nodes,
               const std::vector<NodeIndex>& brokers) {
  const auto heals = [&](const std::vector<NodeIndex>& side, bool named) {
    const std::vector<NodeIndex> left = without(side, nodes);
    if (named) return left.size() < side.size();
    return without(side, brokers).size() < side.size() && without(left, brokers) == left;
  };
  return heals(hit.from, !action->from.empty()) ||
         heals(action.descriptor().is_link() ? hit.to : hit.nodes, !action->receivers().empty());
}

// Takes the part that affects these nodes out of the hit.
Hit split_off(Hit& hit, const std::vector<NodeIndex>& nodes) {
  Hit part;
  part.incarnations = hit.incarnations;
  const bool one_each = hit.running.size() == hit.nodes.size();
  for (std::ptrdiff_t i = 0; i < std::ssize(hit.nodes);) {
    const auto node = hit.nodes.begin() + i;
    if (std::ranges::count(nodes, *node) == 0) {
      ++i;
      continue;
    }
    part.nodes.push_back(*node);
    hit.nodes.erase(node);
    if (!one_each) continue;
    part.running.push_back(*(hit.running.begin() + i));
    hit.running.erase(hit.running.begin() + i);
  }
  return part;
}

// A random majority of the nodes.
std::set<NodeIndex> majority(std::vector<NodeIndex> nodes, Random& random) {
  for (std::size_t i = nodes.size(); i > 1; --i) {
    std::swap(nodes[i - 1], nodes[static_cast<std::size_t>(random.below(i))]);
  }
  return {nodes.begin(), nodes.begin() + static_cast<std::ptrdiff_t>(nodes.size() / 2 + 1)};
}

}  // namespace

template <class Predicate>
bool Driver::end_those(world::World& world, const Predicate& ends) {
  // None of them keeps a state for another.
  std::vector<std::pair<std::size_t, Running>> ending;
  std::erase_if(running_, [&](const auto& one) {
    if (!ends(one.second)) return false;
    ending.push_back(one);
    return true;
  });
  for (auto& [key, running] : ending) end(world, key, std::move(running));
  return !ending.empty();
}

// What one fault acts on: the world, and this driver's schedule.
class Driver::Injector final : public Schedule {
 public:
  Injector(Driver& driver, world::World& world, std::size_t index, Hit& hit)
      : driver_(driver),
        world_(world),
        fault_(driver.plan_->model.faults[index]),
        backend_(world, *driver.roster_, driver.shutdowns_, driver.commands_, index),
        injection_{backend_, *this, driver.situation(), driver.random_[index], hit, std::nullopt} {
    if (driver.openness_ == Openness::kClosed) return;
    injection_.open_draws =
        Random(driver.plan_->seed).derive(fault_.label, driver.outcomes_[index].fired);
  }

  bool aim() { return fault_.action->aim(injection_); }
  bool apply() { return fault_.action->apply(injection_); }
  void undo(std::size_t realised) {
    ending_ = realised;
    fault_.action->undo(injection_);
  }
  [[nodiscard]] const std::vector<CommandId>& requests() const { return backend_.requests(); }

  bool end_labelled(const std::string& label) override {
    return driver_.end_those(world_, [&](const Running& running) {
      return driver_.plan_->model.faults[running.fault].label == label;
    });
  }
  bool end_at(const std::vector<NodeIndex>& nodes) override {
    return driver_.end_at(world_, nodes);
  }
  bool end_of_type(const Descriptor& type, const std::vector<NodeIndex>& nodes) override {
    return driver_.end_those(world_, [&](const Running& running) {
      return &driver_.plan_->model.faults[running.fault].action.descriptor() == &type &&
             without(running.hit.nodes, nodes).empty();
    });
  }
  std::vector<Active> others(std::optional<NodeIndex> on) const override {
    std::vector<Active> out;
    for (auto one = driver_.running_.rbegin(); one != driver_.running_.rend(); ++one) {
      const Running& running = one->second;
      if (on && std::ranges::count(running.hit.nodes, *on) == 0) continue;
      const Fault& other = model().faults[running.fault];
      out.push_back({other.action.operator->(), &running.hit, running.fault,
                     running.realised > ending_, has_end(other, model()),
                     driver_.ends_now(world_, running)});
    }
    return out;
  }
  void continues(const Active& other) override {
    if (!other.ends_now) driver_.outcomes_[other.index].continued_other = true;
  }
  const Model& model() const override { return driver_.plan_->model; }
  void send_away(const std::vector<NodeIndex>& members) override {
    if (!fault_.lasts) driver_.away_.insert(members.begin(), members.end());
  }
  void bring_back(const std::vector<NodeIndex>& members) override {
    for (const NodeIndex node : members) driver_.away_.erase(node);
  }

 private:
  Driver& driver_;
  world::World& world_;
  const Fault& fault_;
  WorldBackend backend_;
  Injection injection_;
  std::size_t ending_ = 0;  // its index in realised_
};

void Driver::apply_late(world::World& world, Running& running) {
  Injector(*this, world, running.fault, running.hit).apply();
}

world::Tally Driver::tally_of(const world::World& world, const Running& running) const {
  const world::Tally* tally =
      running.hit.running.empty() ? nullptr : world.tally(running.hit.running.front());
  if (tally != nullptr) return *tally;
  const std::uint64_t effects = effects_of(world, running.hit) - running.effects_before;
  return {effects, effects, {}};
}

void Driver::add(world::Tally& sum, const world::Tally& more) {
  for (const std::uint64_t number : more.numbers) {
    if (sum.numbers.size() < world::Tally::kNumbersMax) sum.numbers.push_back(sum.seen + number);
  }
  sum.seen += more.seen;
  sum.hits += more.hits;
}

void Driver::keep_budget(std::size_t index, Hit& hit) {
  const Action& action = plan_->model.faults[index].action;
  const bool stops =
      action.as<faults::Stop>() != nullptr || action.as<faults::Restart>() != nullptr;
  const Descriptor& kind = stops ? faults::Crash::kDescriptor : action.descriptor();
  if (plan_->model.budget != BudgetKind::kKeep || !Budget::limits(kind)) return;
  std::set<NodeIndex> doomed;
  for (const auto& [key, running] : running_) {
    const Descriptor& other = plan_->model.faults[running.fault].action.descriptor();
    if (other.harm != Descriptor::Harm::kFailingDisk) continue;
    doomed.insert(running.hit.nodes.begin(), running.hit.nodes.end());
  }
  std::vector<NodeIndex> kept;
  for (const NodeIndex node : hit.nodes) {
    if (stops && !budget_.loading(node, *roster_)) {
      kept.push_back(node);
      continue;
    }
    // One at a time, so that several nodes of one fault count together.
    Budget trial = budget_;
    for (const NodeIndex other : kept) trial.struck(kind, other, *roster_, watch_);
    if (!trial.allows(kind, node, *roster_, watch_, doomed)) continue;
    kept.push_back(node);
    doomed.insert(node);
  }
  hit.nodes = std::move(kept);
}

void Driver::fire(world::World& world, std::size_t index) {
  FaultOutcome& outcome = outcomes_[index];
  if (outcome.withdrawn) return;
  ++outcome.fired;
  ++strikes_;
  const Fault& fault = plan_->model.faults[index];
  const Descriptor& kind = fault.action.descriptor();
  if (fault.every && outcome.fired < static_cast<std::uint64_t>(fault.times.value())) {
    plan_for(world.now() + Duration{fault.every->draw(random_[index])}, Fire{index});
  }
  // A fault that begins as another one ends must find its process running.
  if (needs_running_process(kind)) {
    end_those(world, [&](const Running& running) {
      return needs_running_process(plan_->model.faults[running.fault].action.descriptor()) &&
             ends_now(world, running);
    });
  }
  Hit hit;
  Injector injector(*this, world, index, hit);
  if (!injector.aim()) {
    ++outcome.not_applied;
    return;
  }
  const bool named = !hit.nodes.empty();
  keep_budget(index, hit);
  if ((named && hit.nodes.empty()) || !budget_.allows_replicas_of(fault.action, watch_)) {
    ++outcome.over_budget;
    return;
  }
  // An operation that is under way may change the state first.
  const bool needless = commands_.empty() && is_needless(fault.action, world, watch_);
  const bool races = is_of_permissions(kind) && changes_permissions();
  // In an open run, a fault of messages with an empty side waits for a real client that it names.
  const bool done = injector.apply() || (kind.hits_messages() && openness_ != Openness::kClosed);
  outcome.commands.insert(outcome.commands.end(), injector.requests().begin(),
                          injector.requests().end());
  if (!done) {
    ++outcome.not_applied;
    if (hit.leads_already) ++outcome.leads_already;
    if (named && changes_node_state(kind)) ++outcome.unaffected;
    return;
  }
  for (const NodeIndex node : hit.nodes) budget_.struck(kind, node, *roster_, watch_);
  if (needless) ++outcome.needless;
  if (races) to_repeat_.push_back(next_running_);
  applied(world, index, std::move(hit));
}

void Driver::applied(const world::World& world, std::size_t index, Hit hit) {
  const Fault& fault = plan_->model.faults[index];
  ++outcomes_[index].applied;
  const Duration since = world.now() - *ready_at_;
  realised_.push_back(
      {index, world.events(), since, hit.nodes, hit.from, hit.to, std::nullopt, strikes_});
  if (!fault.label.empty()) {
    labels_[fault.label] = fault.action.descriptor().is_link() ? hit.from : hit.nodes;
    for (std::size_t i = 0; i < plan_->model.faults.size(); ++i) {
      const Fault& other = plan_->model.faults[i];
      if (other.after != fault.label) continue;
      plan_for(world.now() + other.delay.duration(), Fire{i});
    }
  }
  if (fault.action.descriptor().span == Descriptor::Span::kInstant) return;
  const std::size_t key = next_running_++;
  const std::uint64_t effects = effects_of(world, hit);
  for (const NodeIndex node : hit.nodes) hit.incarnations[node] = world.incarnation(node);
  running_.emplace(key, Running{index, realised_.size() - 1, std::move(hit), effects, denials()});
  if (fault.lasts) plan_for(world.now() + fault.lasts->duration(), End{key});
  if (!fault.until) return;
  if (!triggers_.arm(key_of_running(key), *fault.until, watch_)) plan_for(world.now(), End{key});
  heeded_ = heeded_ | triggers_.interests();
}

bool Driver::ends_now(const world::World& world, const Running& running) const {
  const std::optional<Number>& lasts = plan_->model.faults[running.fault].lasts;
  return lasts && *ready_at_ + realised_[running.realised].at + lasts->duration() <= world.now();
}

void Driver::end_running(world::World& world, std::size_t key) {
  auto found = running_.extract(key);
  if (!found) return;
  const Running first = found.mapped();
  end(world, key, std::move(found.mapped()));
  const auto is_downtime = [this](const Running& running) {
    return plan_->model.faults[running.fault].action.descriptor().span ==
           Descriptor::Span::kDowntime;
  };
  const auto has_started = [&](NodeIndex node, const Hit& hit) {
    return first.hit.incarnations.contains(node) &&
           world.incarnation(node) != hit.incarnations.at(node);
  };
  // The restart also ends a wipe or power loss that had no end of its own.
  if (!is_downtime(first)) return;
  end_those(world, [&](const Running& other) {
    return other.realised > first.realised && is_downtime(other) &&
           !has_end(plan_->model.faults[other.fault], plan_->model) &&
           std::ranges::all_of(other.hit.nodes, [&](NodeIndex node) {
             return world.state(node) == world::ProcessState::kUp && has_started(node, other.hit);
           });
  });
}

void Driver::end(world::World& world, std::size_t key, Running running) {
  Realised& realised = realised_[running.realised];
  realised.lasted = world.now() - *ready_at_ - realised.at;
  FaultOutcome& outcome = outcomes_[running.fault];
  add(outcome.tally, tally_of(world, running));
  outcome.denials += denials() - running.denials_before;
  outcome.denials_at_end = denials();
  if (plan_->model.faults[running.fault].until) triggers_.disarm(key_of_running(key));
  if (is_of_permissions(plan_->model.faults[running.fault].action.descriptor()) &&
      changes_permissions()) {
    to_undo_.push_back(std::move(running));
  } else {
    Injector(*this, world, running.fault, running.hit).undo(running.realised);
  }
}

// Such a request may be retried, and then arrive after a later one.
bool Driver::changes_permissions() const {
  return commands_.any_deferred() || commands_.any_of([this](std::size_t fault) {
    return is_of_permissions(plan_->model.faults[fault].action.descriptor());
  });
}

void Driver::settle_permissions(world::World& world) {
  for (const std::size_t key : std::exchange(to_repeat_, {})) {
    const auto found = running_.find(key);
    if (found == running_.end()) continue;
    Injector injector(*this, world, found->second.fault, found->second.hit);
    injector.apply();
    std::vector<CommandId>& commands = outcomes_[found->second.fault].commands;
    commands.insert(commands.end(), injector.requests().begin(), injector.requests().end());
  }
  for (Running& running : std::exchange(to_undo_, {}))
    Injector(*this, world, running.fault, running.hit).undo(running.realised);
}

// A fault of messages ends as a whole. Any other goes on at its other nodes.
bool Driver::end_at(world::World& world, const std::vector<NodeIndex>& nodes) {
  const auto action_of = [this](const Running& running) -> const Action& {
    return plan_->model.faults[running.fault].action;
  };
  bool any = end_those(world, [&](const Running& running) {
    const Action& action = action_of(running);
    if (action.descriptor().hits_messages())
      return is_healed(action, running.hit, nodes, roster_->brokers);
    return !running.hit.nodes.empty() && without(running.hit.nodes, nodes).empty();
  });
  for (auto& [key, running] : running_) {
    if (action_of(running).descriptor().hits_messages()) continue;
    Hit part = split_off(running.hit, nodes);
    if (part.nodes.empty()) continue;
    Injector(*this, world, running.fault, part).undo(running.realised);
    any = true;
  }
  return any;
}

void Driver::withdraw(world::World& world, std::size_t index) {
  FaultOutcome& outcome = outcomes_[index];
  if (std::exchange(outcome.withdrawn, true)) return;
  outcome.occurrences = triggers_.seen(key_of_fault(index)).value_or(outcome.occurrences);
  triggers_.disarm(key_of_fault(index));
  end_those(world, [index](const Running& running) { return running.fault == index; });
}

// ---- the heal between chaos and quiesce ---------------------------------------------------------

bool Driver::starts_later(const world::World& world, NodeIndex node) const {
  const auto client = roster_->client_of.find(node);
  if (!ready_at_ || client == roster_->client_of.end()) return false;
  const Instant start = *ready_at_ + plan_->model.clients[client->second].start.duration();
  return world.incarnation(node) == Incarnation(0) && start > world.now() && start < *deadline();
}

void Driver::start_down_nodes(world::World& world, const std::set<NodeIndex>& spared) {
  const auto start = [&](NodeIndex node) {
    if (spared.contains(node) || away_.contains(node) || starts_later(world, node)) return;
    if (shutdowns_.stopping.contains(node)) {
      shutdowns_.to_restart.insert(node);
    } else if (world.state(node) != world::ProcessState::kUp) {
      world.start(node);
    }
  };
  for (const NodeIndex node : roster_->servers) start(node);
  for (const NodeIndex node : roster_->clients) start(node);
}

void Driver::heal(world::World& world) {
  stage_ = Stage::kQuiesce;
  triggers_.disarm_all();
  // An election that has been prepared still takes place.
  std::erase_if(agenda_, [&](const auto& due) {
    const auto* start = std::get_if<StartNode>(&due.second);
    return start != nullptr ? !starts_later(world, start->node)
                            : !std::holds_alternative<Give>(due.second);
  });
  end_those(world, [this](const Running& running) {
    const auto* operation = plan_->model.faults[running.fault].action.as<faults::AdminFault>();
    return operation != nullptr && operation->heals();
  });
  for (const auto& [key, running] : running_) {
    add(outcomes_[running.fault].tally, tally_of(world, running));
  }
  if (plan_->heal == HealKind::kAll) {
    world.end_all_faults();
    start_down_nodes(world, {});
    const auto removes = [this](const Realised& one) {
      return plan_->model.faults[one.fault].action.as<faults::RemoveBroker>() != nullptr;
    };
    if (std::ranges::any_of(realised_, removes)) readmit(world);
  } else {
    heal_quorum(world);
  }
  running_.clear();
  healed_at_ = world.now();
  plan_for(world.now() + quiesce_within(), Deadline{});
}

// As in Kafka, a broker that was unregistered while it ran registers again only after a restart.
// The request may take effect after the heal, so this is repeated.
void Driver::readmit(world::World& world) {
  for (const NodeIndex node : roster_->brokers) {
    const server::ServerNode* server = checkers::server_at(world, node);
    const server::BrokerLifecycle* lifecycle = server == nullptr ? nullptr : server->lifecycle();
    const metadata::ImageRef image = lifecycle == nullptr ? nullptr : server->image();
    if (image == nullptr || !lifecycle->epoch() || image->broker(world.node_id(node)) != nullptr)
      continue;
    // A broker's epoch is the offset of its registration.
    if (image->position().next.value() <= lifecycle->epoch()->value()) continue;
    world.kill(node);
    world.start(node);
  }
  plan_for(world.now() + seconds(1), Readmit{});
}

void Driver::heal_quorum(world::World& world) {
  Random random = Random(plan_->seed).derive("heal");
  std::set<NodeIndex> whole = majority(roster_->quorum(), random);
  const std::set<NodeIndex> brokers = majority(roster_->brokers, random);
  whole.insert(brokers.begin(), brokers.end());
  std::set<NodeIndex> rest;
  for (const NodeIndex node : roster_->servers) {
    if (!whole.contains(node)) rest.insert(node);
  }
  std::set<NodeIndex> paused;
  bool links = false;
  for (const auto& [key, running] : running_) links = links || !running.hit.from.empty();
  for (const NodeIndex node : rest) {
    if (world.paused(node)) paused.insert(node);
  }
  world.end_all_faults();
  for (const NodeIndex node : paused) world.pause(node);
  start_down_nodes(world, rest);
  if (!links || rest.empty()) return;
  world::LinkFault cut;
  cut.from.assign(rest.begin(), rest.end());
  Random none;
  cut.to = without(nodes_of(Target{}, situation(), none), cut.from);
  world.begin(cut);
}

// ---- the schedule as it happened ----------------------------------------------------------------

Model Driver::realised_model() const {
  Model model = plan_->model;
  model.faults.clear();
  std::set<std::string> labels;
  const auto names = [this](const std::vector<NodeIndex>& nodes) {
    std::vector<std::string> out;
    for (const NodeIndex node : nodes) out.push_back(target_of(node, *roster_));
    return out;
  };
  for (const Realised& one : realised_) {
    const Fault& planned = plan_->model.faults[one.fault];
    const Descriptor& kind = planned.action.descriptor();
    // Ends are in the length of what they ended.
    if (kind.layer == Descriptor::Layer::kSchedule) continue;
    Fault fault;
    fault.at = Number::of(one.at);
    fault.action = planned.action;
    if (!planned.action->target.empty()) fault.action->target = names(one.nodes);
    if (kind.is_link() || !planned.action->from.empty()) fault.action->from = names(one.from);
    if (kind.is_link() || !planned.action->to.empty()) {
      fault.action->to = names(kind.layer == Descriptor::Layer::kRequest ? one.nodes : one.to);
    }
    if (one.lasted) fault.lasts = Number::of(*one.lasted);
    if (labels.insert(planned.label).second) fault.label = planned.label;
    model.faults.push_back(std::move(fault));
  }
  Model out = model;
  std::erase_if(out.expect.happened, [&](const std::string& what) {
    const bool is_label = std::any_of(plan_->model.faults.begin(), plan_->model.faults.end(),
                                      [&](const Fault& f) { return f.label == what; });
    return is_label && !labels.contains(what);
  });
  return out;
}

}  // namespace logarium::scenario
