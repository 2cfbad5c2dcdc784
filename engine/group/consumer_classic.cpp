// Members of the classic protocol in a group of the newer one, while its applications are being
// updated. JoinGroup takes the place of the heartbeat that tells and is told; a member is asked to
// join again whenever it has a step to make. No member leads, nobody waits for another.

#include <algorithm>
#include <set>
#include <utility>

#include "engine/base/note_values.hpp"
#include "engine/group/consumer_draft.hpp"
#include "engine/group/consumer_group.hpp"
#include "engine/group/leave_response.hpp"
#include "engine/group/protocol_change.hpp"
#include "engine/protocol/consumer_protocol.hpp"

namespace logarium::group {

using protocol::ErrorCode;
using protocol::JoinGroupResponse;
using protocol::SyncGroupResponse;

namespace {

constexpr std::int16_t kIdIsGivenFirstFrom = 4;  // KIP-394

void refuse_join(const Scene& scene, const Call& call, ErrorCode error, std::string member) {
  JoinGroupResponse response;
  response.error_code = error;
  response.member_id = std::move(member);
  scene.out.answer(call.id, std::move(response));
}

ReplyFollows join_reply(const Call& call, const std::string& member, std::int32_t generation,
                        const std::string& assignor) {
  auto response = std::make_shared<JoinGroupResponse>();
  response->member_id = member;
  response->generation_id = generation;
  response->protocol_type = std::string(protocol::kConsumerProtocolType);
  response->protocol_name = assignor;
  return {call.id, call.body, call.version, std::move(response)};
}

MemberValue updated(MemberValue about, const Call& call, const protocol::JoinGroupRequest& request,
                    const protocol::ConsumerProtocolSubscription& subscription) {
  if (request.group_instance_id) about.instance_id = request.group_instance_id;
  if (subscription.rack_id) about.rack_id = subscription.rack_id;
  about.client_id = call.client_id;
  about.client_host = call.client_host;
  about.subscribed_topic_names = subscription.topics;
  about.subscribed_topic_regex.reset();
  about.server_assignor.reset();
  about.rebalance_timeout_ms =
      request.rebalance_timeout_ms < 0 ? request.session_timeout_ms : request.rebalance_timeout_ms;
  ClassicMemberValue& classic = about.classic_member_metadata.emplace();
  classic.session_timeout_ms = request.session_timeout_ms;
  for (const auto& one : request.protocols) {
    classic.supported_protocols.push_back({one.name, one.metadata});
  }
  return about;
}

}  // namespace

// Whether all members of the classic protocol know an assignor that the request names.
bool ConsumerGroup::supports(const protocol::JoinGroupRequest& request) const {
  if (request.protocol_type != protocol::kConsumerProtocolType) return false;
  return std::any_of(request.protocols.begin(), request.protocols.end(), [&](const auto& one) {
    return std::all_of(members_.begin(), members_.end(), [&](const auto& member) {
      if (!member.second.is_classic()) return true;
      const auto& known = member.second.about.classic_member_metadata->supported_protocols;
      return std::any_of(known.begin(), known.end(),
                         [&one](const auto& other) { return other.name == one.name; });
    });
  });
}

ErrorCode ConsumerGroup::begin(Draft& draft, const protocol::JoinGroupRequest& request) const {
  const std::string* holder = holder_of(request.group_instance_id);
  if (request.group_instance_id && request.member_id.empty()) {
    if (holder != nullptr) draft.replace(id_, *holder, members_.at(*holder));
    return ErrorCode::kNone;
  }
  if (request.group_instance_id) {
    const ErrorCode wrong = check_member(request.member_id, request.group_instance_id);
    if (wrong != ErrorCode::kNone) return wrong;
  }
  const auto at = members_.find(draft.id);
  if (at != members_.end()) draft.take(at->second);
  return ErrorCode::kNone;
}

void ConsumerGroup::join(const Scene& scene, const Call& call,
                         const protocol::JoinGroupRequest& request) {
  restrict_patterns(call, request.member_id);
  const bool known =
      members_.contains(request.member_id) || holder_of(request.group_instance_id) != nullptr;
  if (!known && members_.size() >= static_cast<std::size_t>(scene.config.consumer_size_max)) {
    return refuse_join(scene, call, ErrorCode::kGroupMaxSizeReached, {});
  }
  const auto subscription = request.protocols.empty()
                                ? Result<protocol::ConsumerProtocolSubscription>(Error{"none"})
                                : protocol::decode_subscription(request.protocols[0].metadata);
  const bool may_migrate = scene.config.may_upgrade || scene.config.may_downgrade;
  if (!may_migrate || !supports(request) || !subscription) {
    return refuse_join(scene, call, ErrorCode::kInconsistentGroupProtocol, request.member_id);
  }
  Draft draft;
  draft.id = request.member_id.empty() ? to_string(scene.step.random().uuid()) : request.member_id;
  if (request.member_id.empty() && !request.group_instance_id &&
      call.version >= kIdIsGivenFirstFrom) {
    return refuse_join(scene, call, ErrorCode::kMemberIdRequired, draft.id);
  }
  ErrorCode wrong = begin(draft, request);
  // It was expelled, and others may have what it still reads: it is to begin anew. Kafka lets it
  // in.
  const bool expelled = draft.is_new() && draft.replaced.empty() && !request.member_id.empty() &&
                        !subscription.value().owned_partitions.empty();
  if (wrong == ErrorCode::kNone && expelled) wrong = ErrorCode::kUnknownMemberId;
  if (wrong != ErrorCode::kNone) return refuse_join(scene, call, wrong, request.member_id);
  draft.about = updated(std::move(draft.about), call, request, subscription.value());
  const Reading before = draft.reading;
  plan(scene, draft);
  if (downgrade_with(scene, call, draft)) return;
  const PartitionSet owned = by_id(subscription.value().owned_partitions, scene.image);
  draft.reading = next_step(before, draft.goal(), claims_, owned, scene.config.rules);
  if (draft.is_new() || draft.reading != before) draft.store_reading(id_);
  if (const auto at = members_.find(draft.id); at != members_.end()) {
    renew_session(scene, at->second);
    scene.step.timers().cancel(at->second.task);
    expect(scene, at->second, GroupTimer::kSync);
  }
  draft.write.follows = join_reply(call, draft.id, draft.reading.epoch, request.protocols[0].name);
  scene.out.writes.push_back(std::move(draft.write));
}

// The group becomes classic when a static member replaces its last KIP-848 member. It rebalances
// unless the target assignment is up to date and all other members have reached it.
bool ConsumerGroup::downgrade_with(const Scene& scene, const Call& call, const Draft& draft) {
  if (draft.replaced.empty() || members_.at(draft.replaced).is_classic()) return false;
  std::vector<RemainingMember> remaining = members_except(*this, {draft.replaced});
  Write write;
  write.keeps_assignment =
      draft.epoch == target_epoch_ &&
      std::all_of(remaining.begin(), remaining.end(),
                  [this](const RemainingMember& one) { return has_arrived(members_.at(one.id)); });
  remaining.push_back({draft.id, draft.about, members_.at(draft.replaced).target});
  if (!may_become_classic(scene, remaining)) return false;
  GroupMetadataRecord classic = in_classic_protocol(scene, *this, remaining);
  write.follows = join_reply(call, draft.id, epoch_, *classic.value->protocol);
  write.changes = tombstones();
  write.changes.push_back(std::move(classic));
  scene.out.writes.push_back(std::move(write));
  return true;
}

// The member of a request that is not its first.
ErrorCode ConsumerGroup::check_classic(const std::string& member,
                                       const std::optional<std::string>& instance,
                                       std::int32_t generation) const {
  const ErrorCode wrong = check_member(member, instance);
  if (wrong != ErrorCode::kNone) return wrong;
  return members_.at(member).is_classic() ? admit(member, generation) : ErrorCode::kUnknownMemberId;
}

// Whether a JoinGroup would find or compute a newer target assignment than the member has.
bool ConsumerGroup::is_behind(const Scene& scene, const ConsumerMember& member) const {
  return member.reading.epoch < target_epoch_ ||
         (member.reading.epoch < epoch_ && may_assign(scene));
}

// Whether a JoinGroup would find that the group's topics have changed (KAFKA-21458).
bool ConsumerGroup::has_other_topics(const Scene& scene) {
  if (!topics_changed_ || !may_assign(scene)) return false;
  interests_.resolve(scene.image);
  topics_changed_ = hash_of(interests_.partitions(scene.image, {}, std::nullopt)) != topics_hash_;
  return topics_changed_;
}

void ConsumerGroup::expect(const Scene& scene, ConsumerMember& member, GroupTimer task) {
  if (scene.step.timers().armed(member.task)) return;
  member.task = scene.step.arm(milliseconds(member.about.rebalance_timeout_ms),
                               scene.cookie(task, number_, member.number));
}

void ConsumerGroup::sync(const Scene& scene, const Call& call,
                         const protocol::SyncGroupRequest& request) {
  const auto refuse = [&](ErrorCode error) {
    SyncGroupResponse response;
    response.error_code = error;
    scene.out.answer(call.id, std::move(response));
  };
  const ErrorCode wrong =
      check_classic(request.member_id, request.group_instance_id, request.generation_id);
  if (wrong != ErrorCode::kNone) return refuse(wrong);
  ConsumerMember& member = members_.at(request.member_id);
  const auto& classic = *member.about.classic_member_metadata;
  const bool other_type =
      request.protocol_type && *request.protocol_type != protocol::kConsumerProtocolType;
  const bool other_name =
      request.protocol_name && *request.protocol_name != classic.supported_protocols.front().name;
  if (other_type || other_name) return refuse(ErrorCode::kInconsistentGroupProtocol);
  scene.step.timers().cancel(member.task);
  if (is_behind(scene, member) && member.reading.state != MemberState::kUnrevoked) {
    expect(scene, member, GroupTimer::kJoin);
    return refuse(ErrorCode::kRebalanceInProgress);
  }
  renew_session(scene, member);
  auto response = std::make_shared<SyncGroupResponse>();
  response->protocol_type = request.protocol_type;
  response->protocol_name = request.protocol_name;
  response->assignment = assignment_for(classic.supported_protocols.front().metadata,
                                        member.reading.assigned, scene.image);
  scene.out.writes.push_back(
      {{}, ReplyFollows{call.id, call.body, call.version, std::move(response)}});
}

ErrorCode ConsumerGroup::heartbeat(const Scene& scene, const protocol::HeartbeatRequest& request) {
  const ErrorCode wrong =
      check_classic(request.member_id, request.group_instance_id, request.generation_id);
  if (wrong != ErrorCode::kNone) return wrong;
  ConsumerMember& member = members_.at(request.member_id);
  renew_session(scene, member);
  const bool can_step =
      is_behind(scene, member) || member.reading.state == MemberState::kUnrevoked ||
      (member.reading.state == MemberState::kUnreleased &&
       !waits_for_others(member.reading, member.target, claims_, scene.config.rules)) ||
      has_other_topics(scene);
  if (!can_step) return ErrorCode::kNone;
  expect(scene, member, GroupTimer::kJoin);
  return ErrorCode::kRebalanceInProgress;
}

void ConsumerGroup::leave(const Scene& scene, const Call& call, const Group::Leaving& leaving) {
  Group::Left left;
  std::set<std::string> gone;
  std::vector<Cause> causes;
  for (const auto& who : leaving) {
    const std::string* holder = holder_of(who.group_instance_id);
    // An administrator removes a static member by its instance id alone.
    const std::string& id = holder != nullptr && who.member_id.empty() ? *holder : who.member_id;
    const ErrorCode error = check_member(id, who.group_instance_id);
    left.push_back({who.member_id, who.group_instance_id, error});
    if (error != ErrorCode::kNone || !gone.insert(id).second) continue;
    causes.push_back({note::RebalanceReason::kMemberLeft, id, who.reason.value_or(std::string())});
  }
  Write write{{}, ReplyFollows{call.id, call.body, call.version, leave_response(call, left)}};
  if (!causes.empty()) remove_from(scene, write, causes);
  scene.out.writes.push_back(std::move(write));
}

}  // namespace logarium::group
