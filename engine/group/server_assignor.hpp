#pragma once
// How the coordinator divides the partitions of a group of the newer protocol (KIP-848). Pure
// functions: who subscribes to what and who had what go in, what each member is to read comes out.

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "engine/group/partition_set.hpp"

namespace logarium::group {

// What an assignor knows of a member. Members come in the order of their ids.
struct Assignee {
  const std::string* id = nullptr;
  const std::optional<std::string>* instance_id = nullptr;
  // That exist and it subscribes to; ascending. Members with equal subscriptions often share one
  // vector.
  const std::vector<Uuid>* topics = nullptr;
  // What it had until now; may hold partitions that are gone; null: a new member.
  const PartitionSet* target = nullptr;
};

// uniform: all members have equally many partitions, as far as their subscriptions allow it, and as
// few partitions as possible move. range: of each topic every subscriber has one range; topics with
// equally many partitions are divided alike, and static members come first, so they keep their
// ranges when members without an instance id come and go.
enum class ServerAssignor : std::uint8_t { kUniform, kRange };

// By its name in group.consumer.assignors and in heartbeats.
[[nodiscard]] std::optional<ServerAssignor> server_assignor(std::string_view name);
// The first one in group.consumer.assignors.
[[nodiscard]] inline ServerAssignor default_assignor(std::string_view list) {
  return list.starts_with("range") ? ServerAssignor::kRange : ServerAssignor::kUniform;
}
[[nodiscard]] std::string_view name_of(ServerAssignor how);

// result[i] is what assignees[i] is to read. `partitions`: how many each subscribed topic has.
[[nodiscard]] std::vector<PartitionSet> assign(ServerAssignor how,
                                               const std::vector<Assignee>& assignees,
                                               const std::map<Uuid, std::int32_t>& partitions);

}  // namespace logarium::group
