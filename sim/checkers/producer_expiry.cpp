#include "sim/checkers/producer_expiry.hpp"

#include <algorithm>
#include <vector>

#include "engine/base/note_host.hpp"
#include "engine/base/note_replica.hpp"
#include "engine/protocol/error_code.hpp"
#include "engine/server/server_node.hpp"
#include "sim/checkers/cluster_state.hpp"
#include "sim/checkers/foreign_server.hpp"
#include "sim/checkers/liveness.hpp"
#include "sim/checkers/stored_batch.hpp"
#include "sim/world/world.hpp"

namespace logarium::checkers {
namespace {

// A leader's log at one of its events.
struct ExpiryCase {
  const Sends& sends;
  const world::World& world;
  const PartitionState& partition;
  const ReplicaState& leader;
  const ProducerExpiry& expiry;
  const EventAt& now;

  // Empty unless an idempotent producer sent it.
  [[nodiscard]] std::optional<SentBatch> sent(std::size_t at) const {
    const auto batch = sends.find(partition.ref, leader.entries[at].content);
    return batch && batch->idempotent ? batch : std::nullopt;
  }
  [[nodiscard]] bool expires(std::int64_t timestamp_ms) const {
    return expiry.may_have_expired(world, now, timestamp_ms);
  }
  [[nodiscard]] bool old_enough(std::size_t at) const {
    return sent(at)->idle_from_ms != 0 && expires(sent(at)->idle_from_ms);
  }
  // The batch before the log's last one from the same producer.
  [[nodiscard]] std::optional<std::size_t> before_last() const {
    std::size_t at = leader.entries.size() - 1;
    const NodeIndex producer = sent(at)->producer;
    while (at-- > 0) {
      if (sent(at) && sent(at)->producer == producer) return at;
    }
    return std::nullopt;
  }
  [[nodiscard]] std::int64_t sequence_after(std::size_t at) const {
    return sent(at)->written_as.value() + (leader.entries[at].next - leader.entries[at].base);
  }
  // A leader takes any sequence from a producer that it has forgotten. An earlier batch, whether it
  // was overtaken or is a retry, is out of order from then on.
  [[nodiscard]] std::vector<NodeIndex> overtaken_after_expiry() const {
    constexpr std::size_t kInFlightMax = 5;
    std::map<NodeIndex, std::vector<std::size_t>> places;
    for (std::size_t at = 0; at < leader.entries.size(); ++at) {
      if (const auto batch = sent(at)) places[batch->producer].push_back(at);
    }
    std::vector<NodeIndex> found;
    for (const auto& [producer, own] : places) {
      for (std::size_t i = std::max(own.size(), kInFlightMax + 1) - kInFlightMax; i < own.size();
           ++i) {
        if (sent(own[i])->written_as.value() != 0 && old_enough(own[i - 1]))
          found.push_back(producer);
      }
    }
    return found;
  }
};

}  // namespace

void ProducerExpiry::hear(const ClusterState& state, Sends& sends, const world::World& world,
                          const EventAt& at, const Note& note) {
  earliest_ = std::min(earliest_, WallTime{at.clocks.wall.ns - at.time.ns});
  const auto case_of = [&](const PartitionState& partition, const ReplicaState& leader) {
    return ExpiryCase{sends, world, partition, leader, *this, at};
  };
  if (const auto* appended = note.get_if<note::Appended>()) {
    if (appended->role != note::Role::kLeader) return;
    const PartitionState& partition = *state.find(appended->partition);
    const ReplicaState& leader = *partition.replica(state.node(at.node).id);
    if (leader.entries.empty() || leader.entries.back().sent == kNoContent) return;
    const SentBatch batch = sends.at(partition.ref, leader.entries.back().sent);
    if (!batch.idempotent) return;
    // Compaction may remove the batch before its time is needed.
    const auto stored = batch.idle_from_ms == 0
                            ? stored_batch(world, partition, leader, leader.entries.back())
                            : std::nullopt;
    if (stored && !stored->is_transactional())
      sends.set_idle_from(partition.ref, leader.entries.back().sent, stored->max_timestamp);
    const ExpiryCase write = case_of(partition, leader);
    // Most runs are too short for any id to expire, and need not search the log to know it.
    if (!batch.written_again && !write.expires(earliest_.unix_ms())) return;
    const std::optional<std::size_t> before = write.before_last();
    if (!before) {
      // The log may have dropped the producer's other batches, which are no older than a retry.
      if (write.old_enough(leader.entries.size() - 1))
        retries_.emplace(partition.ref, appended->leader_epoch, appended->base);
      return;
    }
    // After one such retry, those of the next batches are in sequence.
    const LogEntry previous = leader.entries[*before];
    const bool follows = previous.content != batch.content && explains(partition.ref, previous);
    if (!follows && !write.old_enough(*before)) return;
    if (batch.written_again)
      retries_.emplace(partition.ref, appended->leader_epoch, appended->base);
    const std::int64_t first = batch.written_as.value();
    if (first != 0 && first != write.sequence_after(*before))
      sends.refused_after_expiry(at.event, partition.ref, batch.producer);
  } else if (const auto* answered = note.get_if<note::ProduceAnswered>()) {
    const auto error = static_cast<protocol::ErrorCode>(answered->error);
    if (error != protocol::ErrorCode::kOutOfOrderSequenceNumber) return;
    const PartitionState* partition = state.find(answered->partition);
    const ReplicaState* leader = partition ? partition->replica(state.node(at.node).id) : nullptr;
    if (leader == nullptr) return;
    const ExpiryCase refusal = case_of(*partition, *leader);
    if (server_at(world, at.node) == nullptr || !refusal.expires(earliest_.unix_ms())) return;
    for (const NodeIndex producer : refusal.overtaken_after_expiry()) {
      sends.refused_after_expiry(at.event, partition->ref, producer);
    }
  } else if (note.is<note::MetadataApplied>()) {
    static_cast<void>(expired_until(world, at));  // it notices a new value
  } else if (note.is<note::ClockChanged>() || note.is<note::BecameLeader>() ||
             note.is<note::ReplicaOpened>()) {
    const Duration ahead{at.clocks.wall.ns - at.time.ns};
    Duration& most = most_ahead_.try_emplace(at.node, ahead).first->second;
    most = std::max(most, ahead);
  }
}

bool ProducerExpiry::may_have_expired(const world::World& world, const EventAt& at,
                                      std::int64_t timestamp_ms) const {
  const std::optional<std::int64_t> until_ms = expired_until(world, at);
  return until_ms && timestamp_ms <= *until_ms;
}

WallTime ProducerExpiry::latest_shown(const EventAt& at) const {
  const auto ahead = most_ahead_.find(at.node);
  if (ahead == most_ahead_.end()) return at.clocks.wall;
  return std::max(at.clocks.wall, WallTime{at.time.ns + ahead->second.ns});
}

// Asked at every append, and config_in_force() copies all configs.
std::optional<std::int64_t> ProducerExpiry::expired_until(const world::World& world,
                                                          const EventAt& at) const {
  const NodeIndex node = at.node;
  const std::int64_t now_ms = std::max<std::int64_t>(latest_shown(at).unix_ms(), 0);
  const server::ServerNode* server = server_at(world, node);
  const metadata::ImageRef image = server == nullptr ? nullptr : server->image();
  if (expirations_.size() <= node.value()) expirations_.resize(node.value() + 1);
  Expiration& known = expirations_[node.value()];
  if (known.incarnation)
    known.expired_until_ms = std::max(known.expired_until_ms, now_ms - known.ms);
  if (image == nullptr) {
    const BrokerConfig* config = broker_config_at(world, node);
    if (config == nullptr) return std::nullopt;
    return std::max(known.expired_until_ms, now_ms - config->producer_id_expiration_ms);
  }
  const Incarnation incarnation = world.incarnation(node);
  if (known.incarnation != incarnation || !image->configs().same_object(known.configs)) {
    known = {incarnation, image->configs(),
             config_in_force(world, node).broker.producer_id_expiration_ms, known.expired_until_ms};
  }
  return std::max(known.expired_until_ms, now_ms - known.ms);
}

bool ProducerExpiry::explains(PartitionRef partition, const LogEntry& entry) const {
  return retries_.contains({partition, entry.leader_epoch, entry.base});
}

}  // namespace logarium::checkers
