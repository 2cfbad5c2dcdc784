// How members come: JoinGroup, for new members, known ones and static ones that were restarted.

#include <fmt/format.h>

#include <algorithm>
#include <set>
#include <utility>

#include "engine/base/ensure.hpp"
#include "engine/base/mark.hpp"
#include "engine/base/note_values.hpp"
#include "engine/config/rules.hpp"
#include "engine/group/group.hpp"
#include "engine/protocol/codec/limits.hpp"
#include "engine/protocol/consumer_protocol.hpp"

namespace logarium::group {

using note::RebalanceReason;
using protocol::ErrorCode;
using protocol::JoinGroupResponse;

namespace {

constexpr std::int16_t kMemberIdRequiredFrom = 4;  // KIP-394
constexpr std::int16_t kSkipAssignmentFrom = 9;    // KIP-814
constexpr std::size_t kUuidText = 36;
constexpr std::size_t kMemberNameBytesMax = protocol::kStringBytesMax - kUuidText - 1;

JoinGroupResponse refusal(std::string member_id, ErrorCode error) {
  JoinGroupResponse response;
  response.error_code = error;
  response.member_id = std::move(member_id);
  return response;
}

std::vector<MemberProtocol> protocols_of(const protocol::JoinGroupRequest& request) {
  std::vector<MemberProtocol> protocols;
  protocols.reserve(request.protocols.size());
  for (const auto& one : request.protocols) protocols.push_back({one.name, one.metadata});
  return protocols;
}

// A random UUID as Java prints it (RFC 9562, version 4): member ids end in one.
std::string random_suffix(Random& random) {
  const Uuid id = random.uuid();
  const std::uint64_t high = (id.high & ~0xf000ULL) | 0x4000ULL;
  const std::uint64_t low = (id.low & ~(3ULL << 62U)) | (1ULL << 63U);
  return fmt::format("{:08x}-{:04x}-{:04x}-{:04x}-{:012x}", high >> 32U, (high >> 16U) & 0xffff,
                     high & 0xffff, low >> 48U, low & 0xffff'ffff'ffffULL);
}

// Whether consumers want the same topics by the same assignors; what they have may differ.
bool same_wishes(const std::vector<MemberProtocol>& before,
                 const protocol::JoinGroupRequest& request) {
  const auto topics = [](const Bytes& metadata) {
    const auto told = protocol::decode_subscription(metadata);
    return told ? std::optional(told.value().topics) : std::nullopt;
  };
  const auto is_alike = [&](const auto& known, const auto& asked) {
    const auto wanted = topics(known.metadata);
    return known.name == asked.name && wanted && wanted == topics(asked.metadata);
  };
  // A coordinator that has loaded the group knows only the assignor that was chosen.
  if (before.size() == 1) {
    return std::ranges::any_of(request.protocols,
                               [&](const auto& one) { return is_alike(before.front(), one); });
  }
  return std::ranges::equal(before, request.protocols, is_alike);
}

// REQUIRES: same_wishes().
bool gave_up_partitions(const MemberProtocol& before, const protocol::JoinGroupRequest& request) {
  const auto owned = [](const Bytes& metadata) {
    const auto told = protocol::decode_subscription(metadata);
    std::set<std::pair<std::string, std::int32_t>> out;
    for (const auto& topic : told.value().owned_partitions) {
      for (const std::int32_t partition : topic.partitions) out.emplace(topic.topic, partition);
    }
    return out;
  };
  const auto same = [&before](const auto& one) {
    return one.name == before.name && protocol::decode_subscription(one.metadata).ok();
  };
  return !std::ranges::includes(owned(std::ranges::find_if(request.protocols, same)->metadata),
                                owned(before.metadata));
}

// Why a member joins again. Its generation and what it owns are part of its subscription.
RebalanceReason reason_to_rejoin(const std::vector<MemberProtocol>& before, bool leads,
                                 const protocol::JoinGroupRequest& request) {
  if (before == protocols_of(request)) return RebalanceReason::kLeaderRejoined;
  if (!same_wishes(before, request)) return RebalanceReason::kSubscriptionChanged;
  return leads && !gave_up_partitions(before.front(), request)
             ? RebalanceReason::kLeaderRejoined
             : RebalanceReason::kPartitionsGivenUp;
}

// Version 0 has no rebalance timeout of its own.
std::int32_t rebalance_timeout(const protocol::JoinGroupRequest& request) {
  return request.rebalance_timeout_ms < 0 ? request.session_timeout_ms
                                          : request.rebalance_timeout_ms;
}

}  // namespace

void Group::join(const Scene& scene, const Call& call, const JoinRequest& request) {
  if (!has_room(scene, request.member_id)) {
    MARK("group: a group is full");
    if (const auto member = members_.find(request.member_id)) remove(scene, *member);
    scene.out.answer(call.id, refusal({}, ErrorCode::kGroupMaxSizeReached));
    return;
  }
  if (!supports(request)) {
    scene.out.answer(call.id, refusal(request.member_id, ErrorCode::kInconsistentGroupProtocol));
    return;
  }
  if (request.member_id.empty()) {
    join_anew(scene, call, request);
  } else {
    join_again(scene, call, request);
  }
}

// While the group gathers, those who have joined count, so that the last to come are turned away
// also when group.max.size was lowered.
bool Group::has_room(const Scene& scene, const std::string& member_id) const {
  const auto size_max = static_cast<std::size_t>(scene.config.size_max);
  const std::optional<Number> member = members_.find(member_id);
  switch (state_) {
    case State::kEmpty:
      return true;
    case State::kPreparingRebalance:
      return (member && members_.at(*member).join) || members_.joining() < size_max;
    case State::kCompletingRebalance:
    case State::kStable:
      return member || members_.size() < size_max;
  }
  ENSURE(false && "a state of a group");
  return false;
}

bool Group::supports(const JoinRequest& request) const {
  if (state_ == State::kEmpty) return !request.protocol_type.empty() && !request.protocols.empty();
  return protocol_type_ == request.protocol_type && members_.any_supported(protocols_of(request));
}

void Group::join_anew(const Scene& scene, const Call& call, const JoinRequest& request) {
  const std::string& name = request.group_instance_id ? *request.group_instance_id : call.client_id;
  // The whole must fit into a string of the protocol.
  std::string id = name.substr(0, kMemberNameBytesMax) + "-" + random_suffix(scene.step.random());
  if (request.group_instance_id) {
    if (members_.find_instance(*request.group_instance_id)) {
      replace_static(scene, call, request, std::move(id));
    } else {
      add(scene, call, request, std::move(id));
    }
    return;
  }
  if (call.version < kMemberIdRequiredFrom || !scene.config.rules.on(Rule::kMemberIdFirst)) {
    add(scene, call, request, std::move(id));
    return;
  }
  // The member is to come again under this id: one that never hears of it leaves nothing behind.
  const Number pending = members_.add_pending(id);
  members_.pending(pending)->session =
      scene.step.arm(milliseconds(request.session_timeout_ms),
                     scene.cookie(GroupTimer::kSession, number_, pending));
  scene.out.answer(call.id, refusal(std::move(id), ErrorCode::kMemberIdRequired));
}

void Group::join_again(const Scene& scene, const Call& call, const JoinRequest& request) {
  if (members_.find_pending(request.member_id) && !request.group_instance_id) {
    add(scene, call, request, request.member_id);
    return;
  }
  const ErrorCode wrong = check_member(request.member_id, request.group_instance_id);
  if (wrong != ErrorCode::kNone) {
    scene.out.answer(call.id, refusal(request.member_id, wrong));
    return;
  }
  const Number member = *members_.find(request.member_id);
  const bool changed = members_.at(member).protocols != protocols_of(request);
  switch (state_) {
    case State::kPreparingRebalance:
      break;
    case State::kCompletingRebalance:
      // The answer may have been lost: it is told the present generation once more.
      if (!changed) return scene.out.answer(call.id, joined(member));
      break;
    case State::kStable:
      if (!changed && members_.leader() != member) {
        return scene.out.answer(call.id, joined(member));
      }
      break;
    case State::kEmpty:
      ENSURE(false && "an empty group has no members");
  }
  const RebalanceReason reason =
      reason_to_rejoin(members_.at(member).protocols, members_.leader() == member, request);
  update(scene, member, call, request);
  rebalance(scene, {reason, request.member_id});
}

// The session of a new member is longer: it has no id to send heartbeats with, and whether its
// client is still there cannot be seen while its request is parked.
void Group::add(const Scene& scene, const Call& call, const JoinRequest& request, std::string id) {
  if (state_ == State::kPreparingRebalance && previous_ == State::kEmpty) came_during_delay_ = true;
  if (members_.empty()) protocol_type_ = request.protocol_type;
  if (const auto pending = members_.find_pending(id)) {
    scene.step.timers().cancel(members_.pending(*pending)->session);
  }
  Member member;
  member.id = std::move(id);
  member.instance_id = request.group_instance_id;
  member.client_id = call.client_id;
  member.client_host = call.client_host;
  member.rebalance_timeout_ms = rebalance_timeout(request);
  member.session_timeout_ms = request.session_timeout_ms;
  member.protocols = protocols_of(request);
  member.is_new = true;
  const Number number = members_.add(std::move(member));
  members_.park_join(number, call.id);
  members_.at(number).session =
      scene.step.arm(kNewMemberJoinTimeout, scene.cookie(GroupTimer::kSession, number_, number));
  rebalance(scene, {RebalanceReason::kMemberJoined, members_.at(number).id});
}

void Group::update(const Scene& scene, Number member, const Call& call,
                   const JoinRequest& request) {
  // A repeated request takes the place of the first one, whose client gave it up.
  if (const auto before = members_.take_join(member)) {
    MARK("group: a JoinGroup replaces a waiting one");
    scene.out.answer(*before, refusal(request.member_id, ErrorCode::kRebalanceInProgress));
  }
  members_.set_protocols(member, protocols_of(request));
  members_.at(member).rebalance_timeout_ms = rebalance_timeout(request);
  members_.at(member).session_timeout_ms = request.session_timeout_ms;
  members_.park_join(member, call.id);
}

JoinGroupResponse Group::joined(Number member) const {
  JoinGroupResponse response;
  response.generation_id = generation_;
  response.protocol_type = protocol_type_;
  response.protocol_name = protocol_;
  response.leader = members_.leader_id();
  response.member_id = members_.at(member).id;
  const bool assigns = members_.leader() == member && state_ != State::kStable;
  if (!assigns) return response;
  for (const auto& [number, other] : members_.all()) {
    response.members.push_back(
        {other.id, other.instance_id, other.metadata(protocol_.value_or(std::string()))});
  }
  return response;
}

// ---- static members -----------------------------------------------------------------------------

// A static member was restarted: it takes the place that its instance id has, and who held the
// place before is fenced. In a stable group nobody else is disturbed.
void Group::replace_static(const Scene& scene, const Call& call, const JoinRequest& request,
                           std::string id) {
  const Number number = *members_.find_instance(*request.group_instance_id);
  RejoinFollows before{.group = number_,
                       .member = number,
                       .call = call.id,
                       .version = call.version,
                       .id = members_.at(number).id,
                       .leader_id = members_.leader_id(),
                       .rebalance_timeout_ms = members_.at(number).rebalance_timeout_ms,
                       .session_timeout_ms = members_.at(number).session_timeout_ms,
                       .protocols = members_.at(number).protocols};
  MARK("group: a classic static member returns");
  fence(scene, number);
  members_.rename(number, std::move(id));
  members_.at(number).is_new = false;
  update(scene, number, call, request);
  renew_session(scene, number);
  if (state_ != State::kStable || members_.select_protocol() != protocol_.value_or(std::string())) {
    return rebalance(scene, {RebalanceReason::kStaticMemberReplaced, members_.at(number).id});
  }
  std::map<Number, Bytes> assignment;
  for (const auto& [other, member] : members_.all()) assignment.emplace(other, member.assignment);
  scene.out.writes.push_back({{GroupMetadataRecord{{id_}, stored(assignment)}}, std::move(before)});
}

void Group::fence(const Scene& scene, Number member) {
  if (const auto join = members_.take_join(member)) {
    scene.out.answer(*join, refusal(members_.at(member).id, ErrorCode::kFencedInstanceId));
  }
  if (const auto sync = std::exchange(members_.at(member).sync, std::nullopt)) {
    protocol::SyncGroupResponse response;
    response.error_code = ErrorCode::kFencedInstanceId;
    scene.out.answer(*sync, std::move(response));
  }
}

// Otherwise a rebalance has answered it since, or the member came back once more.
bool Group::awaits(const RejoinFollows& written) const {
  return members_.contains(written.member) && members_.at(written.member).join == written.call;
}

void Group::rejoined(const Scene& scene, const RejoinFollows& written) {
  if (!awaits(written)) return;
  const auto join = members_.take_join(written.member);
  // The write may have taken longer than the session.
  if (!scene.step.timers().armed(members_.at(written.member).session))
    renew_session(scene, written.member);
  JoinGroupResponse response = joined(written.member);
  response.members.clear();
  const bool leads = members_.leader() == written.member;
  if (written.version < kSkipAssignmentFrom) {
    // A returning leader that could not be told to skip the assignment is told that another leads.
    response.leader = written.leader_id;
  } else if (leads) {
    response.skip_assignment = true;
    for (const auto& [number, other] : members_.all()) {
      response.members.push_back(
          {other.id, other.instance_id, other.metadata(protocol_.value_or(std::string()))});
    }
  }
  scene.out.answer(*join, std::move(response));
}

void Group::not_rejoined(const Scene& scene, const RejoinFollows& written, ErrorCode why) {
  if (!awaits(written)) return;
  const auto join = members_.take_join(written.member);
  MARK("group: a static member's return is not stored");
  members_.rename(written.member, written.id);
  members_.set_protocols(written.member, written.protocols);
  members_.at(written.member).rebalance_timeout_ms = written.rebalance_timeout_ms;
  members_.at(written.member).session_timeout_ms = written.session_timeout_ms;
  renew_session(scene, written.member);
  if (join) scene.out.answer(*join, refusal({}, why));
}

}  // namespace logarium::group
