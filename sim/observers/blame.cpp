// Blame: from a client to the brokers.
#include "sim/observers/blame.hpp"

#include <algorithm>
#include <bit>

#include "engine/client/client_node.hpp"
#include "engine/replica/manager.hpp"
#include "engine/replica/partition.hpp"
#include "engine/server/server_node.hpp"
#include "sim/checkers/foreign_server.hpp"
#include "sim/checkers/liveness.hpp"

namespace logarium::run {
namespace {

using BlockerKind = client::Blocker::Kind;

// Kafka's clients back off for up to a second by default.
constexpr std::int64_t kUsualBackoffMs = 1000;
// Clients retry a refused request at least once a second, unless their backoff was raised.
constexpr Duration kAnswerHolds = milliseconds(1500);

// Brokers may have different defaults, and the leader's applies.
std::int64_t min_isr_at(const world::World& world, NodeIndex leader,
                        const checkers::PartitionState& partition) {
  const server::ServerNode* server = checkers::server_at(world, leader);
  const replica::Manager* replicas = server != nullptr ? server->replicas() : nullptr;
  const replica::Partition* own = replicas != nullptr ? replicas->find(partition.ref) : nullptr;
  if (own == nullptr || own->effective_min_isr() == partition.effective_min_isr())
    return partition.promise.min_insync_replicas;
  return own->effective_min_isr();
}

}  // namespace

void Clues::Recurring::happened(Instant now) {
  constexpr Duration kInARow = seconds(3);
  // A backoff doubles, and has jitter.
  if (last && now - *last < kInARow) until = now + std::min((now - *last) * 3 + kUnusual, kInARow);
  last = now;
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

const BrokerConfig& Blame::brokers() const {
  static const BrokerConfig defaults;
  for (const NodeIndex node : scene_.driver.roster().servers) {
    if (const BrokerConfig* config = checkers::broker_config_at(scene_.world, node)) return *config;
  }
  return defaults;
}

Advice Blame::session_timeout() const {
  // ZooKeeper grants between 2 and 20 ticks.
  if (const scenario::Cluster& cluster = scene_.driver.plan().model.cluster;
      cluster.has_zookeeper()) {
    const std::int64_t tick_ms = cluster.tick_time.duration().ns / milliseconds(1).ns;
    const std::int64_t granted_ms =
        std::clamp(brokers().zookeeper_session_timeout_ms, 2 * tick_ms, 20 * tick_ms);
    Advice advice =
        shorter("zookeeper.session.timeout.ms", Advice::Scope::kBroker, granted_ms, 2 * tick_ms);
    advice.value = brokers().zookeeper_session_timeout_ms;
    return advice;
  }
  return shorter("broker.session.timeout.ms", Advice::Scope::kBroker,
                 brokers().broker_session_timeout_ms,
                 brokers().broker_heartbeat_interval_ms * 3 / 2);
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
         obstacle(broker, *controller) > world::Obstacle::kDelay;
}

std::optional<Cause> Blame::without_controller(std::optional<NodeIndex> failed) const {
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
    return Cause{Why::kNoController, failed, session_timeout()};
  }
  const std::vector<NodeIndex>& voters = scene_.driver.roster().controllers;
  std::size_t running = 0;
  std::vector<NodeIndex> writing;
  for (const NodeIndex voter : voters) {
    if (!runs(voter)) continue;
    if (scene_.state.node(voter).quorum_role == note::QuorumRole::kLeader) return std::nullopt;
    ++running;
    if (scene_.world.disk_busy_for(voter) > kUnusual) writing.push_back(voter);
  }
  // Each vote is written to disk first.
  if (2 * running > voters.size() && 2 * (running - writing.size()) <= voters.size())
    return Cause{Why::kSlowDisk, writing.front()};
  return Cause{2 * running > voters.size() ? Why::kNoController : Why::kNoMajority, failed};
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
    if (auto cause = without_controller(leader)) return cause;
    const bool successor = std::ranges::any_of(partition.replicas, [&](NodeId id) {
      const std::optional<NodeIndex> node = scene_.state.server_index(id);
      if (!node) return false;
      if (partition.in(partition.isr, id) && leader) return runs(*node);
      return partition.promise.unclean_leader_election && !loses_session(*node) &&
             (leader || is_active(id));
    });
    if (leader && successor && scene_.state.node(*leader).orderly &&
        !scene_.world.paused(*leader) && !brokers().controlled_shutdown_enable)
      return Cause{
          Why::kLeaderDown, leader, {"controlled.shutdown.enable", Advice::Scope::kBroker, 0, 1}};
    if (leader) {
      return Cause{scene_.world.paused(*leader) ? Why::kLeaderPaused : Why::kLeaderDown, leader,
                   successor ? session_timeout() : Advice{}};
    }
    Cause cause{.why = Why::kNoLeader, .recovering = all_replicas_run(partition)};
    // Enabling unclean elections starts none: the controller looks for them periodically.
    if (successor && !scene_.state.has_zookeeper()) {
      cause.advice = {
          "unclean.leader.election.interval.ms", Advice::Scope::kBroker,
          brokers().unclean_leader_election_interval_ms,
          std::min<std::int64_t>(brokers().unclean_leader_election_interval_ms / 2, 2000)};
    }
    return cause;
  }
  const std::int64_t in_sync = std::popcount(partition.isr.value());
  if (!replicated || in_sync == std::ssize(partition.replicas)) return std::nullopt;
  const std::int64_t min_isr = min_isr_at(scene_.world, *leader, partition);
  if (in_sync >= min_isr) return std::nullopt;
  const bool of_transactions = scene_.state.transactions().of_coordinators(partition.ref);
  const bool of_groups = scene_.state.groups().offsets_topic() == partition.ref.topic;
  const std::optional<NodeIndex> held_back = throttled_out_of_isr(partition, *leader);
  Cause cause{held_back ? Why::kThrottledOutOfIsr : Why::kUnderMinIsr,
              held_back ? held_back : leader,
              Advice{of_transactions ? "transaction.state.log.min.isr" : "min.insync.replicas",
                     of_transactions || of_groups ? Advice::Scope::kBroker : Advice::Scope::kTopic,
                     min_isr, in_sync}};
  cause.recovering = !held_back && all_replicas_run(partition);
  return cause;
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
  const world::World& world = scene_.world;
  if (world.paused(broker) || world.state(broker) == world::ProcessState::kOff) {
    return Cause{Why::kSilentBroker, broker};
  }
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

std::optional<Cause> Blame::slow(NodeIndex server) const {
  if (scene_.world.disk_busy_for(server) > kUnusual) return Cause{Why::kSlowDisk, server};
  if (scene_.world.slowed(server)) return Cause{Why::kSlowProcess, server};
  return std::nullopt;
}

Cause Blame::not_ready(NodeIndex leader) const {
  const std::optional<NodeIndex> controller = scene_.driver.watch().controller();
  const bool cut_off =
      controller && controller != leader && obstacle(leader, *controller) != world::Obstacle::kNone;
  return slow(leader).value_or(Cause{cut_off ? Why::kLeaderCutOff : Why::kLeaderNotReady, leader});
}

// Why nothing can be committed in another partition than the one that the client asked for.
std::optional<Cause> Blame::unwritable(const PartitionState* partition) const {
  if (partition == nullptr || partition->deleted) return std::nullopt;
  std::optional<Cause> cause = unserved(*partition, true);
  if (!cause) cause = slow(*leader_of(*partition));
  if (!cause) cause = unreplicated(*partition);
  if (cause) cause->via = partition->ref;
  return cause;
}

Cause Blame::of_high_watermark(PartitionRef ref) const {
  const PartitionState* partition = scene_.state.find(ref);
  if (std::optional<Cause> cause = unwritable(partition)) {
    cause->via.reset();
    return *cause;
  }
  const std::optional<NodeIndex> follower = awaited_follower(partition);
  if (follower) return awaited(*leader_of(*partition), *follower);
  if (partition == nullptr || partition->deleted) return {};
  const checkers::ReplicaState* leader = partition->replica(*partition->leader);
  const bool ready = leader != nullptr && partition->legitimate(*leader);
  return ready ? Cause{} : not_ready(*leader_of(*partition));
}

// The client's timer that ends its wait for a broker that says nothing.
Advice Blame::timeout_of(const Request& request, NodeIndex broker) const {
  if (request.config == nullptr) return {};
  // The machine of a paused broker accepts connections.
  if (request.blocker.kind == BlockerKind::kConnection && !scene_.world.paused(broker)) {
    if (request.blocker.connects_again) {
      return shorter("socket.connection.setup.timeout.max.ms", Advice::Scope::kClient,
                     request.config->socket_connection_setup_timeout_max_ms, 1000);
    }
    return shorter("socket.connection.setup.timeout.ms", Advice::Scope::kClient,
                   request.config->socket_connection_setup_timeout_ms, 1000);
  }
  if (const auto join = request.blocker.rebalance_timeout_ms) {
    // A paused broker will still answer, and a JoinGroup waits for the longer of two timeouts.
    if (scene_.world.paused(broker) || *join <= request.config->request_timeout_ms) return {};
    return shorter("max.poll.interval.ms", Advice::Scope::kClient, *join,
                   request.config->request_timeout_ms);
  }
  return shorter("request.timeout.ms", Advice::Scope::kClient, request.config->request_timeout_ms,
                 2000);
}

Cause Blame::follow(const Request& request) const {
  const client::Blocker& blocker = request.blocker;
  const PartitionState* partition = request.partition;
  const std::optional<NodeIndex> broker =
      blocker.node ? scene_.state.server_index(*blocker.node) : std::nullopt;
  if (blocker.kind == BlockerKind::kPoll) return at_client(request, broker);
  const bool engaged =
      blocker.kind == BlockerKind::kResponse || blocker.kind == BlockerKind::kConnection;
  std::optional<Cause> stuck = broker && engaged ? silent(request.client, *broker) : std::nullopt;
  // Another of its connections to that broker may be dead, and idle.
  if (stuck && stuck->why == Why::kDeadConnection && blocker.connection &&
      scene_.world.obstacle(request.client, *broker, blocker.connection) <
          world::Obstacle::kRetransmission)
    stuck.reset();
  const Advice timeout = stuck ? timeout_of(request, *broker) : Advice{};
  // Then an earlier failover would not help by itself. The timeouts of a real client are not known.
  const bool outlasts = stuck && timeout.value >= session_timeout().value;
  if (std::optional<Cause> down =
          partition ? unserved(*partition, request.replicated) : std::nullopt) {
    if (outlasts || (stuck && request.config == nullptr)) down->advice = {};
    return *down;
  }
  if (auto cause = unanswered_metadata(request, broker)) return *cause;
  if (stuck) {
    const bool leads = partition != nullptr && leader_of(*partition) == broker;
    if (!leads || stuck->why != Why::kPartitioned) {
      stuck->advice = timeout;
    } else if (!outlasts && loses_session(*broker)) {
      stuck->advice = session_timeout();
    }
    if (!leads && partition != nullptr && stuck->why == Why::kSilentBroker &&
        blocker.kind == BlockerKind::kConnection && blocker.connects_again &&
        !reaches_any(request.client))
      stuck->why = Why::kStaleConnect;
    return *stuck;
  }
  if (auto cause = locked_out(request, broker)) return *cause;
  if (auto cause = stranded(request)) return *cause;
  const auto throttled = clues_.throttled_until.find(request.client);
  if (throttled != clues_.throttled_until.end() &&
      throttled->second + kUnusual > scene_.world.now()) {
    return {Why::kThrottled};
  }
  if (auto cause = broker ? at_broker(request, *broker) : std::nullopt) return *cause;
  return or_setback(request.client, at_client(request, broker));
}

// A client sends one Metadata request at a time. Until that times out, it keeps connecting to the
// former leader, and a shorter connection timeout does not help.
std::optional<Cause> Blame::unanswered_metadata(const Request& request,
                                                std::optional<NodeIndex> broker) const {
  const client::Blocker& blocker = request.blocker;
  if (!blocker.metadata_from || request.config == nullptr) return std::nullopt;
  const bool connects =
      blocker.kind == BlockerKind::kConnection || blocker.kind == BlockerKind::kReconnectBackoff;
  const bool outdated =
      connects && request.partition != nullptr && leader_of(*request.partition) != broker;
  if (!outdated && blocker.kind != BlockerKind::kMetadata) return std::nullopt;
  const std::optional<NodeIndex> asked = scene_.state.server_index(*blocker.metadata_from);
  std::optional<Cause> cause = asked ? silent(request.client, *asked) : std::nullopt;
  if (cause) {
    cause->advice = shorter("request.timeout.ms", Advice::Scope::kClient,
                            request.config->request_timeout_ms, 2000);
  }
  if (cause || !asked || !request.replicated || library(request.client) == nullptr) return cause;
  // It queues behind a Produce request on the same connection.
  for (const auto& [ref, uid] : library(request.client)->oldest_records()) {
    const PartitionState* other = scene_.state.find(ref);
    if (!cause && other != nullptr && other != request.partition && leader_of(*other) == asked)
      cause = unwritable(other);
  }
  return cause;
}

bool Blame::reaches_any(NodeIndex client) const {
  return std::ranges::any_of(scene_.driver.roster().brokers, [&](NodeIndex one) {
    return scene_.world.connected(client, one) && !silent(client, one);
  });
}

// A client that reaches no broker cannot learn their new addresses until it bootstraps again.
std::optional<Cause> Blame::stranded(const Request& request) const {
  const auto reached = [&](NodeIndex one) { return scene_.world.connected(request.client, one); };
  if (request.config == nullptr || !scene_.world.tried_old_address(request.client) ||
      std::ranges::any_of(scene_.driver.roster().brokers, reached)) {
    return std::nullopt;
  }
  if (!request.config->rebootstraps()) return Cause{Why::kOldAddresses};
  return Cause{Why::kOldAddresses,
               {},
               shorter("metadata.recovery.rebootstrap.trigger.ms", Advice::Scope::kClient,
                       request.config->metadata_recovery_rebootstrap_trigger_ms, 5000)};
}

// What keeps a broker that can be reached from answering.
std::optional<Cause> Blame::at_broker(const Request& request, NodeIndex broker) const {
  const PartitionState* partition = request.partition;
  const bool engaged = request.blocker.kind == BlockerKind::kResponse;
  const bool leads = partition != nullptr && leader_of(*partition) == broker;
  if (auto cause = engaged ? slow(broker) : std::nullopt) return cause;
  if (engaged && request.replicated) {
    if (auto cause = leads ? unreplicated(*partition) : std::nullopt) return cause;
    for (const PartitionRef ref : request.blocker.ahead) {
      const PartitionState* other = scene_.state.find(ref);
      if (other == nullptr || other == partition) continue;
      if (leader_of(*other) != broker) {
        return Cause{Why::kFormerLeader, broker, timeout_of(request, broker), {}, ref};
      }
      if (auto cause = unwritable(other)) return cause;
    }
  }
  if (obstacle(request.client, broker) == world::Obstacle::kDelay) {
    return Cause{Why::kSlowNetwork, broker};
  }
  if (partition == nullptr) return std::nullopt;
  if (!leads && engaged) return Cause{Why::kFormerLeader, broker, timeout_of(request, broker)};
  const checkers::ReplicaState* replica = partition->replica(*partition->leader);
  if (replica == nullptr || !partition->legitimate(*replica)) {
    const NodeIndex leader = *leader_of(*partition);
    return not_ready(leader);
  }
  // Without TCP a lost message leaves no trace in its connection.
  const Duration timeout = milliseconds(request.config ? request.config->request_timeout_ms : 0);
  for (const auto& way : {std::pair{request.client, broker}, {broker, request.client}}) {
    const auto lost = clues_.lost.find(way);
    if (engaged && lost != clues_.lost.end() && lost->second + timeout > scene_.world.now()) {
      return Cause{Why::kDeadConnection, broker, timeout_of(request, broker)};
    }
  }
  for (const PartitionRef ref : request.blocker.ahead) {
    const auto follower =
        engaged && request.replicated ? awaited_follower(scene_.state.find(ref)) : std::nullopt;
    if (!follower) continue;
    Cause cause = awaited(broker, *follower);
    if (ref != partition->ref) cause.via = ref;
    return cause;
  }
  return std::nullopt;
}

// A client whose requests keep failing is mostly seen between two attempts: it backs off, connects
// or looks for a broker.
Cause Blame::or_setback(NodeIndex client, Cause cause) const {
  const auto instead = [&cause](Why why, std::optional<NodeIndex> node, protocol::ErrorCode error) {
    return Cause{why, node, {}, error, cause.via, cause.step};
  };
  const Instant now = scene_.world.now();
  const auto denial = clues_.denials.find(client);
  const bool denied = denial != clues_.denials.end() && denial->second.at + kAnswerHolds >= now;
  if (is_denial(cause.error)) {
    const auto fault = clues_.injected_denials.find({client, cause.error});
    // While a fault and the ACLs give the same error, only the error is certain.
    const bool injected = fault != clues_.injected_denials.end() &&
                          (denial == clues_.denials.end() || denial->second.error != cause.error ||
                           denial->second.at <= fault->second + kAnswerHolds);
    return instead(injected ? Why::kRefused : Why::kDenied, {}, cause.error);
  }
  constexpr Why kConsequences[] = {Why::kUnknown,          Why::kNoMetadata,   Why::kRetryBackoff,
                                   Why::kNoFetch,          Why::kNoProducerId, Why::kLinger,
                                   Why::kReconnectBackoff, Why::kConnecting,   Why::kNotResumed};
  if (std::ranges::count(kConsequences, cause.why) == 0) return cause;
  if (denied) return instead(Why::kDenied, {}, denial->second.error);
  if (cause.why == Why::kLinger) return cause;
  for (auto drop = clues_.drops.lower_bound({client, NodeIndex(0)});
       drop != clues_.drops.end() && drop->first.first == client; ++drop) {
    const NodeIndex server = drop->first.second;
    if (drop->second.until > now && cause.node.value_or(server) == server)
      return instead(Why::kDropped, server, {});
  }
  return cause;
}

// The cluster could serve the client, which waits for reasons of its own.
Cause Blame::at_client(const Request& request, std::optional<NodeIndex> broker) const {
  const client::Blocker& blocker = request.blocker;
  const ClientConfig* config = request.config;
  if (scene_.world.slowed(request.client)) return {Why::kSlowProcess, request.client};
  switch (blocker.kind) {
    case BlockerKind::kMetadata:
    case BlockerKind::kLookup:
    case BlockerKind::kProducerId:
      for (const NodeIndex any : scene_.driver.roster().brokers) {
        if (auto cause = silent(request.client, any)) return *cause;
      }
      if (const auto refusal = clues_.refusals.find(request.client);
          blocker.kind == BlockerKind::kLookup && refusal != clues_.refusals.end() &&
          refusal->second.api == protocol::ApiKey::kFindCoordinator) {
        return {Why::kRefused, {}, {}, refusal->second.error};
      }
      if (blocker.kind != BlockerKind::kProducerId) return {Why::kNoMetadata};
      // A broker without ids does not refuse the request, but holds it.
      if (const auto answer = clues_.id_answers.find(request.client);
          answer != clues_.id_answers.end() && answer->second + kAnswerHolds >= scene_.world.now())
        return {Why::kNoProducerId};
      return {without_controller({}) ? Why::kNoIdBlock : Why::kNoProducerId};
    case BlockerKind::kReconnectBackoff:
      if (config == nullptr) return {Why::kNotResumed, broker};
      return {Why::kReconnectBackoff, broker,
              shorter("reconnect.backoff.max.ms", Advice::Scope::kClient,
                      config->reconnect_backoff_max_ms, 50)};
    case BlockerKind::kConnection:
      return {Why::kConnecting, broker, broker ? timeout_of(request, *broker) : Advice{}};
    case BlockerKind::kPoll:
      return {Why::kBusy};
    case BlockerKind::kRetryBackoff:
    case BlockerKind::kResponse:
    case BlockerKind::kLinger:
    case BlockerKind::kPosition:
    case BlockerKind::kAssignment:
    case BlockerKind::kNothing:
      break;
  }
  if (blocker.error == protocol::ErrorCode::kNone) {
    if (blocker.kind == BlockerKind::kRetryBackoff) return {Why::kRetryBackoff};
    return {blocker.kind == BlockerKind::kLinger ? Why::kLinger : Why::kUnknown};
  }
  const bool long_pause = blocker.kind == BlockerKind::kRetryBackoff && config != nullptr &&
                          config->retry_backoff_max_ms > kUsualBackoffMs;
  if (long_pause) {
    return {
        Why::kRetryBackoff,
        {},
        shorter("retry.backoff.max.ms", Advice::Scope::kClient, config->retry_backoff_max_ms, 100),
        blocker.error};
  }
  // These two are the client's own names for a connection that failed earlier.
  const bool over = blocker.error == protocol::ErrorCode::kNetworkException ||
                    blocker.error == protocol::ErrorCode::kRequestTimedOut;
  if (over && blocker.kind == BlockerKind::kResponse) return {};
  return {over ? Why::kRetryBackoff : Why::kRefused, broker, {}, blocker.error};
}

}  // namespace logarium::run
