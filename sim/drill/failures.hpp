#pragma once
// The standard failures. Each is a complete scenario that `run` takes as well.

#include <array>
#include <string>
#include <string_view>
#include <vector>

#include "engine/base/time.hpp"
#include "sim/drill/layout.hpp"

namespace logarium::drill {

// What --only selects from.
inline constexpr std::array<std::string_view, 6> kFailureKinds = {
    "rack", "broker", "restart", "disk", "coordinator", "consumer"};
// The run without a fault, which shows what the others are to be compared with.
inline constexpr std::string_view kNoFailure = "none";

struct Failure {
  std::string name;  // "rack-a": in JSON and of its file
  std::string kind;
  std::string title;   // "rack a lost"
  std::string detail;  // "power loss of brokers 103, 147 for 60 s"
  std::vector<scenario::Fault> faults;
  Duration chaos;                                // from ready until the heal
  std::vector<std::int64_t> without_power = {};  // brokers
  bool loses_quorum = false;
  Duration lasts = {};    // 0 unless FailureOptions::lasts applies to it
  Duration warm_up = {};  // from ready until the first fault; the same for all failures
};

struct FailureOptions {
  Duration lasts = seconds(60);
  std::vector<std::string> only;  // kinds; empty: all
};

// The scenario resolved, and without its faults, phases and expectations; its producers do not
// stop early. What that changes is added to `notes`.
[[nodiscard]] scenario::Model steady_model(const scenario::Model& model, std::uint64_t seed,
                                           std::vector<std::string>& notes);

// The first one is kNoFailure. Kinds that the scenario has no target for are named in `notes`.
// REQUIRES: `steady` is a steady_model().
[[nodiscard]] std::vector<Failure> failures_of(const scenario::Model& steady, const Layout& layout,
                                               const FailureOptions& options,
                                               std::vector<std::string>& notes);

// The same failure with another length; `detail` stays. REQUIRES: it has one fault.
[[nodiscard]] Failure lasting(Failure failure, Duration lasts);

[[nodiscard]] scenario::Model with_failure(scenario::Model steady, const Failure& failure);

}  // namespace logarium::drill
