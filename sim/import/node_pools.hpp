#pragma once
// The ids of the nodes in pools, of which a deployment states only the number.

#include "engine/base/result.hpp"
#include "sim/import/facts.hpp"

namespace logarium::importer {

// Makes brokers and voters of the pools. Call it once, after all sources.
[[nodiscard]] Result<> apply_node_pools(Facts& facts);

}  // namespace logarium::importer
