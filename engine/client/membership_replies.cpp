// Membership: what the coordinator answers, and the leader's part.

#include <algorithm>
#include <utility>

#include "engine/base/mark.hpp"
#include "engine/base/state_visitor.hpp"
#include "engine/client/membership.hpp"
#include "engine/protocol/messages/heartbeat.hpp"
#include "engine/protocol/messages/sync_group.hpp"

namespace logarium::client {

bool Membership::on_reply(Context& c, CoordinatorLink& link, const rpc::Reply& reply) {
  const std::uint8_t what = reply.cookie.what;
  if (what == cookies_.leave) {
    // Whatever came of it, the session ends by itself.
    leaving_ = false;
    return true;
  }
  if (what != cookies_.join && what != cookies_.sync && what != cookies_.heartbeat) return false;
  if (reply.cookie.value != attempt_) {
    MARK("client: a response is for an earlier membership");
    return true;  // of an earlier place in the group
  }
  if (what == cookies_.heartbeat) {
    if (reply.cookie.slot != heartbeats_) return true;
    heartbeat_sent_ = false;
  }
  if (reply.outcome != rpc::Outcome::kAnswered) {
    link.lose(c);
    // A heartbeat is sent again to whoever coordinates then; the others begin anew.
    if (what != cookies_.heartbeat) {
      state_ = State::kOutside;
      try_later(c);
    }
    return true;
  }
  if (what == cookies_.join) {
    join_answered(c, link, reply);
  } else if (what == cookies_.sync) {
    sync_answered(c, link, reply);
  } else {
    heartbeat_answered(c, link, reply);
  }
  return true;
}

// (Kafka: AbstractCoordinator's response handlers.)
void Membership::failed(Context& c, CoordinatorLink& link, ErrorCode error) {
  switch (error) {
    case ErrorCode::kCoordinatorNotAvailable:
    case ErrorCode::kNotCoordinator:
      link.lose(c, error);
      break;
    case ErrorCode::kIllegalGeneration:
      forget_generation(Keep::kMemberId);
      return;
    case ErrorCode::kUnknownMemberId:
      forget_generation(Keep::kNothing);
      return;
    case ErrorCode::kRebalanceInProgress:
      return;
    case ErrorCode::kCoordinatorLoadInProgress:
      break;
    default:
      error_ = error;
      fenced_ = error == ErrorCode::kFencedInstanceId;
      forget_generation(Keep::kNothing);
      break;
  }
  try_later(c);
}

void Membership::join_answered(Context& c, CoordinatorLink& link, const rpc::Reply& reply) {
  const auto& response = protocol::as<protocol::JoinGroupResponse>(reply.body);
  if (response.error_code == ErrorCode::kNone) {
    admitted(c, link, response);
    return;
  }
  state_ = State::kOutside;
  if (response.error_code == ErrorCode::kMemberIdRequired) {
    member_id_ = response.member_id;  // KIP-394: joins again under it at once
    return;
  }
  failed(c, link, response.error_code);
}

void Membership::admitted(Context& c, CoordinatorLink& link,
                          const protocol::JoinGroupResponse& response) {
  failures_ = 0;
  member_id_ = response.member_id;
  generation_ = response.generation_id;
  session_ends_ = c.now() + milliseconds(config_.session_timeout_ms);
  heartbeat_at_ = c.now() + milliseconds(config_.heartbeat_interval_ms);
  protocol_ = response.protocol_name.value_or("");
  assigned_for_.reset();
  skipped_assignment_ = response.skip_assignment;
  state_ = State::kSyncing;
  if (response.leader != member_id_) {
    send_sync(c, link, {});
    return;
  }
  members_.clear();
  group_topics_ = topics_;
  for (const auto& member : response.members) {
    GroupMember entry{member.member_id, member.group_instance_id, {}};
    // A member whose subscription cannot be read gets nothing; the others go on.
    if (auto read = protocol::decode_subscription(member.metadata)) {
      entry.subscription = std::move(read.value());
    }
    const auto& topics = entry.subscription.topics;
    group_topics_.insert(group_topics_.end(), topics.begin(), topics.end());
    members_.push_back(std::move(entry));
  }
  std::sort(group_topics_.begin(), group_topics_.end());
  group_topics_.erase(std::unique(group_topics_.begin(), group_topics_.end()), group_topics_.end());
  MARK_IF(response.skip_assignment, "client: a static leader skips the assignment");
  state_ = State::kAssigning;
  for (const std::string& topic : group_topics_) c.metadata.want(c.port, topic);
  assign_if_known(c, link);
}

void Membership::assign_if_known(Context& c, CoordinatorLink& link) {
  auto known = counts(c.metadata);
  if (!known) return;
  const auto kind = find_assignor(protocol_);
  if (!kind) {
    failed(c, link, ErrorCode::kInconsistentGroupProtocol);
    return;
  }
  std::vector<std::pair<std::string, Bytes>> assignments;
  // When a static leader comes back, the group has its assignment (KIP-814).
  if (!skipped_assignment_) {
    for (const auto& [member, assignment] : assign(*kind, members_, *known, rules_)) {
      assignments.emplace_back(member, protocol::encode_assignment(assignment));
    }
  }
  assigned_for_ = std::move(known);
  members_.clear();
  state_ = State::kSyncing;
  send_sync(c, link, std::move(assignments));
}

void Membership::send_sync(Context& c, CoordinatorLink& link,
                           std::vector<std::pair<std::string, Bytes>> assignments) {
  if (!link.known()) {
    state_ = State::kOutside;
    return;
  }
  auto request = std::make_shared<protocol::SyncGroupRequest>();
  request->group_id = link.group();
  request->generation_id = generation_;
  request->member_id = member_id_;
  request->group_instance_id = instance_id();
  request->protocol_type = protocol::kConsumerProtocolType;
  request->protocol_name = protocol_;
  for (auto& [member, assignment] : assignments) {
    request->assignments.push_back({std::move(member), std::move(assignment)});
  }
  link.send(c, std::move(request), Cookie{Machine::kConsumer, cookies_.sync, 0, attempt_},
            milliseconds(config_.client.request_timeout_ms));
}

void Membership::sync_answered(Context& c, CoordinatorLink& link, const rpc::Reply& reply) {
  const auto& response = protocol::as<protocol::SyncGroupResponse>(reply.body);
  if (response.error_code != ErrorCode::kNone) {
    state_ = State::kOutside;
    failed(c, link, response.error_code);
    return;
  }
  const auto read = protocol::decode_assignment(response.assignment);
  // Nothing at all is the assignment of a member that its leader passed over.
  if (!read && !response.assignment.empty()) {
    failed(c, link, ErrorCode::kInconsistentGroupProtocol);
    return;
  }
  assignment_ = read ? read.value().assigned_partitions : OwnedPartitions{};
  last_assignment_ = *assignment_;
  last_generation_ = generation_;
  state_ = State::kMember;
  failures_ = 0;
  if (topics_ != joined_topics_) rejoin("the subscription has changed");
  on_metadata(c, link);
}

void Membership::heartbeat_answered(Context& c, CoordinatorLink& link, const rpc::Reply& reply) {
  const ErrorCode error = protocol::as<protocol::HeartbeatResponse>(reply.body).error_code;
  if (error == ErrorCode::kNone || error == ErrorCode::kRebalanceInProgress) {
    session_ends_ = c.now() + milliseconds(config_.session_timeout_ms);
  }
  if (error == ErrorCode::kGroupAuthorizationFailed) error_ = error;
  if (error != ErrorCode::kNone) refused(c, error);
  if (error == ErrorCode::kCoordinatorNotAvailable || error == ErrorCode::kNotCoordinator) {
    link.lose(c, error);
  }
}

void Membership::refused(Context& c, ErrorCode error) {
  switch (error) {
    case ErrorCode::kRebalanceInProgress:
      if (state_ != State::kMember || rejoin_) return;
      rejoin("the group rebalances");
      retry_at_ = c.now();
      return;
    case ErrorCode::kIllegalGeneration:
      reason_ = "its generation is over";
      forget_generation(Keep::kMemberId);
      return;
    case ErrorCode::kUnknownMemberId:
      MARK("client: a member learns that it is expelled");
      reason_ = "the group does not know it any more";
      forget_generation(Keep::kNothing);
      return;
    case ErrorCode::kFencedInstanceId:
      error_ = error;
      fenced_ = true;
      forget_generation(Keep::kNothing);
      return;
    default:
      return;  // the coordinator's own trouble
  }
}

void Membership::describe(StateVisitor& v) const {
  visit(v, "subscribed", subscribed_);
  visit(v, "topics", topics_);
  visit(v, "joined topics", joined_topics_);
  visit(v, "state", state_);
  visit(v, "member id", member_id_);
  visit(v, "generation", generation_);
  visit(v, "attempt", attempt_);
  visit(v, "rejoin", rejoin_);
  visit(v, "has assignment", assignment_.has_value());
  visit(v, "last poll", last_poll_);
  visit(v, "session ends", session_ends_);
  visit(v, "heartbeat at", heartbeat_at_);
  visit(v, "retry at", retry_at_);
  visit(v, "heartbeat sent", heartbeat_sent_);
  visit(v, "fenced", fenced_);
  visit(v, "leaving", leaving_);
  visit(v, "failures", failures_);
  visit(v, "error", error_);
}

}  // namespace logarium::client
