// JoinGroup, SyncGroup, Heartbeat and LeaveGroup: where the group is, and what is answered when it
// is not there.

#include <utility>

#include "engine/base/mark.hpp"
#include "engine/group/coordinator.hpp"
#include "engine/group/leave_response.hpp"

namespace logarium::group {

using protocol::JoinGroupResponse;
using protocol::LeaveGroupRequest;

void Coordinator::join(StepContext& step, const Call& call) {
  const auto& request = protocol::as<protocol::JoinGroupRequest>(call.body);
  const auto refuse = [&](ErrorCode error) {
    JoinGroupResponse response;
    response.error_code = error;
    response.member_id = request.member_id;
    out_.answer(call.id, std::move(response));
    flush();
  };
  const Duration session = milliseconds(request.session_timeout_ms);
  if (request.group_id.empty()) return refuse(ErrorCode::kInvalidGroupId);
  if (session < config_.session_timeout_min || session > config_.session_timeout_max) {
    return refuse(ErrorCode::kInvalidSessionTimeout);
  }
  const Place place = place_of(request.group_id);
  if (place.shard == nullptr) return refuse(place.error);
  if (ConsumerGroup* newer = place.shard->find_consumers(request.group_id)) {
    if (!newer->members().empty()) {
      newer->join(scene(step, place.shard->partition()), call, request);
      return flush(step, *place.shard);
    }
  }
  Group* group = place.shard->find(request.group_id);
  if (group == nullptr && !request.member_id.empty()) return refuse(ErrorCode::kUnknownMemberId);
  if (const ConsumerGroup* empty = place.shard->find_consumers(request.group_id)) {
    // Nobody is there: the group may be of the classic protocol again.
    out_.writes.push_back({empty->tombstones(), NothingFollows{}});
  }
  if (group == nullptr) {
    group = &place.shard->make(request.group_id, std::exchange(next_group_, next_group_.next()),
                               step.wall());
  }
  group->join(scene(step, place.shard->partition()), call, request);
  if (config_.members_wait) out_.writes.push_back({{}, RefusalFollows{group->number(), call.id}});
  flush(step, *place.shard);
}

void Coordinator::sync(StepContext& step, const Call& call) {
  const auto& request = protocol::as<protocol::SyncGroupRequest>(call.body);
  if (request.group_id.empty()) return answer_error(call, ErrorCode::kInvalidGroupId);
  const Place place = place_of(request.group_id);
  if (place.shard == nullptr) return answer_error(call, place.error);
  if (ConsumerGroup* newer = place.shard->find_consumers(request.group_id)) {
    newer->sync(scene(step, place.shard->partition()), call, request);
    return flush(step, *place.shard);
  }
  Group* group = place.shard->find(request.group_id);
  if (group == nullptr) return answer_error(call, ErrorCode::kUnknownMemberId);
  group->sync(scene(step, place.shard->partition()), call, request);
  if (config_.members_wait) out_.writes.push_back({{}, RefusalFollows{group->number(), call.id}});
  flush(step, *place.shard);
}

void Coordinator::heartbeat(StepContext& step, const Call& call) {
  const auto& request = protocol::as<protocol::HeartbeatRequest>(call.body);
  protocol::HeartbeatResponse response;
  const Place place = place_of(request.group_id);
  if (request.group_id.empty()) {
    response.error_code = ErrorCode::kInvalidGroupId;
  } else if (place.error == ErrorCode::kCoordinatorLoadInProgress) {
    MARK("group: a heartbeat arrives during loading");
    // Nothing is known of the member yet; its session begins when all is loaded.
    response.error_code = ErrorCode::kNone;
  } else if (place.shard == nullptr) {
    response.error_code = place.error;
  } else if (ConsumerGroup* newer = place.shard->find_consumers(request.group_id)) {
    response.error_code = newer->heartbeat(scene(step, place.shard->partition()), request);
  } else if (Group* group = place.shard->find(request.group_id)) {
    response.error_code = group->heartbeat(scene(step, place.shard->partition()), request);
  } else {
    response.error_code = ErrorCode::kUnknownMemberId;
  }
  const bool accepted = response.error_code == ErrorCode::kNone ||
                        response.error_code == ErrorCode::kRebalanceInProgress;
  if (accepted && place.shard != nullptr && config_.members_wait) {
    out_.writes.push_back(
        {{},
         ReplyFollows{call.id, call.body, call.version,
                      std::make_shared<protocol::HeartbeatResponse>(std::move(response))}});
  } else {
    out_.answer(call.id, std::move(response));
  }
  if (place.shard == nullptr) return flush();
  flush(step, *place.shard);
}

void Coordinator::leave(StepContext& step, const Call& call) {
  const auto& request = protocol::as<LeaveGroupRequest>(call.body);
  if (request.group_id.empty()) return answer_error(call, ErrorCode::kInvalidGroupId);
  const Place place = place_of(request.group_id);
  if (place.shard == nullptr) return answer_error(call, place.error);
  Group::Leaving leaving = request.members;
  if (call.version < kManyLeaveFrom) {
    leaving.resize(1);
    leaving.front().member_id = request.member_id;
  }
  if (ConsumerGroup* newer = place.shard->find_consumers(request.group_id)) {
    newer->leave(scene(step, place.shard->partition()), call, leaving);
    return flush(step, *place.shard);
  }
  Group::Left left;
  Group* group = place.shard->find(request.group_id);
  if (group != nullptr) {
    left = group->leave(scene(step, place.shard->partition()), leaving);
  } else {
    for (const auto& who : leaving) {
      auto& result = left.emplace_back();
      result.member_id = who.member_id;
      result.group_instance_id = who.group_instance_id;
      result.error_code = ErrorCode::kUnknownMemberId;
    }
  }
  if (group != nullptr && config_.members_wait) {
    // The last member also waits for the record of the empty group.
    if (out_.writes.empty()) out_.writes.emplace_back();
    out_.writes.back().follows =
        ReplyFollows{call.id, call.body, call.version, leave_response(call, left)};
  } else {
    out_.answers.push_back({call.id, leave_response(call, left)});
  }
  flush(step, *place.shard);
}

}  // namespace logarium::group
