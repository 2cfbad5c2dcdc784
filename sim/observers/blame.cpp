// Blame: why the cluster does not serve a partition.
#include "sim/observers/blame.hpp"

#include <algorithm>
#include <bit>

#include "engine/client/client_node.hpp"
#include "engine/controller/controller.hpp"
#include "engine/replica/partition.hpp"
#include "engine/server/server_node.hpp"
#include "engine/zk_mode/znodes.hpp"
#include "engine/zookeeper/node.hpp"
#include "sim/checkers/foreign_server.hpp"
#include "sim/checkers/liveness.hpp"

namespace logarium::run {
namespace {

// Whether the controller has removed the follower from the ISR, and the leader should know by now.
bool missed_removal(const checkers::PartitionState& partition, NodeIndex follower, Instant now) {
  const checkers::ReplicaState* leader = partition.replica(*partition.leader);
  if (leader == nullptr || !leader->leading || now - partition.changed <= history::kStall ||
      leader->partition_epoch >= partition.partition_epoch)
    return false;
  return std::ranges::any_of(partition.states, [&](const checkers::ReplicaState& one) {
    return one.node == follower && partition.in(leader->isr, one.id) &&
           !partition.in(partition.isr, one.id);
  });
}

// Brokers may have different defaults, and the leader's applies.
std::int64_t min_isr_at(const world::World& world, NodeIndex leader,
                        const checkers::PartitionState& partition) {
  const replica::Partition* own = checkers::partition_at(world, partition.ref, leader);
  if (own == nullptr || own->effective_min_isr() == partition.effective_min_isr())
    return partition.promise.min_insync_replicas;
  return own->effective_min_isr();
}

// Empty if a voter connects to a majority. Each voter that runs connects to itself.
template <class Connects>
std::string_view quorum_tls_failure(const world::World& world, const std::vector<NodeIndex>& voters,
                                    const Connects& connects) {
  bool expired = false;
  for (const NodeIndex one : voters) {
    const auto votes =
        std::ranges::count_if(voters, [&](NodeIndex to) { return connects(one, to); });
    if (2 * votes > std::ssize(voters)) return {};
    expired = expired || (votes > 0 && world.certificate_expired(one));
  }
  return expired ? "expired certificates keep the controllers apart"
                 : "slow TLS handshakes keep the controllers apart";
}

}  // namespace

void Clues::Recurring::happened(Instant now) {
  constexpr Duration kInARow = seconds(3);
  // A backoff doubles, and has jitter.
  if (last && now - *last < kInARow) until = now + std::min((now - *last) * 3 + kUnusual, kInARow);
  last = now;
}

const Clues::Failures& Clues::failures_of(NodeIndex sender) const {
  static const Failures none;
  return failures.contains(sender) ? failures.at(sender) : none;
}

std::optional<protocol::ErrorCode> Clues::failure(NodeIndex sender, NodeIndex server,
                                                  protocol::ApiKey api, Instant now) const {
  constexpr Duration kRetriedWithin = seconds(10);
  const auto found = failures_of(sender).find({server, api});
  if (found == failures_of(sender).end() || now - found->second.at > kRetriedWithin) return {};
  return found->second.over ? std::nullopt : std::optional(found->second.error);
}

const controller::Sessions* Blame::sessions() const {
  const std::optional<NodeIndex> node = scene_.driver.watch().controller();
  const server::ServerNode* server = node ? checkers::server_at(scene_.world, *node) : nullptr;
  const controller::Controller* own = server == nullptr ? nullptr : server->controller();
  return own != nullptr && own->active() ? &own->sessions() : nullptr;
}

// Whether it is down, and its last process found no space.
bool Blame::has_full_disk(NodeId broker) const {
  const std::optional<NodeIndex> node = scene_.state.server_index(broker);
  return node && clues_.full_disks.contains(*node) && !scene_.state.node(*node).up &&
         clues_.full_disks.at(*node) >= scene_.state.node(*node).started;
}

bool Blame::runs(NodeIndex node) const {
  return scene_.state.node(node).up && !scene_.world.paused(node) && !scene_.world.starting(node);
}

world::Obstacle Blame::obstacle(NodeIndex from, NodeIndex to) const {
  const auto [known, fresh] = obstacles_.try_emplace({from, to});
  if (fresh) known->second = scene_.world.obstacle(from, to);
  return known->second;
}

std::optional<NodeIndex> Blame::leader_of(const PartitionState& partition) const {
  return partition.leader ? scene_.state.server_index(*partition.leader) : std::nullopt;
}

const client::ClientNode* Blame::library(NodeIndex client) const {
  const auto* node = dynamic_cast<const client::ClientNode*>(scene_.world.node(client));
  return node != nullptr && node->setup() != nullptr ? node : nullptr;
}

const BrokerConfig& Blame::config_of(std::optional<NodeIndex> server) const {
  static const BrokerConfig defaults;
  const NodeIndex node = server.value_or(scene_.driver.roster().brokers.front());
  if (const BrokerConfig* config = checkers::broker_config_at(scene_.world, node)) return *config;
  const auto* setup = dynamic_cast<const server::ServerSetup*>(scene_.world.setup(node).get());
  return setup == nullptr ? defaults : setup->config.broker;
}

Advice Blame::session_timeout(std::optional<NodeIndex> broker) const {
  const BrokerConfig& own = config_of(broker);
  // ZooKeeper grants between 2 and 20 ticks.
  if (const scenario::Cluster& cluster = scene_.driver.plan().model.cluster;
      cluster.has_zookeeper()) {
    const std::int64_t tick_ms = cluster.tick_time.duration().ns / milliseconds(1).ns;
    const std::int64_t granted_ms =
        std::clamp(own.zookeeper_session_timeout_ms, 2 * tick_ms, 20 * tick_ms);
    Advice advice =
        shorter("zookeeper.session.timeout.ms", Advice::Scope::kBroker, granted_ms, 2 * tick_ms);
    advice.value = own.zookeeper_session_timeout_ms;
    return advice;
  }
  Advice advice = shorter("broker.session.timeout.ms", Advice::Scope::kBroker,
                          config_of(scene_.driver.watch().controller()).broker_session_timeout_ms,
                          own.broker_heartbeat_interval_ms * 3 / 2);
  // Kafka logs an error for less than two heartbeat intervals (KAFKA-19432).
  advice.bound = "broker.heartbeat.interval.ms";
  advice.bound_divisor = 2;
  return advice;
}

// Whether the controller will fence the broker if nothing changes.
bool Blame::loses_session(NodeIndex broker) const {
  const std::optional<NodeIndex> controller = scene_.driver.watch().controller();
  if (!runs(broker)) return true;
  if (const std::vector<NodeIndex>& ensemble = scene_.driver.roster().zookeepers;
      !ensemble.empty()) {
    return std::all_of(ensemble.begin(), ensemble.end(), [&](NodeIndex server) {
      return scene_.world.obstacle(broker, server) > world::Obstacle::kDelay;
    });
  }
  return controller && *controller != broker &&
         (obstacle(broker, *controller) > world::Obstacle::kDelay ||
          !tls_failure(broker, controller).empty());
}

bool Blame::heartbeats_fail(NodeIndex broker) const {
  const std::optional<NodeIndex> active = scene_.driver.watch().controller();
  if (scene_.state.has_zookeeper() || !runs(broker) || !active || broker == active) return false;
  const Instant now = scene_.world.now();
  if (obstacle(broker, *active) == world::Obstacle::kPartition ||
      !tls_failure(broker, active).empty() ||
      clues_.failure(broker, *active, protocol::ApiKey::kBrokerHeartbeat, now))
    return true;
  // A heartbeat that times out leaves no clue, except that the controller still hears nothing.
  const Duration interval = milliseconds(config_of(broker).broker_heartbeat_interval_ms);
  const auto healthy = [&](NodeIndex node) {
    const std::optional<Instant> resumed = scene_.state.node(node).disturbed_until;
    return runs(node) && !slow(node) && (!resumed || now - *resumed > interval);
  };
  const checkers::NodeState& own = scene_.state.node(broker);
  return own.silent && own.broker_state == note::BrokerState::kRunning && sessions() != nullptr &&
         !sessions()->heard_of(own.id) && healthy(broker) && healthy(*active);
}

std::string_view Blame::why_unheard(NodeIndex broker) const {
  const std::optional<NodeIndex> active = scene_.driver.watch().controller();
  const std::string_view tls = tls_failure(broker, active);
  const bool times_out = tls.empty() && active && !scene_.state.has_zookeeper() &&
                         scene_.world.round_trip(broker, *active) >=
                             milliseconds(config_of(broker).broker_heartbeat_interval_ms);
  return times_out ? "their round trip is longer than broker.heartbeat.interval.ms" : tls;
}

// The controller, if it talks over a slow link to a ZooKeeper server that has dropped the broker.
std::optional<NodeIndex> Blame::slow_controller(NodeId failed) const {
  const std::optional<NodeIndex> active = scene_.driver.watch().controller();
  for (const NodeIndex node : scene_.driver.roster().zookeepers) {
    const auto* server = dynamic_cast<const zookeeper::ServerNode*>(scene_.world.node(node));
    if (active && runs(*active) && runs(node) && server != nullptr &&
        obstacle(*active, node) == world::Obstacle::kDelay &&
        server->tree().find(zk_mode::znode::broker(failed)) == nullptr)
      return active;
  }
  return std::nullopt;
}

// Whether the voter has no majority over fast links, and no other trouble.
bool Blame::only_links_hinder(NodeIndex voter) const {
  for (const auto& [to, last] : clues_.failures_of(voter)) {
    if (clues_.failure(voter, to.first, to.second, scene_.world.now())) return false;
  }
  const std::vector<NodeIndex>& voters = scene_.driver.roster().controllers;
  const auto fast = [&](NodeIndex other) {
    const world::Obstacle found = obstacle(voter, other);
    return runs(other) && found != world::Obstacle::kPartition && found != world::Obstacle::kDelay;
  };
  return !slow(voter) && 2 * std::ranges::count_if(voters, fast) <= std::ssize(voters);
}

// Votes alone make a leader, but it commits only what a majority fetches.
bool Blame::leads_quorum(NodeIndex voter) const {
  const std::vector<NodeIndex>& voters = scene_.driver.roster().controllers;
  const auto follows = [&](NodeIndex other) { return !failing_fetches(voter, other); };
  return scene_.state.node(voter).quorum_role == note::QuorumRole::kLeader &&
         2 * std::ranges::count_if(voters, follows) > std::ssize(voters);
}

std::optional<Cause> Blame::without_controller(std::optional<NodeIndex> failed) const {
  const auto linked = [this](NodeIndex a, NodeIndex b) {
    return runs(a) && runs(b) && (a == b || obstacle(a, b) != world::Obstacle::kPartition);
  };
  const auto has_majority = [&](NodeIndex one, const std::vector<NodeIndex>& all) {
    return 2 * std::ranges::count_if(all, [&](NodeIndex other) { return linked(one, other); }) >
           std::ssize(all);
  };
  if (scene_.state.has_zookeeper()) {
    const scenario::Roster& roster = scene_.driver.roster();
    const auto leads = [&](NodeIndex server) {
      return runs(server) && scene_.state.node(server).leads_ensemble;
    };
    const auto leader = std::find_if(roster.zookeepers.begin(), roster.zookeepers.end(), leads);
    // A leader notices only after syncLimit that its followers are gone.
    const auto running =
        std::ranges::count_if(roster.zookeepers, [this](NodeIndex one) { return runs(one); });
    if (leader == roster.zookeepers.end() || 2 * running <= std::ssize(roster.zookeepers))
      return Cause{Why::kNoEnsemble, failed};
    const auto serves = [&](NodeIndex server) {
      return linked(server, *leader) && std::ranges::any_of(roster.brokers, [&](NodeIndex broker) {
               return linked(broker, server);
             });
    };
    if (has_majority(*leader, roster.zookeepers) &&
        std::ranges::any_of(roster.brokers, [this](NodeIndex one) { return runs(one); }) &&
        std::ranges::none_of(roster.zookeepers, serves))
      return Cause{Why::kEnsembleCutOff, failed};
    // A write that waits for the disk holds up every later one. A slowed process may delay nothing.
    if (auto cause = slow(*leader); cause && cause->why == Why::kSlowDisk) return cause;
    const std::optional<NodeIndex> active = scene_.driver.watch().controller();
    for (const NodeIndex broker : roster.brokers) {
      const checkers::NodeState& node = scene_.state.node(broker);
      const bool newest = !active || node.quorum_epoch > scene_.state.node(*active).quorum_epoch;
      if (runs(broker) && node.controls() && newest) return Cause{Why::kControllerFailover, broker};
    }
    // A controller that has failed is replaced when its session ends, as a leader is.
    if (active == failed || (active && runs(*active))) return std::nullopt;
    return Cause{Why::kNoController, failed, session_timeout(active)};
  }
  const std::vector<NodeIndex>& voters = scene_.driver.roster().controllers;
  std::size_t running = 0;
  std::vector<NodeIndex> writing;
  for (const NodeIndex voter : voters) {
    if (!runs(voter)) continue;
    if (leads_quorum(voter)) return std::nullopt;
    ++running;
    if (scene_.world.disk_busy_for(voter) > kUnusual) writing.push_back(voter);
  }
  if (2 * running <= voters.size()) return Cause{Why::kNoMajority, failed};
  const auto able =
      std::ranges::find_if(voters, [&](auto one) { return has_majority(one, voters); });
  if (able == voters.end()) return Cause{Why::kQuorumSplit, failed};
  const auto connects = [&](NodeIndex a, NodeIndex b) {
    return linked(a, b) && tls_failure(a, b).empty();
  };
  if (const std::string_view tls = quorum_tls_failure(scene_.world, voters, connects); !tls.empty())
    return Cause{.why = Why::kNoController, .node = failed, .detail = tls};
  // Each vote is written to disk first.
  if (2 * (running - writing.size()) <= voters.size())
    return Cause{Why::kSlowDisk, writing.front()};
  const bool by_links =
      std::ranges::all_of(voters, [&](auto one) { return !runs(one) || only_links_hinder(one); });
  return Cause{.why = Why::kNoController,
               .node = failed,
               .peer = by_links ? std::optional(*able) : std::nullopt};
}

// The epochs of a quorum that has lost its log start again, so each controller is asked.
bool Blame::is_forgotten(const PartitionState& partition) const {
  if (!scene_.quorum_lost || partition.deleted) return false;
  return std::ranges::any_of(scene_.driver.roster().servers, [&](NodeIndex node) {
    const server::ServerNode* server = checkers::server_at(scene_.world, node);
    if (server == nullptr || !scene_.state.node(node).controls()) return false;
    const metadata::ImageRef image = server->committed_image();
    return image != nullptr && image->topic(partition.ref.topic) == nullptr;
  });
}

std::optional<Cause> Blame::unserved(const PartitionState& partition, bool replicated) const {
  if (is_forgotten(partition)) return Cause{Why::kMetadataLost};
  const std::optional<NodeIndex> leader = leader_of(partition);
  const checkers::ReplicaState* replica = leader ? partition.replica(*partition.leader) : nullptr;
  // A process that has started anew leads again only when its old session is over.
  const bool restarted = replica != nullptr && replica->leader_epoch == LeaderEpoch(-1);
  if (!leader || !runs(*leader) || restarted) {
    // A controller could elect nobody while all replicas are down.
    const bool any_runs = std::ranges::any_of(partition.replicas, [&](NodeId id) {
      const std::optional<NodeIndex> node = scene_.state.server_index(id);
      return node && runs(*node);
    });
    std::optional<Cause> no_controller = without_controller(leader);
    if (no_controller && leader && scene_.world.paused(*leader))
      no_controller->underlying = {Why::kLeaderPaused, leader, latest_fencing(*leader)};
    if (any_runs && no_controller) return no_controller;
    const bool lacks_one = no_controller && no_controller->why != Why::kSlowDisk &&
                           no_controller->why != Why::kControllerFailover;
    if (lacks_one && leader && !scene_.world.paused(*leader)) return Cause{Why::kAllDown};
    const bool successor = std::ranges::any_of(partition.replicas, [&](NodeId id) {
      const std::optional<NodeIndex> node = scene_.state.server_index(id);
      if (!node) return false;
      if (partition.in(partition.isr, id) && leader) return runs(*node);
      return partition.promise.unclean_leader_election && !loses_session(*node) &&
             (leader || is_active(id));
    });
    // A successor is of no use to a write if too few replicas are left with it.
    const bool enough =
        !replicated || std::popcount(partition.isr.value()) > partition.effective_min_isr();
    if (leader && successor && enough && scene_.state.node(*leader).orderly &&
        !scene_.world.paused(*leader) && !config_of(leader).controlled_shutdown_enable)
      return Cause{
          Why::kLeaderDown, leader, {"controlled.shutdown.enable", Advice::Scope::kBroker, 0, 1}};
    if (!leader) return leaderless(partition, successor);
    return Cause{
        .why = scene_.world.paused(*leader) ? Why::kLeaderPaused : Why::kLeaderDown,
        .node = leader,
        .advice = successor ? session_timeout(leader) : Advice{},
        .peer = successor ? slow_controller(*partition.leader) : std::nullopt,
        .detail = has_full_disk(*partition.leader) ? "its disk is full" : "",
        .session = runs(*leader) ? "after its restart it waits for its old session to expire" : ""};
  }
  return replicated ? under_min_isr(partition, *leader) : std::nullopt;
}

std::optional<Cause> Blame::under_min_isr(const PartitionState& partition, NodeIndex leader) const {
  const std::int64_t in_sync = std::popcount(partition.isr.value());
  if (in_sync == std::ssize(partition.replicas)) return std::nullopt;
  const std::int64_t min_isr = min_isr_at(scene_.world, leader, partition);
  if (in_sync >= min_isr) return std::nullopt;
  if (auto cause = cannot_rejoin(partition, leader, min_isr - in_sync)) return cause;
  std::vector<NodeIndex> fenced;  // only their heartbeats keep them out
  for (std::int64_t missing = min_isr - in_sync; const auto& follower : partition.states) {
    if (partition.in(partition.isr, follower.id)) continue;
    auto cause = corrupt_batch(partition, leader, follower.node);
    if (cause && --missing == 0) return cause;
    const bool unheard = scene_.state.has_zookeeper()
                             ? runs(follower.node) && loses_session(follower.node)
                             : !is_active(follower.id) && heartbeats_fail(follower.node);
    if (unheard && !silent(follower.node, leader)) fenced.push_back(follower.node);
  }
  const auto overrides = [&partition](const scenario::Topic& topic) {
    return topic.name == partition.promise.name && !topic.implied &&
           topic.config.contains("min.insync.replicas");
  };
  const bool of_transactions = scene_.state.transactions().of_coordinators(partition.ref) &&
                               std::ranges::none_of(scene_.driver.plan().model.topics, overrides);
  const bool of_groups = scene_.state.groups().offsets_topic() == partition.ref.topic;
  const std::optional<NodeIndex> held_back = throttled_out_of_isr(partition, leader);
  if (auto cause = held_back ? std::nullopt : awaits_restarted(partition, min_isr - in_sync))
    return cause;
  Cause cause{held_back ? Why::kThrottledOutOfIsr : Why::kUnderMinIsr,
              held_back ? held_back : leader,
              Advice{of_transactions ? "transaction.state.log.min.isr" : "min.insync.replicas",
                     of_transactions || of_groups ? Advice::Scope::kBroker : Advice::Scope::kTopic,
                     min_isr, in_sync}};
  if (!held_back && in_sync + std::ssize(fenced) >= min_isr) {
    cause.peer = fenced.front();
    cause.detail = why_unheard(*cause.peer);
  }
  if (held_back && !all_replicas_run(partition)) cause.detail = "another replica is away";
  if (!held_back && !cause.peer &&
      std::ranges::any_of(partition.replicas, [this](NodeId id) { return has_full_disk(id); }))
    cause.detail = "a full disk has stopped a replica";
  cause.recovering = !held_back && all_replicas_run(partition);
  if (!held_back && !cause.peer && has_locked_out_follower(partition, leader)) {
    cause.detail = "a follower cannot connect to the leader, because a certificate has expired";
    cause.recovering = false;
  }
  return cause.recovering ? with_frozen_isr(cause, leader) : cause;
}

// Empty unless the last of the `missing` replicas is one that waits for its old session.
std::optional<Cause> Blame::awaits_restarted(const PartitionState& partition,
                                             std::int64_t missing) const {
  const std::vector<NodeIndex> waiting = restarted(partition);
  if (waiting.empty()) return std::nullopt;
  // One that has registered again is about to rejoin.
  missing -= std::ranges::count_if(partition.replicas, [&](NodeId id) {
    const checkers::NodeState* node = scene_.state.server(id);
    return node != nullptr && !partition.in(partition.isr, id) &&
           node->registration_changed > node->started && !node->silent &&
           !node->in_controlled_shutdown && !loses_session(*scene_.state.server_index(id));
  });
  if (missing < 1 || missing > std::ssize(waiting)) return std::nullopt;
  const NodeIndex last = waiting[static_cast<std::size_t>(missing - 1)];
  return Cause{Why::kRestartedReplica, last, session_timeout(last)};
}

Cause Blame::leaderless(const PartitionState& partition, bool successor) const {
  Cause cause{.why = Why::kNoLeader, .recovering = all_replicas_run(partition)};
  if (partition.replicas.size() == 1) cause.detail = "the replication factor is 1";
  const std::optional<NodeIndex> active = scene_.driver.watch().controller();
  // Those that restart after such an exit lose their place in the ELR.
  const bool all_full =
      std::ranges::all_of(partition.replicas, [this](NodeId id) { return has_full_disk(id); });
  // A broker can lead once it has recovered its logs.
  for (const NodeId id : partition.replicas) {
    const checkers::ReplicaState* replica = partition.replica(id);
    const bool eligible = partition.in(partition.isr, id) || partition.in(partition.elr, id) ||
                          partition.replicas.size() == 1;
    if (eligible && replica != nullptr && !replica->open && runs(replica->node) &&
        scene_.world.disk_slowed(replica->node))
      return {Why::kSlowDisk, replica->node};
    if ((eligible || all_full) && has_full_disk(id))
      cause.detail = "a full disk has stopped an eligible one";
  }
  if (scene_.state.has_zookeeper()) return cause;
  for (const NodeId id : partition.replicas) {
    const std::optional<NodeIndex> node = scene_.state.server_index(id);
    const bool eligible = partition.in(partition.isr, id) || partition.in(partition.elr, id);
    if (!successor && eligible && node && heartbeats_fail(*node))
      return {.why = Why::kNoLeader, .node = node, .peer = active, .detail = why_unheard(*node)};
  }
  if (successor) {
    // Enabling unclean elections starts none: the controller looks for them periodically.
    const std::int64_t interval = config_of(active).unclean_leader_election_interval_ms;
    cause.advice = {"unclean.leader.election.interval.ms", Advice::Scope::kBroker, interval,
                    std::min<std::int64_t>(interval / 2, 2000)};
    return cause;
  }
  for (const NodeIndex node : restarted(partition)) {
    const NodeId id = scene_.world.node_id(node);
    if (!partition.in(partition.isr, id) && !partition.in(partition.elr, id)) continue;
    cause.node = node;
    cause.advice = session_timeout(node);
    cause.detail = {};
    break;
  }
  return cause;
}

// KAFKA-19047: the session of a broker outlives its controlled shutdown.
std::vector<NodeIndex> Blame::restarted(const PartitionState& partition) const {
  std::vector<NodeIndex> out;
  const std::optional<NodeIndex> active = scene_.driver.watch().controller();
  if (sessions() == nullptr || config_of(active).logarium_quick_restart_enable) return out;
  for (const NodeId id : partition.replicas) {
    const checkers::NodeState* node = scene_.state.server(id);
    if (node == nullptr || !node->up || node->registration_changed > node->started) continue;
    const NodeIndex index = *scene_.state.server_index(id);
    if (loses_session(index)) continue;
    // When the session has ended, the broker still waits for its next attempt to register.
    const Instant ended =
        node->registration_changed + milliseconds(config_of(active).broker_session_timeout_ms);
    const Duration retry = milliseconds(2 * config_of(index).broker_heartbeat_interval_ms);
    const bool retries = node->orderly && node->fenced && !node->silent && node->started < ended &&
                         scene_.world.now() <= ended + retry;
    if (retries || sessions()->fenced_and_heard_lately(id, scene_.world.clock(*active).monotonic))
      out.push_back(index);
  }
  std::ranges::stable_sort(
      out, {}, [this](NodeIndex node) { return scene_.state.node(node).registration_changed; });
  return out;
}

// For the active controller: registered, unfenced and not shutting down.
bool Blame::is_active(NodeId broker) const {
  const std::optional<NodeIndex> controller = scene_.driver.watch().controller();
  const server::ServerNode* server =
      controller ? checkers::server_at(scene_.world, *controller) : nullptr;
  const metadata::ImageRef image = server == nullptr ? nullptr : server->committed_image();
  return image != nullptr && image->broker(broker) != nullptr && image->broker(broker)->active();
}

// They also reach the controller and the leader.
bool Blame::all_replicas_run(const PartitionState& partition) const {
  const std::optional<NodeIndex> leader = leader_of(partition);
  return std::ranges::all_of(partition.replicas, [&](NodeId id) {
    const std::optional<NodeIndex> node = scene_.state.server_index(id);
    return node && !loses_session(*node) && (!leader || node == leader || !silent(*node, *leader));
  });
}

std::optional<Cause> Blame::silent(NodeIndex client, NodeIndex broker) const {
  if (scene_.world.silent(broker)) return Cause{Why::kSilentBroker, broker};
  switch (obstacle(client, broker)) {
    case world::Obstacle::kPartition:
      return Cause{Why::kPartitioned, broker};
    case world::Obstacle::kDeadConnection:
      return Cause{Why::kDeadConnection, broker};
    case world::Obstacle::kRetransmission:
      return Cause{Why::kRetransmission, broker};
    case world::Obstacle::kDelay:
    case world::Obstacle::kNone:
      return std::nullopt;
  }
  return std::nullopt;
}

std::optional<Cause> Blame::slow(NodeIndex server, const PartitionState* written) const {
  if (scene_.world.disk_busy_for(server) > kUnusual) {
    const auto flush = written != nullptr ? flushing(server, written->ref) : std::nullopt;
    return flush.value_or(Cause{Why::kSlowDisk, server});
  }
  if (scene_.world.input_delay(server) >= kSlowInput) return Cause{Why::kSlowProcess, server};
  return std::nullopt;
}

// A faster process would wait just as long for a follower that does not run.
std::optional<Cause> Blame::slow_leader(const PartitionState& partition) const {
  const std::optional<Cause> own = slow(*leader_of(partition), &partition);
  if (own && own->why != Why::kSlowProcess) return own;
  const std::optional<Cause> follower = unreplicated(partition);
  if (follower && waits_for_follower(follower->why) &&
      missed_removal(partition, *follower->node, scene_.world.now()))
    return Cause{.why = Why::kStaleIsr, .node = follower->node, .peer = leader_of(partition)};
  return !own || (follower && follower->node && !runs(*follower->node)) ? follower : own;
}

Cause Blame::not_ready(NodeIndex leader) const {
  const std::optional<NodeIndex> controller = scene_.driver.watch().controller();
  if (controller && !scene_.state.has_zookeeper() &&
      clues_.failure(leader, *controller, protocol::ApiKey::kFetch, scene_.world.now()))
    return slow(leader).value_or(Cause{Why::kLeaderCannotFetch, leader});
  if (controller &&
      clues_.failure(*controller, leader, protocol::ApiKey::kLeaderAndIsr, scene_.world.now())) {
    return {.why = Why::kLeaderNotReady,
            .node = leader,
            .detail = "the controller's LeaderAndIsr requests fail"};
  }
  const bool cut_off =
      controller && controller != leader && obstacle(leader, *controller) != world::Obstacle::kNone;
  return slow(leader).value_or(Cause{cut_off ? Why::kLeaderCutOff : Why::kLeaderNotReady, leader});
}

// Why nothing can be committed in another partition than the one that the client asked for.
std::optional<Cause> Blame::unwritable(const PartitionState* partition) const {
  if (partition == nullptr || partition->deleted) return std::nullopt;
  std::optional<Cause> cause = unserved(*partition, true);
  if (!cause) cause = slow_leader(*partition);
  if (cause) cause->via = partition->ref;
  return cause;
}

Cause Blame::in_step(Cause cause, Cause::Step step) {
  if (cause.step == Cause::Step::kRecords) cause.step = step;
  return cause;
}

Cause Blame::of_partition(PartitionRef ref) const {
  const PartitionState* partition = scene_.state.find(ref);
  if (partition == nullptr || partition->deleted) return {};
  Cause cause = unserved(*partition, false).value_or(Cause{});
  cause.advice = {};  // the timeouts of a real client are not known
  return cause;
}

Cause Blame::of_high_watermark(PartitionRef ref) const {
  const PartitionState* partition = scene_.state.find(ref);
  if (std::optional<Cause> cause = unwritable(partition)) {
    cause->via.reset();
    return *cause;
  }
  const std::optional<NodeIndex> follower = awaited_follower(partition);
  if (follower) return awaited(*leader_of(*partition), *follower, ref);
  if (partition == nullptr || partition->deleted) return {};
  const checkers::ReplicaState* leader = partition->replica(*partition->leader);
  const bool ready = leader != nullptr && partition->legitimate(*leader);
  if (!ready) return not_ready(*leader_of(*partition));
  return flushing(leader->node, ref).value_or(Cause{});
}

}  // namespace logarium::run
