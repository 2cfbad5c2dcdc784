// TxnOffsetCommit: offsets that count when their transaction has committed (KIP-98, KIP-447).

#include <utility>
#include <vector>

#include "engine/base/mark.hpp"
#include "engine/base/note_group.hpp"
#include "engine/config/rules.hpp"
#include "engine/group/coordinator.hpp"
#include "engine/metadata/image.hpp"
#include "engine/protocol/messages/txn_offset_commit.hpp"

namespace logarium::group {

using protocol::ErrorCode;
using protocol::TxnOffsetCommitRequest;

namespace {

constexpr std::int16_t kLoadingErrorFrom = 2;    // KAFKA-7296
constexpr std::int16_t kAbortableErrorFrom = 4;  // KIP-890

// The errors that a producer expects from its group's coordinator in this version.
ErrorCode transactional_error(ErrorCode error, std::int16_t version) {
  switch (error) {
    case ErrorCode::kProducerFenced:
      return ErrorCode::kInvalidProducerEpoch;
    case ErrorCode::kStaleMemberEpoch:
      return ErrorCode::kIllegalGeneration;
    case ErrorCode::kTransactionAbortable:
      return version >= kAbortableErrorFrom ? error : ErrorCode::kInvalidTxnState;
    case ErrorCode::kCoordinatorLoadInProgress:
    case ErrorCode::kConcurrentTransactions:
    case ErrorCode::kNetworkException:
      return version >= kLoadingErrorFrom ? ErrorCode::kCoordinatorLoadInProgress
                                          : ErrorCode::kCoordinatorNotAvailable;
    default:
      return error;
  }
}

// Unlike OffsetCommit this is taken during a rebalance, and from a producer that names no member.
ErrorCode check_committer(Shard& shard, const TxnOffsetCommitRequest& request,
                          const std::vector<PartitionRef>& partitions) {
  const std::int32_t generation = request.generation_id;
  if (generation < 0 && request.member_id.empty() && !request.group_instance_id)
    return ErrorCode::kNone;
  if (const Group* group = shard.find(request.group_id)) {
    if (generation < 0 && group->state() == Group::State::kEmpty) return ErrorCode::kNone;
    return group->admit(request.member_id, request.group_instance_id, generation);
  }
  if (const ConsumerGroup* group = shard.find_consumers(request.group_id)) {
    if (generation < 0 && group->members().empty()) return ErrorCode::kNone;
    return group->admit_commit(request.member_id, generation, partitions);
  }
  return generation < 0 ? ErrorCode::kNone : ErrorCode::kIllegalGeneration;
}

// `partitions` gets those that have an offset in the write.
Write transactional_write(const Scene& scene, const Call& call,
                          std::vector<PartitionRef>& partitions) {
  const auto& request = protocol::as<TxnOffsetCommitRequest>(call.body);
  auto response = std::make_shared<protocol::TxnOffsetCommitResponse>();
  Write write;
  write.transaction = {ProducerId(request.producer_id), ProducerEpoch(request.producer_epoch)};
  for (const auto& topic : request.topics) {
    auto& told = response->topics.emplace_back();
    told.name = topic.name;
    const metadata::Topic* known = scene.image->topic(topic.name);
    for (const auto& asked : topic.partitions) {
      auto& result = told.partitions.emplace_back();
      result.partition_index = asked.partition_index;
      const PartitionIndex index(asked.partition_index);
      OffsetCommitValue value{.offset = asked.committed_offset,
                              .leader_epoch = asked.committed_leader_epoch,
                              .metadata = asked.committed_metadata.value_or(std::string()),
                              .commit_timestamp = scene.step.wall().unix_ms()};
      if (known == nullptr || known->partition(index) == nullptr) {
        result.error_code = ErrorCode::kUnknownTopicOrPartition;
      } else if (metadata_length(value.metadata) > scene.config.metadata_bytes_max) {
        result.error_code = ErrorCode::kOffsetMetadataTooLarge;
      } else {
        partitions.push_back({known->id, index});
        write.changes.push_back(
            OffsetCommitRecord{{request.group_id, topic.name, index.value()}, std::move(value)});
        if (scene.config.rules.on(Rule::kOffsetsWaitForTransaction)) continue;
        write.notes.emplace_back(note::OffsetCommitted{group_ref(request.group_id),
                                                       {known->id, index},
                                                       Offset(asked.committed_offset),
                                                       Generation(-1)});
      }
    }
  }
  write.follows = ReplyFollows{call.id, call.body, call.version, std::move(response)};
  return write;
}

}  // namespace

void Coordinator::refuse_in_transaction(const Call& call, ErrorCode error) {
  answer_error(call, transactional_error(error, call.version));
}

void Coordinator::commit_in_transaction(StepContext& step, const Call& call) {
  const auto& request = protocol::as<TxnOffsetCommitRequest>(call.body);
  const std::string& id = request.group_id;
  if (id.empty()) return answer_error(call, ErrorCode::kInvalidGroupId);
  const Place place = place_of(id);
  if (place.shard == nullptr) return refuse_in_transaction(call, place.error);
  Shard& shard = *place.shard;
  std::vector<PartitionRef> partitions;
  Write write = transactional_write(scene(step, shard.partition()), call, partitions);
  if (config_.rules.on(Rule::kCheckMemberInTransaction)) {
    const ErrorCode refused = check_committer(shard, request, partitions);
    if (refused != ErrorCode::kNone) {
      MARK("group: transactional offsets come from an expelled member");
      return refuse_in_transaction(call, refused);
    }
  }
  if (shard.find(id) == nullptr && shard.find_consumers(id) == nullptr) {
    shard.make(id, std::exchange(next_group_, next_group_.next()), step.wall());
  }
  out_.writes.push_back(std::move(write));
  flush(step, shard);
}

}  // namespace logarium::group
