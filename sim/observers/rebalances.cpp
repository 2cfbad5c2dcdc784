#include "sim/observers/rebalances.hpp"

#include <algorithm>
#include <utility>

namespace logarium::run {

bool puts_out(note::RebalanceReason reason) {
  return reason == note::RebalanceReason::kMemberLeft ||
         reason == note::RebalanceReason::kSessionExpired ||
         reason == note::RebalanceReason::kNoSyncInTime ||
         reason == note::RebalanceReason::kNotRevokedInTime;
}

Rebalance& Rebalances::under_way(const At& began) {
  // Members find a new coordinator within their session timeout.
  constexpr Duration kResumesWithin = seconds(60);
  if (!all_.empty() && all_.back().end == Rebalance::End::kDropped &&
      began.time - all_.back().ended <= kResumesWithin) {
    all_.back().end = Rebalance::End::kGoesOn;
  }
  if (all_.empty() || all_.back().end != Rebalance::End::kGoesOn) {
    Rebalance& fresh = all_.emplace_back();
    fresh.began = began.time;
    fresh.first = began.event;
  }
  return all_.back();
}

void Rebalances::apply(const At& at, const note::RebalanceStarted& n) {
  Rebalance& one = under_way(at);
  if (one.reasons.size() < kReasonsMax) {
    one.reasons.push_back({at.time, at.event, n.reason, n.member, n.generation});
  } else {
    ++one.more_reasons;
  }
}

void Rebalances::apply(const At& at, const note::RebalanceCompleted& n) {
  // A new coordinator cannot tell a static member's absence from an unfinished rebalance.
  if (!all_.empty() && all_.back().end == Rebalance::End::kStable && n.generation.value() >= 0 &&
      all_.back().generation == n.generation) {
    ++repeated_;
    return;
  }
  Rebalance& one = under_way({at.event, at.time - n.took});
  one.end = Rebalance::End::kStable;
  one.ended = at.time;
  one.last = at.event;
  one.generation = n.generation;
  one.members = n.members;
  // A former coordinator may have waited longer, and has not reported for whom.
  const bool known = at.time - n.took - one.began <= n.waited;
  one.slowest = known ? n.slowest : MemberRef();
  one.waited = known ? std::min(n.waited, n.took) : Duration{};
  if (n.generation.value() < 0) return;  // not told: then nothing tells the next one apart
  // In a group of the newer protocol the next one may begin before this one is told to be over.
  std::vector<RebalanceReason>& reasons = one.reasons;
  const auto later =
      std::find_if(reasons.begin(), reasons.end(),
                   [&n](const RebalanceReason& reason) { return reason.ends >= n.generation; });
  if (later == reasons.end()) return;
  Rebalance next;
  next.began = later->at;
  next.first = later->event;
  next.reasons.assign(later, reasons.end());
  reasons.erase(later, reasons.end());
  all_.push_back(std::move(next));
}

void Rebalances::apply(const At& at, const note::GroupStateChanged& n) {
  const bool empty = n.state == note::GroupState::kEmpty || n.state == note::GroupState::kDead;
  if (note::rebalances(n.state) || all_.empty() || all_.back().end != Rebalance::End::kGoesOn)
    return;
  all_.back().end = empty ? Rebalance::End::kNobodyLeft : Rebalance::End::kDropped;
  all_.back().ended = at.time;
  all_.back().last = at.event;
}

Rebalance* Rebalances::that_gave(Generation generation) {
  for (auto one = all_.rbegin(); one != all_.rend(); ++one) {
    if (one->generation == generation) return &*one;
    if (one->generation.value() >= 0 && one->generation < generation) break;
  }
  return all_.empty() ? nullptr : &all_.back();
}

}  // namespace logarium::run
