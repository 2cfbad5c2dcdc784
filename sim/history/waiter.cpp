#include "sim/history/waiter.hpp"

#include <algorithm>
#include <utility>

namespace logarium::history {

void Waiter::waits(Instant since, Instant now) {
  if (interrupted_) await_retry(since);
  since = std::max(since, succeeded_);
  if (std::exchange(interrupted_, false) && !waited_after(since - kStall)) end_pending();
  if (pending_ && since > pending_->to + kStall) end_pending();
  pending_ = Period{pending_ ? std::min(pending_->from, since) : since, now};
}

void Waiter::failed(Instant since, Instant now) {
  waits(since, now);
  failing_ = Period{failing_ ? std::min(failing_->from, pending_->from) : pending_->from, now};
  pending_.reset();
}

void Waiter::succeeded(Instant since, Instant now) {
  succeeded_since_ = since;
  if (now - since > longest_success_.length()) longest_success_ = {since, now};
  if (interrupted_) {
    await_retry(since);
    stop();
  }
  waits(since, now);
  stop();
  succeeded_ = now;
}

void Waiter::waited(Period period) {
  if (period.length() <= kStall) return;
  while (!over_.empty() && over_.back().from >= period.from) over_.pop_back();
  over_.push_back(period);
}

// After a pause without work, nothing shows that the failures before it still applied.
void Waiter::end_pending() {
  if (pending_ && failing_ && pending_->from <= failing_->to + kStall) {
    pending_->from = std::min(pending_->from, failing_->from);
    failing_.reset();
  }
  for (std::optional<Period>* period : {&failing_, &pending_}) {
    if (*period && (*period)->length() > kStall) over_.push_back(**period);
    period->reset();
  }
}

void Waiter::await_retry(Instant until) {
  if (failing_) failing_->to = std::clamp(until, failing_->to, failing_->to + retry_after_);
}

void Waiter::stop() {
  end_pending();
  cut_off_.reset();
}

void Waiter::interrupt(const Interruption& how) {
  retry_after_ = how.retry_after;
  if (std::exchange(interrupted_, true)) return;
  const bool pends = pending_ && pending_->to >= how.last_look && pending_->length() > how.batching;
  const bool fails = failing_ && failing_->to + kStall >= (pends ? pending_->from : how.last_look);
  if (!pends && !fails) return cut_off_.reset();
  Period& wait = fails ? *failing_ : *pending_;
  if (cut_off_ && wait.from - cut_off_->to <= kLoopGap) {
    wait.from = std::min(wait.from, cut_off_->from);
    while (!over_.empty() && over_.back().from >= wait.from) over_.pop_back();
  }
  cut_off_ = Period{wait.from, pends ? pending_->to : wait.to};
}

std::vector<Period> Waiter::gaps(Instant now) const {
  Waiter whole = *this;
  if (interrupted_) whole.await_retry(now);
  whole.stop();
  if (pending_ && pending_->to == now && !whole.over_.empty() && whole.over_.back().to == now) {
    whole.over_.back().open = true;
  }
  return std::move(whole.over_);
}

std::vector<Period> Waiter::periods(Instant now) const { return joined(gaps(now)); }

namespace {

std::vector<Period> merged(std::vector<Period> periods, bool touching) {
  std::stable_sort(periods.begin(), periods.end(),
                   [](const Period& a, const Period& b) { return a.from < b.from; });
  std::vector<Period> out;
  for (const Period& period : periods) {
    if (out.empty() || out.back().to < period.from || (out.back().to == period.from && !touching)) {
      out.push_back(period);
    } else {
      out.back().to = std::max(out.back().to, period.to);
      out.back().open = out.back().open || period.open;
    }
  }
  return out;
}

}  // namespace

std::vector<Period> joined(std::vector<Period> periods) { return merged(std::move(periods), true); }

std::vector<Period> without_overlaps(std::vector<Period> periods) {
  return merged(std::move(periods), false);
}

Duration time_covered(std::vector<Period> periods) {
  Duration sum;
  for (const Period& one : joined(std::move(periods))) sum = sum + one.length();
  return sum;
}

}  // namespace logarium::history
