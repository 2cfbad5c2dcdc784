// When nobody read a partition of a consumer group: what its members' holdings and silences come
// to.

#include <algorithm>

#include "engine/base/note_values.hpp"
#include "viz/model/group_history.hpp"

namespace logarium::viz {
namespace {

// A part of a holding in which its member was awake.
struct PartitionReading {
  const Holding* of = nullptr;
  const Silence* silence = nullptr;   // that ended it; null: the holding ended
  std::uint64_t first = 0, last = 0;  // events; last is 0 while it goes on
  Instant from, to;
};

void add_readings(std::vector<PartitionReading>& out, const Holding& holding,
                  const std::vector<Silence>& silences) {
  PartitionReading part{&holding, nullptr, holding.first, 0, holding.from, {}};
  for (const Silence& one : silences) {
    if (one.node != holding.node) continue;
    if (one.last != 0 && one.last <= part.first) continue;
    if (holding.last != 0 && one.first >= holding.last) break;
    if (one.first > part.first) {
      part.silence = &one;
      part.last = one.first;
      part.to = one.from;
      out.push_back(part);
    }
    if (one.last == 0 || (holding.last != 0 && one.last >= holding.last)) return;
    part = {&holding, nullptr, one.last, 0, one.to, {}};
  }
  part.last = holding.last;
  part.to = holding.to;
  out.push_back(part);
}

// The group was stable before its first rebalance that is known.
const GroupHistory::State* stable_before(const GroupHistory& group) {
  const std::vector<run::Rebalance>& all = group.rebalances.all();
  for (const GroupHistory::State& one : group.states) {
    if (!all.empty() && one.event >= all.front().first) return nullptr;
    if (one.state == note::GroupState::kStable) return &one;
  }
  return nullptr;
}

}  // namespace

const Silence* GroupHistory::silence_at(std::uint32_t node, std::uint64_t event) const {
  const auto found = std::find_if(silences.begin(), silences.end(), [&](const Silence& one) {
    return one.node == node && one.at(event);
  });
  return found == silences.end() ? nullptr : &*found;
}

const run::Rebalance* GroupHistory::first_assembly() const {
  if (stable_before(*this) != nullptr) return nullptr;
  const std::vector<run::Rebalance>& all = rebalances.all();
  const auto found = std::find_if(all.begin(), all.end(), [](const run::Rebalance& one) {
    return one.end == run::Rebalance::End::kStable;
  });
  return found == all.end() ? nullptr : &*found;
}

std::optional<Instant> GroupHistory::counts_since(std::uint64_t event) const {
  const State* stable = stable_before(*this);
  if (stable != nullptr) return stable->event <= event ? std::optional(stable->time) : std::nullopt;
  const run::Rebalance* first = first_assembly();
  return first != nullptr && first->last <= event ? std::optional(first->ended) : std::nullopt;
}

std::vector<ReadGap> GroupHistory::gaps(PartitionRef partition) const {
  std::vector<ReadGap> out;
  const auto found = partitions.find(partition);
  const auto since = added.find(partition);
  const bool is_added = since != added.end();
  if (found == partitions.end() || found->second.empty()) {
    if (is_added)
      out.push_back(
          {.first = since->second.event, .from = since->second.time, .to = {}, .added = true});
    return out;
  }
  std::vector<PartitionReading> readings;
  for (const Holding& one : found->second) add_readings(readings, one, silences);
  std::stable_sort(
      readings.begin(), readings.end(),
      [](const PartitionReading& a, const PartitionReading& b) { return a.first < b.first; });
  // What has been read so far ends with this. A topic that came when the group had assembled
  // long ago was waited for by nobody.
  PartitionReading reached;
  const std::vector<run::Rebalance>& all = rebalances.all();
  const std::uint64_t begun = found->second.front().first;
  const bool from_the_first =
      !all.empty() && all.front().first <= begun && (all.size() == 1 || begun < all[1].first);
  reached.last = from_the_first ? all.front().first : begun;
  reached.to = from_the_first ? all.front().began : found->second.front().from;
  if (is_added) reached.last = since->second.event, reached.to = since->second.time;
  for (const PartitionReading& one : readings) {
    if (one.first > reached.last) {
      out.push_back({reached.of, one.of, reached.silence, reached.last, one.first, reached.to,
                     one.from, is_added && reached.of == nullptr});
    }
    if (one.last == 0) return out;
    if (one.last >= reached.last) reached = one;
  }
  const bool deleted = reached.of != nullptr && reached.of->end == HoldingEnd::kDeleted;
  if (!deleted)
    out.push_back({reached.of, nullptr, reached.silence, reached.last, 0, reached.to, {}});
  return out;
}

}  // namespace logarium::viz
