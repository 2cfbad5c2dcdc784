#include "sim/lab/wire_commits.hpp"

#include <algorithm>

#include "engine/group/coordinator.hpp"
#include "engine/protocol/messages/add_offsets_to_txn.hpp"
#include "engine/protocol/messages/add_partitions_to_txn.hpp"
#include "engine/protocol/messages/consumer_group_heartbeat.hpp"
#include "engine/protocol/messages/end_txn.hpp"
#include "engine/protocol/messages/find_coordinator.hpp"
#include "engine/protocol/messages/heartbeat.hpp"
#include "engine/protocol/messages/init_producer_id.hpp"
#include "engine/protocol/messages/join_group.hpp"
#include "engine/protocol/messages/offset_commit.hpp"
#include "engine/protocol/messages/produce.hpp"
#include "engine/protocol/messages/txn_offset_commit.hpp"
#include "engine/protocol/touched.hpp"
#include "engine/txn/records.hpp"
#include "sim/scenario/roles.hpp"

namespace logarium::lab {
namespace {

using history::Committer;
using protocol::ApiKey;
using protocol::ErrorCode;

// A client that finds its coordinator again commits within this time, if it was waiting to.
constexpr Duration kCommitsSoon = seconds(15);

bool is_of_transaction(ApiKey api) {
  return api == ApiKey::kInitProducerId || api == ApiKey::kAddPartitionsToTxn ||
         api == ApiKey::kAddOffsetsToTxn || api == ApiKey::kTxnOffsetCommit ||
         api == ApiKey::kEndTxn;
}

bool commits(const Message& request) {
  const auto api = static_cast<ApiKey>(request.api_key());
  return api == ApiKey::kOffsetCommit || is_of_transaction(api);
}

bool will_retry(ErrorCode error) {
  return protocol::is_retriable(error) || error == ErrorCode::kConcurrentTransactions;
}

// Whether it asks to commit or to abort; empty for other requests.
std::optional<bool> ends_with_commit(const Message& request) {
  if (!protocol::is<protocol::EndTxnRequest>(request)) return std::nullopt;
  return protocol::as<protocol::EndTxnRequest>(request).committed;
}

// Who commits with this request, or shows by it that it may commit later.
std::optional<Committer> committer_of(NodeIndex client, const Message& request) {
  const auto api = static_cast<ApiKey>(request.api_key());
  const bool may_follow = api == ApiKey::kJoinGroup || api == ApiKey::kConsumerGroupHeartbeat ||
                          api == ApiKey::kOffsetFetch;
  if (!commits(request) && !may_follow) return std::nullopt;
  const protocol::TouchedResources touched = protocol::touched_by(request);
  const auto& keys = is_of_transaction(api) ? touched.transactional_ids : touched.groups;
  if (keys.empty() || keys.front().empty()) return std::nullopt;
  return Committer{
      is_of_transaction(api) ? Committer::Kind::kTransactions : Committer::Kind::kOffsets,
      client.value(), keys.front()};
}

template <class Topics>
ErrorCode first_commit_error(const Topics& topics) {
  for (const auto& topic : topics) {
    for (const auto& one : topic.partitions) {
      if (one.error_code != ErrorCode::kNone) return one.error_code;
    }
  }
  return ErrorCode::kNone;
}

// A process may get a new client.id or transactional id at each start.
std::vector<Committer> works_of(const Committer& who) {
  std::vector<Committer> out{who, {who.kind, UINT32_MAX, who.key}};
  if (who.kind == Committer::Kind::kTransactions) out.push_back({who.kind, who.client, ""});
  return out;
}

// Whether its sender has no membership; empty unless it is a join or a heartbeat.
std::optional<bool> joins_as_new_member(const Message& request) {
  using namespace protocol;
  if (is<JoinGroupRequest>(request)) return as<JoinGroupRequest>(request).member_id.empty();
  if (is<ConsumerGroupHeartbeatRequest>(request))
    return as<ConsumerGroupHeartbeatRequest>(request).member_epoch == 0;
  return is<HeartbeatRequest>(request) ? std::optional(false) : std::nullopt;
}

std::int64_t consumed_by(const history::History& history, const Committer& who) {
  std::int64_t records = 0;
  for (const auto& [ref, partition] : history.partitions()) {
    const auto of_group = [&](const auto& one) {
      return history.readers()[one.first].group == who.key;
    };
    if (std::ranges::none_of(partition.readings, of_group)) continue;
    // A client.id in several groups has its records counted for only one of them.
    for (const auto& [id, reading] : partition.readings) {
      if (reading.consumed.contains(who.client)) records += reading.consumed.at(who.client);
    }
  }
  return records;
}

}  // namespace

ErrorCode commit_error(const Message& response) {
  using namespace protocol;
  if (is<OffsetCommitResponse>(response))
    return first_commit_error(as<OffsetCommitResponse>(response).topics);
  if (is<TxnOffsetCommitResponse>(response))
    return first_commit_error(as<TxnOffsetCommitResponse>(response).topics);
  if (is<InitProducerIdResponse>(response)) return as<InitProducerIdResponse>(response).error_code;
  if (is<AddOffsetsToTxnResponse>(response))
    return as<AddOffsetsToTxnResponse>(response).error_code;
  if (is<EndTxnResponse>(response)) return as<EndTxnResponse>(response).error_code;
  const auto& added = as<AddPartitionsToTxnResponse>(response);
  for (const auto& topic : added.results_by_topic_v3_and_below) {
    for (const auto& one : topic.results_by_partition) {
      if (one.partition_error_code != ErrorCode::kNone) return one.partition_error_code;
    }
  }
  return added.error_code;
}

void WireCommits::Committing::goes_on(Instant now) {
  const std::optional<Instant> since = std::exchange(idle_since, std::nullopt);
  if (!since || now - *since <= history::kStall || is_cut_off()) return;
  doubts.push_back({*since, now});
  paused = true;
}

std::optional<history::Period> WireCommits::Committing::withheld_until(Instant now) const {
  if (!announced || now - *announced <= history::kStall) return std::nullopt;
  return history::Period{*announced, now};
}

// A search that had found the coordinator a while ago is over.
void WireCommits::Committing::searches(Instant now) {
  if (std::exchange(found, false) && cut_off && now - cut_off->to > history::kStall) {
    if (is_cut_off()) doubts.push_back(*cut_off);
    cut_off.reset();
  }
  cut_off = history::Period{cut_off ? cut_off->from : now, now};
}

void WireCommits::Committing::ends_announcement(Instant now) {
  if (const auto period = withheld_until(now)) withheld.push_back(*period);
  announced.reset();
}

void WireCommits::hear_membership(NodeIndex client, const Message& request) {
  const std::optional<bool> is_new = joins_as_new_member(request);
  const auto api = static_cast<ApiKey>(request.api_key());
  const bool joins = is_new == true || api == ApiKey::kJoinGroup || api == ApiKey::kSyncGroup;
  if (!is_new && !joins) return;
  for (const std::string& group : protocol::touched_by(request).groups) {
    const Committer who{Committer::Kind::kOffsets, client.value(), group};
    Committing& state = committers_[who];
    if (joins) state.hidden.end_refusals(true);
    if (!is_new) continue;
    state.lookup.reset();
    const std::optional<Instant> before = std::exchange(state.member_at, run_.world().now());
    const std::int64_t consumed = *is_new && before ? consumed_by(run_.history(), who) : 0;
    if (consumed == 0) continue;
    if (!state.rejoined) state.rejoined = Rejoined{*before, consumed};
    state.rejoined->again = consumed > state.rejoined->consumed;
  }
}

std::vector<WireCommits::Committing*> WireCommits::seekers(NodeIndex client,
                                                           const Message& request) {
  std::vector<Committing*> out;
  if (!protocol::is<protocol::FindCoordinatorRequest>(request)) return out;
  const protocol::TouchedResources touched = protocol::touched_by(request);
  // A transactional producer that starts sends nothing else until it has reached its coordinator.
  for (const std::string& id : touched.transactional_ids)
    out.push_back(&committers_[{Committer::Kind::kTransactions, client.value(), id}]);
  for (const std::string& group : touched.groups) {
    const auto known = committers_.find({Committer::Kind::kOffsets, client.value(), group});
    if (known == committers_.end() || !known->second.present) continue;
    if (known->second.member_at || known->second.attempt_ended > Instant{0})
      out.push_back(&known->second);
  }
  return out;
}

void WireCommits::hear_lookup(NodeIndex client, const Message& request, const Message& response) {
  if (!protocol::is<protocol::FindCoordinatorRequest>(request)) return;
  const auto& found = protocol::as<protocol::FindCoordinatorResponse>(response);
  const bool refused = found.error_code != ErrorCode::kNone ||
                       std::ranges::any_of(found.coordinators, [](const auto& one) {
                         return one.error_code != ErrorCode::kNone;
                       });
  const Instant now = run_.world().now();
  for (Committing* seeker : seekers(client, request)) {
    Committing& state = *seeker;
    state.lookup.reset();
    // A brief refusal of an earlier process is over.
    if (!std::exchange(state.starts, true) && state.cut_off && !state.is_cut_off() &&
        now - state.cut_off->to > history::kStall)
      state.cut_off.reset();
    // The first lookup in a healthy cluster is refused until the internal topic exists.
    if (refused && run_.driver().faults_applied() > 0) state.searches(now);
    state.found = !refused;
  }
}

void WireCommits::hear_topics(const Message& request, std::set<std::string>& topics) const {
  for (const protocol::TouchedTopic& one : protocol::touched_by(request).topics) {
    const std::string* name =
        one.topic.empty() ? run_.driver().watch().name_of(one.id) : &one.topic;
    if (name != nullptr) topics.insert(*name);
  }
}

std::set<std::string> WireCommits::topics_of(const Committer& who) const {
  const Committing& state = committers_.at(who);
  std::set<std::string> out = asked_for(who.client);
  out.insert(state.topics.begin(), state.topics.end());
  for (const auto& [ref, partition] : run_.history().partitions()) {
    for (const auto& [id, reading] : partition.readings) {
      const std::string& group = run_.history().readers()[id].group;
      if (who.kind == Committer::Kind::kOffsets ? group == who.key : state.groups.contains(group))
        out.insert(partition.topic);
    }
  }
  return out;
}

void WireCommits::offsets_accepted(Committing& state) {
  if (state.rejoined && state.rejoined->again)
    state.expelled.push_back({state.rejoined->since, run_.world().now()});
  state.rejoined.reset();
}

std::vector<history::Period> WireCommits::times_expelled(const Committer& who) const {
  const Committing& state = committers_.at(who);
  std::vector<history::Period> all = state.expelled;
  if (state.rejoined && consumed_by(run_.history(), who) > state.rejoined->consumed)
    all.push_back({state.rejoined->since, run_.world().now()});
  std::erase_if(all, [](const history::Period& one) { return one.length() <= history::kStall; });
  return all;
}

// The wire shows no attempt to connect to a former coordinator that has no power.
void WireCommits::follow_coordinator(Committing& state, NodeIndex broker, const Message& request) {
  if (protocol::is<protocol::TxnOffsetCommitRequest>(request)) return;
  if (protocol::is<protocol::InitProducerIdRequest>(request)) state.coordinator.reset();
  const std::optional<NodeIndex> former = std::exchange(state.coordinator, broker);
  const history::Period silent{state.attempt_ended, run_.world().now()};
  if (state.open && former && former != broker && run_.world().silent(*former) &&
      silent.from > Instant{0} && silent.length() > history::kStall)
    state.doubts.push_back(silent);
}

void WireCommits::requested(Ledger::Line line, NodeIndex client, NodeIndex broker,
                            const Message& request) {
  if (protocol::is<protocol::ProduceRequest>(request)) {
    const auto& id = protocol::as<protocol::ProduceRequest>(request).transactional_id;
    if (!id) return;
    writing_[line] = {Committer::Kind::kTransactions, client.value(), *id};
    if (const auto state = committers_.find(writing_[line]); state != committers_.end()) {
      state->second.goes_on(run_.world().now());
      state->second.open = true;
    }
    return;
  }
  if (static_cast<ApiKey>(request.api_key()) == ApiKey::kMetadata)
    hear_topics(request, asked_for_[client.value()]);
  hear_membership(client, request);
  for (Committing* seeker : seekers(client, request))
    seeker->lookup = seeker->lookup.value_or(run_.world().now());
  const std::optional<Committer> who = committer_of(client, request);
  if (!who) return;
  Committing& state = committers_[*who];
  const bool stayed = std::exchange(state.present, true);
  if (!commits(request)) return;
  const Instant now = run_.world().now();
  state.goes_on(now);
  state.lookup.reset();
  hear_topics(request, state.topics);
  if (protocol::is<protocol::InitProducerIdRequest>(request) &&
      !(stayed && state.attempt_ended > Instant{0})) {
    if (const auto late = timestamps_.late_start(client)) state.late_starts.push_back(*late);
  }
  if (who->kind == Committer::Kind::kTransactions) {
    follow_coordinator(state, broker, request);
    state.open = true;
    if (!protocol::is<protocol::AddPartitionsToTxnRequest>(request)) state.ends_announcement(now);
    for (const std::string& group : protocol::touched_by(request).groups)
      state.groups.insert(group);
  }
  const bool failed = state.error != ErrorCode::kNone && !state.paused;
  if (who->kind == Committer::Kind::kTransactions && stayed && failed) {
    // A producer does not go on without the step that failed, so it has waited since.
    run_.clients().history().commit_waiter(*who).failed(now, now);
    state.failing = state.failing || ends_with_commit(request) == false;
    state.cut_off.reset();
  }
  if (state.cut_off && now - state.cut_off->to < kCommitsSoon) state.cut_off->to = now;
  if (state.is_cut_off()) state.doubts.push_back(*state.cut_off);
  state.cut_off.reset();
  state.pending.emplace(line, Pending{now, broker});
}

void WireCommits::wrote(const Attempt& attempt, history::WriterId writer, Instant since) {
  const auto who = writing_.find(attempt.line);
  const bool plain = who == writing_.end() || !attempt.batch.is_transactional();
  history::History& history = run_.clients().history();
  history.attempted(
      writer, attempt.partition,
      {plain ? std::nullopt : std::optional(who->second), {since, run_.world().now()}});
  if (plain) return;
  history.writes_in_transactions(writer, attempt.partition, who->second);
  committers_[who->second].topics.insert(*attempt.topic);
  const bool acked = attempt.outcome == Attempt::Outcome::kAcked;
  end_attempt(who->second, committers_[who->second], attempt.sent,
              acked                ? ErrorCode::kNone
              : attempt.error == 0 ? ErrorCode::kNetworkException
                                   : static_cast<ErrorCode>(attempt.error));
}

void WireCommits::end_attempt(const Committer& who, Committing& state, Instant since,
                              ErrorCode error) {
  history::Waiter& waiter = run_.clients().history().commit_waiter(who);
  const Instant now = run_.world().now();
  state.attempt_ended = now;
  const bool of_transaction = who.kind == Committer::Kind::kTransactions;
  if (of_transaction && error != ErrorCode::kNone && !will_retry(error)) state.failing = true;
  state.idle_since = state.failing ? std::optional(now) : std::nullopt;
  // A pause is part of the wait only if another failure follows.
  if (state.paused && error == ErrorCode::kNone && state.failing) return;
  state.paused = false;
  if (error != ErrorCode::kNone || !state.failing) state.error = error;
  const bool succeeded = state.error == ErrorCode::kNone;
  if (of_transaction) return succeeded ? waiter.succeeded(since, now) : waiter.failed(since, now);
  if (succeeded) return run_.clients().history().offset_commit_succeeded(who, since, now);
  run_.clients().history().offset_commit_failed(who, error, since, now);
}

void WireCommits::answered(Ledger::Line line, NodeIndex client, const Message& request,
                           const Message& response) {
  hear_lookup(client, request, response);
  const std::optional<Committer> who =
      commits(request) ? committer_of(client, request) : std::nullopt;
  if (!who) return;
  Committing& state = committers_.at(*who);
  const Pending oldest = state.pending.extract(state.pending.lower_bound(line)).mapped();
  const ErrorCode error = commit_error(response);
  if (protocol::is<protocol::OffsetCommitResponse>(response))
    state.hidden.answered(line, {oldest.since, run_.world().now()},
                          protocol::as<protocol::OffsetCommitResponse>(response));
  if (error == ErrorCode::kNone &&
      (ends_with_commit(request) == true || who->kind == Committer::Kind::kOffsets)) {
    state.failing = false;
    state.committed = run_.world().now();
    for (const Committer& work : works_of(*who)) loops_.end(work, state.committed);
  }
  if (error == ErrorCode::kNone &&
      (ends_with_commit(request) || protocol::is<protocol::InitProducerIdRequest>(request))) {
    state.began = oldest.since;
    state.open = false;
  }
  if (error == ErrorCode::kNone && protocol::is<protocol::AddOffsetsToTxnRequest>(request))
    state.announced = run_.world().now();
  if (error == ErrorCode::kNone) offsets_accepted(state);
  if (error == ErrorCode::kNone && protocol::is<protocol::TxnOffsetCommitRequest>(request)) {
    // A producer sends its consumer's offsets even without a membership, so refusals are seen.
    const std::string& group = protocol::as<protocol::TxnOffsetCommitRequest>(request).group_id;
    for (auto& [member, theirs] : committers_) {
      if (member.key == group) offsets_accepted(theirs);
    }
  }
  end_attempt(*who, state, oldest.since, error);
}

void WireCommits::closed(Ledger::Line line) {
  writing_.erase(line);
  for (auto& [who, state] : committers_) {
    if (!state.pending.contains(line)) continue;
    const Instant since = state.pending.lower_bound(line)->second.since;
    state.hidden.unanswered(line, {since, run_.world().now()});
    end_attempt(who, state, since, ErrorCode::kNetworkException);
    state.pending.erase(line);
  }
}

void WireCommits::process_ended(NodeIndex client, Instant started,
                                const CannotConnect& cannot_connect) {
  const Instant now = run_.world().now();
  for (const auto& [who, state] : committers_) {
    if (who.client != client.value()) continue;
    const bool undone =
        state.attempt_ended >= started && (state.open || state.error != ErrorCode::kNone);
    const bool active =
        state.attempt_ended > Instant{0} &&
        (loops_.is_open(who, started) || started - state.attempt_ended <= history::kLoopGap);
    const std::optional<PartitionRef> home =
        active && now - started > kLate ? home_of(who) : std::nullopt;
    const bool only_joined = state.member_at >= started && loops_.is_open(who, started);
    if (!undone && !only_joined && !(home && cannot_connect(client, *home))) continue;
    for (const Committer& work : works_of(who)) {
      loops_.add(work, {started, state.committed, now, work == who});
      last_in_loop_.insert_or_assign(work, who);
    }
  }
}

void WireCommits::left(NodeIndex client) {
  for (auto& [who, state] : committers_) {
    if (who.client != client.value()) continue;
    state.starts = false;
    state.lookup.reset();
    state.hidden.end_refusals(true);
    if (!state.present && !state.member_at) continue;
    state.present = false;
    state.ends_announcement(run_.world().now());
    state.expelled = times_expelled(who);
    state.rejoined.reset();
    state.member_at.reset();
    // The next process with the transactional id takes over the wait of a failed transaction.
    if (state.failing) continue;
    state.error = ErrorCode::kNone;
    run_.clients().history().committer_stopped(who, kNever);
  }
}

std::optional<PartitionRef> WireCommits::home_of(const Committer& who) const {
  return scenario::home_of(
      who.kind == Committer::Kind::kOffsets ? group::kOffsetsTopic : txn::kStateTopic, who.key,
      run_.driver().watch());
}

void WireCommits::look(history::History& history, const CannotConnect& cannot_connect) {
  const Instant now = run_.world().now();
  for (auto& [who, state] : committers_) {
    for (const auto& [line, pending] : state.pending)
      history.commit_waiter(who).waits(pending.since, now);
    if (!(state.present || state.starts) || !state.pending.empty()) continue;
    const std::optional<PartitionRef> home = home_of(who);
    state.unreachable = home && cannot_connect(NodeIndex(who.client), *home);
    // After a failed attempt a client looks for its coordinator before it tries again.
    const bool searches = (will_retry(state.error) && !state.cut_off) ||
                          (state.lookup && now - *state.lookup > kLate);
    if (!searches && !state.unreachable) continue;
    state.searches(now);
  }
}

std::optional<Instant> WireCommits::transaction_began(Ledger::Line line) const {
  const auto who = writing_.find(line);
  const auto state = who == writing_.end() ? committers_.end() : committers_.find(who->second);
  return state == committers_.end() ? std::nullopt : std::optional(state->second.began);
}

bool WireCommits::is_between_transactions(history::WriterId writer, PartitionRef ref) const {
  const std::optional<Committer>& who = run_.history().turns().at({writer, ref}).back().who;
  return who && !committers_.at(*who).open;
}

client::Blocker WireCommits::blocker(const Committer& who) const {
  using client::Blocker;
  const Committing& state = committers_.at(who);
  Blocker out{.kind = Blocker::Kind::kRetryBackoff,
              .role = who.kind == Committer::Kind::kOffsets
                          ? Blocker::Role::kGroupCoordinator
                          : Blocker::Role::kTransactionCoordinator,
              .error = state.error};
  if (state.pending.empty()) {
    const std::optional<PartitionRef> home = state.unreachable ? home_of(who) : std::nullopt;
    const checkers::PartitionState* partition = home ? run_.suite().state().find(*home) : nullptr;
    if (partition == nullptr || !partition->leader) return out;
    out.kind = Blocker::Kind::kConnection;
    out.node = partition->leader;
    return out;
  }
  out.kind = Blocker::Kind::kResponse;
  out.node = run_.world().node_id(state.pending.begin()->second.broker);
  return out;
}

}  // namespace logarium::lab
