// Admin, the reset of a group's offsets: ListOffsets, FindCoordinator, OffsetCommit.

#include <algorithm>

#include "engine/client/admin.hpp"
#include "engine/protocol/messages/find_coordinator.hpp"
#include "engine/protocol/messages/offset_commit.hpp"

namespace logarium::client {

bool Admin::commit_listed(Context& c, Open& open) {
  constexpr std::int64_t kLogEnd = -1;
  auto request = std::make_shared<protocol::OffsetCommitRequest>();
  request->group_id = open.call->reset->group;
  request->generation_id_or_member_epoch = -1;
  for (Part& part : open.parts) {
    if (part.error != ErrorCode::kNone) {
      finish(c, open, part.error, nullptr);
      return true;
    }
    if (part.offset < 0) {  // no record is as new as the time
      part.argument = kLogEnd;
      part.done = false;
    }
    if (request->topics.empty() || request->topics.back().name != part.topic)
      request->topics.push_back({.name = part.topic});
    request->topics.back().partitions.push_back({part.partition.value(), part.offset});
  }
  if (!std::ranges::all_of(open.parts, &Part::done)) return advance_parts(c, open);
  open.commit = std::move(request);
  open.parts.clear();
  find_coordinator(open);
  return advance(c, open);
}

void Admin::find_coordinator(Open& open) {
  // The last version that names one group.
  constexpr std::int16_t kVersion = 3;
  auto request = std::make_shared<protocol::FindCoordinatorRequest>();
  request->key = protocol::as<protocol::OffsetCommitRequest>(*open.commit).group_id;
  auto call = std::make_shared<AdminCall>();
  call->request = std::move(request);
  call->version = kVersion;
  open.call = std::move(call);
}

void Admin::commit_at(Open& open, NodeId coordinator) {
  // The last version that names topics by their names.
  constexpr std::int16_t kVersion = 8;
  auto call = std::make_shared<AdminCall>();
  call->request = open.commit;
  call->version = kVersion;
  call->broker = coordinator;
  open.call = std::move(call);
}

bool Admin::advance_reset(Context& c, Open& open, const rpc::Reply& reply) {
  ErrorCode error = ErrorCode::kNetworkException;
  if (reply.outcome == rpc::Outcome::kAnswered && !open.call->broker) {
    const auto& found = protocol::as<protocol::FindCoordinatorResponse>(reply.body);
    error = found.error_code;
    if (error == ErrorCode::kNone) {
      commit_at(open, NodeId(found.node_id));
      return false;
    }
  } else if (reply.outcome == rpc::Outcome::kAnswered) {
    error = ErrorCode::kNone;
    for (const auto& topic : protocol::as<protocol::OffsetCommitResponse>(reply.body).topics) {
      for (const auto& one : topic.partitions) {
        if (error == ErrorCode::kNone) error = one.error_code;
      }
    }
  }
  if (!protocol::is_retriable(error)) {
    finish(c, open, error, reply.body);
    return true;
  }
  find_coordinator(open);
  retry_later(c, open);
  return false;
}

}  // namespace logarium::client
