#pragma once
// The requests of group members and their responses, in one form for both group protocols:
// JoinGroup, SyncGroup, Heartbeat, LeaveGroup and ConsumerGroupHeartbeat.

#include <algorithm>
#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "engine/base/ids.hpp"
#include "engine/base/message.hpp"
#include "engine/base/time.hpp"
#include "engine/protocol/error_code.hpp"

namespace logarium::checkers {

struct MemberRequest {
  enum class Kind : std::uint8_t { kJoin, kSync, kHeartbeat, kConsumerHeartbeat, kLeave };
  Kind kind = Kind::kHeartbeat;
  std::string group;
  std::string member;  // empty: it has no id yet, or is named by its instance id alone
  std::optional<std::string> instance = {};
  std::optional<Duration> session_timeout = {}, rebalance_timeout = {};
  std::int32_t epoch = 0;  // KIP-848
  std::optional<std::set<PartitionRef>> owned = {};

  // Whether it may take an instance id away from another member id (KIP-345).
  [[nodiscard]] bool claims_instance() const {
    return instance && (member.empty() || (kind == Kind::kConsumerHeartbeat && epoch == 0));
  }
};
// Empty for any other message. A LeaveGroup has one for each member that it names.
[[nodiscard]] std::vector<MemberRequest> member_requests(const Message& message);

struct MemberResponse {
  protocol::ErrorCode error = protocol::ErrorCode::kNone;
  std::string member = {};  // empty: the response does not say
  std::int32_t epoch = 0;   // KIP-848
  std::optional<std::set<PartitionRef>> assigned = {};
};
// REQUIRES: it answers a request of that kind, other than kLeave.
[[nodiscard]] MemberResponse member_response(MemberRequest::Kind kind, const Message& message);

// Whether a response, or one of its partitions, has no error.
template <class Response>
[[nodiscard]] bool acknowledges(const Response& told) {
  if constexpr (requires { told.topics; }) {
    return std::ranges::any_of(told.topics, [](const auto& one) { return acknowledges(one); });
  } else if constexpr (requires { told.partitions; }) {
    return std::ranges::any_of(told.partitions, [](const auto& one) { return acknowledges(one); });
  } else {
    return told.error_code == protocol::ErrorCode::kNone;
  }
}

}  // namespace logarium::checkers
