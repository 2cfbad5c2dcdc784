#pragma once
// Waiter: the periods in which one party had work and made no progress. A failure does not end a
// wait; only a success does.

#include <optional>
#include <vector>

#include "engine/base/time.hpp"

namespace logarium::history {

// Shorter waits are not reported.
inline constexpr Duration kStall = seconds(1);
// A crash loop goes on if the next process has work within this time.
inline constexpr Duration kLoopGap = seconds(10);

struct Period {
  Instant from, to;
  bool open = false;  // it went on when the run ended

  [[nodiscard]] Duration length() const { return to - from; }
};

class Waiter {
 public:
  // Work that has waited from `since` until `now` still waits, has failed, or has succeeded.
  void waits(Instant since, Instant now);
  void failed(Instant since, Instant now);
  void succeeded(Instant since, Instant now);
  // Some of its work has waited so long, whatever else succeeded meanwhile.
  void waited(Period period);
  // The party is gone. What it waited for counts until it was last seen to wait.
  void stop();
  struct Interruption {
    Instant last_look;          // work that was not seen to wait then has gone elsewhere
    Duration batching = {};     // for so long the party itself holds work back
    Duration retry_after = {};  // work that has failed waits for up to this until the next process
  };
  // Its process has ended. The wait goes on if the next process has to wait within kStall, too, or
  // if it has to within kLoopGap and both end while they wait.
  void interrupt(const Interruption& how);
  // The next process has taken over at once. What was pending has failed, so the wait goes on with
  // the next failure however late that comes.
  void resume() {
    interrupted_ = false;
    if (pending_) failed(pending_->from, pending_->to);
  }

  // Whether work has waited or failed later than `time`, and none has succeeded since.
  [[nodiscard]] bool waited_after(Instant time) const {
    return (pending_ && pending_->to > time) || (failing_ && failing_->to > time);
  }
  [[nodiscard]] Instant last_success() const { return succeeded_; }
  // Since when the work of that success had waited.
  [[nodiscard]] Instant last_succeeded_since() const { return succeeded_since_; }
  // Of the work that took longest to succeed.
  [[nodiscard]] const Period& longest_success() const { return longest_success_; }
  [[nodiscard]] bool failing() const { return failing_ && !interrupted_; }
  // From the first to the last failure, however short. REQUIRES: failing().
  [[nodiscard]] const Period& failures() const { return *failing_; }
  // Each is longer than kStall and has no success in it; one may begin where another ends.
  [[nodiscard]] std::vector<Period> gaps(Instant now) const;
  // The same, joined and in order.
  [[nodiscard]] std::vector<Period> periods(Instant now) const;

  std::uint64_t touched_in = 0;  // for History::take_touched()
  std::int16_t last_error = 0;   // of a simulated producer's last failed record

 private:
  void end_pending();
  void await_retry(Instant until);

  bool interrupted_ = false;
  Duration retry_after_;
  Instant succeeded_{0}, succeeded_since_{0};
  std::optional<Period> failing_;  // from the first to the last failure since then
  std::optional<Period> pending_;
  std::optional<Period> cut_off_;  // the last wait that the end of a process has interrupted
  Period longest_success_{};
  std::vector<Period> over_;
};

// Sorts them and joins those that touch or overlap.
[[nodiscard]] std::vector<Period> joined(std::vector<Period> periods);
// The same, but those that only touch stay apart, as two waits with a success between them.
[[nodiscard]] std::vector<Period> without_overlaps(std::vector<Period> periods);
// Their total length; a time that several have counts once.
[[nodiscard]] Duration time_covered(std::vector<Period> periods);

}  // namespace logarium::history
