#pragma once
// The part of checking that concerns topics and faults (check.hpp).

#include <string>

#include "sim/scenario/binding.hpp"
#include "sim/scenario/names.hpp"

namespace logarium::scenario {

// Configs that are constant, judged together; empty when they are fine.
[[nodiscard]] std::string check_configs(ConfigKind kind, const ConfigMap& config);
void check_topic(const Topic& topic, const std::string& path, const Names& names,
                 Findings& findings);
// These stand at `path`. A fault may be without a trigger here.
void check_when(const When& when, const std::string& path, const Names& names, Findings& findings);
void check_fault(const Fault& fault, const std::string& path, const Model& model,
                 const Names& names, Findings& findings);
// Labels that come twice, and faults that wait for themselves.
void check_circles(const Model& model, Findings& findings);
void check_faults(const Model& model, const Names& names, Findings& findings);

}  // namespace logarium::scenario
