// ConsumerGroupHeartbeat and ConsumerGroupDescribe: what a request must say, and which group it is
// about.

#include <algorithm>
#include <iterator>
#include <utility>

#include "engine/group/authorized.hpp"
#include "engine/group/coordinator.hpp"
#include "engine/group/protocol_change.hpp"
#include "engine/protocol/error_response.hpp"
#include "engine/protocol/topic_pattern.hpp"

namespace logarium::group {

using protocol::ConsumerGroupDescribeResponse;
using protocol::ConsumerGroupHeartbeatRequest;

namespace {

constexpr std::int16_t kMemberNamesItselfFrom = 1;  // KIP-1082

struct Refusal {
  protocol::ErrorCode error = protocol::ErrorCode::kNone;
  std::string why{};
};

Refusal invalid(std::string why) { return {protocol::ErrorCode::kInvalidRequest, std::move(why)}; }

bool is_empty(const std::optional<std::string>& text) { return text && text->empty(); }

// The first request of a member says all there is to know.
Refusal check_first(const ConsumerGroupHeartbeatRequest& request) {
  if (request.rebalance_timeout_ms == -1) {
    return invalid("RebalanceTimeoutMs must be provided in first request.");
  }
  if (!request.topic_partitions || !request.topic_partitions->empty()) {
    return invalid("TopicPartitions must be empty when (re-)joining.");
  }
  // Empty ones are valid: a pattern that the client resolves may match no topic yet.
  if (!request.subscribed_topic_names && !request.subscribed_topic_regex) {
    return invalid(
        "SubscribedTopicNames and SubscribedTopicRegex can't both be null when joining.");
  }
  return {};
}

Refusal check(const ConsumerGroupHeartbeatRequest& request, std::int16_t version) {
  if (request.group_id.empty()) return invalid("GroupId can't be empty.");
  if (is_empty(request.instance_id)) return invalid("InstanceId can't be empty.");
  if (is_empty(request.rack_id)) return invalid("RackId can't be empty.");
  const bool names_itself = version >= kMemberNamesItselfFrom || request.member_epoch != 0;
  if (names_itself && request.member_id.empty()) return invalid("MemberId can't be empty.");
  if (request.member_epoch < kLeavesForAWhile) return invalid("MemberEpoch is invalid.");
  if (request.member_epoch == kLeavesForAWhile && !request.instance_id) {
    return invalid("InstanceId can't be null.");
  }
  if (request.member_epoch == 0) {
    if (Refusal why = check_first(request); why.error != protocol::ErrorCode::kNone) return why;
  }
  if (request.server_assignor && !server_assignor(*request.server_assignor)) {
    return {protocol::ErrorCode::kUnsupportedAssignor,
            "ServerAssignor " + *request.server_assignor +
                " is not supported. Supported assignors: uniform, range."};
  }
  if (request.subscribed_topic_regex && !request.subscribed_topic_regex->empty()) {
    const auto pattern = protocol::TopicPattern::parse(*request.subscribed_topic_regex);
    if (!pattern) {
      return {protocol::ErrorCode::kInvalidRegularExpression,
              "SubscribedTopicRegex is not valid: " + pattern.error().message};
    }
  }
  return {};
}

// A static member that returns takes its old place, so a full group has room for it.
bool returns(const ConsumerGroup& group, const ConsumerGroupHeartbeatRequest& request) {
  return request.instance_id && std::ranges::any_of(group.members(), [&](const auto& member) {
           return member.second.about.instance_id == request.instance_id;
         });
}

}  // namespace

void Coordinator::consumer_heartbeat(StepContext& step, const Call& call) {
  const auto& request = protocol::as<ConsumerGroupHeartbeatRequest>(call.body);
  const auto refuse = [&](ErrorCode error, std::string why) {
    events_.push_back(event::Answer{
        call.id, protocol::error_response(*call.body, call.version, error, std::move(why))});
  };
  if (Refusal why = check(request, call.version); why.error != ErrorCode::kNone) {
    return refuse(why.error, std::move(why.why));
  }
  if (request.server_assignor && !config_.other_assignors &&
      server_assignor(*request.server_assignor) != config_.consumer_assignor) {
    return refuse(ErrorCode::kUnsupportedAssignor, "ServerAssignor " + *request.server_assignor +
                                                       " is not in group.consumer.assignors.");
  }
  const Place place = place_of(request.group_id);
  if (place.shard == nullptr) return answer_error(call, place.error);
  Shard& shard = *place.shard;
  const bool joins = request.member_epoch == 0;
  ConsumerGroup* group = shard.find_consumers(request.group_id);
  const Group* classic = shard.find(request.group_id);
  const Scene now = scene(step, shard.partition());
  if (group == nullptr && !joins) {
    return refuse(ErrorCode::kGroupIdNotFound,
                  "Group " + request.group_id +
                      (classic == nullptr ? " not found." : " is not a consumer group."));
  }
  if (group == nullptr && classic != nullptr && !is_idle(*classic)) {
    // A member that has only asked for its id has not named its protocol yet.
    const bool has_members = !classic->members().empty();
    if (const auto obstacle = has_members ? upgrade_obstacle(now, *classic) : std::nullopt) {
      return refuse(ErrorCode::kGroupIdNotFound,
                    "The classic group " + request.group_id +
                        " cannot be upgraded: " + std::string(*obstacle) + ".");
    }
    // Nobody knows what its members still read, so nothing could be given to another one.
    if (classic->state() != Group::State::kStable) {
      return refuse(ErrorCode::kCoordinatorLoadInProgress,
                    "Group " + request.group_id + " is rebalancing by the classic protocol.");
    }
  }
  std::vector<Change> conversion;
  if (group == nullptr) {
    group = &shard.make_consumers(request.group_id, next_group_);
    // An empty classic group gives its place up, but not its offsets; another one takes part.
    if (classic != nullptr) conversion = in_newer_protocol(now, *classic);
    for (std::size_t i = 1; i < conversion.size(); ++i) group->apply(conversion[i], image_.get());
  }
  if (joins && !group->members().contains(request.member_id) &&
      group->members().size() >= static_cast<std::size_t>(config_.consumer_size_max) &&
      !returns(*group, request)) {
    shard.drop_unwritten(request.group_id);
    return refuse(ErrorCode::kGroupMaxSizeReached,
                  "The consumer group has reached its maximum capacity of " +
                      std::to_string(config_.consumer_size_max) + " members.");
  }
  group->heartbeat(now, call, request);
  if (out_.writes.empty()) {
    shard.drop_unwritten(request.group_id);
  } else {
    std::vector<Change>& changes = out_.writes.front().changes;
    changes.insert(changes.begin(), std::make_move_iterator(conversion.begin()),
                   std::make_move_iterator(conversion.end()));
  }
  flush(step, shard);
}

void Coordinator::describe_consumer_groups(const Call& call) {
  const auto& request = protocol::as<protocol::ConsumerGroupDescribeRequest>(call.body);
  ConsumerGroupDescribeResponse response;
  for (const std::string& id : request.group_ids) {
    const Place place = place_of(id);
    const ConsumerGroup* group = place.shard == nullptr ? nullptr : place.shard->find_consumers(id);
    if (group != nullptr) {
      response.groups.push_back(group->described(image_.get(), config_.consumer_assignor));
      continue;
    }
    auto& told = response.groups.emplace_back();
    told.group_id = id;
    told.error_code = place.shard == nullptr ? place.error : ErrorCode::kGroupIdNotFound;
    if (id.empty()) told.error_code = ErrorCode::kInvalidGroupId;
    if (id.empty() || place.shard == nullptr) continue;
    const bool classic = place.shard->find(id) != nullptr;
    told.error_message = "Group " + id + (classic ? " is not a consumer group." : " not found.");
  }
  if (request.include_authorized_operations) allow_everything(response.groups);
  out_.answer(call.id, std::move(response));
  flush();
}

}  // namespace logarium::group
