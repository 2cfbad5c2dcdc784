#include "sim/scenario/sample_resolution.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <cstdlib>
#include <numeric>
#include <vector>

#include "engine/base/time_text.hpp"
#include "engine/client/partitioner.hpp"
#include "sim/scenario/clients.hpp"
#include "sim/scenario/sample.hpp"
#include "sim/workload/producer_application.hpp"

namespace logarium::scenario {
namespace {

// Records per hour. While a partition is written, at least its slowest producer runs, and all
// without a start or an end.
double lowest_rate(const std::vector<const Client*>& producers, std::int64_t partitions,
                   std::optional<std::int32_t> only) {
  struct Rates {
    double slowest = HUGE_VAL, constant = 0;
  };
  std::vector<Rates> rates(static_cast<std::size_t>(partitions));
  std::vector<double> shares;
  const Client* hashed = nullptr;
  for (const Client* producer : producers) {
    if (hashed == nullptr || hashed->keys != producer->keys ||
        hashed->partition_weights != producer->partition_weights ||
        ignores_keys(*hashed) != ignores_keys(*producer))
      shares = partition_shares(*producer, partitions);
    hashed = producer;
    for (std::size_t i = 0; i < rates.size(); ++i) {
      const double rate = shares[i] * static_cast<double>(producer->rate.least());
      if (rate > 0) rates[i].slowest = std::min(rates[i].slowest, rate);
      if (producer->start.greatest() == 0 && producer->records.greatest() == 0)
        rates[i].constant += rate;
    }
  }
  if (only && *only >= 0 && *only < partitions)
    rates = {Rates(rates[static_cast<std::size_t>(*only)])};
  double lowest = HUGE_VAL;
  for (const Rates& one : rates) lowest = std::min(lowest, std::max(one.slowest, one.constant));
  return lowest;
}

// The most frequent keys are hashed, and the others spread evenly.
std::vector<double> shares_of_keys(const Client& producer, std::int64_t partitions) {
  constexpr std::int64_t kKeysPerPartition = 32;
  const bool zipf = producer.keys && producer.keys->shape == Number::Shape::kZipf;
  const std::int64_t keys = producer.keys ? producer.keys->high + (zipf ? 0 : 1) : 0;
  const std::int64_t most = kKeysPerPartition * partitions;
  const std::int64_t hashed = zipf || keys <= most ? std::min(keys, most) : 0;
  const double rest = hashed == 0 ? 1
                      : zipf ? std::log(static_cast<double>(keys) / static_cast<double>(hashed))
                             : 0;
  std::vector<double> shares(static_cast<std::size_t>(partitions),
                             rest / static_cast<double>(partitions));
  double total = rest;
  for (std::int64_t i = 0; i < hashed; ++i) {
    const Bytes key = workload::key_of(static_cast<std::uint64_t>(i));
    const PartitionIndex index =
        client::partition_of_key(key.view(), static_cast<std::int32_t>(partitions));
    const double weight = zipf ? 1 / static_cast<double>(i + 1) : 1;
    shares[static_cast<std::size_t>(index.value())] += weight;
    total += weight;
  }
  for (double& share : shares) share /= total;
  return shares;
}

}  // namespace

std::vector<double> partition_shares(const Client& producer, std::int64_t partitions) {
  if (ignores_keys(producer)) return shares_of_keys({}, partitions);
  if (producer.partition_weights.empty()) return shares_of_keys(producer, partitions);
  // In a topic with another number of partitions the keys are hashed anew.
  const workload::WeightedKeys keys(producer.partition_weights);
  const std::vector<std::int64_t> weights = keys.weights_in(static_cast<std::int32_t>(partitions));
  std::vector<double> shares(weights.begin(), weights.end());
  const double total = std::accumulate(shares.begin(), shares.end(), 0.0);
  for (double& share : shares) share /= total;
  return shares;
}

double skew_of(const Client& producer, std::int64_t partitions) {
  if (!producer.has_keys()) return 1;
  return std::ranges::max(partition_shares(producer, partitions)) * static_cast<double>(partitions);
}

Resolution resolution_of(const Model& model, const std::string& topic,
                         std::optional<std::int32_t> partition) {
  std::map<std::string, std::vector<const Client*>> producers;
  for (const Client& client : model.clients) {
    if (client.kind == ClientKind::kProducer && (topic.empty() || client.topic == topic))
      producers[client.topic].push_back(&client);
  }
  Resolution out;
  for (const auto& [name, partitions] : partitions_by_topic(model)) {
    if (!producers.contains(name)) continue;
    const double ms = static_cast<double>(model.sample) * 3'600'000 /
                      lowest_rate(producers.at(name), partitions, partition);
    const Duration spacing = milliseconds(std::llround(std::min(ms, 1e11)));
    if (spacing > out.spacing) out = {spacing, name};
  }
  return out;
}

std::string too_coarse_for(const Model& model, const std::string& topic, Duration difference,
                           std::optional<std::int32_t> partition) {
  if (model.sample == 1 || topic.empty()) return {};
  const Resolution resolution = resolution_of(model, topic, partition);
  if (resolution.spacing <= seconds(1) || std::abs(difference.ns) > resolution.long_gap().ns)
    return {};
  return fmt::format(
      "a partition of {} gets a simulated record only every {}; use a smaller --sample", topic,
      to_string(resolution.spacing));
}

Duration producer_spacing(const Model& model, const std::string& topic) {
  std::int64_t ms = 0;
  for (const Client& one : model.clients) {
    if (one.kind == ClientKind::kProducer && (topic.empty() || one.topic == topic))
      ms = std::max(ms, one.count.greatest() * model.sample * 3'600'000 / one.rate.least());
  }
  return milliseconds(std::min(ms, std::int64_t{1} << 40));
}

std::string sample_notice(const Model& model) {
  if (model.sample == 1) return {};
  std::string out = fmt::format(
      "sampled: each simulated record stands for {0}. Numbers of records are estimates in steps of "
      "{0}, so a smaller loss may be missed; offsets count simulated records",
      model.sample);
  if (const Resolution coarsest = resolution_of(model); !coarsest.topic.empty()) {
    out += fmt::format(
        ". A partition of {} gets a simulated record every {} s, and its waits may be about so "
        "much too short",
        coarsest.topic, in_seconds(coarsest.spacing, coarsest.spacing < milliseconds(50) ? 3 : 1));
  }
  return out;
}

}  // namespace logarium::scenario
