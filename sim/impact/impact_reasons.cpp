#include "sim/impact/impact_reasons.hpp"

#include <algorithm>
#include <map>
#include <string_view>
#include <tuple>
#include <utility>

namespace logarium::run {
namespace {

using history::kStall;
using Phase = CauseLog::Phase;

bool is_member_gone(Why why) { return why == Why::kMemberDied || why == Why::kMemberStopped; }

bool is_short_timeout(Why why) {
  return why == Why::kConnectsTimeOut || why == Why::kRequestsTimeOut;
}

// Blame gives these their advice only while it sees that another value would have ended them.
bool is_behind_transaction(Why why) {
  return why == Why::kOpenTransaction || why == Why::kPendingOffsets;
}

// Equal apart from the advice and, unless they are the point, the last error and broker.
bool same_cause(const Cause& a, const Cause& b) {
  return a.why == b.why && a.node == b.node && a.peer == b.peer && a.via == b.via &&
         a.step == b.step && a.detail == b.detail && a.effect == b.effect &&
         (a.error == b.error || a.why == Why::kRetryBackoff || a.why == Why::kMemberDied);
}

// A timeout is named only if the cause ended with it, or would have with a shorter one. A backoff
// is named only if it was a notable part of the wait.
bool setting_decides(const Impact::Reason& reason, Duration wait) {
  const Advice& advice = reason.cause.advice;
  // A long outage often ends with a moment in which replicas or members come together again.
  const bool tail = reason.lasted < kStall * 3 && reason.lasted * 5 < wait;
  const Why why = reason.cause.why;
  if (tail &&
      (why == Why::kUnderMinIsr || why == Why::kThrottledOutOfIsr || why == Why::kRebalance))
    return false;
  // The session began before the wait. Something else may have ended a wait that is shorter still.
  if (why == Why::kRestartedReplica)
    return reason.lasted >= milliseconds(std::min(advice.value, advice.other));
  // Several short pauses mean that attempts failed, and more of them would have failed, too.
  if (why == Why::kReconnectBackoff && milliseconds(advice.value) <= kStall &&
      reason.lasted > kStall * 3 / 2)
    return false;
  if (row_of(reason.cause.why).time == WhyRow::Time::kAdds) {
    return reason.lasted >= kStall || reason.lasted * 2 >= wait;
  }
  // A retransmission has ended this wait.
  if (why == Why::kLossyFollower && advice.setting == "broker.session.timeout.ms" &&
      wait < milliseconds(advice.value) * 3 / 4)
    return false;
  if (why == Why::kRetransmission && advice.setting == "request.timeout.ms" &&
      wait < std::min(milliseconds(advice.value), milliseconds(advice.other) + kStall * 2))
    return false;
  // Each attempt costs a timeout.
  if (why == Why::kStaleConnect) return reason.lasted * 2 >= milliseconds(advice.value);
  const bool too_short = reason.cause.why == Why::kTransactionTimeout ||
                         reason.cause.why == Why::kLatePolls || is_short_timeout(why) ||
                         why == Why::kMissedMarker ||
                         advice.setting == "transaction.max.timeout.ms";
  // Something else has made the transaction too long.
  if (why == Why::kTransactionTimeout && reason.lasted * 5 < wait &&
      reason.lasted * 2 < milliseconds(advice.value))
    return false;
  // An `expire` fault aborts a transaction whatever its timeout.
  if (reason.cause.why == Why::kTransactionTimeout && wait * 2 < milliseconds(advice.value))
    return false;
  // A leader looks for lagging followers only twice within that time.
  if (advice.setting == "replica.lag.time.max.ms" && advice.other < advice.value &&
      reason.lasted < std::min(milliseconds(advice.other) * 3 / 2, milliseconds(advice.value)))
    return false;
  if (!advice.setting.ends_with(".ms") || too_short)
    return reason.lasted * 2 >= kStall && (reason.lasted >= kStall || reason.lasted * 5 >= wait);
  const Duration timeout = milliseconds(advice.value);
  Duration least = advice.other < advice.value ? milliseconds(advice.other) + kStall : timeout / 2;
  // A session runs from the last heartbeat before the crash, and an advised one has room for two.
  if (why == Why::kMemberDied)
    least = std::min(least, timeout - (std::min(timeout, milliseconds(advice.other)) + kStall) / 2);
  // A crash loop or a failover can cost two sessions, and a slow follower may catch up once
  // before it leaves the ISR. A client may retry once at a leader that does not know of its
  // successor.
  const bool twice = why == Why::kFormerLeader || is_member_gone(why) || why == Why::kMemberHangs ||
                     why == Why::kSlowDisk || why == Why::kSlowProcess ||
                     !reason.cause.session.empty();
  return reason.lasted >= std::min(least, timeout * 3 / 4) &&
         reason.lasted <= timeout * (twice ? 6 : 3) / 2 + kStall;
}

// `held`: for how much of its time the cause had this advice.
bool is_advised(const Impact::Reason& reason, Duration held, Duration wait) {
  if (is_behind_transaction(reason.cause.why)) return held * 4 > kStall;
  // A dead member's session runs from its death, but matters only once somebody could take over.
  const bool applied =
      held * 2 >= reason.lasted || (is_member_gone(reason.cause.why) && held > kStall * 4);
  return applied && setting_decides(reason, wait);
}

// A follower that the leader removed in the end would have left sooner with a shorter lag time,
// also while its session seemed to end first.
bool has_advice_of(const Cause& earlier, const Cause& last) {
  return earlier.advice.setting == last.advice.setting ||
         (last.why == Why::kFollower && last.advice.setting == "replica.lag.time.max.ms" &&
          earlier.advice.setting.ends_with("session.timeout.ms"));
}

// A reason has the advice of its last phase, unless an earlier phase decided more. `applied`: for
// how long that advice has applied. Returns whether this time is void now.
bool adopt_advice(Impact::Reason& reason, const Phase& earlier, Duration applied) {
  Advice& advice = reason.cause.advice;
  const Advice& other = earlier.cause.advice;
  const Why why = earlier.cause.why;
  const Duration lasted = earlier.to - earlier.from;
  // A timer that has only just begun does not replace the one that ran out before it. A refusal is
  // remembered for a moment after its limit was lifted.
  if (applied < kStall && lasted > kStall && (!advice.setting.empty() || why == Why::kRefused) &&
      !other.setting.empty())
    advice = other;
  // Replicas come back one after the other. The advice is the ISR's size during most of the wait.
  if (why == Why::kUnderMinIsr && lasted > applied &&
      (other.other < advice.other || !other.partner.empty()))
    advice = other;
  // A follower backs off for a moment when its fetch has timed out.
  const bool backs_off = why == Why::kFollower && other.setting == "replica.lag.time.max.ms" &&
                         (reason.lasted - lasted) * 10 < lasted;
  // A shorter timeout would have ended a transaction before its coordinator failed.
  if (!advice.setting.empty() || other.setting.empty() ||
      (!backs_off && !is_behind_transaction(why)))
    return false;
  advice = other;
  return true;
}

// Whether shortening the causes before this phase would gain nothing.
bool hides_earlier_ones(const Phase& phase, Duration wait) {
  const Cause& cause = phase.cause;
  const Duration lasted = phase.to - phase.from;
  // A short request timeout or poll only rounds the wait up. So does the time until a coordinator
  // that has recovered checks for timeouts.
  const bool rounds = (cause.advice.setting == "request.timeout.ms" &&
                       milliseconds(cause.advice.value) * 2 <= wait) ||
                      (cause.why == Why::kSlowMember && lasted * 10 <= wait) ||
                      (is_behind_transaction(cause.why) && cause.recovering && lasted * 3 <= wait);
  const bool follows = (cause.recovering || cause.why == Why::kConnecting) && lasted < kStall * 3;
  // With a shorter session the takeover would have been over before a brief trouble began.
  const bool avoided = cause.underlying.of_member && lasted * 3 < cause.underlying.below * 2;
  return row_of(cause.why).time == WhyRow::Time::kHides && !rounds && !follows && !avoided;
}

}  // namespace

std::vector<Impact::Reason> summed(const std::vector<Phase>& phases) {
  std::vector<Impact::Reason> out;
  std::vector<Duration> hidden;   // `hiding` behind each of them
  std::vector<Duration> advised;  // for how long its advice applied
  Duration hiding;  // how long the causes after the present one lasted that end at their own time
  Duration timed_out;  // the part of that which request.timeout.ms ends, so it does not hide that
  Duration sessions;  // the part that dead members' sessions take, which a new coordinator restarts
  Duration of_producer;  // the part that a transaction's producer waits, which an abort cuts short
  Duration restarted;    // the part that restarted replicas take, which a lower min ISR also saves
  for (auto phase = phases.rbegin(); phase != phases.rend(); ++phase) {
    const bool of_request = phase->cause.advice.setting == "request.timeout.ms" ||
                            phase->cause.advice.within_request_timeout;
    auto known = std::find_if(out.begin(), out.end(),
                              [&](const auto& one) { return same_cause(one.cause, phase->cause); });
    if (known == out.end()) {
      known = out.insert(out.end(), Impact::Reason{});
      known->cause = phase->cause;
      const bool restarts =
          phase->cause.step == Cause::Step::kJoin && is_leader_away(phase->cause.why);
      hidden.push_back(hiding - (is_behind_transaction(phase->cause.why) ? of_producer
                                 : of_request                            ? timed_out
                                 : restarts                              ? sessions
                                 : is_under_min_isr(phase->cause.why)    ? restarted
                                                                         : Duration{}));
      advised.emplace_back();
    }
    if (phase->cause.why == Why::kMemberDied && known->cause.error == protocol::ErrorCode::kNone)
      known->cause.error = phase->cause.error;
    known->lasted = known->lasted + (phase->to - phase->from);
    Duration& applied = advised[static_cast<std::size_t>(known - out.begin())];
    if (adopt_advice(*known, *phase, applied)) applied = {};
    // An attempt to connect that succeeds at once is seen until the next look.
    const bool momentary =
        phase->cause.why == Why::kConnecting && (phase->to - phase->from) * 2 <= kStall;
    if (has_advice_of(phase->cause, known->cause) && !momentary)
      applied = applied + (phase->to - phase->from);
    if (hides_earlier_ones(*phase, phases.back().to - phases.front().from)) {
      hiding = hiding + (phase->to - phase->from);
      if (of_request) timed_out = timed_out + (phase->to - phase->from);
      if (phase->cause.step == Cause::Step::kTransaction)
        of_producer = of_producer + (phase->to - phase->from);
      if (is_member_gone(phase->cause.why)) sessions = sessions + (phase->to - phase->from);
      if (phase->cause.why == Why::kRestartedReplica)
        restarted = restarted + (phase->to - phase->from);
    }
  }
  for (std::size_t i = 0; i < out.size(); ++i) {
    const bool is_hidden = hidden[i] > std::min(kStall, out[i].lasted / 2);
    if (is_hidden || !is_advised(out[i], advised[i], phases.back().to - phases.front().from))
      out[i].cause.advice = {};
  }
  std::reverse(out.begin(), out.end());
  return out;
}

void hide_by_sequel(Impact::Wait& wait, const std::vector<Phase>& next) {
  if (wait.stretches.size() != 1 || (next.front().from - wait.stretches.back().to) * 10 > kStall)
    return;
  const Duration before = wait.stretches.back().to - wait.stretches.back().from;
  Duration hiding;
  for (const Phase& phase : next) {
    const auto is_known = [&](const Impact::Reason& one) {
      return one.cause.why == phase.cause.why;
    };
    if (hides_earlier_ones(phase, next.back().to - next.front().from) &&
        std::ranges::none_of(wait.reasons, is_known))
      hiding = hiding + (phase.to - phase.from);
  }
  if (hiding < before) return;
  for (Impact::Reason& reason : wait.reasons) reason.cause.advice = {};
}

bool reads_alike(Cause a, const Cause& b) {
  // A transaction that ends in time has nothing to do with the timeout that ends another.
  if (is_behind_transaction(a.why) && a.advice.setting.empty() != b.advice.setting.empty())
    return false;
  // Impact adds a sentence about the node of kNoLeader.
  if (a.why != Why::kNoLeader && row_of(a.why).sentence.find("{node}") == std::string_view::npos)
    a.node = b.node;
  return same_cause(a, b);
}

void use_underlying_causes(std::vector<Phase>& phases) {
  const Duration whole = phases.back().to - phases.front().from;
  for (auto& [from, to, cause] : phases) {
    const auto [why, node, below, of_member] = cause.underlying;
    if (whole >= below) continue;
    cause = of_member ? Cause{why, node}
                      : Cause{.why = why, .node = node, .via = cause.via, .step = cause.step};
  }
}

void join_throttled(std::vector<Phase>& phases) {
  std::optional<NodeIndex> throttled;
  for (Phase& phase : phases) {
    Cause& cause = phase.cause;
    if (cause.why == Why::kReplicationThrottle) throttled = cause.node;
    if (cause.why == Why::kCatchingUp && cause.node == throttled)
      cause.why = Why::kReplicationThrottle;
  }
  for (std::size_t i = 1; i < phases.size(); ++i) {
    const Cause& before = phases[i - 1].cause;
    // The replica needs a moment to rejoin the ISR. A restarted one first has to register again.
    const Duration tail = before.why == Why::kThrottledOutOfIsr  ? kStall * 2
                          : before.why == Why::kRestartedReplica ? kStall * 3
                                                                 : Duration{};
    if (tail.ns > 0 && phases[i].cause.why == Why::kUnderMinIsr &&
        phases[i].cause.via == before.via && phases[i].to - phases[i].from <= tail)
      phases[i].cause = before;
  }
}

void without_past_failures(std::vector<Phase>& phases) {
  std::optional<Instant> silent_until, short_until, uncoordinated_until;
  for (auto& [from, to, cause] : phases) {
    const Why why = cause.why;
    if (why == Why::kPartitioned || why == Why::kSilentBroker || why == Why::kRetransmission ||
        why == Why::kDeadConnection || is_leader_away(why))
      silent_until = to;
    if (is_short_timeout(why) && silent_until && to - *silent_until <= kStall * 2)
      cause = {.why = Why::kRetryBackoff, .step = cause.step};
    if (is_under_min_isr(why)) short_until = to;
    if (why == Why::kNoCoordinator) uncoordinated_until = to;
    const std::optional<Instant> until =
        cause.error == protocol::ErrorCode::kNotEnoughReplicas         ? short_until
        : cause.error == protocol::ErrorCode::kCoordinatorNotAvailable ? uncoordinated_until
                                                                       : std::nullopt;
    if (why == Why::kRefused && until && to - *until <= kStall * 3 / 2)
      cause = {.why = Why::kRetryBackoff, .error = cause.error, .step = cause.step};
  }
}

void join_cut_off(std::vector<Phase>& phases) {
  std::map<std::optional<NodeIndex>, Duration> backoff;  // by follower that was cut off
  for (Phase& phase : phases) {
    Cause& cause = phase.cause;
    if (cause.why == Why::kFollowerCutOff) backoff.try_emplace(cause.node);
    if (cause.why != Why::kFollowerRetransmission || !backoff.contains(cause.node)) continue;
    backoff[cause.node] = backoff[cause.node] + (phase.to - phase.from);
    cause.why = Why::kFollowerCutOff;
  }
  for (Phase& phase : phases) {
    if (phase.cause.why == Why::kFollowerCutOff && backoff[phase.cause.node] * 2 >= kStall)
      phase.cause.why = Why::kFollowerCutOffThenTcp;
  }
}

void join_roots(std::vector<Phase>& phases) {
  const auto key = [](const Cause& one) {
    return std::tuple(one.why, one.node, one.via, one.error);
  };
  std::map<decltype(key({})), std::pair<Duration, std::map<NodeIndex, Duration>>> times;
  // Why a replica is fenced.
  std::map<std::pair<decltype(key({})), NodeIndex>, std::map<std::string_view, Duration>> details;
  for (auto& [from, to, cause] : phases) {
    auto& [whole, roots] = times[key(cause)];
    whole = whole + (to - from);
    if (!cause.peer) continue;
    roots[*cause.peer] = roots[*cause.peer] + (to - from);
    if (cause.why != Why::kUnderMinIsr) continue;
    Duration& time = details[{key(cause), *cause.peer}][std::exchange(cause.detail, {})];
    time = time + (to - from);
  }
  for (auto& [from, to, cause] : phases) {
    if (row_of(cause.why).root.empty()) continue;
    cause.peer.reset();
    const auto& [whole, roots] = times[key(cause)];
    for (const auto& [peer, time] : roots) {
      // This root shows only after the leader's session, which is named while it is two thirds.
      if (time * (is_leader_away(cause.why) ? 3 : 2) > whole) cause.peer = peer;
    }
    if (cause.why != Why::kUnderMinIsr || !cause.peer) continue;
    for (const auto& [detail, time] : details[{key(cause), *cause.peer}]) {
      if (time * 2 > whole) cause.detail = detail;
    }
  }
}

void sort_longest_first(std::vector<Impact::Reason>& reasons) {
  std::stable_sort(reasons.begin(), reasons.end(),
                   [](const auto& a, const auto& b) { return a.lasted > b.lasted; });
}

}  // namespace logarium::run
