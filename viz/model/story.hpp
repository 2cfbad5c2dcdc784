#pragma once
// Story: what a run's scenario says of it beside its events: what each fault of the schedule is,
// which of them are planned for an instant, and what topics ask of their replicas. It comes from
// the scenario's text, resolved with the run's seed; a run without a readable scenario has none of
// it.

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "engine/base/ids.hpp"
#include "engine/base/time.hpp"
#include "engine/base/uuid.hpp"
#include "sim/trace/run_info.hpp"

namespace logarium::viz {

// One fault of the schedule; faults are numbered in its order, from 0.
struct FaultWords {
  std::string text;   // "cut from leader(orders-0) to all"
  std::string label;  // on a link: "network partition", "loss 10 %", "+40 ms"
  // Planned for an instant; since ready.
  std::optional<Duration> at;
  std::optional<Duration> lasts;
};

// A value of min.insync.replicas that a fault of the schedule requests.
struct MinIsrRequest {
  std::string topic;
  int value = 1;
  std::optional<Duration> at;  // since ready; empty: at any time
};

struct Story {
  std::string text;  // one or two sentences
  std::vector<FaultWords> faults;
  std::map<std::string, int> min_isr;  // by topic, as the scenario creates it
  int default_min_isr = 1;             // the lowest among the brokers
  std::vector<MinIsrRequest> min_isr_requests;
  std::map<NodeId, std::string> racks;  // of the servers that have one
  std::vector<std::string> groups;      // that its consumers are members of
  // Configs of their members as the scenario sets them, by group and name.
  std::map<std::string, std::map<std::string, std::string>> group_configs;
  std::set<std::string> dynamic_groups;  // with a member that is not static
  // Kafka's settings by name, as its servers, producers and consumers have them: defaults, and what
  // the scenario sets. One that differs among them has no value here.
  std::map<std::string, std::string, std::less<>> settings;
  std::map<std::string, std::string> clients;  // kinds ("producer", ...), by their own names
  std::vector<std::string> transactional_ids;  // of its producers
  bool real_clients = false;  // a lab's: it has more clients than the admin, and the scenario none
  // From the run's outcome, to the microsecond: when the cluster was ready, which older files do
  // not record, and how long the run lasted since then (0: it never was ready).
  std::optional<Instant> ready;
  std::optional<Duration> simulated;
};
[[nodiscard]] Story read_story(const trace::RunInfo& info);
// The lowest min.insync.replicas that the topic can have at that time; without a time, ever. A run
// does not record whether or when a config change took effect, nor what real clients have set.
[[nodiscard]] int least_min_isr(const Story& story, const std::string& topic,
                                std::optional<Duration> since_ready);

}  // namespace logarium::viz
