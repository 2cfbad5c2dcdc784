#include "engine/group/shard.hpp"

#include <utility>

#include "engine/base/ensure.hpp"
#include "engine/base/mark.hpp"
#include "engine/base/note_group.hpp"
#include "engine/base/state_visitor.hpp"
#include "engine/config/rules.hpp"
#include "engine/group/changes.hpp"
#include "engine/metadata/image.hpp"
#include "engine/protocol/control.hpp"
#include "engine/protocol/error_response.hpp"

namespace logarium::group {

using protocol::ErrorCode;

// ---- loading ------------------------------------------------------------------------------------

void Shard::replay(const Rules& rules, const metadata::Image* image, const protocol::Batch& batch,
                   GroupNumber& next_group) {
  if (const std::optional<protocol::Marker> marker = protocol::marker_of(batch)) {
    MARK("group: loading replays a marker");
    return marker_appended({batch.base_offset, batch.producer_id, marker->commits()});
  }
  std::optional<InTransaction> transaction;
  if (batch.is_transactional()) transaction = {batch.producer_id, batch.producer_epoch};
  for (auto& [at, change] : changes_of(batch)) {
    if (auto* group = std::get_if<GroupMetadataRecord>(&change)) {
      restore(std::move(*group), next_group);
      continue;
    }
    const std::string& id = group_of(change);
    if (const auto* offset = std::get_if<OffsetCommitRecord>(&change)) {
      // Who commits without ever joining has a group all the same.
      if (offset->value && find(id) == nullptr && find_consumers(id) == nullptr) {
        make(id, std::exchange(next_group, next_group.next()), WallTime{});
      }
    } else if (find_consumers(id) == nullptr && has_value(change)) {
      // A group of the newer protocol takes the place of one that only kept offsets.
      erase(id);
      make_consumers(id, next_group);
    }
    apply(rules, image, at, std::move(change), transaction);
  }
}

void Shard::restore(GroupMetadataRecord change, GroupNumber& next_group) {
  erase(change.key.group);
  // As in Kafka, this tombstone removes a group of either protocol.
  erase_consumers(change.key.group);
  if (!change.value) return;
  const GroupNumber number = std::exchange(next_group, next_group.next());
  numbers_.emplace(number, change.key.group);
  groups_.emplace(change.key.group, Group(change.key.group, number, *change.value));
}

void Shard::loaded(const Scene& scene, Offset end) {
  loading_ = false;
  end_ = end;
  commit_offsets(scene);
  std::size_t offsets = 0;
  for (const auto& [id, of_group] : offsets_.all()) offsets += of_group.size();
  scene.step.note(note::GroupCoordinatorLoaded{
      partition_, epoch_, static_cast<std::int32_t>(groups_.size() + consumers_.size()),
      static_cast<std::int32_t>(offsets)});
  for (auto& [id, group] : groups_) group.begin_sessions(scene);
  for (auto& [id, group] : consumers_) group.begin_sessions(scene);
}

void Shard::lead_on(const Scene& scene, LeaderEpoch epoch) {
  epoch_ = epoch;
  for (const auto& [id, group] : groups_) group.tell_state(scene);
  for (const auto& [id, group] : consumers_) group.tell_state(scene);
}

// ---- groups -------------------------------------------------------------------------------------

Group* Shard::find(const std::string& id) {
  const auto at = groups_.find(id);
  return at == groups_.end() ? nullptr : &at->second;
}

Group* Shard::find(GroupNumber number) {
  const auto at = numbers_.find(number);
  Group* group = at == numbers_.end() ? nullptr : find(at->second);
  return group != nullptr && group->number() == number ? group : nullptr;
}

Group& Shard::make(const std::string& id, GroupNumber number, WallTime now) {
  numbers_.emplace(number, id);
  const auto [at, fresh] = groups_.emplace(id, Group(id, number, now));
  ENSURE(fresh);
  return at->second;
}

ConsumerGroup* Shard::find_consumers(const std::string& id) {
  const auto at = consumers_.find(id);
  return at == consumers_.end() ? nullptr : &at->second;
}

ConsumerGroup* Shard::find_consumers(GroupNumber number) {
  const auto at = numbers_.find(number);
  ConsumerGroup* group = at == numbers_.end() ? nullptr : find_consumers(at->second);
  return group != nullptr && group->number() == number ? group : nullptr;
}

ConsumerGroup& Shard::make_consumers(const std::string& id, GroupNumber& next_group) {
  if (ConsumerGroup* known = find_consumers(id)) return *known;
  const GroupNumber number = std::exchange(next_group, next_group.next());
  numbers_.emplace(number, id);
  return consumers_.emplace(id, ConsumerGroup(id, number)).first->second;
}

void Shard::drop_unwritten(const std::string& id) {
  const ConsumerGroup* group = find_consumers(id);
  if (group != nullptr && !group->written()) erase_consumers(id);
}

void Shard::topics_changed() {
  for (auto& [id, group] : consumers_) group.topics_changed();
}

void Shard::erase_consumers(const std::string& id) {
  const auto at = consumers_.find(id);
  if (at == consumers_.end()) return;
  numbers_.erase(at->second.number());
  consumers_.erase(at);
}

void Shard::erase(const std::string& id) {
  const auto at = groups_.find(id);
  if (at == groups_.end()) return;
  numbers_.erase(at->second.number());
  groups_.erase(at);
}

// ---- writes -------------------------------------------------------------------------------------

void Shard::send(Write write, WallTime now, Ring<Event>& events) {
  events.push_back(
      event::Append{partition(), epoch_, batch_of(write.changes, now, write.transaction)});
  sent_.push_back(std::move(write));
}

// Also for those that were given up after offsets.commit.timeout.ms: they stand in the log, and may
// be committed or not.
void Shard::follow(const Scene& scene, Follows follows) {
  if (end_ <= committed_) return succeed(scene, follows);
  const bool first = waiting_.empty();
  waiting_.push_back({end_, scene.step.now() + scene.config.commit_timeout, std::move(follows)});
  if (first) arm_commit_timeout(scene);
}

// A classic group's own record says what its members know already; all else takes effect now.
void Shard::apply(const Rules& rules, const metadata::Image* image, Offset at, Change change,
                  std::optional<InTransaction> transaction) {
  if (auto* offset = std::get_if<OffsetCommitRecord>(&change)) {
    auto value = offset->value
                     ? std::make_shared<const OffsetCommitValue>(std::move(*offset->value))
                     : nullptr;
    if (transaction && value && rules.on(Rule::kOffsetsWaitForTransaction)) {
      return offsets_.add_pending(transaction->producer, at, offset->key, std::move(value));
    }
    offsets_.apply(at, offset->key, std::move(value));
  } else if (const auto* group = std::get_if<GroupMetadataRecord>(&change)) {
    if (!group->value) erase(group->key.group);
  } else if (ConsumerGroup* consumers = find_consumers(group_of(change))) {
    const auto* epoch = std::get_if<GroupEpochRecord>(&change);
    if (epoch != nullptr && !epoch->value) return erase_consumers(epoch->key.group);
    consumers->apply(std::move(change), image);
  }
}

// While a change of protocol is being written, an id has a group of each kind. The new one goes.
void Shard::undo_protocol_change(const Scene& scene, const std::string& id, ErrorCode why) {
  drop_unwritten(id);
  Group* classic = find(id);
  const ConsumerGroup* consumers = find_consumers(id);
  if (classic == nullptr || consumers == nullptr) return;
  classic->end(scene, client_error(why));
  erase(id);
  consumers->tell_state(scene);
}

void Shard::appended(const Scene& scene, std::optional<Offset> base, ErrorCode error) {
  Write write = sent_.pop_front();
  const std::string group_id = group_of(write.changes.front());
  GroupNumber freed;
  if (!base) {
    MARK("group: a write is refused");
    undo_protocol_change(scene, group_id, error);
    return fail(scene, write.follows, error);
  }
  Offset at = *base;
  for (Change& change : write.changes) {
    // Ids that were handed out have timers: these go with their group.
    if (auto* record = std::get_if<GroupMetadataRecord>(&change)) {
      Group* classic = find(record->key.group);
      if (!record->value && classic != nullptr) classic->die(scene);
      // A group of the newer protocol becomes one of the classic protocol, under its number.
      if (record->value && classic == nullptr) {
        restore(*record, freed);
        classic = find(record->key.group);
        write.keeps_assignment ? classic->begin_sessions(scene) : classic->gather(scene);
      }
    }
    if (const auto* record = std::get_if<GroupEpochRecord>(&change); record && !record->value) {
      if (ConsumerGroup* gone = find_consumers(record->key.group)) {
        freed = gone->number();
        // Otherwise it goes on as a classic group.
        const bool ends = !std::holds_alternative<GroupMetadataRecord>(write.changes.back());
        ends ? gone->die(scene) : gone->end(scene);
      }
    }
    apply(scene.config.rules, scene.image, at, std::move(change), write.transaction);
    at += 1;
  }
  end_ = at;
  for (const Note& note : write.notes) scene.step.note(note);
  if (ConsumerGroup* consumers = find_consumers(group_id)) consumers->settle(scene);
  if (!scene.config.rules.on(Rule::kAnswerStoredCommits) &&
      std::holds_alternative<ReplyFollows>(write.follows)) {
    succeed(scene, write.follows);
    write.follows = NothingFollows{};
  }
  const bool first = waiting_.empty();
  waiting_.push_back(
      {at, scene.step.now() + scene.config.commit_timeout, std::move(write.follows)});
  if (first) arm_commit_timeout(scene);
}

// A transaction's offsets are noted when they count. They have no generation: the log keeps none,
// and the group may have a later one by then.
void Shard::commit_offsets(const Scene& scene) {
  for (const auto& [marker, change] : offsets_.committed_to(committed_)) {
    const metadata::Topic* topic = scene.image->topic(change.partition.topic);
    if (marker < inherited_ || topic == nullptr) continue;
    scene.step.note(note::OffsetCommitted{group_ref(change.group),
                                          {topic->id, change.partition.partition},
                                          Offset(change.value->offset),
                                          Generation(-1)});
  }
}

void Shard::committed_to(const Scene& scene, Offset end) {
  committed_ = end;
  if (!inherited_) inherited_ = end;
  if (loading_) return;
  commit_offsets(scene);
  bool moved = false;
  while (!waiting_.empty() && waiting_.front().end <= end) {
    Waiting done = waiting_.pop_front();
    succeed(scene, done.follows);
    moved = true;
  }
  if (moved) arm_commit_timeout(scene);
}

void Shard::on_commit_timeout(const Scene& scene) {
  while (!waiting_.empty() && waiting_.front().deadline <= scene.step.now()) {
    Waiting late = waiting_.pop_front();
    MARK("group: a write times out");
    fail(scene, late.follows, ErrorCode::kRequestTimedOut);
  }
  arm_commit_timeout(scene);
}

void Shard::arm_commit_timeout(const Scene& scene) {
  if (waiting_.empty()) return scene.step.timers().cancel(commit_timer_);
  scene.step.timers().rearm(commit_timer_, waiting_.front().deadline,
                            scene.cookie(GroupTimer::kCommitTimeout, {}));
}

void Shard::succeed(const Scene& scene, Follows& follows) {
  if (auto* reply = std::get_if<ReplyFollows>(&follows)) {
    scene.out.answers.push_back({reply->call, std::move(reply->response)});
  } else if (const auto* assignment = std::get_if<AssignmentFollows>(&follows)) {
    if (Group* group = find(assignment->group)) group->assigned(scene, *assignment);
  } else if (const auto* rejoin = std::get_if<RejoinFollows>(&follows)) {
    if (Group* group = find(rejoin->group)) group->rejoined(scene, *rejoin);
  } else if (const auto* completion = std::get_if<CompletionFollows>(&follows)) {
    // The group may have been deleted meanwhile, and its name may be another group's.
    if (find_consumers(completion->group) != nullptr || find(completion->group) != nullptr)
      scene.step.note(completion->completed);
  } else if (const auto* group = std::get_if<DeletedGroup>(&follows)) {
    scene.out.deleted.push_back(*group);
  }
}

void Shard::fail(const Scene& scene, Follows& follows, ErrorCode why) {
  const ErrorCode told = client_error(why);
  if (const auto* reply = std::get_if<ReplyFollows>(&follows)) {
    scene.out.answers.push_back(
        {reply->call, protocol::error_response(*reply->request, reply->version, told)});
  } else if (const auto* refusal = std::get_if<RefusalFollows>(&follows)) {
    if (Group* group = find(refusal->group)) group->refuse_waiting(scene, refusal->call, told);
  } else if (const auto* assignment = std::get_if<AssignmentFollows>(&follows)) {
    if (Group* group = find(assignment->group)) group->not_assigned(scene, *assignment, told);
  } else if (const auto* rejoin = std::get_if<RejoinFollows>(&follows)) {
    if (Group* group = find(rejoin->group)) group->not_rejoined(scene, *rejoin, told);
  } else if (const auto* removal = std::get_if<RemovalFollows>(&follows)) {
    if (ConsumerGroup* group = find_consumers(removal->group)) {
      group->not_removed(scene, removal->member);
    }
  } else if (const auto* group = std::get_if<DeletedGroup>(&follows)) {
    scene.out.deleted.push_back({group->call, group->index, told});
  }
}

void Shard::end(const Scene& scene, ErrorCode why) {
  scene.step.timers().cancel(commit_timer_);
  if (!loading_) scene.step.note(note::GroupCoordinatorUnloaded{partition_});
  // Groups first: what their writes would have led to must not begin a rebalance any more.
  for (auto& [id, group] : groups_) group.end(scene, why);
  for (auto& [id, group] : consumers_) group.end(scene);
  groups_.clear();
  consumers_.clear();
  numbers_.clear();
  while (!waiting_.empty()) {
    Waiting lost = waiting_.pop_front();
    MARK("group: a coordinator resigns with uncommitted writes");
    fail(scene, lost.follows, why);
  }
}

void Shard::describe(StateVisitor& v) const {
  visit(v, "partition", partition_), visit(v, "epoch", epoch_), visit(v, "loading", loading_);
  visit(v, "groups", groups_), visit(v, "consumers", consumers_), visit(v, "offsets", offsets_);
  visit(v, "sent", sent_.size()), visit(v, "waiting", waiting_.size());
}

}  // namespace logarium::group
