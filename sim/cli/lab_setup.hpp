#pragma once
// From the command line of `lab` to what it runs.

#include <optional>

#include "sim/cli/lab_verb.hpp"
#include "sim/lab/control.hpp"

namespace logarium::cli {

struct LabSetup {
  lab::LabOptions lab;
  lab::Control::Options control;
  std::optional<Duration> idle;
};
// Error: what is wrong with the arguments or the scenario, a line for each mistake.
[[nodiscard]] Result<LabSetup> lab_setup(const LabVerb& verb);

}  // namespace logarium::cli
