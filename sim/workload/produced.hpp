#pragma once
// What every producing application makes of the answer to its records.

#include "engine/client/command.hpp"
#include "sim/workload/history.hpp"

namespace logarium::workload {

// Ends the sends that the result names by their uids.
void remember(const client::ProduceResult& produced, Instant at, History& history);

}  // namespace logarium::workload
