#include "sim/import/deployment.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <map>
#include <string>

#include "sim/import/client_file.hpp"
#include "sim/import/configs.hpp"

namespace logarium::importer {
namespace {

// The leaves by their paths.
class YamlTree {
 public:
  explicit YamlTree(const Entries& leaves) {
    for (const live::PropertyLine& leaf : leaves) values_[leaf.name] = leaf.value;
  }

  // Empty if it is not there.
  [[nodiscard]] std::string text(const std::string& path) const {
    const auto found = values_.find(path);
    return found == values_.end() || found->second == "${}" ? "" : found->second;
  }
  [[nodiscard]] std::int32_t number(const std::string& path, std::int32_t otherwise) {
    const std::string given = text(path);
    const std::optional<std::int32_t> value = to_index(given);
    if (!given.empty() && !value && !problem)
      problem = Error{path.substr(path.rfind('/') + 1) + " is not a number"};
    return value.value_or(otherwise);
  }
  // By the rest of their paths.
  [[nodiscard]] Properties below(const std::string& path) const {
    Properties out;
    const std::string prefix = path + '/';
    for (auto at = values_.lower_bound(prefix);
         at != values_.end() && at->first.starts_with(prefix); ++at)
      out[at->first.substr(prefix.size())] = at->second;
    return out;
  }

  std::optional<Error> problem;  // the first one

