#include "sim/scenario/build.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <utility>

#include "engine/base/ensure.hpp"
#include "engine/client/client_node.hpp"
#include "engine/server/server_node.hpp"
#include "engine/server/setup.hpp"
#include "engine/zk_mode/defaults.hpp"
#include "sim/fuzz/fuzzer.hpp"
#include "sim/scenario/client_loads.hpp"
#include "sim/scenario/clients.hpp"
#include "sim/scenario/faults/address.hpp"
#include "sim/scenario/roles.hpp"
#include "sim/scenario/sample.hpp"
#include "sim/scenario/security.hpp"
#include "sim/scenario/servers.hpp"
#include "sim/scenario/socket_buffers.hpp"
#include "sim/scenario/zookeeper.hpp"
#include "sim/workload/admin_application.hpp"
#include "sim/workload/relay_application.hpp"
#include "sim/world/protocol_wire.hpp"

namespace logarium::scenario {
namespace {

constexpr std::uint16_t kPort = 9092;
// Bootstrap lists and the voters name this port where a broker may change its address. It stands
// for a Kubernetes service, which follows the broker.
constexpr std::uint16_t kServicePort = 9093;

Properties properties_of(const ConfigMap& config) {
  Properties out;
  for (const auto& [name, value] : config) out[name] = value.text;
  return out;
}

world::LinkOptions link_options(const Number& latency, const Number& loss,
                                const Number& bandwidth) {
  return {to_delay(latency), bandwidth.value(), loss.value()};
}

world::TcpOptions tcp_options(const Tcp& tcp) {
  return {.retransmit_timeout = tcp.retransmit_timeout.duration(),
          .retransmit_timeout_max = tcp.retransmit_timeout_max.duration(),
          .retries = static_cast<std::int32_t>(tcp.retries.value()),
          .syn_retries = static_cast<std::int32_t>(tcp.syn_retries.value()),
          .keepalive_time = tcp.keepalive_time.duration(),
          .keepalive_interval = tcp.keepalive_interval.duration(),
          .keepalive_probes = static_cast<std::int32_t>(tcp.keepalive_probes.value()),
          .windows = tcp.windows};
}

// All brokers live in one process, so the logs of a large cluster keep shorter tails of committed
// batches in memory. Sampling shortens the tails by its own rule.
void share_tails(const Model& model, BrokerConfig& config) {
  constexpr std::int64_t kAllTailsBytes = 16 << 20, kTailBytesMin = 32 << 10;
  std::int64_t partitions = 0;
  for (const Topic& topic : model.topics)
    partitions += std::max(topic.partitions.value(), std::ssize(topic.assignment));
  if (model.sample > 1 || partitions * config.logarium_log_tail_bytes <= kAllTailsBytes) return;
  config.logarium_log_tail_unreplicated_bytes = config.logarium_log_tail_bytes;
  config.logarium_log_tail_bytes = std::max(kAllTailsBytes / partitions, kTailBytesMin);
}

world::WorldOptions world_options(const Plan& plan, const BuildOptions& options) {
  const Network& network = plan.model.network;
  world::WorldOptions out;
  out.seed = plan.seed;
  out.record_weight = plan.model.sample;
  out.foreign = options.foreign;
  out.network.transport =
      network.mode == NetworkMode::kTcp ? world::Transport::kTcp : world::Transport::kDatagram;
  out.network.link = link_options(network.latency, network.loss, network.bandwidth);
  out.network.tcp = tcp_options(network.tcp);
  // The ensemble follows the brokers.
  for (std::size_t i = 0; i < ensemble_endpoints(plan.model.cluster).size(); ++i) {
    out.network.tcp_nodes.push_back(
        static_cast<std::uint32_t>(broker_ids(plan.model.cluster).size() + i));
  }
  const Security& secured = plan.model.cluster.security;
  out.security.tls = uses_tls(protocol_of(secured));
  if (has_users(secured)) out.security.super_user = fmt::format("User:{}", kClusterUser);
  if (plan.model.wire || options.wire) out.wire = std::make_shared<world::ProtocolWire>();
  if (options.codec) out.wire = options.codec;
  return out;
}

class Builder {
 public:
  Builder(const Plan& plan, const BuildOptions& options)
      : plan_(plan),
        model_(plan.model),
        random_(Random(plan.seed).derive("build")),
        rules_(rules_of(plan.model)),
        addresses_(options.addresses),
        start_time_(options.foreign ? Duration{} : model_.cluster.start_time.duration()),
        world_(world_options(plan, options)) {
    roster_.secret = options.secret;
    roster_.new_address = options.new_address;
  }

