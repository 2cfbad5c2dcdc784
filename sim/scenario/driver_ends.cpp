// Driver: ending faults, and the heal.

#include <algorithm>

#include "engine/metadata/image.hpp"
#include "engine/server/lifecycle.hpp"
#include "engine/server/server_node.hpp"
#include "sim/checkers/liveness.hpp"
#include "sim/scenario/driver.hpp"
#include "sim/scenario/faults/admin.hpp"
#include "sim/scenario/faults/network.hpp"
#include "sim/scenario/injector.hpp"

namespace logarium::scenario {
namespace {

using world::NodeIndex;

std::vector<NodeIndex> without(std::vector<NodeIndex> nodes, const std::vector<NodeIndex>& others) {
  std::erase_if(nodes, [&others](NodeIndex node) {
    return std::find(others.begin(), others.end(), node) != others.end();
  });
  return nodes;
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

bool none_started(const world::World& world, const Hit& hit) {
  return std::ranges::all_of(hit.nodes, [&](NodeIndex node) {
    return world.incarnation(node) == hit.incarnations.at(node);
  });
}

// A random majority of the nodes.
std::set<NodeIndex> majority(std::vector<NodeIndex> nodes, Random& random) {
  for (std::size_t i = nodes.size(); i > 1; --i) {
    std::swap(nodes[i - 1], nodes[static_cast<std::size_t>(random.below(i))]);
  }
  return {nodes.begin(), nodes.begin() + static_cast<std::ptrdiff_t>(nodes.size() / 2 + 1)};
}

}  // namespace

bool Driver::end_those(world::World& world, const std::function<bool(const Running&)>& ends) {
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

void Driver::sum_up(const world::World& world, const Running& running) {
  FaultOutcome& outcome = outcomes_[running.fault];
  add(outcome.tally, tally_of(world, running));
  if (running.began_down && none_started(world, running.hit)) ++outcome.dormant;
}

void Driver::end(world::World& world, std::size_t key, Running running) {
  Realised& realised = realised_[running.realised];
  realised.lasted = world.now() - *ready_at_ - realised.at;
  sum_up(world, running);
  if (plan_->model.faults[running.fault].until) triggers_.disarm(key_of_running(key));
  Injector injector(*this, world, running.fault, running.hit);
  injector.undo(running.realised);
  if (!injector.requests().empty()) being_undone_.insert(running.fault);
  if (plan_->model.faults[running.fault].action.descriptor().span != Descriptor::Span::kDowntime)
    return;
  for (const NodeIndex node : running.hit.nodes) {
    const bool exited = !world.gave_up(node).empty() &&
                        world.incarnation(node) != running.hit.incarnations.at(node);
    if (world.state(node) != world::ProcessState::kUp && !starts_later(world, node) && !exited)
      realised.kept_down.push_back(node);
    if (shutdowns_.to_restart.contains(node)) realised.stopping.push_back(node);
  }
}

// A fault of messages ends as a whole, and a site outage not at all. Any other goes on at its other
// nodes.
bool Driver::end_at(world::World& world, const std::vector<NodeIndex>& nodes) {
  const auto action_of = [this](const Running& running) -> const Action& {
    return plan_->model.faults[running.fault].action;
  };
  bool any = end_those(world, [&](const Running& running) {
    if (plan_->model.faults[running.fault].site_outage) return false;
    const Action& action = action_of(running);
    if (action.descriptor().hits_messages())
      return is_healed(action, running.hit, nodes, roster_->brokers);
    return !running.hit.nodes.empty() && without(running.hit.nodes, nodes).empty();
  });
  for (auto& [key, running] : running_) {
    if (action_of(running).descriptor().hits_messages() ||
        plan_->model.faults[running.fault].site_outage)
      continue;
    Hit part = split_off(running.hit, nodes);
    if (part.nodes.empty()) continue;
    running.began_down = running.began_down && none_started(world, part);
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
  const auto fails_disk = [this](std::size_t fault) {
    return plan_->model.faults[fault].action.descriptor().harm == Descriptor::Harm::kFailingDisk;
  };
  for (const Realised& one : realised_) {
    if (one.fault != index || !fails_disk(index)) continue;
    std::vector<NodeIndex> nodes = one.nodes;
    for (const auto& [key, other] : running_) {
      const Descriptor& kind = plan_->model.faults[other.fault].action.descriptor();
      if (fails_disk(other.fault) ||
          (kind.span == Descriptor::Span::kDowntime && none_started(world, other.hit)))
        nodes = without(nodes, other.hit.nodes);
    }
    for (const NodeIndex node : nodes) {
      if (!world.gave_up(node).empty()) plan_for(world.now(), StartNode{node});
    }
  }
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
  shutdowns_.site_outages = 0;
  for (const auto& [when, due] : agenda_) {
    if (const auto* late = std::get_if<Fire>(&due)) outcomes_[late->fault].too_late = true;
  }
  // Requests that wait in a queue are still sent.
  std::erase_if(agenda_, [&](const auto& due) {
    const auto* start = std::get_if<StartNode>(&due.second);
    return start != nullptr ? !starts_later(world, start->node)
                            : !std::holds_alternative<Give>(due.second);
  });
  for (const auto& [key, running] : running_) {
    const Fault& fault = plan_->model.faults[running.fault];
    if (fault.until && !fault.lasts && progress(world, running.fault).on)
      outcomes_[running.fault].never_ended = true;
  }
  end_those(world, [this](const Running& running) {
    const auto* operation = plan_->model.faults[running.fault].action.as<faults::AdminFault>();
    return operation != nullptr && operation->heals();
  });
  for (const auto& [key, running] : running_) sum_up(world, running);
  if (plan_->heal == HealKind::kAll) {
    world.end_all_faults();
    start_down_nodes(world, {});
    readmit(world);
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
  const auto removes = [this](const Realised& one) {
    return plan_->model.faults[one.fault].action.as<faults::RemoveBroker>() != nullptr;
  };
  if (std::ranges::none_of(realised_, removes)) return;
  stop_readmitting();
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

void Driver::stop_readmitting() {
  std::erase_if(agenda_,
                [](const auto& due) { return std::holds_alternative<Readmit>(due.second); });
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
  const auto splits_servers = [this](const auto& one) {
    const Hit& hit = one.second.hit;
    return plan_->model.faults[one.second.fault].action.template as<faults::Cut>() != nullptr &&
           without(hit.from, roster_->servers) != hit.from &&
           without(hit.to, roster_->servers) != hit.to;
  };
  const bool isolates = std::ranges::any_of(running_, splits_servers);
  for (const NodeIndex node : rest) {
    if (isolates) unhealed_[node] = "isolated";
    if (world.state(node) != world::ProcessState::kUp) unhealed_[node] = "down";
    if (!world.paused(node)) continue;
    paused.insert(node);
    unhealed_[node] = "paused";
  }
  world.end_all_faults();
  for (const NodeIndex node : paused) world.pause(node);
  start_down_nodes(world, rest);
  if (rest.empty() || !isolates) return;
  world::LinkFault cut;
  cut.from.assign(rest.begin(), rest.end());
  Random none;
  cut.to = without(nodes_of(Target{}, situation(), none), cut.from);
  world.begin(cut);
}

}  // namespace logarium::scenario
