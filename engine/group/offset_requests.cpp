// OffsetCommit, OffsetFetch and OffsetDelete.

#include <algorithm>
#include <limits>
#include <utility>
#include <vector>

#include "engine/base/mark.hpp"
#include "engine/base/note_group.hpp"
#include "engine/config/rules.hpp"
#include "engine/group/coordinator.hpp"
#include "engine/metadata/image.hpp"
#include "engine/protocol/messages/offset_delete.hpp"

namespace logarium::group {

using protocol::OffsetCommitRequest;
using protocol::OffsetCommitResponse;
using protocol::OffsetFetchRequest;
using protocol::OffsetFetchResponse;

namespace {

constexpr std::int16_t kMissingGroupIsErrorFrom = 9;
constexpr std::int16_t kMemberEpochFrom = 9;  // KIP-848
constexpr std::int16_t kManyGroupsFrom = 8;   // KIP-709

// By id from version 10 on, by name before; null when there is none.
template <class Asked>
const metadata::Topic* find_topic(const metadata::Image* image, const Asked& asked) {
  if (image == nullptr) return nullptr;
  return asked.topic_id.is_zero() ? image->topic(asked.name) : image->topic(asked.topic_id);
}

bool has(const metadata::Topic& topic, std::int32_t partition) {
  return partition >= 0 && static_cast<std::size_t>(partition) < topic.partitions.size();
}

OffsetCommitValue value_of(const OffsetCommitRequest& request,
                           const OffsetCommitRequest::OffsetCommitRequestPartition& asked,
                           std::int64_t now_ms) {
  OffsetCommitValue value;
  value.offset = asked.committed_offset;
  value.leader_epoch = asked.committed_leader_epoch;
  value.metadata = asked.committed_metadata.value_or(std::string());
  value.commit_timestamp = now_ms;
  if (request.retention_time_ms >= 0) {
    constexpr std::int64_t kLatest = std::numeric_limits<std::int64_t>::max();
    value.expire_timestamp = now_ms + std::min(request.retention_time_ms, kLatest - now_ms);
  }
  return value;
}

}  // namespace

// ---- commit -------------------------------------------------------------------------------------

protocol::ErrorCode Coordinator::admit_commit(StepContext& step, Shard& shard, const Call& call,
                                              const std::vector<PartitionRef>& partitions) {
  const auto& request = protocol::as<OffsetCommitRequest>(call.body);
  if (Group* group = shard.find(request.group_id)) {
    return group->admit_commit(scene(step, shard.partition()), request);
  }
  if (const ConsumerGroup* group = shard.find_consumers(request.group_id)) {
    const std::int32_t epoch = request.generation_id_or_member_epoch;
    // An administrator, or a consumer that assigns partitions to itself.
    if (epoch < 0 && group->members().empty()) return ErrorCode::kNone;
    if (!config_.rules.on(Rule::kCommitInCurrentGeneration)) return ErrorCode::kNone;
    const auto member = group->members().find(request.member_id);
    if (member == group->members().end()) return ErrorCode::kUnknownMemberId;
    if (!member->second.is_classic() && call.version < kMemberEpochFrom) {
      return ErrorCode::kUnsupportedVersion;
    }
    return group->admit_commit(request.member_id, epoch, partitions);
  }
  if (request.generation_id_or_member_epoch >= 0) {
    return call.version >= kMissingGroupIsErrorFrom ? ErrorCode::kGroupIdNotFound
                                                    : ErrorCode::kIllegalGeneration;
  }
  // Somebody keeps offsets here without being a member: a group of nobody.
  shard.make(request.group_id, std::exchange(next_group_, next_group_.next()), step.wall());
  return ErrorCode::kNone;
}

void Coordinator::commit_offsets(StepContext& step, const Call& call) {
  const auto& request = protocol::as<OffsetCommitRequest>(call.body);
  const Place place = place_of(request.group_id);
  if (place.shard == nullptr) return answer_error(call, place.error);
  std::vector<PartitionRef> partitions;
  auto response = std::make_shared<OffsetCommitResponse>();
  Write write;
  for (const auto& topic : request.topics) {
    auto& told = response->topics.emplace_back();
    told.name = topic.name;
    told.topic_id = topic.topic_id;
    const metadata::Topic* known = find_topic(image_.get(), topic);
    for (const auto& asked : topic.partitions) {
      auto& result = told.partitions.emplace_back();
      result.partition_index = asked.partition_index;
      const std::int64_t length = metadata_length(asked.committed_metadata.value_or(std::string()));
      if (known == nullptr && !topic.topic_id.is_zero()) {
        result.error_code = ErrorCode::kUnknownTopicId;
      } else if (known == nullptr || !has(*known, asked.partition_index)) {
        result.error_code = ErrorCode::kUnknownTopicOrPartition;
      } else if (length > config_.metadata_bytes_max) {
        result.error_code = ErrorCode::kOffsetMetadataTooLarge;
      } else {
        OffsetCommitValue value = value_of(request, asked, step.wall().unix_ms());
        value.topic_id = known->id;
        partitions.push_back({known->id, PartitionIndex(asked.partition_index)});
        write.changes.push_back(OffsetCommitRecord{
            {request.group_id, known->name, asked.partition_index}, std::move(value)});
        write.notes.emplace_back(note::OffsetCommitted{
            group_ref(request.group_id), partitions.back(), Offset(asked.committed_offset),
            Generation(request.generation_id_or_member_epoch)});
      }
    }
  }
  const ErrorCode refused = admit_commit(step, *place.shard, call, partitions);
  if (refused != ErrorCode::kNone) return answer_error(call, refused);
  if (write.changes.empty()) {
    out_.answers.push_back({call.id, std::move(response)});
  } else {
    write.follows = ReplyFollows{call.id, call.body, call.version, std::move(response)};
    out_.writes.push_back(std::move(write));
  }
  flush(step, *place.shard);
}

// ---- fetch --------------------------------------------------------------------------------------

namespace {

using ToldPartition = OffsetFetchResponse::OffsetFetchResponsePartitions;

// An offset that is not committed yet could be taken back by a failover, and a transaction may
// yet move it (KIP-447): who wants stable ones comes again.
ToldPartition told(std::int32_t partition, const OffsetTable::Entry* entry, bool require_stable,
                   const Rules& rules) {
  ToldPartition told;
  told.partition_index = partition;
  told.committed_offset = -1;
  told.committed_leader_epoch = -1;
  told.metadata = std::string();
  if (entry == nullptr) return told;
  const bool pending = entry->pending > 0 && rules.on(Rule::kRefuseUnstableOffsets);
  if (require_stable && (pending || entry->latest != entry->committed)) {
    MARK("group: an unstable offset is fetched");
    told.error_code = protocol::ErrorCode::kUnstableOffsetCommit;
  } else if (entry->committed) {
    told.committed_offset = entry->committed->offset;
    told.committed_leader_epoch = entry->committed->leader_epoch;
    told.metadata = entry->committed->metadata;
  }
  return told;
}

// Whether the offset is of a topic that was deleted, and whose name another one has now. Who asks
// by name alone gets it all the same, as with Kafka.
bool is_of_former_topic(const OffsetTable::Entry& entry, Uuid asked) {
  return entry.committed && !asked.is_zero() && !entry.committed->topic_id.is_zero() &&
         entry.committed->topic_id != asked;
}

}  // namespace

Coordinator::ToldGroup Coordinator::offsets_of(const AskedGroup& asked, bool require_stable) {
  ToldGroup group;
  group.group_id = asked.group_id;
  const Place place = place_of(asked.group_id);
  if (place.shard == nullptr) {
    group.error_code = place.error;
    return group;
  }
  const ConsumerGroup* consumers = place.shard->find_consumers(asked.group_id);
  // Only a member in its current epoch knows that nobody commits before it.
  if (consumers != nullptr && (asked.member_id || asked.member_epoch >= 0)) {
    group.error_code =
        consumers->admit(asked.member_id.value_or(std::string()), asked.member_epoch);
    if (group.error_code != ErrorCode::kNone) return group;
  }
  const OffsetTable::Offsets* offsets = place.shard->offsets().of(asked.group_id);
  if (asked.topics) {
    for (const auto& topic : *asked.topics) {
      auto& answered = group.topics.emplace_back();
      answered.name = topic.name;
      answered.topic_id = topic.topic_id;
      const metadata::Topic* known = find_topic(image_.get(), topic);
      const std::string& name =
          topic.topic_id.is_zero() || known == nullptr ? topic.name : known->name;
      for (const std::int32_t partition : topic.partition_indexes) {
        const OffsetTable::Entry* entry = nullptr;
        if (offsets != nullptr) {
          const auto at = offsets->find({name, PartitionIndex(partition)});
          if (at != offsets->end() && !is_of_former_topic(at->second, topic.topic_id))
            entry = &at->second;
        }
        answered.partitions.push_back(told(partition, entry, require_stable, config_.rules));
        if (known == nullptr && !topic.topic_id.is_zero()) {
          answered.partitions.back().error_code = ErrorCode::kUnknownTopicId;
        }
      }
    }
    return group;
  }
  if (offsets == nullptr) return group;
  for (const auto& [partition, entry] : *offsets) {
    // A partition with only a pending offset of a transaction is left out.
    if (!entry.committed && !(require_stable && entry.latest)) continue;
    if (group.topics.empty() || group.topics.back().name != partition.topic) {
      auto& answered = group.topics.emplace_back();
      answered.name = partition.topic;
      const metadata::Topic* known = image_ ? image_->topic(partition.topic) : nullptr;
      if (known != nullptr) answered.topic_id = known->id;
    }
    group.topics.back().partitions.push_back(
        told(partition.partition.value(), &entry, require_stable, config_.rules));
  }
  return group;
}

void Coordinator::fetch_offsets(const Call& call) {
  const auto& request = protocol::as<OffsetFetchRequest>(call.body);
  OffsetFetchResponse response;
  if (call.version >= kManyGroupsFrom) {
    for (const AskedGroup& asked : request.groups) {
      response.groups.push_back(offsets_of(asked, request.require_stable));
    }
  } else {
    AskedGroup asked;
    asked.group_id = request.group_id;
    asked.topics.reset();  // all, as `request.topics` says it
    if (request.topics) {
      asked.topics.emplace();
      for (const auto& topic : *request.topics) {
        auto& one = asked.topics->emplace_back();
        one.name = topic.name;
        one.partition_indexes = topic.partition_indexes;
      }
    }
    const ToldGroup group = offsets_of(asked, request.require_stable);
    if (group.error_code != ErrorCode::kNone) return answer_error(call, group.error_code);
    for (const auto& topic : group.topics) {
      auto& one = response.topics.emplace_back();
      one.name = topic.name;
      for (const auto& partition : topic.partitions) {
        one.partitions.push_back({partition.partition_index, partition.committed_offset,
                                  partition.committed_leader_epoch, partition.metadata,
                                  partition.error_code});
      }
    }
  }
  out_.answer(call.id, std::move(response));
  flush();
}

// ---- delete -------------------------------------------------------------------------------------

void Coordinator::delete_offsets(StepContext& step, const Call& call) {
  const auto& request = protocol::as<protocol::OffsetDeleteRequest>(call.body);
  if (request.group_id.empty()) return answer_error(call, ErrorCode::kInvalidGroupId);
  const Place place = place_of(request.group_id);
  if (place.shard == nullptr) return answer_error(call, place.error);
  const Group* group = place.shard->find(request.group_id);
  const ConsumerGroup* newer = place.shard->find_consumers(request.group_id);
  if (group == nullptr && newer == nullptr) return answer_error(call, ErrorCode::kGroupIdNotFound);
  if (group && group->state() != Group::State::kEmpty && !group->is_of_consumers()) {
    return answer_error(call, ErrorCode::kNonEmptyGroup);
  }
  const OffsetTable::Offsets* offsets = place.shard->offsets().of(request.group_id);
  auto response = std::make_shared<protocol::OffsetDeleteResponse>();
  Write write;
  for (const auto& topic : request.topics) {
    auto& told = response->topics.emplace_back();
    told.name = topic.name;
    const bool subscribed =
        group != nullptr ? group->subscribes(topic.name) : newer->subscribes(topic.name);
    const metadata::Topic* known = image_ ? image_->topic(topic.name) : nullptr;
    for (const auto& asked : topic.partitions) {
      auto& result = told.partitions.emplace_back();
      result.partition_index = asked.partition_index;
      if (known == nullptr || !has(*known, asked.partition_index)) {
        result.error_code = ErrorCode::kUnknownTopicOrPartition;
        continue;
      }
      if (subscribed) result.error_code = ErrorCode::kGroupSubscribedToTopic;
      const TopicPartition partition{topic.name, PartitionIndex(asked.partition_index)};
      if (subscribed || offsets == nullptr || !offsets->contains(partition)) continue;
      forget(write, request.group_id, partition, note::ForgetCause::kDeleted);
    }
  }
  if (write.changes.empty()) {
    out_.answers.push_back({call.id, std::move(response)});
  } else {
    write.follows = ReplyFollows{call.id, call.body, call.version, std::move(response)};
    out_.writes.push_back(std::move(write));
  }
  flush(step, *place.shard);
}

}  // namespace logarium::group
