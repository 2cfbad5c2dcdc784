#pragma once
// AlterConfigs (key 33): replaces all dynamic configs of topics, brokers or groups (KIP-133).

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "engine/protocol/error_code.hpp"
#include "engine/protocol/message_base.hpp"

namespace logarium::protocol {

struct AlterConfigsRequest final
    : Wire<AlterConfigsRequest, ApiKey::kAlterConfigs, Message::Direction::kRequest> {
  static constexpr VersionRange kVersions{0, 2};
  static constexpr std::int16_t kFlexibleFrom = 2;

  struct AlterableConfig {
    std::string name = {};
    std::optional<std::string> value = {};

    bool operator==(const AlterableConfig&) const = default;
    template <class V, class M>
    static void describe(V& v, M& m);
  };

  struct AlterConfigsResource {
    std::int8_t resource_type = 0;
    std::string resource_name = {};
    std::vector<AlterableConfig> configs = {};

    bool operator==(const AlterConfigsResource&) const = default;
    template <class V, class M>
    static void describe(V& v, M& m);
  };

  std::vector<AlterConfigsResource> resources = {};
  bool validate_only = false;

  template <class V, class M>
  static void describe(V& v, M& m);
};

struct AlterConfigsResponse final
    : Wire<AlterConfigsResponse, ApiKey::kAlterConfigs, Message::Direction::kResponse> {
  static constexpr VersionRange kVersions{0, 2};
  static constexpr std::int16_t kFlexibleFrom = 2;

  struct AlterConfigsResourceResponse {
    ErrorCode error_code = ErrorCode::kNone;
    std::optional<std::string> error_message = {};
    std::int8_t resource_type = 0;
    std::string resource_name = {};

    bool operator==(const AlterConfigsResourceResponse&) const = default;
    template <class V, class M>
    static void describe(V& v, M& m);
  };

  std::int32_t throttle_time_ms = 0;
  std::vector<AlterConfigsResourceResponse> responses = {};

  template <class V, class M>
  static void describe(V& v, M& m);
};

}  // namespace logarium::protocol
