#include "sim/sites/topic_task.hpp"

#include "engine/protocol/messages/describe_configs.hpp"
#include "engine/protocol/messages/metadata.hpp"
#include "sim/workload/admin_actions.hpp"

namespace logarium::sites {

TopicTask::TopicTask(Worker& worker, std::function<void(const PartitionCounts&)> found)
    : worker_(worker), found_(std::move(found)) {}

void TopicTask::start() {
  refreshing_ = wanted_again_ = false;
  starting_ = true;
  refresh();
  give_up_at_ = give_up_at_ + kAdminTimeout;  // MirrorMaker's start has two steps that wait
  const scenario::MirrorConfig& config = worker_.model.config;
  worker_.every(seconds(config.refresh_topics_interval_s.value()), [this] { refresh(); });
  if (!config.sync_topic_configs) return;
  const auto sync_all = [this] {
    for (const Worker::Topic& topic : worker_.topics) sync_configs(topic);
  };
  sync_all();
  worker_.every(seconds(config.sync_topic_configs_interval_s.value()), sync_all);
}

void TopicTask::refresh() {
  wanted_again_ = std::exchange(refreshing_, true);
  give_up_at_ = worker_.target.now() + kAdminTimeout;
  if (!wanted_again_) attempt();
}

void TopicTask::attempt() {
  wanted_again_ = false;
  ask_partitions(worker_.source_admin, [this](const PartitionCounts& source) {
    ask_partitions(worker_.target_admin,
                   [this, source](const PartitionCounts& target) { compare(source, target); });
  });
}

void TopicTask::try_again() {
  worker_.after(milliseconds(500), [this] { attempt(); });
}

void TopicTask::ask_partitions(Line& admin,
                               const std::function<void(const PartitionCounts&)>& done) {
  auto request = std::make_shared<protocol::MetadataRequest>();
  request->topics.reset();
  admin.call<client::AdminResult>(
      workload::admin_command(request), [this, done](const client::AdminResult& result) {
        if (result.error != client::ErrorCode::kNone) {
          refreshing_ = wanted_again_ || worker_.target.now() < give_up_at_;
          if (refreshing_) return try_again();
          if (starting_ && !failed_start_) failed_start_ = worker_.target.now();
          return;
        }
        PartitionCounts counts;
        for (const auto& topic : protocol::as<protocol::MetadataResponse>(*result.response).topics)
          counts[topic.name.value_or("")] = static_cast<std::int32_t>(topic.partitions.size());
        done(counts);
      });
}

// The configs are null when the call has failed.
void TopicTask::ask_configs(const std::string& topic,
                            const std::function<void(const Configs*)>& done) {
  constexpr std::int8_t kTopicResource = 2, kSetOnTopic = 1;
  auto request = std::make_shared<protocol::DescribeConfigsRequest>();
  request->resources.push_back({kTopicResource, topic, std::nullopt});
  worker_.source_admin.call<client::AdminResult>(
      workload::admin_command(request), [done](const client::AdminResult& result) {
        if (result.error != client::ErrorCode::kNone) return done(nullptr);
        const auto& one =
            protocol::as<protocol::DescribeConfigsResponse>(*result.response).results.front();
        Configs configs;
        for (const auto& config : one.configs) {
          if (config.config_source == kSetOnTopic && scenario::is_copied_config(config.name))
            configs[config.name] = config.value.value_or("");
        }
        done(one.error_code == client::ErrorCode::kNone ? &configs : nullptr);
      });
}

void TopicTask::compare(const PartitionCounts& source, const PartitionCounts& target) {
  PartitionCounts ready;
  bool lacking = false;
  for (const Worker::Topic& topic : worker_.topics) {
    if (!source.contains(topic.from)) continue;
    const std::int32_t wanted = source.at(topic.from);
    const std::int32_t there = target.contains(topic.to) ? target.at(topic.to) : 0;
    ready[topic.from] = std::min(wanted, there);
    if (there >= wanted) continue;
    lacking = true;
    if (there == 0) {
      create(topic, wanted);
    } else {
      worker_.target_admin.call(
          workload::admin_command(workload::create_partitions(topic.to, wanted)));
    }
  }
  starting_ = false;
  found_(ready);
  refreshing_ = lacking || wanted_again_;
  if (refreshing_) try_again();
}

void TopicTask::create(const Worker::Topic& topic, std::int32_t partitions) {
  ask_configs(topic.from, [this, &topic, partitions](const Configs* configs) {
    if (configs == nullptr) return;
    const auto replicas =
        static_cast<std::int16_t>(worker_.model.config.replication_factor.value());
    worker_.target_admin.call(workload::admin_command(
        workload::create_topics({{topic.to, partitions, replicas, *configs, {}}})));
  });
}

void TopicTask::sync_configs(const Worker::Topic& topic) {
  ask_configs(topic.from, [this, &topic](const Configs* configs) {
    if (configs == nullptr) return;
    for (const auto& [name, value] : *configs) {
      const auto before = synced_[topic.from].find(name);
      if (before != synced_[topic.from].end() && before->second == value) continue;
      worker_.target_admin.call<client::AdminResult>(
          workload::admin_command(workload::alter_topic_config(topic.to, name, value)),
          [this, &topic, config = std::pair(name, value)](const client::AdminResult& result) {
            if (result.error == client::ErrorCode::kNone)
              synced_[topic.from][config.first] = config.second;
          });
    }
  });
}

}  // namespace logarium::sites
