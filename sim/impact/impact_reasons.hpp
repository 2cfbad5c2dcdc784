#pragma once
// From the phases of a wait to its reasons, each with the setting that decides its length.

#include <vector>

#include "sim/impact/impact.hpp"
#include "sim/observers/cause_log.hpp"

namespace logarium::run {

// Whether the report has the same words for both.
[[nodiscard]] bool reads_alike(Cause a, const Cause& b);
// Sums the phases of one stretch by their causes. Of each cause the last advice counts.
[[nodiscard]] std::vector<Impact::Reason> summed(const std::vector<CauseLog::Phase>& phases);
// A stall that begins as the wait's first one ends would begin earlier, too. So a longer one with
// other causes takes the advice away.
void hide_by_sequel(Impact::Wait& wait, const std::vector<CauseLog::Phase>& next);
// See Cause::Underlying.
void use_underlying_causes(std::vector<CauseLog::Phase>& phases);
// The timeouts of a broker's silence, and the refusals under min ISR or without a coordinator, are
// remembered for a moment after it.
void without_past_failures(std::vector<CauseLog::Phase>& phases);
// A throttled follower's rate moves around its limit, so the throttle is exceeded only at times.
void join_throttled(std::vector<CauseLog::Phase>& phases);
// TCP's backoff prolongs a network partition, and one timeout of the leader runs through both.
void join_cut_off(std::vector<CauseLog::Phase>& phases);
// A root does not split its cause. It is named if it was seen for most of the time of that cause.
void join_roots(std::vector<CauseLog::Phase>& phases);
void sort_longest_first(std::vector<Impact::Reason>& reasons);

}  // namespace logarium::run