  Built build() {
    add_servers();
    add_zookeepers();
    for (std::size_t i = 0; i < model_.clients.size(); ++i) add_clients(i);
    for (std::size_t i = 0; i < model_.clients.size(); ++i) add_members_to_join(i);
    add_admin();
    add_fuzzers();
    set_links();
    return {std::move(world_), std::make_shared<const Roster>(std::move(roster_))};
  }

 private:
  void add_servers() {
    const std::vector<Server> all = servers_of(model_.cluster);
    const bool move = std::any_of(model_.faults.begin(), model_.faults.end(), [](const Fault& one) {
      return one.action.as<faults::NewAddress>() != nullptr;
    });
    std::map<NodeId, Endpoint> voters;
    for (const Server& process : all) {
      const Endpoint lasting{process.name, move ? kServicePort : kPort};
      if (process.controller) voters[process.id] = lasting;
      if (process.broker) bootstrap_.push_back(lasting);
    }
    const metadata::ImageRef empty = metadata::Image::empty();
    const security::Protocol protocol = protocol_of(model_.cluster.security);
    const std::string listener = listener_name(protocol);
    const auto secured = server_security(model_, listener, roster_.secret);
    for (const Server& process : all) {
      const server::Roles roles{process.broker, process.controller, model_.cluster.has_zookeeper()};
      auto setup = std::make_shared<server::ServerSetup>();
      setup->node_id = process.id;
      setup->roles = roles;
      setup->cluster_id = kClusterId;
      const auto address = addresses_.find(process.id);
      const bool addressed = address != addresses_.end();
      setup->listeners =
          server::only_listener(addressed ? address->second : Endpoint{process.name, kPort}, roles);
      setup->listeners.front().name = listener;
      setup->listeners.front().security_protocol = static_cast<std::int16_t>(protocol);
      setup->security = secured;
      setup->voters = voters;
      setup->zookeepers = ensemble_endpoints(model_.cluster);
      setup->config = config_of(process);
      setup->rules = rules_;
      setup->empty_image = empty;
      world::NodeOptions options;
      options.name = process.name;
      options.id = process.id;
      options.kind = kind_of(roles);
      options.prototype = std::make_shared<server::ServerNode>();
      options.principal = certificate_of(kClusterUser);
      options.disk = disk();
      options.clock = clock(process.name);
      options.start_time = start_time_;
      options.buffers = socket_buffers(setup->config.broker);
      const bool own_rack = !process.broker && !process.rack.empty();
      const std::string rack = own_rack ? process.rack : setup->config.broker.broker_rack;
      options.setup = std::move(setup);
      const world::NodeIndex node = world_.add_node(options);
      if (addressed) world_.add_address(address->second, node);
      roster_.servers.push_back(node);
      roster_.by_id[process.id] = node;
      roster_.by_name[process.name] = node;
      if (process.broker) roster_.brokers.push_back(node);
      if (process.controller) roster_.controllers.push_back(node);
      if (!rack.empty()) roster_.racks[node] = rack;
    }
  }

  void add_zookeepers() {
    const std::vector<std::string>& racks = model_.cluster.controller_racks;
    for (std::size_t i = 0; i < ensemble_endpoints(model_.cluster).size(); ++i) {
      world::NodeOptions options = zookeeper_node(model_.cluster, i);
      options.disk = disk();
      options.clock = clock(options.name);
      options.start_time = start_time_;
      const world::NodeIndex node = world_.add_node(options);
      roster_.servers.push_back(node);
      roster_.zookeepers.push_back(node);
      roster_.by_name[options.name] = node;
      if (!racks.empty()) roster_.racks[node] = racks[i % racks.size()];
    }
  }

  static std::string listener_name(security::Protocol protocol) {
    if (uses_sasl(protocol)) return uses_tls(protocol) ? "SASL_SSL" : "SASL_PLAINTEXT";
    return uses_tls(protocol) ? "SSL" : "PLAINTEXT";
  }

  [[nodiscard]] std::string certificate_of(std::string_view user) const {
    const bool has_one = model_.cluster.security.protocol == SecurityKind::kMtls;
    return has_one ? fmt::format("User:{}", user) : "";
  }

  static world::NodeKind kind_of(server::Roles roles) {
    if (roles.broker && roles.controller) return world::NodeKind::kCombined;
    return roles.broker ? world::NodeKind::kBroker : world::NodeKind::kController;
  }

