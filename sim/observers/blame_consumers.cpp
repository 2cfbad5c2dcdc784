// Blame: consumers, their fetches and their commits.
#include <algorithm>

#include "engine/client/client_node.hpp"
#include "engine/group/coordinator.hpp"
#include "engine/replica/partition.hpp"
#include "sim/checkers/group_judgement.hpp"
#include "sim/checkers/liveness.hpp"
#include "sim/observers/blame.hpp"
#include "sim/workload/copier_application.hpp"
#include "sim/workload/group_consumer_application.hpp"
#include "sim/workload/relay_application.hpp"
#include "sim/workload/transaction_history.hpp"

namespace logarium::run {
namespace {

using protocol::ErrorCode;

constexpr std::string_view kNoValidation =
    "until then the owner does not check its position with the new leader";

constexpr std::string_view kPollsBlock =
    R"(until then each poll blocks for its whole "poll timeout")";

// How the wait for one partition's committed offset holds up another one. Empty if it does not.
std::string_view effect_of_offsets(const client::Blocker& blocker) {
  if (blocker.deferred == client::Blocker::Deferred::kPollForOffsets) return kPollsBlock;
  return blocker.deferred == client::Blocker::Deferred::kRequestForOffsets
             ? "until then the owner asks for no records of its other partitions"
             : "";
}

// Whether records are kept from the consumer by more than an ordinary fetch or its own speed.
bool withholds(const Cause& cause, NodeIndex consumer) {
  if (cause.why == Why::kFetchWait) return !cause.advice.setting.empty();
  if (cause.why == Why::kSlowProcess) return cause.node != consumer;
  return cause.why != Why::kUnknown && cause.why != Why::kBusy;
}

bool is_of_leader_change(const Cause& cause) {
  return cause.why == Why::kRefused && (cause.error == ErrorCode::kFencedLeaderEpoch ||
                                        cause.error == ErrorCode::kNotLeaderOrFollower);
}

// Whether the group's stored offset has a leader epoch that the partition has not reached.
bool is_offset_ahead(const Scene& scene, const std::string& group,
                     const checkers::PartitionState& partition) {
  for (const checkers::Coordinated& one : checkers::coordinated(scene.state, scene.world)) {
    const auto* offsets = one.shard.offsets().of(group);
    if (offsets == nullptr) continue;
    const auto entry = offsets->find({partition.promise.name, partition.ref.partition});
    if (entry != offsets->end() && entry->second.committed)
      return entry->second.committed->leader_epoch > partition.leader_epoch.value();
  }
  return false;
}

Cause late_polls_of(const history::Reader& reader) {
  const history::Reader::LatePolls& late = reader.late_polls;
  return {Why::kLatePolls,
          {},
          {"max.poll.interval.ms", Advice::Scope::kClient, late.limit.whole_ms(),
           2 * late.longest.whole_ms()}};
}

}  // namespace

std::optional<Cause> Blame::late_polls_in(const std::string& group) const {
  for (const history::Reader& reader : history_.readers()) {
    if (reader.group == group && reader.late_polls.lately) return late_polls_of(reader);
  }
  return std::nullopt;
}

// Between two attempts a real client shows nothing, and a simulated one only what it does next.
std::optional<Cause> Blame::refused(NodeIndex client) const {
  const auto found = clues_.refusals.find(client);
  if (found == clues_.refusals.end() || found->second.of_producer) return std::nullopt;
  const Clues::Refusal& refusal = found->second;
  const bool of_leader = refusal.api == protocol::ApiKey::kListOffsets;
  const bool holds = scene_.world.application(client) == nullptr
                         ? real_->connected(client)
                         : !of_leader && refusal.recurring.until > scene_.world.now();
  if (!holds) return std::nullopt;
  const Cause cause{Why::kRefused, {}, {}, refusal.error};
  return of_leader ? cause : in_step(cause, Cause::Step::kJoin);
}

// A group coordinator returns this error only for a batch that is too large for its log; see
// coordinator::client_error().
Cause Blame::with_size_limit(Cause cause, NodeIndex member) const {
  if (cause.error == ErrorCode::kUnknownServerError && real_ == nullptr &&
      !clues_.injected_errors.contains({member, cause.error}))
    cause.detail =
        "the group's records exceed max.message.bytes of __consumer_offsets, by default "
        "message.max.bytes";
  return cause;
}

Cause Blame::of_commit(const history::Committer& who) const {
  const NodeIndex client(who.client);
  if (who.kind == history::Committer::Kind::kOffsets) return of_offset_commit(client, who.key);
  const Cause cause = of_coordinator({client, real_->commit_blocker(who)}, who.key);
  if (cause.error == ErrorCode::kConcurrentTransactions) {
    if (auto markers = failing_markers(who.key, nullptr)) return *markers;
  }
  const std::vector<PartitionRef> blocked = blocking(who.key);
  if (blocked.empty() ||
      (cause.why != Why::kUnknown && cause.error != ErrorCode::kConcurrentTransactions))
    return cause;
  return unwritable(scene_.state.find(blocked.front())).value_or(cause);
}

bool Blame::commits_first(NodeIndex member, const client::Blocker& blocker) const {
  const auto* application = member_application(member);
  const checkers::GroupState* group = scene_.state.groups().group_of(member);
  return blocker.commits_first ||
         (application != nullptr && application->group_history()->commits_now() &&
          !blocker.rebalance_timeout_ms && group != nullptr && note::rebalances(group->state));
}

Cause Blame::of_offset_commit(NodeIndex member, const std::string& group) const {
  if (scene_.world.paused(member)) return {Why::kPausedClient, member};
  if (const auto* own = member_application(member);
      own != nullptr && own->group_error() != ErrorCode::kNone)
    return with_size_limit({Why::kMemberStopped, member, {}, own->group_error()}, member);
  const bool crashes = std::ranges::count(clues_.crashing, member) > 0;
  const Cause loop{crashes && clues_.ends.at(member).orderly ? Why::kRestartLoop : Why::kCrashLoop,
                   member};
  if (crashes && !runs(member)) return loop;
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
  const Cause cause = with_size_limit(of_coordinator(request, group), member);
  // It looks for its coordinator after each refusal.
  if (const auto refusal = clues_.refused_commits.find(member);
      cause.why == Why::kNoMetadata && refusal != clues_.refused_commits.end() &&
      refusal->second.in_a_row > 1)
    return with_cut(
        {Why::kRefused, {}, {}, refusal->second.error},
        stale_broker(member, home(group::kOffsetsTopic, group), refusal->second.wrong_broker));
  if (const auto late = is_vague(cause) ? late_polls_in(group) : std::nullopt) return *late;
  if (crashes && cause.why == Why::kUnknown) return loop;
  if (const auto refusal = cause.why == Why::kUnknown ? refused_outputs(member) : std::nullopt)
    return *refusal;
  const checkers::GroupState* state = scene_.state.groups().find(group_ref(group));
  // The commit queues behind the member's JoinGroup.
  const bool of_topic = cause.error == ErrorCode::kUnknownTopicOrPartition ||
                        cause.error == ErrorCode::kUnknownTopicId;
  const bool fails = (of_topic || commits_first(member, request.blocker)) &&
                     cause.why == Why::kRefused && !history::is_of_rebalance(cause.error);
  const bool joins =
      is_vague(cause) && !fails && state != nullptr && note::rebalances(state->state);
  if (joins) return {Why::kRebalance};
  const bool idle = request.config != nullptr && !library(member)->commits_offsets();
  return idle && (cause.why == Why::kUnknown || cause.why == Why::kRetryBackoff)
             ? failing_outputs(member).value_or(Cause{Why::kNextCommit})
             : cause;
}

std::optional<NodeIndex> Blame::owner_of(const history::Reader& reader, PartitionRef ref) const {
  if (!reader.joins) return NodeIndex(reader.clients.front());
  const checkers::GroupState* group = scene_.state.groups().find(group_ref(reader.group));
  const checkers::GroupPartition* shared = group == nullptr ? nullptr : group->find(ref);
  if (shared == nullptr || shared->owners.empty()) return std::nullopt;
  return shared->owners.back().node;
}

// The owner's client has left the group, although its application is still at work. That is a wait
// if another member could read the partition.
Cause Blame::of_takeover(const history::Reader& reader, NodeIndex owner,
                         const PartitionState& partition) const {
  const auto could_read = [&](NodeIndex other) {
    return runs(other) &&
           std::ranges::count(member_application(other)->topics(), partition.promise.name) > 0;
  };
  if (std::ranges::none_of(members_of(reader).working, could_read)) return {Why::kBusy};
  if (auto cause = of_member(reader, owner)) return *cause;
  return of_group(reader, partition);
}

bool Blame::replicates_as_usual(NodeIndex producer, const Cause& cause) const {
  return cause.why == Why::kFollower && cause.advice.setting.empty() && runs(*cause.node) &&
         std::ranges::count(clues_.stalled, producer) == 0;
}

// A copier that reads the same inputs again and again is neither busy nor short of records.
std::optional<Cause> Blame::refused_outputs(NodeIndex member) const {
  const auto* copier =
      dynamic_cast<const workload::CopierApplication*>(scene_.world.application(member));
  if (copier == nullptr || copier->output_error() == ErrorCode::kNone) return std::nullopt;
  Cause cause = copier->transaction_history() == nullptr ? Cause{} : of_transaction(member);
  if (cause.error != copier->output_error())
    cause = {Why::kRefused, {}, {}, copier->output_error()};
  return in_step(cause, Cause::Step::kTransaction);
}

Cause Blame::of_read(history::ReaderId id, PartitionRef ref) const {
  const history::Reader& reader = history_.readers()[id];
  const PartitionState& partition = *scene_.state.find(ref);
  const std::optional<NodeIndex> owner = owner_of(reader, ref);
  // A member keeps a partition of a re-created topic, and may still work on the old one's records.
  const std::optional<PartitionRef> former = history_.partitions().at(ref).predecessor;
  if (const auto heir = !owner && former ? owner_of(reader, *former) : std::nullopt;
      heir && member_application(*heir) != nullptr && runs(*heir) && !stopped_polling(*heir) &&
      of_consumer(id, *heir, partition).why == Why::kBusy)
    return {Why::kBusy};
  Cause cause = owner ? of_consumer(id, *owner, partition) : of_group(reader, partition);
  if (owner && cause.why == Why::kNoMetadata) {
    auto* relay = dynamic_cast<const workload::RelayApplication*>(scene_.world.application(*owner));
    if (relay != nullptr && !relay->has_called()) return {Why::kMirrorStarting};
  }
  if (!reader.joins) return cause;
  if (cause.why == Why::kNoMetadata && former && is_offset_ahead(scene_, reader.group, partition))
    cause.detail =
        "it rejects all metadata as stale, because its group's offset has a leader epoch of the "
        "deleted topic";
  if (const auto refusal = owner && !withholds(cause, *owner) && cause.why != Why::kSlowProcess
                               ? refused_outputs(*owner)
                               : std::nullopt)
    return *refusal;
  if (owner && cause.why == Why::kBusy && stopped_polling(*owner))
    cause = of_takeover(reader, *owner, partition);
  if (cause.why == Why::kMemberStopped) return with_size_limit(cause, *cause.node);
  const bool absent = cause.why == Why::kMemberHangs ||
                      (owner && cause.why == Why::kPartitioned && !reaches_any(*owner));
  if (auto blocked = absent
                         ? without_takeover(
                               reader, cause.why == Why::kMemberHangs ? *cause.node : *owner, cause)
                         : std::nullopt)
    return *blocked;
  const auto could_take_over = [&](history::ClientId other) {
    return runs(NodeIndex(other)) && !cut_off(reader, NodeIndex(other));
  };
  // No timer of its own helps a member that reaches no broker.
  if (owner && cause.why == Why::kPartitioned && cut_off(reader, *owner) &&
      std::ranges::any_of(reader.clients, could_take_over) &&
      (cause.advice.setting.empty() || !reaches_any(*owner)))
    cause.advice = member_timeout(reader, *owner);
  // The rebalances, and the work on the same records once more, follow from the late polls. A
  // static member does not leave, so its session decides.
  const bool rebalances = cause.why == Why::kRebalance || cause.why == Why::kNoOwner ||
                          cause.why == Why::kInitialDelay || cause.why == Why::kSlowMember ||
                          (cause.why == Why::kStoppedPolling &&
                           consumer_config(*cause.node)->group_instance_id.empty());
  const bool follows = reader.late_polls.lately
                           ? rebalances || cause.why == Why::kBusy
                           : rebalances && scene_.world.now() <= reader.late_polls.until;
  return follows ? late_polls_of(reader) : cause;
}

Cause Blame::of_consumer(history::ReaderId id, NodeIndex client,
                         const PartitionState& partition) const {
  const history::Reader& reader = history_.readers()[id];
  const workload::Application* application = scene_.world.application(client);
  if (application == nullptr) {
    Request request{client, real_->read_blocker(client, partition.ref), &partition};
    if (request.blocker.role != client::Blocker::Role::kLeader) {
      if (const Cause cause = of_assigned(id, request); cause.why != Why::kUnknown) return cause;
      request.blocker = {};
    }
    const Cause cause = of_fetch(id, request);
    if (auto later =
            is_of_leader_change(cause) ? unvalidated(reader, client, partition) : std::nullopt)
      return *later;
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
  if (request.blocker.closes)
    return in_step(of_offset_commit(client, reader.group), Cause::Step::kCommit);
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
  if (is_under_min_isr(work.why) || work.why == Why::kCannotRejoin ||
      work.why == Why::kCorruptBatch || (!usual && !work.advice.setting.empty()))
    return work;
  // Work on other partitions does not interrupt a wait for records that no poll would return.
  if (const Cause cause = assigned ? of_assigned(id, request) : Cause{};
      withholds(cause, client) &&
      !works_meanwhile(client, history_.reading(id, partition.ref), cause))
    return cause;
  return usual ? Cause{Why::kBusy} : work;
}

// What keeps a real member from its new leader. The Java client sends no request meanwhile, so the
// wire shows only the error of its last fetch.
std::optional<Cause> Blame::unvalidated(const history::Reader& reader, NodeIndex client,
                                        const PartitionState& partition) const {
  if (!reader.joins) return std::nullopt;
  std::optional<Cause> cause = without_coordinator(reader);
  if (cause) {
    cause = in_step(*cause, Cause::Step::kJoin);
    cause->via = home(group::kOffsetsTopic, reader.group)->ref;
  } else if (real_->joining(client, reader.group)) {
    cause = of_group(reader, partition);
  }
  if (cause) cause->effect = kNoValidation;
  return cause;
}

// Empty if the partition itself keeps its owner waiting, or nothing is put off.
std::optional<Cause> Blame::deferred(const history::Reader& reader, Request request) const {
  using Deferred = client::Blocker::Deferred;
  const Deferred what = request.blocker.deferred;
  const bool is_new = request.blocker.role != client::Blocker::Role::kLeader;
  if (what == Deferred::kNo || (!is_new && unserved(*request.partition, false)))
    return std::nullopt;
  Cause cause;
  if (what == Deferred::kPositionForRebalance) {
    cause = of_group(reader, *request.partition);
  } else {
    const Instant now = scene_.world.clock(request.client).monotonic;
    request.blocker = library(request.client)->read_blocker({}, now);
    cause = in_step(of_coordinator(request, reader.group), Cause::Step::kJoin);
  }
  if (is_new || cause.why == Why::kUnknown) return cause;
  cause.effect = what == Deferred::kPollForCoordinator ? kPollsBlock : kNoValidation;
  return cause;
}

// Why a simulated consumer's client has no records of a partition that is assigned to it.
Cause Blame::of_assigned(history::ReaderId id, const Request& request) const {
  const std::string_view effect = effect_of_offsets(request.blocker);
  if (auto cause = effect.empty() ? deferred(history_.readers()[id], request)
                                  : unserved(*request.partition, false))
    return *cause;
  if (request.blocker.role == client::Blocker::Role::kLeader) return of_fetch(id, request);
  const std::string& group = history_.readers()[id].group;
  const PartitionState* offsets = home(group::kOffsetsTopic, group);
  constexpr ErrorCode kUnstable = ErrorCode::kUnstableOffsetCommit;
  const bool pending = request.blocker.error == kUnstable && offsets != nullptr &&
                       (!clues_.injected_errors.contains({request.client, kUnstable}) ||
                        !scene_.state.transactions().of(*offsets).open.empty());
  Cause cause = pending ? missed_marker(*offsets, leader_of(*offsets), offsets->ghost_end)
                              .value_or(open_transaction(Why::kPendingOffsets, *offsets))
                        : in_step(of_coordinator(request, group), Cause::Step::kJoin);
  if (cause.why != Why::kUnknown && !effect.empty()) cause.effect = effect;
  return cause;
}

// A healthy follower has the committed record, and its leader holds its fetch.
std::optional<Cause> Blame::late_high_watermark(const PartitionState& partition,
                                                const checkers::ReplicaState& follower,
                                                Offset next) const {
  const std::optional<NodeIndex> leader = leader_of(partition);
  const std::int64_t wait_ms = config_of(follower.node).replica_fetch_wait_max_ms;
  if (!leader || !runs(*leader) || !partition.current(follower) ||
      follower.log_end < partition.ghost_end || follower.high_watermark > next ||
      partition.ghost_end <= next || obstacle(follower.node, *leader) != world::Obstacle::kNone ||
      failing_fetches(*leader, follower.node) ||
      scene_.world.now() - follower.written > milliseconds(wait_ms) + kUnusual)
    return std::nullopt;
  return Cause{Why::kLateHighWatermark, follower.node,
               shorter("replica.fetch.wait.max.ms", Advice::Scope::kBroker, wait_ms, 500)};
}

Cause Blame::of_fetch(history::ReaderId id, const Request& request) const {
  const PartitionState& partition = *request.partition;
  const Offset next = history_.reading(id, partition.ref)->next;
  Cause cause = follow(request);
  const ConsumerConfig* config = consumer_config(request.client);
  const checkers::ReplicaState* asked =
      cause.why == Why::kFormerLeader ? partition.replica(*request.blocker.node) : nullptr;
  const bool follows = asked != nullptr && asked->open && !asked->leading;
  const replica::Partition* held =
      follows && history_.readers()[id].read_committed
          ? checkers::partition_at(scene_.world, partition.ref, asked->node)
          : nullptr;
  if (follows && (held ? held->log().last_stable_offset() : asked->high_watermark) > next) {
    // It serves the reader as a leader would.
    const bool fails = request.blocker.error != ErrorCode::kNone;
    cause = fails ? or_setback(request.client, at_client(request, asked->node)) : Cause{};
  } else if (auto late = follows ? late_high_watermark(partition, *asked, next) : std::nullopt) {
    return *late;
  } else if (cause.why == Why::kFormerLeader) {
    // Such a broker answers each fetch, with nothing.
    if (follows) cause = {Why::kLaggingReplica, cause.node};
    cause.advice =
        config == nullptr
            ? Advice{}
            : shorter("metadata.max.age.ms", Advice::Scope::kClient,
                      std::min<std::int64_t>(config->client.metadata_max_age_ms, 12'000), 1000);
    cause.advice.value = config == nullptr ? 0 : config->client.metadata_max_age_ms;
    // New metadata may come from this broker, too.
    if (cause.why == Why::kFormerLeader &&
        (loses_session(*cause.node) || !is_active(*request.blocker.node)))
      cause.advice = {};
    // The leader would send it to the same replica again.
    if (follows && config != nullptr && !config->client_rack.empty() &&
        partition.in(partition.isr, asked->id))
      cause.advice = {};
  }
  if (is_leader_away(cause.why) || cause.why == Why::kNoLeader || cause.why == Why::kMetadataLost)
    return cause;
  const checkers::TransactionLedger& ledger = scene_.state.transactions();
  if (history_.readers()[id].read_committed && ledger.active()) {
    if (auto missed = missed_marker(partition, follows ? asked->node : leader_of(partition), next))
      return *missed;
    if (ledger.stable_end(partition) <= next)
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
  if (request.blocker.kind != client::Blocker::Kind::kResponse)
    return {config == nullptr ? Why::kNoFetch : Why::kUnknown};
  // It has too little data, or the fetch is for other partitions and the next one waits behind it.
  const bool tuned =
      config != nullptr && (config->fetch_min_bytes > 1 || config->fetch_max_wait_ms >= 1000);
  const std::optional<NodeIndex> holder = follows ? asked->node : leader_of(partition);
  if (!tuned) return {Why::kFetchWait, holder};
  Advice advice =
      shorter("fetch.max.wait.ms", Advice::Scope::kClient, config->fetch_max_wait_ms, 100);
  advice.other = std::min(advice.other, ConsumerConfig().fetch_max_wait_ms);
  Cause waiting{Why::kFetchWait, holder, advice};
  if (config->fetch_max_wait_ms >= config->client.request_timeout_ms)
    waiting.detail =
        "the fetch may time out first, as request.timeout.ms is no longer than that wait";
  return waiting;
}

}  // namespace logarium::run
