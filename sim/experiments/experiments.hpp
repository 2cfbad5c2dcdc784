#pragma once
// Experiments: `run --explain`. Each setting that a report names as the cause of a wait is changed,
// the scenario runs again with the same seed, and the same wait is measured.

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "sim/experiments/rerun.hpp"

namespace logarium::run {

// One or two runs for each setting, until one is stopped. REQUIRES: `outcome` is that of this model
// and seed.
[[nodiscard]] std::vector<Experiment> try_advice(const scenario::Model& model,
                                                 const Outcome& outcome, const RunOptions& options,
                                                 const Finisher& finish = nullptr);

// "linger.ms=5", for people.
[[nodiscard]] std::string tried_text(const std::string& setting, const std::string& value);
// A line about the brokers' lower bound, if Experiment::settings had to lower it too.
[[nodiscard]] std::string bound_text(const std::string& setting,
                                     const std::vector<std::string>& settings);
// What the advised value costs in durability; empty if nothing.
[[nodiscard]] std::string_view risk_of(std::string_view setting);

}  // namespace logarium::run
