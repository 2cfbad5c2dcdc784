#include "sim/admin/groups.hpp"

#include <fmt/format.h>

#include <functional>
#include <memory>
#include <set>
#include <utility>

#include "engine/protocol/consumer_protocol.hpp"
#include "engine/protocol/messages/consumer_group_describe.hpp"
#include "engine/protocol/messages/delete_groups.hpp"
#include "engine/protocol/messages/list_groups.hpp"
#include "engine/protocol/messages/offset_commit.hpp"
#include "engine/protocol/messages/offset_fetch.hpp"

namespace logarium::admin {
namespace {

using protocol::ErrorCode;
using Newer = protocol::ConsumerGroupDescribeResponse::DescribedGroup;

Error told_error(const std::string& id, ErrorCode error) {
  return Error{fmt::format("group {}: {}", id, name_of(error))};
}

GroupFacts from_newer(const Newer& newer) {
  constexpr std::int8_t kClassicMember = 0;
  GroupFacts group;
  group.type = "consumer";
  group.group_id = newer.group_id;
  group.group_state = newer.group_state;
  group.protocol_type = std::string(protocol::kConsumerProtocolType);
  group.protocol_data = newer.assignor_name;
  for (const auto& member : newer.members) {
    auto& one = group.members.emplace_back();
    one.member_id = member.member_id;
    one.group_instance_id = member.instance_id;
    one.client_id = member.client_id;
    one.client_host = member.client_host;
    protocol::ConsumerProtocolAssignment assignment;
    for (const auto& topic : member.assignment.topic_partitions) {
      assignment.assigned_partitions.push_back({topic.topic_name, topic.partitions});
    }
    one.member_assignment = protocol::encode_assignment(assignment);
    group.protocols.emplace_back(member.member_type == kClassicMember ? "classic" : "consumer");
  }
  return group;
}

bool moves(ErrorCode error) {
  return error == ErrorCode::kCoordinatorLoadInProgress ||
         error == ErrorCode::kCoordinatorNotAvailable || error == ErrorCode::kNotCoordinator;
}

}  // namespace

ErrorCode group_error(const Message& response) {
  if (protocol::is<protocol::DescribeGroupsResponse>(response)) {
    const auto& told = static_cast<const protocol::DescribeGroupsResponse&>(response).groups;
    return told.empty() ? ErrorCode::kNone : told.front().error_code;
  }
  if (protocol::is<protocol::ConsumerGroupDescribeResponse>(response)) {
    const auto& told = protocol::as<protocol::ConsumerGroupDescribeResponse>(response).groups;
    return told.empty() ? ErrorCode::kNone : told.front().error_code;
  }
  if (protocol::is<protocol::DeleteGroupsResponse>(response)) {
    const auto& told = static_cast<const protocol::DeleteGroupsResponse&>(response).results;
    return told.empty() ? ErrorCode::kNone : told.front().error_code;
  }
  if (protocol::is<protocol::OffsetFetchResponse>(response)) {
    const auto& told = static_cast<const protocol::OffsetFetchResponse&>(response);
    return told.groups.empty() ? told.error_code : told.groups.front().error_code;
  }
  if (protocol::is<protocol::OffsetCommitResponse>(response)) {
    const auto& told = static_cast<const protocol::OffsetCommitResponse&>(response).topics;
    const bool any = !told.empty() && !told.front().partitions.empty();
    return any ? told.front().partitions.front().error_code : ErrorCode::kNone;
  }
  return ErrorCode::kNone;
}

std::optional<GroupFacts> group_facts(const Message& response) {
  if (group_error(response) != ErrorCode::kNone) return std::nullopt;
  if (!protocol::is<protocol::DescribeGroupsResponse>(response)) {
    const auto& newer = protocol::as<protocol::ConsumerGroupDescribeResponse>(response).groups;
    return newer.empty() ? std::nullopt : std::optional(from_newer(newer[0]));
  }
  const auto& classic = protocol::as<protocol::DescribeGroupsResponse>(response).groups;
  if (classic.empty() || classic[0].group_state == "Dead") return std::nullopt;
  GroupFacts group{classic[0]};
  group.protocols.assign(group.members.size(), group.type);
  return group;
}

MessageRef offset_fetch_request(const std::string& group) {
  auto request = std::make_shared<protocol::OffsetFetchRequest>();
  // In either form: which one is sent depends on the version.
  request->group_id = group;
  request->topics.reset();
  auto& asked = request->groups.emplace_back();
  asked.group_id = group;
  asked.topics.reset();
  return request;
}

Result<MessageRef> ask_coordinator(Client& admin, const std::string& group,
                                   const MessageRef& request, std::optional<std::int16_t> newest) {
  MessageRef response;
  const auto done = admin.retry(admin.deadline() - Client::kPause, [&]() -> Attempt {
    const auto broker = admin.coordinator_of(group);
    if (!broker) return broker.error();
    const auto result = admin.wait_for({request, broker.value(), admin.brief_timeout(), newest});
    if (result == nullptr) return Error{interruption(admin.reach(), admin.target())};
    const std::string who =
        fmt::format("broker {}, the coordinator of group {},", broker.value().value(), group);
    const std::string within = within_timeout(admin.target());
    if (result->error == ErrorCode::kRequestTimedOut)
      return Retry{who + " did not respond " + within};
    if (result->error != ErrorCode::kNone) {
      return Error{fmt::format("{} returned {}", who, name_of(result->error))};
    }
    response = result->response;
    if (moves(group_error(*response))) return Retry{who + " was not ready " + within};
    return Ok{};
  });
  if (!done) return done.error();
  return response;
}

// Each broker knows the groups that it coordinates. A retry asks all again, as groups may have
// moved.
Result<std::vector<std::string>> list_groups(Client& admin) {
  std::set<std::string> names;
  const auto take = [&](NodeId broker, const MessageRef& answer) -> Attempt {
    const auto& listed = protocol::as<protocol::ListGroupsResponse>(answer);
    for (const auto& group : listed.groups) names.insert(group.group_id);
    if (listed.error_code == ErrorCode::kNone) return Ok{};
    const std::string text = fmt::format("broker {} cannot list its groups: {}", broker.value(),
                                         name_of(listed.error_code));
    if (moves(listed.error_code)) return Retry{text};
    return Error{text};
  };
  const auto done = admin.retry(admin.deadline() - Client::kPause, [&]() -> Attempt {
    names.clear();
    return admin.try_ask_coordinators(std::make_shared<protocol::ListGroupsRequest>(),
                                      kOffsetsTopic, "groups", take);
  });
  if (!done) return done.error();
  return std::vector<std::string>(names.begin(), names.end());
}

Result<std::optional<GroupFacts>> describe_group(Client& admin, const std::string& id) {
  auto request = std::make_shared<protocol::DescribeGroupsRequest>();
  request->groups = {id};
  const auto answer = ask_coordinator(admin, id, std::move(request));
  if (!answer) return answer.error();
  if (auto classic = group_facts(*answer.value())) return classic;
  ErrorCode error = group_error(*answer.value());
  if (error != ErrorCode::kNone && error != ErrorCode::kGroupIdNotFound)
    return told_error(id, error);
  auto again = std::make_shared<protocol::ConsumerGroupDescribeRequest>();
  again->group_ids = {id};
  const auto newer = ask_coordinator(admin, id, std::move(again));
  // A cluster that does not support KIP-848 has no such groups.
  if (!newer && admin.unsupported()) return std::optional<GroupFacts>();
  if (!newer) return newer.error();
  error = group_error(*newer.value());
  if (error != ErrorCode::kNone && error != ErrorCode::kGroupIdNotFound)
    return told_error(id, error);
  return group_facts(*newer.value());
}

}  // namespace logarium::admin
