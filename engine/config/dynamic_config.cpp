#include "engine/config/dynamic_config.hpp"

#include <algorithm>
#include <array>

#include "engine/config/kafka_names.hpp"

namespace logarium {
namespace {

// Both in the order of names.
constexpr auto kClusterWideNames = std::to_array<std::string_view>({
    "background.threads",
    "compression.gzip.level",
    "compression.lz4.level",
    "compression.type",
    "compression.zstd.level",
    "follower.replication.throttled.rate",
    "leader.replication.throttled.rate",
    "log.cleaner.backoff.ms",
    "log.cleaner.dedupe.buffer.size",
    "log.cleaner.delete.retention.ms",
    "log.cleaner.io.buffer.load.factor",
    "log.cleaner.io.buffer.size",
    "log.cleaner.io.max.bytes.per.second",
    "log.cleaner.max.compaction.lag.ms",
    "log.cleaner.min.cleanable.ratio",
    "log.cleaner.min.compaction.lag.ms",
    "log.cleaner.threads",
    "log.cleanup.policy",
    "log.flush.interval.messages",
    "log.flush.interval.ms",
    "log.index.interval.bytes",
    "log.index.size.max.bytes",
    "log.local.retention.bytes",
    "log.local.retention.ms",
    "log.message.timestamp.after.max.ms",
    "log.message.timestamp.before.max.ms",
    "log.message.timestamp.type",
    "log.preallocate",
    "log.retention.bytes",
    "log.retention.ms",
    "log.roll.jitter.ms",
    "log.roll.ms",
    "log.segment.bytes",
    "log.segment.delete.delay.ms",
    "max.connection.creation.rate",
    "max.connections",
    "max.connections.per.ip",
    "max.connections.per.ip.overrides",
    "message.max.bytes",
    "metric.reporters",
    "min.insync.replicas",
    "num.io.threads",
    "num.network.threads",
    "num.recovery.threads.per.data.dir",
    "num.replica.fetchers",
    "producer.id.expiration.ms",
    "remote.fetch.max.wait.ms",
    "remote.list.offsets.request.timeout.ms",
    "remote.log.index.file.cache.total.size.bytes",
    "remote.log.manager.copier.thread.pool.size",
    "remote.log.manager.copy.max.bytes.per.second",
    "remote.log.manager.expiration.thread.pool.size",
    "remote.log.manager.fetch.max.bytes.per.second",
    "remote.log.reader.threads",
    "replica.alter.log.dirs.io.max.bytes.per.second",
    "transaction.partition.verification.enable",
    "unclean.leader.election.enable",
});
constexpr auto kPerBrokerNames = std::to_array<std::string_view>({
    "principal.builder.class",
    "sasl.enabled.mechanisms",
    "sasl.jaas.config",
    "sasl.kerberos.kinit.cmd",
    "sasl.kerberos.min.time.before.relogin",
    "sasl.kerberos.principal.to.local.rules",
    "sasl.kerberos.service.name",
    "sasl.kerberos.ticket.renew.jitter",
    "sasl.kerberos.ticket.renew.window.factor",
    "sasl.login.refresh.buffer.seconds",
    "sasl.login.refresh.min.period.seconds",
    "sasl.login.refresh.window.factor",
    "sasl.login.refresh.window.jitter",
    "sasl.mechanism.inter.broker.protocol",
    "ssl.cipher.suites",
    "ssl.client.auth",
    "ssl.enabled.protocols",
    "ssl.endpoint.identification.algorithm",
    "ssl.engine.factory.class",
    "ssl.key.password",
    "ssl.keymanager.algorithm",
    "ssl.keystore.certificate.chain",
    "ssl.keystore.key",
    "ssl.keystore.location",
    "ssl.keystore.password",
    "ssl.keystore.type",
    "ssl.protocol",
    "ssl.provider",
    "ssl.secure.random.implementation",
    "ssl.trustmanager.algorithm",
    "ssl.truststore.certificates",
    "ssl.truststore.location",
    "ssl.truststore.password",
    "ssl.truststore.type",
});
static_assert(std::is_sorted(kClusterWideNames.begin(), kClusterWideNames.end()));
static_assert(std::is_sorted(kPerBrokerNames.begin(), kPerBrokerNames.end()));

// Of the configs of one listener only its limits may be set for the whole cluster.
UpdateMode mode_for_listener(std::string_view listener_and_name) {
  const std::string_view name = listener_and_name.substr(listener_and_name.find('.') + 1);
  const bool limit = name == "max.connections" || name == "max.connection.creation.rate" ||
                     name == "num.network.threads";
  return limit ? UpdateMode::kClusterWide : UpdateMode::kPerBroker;
}

// Keys and certificates belong to one listener.
bool needs_listener(std::string_view name) {
  return name.starts_with("ssl.keystore.") || name.starts_with("ssl.truststore.") ||
         name == "ssl.key.password";
}

Result<> check_type(const std::string& name, const std::string& value, ConfigType type) {
  const Properties one{{name, value}};
  PropertyReader reader(one, NameKind::kOwn);
  bool flag = false;
  std::int64_t number = 0;
  if (type == ConfigType::kBoolean) field(reader, name, flag, "");
  if (type == ConfigType::kInt) field(reader, name, number, {INT32_MIN, INT32_MAX}, "");
  if (type == ConfigType::kLong) field(reader, name, number, kAny, "");
  return reader.finish_known();
}

}  // namespace

UpdateMode update_mode(std::string_view name) {
  constexpr std::string_view kListener = "listener.name.";
  if (name.starts_with(kListener) && find_kafka_config(name)) {
    return mode_for_listener(name.substr(kListener.size()));
  }
  if (std::binary_search(kClusterWideNames.begin(), kClusterWideNames.end(), name)) {
    return UpdateMode::kClusterWide;
  }
  const bool per_broker = std::binary_search(kPerBrokerNames.begin(), kPerBrokerNames.end(), name);
  return per_broker ? UpdateMode::kPerBroker : UpdateMode::kReadOnly;
}

Result<> check_dynamic_config(const std::string& name, const std::string& value,
                              ConfigScope scope) {
  const UpdateMode mode = update_mode(name);
  const auto known = find_kafka_config(name);
  if (mode == UpdateMode::kReadOnly || !known) {
    return Error{"config " + name + " cannot be updated dynamically; set it in the server's file"};
  }
  if (needs_listener(name)) {
    return Error{"config " + name + " can be updated for one listener only: listener.name.NAME." +
                 name};
  }
  if (mode == UpdateMode::kPerBroker && scope == ConfigScope::kCluster) {
    return Error{"config " + name + " can be updated for one broker only, not for the cluster"};
  }
  return check_type(name, value, known->type);
}

Properties dynamic_in_force(const Properties& stored, ConfigScope scope) {
  Properties in_force = stored;
  std::erase_if(in_force, [](const auto& entry) {
    return update_mode(entry.first) == UpdateMode::kReadOnly;
  });
  if (scope == ConfigScope::kBroker) in_force.erase("min.insync.replicas");
  return in_force;
}

ServerConfig effective_server_config(ServerConfig file, const Properties& of_cluster,
                                     const Properties& of_broker) {
  for (const Properties& layer : {dynamic_in_force(of_cluster, ConfigScope::kCluster),
                                  dynamic_in_force(of_broker, ConfigScope::kBroker)}) {
    if (layer.empty()) continue;
    PropertyReader reader(layer, NameKind::kServer);
    file.broker.fields(reader);
    file.topic_defaults.fields(reader);
  }
  return file;
}

}  // namespace logarium
