// What a heartbeat of the newer protocol changes: a member joins, wants other topics, gives up and
// gets partitions, or leaves. All its records go into one batch, so that a coordinator that reads
// them knows a whole decision or nothing of it.

#include <algorithm>
#include <map>
#include <set>
#include <utility>

#include "engine/base/mark.hpp"
#include "engine/base/note_group.hpp"
#include "engine/config/narrow.hpp"
#include "engine/config/rules.hpp"
#include "engine/group/consumer_draft.hpp"
#include "engine/group/consumer_group.hpp"
#include "engine/group/protocol_change.hpp"
#include "engine/metadata/image.hpp"
#include "engine/protocol/error_response.hpp"

namespace logarium::group {

using note::RebalanceReason;
using protocol::ConsumerGroupHeartbeatResponse;
using protocol::ErrorCode;

namespace {

void refuse(const Scene& scene, const Call& call, ErrorCode error, std::string why) {
  scene.out.answers.push_back(
      {call.id, protocol::error_response(*call.body, call.version, error, std::move(why))});
}

// What comes later in a request than in the first one: only what has changed.
void update(MemberValue& about, const Call& call,
            const protocol::ConsumerGroupHeartbeatRequest& request) {
  if (request.instance_id) about.instance_id = request.instance_id;
  if (request.rack_id) about.rack_id = request.rack_id;
  if (request.rebalance_timeout_ms != -1) about.rebalance_timeout_ms = request.rebalance_timeout_ms;
  if (request.server_assignor) about.server_assignor = request.server_assignor;
  if (request.subscribed_topic_names) {
    about.subscribed_topic_names = *request.subscribed_topic_names;
  }
  if (request.subscribed_topic_regex) about.subscribed_topic_regex = request.subscribed_topic_regex;
  about.client_id = call.client_id;
  about.client_host = call.client_host;
  about.classic_member_metadata.reset();
}

bool brings_news(const protocol::ConsumerGroupHeartbeatRequest& request) {
  return request.instance_id || request.rack_id || request.rebalance_timeout_ms != -1 ||
         request.server_assignor || request.subscribed_topic_names ||
         request.subscribed_topic_regex || request.topic_partitions;
}

// A member may always rejoin with epoch 0, as it does after it was fenced. The answer to a request
// in an older epoch was lost if the member owns no more than it was given.
ErrorCode check_epoch(const Rules& rules, const Reading& known, std::int32_t epoch,
                      const std::optional<PartitionSet>& owned) {
  if (epoch == 0 || epoch == known.epoch) return ErrorCode::kNone;
  const bool repeated =
      epoch < known.epoch && epoch == known.previous_epoch && owned &&
      std::includes(known.assigned.begin(), known.assigned.end(), owned->begin(), owned->end());
  MARK_IF(repeated, "group: a heartbeat has the previous member epoch");
  MARK_IF(!repeated, "group: a member epoch is fenced");
  return repeated && rules.on(Rule::kAcceptPreviousMemberEpoch) ? ErrorCode::kNone
                                                                : ErrorCode::kFencedMemberEpoch;
}

std::string_view text_of(ErrorCode error) {
  switch (error) {
    case ErrorCode::kUnknownMemberId:
      return "The group does not have this member.";
    case ErrorCode::kUnreleasedInstanceId:
      return "Another member has this instance id and has not left.";
    case ErrorCode::kFencedInstanceId:
      return "Another member has taken this instance id.";
    default:
      return "The member's epoch is not the one that the group knows: it gives up its partitions "
             "and joins anew.";
  }
}

}  // namespace

void ConsumerGroup::answer(const Scene& scene, const Call& call, const HeartbeatRequest& request,
                           Draft& draft, bool reading_changed) {
  auto response = std::make_shared<ConsumerGroupHeartbeatResponse>();
  response->member_id = draft.id;
  response->member_epoch = draft.reading.epoch;
  response->heartbeat_interval_ms = capped_int32(config(scene).consumer_heartbeat_interval_ms);
  const bool subscribes = request.subscribed_topic_names || request.subscribed_topic_regex;
  const bool complete = request.member_epoch == 0 || (request.rebalance_timeout_ms != -1 &&
                                                      subscribes && request.topic_partitions);
  if (complete || reading_changed) {
    response->assignment.emplace().topic_partitions =
        to_topics<protocol::ConsumerGroupTopicPartitions>(draft.reading.assigned);
  }
  draft.write.follows = ReplyFollows{call.id, call.body, call.version, std::move(response)};
  scene.out.writes.push_back(std::move(draft.write));
}

// Finds the member that the request is of, or begins a new one.
ErrorCode ConsumerGroup::begin(const Rules& rules, Draft& draft, const HeartbeatRequest& request,
                               const std::optional<PartitionSet>& owned) const {
  const bool joins = request.member_epoch == 0;
  const std::string* holder = holder_of(request.instance_id);
  if (request.instance_id && joins && holder != nullptr) {
    const ConsumerMember& before = members_.at(*holder);
    if (before.is_classic() || before.reading.epoch == kLeavesForAWhile) {
      MARK("group: a KIP-848 static member returns");
      draft.replace(id_, *holder, before);
      return ErrorCode::kNone;
    }
    // Since Kafka 4.4.1 the holder itself may join again, as after a lost response.
    if (*holder != request.member_id) {
      MARK("group: an instance id is not released yet");
      return ErrorCode::kUnreleasedInstanceId;
    }
  }
  if (!joins) {
    const ErrorCode wrong = check_member(request.member_id, request.instance_id);
    if (wrong != ErrorCode::kNone) return wrong;
  }
  const auto at = members_.find(request.member_id);
  if (at == members_.end()) return ErrorCode::kNone;
  draft.take(at->second);
  return check_epoch(rules, at->second.reading, request.member_epoch, owned);
}

void ConsumerGroup::restrict_patterns(const Call& call, const std::string& member) {
  if (call.topic_filter == nullptr) return;
  const auto known = members_.find(member);
  const auto own = known == members_.end() ? std::nullopt : std::optional(known->second.interest);
  if (interests_.use_filter(call.topic_filter, own)) topics_changed_ = true;
}

void ConsumerGroup::heartbeat(const Scene& scene, const Call& call,
                              const HeartbeatRequest& request) {
  restrict_patterns(call, request.member_id);
  if (request.member_epoch < 0) return leave(scene, call, request);
  const auto known = members_.find(request.member_id);
  const bool rests = known != members_.end() && has_arrived(known->second) &&
                     epoch_ == target_epoch_ && !topics_changed_ && !known->second.is_classic();
  std::optional<PartitionSet> owned;
  if (request.topic_partitions) owned = to_set(*request.topic_partitions);
  // Most heartbeats: nothing is new on either side.
  if (rests && request.member_epoch == known->second.reading.epoch && !brings_news(request)) {
    renew_session(scene, known->second);
    Draft same;
    same.id = request.member_id;
    same.reading.epoch = request.member_epoch;
    return answer(scene, call, request, same, false);
  }
  Draft draft;
  // Before version 1 of the request a member gets its id from the coordinator.
  draft.id = request.member_id.empty() ? to_string(scene.step.random().uuid()) : request.member_id;
  const ErrorCode wrong = begin(scene.config.rules, draft, request, owned);
  if (wrong != ErrorCode::kNone) return refuse(scene, call, wrong, std::string(text_of(wrong)));
  const bool lost = draft.reading.state == MemberState::kUnknown;
  if (lost && (!owned || !owned->empty())) {
    return refuse(scene, call, ErrorCode::kFencedMemberEpoch,
                  "The member's state was written by a newer coordinator: it joins anew.");
  }
  if (lost) draft.reading.state = MemberState::kStable, draft.reading.epoch = 0;
  if (ConsumerMember* member = known == members_.end() ? nullptr : &known->second) {
    renew_session(scene, *member);
  }
  update(draft.about, call, request);
  const Reading before = draft.reading;
  plan(scene, draft);
  draft.reading = next_step(before, draft.goal(), claims_, owned, scene.config.rules);
  if (draft.is_new() || draft.reading != before) draft.store_reading(id_);
  answer(scene, call, request, draft, draft.reading.assigned != before.assigned);
}

// KIP-1263. As in Kafka, a wall clock that went back delays the next assignment by that much.
bool ConsumerGroup::may_assign(const Scene& scene) const {
  const std::int64_t interval = config(scene).consumer_assignment_interval_ms;
  return interval == 0 || target_timestamp_ == 0 ||
         scene.step.wall().unix_ms() - interval >= target_timestamp_;
}

// What the member's news mean for the group: perhaps a new epoch, and then a new target for all.
void ConsumerGroup::plan(const Scene& scene, Draft& draft) {
  if (topics_changed_) interests_.resolve(scene.image);
  const Interests::Number interest = interests_.number_of(wish_of(draft.about), scene.image);
  const bool other_wish = draft.interest != interest;
  if (other_wish) draft.new_topics = &interests_.topics(interest);
  if (draft.is_new() || draft.about != draft.before) {
    draft.write.changes.push_back(MemberRecord{{id_, draft.id}, draft.about});
  }
  if (!draft.replaced.empty()) draft.store_target(id_);
  draft.epoch = epoch_;
  draft.target_epoch = target_epoch_;
  const ServerAssignor usual = scene.config.consumer_assignor;
  const bool resubscribes =
      other_wish || (draft.about.server_assignor != draft.before.server_assignor &&
                     assignor_for(usual, &draft) != assignor_for(usual));
  // Most members on their way to a target: what the group reads is as it was.
  if (!resubscribes && !topics_changed_ && epoch_ == target_epoch_) return;
  std::vector<Interests::Number> replaced;
  if (draft.interest) replaced.push_back(*draft.interest);
  const auto partitions = interests_.partitions(scene.image, replaced, interest);
  const std::int64_t hash = hash_of(partitions);
  // Looked at once more when the epoch that follows from it is written, since that may fail.
  topics_changed_ = topics_changed_ && (resubscribes || hash != topics_hash_);
  if (resubscribes || hash != topics_hash_) {
    const RebalanceReason reason = !resubscribes    ? RebalanceReason::kTopicsChanged
                                   : draft.interest ? RebalanceReason::kSubscriptionChanged
                                                    : RebalanceReason::kMemberJoined;
    const bool of_member = reason != RebalanceReason::kTopicsChanged;
    new_epoch(draft.write, hash);
    tell_start(draft.write, {reason, of_member ? draft.id : std::string()});
    ++draft.epoch;
  }
  if (draft.epoch <= target_epoch_) return;
  if (may_assign(scene)) return assign_anew(scene, draft, interest, partitions);
  MARK("group: the assignment interval delays an assignment");
  // So far these epochs have waited for no member.
  for (auto at = epoch_starts_.upper_bound(target_epoch_); at != epoch_starts_.end(); ++at)
    at->second = scene.step.now();
  // The old target may have topics that the member has unsubscribed from.
  keep_topics(draft.target, interests_.topics(interest));
}

void ConsumerGroup::new_epoch(Write& write, std::int64_t hash) const {
  GroupEpochValue value;
  value.epoch = epoch_ + 1;
  value.metadata_hash = hash;
  write.changes.push_back(GroupEpochRecord{{id_}, value});
}

void ConsumerGroup::tell_start(Write& write, const Cause& cause) {
  write.notes.emplace_back(
      note::RebalanceStarted{ref_, Generation(epoch_), cause.reason,
                             cause.member.empty() ? MemberRef() : member_ref(cause.member)});
  rebalance_.cause = cause.member;
  rebalance_.said = cause.said;
}

ServerAssignor ConsumerGroup::assignor_for(ServerAssignor usual, const Draft* draft) const {
  std::map<ServerAssignor, std::size_t> votes;
  const auto vote = [&votes](const MemberValue& about) {
    const auto wanted =
        about.server_assignor ? server_assignor(*about.server_assignor) : std::nullopt;
    if (wanted) ++votes[*wanted];
  };
  for (const auto& [id, member] : members_) {
    if (draft == nullptr || (id != draft->id && id != draft->replaced)) vote(member.about);
  }
  if (draft != nullptr) vote(draft->about);
  const auto most = std::max_element(
      votes.begin(), votes.end(), [](const auto& a, const auto& b) { return a.second < b.second; });
  return most == votes.end() ? usual : most->first;
}

void ConsumerGroup::assign_anew(const Scene& scene, Draft& draft, Interests::Number interest,
                                const Interests::PartitionCounts& partitions) {
  std::vector<Assignee> assignees;
  assignees.reserve(members_.size() + 1);
  const auto add_draft = [&] {
    assignees.push_back({&draft.id, &draft.about.instance_id, &interests_.topics(interest),
                         draft.is_new() && draft.replaced.empty() ? nullptr : &draft.target});
  };
  bool added = false;
  for (const auto& [id, member] : members_) {
    if (!added && draft.id <= id) added = true, add_draft();
    if (id == draft.id || id == draft.replaced) continue;
    assignees.push_back(
        {&id, &member.about.instance_id, &interests_.topics(member.interest), &member.target});
  }
  if (!added) add_draft();
  std::vector<PartitionSet> shares =
      assign(assignor_for(scene.config.consumer_assignor, &draft), assignees, partitions);
  for (std::size_t i = 0; i < shares.size(); ++i) {
    const bool same = assignees[i].target != nullptr && *assignees[i].target == shares[i];
    if (!same) draft.write.changes.push_back(stored_target(id_, *assignees[i].id, shares[i]));
  }
  for (std::size_t i = 0; i < shares.size(); ++i) {
    if (assignees[i].id == &draft.id) draft.target = std::move(shares[i]);
  }
  TargetEpochValue value;
  value.assignment_epoch = draft.target_epoch = draft.epoch;
  value.assignment_timestamp = scene.step.wall().unix_ms();
  draft.write.changes.push_back(TargetEpochRecord{{id_}, value});
}

// ---- members go ---------------------------------------------------------------------------------

void ConsumerGroup::leave(const Scene& scene, const Call& call, const HeartbeatRequest& request) {
  const ErrorCode wrong = check_member(request.member_id, request.instance_id);
  if (wrong != ErrorCode::kNone) return refuse(scene, call, wrong, std::string(text_of(wrong)));
  Write write;
  if (request.member_epoch == kLeavesForAWhile) {
    // Its partitions wait for it until its session ends. Its successor owns them from epoch 0.
    Reading reading = members_.at(request.member_id).reading;
    reading.epoch = kLeavesForAWhile;
    reading.state = MemberState::kStable;
    reading.revoking.clear();
    for (AssignmentEpoch& assigned : reading.assignment_epochs) assigned.epoch = 0;
    write.changes.push_back(stored(id_, request.member_id, reading));
  } else {
    remove_from(scene, write, {Cause{RebalanceReason::kMemberLeft, request.member_id}});
  }
  auto response = std::make_shared<ConsumerGroupHeartbeatResponse>();
  response->member_id = request.member_id;
  response->member_epoch = request.member_epoch;
  write.follows = ReplyFollows{call.id, call.body, call.version, std::move(response)};
  scene.out.writes.push_back(std::move(write));
}

void ConsumerGroup::remove_from(const Scene& scene, Write& write,
                                const std::vector<Cause>& causes) {
  std::set<std::string> gone;
  for (const Cause& cause : causes) {
    gone.insert(cause.member);
    tell_start(write, cause);
  }
  const std::vector<RemainingMember> remaining = members_except(*this, gone);
  if (may_become_classic(scene, remaining)) {
    MARK("group: a group changes to the classic protocol");
    write.changes = tombstones();
    write.changes.push_back(in_classic_protocol(scene, *this, remaining));
    return;
  }
  std::vector<Interests::Number> leaving;
  for (const std::string& member : gone) {
    write.changes.push_back(CurrentAssignmentRecord{{id_, member}, {}});
    write.changes.push_back(TargetMemberRecord{{id_, member}, {}});
    write.changes.push_back(MemberRecord{{id_, member}, {}});
    leaving.push_back(members_.at(member).interest);
  }
  new_epoch(write, hash_of(interests_.partitions(scene.image, leaving, std::nullopt)));
  if (!remaining.empty()) return;
  // Without a timestamp, the next member of the empty group gets its assignment at once.
  TargetEpochValue value;
  value.assignment_epoch = epoch_ + 1;
  write.changes.push_back(TargetEpochRecord{{id_}, value});
}

void ConsumerGroup::on_timer(const Scene& scene, GroupTimer timer, Number number) {
  constexpr Duration kRetryAfter = milliseconds(500);
  ConsumerMember* member = find(number);
  ENSURE(member != nullptr);
  const bool silent = timer == GroupTimer::kSession;
  if (silent && !scene.config.rules.on(Rule::kExpireSilentMembers)) return;
  MARK_IF(silent, "group: a KIP-848 session expires");
  MARK_IF(timer == GroupTimer::kRevocation, "group: a member does not revoke in time");
  // The removal cancels this timer. If its records are refused, no heartbeat may excuse a missed
  // task.
  scene.step.rearm(silent ? member->session : member->task, kRetryAfter,
                   scene.cookie(timer, number_, number));
  const std::string id = numbers_.at(number);
  Write write{{}, RemovalFollows{number_, number}};
  const RebalanceReason reason = silent                       ? RebalanceReason::kSessionExpired
                                 : timer == GroupTimer::kSync ? RebalanceReason::kNoSyncInTime
                                                              : RebalanceReason::kNotRevokedInTime;
  remove_from(scene, write, {Cause{reason, id}});
  scene.out.writes.push_back(std::move(write));
}

void ConsumerGroup::not_removed(const Scene&, Number number) {
  MARK_IF(find(number) != nullptr, "group: a member's removal is not stored");
}

}  // namespace logarium::group
