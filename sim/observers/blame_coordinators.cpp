// Blame: producers, consumers, their groups and their transactions.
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
#include "sim/workload/transaction_history.hpp"

namespace logarium::run {
namespace {

using protocol::ErrorCode;

Cause in_step(Cause cause, Cause::Step step) {
  if (cause.step == Cause::Step::kRecords) cause.step = step;
  return cause;
}

// Whether the client itself could say no more than that its request has not succeeded.
bool is_vague(const Cause& cause) {
  return cause.why == Why::kUnknown || cause.why == Why::kRefused;
}

// Whether records are kept from the consumer by more than an ordinary fetch or its own speed.
bool withholds(const Cause& cause, NodeIndex consumer) {
  if (cause.why == Why::kFetchWait) return !cause.advice.setting.empty();
  if (cause.why == Why::kSlowProcess) return cause.node != consumer;
  return cause.why != Why::kUnknown && cause.why != Why::kBusy;
}

// Whether the group's last rebalance began without members, and has not been restarted since.
bool began_empty(const GroupCosts& costs, GroupRef ref) {
  const auto group = costs.groups().find(ref);
  if (group == costs.groups().end()) return false;
  const std::vector<Rebalance>& all = group->second.rebalances.all();
  return all.size() > 1 && all.back().reasons.size() == 1 &&
         all[all.size() - 2].end == Rebalance::End::kNobodyLeft;
}

Cause of_late_polls(const history::Reader::LatePolls& late) {
  return {Why::kLatePolls,
          {},
          {"max.poll.interval.ms", Advice::Scope::kClient, late.limit.whole_ms(),
           2 * late.longest.whole_ms()}};
}

const workload::GroupConsumerApplication* member_application(const world::World& world,
                                                             NodeIndex node) {
  return dynamic_cast<const workload::GroupConsumerApplication*>(world.application(node));
}

}  // namespace

const checkers::PartitionState* Blame::home(std::string_view topic, const std::string& key) const {
  const std::optional<PartitionRef> ref = scenario::home_of(topic, key, scene_.driver.watch());
  return ref ? scene_.state.find(*ref) : nullptr;
}

const ConsumerConfig* Blame::consumer_config(NodeIndex client) const {
  const client::ClientNode* node = library(client);
  return node == nullptr ? nullptr : std::get_if<ConsumerConfig>(&node->setup()->config);
}

// `key`: the group or the transactional id.
Cause Blame::of_coordinator(Request request, const std::string& key) const {
  const bool of_group = request.blocker.role != client::Blocker::Role::kTransactionCoordinator;
  request.partition = home(of_group ? group::kOffsetsTopic : txn::kStateTopic, key);
  const std::int64_t copies = of_group ? brokers().offsets_topic_replication_factor
                                       : brokers().transaction_state_log_replication_factor;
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
  const bool down = cause.why == Why::kLeaderDown || cause.why == Why::kNoLeader;
  if (down && copies < more_copies.other && (copies == 1 || cause.why == Why::kNoLeader)) {
    cause = {Why::kNoCoordinator, {}, more_copies};
  }
  const bool of_home = down || cause.why == Why::kUnderMinIsr || cause.why == Why::kFollower;
  if (of_home && !cause.via) cause.via = request.partition->ref;
  return cause;
}

// ---- producers ----------------------------------------------------------------------------------

// A transaction needs its coordinator's log, and markers in all of its partitions.
std::optional<Cause> Blame::unfinished_transaction(NodeIndex producer) const {
  const workload::Application* application = scene_.world.application(producer);
  const auto* made = application == nullptr ? nullptr : application->transaction_history();
  if (made == nullptr) return std::nullopt;
  if (auto cause = unwritable(home(txn::kStateTopic, made->transactional_id()))) return cause;
  for (const PartitionRef ref : application->history()->partitions()) {
    const PartitionState* partition = scene_.state.find(ref);
    if (partition == nullptr || scene_.state.transactions().of(*partition).open.empty()) continue;
    if (auto cause = unwritable(partition)) return cause;
  }
  const ConsumerConfig* member = consumer_config(producer);
  if (member == nullptr || member->group_id.empty()) return std::nullopt;
  return unwritable(home(group::kOffsetsTopic, member->group_id));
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
    cause.advice = {"transaction.max.timeout.ms", Advice::Scope::kBroker,
                    brokers().transaction_max_timeout_ms, config.transaction_timeout_ms};
  } else if (is_vague(cause)) {
    if (auto trouble = unfinished_transaction(client))
      return in_step(*trouble, Cause::Step::kTransaction);
    // A leader asks the coordinator whether the partition is part of the transaction.
    const PartitionState* state =
        config.transactional_id.empty() ? nullptr : home(txn::kStateTopic, config.transactional_id);
    const auto leader = request.partition ? leader_of(*request.partition) : std::nullopt;
    const auto coordinator = state ? leader_of(*state) : std::nullopt;
    if (leader && coordinator && leader != coordinator &&
        scene_.world.obstacle(*leader, *coordinator) != world::Obstacle::kNone) {
      return {Why::kUnverified, leader};
    }
  }
  return cause;
}

