#pragma once
// What holds for every topic in which a coordinator keeps its state.

#include <cstdint>
#include <string_view>

#include "engine/base/ids.hpp"
#include "engine/protocol/error_code.hpp"

namespace logarium::coordinator {

// That of groups. Transactions write to it, too.
inline constexpr std::string_view kOffsetsTopic = "__consumer_offsets";

// The partition that a group or a transactional id lives in, by Java's hash of it.
// REQUIRES: partitions > 0.
[[nodiscard]] PartitionIndex partition_for(std::string_view key, std::int32_t partitions);

// What a client is told when its records could not be written or committed.
[[nodiscard]] protocol::ErrorCode client_error(protocol::ErrorCode append_error);

}  // namespace logarium::coordinator
