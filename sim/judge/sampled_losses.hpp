#pragma once
// The losses that a sampled run may miss. A power loss or an unclean election takes the last
// records of a log, of which a sample may have none.

#include <map>
#include <string>

#include "sim/judge/reason.hpp"
#include "sim/run/run.hpp"

namespace logarium::run {

// By topic: why the exact run may lose records of it. Empty for an exact run.
[[nodiscard]] std::map<std::string, Reason> possible_losses(const Run& run);

}  // namespace logarium::run
