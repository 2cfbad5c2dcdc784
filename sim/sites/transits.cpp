#include "sim/sites/transits.hpp"

#include <algorithm>

#include "sim/sites/agenda.hpp"

namespace logarium::sites {

run::SitesOutcome::Mirror figures_of(const Copies& copies, const std::vector<Transit>& transits,
                                     Duration end) {
  run::SitesOutcome::Mirror out;
  out.mirrored = copies.mirrored;
  out.twice = copies.twice;
  out.never = copies.never;
  out.aborted = copies.aborted;
  out.checkpoints = copies.checkpoints;
  std::vector<std::pair<Duration, int>> changes;
  std::vector<Duration> delays;
  for (const Transit& one : transits) {
    const Duration arrival = std::max(one.acked, one.arrived);
    if (arrival != kForever) delays.push_back(arrival - one.acked);
    if (arrival == kForever && one.lost) ++out.never;
    if (arrival > one.acked) changes.insert(changes.end(), {{one.acked, 1}, {arrival, -1}});
  }
  std::sort(changes.begin(), changes.end());
  std::int64_t lag = 0;
  auto change = changes.begin();
  for (Duration second; second <= end; second = second + seconds(1)) {
    std::int64_t& greatest = out.lag.emplace_back(lag);
    for (; change != changes.end() && change->first < second + seconds(1); ++change)
      greatest = std::max(greatest, lag += change->second);
  }
  if (delays.empty()) return out;
  std::sort(delays.begin(), delays.end());
  out.median_delay = delays[(delays.size() - 1) / 2];
  out.longest_delay = delays.back();
  return out;
}

Duration longest_wait(const std::vector<Transit>& transits, Duration end) {
  Duration out;
  for (const Transit& one : transits) {
    if (one.arrived == kForever) out = std::max(out, end - one.acked);
  }
  return out;
}

void count_missing(const std::vector<Transit>& transits, const std::vector<Outage>& of_source,
                   run::SitesOutcome::RecoveryPoint& point) {
  Duration oldest = kForever, newest;
  point.records = 0;
  for (const Transit& one : transits) {
    if (one.acked > point.at || one.arrived <= point.at) continue;
    ++point.records;
    oldest = std::min(oldest, one.acked);
    newest = std::max(newest, one.acked);
  }
  Duration stopped = point.at;
  for (const Outage& one : of_source) {
    if (one.from <= point.at && point.at <= one.to) stopped = std::min(stopped, one.from);
  }
  if (point.records > 0) point.span = std::max(stopped, newest) - oldest;
}

}  // namespace logarium::sites
