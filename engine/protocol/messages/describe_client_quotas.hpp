#pragma once
// DescribeClientQuotas (key 48): the quotas of the entities that a filter matches (KIP-546).

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "engine/protocol/error_code.hpp"
#include "engine/protocol/float64.hpp"
#include "engine/protocol/message_base.hpp"

namespace logarium::protocol {

struct DescribeClientQuotasRequest final
    : Wire<DescribeClientQuotasRequest, ApiKey::kDescribeClientQuotas,
           Message::Direction::kRequest> {
  static constexpr VersionRange kVersions{0, 1};
  static constexpr std::int16_t kFlexibleFrom = 1;

  struct ComponentData {
    std::string entity_type = {};
    std::int8_t match_type = 0;
    std::optional<std::string> match = {};

    bool operator==(const ComponentData&) const = default;
    template <class V, class M>
    static void describe(V& v, M& m);
  };

  std::vector<ComponentData> components = {};
  bool strict = false;

  template <class V, class M>
  static void describe(V& v, M& m);
};

struct DescribeClientQuotasResponse final
    : Wire<DescribeClientQuotasResponse, ApiKey::kDescribeClientQuotas,
           Message::Direction::kResponse> {
  static constexpr VersionRange kVersions{0, 1};
  static constexpr std::int16_t kFlexibleFrom = 1;

  struct EntityData {
    std::string entity_type = {};
    std::optional<std::string> entity_name = {};

    bool operator==(const EntityData&) const = default;
    template <class V, class M>
    static void describe(V& v, M& m);
  };

  struct ValueData {
    std::string key = {};
    Float64 value = {};

    bool operator==(const ValueData&) const = default;
    template <class V, class M>
    static void describe(V& v, M& m);
  };

  struct EntryData {
    std::vector<EntityData> entity = {};
    std::vector<ValueData> values = {};

    bool operator==(const EntryData&) const = default;
    template <class V, class M>
    static void describe(V& v, M& m);
  };

  std::int32_t throttle_time_ms = 0;
  ErrorCode error_code = ErrorCode::kNone;
  std::optional<std::string> error_message = {};
  std::optional<std::vector<EntryData>> entries = std::vector<EntryData>{};

  template <class V, class M>
  static void describe(V& v, M& m);
};

}  // namespace logarium::protocol
