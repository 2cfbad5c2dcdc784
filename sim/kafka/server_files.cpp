#include "sim/kafka/server_files.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <unistd.h>

#include <algorithm>
#include <filesystem>

#include "engine/config/broker_config.hpp"
#include "engine/coordinator/state_topic.hpp"
#include "engine/live/system.hpp"
#include "engine/txn/records.hpp"
#include "sim/kafka/child.hpp"
#include "sim/kafka/workspace.hpp"

namespace logarium::kafka {
namespace {

using world::NodeKind;

constexpr std::string_view kKraftClusterId = "bG9nYXJpdW0tb24ta2Fmaw";

bool is_voter(const Site& site, NodeIndex server) {
  return std::ranges::count(site.run.driver().roster().controllers, server) > 0;
}

std::string named_address(const Site& site, NodeIndex server, Listener listener) {
  return fmt::format("{}:{}", site.run.world().name(server),
                     site.ports.at(static_cast<std::size_t>(listener)));
}

// A ZooKeeper server's id is its place in the ensemble, from 1.
std::ptrdiff_t zookeeper_id(const Site& site, NodeIndex server) {
  const std::vector<NodeIndex>& ensemble = site.run.driver().roster().zookeepers;
  return std::ranges::find(ensemble, server) - ensemble.begin() + 1;
}

std::string hosts_text(const Site& site, NodeIndex server) {
  std::array<char, 256> machine{};
  ::gethostname(machine.data(), machine.size() - 1);
  std::string text = fmt::format("127.0.0.1 localhost {}\n", machine.data());
  for (const NodeIndex other : site.run.driver().roster().servers) {
    text += fmt::format("{} {}\n", site.address(server, other, Listener::kPeers).host,
                        site.run.world().name(other));
  }
  return text;
}

Properties zookeeper_properties(const Site& site, NodeIndex server) {
  const Endpoint own = site.address(server, server, Listener::kClients);
  const Duration tick = site.run.plan().model.cluster.tick_time.duration();
  Properties out = {{"dataDir", site.data_of(server)},
                    {"clientPortAddress", own.host},
                    {"clientPort", std::to_string(own.port)},
                    {"tickTime", std::to_string(tick.whole_ms())},
                    {"initLimit", "10"},
                    {"syncLimit", "5"},
                    {"maxClientCnxns", "0"},
                    {"admin.enableServer", "false"}};
  const std::vector<NodeIndex>& ensemble = site.run.driver().roster().zookeepers;
  if (ensemble.size() == 1) return out;
  for (const NodeIndex one : ensemble) {
    out[fmt::format("server.{}", zookeeper_id(site, one))] =
        fmt::format("{}:{}", named_address(site, one, Listener::kPeers),
                    site.address(one, one, Listener::kQuorum).port);
  }
  return out;
}

void add_listeners(const Site& site, NodeIndex server, Properties& out) {
  constexpr std::array<std::string_view, 3> kNames = {"CLIENTS", "BROKERS", "CONTROLLER"};
  std::vector<std::string> bound, advertised;
  for (const Listener listener : site.listeners_of(server)) {
    const std::string_view name = kNames.at(static_cast<std::size_t>(listener));
    const std::string address = named_address(site, server, listener);
    const auto outer = site.advertised.find(site.run.world().node_id(server));
    const bool is_outer = listener == Listener::kClients && outer != site.advertised.end();
    bound.push_back(fmt::format("{}://{}", name, address));
    advertised.push_back(
        fmt::format("{}://{}", name, is_outer ? live::to_string(outer->second) : address));
  }
  out["listeners"] = fmt::format("{}", fmt::join(bound, ","));
  out["advertised.listeners"] = fmt::format("{}", fmt::join(advertised, ","));
  out["listener.security.protocol.map"] =
      "CLIENTS:PLAINTEXT,BROKERS:PLAINTEXT,CONTROLLER:PLAINTEXT";
  if (site.run.world().kind(server) != NodeKind::kController)
    out["inter.broker.listener.name"] = "BROKERS";
}

Properties kafka_properties(const Site& site, NodeIndex server) {
  const world::World& world = site.run.world();
  const scenario::Roster& roster = site.run.driver().roster();
  Properties out = scenario_properties(site.run, server);
  // The simulator has no limits for these intervals.
  const auto heartbeat = out.find("group.consumer.heartbeat.interval.ms");
  if (heartbeat != out.end())
    out.try_emplace("group.consumer.min.heartbeat.interval.ms", heartbeat->second);
  if (out.contains("group.consumer.assignment.interval.ms"))
    out.try_emplace("group.consumer.max.assignment.interval.ms", "2147483647");
  out.try_emplace("log.cleaner.dedupe.buffer.size", "8388608");  // the default takes 128 MiB
  out["log.dirs"] = site.data_of(server);
  add_listeners(site, server, out);
  const std::string id = std::to_string(world.node_id(server).value());
  std::vector<std::string> quorum;
  if (!roster.zookeepers.empty()) {
    for (const NodeIndex one : roster.zookeepers)
      quorum.push_back(named_address(site, one, Listener::kClients));
    out["zookeeper.connect"] = fmt::format("{}", fmt::join(quorum, ","));
    out["broker.id"] = id;
    out["broker.id.generation.enable"] = "false";
    return out;
  }
  for (const NodeIndex one : roster.controllers) {
    quorum.push_back(fmt::format("{}@{}", world.node_id(one).value(),
                                 named_address(site, one, Listener::kQuorum)));
  }
  out["controller.quorum.voters"] = fmt::format("{}", fmt::join(quorum, ","));
  out["controller.listener.names"] = "CONTROLLER";
  out["node.id"] = id;
  out["process.roles"] = world.kind(server) == NodeKind::kCombined ? "broker,controller"
                         : is_voter(site, server)                  ? "controller"
                                                                   : "broker";
  return out;
}

// Formats the first voter's directory, which becomes the pattern of all.
Result<> make_pattern(const Site& site, const Installation& installation,
                      std::vector<std::string> command) {
  const NodeIndex voter = site.run.driver().roster().controllers.front();
  command.insert(command.end(),
                 {"kafka.tools.StorageTool", "format", "--cluster-id", std::string(kKraftClusterId),
                  "--config", site.folder_of(voter) + "/server.properties"});
  if (installation.release.first >= 4) {
    command.push_back(fmt::format("--feature=eligible.leader.replicas.version={}",
                                  site.run.plan().model.cluster.elr ? 1 : 0));
  }
  const std::string log = site.workspace + "/format.log";
  const Result<int> pid = spawn({.command = command, .log = log});
  if (!pid) return pid.error();
  if (const int code = wait_for(pid.value()); code != 0)
    return Error{"Kafka's storage tool ended with " + failure_text(code, read_file(log))};
  std::error_code error;
  std::filesystem::rename(site.data_of(voter), site.workspace + "/formatted", error);
  if (!error) return Ok{};
  return Error{"Kafka's storage tool made no directory: " + error.message()};
}

}  // namespace

Endpoint Site::address(NodeIndex from, NodeIndex to, Listener listener) const {
  return {fmt::format("127.77.{}.{}", from.value() + 1, to.value() + 1),
          ports.at(static_cast<std::size_t>(listener))};
}

std::vector<Listener> Site::listeners_of(NodeIndex server) const {
  const NodeKind kind = run.world().kind(server);
  if (kind == NodeKind::kBroker) return {Listener::kClients, Listener::kPeers};
  if (kind == NodeKind::kController) return {Listener::kQuorum};
  return {kListeners.begin(), kListeners.end()};
}

std::string Site::folder_of(NodeIndex server) const {
  return workspace + '/' + run.world().name(server);
}

Properties scenario_properties(const run::Run& run, NodeIndex server) {
  const scenario::Cluster& cluster = run.plan().model.cluster;
  const scenario::Roster& roster = run.driver().roster();
  Properties out = {{"auto.create.topics.enable", "false"}};
  for (const auto& [name, value] : cluster.config) out[name] = value.text;
  if (std::ranges::count(roster.brokers, server) == 0) return out;
  // A broker that starts before an internal topic exists maps ids to partitions by these configs.
  for (const scenario::Topic& topic : run.plan().model.topics) {
    const std::string partitions = std::to_string(topic.partitions.value());
    if (topic.name == coordinator::kOffsetsTopic) out["offsets.topic.num.partitions"] = partitions;
    if (topic.name == txn::kStateTopic) out["transaction.state.log.num.partitions"] = partitions;
  }
  for (const scenario::BrokerOverride& own : cluster.per_broker) {
    if (own.broker != run.world().node_id(server).value()) continue;
    for (const auto& [name, value] : own.config) out[name] = value.text;
  }
  if (roster.racks.contains(server)) out["broker.rack"] = roster.racks.at(server);
  return out;
}

Result<> write_server_files(const Site& site, const Installation& installation,
                            const std::vector<std::string>& java) {
  const scenario::Roster& roster = site.run.driver().roster();
  for (const NodeIndex server : roster.servers) {
    const std::string folder = site.folder_of(server);
    std::error_code ignored;
    std::filesystem::create_directory(folder, ignored);
    const Properties properties = site.run.world().kind(server) == NodeKind::kZooKeeper
                                      ? zookeeper_properties(site, server)
                                      : kafka_properties(site, server);
    Result<> written = write_file(folder + "/hosts", hosts_text(site, server));
    if (written) written = write_file(folder + "/server.properties", properties_text(properties));
    if (!written) return written;
  }
  Result<> done = Ok{};
  if (roster.zookeepers.empty()) done = make_pattern(site, installation, java);
  for (const NodeIndex server : roster.servers) {
    if (done) done = format_data(site, server);
  }
  return done;
}

Result<> format_data(const Site& site, NodeIndex server) {
  const std::string data = site.data_of(server);
  std::error_code error;
  std::filesystem::remove_all(data, error);
  std::filesystem::create_directory(data, error);
  if (is_voter(site, server)) {
    std::filesystem::copy(site.workspace + "/formatted", data,
                          std::filesystem::copy_options::recursive, error);
  }
  if (error) return Error{fmt::format("cannot format {}: {}", data, error.message())};
  if (site.run.world().kind(server) == NodeKind::kZooKeeper)
    return write_file(data + "/myid", fmt::format("{}\n", zookeeper_id(site, server)));
  if (!site.run.driver().roster().zookeepers.empty()) return Ok{};
  const Uuid directory{live::draw_seed() >> 1U, live::draw_seed()};
  return write_file(
      data + "/meta.properties",
      fmt::format("version=1\ncluster.id={}\nnode.id={}\ndirectory.id={}\n", kKraftClusterId,
                  site.run.world().node_id(server).value(), to_string(directory)));
}

std::vector<std::string> server_command(const Site& site, NodeIndex server,
                                        std::vector<std::string> java) {
  const bool is_zookeeper = site.run.world().kind(server) == NodeKind::kZooKeeper;
  java.insert(java.end(),
              {"-Djdk.net.hosts.file=" + site.folder_of(server) + "/hosts",
               is_zookeeper ? "org.apache.zookeeper.server.quorum.QuorumPeerMain" : "kafka.Kafka",
               site.folder_of(server) + "/server.properties"});
  return java;
}

}  // namespace logarium::kafka
