// Blame: producers, consumers and their transactions.
#include <algorithm>
#include <vector>

#include "engine/client/client_node.hpp"
#include "engine/coordinator/state_topic.hpp"
#include "engine/group/coordinator.hpp"
#include "engine/server/server_node.hpp"
#include "engine/txn/records.hpp"
#include "sim/checkers/liveness.hpp"
#include "sim/observers/blame.hpp"
#include "sim/scenario/roles.hpp"
#include "sim/workload/group_consumer_application.hpp"
#include "sim/workload/relay_application.hpp"
#include "sim/workload/transaction_history.hpp"

namespace logarium::run {
namespace {

using protocol::ErrorCode;

// Whether the client itself could say no more than that its request has not succeeded.
bool is_vague(const Cause& cause) {
  return cause.why == Why::kUnknown || cause.why == Why::kRefused;
}

bool is_unanswered(const Cause& cause) {
  return cause.why == Why::kDeadConnection || cause.why == Why::kDropped ||
         cause.why == Why::kPartitioned;
}

// Whether records are kept from the consumer by more than an ordinary fetch or its own speed.
bool withholds(const Cause& cause, NodeIndex consumer) {
  if (cause.why == Why::kFetchWait) return !cause.advice.setting.empty();
  if (cause.why == Why::kSlowProcess) return cause.node != consumer;
  return cause.why != Why::kUnknown && cause.why != Why::kBusy;
}

Cause of_late_polls(const history::Reader::LatePolls& late) {
  return {Why::kLatePolls,
          {},
          {"max.poll.interval.ms", Advice::Scope::kClient, late.limit.whole_ms(),
           2 * late.longest.whole_ms()}};
}

bool is_muted(const world::World& world, std::optional<NodeIndex> broker,
              const ProducerConfig& config) {
  const server::ServerNode* server = broker ? checkers::server_at(world, *broker) : nullptr;
  return server != nullptr && server->queued_writes(config.client.client_id) == rpc::Queue::kMuted;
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
// records and markers, and the producer and their leaders reach the coordinator.
Cause Blame::without_idle_advice(NodeIndex producer, Cause cause) const {
  if (cause.advice.setting != "transaction.state.log.min.isr" || !cause.via) return cause;
  const NodeIndex coordinator = *leader_of(*scene_.state.find(*cause.via));
  const auto blocks = [&](const PartitionState* partition) {
    if (partition == nullptr) return false;
    if (unserved(*partition, true)) return true;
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
  return cause;
}

// ---- producers ----------------------------------------------------------------------------------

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

// A leader or group coordinator asks whether its partition is part of the transaction.
std::optional<Cause> Blame::unverified(const Request& request,
                                       const std::string& transactional_id) const {
  const PartitionState* state =
      transactional_id.empty() ? nullptr : home(txn::kStateTopic, transactional_id);
  const auto coordinator = state ? leader_of(*state) : std::nullopt;
  const auto leader = request.partition ? leader_of(*request.partition) : std::nullopt;
  if (!coordinator) return std::nullopt;
  if (leader && leader != coordinator && obstacle(*leader, *coordinator) != world::Obstacle::kNone)
    return Cause{Why::kUnverified, leader};
  const client::Blocker& blocker = request.blocker;
  const auto asked = blocker.node ? scene_.state.server_index(*blocker.node) : std::nullopt;
  if (!asked || blocker.kind != client::Blocker::Kind::kResponse ||
      blocker.role == client::Blocker::Role::kTransactionCoordinator ||
      std::ranges::count(clues_.stalled, request.client) == 0)
    return std::nullopt;
  // It may still wait for a former coordinator.
  for (const NodeId id : state->replicas) {
    const std::optional<NodeIndex> other = scene_.state.server_index(id);
    if (other && other != asked &&
        (silent(*asked, *other) || obstacle(*asked, *other) == world::Obstacle::kDelay))
      return Cause{Why::kUnverified, asked};
  }
  return std::nullopt;
}

// Without a partition: of whatever its transaction waits for.
Cause Blame::of_producer(NodeIndex client, const PartitionState* partition) const {
  if (scene_.world.paused(client)) return {Why::kPausedClient, client};
  const client::ClientNode* node = library(client);
  if (node == nullptr) return {};
  const ProducerConfig& config = *node->setup()->producer_config();
  const auto ref = partition == nullptr ? std::nullopt : std::optional(partition->ref);
  Request request{client, node->write_blocker(ref, scene_.world.clock(client).monotonic), partition,
                  &config.client, config.acks_number() == -1};
  const client::Blocker::Role role = request.blocker.role;
  Cause cause;
  if (role != client::Blocker::Role::kLeader) {
    const ConsumerConfig* member = consumer_config(client);
    const bool of_group = role == client::Blocker::Role::kGroupCoordinator && member != nullptr;
    cause = in_step(of_coordinator(request, of_group ? member->group_id : config.transactional_id),
                    Cause::Step::kTransaction);
  } else {
    if (request.blocker.partition)
      request.partition = scene_.state.find(*request.blocker.partition);
    if (request.partition != nullptr && request.partition->deleted) request.partition = nullptr;
    cause = follow(request);
    const bool elsewhere = request.partition != nullptr && request.partition != partition;
    if (elsewhere && !cause.via) cause.via = request.partition->ref;
  }
  // No response tells a producer with acks=0 of its quota.
  if (config.acks_number() == 0 && is_vague(cause) && request.partition != nullptr &&
      is_muted(scene_.world, leader_of(*request.partition), config))
    return {Why::kThrottled};
  if (cause.why == Why::kLinger) {
    // A short one explains no wait that is reported.
    if (milliseconds(config.linger_ms) * 4 < history::kStall) return {};
    cause.advice = shorter("linger.ms", Advice::Scope::kClient, config.linger_ms, 5);
  } else if (cause.why == Why::kRefused && cause.error == ErrorCode::kOutOfOrderSequenceNumber) {
    cause.why = Why::kOutOfSequence;
    cause.advice =
        shorter("delivery.timeout.ms", Advice::Scope::kClient, config.delivery_timeout_ms,
                config.client.request_timeout_ms + config.linger_ms);
  } else if (cause.error == ErrorCode::kInvalidTransactionTimeout) {
    cause.advice = {
        "transaction.max.timeout.ms", Advice::Scope::kBroker,
        coordinator_config(txn::kStateTopic, config.transactional_id).transaction_max_timeout_ms,
        config.transaction_timeout_ms};
  } else if (is_vague(cause)) {
    if (auto trouble = unfinished_transaction(client))
      return in_step(*trouble, Cause::Step::kTransaction);
    if (auto waits = unverified(request, config.transactional_id)) return *waits;
    if (cause.error == ErrorCode::kConcurrentTransactions)
      return failing_markers(home(txn::kStateTopic, config.transactional_id)).value_or(cause);
  }
  return cause;
}

Cause Blame::of_write(history::WriterId id, PartitionRef ref) const {
  const history::Writer& writer = history_.writers()[id];
  const NodeIndex client(writer.client);
  const PartitionState* partition = scene_.state.find(ref);
  if (partition == nullptr) return {Why::kNoMetadata};
  if (scene_.world.application(client) == nullptr) {
    const client::Blocker blocker = real_->write_blocker(client, ref);
    const bool replicated = blocker.all_acks || scene_.state.node(client).acks.value_or(-1) == -1;
    return follow({client, blocker, partition, nullptr, replicated});
  }
  const Cause cause = of_producer(client, partition);
  // Its transaction cannot end without this very partition.
  if (cause.via == ref && cause.step == Cause::Step::kTransaction) return of_high_watermark(ref);
  // Records for a partition without trouble of its own wait for memory, not behind another leader.
  const PartitionState* other =
      cause.via && cause.step == Cause::Step::kRecords ? scene_.state.find(*cause.via) : nullptr;
  if (other != nullptr && other->leader != partition->leader && library(client)->buffer_is_full())
    return unserved(*partition, false).value_or(of_buffer(client));
  const std::optional<NodeIndex> leader = leader_of(*partition);
  const bool healthy =
      cause.why == Why::kUnknown ||
      (cause.why == Why::kFollower && cause.advice.setting.empty() && leader && runs(*cause.node) &&
       !unwritable(partition) && !silent(*leader, *cause.node));
  if (auto limit = healthy ? write_limit(id, *partition) : std::nullopt) return *limit;
  // The producer refused the record itself, or has given its batch up already.
  const bool gave_up =
      (cause.why == Why::kUnknown || cause.why == Why::kLinger) && writer.last_error != 0;
  if (!gave_up) return cause;
  const bool in_transaction = scene_.world.application(client)->transaction_history() != nullptr;
  if (const Cause more = in_transaction ? of_transaction(client) : Cause{};
      more.why != Why::kUnknown)
    return more;
  return {Why::kRefused, {}, {}, static_cast<ErrorCode>(writer.last_error)};
}

Cause Blame::of_buffer(NodeIndex producer) const {
  const client::ClientNode* node = library(producer);
  if (node == nullptr || !node->buffer_is_full()) return {};
  const std::int64_t bytes = node->setup()->producer_config()->buffer_memory;
  return {Why::kBufferFull, {}, {"buffer.memory", Advice::Scope::kClient, bytes, 16 * bytes}};
}

Cause Blame::of_transaction(NodeIndex producer) const {
  if (!scene_.state.node(producer).up) return {Why::kClientDown, producer};
  Cause cause = of_producer(producer, nullptr);
  // Records and markers wait for a partition alike.
  if (cause.via && cause.why != Why::kPartitioned) cause.step = Cause::Step::kTransaction;
  const auto& made = *scene_.world.application(producer)->transaction_history();
  const bool own = is_vague(cause) || cause.why == Why::kLinger || cause.why == Why::kNoMetadata;
  if (!own || !cause.advice.setting.empty()) return cause;
  const auto aborted = clues_.aborted_by.find(transaction_ref(made.transactional_id()));
  const bool timed_out =
      aborted != clues_.aborted_by.end() && aborted->second == note::TransactionCause::kTimedOut;
  if (made.last_error() == ErrorCode::kNone && !timed_out) return cause;
  if (aborted == clues_.aborted_by.end()) return {Why::kRefused, {}, {}, made.last_error()};
  if (aborted->second == note::TransactionCause::kNewProducer) {
    // An application also aborts its own transaction when it replaces its producer. A real client's
    // id is not known.
    const auto is_rival = [&](NodeIndex other) {
      const workload::Application* application = scene_.world.application(other);
      const auto* theirs = application == nullptr ? nullptr : application->transaction_history();
      return other != producer && theirs && theirs->transactional_id() == made.transactional_id();
    };
    if (real_ != nullptr || std::ranges::any_of(scene_.driver.roster().clients, is_rival))
      return {Why::kFenced};
    return cause.why == Why::kRefused ? cause : Cause{Why::kRefused, {}, {}, made.last_error()};
  }
  const client::ClientNode* node = library(producer);
  if (node == nullptr) return {Why::kTransactionTimeout};
  const std::int64_t timeout = node->setup()->producer_config()->transaction_timeout_ms;
  const Duration took =
      made.ended().empty() ? Duration{} : made.ended().back().ended - made.ended().back().began;
  // In whole seconds, so that the advice stays the same from one transaction to the next.
  const std::int64_t longer = std::min(
      std::max(6 * timeout, took.whole_ms() / 1000 * 2000),
      coordinator_config(txn::kStateTopic, made.transactional_id()).transaction_max_timeout_ms);
  return {Why::kTransactionTimeout,
          {},
          {"transaction.timeout.ms", Advice::Scope::kClient, timeout, longer}};
}

// The oldest open transaction of the partition ends with its timeout if its producer is gone or cut
// off.
Cause Blame::open_transaction(Why why, const PartitionState& partition) const {
  const checkers::PartitionLedger& ledger = scene_.state.transactions().of(partition);
  const auto oldest =
      std::min_element(ledger.open.begin(), ledger.open.end(),
                       [](const auto& a, const auto& b) { return a.second < b.second; });
  const auto known =
      oldest == ledger.open.end() ? clues_.producers.end() : clues_.producers.find(oldest->first);
  if (known == clues_.producers.end()) return {why};
  const Clues::Producer& producer = known->second;
  Cause cause{why, producer.node};
  const bool same = scene_.world.incarnation(producer.node) == producer.incarnation;
  const bool gone = !runs(producer.node) || !same;
  const Cause root = gone ? Cause{} : of_producer(producer.node, nullptr);
  if (!is_vague(root) && root.via) return in_step(root, Cause::Step::kTransaction);
  const workload::Application* application = scene_.world.application(producer.node);
  const auto* made = application == nullptr ? nullptr : application->transaction_history();
  const std::string id = made == nullptr ? "" : made->transactional_id();
  const std::int64_t interval = coordinator_config(txn::kStateTopic, id)
                                    .transaction_abort_timed_out_transaction_cleanup_interval_ms;
  const Advice timeout =
      interval >= 3 * producer.transaction_timeout_ms
          ? shorter("transaction.abort.timed.out.transaction.cleanup.interval.ms",
                    Advice::Scope::kBroker, interval, 1000)
          : shorter("transaction.timeout.ms", Advice::Scope::kClient,
                    producer.transaction_timeout_ms, 2000);
  // A producer that runs may still end the transaction itself. Advice counts if it held for half of
  // a wait, so this names the timeout only for a wait that reaches it.
  const bool overdue = is_unanswered(root) && made != nullptr && made->open() &&
                       scene_.world.clock(producer.node).monotonic - made->open()->began >
                           milliseconds(producer.transaction_timeout_ms / 2);
  if (gone || overdue) cause.advice = timeout;
  // No timeout ends a transaction that its coordinator does not know.
  const std::vector<const PartitionState*> added = partitions_of_transaction(id);
  const bool hangs =
      why == Why::kPendingOffsets ? added.empty() : std::ranges::count(added, &partition) == 0;
  if (hangs && !config_of(leader_of(partition)).transaction_partition_verification_enable) {
    cause.advice = {"transaction.partition.verification.enable", Advice::Scope::kBroker, 0, 1};
  }
  return cause;
}

// ---- consumers ----------------------------------------------------------------------------------

// Between two attempts a real client shows nothing, and a simulated one only what it does next.
std::optional<Cause> Blame::refused(NodeIndex client) const {
  const auto found = clues_.refusals.find(client);
  if (found == clues_.refusals.end()) return std::nullopt;
  const Clues::Refusal& refusal = found->second;
  const bool of_leader = refusal.api == protocol::ApiKey::kListOffsets;
  const bool holds = scene_.world.application(client) == nullptr
                         ? real_->connected(client)
                         : !of_leader && refusal.recurring.until > scene_.world.now();
  if (!holds) return std::nullopt;
  const Cause cause{Why::kRefused, {}, {}, refusal.error};
  return of_leader ? cause : in_step(cause, Cause::Step::kJoin);
}

Cause Blame::of_commit(const history::Committer& who) const {
  const NodeIndex client(who.client);
  if (who.kind == history::Committer::Kind::kOffsets) return of_offset_commit(client, who.key);
  const Cause cause = of_coordinator({client, real_->commit_blocker(who)}, who.key);
  const std::vector<PartitionRef> blocked = blocking(who.key);
  if (blocked.empty() ||
      (cause.why != Why::kUnknown && cause.error != ErrorCode::kConcurrentTransactions))
    return cause;
  return unwritable(scene_.state.find(blocked.front())).value_or(cause);
}

Cause Blame::of_offset_commit(NodeIndex member, const std::string& group) const {
  if (scene_.world.paused(member)) return {Why::kPausedClient, member};
  Request request{member, {}};
  if (scene_.world.application(member) == nullptr) {
    request.blocker =
        real_->commit_blocker({history::Committer::Kind::kOffsets, member.value(), group});
  } else if (const ConsumerConfig* config = consumer_config(member)) {
    request.blocker = library(member)->read_blocker({}, scene_.world.clock(member).monotonic);
    request.config = &config->client;
  } else {
    return {};
  }
  const Cause cause = of_coordinator(request, group);
  // It looks for its coordinator after each refusal.
  if (const auto refusal = clues_.refused_commits.find(member);
      cause.why == Why::kNoMetadata && refusal != clues_.refused_commits.end() &&
      refusal->second.in_a_row > 1)
    return {Why::kRefused, {}, {}, refusal->second.error};
  for (const history::Reader& reader : history_.readers()) {
    if (reader.group != group || !reader.late_polls.lately) continue;
    if (is_vague(cause)) return of_late_polls(reader.late_polls);
  }
  const checkers::GroupState* state = scene_.state.groups().find(group_ref(group));
  // The commit queues behind the member's JoinGroup.
  const bool joins = is_vague(cause) && state != nullptr && note::rebalances(state->state);
  if (joins) return {Why::kRebalance};
  const bool idle = request.config != nullptr && !library(member)->commits_offsets();
  return idle && (cause.why == Why::kUnknown || cause.why == Why::kRetryBackoff)
             ? Cause{Why::kNextCommit}
             : cause;
}

std::optional<NodeIndex> Blame::owner_of(const history::Reader& reader, PartitionRef ref) const {
  if (!reader.joins) return NodeIndex(reader.clients.front());
  const checkers::GroupState* group = scene_.state.groups().find(group_ref(reader.group));
  const checkers::GroupPartition* shared = group == nullptr ? nullptr : group->find(ref);
  if (shared == nullptr || shared->owners.empty()) return std::nullopt;
  return shared->owners.back().node;
}

Cause Blame::of_read(history::ReaderId id, PartitionRef ref) const {
  const history::Reader& reader = history_.readers()[id];
  const PartitionState& partition = *scene_.state.find(ref);
  const std::optional<NodeIndex> owner = owner_of(reader, ref);
  Cause cause = owner ? of_consumer(id, *owner, partition) : of_group(reader, partition);
  if (owner && cause.why == Why::kNoMetadata) {
    auto* relay = dynamic_cast<const workload::RelayApplication*>(scene_.world.application(*owner));
    if (relay != nullptr && !relay->has_called()) return {Why::kMirrorStarting};
  }
  if (!reader.joins) return cause;
  const auto could_take_over = [&](history::ClientId other) {
    return runs(NodeIndex(other)) && !cut_off(reader, NodeIndex(other));
  };
  // No timer of its own helps a member that reaches no broker.
  if (owner && cause.why == Why::kPartitioned && cut_off(reader, *owner) &&
      std::ranges::any_of(reader.clients, could_take_over) &&
      (cause.advice.setting.empty() || !reaches_any(*owner)))
    cause.advice = member_timeout(reader, *owner);
  // The rebalances, and the work on the same records once more, follow from the late polls.
  const history::Reader::LatePolls& late = reader.late_polls;
  const bool follows = cause.why == Why::kBusy || cause.why == Why::kRebalance ||
                       cause.why == Why::kNoOwner || cause.why == Why::kInitialDelay ||
                       cause.why == Why::kSlowMember;
  return late.lately && follows ? of_late_polls(late) : cause;
}

Cause Blame::of_consumer(history::ReaderId id, NodeIndex client,
                         const PartitionState& partition) const {
  const history::Reader& reader = history_.readers()[id];
  const workload::Application* application = scene_.world.application(client);
  if (application == nullptr) {
    const Cause cause =
        of_fetch(id, {client, real_->read_blocker(client, partition.ref), &partition});
    if (cause.why != Why::kNoFetch) return cause;
    const auto commit = history_.commit_waiters().find(
        {history::Committer::Kind::kOffsets, client.value(), reader.group});
    if (commit != history_.commit_waiters().end() &&
        commit->second.waited_after(scene_.world.now() - history::kStall)) {
      return in_step(of_offset_commit(client, reader.group), Cause::Step::kCommit);
    }
    if (reader.joins) return of_rebalance(reader, partition);
    const bool could = real_->could_fetch(client, partition.ref);
    return refused(client).value_or(could ? Cause{Why::kNoFetch, leader_of(partition)} : cause);
  }
  const Cause down{reader.joins ? Why::kMemberDied : Why::kClientDown, client};
  if (!scene_.state.node(client).up) {
    const auto end = clues_.ends.find(client);
    return end == clues_.ends.end() || end->second.orderly ? Cause{Why::kNotRunning} : down;
  }
  if (scene_.world.paused(client)) {
    return reader.joins ? Cause{Why::kMemberHangs, client, member_timeout(reader, client)}
                        : Cause{Why::kPausedClient, client};
  }
  const ConsumerConfig* config = consumer_config(client);
  if (config == nullptr) return down;
  const Request request{
      client, library(client)->read_blocker(partition.ref, scene_.world.clock(client).monotonic),
      &partition, &config->client};
  if (request.blocker.kind == client::Blocker::Kind::kPosition) return {Why::kNoPosition, client};
  const bool assigned = request.blocker.kind != client::Blocker::Kind::kAssignment;
  const auto* member = member_application(client);
  if (member == nullptr || member->idle())
    return assigned ? of_assigned(id, request) : of_group(reader, partition);
  const auto* made = member->transaction_history();
  const bool commits = member->group_history()->commits_now();
  const bool writes = member->history()->unended() > 0 || (made != nullptr && made->calling());
  const bool stalled = writes && std::ranges::count(clues_.stalled, client) > 0;
  Cause work = commits  ? in_step(of_offset_commit(client, reader.group), Cause::Step::kCommit)
               : writes ? in_step(of_producer(client, nullptr), Cause::Step::kTransaction)
                        : Cause{};
  // A copier pauses after a failed transaction, and works in vain on one that has failed already.
  if (made != nullptr && is_vague(work) &&
      (stalled || (made->open() ? made->open()->error : made->last_error()) != ErrorCode::kNone))
    work = in_step(of_transaction(client), Cause::Step::kTransaction);
  // A request that takes its usual time is part of the work.
  const bool usual = (work.why == Why::kUnknown && !stalled) || work.why == Why::kLinger;
  if (work.why == Why::kUnderMinIsr || work.why == Why::kCorruptBatch ||
      (!usual && !work.advice.setting.empty()))
    return work;
  // Work on other partitions does not interrupt a wait for records that no poll would return.
  if (const Cause cause = assigned ? of_assigned(id, request) : Cause{}; withholds(cause, client))
    return cause;
  return usual ? Cause{Why::kBusy} : work;
}

// Why a simulated consumer's client has no records of a partition that is assigned to it.
Cause Blame::of_assigned(history::ReaderId id, const Request& request) const {
  if (request.blocker.role == client::Blocker::Role::kLeader) return of_fetch(id, request);
  const std::string& group = history_.readers()[id].group;
  const PartitionState* offsets = home(group::kOffsetsTopic, group);
  if (request.blocker.error == ErrorCode::kUnstableOffsetCommit && offsets != nullptr) {
    return open_transaction(Why::kPendingOffsets, *offsets);
  }
  return in_step(of_coordinator(request, group), Cause::Step::kJoin);
}

Cause Blame::of_fetch(history::ReaderId id, const Request& request) const {
  const PartitionState& partition = *request.partition;
  const Offset next = history_.reading(id, partition.ref)->next;
  Cause cause = follow(request);
  const ConsumerConfig* config = consumer_config(request.client);
  const checkers::ReplicaState* asked =
      cause.why == Why::kFormerLeader ? partition.replica(*request.blocker.node) : nullptr;
  const bool follows = asked != nullptr && asked->open && !asked->leading;
  if (follows && asked->high_watermark > next && request.blocker.error == ErrorCode::kNone) {
    cause = {};  // it serves the reader as a leader would
  } else if (cause.why == Why::kFormerLeader) {
    // Such a broker answers each fetch, with nothing.
    if (follows) cause.why = Why::kLaggingReplica;
    cause.advice =
        config == nullptr
            ? Advice{}
            : shorter("metadata.max.age.ms", Advice::Scope::kClient,
                      std::min<std::int64_t>(config->client.metadata_max_age_ms, 12'000), 1000);
    cause.advice.value = config == nullptr ? 0 : config->client.metadata_max_age_ms;
    // New metadata may come from this broker, too.
    if (cause.why == Why::kFormerLeader && loses_session(*cause.node)) cause.advice = {};
  }
  if (is_leader_away(cause.why) || cause.why == Why::kNoLeader || cause.why == Why::kMetadataLost)
    return cause;
  const checkers::TransactionLedger& ledger = scene_.state.transactions();
  if (history_.readers()[id].read_committed && ledger.active() &&
      ledger.stable_end(partition) <= next) {
    return open_transaction(Why::kOpenTransaction, partition);
  }
  if (!is_vague(cause)) return cause;
  // A new leader serves no more than its own high watermark.
  const checkers::ReplicaState* leader =
      partition.leader ? partition.replica(*partition.leader) : nullptr;
  const bool refused = cause.error == ErrorCode::kOffsetNotAvailable;
  if (leader != nullptr && (leader->high_watermark <= next || refused)) {
    if (auto trouble = unwritable(&partition)) return *trouble;
  }
  if (cause.why != Why::kUnknown) return cause;
  if (request.blocker.kind != client::Blocker::Kind::kResponse) {
    return {config == nullptr ? Why::kNoFetch : Why::kUnknown};
  }
  // It has too little data, or the fetch is for other partitions and the next one waits behind it.
  const bool tuned =
      config != nullptr && (config->fetch_min_bytes > 1 || config->fetch_max_wait_ms >= 1000);
  const std::optional<NodeIndex> holder = follows ? asked->node : leader_of(partition);
  if (!tuned) return {Why::kFetchWait, holder};
  Advice advice =
      shorter("fetch.max.wait.ms", Advice::Scope::kClient, config->fetch_max_wait_ms, 100);
  advice.other = std::min(advice.other, ConsumerConfig().fetch_max_wait_ms);
  return {Why::kFetchWait, holder, advice};
}

}  // namespace logarium::run
