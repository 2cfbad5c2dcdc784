// History: the waits for commits of offsets and transactions.

#include <algorithm>
#include <utility>

#include "sim/history/history.hpp"

namespace logarium::history {

bool is_of_rebalance(protocol::ErrorCode error) {
  using enum protocol::ErrorCode;
  return error == kRebalanceInProgress || error == kIllegalGeneration ||
         error == kUnknownMemberId || error == kFencedInstanceId || error == kFencedMemberEpoch ||
         error == kStaleMemberEpoch;
}

void History::offset_commit_failed(const Committer& who, protocol::ErrorCode error, Instant since,
                                   Instant now) {
  Waiter& waiter = commit_waiter(who);
  waiter.failed(since, now);
  if (!is_of_rebalance(error)) return;
  const std::uint64_t deliveries = who.client < deliveries_.size() ? deliveries_[who.client] : 0;
  Refusals& refusals = refusals_.try_emplace(who, Refusals{since, deliveries}).first->second;
  if (refusals.first < waiter.last_success()) refusals = {since, deliveries};
  if (std::exchange(refusals.deliveries, deliveries) != deliveries)
    return waiter.failed(refusals.first, now);
  if (error != protocol::ErrorCode::kUnknownMemberId || waiter.failures().length() <= kStall)
    return waiter.stop();
  expelled_.insert(who);
}

void History::offset_commit_succeeded(const Committer& who, Instant since, Instant now) {
  Waiter& waiter = commit_waiter(who);
  if (waiter.failing()) waiter.failed(since, now);
  waiter.succeeded(since, now);
  end_expulsions(who.key, now);
}

void History::member_joined(ReaderId reader, Instant now) {
  ++readers_[reader].rebalances;
  end_expulsions(readers_[reader].group, now);
}

void History::end_expulsions(const std::string& group, Instant now) {
  std::erase_if(expelled_, [&](const Committer& who) {
    if (who.key != group) return false;
    if (Waiter& own = commit_waiter(who); own.failing()) {
      own.failed(now, now);
      own.stop();
    }
    return true;
  });
}

void History::committer_stopped(const Committer& who, Instant last_look) {
  if (expelled_.erase(who) > 0) commit_waiter(who).failed(last_look, last_look);
  commit_waiter(who).interrupt({last_look});
  refusals_.erase(who);
}

bool History::owes_commit(const Committer& who) const {
  const Waiter& waiter = commit_waiters_.at(who);
  const auto refused = refusals_.find(who);
  return waiter.failing() ||
         (refused != refusals_.end() && refused->second.first >= waiter.last_success());
}

}  // namespace logarium::history
