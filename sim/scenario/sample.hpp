#pragma once
// Sampling: with Model::sample = N, producers send one record in N, and each counts as N wherever
// records or their bytes are limited. Links, disks, quotas, logs and producers apply the weight
// themselves; this file has what is worked out from the scenario. The manual states what sampling
// changes (docs/reference/sampling.md).

#include <cstdint>
#include <map>
#include <string>
#include <string_view>

#include "engine/config/broker_config.hpp"
#include "engine/config/client_config.hpp"
#include "sim/scenario/model.hpp"
#include "sim/world/options.hpp"

namespace logarium::scenario {

inline constexpr std::int64_t kSampleMax = 10'000;

// The greatest factor at which a sampled record fits into every fetch, segment and buffer.
struct SampleLimit {
  std::int64_t factor = kSampleMax;
  std::string config;  // "replica.fetch.max.bytes=1048576"; empty when none limits it
};
[[nodiscard]] SampleLimit sample_limit(const Model& model);
// Why the scenario cannot be sampled with its factor; empty when it can.
[[nodiscard]] std::string sample_problem(const Model& model);

// The most that each topic has in a run, with those that faults create or add.
[[nodiscard]] std::map<std::string, std::int64_t> partitions_by_topic(const Model& model);

// REQUIRES, of all that follow: a resolved model. They change nothing in an exact run.
[[nodiscard]] BrokerConfig weighed(BrokerConfig config, const Model& model);
[[nodiscard]] ConsumerConfig weighed(ConsumerConfig config, const Model& model);
[[nodiscard]] ProducerConfig weighed(ProducerConfig config, const Model& model,
                                     const Client& producer);
// The share of its time that the busiest producer of the exact run needs for full batches.
[[nodiscard]] double round_trip_load(const Model& model);
// What the scenario sets so tightly that the result may depend on the number of batches, or on the
// bytes of their headers; else empty.
[[nodiscard]] std::string_view tight_setting(const Model& model);
// The part of that which concerns followers and disks.
[[nodiscard]] std::string_view tight_for_replication(const Model& model);
// The share of its time that the busiest consumer needs for processing.
[[nodiscard]] double consumer_load(const Model& model);
// A classic member without a coordinator polls once per poll timeout. Whether that may limit one
// whose sampled polls stand for more than max.poll.records.
[[nodiscard]] bool has_oversized_polls(const Model& model);
// What the reader must know if `why` is a tight setting, or a bottleneck that the run had.
[[nodiscard]] std::string batches_notice(std::string_view why);
// The time for one record as the time for all that it stands for.
[[nodiscard]] Number weighed(Number per_record, const Model& model);
// How many batches the exact run writes for each one that is simulated.
[[nodiscard]] world::DiskOptions::WriteWeight write_weight(const Model& model);
// Whether batches that wait may fill buffer.memory long before their bytes do.
[[nodiscard]] bool has_small_buffer(const Model& model);
// Whether such a wait would fill the buffer of a producer with a codec if nothing compressed.
[[nodiscard]] bool may_fill_compressed_buffer(const Model& model, Duration wait);
inline constexpr std::string_view kFullBuffer = "a producer's buffer may have filled";
// Such a producer may lose a few records at a change of leader, which a sample rarely has.
[[nodiscard]] bool has_acks_one(const Client& client);

}  // namespace logarium::scenario
