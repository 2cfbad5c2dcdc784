#pragma once
// The values of the counts in scenario/counts.hpp: effects, not attempts.

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>

#include "sim/impact/evidence.hpp"
#include "sim/outcome/outcome.hpp"
#include "sim/outcome/values_read.hpp"
#include "sim/scenario/counts.hpp"

namespace logarium::run {

class Counter {
 public:
  using Counts = std::map<std::string, std::int64_t>;

  // REQUIRES: all four outlive it, and the outcome has its records, impact and explained losses.
  Counter(const Run& run, const Evidence& evidence, const Outcome& outcome,
          const ValuesRead& values);

  // Every count, some also for each topic, and each that the scenario's `expect` names. In wire
  // mode also "message bytes".
  [[nodiscard]] Counts all() const;
  // The time that a count of whole seconds rounds up. REQUIRES: it is such a count.
  [[nodiscard]] Duration time_of(const scenario::CountName& name) const;
  // By how much the count may be higher, because the wire leaves records in doubt.
  [[nodiscard]] std::int64_t margin_of(const scenario::CountName& name) const;
  // See Evidence::Uncounted.
  [[nodiscard]] std::optional<std::int64_t> uncounted(const scenario::CountName& name) const;
  // A median or p99 latency may be as low as this, in ms. Empty for other counts.
  [[nodiscard]] std::optional<std::int64_t> least_of(const scenario::CountName& name) const;
  // What the name narrows its count to that the run has never had, in a sentence; else empty.
  [[nodiscard]] std::string unknown_in(const scenario::CountName& name) const;
  // The kind of client that the count is about, if the run has none within the name; else empty.
  [[nodiscard]] std::string_view missing_client(const scenario::CountName& name) const;
  [[nodiscard]] bool covers(GroupRef group) const;

 private:
  using Filter = scenario::CountName;
  [[nodiscard]] Counts within(const Filter& filter) const;
  [[nodiscard]] std::map<std::string_view, Duration> waits(const Filter& filter) const;
  [[nodiscard]] bool has_topic(const Filter& filter, const std::string& topic) const;
  [[nodiscard]] bool has_client(const Filter& filter, history::ClientId client) const;
  [[nodiscard]] bool has_reader(const Filter& filter, const history::Reader& reader) const;
  [[nodiscard]] bool touches(const Filter& filter, const std::string& topic) const;
  [[nodiscard]] bool concerns(const Filter& filter, const Evidence::Duplicate& duplicate) const;
  [[nodiscard]] std::string topic_of(Uuid id) const;
  [[nodiscard]] Duration doubt_of_writes(const scenario::CountName& name) const;
  [[nodiscard]] Evidence::DoubtfulRetries doubtful_retries(const Filter& filter) const;
  [[nodiscard]] Duration doubt_of_held_records(const scenario::CountName& name) const;
  [[nodiscard]] Duration time_in_calls(const history::Writer& writer) const;
  [[nodiscard]] std::int64_t doubt_of_aborts(const scenario::CountName& name) const;
  [[nodiscard]] Duration longest_unsubscribed(const Filter& filter) const;
  [[nodiscard]] std::int64_t doubt_of_delivery(const scenario::CountName& name) const;
  [[nodiscard]] std::int64_t doubt_of_latency(const scenario::CountName& name) const;
  [[nodiscard]] std::int64_t doubt_of_replication(const scenario::CountName& name) const;
  [[nodiscard]] Duration doubt_of_reads(const scenario::CountName& name) const;
  // Whether it is a simulated client that commits offsets of the filter's readers in transactions.
  [[nodiscard]] bool is_copier_of(const Filter& filter, history::ClientId client) const;
  [[nodiscard]] Duration longest_copier_wait(const Filter& filter) const;
  [[nodiscard]] Duration doubt_of_commits(const scenario::CountName& name) const;
  [[nodiscard]] std::int64_t unclaimed_records(const Filter& filter) const;
  [[nodiscard]] Evidence::HiddenMisses hidden_misses(const Filter& filter) const;
  [[nodiscard]] bool any_producer(const Filter& filter) const;
  [[nodiscard]] bool any_consumer(const Filter& filter) const;
  [[nodiscard]] std::int64_t unread_outputs(const Filter& filter) const;
  [[nodiscard]] std::string_view missing_measure(const Filter& filter) const;
  [[nodiscard]] bool any_group(const Filter& filter) const;
  [[nodiscard]] bool any_transactional(const Filter& filter) const;
  [[nodiscard]] history::Latencies write_latencies(const Filter& filter) const;
  [[nodiscard]] history::Latencies end_to_end_latencies(const Filter& filter) const;
  void add_latencies(const Filter& filter, Counts& out) const;
  void add_writes(const Filter& filter, Counts& out) const;
  void add_losses(const Filter& filter, Counts& out) const;
  void add_reads(const Filter& filter, Counts& out) const;
  void add_values(const Filter& filter, Counts& out) const;
  void add_waits(const Filter& filter, Counts& out) const;
  void add_partitions(const Filter& filter, Counts& out) const;
  void add_groups(const Filter& filter, Counts& out) const;
  void add_transactions(const Filter& filter, Counts& out) const;
  void add_cluster(Counts& out) const;

  const Run& run_;
  const Evidence& evidence_;
  const Outcome& outcome_;
  const ValuesRead& values_;
};

// By kind of fault, those above 0.
[[nodiscard]] std::map<std::string, std::uint64_t> fault_effects_of(const Run& run);

}  // namespace logarium::run
