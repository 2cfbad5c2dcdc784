#include "sim/scenario/names.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <string_view>

#include "engine/config/definition.hpp"
#include "sim/scenario/clients.hpp"
#include "sim/scenario/faults/admin.hpp"
#include "sim/scenario/plan.hpp"
#include "sim/scenario/servers.hpp"

namespace logarium::scenario {
namespace {

std::string hint(std::string_view name, const std::vector<std::string>& names) {
  const std::string near = nearest_name(name, names);
  if (!near.empty()) return fmt::format("; did you mean \"{}\"?", near);
  if (names.empty() || names.size() > 12) return "";
  return fmt::format("; valid values are {}", fmt::join(names, ", "));
}

template <class Map>
std::vector<std::string> keys_of(const Map& map) {
  std::vector<std::string> out;
  for (const auto& entry : map) out.push_back(entry.first);
  return out;
}

// Empty when a server of this role has the id.
std::string id_problem(std::string_view role, std::int64_t id,
                       const std::vector<std::int64_t>& ids) {
  if (std::find(ids.begin(), ids.end(), id) != ids.end()) return {};
  return fmt::format("there is no {} {}; the {} {}", role, id,
                     ids.size() == 1 ? "only id is" : "ids are", ids_text(ids));
}

}  // namespace

Names::Names(const Model& model, Naming naming)
    : transactional_ids_(transactional_ids(model)), open_(naming == Naming::kOpen) {
  for (const Topic& topic : model.topics) topics_[topic.name] = topic.partitions.greatest();
  for (const Fault& fault : model.faults) {
    if (!fault.label.empty()) labels_.insert(fault.label);
    if (const auto* creates = fault.action.as<faults::CreateTopic>()) {
      auto& most = topics_[creates->topic.name];
      most = std::max(most, creates->topic.partitions.greatest());
    }
  }
  for (const Fault& fault : model.faults) {
    const auto* adds = fault.action.as<faults::AddPartitions>();
    const auto found = adds == nullptr ? topics_.end() : topics_.find(adds->topic);
    if (found != topics_.end()) found->second = std::max(found->second, adds->partitions);
  }
  racks_.insert(model.cluster.racks.begin(), model.cluster.racks.end());
  racks_.insert(model.cluster.controller_racks.begin(), model.cluster.controller_racks.end());
  for (const BrokerOverride& broker : model.cluster.per_broker) {
    if (!broker.rack.empty()) racks_.insert(broker.rack);
  }
  for (const Client& client : model.clients) {
    const std::string name = client_name(client);
    clients_[name] += client.count.greatest();
    if (client.group.empty()) continue;
    // Those that join later have the next numbers.
    if (groups_.insert(client.group).second)
      clients_[name] += joining_members(model, client.group).most;
    members_.insert(name);
  }
  brokers_ = broker_ids(model.cluster);
  brokers_least_ = model.cluster.brokers.least();
  controllers_ = controller_ids(model.cluster);
  zookeepers_ = model.cluster.has_zookeeper() ? model.cluster.ensemble().greatest() : 0;
}

void Names::topic(const std::string& name, const std::string& path, Findings& findings) const {
  if (open_ || has_topic(name)) return;
  findings.add_at(path,
                  fmt::format("there is no topic \"{}\"{}", name, hint(name, keys_of(topics_))));
}

std::string Names::partition_problem(const std::string& topic, std::int64_t partition) const {
  if (open_) return {};
  const auto found = topics_.find(topic);
  if (found == topics_.end()) {
    return fmt::format("there is no topic \"{}\"{}", topic, hint(topic, keys_of(topics_)));
  }
  if (partition < found->second) return {};
  return fmt::format("topic {} has partitions 0 to {}", topic, found->second - 1);
}

void Names::partition(const std::string& text, const std::string& path, Findings& findings) const {
  const auto parsed = parse_partition(text);
  const std::string problem = parsed
                                  ? partition_problem(parsed->topic, parsed->partition)
                                  : fmt::format("\"{}\" is not a partition such as \"orders-0\"{}",
                                                text, hint(text, keys_of(topics_)));
  if (!problem.empty()) findings.add_at(path, problem);
}

void Names::label(const std::string& name, const std::string& path, Findings& findings) const {
  if (has_label(name)) return;
  findings.add_at(path, fmt::format("no fault has the label \"{}\"{}", name, hint(name, labels())));
}

std::string Names::group_problem(const std::string& name) const {
  if (open_ || groups_.contains(name)) return {};
  return fmt::format("there is no consumer group \"{}\"{}", name,
                     hint(name, {groups_.begin(), groups_.end()}));
}

void Names::group(const std::string& name, const std::string& path, Findings& findings) const {
  const std::string problem = group_problem(name);
  if (!problem.empty()) findings.add_at(path, problem);
}

std::string Names::transaction_problem(const std::string& id) const {
  if (open_) return {};
  if (std::binary_search(transactional_ids_.begin(), transactional_ids_.end(), id)) return {};
  return fmt::format("there is no transactional id \"{}\"{}", id, hint(id, transactional_ids_));
}

bool Names::names_members(const Target& target) const {
  switch (target.kind) {
    case TargetKind::kClient: {
      const auto parsed = parse_partition(target.name);
      return !parsed || members_.contains(parsed->topic);
    }
    case TargetKind::kRandom:
      return names_members(target.inner.front());
    case TargetKind::kMembers:
    case TargetKind::kLabel:
      return true;
    default:
      return false;
  }
}

void Names::broker(std::int64_t id, const std::string& path, Findings& findings) const {
  const std::string problem = id_problem("broker", id, brokers_);
  if (!problem.empty()) findings.add_at(path, problem);
}

std::string Names::client_problem(const std::string& pattern) const {
  if (open_) return {};
  for (const auto& [name, count] : clients_) {
    for (std::int64_t i = 1; i <= count; ++i) {
      if (fits_pattern(pattern, fmt::format("{}-{}", name, i))) return {};
    }
  }
  return fmt::format("there is no client \"{}\"; names end in a number from 1: {}-1", pattern,
                     clients_.empty() ? "producer" : clients_.begin()->first);
}

std::string Names::problem_of(const Target& target, WhenKnown known) const {
  if (known == WhenKnown::kBeforeStart && !target.is_static()) {
    return "this must name nodes that are known before the start, such as \"broker(2)\"";
  }
  const bool draws = target.kind == TargetKind::kRandom || target.kind == TargetKind::kMinority ||
                     target.kind == TargetKind::kMajority;
  if (known == WhenKnown::kAtOnce && draws) return "this cannot be a random choice";
  const bool voter = target.kind == TargetKind::kControllers ||
                     (target.kind == TargetKind::kController && target.id >= 0);
  if (voter && zookeepers_ > 0) {
    return "ZooKeeper mode has no quorum voters; use \"controller\", \"zookeeper(1)\" or "
           "\"zookeepers\"";
  }
  switch (target.kind) {
    case TargetKind::kLeader:
    case TargetKind::kFollower:
    case TargetKind::kIsr:
    case TargetKind::kReplicas:
      return partition_problem(target.topic, target.partition);
    case TargetKind::kBroker:
      return id_problem("broker", target.id, brokers_);
    case TargetKind::kController:
      return target.id < 0 ? "" : id_problem("controller", target.id, controllers_);
    case TargetKind::kRack:
      if (racks_.contains(target.name)) return {};
      return fmt::format("there is no rack \"{}\"{}", target.name,
                         hint(target.name, {racks_.begin(), racks_.end()}));
    case TargetKind::kLabel:
      if (labels_.contains(target.name)) return {};
      return fmt::format("no fault has the label \"{}\"{}", target.name,
                         hint(target.name, labels()));
    case TargetKind::kClient:
      return client_problem(target.name);
    case TargetKind::kCoordinator:
    case TargetKind::kMembers:
      return group_problem(target.name);
    case TargetKind::kTransactionCoordinator:
      return transaction_problem(target.name);
    case TargetKind::kZooKeeper:
    case TargetKind::kZooKeeperLeader:
    case TargetKind::kZooKeepers:
      if (zookeepers_ == 0) return "there is no ZooKeeper; set \"metadata\": \"zookeeper\"";
      if (target.id != 0 && target.id <= zookeepers_) return {};
      return fmt::format("there is no zookeeper {}; the ids are 1 to {}", target.id, zookeepers_);
    case TargetKind::kRandom:
      return problem_of(target.inner.front(), known);
    case TargetKind::kMinority:
    case TargetKind::kMajority:
    case TargetKind::kBrokers:
    case TargetKind::kControllers:
    case TargetKind::kServers:
    case TargetKind::kClients:
    case TargetKind::kAll:
      return {};
  }
  return {};
}

void Names::targets(const std::vector<std::string>& texts, const std::string& path, WhenKnown known,
                    Findings& findings) const {
  for (std::size_t i = 0; i < texts.size(); ++i) {
    const ParsedTarget parsed = parse_target(texts[i]);
    if (!parsed.target) continue;
    const std::string problem = problem_of(*parsed.target, known);
    if (!problem.empty()) findings.add_at(fmt::format("{}[{}]", path, i), problem);
  }
}

}  // namespace logarium::scenario
