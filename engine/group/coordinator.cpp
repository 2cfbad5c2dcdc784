#include "engine/group/coordinator.hpp"

#include <algorithm>
#include <utility>

#include "engine/base/ensure.hpp"
#include "engine/base/mark.hpp"
#include "engine/base/state_visitor.hpp"
#include "engine/config/rules.hpp"
#include "engine/group/changes.hpp"
#include "engine/metadata/delta.hpp"
#include "engine/metadata/image.hpp"
#include "engine/protocol/api_list.hpp"
#include "engine/protocol/error_response.hpp"

namespace logarium::group {

using protocol::GroupsApi;

std::optional<Event> Coordinator::next_event() {
  if (events_.empty()) return std::nullopt;
  return events_.pop_front();
}

// ---- requests -----------------------------------------------------------------------------------

void Coordinator::handle(StepContext& step, const Call& call) {
  switch (static_cast<GroupsApi>(call.body->api_key())) {
    case GroupsApi::kJoinGroup:
      return join(step, call);
    case GroupsApi::kSyncGroup:
      return sync(step, call);
    case GroupsApi::kHeartbeat:
      return heartbeat(step, call);
    case GroupsApi::kLeaveGroup:
      return leave(step, call);
    case GroupsApi::kOffsetCommit:
      return commit_offsets(step, call);
    case GroupsApi::kTxnOffsetCommit:
      return commit_in_transaction(step, call);
    case GroupsApi::kOffsetFetch:
      return fetch_offsets(call);
    case GroupsApi::kOffsetDelete:
      return delete_offsets(step, call);
    case GroupsApi::kDescribeGroups:
      return describe_groups(call);
    case GroupsApi::kListGroups:
      return list_groups(call);
    case GroupsApi::kDeleteGroups:
      return delete_groups(step, call);
    case GroupsApi::kConsumerGroupHeartbeat:
      return consumer_heartbeat(step, call);
    case GroupsApi::kConsumerGroupDescribe:
      return describe_consumer_groups(call);
  }
  ENSURE(false && "a request that is not a group's");
}

Coordinator::Place Coordinator::place_of(const std::string& group_id) {
  if (partitions_ == 0) return {nullptr, ErrorCode::kNotCoordinator};
  const auto at = shards_.find(partition_for(group_id, partitions_));
  if (at == shards_.end()) return {nullptr, ErrorCode::kNotCoordinator};
  if (at->second.loading()) return {nullptr, ErrorCode::kCoordinatorLoadInProgress};
  return {&at->second, ErrorCode::kNone};
}

std::optional<PartitionIndex> Coordinator::home_of(const std::string& group_id) {
  const Place place = place_of(group_id);
  return place.shard == nullptr ? std::nullopt : std::optional(place.shard->partition());
}

void Coordinator::answer_error(const Call& call, ErrorCode error) {
  events_.push_back(
      event::Answer{call.id, protocol::error_response(*call.body, call.version, error)});
}

void Coordinator::flush() {
  for (event::Answer& answer : out_.answers) events_.push_back(std::move(answer));
  out_.answers.clear();
  for (const DeletedGroup& group : std::exchange(out_.deleted, {})) deleted(group);
  ENSURE(out_.writes.empty());
}

void Coordinator::flush(StepContext& step, Shard& shard) {
  for (Write& write : std::exchange(out_.writes, {})) {
    if (write.changes.empty()) {
      shard.follow(scene(step, shard.partition()), std::move(write.follows));
    } else {
      shard.send(std::move(write), step.wall(), events_);
    }
  }
  flush();
}

// ---- timers -------------------------------------------------------------------------------------

void Coordinator::on_timer(StepContext& step, Cookie cookie) {
  const auto timer = static_cast<GroupTimer>(cookie.what);
  if (timer == GroupTimer::kExpireOffsets) {
    expire_offsets(step);
    step.arm(config_.retention_check_interval, cookie);
    return;
  }
  const PartitionIndex partition(static_cast<std::int32_t>(cookie.slot));
  const auto at = shards_.find(partition);
  ENSURE(at != shards_.end());
  Shard& shard = at->second;
  if (timer == GroupTimer::kCommitTimeout) {
    shard.on_commit_timeout(scene(step, partition));
  } else {
    const GroupNumber number(static_cast<std::uint32_t>(cookie.value >> 32U));
    const auto member = static_cast<Members::Number>(cookie.value);
    if (ConsumerGroup* consumers = shard.find_consumers(number)) {
      consumers->on_timer(scene(step, partition), timer, member);
    } else {
      Group* group = shard.find(number);
      ENSURE(group != nullptr);
      group->on_timer(scene(step, partition), timer, member);
    }
  }
  flush(step, shard);
}

// ---- partitions ---------------------------------------------------------------------------------

void Coordinator::metadata_applied(WallTime now,
                                   const std::shared_ptr<const metadata::Image>& image,
                                   const metadata::Delta& delta) {
  std::map<std::string, Uuid> gone;
  for (const auto& change : delta.topics) {
    if (change.removed()) gone.emplace(change.before->name, change.before->id);
  }
  image_ = image;
  const metadata::Topic* offsets = image->topic(std::string(kOffsetsTopic));
  partitions_ = offsets == nullptr ? 0 : static_cast<std::int32_t>(offsets->partitions.size());
  if (!gone.empty()) drop_topics(now, gone);
  const bool grew = std::any_of(delta.partitions.begin(), delta.partitions.end(),
                                [](const auto& change) { return change.created(); });
  if (delta.topics.empty() && !grew) return;
  for (auto& [partition, shard] : shards_) shard.topics_changed();
}

void Coordinator::leadership_gained(StepContext& step, const PartitionRef& led, LeaderEpoch epoch) {
  const PartitionIndex partition = led.partition;
  const auto before = shards_.find(partition);
  // Nobody else has written meanwhile.
  if (before != shards_.end() && !before->second.loading()) {
    MARK("group: a coordinator is re-elected");
    return before->second.lead_on(scene(step, partition), epoch);
  }
  leadership_lost(step, partition);
  // A broker without groups has no tasks.
  if (!std::exchange(expires_, true)) {
    step.arm(config_.retention_check_interval,
             {Machine::kGroup, static_cast<std::uint8_t>(GroupTimer::kExpireOffsets), 0, 0});
  }
  shards_.emplace(partition, Shard(led, epoch));
  if (!config_.rules.on(Rule::kLoadGroupsBeforeServing)) {
    return shards_.at(partition).loaded(scene(step, partition), Offset(0));
  }
  events_.push_back(event::Read{partition, epoch, Offset(0)});
}

void Coordinator::leadership_lost(StepContext& step, PartitionIndex partition) {
  const auto at = shards_.find(partition);
  if (at == shards_.end()) return;
  MARK_IF(at->second.loading(), "group: a coordinator resigns while it loads");
  at->second.end(scene(step, partition), ErrorCode::kNotCoordinator);
  ENSURE(out_.writes.empty());
  flush();
  shards_.erase(at);
}

void Coordinator::loaded(StepContext& step, const Loaded& read) {
  const auto at = shards_.find(read.partition);
  if (at == shards_.end() || at->second.epoch() != read.epoch || !at->second.loading()) return;
  if (read.error != ErrorCode::kNone) {
    // Otherwise the leadership is over, and the news of it on its way.
    if (read.error != ErrorCode::kNotLeaderOrFollower) leadership_lost(step, read.partition);
    return;
  }
  Shard& shard = at->second;
  for (const protocol::Batch& batch : read.batches) {
    shard.replay(config_.rules, image_.get(), batch, next_group_);
  }
  if (read.next < read.log_end) {
    MARK("group: loading takes several reads");
    shard.replayed_to(read.next);
    events_.push_back(event::Read{read.partition, read.epoch, read.next});
    return;
  }
  // An empty group that changes its protocol has only a tombstone until its first assignment.
  for (const auto& [id, offsets] : shard.offsets().all()) {
    const auto has_value = [](const auto& one) { return one.second.latest != nullptr; };
    if (shard.find(id) == nullptr && shard.find_consumers(id) == nullptr &&
        std::ranges::any_of(offsets, has_value))
      shard.make(id, std::exchange(next_group_, next_group_.next()), WallTime{});
  }
  shard.loaded(scene(step, read.partition), read.log_end);
  flush(step, shard);
}

void Coordinator::marker_appended(PartitionIndex partition, const OffsetTable::Marker& marker) {
  const auto at = shards_.find(partition);
  if (at != shards_.end()) at->second.marker_appended(marker);
}

void Coordinator::committed_to(StepContext& step, PartitionIndex partition, Offset end) {
  const auto at = shards_.find(partition);
  if (at == shards_.end()) return;
  at->second.committed_to(scene(step, partition), end);
  flush(step, at->second);
}

void Coordinator::appended(StepContext& step, const Appended& outcome) {
  const auto at = shards_.find(outcome.partition);
  ENSURE(at != shards_.end());
  at->second.appended(scene(step, outcome.partition), outcome.base, outcome.error);
  flush(step, at->second);
}

void Coordinator::describe(StateVisitor& v) const {
  visit(v, "partitions", partitions_), visit(v, "shards", shards_);
  visit(v, "next group", next_group_), visit(v, "deleting", deleting_.size());
  visit(v, "events", events_.size());
}

}  // namespace logarium::group
