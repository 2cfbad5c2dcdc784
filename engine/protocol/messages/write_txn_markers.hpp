#pragma once
// WriteTxnMarkers (key 27): A transaction coordinator ends transactions in partitions (KIP-98).

#include <cstdint>
#include <string>
#include <vector>

#include "engine/protocol/error_code.hpp"
#include "engine/protocol/message_base.hpp"

namespace logarium::protocol {

struct WriteTxnMarkersRequest final
    : Wire<WriteTxnMarkersRequest, ApiKey::kWriteTxnMarkers, Message::Direction::kRequest> {
  static constexpr VersionRange kVersions{0, 2};
  static constexpr std::int16_t kFlexibleFrom = 1;

  struct WritableTxnMarkerTopic {
    std::string name = {};
    std::vector<std::int32_t> partition_indexes = {};

    bool operator==(const WritableTxnMarkerTopic&) const = default;
    template <class V, class M>
    static void describe(V& v, M& m);
  };

  struct WritableTxnMarker {
    std::int64_t producer_id = 0;
    std::int16_t producer_epoch = 0;
    bool transaction_result = false;
    std::vector<WritableTxnMarkerTopic> topics = {};
    std::int32_t coordinator_epoch = 0;
    std::int8_t transaction_version = 0;  // KIP-1228

    bool operator==(const WritableTxnMarker&) const = default;
    template <class V, class M>
    static void describe(V& v, M& m);
  };

  std::vector<WritableTxnMarker> markers = {};

  template <class V, class M>
  static void describe(V& v, M& m);
};

struct WriteTxnMarkersResponse final
    : Wire<WriteTxnMarkersResponse, ApiKey::kWriteTxnMarkers, Message::Direction::kResponse> {
  static constexpr VersionRange kVersions{0, 2};
  static constexpr std::int16_t kFlexibleFrom = 1;

  struct WritableTxnMarkerPartitionResult {
    std::int32_t partition_index = 0;
    ErrorCode error_code = ErrorCode::kNone;

    bool operator==(const WritableTxnMarkerPartitionResult&) const = default;
    template <class V, class M>
    static void describe(V& v, M& m);
  };

  struct WritableTxnMarkerTopicResult {
    std::string name = {};
    std::vector<WritableTxnMarkerPartitionResult> partitions = {};

    bool operator==(const WritableTxnMarkerTopicResult&) const = default;
    template <class V, class M>
    static void describe(V& v, M& m);
  };

  struct WritableTxnMarkerResult {
    std::int64_t producer_id = 0;
    std::vector<WritableTxnMarkerTopicResult> topics = {};

    bool operator==(const WritableTxnMarkerResult&) const = default;
    template <class V, class M>
    static void describe(V& v, M& m);
  };

  std::vector<WritableTxnMarkerResult> markers = {};

  template <class V, class M>
  static void describe(V& v, M& m);
};

}  // namespace logarium::protocol
