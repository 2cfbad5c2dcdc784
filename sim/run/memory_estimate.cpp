#include "sim/run/memory_estimate.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <initializer_list>
#include <string_view>

#include "engine/config/client_config.hpp"
#include "engine/config/value_text.hpp"
#include "sim/scenario/clients.hpp"
#include "sim/workload/history.hpp"

namespace logarium::run {
namespace {

// Measured peaks are above 7 KB.
constexpr double kBytesPerReplica = 4000;
// The controller refuses to create more at once, and the run then ends before its clients start.
constexpr double kPartitionsCreatedMax = 10'000;
// Clients are taken to write again so long after a fault has ended.
constexpr double kRecoverySeconds = 60;
// Below Kafka's default limits for a request and a batch.
constexpr double kRecordBytesMax = 1'000'000;

double seconds_in(std::int64_t ns) { return static_cast<double>(ns) / 1e9; }

double real_of(const scenario::Number& number) { return static_cast<double>(number.greatest()); }

bool has_part(std::string_view text, std::initializer_list<std::string_view> parts) {
  return std::any_of(parts.begin(), parts.end(), [text](std::string_view part) {
    return text.find(part) != std::string_view::npos;
  });
}

bool sets_any(const scenario::ConfigMap& config, std::initializer_list<std::string_view> parts) {
  return std::any_of(config.begin(), config.end(),
                     [parts](const auto& entry) { return has_part(entry.first, parts); });
}

// Lower bounds, in seconds, of the longest stretch in which something holds for a producer.
struct Stretches {
  double sending = 0;  // it makes records
  double keeping = 0;  // and no fault discards them
  double writing = 0;  // and no fault hinders them
};

bool may_hit_clients(const scenario::Action& action) {
  return std::any_of(action->target.begin(), action->target.end(), [](const std::string& target) {
    return has_part(target, {"client", ".target"}) ||
           !has_part(target, {"broker", "controller", "server", "leader(", "follower(", "isr(",
                              "replicas(", "rack(", "coordinator("});
  });
}

Stretches stretches_of(const scenario::Plan& plan, const scenario::Client& producer) {
  using Layer = scenario::Descriptor::Layer;
  const double start = seconds_in(producer.start.value());
  double whole = std::max(0.0, seconds_in(plan.chaos.ns) - start);
  if (producer.records.value() > 0) {
    const double records = real_of(producer.records) * real_of(producer.count);
    whole = std::min(whole, records / real_of(producer.rate) * 3600);
  }
  double before_faults = whole, until = whole, lost = 0;
  bool stopped = false, discarded = false;
  for (const scenario::Fault& fault : plan.model.faults) {
    const scenario::Descriptor& kind = fault.action.descriptor();
    stopped = stopped || may_hit_clients(fault.action);
    discarded = discarded || kind.loses_state() || kind.is_admin() ||
                kind.layer == Layer::kRequest || kind.layer == Layer::kDeadline;
    const double begins = fault.at ? seconds_in(fault.at->least()) - start : 0;
    before_faults = std::min(before_faults, begins);
    if (fault.lasts) {
      lost += seconds_in(fault.lasts->greatest()) + kRecoverySeconds;
    } else {
      until = std::min(until, begins);
    }
  }
  Stretches out;
  const double between_faults = (until - lost) / static_cast<double>(plan.model.faults.size() + 1);
  out.writing = std::max({0.0, before_faults, between_faults});
  out.sending = stopped ? out.writing : whole;
  out.keeping = discarded ? out.writing : out.sending;
  return out;
}

// Whether each value is stored as it is, and stays.
bool values_stay(const scenario::Model& model, const scenario::Client& producer,
                 const scenario::Topic& topic) {
  for (const scenario::ConfigMap* config : {&model.cluster.config, &topic.config}) {
    if (sets_any(*config, {"retention", "cleanup", "message"})) return false;
    const auto min_isr = config->find("min.insync.replicas");
    if (min_isr == config->end()) continue;
    if (whole_number(min_isr->second.text) > topic.replication_factor.value()) return false;
  }
  return model.cluster.per_broker.empty() && real_of(producer.value_size) <= kRecordBytesMax &&
         !sets_any(producer.config, {"compression", "request.size", "buffer.memory", "retries"});
}

// Records that a producer surely gets written in a second: half a batch for each partition in a
// slow round trip. Keys may send all to one partition.
double records_written(const scenario::Model& model, const scenario::Client& producer,
                       const scenario::Topic& topic, const ProducerConfig& config) {
  const scenario::Network& network = model.network;
  const bool narrow =
      network.bandwidth.value() > 0 || network.loss.value() > 0 || !network.links.empty() ||
      sets_any(model.cluster.config, {"fetch", "flush"}) || sets_any(topic.config, {"flush"});
  if (narrow || config.acks_number() == 0) return 0;
  const double size = real_of(producer.value_size);
  const double partitions = producer.keys ? 1 : real_of(topic.partitions);
  const double batch = std::max(1.0, static_cast<double>(config.batch_size) / 2 / (size + 30));
  const double round_trip =
      seconds_in(8 * network.latency.greatest() + 4 * model.disk.write_latency.greatest()) + 0.002;
  const double at_once = std::min(batch * partitions, kRecordBytesMax / 2 / size);
  return std::min(at_once * real_of(producer.count) / round_trip,
                  100e6 / size);  // well below what a disk takes
}

// The history of each record, and the values that wait in the producer or lie in the logs. Replicas
// share their bytes.
double bytes_of_producer(const scenario::Plan& plan, const scenario::Client& producer) {
  const scenario::Model& model = plan.model;
  const Stretches time = stretches_of(plan, producer);
  const double rate = real_of(producer.rate) / 3600;
  const double history = rate * time.sending * sizeof(workload::SendOp);
  const auto topic =
      std::find_if(model.topics.begin(), model.topics.end(),
                   [&producer](const scenario::Topic& one) { return one.name == producer.topic; });
  Properties properties;
  for (const auto& [name, value] : producer.config) properties[name] = value.text;
  const Result<ProducerConfig> parsed = parse_producer_config(properties);
  if (topic == model.topics.end() || !parsed || !values_stay(model, producer, *topic)) {
    return history;
  }
  const ProducerConfig& config = parsed.value();
  const double size = real_of(producer.value_size) * (1 - real_of(producer.tombstones) / 1e6);
  const double patience =
      static_cast<double>(std::min(config.max_block_ms, config.delivery_timeout_ms)) / 1000;
  const double recent = rate * std::min(time.keeping, patience);
  const double stored =
      time.writing * std::min(rate, records_written(model, producer, *topic, config));
  // A full disk makes records fail.
  const double room = real_of(model.disk.capacity) / static_cast<double>(model.clients.size());
  return history + std::min(std::max(recent, stored) * size, room);
}

}  // namespace

MemoryEstimate estimate_memory(const scenario::Plan& plan) {
  double partitions = 0, replicas = 0;
  for (const scenario::Topic& topic : plan.model.topics) {
    partitions += real_of(topic.partitions);
    replicas += real_of(topic.partitions) * real_of(topic.replication_factor);
  }
  if (partitions > kPartitionsCreatedMax) return {};
  MemoryEstimate out{0, "\"partitions\" or \"replication.factor\" of the topics"};
  double total = replicas * kBytesPerReplica;
  double largest = total;
  for (const scenario::Client& client : plan.model.clients) {
    if (client.kind != scenario::ClientKind::kProducer) continue;
    const double bytes = bytes_of_producer(plan, client);
    total += bytes;
    if (bytes <= largest) continue;
    largest = bytes;
    out.reduce = fmt::format("\"duration\", or the \"rate\" or \"value size\" of the client \"{}\"",
                             client_name(client));
  }
  out.bytes = static_cast<std::int64_t>(std::min(total, 1e18));
  return out;
}

}  // namespace logarium::run
