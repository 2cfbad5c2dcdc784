#include "engine/config/group_config.hpp"

#include <algorithm>
#include <string>

#include "engine/config/kafka_values.hpp"

namespace logarium {
namespace {

struct Bounds {
  const char* what;  // "session.timeout.ms"
  std::int64_t least, most, usual;
};

Result<> check(std::int64_t value, const Bounds& bounds) {
  const auto wrong = [&](const char* relation, const char* bound, std::int64_t limit) {
    const std::string name(bounds.what);
    return Error{"config consumer." + name + " (" + std::to_string(value) + ") must be " +
                 relation + " group.consumer." + bound + "." + name + " (" + std::to_string(limit) +
                 ")"};
  };
  if (value < std::min(bounds.least, bounds.usual)) return wrong("at least", "min", bounds.least);
  if (value > std::max(bounds.most, bounds.usual)) return wrong("at most", "max", bounds.most);
  return Ok{};
}

}  // namespace

void GroupConfig::fields(FieldVisitor& v) {
  field(v, "consumer.session.timeout.ms", consumer_session_timeout_ms, kPositive,
        "Time without a heartbeat after which a member is removed from the group.");
  field(v, "consumer.heartbeat.interval.ms", consumer_heartbeat_interval_ms, kPositive,
        "Heartbeat interval of the group's members.");
}

GroupConfig group_defaults(const BrokerConfig& broker) {
  return {broker.group_consumer_session_timeout_ms, broker.group_consumer_heartbeat_interval_ms};
}

Result<GroupConfig> parse_group_config(const BrokerConfig& broker, const Properties& overrides) {
  GroupConfig config = group_defaults(broker);
  PropertyReader reader(overrides, NameKind::kOwn);
  config.fields(reader);
  const Result<> unused = accept_unused(kafka_group_configs(), overrides, reader);
  if (!unused) return unused.error();
  if (const Result<> end = reader.finish(); !end) return end.error();
  const Result<> session = check(
      config.consumer_session_timeout_ms,
      {"session.timeout.ms", broker.group_consumer_min_session_timeout_ms,
       broker.group_consumer_max_session_timeout_ms, broker.group_consumer_session_timeout_ms});
  if (!session) return session.error();
  const Result<> interval =
      check(config.consumer_heartbeat_interval_ms,
            {"heartbeat.interval.ms", broker.group_consumer_min_heartbeat_interval_ms,
             broker.group_consumer_max_heartbeat_interval_ms,
             broker.group_consumer_heartbeat_interval_ms});
  if (!interval) return interval.error();
  if (config.consumer_session_timeout_ms <= config.consumer_heartbeat_interval_ms) {
    return Error{
        "config consumer.session.timeout.ms must be greater than "
        "consumer.heartbeat.interval.ms"};
  }
  return config;
}

GroupConfig effective_group_config(const GroupConfig& defaults, const Properties& overrides) {
  GroupConfig config = defaults;
  PropertyReader reader(overrides, NameKind::kOwn);
  config.fields(reader);
  return config;
}

}  // namespace logarium
