#pragma once
// DescribeLogDirs (key 35): the log directories of a broker, and the size of each replica in them
// (KIP-113).

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "engine/protocol/error_code.hpp"
#include "engine/protocol/message_base.hpp"

namespace logarium::protocol {

struct DescribeLogDirsRequest final
    : Wire<DescribeLogDirsRequest, ApiKey::kDescribeLogDirs, Message::Direction::kRequest> {
  static constexpr VersionRange kVersions{0, 5};
  static constexpr std::int16_t kFlexibleFrom = 2;

  struct DescribableLogDirTopic {
    std::string topic = {};
    std::vector<std::int32_t> partitions = {};

    bool operator==(const DescribableLogDirTopic&) const = default;
    template <class V, class M>
    static void describe(V& v, M& m);
  };

  // Null: all replicas of the broker.
  std::optional<std::vector<DescribableLogDirTopic>> topics = std::vector<DescribableLogDirTopic>{};

  template <class V, class M>
  static void describe(V& v, M& m);
};

struct DescribeLogDirsResponse final
    : Wire<DescribeLogDirsResponse, ApiKey::kDescribeLogDirs, Message::Direction::kResponse> {
  static constexpr VersionRange kVersions{0, 5};
  static constexpr std::int16_t kFlexibleFrom = 2;

  struct DescribeLogDirsPartition {
    std::int32_t partition_index = 0;
    std::int64_t partition_size = 0;
    std::int64_t offset_lag = 0;
    bool is_future_key = false;

    bool operator==(const DescribeLogDirsPartition&) const = default;
    template <class V, class M>
    static void describe(V& v, M& m);
  };

  struct DescribeLogDirsTopic {
    std::string name = {};
    std::vector<DescribeLogDirsPartition> partitions = {};

    bool operator==(const DescribeLogDirsTopic&) const = default;
    template <class V, class M>
    static void describe(V& v, M& m);
  };

  struct DescribeLogDirsResult {
    ErrorCode error_code = ErrorCode::kNone;
    std::string log_dir = {};
    std::vector<DescribeLogDirsTopic> topics = {};
    // Of the volume that holds the directory; -1: unknown.
    std::int64_t total_bytes = -1;
    std::int64_t usable_bytes = -1;
    bool is_cordoned = false;

    bool operator==(const DescribeLogDirsResult&) const = default;
    template <class V, class M>
    static void describe(V& v, M& m);
  };

  std::int32_t throttle_time_ms = 0;
  ErrorCode error_code = ErrorCode::kNone;
  std::vector<DescribeLogDirsResult> results = {};

  template <class V, class M>
  static void describe(V& v, M& m);
};

}  // namespace logarium::protocol
