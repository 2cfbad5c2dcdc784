#pragma once
// The figures by which the simulator is compared with Apache Kafka, and their table.

#include <array>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "sim/outcome/outcome.hpp"
#include "sim/run/run.hpp"

namespace logarium::kafka {

struct FigureName {
  std::string_view key, words;  // a key that ends in "_s" is a time
};
inline constexpr std::array<FigureName, 9> kFigures = {{
    {"without_writes_s", "longest time without writes"},
    {"without_reads_s", "longest time without reads"},
    {"p99_latency_s", "p99 produce latency"},
    {"max_latency_s", "max produce latency"},
    {"failed", "failed records"},
    {"duplicates", "duplicate records"},
    {"until_isr_whole_s", "time until the ISR is whole"},
    {"lost", "lost records"},
    {"start_time_s", "time to start a broker"},
}};

struct Measurement {
  std::uint64_t seed = 0;
  run::Verdict verdict = run::Verdict::kPass;
  bool as_expected = false;
  std::string reason;                                // when it is not
  std::array<std::int64_t, kFigures.size()> values;  // times in milliseconds
  bool without_acks = false;                         // some records were sent with acks=0
};

// Watches one run, for the figures that no outcome has.
class Meter final : private world::Observer {
 public:
  // REQUIRES: the run has not begun, and takes no step once this is gone.
  void watch(run::Run& run);
  [[nodiscard]] Measurement measure(const run::Outcome& outcome) const;

 private:
  void on_event(const world::EventView& event) override;
  void time_starts(const world::EventView& event);

  const run::Run* run_ = nullptr;
  bool whole_ = true;
  Duration until_whole_;  // from the first fault
  // A broker is not timed if it may also wait for its old session: it starts before it is fenced,
  // or after a controlled shutdown in KRaft mode.
  std::set<NodeId> shut_down_;
  std::map<NodeId, std::optional<Instant>> fenced_;  // and when its process started since
  std::vector<std::int64_t> starts_ms_;
};

// Several runs with the same servers and clients.
struct Column {
  std::string servers, clients;  // "simulator" or "Apache Kafka 4.4.0"; "simulated" or "java"
  std::vector<Measurement> runs;
};
// The median over the runs on Kafka that restarted a broker; empty without one.
[[nodiscard]] std::optional<Duration> measured_start_time(const std::vector<Column>& columns);
// REQUIRES: each column has a run.
[[nodiscard]] std::string to_text(const std::string& scenario, const std::vector<Column>& columns);
[[nodiscard]] std::string to_json(const std::string& scenario, const std::vector<Column>& columns);

}  // namespace logarium::kafka
