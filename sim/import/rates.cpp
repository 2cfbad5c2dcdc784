#include "sim/import/rates.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>

#include "sim/scenario/clients.hpp"
#include "sim/scenario/sample.hpp"

namespace logarium::importer {
namespace {

constexpr std::int64_t kPerSecond = 3600;  // records per hour
// So that every partition has records, and its outage shows.
constexpr std::int64_t kAssumedPerPartition = 2 * kPerSecond;
// With fewer simulated records a short outage of a partition may not show.
constexpr std::int64_t kSparsePerPartition = kPerSecond / 5;

// Of all topics that have a producer, per hour.
struct MeasuredLoad {
  double records = 0, kib = 0;
  double partitions = 0;  // of the topics that had records
  [[nodiscard]] double size() const { return std::max(records, kib); }
};

MeasuredLoad measured_load(const Facts& facts, const scenario::Model& model) {
  MeasuredLoad load;
  for (const scenario::Client& client : model.clients) {
    if (client.kind != scenario::ClientKind::kProducer) continue;
    const TopicFacts& topic = facts.topics.at(client.topic);
    const auto rate = static_cast<double>(topic.records_per_hour.value_or(0));
    load.records += rate;
    load.kib += rate * static_cast<double>(client.value_size.value()) / 1024;
    if (rate > 0) load.partitions += static_cast<double>(topic.partitions);
  }
  return load;
}

// The smallest round factor that brings the load down to the limit, as far as the scenario allows
// it and the average partition keeps one simulated record in a second.
std::int64_t sample_factor(const MeasuredLoad& load, std::int64_t rate_max, std::int64_t greatest) {
  std::int64_t chosen = 1;
  for (const std::int64_t next : {2, 5, 10, 20, 50, 100, 200, 500, 1000, 2000, 5000, 10'000}) {
    const bool enough = load.size() / static_cast<double>(chosen) <= static_cast<double>(rate_max);
    const bool sparse = load.records < load.partitions * static_cast<double>(next * kPerSecond);
    if (enough || sparse || next > greatest) break;
    chosen = next;
  }
  return chosen;
}

std::int64_t rounded_rate(std::int64_t rate) {
  const std::int64_t step = rate >= 10 * kPerSecond ? kPerSecond : 60;
  return std::max(step, (rate + step / 2) / step * step);
}

std::int64_t rate_of(const std::string& name, const TopicFacts& topic, double share,
                     std::int64_t factor, Notes& notes) {
  const std::int64_t assumed = kAssumedPerPartition * topic.partitions;
  const std::int64_t measured = topic.records_per_hour.value_or(0);
  if (measured == 0) {
    notes.add(Notes::Kind::kAssumed,
              topic.records_per_hour ? "2 records per second and partition in topics that were idle"
                                     : "2 records per second and partition in",
              name);
    return assumed;
  }
  const auto scaled = static_cast<std::int64_t>(static_cast<double>(measured) * share);
  const std::int64_t rate = std::max(scaled, std::min(measured, assumed * factor));
  if (rate < measured) {
    notes.add(
        Notes::Kind::kMapped,
        fmt::format("measured rates are scaled to {:.3g} %, but not below 2 simulated records "
                    "per second and partition (--max-rate changes that), in",
                    share * 100),
        name);
  }
  return rounded_rate(rate);
}

// Cold partitions get more than their share, so that their outages show as with even keys.
void spread_unevenly(const TopicFacts& topic, std::int64_t factor, scenario::Client& client,
                     Notes& notes) {
  constexpr double kLeastWeight = 10;
  const auto rate = static_cast<double>(client.rate.value());
  const double least = std::min(rate / topic.partitions, static_cast<double>(kPerSecond * factor));
  double total = 0;
  for (const double share : topic.partition_shares) {
    const double own = std::max(share * rate, least);
    client.partition_weights.push_back(std::llround(kLeastWeight * own / least));
    total += own;
  }
  client.keys.reset();
  client.rate = scenario::Number::constant(rounded_rate(std::llround(total)));
  notes.add(Notes::Kind::kMapped,
            "keys follow the uneven rates of the partitions, each raised to 1 simulated record per "
            "second or to their average, in",
            client.topic);
}

}  // namespace

void set_rates(Facts& facts, std::int64_t rate_max, scenario::Model& model) {
  const MeasuredLoad load = measured_load(facts, model);
  model.sample = sample_factor(load, rate_max, scenario::sample_limit(model).factor);
  if (model.sample > 1) {
    facts.notes.add(
        Notes::Kind::kMapped,
        fmt::format("of the measured {:.0f} records and {:.0f} KiB per second, 1 record "
                    "in {} is simulated; \"sample\" or --max-rate changes that",
                    load.records / kPerSecond, load.kib / kPerSecond, model.sample));
  }
  const double room = static_cast<double>(rate_max) * static_cast<double>(model.sample);
  const double share = load.size() <= room ? 1 : room / load.size();
  for (scenario::Client& client : model.clients) {
    if (client.kind != scenario::ClientKind::kProducer) continue;
    const TopicFacts& topic = facts.topics.at(client.topic);
    const std::int64_t rate = rate_of(client.topic, topic, share, model.sample, facts.notes);
    client.rate = scenario::Number::constant(rate);
    if (std::ssize(topic.partition_shares) == topic.partitions && !scenario::ignores_keys(client))
      spread_unevenly(topic, model.sample, client, facts.notes);
    if (model.sample > 1 && rate < kSparsePerPartition * topic.partitions * model.sample) {
      facts.notes.add(Notes::Kind::kMapped,
                      "a partition gets fewer than one simulated record in 5 s, so short outages "
                      "may not show (import these alone with --topic), in",
                      client.topic);
    }
  }
}

}  // namespace logarium::importer
