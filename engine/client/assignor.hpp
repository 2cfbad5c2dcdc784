#pragma once
// The assignors of classic consumer groups: the leader of a group divides the partitions among the
// members with one of them. The results are those of Kafka's Java client, member by member.
//
// The Java client keeps its members in hash maps, and where two members have equal rights to a
// partition the first one of the map gets it. That order is reproduced (java_order.hpp), so that it
// does not matter whether a simulated or a real consumer leads the group.
//
// Members that name their rack get partitions with a replica there as far as the balance allows
// (KIP-881); roundrobin does not heed racks.

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "engine/base/bytes.hpp"
#include "engine/config/rule_set.hpp"
#include "engine/protocol/consumer_protocol.hpp"

namespace logarium::client {

enum class AssignorKind : std::uint8_t { kRange, kRoundRobin, kSticky, kCooperativeSticky };

// By the name in the protocol ("range") or by Kafka's class name
// ("org.apache.kafka.clients.consumer.RangeAssignor").
[[nodiscard]] std::optional<AssignorKind> find_assignor(std::string_view name);
// The name in JoinGroup: "range", "roundrobin", "sticky", "cooperative-sticky".
[[nodiscard]] std::string_view name_of(AssignorKind kind);
// Whether members keep their partitions while they join (KIP-429).
[[nodiscard]] bool is_cooperative(AssignorKind kind);

struct GroupMember {
  std::string id;
  std::optional<std::string> instance_id;  // of a static member (KIP-345)
  protocol::ConsumerProtocolSubscription subscription;
};

// How many partitions a topic has, and where. Who knows nothing of racks gives a number alone.
struct TopicPartitions {
  TopicPartitions() = default;
  TopicPartitions(std::int32_t partitions) : count(partitions) {}
  TopicPartitions(std::int32_t partitions, std::vector<std::vector<std::string>> replica_racks)
      : count(partitions), racks(std::move(replica_racks)) {}

  std::int32_t count = 0;
  // The racks of the replicas, by partition; "" of a broker that names none or is unknown. Empty:
  // no broker names one.
  std::vector<std::vector<std::string>> racks;
};

// By topic; topics that do not exist are absent.
using PartitionCounts = std::map<std::string, TopicPartitions>;
// Whether an assignment for `before` still suits. A leader that names no rack does not mind where
// replicas are.
[[nodiscard]] bool are_alike(const PartitionCounts& before, const PartitionCounts& now,
                             std::string_view leader_rack);

// What each member gets, by member id; every member has an entry. The members come in the order of
// the JoinGroup response. Topics ascend by name and partitions by number: the Java client's own
// order differs, but neither its members nor the next round depend on it.
[[nodiscard]] std::map<std::string, protocol::ConsumerProtocolAssignment> assign(
    AssignorKind kind, const std::vector<GroupMember>& members, const PartitionCounts& partitions,
    const Rules& rules = {});

// What an assignor adds to its member's subscription. `owned` and `generation` are those of the
// last assignment that the member received, also when it has given them up since; the generation is
// negative before the first one.
[[nodiscard]] std::optional<Bytes> subscription_user_data(
    AssignorKind kind, const std::vector<protocol::ConsumerTopicPartitions>& owned,
    std::int32_t generation);

}  // namespace logarium::client
