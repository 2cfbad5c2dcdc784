#pragma once
// Unread: records that a real consumer's application may not have taken, although the history has
// no wait for them. Either its client has prefetched them and no commit follows, or it has no group
// and is gone. These times are in doubt, like those of wire_read_doubts.hpp.

#include <functional>
#include <map>
#include <optional>
#include <utility>

#include "sim/judge/evidence.hpp"
#include "sim/run/run.hpp"

namespace logarium::lab {

class Unread {
 public:
  // REQUIRES: the run outlives it.
  explicit Unread(const run::Run& run) : run_(run) {}

  // A fetch has shown that the application has the records below `offset`.
  void taken(history::ReaderId reader, PartitionRef ref, Offset offset);
  using CannotConnect = std::function<bool(NodeIndex client, PartitionRef leader_of)>;
  void look(const CannotConnect& cannot_connect);
  // The part of look() that follows deliveries and commits.
  void follow();
  // `has_left`: whether all members of a group have left it by their own request.
  void add_to(run::Evidence& evidence,
              const std::function<bool(history::ReaderId)>& has_left) const;

 private:
  struct Consumer {
    std::optional<Instant> first_commit;
    Instant hindered{0};  // when it last could not commit
    std::uint32_t rebalances = 0;
  };
  // One reader in one partition.
  struct Progress {
    Offset taken;
    // The clock of `prefetched`. It stands still during a stall that the history has.
    Instant clock{0};
    history::Backlog prefetched;
    Duration overdue, earlier;  // the longest wait since its commits fell behind; the sum before
    std::optional<Instant> abandoned;  // since when records wait for a consumer that is gone
  };
  using Key = std::pair<history::ReaderId, PartitionRef>;

  [[nodiscard]] bool cannot_commit(const history::Reader& reader,
                                   const CannotConnect& cannot_connect) const;
  // The first record from `from` on that every consumer's application would get.
  [[nodiscard]] Offset next_record(PartitionRef ref, Offset from) const;
  void follow_commits(const Key& key, const history::Reading& reading);

  const run::Run& run_;
  Instant last_look_{0};
  std::map<history::ReaderId, Consumer> consumers_;  // those with real clients only
  std::map<Key, Progress> progress_;
};

}  // namespace logarium::lab
