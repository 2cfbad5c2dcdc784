#pragma once
// StaleFetches: records that were sent to a member while its group rebalanced, or after it had
// left. Its client discards them if it has given the partition up since its request. They are in
// doubt until the member fetches on or commits, or the group is sent them again.

#include <map>
#include <vector>

#include "sim/history/history.hpp"
#include "sim/impact/evidence.hpp"
#include "sim/lab/ledger.hpp"

namespace logarium::lab {

class StaleFetches {
 public:
  struct Sent {
    Ledger::Line line;
    history::ClientId client;
    Offset from, next;
    bool passed = false;  // a member has started behind them
  };
  // Call it for all records that a group is sent. `furthest` is the end of those before.
  void sent(Sent records, history::ReaderId reader, PartitionRef ref, bool stale, Offset furthest);
  // `continues`: from the end of the line's last response, and not from a committed or reset
  // offset.
  void fetches(Ledger::Line line, history::ReaderId reader, PartitionRef ref, Offset from,
               bool continues);
  void commits(history::ReaderId reader, PartitionRef ref, Offset offset);
  void add_to(const history::History& history, run::Evidence& evidence) const;

 private:
  std::map<std::pair<history::ReaderId, PartitionRef>, std::vector<Sent>> doubtful_;
};

}  // namespace logarium::lab
