#pragma once
// RestWatch: whether a healed cluster has come to rest: the servers run, every client has started,
// nothing sent is without an answer, every server knows the quorum's leader, no ISR change waits
// for its answer, no transaction is open, nothing of a deleted topic is left, every in-sync replica
// has and shows the whole log, consumers have found their places in it and read it, and for a while
// nothing was acknowledged or delivered any more, and for a while longer no leader and no ISR
// changed, no disk and no link is overloaded, and nodes with nothing to do do not keep each other
// busy. Looked at a few times per simulated second, so that it costs nothing. What nobody may lead
// any more for an explained reason (sim/checkers/unavailability.hpp) is not waited for.

#include <map>
#include <optional>
#include <string>
#include <utility>

#include "sim/checkers/suite.hpp"
#include "sim/history/history.hpp"
#include "sim/run/chatter.hpp"
#include "sim/scenario/driver.hpp"

namespace logarium::run {

// What a consumer has still not read although no loss of records can be the cause; else empty.
[[nodiscard]] std::string unread_without_loss(const world::World& world,
                                              const scenario::Driver& driver,
                                              const checkers::ClusterState& state);

class RestWatch {
 public:
  using Throttled = std::map<PartitionRef, Instant>;  // when a throttle was last seen exceeded
  // How often to look, and how long all must have been quiet.
  static constexpr Duration kInterval = milliseconds(250);
  static constexpr Duration kQuiet = seconds(1);
  // How long no leader was elected, no ISR changed, no broker was fenced and no position reset
  // since the heal.
  static constexpr Duration kSettled = seconds(3);
  // A disk that has not rested for so long, or a link on which messages wait for so long, has more
  // to do than it can.
  static constexpr Duration kBehind = seconds(1);

  // Whether it is time to look again.
  [[nodiscard]] bool due(Instant now) const { return now >= next_look_; }
  // True when all is at rest.
  bool look(const world::World& world, const scenario::Driver& driver,
            const checkers::ClusterState& state, const history::History& history);
  // What was missing at the last look, in words.
  [[nodiscard]] const std::string& missing() const { return missing_; }
  // When a disk or a link last had more to do than it could, or a server was in its start time.
  [[nodiscard]] Instant slow_until() const { return slow_until_; }
  // When a member of a consumer group was last seen to have something left to read; 0 for never.
  [[nodiscard]] Instant lagging_until() const { return lagging_until_; }
  // Whether the last look saw such a member.
  [[nodiscard]] bool lags() const { return lags_; }
  // Who keeps whom busy with nothing to do, as of the last look.
  [[nodiscard]] const std::string& chatter() const { return chatter_.text(); }

 private:
  Instant next_look_{0};
  Instant busy_until_{0};
  std::uint64_t traffic_ = 0;  // records acknowledged, given up and delivered
  Instant unsettled_until_{0};
  Instant slow_until_{0};
  Instant lagging_until_{0};
  bool lags_ = false;
  std::optional<std::uint64_t> changes_;  // elections, ISR changes, fencings, resets
  Chatter chatter_;
  Throttled throttled_;
  std::string missing_;
};

}  // namespace logarium::run