  [[nodiscard]] ServerConfig config_of(const Server& process) const {
    const Cluster& cluster = model_.cluster;
    Properties properties = properties_of(cluster.config);
    if (!cluster.racks.empty()) properties.erase("broker.rack");
    if (process.broker && !process.rack.empty()) properties["broker.rack"] = process.rack;
    for (const BrokerOverride& override : cluster.per_broker) {
      if (!process.broker || override.broker != process.id.value()) continue;
      for (auto& [name, value] : properties_of(override.config)) {
        if (!is_cluster_wide(cluster, name)) properties[name] = value;
      }
      if (!override.rack.empty()) properties["broker.rack"] = override.rack;
    }
    // A simulated cluster has the topics that its scenario names, unless the scenario says
    // otherwise.
    ServerConfig start = cluster.has_zookeeper() ? zk_mode::with_defaults({}) : ServerConfig();
    start.broker.auto_create_topics_enable = false;
    if (addresses_.empty()) share_tails(model_, start.broker);
    const auto parsed = parse_server_config(properties, start);
    ENSURE(parsed.ok());
    return {weighed(parsed.value().broker, model_), parsed.value().topic_defaults};
  }

  [[nodiscard]] world::DiskOptions disk() const {
    world::DiskOptions out;
    out.capacity_bytes = model_.disk.capacity.value();
    out.write_latency = to_delay(model_.disk.write_latency);
    out.read_latency = to_delay(model_.disk.read_latency);
    out.sync_latency = to_delay(model_.disk.sync_latency);
    out.torn = model_.disk.torn;
    out.record_weight = model_.sample;
    out.write_weight = write_weight_;
    out.packs = addresses_.empty();  // a lab keeps the batches of its real clients
    out.writeback_after = model_.disk.writeback_after.duration();
    out.writeback_interval = model_.disk.writeback_interval.duration();
    return out;
  }
  [[nodiscard]] world::ClockOptions clock(const std::string& name) const {
    Random random = random_.derive("clock").derive(name);
    world::ClockOptions out;
    out.wall_offset = {model_.clocks.offset.draw(random)};
    out.drift_ppm = model_.clocks.drift.draw(random);
    return out;
  }

  world::NodeIndex add_client_node(const std::string& name, std::string_view user,
                                   client::ClientConfigVariant config,
                                   std::unique_ptr<workload::Application> application,
                                   std::optional<ProducerConfig> beside = std::nullopt) {
    if (auto* own = std::get_if<ProducerConfig>(&config)) own->models_send_buffer = true;
    if (beside) beside->models_send_buffer = true;
    auto setup = std::make_shared<client::ClientSetup>();
    setup->config = std::move(config);
    setup->producer = std::move(beside);
    setup->bootstrap = bootstrap_;
    setup->login = login_of(model_.cluster.security, user, roster_.secret);
    setup->models_tls = uses_tls(protocol_of(model_.cluster.security));
    setup->rules = rules_;
    world::NodeOptions options;
    options.name = name;
    options.kind = world::NodeKind::kClient;
    options.principal = certificate_of(user);
    options.buffers = socket_buffers(*setup);
    options.outside_faults = user == kClusterUser;
    options.prototype = std::make_shared<client::ClientNode>();
    options.setup = std::move(setup);
    const world::NodeIndex node = world_.add_node(options);
    world_.attach(node, std::move(application));
    roster_.by_name[name] = node;
    return node;
  }

  void add_clients(std::size_t index) {
    for (std::int64_t i = 0; i < model_.clients[index].count.value(); ++i) add_client(index, i);
  }

  world::NodeIndex add_client(std::size_t index, std::int64_t turn) {
    const Client& client = model_.clients[index];
    const std::string base = client_name(client);
    const std::string name = fmt::format("{}-{}", base, ++named_[base]);
    const world::NodeIndex node =
        client.kind == ClientKind::kProducer   ? add_producer(client, turn, name)
        : client.kind == ClientKind::kConsumer ? add_consumer(client, name)
                                               : add_with_both(client, name);
    roster_.clients.push_back(node);
    roster_.client_of[node] = index;
    if (client.part == ClientPart::kStandby) roster_.to_join.insert(node);
    if (!client.group.empty()) roster_.members[client.group].push_back(node);
    return node;
  }

  // As many as faults may ask for; they are as the first client that names the group.
  void add_members_to_join(std::size_t index) {
    const std::string& group = model_.clients[index].group;
    if (group.empty() || !joined_.insert(group).second) return;
    const std::int64_t members = joining_members(model_, group).most;
    const std::int64_t there = model_.clients[index].count.value();
    for (std::int64_t i = 0; i < members; ++i) {
      roster_.to_join.insert(add_client(index, there + i));
    }
  }

  [[nodiscard]] Random random_of(const std::string& name) const {
    return Random(plan_.seed).derive("application").derive(name);
  }

