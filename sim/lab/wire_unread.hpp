#pragma once
// Unread: records that a real consumer's application may not have taken, although the history has
// no wait for them. Either its client has prefetched them and no commit follows, or it is gone and
// had its own assignment or subscription. These times are in doubt, like those of
// wire_read_doubts.hpp.

#include <array>
#include <functional>
#include <map>
#include <optional>
#include <utility>

#include "sim/impact/evidence.hpp"
#include "sim/lab/wire_subscriptions.hpp"
#include "sim/run/run.hpp"

namespace logarium::lab {

class Unread {
 public:
  // REQUIRES: the run outlives it.
  explicit Unread(const run::Run& run) : run_(run) {}

  // A fetch has shown that the application has the records below `offset`.
  void taken(history::ReaderId reader, PartitionRef ref, Offset offset);
  // A request to commit shows the same, whether or not it succeeds. True if it advances.
  bool commits(history::ReaderId reader, PartitionRef ref, Offset offset);
  void subscribed(history::ReaderId group, const Subscribers& members) {
    subscriptions_[group].update(members);
  }
  void look();
  // `has_left`: whether all members of a group have left it by their own request.
  void add_to(run::Evidence& evidence,
              const std::function<bool(history::ReaderId)>& has_left) const;

 private:
  // One reader in one partition.
  struct Progress {
    Offset taken;
    Offset committed{-1};
    std::array<Instant, 2> advanced{Instant{0}, Instant{0}};  // its last two commits that did
    history::Backlog prefetched;
    Duration queued;            // the longest wait while its commits kept advancing
    Duration overdue, earlier;  // the longest wait since its commits fell behind; the sum before
    std::optional<Instant> abandoned;  // since when records wait for a consumer that is gone
    Duration handovers;                // the sum of such waits that are over
    std::optional<Instant> arrived;    // since when it reads the partition

    // Its commits keep advancing, so they show which records still wait in its client.
    [[nodiscard]] bool works(Instant now) const;
  };
  using Key = std::pair<history::ReaderId, PartitionRef>;

  // The first record from `from` on that every consumer's application would get.
  [[nodiscard]] Offset next_record(PartitionRef ref, Offset from) const;
  void follow_commits(const Key& key, const history::Reading& reading);
  // Since when another reader with the same group id has the partition.
  [[nodiscard]] std::optional<Instant> taken_over(const Key& key,
                                                  const history::Reading& reading) const;
  void follow_absence(const Key& key, const history::Reading& reading);
  // Whether the last member that subscribed to the partition has stopped, while its group goes on.
  [[nodiscard]] bool lost_its_member(const Key& key, const history::Reading& reading) const;
  void add_misses(const Key& key, const history::Reading& reading, run::Evidence& evidence) const;

  const run::Run& run_;
  std::map<history::ReaderId, GroupSubscriptions> subscriptions_;
  Instant last_look_{0};
  std::map<history::ReaderId, Instant> first_commits_;
  std::map<Key, Progress> progress_;
};

}  // namespace logarium::lab
