#include "sim/impact/stalls.hpp"

#include <algorithm>
#include <iterator>
#include <utility>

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

Stalls read_stalls_in(const Phases& phases) {
  const std::vector<Part> parts = parts_of(phases, [](const Phase& phase) {
    return row_of(phase.cause.why).time == WhyRow::Time::kNoWait;
  });
  const auto is_down = [&phases](Phases::const_iterator phase) {
    return phase != phases.end() && phase->cause.why == Why::kNotRunning;
  };
  const auto is_at_restart = [&](const Part& part) {
    return is_down(part.to) || (part.from != phases.begin() && is_down(std::prev(part.from)));
  };
  // Whether only a quick restart lies between a part and the one before it.
  const auto is_resumed = [&](std::size_t i) {
    return i > 0 && is_down(parts[i - 1].to) && std::next(parts[i - 1].to) == parts[i].from &&
           parts[i].from->from - parts[i - 1].to->from <= kStall;
  };
  Duration at_restarts;
  for (const Part& part : parts) {
    if (is_at_restart(part)) at_restarts = at_restarts + part.length();
  }
  const bool loops = at_restarts > kStall && std::ranges::count_if(parts, is_at_restart) > 2;
  Stalls out;
  for (std::size_t i = 0; i < parts.size(); ++i) {
    if (loops && is_resumed(i)) {
      out.back().back().to = parts[i].from->from;
      out.back().insert(out.back().end(), parts[i].from, parts[i].to);
    } else if (parts[i].length() > kStall || (loops && is_at_restart(parts[i]))) {
      out.emplace_back(parts[i].from, parts[i].to);
    }
  }
  return out;
}

Duration mark_busy(Phases& phases, const std::vector<Evidence::Busy>& busy) {
  Phases out;
  Duration doubt;
  for (Phase rest : phases) {
    auto one = std::ranges::upper_bound(busy, rest.from, {},
                                        [](const Evidence::Busy& any) { return any.period.to; });
    for (; rest.cause.why == Why::kNoFetch && one != busy.end() && one->period.from < rest.to;
         ++one) {
      const Instant from = std::max(rest.from, one->period.from);
      const Instant to = std::min(rest.to, one->period.to);
      if (from > rest.from) out.push_back({rest.from, from, rest.cause});
      out.push_back({from, to, {Why::kBusy}});
      doubt = doubt + std::min(one->doubt, to - from);
      rest.from = to;
    }
    if (rest.from < rest.to || out.empty()) out.push_back(rest);
  }
  phases = std::move(out);
  return doubt;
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
