#pragma once
// Standing: what is left undone when a verdict is asked for. None of it violates a property, but a
// report that says "pass" must not be silent about it.

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "sim/lab/fates.hpp"
#include "sim/run/run.hpp"

namespace logarium::lab {

// Records of these topics beyond what the group has committed. Empty while it has no partition.
[[nodiscard]] std::optional<std::int64_t> lag_of(const run::Run& run, const std::string& group,
                                                 const std::vector<std::string>& topics = {});

// In sentences: groups that lag or rebalance, open transactions, writers that wrote nothing.
[[nodiscard]] std::vector<std::string> left_undone(const run::Run& run, const Clients& clients,
                                                   const Fates& fates,
                                                   const std::vector<std::string>& topics);

}  // namespace logarium::lab
