// View: the logs of a partition, and where they agree.

#include <algorithm>
#include <tuple>

#include "sim/trace/view.hpp"

namespace logarium::trace {
namespace {

// The log that leads or holds records in the highest epoch; among equals the leader's, else the
// longest. The metadata log has epochs in its records only.
const LogView* newest_log(const std::vector<LogView>& logs) {
  const auto rank = [](const LogView& log) {
    const LeaderEpoch written = log.epochs.empty() ? LeaderEpoch(-1) : log.epochs.back().epoch;
    return std::tuple(log.leading ? std::max(log.leader_epoch, written) : written, log.leading,
                      log.log_end);
  };
  return logs.empty() ? nullptr : &*std::ranges::max_element(logs, {}, rank);
}

// The offset below which both logs have the same records.
Offset common_end(const LogView& leader, const LogView& follower) {
  Offset start = std::max(leader.log_start, follower.log_start);
  // A copy of a compacted log begins at the first batch that is left.
  for (const LogView* log : {&leader, &follower}) {
    if (!log->epochs.empty()) start = std::max(start, log->epochs.front().start);
  }
  const Offset both = std::min(leader.log_end, follower.log_end);
  const auto epoch_at = [](const LogView& log, Offset offset) {
    auto after = std::find_if(log.epochs.begin(), log.epochs.end(),
                              [offset](const EpochRange& range) { return range.start > offset; });
    return after == log.epochs.begin() ? LeaderEpoch(-1) : std::prev(after)->epoch;
  };
  std::vector<Offset> borders{start};
  for (const LogView* log : {&leader, &follower}) {
    for (const EpochRange& range : log->epochs) {
      if (range.start > start) borders.push_back(range.start);
    }
  }
  std::sort(borders.begin(), borders.end());
  for (const Offset border : borders) {
    if (border < both && epoch_at(leader, border) != epoch_at(follower, border)) return border;
  }
  return both;
}

}  // namespace

Offset LogView::last_stable() const {
  const Offset from = transactions.unstable_from;
  return from < Offset(0) ? high_watermark : std::min(std::max(from, log_start), high_watermark);
}

void LogView::trim_cleaned() {
  if (!cleaned) return;
  cleaned->from = std::max(cleaned->from, log_start);
  cleaned->to = std::min(cleaned->to, log_end);
  if (cleaned->from >= cleaned->to) cleaned.reset();
}

void LogView::cut(Offset end) {
  while (!epochs.empty() && epochs.back().start >= end) epochs.pop_back();
}

void LogView::drop_below(Offset start) {
  std::size_t drop = 0;
  while (drop + 1 < epochs.size() && epochs[drop + 1].start <= start) ++drop;
  epochs.erase(epochs.begin(), epochs.begin() + static_cast<std::ptrdiff_t>(drop));
  if (!epochs.empty()) epochs.front().start = std::max(epochs.front().start, start);
  if (log_end <= start) epochs.clear();
  transactions.drop_below(start);
  trim_cleaned();
}

void LogView::append(Offset base, LeaderEpoch epoch) {
  if (!epochs.empty() && epochs.back().epoch == epoch) return;
  epochs.push_back({epoch, std::max(base, log_start)});
}

const LogView* PartitionView::log(std::uint32_t node) const {
  const auto at = std::find_if(logs.begin(), logs.end(),
                               [node](const LogView& log) { return log.node == node; });
  return at == logs.end() ? nullptr : &*at;
}

const LogView* PartitionView::leader_log() const {
  const LogView* newest = newest_log(logs);
  return newest != nullptr && newest->leading && newest->open ? newest : nullptr;
}

std::optional<Offset> PartitionView::committed_end() const {
  const LogView* newest = newest_log(logs);
  if (deleted || newest == nullptr) return std::nullopt;
  Offset end = std::max(Offset(0), newest->high_watermark);
  for (const LogView& other : logs) {
    if (other.high_watermark <= end) continue;
    end = std::max(end, std::min(other.high_watermark, common_end(*newest, other)));
  }
  return end;
}

std::optional<Divergence> divergence(const PartitionView& partition, const LogView& follower) {
  const LogView* leader = partition.leader_log();
  if (leader == nullptr || leader->node == follower.node) return std::nullopt;
  const Offset agreed = common_end(*leader, follower);
  if (agreed >= follower.log_end) return std::nullopt;
  return Divergence{agreed, follower.log_end};
}

}  // namespace logarium::trace
