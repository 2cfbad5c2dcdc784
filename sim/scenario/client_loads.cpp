#include "sim/scenario/client_loads.hpp"

#include <algorithm>

#include "sim/scenario/clients.hpp"
#include "sim/scenario/sample.hpp"
#include "sim/scenario/target.hpp"

namespace logarium::scenario {

workload::CopierLoad copier_load(const Client& client, std::uint16_t application,
                                 const std::string& id) {
  using workload::Guarantee;
  workload::CopierLoad load;
  load.application = application;
  load.guarantee = client.guarantee == GuaranteeKind::kAtMostOnce    ? Guarantee::kAtMostOnce
                   : client.guarantee == GuaranteeKind::kAtLeastOnce ? Guarantee::kAtLeastOnce
                                                                     : Guarantee::kExactlyOnce;
  load.group = client.group;
  load.to = client.topic;
  load.transactional_id = id;
  load.aborts_ppm = client.aborts.value();
  load.rewinds = client.rewind;
  load.restart_after = to_delay(client.restart_after);
  return load;
}

workload::TransfersLoad transfers_load(const Model& model, const Client& client,
                                       std::uint16_t application, const std::string& id) {
  workload::TransfersLoad load;
  load.application = application;
  load.transactional_id = id;
  load.accounts = {client.topic, static_cast<std::int32_t>(client.accounts), client.balance};
  for (const Topic& topic : model.topics) {
    if (topic.name != client.topic) continue;
    load.partitions = static_cast<std::int32_t>(topic.partitions.value());
  }
  load.interval = seconds(3600) * client.count.value() / client.rate.value();
  load.pause = to_delay(client.pause);
  load.aborts_ppm = client.aborts.value();
  load.restart_after = to_delay(client.restart_after);
  load.record_bytes = static_cast<std::size_t>(client.value_size.value());
  if (client.records.value() > 0) {
    load.transfers_max = static_cast<std::uint64_t>(client.records.value());
  }
  return load;
}

workload::GroupLoad member_load(const Model& model, const Client& client) {
  using Commits = workload::GroupLoad::Commits;
  workload::GroupLoad load;
  load.topics = client.topics;
  load.commits = client.commit == CommitKind::kAutomatic         ? Commits::kAutomatic
                 : client.commit == CommitKind::kAfterProcessing ? Commits::kAfterProcessing
                                                                 : Commits::kBeforeProcessing;
  load.commits_on_revoke = client.commit_on_revoke;
  load.poll_timeout = client.poll_timeout.duration();
  load.per_record = to_delay(weighed(client.processing.per_record, model));
  load.per_poll = to_delay(client.processing.per_poll);
  load.more_per_minute = client.processing.more_per_minute.duration();
  return load;
}

workload::ProducerLoad producer_load(const Model& model, const Client& client) {
  workload::ProducerLoad load;
  load.topic = client.topic;
  load.rate = client.rate.value();
  load.per = seconds(3600) * model.sample;
  load.count = static_cast<std::int32_t>(client.count.value());
  load.spacing = client.spacing == SpacingKind::kPoisson
                     ? workload::ProducerLoad::Spacing::kPoisson
                     : workload::ProducerLoad::Spacing::kConstant;
  load.record_bytes = static_cast<std::int32_t>(client.value_size.value());
  load.random_bytes = static_cast<std::size_t>(random_bytes_of(client));
  if (client.keys) {
    const bool zipf = client.keys->shape == Number::Shape::kZipf;
    load.keys = zipf ? workload::ProducerLoad::Keys::kZipf : workload::ProducerLoad::Keys::kUniform;
    load.key_count = static_cast<std::uint32_t>(client.keys->high + (zipf ? 0 : 1));
  } else if (!client.partition_weights.empty()) {
    load.keys = workload::ProducerLoad::Keys::kWeighted;
    load.weighted = std::make_shared<workload::WeightedKeys>(client.partition_weights);
  }
  load.tombstones_ppm = static_cast<std::uint32_t>(client.tombstones.value());
  if (client.records.value() > 0) {
    load.records_max = static_cast<std::uint64_t>(client.records.value() / model.sample);
  }
  return load;
}

workload::ConsumerLoad consumer_load(const Model& model, const Client& client) {
  workload::ConsumerLoad load;
  load.from.kind = client.from == ReadFrom::kEarliest ? client::SeekTarget::Kind::kBeginning
                                                      : client::SeekTarget::Kind::kEnd;
  for (const std::string& text : client.assign) {
    const auto topic = std::find_if(model.topics.begin(), model.topics.end(),
                                    [&text](const Topic& t) { return t.name == text; });
    if (topic != model.topics.end()) {
      for (std::int64_t p = 0; p < topic->partitions.value(); ++p) {
        load.partitions.push_back({text, PartitionIndex(static_cast<std::int32_t>(p))});
      }
    } else if (const auto parsed = parse_partition(text)) {
      load.partitions.push_back({parsed->topic, PartitionIndex(parsed->partition)});
    }
  }
  return load;
}

workload::TransactionLoad transaction_load(const Client& client, const ProducerConfig& config) {
  constexpr std::int64_t kRecordOverhead = 24;  // bytes of a key and the record's own fields
  return {config.transactional_id, to_delay(*transaction_duration_of(client)),
          client.aborts.value(), to_delay(client.restart_after),
          1 + config.buffer_memory / 2 / (client.value_size.value() + kRecordOverhead)};
}

}  // namespace logarium::scenario
