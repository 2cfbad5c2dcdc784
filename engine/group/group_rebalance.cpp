// How a group gets from one generation to the next: who is waited for, and for how long.

#include <algorithm>
#include <utility>

#include "engine/base/ensure.hpp"
#include "engine/base/mark.hpp"
#include "engine/base/note_group.hpp"
#include "engine/config/rules.hpp"
#include "engine/group/group.hpp"

namespace logarium::group {

using protocol::ErrorCode;

namespace {
MemberRef ref_of(const std::string& member) {
  return member.empty() ? MemberRef() : member_ref(member);
}
}  // namespace

// Begins a rebalance, or ends the one under way if this was the member it waited for.
void Group::rebalance(const Scene& scene, const Cause& cause) {
  if (state_ != State::kPreparingRebalance) return prepare(scene, cause);
  // Nothing else shows that the member has lost its place.
  if (cause.reason == note::RebalanceReason::kMemberLeft ||
      cause.reason == note::RebalanceReason::kSessionExpired)
    scene.step.note(
        note::RebalanceStarted{ref_, Generation(generation_), cause.reason, ref_of(cause.member)});
  // The first members of a group wait for the delay to pass, not for each other.
  if (previous_ != State::kEmpty) rebalance_.wait_ended(cause.member, scene.step.now());
  join_if_complete(scene);
}

void Group::prepare(const Scene& scene, const Cause& cause) {
  const bool goes_on = state_ == State::kCompletingRebalance;
  if (goes_on) {
    MARK("group: a rebalance interrupts another");
    if (cause.reason == note::RebalanceReason::kSessionExpired)
      rebalance_.wait_ended(cause.member, scene.step.now());
    propagate(scene, ErrorCode::kRebalanceInProgress);
  }
  if (!goes_on) rebalance_.begin(scene.step.now());
  rebalance_.cause = cause.member;
  rebalance_.said = cause.said;
  rebalance_.waits_since = scene.step.now();
  scene.step.note(
      note::RebalanceStarted{ref_, Generation(generation_), cause.reason, ref_of(cause.member)});
  clear_owed_syncs(scene);
  const bool first = state_ == State::kEmpty;
  enter(scene, State::kPreparingRebalance);
  const Duration timeout = milliseconds(members_.rebalance_timeout_ms());
  if (first) {
    // Members of a new group start together; the first must not be assigned everything alone.
    came_during_delay_ = false;
    delay_ = scene.config.initial_rebalance_delay;
    delay_left_ = std::max(timeout - delay_, Duration{});
    scene.step.rearm(join_timer_, delay_, scene.cookie(GroupTimer::kInitialDelay, number_));
  } else if (members_.all_joined()) {
    complete_join(scene);
  } else {
    scene.step.rearm(join_timer_, timeout, scene.cookie(GroupTimer::kJoin, number_));
  }
}

void Group::join_if_complete(const Scene& scene) {
  if (previous_ == State::kEmpty || !members_.all_joined()) return;
  complete_join(scene);
}

void Group::extend_initial_delay(const Scene& scene) {
  if (!came_during_delay_ || delay_left_ == Duration{}) return complete_join(scene);
  came_during_delay_ = false;
  const Duration next = std::min(scene.config.initial_rebalance_delay, delay_left_);
  delay_left_ = std::max(delay_left_ - delay_, Duration{});
  delay_ = next;
  scene.step.rearm(join_timer_, delay_, scene.cookie(GroupTimer::kInitialDelay, number_));
}

void Group::complete_join(const Scene& scene) {
  scene.step.timers().cancel(join_timer_);
  std::vector<Number> late;
  for (const auto& [number, member] : members_.all()) {
    if (member.join) continue;
    rebalance_.wait_ended(member.id, scene.step.now());
    if (!member.instance_id) late.push_back(number);
  }
  MARK_IF(!late.empty(), "group: a member misses a rebalance");
  for (const Number number : late) remove(scene, number);
  if (!members_.empty() && !members_.elect_joined_leader()) {
    MARK("group: only absent static members are left");
    // Only static members are left, and none is back yet.
    // Their rebalance timeout may be 0, which must not keep the coordinator busy.
    constexpr Duration kWaitMin = milliseconds(100);
    scene.step.rearm(join_timer_, std::max(milliseconds(members_.rebalance_timeout_ms()), kWaitMin),
                     scene.cookie(GroupTimer::kJoin, number_));
    return;
  }
  ++generation_;
  if (!members_.empty()) return begin_generation(scene);
  protocol_.reset();
  read_subscriptions();
  enter(scene, State::kEmpty);
  scene.out.writes.push_back({{GroupMetadataRecord{{id_}, stored({})}}, NothingFollows{}});
}

void Group::begin_generation(const Scene& scene) {
  protocol_ = members_.select_protocol();
  read_subscriptions();
  enter(scene, State::kCompletingRebalance);
  rebalance_.waits_since = scene.step.now();
  for (const auto& [number, known] : members_.all()) {
    if (const auto join = members_.take_join(number)) scene.out.answer(*join, joined(number));
    Member& member = members_.at(number);
    member.is_new = false;
    member.owes_sync = true;
    ++owed_syncs_;
    renew_session(scene, number);
  }
  scene.step.rearm(sync_timer_, milliseconds(members_.rebalance_timeout_ms()),
                   scene.cookie(GroupTimer::kSync, number_));
}

// ---- assignments --------------------------------------------------------------------------------

void Group::sync(const Scene& scene, const Call& call, const protocol::SyncGroupRequest& request) {
  const auto refuse = [&](ErrorCode error) {
    protocol::SyncGroupResponse response;
    response.error_code = error;
    scene.out.answer(call.id, std::move(response));
  };
  const auto differs = [](const std::optional<std::string>& told,
                          const std::optional<std::string>& known) {
    return told && known && *told != *known;
  };
  if (state_ == State::kEmpty) return refuse(ErrorCode::kUnknownMemberId);
  const ErrorCode wrong = check_member(request.member_id, request.group_instance_id);
  if (wrong != ErrorCode::kNone) return refuse(wrong);
  if (request.generation_id != generation_) return refuse(ErrorCode::kIllegalGeneration);
  if (differs(request.protocol_type, protocol_type_) || differs(request.protocol_name, protocol_)) {
    return refuse(ErrorCode::kInconsistentGroupProtocol);
  }
  if (state_ == State::kPreparingRebalance) return refuse(ErrorCode::kRebalanceInProgress);
  const Number number = *members_.find(request.member_id);
  forget_owed_sync(scene, number);
  if (state_ == State::kStable) {
    protocol::SyncGroupResponse response;
    response.protocol_type = protocol_type_;
    response.protocol_name = protocol_;
    response.assignment = members_.at(number).assignment;
    return scene.out.answer(call.id, std::move(response));
  }
  // A repeated request takes the place of the first one, whose client gave it up.
  if (const auto before = std::exchange(members_.at(number).sync, call.id)) {
    MARK("group: a SyncGroup replaces a waiting one");
    protocol::SyncGroupResponse response;
    response.error_code = ErrorCode::kRebalanceInProgress;
    scene.out.answer(*before, std::move(response));
  }
  if (members_.leader() != number) return;
  rebalance_.wait_ended(request.member_id, scene.step.now());
  std::map<Number, Bytes> assignment;
  for (const auto& part : request.assignments) {
    if (const auto member = members_.find(part.member_id)) assignment[*member] = part.assignment;
  }
  scene.out.writes.push_back({{GroupMetadataRecord{{id_}, stored(assignment)}},
                              AssignmentFollows{number_, generation_, std::move(assignment)}});
}

void Group::assigned(const Scene& scene, const AssignmentFollows& written) {
  // Somebody may have joined or left meanwhile.
  if (written.generation != generation_) return;
  const auto part_of = [&written](Number member) {
    const auto part = written.assignment.find(member);
    return part == written.assignment.end() ? Bytes() : part->second;
  };
  const auto differs = [&](const auto& one) { return one.second.assignment != part_of(one.first); };
  // The leader assigned again while its first assignment, which the members now have, was written.
  if (state_ == State::kStable && std::ranges::any_of(members_.all(), differs))
    return rebalance(scene, {note::RebalanceReason::kLeaderRejoined});
  if (state_ != State::kCompletingRebalance) return;
  for (const auto& [number, member] : members_.all())
    members_.at(number).assignment = part_of(number);
  propagate(scene, ErrorCode::kNone);
  enter(scene, State::kStable);
  // Nobody waits for the only member, unless it has to take over from another.
  const bool alone = members_.size() == 1 && members_.find(rebalance_.slowest) &&
                     (rebalance_.cause.empty() || rebalance_.cause == rebalance_.slowest);
  scene.step.note(note::RebalanceCompleted{
      ref_, Generation(generation_), static_cast<std::int32_t>(members_.size()),
      ref_of(alone ? std::string() : rebalance_.slowest), scene.step.now() - rebalance_.began,
      alone ? Duration{} : rebalance_.waited});
}

void Group::not_assigned(const Scene& scene, const AssignmentFollows& written, ErrorCode why) {
  if (state_ != State::kCompletingRebalance || written.generation != generation_) return;
  MARK("group: an assignment is not stored");
  propagate(scene, why);
  rebalance(scene, {note::RebalanceReason::kAssignmentNotStored});
}

// Answers everybody who asked for an assignment. Sessions may have run out unheeded meanwhile, so
// they begin anew.
void Group::propagate(const Scene& scene, ErrorCode error) {
  for (const auto& [number, known] : members_.all()) {
    Member& member = members_.at(number);
    if (error != ErrorCode::kNone) member.assignment = {};
    const auto sync = std::exchange(member.sync, std::nullopt);
    if (!sync) continue;
    protocol::SyncGroupResponse response;
    response.error_code = error;
    response.assignment = member.assignment;
    if (error == ErrorCode::kNone) {
      response.protocol_type = protocol_type_;
      response.protocol_name = protocol_;
    }
    scene.out.answer(*sync, std::move(response));
    renew_session(scene, number);
  }
}

void Group::forget_owed_sync(const Scene& scene, Number member) {
  if (!std::exchange(members_.at(member).owes_sync, false)) return;
  if (--owed_syncs_ == 0) scene.step.timers().cancel(sync_timer_);
}

void Group::clear_owed_syncs(const Scene& scene) {
  for (const auto& [number, member] : members_.all()) members_.at(number).owes_sync = false;
  owed_syncs_ = 0;
  scene.step.timers().cancel(sync_timer_);
}

// Members that were told of the generation and never asked for their part hold partitions that
// nobody reads.
void Group::drop_late_syncs(const Scene& scene) {
  if (!scene.config.rules.on(Rule::kExpectSyncs)) return;
  std::vector<Number> late;
  for (const auto& [number, member] : members_.all()) {
    if (member.owes_sync) late.push_back(number);
  }
  if (late.empty()) return;
  MARK("group: a member never asks for its assignment");
  // Without the leader's assignment nobody has one.
  const bool no_leader = std::find(late.begin(), late.end(), members_.leader()) != late.end();
  const std::string who = no_leader ? members_.leader_id() : members_.at(late.front()).id;
  if (no_leader) rebalance_.wait_ended(who, scene.step.now());
  for (const Number number : late) remove(scene, number);
  prepare(scene, {note::RebalanceReason::kNoSyncInTime, who});
}

}  // namespace logarium::group
