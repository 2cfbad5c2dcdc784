#pragma once
// Growing run: a run that is being made, to be looked at meanwhile. It gathers what a run file
// would hold, in memory, and publishes now and then what there is so far: values that never change
// afterwards and that another thread may read while the run goes on.

#include <map>
#include <optional>
#include <string>

#include "sim/outcome/outcome.hpp"
#include "sim/playback/run_gatherer.hpp"
#include "sim/plots/collector.hpp"
#include "sim/run/run.hpp"

namespace logarium::run {

class GrowingRun final : public world::Observer {
 public:
  using Published = trace::RunGatherer::Published;

  explicit GrowingRun(std::string scenario_text) : scenario_text_(std::move(scenario_text)) {}

  // Gathers the run from its next event on. REQUIRES: the run has not begun and outlives this.
  void watch(Run& run);
  void set_scenario(std::string text) { scenario_text_ = std::move(text); }
  void on_event(const world::EventView& event) override;

  // What there is so far. Costs as much as copying a summary and the events of the last chunk.
  [[nodiscard]] Published publish() const;
  // The same when the run is over, with its verdict.
  [[nodiscard]] Published publish(const Outcome& outcome) const;

 private:
  void learn_names(const trace::Event& event);

  std::string scenario_text_;
  const Run* run_ = nullptr;
  trace::RunGatherer gatherer_;
  std::size_t nodes_ = 0;  // that it knows
  std::optional<plots::Collector> plots_;
  std::map<Uuid, std::string> topic_names_;
};

}  // namespace logarium::run
