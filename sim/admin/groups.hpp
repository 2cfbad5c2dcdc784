#pragma once
// Requests to the coordinator of a consumer group, whichever protocol its members speak.

#include <optional>
#include <string>
#include <vector>

#include "engine/protocol/messages/describe_groups.hpp"
#include "sim/admin/client.hpp"

namespace logarium::admin {

// OffsetFetch and OffsetCommit name topics up to here, and tell their ids from the next version on.
// Offsets can outlive the topic, which then has no id.
inline constexpr std::int16_t kNewestByName = 9;

// OffsetFetch for all offsets of the group, up to version kNewestByName.
[[nodiscard]] MessageRef offset_fetch_request(const std::string& group);

// The answer of the group's coordinator. Asks again, and whoever coordinates then, while that one
// is down, still reads the group, or coordinates it no more.
[[nodiscard]] Result<MessageRef> ask_coordinator(Client& admin, const std::string& group,
                                                 const MessageRef& request,
                                                 std::optional<std::int16_t> newest = std::nullopt);

// As the answer for classic groups has it: assignments are those that members read now.
struct GroupFacts : protocol::DescribeGroupsResponse::DescribedGroup {
  std::string type = "classic";             // or "consumer" (KIP-848)
  std::vector<std::string> protocols = {};  // the same of each member
};

inline constexpr const char* kOffsetsTopic = "__consumer_offsets";

// What a coordinator's response says of the group as a whole.
[[nodiscard]] protocol::ErrorCode group_error(const Message& response);
// From a response to DescribeGroups or ConsumerGroupDescribe; empty when it describes no group.
[[nodiscard]] std::optional<GroupFacts> group_facts(const Message& response);

// The names of all groups, sorted. Asks again while a coordinator loads or is missing.
[[nodiscard]] Result<std::vector<std::string>> list_groups(Client& admin);

// Empty: there is no such group.
[[nodiscard]] Result<std::optional<GroupFacts>> describe_group(Client& admin,
                                                               const std::string& id);

}  // namespace logarium::admin
