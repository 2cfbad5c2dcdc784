#pragma once
// What experiments share: the second run, and what else has changed in it.

#include <functional>
#include <optional>
#include <string_view>

#include "sim/outcome/outcome.hpp"
#include "sim/run/run.hpp"

namespace logarium::run {

// Steps a run to its end. False: it was stopped before.
using Finisher = std::function<bool(Run&)>;

// Whether a topic's value is beyond the new one already. Only numbers can be.
[[nodiscard]] bool goes_further(std::int64_t own, const checkers::SettingChange& setting);
// The value that the topic starts with, or else the brokers' default. REQUIRES: a topic config.
[[nodiscard]] std::int64_t initial_value(const scenario::Model& resolved, const std::string& topic,
                                         const std::string& name);
// A fault that changes the config would bring the blamed value back, so it gets the new one. True
// if a fault sets the blamed value itself.
bool change_faults(scenario::Model& model, const scenario::Model& resolved,
                   const checkers::SettingChange& setting);
// With the seed of `before`. Empty when it was stopped.
[[nodiscard]] std::optional<Outcome> run_again(const scenario::Model& model, const Outcome& before,
                                               const RunOptions& options, const Finisher& finish);
// A wait also gets shorter when nothing is left to wait for. `measured`: a count that the caller
// reports itself.
void add_side_effects(const Outcome& before, const Outcome& after, Experiment& out,
                      std::string_view measured = {});

}  // namespace logarium::run
