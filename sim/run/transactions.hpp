#pragma once
// Whether the transactions of a run have ended.

#include <string>

#include "sim/checkers/cluster_state.hpp"
#include "sim/scenario/driver.hpp"

namespace logarium::run {

// Whether the client makes transfers: it reads only to restore its balances.
[[nodiscard]] bool makes_transfers(const world::World& world, world::NodeIndex client);

// Who still works on transactions, in words; empty when nobody does.
[[nodiscard]] std::string transactions_missing(const world::World& world,
                                               const scenario::Driver& driver,
                                               const checkers::ClusterState& state);

}  // namespace logarium::run
