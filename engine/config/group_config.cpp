#include "engine/config/group_config.hpp"

#include <algorithm>
#include <string>

#include "engine/config/kafka_values.hpp"
#include "engine/config/row.hpp"

namespace logarium {
namespace config_rows {

using G = GroupValues;
constexpr Row<G> kGroup[] = {
    {"consumer.session.timeout.ms", &G::consumer_session_timeout_ms, kInt, "45000", "1..",
     "Time without a heartbeat after which a member is removed from the group."},
    {"consumer.heartbeat.interval.ms", &G::consumer_heartbeat_interval_ms, kInt, "5000", "1..",
     "Heartbeat interval of the group's members."},
    {"consumer.assignment.interval.ms", &G::consumer_assignment_interval_ms, kInt, "1000", "0..",
     "Minimum time between two target assignments of the group."},
    // Without a member, by name.
    {"consumer.assignor.offload.enable", kBoolean, kNoEffect, "true", "", kInternal},
    {"errors.deadletterqueue.copy.record.enable", kBoolean, kNoEffect, "false"},
    {"errors.deadletterqueue.topic.name", kString, kNoEffect, ""},
    {"share.assignment.interval.ms", kInt, kNoEffect, "1000", "0.."},
    {"share.assignor.offload.enable", kBoolean, kNoEffect, "true", "", kInternal},
    {"share.auto.offset.reset", kString, kNoEffect, "latest"},
    {"share.delivery.count.limit", kInt, kNoEffect, "5", "2.."},
    {"share.heartbeat.interval.ms", kInt, kNoEffect, "5000", "1.."},
    {"share.isolation.level", kString, kNoEffect, "read_uncommitted",
     "read_committed|read_uncommitted"},
    {"share.partition.max.record.locks", kInt, kNoEffect, "2000", "100.."},
    {"share.record.lock.duration.ms", kInt, kNoEffect, "30000", "1000.."},
    {"share.renew.acknowledge.enable", kBoolean, kNoEffect, "true"},
    {"share.session.timeout.ms", kInt, kNoEffect, "45000", "1.."},
    {"streams.acceptable.recovery.lag", kLong, kNoEffect, "10000", "0..", kInternal},
    {"streams.assignment.interval.ms", kInt, kNoEffect, "1000", "0.."},
    {"streams.assignor.name", kString, kNoEffect},
    {"streams.assignor.offload.enable", kBoolean, kNoEffect, "true", "", kInternal},
    {"streams.heartbeat.interval.ms", kInt, kNoEffect, "5000", "1.."},
    {"streams.initial.rebalance.delay.ms", kInt, kNoEffect, "3000", "0.."},
    {"streams.num.standby.replicas", kInt, kNoEffect, "0", "0.."},
    {"streams.num.warmup.replicas", kInt, kNoEffect, "2", "0..", kInternal},
    {"streams.rack.aware.assignment.tags", kList, kNoEffect, ""},
    {"streams.session.timeout.ms", kInt, kNoEffect, "45000", "1.."},
    {"streams.task.offset.interval.ms", kInt, kNoEffect, "60000", "1..", kInternal},
};

}  // namespace config_rows
namespace {

using GroupTable = ConfigTable<GroupValues, config_rows::kGroup>;

struct Bounds {
  const char* what;  // "session.timeout.ms"
  std::int64_t value, least, most, usual;
};

Result<> check(const Bounds& bounds) {
  const std::int64_t value = bounds.value;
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

std::span<const KafkaConfig> kafka_group_configs() {
  static const auto configs = sorted_by_name(GroupTable::kafka_configs(UpdateMode::kDynamic));
  return configs;
}

GroupConfig::GroupConfig() : GroupValues(GroupTable::defaults()) {}
void GroupConfig::fields(FieldVisitor& v) { GroupTable::visit(*this, v); }

GroupConfig group_defaults(const BrokerConfig& broker) {
  GroupConfig config;
  config.consumer_session_timeout_ms = broker.group_consumer_session_timeout_ms;
  config.consumer_heartbeat_interval_ms = broker.group_consumer_heartbeat_interval_ms;
  config.consumer_assignment_interval_ms = broker.group_consumer_assignment_interval_ms;
  return config;
}

Result<GroupConfig> parse_group_config(const BrokerConfig& broker, const Properties& overrides) {
  GroupConfig config = group_defaults(broker);
  PropertyReader reader(overrides, NameKind::kOwn);
  config.fields(reader);
  const Result<> unused = accept_unused(kafka_group_configs(), overrides, reader);
  if (!unused) return unused.error();
  if (const Result<> end = reader.finish(); !end) return end.error();
  const Bounds all[] = {
      {"session.timeout.ms", config.consumer_session_timeout_ms,
       broker.group_consumer_min_session_timeout_ms, broker.group_consumer_max_session_timeout_ms,
       broker.group_consumer_session_timeout_ms},
      {"heartbeat.interval.ms", config.consumer_heartbeat_interval_ms,
       broker.group_consumer_min_heartbeat_interval_ms,
       broker.group_consumer_max_heartbeat_interval_ms,
       broker.group_consumer_heartbeat_interval_ms},
      {"assignment.interval.ms", config.consumer_assignment_interval_ms,
       broker.group_consumer_min_assignment_interval_ms,
       broker.group_consumer_max_assignment_interval_ms,
       broker.group_consumer_assignment_interval_ms}};
  for (const Bounds& bounds : all) {
    if (const Result<> within = check(bounds); !within) return within.error();
  }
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
