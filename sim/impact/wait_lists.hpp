#pragma once
// The lists of waits in an Impact, as experiments compare and name them.

#include <fmt/format.h>

#include <array>
#include <string>
#include <string_view>
#include <vector>

#include "sim/impact/impact.hpp"

namespace logarium::run {

struct WaitList {
  std::vector<Impact::Wait> Impact::*waits;
  std::string_view pattern;
  // Of a list with the one slowest record: whether the report shows it.
  bool (Impact::*shown)() const = nullptr;

  // Whether the wait is no mere repetition of one in another list.
  [[nodiscard]] bool reports(const Impact& impact, const Impact::Wait& wait) const {
    if (waits == &Impact::unacknowledged) return wait.stuck() || wait.lingers() || wait.holds();
    return shown == nullptr || (impact.*shown)();
  }
  // "writes to orders-0"
  [[nodiscard]] std::string subject(const std::string& who, const std::string& place) const {
    return fmt::format(fmt::runtime(pattern), fmt::arg("who", who), fmt::arg("partition", place));
  }
};

inline constexpr std::array<WaitList, 9> kWaitLists = {
    {{&Impact::unwritable, "writes to {partition}"},
     {&Impact::unreadable, "reads of {partition} by {who}"},
     {&Impact::uncommitted, "transactions of {who}"},
     {&Impact::unacknowledged, "writes of {who} to {partition}"},
     {&Impact::offset_commits, "offset commits of {who}"},
     {&Impact::unreplicated, "new records of {partition}"},
     {&Impact::longest_write, "the longest writes", &Impact::has_slow_write},
     {&Impact::longest_replication, "the oldest uncommitted records",
      &Impact::has_slow_replication},
     {&Impact::longest_read, "the oldest unread records", &Impact::has_slow_read}}};

}  // namespace logarium::run
