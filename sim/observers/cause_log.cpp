#include "sim/observers/cause_log.hpp"

#include <algorithm>
#include <cstdlib>

#include "engine/base/note_client.hpp"
#include "engine/base/note_cluster.hpp"
#include "engine/base/note_group.hpp"
#include "engine/base/note_host.hpp"
#include "engine/base/note_security.hpp"
#include "engine/base/note_set.hpp"
#include "engine/base/note_transaction.hpp"
#include "engine/client/client_node.hpp"
#include "engine/metadata/image.hpp"
#include "engine/protocol/messages/consumer_group_heartbeat.hpp"
#include "engine/protocol/messages/find_coordinator.hpp"
#include "engine/protocol/messages/init_producer_id.hpp"
#include "engine/protocol/messages/join_group.hpp"
#include "engine/protocol/messages/list_offsets.hpp"
#include "engine/protocol/messages/offset_commit.hpp"
#include "engine/protocol/messages/offset_fetch.hpp"
#include "engine/protocol/messages/sasl_authenticate.hpp"
#include "engine/protocol/messages/sasl_handshake.hpp"
#include "engine/protocol/messages/sync_group.hpp"
#include "engine/server/server_node.hpp"
#include "sim/checkers/liveness.hpp"
#include "sim/observers/group_settings.hpp"