  // The producers of one entry share their table of keys.
  workload::ProducerLoad next_load(const Client& client, std::int64_t turn) {
    if (turn == 0) load_ = producer_load(model_, client);
    load_.application = ++applications_;
    load_.turn = static_cast<std::int32_t>(turn);
    return load_;
  }

  world::NodeIndex add_producer(const Client& client, std::int64_t turn, const std::string& name) {
    Properties properties = properties_of(client.config);
    properties.try_emplace("client.id", name);
    if (is_transactional(client)) properties["transactional.id"] = transactional_id(client, name);
    const auto config = parse_producer_config(properties);
    ENSURE(config.ok());
    std::unique_ptr<workload::Application> application;
    if (client.part == ClientPart::kMirror) {
      application = std::make_unique<workload::RelayApplication>(++applications_);
    } else if (is_transactional(client)) {
      application = std::make_unique<workload::TransactionalProducer>(
          next_load(client, turn), transaction_load(client, config.value()), random_of(name));
    } else {
      application =
          std::make_unique<workload::ProducerApplication>(next_load(client, turn), random_of(name));
    }
    return add_client_node(name, user_of(client), weighed(config.value(), model_, client),
                           std::move(application));
  }

  world::NodeIndex add_consumer(const Client& client, const std::string& name) {
    Properties properties = properties_of(client.config);
    properties.try_emplace("client.id", name);
    if (!client.group.empty()) add_member_configs(client, name, properties);
    auto config = parse_consumer_config(properties);
    ENSURE(config.ok());
    config.value().keeps_stale_position =
        model_.expect.read_back == ReadBack::kAny || client.start.duration() < plan_.chaos;
    std::unique_ptr<workload::Application> application;
    if (client.part == ClientPart::kMirror) {
      application = std::make_unique<workload::RelayApplication>(0);
    } else if (client.group.empty()) {
      application = std::make_unique<workload::ConsumerApplication>(consumer_load(model_, client),
                                                                    random_of(name));
    } else {
      workload::GroupLoad load = member_load(model_, client);
      load.auto_commit = config.value().enable_auto_commit;
      application = std::make_unique<workload::GroupConsumerApplication>(load, random_of(name));
    }
    return add_client_node(name, user_of(client), weighed(config.value(), model_),
                           std::move(application));
  }

  // Transfers and copiers have a consumer and a producer.
  world::NodeIndex add_with_both(const Client& client, const std::string& name) {
    Properties writing = properties_of(client.producer_config);
    if (is_transactional(client)) writing["transactional.id"] = transactional_id(client, name);
    Properties reading = properties_of(client.config);
    reading.try_emplace("client.id", name);
    if (writing["client.id"].empty()) writing["client.id"] = reading["client.id"];
    const auto producer = parse_producer_config(writing);
    ENSURE(producer.ok());
    reading.try_emplace("isolation.level", "read_committed");
    reading.try_emplace("auto.offset.reset", "earliest");
    const std::string& id = producer.value().transactional_id;
    std::unique_ptr<workload::Application> application;
    if (client.kind == ClientKind::kCopier) {
      add_member_configs(client, name, reading);
      reading["enable.auto.commit"] = "false";
      application = std::make_unique<workload::CopierApplication>(
          member_load(model_, client), copier_load(client, ++applications_, id), random_of(name));
    } else {
      application = std::make_unique<workload::TransfersApplication>(
          transfers_load(model_, client, ++applications_, id), random_of(name));
    }
    const auto consumer = parse_consumer_config(reading);
    ENSURE(consumer.ok());
    return add_client_node(name, user_of(client), consumer.value(), std::move(application),
                           producer.value());
  }

  static void add_member_configs(const Client& client, const std::string& name,
                                 Properties& properties) {
    properties["group.id"] = client.group;
    if (client.is_static) properties["group.instance.id"] = name;
    if (!client.assignors.empty()) {
      properties["partition.assignment.strategy"] =
          fmt::format("{}", fmt::join(client.assignors, ","));
    }
    if (client.commit != CommitKind::kAutomatic) properties["enable.auto.commit"] = "false";
    properties.try_emplace("auto.offset.reset",
                           client.from == ReadFrom::kEarliest ? "earliest" : "latest");
  }

