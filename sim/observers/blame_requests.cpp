// Blame: from a client's request to the brokers.
#include <algorithm>

#include "engine/client/client_node.hpp"
#include "engine/replica/partition.hpp"
#include "engine/server/server_node.hpp"
#include "sim/checkers/liveness.hpp"
#include "sim/observers/blame.hpp"

namespace logarium::run {
namespace {

using BlockerKind = client::Blocker::Kind;

// Kafka's clients back off for up to a second by default.
constexpr std::int64_t kUsualBackoffMs = 1000;
// Clients retry a refused request at least once a second, unless their backoff was raised.
constexpr Duration kAnswerHolds = milliseconds(1500);

// What a client is seen doing between two attempts.
bool is_consequence(Why why) {
  constexpr Why kConsequences[] = {Why::kUnknown,          Why::kNoMetadata,   Why::kRetryBackoff,
                                   Why::kNoFetch,          Why::kNoProducerId, Why::kLinger,
                                   Why::kReconnectBackoff, Why::kConnecting,   Why::kNotResumed};
  return std::ranges::count(kConsequences, why) > 0;
}

// It gives these errors because nobody replicates what it writes.
bool may_come_from_former_leader(const Cause& cause) {
  return cause.why == Why::kRefused &&
         (cause.error == protocol::ErrorCode::kNotEnoughReplicas ||
          cause.error == protocol::ErrorCode::kConcurrentTransactions);
}

}  // namespace

// No record that the producer sends is larger than its max.request.size.
Advice Blame::message_limit(NodeIndex producer, const PartitionState& partition) const {
  const std::optional<NodeIndex> leader = leader_of(partition);
  const auto* led = leader ? checkers::partition_at(scene_.world, partition.ref, *leader) : nullptr;
  const client::ClientNode* node = library(producer);
  const ProducerConfig* own = node == nullptr ? nullptr : node->setup()->producer_config();
  if (led == nullptr || own == nullptr ||
      clues_.failure(producer, *leader, protocol::ApiKey::kProduce, scene_.world.now()) ==
          protocol::ErrorCode::kMessageTooLarge)
    return {};
  const std::int64_t limit = led->log().identity().config->max_message_bytes;
  if (limit >= own->max_request_size) return {};
  return {"max.message.bytes", Advice::Scope::kTopic, limit, own->max_request_size};
}

// A consumer's timeout must outlast a fetch that the broker holds.
Advice Blame::request_timeout(const Request& request) const {
  const ConsumerConfig* consumer = consumer_config(request.client);
  const std::int64_t held_ms = consumer == nullptr ? 0 : consumer->fetch_max_wait_ms;
  return shorter("request.timeout.ms", Advice::Scope::kClient, request.config->request_timeout_ms,
                 std::max<std::int64_t>(2000, held_ms + 1000));
}

// The client's timer that ends its wait for a broker that says nothing.
Advice Blame::timeout_of(const Request& request, NodeIndex broker) const {
  if (request.config == nullptr) return {};
  // The machine of a paused broker accepts connections, but completes neither TLS nor SASL.
  const client::ClientSetup& setup = *library(request.client)->setup();
  if (request.blocker.kind == BlockerKind::kConnection &&
      (!scene_.world.paused(broker) || setup.models_tls || setup.login)) {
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
  Advice advice = request_timeout(request);
  // A member gives its coordinator up after a session without an answered heartbeat.
  if (request.blocker.heartbeats && consumer_config(request.client)->session_timeout_ms <=
                                        std::min(advice.value, 2 * advice.other))
    advice.setting = {};
  return advice;
}

std::optional<Cause> Blame::throttled(NodeIndex client, std::optional<NodeIndex> broker) const {
  if (!clues_.throttles.contains(client)) return std::nullopt;
  std::optional<std::string_view> quota;  // named only if all its connections agree
  for (const auto& [connection, one] : clues_.throttles.at(client)) {
    if (broker.value_or(one.broker) == one.broker && one.until + kUnusual > scene_.world.now())
      quota = quota.value_or(one.quota) == one.quota ? one.quota : "";
  }
  return quota ? std::optional(Cause{.why = Why::kThrottled, .detail = *quota}) : std::nullopt;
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
  const bool outlasts = stuck && timeout.value >= session_timeout(broker).value;
  const ConsumerConfig* consumer =
      stuck && !request.replicated ? consumer_config(request.client) : nullptr;
  // With follower fetching a consumer does not need the leader.
  const bool at_follower = consumer != nullptr && !consumer->client_rack.empty() &&
                           partition != nullptr && partition->leader &&
                           partition->leader != blocker.node &&
                           partition->in(partition->isr, *blocker.node);
  if (std::optional<Cause> down =
          partition && !at_follower ? unserved(*partition, request.replicated) : std::nullopt) {
    const bool at_former = broker && blocker.kind == BlockerKind::kResponse &&
                           is_under_min_isr(down->why) &&
                           stale_broker(request.client, partition, blocker.node) == broker;
    // Without a connection a client does not get as far as the leader's refusal.
    const auto locked =
        is_under_min_isr(down->why) && !stuck ? locked_out(request, broker) : std::nullopt;
    if (locked) return *locked;
    if (outlasts || at_former || (stuck && request.config == nullptr)) down->advice = {};
    return *down;
  }
  if (auto cause = unanswered_metadata(request, broker)) return *cause;
  if (stuck) {
    const bool leads = partition != nullptr && leader_of(*partition) == broker;
    if (auto cause = leads && stuck->why == Why::kPartitioned
                         ? not_replaced(request, *partition, *stuck)
                         : std::nullopt)
      return *cause;
    if (!leads || stuck->why != Why::kPartitioned) {
      if (!is_isolated(request.client)) stuck->advice = timeout;
    } else if (!outlasts && loses_session(*broker)) {
      stuck->advice = session_timeout(broker);
    }
    if (!leads && partition != nullptr && stuck->why == Why::kSilentBroker &&
        blocker.kind == BlockerKind::kConnection &&
        ((blocker.connects_again && !reaches_any(request.client)) ||
         ((blocker.connects_again || scene_.world.paused(*broker)) &&
          blocker.lookups_wait_for == blocker.node)))
      stuck->why = Why::kStaleConnect;
    return *stuck;
  }
  if (auto cause = locked_out(request, broker)) return *cause;
  if (auto cause = stranded(request)) return *cause;
  if (auto cause = throttled(request.client, broker)) return *cause;
  if (auto cause = broker ? at_broker(request, *broker) : std::nullopt) {
    const bool own_link = cause->why == Why::kSlowNetwork && !cause->peer;
    return own_link ? gives_up_early(request).value_or(*cause) : *cause;
  }
  const Cause cause = or_setback(request.client, at_client(request, broker));
  if (auto impatient = is_consequence(cause.why) ? gives_up_early(request) : std::nullopt)
    return *impatient;
  if (!may_come_from_former_leader(cause)) return cause;
  return with_cut(cause, stale_broker(request.client, partition, blocker.node));
}

// A client sends one Metadata request at a time. Until that times out, it keeps connecting to the
// former leader, and a shorter connection timeout does not help.
std::optional<Cause> Blame::unanswered_metadata(const Request& request,
                                                std::optional<NodeIndex> broker) const {
  const client::Blocker& blocker = request.blocker;
  if (request.config == nullptr) return std::nullopt;
  const bool connects =
      blocker.kind == BlockerKind::kConnection || blocker.kind == BlockerKind::kReconnectBackoff;
  const bool outdated =
      connects && request.partition != nullptr && leader_of(*request.partition) != broker;
  if (!outdated && blocker.kind != BlockerKind::kMetadata) return std::nullopt;
  for (const auto& [to, last] : clues_.failures_of(request.client)) {
    if (outdated && to.second == protocol::ApiKey::kMetadata && !last.over &&
        last.at + kAnswerHolds >= scene_.world.now())
      return Cause{Why::kMetadataFails};
  }
  if (!blocker.metadata_from) return std::nullopt;
  const std::optional<NodeIndex> asked = scene_.state.server_index(*blocker.metadata_from);
  std::optional<Cause> cause = asked ? silent(request.client, *asked) : std::nullopt;
  if (cause) {
    if (!is_isolated(request.client)) cause->advice = request_timeout(request);
  } else if (asked && obstacle(request.client, *asked) == world::Obstacle::kDelay) {
    cause = Cause{Why::kSlowNetwork, asked};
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

// Why a simulated client still tries to connect to a broker that was replaced as leader.
std::optional<Cause> Blame::uninformed(const Request& request) const {
  const client::Blocker& blocker = request.blocker;
  const PartitionState* partition = request.partition;
  if (partition == nullptr || partition->leader == blocker.node ||
      scene_.world.now() - partition->changed <= history::kStall)
    return std::nullopt;
  if (blocker.lookups_wait_for) {
    const std::optional<NodeIndex> next = scene_.state.server_index(*blocker.lookups_wait_for);
    return next ? silent(request.client, *next) : std::nullopt;
  }
  const std::optional<NodeIndex> stale = stale_broker(request.client, partition, blocker.node);
  return stale ? std::optional(with_cut({Why::kStaleMetadata, stale}, stale)) : std::nullopt;
}

// A broker of the client's that still takes `former` for the leader; by preference that one itself.
std::optional<NodeIndex> Blame::stale_broker(NodeIndex client, const PartitionState* partition,
                                             std::optional<NodeId> former) const {
  if (partition == nullptr || !former || partition->leader == former) return std::nullopt;
  std::optional<NodeIndex> found;
  for (const NodeIndex broker : scene_.driver.roster().brokers) {
    const server::ServerNode* server = checkers::server_at(scene_.world, broker);
    const metadata::ImageRef image = server == nullptr ? nullptr : server->image();
    const auto* known = image == nullptr ? nullptr : image->partition(partition->ref);
    if (known != nullptr && known->leader == former &&
        (!found || scene_.world.node_id(broker) == former) &&
        scene_.world.connected(client, broker) && !silent(client, broker))
      found = broker;
  }
  return found;
}

Cause Blame::with_cut(Cause cause, std::optional<NodeIndex> stale) const {
  const std::optional<NodeIndex> active = scene_.driver.watch().controller();
  if (!stale) return cause;
  if ((active && stale != active && obstacle(*stale, *active) == world::Obstacle::kPartition) ||
      (scene_.state.has_zookeeper() && is_cut_from_quorum(*stale)))
    cause.peer = stale;
  return cause;
}

bool Blame::reaches_any(NodeIndex client) const {
  return std::ranges::any_of(scene_.driver.roster().brokers, [&](NodeIndex one) {
    return scene_.world.connected(client, one) && !silent(client, one);
  });
}

// Then no timeout helps, since the client has nobody else to turn to.
bool Blame::is_isolated(NodeIndex client) const {
  const auto is_cut_off = [&](NodeIndex one) {
    return obstacle(client, one) == world::Obstacle::kPartition;
  };
  const auto is_in_reach = [&](NodeIndex one) { return runs(one) && !is_cut_off(one); };
  const auto& brokers = scene_.driver.roster().brokers;
  return std::ranges::none_of(brokers, is_in_reach) && std::ranges::any_of(brokers, is_cut_off);
}

// A client that reaches no broker cannot learn their new addresses until it bootstraps again.
std::optional<Cause> Blame::stranded(const Request& request) const {
  const auto reached = [&](NodeIndex one) { return scene_.world.connected(request.client, one); };
  if (request.config == nullptr || !scene_.world.tried_old_address(request.client) ||
      (!request.blocker.lookups_wait_for &&
       std::ranges::any_of(scene_.driver.roster().brokers, reached))) {
    return std::nullopt;
  }
  if (!request.config->rebootstraps())
    return Cause{.why = Why::kOldAddresses,
                 .detail = "with metadata.recovery.strategy=none it does not bootstrap again"};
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
  if (engaged) {
    if (auto cause =
            leads && request.replicated ? slow_leader(*partition) : slow(broker, partition))
      return cause;
  }
  if (engaged && request.replicated) {
    for (const PartitionRef ref : request.blocker.ahead) {
      const PartitionState* other = scene_.state.find(ref);
      if (other == nullptr || other == partition) continue;
      if (leader_of(*other) != broker) {
        return with_cut({Why::kFormerLeader, broker, timeout_of(request, broker), {}, ref},
                        stale_broker(request.client, other, request.blocker.node));
      }
      if (auto cause = unwritable(other)) return cause;
    }
  }
  if (obstacle(request.client, broker) == world::Obstacle::kDelay) {
    // Requests to a coordinator carry no records.
    const bool has_records =
        partition != nullptr && !metadata::is_internal(partition->promise.name);
    const auto full =
        has_records ? full_window(request.client, broker, request.records) : std::nullopt;
    return full.value_or(Cause{Why::kSlowNetwork, broker});
  }
  if (partition == nullptr) return std::nullopt;
  const checkers::ReplicaState* replica = partition->replica(*partition->leader);
  const bool ready = replica != nullptr && partition->legitimate(*replica);
  // Asking the new leader would not help a client while that one does not know.
  if (!leads && engaged && (ready || scene_.world.now() - partition->changed <= history::kStall))
    return with_cut({Why::kFormerLeader, broker, timeout_of(request, broker)},
                    stale_broker(request.client, partition, request.blocker.node));
  if (!ready) return not_ready(*leader_of(*partition));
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
    Cause cause = awaited(broker, *follower, ref);
    if (ref != partition->ref) cause.via = ref;
    return cause;
  }
  for (const PartitionRef ref : request.blocker.ahead) {
    if (auto cause = engaged ? flushing(broker, ref) : std::nullopt) return cause;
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
    const auto fault = clues_.injected_errors.find({client, cause.error});
    // While a fault and the ACLs give the same error, only the error is certain.
    const bool injected = fault != clues_.injected_errors.end() &&
                          (denial == clues_.denials.end() || denial->second.error != cause.error ||
                           denial->second.at <= fault->second + kAnswerHolds);
    return instead(injected ? Why::kRefused : Why::kDenied, {}, cause.error);
  }
  if (!is_consequence(cause.why)) return cause;
  if (denied) return instead(Why::kDenied, {}, denial->second.error);
  if (cause.why == Why::kLinger) return cause;
  for (const auto& [to, last] : clues_.failures_of(client)) {
    if (last.drops.until > now && cause.node.value_or(to.first) == to.first)
      return instead(Why::kDropped, to.first, {});
  }
  return cause;
}

// A simulated client's own timeout keeps ending its connections. That is the cause unless the
// broker is silent, or could not answer in any time.
std::optional<Cause> Blame::gives_up_early(const Request& request) const {
  const NodeIndex client = request.client;
  const client::ClientNode* node = library(client);
  const rpc::Timeouts timeouts = node == nullptr ? rpc::Timeouts{} : node->timeouts();
  if (!timeouts.previous || request.config == nullptr || !clues_.failures_of(client).empty())
    return std::nullopt;
  const Duration pause = std::max(
      kAnswerHolds,
      milliseconds(std::min<std::int64_t>(request.config->reconnect_backoff_max_ms, 60'000) * 3 /
                   2));
  // On a slow link each attempt also needs a round trip to connect.
  const Duration attempt = timeouts.limit * 3 + pause;
  const Duration recent = request.blocker.kind == BlockerKind::kConnection         ? attempt
                          : request.blocker.kind == BlockerKind::kReconnectBackoff ? pause
                                                                                   : kAnswerHolds;
  if (*timeouts.last - *timeouts.previous > attempt ||
      scene_.world.clock(client).monotonic - *timeouts.last > recent)
    return std::nullopt;
  const ClientConfig usual;
  const Advice advice{
      timeouts.connecting ? "socket.connection.setup.timeout.max.ms" : "request.timeout.ms",
      Advice::Scope::kClient, timeouts.limit.whole_ms(),
      timeouts.connecting ? usual.socket_connection_setup_timeout_max_ms
                          : usual.request_timeout_ms};
  if (advice.value * 10 > advice.other) return std::nullopt;
  // A bootstrap address may be any broker's.
  const std::optional<NodeIndex> peer = scene_.state.server_index(timeouts.peer);
  for (const NodeIndex broker : scene_.driver.roster().brokers) {
    if (peer.value_or(broker) == broker && (!runs(broker) || silent(client, broker)))
      return silent(client, broker);
  }
  std::vector<const PartitionState*> needed;
  if (request.replicated) needed.push_back(request.partition);
  for (const auto& [ref, uid] : node->oldest_records()) needed.push_back(scene_.state.find(ref));
  for (const PartitionState* partition : needed) {
    std::optional<Cause> trouble = timeouts.connecting ? std::nullopt : unwritable(partition);
    // The high watermark moves once per round trip, so a longer one stalls any client.
    if (!trouble || (trouble->why == Why::kSlowNetwork &&
                     scene_.world.round_trip(*trouble->node, *trouble->peer) <= history::kStall))
      continue;
    if (partition == request.partition) trouble->via.reset();
    return trouble;
  }
  return Cause{timeouts.connecting ? Why::kConnectsTimeOut : Why::kRequestsTimeOut, {}, advice};
}

// The client needs metadata, a coordinator or a producer id, for which it may ask any broker.
Cause Blame::of_lookup(const Request& request) const {
  const client::Blocker& blocker = request.blocker;
  const std::optional<NodeIndex> needed =
      request.partition ? leader_of(*request.partition) : std::nullopt;
  const std::optional<NodeIndex> asked =
      blocker.asked ? scene_.state.server_index(*blocker.asked) : std::nullopt;
  const auto with_timeout = [&](Cause cause) {
    if (cause.why == Why::kDeadConnection && request.config != nullptr)
      cause.advice = request_timeout(request);
    return cause;
  };
  if (std::optional<Cause> cause = asked ? silent(request.client, *asked) : std::nullopt) {
    if (!blocker.connects_again || cause->why != Why::kSilentBroker || asked == needed ||
        scene_.world.paused(*asked) || request.config == nullptr)
      return with_timeout(*cause);
    return {Why::kStaleConnect, asked,
            shorter("socket.connection.setup.timeout.max.ms", Advice::Scope::kClient,
                    request.config->socket_connection_setup_timeout_max_ms, 1000)};
  }
  // The request may have gone to that broker's bootstrap address.
  if (auto cause = needed ? silent(request.client, *needed) : std::nullopt)
    return asked ? *cause : with_timeout(*cause);
  // It is connecting, or asks a bootstrap address.
  if (!asked && (blocker.asked || !reaches_any(request.client))) {
    for (const NodeIndex any : scene_.driver.roster().brokers) {
      if (auto cause = silent(request.client, any)) return with_timeout(*cause);
    }
  }
  if (const auto refusal = clues_.refusals.find(request.client);
      blocker.kind == BlockerKind::kLookup && refusal != clues_.refusals.end() &&
      refusal->second.api == protocol::ApiKey::kFindCoordinator) {
    return {Why::kRefused, {}, {}, refusal->second.error};
  }
  // A producer backs off before it looks for the coordinator that has refused it.
  const bool of_producer = blocker.role == client::Blocker::Role::kTransactionCoordinator ||
                           (blocker.role == client::Blocker::Role::kGroupCoordinator &&
                            request.records == Message::Direction::kRequest);
  if (of_producer && !blocker.asked &&
      (blocker.error == protocol::ErrorCode::kNotCoordinator ||
       blocker.error == protocol::ErrorCode::kCoordinatorNotAvailable))
    return {Why::kRefused, {}, {}, blocker.error};
  for (const protocol::ErrorCode error :
       {protocol::ErrorCode::kNotCoordinator, protocol::ErrorCode::kCoordinatorNotAvailable}) {
    const auto injected = clues_.injected_errors.find({request.client, error});
    if (blocker.kind == BlockerKind::kLookup && injected != clues_.injected_errors.end() &&
        injected->second + kAnswerHolds >= scene_.world.now())
      return {Why::kRefused, {}, {}, error};
  }
  if (auto cause = asked ? slow(*asked) : std::nullopt; cause && cause->why == Why::kSlowProcess)
    return *cause;
  for (const NodeIndex any : scene_.driver.roster().brokers) {
    const bool tried = asked ? asked == any : blocker.asked || !reaches_any(request.client);
    if (tried && obstacle(request.client, any) == world::Obstacle::kDelay)
      return {Why::kSlowNetwork, any};
  }
  if (blocker.kind != BlockerKind::kProducerId) return {Why::kNoMetadata};
  if (const auto answer = clues_.id_answers.find(request.client);
      answer != clues_.id_answers.end() && answer->second + kAnswerHolds >= scene_.world.now())
    return {Why::kNoProducerId};
  return without_ids(asked).value_or(Cause{Why::kNoProducerId});
}

// The cluster could serve the client, which waits for reasons of its own.
Cause Blame::at_client(const Request& request, std::optional<NodeIndex> broker) const {
  const client::Blocker& blocker = request.blocker;
  const ClientConfig* config = request.config;
  const Duration slow_from = blocker.error == protocol::ErrorCode::kNone ? kSlowInput : kUnusual;
  if (scene_.world.input_delay(request.client) >= slow_from)
    return {Why::kSlowProcess, request.client};
  switch (blocker.kind) {
    case BlockerKind::kMetadata:
    case BlockerKind::kLookup:
    case BlockerKind::kProducerId:
      return of_lookup(request);
    case BlockerKind::kReconnectBackoff:
      if (config == nullptr) return {Why::kNotResumed, broker};
      if (auto cause = uninformed(request)) return *cause;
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
  Cause unknown;
  if (broker && blocker.connection && scene_.world.in_transit(request.client, *blocker.connection))
    unknown.in_transit = broker;
  if (blocker.error == protocol::ErrorCode::kNone) {
    if (blocker.kind == BlockerKind::kRetryBackoff) return {Why::kRetryBackoff};
    return blocker.kind == BlockerKind::kLinger ? Cause{Why::kLinger} : unknown;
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
  if (blocker.error == protocol::ErrorCode::kMessageTooLarge && request.partition)
    return {Why::kRefused, broker, message_limit(request.client, *request.partition),
            blocker.error};
  for (const auto& [to, last] : clues_.failures_of(request.client)) {
    if (to.first == broker && last.error == blocker.error && !last.over &&
        last.at + kAnswerHolds >= scene_.world.now())
      return {Why::kRefused, broker, {}, blocker.error};
  }
  // Otherwise these two are the client's own names for a connection that failed earlier.
  const bool over = blocker.error == protocol::ErrorCode::kNetworkException ||
                    blocker.error == protocol::ErrorCode::kRequestTimedOut;
  if (over && blocker.kind == BlockerKind::kResponse) return unknown;
  return {over ? Why::kRetryBackoff : Why::kRefused, broker, {}, blocker.error};
}

}  // namespace logarium::run
