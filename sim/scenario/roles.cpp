#include "sim/scenario/roles.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "engine/group/changes.hpp"
#include "engine/group/coordinator.hpp"
#include "engine/txn/records.hpp"

namespace logarium::scenario {
namespace {

using Nodes = std::vector<world::NodeIndex>;
using world::NodeIndex;

void add_id(NodeId id, const Roster& roster, Nodes& out) {
  const auto found = roster.by_id.find(id);
  if (found != roster.by_id.end()) out.push_back(found->second);
}

// Those of a partition, or the one at the index.
Nodes of_partition(const Target& target, const Situation& situation) {
  Nodes out;
  const Watch::Partition* partition = situation.watch.find(target.topic, target.partition);
  if (partition == nullptr) return out;
  std::vector<NodeId> ids;
  if (target.kind == TargetKind::kLeader) {
    if (partition->leader) ids.push_back(*partition->leader);
  } else if (target.kind == TargetKind::kIsr) {
    ids = partition->members(partition->isr);
  } else {
    ids = partition->replicas;
    const bool follows = target.kind == TargetKind::kFollower;
    if (follows && partition->leader) std::erase(ids, *partition->leader);
  }
  if (target.index) {
    if (*target.index < ids.size()) add_id(ids[*target.index], situation.roster, out);
    return out;
  }
  for (const NodeId id : ids) add_id(id, situation.roster, out);
  return out;
}

// A random largest minority of the voters, or the rest of it.
Nodes half_of_voters(bool majority, const Situation& situation, Random& random) {
  Nodes& voters = situation.voters;
  if (voters.empty()) {
    voters = situation.roster.quorum();
    for (std::size_t i = voters.size(); i > 1; --i)
      std::swap(voters[i - 1], voters[static_cast<std::size_t>(random.below(i))]);
  }
  const auto cut = static_cast<std::ptrdiff_t>((voters.size() - 1) / 2);
  if (majority) return {voters.begin() + cut, voters.end()};
  return {voters.begin(), voters.begin() + cut};
}

// Without members of groups that have left, or not come yet.
Nodes present(Nodes clients, const Situation& situation) {
  std::erase_if(clients, [&situation](NodeIndex node) { return situation.away.contains(node); });
  return clients;
}

Nodes coordinator_of(std::string_view topic, const std::string& key, const Situation& situation) {
  Nodes out;
  const std::optional<PartitionRef> home = home_of(topic, key, situation.watch);
  if (!home) return out;
  const std::optional<NodeId> leader = situation.watch.partitions().at(*home).leader;
  if (leader) add_id(*leader, situation.roster, out);
  return out;
}

Nodes all_clients(const Situation& situation) {
  Nodes out = present(situation.roster.clients, situation);
  for (const auto& [id, node] : situation.roster.foreign) out.push_back(node);
  return out;
}

// A real client may call itself as the admin client or a server is called.
Nodes clients_named(const std::string& pattern, const Roster& roster) {
  Nodes out;
  for (const auto& [id, node] : roster.foreign) {
    if (fits_pattern(pattern, id)) out.push_back(node);
  }
  for (const auto& [name, node] : roster.by_name) {
    if (fits_pattern(pattern, name) && roster.client_of.contains(node)) out.push_back(node);
  }
  return out;
}

Nodes members_of(const Target& target, const Situation& situation) {
  const Roster& roster = situation.roster;
  Nodes out;
  const auto own = roster.members.find(target.name);
  if (own != roster.members.end()) out = own->second;
  const auto foreign = roster.foreign_members.find(target.name);
  if (foreign != roster.foreign_members.end()) {
    out.insert(out.end(), foreign->second.begin(), foreign->second.end());
  }
  out = present(std::move(out), situation);
  if (!target.index) return out;
  std::erase_if(out, [&situation](NodeIndex node) { return situation.on_leave.contains(node); });
  return *target.index < out.size() ? Nodes{out[*target.index]} : Nodes{};
}

Nodes one_of(const Nodes& nodes, Random& random) {
  return nodes.empty() ? nodes : Nodes{nodes[static_cast<std::size_t>(random.below(nodes.size()))]};
}

Nodes sorted(Nodes nodes) {
  std::sort(nodes.begin(), nodes.end());
  nodes.erase(std::unique(nodes.begin(), nodes.end()), nodes.end());
  return nodes;
}

}  // namespace

Nodes nodes_of(const Target& target, const Situation& situation, Random& random) {
  const Roster& roster = situation.roster;
  Nodes out;
  switch (target.kind) {
    case TargetKind::kLeader:
    case TargetKind::kFollower:
    case TargetKind::kIsr:
    case TargetKind::kReplicas:
      return of_partition(target, situation);
    case TargetKind::kController:
      if (target.id >= 0) {
        add_id(NodeId(static_cast<std::int32_t>(target.id)), roster, out);
      } else if (situation.watch.controller()) {
        out.push_back(*situation.watch.controller());
      }
      return out;
    case TargetKind::kBroker:
      add_id(NodeId(static_cast<std::int32_t>(target.id)), roster, out);
      return out;
    case TargetKind::kRack:
      for (const auto& [node, rack] : roster.racks) {
        if (rack == target.name) out.push_back(node);
      }
      return out;
    case TargetKind::kMinority:
      return half_of_voters(false, situation, random);
    case TargetKind::kMajority:
      return half_of_voters(true, situation, random);
    case TargetKind::kRandom:
      return one_of(nodes_of(target.inner.front(), situation, random), random);
    case TargetKind::kBrokers:
      return roster.brokers;
    case TargetKind::kControllers:
      return roster.controllers;
    case TargetKind::kZooKeeper:
      if (target.id < 1 || target.id > std::ssize(roster.zookeepers)) return out;
      return {roster.zookeepers[static_cast<std::size_t>(target.id - 1)]};
    case TargetKind::kZooKeeperLeader:
      if (const auto leader = situation.watch.zookeeper_leader()) out.push_back(*leader);
      return out;
    case TargetKind::kZooKeepers:
      return roster.zookeepers;
    case TargetKind::kServers:
      return roster.servers;
    case TargetKind::kClients:
      return all_clients(situation);
    case TargetKind::kClient:
      return clients_named(target.name, roster);
    case TargetKind::kCoordinator:
      return coordinator_of(group::kOffsetsTopic, target.name, situation);
    case TargetKind::kTransactionCoordinator:
      return coordinator_of(txn::kStateTopic, target.name, situation);
    case TargetKind::kMembers:
      return members_of(target, situation);
    case TargetKind::kAll:
      out = roster.servers;
      for (const NodeIndex client : all_clients(situation)) out.push_back(client);
      return out;
    case TargetKind::kLabel: {
      const auto found = situation.labels.find(target.name);
      return found == situation.labels.end() ? out : found->second;
    }
  }
  return out;
}

Nodes nodes_of(const std::vector<std::string>& targets, const Situation& situation, Random& random,
               std::vector<std::string>* unmatched) {
  Nodes out;
  const auto add = [&](const std::string& text, const Target& target) {
    Nodes some = nodes_of(target, situation, random);
    const auto is_taken = [&out](NodeIndex node) { return std::ranges::count(out, node) > 0; };
    if (target.kind == TargetKind::kRandom && std::ranges::any_of(some, is_taken)) {
      some = nodes_of(target.inner.front(), situation, random);
      std::erase_if(some, is_taken);
      some = one_of(some, random);
    }
    if (some.empty() && unmatched != nullptr) unmatched->push_back(text);
    out.insert(out.end(), some.begin(), some.end());
  };
  // A random target is a node that no other target of the list names.
  for (const bool drawn : {false, true}) {
    for (const std::string& text : targets) {
      const std::optional<Target> target = parse_target(text).target;
      if (target && (target->kind == TargetKind::kRandom) == drawn) add(text, *target);
    }
  }
  return sorted(std::move(out));
}

bool names_foreign(const std::vector<std::string>& targets,
                   const std::optional<std::string>& client_id) {
  return std::any_of(targets.begin(), targets.end(), [&client_id](const std::string& text) {
    const std::optional<Target> target = parse_target(text).target;
    if (!target) return false;
    if (target->kind == TargetKind::kClients || target->kind == TargetKind::kAll) return true;
    return target->kind == TargetKind::kClient &&
           (!client_id || fits_pattern(target->name, *client_id));
  });
}

Nodes static_nodes(const std::vector<std::string>& targets, const Roster& roster) {
  const Watch watch;
  const std::map<std::string, Nodes> labels;
  const std::set<NodeIndex> nobody;
  Random random;
  return nodes_of(targets, {roster, watch, labels, nobody, nobody}, random);
}

std::string target_of(world::NodeIndex node, const Roster& roster) {
  for (std::size_t i = 0; i < roster.zookeepers.size(); ++i) {
    if (roster.zookeepers[i] == node) return fmt::format("zookeeper({})", i + 1);
  }
  for (const auto& [id, index] : roster.by_id) {
    if (index != node) continue;
    const bool broker =
        std::find(roster.brokers.begin(), roster.brokers.end(), node) != roster.brokers.end();
    return fmt::format("{}({})", broker ? "broker" : "controller", id.value());
  }
  for (const auto& [name, index] : roster.by_name) {
    if (index == node) return fmt::format("client({})", name);
  }
  const std::string* client_id = roster.client_id_of(node);
  return client_id == nullptr ? "" : fmt::format("client({})", *client_id);
}

}  // namespace logarium::scenario
