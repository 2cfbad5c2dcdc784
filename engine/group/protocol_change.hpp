#pragma once
// A group changes its protocol while members are there, so that applications can be updated one by
// one: with the first member of the newer protocol a classic group becomes one of the newer
// protocol, and with the last of them it becomes classic again (KIP-848, "online migration").

#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "engine/group/consumer_group.hpp"
#include "engine/group/group.hpp"
#include "engine/protocol/consumer_protocol.hpp"

namespace logarium::group {

// Why the classic group cannot be upgraded while it has members; empty if it can.
[[nodiscard]] std::optional<std::string_view> upgrade_obstacle(const Scene& scene,
                                                               const Group& classic);
// What the group is in the records of the newer protocol; its members keep what they read.
[[nodiscard]] std::vector<Change> in_newer_protocol(const Scene& scene, const Group& classic);

// A member that the group has once a request is applied.
struct RemainingMember {
  const std::string& id;
  const MemberValue& about;
  const PartitionSet& target;
};
[[nodiscard]] std::vector<RemainingMember> members_except(const ConsumerGroup& group,
                                                          const std::set<std::string>& gone);
// Whether all these members use the classic protocol, and the group may change back.
[[nodiscard]] bool may_become_classic(const Scene& scene,
                                      const std::vector<RemainingMember>& members);
// The classic group's record. REQUIRES: may_become_classic().
[[nodiscard]] GroupMetadataRecord in_classic_protocol(const Scene& scene,
                                                      const ConsumerGroup& group,
                                                      const std::vector<RemainingMember>& members);

// ---- names and ids of topics --------------------------------------------------------------------

// Partitions of topics that are not there are left out.
[[nodiscard]] PartitionSet by_id(const std::vector<protocol::ConsumerTopicPartitions>& topics,
                                 const metadata::Image* image);
[[nodiscard]] std::vector<protocol::ConsumerTopicPartitions> by_name(const PartitionSet& partitions,
                                                                     const metadata::Image* image);
// As the member's subscription is encoded, in the same version. `subscription`: the member's bytes.
[[nodiscard]] Bytes assignment_for(const Bytes& subscription, const PartitionSet& partitions,
                                   const metadata::Image* image);

}  // namespace logarium::group
