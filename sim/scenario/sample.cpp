#include "sim/scenario/sample.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <map>

#include "engine/base/time_text.hpp"
#include "engine/config/value_text.hpp"
#include "engine/metadata/partition.hpp"
#include "sim/scenario/clients.hpp"
#include "sim/scenario/config_names.hpp"
#include "sim/scenario/faults/config.hpp"
#include "sim/scenario/faults/disk.hpp"
#include "sim/scenario/faults/network.hpp"
#include "sim/scenario/faults/process.hpp"
#include "sim/scenario/sample_resolution.hpp"
#include "sim/scenario/socket_buffers.hpp"

namespace logarium::scenario {
namespace {

// A batch's header, and a record's key and framing.
constexpr std::int64_t kBatchOverhead = 128;
// Rounding to whole sampled records may change a number by a tenth at most.
constexpr std::int64_t kRoundingShare = 10;
// A wait for more records that is no longer lies within the margin of limits.
constexpr std::int64_t kFillMs = 500;
// What disks and servers add to each way of an offset commit, generously.
constexpr Duration kCommitWork = milliseconds(1);

// The values that a config of the kind may have in a run, from its least to its greatest.
std::vector<std::int64_t> values_of(const ConfigMap& config, ConfigKind kind,
                                    const std::string& name) {
  const auto given = config.find(name);
  if (given == config.end()) {
    const ConfigEntry* entry = find_config(kind, name);
    const auto fallback = entry == nullptr ? std::nullopt : whole_number(entry->default_value);
    return fallback ? std::vector{*fallback} : std::vector<std::int64_t>{};
  }
  const ConfigValue& value = given->second;
  if (value.number) return {value.number->least(), value.number->greatest()};
  std::vector<std::int64_t> out;
  for (const std::string& text : value.pick.empty() ? std::vector{value.text} : value.pick) {
    if (const auto number = whole_number(text)) out.push_back(*number);
  }
  std::sort(out.begin(), out.end());
  return out;
}

// With those that faults create.
std::int64_t partition_count_of(const Topic& topic) {
  return topic.assignment.empty() ? topic.partitions.greatest() : std::ssize(topic.assignment);
}

std::string client_problem(const Client& client, std::int64_t factor) {
  const std::string name = client_name(client);
  if (client.kind == ClientKind::kTransfers || client.kind == ClientKind::kCopier) {
    return fmt::format("\"{}\" is neither a producer nor a consumer", name);
  }
  if (is_transactional(client)) return fmt::format("\"{}\" uses transactions", name);
  const std::int64_t records = client.records.least();
  if (client.records.greatest() > 0 && records % factor * kRoundingShare >= records) {
    return fmt::format("\"{}\" sends only {} records", name, records);
  }
  const Processing& work = client.processing;
  if (work.per_record.greatest() + work.per_poll.greatest() + work.more_per_minute.greatest() ==
      0) {
    return {};
  }
  for (const std::int64_t most :
       values_of(client.config, ConfigKind::kConsumer, "max.poll.records")) {
    if (most % factor == 0) continue;
    return fmt::format(
        "\"{}\" takes time to process a poll, so the factor must divide its max.poll.records={}",
        name, most);
  }
  return {};
}

std::string fault_problem(const Fault& fault) {
  for (const std::optional<When>* when : {&fault.when, &fault.until}) {
    if (!*when) continue;
    if ((*when)->nth.greatest() > 1) return "a trigger counts occurrences with \"nth\"";
    if ((*when)->at_least.greatest() > 1) return "a trigger names an offset";
  }
  const auto* deletion = fault.action.as<faults::DeleteRecords>();
  if (deletion != nullptr && deletion->before > 0) return "\"delete records\" names an offset";
  const auto* quota = fault.action.as<faults::SetQuota>();
  if (quota != nullptr && quota->request_percentage) {
    return "request_percentage depends on the number of requests";
  }
  if (fault.action.as<faults::SlowNode>() != nullptr) {
    return "\"slow node\" depends on the number of requests";
  }
  return {};
}

// How one producer of the exact run fills its batches.
struct Batching {
  double per_second = 0;  // records that go into the same batch
  double capacity = 1;    // records in a full batch
};

Batching batching_of(const Client& producer, std::int64_t partitions, std::int64_t batch_size) {
  constexpr std::int64_t kFraming = 12;
  const std::int64_t spread = producer.count.value() * (producer.has_keys() ? partitions : 1);
  return {static_cast<double>(producer.rate.value()) / 3600 / static_cast<double>(spread),
          static_cast<double>(
              std::max<std::int64_t>(batch_size / (producer.value_size.value() + kFraming), 1))};
}

// At most, with a batch for each record; of all topics if none is named.
double bytes_per_second(const Model& model, std::string_view topic = {}) {
  double out = 0;
  for (const Client& client : model.clients) {
    if (client.kind != ClientKind::kProducer || (!topic.empty() && client.topic != topic)) continue;
    out += static_cast<double>(client.rate.value()) / 3600 *
           static_cast<double>(client.value_size.greatest() + kBatchOverhead);
  }
  return out;
}

// Whether a value of a topic's config passes the test, wherever the scenario sets it. The test also
// gets the topic, which is empty if the value may be any topic's.
template <class Test>
bool any_topic_config(const Model& model, const std::string& name, const std::string& servers_name,
                      const Test& test) {
  const auto in = [&](const ConfigMap& config, ConfigKind kind, std::string_view topic) {
    return std::ranges::any_of(
        values_of(config, kind, kind == ConfigKind::kTopic ? name : servers_name),
        [&](std::int64_t value) { return test(value, topic); });
  };
  const auto of_topic = [&](const Topic* topic) {
    return topic->config.contains(name)
               ? in(topic->config, ConfigKind::kTopic, topic->name)
               : in(model.cluster.config, ConfigKind::kServer, topic->name);
  };
  const auto of_broker = [&](const BrokerOverride& one) {
    return one.config.contains(servers_name) && in(one.config, ConfigKind::kServer, {});
  };
  const auto of_fault = [&](const Fault& fault) {
    const auto* change = fault.action.as<faults::ConfigChange>();
    if (change == nullptr) return false;
    if (change->deletes(name)) return in(model.cluster.config, ConfigKind::kServer, {});
    return (change->config.contains(name) || change->config.contains(servers_name)) &&
           in(change->config, change->kind(), {});
  };
  return std::ranges::any_of(all_topics(model), of_topic) ||
         std::ranges::any_of(model.cluster.per_broker, of_broker) ||
         std::ranges::any_of(model.faults, of_fault);
}

bool reaches_retention_bytes(const Model& model, double seconds) {
  const auto reaches = [&](std::int64_t limit, std::string_view topic) {
    return limit >= 0 && static_cast<double>(limit) < bytes_per_second(model, topic) * seconds;
  };
  const auto expires = [&](std::int64_t ms, std::string_view) {
    return ms >= 0 && static_cast<double>(ms) < seconds * 1000;
  };
  return any_topic_config(model, "retention.bytes", "log.retention.bytes", reaches) ||
         (any_topic_config(model, "retention.ms", "log.retention.ms", expires) &&
          any_topic_config(model, "segment.bytes", "log.segment.bytes", reaches));
}

std::int64_t greatest_latency(const Model& model) {
  std::int64_t latency = model.network.latency.greatest();
  for (const Link& link : model.network.links) latency = std::max(latency, link.latency.greatest());
  return latency;
}

double records_per_second(const Model& model, const Client& reader) {
  double out = 0;
  for (const Client& one : model.clients) {
    if (one.kind == ClientKind::kProducer && std::ranges::count(reader.topics, one.topic) > 0)
      out += static_cast<double>(one.rate.value()) / 3600;
  }
  return out;
}

// Per second, for one of the reader's instances.
double records_of_each(const Model& model, const Client& reader) {
  return records_per_second(model, reader) /
         static_cast<double>(std::max<std::int64_t>(reader.count.least(), 1));
}

std::int64_t poll_size(const Client& reader) {
  return values_of(reader.config, ConfigKind::kConsumer, "max.poll.records").at(0);
}

// A synchronous commit takes two round trips for each poll, and a sampled poll has more records if
// the factor does not divide max.poll.records.
bool bound_by_commits(const Model& model) {
  const auto latency = static_cast<double>(greatest_latency(model) + kCommitWork.ns);
  return std::ranges::any_of(model.clients, [&](const Client& member) {
    if (member.kind != ClientKind::kConsumer || member.commit == CommitKind::kAutomatic)
      return false;
    const double per_second = records_per_second(model, member);
    const std::int64_t most = poll_size(member);
    return most % model.sample != 0 && per_second / static_cast<double>(most) * 4 * latency > 1e9;
  });
}

// A fetch holds whole sampled batches, so the rate at which it limits a reader is another one.
bool bound_by_fetches(const Model& model) {
  const auto round_trip = static_cast<double>(2 * greatest_latency(model));
  for (const auto& [topic, partitions] : partitions_by_topic(model)) {
    double skew = 1;
    for (const Client& client : model.clients) {
      if (client.topic == topic) skew = std::max(skew, skew_of(client, partitions));
    }
    const double per_ns =
        skew * bytes_per_second(model, topic) / static_cast<double>(partitions) / 1e9;
    const auto fills = [per_ns](const ConfigMap& config, ConfigKind kind, const char* name,
                                double ns) {
      return 3 * per_ns * ns > static_cast<double>(values_of(config, kind, name).at(0));
    };
    if (fills(model.cluster.config, ConfigKind::kServer, "replica.fetch.max.bytes", round_trip))
      return true;
    for (const Client& client : model.clients) {
      const auto is_read = [&name = topic](const std::string& one) {
        return one.starts_with(name);
      };
      if (std::ranges::none_of(client.group.empty() ? client.assign : client.topics, is_read))
        continue;
      const double cycle = round_trip + static_cast<double>(client.processing.per_poll.greatest());
      if (fills(client.config, ConfigKind::kConsumer, "max.partition.fetch.bytes", cycle) ||
          fills(client.config, ConfigKind::kConsumer, "fetch.max.bytes",
                cycle * static_cast<double>(partitions) / skew))
        return true;
    }
  }
  return false;
}

// The producer of the exact run splits such batches and sends them again.
bool has_oversized_batches(const Model& model) {
  const auto exceeded = [&model](std::int64_t limit, std::string_view topic) {
    return std::ranges::any_of(model.clients, [&](const Client& client) {
      return client.kind == ClientKind::kProducer && (topic.empty() || client.topic == topic) &&
             values_of(client.config, ConfigKind::kProducer, "batch.size").back() > limit;
    });
  };
  return any_topic_config(model, "max.message.bytes", "message.max.bytes", exceeded);
}

// A sample has so few messages and disk operations that such a fault may miss them all.
bool hits_a_share(const Action& action) {
  const auto partly = [](const auto* fault) {
    return fault != nullptr && fault->share.least() < 1'000'000;
  };
  return partly(action.as<faults::PartialLinkFault>()) ||
         partly(action.as<faults::InjectedError>()) || partly(action.as<faults::DiskError>());
}

// How long a client waits for a full batch or fetch depends on single records.
bool waits_to_fill(const Client& client) {
  const auto above = [&client](ConfigKind kind, const char* name, std::int64_t limit) {
    return values_of(client.config, kind, name).back() > limit;
  };
  if (client.kind == ClientKind::kProducer)
    return above(ConfigKind::kProducer, "linger.ms", kFillMs);
  return above(ConfigKind::kConsumer, "fetch.min.bytes", 1) &&
         above(ConfigKind::kConsumer, "fetch.max.wait.ms", kFillMs);
}

// If each record were a write of its own.
bool keeps_disks_busy(const Model& model) {
  double per_second = 0;
  for (const Client& client : model.clients) {
    if (client.kind == ClientKind::kProducer)
      per_second += static_cast<double>(client.rate.value()) / 3600;
  }
  const std::int64_t latency = model.disk.write_latency.greatest();
  const auto syncs_often = [&](std::int64_t records, std::string_view) {
    return per_second * static_cast<double>(model.disk.sync_latency.greatest()) >
           0.25e9 * static_cast<double>(records);
  };
  return (latency >= milliseconds(1).ns && per_second * static_cast<double>(latency) > 0.25e9) ||
         any_topic_config(model, "flush.messages", "log.flush.interval.messages", syncs_often);
}

// Both count the headers of batches too.
bool may_throttle(const Action& action, double rate) {
  const auto low = [rate](const std::optional<Number>& limit) {
    return limit && limit->greatest() > 0 && static_cast<double>(limit->least()) < 2 * rate;
  };
  if (const auto* quota = action.as<faults::SetQuota>())
    return low(quota->producer_byte_rate) || low(quota->consumer_byte_rate);
  const auto* throttle = action.as<faults::ThrottleReplication>();
  return throttle != nullptr && low(throttle->limit);
}

}  // namespace

std::map<std::string, std::int64_t> partitions_by_topic(const Model& model) {
  std::map<std::string, std::int64_t> out;
  for (const Topic* topic : all_topics(model)) out.emplace(topic->name, partition_count_of(*topic));
  for (const Fault& fault : model.faults) {
    if (const auto* adds = fault.action.as<faults::AddPartitions>())
      out[adds->topic] = std::max(out[adds->topic], adds->partitions);
  }
  return out;
}

// Each batch takes batch.size of the buffer, however few records it has, and a sample has fewer.
bool has_small_buffer(const Model& model) {
  constexpr std::int64_t kBatchesPerPartition = 8;
  const std::map<std::string, std::int64_t> partitions = partitions_by_topic(model);
  return std::ranges::any_of(model.clients, [&](const Client& client) {
    if (client.kind != ClientKind::kProducer || !partitions.contains(client.topic)) return false;
    return values_of(client.config, ConfigKind::kProducer, "buffer.memory").front() /
               kBatchesPerPartition <
           partitions.at(client.topic) *
               values_of(client.config, ConfigKind::kProducer, "batch.size").back();
  });
}

// The estimate of the compression ratio follows the batches, and a sample has other ones.
bool may_fill_compressed_buffer(const Model& model, Duration wait) {
  return std::ranges::any_of(model.clients, [&](const Client& client) {
    if (client.kind != ClientKind::kProducer || compresses(client.config) != true) return false;
    const double bytes = static_cast<double>(client.rate.value()) / 3600 /
                         static_cast<double>(client.count.least()) *
                         static_cast<double>(wait.whole_ms()) / 1000 *
                         static_cast<double>(client.value_size.greatest() + kBatchOverhead);
    return bytes > static_cast<double>(
                       values_of(client.config, ConfigKind::kProducer, "buffer.memory").front());
  });
}

bool has_acks_one(const Client& client) { return config_number(client.config, "acks", -1) == 1; }

// A broker handles a connection's requests one at a time, each with one batch per partition. A
// request takes up to two round trips: the client's and the followers'.
double round_trip_load(const Model& model) {
  const std::map<std::string, std::int64_t> partitions = partitions_by_topic(model);
  double requests = 0;
  for (const Client& client : model.clients) {
    if (client.kind != ClientKind::kProducer || !partitions.contains(client.topic)) continue;
    const Batching batching =
        batching_of(client, partitions.at(client.topic),
                    values_of(client.config, ConfigKind::kProducer, "batch.size").at(0));
    const double full_requests =
        static_cast<double>(client.rate.value()) / 3600 *
        static_cast<double>(client.value_size.value() + kBatchOverhead) /
        static_cast<double>(
            client.count.value() *
            (values_of(client.config, ConfigKind::kProducer, "max.request.size").at(0) + 1));
    const double skew = skew_of(client, partitions.at(client.topic));
    requests = std::max({requests, skew * batching.per_second / batching.capacity, full_requests});
  }
  return requests * 4 * static_cast<double>(greatest_latency(model)) / 1e9;
}

double consumer_load(const Model& model) {
  double load = 0;
  for (const Client& reader : model.clients) {
    if (reader.kind != ClientKind::kConsumer) continue;
    const double each_ns = static_cast<double>(reader.processing.per_record.greatest()) +
                           static_cast<double>(reader.processing.per_poll.greatest()) /
                               static_cast<double>(poll_size(reader));
    load = std::max(load, records_of_each(model, reader) * each_ns / 1e9);
  }
  return load;
}

bool has_oversized_polls(const Model& model) {
  return std::ranges::any_of(model.clients, [&model](const Client& member) {
    const auto protocol = member.config.find("group.protocol");
    if (member.kind != ClientKind::kConsumer || member.group.empty() ||
        (protocol != member.config.end() && protocol->second.text == "consumer"))
      return false;
    const double arrive =
        records_of_each(model, member) * static_cast<double>(member.poll_timeout.greatest()) / 1e9;
    // One member may get twice its share.
    return poll_size(member) % model.sample != 0 &&
           2 * arrive > static_cast<double>(poll_size(member));
  });
}

std::string_view tight_for_replication(const Model& model) {
  const double rate = bytes_per_second(model);
  const double seconds = static_cast<double>(model.duration.greatest()) / 1e9;
  if (static_cast<double>(model.disk.capacity.least()) < rate * seconds)
    return "a disk may have filled";
  if (std::ranges::any_of(model.faults,
                          [rate](const Fault& one) { return may_throttle(one.action, rate); }))
    return "a quota or replication throttle may have been reached";
  const auto narrow = [rate](const auto& link) {
    return link.bandwidth.least() > 0 && static_cast<double>(link.bandwidth.least()) < 2 * rate;
  };
  if (narrow(model.network) || std::ranges::any_of(model.network.links, narrow))
    return "a link may have been saturated";
  return keeps_disks_busy(model) ? "a disk may have been saturated" : "";
}

std::string_view tight_setting(const Model& model) {
  if (model.sample == 1) return {};
  const bool unanswered = std::ranges::any_of(model.clients, [](const Client& client) {
    return std::ranges::count(values_of(client.config, ConfigKind::kProducer, "acks"), 0) > 0;
  });
  for (const Fault& fault : model.faults) {
    const auto* selection = fault.action.as<faults::MessageSelection>();
    if (selection != nullptr &&
        std::max(selection->count.greatest(), selection->nth.greatest()) > 1)
      return "a fault counts messages";
  }
  if (unanswered && !model.faults.empty())
    return "a fault may have filled the send buffer of a producer with acks=0";
  const double rate = bytes_per_second(model);
  if (reaches_retention_bytes(model, static_cast<double>(model.duration.greatest()) / 1e9))
    return "a log may have reached retention.bytes, or segment.bytes under a short retention.ms";
  if (const std::string_view why = tight_for_replication(model); !why.empty()) return why;
  if (std::ranges::any_of(model.faults, hits_a_share, &Fault::action))
    return "a fault hits a share of the operations";
  if (std::ranges::any_of(model.clients, waits_to_fill))
    return "a client may have waited for a full batch or fetch";
  // A backlog drains at the rate that is left, so small differences in it grow.
  if (consumer_load(model) > 0.75) return "a consumer may have been saturated";
  if (has_oversized_batches(model)) return "a batch may have exceeded max.message.bytes";
  if (bound_by_commits(model)) return "commits may have limited a consumer";
  if (bound_by_fetches(model)) return "the size of a fetch may have limited a consumer or follower";
  if (round_trip_load(model) > 1) return "round trips may have limited a producer";
  const bool windows = may_fill_windows(model, rate, Duration{greatest_latency(model)});
  return windows ? "a TCP window may have been full" : "";
}

SampleLimit sample_limit(const Model& model) {
  std::int64_t record = 0;
  for (const Client& client : model.clients) {
    if (client.kind == ClientKind::kProducer)
      record = std::max(record, client.value_size.greatest());
  }
  SampleLimit out;
  const auto limit_by = [&](const ConfigMap& config, ConfigKind kind, const std::string& name) {
    const std::vector<std::int64_t> values = values_of(config, kind, name);
    if (values.empty()) return;
    const auto factor = std::max<std::int64_t>(values.front() / (record + kBatchOverhead), 1);
    if (factor < out.factor) out = {factor, fmt::format("{}={}", name, values.front())};
  };
  for (const char* name : {"replica.fetch.max.bytes", "replica.fetch.response.max.bytes",
                           "fetch.max.bytes", "log.segment.bytes"}) {
    limit_by(model.cluster.config, ConfigKind::kServer, name);
    for (const BrokerOverride& one : model.cluster.per_broker) {
      if (one.config.contains(name)) limit_by(one.config, ConfigKind::kServer, name);
    }
  }
  for (const Topic* topic : all_topics(model)) {
    if (!metadata::is_internal(topic->name))
      limit_by(topic->config, ConfigKind::kTopic, "segment.bytes");
  }
  for (const ConfigMap* config : faults::changed_configs(model, ConfigKind::kTopic))
    limit_by(*config, ConfigKind::kTopic, "segment.bytes");
  for (const ConfigMap* config : faults::changed_configs(model, ConfigKind::kServer))
    limit_by(*config, ConfigKind::kServer, "log.segment.bytes");
  for (const Client& client : model.clients) {
    if (client.kind == ClientKind::kProducer) {
      limit_by(client.config, ConfigKind::kProducer, "buffer.memory");
      continue;
    }
    limit_by(client.config, ConfigKind::kConsumer, "max.partition.fetch.bytes");
    limit_by(client.config, ConfigKind::kConsumer, "fetch.max.bytes");
  }
  return out;
}

std::string sample_problem(const Model& model) {
  if (model.sample == 1) return {};
  std::string why = model.fuzzers > 0 ? "the records of fuzzers have no weight" : "";
  for (const Client& client : model.clients) {
    if (why.empty()) why = client_problem(client, model.sample);
  }
  for (const Fault& fault : model.faults) {
    if (why.empty()) why = fault_problem(fault);
  }
  if (const SampleLimit limit = sample_limit(model); why.empty() && model.sample > limit.factor) {
    why = fmt::format("{} records together must fit into {}, so the factor can be {} at most",
                      model.sample, limit.config, limit.factor);
  }
  return why.empty() ? why : fmt::format("cannot sample 1 record in {}: {}", model.sample, why);
}

std::string batches_notice(std::string_view why) {
  return fmt::format(
      "{}, and a sample has other batches than the exact run, whose waits and failed sends may "
      "differ widely; run with --sample 1",
      why);
}

BrokerConfig weighed(BrokerConfig config, const Model& model) {
  config.record_weight = model.sample;
  for (std::int64_t* bytes : {&config.replica_fetch_min_bytes, &config.replica_fetch_max_bytes,
                              &config.replica_fetch_response_max_bytes, &config.fetch_max_bytes}) {
    *bytes = (*bytes + model.sample - 1) / model.sample;
  }
  return config;
}

ConsumerConfig weighed(ConsumerConfig config, const Model& model) {
  for (std::int64_t* limit : {&config.max_poll_records, &config.fetch_min_bytes,
                              &config.fetch_max_bytes, &config.max_partition_fetch_bytes}) {
    *limit = (*limit + model.sample - 1) / model.sample;
  }
  return config;
}

// A sampled record lingers no longer than it takes the exact run to fill a batch.
ProducerConfig weighed(ProducerConfig config, const Model& model, const Client& producer) {
  if (model.sample == 1) return config;
  config.record_weight = model.sample;
  std::int64_t partitions = 1;
  for (const Topic* topic : all_topics(model)) {
    if (topic->name == producer.topic) partitions = partition_count_of(*topic);
  }
  const Batching batching = batching_of(producer, partitions, config.batch_size);
  const double fill_ms = (batching.capacity - 1) / batching.per_second * 1000;
  config.linger_ms = std::llround(std::min(static_cast<double>(config.linger_ms), fill_ms));
  return config;
}

Number weighed(Number per_record, const Model& model) {
  // The sum of N draws has N times the mean, but only the root of N times the deviation.
  const std::int64_t even =
      model.sample - std::llround(std::sqrt(static_cast<double>(model.sample)));
  const std::int64_t spread = per_record.high - per_record.low;
  const bool uniform = per_record.shape == Number::Shape::kUniform;
  const std::int64_t shift = even * (uniform ? spread / 2 : std::min(per_record.mean, spread));
  per_record.low = per_record.low * model.sample + shift;
  per_record.high = per_record.high * model.sample - (uniform ? shift : 0);
  per_record.mean *= model.sample - even;
  return per_record;
}

world::DiskOptions::WriteWeight write_weight(const Model& model) {
  if (model.sample == 1) return {};
  const auto factor = static_cast<double>(model.sample);
  std::map<std::string, const Topic*> topics;
  for (const Topic* topic : all_topics(model)) topics.emplace(topic->name, topic);
  double exact = 0, full = 0, sampled = 0, per_disk = 0;  // batches per hour
  double queued = 0;
  for (const Client& client : model.clients) {
    if (client.kind != ClientKind::kProducer || !topics.contains(client.topic)) continue;
    const Topic& topic = *topics.at(client.topic);
    const auto value_of = [&client](const char* name) {
      return values_of(client.config, ConfigKind::kProducer, name).at(0);
    };
    const Batching batching =
        batching_of(client, partition_count_of(topic), value_of("batch.size"));
    const double joining = batching.per_second * static_cast<double>(value_of("linger.ms")) / 1000;
    const auto rate = static_cast<double>(client.rate.value());
    const double usual = rate / std::min(1 + joining, batching.capacity);
    exact += usual;
    // No disk holds a producer with acks=0 back.
    const auto acks = values_of(client.config, ConfigKind::kProducer, "acks");
    full += acks.empty() || acks.front() != 0 ? rate / batching.capacity : usual;
    const double batches = rate / std::min(factor + joining, std::max(factor, batching.capacity));
    sampled += batches;
    const auto replicas =
        static_cast<double>(topic.assignment.empty() ? topic.replication_factor.value()
                                                     : std::ssize(topic.assignment.front()));
    const auto partitions = static_cast<double>(partition_count_of(topic));
    const double share =
        std::max(replicas / static_cast<double>(model.cluster.brokers.value()), 1 / partitions);
    per_disk += batches * share;
    // A request has a batch for each partition with records.
    const auto requests = static_cast<double>(client.count.value() *
                                              value_of("max.in.flight.requests.per.connection"));
    queued += requests * share * (client.has_keys() ? partitions : 1);
  }
  if (sampled == 0) return {};
  const auto weight = [sampled](double batches) {
    return std::max<std::int64_t>(std::llround(batches / sampled), 1);
  };
  // Disks also idle while others replicate. This share fits exact runs with a slow disk.
  constexpr double kBusyNsPerHour = 0.7 * 3600e9;
  return {weight(exact), weight(full),
          Duration{std::llround(std::min(kBusyNsPerHour / per_disk, kBusyNsPerHour))},
          std::llround(queued)};
}

}  // namespace logarium::scenario
