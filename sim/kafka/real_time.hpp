#pragma once
// A run in real time: on Apache Kafka's servers, with its Java clients, or with both.

#include <functional>
#include <string>
#include <vector>

#include "sim/kafka/cluster.hpp"
#include "sim/outcome/outcome.hpp"
#include "sim/run/run.hpp"

namespace logarium::kafka {

struct RealTime {
  ClusterOptions kafka;
  bool servers = false, clients = false;        // which of them are Kafka's
  std::string record = {}, scenario_text = {};  // a run file to write, and its scenario
  bool plots = false;
  std::function<void(run::Run&)> before_start = {};
  // Asked from the moment the cluster is ready. True ends the run with the verdict so far.
  std::function<bool()> interrupted = {};
};

// All that the plan needs and that is not possible in such a run, a line for each.
[[nodiscard]] std::vector<std::string> impossible_in(const scenario::Plan& plan,
                                                     const RealTime& how);
// REQUIRES: nothing is impossible, and a run with Java clients is not recorded.
[[nodiscard]] Result<run::Outcome> run_in_real_time(const scenario::PlanRef& plan,
                                                    const RealTime& how);

}  // namespace logarium::kafka
