// Driver: applying faults, ending them, healing.

#include <algorithm>

#include "sim/scenario/driver.hpp"

namespace logarium::scenario {
namespace {

using world::NodeIndex;

std::vector<NodeIndex> without(std::vector<NodeIndex> nodes, const std::vector<NodeIndex>& others) {
  std::erase_if(nodes, [&others](NodeIndex node) {
    return std::find(others.begin(), others.end(), node) != others.end();
  });
  return nodes;
}

// Of a fault of disks: what the world has counted of its kind; 0 for any other.
std::uint64_t disk_effects(const world::World& world, ActionKind kind) {
  const world::FaultCounts& counts = world.fault_counts();
  if (kind == ActionKind::kDiskSlow) return counts.of(world::FaultKind::kDiskSlow);
  if (kind == ActionKind::kDiskFull) return counts.of(world::FaultKind::kDiskFull);
  return kind == ActionKind::kDiskError ? counts.of(world::FaultKind::kDiskError) : 0;
}

// A random majority of the nodes.
std::set<NodeIndex> majority(std::vector<NodeIndex> nodes, Random& random) {
  for (std::size_t i = nodes.size(); i > 1; --i) {
    std::swap(nodes[i - 1], nodes[static_cast<std::size_t>(random.below(i))]);
  }
  return {nodes.begin(), nodes.begin() + static_cast<std::ptrdiff_t>(nodes.size() / 2 + 1)};
}

}  // namespace

// Members of the group that are away, first those who have been there.
void Driver::choose_joining(const world::World& world, const Action& action, Hit& hit) const {
  const auto members = roster_->members.find(action.group);
  if (members == roster_->members.end()) return;
  std::vector<NodeIndex> free;
  for (const NodeIndex node : members->second) {
    const bool down = world.state(node) == world::ProcessState::kDown;
    if (down && away_.contains(node)) free.push_back(node);
  }
  std::stable_partition(free.begin(), free.end(),
                        [&world](NodeIndex node) { return world.incarnation(node).value() > 0; });
  const auto wanted = static_cast<std::size_t>(action.members.value());
  if (free.size() > wanted) free.resize(wanted);
  hit.nodes = std::move(free);
}

bool Driver::fill(const world::World& world, std::size_t index, Hit& hit) {
  const Action& action = plan_->model.faults[index].action;
  if (action.kind == ActionKind::kJoin) {
    choose_joining(world, action, hit);
    return !hit.nodes.empty();
  }
  Random& random = random_[index];
  if (is_link(action.kind) || action.kind == ActionKind::kErrorCode) {
    return fill_sides(action, random, hit);
  }
  hit.nodes = nodes_of(action.target, situation(), random);
  hit.to = nodes_of(action.to, situation(), random);
  if (action.kind != ActionKind::kExpire && action.kind != ActionKind::kHeal) {
    // The process of a real client is out of reach.
    std::erase_if(hit.nodes, [this](NodeIndex node) { return roster_->client_id_of(node); });
  }
  return action.target.empty() || !hit.nodes.empty();
}

bool Driver::fill_sides(const Action& action, Random& random, Hit& hit) const {
  const bool may_wait = openness_ != Openness::kClosed && hits_messages(action.kind);
  const auto filled = [may_wait](const std::vector<NodeIndex>& nodes, const auto& targets) {
    return !nodes.empty() || (may_wait && names_foreign(targets, std::nullopt));
  };
  const std::vector<std::string>& to = receivers_of(action);
  if (action.kind == ActionKind::kErrorCode) {
    hit.nodes = to.empty() ? roster_->servers : nodes_of(to, situation(), random);
    hit.from = nodes_of(action.from, situation(), random);
    return !hit.nodes.empty() && (action.from.empty() || filled(hit.from, action.from));
  }
  const std::vector<NodeIndex> all = nodes_of(Target{}, situation(), random);
  hit.from = action.from.empty() ? all : nodes_of(action.from, situation(), random);
  hit.to = to.empty() ? all : nodes_of(to, situation(), random);
  if (action.from.empty() && !to.empty()) hit.from = without(hit.from, hit.to);
  if (to.empty() && !action.from.empty()) hit.to = without(hit.to, hit.from);
  return filled(hit.from, action.from) && filled(hit.to, to);
}

bool Driver::begin_for_messages(world::World& world, std::size_t index, Hit& hit) {
  const Fault& fault = plan_->model.faults[index];
  hit.selection = selection_of(fault.action, watch_.topic_id(selected_topic(fault.action)));
  if (openness_ != Openness::kClosed) {
    hit.selection.draws = Random(plan_->seed).derive(fault.label, outcomes_[index].fired);
  }
  return apply(world, fault.action, hit, {static_cast<std::int32_t>(index)});
}

world::Tally Driver::tally_of(const world::World& world, const Running& running) const {
  const ActionKind kind = plan_->model.faults[running.fault].action.kind;
  const world::Tally* tally =
      running.hit.running.empty() ? nullptr : world.tally(running.hit.running.front());
  if (tally != nullptr) return *tally;
  const std::uint64_t effects = disk_effects(world, kind) - running.effects_before;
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
  const ActionKind kind = plan_->model.faults[index].action.kind;
  if (plan_->model.budget != BudgetKind::kKeep || !Budget::limits(kind)) return;
  std::set<NodeIndex> doomed;
  for (const auto& [key, running] : running_) {
    const ActionKind other = plan_->model.faults[running.fault].action.kind;
    if (other != ActionKind::kDiskFull && other != ActionKind::kDiskError) continue;
    doomed.insert(running.hit.nodes.begin(), running.hit.nodes.end());
  }
  std::vector<NodeIndex> kept;
  for (const NodeIndex node : hit.nodes) {
    // One at a time, so that several nodes of one fault count together.
    Budget trial = budget_;
    for (const NodeIndex other : kept) trial.struck(kind, other, *roster_, watch_);
    if (!trial.allows(kind, node, *roster_, watch_, doomed)) continue;
    kept.push_back(node);
    doomed.insert(node);
  }
  hit.nodes = std::move(kept);
}

bool Driver::leaves_sound_copies(const Action& action) const {
  const bool places =
      action.kind == ActionKind::kCreateTopic || action.kind == ActionKind::kAddPartitions;
  if (places) return budget_.allows_placement();
  if (action.kind != ActionKind::kReassign) return true;
  const auto partition = parse_partition(action.partition);
  const auto topic = partition ? watch_.topic_id(partition->topic) : std::nullopt;
  if (!topic) return true;
  std::vector<NodeId> target;
  for (const std::int64_t id : action.replicas) target.emplace_back(static_cast<std::int32_t>(id));
  return budget_.allows_reassignment({*topic, PartitionIndex(partition->partition)}, target,
                                     watch_);
}

void Driver::fire(world::World& world, std::size_t fault) {
  FaultOutcome& outcome = outcomes_[fault];
  if (outcome.withdrawn) return;
  ++outcome.fired;
  ++strikes_;
  const Fault& planned = plan_->model.faults[fault];
  if (planned.every && outcome.fired < static_cast<std::uint64_t>(planned.times.value())) {
    plan_for(world.now() + Duration{planned.every->draw(random_[fault])}, Fire{fault});
  }
  Hit hit;
  if (!fill(world, fault, hit)) {
    ++outcome.not_applied;
    return;
  }
  const bool named = !hit.nodes.empty();
  keep_budget(fault, hit);
  if ((named && hit.nodes.empty()) || !leaves_sound_copies(plan_->model.faults[fault].action)) {
    ++outcome.over_budget;
    return;
  }
  act(world, fault, std::move(hit));
}

void Driver::act(world::World& world, std::size_t index, Hit hit) {
  const Fault& fault = plan_->model.faults[index];
  const Action& action = fault.action;
  bool done = false;
  if (is_admin(action.kind)) {
    done = act_as_admin(world, index, hit);
  } else if (action.kind == ActionKind::kEnd) {
    done = end_labelled(world, action.fault);
  } else if (action.kind == ActionKind::kHeal) {
    done = heal_nodes(world, hit);
  } else if (action.kind == ActionKind::kExpire) {
    done = expire(world, index, hit);
  } else if (hits_messages(action.kind)) {
    // Where a side is empty, it waits for a real client that it names.
    done = begin_for_messages(world, index, hit) || openness_ != Openness::kClosed;
  } else {
    done = apply(world, action, hit, {static_cast<std::int32_t>(index)});
    to_restart_.insert(hit.to_start.begin(), hit.to_start.end());
    const bool leaves = action.kind == ActionKind::kLeave;
    if (action.kind == ActionKind::kStop || leaves) {
      stopping_.insert(hit.nodes.begin(), hit.nodes.end());
    }
    if (leaves && !fault.lasts) away_.insert(hit.nodes.begin(), hit.nodes.end());
  }
  const bool starts = action.kind == ActionKind::kJoin || action.kind == ActionKind::kRestart ||
                      action.kind == ActionKind::kHeal;
  if (starts) {
    for (const NodeIndex node : hit.nodes) away_.erase(node);
  }
  if (!done) {
    ++outcomes_[index].not_applied;
    return;
  }
  for (const NodeIndex node : hit.nodes) budget_.struck(action.kind, node, *roster_, watch_);
  applied(world, index, std::move(hit));
}

void Driver::applied(const world::World& world, std::size_t index, Hit hit) {
  const Fault& fault = plan_->model.faults[index];
  ++outcomes_[index].applied;
  const Duration since = world.now() - *ready_at_;
  realised_.push_back(
      {index, world.events(), since, hit.nodes, hit.from, hit.to, std::nullopt, strikes_});
  if (!fault.label.empty()) {
    labels_[fault.label] = is_link(fault.action.kind) ? hit.from : hit.nodes;
    for (std::size_t i = 0; i < plan_->model.faults.size(); ++i) {
      const Fault& other = plan_->model.faults[i];
      if (other.after != fault.label) continue;
      plan_for(world.now() + other.delay.duration(), Fire{i});
    }
  }
  const ActionKind kind = fault.action.kind;
  const bool single = kind == ActionKind::kEnd || kind == ActionKind::kHeal ||
                      kind == ActionKind::kJoin || kind == ActionKind::kSubscribe ||
                      kind == ActionKind::kExpire || is_admin(kind);
  if (single) return;
  const std::size_t key = next_running_++;
  running_.emplace(key,
                   Running{index, realised_.size() - 1, std::move(hit), disk_effects(world, kind)});
  if (fault.lasts) plan_for(world.now() + fault.lasts->duration(), End{key});
  if (!fault.until) return;
  if (!triggers_.arm(key_of_running(key), *fault.until, watch_)) plan_for(world.now(), End{key});
  heeded_ = heeded_ | triggers_.interests();
}

void Driver::end_running(world::World& world, std::size_t key) {
  const auto found = running_.find(key);
  if (found == running_.end()) return;
  const Running running = std::move(found->second);
  running_.erase(found);
  Realised& realised = realised_[running.realised];
  realised.lasted = world.now() - *ready_at_ - realised.at;
  const Action& action = plan_->model.faults[running.fault].action;
  add(outcomes_[running.fault].tally, tally_of(world, running));
  if (plan_->model.faults[running.fault].until) triggers_.disarm(key_of_running(key));
  undo(world, action, running.hit);
  if (action.kind != ActionKind::kStop && action.kind != ActionKind::kLeave) return;
  // A controlled shutdown may take longer than the fault.
  for (const NodeIndex node : running.hit.nodes) {
    if (stopping_.contains(node)) to_restart_.insert(node);
  }
}

bool Driver::end_labelled(world::World& world, const std::string& label) {
  std::vector<std::size_t> keys;
  for (const auto& [key, running] : running_) {
    if (plan_->model.faults[running.fault].label == label) keys.push_back(key);
  }
  for (const std::size_t key : keys) end_running(world, key);
  return !keys.empty();
}

bool Driver::heal_nodes(world::World& world, const Hit& hit) {
  const auto touches = [&hit](const std::vector<NodeIndex>& nodes) {
    return std::any_of(nodes.begin(), nodes.end(), [&hit](NodeIndex node) {
      return std::find(hit.nodes.begin(), hit.nodes.end(), node) != hit.nodes.end();
    });
  };
  std::vector<std::size_t> keys;
  for (const auto& [key, running] : running_) {
    const Hit& other = running.hit;
    if (touches(other.nodes) || touches(other.from) || touches(other.to)) keys.push_back(key);
  }
  for (const std::size_t key : keys) end_running(world, key);
  bool any = !keys.empty();
  for (const NodeIndex node : hit.nodes) {
    if (world.state(node) != world::ProcessState::kUp) any = world.start(node) || any;
  }
  return any;
}

// ---- the heal between chaos and quiesce ---------------------------------------------------------

void Driver::start_down_nodes(world::World& world, const std::set<NodeIndex>& spared) {
  const auto start = [&](NodeIndex node) {
    if (spared.contains(node) || away_.contains(node)) return;
    if (stopping_.contains(node)) {
      to_restart_.insert(node);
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
  std::erase_if(agenda_, [](const auto& due) { return !std::holds_alternative<Give>(due.second); });
  for (const auto& [key, running] : running_) {
    add(outcomes_[running.fault].tally, tally_of(world, running));
  }
  if (plan_->heal == HealKind::kAll) {
    world.end_all_faults();
    start_down_nodes(world, {});
  } else {
    heal_quorum(world);
  }
  running_.clear();
  healed_at_ = world.now();
  plan_for(world.now() + plan_->quiesce_within, Deadline{});
}

void Driver::heal_quorum(world::World& world) {
  Random random = Random(plan_->seed).derive("heal");
  std::set<NodeIndex> whole = majority(roster_->controllers, random);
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
    const ActionKind kind = planned.action.kind;
    // Ends are in the length of what they ended.
    if (kind == ActionKind::kEnd || kind == ActionKind::kHeal) continue;
    Fault fault;
    fault.at = Number::of(one.at);
    fault.action = planned.action;
    if (!planned.action.target.empty()) fault.action.target = names(one.nodes);
    if (is_link(kind) || !planned.action.from.empty()) fault.action.from = names(one.from);
    if (is_link(kind) || !planned.action.to.empty()) {
      fault.action.to = names(kind == ActionKind::kErrorCode ? one.nodes : one.to);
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
