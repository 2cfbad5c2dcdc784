#pragma once
// What experiments share: the second run, and what else has changed in it.

#include <functional>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "sim/outcome/outcome.hpp"
#include "sim/run/run.hpp"

namespace logarium::run {

// Steps a run to its end. False: it was stopped before.
using Finisher = std::function<bool(Run&)>;

// A fault that changes the config would bring the blamed value back, so it gets the new one. True
// if any fault sets or deletes the config.
bool change_faults(scenario::Model& model, const scenario::Model& resolved,
                   const checkers::SettingChange& setting);
// The settings that give a topic config its new value at the start of a run, in the named topic or
// else in all. A value that goes further stays.
struct TopicSettings {
  std::vector<std::string> settings;
  bool keeps_any = false;
};
[[nodiscard]] TopicSettings topic_settings(const scenario::Model& model,
                                           const scenario::Model& resolved,
                                           const checkers::SettingChange& setting,
                                           const std::string& only = {});
// Whether the value that a topic starts with is beyond the new one already. For an unknown topic
// that is the brokers' value. REQUIRES: a topic config.
[[nodiscard]] bool goes_further(const scenario::Model& resolved, const std::string& topic,
                                const checkers::SettingChange& setting);
// With the seed of `before`. Empty when it was stopped.
[[nodiscard]] std::optional<Outcome> run_again(const scenario::Model& model, const Outcome& before,
                                               const RunOptions& options, const Finisher& finish);
// Targets and triggers follow the cluster's state, so two runs may differ in their faults.
struct FaultChange {
  enum Kind : std::uint8_t { kGone, kNew, kOtherTargets, kOtherTime };
  Kind kind = kGone;
  std::string name;
};
// By place in the scenario.
[[nodiscard]] std::map<std::size_t, FaultChange> fault_changes(const Outcome& before,
                                                               const Outcome& after);
// A wait also gets shorter when nothing is left to wait for. `measured`: a count that the caller
// reports itself.
void add_side_effects(const Outcome& before, const Outcome& after, Experiment& out,
                      std::string_view measured = {});

}  // namespace logarium::run
