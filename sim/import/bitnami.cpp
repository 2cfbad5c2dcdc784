// The values of Bitnami's Helm chart. Since its version 24 it has a section for each role.

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <string>

#include "sim/import/deployment.hpp"
#include "sim/scenario/config_names.hpp"

namespace logarium::importer {
namespace {

void add_provisioned(YamlTree& tree, const std::string& root, Facts& facts) {
  for (const auto& [path, name] : tree.below(root + "/topics")) {
    const std::string index = path.substr(0, path.find('/'));
    if (path != index + "/name") continue;
    if (tree.text(root + "/enabled") != "true") {
      facts.notes.add(Notes::Kind::kLeftOut, "topics to provision, as that is not enabled");
      continue;
    }
    const std::string topic = fmt::format("{}/topics/{}", root, index);
    declare_topic(
        name, tree.number(topic + "/partitions", tree.number(root + "/numPartitions", 1)),
        tree.number(topic + "/replicationFactor", tree.number(root + "/replicationFactor", 1)),
        tree.below(topic + "/config"), facts);
  }
}

// Older charts name a config offsetsTopicReplicationFactor.
Entries camel_case_configs(const YamlTree& tree, const std::string& root) {
  Entries out;
  for (const auto& [key, value] : tree.below(root)) {
    std::string name;
    for (const char c : key)
      name += c >= 'A' && c <= 'Z' ? std::string{'.', static_cast<char>(c - 'A' + 'a')}
                                   : std::string{c};
    if (name != key && !value.empty() && scenario::is_of_servers(name))
      out.push_back({"0/config/" + name, value});
  }
  return out;
}

bool has_role_sections(const YamlTree& tree, const std::string& root, const Facts& facts) {
  constexpr std::array kKeys = {"replicaCount", "controllerOnly", "extraConfig", "extraConfigYaml",
                                "overrideConfiguration"};
  const auto is_of_chart = [&](const auto& leaf) {
    return !facts.pools.empty() ||
           std::ranges::contains(kKeys, leaf.first.substr(0, leaf.first.find('/')));
  };
  return std::ranges::any_of(tree.below(root + "/controller"), is_of_chart) ||
         std::ranges::any_of(tree.below(root + "/broker"), is_of_chart);
}

// Later values override those of an earlier file, as with helm -f.
NodePool chart_pool(NodePool pool, YamlTree& tree, const std::string& section, const Facts& facts) {
  const auto earlier = std::ranges::find(facts.pools, pool.name, &NodePool::name);
  if (earlier != facts.pools.end()) pool = *earlier;
  pool.replicas = tree.number(section + "/replicaCount", pool.replicas);
  pool.first_id =
      tree.number(section + "/minId", tree.number(section + "/minBrokerId", pool.first_id));
  if (const std::string only = tree.text(section + "/controllerOnly");
      !only.empty() && pool.controller)
    pool.broker = only != "true";
  if (!pool.config) pool.config.emplace();
  return pool;
}

void use_zookeeper_of(YamlTree& tree, const std::string& root, Facts& facts) {
  std::size_t servers =
      std::max(tree.below(root + "/externalZookeeper/servers").size(),
               split(tree.text(root + "/externalZookeeper/servers"), ", ").size());
  if (tree.text(root + "/zookeeper/enabled") == "true")
    servers = static_cast<std::size_t>(tree.number(root + "/zookeeper/replicaCount", 1));
  const std::string kraft = tree.text(root + "/kraft/enabled");
  if (kraft == "false" || (kraft.empty() && servers > 0)) facts.use_zookeeper(servers);
}

}  // namespace

std::optional<Deployment> bitnami_in(const Entries& leaves, const std::string& root, YamlTree& tree,
                                     Facts& facts) {
  const auto has = [&](const char* path) { return !tree.text(root + path).empty(); };
  const bool sections = has_role_sections(tree, root, facts);
  Deployment out{camel_case_configs(tree, root), {}};
  const bool older = !sections && has("/replicaCount") &&
                     (!out.of_all.empty() || has("/zookeeper/enabled") || has("/kraft/enabled") ||
                      has("/provisioning/enabled"));
  if (!sections && !older && tree.below(root + "/provisioning/topics").empty()) return std::nullopt;
  facts.notes.add(Notes::Kind::kAssumed,
                  "configs that the values do not set have Kafka's defaults, not the chart's");
  add_provisioned(tree, root + "/provisioning", facts);
  use_zookeeper_of(tree, root, facts);
  Entries of_controllers, of_brokers;
  for (const live::PropertyLine& leaf : leaves) {
    const auto is_in = [&](const char* section) { return leaf.name.starts_with(root + section); };
    if (!is_in("/") || is_in("/provisioning/") || is_in("/zookeeper/")) continue;
    if (leaf.name.ends_with("/existingConfigmap") && !leaf.value.empty())
      facts.notes.add(Notes::Kind::kLeftOut, "existingConfigmap, unless you import it, too");
    (is_in("/controller/") ? of_controllers
     : is_in("/broker/")   ? of_brokers
                           : out.of_all)
        .push_back(leaf);
  }
  if (older) {
    const bool both = tree.text(root + "/kraft/enabled") == "true";
    out.pools.emplace_back(chart_pool({"kafka", true, both}, tree, root, facts), Entries{});
  }
  if (!sections) return out;
  out.pools.emplace_back(
      chart_pool({"controller", true, true, 3}, tree, root + "/controller", facts),
      std::move(of_controllers));
  if (tree.text(root + "/kraft/enabled") == "false") out.pools.back().first.replicas = 0;
  out.pools.emplace_back(chart_pool({"broker", true, false, 0, 100}, tree, root + "/broker", facts),
                         std::move(of_brokers));
  return out;
}

}  // namespace logarium::importer
