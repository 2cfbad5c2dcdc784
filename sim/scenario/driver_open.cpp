// Driver: a run that gets faults and clients while it goes on.

#include <algorithm>

#include "sim/scenario/driver.hpp"
#include "sim/scenario/faults/network.hpp"

namespace logarium::scenario {
namespace {

using world::NodeIndex;

bool is_down(const world::World& world, NodeIndex node) {
  return world.state(node) != world::ProcessState::kUp;
}

}  // namespace

void Driver::add_faults(const world::World& world, const std::vector<Fault>& faults) {
  ENSURE(stage_ == Stage::kChaos);
  auto plan = std::make_shared<Plan>(*plan_);
  const std::size_t first = plan->model.faults.size();
  for (const Fault& fault : faults) {
    const Random random = Random(plan->seed).derive("driver").derive("fault", outcomes_.size());
    random_.push_back(random);
    outcomes_.emplace_back();
    plan->model.faults.push_back(resolve(fault, random));
  }
  plan_ = std::move(plan);
  for (std::size_t i = first; i < outcomes_.size(); ++i) begin_waiting(world.now(), i);
}

void Driver::begin_waiting(Instant now, std::size_t index) {
  const Fault& fault = plan_->model.faults[index];
  if (!random_[index].chance_ppm(fault.chance.value())) {
    outcomes_[index].withdrawn = true;
  } else if (fault.when) {
    arm(now, index);
  } else if (fault.every) {
    plan_for(now + Duration{fault.every->draw(random_[index])}, Fire{index});
  } else if (fault.after.empty()) {
    plan_for(now + (fault.at ? fault.at->duration() : Duration{}), Fire{index});
  } else if (const Realised* cause = last_realised(fault.after)) {
    plan_for(std::max(now, *ready_at_ + cause->at + fault.delay.duration()), Fire{index});
  }
}

const Realised* Driver::last_realised(const std::string& label) const {
  const auto found = std::find_if(realised_.rbegin(), realised_.rend(), [&](const Realised& one) {
    return plan_->model.faults[one.fault].label == label;
  });
  return found == realised_.rend() ? nullptr : &*found;
}

void Driver::start_servers(world::World& world) {
  std::set<NodeIndex> spared(roster_->clients.begin(), roster_->clients.end());
  start_down_nodes(world, spared);
  readmit(world);
}

void Driver::send_away(world::World& world, NodeIndex client) {
  away_.insert(client);
  shutdowns_.to_restart.erase(client);
  std::erase_if(agenda_, [client](const auto& due) {
    const auto* start = std::get_if<StartNode>(&due.second);
    return start != nullptr && start->node == client;
  });
  if (!shutdowns_.stopping.contains(client) && world.request_shutdown(client))
    shutdowns_.stopping.insert(client);
}

void Driver::bring_back(world::World& world, NodeIndex client) {
  away_.erase(client);
  if (shutdowns_.stopping.contains(client)) shutdowns_.to_restart.insert(client);
  world.start(client);
}

void Driver::expect(const Expect& expect) {
  auto plan = std::make_shared<Plan>(*plan_);
  plan->model.expect = expect;
  plan_ = std::move(plan);
}

void Driver::add_foreign_client(world::World& world, const std::string& client_id, NodeIndex node) {
  auto roster = std::make_shared<Roster>(*roster_);
  roster->foreign.emplace(client_id, node);
  roster_ = std::move(roster);
  for (auto& [key, running] : running_) {
    const Action& action = plan_->model.faults[running.fault].action;
    if (!action.descriptor().hits_messages()) continue;
    // A side that a fault of links leaves out is all that the other side does not name.
    const bool link = action.descriptor().is_link();
    const bool from = names_foreign(action->from, client_id);
    const bool to = link && names_foreign(action->receivers(), client_id);
    if (from || (link && action->from.empty() && !to)) {
      add_to_side(world, running, world::Links::Side::kFrom, node);
    }
    if (to || (link && action->receivers().empty() && !from)) {
      add_to_side(world, running, world::Links::Side::kTo, node);
    }
  }
}

void Driver::add_to_side(world::World& world, Running& running, world::Links::Side side,
                         NodeIndex node) {
  Hit& hit = running.hit;
  (side == world::Links::Side::kFrom ? hit.from : hit.to).push_back(node);
  if (hit.running.empty()) {
    apply_late(world, running);
  } else {
    world.add_to_side(hit.running.front(), side, node);
  }
}

void Driver::add_foreign_member(const std::string& group, NodeIndex node) {
  auto roster = std::make_shared<Roster>(*roster_);
  roster->foreign_members[group].push_back(node);
  roster_ = std::move(roster);
}

Progress Driver::progress(const world::World& world, std::size_t index) const {
  const Fault& fault = plan_->model.faults[index];
  const FaultOutcome& outcome = outcomes_[index];
  const Descriptor& kind = fault.action.descriptor();
  const auto* selection = fault.action.as<faults::MessageSelection>();
  const auto most = selection == nullptr ? std::nullopt : selection->hits_max();
  Progress out{.tally = outcome.tally};
  for (const auto& [key, running] : running_) {
    if (running.fault != index) continue;
    const world::Tally tally = tally_of(world, running);
    add(out.tally, tally);
    const auto& nodes = running.hit.nodes;
    const bool is_back = kind.span == Descriptor::Span::kDowntime && !fault.site_outage &&
                         std::none_of(nodes.begin(), nodes.end(), [&](auto n) {
                           return is_down(world, n) || shutdowns_.stopping.contains(n);
                         });
    out.on = out.on || (kind.can_last() && !is_back && (!most || tally.hits < *most));
  }
  out.effects = out.tally.hits;
  if (kind.fires == Descriptor::Fires::kWhenInjected)
    out.tally.seen = out.tally.hits = outcome.applied;
  out.asking = commands_.faults().contains(index);
  const auto strikes = static_cast<std::uint64_t>(fault.every ? fault.times.value() : 1);
  out.waiting = stage_ == Stage::kChaos && !outcome.withdrawn && outcome.fired < strikes;
  out.occurrences = triggers_.seen(key_of_fault(index)).value_or(outcome.occurrences);
  return out;
}

}  // namespace logarium::scenario
