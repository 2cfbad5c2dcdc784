#pragma once
// DescribeUserScramCredentials (key 50): the SCRAM mechanisms of users (KIP-554).

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "engine/protocol/error_code.hpp"
#include "engine/protocol/message_base.hpp"

namespace logarium::protocol {

struct DescribeUserScramCredentialsRequest final
    : Wire<DescribeUserScramCredentialsRequest, ApiKey::kDescribeUserScramCredentials,
           Message::Direction::kRequest> {
  static constexpr VersionRange kVersions{0, 0};
  static constexpr std::int16_t kFlexibleFrom = 0;

  struct UserName {
    std::string name = {};

    bool operator==(const UserName&) const = default;
    template <class V, class M>
    static void describe(V& v, M& m);
  };

  std::optional<std::vector<UserName>> users = std::vector<UserName>{};

  template <class V, class M>
  static void describe(V& v, M& m);
};

struct DescribeUserScramCredentialsResponse final
    : Wire<DescribeUserScramCredentialsResponse, ApiKey::kDescribeUserScramCredentials,
           Message::Direction::kResponse> {
  static constexpr VersionRange kVersions{0, 0};
  static constexpr std::int16_t kFlexibleFrom = 0;

  struct CredentialInfo {
    std::int8_t mechanism = 0;
    std::int32_t iterations = 0;

    bool operator==(const CredentialInfo&) const = default;
    template <class V, class M>
    static void describe(V& v, M& m);
  };

  struct DescribeUserScramCredentialsResult {
    std::string user = {};
    ErrorCode error_code = ErrorCode::kNone;
    std::optional<std::string> error_message = {};
    std::vector<CredentialInfo> credential_infos = {};

    bool operator==(const DescribeUserScramCredentialsResult&) const = default;
    template <class V, class M>
    static void describe(V& v, M& m);
  };

  std::int32_t throttle_time_ms = 0;
  ErrorCode error_code = ErrorCode::kNone;
  std::optional<std::string> error_message = {};
  std::vector<DescribeUserScramCredentialsResult> results = {};

  template <class V, class M>
  static void describe(V& v, M& m);
};

}  // namespace logarium::protocol
