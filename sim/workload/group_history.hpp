#pragma once
// GroupHistory: what one member of a consumer group owned and committed, as its application saw it:
// input of the checkers of groups, beside the History of what it read. Times are by the process's
// monotonic clock. It grows with the run; copies share what is full.

#include <cstdint>
#include <optional>
#include <set>
#include <vector>

#include "engine/base/chunked.hpp"
#include "engine/base/ids.hpp"
#include "engine/base/time.hpp"

namespace logarium {

class StateVisitor;

namespace workload {

// The member may read the partition from `from` to `until`.
struct Ownership {
  enum class End : std::uint8_t {
    kOwned,         // it still does
    kRevoked,       // given up in order: what it committed till then counts
    kLost,          // others may have had it before it was told
    kProcessEnded,  // crashed or closed
  };
  TopicPartition partition;
  std::int32_t generation = -1;  // that gave it
  Instant from;
  Instant until = kNever;
  End end = End::kOwned;
  void describe(StateVisitor& v) const;
};

class GroupHistory {
 public:
  void assigned(const TopicPartition& partition, std::int32_t generation, Instant at);
  // Passed over when it is not owned.
  void given_up(const TopicPartition& partition, Ownership::End how, Instant at);

  // The application commits what it has read up to this poll. One commit at a time.
  void begin_commit(std::uint32_t poll);
  void end_commit() { commits_now_ = false; }
  // Whether the application waits for the end of one.
  [[nodiscard]] bool commits_now() const { return commits_now_; }

  // Polls (History) whose records the process did not finish when it ended.
  void abandoned(std::uint32_t poll);
  // The process is gone, and with it all that was owned; of an open commit nobody hears.
  void process_ended(Instant at);

  // What has ended, in that order; and what is owned now.
  [[nodiscard]] const ChunkedVector<Ownership>& ended() const { return ended_; }
  [[nodiscard]] const std::vector<Ownership>& owned() const { return owned_; }
  [[nodiscard]] const std::vector<std::uint32_t>& abandoned() const { return abandoned_; }
  // Whether the poll was abandoned before the application had begun to commit it.
  [[nodiscard]] bool left_undone(std::uint32_t poll) const { return undone_.contains(poll); }
  void describe(StateVisitor& v) const;

 private:
  ChunkedVector<Ownership> ended_;
  std::vector<Ownership> owned_;
  std::uint32_t commits_ = 0;
  bool commits_now_ = false;
  std::optional<std::uint32_t> committed_poll_;  // of the last commit, whatever its outcome
  std::set<std::uint32_t> undone_;
  std::vector<std::uint32_t> abandoned_;
};

}  // namespace workload
}  // namespace logarium
