// Blame: coordinators and transactions.
#include <algorithm>
#include <vector>

#include "engine/client/client_node.hpp"
#include "engine/coordinator/state_topic.hpp"
#include "engine/group/coordinator.hpp"
#include "engine/replica/partition.hpp"
#include "engine/server/server_node.hpp"
#include "engine/txn/coordinator.hpp"
#include "engine/txn/records.hpp"
#include "sim/checkers/group_judgement.hpp"
#include "sim/checkers/liveness.hpp"
#include "sim/observers/blame.hpp"
#include "sim/scenario/clients.hpp"
#include "sim/scenario/roles.hpp"
#include "sim/workload/transaction_history.hpp"
#include "sim/workload/transfers_application.hpp"

namespace logarium::run {
namespace {

using protocol::ErrorCode;

bool is_unanswered(const Cause& cause) {
  return cause.why == Why::kDeadConnection || cause.why == Why::kDropped ||
         cause.why == Why::kPartitioned;
}

bool lacks_topic(const Cause& cause) {
  return cause.why == Why::kRefused && (cause.error == ErrorCode::kUnknownTopicOrPartition ||
                                        cause.error == ErrorCode::kUnknownTopicId);
}

bool verifies_partitions(const world::World& world, std::optional<NodeIndex> broker,
                         const BrokerConfig& own) {
  const bool runs = broker && checkers::server_at(world, *broker) != nullptr;
  return own.transaction_partition_verification_enable &&
         (!runs || checkers::config_in_force(world, *broker)
                       .broker.transaction_partition_verification_enable);
}

// The coordinator's part of this partition of the transaction log, if its leader runs.
const txn::Shard* shard_at(const world::World& world, std::optional<NodeIndex> leader,
                           const checkers::PartitionState* state) {
  const server::ServerNode* server = leader ? checkers::server_at(world, *leader) : nullptr;
  const txn::Coordinator* coordinator = server ? server->transactions() : nullptr;
  if (coordinator == nullptr || !coordinator->shards().contains(state->ref.partition))
    return nullptr;
  return &coordinator->shards().at(state->ref.partition);
}

// The age of the id's ongoing transaction at the coordinator's last check for timeouts.
std::int64_t checked_age_ms(const txn::Shard* shard, const std::string& id) {
  const txn::Shard::Entry* entry = shard == nullptr ? nullptr : shard->find(id);
  if (entry == nullptr || !entry->stored || !entry->stored->started_ms) return 0;
  return shard->checked_ms() - *entry->stored->started_ms;
}

// What would have ended an abandoned transaction by now. `overdue`: since its timeout; negative
// before that.
Advice sooner_abort(std::int64_t timeout_ms, std::int64_t interval_ms, std::int64_t checked_age_ms,
                    Duration overdue) {
  const Advice timeout =
      shorter("transaction.timeout.ms", Advice::Scope::kClient, timeout_ms, 2000);
  if (checked_age_ms > timeout.other) return timeout;
  if (overdue.ns < 0) return {};
  if (overdue <= history::kStall * 2 || timeout.value - timeout.other >= interval_ms)
    return timeout;
  return shorter("transaction.abort.timed.out.transaction.cleanup.interval.ms",
                 Advice::Scope::kBroker, interval_ms, 1000);
}

// A timeout below the producer's own "transaction duration" would abort all its work.
Advice within_reason(const Scene& scene, NodeIndex producer, Advice advice) {
  const auto& clients = scene.driver.roster().client_of;
  if (advice.scope != Advice::Scope::kClient || !clients.contains(producer)) return advice;
  const auto duration =
      scenario::transaction_duration_of(scene.driver.plan().model.clients[clients.at(producer)]);
  if (!duration || advice.other > advice.value) return advice;
  advice.other = std::max(advice.other, Duration{duration->greatest()}.whole_ms() * 3 / 2);
  return advice.other < advice.value ? advice : Advice{};
}

Cause expired_id(const BrokerConfig& coordinator) {
  const std::int64_t idle_ms = coordinator.transactional_id_expiration_ms;
  return {.why = Why::kRefused,
          .advice = {"transactional.id.expiration.ms", Advice::Scope::kBroker, idle_ms,
                     std::min<std::int64_t>(100 * idle_ms, INT32_MAX)},
          .error = protocol::ErrorCode::kInvalidProducerIdMapping,
          .detail = "the transactional id was idle for transactional.id.expiration.ms"};
}

// `early`: the coordinator's clock has gained since the transaction began.
Cause aborted_by_timeout(const workload::TransactionHistory& made, const client::ClientNode* node,
                         bool early, const BrokerConfig& coordinator) {
  const Duration took =
      made.ended().empty() ? Duration{} : made.ended().back().ended - made.ended().back().began;
  if (node == nullptr) return {Why::kTransactionTimeout};
  const std::int64_t timeout = node->setup()->producer_config()->transaction_timeout_ms;
  if (early && took < milliseconds(timeout))
    return {.why = Why::kTransactionTimeout,
            .detail = "its clock has gained since the transaction began"};
  // In whole seconds, so that the advice stays the same from one transaction to the next.
  const std::int64_t longer = std::min(std::max(6 * timeout, took.whole_ms() / 1000 * 2000),
                                       coordinator.transaction_max_timeout_ms);
  return {Why::kTransactionTimeout,
          {},
          {"transaction.timeout.ms", Advice::Scope::kClient, timeout, longer}};
}

// Whether another simulated client has its transactional id, and if given, this as its last error.
bool has_twin(const Scene& scene, NodeIndex producer, std::optional<protocol::ErrorCode> error) {
  const auto& own = *scene.world.application(producer)->transaction_history();
  return std::ranges::any_of(scene.driver.roster().clients, [&](NodeIndex other) {
    const workload::Application* application = scene.world.application(other);
    const auto* theirs = application == nullptr ? nullptr : application->transaction_history();
    return other != producer && theirs && theirs->transactional_id() == own.transactional_id() &&
           error.value_or(theirs->last_error()) == theirs->last_error();
  });
}

}  // namespace

const checkers::PartitionState* Blame::home(std::string_view topic, const std::string& key) const {
  const std::optional<PartitionRef> ref = scenario::home_of(topic, key, scene_.driver.watch());
  return ref ? scene_.state.find(*ref) : nullptr;
}

const BrokerConfig& Blame::coordinator_config(std::string_view topic,
                                              const std::string& key) const {
  const PartitionState* partition = home(topic, key);
  return config_of(partition == nullptr ? std::nullopt : leader_of(*partition));
}

const ConsumerConfig* Blame::consumer_config(NodeIndex client) const {
  const client::ClientNode* node = library(client);
  return node == nullptr ? nullptr : std::get_if<ConsumerConfig>(&node->setup()->config);
}

// `key`: the group or the transactional id.
std::optional<Cause> Blame::without_ids(std::optional<NodeIndex> broker) const {
  for (const NodeIndex node : scene_.driver.roster().brokers) {
    const server::ServerNode* server = checkers::server_at(scene_.world, node);
    if (broker.value_or(node) != node || server == nullptr || !server->lacks_producer_ids())
      continue;
    if (const std::optional<Cause> none = without_controller({}))
      return none->why == Why::kSlowDisk ? *none : Cause{Why::kNoIdBlock};
    const std::optional<NodeId> id = server->forwards_to();
    const std::optional<NodeIndex> asked = id ? scene_.state.server_index(*id) : std::nullopt;
    if (!asked) continue;
    if (asked != scene_.driver.watch().controller() && silent(node, *asked))
      return Cause{Why::kFormerController, asked};
    if (auto cause = slow(*asked)) return cause;
  }
  return std::nullopt;
}

Cause Blame::of_coordinator(Request request, const std::string& key) const {
  const bool of_group = request.blocker.role != client::Blocker::Role::kTransactionCoordinator;
  request.partition = home(of_group ? group::kOffsetsTopic : txn::kStateTopic, key);
  const std::int64_t copies = of_group ? config_of({}).offsets_topic_replication_factor
                                       : config_of({}).transaction_state_log_replication_factor;
  const std::vector<NodeIndex>& all = scene_.driver.roster().brokers;
  const std::int64_t running =
      std::count_if(all.begin(), all.end(), [this](NodeIndex one) { return runs(one); });
  const Advice more_copies{
      of_group ? "offsets.topic.replication.factor" : "transaction.state.log.replication.factor",
      Advice::Scope::kBroker, copies, std::min<std::int64_t>(3, std::ssize(all))};
  if (request.partition == nullptr && copies > running) {
    // The internal topic cannot be created.
    Cause cause{Why::kNoCoordinator, {}, more_copies};
    cause.advice.other = std::max<std::int64_t>(running, 1);
    return cause;
  }
  request.replicated = true;
  Cause cause = follow(request);
  if (request.partition == nullptr) return cause;
  // The client alternates between that refusal and its search for the coordinator.
  if (of_group && (is_vague(cause) || cause.why == Why::kNoMetadata) &&
      checkers::fails_to_load(scene_.state, scene_.world, *request.partition))
    return {.why = Why::kRefused,
            .error = protocol::ErrorCode::kNotCoordinator,
            .detail = "the coordinator cannot load its log, in which a bit has flipped"};
  if (!of_group && cause.error == protocol::ErrorCode::kCoordinatorLoadInProgress &&
      leader_of(*request.partition))
    cause = without_ids(leader_of(*request.partition)).value_or(cause);
  // After a timeout the client may ask this broker again who the coordinator is.
  if (cause.why == Why::kFormerLeader && loses_session(*cause.node)) cause.advice = {};
  const bool down = is_leader_away(cause.why) || cause.why == Why::kNoLeader;
  if (down && copies == std::ssize(request.partition->replicas) && copies < more_copies.other &&
      (copies == 1 || cause.why == Why::kNoLeader)) {
    cause = {Why::kNoCoordinator, {}, more_copies};
  }
  const bool of_home = down || cause.why == Why::kMetadataLost || lacks_replicas(cause.why);
  if (of_home && !cause.via) cause.via = request.partition->ref;
  return without_idle_advice(request.client, cause);
}

// A lower transaction.state.log.min.isr helps only if the transaction's other partitions take its
// records and markers, and the producer and their leaders reach the coordinator. If one of those
// only lacks replicas as well, it is the cause, with both settings.
Cause Blame::without_idle_advice(NodeIndex producer, Cause cause) const {
  if (cause.advice.setting != "transaction.state.log.min.isr" || !cause.via) return cause;
  const NodeIndex coordinator = *leader_of(*scene_.state.find(*cause.via));
  std::optional<Cause> short_too;
  const auto blocks = [&](const PartitionState* partition) {
    if (partition == nullptr) return false;
    if (const std::optional<Cause> trouble = unwritable(partition); unserved(*partition, true)) {
      if (!trouble || trouble->advice.setting != "min.insync.replicas" ||
          trouble->advice.scope != Advice::Scope::kTopic)
        return true;
      if (!short_too || trouble->advice.other < short_too->advice.other) short_too = trouble;
    }
    const NodeIndex leader = *leader_of(*partition);
    return silent(producer, leader) || (leader != coordinator && silent(leader, coordinator));
  };
  const ConsumerConfig* member = consumer_config(producer);
  // Until a transaction has records, it may need any partition of its topic.
  std::vector<const PartitionState*> needed, possible;
  const auto is_own = [&](const auto& open) {
    const auto known = clues_.producers.find(open.first);
    return known != clues_.producers.end() && known->second.node == producer;
  };
  for (history::WriterId id = 0; id < history_.writers().size(); ++id) {
    if (history_.writers()[id].client != producer.value()) continue;
    for (const PartitionRef ref : history_.partitions_of(history_.writers()[id].topic)) {
      const PartitionState* partition = possible.emplace_back(scene_.state.find(ref));
      const auto& waiters = history_.partitions().at(ref).waiters;
      if ((waiters.contains(id) && waiters.at(id).waited_after(scene_.world.now() - kUnusual)) ||
          (partition &&
           std::ranges::any_of(scene_.state.transactions().of(*partition).open, is_own)))
        needed.push_back(partition);
    }
  }
  const bool idle = silent(producer, coordinator) ||
                    std::ranges::any_of(needed.empty() ? possible : needed, blocks) ||
                    (member != nullptr && !member->group_id.empty() &&
                     blocks(home(group::kOffsetsTopic, member->group_id)));
  if (idle) cause.advice = {};
  return idle || !short_too ? cause : with_needed_logs(producer, *short_too);
}

// Without internal ones, as the coordinator has stored them.
std::vector<const checkers::PartitionState*> Blame::partitions_of_transaction(
    const std::string& transactional_id) const {
  std::vector<const PartitionState*> out;
  const PartitionState* state = home(txn::kStateTopic, transactional_id);
  if (state == nullptr) return out;
  const auto& unfinished = scene_.state.transactions().of(*state).unfinished;
  if (!unfinished.contains(transactional_id)) return out;
  for (const TopicPartition& name : unfinished.at(transactional_id)) {
    const std::optional<PartitionRef> ref = history_.newest(name);
    const PartitionState* partition = ref ? scene_.state.find(*ref) : nullptr;
    if (partition != nullptr && !partition->deleted) out.push_back(partition);
  }
  return out;
}

std::vector<PartitionRef> Blame::blocking(const std::string& transactional_id) const {
  std::vector<PartitionRef> out;
  for (const PartitionState* partition : partitions_of_transaction(transactional_id)) {
    if (unserved(*partition, true) || unreplicated(*partition)) out.push_back(partition->ref);
  }
  return out;
}

// A transaction needs its coordinator's log, and markers in all of its partitions.
std::optional<Cause> Blame::unfinished_transaction(NodeIndex producer) const {
  const workload::Application* application = scene_.world.application(producer);
  const auto* made = application == nullptr ? nullptr : application->transaction_history();
  if (made == nullptr) return std::nullopt;
  if (auto cause = unwritable(home(txn::kStateTopic, made->transactional_id())))
    return without_idle_advice(producer, *cause);
  for (const PartitionState* partition : partitions_of_transaction(made->transactional_id())) {
    if (auto cause = unwritable(partition)) return cause;
  }
  const ConsumerConfig* member = consumer_config(producer);
  if (member == nullptr || member->group_id.empty()) return std::nullopt;
  return unwritable(home(group::kOffsetsTopic, member->group_id));
}

// Something keeps a partition from committing the marker of this id's decided transaction.
std::optional<Cause> Blame::failing_markers(const std::string& transactional_id,
                                            const PartitionState* only) const {
  const PartitionState* state = home(txn::kStateTopic, transactional_id);
  const std::optional<NodeIndex> from = state ? leader_of(*state) : std::nullopt;
  const txn::Shard* shard = shard_at(scene_.world, from, state);
  const txn::Shard::Entry* entry = shard == nullptr ? nullptr : shard->find(transactional_id);
  for (const TopicPartition& name : entry ? entry->unmarked : txn::Partitions{}) {
    const metadata::Topic* topic =
        checkers::server_at(scene_.world, *from)->image()->topic(name.topic);
    const auto* partition = topic ? scene_.state.find({topic->id, name.partition}) : nullptr;
    if (partition == nullptr || (only != nullptr && only != partition)) continue;
    std::optional<Cause> trouble = unwritable(partition);
    if (trouble && trouble->detail.empty())
      trouble->detail = "the marker that ends a transaction cannot be committed";
    const std::optional<NodeIndex> to = leader_of(*partition);
    if (!to) return trouble;
    const auto error =
        clues_.failure(*from, *to, protocol::ApiKey::kWriteTxnMarkers, scene_.world.now());
    const Why why = error == ErrorCode::kNone ? Why::kMarkersDropped : Why::kMarkersRefused;
    if (error) return Cause{.why = why, .node = to, .error = *error, .peer = from};
    if (auto cause = cannot_connect(*from, *to)) return cause;
    const world::Obstacle link = from == to ? world::Obstacle::kNone : obstacle(*from, *to);
    if (link == world::Obstacle::kPartition || link == world::Obstacle::kRetransmission)
      return Cause{.why = Why::kMarkersCutOff, .node = to, .peer = from};
    if (link == world::Obstacle::kDeadConnection && !trouble)
      return Cause{.why = Why::kMarkersDropped, .node = to, .peer = from};
    if (trouble) return trouble;
    const auto due = clues_.due.find(transaction_ref(transactional_id));
    if (link == world::Obstacle::kDelay && due != clues_.due.end() && due->second.decided &&
        scene_.world.now() - due->second.at > kBehind)
      return Cause{.why = Why::kMarkersDelayed, .node = to, .peer = from};
  }
  return std::nullopt;
}

// A leader or group coordinator asks whether its partition is part of the transaction.
std::optional<Cause> Blame::unverified(const Request& request,
                                       const std::string& transactional_id) const {
  const PartitionState* state =
      transactional_id.empty() ? nullptr : home(txn::kStateTopic, transactional_id);
  const auto coordinator = state ? leader_of(*state) : std::nullopt;
  const auto leader = request.partition ? leader_of(*request.partition) : std::nullopt;
  if (!coordinator) return std::nullopt;
  if (auto cause = leader ? cannot_connect(*leader, *coordinator) : std::nullopt) return cause;
  if (leader && leader != coordinator &&
      obstacle(*leader, *coordinator) != world::Obstacle::kNone) {
    // The same link may hold up the markers of the transaction before.
    if (const auto markers = failing_markers(transactional_id);
        markers && (markers->why == Why::kMarkersDropped || markers->why == Why::kMarkersDelayed))
      return markers;
    Cause own{Why::kUnverified, leader};
    if (obstacle(*leader, *coordinator) == world::Obstacle::kPartition)
      own.detail = "a network partition separates them";
    return not_replaced(request, *state, own).value_or(own);
  }
  const client::Blocker& blocker = request.blocker;
  const auto asked = blocker.node ? scene_.state.server_index(*blocker.node) : std::nullopt;
  if (!asked || blocker.kind != client::Blocker::Kind::kResponse ||
      blocker.role == client::Blocker::Role::kTransactionCoordinator)
    return std::nullopt;
  if (blocker.role == client::Blocker::Role::kGroupCoordinator && asked != coordinator &&
      obstacle(*asked, *coordinator) == world::Obstacle::kDelay)
    return Cause{Why::kUnverified, asked};
  if (std::ranges::count(clues_.stalled, request.client) == 0) return std::nullopt;
  // It may still wait for a former coordinator.
  for (const NodeId id : state->replicas) {
    const std::optional<NodeIndex> other = scene_.state.server_index(id);
    if (other && other != asked &&
        (silent(*asked, *other) || obstacle(*asked, *other) == world::Obstacle::kDelay))
      return Cause{Why::kUnverified, asked};
  }
  return std::nullopt;
}

// `transfers` reads its balances with read_committed before it makes a transfer.
std::optional<Cause> Blame::restoring(NodeIndex client) const {
  const auto* bank =
      dynamic_cast<const workload::TransfersApplication*>(scene_.world.application(client));
  if (bank == nullptr || !bank->restoring() || scene_.world.paused(client)) return std::nullopt;
  Cause cause;
  for (const PartitionRef ref :
       history_.partitions_of(bank->transaction_history()->accounts()->topic)) {
    const std::optional<Offset> barrier = bank->unrestored(ref.partition);
    const PartitionState* partition = scene_.state.find(ref);
    if (!barrier || partition == nullptr || cause.why != Why::kUnknown) continue;
    cause =
        follow({client, library(client)->read_blocker(ref, scene_.world.clock(client).monotonic),
                partition, &consumer_config(client)->client});
    if (cause.why != Why::kUnknown) continue;
    cause = scene_.state.transactions().stable_end(*partition) <= *barrier
                ? open_transaction(Why::kOpenTransaction, *partition)
                : unwritable(partition).value_or(Cause{});
  }
  if (cause.why == Why::kUnknown || cause.why == Why::kBusy) return Cause{Why::kRestoring, client};
  if (cause.detail.empty()) cause.detail = "the application cannot read its balances";
  return cause;
}

// What lies behind the refusal of a copier's transaction, if its consumer shows that.
Cause Blame::or_of_consumer(NodeIndex producer, Cause refusal) const {
  const ConsumerConfig* member = consumer_config(producer);
  if (member == nullptr) return refusal;
  const auto at = library(producer)->read_blocker({}, scene_.world.clock(producer).monotonic);
  // Its offsets have timed out, and now it waits for the same coordinator.
  if (refusal.error == ErrorCode::kRequestTimedOut) {
    const Cause group = of_coordinator({producer, at, nullptr, &member->client}, member->group_id);
    return is_vague(group) || group.why == Why::kNoMetadata ? refusal : group;
  }
  // It may be a member at the former coordinator only.
  if (refusal.error == ErrorCode::kUnknownMemberId) {
    refusal = with_cut(
        refusal, stale_broker(producer, home(group::kOffsetsTopic, member->group_id), at.node));
  }
  return history::is_of_rebalance(refusal.error) ? late_polls_in(member->group_id).value_or(refusal)
                                                 : refusal;
}

Cause Blame::of_transaction(NodeIndex producer) const {
  const auto& made = *scene_.world.application(producer)->transaction_history();
  const bool loops = std::ranges::count(clues_.crashing, producer) > 0;
  if (!scene_.state.node(producer).up)
    return {loops ? Why::kCrashLoop : Why::kClientDown, producer};
  if (auto cause = restoring(producer)) return *cause;
  Cause cause = of_producer(producer, nullptr);
  // Records and markers wait for a partition alike.
  if (cause.via && cause.why != Why::kPartitioned) cause.step = Cause::Step::kTransaction;
  const bool own = is_vague(cause) || cause.why == Why::kLinger || cause.why == Why::kNoMetadata;
  if (!own || lacks_topic(cause) || !cause.advice.setting.empty()) return cause;
  const auto aborted = clues_.aborted_by.find(transaction_ref(made.transactional_id()));
  const bool timed_out =
      aborted != clues_.aborted_by.end() && aborted->second == note::TransactionCause::kTimedOut;
  // With KIP-890 the abort of a fenced producer counts as a retry, and gives it the new epoch.
  if (cause.error == ErrorCode::kConcurrentTransactions && !made.open() &&
      has_twin(scene_, producer, ErrorCode::kInvalidProducerEpoch))
    cause.detail = "another producer with this id begins a new transaction after each abort";
  if (made.last_error() == ErrorCode::kNone && !timed_out)
    return loops && cause.why != Why::kRefused ? Cause{Why::kCrashLoop, producer} : cause;
  // Its last transaction has failed, and now it cannot get a new epoch from a former coordinator.
  if (const PartitionState* log = home(txn::kStateTopic, made.transactional_id());
      log != nullptr && !timed_out && scene_.world.now() - log->changed > history::kStall) {
    for (const NodeId former : log->replicas) {
      const Cause stale = with_cut({Why::kFormerLeader}, stale_broker(producer, log, former));
      if (stale.peer && scene_.world.node_id(*stale.peer) == former &&
          (cause.error == ErrorCode::kCoordinatorNotAvailable || cause.node == stale.peer))
        return {.why = stale.why, .node = stale.peer, .via = log->ref, .peer = stale.peer};
    }
  }
  // Its calls time out because of this error.
  if (cause.why == Why::kRefused && made.last_error() == ErrorCode::kRequestTimedOut &&
      (!timed_out || clues_.injected_errors.contains({producer, cause.error})))
    return cause;
  Cause refusal{Why::kRefused, {}, {}, made.last_error()};
  if (refusal.error == ErrorCode::kInvalidProducerIdMapping &&
      clues_.expired_ids.contains(transaction_ref(made.transactional_id())) &&
      !clues_.injected_errors.contains({producer, refusal.error})) {
    return expired_id(coordinator_config(txn::kStateTopic, made.transactional_id()));
  }
  for (const history::Writer& writer : history_.writers()) {
    if (refusal.error != ErrorCode::kMessageTooLarge || writer.client != producer.value()) continue;
    if (const auto& all = history_.partitions_of(writer.topic); !all.empty())
      refusal.advice = message_limit(producer, *scene_.state.find(all.front()));
  }
  refusal = or_of_consumer(producer, refusal);
  if (aborted == clues_.aborted_by.end()) return refusal;
  if (aborted->second == note::TransactionCause::kNewProducer) {
    // An application also aborts its own transaction when it replaces its producer. A real client's
    // id is not known.
    if (real_ != nullptr || has_twin(scene_, producer, std::nullopt)) return {Why::kFenced};
    return cause.why == Why::kRefused ? cause : refusal;
  }
  return aborted_by_timeout(made, library(producer), clues_.aborted_early.contains(aborted->first),
                            coordinator_config(txn::kStateTopic, made.transactional_id()));
}

// A real producer's transactional id is known from its requests.
std::optional<Cause> Blame::failing_markers_of(ProducerId producer,
                                               const PartitionState& partition) const {
  for (const auto& [who, waiter] : history_.commit_waiters()) {
    if (who.kind != history::Committer::Kind::kTransactions) continue;
    const PartitionState* state = home(txn::kStateTopic, who.key);
    const txn::Shard* shard =
        shard_at(scene_.world, state ? leader_of(*state) : std::nullopt, state);
    const txn::Shard::Entry* entry = shard == nullptr ? nullptr : shard->find(who.key);
    if (entry != nullptr && entry->stored && entry->stored->producer.id == producer)
      return failing_markers(who.key, &partition);
  }
  return std::nullopt;
}

std::optional<Cause> Blame::missed_marker(const PartitionState& partition,
                                          std::optional<NodeIndex> broker, Offset next) const {
  const replica::Partition* held =
      broker && !partition.missed_markers.empty()
          ? checkers::partition_at(scene_.world, partition.ref, *broker)
          : nullptr;
  const auto oldest = held ? held->log().producers().unstable().oldest() : std::nullopt;
  if (!oldest || oldest->first > next ||
      partition.missed_marker(scene_.world.node_id(*broker), oldest->first) == nullptr)
    return std::nullopt;
  const std::int64_t kept_ms = held->log().identity().config->delete_retention_ms;
  const bool internal = metadata::is_internal(partition.promise.name);
  return Cause{Why::kMissedMarker,
               broker,
               {internal ? "log.cleaner.delete.retention.ms" : "delete.retention.ms",
                internal ? Advice::Scope::kBroker : Advice::Scope::kTopic, kept_ms,
                std::max(10 * kept_ms, scene_.driver.plan().chaos.whole_ms() * 2)}};
}

// The oldest open transaction of the partition ends with its timeout if its producer is gone or cut
// off.
Cause Blame::open_transaction(Why why, const PartitionState& partition) const {
  const checkers::PartitionLedger& ledger = scene_.state.transactions().of(partition);
  const auto oldest =
      std::min_element(ledger.open.begin(), ledger.open.end(),
                       [](const auto& a, const auto& b) { return a.second < b.second; });
  if (oldest == ledger.open.end()) return {why};
  const auto known = clues_.producers.find(oldest->first);
  if (known == clues_.producers.end())
    return failing_markers_of(oldest->first, partition).value_or(Cause{why});
  const Clues::Producer& producer = known->second;
  Cause cause{why, producer.node};
  const bool same = scene_.world.incarnation(producer.node) == producer.incarnation;
  const bool gone = !runs(producer.node) || !same;
  const Cause root = gone ? Cause{} : of_producer(producer.node, nullptr);
  const bool waits = root.why != Why::kLinger && root.why != Why::kPartitioned &&
                     std::ranges::count(clues_.stalled, producer.node) > 0;
  const bool has_root =
      !is_vague(root) && (root.via || waits) && !replicates_as_usual(producer.node, root);
  if (root.why == Why::kPartitioned) cause.detail = "a network partition holds up its producer";
  if (has_root && !is_unanswered(root)) return in_step(root, Cause::Step::kTransaction);
  const workload::Application* application = scene_.world.application(producer.node);
  const auto* made = application == nullptr ? nullptr : application->transaction_history();
  const std::string id = made == nullptr ? "" : made->transactional_id();
  if (auto markers = failing_markers(id, &partition)) return *markers;
  const std::int64_t interval = coordinator_config(txn::kStateTopic, id)
                                    .transaction_abort_timed_out_transaction_cleanup_interval_ms;
  // Something has kept the coordinator from ending it at its last check.
  const auto due = clues_.due.find(transaction_ref(id));
  const bool late = due != clues_.due.end() &&
                    scene_.world.now() - due->second.at >
                        milliseconds(due->second.decided ? 0 : interval) + history::kStall;
  const PartitionState* state = home(txn::kStateTopic, id);
  std::optional<Cause> stuck = unwritable(state);
  if (stuck && stuck->detail.empty())
    stuck->detail = "its coordinator cannot end an open transaction";
  const auto from = state ? leader_of(*state) : std::nullopt, to = leader_of(partition);
  const std::int64_t age_ms = checked_age_ms(shard_at(scene_.world, from, state), id);
  if (stuck && (late || age_ms > producer.transaction_timeout_ms)) return *stuck;
  // While it cannot abort or write the marker, a shorter timeout would not help.
  const bool able =
      !stuck && !unserved(partition, true) && !(from && to && from != to && silent(*from, *to));
  if (able && due != clues_.due.end() && !due->second.decided) {
    const Duration overdue = scene_.world.now() - due->second.at;
    const Duration behind = from ? due->second.lead - clock_lead(scene_.world, *from) : Duration{};
    if (behind > kNotableSkew && overdue.ns >= 0 && overdue < behind) {
      cause.detail = "its timeout is late, because the coordinator's clock has gone back";
      if (!has_root) return cause;
    }
    cause.recovering = late;
    // A producer that runs may still end the transaction itself.
    if (!late &&
        (gone || root.why == Why::kPartitioned || (is_unanswered(root) && overdue.ns >= 0)))
      cause.advice =
          within_reason(scene_, producer.node,
                        sooner_abort(producer.transaction_timeout_ms, interval, age_ms, overdue));
  }
  if (has_root && cause.advice.setting.empty()) return in_step(root, Cause::Step::kTransaction);
  // No timeout ends a transaction that its coordinator does not know.
  const std::vector<const PartitionState*> added = partitions_of_transaction(id);
  const bool hangs =
      why == Why::kPendingOffsets ? added.empty() : std::ranges::count(added, &partition) == 0;
  if (hangs && !verifies_partitions(scene_.world, to, config_of(to))) {
    cause.advice = {"transaction.partition.verification.enable", Advice::Scope::kBroker, 0, 1};
  }
  return cause;
}

}  // namespace logarium::run