  void add_admin() {
    workload::AdminLoad load;
    load.brokers = static_cast<std::int32_t>(roster_.brokers.size());
    for (const Topic& topic : model_.topics) load.topics.push_back(topic_spec(topic));
    // A follower that gets its LeaderAndIsr before the leader does backs off once.
    if (model_.cluster.has_zookeeper()) {
      const BrokerConfig first = config_of(servers_of(model_.cluster).front()).broker;
      load.settle =
          milliseconds(std::min<std::int64_t>(first.replica_fetch_backoff_ms, 10'000) + 100);
    }
    // Kafka's metadata names a leader before that broker has opened the log. If it refused only a
    // producer's first batch, that batch would stay out of sequence (KAFKA-14359).
    if (world_.options().foreign != nullptr) load.settle = std::max(load.settle, seconds(2));
    AdminConfig config;
    config.client.client_id = "admin";
    // If all brokers that it knows are down, it bootstraps again only once it backs off from all of
    // them. With a growing pause that can take longer than a lab waits for a fault.
    if (!addresses_.empty()) config.client.retry_backoff_max_ms = config.client.retry_backoff_ms;
    roster_.admin = add_client_node("admin", kClusterUser, config,
                                    std::make_unique<workload::AdminApplication>(load));
  }

  void add_fuzzers() {
    if (model_.fuzzers == 0) return;
    fuzz::FuzzerLoad load;
    for (const std::int64_t id : broker_ids(model_.cluster))
      load.brokers.emplace_back(static_cast<std::int32_t>(id));
    for (const Topic& topic : model_.topics) load.topics.push_back(topic.name);
    for (const auto& [group, members] : roster_.members) load.groups.push_back(group);
    for (std::int64_t i = 1; i <= model_.fuzzers; ++i) {
      const std::string name = fmt::format("{}-{}", kFuzzerName, i);
      AdminConfig config;
      config.client.client_id = name;
      config.retries = 0;
      roster_.fuzzers.push_back(add_client_node(
          name, kFuzzerName, config, std::make_unique<fuzz::Fuzzer>(load, random_of(name))));
    }
  }

  void set_links() {
    for (const Link& link : model_.network.links) {
      const world::LinkOptions options = link_options(link.latency, link.loss, link.bandwidth);
      for (const world::NodeIndex from : static_nodes(link.from, roster_)) {
        for (const world::NodeIndex to : static_nodes(link.to, roster_)) {
          if (from != to) world_.set_link(from, to, options);
        }
      }
    }
    // The admin client stands outside all faults.
    for (const world::NodeIndex server : roster_.servers) {
      world_.set_link(roster_.admin, server, {});
      world_.set_link(server, roster_.admin, {});
    }
  }

  const Plan& plan_;
  const Model& model_;
  Random random_;
  Rules rules_;
  std::map<NodeId, Endpoint> addresses_;
  Duration start_time_;  // real servers take their own
  world::World world_;
  Roster roster_;
  std::vector<Endpoint> bootstrap_;
  std::map<std::string, std::int64_t> named_;
  std::set<std::string> joined_;  // groups whose members to join are there
  workload::ProducerLoad load_;
  std::uint16_t applications_ = 0;
  world::DiskOptions::WriteWeight write_weight_ = write_weight(model_);
};

}  // namespace

const std::string* Roster::client_id_of(world::NodeIndex node) const {
  const auto found = std::find_if(foreign.begin(), foreign.end(),
                                  [node](const auto& one) { return one.second == node; });
  return found == foreign.end() ? nullptr : &found->first;
}

workload::TopicSpec topic_spec(const Topic& topic) {
  workload::TopicSpec spec;
  spec.name = topic.name;
  spec.partitions = static_cast<std::int32_t>(topic.partitions.value());
  spec.replication_factor = static_cast<std::int16_t>(topic.replication_factor.value());
  spec.config = properties_of(topic.config);
  for (const auto& replicas : topic.assignment) {
    auto& out = spec.assignment.emplace_back();
    for (const std::int64_t id : replicas) out.emplace_back(static_cast<std::int32_t>(id));
  }
  return spec;
}

Built build(const Plan& plan, const BuildOptions& options) {
  return Builder(plan, options).build();
}

void set_links_of(world::World& world, const Model& model, const Roster& roster,
                  const std::string& client_id) {
  const world::NodeIndex client = roster.foreign.at(client_id);
  for (const Link& link : model.network.links) {
    const world::LinkOptions options = link_options(link.latency, link.loss, link.bandwidth);
    if (names_foreign(link.from, client_id)) {
      for (const world::NodeIndex to : static_nodes(link.to, roster)) {
        if (to != client) world.set_link(client, to, options);
      }
    }
    if (!names_foreign(link.to, client_id)) continue;
    for (const world::NodeIndex from : static_nodes(link.from, roster)) {
      if (from != client) world.set_link(from, client, options);
    }
  }
}

}  // namespace logarium::scenario
