#pragma once
// Transaction lanes: a lane of the timeline per transactional id. A stay is one transaction as its
// coordinator saw it. Marks tell of timeouts, fenced producers and late requests. Batches that
// belong to no transaction of the coordinator get a second lane.

#include "viz/model/history.hpp"

namespace logarium::viz {

// Adds the lanes by name, and what stood out in them. A few stand before the servers, many last.
void add_transaction_lanes(const trace::Summary& summary, const Labels& labels, History& history);

}  // namespace logarium::viz
