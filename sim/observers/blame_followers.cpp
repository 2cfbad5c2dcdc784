// Blame: which follower holds a leader's high watermark back.
#include <algorithm>

#include "engine/controller/sessions.hpp"
#include "engine/metadata/image.hpp"
#include "engine/replica/manager.hpp"
#include "engine/replica/partition.hpp"
#include "engine/server/server_node.hpp"
#include "sim/checkers/liveness.hpp"
#include "sim/observers/blame.hpp"
#include "sim/observers/corrupt_batch.hpp"
#include "sim/observers/replication_throttle.hpp"

namespace logarium::run {
namespace {

// Null unless the node leads the partition.
const replica::Partition* led_at(const Scene& scene, NodeIndex node, PartitionRef ref) {
  const replica::Partition* partition = checkers::partition_at(scene.world, ref, node);
  return partition != nullptr && partition->leader() != nullptr ? partition : nullptr;
}

// Whether the high watermark cannot pass this follower, by what the leader has heard from it.
bool holds_back(const Scene& scene, const checkers::PartitionState& partition,
                const checkers::ReplicaState& leader, const checkers::ReplicaState& follower) {
  const replica::Partition* led = led_at(scene, leader.node, partition.ref);
  const replica::RemoteReplica* remote =
      led == nullptr ? nullptr : led->leading().remote(follower.id);
  return follower.id != leader.id &&
         (remote == nullptr ? follower.log_end : remote->log_end) <= leader.high_watermark;
}

Why of_link(world::Obstacle obstacle, bool lossy) {
  if (obstacle == world::Obstacle::kPartition) return Why::kFollowerCutOff;
  if (obstacle != world::Obstacle::kRetransmission) return Why::kFollower;
  return lossy ? Why::kLossyFollower : Why::kFollowerRetransmission;
}

}  // namespace

// A replica of the ISR for which the leader waits, however briefly. One that lacks records comes
// before one whose next fetch is on its way.
std::optional<NodeIndex> Blame::awaited_follower(const PartitionState* partition) const {
  const checkers::ReplicaState* leader =
      partition && partition->leader ? partition->replica(*partition->leader) : nullptr;
  if (leader == nullptr || leader->high_watermark >= leader->log_end) return std::nullopt;
  std::optional<NodeIndex> found;
  for (const NodeId id : partition->replicas) {
    const checkers::ReplicaState* replica = partition->replica(id);
    const bool counts = partition->in(partition->isr, id) || partition->in(leader->maximal_isr, id);
    if (!counts || replica == nullptr) continue;
    if (replica->log_end <= leader->high_watermark) return replica->node;
    if (holds_back(scene_, *partition, *leader, *replica)) found = replica->node;
  }
  return found;
}

Cause Blame::with_frozen_isr(Cause cause, NodeIndex leader) const {
  const std::optional<NodeIndex> active = scene_.driver.watch().controller();
  if (!active) return cause;
  const server::ServerNode* server = checkers::server_at(scene_.world, leader);
  const auto id =
      server && server->replicas() ? server->replicas()->asked_controller() : std::nullopt;
  const std::optional<NodeIndex> asked = id ? scene_.state.server_index(*id) : std::nullopt;
  if (asked && asked != active && asked != leader && silent(leader, *asked)) {
    cause.detail =
        "the leader's AlterPartition request waits for a former controller until it times out";
  } else if (clues_.failure(leader, *active, protocol::ApiKey::kAlterPartition,
                            scene_.world.now())) {
    cause.detail = "the ISR cannot change, because the leader's AlterPartition requests fail";
  } else {
    return cause;
  }
  cause.recovering = false;
  if (cause.advice.setting == "replica.lag.time.max.ms") cause.advice = {};
  return cause;
}

Advice Blame::replica_lag(NodeIndex leader) const {
  Advice advice = shorter("replica.lag.time.max.ms", Advice::Scope::kBroker,
                          config_of(leader).replica_lag_time_max_ms, 2000);
  // Kafka does not start with a longer wait for a fetch, and the ISR flaps with one as long.
  advice.bound = "replica.fetch.wait.max.ms";
  advice.bound_divisor = 2;
  return advice;
}

std::optional<Cause> Blame::failing_fetches(NodeIndex leader, NodeIndex follower) const {
  const Instant now = scene_.world.now();
  const Duration backoff = milliseconds(config_of(follower).replica_fetch_backoff_ms) + kUnusual;
  for (const auto& [to, last] : clues_.failures_of(follower)) {
    using enum protocol::ApiKey;
    if (to.first != leader) continue;
    if (to.second == kFetch && last.error != protocol::ErrorCode::kNone && last.at + backoff > now)
      return Cause{
          .why = Why::kFetchesRefused, .node = leader, .error = last.error, .peer = follower};
    if ((to.second == kFetch || to.second == kApiVersions) && last.drops.until > now)
      return Cause{.why = Why::kFetchesDropped, .node = leader, .peer = follower};
  }
  return std::nullopt;
}

std::optional<Cause> Blame::flushing(NodeIndex broker, PartitionRef ref) const {
  const replica::Partition* partition = checkers::partition_at(scene_.world, ref, broker);
  if (partition == nullptr || partition->log().identity().config->flush_messages == INT64_MAX)
    return std::nullopt;
  // A request or a fetch waits for the syncs of all its partitions.
  const auto syncs = [&](PartitionRef one) {
    const replica::Partition* other = checkers::partition_at(scene_.world, one, broker);
    return other != nullptr && other->log().flushing();
  };
  if (!syncs(ref) && std::ranges::none_of(history_.partitions_of(partition->topic().name), syncs))
    return std::nullopt;
  if (scene_.world.disk_slowed(broker)) return Cause{Why::kSlowDisk, broker};
  // A setting for all topics does not reach the internal ones. A sampled log has a scaled value.
  if (metadata::is_internal(partition->topic().name) || partition->topic().record_weight > 1)
    return Cause{Why::kFlush};
  const std::int64_t every = partition->log().identity().config->flush_messages;
  return Cause{Why::kFlush, {}, {"flush.messages", Advice::Scope::kTopic, every, INT64_MAX}};
}

Cause Blame::slow_link(NodeIndex leader, NodeIndex follower, PartitionRef ref) const {
  Cause cause{.why = Why::kSlowNetwork, .node = follower, .peer = leader};
  if (!scene_.world.saturated(leader, follower)) return cause;
  cause.why = Why::kBandwidth;
  if (!reassigned_) {
    reassigned_.emplace();
    for (const PartitionState& partition : scene_.state.partitions()) {
      const std::optional<NodeIndex> from = partition.deleted ? std::nullopt : leader_of(partition);
      const auto* server = from ? checkers::server_at(scene_.world, *from) : nullptr;
      const metadata::ImageRef image = server == nullptr ? nullptr : server->image();
      const auto* placed = image == nullptr ? nullptr : image->partition(partition.ref);
      if (placed == nullptr) continue;
      for (const NodeId id : placed->adding) {
        const std::optional<NodeIndex> to = scene_.state.server_index(id);
        if (to && !partition.in(partition.isr, id))
          reassigned_->try_emplace({*from, *to}, partition.ref);
      }
    }
  }
  const auto copied = reassigned_->find({leader, follower});
  if (copied != reassigned_->end() && copied->second != ref)
    cause.detail = "a reassignment copies another partition over that link";
  return cause;
}

// A follower that runs and is reached.
Cause Blame::awaited(NodeIndex leader, NodeIndex follower, PartitionRef ref) const {
  if (auto cause = failing_fetches(leader, follower)) return *cause;
  if (const replica::Partition* own = checkers::partition_at(scene_.world, ref, follower);
      own != nullptr && own->follower() != nullptr &&
      own->follower()->fetching == replica::Fetching::kBackingOff &&
      is_throttled(scene_.world, ref, follower, follower))
    return {Why::kThrottledFollower, follower};
  if (auto cause = full_window(follower, leader, Message::Direction::kResponse)) return *cause;
  if (obstacle(leader, follower) == world::Obstacle::kDelay)
    return slow_link(leader, follower, ref);
  const std::int64_t least = config_of(follower).replica_fetch_min_bytes;
  if (least <= 1) {
    const world::World& world = scene_.world;
    if (world.saturated(leader, follower)) return slow_link(leader, follower, ref);
    if (world.disk_slowed(follower)) return {Why::kSlowDisk, follower};
    if (auto cause = flushing(follower, ref)) return *cause;
    return {world.slowed(follower) ? Why::kSlowProcess : Why::kFollower, follower};
  }
  return {Why::kReplicaFetchWait,
          follower,
          {"replica.fetch.min.bytes", Advice::Scope::kBroker, least, 1}};
}

// Whether the leader could commit again after it has removed the follower, and those that it does
// not reach.
bool Blame::can_shrink(const PartitionState& partition, NodeIndex leader,
                       NodeIndex follower) const {
  const std::optional<NodeIndex> controller = scene_.driver.watch().controller();
  return !(controller && controller != leader && silent(leader, *controller)) &&
         !without_controller(follower) && has_enough_without(partition, leader, follower);
}

bool Blame::has_enough_without(const PartitionState& partition, NodeIndex leader,
                               NodeIndex follower) const {
  return std::ranges::count_if(partition.replicas, [&](NodeId id) {
           const std::optional<NodeIndex> node = scene_.state.server_index(id);
           return node && node != follower && partition.in(partition.isr, id) &&
                  (node == leader ||
                   (runs(*node) && !silent(leader, *node) && !failing_fetches(leader, *node)));
         }) >= partition.effective_min_isr();
}

// A shorter lag time helps only if the follower stays behind for that long.
std::optional<Cause> Blame::slow_follower(const PartitionState& partition, NodeIndex leader,
                                          NodeIndex follower) const {
  std::optional<Cause> cause = slow(follower, &partition);
  const replica::Partition* led = cause ? led_at(scene_, leader, partition.ref) : nullptr;
  if (led == nullptr || !can_shrink(partition, leader, follower)) return cause;
  const Instant now = scene_.world.clock(leader).monotonic;
  for (const NodeId id : partition.replicas) {
    const replica::RemoteReplica* remote = led->leading().remote(id);
    if (scene_.state.server_index(id) == follower && remote != nullptr &&
        !remote->caught_up(led->log_end(), now, milliseconds(replica_lag(leader).other)))
      cause->advice = replica_lag(leader);
  }
  return cause;
}

// The replica outside the ISR that was in sync last, if the whole ISR is past the high watermark.
std::optional<Cause> Blame::rejoining(const PartitionState& partition, NodeIndex leader) const {
  const replica::Partition* led = led_at(scene_, leader, partition.ref);
  if (led == nullptr) return std::nullopt;
  const replica::Leader& role = led->leading();
  std::optional<NodeIndex> node;
  std::optional<Instant> in_sync;
  for (std::size_t i = 0; i < role.remotes().size(); ++i) {
    const replica::RemoteReplica& remote = role.remotes()[i];
    if (i == role.self() || remote.log_end > led->high_watermark()) continue;
    if (replica::contains(role.isr().maximal(), i)) return std::nullopt;
    const std::optional<NodeIndex> other = scene_.state.server_index(role.replicas()[i]);
    if (!other || remote.last_caught_up <= in_sync ||
        !(runs(*other) || is_active(role.replicas()[i])))
      continue;
    node = other;
    in_sync = remote.last_caught_up;
  }
  if (!node || std::ssize(led->committed_isr()) < led->effective_min_isr()) return std::nullopt;
  // The leader waits for a stopped one until it is fenced, or has lagged for too long.
  if (!runs(*node)) return lagging(partition, leader, *node);
  if (auto cause = corrupt_batch(partition, leader, *node)) return cause;
  const Why why = is_throttled(scene_.world, partition.ref, leader, *node)
                      ? Why::kReplicationThrottle
                      : Why::kCatchingUp;
  return slow(*node).value_or(Cause{why, node, replica_lag(leader)});
}

std::optional<Cause> Blame::corrupt_batch(const PartitionState& partition, NodeIndex leader,
                                          NodeIndex follower) const {
  if (!stops_at_corrupt_batch(scene_.world, partition, follower) || !runs(follower) ||
      slow(follower) || slow(leader) || failing_fetches(leader, follower))
    return std::nullopt;
  return Cause{.why = Why::kCorruptBatch, .node = leader, .peer = follower};
}

// A throttled replica that lacks committed records, if the ISR would be large enough with those
// that are catching up.
std::optional<NodeIndex> Blame::throttled_out_of_isr(const PartitionState& partition,
                                                     NodeIndex leader) const {
  const checkers::ReplicaState* leading = partition.replica(*partition.leader);
  std::optional<NodeIndex> found;
  std::int64_t possible = 0;
  for (const NodeId id : partition.replicas) {
    const checkers::ReplicaState* replica = partition.replica(id);
    if (leading == nullptr || replica == nullptr || !runs(replica->node)) continue;
    const bool in_isr = partition.in(partition.isr, id);
    if (!in_isr && silent(leader, replica->node)) continue;
    ++possible;
    if (!found && !in_isr && replica->log_end < leading->high_watermark &&
        is_throttled(scene_.world, partition.ref, leader, replica->node))
      found = replica->node;
  }
  return possible >= partition.effective_min_isr() ? found : std::nullopt;
}

// How long a silent broker keeps its session at most. ZooKeeper ends sessions once per tick.
Duration Blame::latest_fencing(NodeIndex broker) const {
  const scenario::Cluster& cluster = scene_.driver.plan().model.cluster;
  const Duration session = milliseconds(session_timeout(broker).value);
  if (!cluster.has_zookeeper()) return session + kUnusual;
  const Duration tick = cluster.tick_time.duration();
  return std::clamp(session, tick * 2, tick * 20) + tick;
}

// From all controllers, or from all servers of ZooKeeper.
bool Blame::is_cut_from_quorum(NodeIndex broker) const {
  const scenario::Roster& roster = scene_.driver.roster();
  return std::ranges::all_of(
      scene_.state.has_zookeeper() ? roster.zookeepers : roster.controllers, [&](NodeIndex server) {
        return server == broker || obstacle(broker, server) == world::Obstacle::kPartition;
      });
}

// No controller can take a follower out of the ISR that is down, has restarted or is not reached.
std::optional<Cause> Blame::not_removed(const PartitionState& partition, NodeIndex leader,
                                        NodeIndex follower) const {
  std::optional<Cause> cause = without_controller(follower);
  if (!cause) return cause;
  const Why own = runs(follower)
                      ? of_link(obstacle(leader, follower), scene_.world.lossy(leader, follower))
                      : Why::kFollower;
  const bool away = !runs(follower) || silent(leader, follower);
  if (away && !has_enough_without(partition, leader, follower))
    cause = {.why = own,
             .node = follower,
             .detail = runs(follower) ? "" : "too few replicas are left without it"};
  // A process that has ended cannot come back without a controller.
  if (!away || (!runs(follower) && !scene_.world.paused(follower))) return cause;
  // The leader asks for a smaller ISR within one and a half times the lag time.
  const replica::Partition* led = led_at(scene_, leader, partition.ref);
  if (led != nullptr && led->leading().isr().in_flight()) return cause;
  Duration below = milliseconds(replica_lag(leader).value * 3 / 2) + kUnusual;
  if (!runs(follower) || is_cut_from_quorum(follower))
    below = std::min(below, latest_fencing(follower));
  cause->underlying = {own, follower, below};
  return cause;
}

// No controller can replace a leader that is cut off from the quorum. With a new leader the request
// would still have waited for its own timeout, so `own` is the cause of a shorter wait.
std::optional<Cause> Blame::not_replaced(const Request& request, const PartitionState& partition,
                                         const Cause& own) const {
  const NodeIndex leader = *leader_of(partition);
  const auto successors = std::ranges::count_if(partition.replicas, [&](NodeId id) {
    const std::optional<NodeIndex> node = scene_.state.server_index(id);
    return node && node != leader && partition.in(partition.isr, id) && runs(*node) &&
           !is_cut_from_quorum(*node);
  });
  if (!is_cut_from_quorum(leader) ||
      successors < (request.replicated ? partition.effective_min_isr() : 1))
    return std::nullopt;
  std::optional<Cause> cause = without_controller(leader);
  const Duration timeout = milliseconds(request.config ? request.config->request_timeout_ms : 0);
  if (cause)
    cause->underlying = {own.why, own.node,
                         std::max(latest_fencing(leader), timeout + history::kStall * 2)};
  return cause;
}

// The ISR lacks `missing` replicas, and that many run and reach the leader.
std::optional<Cause> Blame::cannot_rejoin(const PartitionState& partition, NodeIndex leader,
                                          std::int64_t missing) const {
  for (const NodeId id : partition.replicas) {
    const std::optional<NodeIndex> node = scene_.state.server_index(id);
    if (!node || partition.in(partition.isr, id) || !runs(*node) || is_cut_from_quorum(*node) ||
        obstacle(*node, leader) == world::Obstacle::kPartition || --missing > 0)
      continue;
    const std::optional<Cause> root = without_controller(node);
    if (!root || root->why == Why::kSlowDisk) return root;
    return Cause{.why = Why::kCannotRejoin,
                 .node = node,
                 .detail = root->why == Why::kNoMajority   ? "the quorum has no majority"
                           : root->why == Why::kNoEnsemble ? "ZooKeeper has no leader"
                                                           : root->detail};
  }
  return std::nullopt;
}

// Whether the leader can expect to remove a silent follower before the controller fences it. It
// looks twice within the lag time, and a new controller starts the follower's session anew.
bool Blame::shrinks_first(const PartitionState& partition, NodeIndex leader,
                          NodeIndex follower) const {
  const Duration lag = milliseconds(replica_lag(leader).value);
  const Duration session = milliseconds(session_timeout(follower).value);
  const NodeId id = scene_.world.node_id(follower);
  const replica::Partition* led = led_at(scene_, leader, partition.ref);
  const replica::RemoteReplica* remote = led == nullptr ? nullptr : led->leading().remote(id);
  Duration renewed;  // so long after the follower had last been in sync
  if (const auto ends =
          sessions() && !sessions()->heard_of(id) ? sessions()->expiry(id) : std::nullopt;
      ends && remote != nullptr && remote->last_caught_up) {
    const Duration left = *ends - scene_.world.clock(*scene_.driver.watch().controller()).monotonic;
    const Duration behind = scene_.world.clock(leader).monotonic - *remote->last_caught_up;
    renewed = std::max(behind - (session - left), Duration{});
  }
  return std::max(lag, renewed) + lag / 4 < renewed + session &&
         can_shrink(partition, leader, follower);
}

Cause Blame::lagging(const PartitionState& partition, NodeIndex leader, NodeIndex follower) const {
  const bool reached = runs(follower) && !silent(leader, follower);
  if (auto cause = reached ? cannot_connect(follower, leader) : std::nullopt) return *cause;
  if (auto cause = reached ? slow_follower(partition, leader, follower) : std::nullopt)
    return *cause;
  if (reached && obstacle(leader, follower) == world::Obstacle::kDelay) {
    return full_window(follower, leader, Message::Direction::kResponse)
        .value_or(slow_link(leader, follower, partition.ref));
  }
  if (auto cause = reached ? corrupt_batch(partition, leader, follower) : std::nullopt)
    return *cause;
  const bool restarted = scene_.state.node(follower).broker_state != note::BrokerState::kRunning;
  if (auto cause = !reached || restarted ? not_removed(partition, leader, follower) : std::nullopt)
    return *cause;
  Cause cause{Why::kFollower, follower};
  if (runs(follower))
    cause.why = of_link(obstacle(leader, follower), scene_.world.lossy(leader, follower));
  // A leader that cannot reach the controller cannot shrink its ISR either, but is replaced.
  if (loses_session(leader)) {
    if (!loses_session(follower)) cause.advice = session_timeout(leader);
    return cause;
  }
  if (loses_session(follower) || restarted) {
    cause.advice = shrinks_first(partition, leader, follower) ? replica_lag(leader)
                                                              : session_timeout(follower);
  } else if (!reached) {
    if (can_shrink(partition, leader, follower)) cause.advice = replica_lag(leader);
  } else {
    cause = awaited(leader, follower, partition.ref);
    if (failing_fetches(leader, follower) && can_shrink(partition, leader, follower))
      cause.advice = replica_lag(leader);
  }
  return cause.advice.setting == "replica.lag.time.max.ms" ? with_frozen_isr(cause, leader) : cause;
}

// A replica of the ISR that is down, has restarted or is not reached, so that any new record would
// wait for it.
std::optional<Cause> Blame::absent_follower(const PartitionState& partition) const {
  const checkers::ReplicaState* leader = partition.replica(*partition.leader);
  if (leader == nullptr) return std::nullopt;
  for (const NodeId id : partition.replicas) {
    const std::optional<NodeIndex> node = scene_.state.server_index(id);
    const bool counts = partition.in(partition.isr, id) || partition.in(leader->maximal_isr, id);
    if (id == leader->id || !counts || !node) continue;
    const checkers::ReplicaState* replica = partition.replica(id);
    if (!runs(*node) || replica == nullptr || replica->leader_epoch == LeaderEpoch(-1) ||
        silent(leader->node, *node))
      return lagging(partition, leader->node, *node);
  }
  return std::nullopt;
}

// The follower for which the leader's high watermark waits, if one takes unusually long.
std::optional<Cause> Blame::unreplicated(const PartitionState& partition) const {
  const checkers::ReplicaState* leader =
      partition.leader ? partition.replica(*partition.leader) : nullptr;
  if (leader == nullptr || leader->high_watermark >= leader->log_end) return std::nullopt;
  if (auto cause = absent_follower(partition)) return cause;
  const std::size_t first = checkers::entries_below(leader->entries, leader->high_watermark);
  std::optional<Cause> found, idle;  // an idle follower may only be waiting for the others
  for (const NodeId id : partition.replicas) {
    const checkers::ReplicaState* replica = partition.replica(id);
    const std::optional<NodeIndex> node = scene_.state.server_index(id);
    const bool counts = partition.in(partition.isr, id) || partition.in(leader->maximal_isr, id);
    if (id == leader->id || !counts || !node) continue;
    const bool behind =
        first < leader->entries.size() && replica->log_end < leader->entries[first].next;
    const bool stands = scene_.world.now() - replica->written > kUnusual;
    if (stands && behind) {
      found = lagging(partition, leader->node, *node);
    } else if (!found && scene_.world.disk_busy_for(*node) > kUnusual) {
      found = slow_follower(partition, leader->node, *node);
    } else if (stands && holds_back(scene_, partition, *leader, *replica) &&
               (!idle || idle->why == Why::kFollower)) {
      idle = lagging(partition, leader->node, *node);
    }
  }
  if (!found) found = rejoining(partition, leader->node);
  if (!found) found = idle;
  // The followers of a quiet partition have not written for long, and a new batch is on its way.
  const bool fresh =
      first + 1 == leader->entries.size() && scene_.world.now() - leader->written <= kUnusual;
  if (fresh && found && found->why == Why::kFollower && found->advice.setting.empty() &&
      runs(*found->node))
    return std::nullopt;
  return found;
}

}  // namespace logarium::run
