#pragma once
// ListConfigResources (key 74): names the topics, brokers and groups that have configs (KIP-1142).
// Version 0 was called ListClientMetricsResources, and names subscriptions to client metrics only.

#include <cstdint>
#include <string>
#include <vector>

#include "engine/protocol/error_code.hpp"
#include "engine/protocol/message_base.hpp"

namespace logarium::protocol {

struct ListConfigResourcesRequest final
    : Wire<ListConfigResourcesRequest, ApiKey::kListConfigResources, Message::Direction::kRequest> {
  static constexpr VersionRange kVersions{0, 1};
  static constexpr std::int16_t kFlexibleFrom = 0;

  // Empty: all types.
  std::vector<std::int8_t> resource_types = {};

  template <class V, class M>
  static void describe(V& v, M& m);
};

struct ListConfigResourcesResponse final
    : Wire<ListConfigResourcesResponse, ApiKey::kListConfigResources,
           Message::Direction::kResponse> {
  static constexpr VersionRange kVersions{0, 1};
  static constexpr std::int16_t kFlexibleFrom = 0;

  struct ConfigResource {
    std::string resource_name = {};
    std::int8_t resource_type = 16;

    bool operator==(const ConfigResource&) const = default;
    template <class V, class M>
    static void describe(V& v, M& m);
  };

  std::int32_t throttle_time_ms = 0;
  ErrorCode error_code = ErrorCode::kNone;
  std::vector<ConfigResource> config_resources = {};

  template <class V, class M>
  static void describe(V& v, M& m);
};

}  // namespace logarium::protocol
