#pragma once
// Collector: watches a run and fills its Series. It reads the running totals of the history that
// the report reads at the end, so both have the same figures, for simulated and for real clients.
// It changes nothing about the run.

#include <cstdint>
#include <map>
#include <optional>
#include <vector>

#include "sim/history/latencies.hpp"
#include "sim/plots/series.hpp"
#include "sim/run/run.hpp"

namespace logarium::plots {

class Collector final : private world::Observer {
 public:
  // REQUIRES: the run has not begun; it takes no step once this is gone.
  explicit Collector(run::Run& run);
  Collector(const Collector&) = delete;
  Collector& operator=(const Collector&) = delete;

  // Up to now; without intervals until the cluster is ready.
  [[nodiscard]] Series series() const;

 private:
  struct Bin {
    Interval figures;  // without the percentiles
    history::Latencies latencies;
    void add(const Bin& later);
  };
  struct Totals {
    history::Latencies latencies;
    std::int64_t delivered = 0, lag = 0;
  };
  struct Partition {
    std::optional<NodeId> leader;
    bool known = false, under_replicated = false, offline = false;
  };

  void on_event(const world::EventView& event) override;
  void follow(const checkers::PartitionState& state);
  // A crash or pause lasts until its processes run again, whichever fault sees to that.
  void end_downtimes(const world::EventView& event);
  // A fault with a `count` is over after its last message.
  void end_spent(Instant now);
  [[nodiscard]] Totals totals() const;
  // Adds what has happened since the last sample.
  void add_since_sample(const Totals& now, Bin& bin) const;
  void sample(Instant now);
  [[nodiscard]] Bin empty_bin() const;
  void add_faults(Series& series) const;

  const run::Run& run_;
  std::optional<Instant> ready_;
  Duration step_ = milliseconds(125);
  std::vector<Bin> bins_;  // from ready on; the last one is being filled
  Instant next_sample_;
  Totals sampled_;
  std::vector<Partition> partitions_;  // by PartitionState::index
  std::int64_t under_replicated_ = 0, offline_ = 0;
  std::map<std::size_t, Duration> ended_;  // since ready, by the place in Driver::realised()
};

}  // namespace logarium::plots