namespace logarium::run {
namespace {

constexpr Duration kLookInterval = milliseconds(100);
constexpr Duration kIdleLookInterval = milliseconds(250);  // while nobody waits
// While more parties wait, those with a steady cause are asked less often, and when the cluster
// changes.
constexpr std::size_t kManyParties = 500;
constexpr Duration kFullLookInterval = milliseconds(400);
constexpr NoteSet kOfClusterChanges =
    NoteSet::of<note::FaultBegan, note::FaultEnded, note::ProcessStarted, note::ProcessEnded,
                note::PartitionCommitted, note::ControllerActive, note::GroupStateChanged>();
constexpr Duration kWorthBlaming = milliseconds(200);
constexpr Duration kRefusalHolds = seconds(3);  // longer than the retry backoff of real clients

constexpr NoteSet kWithClues =
    NoteSet::of<note::ProcessEnded, note::MemberJoined, note::RebalanceStarted,
                note::RebalanceCompleted, note::ProducerIdAssigned, note::TransactionChanged,
                note::FaultBegan>();

// Whether no request of the client could reach a leader.
bool keeps_from_sending(const Cause& cause) {
  constexpr Why kWhys[] = {
      Why::kLeaderDown,      Why::kNoLeader,     Why::kNoMajority,         Why::kNoController,
      Why::kPartitioned,     Why::kSilentBroker, Why::kExpiredCertificate, Why::kSlowHandshake,
      Why::kUnauthenticated, Why::kNoEnsemble,   Why::kControllerFailover, Why::kStaleConnect,
      Why::kNotResumed,      Why::kLeaderPaused, Why::kQuorumSplit,        Why::kEnsembleCutOff,
      Why::kAllDown};
  return std::count(std::begin(kWhys), std::end(kWhys), cause.why) > 0;
}

template <class Items>
protocol::ErrorCode first_error_in(const Items& items, protocol::ErrorCode otherwise) {
  for (const auto& item : items) {
    if (item.error_code != protocol::ErrorCode::kNone) return item.error_code;
  }
  return otherwise;
}

// Of the responses that a consumer needs before it can fetch; empty for all others.
std::optional<protocol::ErrorCode> outcome_of_step(const Message& response) {
  using namespace protocol;
  if (is<JoinGroupResponse>(response)) return as<JoinGroupResponse>(response).error_code;
  if (is<SyncGroupResponse>(response)) return as<SyncGroupResponse>(response).error_code;
  if (is<ConsumerGroupHeartbeatResponse>(response))
    return as<ConsumerGroupHeartbeatResponse>(response).error_code;
  if (is<FindCoordinatorResponse>(response)) {
    const auto& found = as<FindCoordinatorResponse>(response);
    return first_error_in(found.coordinators, found.error_code);
  }
  if (is<OffsetFetchResponse>(response)) {
    const auto& offsets = as<OffsetFetchResponse>(response);
    return first_error_in(offsets.groups, offsets.error_code);
  }
  if (!is<ListOffsetsResponse>(response)) return std::nullopt;
  ErrorCode error = ErrorCode::kNone;
  for (const auto& topic : as<ListOffsetsResponse>(response).topics)
    error = first_error_in(topic.partitions, error);
  return error;
}

// A response does not say which quota throttles it: that of its API, or request_percentage, which
// delays by at most a second. Empty if both are possible.
std::string_view quota_behind(const Message& response, const server::ServerNode* broker) {
  const auto api = static_cast<protocol::ApiKey>(response.api_key());
  const std::string_view rate = api == protocol::ApiKey::kProduce ? metadata::kProducerByteRate
                                : api == protocol::ApiKey::kFetch
                                    ? metadata::kConsumerByteRate
                                    : metadata::kControllerMutationRate;
  if (milliseconds(response.throttle_ms()) > seconds(1)) return rate;
  const metadata::ImageRef image = broker == nullptr ? nullptr : broker->image();
  if (image == nullptr) return {};
  bool by_rate = false, by_requests = false;
  for (const auto [entity, values] : image->quotas()) {
    by_rate = by_rate || values->contains(std::string(rate));
    by_requests = by_requests || values->contains(std::string(metadata::kRequestPercentage));
  }
  if (by_rate == by_requests) return {};
  return by_rate ? rate : metadata::kRequestPercentage;
}

// A transactional producer sends nothing until its last transaction has ended, and that needs a
// marker in each of its partitions. So it still waits for a partition after its records have
// failed.
void add_blocked_transactions(const Scene& scene, ClientFeed& feed, const Blame& blame) {
  const Instant now = scene.world.now();
  history::History& history = feed.history();
  const auto add = [&](history::ClientId client, const std::string& transactional_id) {
    for (const PartitionRef ref : blame.blocking(transactional_id)) {
      const auto writer = history.find_writer(client, history.partitions().at(ref).topic);
      if (writer) history.waiter(*writer, ref).waits(now, now);
    }
  };
  for (const NodeIndex client : feed.transactions().waiting_before(now - kWorthBlaming)) {
    if (scene.state.node(client).up)
      add(client.value(),
          scene.world.application(client)->transaction_history()->transactional_id());
  }
  for (const auto& [who, waiter] : history.commit_waiters()) {
    if (who.kind == history::Committer::Kind::kTransactions &&
        waiter.waited_after(now - history::kStall))
      add(who.client, who.key);
  }
}

}  // namespace

void CauseLog::on_message(const world::EventView& event, const Message& message) {
  using protocol::ErrorCode;
  constexpr std::int8_t kTransactionKey = 1;
  if (protocol::is<protocol::FindCoordinatorRequest>(message) &&
      protocol::as<protocol::FindCoordinatorRequest>(message).key_type == kTransactionKey)
    producer_lookups_[NodeIndex(event.origin.node)] = event.number;
  const std::optional<ErrorCode> error = outcome_of_step(message);
  if (!error) return;
  const NodeIndex client = event.node;
  const auto api = static_cast<protocol::ApiKey>(message.api_key());
  // These are steps of the protocol.
  const bool usual = *error == ErrorCode::kNone || *error == ErrorCode::kMemberIdRequired ||
                     *error == ErrorCode::kRebalanceInProgress ||
                     *error == ErrorCode::kUnknownMemberId;
  if (!usual || injected_.contains({event.origin.event, static_cast<std::int16_t>(api)})) {
    Clues::Refusal& refusal = clues_.refusals[client];
    if (refusal.api != api) refusal = {api};
    refusal.error = *error;
    refusal.recurring.happened(event.time);
    refusal.of_producer =
        producer_lookups_.contains(client) && producer_lookups_.at(client) == event.origin.event;
  } else if (const auto last = clues_.refusals.find(client);
             last != clues_.refusals.end() && last->second.api == api) {
    clues_.refusals.erase(last);
  }
}

void CauseLog::on_producer_id(NodeIndex client, protocol::ErrorCode error, Instant now) {
  const bool known = producer_ids_.contains(client);
  if (!known && error == protocol::ErrorCode::kNone) return;
  if (!known) add({Party::Kind::kProducerId, client.value()}, {}, now);
  producer_ids_[client] = {now, error};
}

// Only a success shows that the error was over: since its last failure, the consumer has waited for
// nothing but its next commit.
void CauseLog::on_offset_commit(const Scene& scene, NodeIndex client, NodeIndex broker,
                                const Message& response) {
  const auto* library = dynamic_cast<const client::ClientNode*>(scene.world.node(client));
  const client::ClientSetup* setup = library == nullptr ? nullptr : library->setup();
  const auto* config = setup == nullptr ? nullptr : std::get_if<ConsumerConfig>(&setup->config);
  if (config == nullptr) return;
  const Instant now = scene.world.now();
  for (const auto& topic : protocol::as<protocol::OffsetCommitResponse>(response).topics) {
    const protocol::ErrorCode error = first_error_in(topic.partitions, {});
    if (error == protocol::ErrorCode::kNone) continue;
    Clues::RefusedCommits& refused = clues_.refused_commits[client];
    refused = {now, refused.in_a_row + 1, error};
    if (error == protocol::ErrorCode::kNotCoordinator)
      refused.wrong_broker = scene.world.node_id(broker);
    return;
  }
  const auto entry = clues_.refused_commits.extract(client);
  const Party party{Party::Kind::kOffsetCommit, client.value()};
  if (entry.empty() || seen_.find(party) == nullptr) return;
  const auto [last, in_a_row, error, wrong_broker] = entry.mapped();
  // An error that lasts decides the wait, and so does an application that polls less often.
  const Duration interval = milliseconds(config->auto_commit_interval_ms);
  const bool by_interval = config->enable_auto_commit && in_a_row == 1 &&
                           std::abs((now - last - interval).ns) < interval.ns / 4;
  const Advice advice = by_interval ? shorter("auto.commit.interval.ms", Advice::Scope::kClient,
                                              config->auto_commit_interval_ms, 100)
                                    : Advice{};
  std::vector<Phase>& phases = seen_.get(party).value;
  for (std::size_t i = phases.size(); i-- > 0 && phases[i].to >= last;) {
    const Phase whole = phases[i];
    // A later error, such as that of a lookup, has kept it from committing.
    if ((whole.cause.why != Why::kRefused && whole.cause.why != Why::kDenied) ||
        (whole.cause.error != error && !config->enable_auto_commit))
      continue;
    phases[i].from = std::max(whole.from, last);
    phases[i].cause = {Why::kNextCommit, {}, advice, whole.cause.error};
    if (whole.from < last)
      phases.insert(phases.begin() + static_cast<std::ptrdiff_t>(i),
                    {whole.from, last, whole.cause});
  }
}

void CauseLog::on_injected(const world::EventView& event, const Note& note) {
  constexpr std::size_t kOnTheirWayMax = 10'000;
  const note::ErrorInjected& injected = *note.get_if<note::ErrorInjected>();
  const auto error = static_cast<protocol::ErrorCode>(injected.error);
  // When the host has amended a response, it notes that in an event of its own, right afterwards.
  const bool sends = !event.effects->actions.empty();
  injected_[{sends ? event.number : event.number - 1, injected.api_key}] = error;
  if (injected_.size() > kOnTheirWayMax) injected_.erase(injected_.begin());
}

bool refuses_login(const Message& response) {
  using namespace protocol;
  if (is<SaslHandshakeResponse>(response)) {
    return as<SaslHandshakeResponse>(response).error_code != ErrorCode::kNone;
  }
  return is<SaslAuthenticateResponse>(response) &&
         as<SaslAuthenticateResponse>(response).error_code != ErrorCode::kNone;
}

void CauseLog::on_secured(const world::EventView& event, const Received& received) {
  using protocol::ApiKey;
  const NodeIndex peer(event.origin.node);
  const Message& message = *received.frame.body;
  if (message.direction() == Message::Direction::kRequest) {
    for (const Note& note : event.effects->notes) {
      const auto* denied = note.get_if<note::RequestDenied>();
      if (denied == nullptr || denied->api_key != message.api_key()) continue;
      clues_.denials[peer] = {event.time, static_cast<protocol::ErrorCode>(denied->error)};
    }
    return;
  }
  const auto api = static_cast<ApiKey>(message.api_key());
  if (api == ApiKey::kSaslAuthenticate || api == ApiKey::kSaslHandshake) {
    if (refuses_login(message)) clues_.unauthenticated[{event.node, peer}] = received.connection;
  } else if (const auto failed = clues_.unauthenticated.find({event.node, peer});
             failed != clues_.unauthenticated.end() && api != ApiKey::kApiVersions &&
             received.connection > failed->second) {
    clues_.unauthenticated.erase(failed);
  }
}

// A broker throttles a connection, so the throttle ends with it.
void CauseLog::follow_throttles(const Scene& scene, const world::EventView& event) {
  if (const auto* received = std::get_if<Received>(event.input)) {
    const Message* message = received->frame.body.get();
    if (message == nullptr || message->throttle_ms() <= 0) return;
    auto& [broker, until, quota] = clues_.throttles[event.node][received->connection];
    broker = NodeIndex(event.origin.node);
    quota = quota_behind(*message, checkers::server_at(scene.world, broker));
    until = std::max(until, event.time + milliseconds(message->throttle_ms()));
  } else if (const auto* closed = std::get_if<Disconnected>(event.input)) {
    clues_.throttles[event.node].erase(closed->connection);
  } else if (std::get_if<Started>(event.input) != nullptr) {
    clues_.throttles.erase(event.node);
  }
}

void CauseLog::on_event(const Scene& scene, const world::EventView& event, bool quotas) {
  if (quotas) follow_throttles(scene, event);
  const auto* received = std::get_if<Received>(event.input);
  if (const Message* message = received == nullptr ? nullptr : received->frame.body.get()) {
    const auto api = static_cast<protocol::ApiKey>(message->api_key());
    if (api != protocol::ApiKey::kFetch && api != protocol::ApiKey::kProduce)
      on_message(event, *message);
    if (api == protocol::ApiKey::kOffsetCommit &&
        protocol::is<protocol::OffsetCommitResponse>(*message))
      on_offset_commit(scene, event.node, NodeIndex(event.origin.node), *message);
    if (api == protocol::ApiKey::kInitProducerId &&
        protocol::is<protocol::InitProducerIdResponse>(*message)) {
      const auto error = protocol::as<protocol::InitProducerIdResponse>(*message).error_code;
      if (error != protocol::ErrorCode::kCoordinatorLoadInProgress)
        clues_.id_answers[event.node] = event.time;
      if (scene.world.application(event.node) == nullptr)
        on_producer_id(event.node, error, event.time);
    }
    const std::pair to{NodeIndex(event.origin.node), api};
    if (const auto fault = injected_.find({event.origin.event, static_cast<std::int16_t>(api)});
        fault != injected_.end()) {
      clues_.failures[event.node][to] = {event.time, fault->second};
      clues_.injected_errors[{event.node, fault->second}] = event.time;
    } else if (!clues_.failures.empty() && message->direction() != Message::Direction::kRequest &&
               clues_.failures_of(event.node).contains(to)) {
      clues_.failures[event.node][to].over = true;
    }
    if (!scene.world.options().security.super_user.empty()) on_secured(event, *received);
  }
  if (const auto* io = std::get_if<IoDone>(event.input); io && io->status == IoStatus::kNoSpace)
    clues_.full_disks[event.node] = event.time;
  if (event.lost != nullptr) {
    for (const world::LostMessage& lost : *event.lost) on_lost(scene, lost);
  }
  for (const Note& note : event.effects->notes) {
    if (kOfClusterChanges.has(note.index())) next_full_look_ = event.time;
    if (kWithClues.has(note.index())) on_note(scene, event.node, note);
    if (RenewedSessions::kNotes.has(note.index())) sessions_.on_note(scene, event.node, note);
    if (note.is<note::ErrorInjected>()) on_injected(event, note);
  }
}

void CauseLog::on_lost(const Scene& scene, const world::LostMessage& lost) {
  const NodeIndex from(lost.origin.node), to(lost.to);
  if (scene.driver.plan().model.network.mode == scenario::NetworkMode::kDatagram) {
    clues_.lost[{from, to}] = lost.time;
  }
  if (!lost.filtered) return;
  const bool request = lost.direction == Message::Direction::kRequest;
  const auto [sender, server] = request ? std::pair{from, to} : std::pair{to, from};
  Clues::Failure failure{lost.time};
  for (const auto& [other, last] : clues_.failures_of(sender)) {
    if (other.first == server && last.drops.last > failure.drops.last) failure.drops = last.drops;
  }
  failure.drops.happened(lost.time);
  clues_.failures[sender][{server, static_cast<protocol::ApiKey>(lost.api_key)}] = failure;
}

void CauseLog::on_note(const Scene& scene, NodeIndex node, const Note& note) {
  const auto* library = dynamic_cast<const client::ClientNode*>(scene.world.node(node));
  const client::ClientSetup* setup = library == nullptr ? nullptr : library->setup();
  if (const auto* ended = note.get_if<note::ProcessEnded>()) {
    next_look_ = scene.world.now();
    clues_.refusals.erase(node);
    clues_.refused_commits.erase(node);
    std::erase_if(clues_.unauthenticated,
                  [node](const auto& one) { return one.first.first == node; });
    clues_.failures.erase(node);
    for (auto& [sender, failures] : clues_.failures)
      std::erase_if(failures, [node](const auto& one) { return one.first.first == node; });
    if (scene.world.application(node) == nullptr) return;
    const auto member = members_.find(node);
    Clues::End& end = clues_.ends[node];
    end.orderly = ended->cause == note::EndCause::kClean;
    end.at = scene.world.now();
    if (member == members_.end()) return;
    end.holds_place = end.holds_place || !end.orderly || member->second.is_static;
    end.member = member->second.id;
    end.group = member->second.group;
    if (const checkers::GroupState* group = scene.state.groups().find(end.group))
      end.group_config = own_config(scene, group->name);
    members_.erase(member);
  } else if (const auto* joined = note.get_if<note::MemberJoined>(); joined && setup) {
    const auto& config = std::get<ConsumerConfig>(setup->config);
    const bool is_static = !config.group_instance_id.empty();
    members_[node] = {joined->group, joined->member, is_static};
    // A static member takes its own place again.
    const auto end = clues_.ends.find(node);
    if (is_static && end != clues_.ends.end()) end->second.holds_place = false;
  } else if (const auto* started = note.get_if<note::RebalanceStarted>()) {
    for (auto& [client, end] : clues_.ends) {
      if (end.member == started->member && puts_out(started->reason)) end.holds_place = false;
    }
  } else if (const auto* completed = note.get_if<note::RebalanceCompleted>()) {
    for (auto& [client, end] : clues_.ends) {
      if (end.group == completed->group) end.holds_place = false;
    }
  } else if (const auto* given = note.get_if<note::ProducerIdAssigned>(); given && setup) {
    clues_.producers[given->id] = {node, scene.world.incarnation(node),
                                   setup->producer_config()->transaction_timeout_ms};
  } else if (const auto* changed = note.get_if<note::TransactionChanged>()) {
    on_transaction(*changed, scene.world.now(), clock_lead(scene.world, node));
    // A transaction that outlived its process says nothing about those of the next one.
    const auto owner = clues_.producers.find(changed->producer);
    if (changed->cause == note::TransactionCause::kTimedOut && owner != clues_.producers.end() &&
        !scene.state.node(owner->second.node).up)
      clues_.aborted_by.erase(changed->transaction);
  } else if (note.is<note::FaultBegan>()) {
    next_look_ = scene.world.now();
  }
}

void CauseLog::on_transaction(const note::TransactionChanged& changed, Instant now, Duration lead) {
  using Reason = note::TransactionCause;
  using enum note::TransactionState;
  // A producer whose transaction has timed out is initialised anew, which is no second reason.
  if (changed.cause == Reason::kTimedOut) clues_.aborted_by[changed.transaction] = changed.cause;
  if (const auto due = clues_.due.find(changed.transaction);
      changed.cause == Reason::kTimedOut && due != clues_.due.end() && !due->second.decided) {
    clues_.aborted_early.erase(changed.transaction);
    if (now < due->second.at && lead - due->second.lead > kNotableSkew)
      clues_.aborted_early.insert(changed.transaction);
  }
  if (changed.cause == Reason::kNewProducer)
    clues_.aborted_by.emplace(changed.transaction, changed.cause);
  if (changed.cause == Reason::kExpired) clues_.expired_ids.insert(changed.transaction);
  if (changed.state == kCompleteCommit) {
    clues_.aborted_by.erase(changed.transaction);
    clues_.expired_ids.erase(changed.transaction);
  }
  const auto producer = clues_.producers.find(changed.producer);
  if (changed.state == kOngoing && producer != clues_.producers.end()) {
    clues_.due.try_emplace(
        changed.transaction,
        Clues::Due{now + milliseconds(producer->second.transaction_timeout_ms), false, lead});
  } else if (changed.state == kPrepareCommit || changed.state == kPrepareAbort) {
    if (Clues::Due& due = clues_.due[changed.transaction]; !due.decided) due = {now, true};
  } else if (changed.state != kPrepareEpochFence) {
    clues_.due.erase(changed.transaction);
  }
}

CauseLog::Party CauseLog::party_of(const history::Committer& who) {
  const bool offsets = who.kind == history::Committer::Kind::kOffsets;
  return {offsets ? Party::Kind::kOffsetCommit : Party::Kind::kTransaction, who.client};
}

void CauseLog::add(const Party& party, const Cause& found, Instant now) {
  Cause cause = found.why == Why::kUnknown && found.in_transit
                    ? Cause{Why::kSlowNetwork, found.in_transit, {}, {}, found.via, found.step}
                    : found;
  sessions_.add_to(cause, now);
  std::vector<Phase>& phases = seen_.get(party).value;
  if (phases.empty() || phases.back().cause != cause) phases.push_back({now, now, cause});
  phases.back().to = now;
  next_look_ = now + kLookInterval;
}

template <class Find>
void CauseLog::ask(const Party& party, Instant now, const Find& find) {
  ++asked_;
  std::vector<Phase>* known = full_look_ ? nullptr : &seen_.get(party).value;
  const bool steady = known != nullptr && !known->empty() && known->back().to >= last_look_ &&
                      now - known->back().from > history::kStall;
  if (!steady) return add(party, find(), now);
  known->back().to = now;
  next_look_ = now + kLookInterval;
}

// A real client's record may be waiting unseen; its timestamp will show that later.
void CauseLog::look_at_all_writers(const Scene& scene, const history::History& history,
                                   const Blame& blame) {
  const Instant now = scene.world.now();
  std::erase_if(producer_ids_, [&](const auto& one) {
    const auto& [client, last] = one;
    const bool over = last.error == protocol::ErrorCode::kNone || now - last.at > kRefusalHolds;
    Cause cause{Why::kRefused, {}, {}, last.error, {}, Cause::Step::kTransaction};
    if (last.error == protocol::ErrorCode::kCoordinatorLoadInProgress)
      cause = blame.without_ids({}).value_or(cause);
    add({Party::Kind::kProducerId, client.value()},
        over ? Cause{} : blame.or_setback(client, cause), now);
    return over;
  });
  for (const auto& [ref, partition] : history.partitions()) {
    const Instant next = next_look_;
    add({Party::Kind::kPartition, 0, ref}, blame.of_partition(ref), now);
    next_look_ = next;
    for (const auto& [writer, waiter] : partition.waiters) {
      const Party party{Party::Kind::kWriter, writer, ref};
      const NodeIndex client(history.writers()[writer].client);
      if (waiter.waited_after(last_look_)) {
        add(party, blame.or_setback(client, blame.of_write(writer, ref)), now);
        continue;
      }
      if (scene.world.application(client) != nullptr || partition.deleted) continue;
      const Cause cause = blame.of_write(writer, ref);
      const std::vector<Phase>* known = seen_.find(party);
      if (keeps_from_sending(cause)) {
        add(party, cause, now);
      } else if (known != nullptr && keeps_from_sending(known->back().cause)) {
        add(party, {}, now);
      }
    }
  }
}

// The history learns only later for which partitions records have waited for memory. So this looks
// at all of them, and less often the more there are.
void CauseLog::look_at_full_buffers(const history::History& history, const Blame& blame,
                                    Instant now) {
  constexpr Duration kPausePerPartition = microseconds(100);
  if (now < next_buffers_) return;
  next_buffers_ = now;
  for (history::WriterId id = 0; id < history.writers().size(); ++id) {
    const history::Writer& writer = history.writers()[id];
    const NodeIndex client(writer.client);
    if (!blame.is_full(client)) continue;
    for (const PartitionRef ref : history.partitions_of(writer.topic)) {
      const Party party{Party::Kind::kWriter, id, ref};
      const std::vector<Phase>* known = seen_.find(party);
      if (known == nullptr || known->back().to < now) add(party, blame.of_buffer(client, ref), now);
      next_buffers_ = next_buffers_ + kPausePerPartition;
    }
  }
}

void CauseLog::look(const Scene& scene, ClientFeed& feed, const RealClients* real) {
  using Kind = Party::Kind;
  const Instant now = scene.world.now();
  history::History& history = feed.history();
  clues_.stalled = feed.transactions().waiting_before(now - history::kStall);
  clues_.crashing = feed.crashing();
  const Blame blame(scene, history, clues_, real);
  next_look_ = now + kIdleLookInterval;
  full_look_ = std::exchange(asked_, 0) <= kManyParties || now >= next_full_look_;
  if (full_look_) next_full_look_ = now + kFullLookInterval;
  add_blocked_transactions(scene, feed, blame);
  const std::vector<history::History::Touched> touched = history.take_touched();
  if (real != nullptr) {
    look_at_all_writers(scene, history, blame);
  } else {
    for (const history::History::Touched& one : touched) {
      // A record may have failed right after the last look, at the same instant.
      if (!one.waiter->waited_after(last_look_ - Duration{1})) continue;
      ask({Kind::kWriter, one.writer, one.partition}, now, [&] {
        const NodeIndex client(history.writers()[one.writer].client);
        return blame.or_setback(client, blame.of_write(one.writer, one.partition));
      });
    }
  }
  look_at_full_buffers(history, blame, now);
  for (const PartitionRef ref : history.waiting_partitions()) {
    const history::Partition& partition = history.partitions().at(ref);
    for (const auto& [reader, reading] : partition.readings) {
      const bool stalls = reading.waiting && now - *reading.waiting >= kWorthBlaming;
      const bool lags = real == nullptr && reading.waiting && reading.backlog.oldest(now) > kBehind;
      if (!stalls && !lags) continue;
      const Cause cause = blame.of_read(reader, ref);
      if (stalls) add({Kind::kReader, reader, ref}, cause, now);
      // Of a real client's slowness the wire shows only the stalls.
      if (stalls && real != nullptr) add({Kind::kBacklog, reader, ref}, cause, now);
      if (!lags) continue;
      const Instant next = next_look_;
      add({Kind::kBacklog, reader, ref}, blame.of_backlog(reader, ref, cause), now);
      next_look_ = next;
    }
    const std::optional<Instant>& since = partition.unreplicated_since;
    if (since && now - *since >= kWorthBlaming)
      add({Kind::kLeader, 0, ref}, blame.of_replication(ref), now);
    if (partition.uncommitted.oldest(now) > kBehind)
      add({Kind::kReplication, 0, ref}, blame.of_replication(ref), now);
  }
  for (const auto& [who, waiter] : history.commit_waiters()) {
    // A real client's next attempt will show whether its transaction is waiting now.
    const bool may_wait = who.kind == history::Committer::Kind::kTransactions && waiter.failing();
    if (may_wait || waiter.waited_after(last_look_)) {
      ask(party_of(who), now, [&blame, committer = &who] { return blame.of_commit(*committer); });
    } else if (history.owes_commit(who)) {
      // Its next commit will show whether this time counts. That is no reason to look more often.
      const Instant next = next_look_;
      add(party_of(who), blame.of_commit(who), now);
      next_look_ = next;
    }
  }
  for (const NodeIndex client : feed.transactions().waiting_before(now - kWorthBlaming)) {
    add({Kind::kTransaction, client.value()}, blame.of_transaction(client), now);
  }
  last_look_ = now;
}

// A cause holds until the next look, and the first one of a wait holds from its beginning.
std::vector<CauseLog::Phase> CauseLog::phases(const Party& party,
                                              const history::Period& period) const {
  std::vector<Phase> out;
  if (const std::vector<Phase>* seen = seen_.find(party)) {
    auto phase = std::partition_point(seen->begin(), seen->end(),
                                      [&period](const Phase& one) { return one.to < period.from; });
    for (; phase != seen->end() && phase->from <= period.to; ++phase) {
      if (!out.empty()) out.back().to = phase->from;
      out.push_back({out.empty() ? period.from : phase->from, period.to, phase->cause});
    }
    // Some waits for a commit show only as they end.
    if (out.empty() && party.kind == Party::Kind::kOffsetCommit && phase != seen->end() &&
        phase->from - period.to <= history::kStall)
      out.push_back({period.from, period.to, phase->cause});
  }
  if (out.empty()) out.push_back({period.from, period.to, {}});
  return out;
}

}  // namespace logarium::run
