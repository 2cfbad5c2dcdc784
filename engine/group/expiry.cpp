// Offsets that nobody needs any more: of groups that were empty for offsets.retention.minutes
// (KIP-211), and of topics that are gone. Each goes with a tombstone, and an empty group with its
// last offset.

#include <utility>

#include "engine/base/mark.hpp"
#include "engine/base/note_group.hpp"
#include "engine/config/rules.hpp"
#include "engine/group/coordinator.hpp"
#include "engine/metadata/image.hpp"

namespace logarium::group {
namespace {

// When the retention of an offset began; empty: it does not expire now. While members are there,
// their topics' offsets stay, and during a rebalance all do.
std::optional<std::int64_t> expires_from(const Group& group, const OffsetCommitValue& value) {
  if (!group.protocol_type()) return value.commit_timestamp;
  if (group.state() == Group::State::kEmpty) {
    const std::int64_t since = group.state_since().unix_ms();
    return since < 0 ? value.commit_timestamp : since;
  }
  const bool known = group.is_of_consumers() && group.subscriptions_known();
  if (!known || group.state() != Group::State::kStable) return std::nullopt;
  return value.commit_timestamp;
}

bool is_over(const OffsetCommitValue& value, std::int64_t from_ms, std::int64_t now_ms,
             Duration retention) {
  // Clients of Kafka before 2.1 named a time of their own.
  if (value.expire_timestamp >= 0) return now_ms >= value.expire_timestamp;
  return now_ms - from_ms >= retention.whole_ms();
}

bool expired(const Group& group, const OffsetCommitValue& value, std::int64_t now_ms,
             Duration retention) {
  const std::optional<std::int64_t> from = expires_from(group, value);
  return from && is_over(value, *from, now_ms, retention);
}

}  // namespace

void Coordinator::forget(Write& write, const std::string& group, const TopicPartition& partition,
                         note::ForgetCause cause) const {
  write.changes.push_back(
      OffsetCommitRecord{{group, partition.topic, partition.partition.value()}, std::nullopt});
  // Offsets of a topic that went while nobody coordinated the group are removed without a note.
  const metadata::Topic* topic = image_ == nullptr ? nullptr : image_->topic(partition.topic);
  if (topic == nullptr) return;
  write.notes.emplace_back(
      note::OffsetForgotten{group_ref(group), {topic->id, partition.partition}, cause});
}

template <class Expires>
void Coordinator::expire_group(Shard& shard, const std::string& id, bool idle,
                               const Expires& expires) {
  Write write{{}, NothingFollows{}};
  bool all = true;
  if (const OffsetTable::Offsets* offsets = shard.offsets().of(id)) {
    for (const auto& [topic, entry] : *offsets) {
      if (!entry.exists()) continue;
      if (entry.pending == 0 && expires(topic.topic, *entry.latest)) {
        MARK("group: an offset expires");
        forget(write, id, topic, note::ForgetCause::kExpired);
      } else {
        all = false;
      }
    }
  }
  if (all && idle) {
    MARK("group: an empty group is removed");
    remove_group(write, shard, id);
  }
  if (!write.changes.empty()) out_.writes.push_back(std::move(write));
}

void Coordinator::expire_offsets(StepContext& step) {
  const std::int64_t now_ms = step.wall().unix_ms();
  const bool keeps = config_.rules.on(Rule::kKeepSubscribedOffsets);
  for (auto& [partition, shard] : shards_) {
    if (shard.loading() && config_.rules.on(Rule::kLoadBeforeExpiring)) continue;
    // Lambdas cannot have the names of a structured binding, says clang 14.
    for (const auto& one : shard.groups()) {
      const Group& group = one.second;
      expire_group(shard, one.first, is_idle(group),
                   [&](const std::string& topic, const auto& offset) {
                     return !(keeps && group.subscribes(topic)) &&
                            expired(group, offset, now_ms, config_.retention);
                   });
    }
    for (const auto& one : shard.consumers()) {
      const ConsumerGroup& group = one.second;
      expire_group(shard, one.first, group.members().empty(),
                   [&](const std::string& topic, const auto& offset) {
                     return !(keeps && group.subscribes(topic)) &&
                            is_over(offset, offset.commit_timestamp, now_ms, config_.retention);
                   });
    }
    flush(step, shard);
  }
}

void Coordinator::drop_topics(WallTime now, const std::map<std::string, Uuid>& topics) {
  for (auto& [partition, shard] : shards_) {
    if (shard.loading()) continue;
    for (const auto& [id, offsets] : shard.offsets().all()) {
      Write write{{}, NothingFollows{}};
      for (const auto& [topic, entry] : offsets) {
        const auto gone = topics.find(topic.topic);
        if (gone == topics.end() || !entry.exists()) continue;
        MARK("group: offsets of a deleted topic are removed");
        write.changes.push_back(
            OffsetCommitRecord{{id, topic.topic, topic.partition.value()}, std::nullopt});
        write.notes.emplace_back(note::OffsetForgotten{
            group_ref(id), {gone->second, topic.partition}, note::ForgetCause::kTopicDeleted});
      }
      if (!write.changes.empty()) out_.writes.push_back(std::move(write));
    }
    for (Write& write : std::exchange(out_.writes, {})) shard.send(std::move(write), now, events_);
  }
}

}  // namespace logarium::group
