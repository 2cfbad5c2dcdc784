#pragma once
// OpenTransactions: when one transaction held a partition's last stable offset for long, as the
// partition's leader had it. A fold of the notes.

#include <map>
#include <vector>

#include "engine/base/note.hpp"
#include "sim/world/types.hpp"

namespace logarium::run {

class OpenTransactions {
 public:
  void on_note(world::NodeIndex node, const Note& note, Instant now);
  // Whether a transaction has ever written to the partition; to any.
  [[nodiscard]] bool knows(PartitionRef partition) const { return partitions_.contains(partition); }
  [[nodiscard]] bool any() const { return !partitions_.empty(); }
  // For how much of that time. REQUIRES: `to` is now.
  [[nodiscard]] Duration held(PartitionRef partition, Instant from, Instant to) const;

 private:
  struct Stretch {
    Instant from, to;
  };
  struct OfPartition {
    std::map<world::NodeIndex, Offset> unstable;  // by replica
    world::NodeIndex leader;
    Offset first{-1};  // the leader's, since `since`
    Instant since;
    std::vector<Stretch> over;  // in order
  };
  static void look(OfPartition& partition, Instant now);

  std::map<PartitionRef, OfPartition> partitions_;
};

}  // namespace logarium::run
