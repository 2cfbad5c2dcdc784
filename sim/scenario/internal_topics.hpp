#pragma once
// What a scenario with consumer groups or transactions has beyond its own words: the topics in
// which their coordinators keep them.

#include "sim/scenario/model.hpp"

namespace logarium::scenario {

[[nodiscard]] bool has_groups(const Model& model);

// Adds __consumer_offsets as Kafka would make it, so that it is there before time counts: 50
// partitions with 3 replicas, or as many as there are brokers, unless the servers' configs say
// otherwise. Where the scenario names the topic itself, only the configs that it lacks are added.
// Under a budget that is kept min.insync.replicas is 2 unless it is configured: with 1 the loss of
// one disk could lose what a group committed, and the budget would allow none.
// REQUIRES: a model whose numbers are drawn.
void add_offsets_topic(Model& model);
// The same for __transaction_state, whose min.insync.replicas is transaction.state.log.min.isr.
void add_transaction_topic(Model& model);

// A server config that gives an internal topic its `key` when it is created.
struct CreationConfig {
  std::string_view config, topic, key;
};
inline constexpr CreationConfig kLayoutConfigs[] = {
    {"offsets.topic.num.partitions", "__consumer_offsets", "partitions"},
    {"offsets.topic.replication.factor", "__consumer_offsets", "replication.factor"},
    {"transaction.state.log.num.partitions", "__transaction_state", "partitions"},
    {"transaction.state.log.replication.factor", "__transaction_state", "replication.factor"}};
// These keys are topic configs.
inline constexpr CreationConfig kInternalTopicConfigs[] = {
    {"offsets.topic.segment.bytes", "__consumer_offsets", "segment.bytes"},
    {"transaction.state.log.segment.bytes", "__transaction_state", "segment.bytes"},
    {"transaction.state.log.min.isr", "__transaction_state", "min.insync.replicas"}};

}  // namespace logarium::scenario
