#include "sim/impact/stalls.hpp"

#include <algorithm>
#include <iterator>

namespace logarium::run {
namespace {

using history::kStall;
using Phase = CauseLog::Phase;
using Phases = std::vector<Phase>;

struct Part {
  Phases::const_iterator from, to;
  [[nodiscard]] Duration length() const { return std::prev(to)->to - from->from; }
};

std::vector<Part> parts_of(const Phases& phases,
                           const std::function<bool(const Phase&)>& left_out) {
  std::vector<Part> out;
  for (auto from = phases.begin(); from != phases.end();) {
    const auto to = std::find_if(from, phases.end(), left_out);
    if (to != from) out.push_back({from, to});
    from = std::find_if_not(to, phases.end(), left_out);
  }
  return out;
}

}  // namespace

Stalls stalls_in(const Phases& phases, const std::function<bool(const Phase&)>& left_out) {
  Stalls out;
  for (const Part& part : parts_of(phases, left_out)) {
    if (part.length() > kStall) out.emplace_back(part.from, part.to);
  }
  return out;
}

Stalls read_stalls_in(Phases phases) {
  const auto is_no_wait = [](const Phase& phase) {
    return row_of(phase.cause.why).time == WhyRow::Time::kNoWait;
  };
  for (std::size_t i = 1; i + 1 < phases.size(); ++i) {
    if (phases[i].cause.why == Why::kNotRunning && phases[i].to - phases[i].from <= kStall &&
        !is_no_wait(phases[i - 1]) && !is_no_wait(phases[i + 1]))
      phases[i].cause = phases[i - 1].cause;
  }
  const std::vector<Part> parts = parts_of(phases, is_no_wait);
  const auto is_at_restart = [&phases](const Part& part) {
    return (part.from != phases.cbegin() && std::prev(part.from)->cause.why == Why::kNotRunning) ||
           (part.to != phases.cend() && part.to->cause.why == Why::kNotRunning);
  };
  Duration at_restarts;
  for (const Part& part : parts) {
    if (part.length() <= kStall && is_at_restart(part)) at_restarts = at_restarts + part.length();
  }
  Stalls out;
  for (const Part& part : parts) {
    if (part.length() > kStall || (at_restarts > kStall && is_at_restart(part)))
      out.emplace_back(part.from, part.to);
  }
  return out;
}

Duration drop_unfetched(Phases& phases, const history::Reading::Stall& stall) {
  const bool for_good = stall.unread && phases.back().cause.why == Why::kNoFetch;
  const auto stopped = std::ranges::find_if(phases, [for_good](const Phase& one) {
    return one.cause.why == Why::kNoFetch && one.to - one.from > kStall &&
           (for_good || one.cause.node);
  });
  const Duration time = stopped == phases.end() ? Duration{} : stall.period.to - stopped->from;
  phases.erase(stopped, phases.end());
  return time;
}

}  // namespace logarium::run
