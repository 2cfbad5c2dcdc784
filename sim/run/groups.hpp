#pragma once
// What a run knows of its consumer groups: who is a member, whether they have read all, and who
// cannot be a member.

#include <functional>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "sim/checkers/cluster_state.hpp"
#include "sim/scenario/driver.hpp"

namespace logarium::run {

// Whether the client is a member of a group, or would be one.
[[nodiscard]] bool is_member(const world::World& world, world::NodeIndex client);

// Whether the consumer has given out, or passed, all that is committed in the partition.
[[nodiscard]] bool has_read(const world::World& world, world::NodeIndex client,
                            const checkers::PartitionState& partition);

// What a group with running members has not done yet, in words: each partition of its topics is
// with one of them, who has read it to its end and committed what it is to commit by itself. Empty
// when all is done. Partitions that nobody may lead any more are `excused`, and the groups in
// `left_out` do not count.
using Excused = std::function<bool(const checkers::PartitionState&)>;
[[nodiscard]] std::string groups_missing(const world::World& world, const scenario::Driver& driver,
                                         const checkers::ClusterState& state,
                                         const Excused& excused,
                                         const std::set<std::string>& left_out = {});

// The topics to which these members of a group subscribe, as their applications have it.
[[nodiscard]] std::set<Uuid> subscribed_topics(const world::World& world,
                                               const scenario::Driver& driver,
                                               const std::vector<world::NodeIndex>& members);

// "worker-1 is no member of billing any more: FENCED_INSTANCE_ID", of each that gave up.
[[nodiscard]] std::vector<std::string> members_that_stopped(const world::World& world,
                                                            const scenario::Driver& driver);

// The shortest and the longest auto.commit.interval.ms of the running members that commit
// automatically, and their number; empty without one.
struct AutoCommits {
  Duration shortest, longest;
  std::int64_t members = 0;
};
[[nodiscard]] std::optional<AutoCommits> auto_commits(const world::World& world);

// ": ..." if auto.offset.reset=none keeps the consumer from reading the partition; else empty.
[[nodiscard]] std::string_view no_position_text(const world::World& world, world::NodeIndex client,
                                                PartitionRef partition);

// To add where a consumer has not read the partition; empty unless its leader serves bit rot.
[[nodiscard]] std::string_view rot_text(const checkers::ClusterState& state,
                                        const world::World& world,
                                        const checkers::PartitionState& partition, Offset from);

}  // namespace logarium::run
