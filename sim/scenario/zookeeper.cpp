#include "sim/scenario/zookeeper.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "engine/zk_mode/defaults.hpp"
#include "engine/zk_mode/znodes.hpp"
#include "engine/zookeeper/node.hpp"
#include "sim/scenario/faults/config.hpp"
#include "sim/scenario/faults/security.hpp"
#include "sim/scenario/reader.hpp"
#include "sim/scenario/security.hpp"

namespace logarium::scenario {
namespace {

constexpr std::uint16_t kZooKeeperPort = 2181;
constexpr std::int64_t kEnsembleMax = 5;

bool may_be(const ConfigMap& config, const std::string& name, std::string_view value) {
  const auto found = config.find(name);
  if (found == config.end()) return false;
  const ConfigValue& given = found->second;
  return given.text == value || std::count(given.pick.begin(), given.pick.end(), value) > 0 ||
         (given.number && std::to_string(given.number->greatest()) == value);
}

void check_ensemble(const Cluster& cluster, Findings& findings) {
  const Number& size = cluster.ensemble();
  if (size.greatest() <= kEnsembleMax && (!size.is_constant() || size.value() % 2 == 1)) return;
  findings.add_at(cluster.zookeepers ? "cluster.zookeepers" : "cluster.controllers",
                  "a ZooKeeper ensemble has 1, 3 or 5 servers; set \"zookeepers\" to one of these");
}

}  // namespace

void check_zookeeper(const Model& model, Findings& findings) {
  const Cluster& cluster = model.cluster;
  if (!cluster.has_zookeeper()) return;
  const auto refuse = [&findings](const std::string& path, std::string_view what) {
    findings.add_at(path, fmt::format("ZooKeeper mode has no {}", what));
  };
  check_ensemble(cluster, findings);
  if (cluster.elr && findings.known("cluster.elr")) {
    refuse("cluster.elr", "eligible leader replicas (ELR, KIP-966)");
  }
  const std::string version = "logarium.transaction.version";
  if (may_be(cluster.config, version, "2") ||
      std::any_of(cluster.per_broker.begin(), cluster.per_broker.end(),
                  [&](const BrokerOverride& one) { return may_be(one.config, version, "2"); })) {
    refuse("cluster.config", "transactions of version 2 (KIP-890)");
  }
  const Security& security = cluster.security;
  if (!security.acls.empty()) refuse("cluster.security.acls", "ACLs");
  if (uses_sasl(protocol_of(security)) && (security.mechanism == MechanismKind::kScramSha256 ||
                                           security.mechanism == MechanismKind::kScramSha512)) {
    refuse("cluster.security", "SCRAM; use the mechanism PLAIN or OAUTHBEARER");
  }
  for (std::size_t i = 0; i < model.faults.size(); ++i) {
    const Action& action = model.faults[i].action;
    const std::string path = fmt::format("faults[{}]", i);
    if (action.as<faults::AclChange>() != nullptr) refuse(path, "ACLs");
    if (action.as<faults::RevokeCredentials>() != nullptr) refuse(path, "SCRAM");
    if (action.as<faults::ChangeGroupConfig>() != nullptr) refuse(path, "group configs (KIP-848)");
  }
  for (std::size_t i = 0; i < model.clients.size(); ++i) {
    if (!may_be(model.clients[i].config, "group.protocol", "consumer")) continue;
    refuse(fmt::format("clients[{}]", i), "group.protocol=consumer (KIP-848)");
  }
}

std::string other_modes_config(const Cluster& cluster, const std::string& name) {
  if (!cluster.has_zookeeper()) {
    return zk_mode::is_only_for_zookeeper(name) ? "has no effect in KRaft mode" : "";
  }
  if (!zk_mode::is_only_for_kraft(name)) return {};
  return fmt::format("has no effect in ZooKeeper mode{}", name == "broker.session.timeout.ms"
                                                              ? "; use zookeeper.session.timeout.ms"
                                                              : "");
}

std::vector<Endpoint> ensemble_endpoints(const Cluster& cluster) {
  std::vector<Endpoint> endpoints;
  if (!cluster.has_zookeeper()) return endpoints;
  // A size that was drawn is rounded up to an odd one.
  for (std::int64_t id = 1; id <= cluster.ensemble().value() / 2 * 2 + 1; ++id) {
    endpoints.push_back({fmt::format("zookeeper-{}", id), kZooKeeperPort});
  }
  return endpoints;
}

world::NodeOptions zookeeper_node(const Cluster& cluster, std::size_t place) {
  const std::vector<Endpoint> endpoints = ensemble_endpoints(cluster);
  auto setup = std::make_shared<zookeeper::Setup>();
  setup->id = static_cast<zookeeper::ServerId>(place + 1);
  setup->client_endpoint = endpoints.at(place);
  setup->tick = cluster.tick_time.duration();
  for (const Endpoint& peer : endpoints) {
    setup->peers.emplace(static_cast<zookeeper::ServerId>(setup->peers.size() + 1), peer);
  }
  world::NodeOptions options;
  options.name = setup->client_endpoint.host;
  options.id = NodeId(-1);
  options.kind = world::NodeKind::kZooKeeper;
  options.prototype = std::make_shared<zookeeper::ServerNode>();
  options.setup = std::move(setup);
  return options;
}

CommandRef session_expiry(NodeId broker) {
  auto command = std::make_shared<zookeeper::ExpireSession>();
  command->path = zk_mode::znode::broker(broker);
  return command;
}

}  // namespace logarium::scenario
