// Driver: applying faults.

#include <algorithm>
#include <bit>

#include "engine/metadata/image.hpp"
#include "engine/server/server_node.hpp"
#include "sim/checkers/liveness.hpp"
#include "sim/scenario/driver.hpp"
#include "sim/scenario/faults/config.hpp"
#include "sim/scenario/faults/members.hpp"
#include "sim/scenario/faults/process.hpp"
#include "sim/scenario/injector.hpp"
#include "sim/workload/group_consumer_application.hpp"

namespace logarium::scenario {
namespace {

using world::NodeIndex;

bool subscribes_to(const world::World& world, NodeIndex node,
                   const std::vector<std::string>& topics) {
  const auto* member =
      dynamic_cast<const workload::GroupConsumerApplication*>(world.application(node));
  return member != nullptr && std::ranges::is_permutation(member->topics(), topics);
}

// Sets the reason in `hit` if a `subscribe` names nobody who could follow it.
bool has_only_copiers(const Action& action, Hit& hit, const world::World& world) {
  const auto is_copier = [&world](NodeIndex node) {
    return world.application(node) != nullptr && world.application(node)->copy_history() != nullptr;
  };
  if (action.as<faults::Subscribe>() == nullptr || hit.nodes.empty() ||
      !std::ranges::all_of(hit.nodes, is_copier))
    return false;
  hit.why_not = Idle::kFixedInput;
  return true;
}

bool is_needless(const Action& action, const Hit& hit, const world::World& world,
                 const Watch& watch) {
  if (const auto* subscribe = action.as<faults::Subscribe>()) {
    return std::ranges::all_of(
        hit.nodes, [&](NodeIndex node) { return subscribes_to(world, node, subscribe->topics); });
  }
  const auto* operation = action.as<faults::AdminFault>();
  if (operation == nullptr || !watch.controller()) return false;
  const server::ServerNode* server = checkers::server_at(world, *watch.controller());
  const metadata::ImageRef image = server == nullptr ? nullptr : server->committed_image();
  if (image == nullptr) return false;
  const auto* change = action.as<faults::ChangeBrokerConfig>();
  return change != nullptr && !change->target.empty()
             ? change->changes_none_of(hit.nodes, *image, world)
             : operation->changes_nothing(*image, world);
}

// Whether a request of `pending` may change what is_needless() looks at for `action`.
bool may_interfere(const Action& pending, const Action& action) {
  const auto is_config = [](const Action& one) {
    return one.as<faults::ConfigChange>() != nullptr ||
           one.as<faults::ThrottleReplication>() != nullptr;
  };
  if (action.as<faults::Subscribe>() != nullptr) return false;
  if (action.as<faults::SetQuota>() != nullptr) return pending.as<faults::SetQuota>() != nullptr;
  if (pending.as<faults::CreateTopic>() != nullptr || pending.as<faults::DeleteTopic>() != nullptr)
    return true;
  if (is_config(action)) return is_config(pending);
  return pending.as<faults::MoveCoordinator>() != nullptr ||
         pending.subjects().partition == action.subjects().partition;
}

// Whether it creates a topic that exists with other numbers of partitions or replicas.
bool finds_other_topic(const Action& action, const Watch& watch) {
  const auto* creates = action.as<faults::CreateTopic>();
  const auto* first = creates == nullptr ? nullptr : watch.find(creates->topic.name, 0);
  if (first == nullptr) return false;
  const Topic& asked = creates->topic;
  const bool placed = !asked.assignment.empty();
  const auto count =
      static_cast<std::int32_t>(placed ? std::ssize(asked.assignment) : asked.partitions.value());
  const std::int64_t factor =
      placed ? std::ssize(asked.assignment.front()) : asked.replication_factor.value();
  // A reassignment has further replicas, which are not in sync yet.
  return watch.find(asked.name, count - 1) == nullptr || watch.find(asked.name, count) != nullptr ||
         std::ssize(first->replicas) < factor || std::popcount(first->isr.value()) > factor;
}

std::uint64_t effects_of(const world::World& world, const Hit& hit) {
  std::uint64_t sum = 0;
  // A heal may have taken some from `nodes`.
  for (const auto& [node, incarnation] : hit.incarnations)
    sum += hit.handshakes ? world.handshakes_at(node, *hit.handshakes) : 0;
  for (const auto& [node, fault] : hit.disks) sum += world.disk_effects(node, fault);
  return sum;
}

bool changes_node_state(const Descriptor& kind) {
  using Layer = Descriptor::Layer;
  return kind.layer == Layer::kProcess || kind.layer == Layer::kMember ||
         kind.layer == Layer::kClock;
}

bool needs_running_process(const Descriptor& kind) {
  return kind.span == Descriptor::Span::kDowntime || &kind == &faults::Pause::kDescriptor;
}

}  // namespace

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

bool Driver::kept_budget() const {
  const auto exceeds = [this](const Realised& one) {
    const Fault& fault = plan_->model.faults[one.fault];
    return fault.site_outage && fault.action.as<faults::PowerLoss>() != nullptr;
  };
  return plan_->model.budget == BudgetKind::kKeep && std::ranges::none_of(realised_, exceeds);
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

// Without its wipe a corrupt replica stays in the ISR, and may lead after chaos has ended.
bool Driver::postpone_repair(const world::World& world, std::size_t index,
                             const std::vector<NodeIndex>& aimed) {
  static constexpr Duration kPause = milliseconds(250);
  const Fault& fault = plan_->model.faults[index];
  const bool repairs =
      !fault.after.empty() && !fault.every &&
      fault.action.descriptor().harm == Descriptor::Harm::kAllData &&
      std::ranges::any_of(aimed, [this](NodeIndex node) { return budget_.rotten(node, *roster_); });
  const Instant next = world.now() + kPause;
  if (!repairs || openness_ != Openness::kClosed || next >= *ready_at_ + plan_->chaos) return false;
  --outcomes_[index].fired;
  plan_for(next, Fire{index});
  return true;
}

// An operation that is under way may change the state first.
bool Driver::has_rival(const Action& action) const {
  return std::ranges::any_of(commands_.faults(), [&](std::size_t other) {
    const Action& pending = plan_->model.faults[other].action;
    const bool idle = pending.descriptor().span == Descriptor::Span::kInstant &&
                      outcomes_[other].needless == outcomes_[other].applied;
    return !idle && may_interfere(pending, action);
  });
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
  if (!injector.aim() || has_only_copiers(fault.action, hit, world)) {
    ++outcome.not_applied;
    outcome.why_not.insert(hit.why_not);
    return;
  }
  const bool named = !hit.nodes.empty();
  const std::vector<NodeIndex> aimed = hit.nodes;
  if (!fault.site_outage) keep_budget(index, hit);
  const std::vector<NodeIndex> allowed = hit.nodes;
  if (allowed.empty() && postpone_repair(world, index, aimed)) return;
  if ((named && hit.nodes.empty()) || !budget_.allows_replicas_of(fault.action, watch_)) {
    ++outcome.over_budget;
    outcome.why_not.insert(Idle::kOverBudget);
    return;
  }
  const bool needless = is_needless(fault.action, hit, world, watch_) && !has_rival(fault.action);
  const bool conflicts = finds_other_topic(fault.action, watch_);
  // In an open run, a fault of messages with an empty side waits for a real client that it names.
  const bool waits = kind.hits_messages() && openness_ != Openness::kClosed;
  const bool done = injector.apply() || waits;
  outcome.commands.insert(outcome.commands.end(), injector.requests().begin(),
                          injector.requests().end());
  if (!done) {
    ++outcome.not_applied;
    outcome.why_not.insert(named && changes_node_state(kind) ? Idle::kUnaffected : hit.why_not);
    return;
  }
  for (const NodeIndex node : hit.nodes) budget_.struck(kind, node, *roster_, watch_);
  if (needless) ++outcome.needless;
  if (conflicts) outcome.conflicting.insert(injector.requests().begin(), injector.requests().end());
  for (const std::string& target : hit.unmatched) {
    if (!waits || !names_foreign({target}, std::nullopt))
      outcome.missed[Idle::kNoTarget].insert(target);
  }
  for (const NodeIndex node : aimed) {
    if (std::ranges::count(allowed, node) == 0) {
      outcome.missed[Idle::kOverBudget].insert(world.name(node));
    } else if (&kind == &faults::Subscribe::kDescriptor &&
               std::ranges::count(hit.nodes, node) == 0) {
      outcome.missed[Idle::kNotRunning].insert(world.name(node));
    }
  }
  applied(world, index, std::move(hit));
}

void Driver::applied(const world::World& world, std::size_t index, Hit hit) {
  const Fault& fault = plan_->model.faults[index];
  ++outcomes_[index].applied;
  if (fault.action.as<faults::RemoveBroker>() != nullptr) stop_readmitting();
  const Duration since = world.now() - *ready_at_;
  realised_.push_back(
      {index, world.events(), since, hit.nodes, hit.from, hit.to, std::nullopt, strikes_});
  if (!fault.label.empty()) {
    std::vector<NodeIndex>& nodes = labels_[fault.label] = hit.nodes;
    if (fault.action.descriptor().is_link()) {
      nodes = fault.action->from.empty() && !fault.action->receivers().empty() ? hit.to : hit.from;
      std::erase_if(nodes, [this](NodeIndex node) {
        return away_.contains(node) && roster_->client_of.contains(node);
      });
    }
    for (std::size_t i = 0; i < plan_->model.faults.size(); ++i) {
      const Fault& other = plan_->model.faults[i];
      if (other.after != fault.label) continue;
      plan_for(world.now() + other.delay.duration(), Fire{i});
    }
  }
  if (fault.action.descriptor().span == Descriptor::Span::kInstant) return;
  const std::size_t key = next_running_++;
  for (const NodeIndex node : hit.nodes) hit.incarnations[node] = world.incarnation(node);
  const std::uint64_t effects = effects_of(world, hit);
  const bool began_down = fault.action.as<faults::NodeSetting>() != nullptr &&
                          std::ranges::all_of(hit.nodes, [&world](NodeIndex node) {
                            return world.state(node) != world::ProcessState::kUp;
                          });
  running_.emplace(key, Running{index, realised_.size() - 1, std::move(hit), effects, began_down});
  if (fault.lasts) plan_for(world.now() + fault.lasts->duration(), End{key});
  if (!fault.until) return;
  if (!triggers_.arm(key_of_running(key), *fault.until, watch_)) {
    outcomes_[index].ended_at_once = true;
    plan_for(world.now(), End{key});
  }
  heeded_ = heeded_ | triggers_.interests();
}

// ---- the schedule as it happened ----------------------------------------------------------------

Model Driver::realised_model() const {
  Model model = plan_->model;
  model.faults.clear();
  std::set<std::string> labels;
  // Without its `join` the result has no such member.
  std::set<NodeIndex> absent = roster_->to_join;
  for (const Realised& one : realised_) {
    for (const NodeIndex node : one.nodes) absent.erase(node);
  }
  const auto names = [&](std::vector<NodeIndex> nodes) {
    const auto is_absent = [&](NodeIndex node) {
      return absent.contains(node) && away_.contains(node);
    };
    if (!std::ranges::all_of(nodes, is_absent)) std::erase_if(nodes, is_absent);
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
