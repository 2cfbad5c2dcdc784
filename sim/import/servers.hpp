#pragma once
// The "cluster" of an imported scenario.

#include "engine/base/result.hpp"
#include "sim/import/facts.hpp"
#include "sim/scenario/model.hpp"

namespace logarium::importer {

// Adds brokers to the facts until there are `least`. Error: there are too many for a scenario.
[[nodiscard]] Result<> add_servers(Facts& facts, std::size_t least, scenario::Cluster& cluster);

// The configs that hold for all servers.
[[nodiscard]] Properties common_config(const Facts& facts);

// A dynamic quorum has a voter for each bootstrap address: the controllers whose files are given,
// and with combined roles further brokers. Without effect if that makes too few. Combined roles
// without any list have three voters.
void assume_voters(Facts& facts);

}  // namespace logarium::importer
