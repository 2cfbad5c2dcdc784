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

// A fault that changes the config would bring the blamed value back, so it gets the new one.
[[nodiscard]] scenario::Model with_changed_faults(scenario::Model model,
                                                  const checkers::SettingChange& setting);
// With the seed of `before`. Empty when it was stopped.
[[nodiscard]] std::optional<Outcome> run_again(const scenario::Model& model, const Outcome& before,
                                               const RunOptions& options, const Finisher& finish);
// A wait also gets shorter when nothing is left to wait for. `measured`: a count that the caller
// reports itself.
void add_side_effects(const Outcome& before, const Outcome& after, Experiment& out,
                      std::string_view measured = {});

}  // namespace logarium::run
