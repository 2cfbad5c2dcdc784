#pragma once
// Which phases of a period without progress are a stall.

#include <functional>
#include <vector>

#include "sim/history/history.hpp"
#include "sim/impact/evidence.hpp"
#include "sim/observers/cause_log.hpp"

namespace logarium::run {

// Each has phases that follow each other without a gap.
using Stalls = std::vector<std::vector<CauseLog::Phase>>;

// What remains without the phases that are `left_out`, if it is longer than history::kStall.
[[nodiscard]] Stalls stalls_in(const std::vector<CauseLog::Phase>& phases,
                               const std::function<bool(const CauseLog::Phase&)>& left_out);
// Without the time in which the reader would not have taken a record. In a restart loop, of three
// lives or more, short ones count too, and so does a downtime of up to kStall between two of them.
[[nodiscard]] Stalls read_stalls_in(const std::vector<CauseLog::Phase>& phases);

// Turns the phases without a fetch into `busy` ones where those periods cover them. Returns how
// much of that time is in doubt.
[[nodiscard]] Duration mark_busy(std::vector<CauseLog::Phase>& phases,
                                 const std::vector<Evidence::Busy>& busy);

// A real consumer outside a group does not say whether it has paused or given the partition up.
// Removes the phases since it stopped fetching, and returns their time. One that only had to
// connect to the leader, and then fetched again, has waited.
[[nodiscard]] Duration drop_unfetched(std::vector<CauseLog::Phase>& phases,
                                      const history::Reading::Stall& stall);

}  // namespace logarium::run
