// Driver: faults that ask something of a node: of the admin client, or of the servers.

#include <algorithm>
#include <array>

#include "engine/base/note_host.hpp"
#include "engine/group/coordinator.hpp"
#include "engine/server/expire.hpp"
#include "sim/scenario/driver.hpp"

namespace logarium::scenario {
namespace {

CommandRef expiry(server::Expire::What what, NodeId broker, std::string name, Duration by = {}) {
  auto command = std::make_shared<server::Expire>();
  command->what = what;
  command->broker = broker;
  command->name = std::move(name);
  command->by = by;
  return command;
}

std::vector<CommandRef> expiries(const world::World& world, const Roster& roster,
                                 const Action& action, const Hit& hit) {
  using What = server::Expire::What;
  if (!action.topic.empty())
    return {expiry(What::kRetention, {}, action.topic, action.by.duration())};
  if (!action.transaction.empty()) return {expiry(What::kTransaction, {}, action.transaction)};
  std::vector<CommandRef> out;
  for (const world::NodeIndex node : hit.nodes) {
    if (world.kind(node) != world::NodeKind::kClient) {
      out.push_back(expiry(What::kBrokerSession, world.node_id(node), {}));
      continue;
    }
    const std::string* foreign = roster.client_id_of(node);
    out.push_back(expiry(What::kMemberSession, {}, foreign ? *foreign : world.name(node)));
  }
  return out;
}

}  // namespace

bool Driver::give(world::World& world, CommandRef command, Commands::Asked asked) {
  FaultOutcome& outcome = outcomes_[asked.fault];
  const bool to_admin = asked.node == roster_->admin;
  const std::optional<CommandId> id = commands_.give(world, std::move(command), std::move(asked));
  if (id && to_admin) outcome.commands.push_back(*id);
  return id.has_value();
}

bool Driver::act_as_admin(world::World& world, std::size_t index, Hit& hit) {
  const Action& action = plan_->model.faults[index].action;
  const bool chooses = action.kind == ActionKind::kMoveLeader && !action.to.empty();
  if (chooses || action.kind == ActionKind::kMoveCoordinator) return move_leader(world, index, hit);
  AdminTarget target;
  for (const world::NodeIndex node : hit.nodes) target.brokers.push_back(world.node_id(node));
  bool any = false;
  for (const CommandRef& command : admin_commands(action, target)) {
    any = give(world, command, {index, roster_->admin, nullptr}) || any;
  }
  return any;
}

// As with Kafka's tools: the broker becomes the first of the replicas, and is then elected.
bool Driver::move_leader(world::World& world, std::size_t index, Hit& hit) {
  const Action& action = plan_->model.faults[index].action;
  const std::optional<PartitionRef> ref = action.kind == ActionKind::kMoveLeader
                                              ? watch_.ref_of(action.partition)
                                              : home_of(group::kOffsetsTopic, action.group, watch_);
  const auto found = ref ? watch_.partitions().find(*ref) : watch_.partitions().end();
  if (found == watch_.partitions().end()) return false;
  const Watch::Partition& partition = found->second;
  const auto chosen = std::find_if(partition.isr.begin(), partition.isr.end(), [&](NodeId id) {
    const world::NodeIndex node = roster_->by_id.at(id);
    const bool named = action.to.empty() || std::count(hit.to.begin(), hit.to.end(), node) > 0;
    return named && id != partition.leader;
  });
  if (chosen == partition.isr.end()) return false;
  hit.nodes = hit.to = {roster_->by_id.at(*chosen)};
  std::vector<NodeId> replicas = partition.replicas;
  std::stable_partition(replicas.begin(), replicas.end(), [&](NodeId id) { return id == *chosen; });
  const TopicPartition named{*watch_.name_of(ref->topic), ref->partition};
  const MessageRef election = workload::elect_leader(named, workload::Election::kPreferred);
  return give(world, workload::admin_command(workload::reassign(named, replicas)),
              {index, roster_->admin, workload::admin_command(election)});
}

// Whoever keeps the deadline acts; the other servers answer that they have none.
bool Driver::expire(world::World& world, std::size_t index, const Hit& hit) {
  // To checkers and the viewer it is a clock that jumps for this one deadline.
  const auto tag = static_cast<std::int32_t>(index);
  const auto kind = static_cast<std::int32_t>(world::FaultKind::kClock);
  const std::array<Note, 2> notes{note::FaultBegan{tag, kind}, note::FaultEnded{tag, kind}};
  for (const world::NodeIndex node : hit.nodes) world.tell(node, notes);
  bool any = false;
  for (const CommandRef& command :
       expiries(world, *roster_, plan_->model.faults[index].action, hit)) {
    for (const world::NodeIndex server : roster_->servers) {
      if (!world.paused(server)) any = give(world, command, {index, server, nullptr}) || any;
    }
  }
  return any;
}

void Driver::hear_answers(const world::EventView& event) {
  for (Commands::Answered& answered : commands_.take_answers(event)) {
    FaultOutcome& outcome = outcomes_[answered.asked.fault];
    if (const auto* expired = dynamic_cast<const server::Expired*>(answered.result.get())) {
      outcome.tally.seen = outcome.tally.hits += static_cast<std::uint64_t>(expired->deadlines);
      outcome.early = std::max(outcome.early, expired->early);
    }
    if (answered.asked.then != nullptr) plan_for(event.time, Give{std::move(answered.asked)});
  }
}

}  // namespace logarium::scenario
