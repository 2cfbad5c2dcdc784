#pragma once
// AlterClientQuotas (key 49): sets or removes quotas of users, clients and addresses (KIP-546).

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "engine/protocol/error_code.hpp"
#include "engine/protocol/float64.hpp"
#include "engine/protocol/message_base.hpp"

namespace logarium::protocol {

struct AlterClientQuotasRequest final
    : Wire<AlterClientQuotasRequest, ApiKey::kAlterClientQuotas, Message::Direction::kRequest> {
  static constexpr VersionRange kVersions{0, 1};
  static constexpr std::int16_t kFlexibleFrom = 1;

  struct EntityData {
    std::string entity_type = {};
    std::optional<std::string> entity_name = {};

    bool operator==(const EntityData&) const = default;
    template <class V, class M>
    static void describe(V& v, M& m);
  };

  struct OpData {
    std::string key = {};
    Float64 value = {};
    bool remove = false;

    bool operator==(const OpData&) const = default;
    template <class V, class M>
    static void describe(V& v, M& m);
  };

  struct EntryData {
    std::vector<EntityData> entity = {};
    std::vector<OpData> ops = {};

    bool operator==(const EntryData&) const = default;
    template <class V, class M>
    static void describe(V& v, M& m);
  };

  std::vector<EntryData> entries = {};
  bool validate_only = false;

  template <class V, class M>
  static void describe(V& v, M& m);
};

struct AlterClientQuotasResponse final
    : Wire<AlterClientQuotasResponse, ApiKey::kAlterClientQuotas, Message::Direction::kResponse> {
  static constexpr VersionRange kVersions{0, 1};
  static constexpr std::int16_t kFlexibleFrom = 1;

  using EntityData = AlterClientQuotasRequest::EntityData;

  struct EntryData {
    ErrorCode error_code = ErrorCode::kNone;
    std::optional<std::string> error_message = {};
    std::vector<EntityData> entity = {};

    bool operator==(const EntryData&) const = default;
    template <class V, class M>
    static void describe(V& v, M& m);
  };

  std::int32_t throttle_time_ms = 0;
  std::vector<EntryData> entries = {};

  template <class V, class M>
  static void describe(V& v, M& m);
};

}  // namespace logarium::protocol
