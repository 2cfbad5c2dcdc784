#pragma once
// What a run knows of its transactions and copiers: whether they are at rest, and their counts.

#include <cstdint>
#include <map>
#include <string>

#include "sim/scenario/driver.hpp"

namespace logarium::run {

class Run;

// Whether the client makes transfers: it reads only to restore its balances.
[[nodiscard]] bool makes_transfers(const world::World& world, world::NodeIndex client);

// Who still works on transactions, in words; empty when nobody does.
[[nodiscard]] std::string transactions_missing(const world::World& world,
                                               const scenario::Driver& driver,
                                               const checkers::ClusterState& state);

// Transactions by what their applications learned, and of the inputs that copiers were given those
// of which read_committed consumers saw no output, or several.
void add_transaction_counts(std::map<std::string, std::int64_t>& out, const Run& run);

}  // namespace logarium::run
