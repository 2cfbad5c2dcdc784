#include "sim/scenario/config_notices.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>

#include "engine/base/printable.hpp"
#include "engine/config/broker_config.hpp"
#include "engine/config/client_config.hpp"
#include "engine/group/coordinator.hpp"
#include "sim/scenario/clients.hpp"
#include "sim/scenario/faults/admin.hpp"
#include "sim/scenario/faults/config.hpp"
#include "sim/scenario/internal_topics.hpp"
#include "sim/scenario/roles.hpp"
#include "sim/scenario/servers.hpp"
#include "sim/scenario/zookeeper.hpp"

namespace logarium::scenario {
namespace {

void add_min_isr(const Model& model, std::vector<std::string>& out) {
  for (const Topic& topic : model.topics) {
    const std::optional<std::int64_t> wanted =
        constant_config("min.insync.replicas", {&topic.config, &model.cluster.config});
    std::int64_t replicas = topic.replication_factor.greatest();
    if (!topic.assignment.empty()) replicas = fewest_replicas(topic.assignment);
    if (!wanted || *wanted <= replicas) continue;
    const auto has_more = [replicas](const auto& placed) { return std::ssize(placed) > replicas; };
    const bool uneven = std::ranges::any_of(topic.assignment, has_more);
    const bool grows = std::ranges::any_of(model.faults, [&](const Fault& fault) {
      const auto* move = fault.action.as<faults::Reassign>();
      return move != nullptr && has_more(move->replicas) &&
             faults::partition_of(move->partition).topic == topic.name;
    });
    out.push_back(fmt::format(
        "min.insync.replicas={} is capped at {} for {}{}, {} replication factor (as in Kafka){}",
        *wanted, replicas, uneven ? "some partitions of " : "", printable(topic.name),
        uneven ? "their" : "its", grows ? ", until a reassignment adds replicas" : ""));
  }
}

void add_session_timeout(const Cluster& cluster, std::vector<std::string>& out) {
  const std::string name = "zookeeper.session.timeout.ms";
  const std::optional<std::int64_t> wanted = constant_config(name, {&cluster.config});
  if (!wanted || !other_modes_config(cluster, name).empty()) return;
  if (!cluster.tick_time.is_constant()) return;
  const std::int64_t tick = cluster.tick_time.value() / milliseconds(1).ns;
  const std::int64_t granted = std::clamp(*wanted, 2 * tick, 20 * tick);
  if (granted == *wanted) return;
  out.push_back(fmt::format("{}={} becomes {}: ZooKeeper grants between 2 and 20 ticks of {} ms",
                            name, *wanted, granted, tick));
}

void add_fetch_wait(const Cluster& cluster, std::vector<std::string>& out) {
  const auto value = [&cluster](const std::string& name, std::int64_t otherwise) {
    return cluster.config.contains(name) ? constant_config(name, {&cluster.config}) : otherwise;
  };
  const std::optional<std::int64_t> wait = value("replica.fetch.wait.max.ms", 500);
  for (const char* name : {"replica.lag.time.max.ms", "replica.socket.timeout.ms"}) {
    const std::optional<std::int64_t> limit = value(name, 30'000);
    if (!wait || !limit || *wait <= *limit) continue;
    out.push_back(
        fmt::format("Apache Kafka does not start with replica.fetch.wait.max.ms={} above {}={}",
                    *wait, name, *limit));
  }
}

void add_capped_offsets_topic(const Model& model, std::vector<std::string>& out) {
  const std::string name = "offsets.topic.replication.factor";
  const std::int64_t usual = BrokerConfig().offsets_topic_replication_factor;
  const auto listed = [](const Topic& topic) {
    return topic.name == group::kOffsetsTopic && !topic.implied;
  };
  if (!has_groups(model) || model.cluster.brokers.least() >= usual ||
      model.cluster.config.contains(name) || std::ranges::any_of(model.topics, listed))
    return;
  out.push_back(
      fmt::format("{} is lowered to the number of brokers; with its default of {}, Apache Kafka "
                  "gives groups no coordinator",
                  name, usual));
}

void add_creator_of_internal_topics(const Cluster& cluster, std::vector<std::string>& out) {
  for (const BrokerOverride& one : cluster.per_broker) {
    for (const auto& [name, value] : one.config) {
      if (name.starts_with("offsets.topic.") || name.starts_with("transaction.state.log."))
        return out.push_back(
            fmt::format("\"per broker\" has {}; an internal topic that is not listed gets the "
                        "configs of the broker with its lowest replication factor",
                        printable(name)));
    }
  }
}

void add_configs_of_controllers(const Cluster& cluster, std::vector<std::string>& out) {
  const bool separate = !cluster.has_zookeeper() && cluster.roles == RolesKind::kSeparate;
  for (const BrokerOverride& one : cluster.per_broker) {
    for (const auto& [name, value] : one.config) {
      if (is_cluster_wide(cluster, name)) {
        out.emplace_back(
            "min.insync.replicas in \"per broker\" has no effect: with the ELR the cluster's "
            "value holds for all brokers, as in Kafka 4.1");
      } else if (separate &&
                 (name == "broker.session.timeout.ms" || name == "auto.leader.rebalance.enable" ||
                  name.starts_with("leader.imbalance.") || name.starts_with("unclean.leader."))) {
        out.push_back(
            fmt::format("the controllers decide by {}, and do not get it from \"per broker\"",
                        printable(name)));
      }
    }
  }
}

void add_quorum_timeout(const Cluster& cluster, std::vector<std::string>& out) {
  const std::string name = "controller.quorum.fetch.timeout.ms";
  if (cluster.has_zookeeper() || constant_config(name, {&cluster.config}).value_or(INT64_MAX) > 500)
    return;
  out.push_back(
      fmt::format("Apache Kafka's quorum leader holds a fetch for up to 500 ms, so this {} "
                  "may cause elections there without any fault",
                  name));
}

void add_late_heartbeats(const Model& model, std::vector<std::string>& out) {
  const ConsumerConfig usual;
  for (const Client& client : model.clients) {
    const auto value = [&client](const std::string& name, std::int64_t otherwise) {
      return client.config.contains(name) ? constant_config(name, {&client.config}) : otherwise;
    };
    const auto protocol = client.config.find("group.protocol");
    const bool classic = protocol == client.config.end() || protocol->second.text == "classic";
    const auto heartbeat = value("heartbeat.interval.ms", usual.heartbeat_interval_ms);
    const auto poll = value("max.poll.interval.ms", usual.max_poll_interval_ms);
    if (client.group.empty() || !classic || !heartbeat || !poll || *heartbeat < *poll) continue;
    out.push_back(printable(fmt::format(
        "{} may hear of a rebalance too late and be removed from its group: "
        "heartbeat.interval.ms={} is not below the rebalance timeout, max.poll.interval.ms={}",
        client_name(client), *heartbeat, *poll)));
  }
}

void add_flush_interval(const Model& model, std::vector<std::string>& out) {
  const auto sets = [](const ConfigMap& config, const std::string& name = "flush.ms") {
    return config.contains(name) && constant_config(name, {&config}) != INT64_MAX;
  };
  bool set = sets(model.cluster.config, "log.flush.interval.ms");
  for (const BrokerOverride& one : model.cluster.per_broker)
    set |= sets(one.config, "log.flush.interval.ms");
  for (const Topic& topic : model.topics) set |= sets(topic.config);
  for (const Fault& fault : model.faults) {
    if (const auto* change = fault.action.as<faults::ConfigChange>())
      set |= sets(change->config) || sets(change->config, "log.flush.interval.ms");
    if (const auto* create = fault.action.as<faults::CreateTopic>())
      set |= sets(create->topic.config);
  }
  if (!set) return;
  out.emplace_back("in Apache Kafka, flush.ms needs log.flush.scheduler.interval.ms");
}

}  // namespace

std::optional<std::int64_t> constant_config(const std::string& name,
                                            std::initializer_list<const ConfigMap*> configs) {
  for (const ConfigMap* config : configs) {
    const auto found = config->find(name);
    if (found == config->end()) continue;
    const ConfigValue& value = found->second;
    if (value.number && value.number->is_constant()) return value.number->value();
    if (value.number || !value.pick.empty()) return std::nullopt;
    std::int64_t out = 0;
    const char* const end = value.text.data() + value.text.size();
    const auto [stop, error] = std::from_chars(value.text.data(), end, out);
    return error == std::errc() && stop == end ? std::optional(out) : std::nullopt;
  }
  return std::nullopt;
}

void add_config_notices(const Model& model, std::vector<std::string>& out) {
  add_min_isr(model, out);
  add_session_timeout(model.cluster, out);
  add_fetch_wait(model.cluster, out);
  add_quorum_timeout(model.cluster, out);
  add_capped_offsets_topic(model, out);
  add_creator_of_internal_topics(model.cluster, out);
  add_configs_of_controllers(model.cluster, out);
  add_late_heartbeats(model, out);
  add_flush_interval(model, out);
}

}  // namespace logarium::scenario
