#include "engine/coordinator/state_topic.hpp"

#include "engine/base/java_hash.hpp"

namespace logarium::coordinator {

using protocol::ErrorCode;

PartitionIndex partition_for(std::string_view key, std::int32_t partitions) {
  return PartitionIndex(place_of_hash(java_hash(key), partitions));
}

ErrorCode client_error(ErrorCode append_error) {
  switch (append_error) {
    case ErrorCode::kUnknownTopicOrPartition:
    case ErrorCode::kNotEnoughReplicas:
    case ErrorCode::kNotEnoughReplicasAfterAppend:
    case ErrorCode::kRequestTimedOut:
      return ErrorCode::kCoordinatorNotAvailable;
    case ErrorCode::kNotLeaderOrFollower:
    case ErrorCode::kFencedLeaderEpoch:
    case ErrorCode::kKafkaStorageError:
      return ErrorCode::kNotCoordinator;
    case ErrorCode::kMessageTooLarge:
    case ErrorCode::kRecordListTooLarge:
      return ErrorCode::kUnknownServerError;
    default:
      return append_error;
  }
}

}  // namespace logarium::coordinator
