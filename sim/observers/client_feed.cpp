#include "sim/observers/client_feed.hpp"

#include <algorithm>
#include <string>
#include <typeinfo>

#include "engine/base/note_client.hpp"
#include "engine/base/note_cluster.hpp"
#include "engine/base/note_group.hpp"
#include "engine/base/note_host.hpp"
#include "engine/base/note_replica.hpp"
#include "engine/client/client_node.hpp"
#include "engine/client/command.hpp"
#include "engine/group/coordinator.hpp"
#include "engine/metadata/partition.hpp"
#include "engine/server/server_node.hpp"
#include "sim/checkers/liveness.hpp"
#include "sim/observers/denials.hpp"
#include "sim/scenario/clients.hpp"
#include "sim/workload/application.hpp"
#include "sim/workload/group_history.hpp"

namespace logarium::run {
namespace {

// Younger records cannot be part of a wait that is reported, unless they get older.
constexpr Duration kWorthAsking = milliseconds(200);

history::Outcome outcome_of(const client::ProduceResult& result) {
  const bool certain = result.certainty == client::ProduceResult::Certainty::kCertain;
  if (result.error == protocol::ErrorCode::kNone) {
    return certain ? history::Outcome::kAcked : history::Outcome::kUnanswered;
  }
  return certain ? history::Outcome::kFailed : history::Outcome::kUnknown;
}

const ProducerConfig* producer_config(const world::World& world, NodeIndex client) {
  const auto* setup = dynamic_cast<const client::ClientSetup*>(world.setup(client).get());
  return setup == nullptr ? nullptr : setup->producer_config();
}

Duration linger_of(const world::World& world, NodeIndex producer) {
  const ProducerConfig* config = producer_config(world, producer);
  return milliseconds(config == nullptr ? 0 : config->linger_ms);
}

// The content of the batch whose end the next of these notes tells.
std::uint64_t next_ended_batch(const std::vector<Note>& notes, std::size_t& at) {
  while (at < notes.size()) {
    const Note& note = notes[at++];
    if (const auto* acked = note.get_if<note::BatchAcked>()) return acked->content;
    if (const auto* failed = note.get_if<note::BatchFailed>()) return failed->content;
  }
  return 0;
}

// The deleted partition, if the topic was re-created with too few partitions to have this one.
std::optional<PartitionRef> left_out(const history::History& history, history::WriterId writer,
                                     PartitionRef ref) {
  const std::string& topic = history.writers()[writer].topic;
  const std::vector<PartitionRef>& present = history.partitions_of(topic);
  if (present.empty() || ref.partition.value() < std::ssize(present)) return std::nullopt;
  const std::optional<PartitionRef> last = history.newest({topic, ref.partition});
  return last && history.partitions().at(*last).deleted ? last : std::nullopt;
}

// The offset that OffsetFetch would return. A commit of this event does not count yet.
std::optional<Offset> replicated_offset(const Scene& scene, NodeIndex coordinator,
                                        const std::string& group,
                                        const checkers::PartitionState& partition) {
  const server::ServerNode* server = checkers::server_at(scene.world, coordinator);
  if (server == nullptr || server->groups() == nullptr) return std::nullopt;
  for (const auto& [index, shard] : server->groups()->shards()) {
    const auto* offsets = shard.offsets().of(group);
    if (offsets == nullptr) continue;
    const auto one = offsets->find({partition.promise.name, partition.ref.partition});
    if (one != offsets->end() && one->second.committed)
      return Offset(one->second.committed->offset);
  }
  return std::nullopt;
}

}  // namespace

ClientFeed::ClientFeed(const world::World& world, const scenario::Driver& driver)
    : clients_(world.size()) {
  std::map<std::string, history::ReaderId> groups;
  for (const auto& [node, index] : driver.roster().client_of) {
    const scenario::Client& model = driver.plan().model.clients[index];
    Client& client = clients_[node.value()];
    client.mirrors = model.part == scenario::ClientPart::kMirror;
    client.transfers = model.kind == scenario::ClientKind::kTransfers;
    if (model.kind != scenario::ClientKind::kConsumer) {
      client.writer = history_.add_writer(node.value(), model.topic);
      if (!model.has_keys() && !client.transfers && !client.mirrors)
        client.keys_from = model.topics;
      if (const ProducerConfig* config = producer_config(world, node);
          client.mirrors || (config != nullptr && config->partitioner_ignore_keys))
        keys_.watch(model.topic);
    }
    // An application that makes transfers reads only to restore its balances.
    if (model.kind != scenario::ClientKind::kConsumer && model.group.empty()) continue;
    const bool joins = !model.group.empty();
    if (const auto known = groups.find(model.group); known != groups.end()) {
      client.reader = known->second;
    } else {
      client.reader = history_.add_reader({joins ? model.group : world.name(node), model.group,
                                           joins, scenario::reads_committed(model)});
      if (joins) groups[model.group] = *client.reader;
    }
    history_.reader(*client.reader).clients.push_back(node.value());
  }
  to_reader_.resize(history_.readers().size());
}

void ClientFeed::on_event(const Scene& scene, const world::EventView& event) {
  const workload::Application* application = scene.world.application(event.node);
  if (application == nullptr) {
    if (event.effects->notes.empty()) return;
    name_partitions(scene.state, event.time);
    for (const Note& note : event.effects->notes) on_server_note(scene, event.node, note);
    return;
  }
  const workload::History* own = application->history();
  if (own == nullptr) return follow_resets(event);
  Client& client = clients_[event.node.value()];
  if (own->begun() > client.begun) count_sent(*own, event.node, event.time);
  if (client.reader) {
    Instant& since = to_reader_[*client.reader].since;
    if (since == kNever && event.input != nullptr) since = event.time;
    const auto* given = event.input == nullptr ? nullptr : std::get_if<CommandInput>(event.input);
    if (given != nullptr) on_command(scene, *given->command, *client.reader);
    if (given != nullptr && static_cast<const client::ClientCommand&>(*given->command).kind ==
                                client::CommandKind::kPoll)
      on_poll(scene, event.node, client);
    // A member that ends gives up its last poll, not one that this event brings.
    const workload::GroupHistory* member = application->group_history();
    if (member != nullptr && member->abandoned().size() > client.abandoned) {
      client.abandoned = member->abandoned().size();
      abandon_poll(scene, event.node, client);
    }
    for (const Note& note : event.effects->notes) on_reader_note(scene, event.node, note, client);
    if (member != nullptr) follow_commits(scene, event, client);
  }
  on_answers(scene, event, client);
  if (client.reader && own->polls().size() > client.polls)
    measure_end_to_end(*own, client, event.time);
  if (application->transaction_history() != nullptr) {
    transactions_.look(scene.world, event.node, event.time);
  }
  const bool ended = event.input == nullptr && !scene.state.node(event.node).up;
  if (!ended || !client.writer) return;
  const Duration retry = client.mirrors ? scenario::kMirrorRestart : Duration{};
  history_.writer_stopped(*client.writer, {last_look_, linger_of(scene.world, event.node), retry});
  client.refusing.reset();
}

// ---- partitions ---------------------------------------------------------------------------------

void ClientFeed::name_partitions(const checkers::ClusterState& state, Instant now) {
  const std::vector<checkers::PartitionState>& all = state.partitions();
  while (leaders_.size() < all.size()) {
    if (all[leaders_.size()].ref != kMetadataPartition) unnamed_.push_back(leaders_.size());
    leaders_.emplace_back();
  }
  if (unnamed_.empty()) return;
  std::erase_if(unnamed_, [&](std::size_t index) {
    const checkers::PartitionState& partition = all[index];
    const std::string& topic = partition.promise.name;
    if (topic.empty() || partition.deleted || !partition.exists()) return partition.deleted;
    if (metadata::is_internal(topic)) return true;
    history_.created(partition.ref, topic, now);
    keys_.created(history_, partition.ref);
    return true;
  });
}

void ClientFeed::on_server_note(const Scene& scene, NodeIndex node, const Note& note) {
  std::optional<PartitionRef> moved;
  if (const auto* committed = note.get_if<note::HighWatermarkMoved>()) {
    if (committed->role == note::Role::kLeader) moved = committed->partition;
  } else if (const auto* appended = note.get_if<note::Appended>()) {
    if (appended->role != note::Role::kLeader) return;
    follow_leader(scene, appended->partition);
    history_.log_grew(appended->partition, scene.world.now());
  } else if (const auto* leads = note.get_if<note::BecameLeader>()) {
    moved = leads->partition;
    follow_leader(scene, leads->partition);
  } else if (const auto* started = note.get_if<note::LogStartMoved>()) {
    if (history_.has(started->partition))
      history_.log_starts_at(started->partition, scene.state.find(started->partition)->ghost_start);
  } else if (const auto* compacted = note.get_if<note::SegmentCompacted>()) {
    if (history_.has(compacted->partition))
      history_.compacted(compacted->partition, compacted->next);
  } else if (const auto* commit = note.get_if<note::OffsetCommitted>()) {
    if (commit->generation < Generation(0)) on_reset(scene, node, *commit);
  } else if (const auto* rebalance = note.get_if<note::RebalanceStarted>()) {
    if (rebalance->reason == note::RebalanceReason::kSessionExpired)
      on_expired(scene, rebalance->member);
  } else if (const auto* deleted = note.get_if<note::TopicDeleted>()) {
    const auto& all = history_.partitions();
    auto at = all.lower_bound({deleted->topic, PartitionIndex(0)});
    for (; at != all.end() && at->first.topic == deleted->topic; ++at)
      history_.deleted(at->first, scene.world.now());
  }
  if (!moved || !history_.has(*moved)) return;
  const checkers::PartitionState& partition = *scene.state.find(*moved);
  if (std::exchange(leaders_[partition.index], partition.leader) != partition.leader) {
    history_.leader_changed(*moved);
  }
  history_.log_starts_at(*moved, partition.ghost_start);
  history_.committed_up_to(*moved, partition.ghost_end, scene.world.now());
  skip_invisible(scene.state, *moved);
}

void ClientFeed::follow_resets(const world::EventView& event) {
  if (const auto* given = std::get_if<CommandInput>(event.input)) {
    const auto* call = dynamic_cast<const client::AdminCall*>(given->command.get());
    if (call != nullptr && call->reset) resets_[given->id] = call->reset->group;
  }
  for (const Action& action : event.effects->actions) {
    if (const auto* answer = std::get_if<Answer>(&action)) resets_.erase(answer->command);
  }
}

void ClientFeed::on_reset(const Scene& scene, NodeIndex coordinator,
                          const note::OffsetCommitted& commit) {
  if (std::ranges::any_of(clients_, &Client::mirrors))
    checkpoints_[{commit.group, commit.partition}] = commit.offset;
  const auto reset = std::ranges::find(resets_, commit.group,
                                       [](const auto& one) { return group_ref(one.second); });
  const checkers::PartitionState* partition = scene.state.find(commit.partition);
  if (reset == resets_.end() || partition == nullptr) return;
  const auto& [command, group] = *reset;
  moved_[command] |= replicated_offset(scene, coordinator, group, *partition) != commit.offset;
  for (history::ReaderId id = 0; id < history_.readers().size(); ++id) {
    if (history_.readers()[id].group != group || history_.reading(id, commit.partition) == nullptr)
      continue;
    history_.offset_reset(id, commit.partition, commit.offset, partition->ghost_start);
    history_.goes_on_at(id, commit.partition, commit.offset, scene.world.now());
  }
}

void ClientFeed::follow_leader(const Scene& scene, PartitionRef ref) {
  if (!history_.has(ref)) return;
  const checkers::PartitionState& partition = *scene.state.find(ref);
  const auto* leader = partition.leader ? partition.replica(*partition.leader) : nullptr;
  if (leader != nullptr) history_.leader_has(ref, leader->log_end, scene.world.now());
}

void ClientFeed::skip_invisible(const checkers::ClusterState& state, PartitionRef ref) {
  const checkers::PartitionState* partition =
      state.transactions().active() ? state.find(ref) : nullptr;
  if (partition == nullptr) return;
  for (const auto& [id, reading] : history_.partitions().at(ref).readings) {
    if (!reading.waiting) continue;
    const history::Reader& reader = history_.readers()[id];
    // The ledger takes a node that it does not know as one that reads uncommitted records.
    const auto as = reader.read_committed ? std::nullopt : std::optional(NodeIndex(0));
    history_.nothing_to_read(id, ref,
                             state.transactions().next_visible(*partition, reading.next, as));
  }
}

// ---- producers ----------------------------------------------------------------------------------

std::set<history::WriterId> ClientFeed::keyless_writers() const {
  std::set<history::WriterId> found;
  const auto has_keys = [&](const std::string& topic) {
    for (history::WriterId id = 0; id < history_.writers().size(); ++id) {
      if (history_.writers()[id].topic == topic && !found.contains(id)) return true;
    }
    return false;
  };
  for (bool grew = true; std::exchange(grew, false);) {
    for (const Client& client : clients_) {
      if (client.keys_from && std::ranges::none_of(*client.keys_from, has_keys))
        grew |= found.insert(*client.writer).second;
    }
  }
  return found;
}

// An application numbers its records without gaps.
void ClientFeed::count_sent(const workload::History& own, NodeIndex node, Instant now) {
  Client& client = clients_[node.value()];
  history_.writer(*client.writer).sent += static_cast<std::int64_t>(own.begun() - client.begun);
  client.begun = own.begun();
  if (own.open().empty()) return;
  const workload::Uid last = own.open().back().uid;
  const std::size_t application = workload::application_of(last);
  if (application >= sent_.size()) {
    sent_.resize(application + 1);
    senders_.resize(application + 1);
  }
  senders_[application] = node;
  const std::uint64_t oldest = workload::counter_of(own.open().front().uid);
  while (sent_[application].size() <= workload::counter_of(last)) {
    sent_[application].add(now, oldest);
  }
}

std::optional<Instant> ClientFeed::sent_at(workload::Uid uid) const {
  const std::size_t application = workload::application_of(uid);
  const std::uint64_t counter = workload::counter_of(uid);
  if (application >= sent_.size() || counter >= sent_[application].size()) return std::nullopt;
  return sent_[application].at(counter);
}

// The copiers of a group take over each other's inputs, so they are one source. `transfers` writes
// one key to all partitions on purpose.
std::optional<KeyOrder::Place> ClientFeed::place_of(workload::Uid uid) const {
  constexpr std::uint32_t kFirstGroup = 1U << 16;
  const std::uint16_t application = workload::application_of(uid);
  const std::optional<NodeIndex> node =
      application < senders_.size() ? senders_[application] : std::nullopt;
  const Client* sender = node ? &clients_[node->value()] : nullptr;
  if (sender != nullptr && sender->transfers) return std::nullopt;
  if (const auto sent = sender != nullptr && sender->reader ? sent_at(uid) : std::nullopt)
    return KeyOrder::Place{kFirstGroup + *sender->reader, {*sent, uid}};
  return KeyOrder::Place{application, {Instant{0}, uid}};
}

void ClientFeed::on_answers(const Scene& scene, const world::EventView& event, Client& client) {
  std::size_t note = 0;
  for (const Action& action : event.effects->actions) {
    const auto* answer = std::get_if<Answer>(&action);
    const CommandResult* result = answer == nullptr ? nullptr : answer->result.get();
    if (result == nullptr) continue;
    if (client.writer && typeid(*result) == typeid(client::ProduceResult)) {
      const auto& batch = *static_cast<const client::ProduceResult*>(result);
      const bool placed = batch.partition.partition.value() >= 0;
      produced(batch, placed ? next_ended_batch(event.effects->notes, note) : 0, client,
               event.time);
      if (batch.base && scene.state.node(event.node).acks == 1) {
        history_.written_to_leader(batch.partition, *batch.base + std::ssize(batch.tags),
                                   event.time);
      }
    } else if (client.reader && typeid(*result) == typeid(client::PollResult)) {
      polled(scene, event.node, *static_cast<const client::PollResult*>(result), client);
    }
  }
}

void ClientFeed::produced(const client::ProduceResult& result, std::uint64_t content,
                          Client& client, Instant now) {
  const history::WriterId id = *client.writer;
  const history::Write write{.identity = content,
                             .order = workload::counter_of(result.tags.front()),
                             .base = result.base.value_or(Offset(-1)),
                             .records = static_cast<std::int32_t>(result.tags.size()),
                             .writer = id,
                             .error = static_cast<std::int16_t>(result.error),
                             .outcome = outcome_of(result)};
  const bool placed = result.partition.partition.value() >= 0 && !result.partition.topic.is_zero();
  history_.ended(placed ? std::optional(result.partition) : std::nullopt, write);
  history::Writer& writer = history_.writer(id);
  const bool failed_before = std::exchange(writer.last_error, write.error) != 0;
  const Instant since = sent_at(result.tags.front()).value_or(now);
  const bool refused = !placed && result.error == protocol::ErrorCode::kMessageTooLarge;
  if (refused) writer.oversized += write.records;
  follow_refusals(client, refused, now);
  if (write.outcome == history::Outcome::kAcked) {
    for (const workload::Uid uid : result.tags)
      writer.latency.add(now - sent_at(uid).value_or(now));
    history_.acknowledged(id, result.partition, since, now);
    if (failed_before) end_denial(history_, id);
  } else if (write.outcome == history::Outcome::kUnanswered) {
    history_.sent_without_acks(id, result.partition, since, now);
  } else if (placed) {
    const std::optional<PartitionRef> gone = left_out(history_, id, result.partition);
    history::Waiter& waiter = history_.waiter(id, gone.value_or(result.partition));
    const bool replaced = !gone && history_.partitions().at(result.partition).deleted &&
                          !history_.partitions_of(writer.topic).empty();
    if (!replaced) waiter.failed(since, now);
    waiter.last_error = write.error;
  } else if (result.error == protocol::ErrorCode::kTopicAuthorizationFailed) {
    begin_denial(history_, id, since, now);
  } else if (result.error == protocol::ErrorCode::kRequestTimedOut) {
    writer.blocked += write.records;
    // It could have gone to any partition.
    for (const PartitionRef ref : history_.destinations_of(writer.topic))
      history_.waiter(id, ref).failed(since, now);
  }
}

// A producer refuses a record that is too large before it has a partition. It waits for all of
// them once it has refused every record for as long as a wait takes.
void ClientFeed::follow_refusals(Client& client, bool refused, Instant now) {
  if (refused && !client.refusing) client.refusing = history::Period{now, now};
  if (!client.refusing) return;
  history::Period& refusing = *client.refusing;
  if (refused) refusing.to = now;
  if (refusing.length() > history::kStall) {
    for (const PartitionRef ref : history_.partitions_of(history_.writer(*client.writer).topic)) {
      history::Waiter& waiter = history_.waiter(*client.writer, ref);
      refused ? waiter.failed(refusing.from, now) : waiter.stop();
    }
  }
  if (!refused) client.refusing.reset();
}

void ClientFeed::look_at_producer(const Scene& scene, NodeIndex node, history::WriterId writer) {
  const Instant now = scene.world.now();
  const auto& open = scene.world.application(node)->history()->open();
  const Instant due =
      scene.world.paused(node) ? scene.world.application(node)->next_record_at() : kNever;
  if (due != kNever && due <= scene.world.clock(node).monotonic) {
    const Duration overdue = scene.world.clock(node).monotonic - due;
    for (const PartitionRef ref : history_.partitions_of(history_.writers()[writer].topic))
      history_.waiter(writer, ref).waits(now - overdue, now);
  }
  const Instant oldest = open.empty() ? now : sent_at(open.front().uid).value_or(now);
  const auto* library = dynamic_cast<const client::ClientNode*>(scene.world.node(node));
  if (now - oldest < kWorthAsking || library == nullptr) return;
  const auto queued = library->oldest_records();
  for (const auto& [ref, uid] : queued) {
    const checkers::PartitionState* partition = scene.state.find(ref);
    const Instant since = sent_at(uid).value_or(now);
    if (now - since < kWorthAsking) continue;
    const std::optional<PartitionRef> gone = left_out(history_, writer, ref);
    if (gone || (partition != nullptr && !partition->deleted))
      history_.waiter(writer, gone.value_or(ref)).waits(since, now);
  }
  if (!queued.empty()) return;
  // Without metadata, or if it was paused within a send, its records have no partition yet.
  for (const PartitionRef ref : history_.partitions_of(history_.writers()[writer].topic)) {
    history_.waiter(writer, ref)
        .waits(std::max(oldest, history_.partitions().at(ref).created), now);
  }
}

void ClientFeed::look(const Scene& scene) {
  last_look_ = scene.world.now();
  transactions_.pass_time(scene.world);
  for (std::uint32_t i = 0; i < clients_.size(); ++i) {
    Client& client = clients_[i];
    if (client.writer) {
      // An application begins a record before its client has an event for it.
      count_sent(*scene.world.application(NodeIndex(i))->history(), NodeIndex(i),
                 scene.world.now());
      look_at_producer(scene, NodeIndex(i), *client.writer);
    }
    if (client.processes_since) follow_poll(scene, NodeIndex(i), client);
    if (client.processes_since || !client.held.empty()) follow_pause(scene, NodeIndex(i), client);
    if (client.commits_since)
      commit_waiter(NodeIndex(i)).waits(*client.commits_since, scene.world.now());
  }
}

}  // namespace logarium::run
