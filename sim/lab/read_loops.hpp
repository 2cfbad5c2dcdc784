#pragma once
// ReadLoops: consumers without a group that end again and again before they get the records that
// they want. Each process is a wait of its own, and may be too short to count.

#include <map>
#include <utility>

#include "sim/impact/evidence.hpp"
#include "sim/lab/crash_loops.hpp"
#include "sim/run/run.hpp"

namespace logarium::lab {

using world::NodeIndex;

class ReadLoops {
 public:
  // REQUIRES: it outlives this.
  explicit ReadLoops(const run::Run& run) : run_(run) {}

  void fetches(NodeIndex client, history::ReaderId reader, PartitionRef ref, Offset offset);
  // The client's process, which had connected at `started`, has ended.
  void ended(NodeIndex client, Instant started);
  // The same, and it wanted records of this partition that it did not get.
  void left_unread(NodeIndex client, Instant started, PartitionRef ref);

  void add_to(run::Evidence& evidence) const;

 private:
  using Work = std::pair<NodeIndex, PartitionRef>;
  struct Fetch {
    history::ReaderId reader = 0;
    Offset offset;
  };
  // Ends the loops of this work if its reader has got the records.
  bool settle(const Work& work, const Fetch& fetch);

  const run::Run& run_;
  std::map<Work, Fetch> last_;  // of running processes
  CrashLoops<Work> loops_;
  std::map<PartitionRef, NodeIndex> last_ended_;
};

}  // namespace logarium::lab
