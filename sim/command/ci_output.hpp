#pragma once
// What --junit and --github ask for.

#include <vector>

#include "sim/command/run_verb.hpp"
#include "sim/report/junit.hpp"

namespace logarium::cli {

// False, and complained of, when the file cannot be written.
[[nodiscard]] bool write_for_ci(const CiOutput& ci, const std::vector<run::CheckedRun>& runs);

}  // namespace logarium::cli
