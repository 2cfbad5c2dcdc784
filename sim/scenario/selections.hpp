#pragma once
// Faults that select messages which no node of the scenario ever sends on their links.

#include <string>

#include "sim/scenario/model.hpp"

namespace logarium::scenario {

// Why the action can match no message; empty when it may.
[[nodiscard]] std::string never_matches(const Model& model, const Action& action);

}  // namespace logarium::scenario
