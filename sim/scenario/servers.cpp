#include "sim/scenario/servers.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <map>
#include <set>

#include "engine/base/printable.hpp"
#include "sim/scenario/reader.hpp"

namespace logarium::scenario {
namespace {

constexpr std::int64_t kFirstController = 1001;

bool has_id(const std::vector<std::int64_t>& ids, std::int64_t id) {
  return std::find(ids.begin(), ids.end(), id) != ids.end();
}

std::string rack_in_turn(const std::vector<std::string>& racks, std::size_t place) {
  return racks.empty() ? "" : racks[place % racks.size()];
}

// The last setting counts.
std::string rack_of_broker(const Cluster& cluster, std::int64_t id, std::size_t place) {
  std::string rack;
  const auto take_from = [&rack](const ConfigMap& config) {
    if (const auto found = config.find("broker.rack"); found != config.end())
      rack = found->second.text;
  };
  take_from(cluster.config);
  if (!cluster.racks.empty()) rack = rack_in_turn(cluster.racks, place);
  for (const BrokerOverride& own : cluster.per_broker) {
    if (own.broker != id) continue;
    take_from(own.config);
    if (!own.rack.empty()) rack = own.rack;
  }
  return rack;
}

void note_unused_factors(Model& model, const Findings& findings) {
  std::vector<std::string> names;
  for (std::size_t i = 0; i < model.topics.size(); ++i) {
    const Topic& topic = model.topics[i];
    const auto fits = [&topic](const auto& replicas) {
      return topic.replication_factor == Number::constant(std::ssize(replicas));
    };
    if (!topic.assignment.empty() && std::ranges::none_of(topic.assignment, fits) &&
        findings.known(fmt::format("topics[{}].replication.factor", i)))
      names.push_back(topic.name);
  }
  if (names.empty()) return;
  model.partial_settings.push_back(printable(fmt::format(
      R"("replication.factor" has no effect on {}{}, as "assignment" decides it)", names.front(),
      names.size() > 1 ? fmt::format(" and {} more", names.size() - 1) : "")));
}

void note_replaced_racks(Model& model) {
  std::map<std::int64_t, std::set<std::string>> racks;
  for (const BrokerOverride& own : model.cluster.per_broker) {
    if (!own.rack.empty()) racks[own.broker].insert(own.rack);
    if (own.config.contains("broker.rack"))
      racks[own.broker].insert(own.config.at("broker.rack").text);
  }
  for (const auto& [id, named] : racks) {
    if (named.size() < 2) continue;
    model.partial_settings.push_back(
        printable(fmt::format(R"("per broker" gives broker {} the racks {}; it is in {})", id,
                              fmt::join(named, " and "), rack_of_broker(model.cluster, id, 0))));
  }
}

// `role` is "broker" or "controller".
void count_ids(const std::vector<std::int64_t>& ids, std::string_view role, std::int64_t most,
               Number& count, Findings& findings) {
  if (ids.empty()) return;
  const std::string path = fmt::format("cluster.{} ids", role);
  const Number listed = Number::constant(std::ssize(ids));
  if (std::ssize(ids) > most) {
    return findings.add_at(
        path, fmt::format("a cluster has at most {} {}s, not {}", most, role, ids.size()));
  }
  if (findings.known(fmt::format("cluster.{}s", role)) && count != listed) {
    findings.add_at(path, fmt::format("this list has {0} ids; \"{1}s\" must be {0}, or be left out",
                                      ids.size(), role));
  }
  std::set<std::int64_t> seen;
  for (std::size_t i = 0; i < ids.size(); ++i) {
    if (seen.insert(ids[i]).second) continue;
    findings.add_at(fmt::format("{}[{}]", path, i),
                    fmt::format("{} {} is listed twice", role, ids[i]));
  }
  count = listed;
}

void take_ids_from_assignments(Model& model) {
  std::set<std::int64_t> named;
  for (const Topic& topic : model.topics) {
    for (const auto& replicas : topic.assignment) named.insert(replicas.begin(), replicas.end());
  }
  Cluster& cluster = model.cluster;
  if (named.empty() || (*named.begin() >= 1 && *named.rbegin() <= cluster.brokers.value())) return;
  cluster.broker_ids.assign(named.begin(), named.end());
  cluster.ids_from_assignments = true;
}

void check_roles(const Cluster& cluster, Findings& findings) {
  const bool combined = cluster.roles == RolesKind::kCombined;
  std::vector<std::int64_t> brokers = broker_ids(cluster);
  // A controller must be a broker whichever number of brokers is drawn.
  if (combined) brokers.resize(static_cast<std::size_t>(cluster.brokers.least()));
  for (std::size_t i = 0; i < cluster.controller_ids.size(); ++i) {
    const std::int64_t id = cluster.controller_ids[i];
    if (has_id(brokers, id) == combined) continue;
    findings.add_at(
        fmt::format("cluster.controller ids[{}]", i),
        combined ? fmt::format("with combined roles a controller is a broker, and there is no "
                               "broker {}; the ids are {}",
                               id, ids_text(brokers))
                 : fmt::format("{} is also the id of a broker; choose another id, or set "
                               "\"roles\" to \"combined\"",
                               id));
  }
  if (combined && !cluster.controller_racks.empty()) {
    findings.add_at("cluster.controller racks",
                    "with combined roles a controller is in the rack of its broker");
  }
}

}  // namespace

std::vector<std::int64_t> broker_ids(const Cluster& cluster) {
  std::vector<std::int64_t> ids = cluster.broker_ids;
  if (!ids.empty()) return ids;
  for (std::int64_t id = 1; id <= cluster.brokers.greatest(); ++id) ids.push_back(id);
  return ids;
}

std::vector<std::int64_t> controller_ids(const Cluster& cluster) {
  if (cluster.has_zookeeper()) return {};
  if (!cluster.controller_ids.empty()) return cluster.controller_ids;
  std::vector<std::int64_t> brokers = broker_ids(cluster);
  const auto count = static_cast<std::size_t>(cluster.controllers.greatest());
  if (cluster.roles == RolesKind::kCombined) {
    brokers.resize(std::min(count, brokers.size()));
    return brokers;
  }
  std::vector<std::int64_t> ids;
  for (std::int64_t id = kFirstController; ids.size() < count; ++id) {
    if (!has_id(brokers, id)) ids.push_back(id);
  }
  return ids;
}

std::vector<Server> servers_of(const Cluster& cluster) {
  const std::vector<std::int64_t> brokers = broker_ids(cluster);
  const std::vector<std::int64_t> controllers = controller_ids(cluster);
  std::vector<Server> out;
  for (std::size_t i = 0; i < brokers.size(); ++i) {
    const std::int64_t id = brokers[i];
    out.push_back({NodeId(static_cast<std::int32_t>(id)), true, has_id(controllers, id),
                   fmt::format("broker-{}", id), rack_of_broker(cluster, id, i)});
  }
  for (std::size_t i = 0; i < controllers.size(); ++i) {
    const std::int64_t id = controllers[i];
    if (has_id(brokers, id)) continue;
    out.push_back({NodeId(static_cast<std::int32_t>(id)), false, true,
                   fmt::format("controller-{}", id), rack_in_turn(cluster.controller_racks, i)});
  }
  std::sort(out.begin(), out.end(), [](const Server& a, const Server& b) {
    return a.broker != b.broker ? a.broker : a.id < b.id;
  });
  return out;
}

std::string ids_text(std::vector<std::int64_t> ids) {
  std::sort(ids.begin(), ids.end());
  if (ids.size() > 1 && ids.back() - ids.front() + 1 == std::ssize(ids)) {
    return fmt::format("{} to {}", ids.front(), ids.back());
  }
  return fmt::format("{}", fmt::join(ids, ", "));
}

void complete_servers(Model& model, Findings& findings) {
  Cluster& cluster = model.cluster;
  for (std::size_t i = 0; i < model.topics.size(); ++i) {
    Topic& topic = model.topics[i];
    if (!topic.assignment.empty() && !findings.known(fmt::format("topics[{}].partitions", i)))
      topic.partitions = Number::constant(std::ssize(topic.assignment));
  }
  note_unused_factors(model, findings);
  note_replaced_racks(model);
  if (cluster.broker_ids.empty() && !findings.known("cluster.brokers")) {
    take_ids_from_assignments(model);
  }
  count_ids(cluster.broker_ids, "broker", kBrokersMax, cluster.brokers, findings);
  count_ids(cluster.controller_ids, "controller", kControllersMax, cluster.controllers, findings);
  if (findings.problems().empty()) check_roles(cluster, findings);
}

bool is_cluster_wide(const Cluster& cluster, std::string_view config) {
  return config == "min.insync.replicas" && cluster.elr && !cluster.has_zookeeper();
}

ConfigMap broker_config(const Cluster& cluster, std::int64_t broker) {
  ConfigMap all = cluster.config;
  for (const BrokerOverride& own : cluster.per_broker) {
    if (own.broker != broker) continue;
    for (const auto& [name, value] : own.config) {
      if (!is_cluster_wide(cluster, name)) all[name] = value;
    }
  }
  return all;
}

ConfigMap common_broker_config(const Cluster& cluster) {
  ConfigMap all = cluster.config;
  if (cluster.per_broker.empty()) return all;
  const std::vector<std::int64_t> ids = broker_ids(cluster);
  ConfigMap common = broker_config(cluster, ids.front());
  for (const std::int64_t id : ids) {
    const ConfigMap own = broker_config(cluster, id);
    std::erase_if(common, [&own](const auto& entry) {
      return !own.contains(entry.first) || own.at(entry.first) != entry.second;
    });
  }
  for (auto& [name, value] : common) all[name] = std::move(value);
  return all;
}

}  // namespace logarium::scenario
