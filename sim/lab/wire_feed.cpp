#include "sim/lab/wire_feed.hpp"

#include <algorithm>
#include <functional>

#include "engine/protocol/messages/fetch.hpp"
#include "sim/world/subjects.hpp"

namespace logarium::lab {
namespace {

using BlockerKind = client::Blocker::Kind;

// Records that were made within a shorter time are one burst, and no stream.
constexpr std::int64_t kStreamMs = 300;

bool is_of_handshake(const Message& response) {
  const auto api = static_cast<protocol::ApiKey>(response.api_key());
  return api == protocol::ApiKey::kApiVersions || api == protocol::ApiKey::kSaslHandshake ||
         api == protocol::ApiKey::kSaslAuthenticate;
}

bool may_name_leaders(const Message& response) {
  const auto api = static_cast<protocol::ApiKey>(response.api_key());
  return api == protocol::ApiKey::kMetadata || api == protocol::ApiKey::kProduce ||
         api == protocol::ApiKey::kFetch;
}

}  // namespace

WireFeed::WireFeed(run::Run& run, const Ledger& ledger) : run_(run), ledger_(ledger) {
  run.watch_real_clients(*this);
}

void WireFeed::opened(Ledger::Line line, const Client& client, NodeIndex broker) {
  Peer& peer = peers_[client.node];
  const Instant now = run_.world().now();
  if (now - peer.left <= history::kStall) peer.writing.merge(peer.suspended);
  peer.suspended.clear();
  // Its reconnect backoff was part of the wait.
  for (auto& [ref, writing] : peer.writing) {
    const bool continues =
        writing.unreachable_since && writing.has_work && now - writing.last < kLongestReconnect;
    if (!peer.lines.empty() || !continues) continue;
    history().waiter(writing.writer, ref).failed(*writing.unreachable_since, now);
  }
  if (peer.lines.empty()) {
    timestamps_.connected(client.node);
    unsent_.connected(client.node);
    // librdkafka closes its bootstrap connection just before it opens those to the brokers.
    if (timestamps_.started(client.node) == now || now - peer.started > kLate) peer.started = now;
  }
  peer.lines.emplace(line, Line{broker});
  clients_[line] = &client;
}

void WireFeed::requested(Ledger::Line line, const Ledger::Entry& entry, const Message& request) {
  const Client& client = *clients_.at(line);
  const NodeIndex broker = peers_[client.node].lines.at(line).broker;
  unsent_.requested(client, request);
  reads_.requested(line, client, broker, request);
  commits_.requested(line, client.node, broker, request);
  for (std::size_t i = entry.first; i < entry.first + entry.count; ++i) {
    timestamps_.sent(ledger_.attempts()[i], commits_.transaction_began(line));
    unsent_.sent(ledger_.attempts()[i]);
  }
  if (!world::has_response(request)) return end_attempts(entry);
  const bool fetch = protocol::is<protocol::FetchRequest>(request);
  const Duration held = milliseconds(
      fetch ? std::max(protocol::as<protocol::FetchRequest>(request).max_wait_ms, 0) : 0);
  peers_[client.node].lines.at(line).asked.push_back(
      {entry, run_.world().now() + held, static_cast<protocol::ApiKey>(request.api_key())});
}

void WireFeed::answered(Ledger::Line line, const Message& request, const Message& response) {
  const Client& client = *clients_.at(line);
  Line& own = peers_[client.node].lines.at(line);
  std::set<NodeIndex>& refusing = peers_[client.node].refusing;
  if (run::refuses_login(response)) {
    refusing.insert(own.broker);
  } else if (!own.answered &&
             !(!run_.world().options().security.super_user.empty() && is_of_handshake(response))) {
    own.answered = true;
    refusing.erase(own.broker);
  }
  peers_[client.node].timed_out.erase(own.broker);
  if (may_name_leaders(response)) peers_[client.node].unheard = false;
  peers_[client.node].answered = run_.world().now();
  end_attempts(own.asked.front().entry);
  const Instant due = own.asked.front().due;
  own.asked.pop_front();
  hear_denials(client.node, response);
  unsent_.answered(client, response);
  reads_.answered(line, client, request, response);
  commits_.answered(line, client.node, request, response);
  timestamps_.answered(client.node, response,
                       run_.world().now() - due > kLate ? std::optional(due) : std::nullopt);
}

void WireFeed::closed(Ledger::Line line, bool by_client) {
  const Client& client = *clients_.extract(line).mapped();
  Peer& peer = peers_[client.node];
  const Line own = std::move(peer.lines.extract(line).mapped());
  for (const Asked& asked : own.asked) end_attempts(asked.entry);
  const Instant now = run_.world().now();
  const Instant due = own.asked.empty() ? now : std::min(own.asked.front().due, now);
  // A client that closes while a response is overdue has probably timed out.
  const bool finished =
      by_client && now - due <= history::kStall && !peer.refusing.contains(own.broker);
  if (!finished && !own.asked.empty()) {
    timestamps_.broke(client.node, due);
    peer.timed_out.insert(own.broker);
    peer.unheard = true;
  }
  for (auto& [ref, writing] : peer.writing) {
    // Its stream is over, though another client with its client.id may stay connected.
    if (finished && writing.line == line && !writing.unacked && !cannot_connect(client.node, ref))
      writing.records = 1;
    if (by_client || leader_of(ref) != own.broker) continue;
    writing.interrupted = true;
    // Any other may go on to hold its next record back as it would have anyway.
    if (writing.is_steady() && now - writing.last <= history::kStall &&
        !held_back_.contains(writing.writer)) {
      timestamps_.interrupted(client.node, ref);
      writing.cut_short = true;
    }
  }
  reads_.closed(line, client,
                [&](PartitionRef ref) { return finished && !cannot_connect(client.node, ref); });
  commits_.closed(line);
  if (!by_client || !peer.lines.empty()) return;
  process_ended(client.node);
  const auto unreachable = std::bind_front(&WireFeed::cannot_connect, this);
  unsent_.left(client, peer.started, unreachable);
  for (const auto& [ref, writing] : peer.writing) {
    if (writing.has_work && !history().partitions().at(ref).deleted &&
        unreachable(client.node, ref))
      unsent_.left_waiting(client.node, history().partitions().at(ref).topic);
  }
  commits_.process_ended(client.node, peer.started, unreachable);
  if (!finished) return;
  for (const auto& [ref, writing] : std::exchange(peer.writing, {})) {
    // It may have given up and ended as planned, so a crash loop is only in doubt.
    if (writing.error != protocol::ErrorCode::kNone && !protocol::is_retriable(writing.error))
      history().waiter(writing.writer, ref).interrupt({.last_look = kNever});
    add_doubt(ref, writing, kNever);
    if (writing.has_work && writing.unreachable_since < peer.started)
      peer.suspended.emplace(ref, writing);
  }
  peer.left = now;
  timestamps_.left(client.node);
  reads_.left(client);
  commits_.left(client.node);
}

// ---- writes -------------------------------------------------------------------------------------

bool WireFeed::Writing::is_steady() const {
  return records >= 3 && last_ms - first_ms >= kStreamMs;
}

bool WireFeed::is_still_writing(const Peer& peer, PartitionRef ref) const {
  const auto writing = peer.writing.find(ref);
  return writing != peer.writing.end() &&
         run_.world().now() - writing->second.last <= kStillWriting;
}

void WireFeed::follow(const Attempt& attempt, history::WriterId writer, Instant since) {
  const Instant now = run_.world().now();
  Writing& writing = peers_[attempt.client->node].writing[attempt.partition];
  Duration& doubt = doubts_[{writer, attempt.partition}];
  const Duration unstamped = timestamps_.doubt(attempt);
  add_doubt(attempt.partition, writing, since);
  if (!writing.unreachable_since) doubt = doubt + unstamped;
  if (const Duration held = timestamps_.held_back(attempt); held.ns > 0) {
    doubt = doubt + held;
    held_back_[writer] = std::max(held_back_[writer], held);
  }
  if (const Duration unseen = timestamps_.latency_doubt(attempt); unseen.ns > 0) {
    Duration& longest = doubtful_latencies_[writer];
    longest = std::max(longest, unseen);
  }
  look_for_gap(attempt, writing);
  const bool streams = writing.records > 0 && now - writing.last <= kStillWriting;
  const protocol::Batch& batch = attempt.batch;
  writing = {
      .writer = writer,
      .last = now,
      .error = static_cast<protocol::ErrorCode>(attempt.error),
      .records = (streams ? writing.records : 0) + batch.record_count,
      .first_ms = streams ? writing.first_ms : std::max<std::int64_t>(batch.base_timestamp, 0),
      .last_ms = std::max<std::int64_t>(batch.max_timestamp, 0),
      .unacked = attempt.acks != 0 && attempt.outcome != Attempt::Outcome::kAcked,
      .line = attempt.line,
      .longest_gap_ms = streams ? std::max(writing.longest_gap_ms, writing.gap_ms(batch)) : 0};
  follow_processes(attempt, writing);
}

void WireFeed::follow_line(const Attempt& attempt, history::WriterId writer, Instant since) {
  const auto first =
      first_sent_
          .try_emplace({writer, attempt.partition, attempt.batch.base_timestamp}, attempt.sent)
          .first;
  since = std::max(since, first->second);
  history::Waiter& own = line_waiters_[{writer, attempt.partition}][attempt.line];
  if (attempt.outcome != Attempt::Outcome::kAcked && attempt.acks != 0)
    return own.waits(since, run_.world().now());
  own.succeeded(since, run_.world().now());
  // Another producer's batch may have the same timestamp as one that has failed.
  if (first->second == attempt.sent) first_sent_.erase(first);
}

void WireFeed::end_attempts(const Ledger::Entry& entry) {
  const Instant now = run_.world().now();
  for (std::size_t i = entry.first; i < entry.first + entry.count; ++i) {
    const Attempt& attempt = ledger_.attempts()[i];
    timestamps_.ended(attempt);
    if (!history().partitions().contains(attempt.partition)) continue;
    const NodeIndex client = attempt.client->node;
    const history::WriterId writer = history().add_writer(client.value(), *attempt.topic);
    const Instant since = timestamps_.tries_since(attempt);
    follow(attempt, writer, since);
    commits_.wrote(attempt, writer, since);
    if (attempt.outcome == Attempt::Outcome::kUnanswered) {
      history().sent_without_acks(writer, attempt.partition, since, now);
    } else if (attempt.outcome == Attempt::Outcome::kAcked) {
      history().acknowledged(writer, attempt.partition, since, now);
      if (attempt.acks == 1) {
        history().written_to_leader(attempt.partition, attempt.base + attempt.batch.record_count,
                                    now);
      }
      timestamps_.add_latencies(attempt, history().writer(writer).latency);
    } else {
      history().waiter(writer, attempt.partition).failed(since, now);
    }
    follow_line(attempt, writer, since);
  }
}

std::optional<NodeIndex> WireFeed::leader_of(PartitionRef ref) const {
  const checkers::ClusterState& state = run_.suite().state();
  const checkers::PartitionState* partition = state.find(ref);
  return partition != nullptr && partition->leader ? state.server_index(*partition->leader)
                                                   : std::nullopt;
}

bool WireFeed::cannot_connect(NodeIndex client, PartitionRef ref) const {
  const std::optional<NodeIndex> leader = leader_of(ref);
  if (!leader) return true;
  const Peer& peer = peers_.at(client);
  for (const auto& [id, line] : peer.lines) {
    if (line.broker == *leader && line.answered && !peer.timed_out.contains(*leader)) return false;
  }
  return is_down(*leader) || !run_.world().node(*leader)->listens(0) || is_cut_off(client, *leader);
}

bool WireFeed::is_down(NodeIndex server) const {
  const world::World& world = run_.world();
  return world.node(server) == nullptr || world.paused(server) ||
         world.certificate_expired(server) || world.handshake_delay(server).ns > 0;
}

bool WireFeed::is_cut_off(NodeIndex client, NodeIndex broker) const {
  return peers_.at(client).refusing.contains(broker) ||
         run_.world().obstacle(client, broker) > world::Obstacle::kDelay;
}

// Which partitions a client will write to is not known before it does.
void WireFeed::look_at_servers(const history::History& history) {
  if (run_.driver().faults_applied() == 0) return;
  for (NodeIndex node(0); node.value() < run_.world().size(); node = node.next()) {
    if (run_.world().kind(node) != world::NodeKind::kClient && is_down(node))
      timestamps_.server_is_down();
  }
  std::set<NodeIndex> leaders;
  for (const auto& [ref, partition] : history.partitions()) {
    const std::optional<NodeIndex> leader = leader_of(ref);
    if (leader && !is_down(*leader)) {
      leaders.insert(*leader);
    } else {
      timestamps_.lacks_leader(ref);
    }
  }
  const auto listens = [&world = run_.world()](NodeIndex broker) {
    const Node* node = world.node(broker);
    return node != nullptr && node->listens(0) && !world.certificate_expired(broker) &&
           world.handshake_delay(broker) < kLate;
  };
  if (std::ranges::none_of(run_.driver().roster().brokers, listens))
    timestamps_.no_broker_listens();
  for (const auto& peer : peers_) {
    const auto is_cut = [&](NodeIndex leader) { return is_cut_off(peer.first, leader); };
    if (std::any_of(leaders.begin(), leaders.end(), is_cut)) timestamps_.is_cut_off(peer.first);
  }
}

// No request shows the records that a client gives up while it has no connection.
void WireFeed::look_at_leader(history::History& history, NodeIndex client, PartitionRef ref,
                              Writing& writing) {
  const Instant now = run_.world().now();
  if (now - writing.last > kStillWriting || history.partitions().at(ref).deleted) return;
  if (!cannot_connect(client, ref)) return;
  if (!writing.unreachable_since || now - writing.last > history::kStall) {
    add_doubt(ref, writing, kNever);
    const std::int64_t span_ms = writing.last_ms - writing.first_ms;
    const bool streams = writing.is_steady();
    const std::int64_t silent_ms = (now - writing.last).whole_ms();
    writing.has_work = now - writing.last <= history::kStall
                           ? streams || writing.unacked
                           : streams && silent_ms / 3 <= span_ms / writing.records;
    if (commits_.is_between_transactions(writing.writer, ref)) writing.has_work = false;
    writing.unreachable_since = now;
  }
  writing.last = now;
  if (!writing.has_work) return;
  history.waiter(writing.writer, ref).waits(*writing.unreachable_since, now);
  if (writing.is_steady() && now - *writing.unreachable_since > history::kStall)
    unsent_.stream_waits(client, history.partitions().at(ref).topic, ref.partition);
}

void WireFeed::look(history::History& history) {
  const auto unreachable = [this](NodeIndex client, PartitionRef ref) {
    return cannot_connect(client, ref);
  };
  commits_.look(history, unreachable);
  timestamps_.look(unreachable);
  reads_.look(unreachable);
  look_at_servers(history);
  for (auto& [client, peer] : peers_) {
    for (auto& [ref, writing] : peer.writing) look_at_leader(history, client, ref, writing);
    if (!peer.lines.empty()) unsent_.look(client, peer.started, unreachable);
    for (const auto& [id, line] : peer.lines) {
      for (const Asked& asked : line.asked) {
        for (std::size_t i = 0; i < asked.entry.count; ++i) {
          const Attempt& attempt = ledger_.attempts()[asked.entry.first + i];
          if (!history.partitions().contains(attempt.partition)) continue;
          const history::WriterId writer = history.add_writer(client.value(), *attempt.topic);
          line_waiters_[{writer, attempt.partition}][id].waits(attempt.sent, run_.world().now());
          history.waiter(writer, attempt.partition)
              .waits(timestamps_.tries_since(attempt), run_.world().now());
        }
      }
    }
  }
}

// ---- what a client waits for --------------------------------------------------------------------

client::Blocker WireFeed::connecting(PartitionRef ref) const {
  const std::optional<NodeIndex> leader = leader_of(ref);
  if (!leader) return {BlockerKind::kMetadata};
  return {.kind = BlockerKind::kConnection, .node = run_.world().node_id(*leader)};
}

// Without new metadata it still tries the former leader, where the wire shows no connect.
std::optional<client::Blocker> WireFeed::former_leader(NodeIndex client, PartitionRef ref) const {
  const Peer& peer = peers_.at(client);
  const checkers::PartitionState* partition = run_.suite().state().find(ref);
  if (!peer.unheard || partition == nullptr) return std::nullopt;
  for (const NodeIndex broker : peer.timed_out) {
    const NodeId id = run_.world().node_id(broker);
    if (broker != leader_of(ref) &&
        (run_.world().silent(broker) ||
         run_.world().obstacle(client, broker) == world::Obstacle::kPartition) &&
        std::ranges::contains(partition->replicas, id))
      return client::Blocker{.kind = BlockerKind::kConnection, .node = id, .connects_again = true};
  }
  return std::nullopt;
}

client::Blocker WireFeed::write_blocker(NodeIndex client, PartitionRef ref) const {
  const Peer& peer = peers_.at(client);
  const auto writing = peer.writing.find(ref);
  const protocol::ErrorCode error =
      writing == peer.writing.end() ? protocol::ErrorCode::kNone : writing->second.error;
  for (const auto& [id, line] : peer.lines) {
    client::Blocker blocker{
        .kind = BlockerKind::kResponse, .node = run_.world().node_id(line.broker), .error = error};
    bool waits_here = false;
    for (const Asked& asked : line.asked) {
      const bool oldest = blocker.ahead.empty();
      for (std::size_t i = 0; i < asked.entry.count; ++i) {
        const PartitionRef partition = ledger_.attempts()[asked.entry.first + i].partition;
        waits_here = waits_here || partition == ref;
        if (ledger_.attempts()[asked.entry.first + i].acks == -1) blocker.all_acks = true;
        if (oldest) blocker.ahead.push_back(partition);
      }
    }
    if (!waits_here) continue;
    // The last error does not explain why this attempt takes long.
    if (run_.world().now() - line.asked.front().due > history::kStall) blocker.error = {};
    return blocker;
  }
  if (const auto former = former_leader(client, ref)) return *former;
  if (cannot_connect(client, ref)) return connecting(ref);
  // Until it has a connection to the leader, any request to a paused broker may hold it up.
  const bool linked =
      writing != peer.writing.end() && std::ranges::any_of(peer.lines, [&](const auto& one) {
        return one.second.broker == leader_of(ref);
      });
  for (const auto& [id, line] : peer.lines) {
    if (!linked && run_.world().paused(line.broker) && !line.asked.empty() &&
        line.asked.front().api != protocol::ApiKey::kFetch)
      return {.kind = BlockerKind::kResponse, .node = run_.world().node_id(line.broker)};
  }
  if (writing != peer.writing.end() && writing->second.interrupted)
    return {.kind = BlockerKind::kReconnectBackoff, .node = connecting(ref).node};
  // A process that has not written yet takes over the wait of its predecessor.
  const Written last = peer.written.contains(ref) ? peer.written.at(ref) : Written{};
  if (last.error == protocol::ErrorCode::kNone) return connecting(ref);
  return {.kind = BlockerKind::kRetryBackoff, .error = last.error};
}

client::Blocker WireFeed::read_blocker(NodeIndex client, PartitionRef ref) const {
  for (const auto& [id, line] : peers_.at(client).lines) {
    const std::optional<protocol::ErrorCode> error = reads_.fetches(id, ref);
    const auto is_fetch = [](const Asked& asked) { return asked.api == protocol::ApiKey::kFetch; };
    if (!error || std::none_of(line.asked.begin(), line.asked.end(), is_fetch)) continue;
    return {
        .kind = BlockerKind::kResponse, .node = run_.world().node_id(line.broker), .error = *error};
  }
  if (const auto former = former_leader(client, ref)) return *former;
  if (cannot_connect(client, ref)) return connecting(ref);
  constexpr auto kCoordinator = client::Blocker::Role::kGroupCoordinator;
  if (reads_.was_unstable(client, ref))
    return {.role = kCoordinator, .error = protocol::ErrorCode::kUnstableOffsetCommit};
  for (const auto& [id, line] : peers_.at(client).lines) {
    if (line.broker == leader_of(ref) &&
        std::ranges::count(line.asked, protocol::ApiKey::kListOffsets, &Asked::api) > 0)
      return {.kind = BlockerKind::kResponse, .node = run_.world().node_id(line.broker)};
    if (std::ranges::count(line.asked, protocol::ApiKey::kOffsetFetch, &Asked::api) > 0)
      return {.kind = BlockerKind::kResponse,
              .role = kCoordinator,
              .node = run_.world().node_id(line.broker)};
  }
  return {.error = reads_.last_error(client, ref)};
}

bool WireFeed::could_fetch(NodeIndex client, PartitionRef ref) const {
  return std::ranges::any_of(peers_.at(client).lines, [&](const auto& line) {
    return line.second.broker == leader_of(ref) && reads_.has_fetched(line.first, ref);
  });
}

bool WireFeed::connected(NodeIndex client) const {
  const auto peer = peers_.find(client);
  return peer != peers_.end() && !peer->second.lines.empty();
}

}  // namespace logarium::lab
