#include "engine/group/group.hpp"

#include <utility>

#include "engine/base/ensure.hpp"
#include "engine/base/mark.hpp"
#include "engine/base/note_group.hpp"
#include "engine/base/state_visitor.hpp"
#include "engine/config/rules.hpp"
#include "engine/protocol/consumer_protocol.hpp"

namespace logarium::group {

using protocol::ErrorCode;

namespace {
std::optional<std::string> unless_empty(const std::string& text) {
  return text.empty() ? std::nullopt : std::optional(text);
}

note::GroupState note_of(Group::State state) {
  switch (state) {
    case Group::State::kEmpty:
      return note::GroupState::kEmpty;
    case Group::State::kPreparingRebalance:
      return note::GroupState::kPreparingRebalance;
    case Group::State::kCompletingRebalance:
      return note::GroupState::kCompletingRebalance;
    case Group::State::kStable:
      return note::GroupState::kStable;
  }
  ENSURE(false && "a state of a group");
  return {};
}
}  // namespace

std::string_view name_of(Group::State state) {
  switch (state) {
    case Group::State::kEmpty:
      return "Empty";
    case Group::State::kPreparingRebalance:
      return "PreparingRebalance";
    case Group::State::kCompletingRebalance:
      return "CompletingRebalance";
    case Group::State::kStable:
      return "Stable";
  }
  ENSURE(false && "a state of a group");
  return {};
}

Group::Group(std::string id, GroupNumber number, WallTime now)
    : id_(std::move(id)), ref_(group_ref(id_)), number_(number), state_since_(now) {}

Group::Group(std::string id, GroupNumber number, const GroupMetadataValue& stored)
    : id_(std::move(id)),
      ref_(group_ref(id_)),
      number_(number),
      state_(stored.members.empty() ? State::kEmpty : State::kStable),
      state_since_(WallTime{(milliseconds(1) * stored.current_state_timestamp).ns}),
      generation_(stored.generation),
      protocol_type_(unless_empty(stored.protocol_type)),
      protocol_(stored.protocol) {
  for (const auto& one : stored.members) {
    Member member;
    member.id = one.member_id;
    member.instance_id = one.group_instance_id;
    member.client_id = one.client_id;
    member.client_host = one.client_host;
    member.session_timeout_ms = one.session_timeout;
    member.rebalance_timeout_ms =
        one.rebalance_timeout < 0 ? one.session_timeout : one.rebalance_timeout;
    member.protocols = {{protocol_.value_or(std::string()), one.subscription}};
    member.assignment = one.assignment;
    members_.add(std::move(member));
  }
  if (stored.leader) members_.set_leader(members_.find(*stored.leader));
  read_subscriptions();
}

void Rebalance::describe(StateVisitor& v) const {
  visit(v, "cause", cause), visit(v, "said", said), visit(v, "began", began),
      visit(v, "waits since", waits_since);
  visit(v, "slowest", slowest), visit(v, "waited", waited);
}

// ---- members ------------------------------------------------------------------------------------

ErrorCode Group::check_member(const std::string& id,
                              const std::optional<std::string>& instance) const {
  if (instance) {
    const std::optional<Number> holder = members_.find_instance(*instance);
    if (!holder) return ErrorCode::kUnknownMemberId;
    if (members_.at(*holder).id != id) {
      MARK("group: a static member is fenced");
      return ErrorCode::kFencedInstanceId;
    }
  }
  return members_.find(id) ? ErrorCode::kNone : ErrorCode::kUnknownMemberId;
}

ErrorCode Group::heartbeat(const Scene& scene, const protocol::HeartbeatRequest& request) {
  const ErrorCode wrong = check_member(request.member_id, request.group_instance_id);
  if (wrong != ErrorCode::kNone) return wrong;
  if (request.generation_id != generation_) {
    MARK("group: a heartbeat has an old generation");
    return ErrorCode::kIllegalGeneration;
  }
  renew_session(scene, *members_.find(request.member_id));
  return state_ == State::kPreparingRebalance ? ErrorCode::kRebalanceInProgress : ErrorCode::kNone;
}

Group::Left Group::leave(const Scene& scene, const Leaving& leaving) {
  Left left;
  std::optional<std::string> gone;
  std::string said;
  for (const auto& who : leaving) {
    auto& result = left.emplace_back();
    result.member_id = who.member_id;
    result.group_instance_id = who.group_instance_id;
    if (const auto pending = members_.find_pending(who.member_id)) {
      scene.step.timers().cancel(members_.pending(*pending)->session);
      members_.remove_pending(*pending);
      gone = who.member_id;
      continue;
    }
    // An administrator removes a static member by its instance id alone.
    const bool by_instance = who.member_id.empty() && who.group_instance_id;
    const auto member =
        by_instance ? members_.find_instance(*who.group_instance_id) : members_.find(who.member_id);
    if (!by_instance) result.error_code = check_member(who.member_id, who.group_instance_id);
    if (by_instance && !member) result.error_code = ErrorCode::kUnknownMemberId;
    if (result.error_code != ErrorCode::kNone) continue;
    gone = members_.at(*member).id;
    said = who.reason.value_or("");
    remove(scene, *member);
  }
  if (gone && state_ != State::kEmpty) {
    rebalance(scene, {note::RebalanceReason::kMemberLeft, *gone, std::move(said)});
  }
  return left;
}

ErrorCode Group::admit(const std::string& member, const std::optional<std::string>& instance,
                       std::int32_t generation) const {
  const ErrorCode wrong = check_member(member, instance);
  if (wrong != ErrorCode::kNone) return wrong;
  return generation == generation_ ? ErrorCode::kNone : ErrorCode::kIllegalGeneration;
}

ErrorCode Group::admit_commit(const Scene& scene, const protocol::OffsetCommitRequest& request) {
  const std::int32_t generation = request.generation_id_or_member_epoch;
  // Offsets of an administrator, or of a consumer that assigns partitions to itself.
  if (generation < 0 && state_ == State::kEmpty) return ErrorCode::kNone;
  const bool is_member = generation >= 0 || !request.member_id.empty() || request.group_instance_id;
  if (!is_member) {
    return state_ == State::kEmpty ? ErrorCode::kNone : ErrorCode::kUnknownMemberId;
  }
  if (!scene.config.rules.on(Rule::kCommitInCurrentGeneration)) return ErrorCode::kNone;
  const ErrorCode wrong = admit(request.member_id, request.group_instance_id, generation);
  MARK_IF(wrong != ErrorCode::kNone, "group: a commit comes from an expelled member");
  if (wrong != ErrorCode::kNone) return wrong;
  // The member knows the generation, but not yet what it owns there.
  if (state_ == State::kCompletingRebalance) {
    MARK("group: a commit arrives before the assignment");
    return ErrorCode::kRebalanceInProgress;
  }
  renew_session(scene, *members_.find(request.member_id));
  return ErrorCode::kNone;
}

void Group::renew_session(const Scene& scene, Number member) {
  scene.step.rearm(members_.at(member).session,
                   milliseconds(members_.at(member).session_timeout_ms),
                   scene.cookie(GroupTimer::kSession, number_, member));
}

// Takes the member out without a rebalance; what it waits for is answered, so that a client that
// is still there comes again.
void Group::remove(const Scene& scene, Number member) {
  if (const auto join = members_.take_join(member)) {
    protocol::JoinGroupResponse response;
    response.error_code = ErrorCode::kUnknownMemberId;
    scene.out.answer(*join, std::move(response));
  }
  if (const auto sync = std::exchange(members_.at(member).sync, std::nullopt)) {
    protocol::SyncGroupResponse response;
    response.error_code = ErrorCode::kUnknownMemberId;
    scene.out.answer(*sync, std::move(response));
  }
  forget_owed_sync(scene, member);
  scene.step.timers().cancel(members_.at(member).session);
  members_.remove(member);
}

// As in Kafka, the member still counts as waiting.
void Group::refuse_waiting(const Scene& scene, CallId call, ErrorCode why) const {
  const auto refuse = [&](auto response) {
    response.error_code = why;
    scene.out.answer(call, std::move(response));
    scene.out.refused.insert(call);
  };
  for (const auto& [number, member] : members_.all()) {
    MARK_IF(member.join == call, "group: a JoinGroup fails with earlier writes");
    if (member.join == call) refuse(protocol::JoinGroupResponse());
    if (member.sync == call) refuse(protocol::SyncGroupResponse());
  }
}

void Group::expire_session(const Scene& scene, Number number) {
  Cause cause{note::RebalanceReason::kSessionExpired};
  if (const Members::Pending* pending = members_.pending(number)) {
    MARK("group: a member never uses its new id");
    cause.member = pending->id;
    members_.remove_pending(number);
    if (state_ == State::kPreparingRebalance) rebalance(scene, cause);
    return;
  }
  if (!scene.config.rules.on(Rule::kExpireSilentMembers)) return;
  const Member& member = members_.at(number);
  // Who waits for the group cannot be expected to send heartbeats.
  const bool waits = !member.is_new && (member.join || member.sync);
  MARK_IF(waits, "group: a member waits longer than its session");
  if (waits && scene.config.rules.on(Rule::kKeepWaitingMembers)) return;
  MARK("group: a classic session expires");
  cause.member = member.id;
  remove(scene, number);
  rebalance(scene, cause);
}

void Group::on_timer(const Scene& scene, GroupTimer timer, Number member) {
  switch (timer) {
    case GroupTimer::kSession:
      return expire_session(scene, member);
    case GroupTimer::kInitialDelay:
      return extend_initial_delay(scene);
    case GroupTimer::kJoin:
      return complete_join(scene);
    case GroupTimer::kSync:
      return drop_late_syncs(scene);
    case GroupTimer::kRevocation:
    case GroupTimer::kCommitTimeout:
    case GroupTimer::kExpireOffsets:
      ENSURE(false && "a timer that no group sets");
  }
}

void Group::enter(const Scene& scene, State state) {
  previous_ = std::exchange(state_, state);
  state_since_ = scene.step.wall();
  note_state(scene, note_of(state));
}

void Group::note_state(const Scene& scene, note::GroupState state) const {
  scene.step.note(note::GroupStateChanged{ref_, state, Generation(generation_),
                                          static_cast<std::int32_t>(members_.size())});
}

// ---- subscriptions ------------------------------------------------------------------------------

void Group::read_subscriptions() {
  topics_.reset();
  if (!is_of_consumers()) return;
  std::set<std::string> topics;
  for (const auto& [number, member] : members_.all()) {
    const auto subscription =
        protocol::decode_subscription(member.metadata(protocol_.value_or(std::string())));
    if (!subscription) return;
    topics.insert(subscription.value().topics.begin(), subscription.value().topics.end());
  }
  topics_ = std::move(topics);
}

bool Group::is_of_consumers() const { return protocol_type_ == protocol::kConsumerProtocolType; }

bool Group::subscribes(const std::string& topic) const {
  return topics_ ? topics_->contains(topic) : is_of_consumers();
}

// ---- records and loading ------------------------------------------------------------------------

GroupMetadataValue Group::stored(const std::map<Number, Bytes>& assignment) const {
  GroupMetadataValue value;
  value.protocol_type = protocol_type_.value_or(std::string());
  value.generation = generation_;
  value.protocol = protocol_;
  if (members_.leader()) value.leader = members_.leader_id();
  value.current_state_timestamp = state_since_.unix_ms();
  for (const auto& [number, member] : members_.all()) {
    auto& one = value.members.emplace_back();
    one.member_id = member.id;
    one.group_instance_id = member.instance_id;
    one.client_id = member.client_id;
    one.client_host = member.client_host;
    one.rebalance_timeout = member.rebalance_timeout_ms;
    one.session_timeout = member.session_timeout_ms;
    one.subscription = member.metadata(protocol_.value_or(std::string()));
    const auto part = assignment.find(number);
    if (part != assignment.end()) one.assignment = part->second;
  }
  return value;
}

void Group::tell_state(const Scene& scene) const { note_state(scene, note_of(state_)); }

void Group::begin_sessions(const Scene& scene) {
  tell_state(scene);
  for (const auto& [number, member] : members_.all()) renew_session(scene, number);
  if (members_.size() > static_cast<std::size_t>(scene.config.size_max)) {
    MARK("group: a loaded group is too large");
    prepare(scene, {note::RebalanceReason::kGroupTooLarge});
  }
}

void Group::end(const Scene& scene, ErrorCode why) {
  Timers& timers = scene.step.timers();
  timers.cancel(join_timer_);
  timers.cancel(sync_timer_);
  for (const auto& [number, known] : members_.all()) {
    Member& member = members_.at(number);
    timers.cancel(member.session);
    if (const auto join = members_.take_join(number)) {
      protocol::JoinGroupResponse response;
      response.error_code = why;
      response.member_id = member.id;
      scene.out.answer(*join, std::move(response));
    }
    if (const auto sync = std::exchange(member.sync, std::nullopt)) {
      protocol::SyncGroupResponse response;
      response.error_code = why;
      scene.out.answer(*sync, std::move(response));
    }
  }
  members_.cancel_pending(timers);
}

void Group::gather(const Scene& scene) {
  begin_sessions(scene);
  prepare(scene, {note::RebalanceReason::kProtocolChanged});
}

void Group::die(const Scene& scene) {
  // Members that are still there belong to a group of the newer protocol now, and join it.
  end(scene, members_.empty() ? ErrorCode::kGroupIdNotFound : ErrorCode::kRebalanceInProgress);
  if (members_.empty()) note_state(scene, note::GroupState::kDead);
}

// ---- telling ------------------------------------------------------------------------------------

protocol::DescribeGroupsResponse::DescribedGroup Group::described() const {
  protocol::DescribeGroupsResponse::DescribedGroup group;
  group.group_id = id_;
  group.group_state = std::string(name_of(state_));
  group.protocol_type = protocol_type_.value_or(std::string());
  const bool stable = state_ == State::kStable;
  if (stable) group.protocol_data = protocol_.value_or(std::string());
  for (const auto& [number, member] : members_.all()) {
    auto& one = group.members.emplace_back();
    one.member_id = member.id;
    one.group_instance_id = member.instance_id;
    one.client_id = member.client_id;
    one.client_host = member.client_host;
    if (stable) one.member_metadata = member.metadata(protocol_.value_or(std::string()));
    one.member_assignment = member.assignment;
  }
  return group;
}

void Group::describe(StateVisitor& v) const {
  visit(v, "id", id_), visit(v, "number", number_), visit(v, "state", state_);
  visit(v, "previous", previous_), visit(v, "since", state_since_);
  visit(v, "generation", generation_), visit(v, "protocol type", protocol_type_);
  visit(v, "protocol", protocol_), visit(v, "topics", topics_), visit(v, "members", members_);
  visit(v, "rebalance", rebalance_), visit(v, "owed syncs", owed_syncs_),
      visit(v, "came during delay", came_during_delay_);
  visit(v, "delay", delay_), visit(v, "delay left", delay_left_);
}

}  // namespace logarium::group
