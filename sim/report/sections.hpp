#pragma once
// The sections of the text report. Each begins with an empty line, and is empty when it has nothing
// to say.

#include <string>

#include "sim/judge/outcome.hpp"

namespace logarium::run {

[[nodiscard]] std::string timeline_text(const Outcome& outcome);
[[nodiscard]] std::string impact_text(const Outcome& outcome);
[[nodiscard]] std::string experiments_text(const Outcome& outcome);
[[nodiscard]] std::string groups_text(const Outcome& outcome);
// Records, Cluster, Faults and Checks.
[[nodiscard]] std::string summary_text(const Outcome& outcome);

}  // namespace logarium::run
