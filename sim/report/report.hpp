#pragma once
// An outcome for people and for scripts. Rendering reads the outcome and nothing else.

#include <cstdint>
#include <string>

#include "sim/outcome/outcome.hpp"

namespace logarium::run {

// The one object of `run --json`. Its times count from the start of the run.
// `more` is a JSON object whose members are added.
[[nodiscard]] std::string to_json(const Outcome& outcome, const std::string& more = "{}");
// Its times count from when the cluster was ready, as those of a scenario do.
[[nodiscard]] std::string to_text(const Outcome& outcome);
// "  4019 acknowledged records LOST" as a line of a report; empty when none was.
[[nodiscard]] std::string lost_text(std::int64_t records);

}  // namespace logarium::run
