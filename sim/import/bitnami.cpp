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

bool has_role_sections(const YamlTree& tree, const std::string& root) {
  constexpr std::array kKeys = {"replicaCount", "controllerOnly", "extraConfig", "extraConfigYaml",
                                "overrideConfiguration"};
  const auto is_of_chart = [&](const auto& leaf) {
    return std::ranges::contains(kKeys, leaf.first.substr(0, leaf.first.find('/')));
  };
  return std::ranges::any_of(tree.below(root + "/controller"), is_of_chart) ||
         std::ranges::any_of(tree.below(root + "/broker"), is_of_chart);
}

NodePool chart_pool(NodePool pool, YamlTree& tree, const std::string& section) {
  pool.replicas = tree.number(section + "/replicaCount", pool.replicas);
  pool.first_id =
      tree.number(section + "/minId", tree.number(section + "/minBrokerId", pool.first_id));
  if (const std::string only = tree.text(section + "/controllerOnly");
      !only.empty() && pool.controller)
    pool.broker = only != "true";
  pool.config.emplace();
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

bool is_older_chart(const YamlTree& tree, const std::string& root) {
  const auto has = [&](const char* path) { return !tree.text(root + path).empty(); };
  return !has_role_sections(tree, root) && has("/replicaCount") &&
         (!camel_case_configs(tree, root).empty() || has("/zookeeper/enabled") ||
          has("/kraft/enabled") || has("/provisioning/enabled"));
}

}  // namespace

ChartMatch match_chart(const YamlTree& tree, const std::string& root) {
  constexpr std::array kKeys = {
      "controller",  "broker",          "provisioning",         "replicaCount",
      "zookeeper",   "kraft",           "externalZookeeper",    "extraEnvVars",
      "extraConfig", "extraConfigYaml", "overrideConfiguration"};
  if (has_role_sections(tree, root) || is_older_chart(tree, root) ||
      !tree.below(root + "/provisioning/topics").empty())
    return ChartMatch::kSure;
  const auto is_of_chart = [&](const auto& leaf) {
    return std::ranges::contains(kKeys, leaf.first.substr(0, leaf.first.find('/')));
  };
  return std::ranges::any_of(tree.below(root), is_of_chart) ||
                 !camel_case_configs(tree, root).empty()
             ? ChartMatch::kSomeKey
             : ChartMatch::kNone;
}

Result<Deployment> read_chart(const Entries& values, Facts& facts) {
  const std::string root = "0";
  YamlTree tree(values);
  Deployment out{camel_case_configs(tree, root), {}};
  facts.notes.add(Notes::Kind::kAssumed,
                  "configs that the values do not set have Kafka's defaults, not the chart's");
  add_provisioned(tree, root + "/provisioning", facts);
  use_zookeeper_of(tree, root, facts);
  Entries of_controllers, of_brokers;
  for (const live::PropertyLine& leaf : values) {
    const auto is_in = [&](const char* section) { return leaf.name.starts_with(root + section); };
    if (is_in("/provisioning/") || is_in("/zookeeper/")) continue;
    if (leaf.name.ends_with("/existingConfigmap") && !leaf.value.empty())
      facts.notes.add(Notes::Kind::kLeftOut, "existingConfigmap, unless you import it, too");
    (is_in("/controller/") ? of_controllers
     : is_in("/broker/")   ? of_brokers
                           : out.of_all)
        .push_back(leaf);
  }
  if (is_older_chart(tree, root)) {
    const bool both = tree.text(root + "/kraft/enabled") == "true";
    out.pools.emplace_back(chart_pool({"kafka", true, both}, tree, root), Entries{});
  } else if (has_role_sections(tree, root)) {
    out.pools.emplace_back(chart_pool({"controller", true, true, 3}, tree, root + "/controller"),
                           std::move(of_controllers));
    if (tree.text(root + "/kraft/enabled") == "false") out.pools.back().first.replicas = 0;
    out.pools.emplace_back(chart_pool({"broker", true, false, 0, 100}, tree, root + "/broker"),
                           std::move(of_brokers));
  }
  if (tree.problem) return *tree.problem;
  return out;
}

}  // namespace logarium::importer
