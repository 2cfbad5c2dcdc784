#pragma once
// How long a consumer group may take for what it owes, by the configuration of its members. Each
// bound counts from when the group has a coordinator.

#include <cstdint>
#include <string_view>

#include "engine/base/time.hpp"

namespace logarium {
struct ConsumerConfig;
}
namespace logarium::world {
class World;
}

namespace logarium::checkers {

struct GroupBounds {
  // From the last change of who is there, or of what is read, to the assignments that follow: the
  // session of a member that is gone, two rebalances (KIP-429) whose last member comes at the last
  // moment, and news of new partitions.
  Duration rebalance;
  // From the last record that any member was given to the next one, while there is one to read.
  Duration progress;

  // Of the slowest of the group's clients; Kafka's defaults when it has none here.
  [[nodiscard]] static GroupBounds of(const world::World& world, std::string_view group);
};

// The longest time for which a coordinator may wait for the member's heartbeats. With KIP-848 the
// brokers' limits on a group's own configs decide.
[[nodiscard]] Duration longest_session(const world::World& world, const ConsumerConfig& member);

// The servers' group.max.size.
[[nodiscard]] std::int64_t group_size_max(const world::World& world);

}  // namespace logarium::checkers
