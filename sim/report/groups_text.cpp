#include <fmt/format.h>

#include <algorithm>
#include <numeric>

#include "engine/base/printable.hpp"
#include "engine/base/time_text.hpp"
#include "sim/report/sections.hpp"

namespace logarium::run {
namespace {

constexpr std::size_t kRebalancesShown = 10;

// "session expired: worker-3, and 2 more reasons"
std::string reasons_text(const GroupReport::Rebalance& one) {
  if (one.reasons.empty()) return "unknown";
  const GroupReport::Reason& first = one.reasons.front();
  std::string out = first.what + (first.member.empty() ? "" : ": " + first.member);
  const std::size_t more = one.reasons.size() - 1 + one.more_reasons;
  if (more > 0) out += fmt::format(", and {} more reason{}", more, more == 1 ? "" : "s");
  return out;
}

// Who has which partition, and whom all waited for, only simulated members tell.
std::string rebalance_line(const GroupReport::Rebalance& one, Instant start, bool foreign) {
  const std::string waited = one.waited_for.empty()
                                 ? "nobody"
                                 : fmt::format("{}, {} s", one.waited_for, in_seconds(one.waited));
  std::string out =
      fmt::format("  {:>9} s  {:>10} s  ", in_seconds(one.at - start, 1), in_seconds(one.took));
  if (!foreign) out += fmt::format("{:>5}  {:<24}  ", one.moved, waited);
  out += reasons_text(one);
  if (one.end != "stable") out += " (" + one.end + ")";
  return out + "\n";
}

// The rebalances with which a group starts are no incident, unless they went wrong.
std::size_t first_incident(const std::vector<GroupReport::Rebalance>& all) {
  // With Kafka's defaults, KIP-848 members need two heartbeats of 5 s to share their partitions.
  constexpr Duration kUsual = seconds(11), kTogether = seconds(1);
  const auto is_start = [&](const GroupReport::Rebalance& one) {
    return one.end == "stable" && one.took < kUsual && one.at - all.front().at < kTogether;
  };
  return static_cast<std::size_t>(std::ranges::find_if_not(all, is_start) - all.begin());
}

// The longest ones, in the order in which they began.
std::vector<std::size_t> shown_of(const std::vector<GroupReport::Rebalance>& all) {
  std::vector<std::size_t> out(all.size() - first_incident(all));
  std::iota(out.begin(), out.end(), first_incident(all));
  if (out.size() <= kRebalancesShown) return out;
  std::stable_sort(out.begin(), out.end(),
                   [&all](std::size_t a, std::size_t b) { return all[a].took > all[b].took; });
  out.resize(kRebalancesShown);
  std::sort(out.begin(), out.end());
  return out;
}

std::string group_text(const GroupReport& group, Instant start) {
  const std::size_t incidents = group.rebalances.size() - first_incident(group.rebalances);
  if (incidents == 0) return {};
  std::string out = fmt::format("\nRebalances of group {}\n  {:>11}  {:>11}  ",
                                printable(group.group), "at", "stable after");
  if (!group.foreign) out += fmt::format("{:>5}  {:<24}  ", "moved", "all waited for");
  out += "reason\n";
  const std::vector<std::size_t> shown = shown_of(group.rebalances);
  for (const std::size_t i : shown)
    out += rebalance_line(group.rebalances[i], start, group.foreign);
  if (const std::size_t more = incidents - shown.size(); more > 0) {
    out += fmt::format("  {} shorter ones; --json lists them\n", more);
  }
  if (group.foreign) return out;
  out += fmt::format(
      "  {} partition-seconds without an owner, including the group's start; greatest lag {} "
      "records{}\n",
      in_seconds(group.partition_time, 1), group.lag,
      group.lag > 0 ? " of " + group.lag_partition : "");
  return out;
}

}  // namespace

std::string groups_text(const Outcome& outcome) {
  std::string out;
  for (const GroupReport& group : outcome.groups)
    out += group_text(group, outcome.ready.value_or(Instant{}));
  return out;
}

}  // namespace logarium::run
