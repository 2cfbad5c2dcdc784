#include <filesystem>

#include "engine/config/kafka_values.hpp"
#include "engine/live/kafka_configs.hpp"
#include "engine/live/node_security.hpp"
#include "engine/live/plan.hpp"
#include "engine/live/zookeeper_mode.hpp"
#include "engine/zk_mode/defaults.hpp"

namespace logarium::live {
namespace {

constexpr std::int32_t kVotersMax = 5;
constexpr std::chrono::seconds kStopPatience{10};
// Kafka 2.4's default. A restart after kill -9 waits this long for the old sessions.
constexpr std::int64_t kQuickSessionMs = 6000;

Result<ServerConfig> quick_config(const QuickCluster& options) {
  ServerConfig start;
  if (options.zookeeper_port) {
    start = zk_mode::with_defaults(start);
    start.broker.zookeeper_session_timeout_ms = kQuickSessionMs;
    for (const auto& [name, value] : options.config) {
      const std::string lack = lack_in_zookeeper_mode(name, value);
      if (!lack.empty()) return Error{"config " + name + ": " + lack};
    }
  }
  start.broker.controller_quorum_append_linger_ms = 0;
  start.broker.logarium_log_directory.clear();
  start.broker.logarium_kafka_ranges_enable = kExceptSegmentBytes;
  start.broker.logarium_quorum_first_election_ms = 100;
  start.broker.logarium_lifecycle_retry_backoff_ms = 1;
  start.broker.logarium_registration_replace_silent = true;
  start.broker.logarium_quick_restart_enable = true;
  start.broker.logarium_log_tail_unreplicated_bytes = kTailUnreplicatedBytes;
  // As many copies of the groups' offsets as Kafka wants, or as there are brokers.
  start.broker.offsets_topic_replication_factor =
      std::min<std::int64_t>(start.broker.offsets_topic_replication_factor, options.brokers);
  start.broker.transaction_state_log_replication_factor = std::min<std::int64_t>(
      start.broker.transaction_state_log_replication_factor, options.brokers);
  start.broker.transaction_state_log_min_isr =
      std::min<std::int64_t>(start.broker.transaction_state_log_min_isr, options.brokers);
  auto config = parse_server_config(options.config, start);
  if (!config) return config.error();
  // Any other config behind --set may use this program's wider ranges.
  for (const auto& property : options.config) {
    if (!is_segment_size(property.first)) continue;
    const Result<> checked = check_kafka_ranges(config.value().broker.logarium_kafka_ranges_enable,
                                                kafka_server_configs(), {property});
    if (!checked) return checked.error();
  }
  const bool has_tls = options.security != nullptr && uses_tls(options.security->protocol());
  for (const auto& [name, value] : options.config) {
    const bool unused = !has_tls && tls::without_listener(name).starts_with("ssl.");
    if (!unused && is_unsupported(name, value)) {
      return Error{"config " + name + " is not supported"};
    }
    if (name == "security.inter.broker.protocol" && options.security == nullptr &&
        tls::protocol_named(value) != security::Protocol::kPlaintext) {
      return Error{"config " + name + " needs --security or --config"};
    }
  }
  return config;
}

// What is typed goes over the generated properties, but its super users join theirs.
Properties security_properties(const QuickCluster& options, const security::Listeners& listeners) {
  if (options.security == nullptr) return options.config;
  Properties all = options.security->server_properties(listeners);
  const std::string name_of_all(tls::protocol_name(options.security->protocol()));
  all["listener.security.protocol.map"] =
      name_of_all + ":" + name_of_all + ",CONTROLLER:" + name_of_all;
  for (const auto& [name, value] : options.config) {
    all[name] = name == "super.users" ? all[name] + ";" + value : value;
  }
  return all;
}

// One server: more in the same process would fail together. It grants any session timeout.
void add_zookeeper(const QuickCluster& options, const BrokerConfig& config, ClusterPlan& plan) {
  plan.zookeeper.emplace();
  plan.ensemble = plan_quick_ensemble({.servers = 1,
                                       .port = *options.zookeeper_port,
                                       .host = options.host,
                                       .data = options.data,
                                       .durability = options.durability});
  zookeeper::Setup& setup = plan.ensemble.front().setup;
  setup.tick = milliseconds(250);
  setup.max_session_timeout = milliseconds(
      std::clamp<std::int64_t>(config.zookeeper_session_timeout_ms, kQuickSessionMs, INT32_MAX));
}

}  // namespace

Result<ClusterPlan> plan_quick_cluster(const QuickCluster& options) {
  const Result<ServerConfig> config = quick_config(options);
  if (!config) return config.error();
  if (options.port != 0 && options.port + options.brokers - 1 > 0xffff) {
    return Error{"too few ports from " + std::to_string(options.port) + " to 65535 for " +
                 std::to_string(options.brokers) + " brokers"};
  }
  ClusterPlan plan;
  plan.durability = options.durability;
  if (options.zookeeper_port) add_zookeeper(options, config.value().broker, plan);
  tell_unused_configs("--set", options.config, plan);
  const security::Protocol protocol =
      options.security == nullptr ? security::Protocol::kPlaintext : options.security->protocol();
  const std::string name(tls::protocol_name(protocol));
  const security::Listeners listeners{
      {{name, protocol}, {"CONTROLLER", protocol}}, name, "CONTROLLER"};
  tell_unused_security("--set", options.config, listeners, plan);
  const Properties properties = security_properties(options, listeners);
  const security::Bootstrap bootstrap =
      options.security == nullptr ? security::Bootstrap{} : options.security->bootstrap();
  const std::string left_out = options.data + "/node-" + std::to_string(options.brokers + 1);
  if (std::error_code error; std::filesystem::exists(left_out + "/meta.properties", error)) {
    plan.warnings.push_back(left_out +
                            " does not start: its partitions may be offline, and a later start "
                            "with more --brokers may undo what happens now");
  }
  // Its controllers are in this process and stop, too.
  plan.stop_patience = kStopPatience;
  for (std::int32_t i = 0; i < options.brokers; ++i) {
    NodePlan node;
    node.id = NodeId(i + 1);
    node.roles = {true, !plan.zookeeper && i < kVotersMax, plan.zookeeper.has_value()};
    node.directory = options.data + "/node-" + std::to_string(i + 1);
    const auto port = static_cast<std::uint16_t>(options.port == 0 ? 0 : options.port + i);
    // As Kafka has it, clients and the quorum do not meet at one listener.
    const server::Roles clients{.broker = true, .controller = false};
    node.listeners.push_back({name, clients, {options.host, port}, {}});
    if (node.roles.controller) {
      const server::Roles quorum{.broker = false, .controller = true};
      node.listeners.push_back({"CONTROLLER", quorum, {options.host, 0}, {}});
    }
    node.config = config.value();
    node.other_configs = other_server_configs(properties);
    Properties own = properties;
    own["process.roles"] = node.roles.controller ? "broker,controller" : "broker";
    if (const Result<> secured = secure_node(node, own, listeners); !secured)
      return secured.error();
    node.security.bootstrap = bootstrap;
    plan.nodes.push_back(std::move(node));
  }
  return plan;
}

}  // namespace logarium::live
