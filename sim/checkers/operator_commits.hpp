#pragma once
// OperatorCommits: the records that a consumer group was moved past by somebody who is no member,
// such as a failover that commits translated offsets, or by a late commit for a deleted topic of
// the same name. Its members need not read them.

#include <map>
#include <vector>

#include "engine/base/note_group.hpp"
#include "sim/checkers/cluster_state.hpp"

namespace logarium::checkers {

class OperatorCommits {
 public:
  struct Move {
    Offset from, to;  // from what the members had committed
  };

  void hear(const ClusterState& state, const note::OffsetCommitted& commit, std::uint64_t event);
  // No operator's for a group that commits in transactions: those have no generation either.
  [[nodiscard]] std::vector<Move> of(const ClusterState& state, const world::World& world,
                                     GroupRef group, PartitionRef partition) const;

 private:
  struct Reset {
    Move move;
    // Between these events the members' offset did not change.
    std::uint64_t since = 0, until = UINT64_MAX;
  };
  struct Partition {
    Offset by_members;
    Offset inherited;  // the highest commit that was meant for a deleted topic
    std::uint64_t since = 0;
    std::vector<Reset> resets;
  };
  std::map<std::pair<GroupRef, PartitionRef>, Partition> partitions_;
};

}  // namespace logarium::checkers
