#pragma once
// StaleFetches: records that were sent to a member while its group rebalanced, or after it had
// left. Its client discards them if it has given the partition up since its request. They are in
// doubt until the member fetches on or commits, or the group is sent them again.

#include <map>
#include <utility>
#include <vector>

#include "sim/history/history.hpp"

namespace logarium::lab {

class StaleFetches {
 public:
  struct Sent {
    history::ClientId client;
    Offset from, next;
    bool passed = false;  // a member has started behind them
  };
  // Call it for all records that a group is sent. `furthest` is the end of those before.
  void sent(Sent records, history::ReaderId reader, PartitionRef ref, bool stale, Offset furthest);
  // `anew`: from a committed or reset offset.
  void fetches(history::ClientId client, history::ReaderId reader, PartitionRef ref, Offset from,
               bool anew);
  void commits(history::ReaderId reader, PartitionRef ref, Offset offset);

  using Doubtful = std::map<std::pair<history::ReaderId, PartitionRef>, std::vector<Sent>>;
  [[nodiscard]] const Doubtful& doubtful() const { return doubtful_; }

 private:
  Doubtful doubtful_;
};

}  // namespace logarium::lab