 private:
  std::map<std::string, std::string> values_;
};

bool is_below(std::string_view path, std::string_view root) {
  return path.starts_with(root) && path.substr(root.size()).starts_with('/');
}

// A description of the topic knows its partitions and replicas better.
void declare_topic(const std::string& name, std::int32_t partitions, std::int32_t factor,
                   const Properties& config, Facts& facts) {
  if (!is_legal_name(name))
    return facts.notes.add(Notes::Kind::kLeftOut, "declared topics without a valid name");
  TopicFacts& topic = facts.topics[name];
  const auto differs = [](std::int32_t given, std::int32_t known) {
    return given > 0 && given != known;
  };
  if (topic.replication_factor == 0 || topic.declared) {
    topic.declared = true;
    topic.partitions = std::max(topic.partitions, partitions);
    topic.replication_factor = factor;
  } else if (differs(partitions, topic.partitions) || differs(factor, topic.replication_factor)) {
    facts.notes.add(Notes::Kind::kAssumed,
                    "partitions and replicas are as described, not as declared, in", name);
  }
  override_configs(topic.config, usable_configs(scenario::ConfigKind::kTopic, config, facts.notes),
                   facts.notes);
}

// ---- Strimzi ------------------------------------------------------------------------------------

// The path of each document, or of each item of a list from kubectl, with its kind.
std::vector<std::pair<std::string, std::string>> resources_in(const Entries& leaves) {
  std::vector<std::pair<std::string, std::string>> out;
  for (const live::PropertyLine& leaf : leaves) {
    if (!leaf.name.ends_with("/kind") || leaf.value.ends_with("List")) continue;
    const std::vector<std::string_view> steps = split(leaf.name, "/");
    if (steps.size() == 2 || (steps.size() == 4 && steps[1] == "items"))
      out.emplace_back(leaf.name.substr(0, leaf.name.rfind('/')), leaf.value);
  }
  return out;
}

NodePool strimzi_pool(YamlTree& tree, const std::string& root) {
  NodePool pool{.name = tree.text(root + "/metadata/name"),
                .replicas = tree.number(root + "/spec/replicas", 0)};
  if (!is_legal_name(pool.name)) pool.name = "pool";
  for (const auto& [index, role] : tree.below(root + "/spec/roles")) {
    pool.broker = pool.broker || role == "broker";
    pool.controller = pool.controller || role == "controller";
  }
  if (!pool.broker && !pool.controller && !tree.problem)
    tree.problem = Error{"a KafkaNodePool has neither the role broker nor the role controller"};
  for (const auto& [index, id] : tree.below(root + "/status/nodeIds"))
    pool.ids.insert(tree.number(fmt::format("{}/status/nodeIds/{}", root, index), 0));
  const std::string next = tree.text(root + "/metadata/annotations/strimzi.io/next-node-ids");
  if (const std::vector<std::string_view> ids = split(next, "[]-, "); !ids.empty())
    pool.first_id = to_index(ids.front()).value_or(0);
  return pool;
}

void add_kafka_resource(YamlTree& tree, const std::string& root, Deployment& out, Facts& facts) {
  // Confluent's operator has a resource of the same kind.
  for (const char* section : {"/spec/kafka/config", "/spec/configOverrides/server"}) {
    for (const auto& [name, value] : tree.below(root + section))
      out.of_all.push_back({"0/config/" + name, value});
  }
  if (const std::int32_t brokers = tree.number(root + "/spec/kafka/replicas", 0); brokers > 0)
    out.pools.emplace_back(NodePool{.broker = true, .replicas = brokers}, Entries{});
  const std::int32_t servers = tree.number(root + "/spec/zookeeper/replicas", 0);
  if (servers > 0 && tree.text(root + "/metadata/annotations/strimzi.io/kraft") != "enabled")
    facts.use_zookeeper(static_cast<std::size_t>(servers));
}

std::optional<Deployment> strimzi_in(const Entries& leaves, YamlTree& tree, Facts& facts) {
  const auto resources = resources_in(leaves);
  std::optional<std::string> cluster;
  bool any = false;
  for (const auto& [root, kind] : resources) {
    any = any || kind == "Kafka" || kind == "KafkaNodePool" || kind == "KafkaTopic";
    if (kind == "Kafka" && std::exchange(cluster, tree.text(root + "/metadata/name")))
      tree.problem = Error{"it has several resources of the kind Kafka; give the file of one"};
  }
  if (!any) return std::nullopt;
  Deployment out;
  for (const auto& [root, kind] : resources) {
    const std::string owner = tree.text(root + "/metadata/labels/strimzi.io/cluster");
    if (cluster && !cluster->empty() && !owner.empty() && owner != cluster) {
      facts.notes.add(Notes::Kind::kLeftOut, "resources of other clusters");
    } else if (kind == "Kafka") {
      add_kafka_resource(tree, root, out, facts);
    } else if (kind == "KafkaNodePool") {
      out.pools.emplace_back(strimzi_pool(tree, root), Entries{});
    } else if (kind == "KafkaTopic") {
      const std::string name = tree.text(root + "/spec/topicName");
      Properties config = tree.below(root + "/spec/config");
      config.merge(tree.below(root + "/spec/configs"));
      declare_topic(
          name.empty() ? tree.text(root + "/metadata/name") : name,
          tree.number(root + "/spec/partitions", tree.number(root + "/spec/partitionCount", 0)),
          tree.number(root + "/spec/replicas", 0), config, facts);
    } else {
      facts.notes.add(Notes::Kind::kLeftOut, "resources of other kinds",
                      is_legal_name(kind) ? kind : "");
      if (!tree.below(root + "/spec/quotas").empty())
        facts.notes.add(Notes::Kind::kLeftOut, kQuotas);
    }
  }
  return out;
}

// ---- Bitnami ------------------------------------------------------------------------------------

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

// `root`: the values of the chart, which may be part of another.
std::optional<Deployment> bitnami_in(const Entries& leaves, const std::string& root, YamlTree& tree,
                                     Facts& facts) {
  const auto has_pool = [&](const std::string& section) {
    constexpr std::array kKeys = {"replicaCount", "controllerOnly", "extraConfig",
                                  "extraConfigYaml", "overrideConfiguration"};
    return std::ranges::any_of(tree.below(root + section), [&](const auto& leaf) {
      return std::ranges::contains(kKeys, leaf.first.substr(0, leaf.first.find('/')));
    });
  };
  const bool has_pools = has_pool("/controller") || has_pool("/broker");
  if (!has_pools && tree.below(root + "/provisioning/topics").empty()) return std::nullopt;
  add_provisioned(tree, root + "/provisioning", facts);
  const bool kraft = tree.text(root + "/kraft/enabled") != "false";
  if (!kraft) {
    const bool own = tree.text(root + "/zookeeper/enabled") == "true";
    facts.use_zookeeper(
        own ? static_cast<std::size_t>(tree.number(root + "/zookeeper/replicaCount", 1)) : 0);
  }
  Deployment out;
  Entries of_controllers, of_brokers;
  for (const live::PropertyLine& leaf : leaves) {
    const auto is_in = [&](const char* section) { return is_below(leaf.name, root + section); };
    if (!is_in("") || is_in("/provisioning") || is_in("/zookeeper")) continue;
    (is_in("/controller") ? of_controllers
     : is_in("/broker")   ? of_brokers
                          : out.of_all)
        .push_back(leaf);
  }
  if (!has_pools) return out;
  out.pools.emplace_back(
      NodePool{.name = "controller",
               .broker = tree.text(root + "/controller/controllerOnly") != "true",
               .controller = true,
               .replicas = kraft ? tree.number(root + "/controller/replicaCount", 3) : 0,
               .first_id = tree.number(root + "/controller/minId", 0)},
      std::move(of_controllers));
  out.pools.emplace_back(NodePool{.name = "broker",
                                  .broker = true,
                                  .replicas = tree.number(root + "/broker/replicaCount", 0),
                                  .first_id = tree.number(root + "/broker/minId", 100)},
                         std::move(of_brokers));
  return out;
}

}  // namespace

Result<std::optional<Deployment>> read_deployment(std::string_view text, Facts& facts) {
  const Result<Entries> leaves = yaml_leaves(std::string(text));
  // Read as lines, the configs of its topics would become those of the brokers.
  if (!leaves && text.contains("kind: Kafka")) return Error{"line " + leaves.error().message};
  if (!leaves) return std::optional<Deployment>();
  YamlTree tree(leaves.value());
  std::optional<Deployment> out = strimzi_in(leaves.value(), tree, facts);
  for (const char* root : {"0", "0/kafka"}) {
    if (!out) out = bitnami_in(leaves.value(), root, tree, facts);
  }
  if (tree.problem) return *tree.problem;
  return out;
}

}  // namespace logarium::importer
