#include "sim/checkers/liveness.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "engine/log/paths.hpp"
#include "engine/replica/manager.hpp"
#include "engine/replica/partition.hpp"
#include "engine/server/server_node.hpp"
#include "engine/zookeeper/node.hpp"
#include "sim/checkers/foreign_server.hpp"
#include "sim/world/world.hpp"

namespace logarium::checkers {
namespace {

constexpr std::int64_t kElectionRounds = 5;
constexpr Duration kCatchUp = seconds(15);  // Property L3, beside the bytes
constexpr Duration kRecoveryScan = seconds(15);
constexpr Duration kShutdownTry = seconds(30);

// `election`: until there is a controller that every broker knows.
LivenessBounds bounds_with(const BrokerConfig& config, Duration election, Duration session,
                           Duration heartbeat) {
  LivenessBounds bounds;
  bounds.quorum = election;
  bounds.start = bounds.quorum + kRecoveryScan + session * 2 + heartbeat * 2;
  bounds.leadership = bounds.start;
  bounds.replication = bounds.quorum + milliseconds(config.replica_socket_timeout_ms) +
                       milliseconds(2 * config.replica_fetch_backoff_ms) + kCatchUp;
  bounds.alter_partition = bounds.quorum + milliseconds(2 * config.replica_socket_timeout_ms);
  bounds.session = session + bounds.quorum;
  // A heartbeat times out if its round trip, half of the spare time, takes a whole interval.
  bounds.spare = std::min(session - heartbeat, heartbeat * 2);
  bounds.shutdown = bounds.quorum + kShutdownTry;
  bounds.transaction =
      bounds.leadership +
      milliseconds(config.transaction_abort_timed_out_transaction_cleanup_interval_ms);
  return bounds;
}

// The ensemble may have to give up a leader and elect one. Then the old controller's session runs
// out, and a command of the new one may time out once.
LivenessBounds bounds_with_zookeeper(const BrokerConfig& config, const zookeeper::Setup& ensemble) {
  const Duration session = std::clamp(milliseconds(config.zookeeper_session_timeout_ms),
                                      ensemble.shortest_session(), ensemble.longest_session());
  constexpr Duration kElectionBackoffMax = seconds(60);
  const Duration leader =
      ensemble.tick * (ensemble.init_limit + ensemble.sync_limit) + kElectionBackoffMax;
  LivenessBounds bounds = bounds_with(config, leader + session + ensemble.tick + kShutdownTry,
                                      session, session * 2 / 3);
  bounds.shutdown = (kShutdownTry + milliseconds(config.controlled_shutdown_retry_backoff_ms)) *
                    std::max<std::int64_t>(config.controlled_shutdown_max_retries, 1);
  return bounds;
}

}  // namespace

LivenessBounds LivenessBounds::of(const BrokerConfig& config) {
  const Duration fetch = milliseconds(config.controller_quorum_fetch_timeout_ms);
  const Duration request = milliseconds(config.controller_quorum_request_timeout_ms);
  // An election timeout is drawn from [t, 2t).
  const Duration round = milliseconds(2 * config.controller_quorum_election_timeout_ms +
                                      config.controller_quorum_election_backoff_max_ms);
  return bounds_with(config, fetch * 3 / 2 + fetch + request + round * kElectionRounds,
                     milliseconds(config.broker_session_timeout_ms),
                     milliseconds(config.broker_heartbeat_interval_ms));
}

LivenessBounds LivenessBounds::of(const world::World& world) {
  const BrokerConfig defaults;
  std::vector<const BrokerConfig*> configs;
  const zookeeper::Setup* ensemble = nullptr;
  for (std::uint32_t i = 0; i < world.size() && ensemble == nullptr; ++i) {
    const server::ServerNode* server = server_at(world, NodeIndex(i));
    if (server != nullptr && server->setup() != nullptr)
      configs.push_back(&server->setup()->config.broker);
    // The ensemble comes after the brokers.
    ensemble = dynamic_cast<const zookeeper::Setup*>(world.setup(NodeIndex(i)).get());
  }
  if (configs.empty()) configs.push_back(&defaults);
  using B = LivenessBounds;
  B out;
  out.spare = Duration{INT64_MAX};
  for (const BrokerConfig* config : configs) {
    const B own = ensemble == nullptr ? of(*config) : bounds_with_zookeeper(*config, *ensemble);
    for (const auto bound : {&B::quorum, &B::leadership, &B::replication, &B::alter_partition,
                             &B::start, &B::session, &B::shutdown, &B::transaction})
      out.*bound = std::max(out.*bound, own.*bound);
    out.spare = std::min(out.spare, own.spare);
  }
  return out;
}

metadata::ImageRef controllers_image(const ClusterState& state, const world::World& world) {
  const std::optional<std::uint32_t> active = state.controllers().active();
  const server::ServerNode* server = active ? server_at(world, NodeIndex(*active)) : nullptr;
  return server == nullptr ? nullptr : server->committed_image();
}

const server::ServerNode* server_at(const world::World& world, NodeIndex node) {
  if (node.value() >= world.size()) return nullptr;
  return dynamic_cast<const server::ServerNode*>(world.node(node));
}

const replica::Partition* partition_at(const world::World& world, PartitionRef ref,
                                       NodeIndex node) {
  const server::ServerNode* server = server_at(world, node);
  const replica::Manager* manager = server == nullptr ? nullptr : server->replicas();
  return manager == nullptr ? nullptr : manager->find(ref);
}

ServerConfig config_in_force(const world::World& world, NodeIndex node) {
  constexpr auto kBroker = metadata::ResourceType::kBroker;
  const server::ServerNode& server = *server_at(world, node);
  const metadata::ImageRef image = server.image();
  if (image == nullptr) return server.setup()->config;
  return effective_server_config(
      server.setup()->config, image->config(kBroker, ""),
      image->config(kBroker, std::to_string(world.node_id(node).value())));
}

bool isr_change_in_flight(const world::World& world, PartitionRef ref, NodeIndex node) {
  const replica::Partition* found = partition_at(world, ref, node);
  const replica::Leader* leader = found == nullptr ? nullptr : found->leader();
  return leader != nullptr && leader->isr().in_flight();
}

bool serves_rot(const ClusterState& state, const world::World& world, PartitionRef ref,
                NodeIndex node, Offset from) {
  const replica::Partition* found = partition_at(world, ref, node);
  if (found == nullptr) return false;
  const std::string folder = fmt::format("/{}-{}/", found->topic().name, ref.partition.value());
  const world::FileSystem& files = world.files(node);
  const log::Segments& segments = found->log().segments();
  return std::ranges::any_of(world.rotten(node), [&](const world::Disk::Rot& rot) {
    const std::size_t at = rot.path.find(folder);
    if (at == std::string::npos || rot.path.ends_with(".snapshot")) return false;
    const auto file = files.find(rot.path);
    if (file == world::FileSystem::kNone || rot.position >= files.file(file).size()) return false;
    const auto name = log::parse_offset_name(std::string_view(rot.path).substr(at + folder.size()));
    if (!name || name->suffix != log::kLogSuffix)
      return state.node(node).started >= state.node(node).rotten_since;
    if (segments.empty() || from <= name->base) return true;
    // A read starts at an index entry, and passes the headers of the batches before its own.
    const log::Segment& first = segments[segments.find(from)];
    return first.base == name->base && rot.position >= first.position_before(from);
  });
}

bool kept_out_by_rot(const ClusterState& state, const world::World& world,
                     const PartitionState& partition, const ReplicaState& leader,
                     const ReplicaState& follower) {
  const bool invented = partition.misled() && !follower.entries.empty() &&
                        follower.entries.back().leader_epoch > partition.leader_epoch;
  return invented || (follower.log_end < leader.log_end &&
                      serves_rot(state, world, partition.ref, leader.node, follower.log_end));
}

Instant last_throttled_copy(const ClusterState& state, const world::World& world,
                            const PartitionState& partition, NodeId follower) {
  const auto copies = [&world](const PartitionState& one, const ReplicaState& replica) {
    if (replica.log_end >= one.ghost_end || one.in(one.isr, replica.id)) return false;
    const replica::Partition* own = partition_at(world, one.ref, replica.node);
    return own != nullptr && (own->topic().throttled_as_leader.lists(one.ref.partition) ||
                              own->topic().throttled_as_follower.lists(one.ref.partition));
  };
  Instant last{0};
  const ReplicaState* own = partition.replica(follower);
  if (own == nullptr || !copies(partition, *own)) return last;
  for (const PartitionState& other : state.partitions()) {
    for (const ReplicaState& replica : other.states) {
      if (&replica != own && replica.written > last && copies(other, replica))
        last = replica.written;
    }
  }
  return last;
}

std::optional<Duration> lasted(const Moment& moment, Instant since) {
  if (!moment.healed()) return std::nullopt;
  return moment.time - std::max(since, *moment.healed_since);
}

bool overdue(const Moment& moment, Instant since, Duration bound) {
  const auto so_long = lasted(moment, since);
  return so_long && *so_long > bound;
}

std::string lasted_text(const Moment& moment, Instant since, Duration bound) {
  return fmt::format("for {} in the healed cluster; the limit is {}",
                     to_string(lasted(moment, since).value_or(Duration{})), to_string(bound));
}

}  // namespace logarium::checkers
