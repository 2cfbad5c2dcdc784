#pragma once
// GroupConsumerApplication: a member of a consumer group. It polls, works on what a poll gave it
// for its processing time, commits as configured, and polls again. By default it also commits
// before it gives partitions up. What it has read is in its History; what it owned and committed is
// in its GroupHistory.
//
// After a crash it joins anew and reads on where the group had committed. When its client says that
// it cannot be a member it stops: group_error() is why.

#include <algorithm>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "engine/client/command.hpp"
#include "sim/workload/application.hpp"
#include "sim/workload/delay.hpp"
#include "sim/workload/group_history.hpp"
#include "sim/workload/history.hpp"

namespace logarium::workload {

struct GroupLoad {
  // automatic: its client commits by itself, if its config says so.
  enum class Commits : std::uint8_t { kAutomatic, kAfterProcessing, kBeforeProcessing };
  std::vector<std::string> topics;
  Commits commits = Commits::kAutomatic;
  Delay per_record, per_poll;  // how long it works on a poll that gave records
  Duration more_per_minute;    // how much longer for each minute since its process started
  Duration poll_wait = seconds(5);
  Duration poll_timeout = milliseconds(100);  // see client::Poll
  bool commits_on_revoke = true;
  bool auto_commit = true;  // its client's enable.auto.commit
};

// What those who run services give them to end.
inline constexpr Duration kGraceTime = seconds(30);
// Before a member that was not let in is started anew.
inline constexpr Duration kPauseBeforeAnew = seconds(1);

class GroupConsumerApplication : public Application {
 public:
  GroupConsumerApplication(GroupLoad load, Random random);

  void started(const Now& now, Calls& out) override;
  void ended(const Now& now) override;
  void on_answer(const Now& now, CommandId id, const CommandResultRef& result, Calls& out) override;
  void wake(const Now& now, Calls& out) override;
  // It works on the records of its last poll for kGraceTime at most, and commits.
  [[nodiscard]] bool stop(const Now& now) override;
  [[nodiscard]] bool may_stop() const override { return task_ == Task::kStopped; }
  // Reads the instruction's topics from now on.
  void instructed(const Now& now, const Instruction& instruction, Calls& out) override;
  [[nodiscard]] Instant next_deadline() const override { return std::min(done_at_, stop_by_); }
  [[nodiscard]] const History* history() const override { return &history_; }
  [[nodiscard]] const GroupHistory* group_history() const override { return &group_; }
  [[nodiscard]] std::unique_ptr<Application> clone() const override;
  void describe(StateVisitor& v) const override;
  [[nodiscard]] std::uint64_t random_fingerprint() const override { return random_.fingerprint(); }

  [[nodiscard]] const std::vector<std::string>& topics() const { return load_.topics; }
  // Why it is no member any more and does not try to become one; kNone while it is well.
  [[nodiscard]] client::ErrorCode group_error() const { return group_error_; }
  // Whether it or its client commits offsets outside transactions.
  [[nodiscard]] bool commits_offsets() const {
    return transaction_history() == nullptr &&
           (load_.auto_commit || load_.commits != GroupLoad::Commits::kAutomatic);
  }
  // Whether it waits for records, and owes the group no commit.
  [[nodiscard]] bool idle() const { return task_ == Task::kPolling && !owes_commit(); }
  // Whether it has records of its last poll that it has not finished.
  [[nodiscard]] bool holds_records() const {
    return works() || (task_ == Task::kCommitting && next_ == Next::kProcess);
  }
  // The time between its last poll and the next one, as far as it is known; 0 while it polls.
  [[nodiscard]] Duration poll_gap(Instant now) const {
    if (task_ == Task::kPolling) return {};
    return (done_at_ == kNever ? now : std::max(now, done_at_)) - polled_at_;
  }
  [[nodiscard]] Duration since_poll(Instant now) const {
    return task_ == Task::kPolling ? Duration{} : now - polled_at_;
  }
  // The last stretch of processing between two polls, with its end as far as it is known.
  struct Stretch {
    Instant from, to;
  };
  [[nodiscard]] Stretch last_work() const {
    return done_at_ == kNever || !works() ? last_work_ : Stretch{polled_at_, done_at_};
  }
  // How it has spent a stretch of time, of at least half a second once it has run that long.
  struct TimeUse {
    Duration all;
    Duration between_polls, work;  // apart from the work, it waits for commits and outputs there
    std::int64_t polls = 0, records = 0;  // the polls that gave records
  };
  [[nodiscard]] const TimeUse& time_use() const { return used_.all.ns > 0 ? used_ : using_; }
  // Errors that polls raised for single partitions.
  [[nodiscard]] std::uint64_t errors() const { return errors_; }

 protected:
  // polling -> [committing ->] processing -> [committing ->] polling; stopped for good.
  enum class Task : std::uint8_t { kPolling, kCommitting, kProcessing, kBeginsAnew, kStopped };
  // What comes after a commit.
  enum class Next : std::uint8_t { kPoll, kProcess };
  // How far it is in a partition that it owns.
  struct Place {
    TopicPartition partition;
    Uuid topic;
    std::optional<Offset> read;  // what the last poll gave ends here
    std::optional<LeaderEpoch> epoch;
    std::optional<Offset> committed;
    void describe(StateVisitor& v) const;
  };

  // What a process does before its first poll.
  void enter(Instant now, Calls& out);
  void subscribe(Calls& out);
  void poll(Instant now, Calls& out);
  void take(const client::PollResult& polled, Instant now, Calls& out);
  void change(const client::OwnershipChange& change, Instant now);
  void forget(const TopicPartition& partition);
  void read(const client::PolledBatch& batch, Instant now);
  // Begins the work on what a poll gave; processed() follows at done_at_.
  virtual void process(Instant now, Calls& out);
  virtual void processed(Instant now, Calls& out);
  // Whether some of the work on the last poll is still to be done.
  [[nodiscard]] virtual bool works() const { return task_ == Task::kProcessing; }
  [[nodiscard]] Duration work(Instant now);
  // Whether the application is to commit and has read beyond what is committed.
  [[nodiscard]] bool owes_commit() const;
  void commit(Next next, Calls& out);
  void committed(const client::CommitResult& result, Instant now, Calls& out);

  GroupLoad load_;
  Random random_;
  History history_;
  GroupHistory group_;
  Task task_ = Task::kPolling;
  Next next_ = Next::kPoll;
  std::vector<Place> places_;
  std::vector<TopicPartition> revoked_;  // given up with the next poll
  std::int64_t records_ = 0;             // of the poll that is worked on
  std::uint32_t polls_ = 0;
  Instant started_at_, polled_at_;
  Instant asked_at_;  // for the last poll
  TimeUse using_, used_;
  Stretch last_work_;
  Instant done_at_ = kNever;  // with the records of the last poll
  Instant stop_by_ = kNever;  // asked to stop: whether it is done or not
  client::ErrorCode group_error_ = client::ErrorCode::kNone;
  std::uint64_t errors_ = 0;
  std::uint64_t next_command_ = 1;
};

}  // namespace logarium::workload
