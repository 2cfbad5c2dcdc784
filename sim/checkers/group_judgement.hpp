#pragma once
// What the checkers of groups share: where a group is kept, and whether its records there may be
// gone.

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "engine/base/note_client.hpp"
#include "engine/config/group_config.hpp"
#include "sim/checkers/cluster_state.hpp"
#include "sim/checkers/exchanges.hpp"

namespace logarium::group {
class Shard;
}
namespace logarium::replica {
class Partition;
}
namespace logarium::world {
class World;
}

namespace logarium::checkers {

// The partition of the offsets topic that keeps the group. Null while that is not known.
[[nodiscard]] const PartitionState* home_of(const ClusterState& state, const GroupState& group);

// Why what the group stored at `event` or later may be gone at the event `by`: a leader of its
// partition took office without committed records, or bits of them flipped. Whether that may be, R3
// and R4 judge. An operator may also have removed them (removed_state.hpp).
[[nodiscard]] std::optional<Excuse> forgotten(const ClusterState& state, const GroupState& group,
                                              std::uint64_t event, std::uint64_t by = UINT64_MAX);
// The scope of such an excuse.
[[nodiscard]] Scope scope_of(const ClusterState& state, const GroupState& group,
                             std::uint64_t event);

// Whether the broker leads the group's partition: another one that believes it does may write what
// will never be committed. True when that is not known.
[[nodiscard]] bool coordinates(const ClusterState& state, const GroupState& group, NodeIndex node);
// Whether a later leader of that partition has started. Until then a deposed one's writes may last.
[[nodiscard]] bool has_successor(const ClusterState& state, const GroupState& group,
                                 NodeIndex node);

// The event in which the first of its members first started; 0 when that is not known.
[[nodiscard]] std::uint64_t first_started(const ClusterState& state, GroupRef group);

// Whether a commit by name has reached a re-created topic: the offset fits the deleted one, and the
// group has neither come that far in the new one nor knowingly committed there.
[[nodiscard]] bool is_of_deleted_topic(const ClusterState& state,
                                       const note::OffsetCommitted& commit);
// Whether a member takes a position from a deleted topic into the re-created one: it kept it, or
// the coordinator did.
[[nodiscard]] bool is_of_deleted_topic(const ClusterState& state, NodeIndex node,
                                       const note::PositionReset& reset);

// Whether a member begins where its group had committed in this topic: it skips nothing by that.
[[nodiscard]] bool reads_on_for_group(const ClusterState& state, NodeIndex node,
                                      const note::PositionReset& reset);

// What the server knows as the group's coordinator. Null when it is not, or still loads.
[[nodiscard]] const group::Shard* shard_of(const ServerStep& step, const std::string& group);

// The config of a KIP-848 group at this broker. REQUIRES: it runs and has metadata.
[[nodiscard]] GroupConfig group_config_at(const world::World& world, NodeIndex broker,
                                          const std::string& group);

// A KIP-848 group needs a new target assignment, and an assignment interval applies (KIP-1263).
struct AssignmentDelay {
  Duration interval;
  // Negative once it has passed, and above the interval if the last assignment's timestamp is
  // ahead of the broker's clock.
  Duration left;
};
[[nodiscard]] std::optional<AssignmentDelay> assignment_delay(const world::World& world,
                                                              std::optional<NodeIndex> coordinator,
                                                              const std::string& group);

// A partition of the offsets topic with the broker that leads it and knows its groups.
struct Coordinated {
  NodeIndex node;
  const group::Shard& shard;
  const replica::Partition& replica;
};
[[nodiscard]] std::vector<Coordinated> coordinated(const ClusterState& state,
                                                   const world::World& world);

// Whether the leader of this partition of the offsets topic has given up loading it, and has a
// flipped bit in it. As in Kafka, it does not try again in that leader epoch.
[[nodiscard]] bool fails_to_load(const ClusterState& state, const world::World& world,
                                 const PartitionState& home);

// "; as in Kafka, ..." if the group's leader has skipped the assignment of the partition.
[[nodiscard]] std::string_view why_overlooked(const world::World& world, const GroupState* group,
                                              PartitionRef partition);

// A compacted log that loses its end may keep only some of a KIP-848 member's records. That excuses
// the property until the group's next rebalance replaces them.
[[nodiscard]] bool lacks_lost_records(const Property& property, const ClusterState& state,
                                      const std::string& group, std::uint64_t event,
                                      Findings& findings);

}  // namespace logarium::checkers
