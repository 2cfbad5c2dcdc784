#include "sim/scenario/internal_topics.hpp"

#include <algorithm>

#include "engine/config/broker_config.hpp"
#include "engine/group/coordinator.hpp"
#include "engine/txn/records.hpp"
#include "sim/scenario/config_names.hpp"
#include "sim/scenario/faults/config.hpp"
#include "sim/scenario/servers.hpp"

namespace logarium::scenario {
namespace {

constexpr std::string_view kMinInsyncReplicas = "min.insync.replicas";

struct InternalTopic {
  std::string_view name;
  std::string configs;  // how the names of the servers' configs for it begin
  std::int64_t partitions = 0, replicas = 0, segment_bytes = 0;  // without those
};

void set_unless_given(Topic& topic, std::string_view name, std::string text) {
  topic.config.try_emplace(std::string(name), ConfigValue{std::move(text), {}, {}});
}

// The first broker that a client asks creates the topic by its own configs. Here that is the one
// with the lowest replication factor.
ConfigMap config_of_creator(const Cluster& cluster, const InternalTopic& usual) {
  std::vector<ConfigMap> all;
  if (std::ssize(cluster.per_broker) < cluster.brokers.value()) all.push_back(cluster.config);
  for (const BrokerOverride& one : cluster.per_broker)
    all.push_back(broker_config(cluster, one.broker));
  if (all.empty()) return cluster.config;
  return *std::ranges::min_element(all, {}, [&usual](const ConfigMap& config) {
    return config_number(config, usual.configs + "replication.factor", usual.replicas);
  });
}

Topic& internal_topic(Model& model, const InternalTopic& usual) {
  const ConfigMap config = config_of_creator(model.cluster, usual);
  const auto number = [&](const char* name, std::int64_t otherwise) {
    return config_number(config, usual.configs + name, otherwise);
  };
  auto topic = std::find_if(model.topics.begin(), model.topics.end(),
                            [&usual](const Topic& one) { return one.name == usual.name; });
  if (topic == model.topics.end()) {
    topic = model.topics.emplace(topic);
    topic->name = usual.name;
    topic->implied = true;
    topic->partitions = Number::constant(number("num.partitions", usual.partitions));
    topic->replication_factor = Number::constant(
        number("replication.factor", std::min(usual.replicas, model.cluster.brokers.value())));
  }
  set_unless_given(*topic, "cleanup.policy", "compact");
  set_unless_given(*topic, "compression.type", "producer");
  set_unless_given(*topic, "segment.bytes",
                   std::to_string(number("segment.bytes", usual.segment_bytes)));
  return *topic;
}

// As in Kafka, clients then find no coordinator.
void leave_out_if_too_few_brokers(Model& model, std::string_view name) {
  std::erase_if(model.topics, [&](const Topic& topic) {
    return topic.name == name && topic.assignment.empty() &&
           topic.replication_factor.value() > model.cluster.brokers.value();
  });
}

}  // namespace

bool has_groups(const Model& model) {
  return std::any_of(model.clients.begin(), model.clients.end(),
                     [](const Client& client) { return !client.group.empty(); });
}

void add_offsets_topic(Model& model) {
  const BrokerConfig usual;
  Topic& topic = internal_topic(
      model, {group::kOffsetsTopic, "offsets.topic.", usual.offsets_topic_num_partitions,
              usual.offsets_topic_replication_factor, usual.offsets_topic_segment_bytes});
  const auto says = [](const ConfigMap* config) {
    return config->contains(std::string(kMinInsyncReplicas));
  };
  const bool said = says(&model.cluster.config) ||
                    std::ranges::any_of(faults::changed_configs(model, ConfigKind::kServer), says);
  if (model.budget == BudgetKind::kKeep && !said && topic.replication_factor.value() > 1) {
    set_unless_given(topic, kMinInsyncReplicas, "2");
  }
  leave_out_if_too_few_brokers(model, group::kOffsetsTopic);
}

void add_transaction_topic(Model& model) {
  const BrokerConfig usual;
  const InternalTopic state{
      txn::kStateTopic, "transaction.state.log.", usual.transaction_state_log_num_partitions,
      usual.transaction_state_log_replication_factor, usual.transaction_state_log_segment_bytes};
  Topic& topic = internal_topic(model, state);
  const std::int64_t min_isr = config_number(
      config_of_creator(model.cluster, state), "transaction.state.log.min.isr",
      std::min(usual.transaction_state_log_min_isr, topic.replication_factor.value()));
  set_unless_given(topic, kMinInsyncReplicas, std::to_string(min_isr));
  set_unless_given(topic, "unclean.leader.election.enable", "false");
  leave_out_if_too_few_brokers(model, txn::kStateTopic);
}

}  // namespace logarium::scenario
