#include "engine/coordinator/state_topic.hpp"

#include <algorithm>
#include <limits>

#include "engine/base/ensure.hpp"

namespace logarium::coordinator {

using protocol::ErrorCode;

namespace {

// String.hashCode of Java: over UTF-16 units, in 32 bits that wrap.
std::int32_t java_hash(std::string_view text) {
  std::uint32_t hash = 0;
  const auto add = [&](std::uint32_t unit) { hash = hash * 31 + unit; };
  for (std::size_t at = 0; at < text.size();) {
    const auto byte = [&](std::size_t i) {
      return i < text.size() ? static_cast<unsigned char>(text[i]) : 0U;
    };
    const std::uint32_t first = byte(at);
    const std::size_t length = first < 0x80 ? 1 : first < 0xe0 ? 2 : first < 0xf0 ? 3 : 4;
    std::uint32_t point = length == 1 ? first : first & (0x7fU >> length);
    for (std::size_t i = 1; i < length; ++i) point = point << 6U | (byte(at + i) & 0x3fU);
    at += length;
    if (point < 0x10000) {
      add(point);
    } else {
      add(0xd800 + ((point - 0x10000) >> 10U));
      add(0xdc00 + ((point - 0x10000) & 0x3ffU));
    }
  }
  return static_cast<std::int32_t>(hash);
}

}  // namespace

PartitionIndex partition_for(std::string_view key, std::int32_t partitions) {
  ENSURE(partitions > 0);
  const std::int32_t hash = java_hash(key);
  const std::int32_t positive =
      hash == std::numeric_limits<std::int32_t>::min() ? 0 : std::max(hash, -hash);
  return PartitionIndex(positive % partitions);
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
