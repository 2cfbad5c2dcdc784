#pragma once
// The response to LeaveGroup, for groups of both protocols.

#include <cstdint>
#include <memory>
#include <vector>

#include "engine/group/call.hpp"
#include "engine/protocol/messages/leave_group.hpp"

namespace logarium::group {

// Before this version one member leaves at a time, and the top-level error is that member's.
inline constexpr std::int16_t kManyLeaveFrom = 3;

[[nodiscard]] inline MessageRef leave_response(
    const Call& call, const std::vector<protocol::LeaveGroupResponse::MemberResponse>& members) {
  auto response = std::make_shared<protocol::LeaveGroupResponse>();
  response->members = members;
  if (call.version < kManyLeaveFrom) response->error_code = members.front().error_code;
  return response;
}

}  // namespace logarium::group
