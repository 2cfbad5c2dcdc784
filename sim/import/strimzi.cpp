// The resources of Strimzi. Confluent's operator has two of the same kinds.

#include <fmt/format.h>

#include <set>
#include <string>

#include "sim/import/deployment.hpp"

namespace logarium::importer {
namespace {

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
  for (const char* section : {"/spec/kafka/config", "/spec/configOverrides/server"}) {
    for (const auto& [name, value] : tree.below(root + section))
      out.of_all.push_back({"0/config/" + name, value});
  }
  const std::int32_t brokers =
      tree.number(root + "/spec/kafka/replicas", tree.number(root + "/spec/replicas", 0));
  if (brokers > 0) out.pools.emplace_back(NodePool{.broker = true, .replicas = brokers}, Entries{});
  const std::int32_t servers = tree.number(root + "/spec/zookeeper/replicas", 0);
  if (servers > 0 && tree.text(root + "/metadata/annotations/strimzi.io/kraft") != "enabled")
    facts.use_zookeeper(static_cast<std::size_t>(servers));
  if (!tree.below(root + "/spec/zookeeper/config").empty())
    facts.notes.add(Notes::Kind::kLeftOut, "the configs of ZooKeeper");
}

void add_topic_resource(YamlTree& tree, const std::string& root, std::set<std::string>& seen,
                        Facts& facts) {
  std::string name = tree.text(root + "/spec/topicName");
  if (name.empty()) name = tree.text(root + "/metadata/name");
  if (is_legal_name(name) && !seen.insert(name).second)
    tree.problem = Error{"it has several resources for the topic " + name};
  Properties config = tree.below(root + "/spec/config");
  config.merge(tree.below(root + "/spec/configs"));
  declare_topic(
      name, tree.number(root + "/spec/partitions", tree.number(root + "/spec/partitionCount", 0)),
      tree.number(root + "/spec/replicas", 0), config, facts);
}

}  // namespace

std::optional<Deployment> strimzi_in(const Resources& resources, YamlTree& tree, Facts& facts) {
  std::optional<std::string> cluster;
  bool any = false;
  for (const auto& [root, kind] : resources) {
    any = any || kind == "Kafka" || kind == "KafkaNodePool" || kind == "KafkaTopic";
    if (kind == "Kafka" && std::exchange(cluster, tree.text(root + "/metadata/name")))
      tree.problem = Error{"it has several resources of the kind Kafka; give the file of one"};
  }
  if (!any) return std::nullopt;
  Deployment out;
  std::set<std::string> topics;
  for (const auto& [root, kind] : resources) {
    const std::string owner = tree.text(root + "/metadata/labels/strimzi.io/cluster");
    if (cluster && !cluster->empty() && !owner.empty() && owner != cluster) {
      facts.notes.add(Notes::Kind::kLeftOut, "resources of other clusters");
    } else if (kind == "Kafka") {
      add_kafka_resource(tree, root, out, facts);
    } else if (kind == "KafkaNodePool") {
      out.pools.emplace_back(strimzi_pool(tree, root), Entries{});
    } else if (kind == "KafkaTopic") {
      add_topic_resource(tree, root, topics, facts);
    } else {
      facts.notes.add(Notes::Kind::kLeftOut, "resources of other kinds",
                      is_legal_name(kind) ? kind : "");
      if (!tree.below(root + "/spec/quotas").empty())
        facts.notes.add(Notes::Kind::kLeftOut, kQuotas);
    }
  }
  return out;
}

}  // namespace logarium::importer
