#pragma once
// A limit can be exceeded, and a deadline missed, for many causes, and the run's reason names none
// of them. `shrink` adds them to the signature, so that a smaller scenario keeps them.

#include <cstdint>
#include <map>
#include <string>
#include <utility>

#include "sim/outcome/outcome.hpp"
#include "sim/scenario/model.hpp"

namespace logarium::explore {

// Whether a run with these counts is above one of its "at most" limits.
[[nodiscard]] bool exceeds(const std::map<std::string, std::int64_t>& counts,
                           const std::pair<const std::string, std::int64_t>& limit);

// For a run without a violation: the cause behind each exceeded limit, whether a client's topic has
// lost records, and the cause of the longest wait that had not ended. Each begins with "; ".
[[nodiscard]] std::string causes_of_failure(const run::Outcome& outcome,
                                            const scenario::Expect& expect);

}  // namespace logarium::explore