Cause Blame::of_write(history::WriterId id, PartitionRef ref) const {
  const history::Writer& writer = history_.writers()[id];
  const NodeIndex client(writer.client);
  const PartitionState* partition = scene_.state.find(ref);
  if (partition == nullptr) return {Why::kNoMetadata};
  if (scene_.world.application(client) == nullptr) {
    const bool replicated = scene_.state.node(client).acks.value_or(-1) == -1;
    return follow({client, real_->write_blocker(client, ref), partition, nullptr, replicated});
  }
  const Cause cause = of_producer(client, partition);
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

Cause Blame::of_transaction(NodeIndex producer) const {
  if (!scene_.state.node(producer).up) return {Why::kClientDown, producer};
  const Cause cause = of_producer(producer, nullptr);
  const auto& made = *scene_.world.application(producer)->transaction_history();
  const bool own = is_vague(cause) || cause.why == Why::kLinger || cause.why == Why::kNoMetadata;
  if (!own || !cause.advice.setting.empty()) return cause;
  const auto aborted = clues_.aborted_by.find(transaction_ref(made.transactional_id()));
  const bool timed_out =
      aborted != clues_.aborted_by.end() && aborted->second == note::TransactionCause::kTimedOut;
  if (made.last_error() == ErrorCode::kNone && !timed_out) return cause;
  if (aborted == clues_.aborted_by.end()) return {Why::kRefused, {}, {}, made.last_error()};
  if (aborted->second == note::TransactionCause::kNewProducer) return {Why::kFenced};
  const client::ClientNode* node = library(producer);
  if (node == nullptr) return {Why::kTransactionTimeout};
  const std::int64_t timeout = node->setup()->producer_config()->transaction_timeout_ms;
  const Duration took =
      made.ended().empty() ? Duration{} : made.ended().back().ended - made.ended().back().began;
  // In whole seconds, so that the advice stays the same from one transaction to the next.
  const std::int64_t longer = std::min(std::max(6 * timeout, took.whole_ms() / 1000 * 2000),
                                       brokers().transaction_max_timeout_ms);
  return {Why::kTransactionTimeout,
          {},
          {"transaction.timeout.ms", Advice::Scope::kClient, timeout, longer}};
}

// The oldest open transaction of the partition ends with its timeout only if its producer is gone.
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
  if (!runs(producer.node) || !same) {
    cause.advice = shorter("transaction.timeout.ms", Advice::Scope::kClient,
                           producer.transaction_timeout_ms, 2000);
  } else if (const Cause root = of_producer(producer.node, nullptr); !is_vague(root) && root.via) {
    return in_step(root, Cause::Step::kTransaction);
  }
  // No timeout ends a transaction that its coordinator does not know.
  const auto& configs = scene_.driver.plan().model.cluster.config;
  const auto verifies = configs.find("transaction.partition.verification.enable");
  if (verifies != configs.end() && verifies->second.text == "false") {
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
  return who.kind == history::Committer::Kind::kOffsets
             ? of_offset_commit(client, who.key)
             : of_coordinator({client, real_->commit_blocker(who)}, who.key);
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
  for (const history::Reader& reader : history_.readers()) {
    if (reader.group != group || !reader.late_polls.lately) continue;
    if (is_vague(cause)) return of_late_polls(reader.late_polls);
  }
  const checkers::GroupState* state = scene_.state.groups().find(group_ref(group));
  // The commit queues behind the member's JoinGroup.
  const bool joins = is_vague(cause) && state != nullptr && note::rebalances(state->state);
  return joins ? Cause{Why::kRebalance} : cause;
}

Cause Blame::of_read(history::ReaderId id, PartitionRef ref) const {
  const history::Reader& reader = history_.readers()[id];
  const PartitionState& partition = *scene_.state.find(ref);
  if (!reader.joins) return of_consumer(id, NodeIndex(reader.clients.front()), partition);
  const checkers::GroupState* group = scene_.state.groups().find(group_ref(reader.group));
  const checkers::GroupPartition* shared = group == nullptr ? nullptr : group->find(ref);
  const Cause cause = shared == nullptr || shared->owners.empty()
                          ? of_group(reader, partition)
                          : of_consumer(id, shared->owners.back().node, partition);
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
  const auto* member = member_application(scene_.world, client);
  if (member == nullptr || member->idle())
    return assigned ? of_assigned(id, request) : of_group(reader, partition);
  const auto* made = member->transaction_history();
  const bool commits = member->group_history()->commits_now();
  const bool writes = member->history()->unended() > 0 || (made != nullptr && made->calling());
  const Cause work = commits ? in_step(of_offset_commit(client, reader.group), Cause::Step::kCommit)
                     : writes ? in_step(of_producer(client, nullptr), Cause::Step::kTransaction)
                              : Cause{};
  // A request that takes its usual time is part of the work.
  const bool usual = work.why == Why::kUnknown || work.why == Why::kLinger;
  if (!usual && !work.advice.setting.empty()) return work;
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
  if (cause.why == Why::kFormerLeader) {
    // Such a broker answers each fetch, with nothing.
    const checkers::ReplicaState* replica = partition.replica(*request.blocker.node);
    if (replica != nullptr && replica->open && !replica->leading) cause.why = Why::kLaggingReplica;
    cause.advice =
        config == nullptr
            ? Advice{}
            : shorter("metadata.max.age.ms", Advice::Scope::kClient,
                      std::min<std::int64_t>(config->client.metadata_max_age_ms, 12'000), 1000);
    cause.advice.value = config == nullptr ? 0 : config->client.metadata_max_age_ms;
    // New metadata may come from this broker, too.
    if (cause.why == Why::kFormerLeader && loses_session(*cause.node)) cause.advice = {};
  }
  if (cause.why == Why::kLeaderDown || cause.why == Why::kNoLeader) return cause;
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
  return {Why::kFetchWait, leader_of(partition),
          !tuned ? Advice{}
                 : shorter("fetch.max.wait.ms", Advice::Scope::kClient, config->fetch_max_wait_ms,
                           100)};
}

// ---- groups -------------------------------------------------------------------------------------

// The timeout after which the group goes on without the member, if another one could take over.
Advice Blame::member_timeout(const history::Reader& reader, NodeIndex member) const {
  for (const history::ClientId other : reader.clients) {
    const ConsumerConfig* config = consumer_config(NodeIndex(other));
    const bool restarted = NodeIndex(other) == member && clues_.ends.contains(member);
    if (config == nullptr || !runs(NodeIndex(other)) || (NodeIndex(other) == member && !restarted))
      continue;
    if (config->has_newer_protocol()) {
      Advice advice = shorter("group.consumer.session.timeout.ms", Advice::Scope::kBroker,
                              brokers().group_consumer_session_timeout_ms,
                              2 * brokers().group_consumer_heartbeat_interval_ms);
      advice.bound = "group.consumer.min.session.timeout.ms";
      return advice;
    }
    const auto end = clues_.ends.find(member);
    const ConsumerConfig* own = consumer_config(member);
    const std::int64_t timeout = own != nullptr             ? own->session_timeout_ms
                                 : end != clues_.ends.end() ? end->second.session_timeout_ms
                                                            : config->session_timeout_ms;
    Advice advice = shorter("session.timeout.ms", Advice::Scope::kClient, timeout,
                            2 * config->heartbeat_interval_ms);
    advice.bound = "group.min.session.timeout.ms";
    return advice;
  }
  return {};
}

// No note tells of a session that expires during a rebalance, so the coordinator is asked.
bool Blame::holds_place(const Clues::End& end) const {
  if (!end.holds_place) return false;
  const checkers::GroupState* group = scene_.state.groups().find(end.group);
  const server::ServerNode* server = group != nullptr && group->coordinator
                                         ? checkers::server_at(scene_.world, *group->coordinator)
                                         : nullptr;
  if (server == nullptr || server->groups() == nullptr) return true;
  const auto members = server->groups()->members_of(end.client_id);
  return std::any_of(members.begin(), members.end(),
                     [&end](const auto& one) { return member_ref(one.member) == end.member; });
}

// What keeps one member from taking part in its group.
std::optional<Cause> Blame::of_member(const history::Reader& reader, NodeIndex member) const {
  const auto [known, fresh] = members_.try_emplace({reader.name, member});
  if (fresh) known->second = ask_member(reader, member);
  return known->second;
}

std::optional<Cause> Blame::ask_member(const history::Reader& reader, NodeIndex member) const {
  if (const auto end = clues_.ends.find(member);
      end != clues_.ends.end() && holds_place(end->second)) {
    return Cause{Why::kMemberDied, member, member_timeout(reader, member)};
  }
  if (scene_.world.paused(member))
    return Cause{Why::kMemberHangs, member, member_timeout(reader, member)};
  const ConsumerConfig* config = consumer_config(member);
  if (config == nullptr ||
      member_application(scene_.world, member)->group_error() != ErrorCode::kNone) {
    return std::nullopt;
  }
  client::Blocker blocker = library(member)->read_blocker({}, scene_.world.clock(member).monotonic);
  blocker.error = ErrorCode::kNone;  // it is that of a commit
  Cause cause = in_step(of_coordinator({member, blocker, nullptr, &config->client}, reader.group),
                        Cause::Step::kJoin);
  if (cause.why == Why::kUnknown) return std::nullopt;
  if (cause.why == Why::kNoMetadata) return refused(member).value_or(cause);
  // The end of its session may come first.
  if (cause.advice.setting == "request.timeout.ms") cause.advice = {};
  if (cause.why == Why::kPartitioned) cause.advice = member_timeout(reader, member);
  return cause;
}

// No member has the partition.
Cause Blame::of_group(const history::Reader& reader, const PartitionState& partition) const {
  const GroupRef ref = group_ref(reader.group);
  const checkers::GroupState* group = scene_.state.groups().find(ref);
  std::optional<NodeIndex> last;
  if (const auto costs = scene_.groups.groups().find(ref); costs != scene_.groups.groups().end()) {
    const auto shared = costs->second.partitions.find(partition.ref);
    if (shared != costs->second.partitions.end()) last = shared->second.last;
  }
  Cause idle{Why::kNotRunning};
  bool any = false;
  for (const history::ClientId id : reader.clients) {
    const NodeIndex member(id);
    const auto* application = member_application(scene_.world, member);
    const auto end = clues_.ends.find(member);
    if (application == nullptr) {
      const bool has_members = group != nullptr && group->state != note::GroupState::kEmpty;
      any =
          any || (real_->connected(member) && has_members) || real_->joining(member, reader.group);
    } else if (scene_.state.node(member).up && application->group_error() != ErrorCode::kNone) {
      idle = {Why::kMemberStopped, member, {}, application->group_error()};
    } else if (scene_.state.node(member).up) {
      const std::vector<std::string>& topics = application->topics();
      any = any || std::find(topics.begin(), topics.end(), partition.promise.name) != topics.end();
    } else if (end != clues_.ends.end() && !end->second.orderly && (!last || last == member)) {
      idle = {Why::kMemberDied, member};
    }
  }
  if (!any) return idle;
  // The first rebalance writes nothing until its delay is over.
  if (group != nullptr && group->state == note::GroupState::kPreparingRebalance &&
      group->generation.value() <= 0) {
    const std::optional<Cause> cause = unwritable(home(group::kOffsetsTopic, reader.group));
    if (cause && cause->why == Why::kSlowDisk) return {Why::kFirstRebalance};
  }
  // A stable group waits for nobody but the member to which it gave the partition. To notice a new
  // partition it needs one that runs.
  const bool stable = group != nullptr && group->state == note::GroupState::kStable &&
                      std::ranges::any_of(reader.clients, [this](history::ClientId id) {
                        return runs(NodeIndex(id));
                      });
  if (auto cause = last ? of_member(reader, *last) : std::nullopt) return *cause;
  for (const history::ClientId id : reader.clients) {
    std::optional<Cause> cause = of_member(reader, NodeIndex(id));
    const bool absent =
        cause && (cause->why == Why::kMemberDied || cause->why == Why::kMemberHangs);
    if (cause && !(stable && absent)) return *cause;
  }
  return of_rebalance(reader, partition);
}

// All members that the group waits for run and reach their coordinator.
Cause Blame::of_rebalance(const history::Reader& reader, const PartitionState& partition) const {
  const checkers::GroupState* group = scene_.state.groups().find(group_ref(reader.group));
  if (auto cause = unwritable(home(group::kOffsetsTopic, reader.group)))
    return in_step(*cause, Cause::Step::kJoin);
  bool joining = false;
  for (const history::ClientId id : reader.clients) {
    if (auto cause = refused(NodeIndex(id))) return *cause;
    joining = joining || (real_ != nullptr && real_->joining(NodeIndex(id), reader.group));
  }
  if (group == nullptr || (joining && group->state == note::GroupState::kEmpty))
    return {Why::kRebalance};
  const bool prepares = group->state == note::GroupState::kPreparingRebalance;
  if (prepares && group->generation.value() <= 0) return {Why::kFirstRebalance};
  if (prepares && began_empty(scene_.groups, group->ref)) {
    return {Why::kInitialDelay,
            {},
            {"group.initial.rebalance.delay.ms", Advice::Scope::kBroker,
             brokers().group_initial_rebalance_delay_ms, 0}};
  }
  const checkers::GroupPartition* shared = group->find(partition.ref);
  const ConsumerConfig* config = nullptr;
  for (const history::ClientId id : reader.clients) {
    const NodeIndex member(id);
    const auto* application = member_application(scene_.world, member);
    const ConsumerConfig* own = consumer_config(member);
    if (own == nullptr || application->group_error() != ErrorCode::kNone) continue;
    config = own;
    const bool awaited = group->state != note::GroupState::kStable;
    if (awaited && !application->idle()) return {Why::kSlowMember, member};
  }
  if (group->state == note::GroupState::kStable && shared == nullptr) {
    return {Why::kUnassigned,
            {},
            config == nullptr ? Advice{}
                              : shorter("metadata.max.age.ms", Advice::Scope::kClient,
                                        config->client.metadata_max_age_ms, 1000)};
  }
  if (config == nullptr && shared != nullptr && !shared->owners.empty() &&
      !note::rebalances(group->state)) {
    const NodeIndex owner = shared->owners.back().node;
    if (group->state == note::GroupState::kEmpty) return {Why::kNotRunning};
    return real_->connected(owner) ? Cause{Why::kNoFetch} : Cause{Why::kMemberDied, owner};
  }
  // Members learn their assignment a little after the group has become stable.
  const bool ownerless = group->state == note::GroupState::kStable && shared->owners.empty() &&
                         scene_.world.now() - group->changed > history::kStall;
  return {ownerless ? Why::kNoOwner : Why::kRebalance};
}

}  // namespace logarium::run
