#pragma once
// Configs of a consumer group of the newer protocol (KIP-848), which can be changed while it lives:
// `kafka-configs --entity-type groups`. The coordinator's own configs give the defaults.

#include <cstdint>

#include "engine/config/broker_config.hpp"
#include "engine/config/definition.hpp"

namespace logarium {

struct GroupValues {
  std::int64_t consumer_session_timeout_ms;
  std::int64_t consumer_heartbeat_interval_ms;
  std::int64_t consumer_assignment_interval_ms;
};
struct GroupConfig : GroupValues {
  GroupConfig();
  void fields(FieldVisitor& v);
};

[[nodiscard]] GroupConfig group_defaults(const BrokerConfig& broker);

// Error: the first invalid entry. Values lie between the broker's group.consumer.min.* and max.*,
// as far as the broker's own default does.
[[nodiscard]] Result<GroupConfig> parse_group_config(const BrokerConfig& broker,
                                                     const Properties& overrides);

// What holds for a group, of committed metadata: invalid entries do not count.
[[nodiscard]] GroupConfig effective_group_config(const GroupConfig& defaults,
                                                 const Properties& overrides);

}  // namespace logarium
