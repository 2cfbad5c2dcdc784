#include "engine/group/reconcile.hpp"

#include <algorithm>
#include <iterator>
#include <utility>

#include "engine/base/ensure.hpp"
#include "engine/base/state_visitor.hpp"
#include "engine/config/rules.hpp"

namespace logarium::group {
namespace {

PartitionSet common(const PartitionSet& a, const PartitionSet& b) {
  PartitionSet out;
  std::set_intersection(a.begin(), a.end(), b.begin(), b.end(), std::back_inserter(out));
  return out;
}

PartitionSet without(const PartitionSet& a, const PartitionSet& b) {
  PartitionSet out;
  std::set_difference(a.begin(), a.end(), b.begin(), b.end(), std::back_inserter(out));
  return out;
}

// Who says nothing of what it owns may own anything.
bool still_owns(const std::optional<PartitionSet>& owned, const PartitionSet& revoked) {
  return !owned || !common(*owned, revoked).empty();
}

}  // namespace

void Reading::describe(StateVisitor& v) const {
  visit(v, "epoch", epoch), visit(v, "previous epoch", previous_epoch), visit(v, "state", state);
  visit(v, "assigned", assigned), visit(v, "revoking", revoking);
}

void tidy(PartitionSet& partitions) {
  std::sort(partitions.begin(), partitions.end());
  partitions.erase(std::unique(partitions.begin(), partitions.end()), partitions.end());
}

// ---- claims -------------------------------------------------------------------------------------

void Claims::change(std::map<PartitionRef, Count>& counts, const PartitionSet& partitions,
                    std::uint32_t Count::*which, std::uint32_t by) {
  for (const PartitionRef& partition : partitions) {
    const auto at = counts.try_emplace(partition).first;
    at->second.*which += by;
    if (at->second.reading == 0 && at->second.revoking == 0) counts.erase(at);
  }
}

void Claims::add(const Reading& reading) {
  change(counts_, reading.assigned, &Count::reading, 1);
  change(counts_, reading.revoking, &Count::revoking, 1);
}

void Claims::drop(const Reading& reading) {
  constexpr std::uint32_t kOneLess = ~std::uint32_t{0};  // wraps
  change(counts_, reading.assigned, &Count::reading, kOneLess);
  change(counts_, reading.revoking, &Count::revoking, kOneLess);
}

bool Claims::free(PartitionRef partition, const Rules& rules) const {
  const auto at = counts_.find(partition);
  if (at == counts_.end()) return true;
  return at->second.reading == 0 && !rules.on(Rule::kWaitForRevokedPartitions);
}

// ---- a member -----------------------------------------------------------------------------------

Reading next_step(const Reading& now, const Goal& goal, const Claims& claims,
                  const std::optional<PartitionSet>& owned, const Rules& rules) {
  ENSURE(now.state != MemberState::kUnknown);
  if (now.state == MemberState::kStable && now.epoch == goal.epoch) return now;
  if (now.state == MemberState::kUnrevoked && still_owns(owned, now.revoking)) return now;
  Reading next;
  next.previous_epoch = now.epoch;
  next.assigned = common(now.assigned, goal.partitions);
  next.revoking = without(now.assigned, next.assigned);
  if (!next.revoking.empty() && still_owns(owned, next.revoking)) {
    // In its old epoch, so that it can still commit what it has read; in the next one after a
    // revocation, so that it hears of this one.
    next.epoch = now.state == MemberState::kUnrevoked ? now.epoch + 1 : now.epoch;
    next.state = MemberState::kUnrevoked;
    return next;
  }
  next.revoking.clear();
  next.epoch = goal.epoch;
  const std::size_t kept = next.assigned.size();
  for (const PartitionRef& partition : without(goal.partitions, next.assigned)) {
    if (claims.free(partition, rules)) {
      next.assigned.push_back(partition);
    } else {
      next.state = MemberState::kUnreleased;
    }
  }
  std::inplace_merge(next.assigned.begin(),
                     next.assigned.begin() + static_cast<std::ptrdiff_t>(kept),
                     next.assigned.end());
  return next;
}

bool waits_for_others(const Reading& now, const PartitionSet& goal, const Claims& claims,
                      const Rules& rules) {
  const PartitionSet missing = without(goal, now.assigned);
  return std::any_of(missing.begin(), missing.end(),
                     [&](const PartitionRef& partition) { return !claims.free(partition, rules); });
}

}  // namespace logarium::group
