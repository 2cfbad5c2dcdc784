#pragma once
// What the group coordinator is configured with: Kafka's group.* and offsets.* configs of a broker.

#include <cstdint>
#include <string_view>

#include "engine/base/time.hpp"
#include "engine/config/group_config.hpp"
#include "engine/config/rule_set.hpp"
#include "engine/group/server_assignor.hpp"

namespace logarium::group {

struct Config {
  Duration session_timeout_min = seconds(6);
  Duration session_timeout_max = seconds(1800);
  Duration initial_rebalance_delay = seconds(3);
  std::int64_t size_max = 2'147'483'647;
  // group.consumer.*: groups of the newer protocol
  GroupConfig consumer;  // unless a group has its own
  std::int64_t consumer_size_max = 2'147'483'647;
  bool may_upgrade = true, may_downgrade = true;                // group.consumer.migration.policy
  ServerAssignor consumer_assignor = ServerAssignor::kUniform;  // unless members ask for another
  bool other_assignors = true;                                  // whether they may
  // offsets.*
  std::int64_t metadata_bytes_max = 4096;
  Duration commit_timeout = seconds(5);
  Duration retention = seconds(7LL * 24 * 60 * 60);
  Duration retention_check_interval = seconds(600);
  // Requests of classic members wait for earlier writes, except in Kafka's older coordinator.
  bool members_wait = true;
  Rules rules = {};
};

// What offset.metadata.max.bytes limits. Despite its name, Kafka counts UTF-16 units.
[[nodiscard]] constexpr std::int64_t metadata_length(std::string_view utf8) {
  std::int64_t units = 0;
  for (const char letter : utf8) {
    const auto byte = static_cast<unsigned char>(letter);
    if ((byte & 0xC0U) != 0x80U) units += byte >= 0xF0U ? 2 : 1;
  }
  // No unit has more than three bytes, unless the text is malformed.
  return 3 * units < std::ssize(utf8) ? std::ssize(utf8) : units;
}

// JoinGroup requests of new members are given up after this long (Kafka has no config for it):
// nobody could tell otherwise whether the client behind a parked request is still there.
inline constexpr Duration kNewMemberJoinTimeout = seconds(300);

}  // namespace logarium::group
