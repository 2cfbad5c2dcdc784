#pragma once
// Checks of the names in a scenario's `expect`. A limit on something that does not exist would
// always hold.

#include "sim/scenario/model.hpp"
#include "sim/scenario/reader.hpp"

namespace logarium::scenario {

// Each topic, group and client that a count or a pipeline names is one of the scenario's.
void check_expected_names(const Model& model, Findings& findings);
// No topic is both input and output of one pipeline.
void check_outputs(const Model& model, Findings& findings);

}  // namespace logarium::scenario
