// Blame: what a producer's records wait for.
#include <algorithm>

#include "engine/client/client_node.hpp"
#include "engine/group/coordinator.hpp"
#include "engine/metadata/quotas.hpp"
#include "engine/replica/partition.hpp"
#include "engine/server/server_node.hpp"
#include "engine/txn/coordinator.hpp"
#include "engine/txn/records.hpp"
#include "sim/checkers/liveness.hpp"
#include "sim/observers/blame.hpp"
#include "sim/scenario/clients.hpp"
#include "sim/workload/transaction_history.hpp"

namespace logarium::run {
namespace {

using protocol::ErrorCode;

bool is_muted(const world::World& world, std::optional<NodeIndex> broker,
              const ProducerConfig& config) {
  const server::ServerNode* server = broker ? checkers::server_at(world, *broker) : nullptr;
  return server != nullptr && server->queued_writes(config.client.client_id) == rpc::Queue::kMuted;
}

// Empty unless the producer refuses its own records, and no other limit would.
Advice request_limit(const Scene& scene, const history::Writer& writer,
                     const ProducerConfig& config, const replica::Partition* led) {
  constexpr std::int64_t kOverheadBytes = 200;  // a key, and the headers of record and batch
  const scenario::Model& model = scene.driver.plan().model;
  if (led == nullptr || model.sample > 1 || writer.oversized == 0 ||
      static_cast<ErrorCode>(writer.last_error) != ErrorCode::kMessageTooLarge)
    return {};
  const scenario::Client& own =
      model.clients[scene.driver.roster().client_of.at(NodeIndex(writer.client))];
  const log::Config& limits = *led->log().identity().config;
  const bool fits_compressed =
      config.compression_type != "none" && limits.codec != protocol::Codec::kNone &&
      scenario::random_bytes_of(own) + own.value_size.value() / 16 + kOverheadBytes <
          limits.max_message_bytes;
  const std::int64_t most = std::min<std::int64_t>(
      config.buffer_memory,
      fits_compressed ? std::max<std::int64_t>(limits.max_message_bytes, 2 * own.value_size.value())
                      : limits.max_message_bytes);
  if (own.kind != scenario::ClientKind::kProducer || config.batch_size > config.buffer_memory ||
      std::max(own.value_size.value() + kOverheadBytes, config.max_request_size) >= most)
    return {};
  return {"max.request.size", Advice::Scope::kClient, config.max_request_size, most};
}

// Whether a request that waits for this reason holds up later ones to that leader.
bool blocks_connection(const Cause& cause, std::optional<NodeIndex> leader) {
  const bool unanswered = cause.why == Why::kPartitioned || cause.why == Why::kSilentBroker ||
                          cause.why == Why::kDeadConnection || cause.why == Why::kRetransmission;
  return unanswered ? cause.node == leader : !is_under_min_isr(cause.why);
}

}  // namespace

// A transaction also needs its coordinator's log, and that of its group.
Cause Blame::with_needed_logs(NodeIndex producer, Cause cause) const {
  const client::ClientNode* node = library(producer);
  if (node == nullptr || cause.advice.setting != "min.insync.replicas") return cause;
  const std::string& id = node->setup()->producer_config()->transactional_id;
  const auto trouble_in = [this](const PartitionState* log) {
    return log == nullptr ? std::nullopt : unserved(*log, true);
  };
  if (id.empty()) return cause;
  if (const std::optional<Cause> own = trouble_in(home(txn::kStateTopic, id));
      own && own->advice.setting != cause.advice.setting) {
    cause.advice.partner = own->advice.setting;
    cause.advice.partner_value = own->advice.value;
    cause.advice.other = std::min(cause.advice.other, own->advice.other);
    if (own->advice.setting != "transaction.state.log.min.isr") cause.advice = {};
  }
  const ConsumerConfig* member = consumer_config(producer);
  if (member != nullptr && cause.advice.scope == Advice::Scope::kTopic &&
      trouble_in(home(group::kOffsetsTopic, member->group_id)))
    cause.advice = {};
  return cause;
}

// Without a partition: of whatever its transaction waits for.
Cause Blame::of_producer(NodeIndex client, const PartitionState* partition) const {
  if (scene_.world.paused(client)) return {Why::kPausedClient, client};
  const client::ClientNode* node = library(client);
  if (node == nullptr) return {};
  const ProducerConfig& config = *node->setup()->producer_config();
  const auto ref = partition == nullptr ? std::nullopt : std::optional(partition->ref);
  Request request{client,
                  node->write_blocker(ref, scene_.world.clock(client).monotonic),
                  partition,
                  &config.client,
                  config.acks_number() == -1,
                  Message::Direction::kRequest};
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
    const bool gone = request.partition == nullptr
                          ? request.blocker.partition.has_value()
                          : request.partition->deleted || request.partition->replicas.empty();
    if (gone) request.partition = nullptr;
    cause = follow(request);
    const bool unplaced =
        !request.blocker.partition && request.blocker.error == ErrorCode::kUnknownTopicOrPartition;
    if ((gone || unplaced) && cause.why == Why::kNoMetadata) {
      cause = {Why::kRefused, {}, {}, ErrorCode::kUnknownTopicOrPartition};
      if (unplaced) cause.detail = "send() waits for a topic or partition that the metadata lacks";
    }
    const bool elsewhere = request.partition != nullptr && request.partition != partition;
    if (elsewhere && !cause.via) cause.via = request.partition->ref;
  }
  // No response tells a producer with acks=0 of its quota.
  if (config.acks_number() == 0 && is_vague(cause) && request.partition != nullptr &&
      is_muted(scene_.world, leader_of(*request.partition), config))
    return {.why = Why::kThrottled, .detail = metadata::kProducerByteRate};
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
      return in_step(with_needed_logs(client, *trouble), Cause::Step::kTransaction);
    if (auto waits = unverified(request, config.transactional_id)) return *waits;
    if (cause.error == ErrorCode::kConcurrentTransactions)
      return failing_markers(config.transactional_id).value_or(cause);
  }
  return with_needed_logs(client, cause);
}

Cause Blame::of_write(history::WriterId id, PartitionRef ref) const {
  const history::Writer& writer = history_.writers()[id];
  const NodeIndex client(writer.client);
  const PartitionState* partition = scene_.state.find(ref);
  if (partition == nullptr) return {Why::kNoMetadata};
  if (scene_.world.application(client) == nullptr) {
    const client::Blocker blocker = real_->write_blocker(client, ref);
    if (blocker.error == protocol::ErrorCode::kConcurrentTransactions) {
      for (const auto& [who, waiter] : history_.commit_waiters()) {
        const bool own =
            who.kind == history::Committer::Kind::kTransactions && who.client == client.value();
        if (auto markers = own ? failing_markers(who.key, nullptr) : std::nullopt) return *markers;
      }
    }
    const bool replicated = blocker.all_acks || scene_.state.node(client).acks.value_or(-1) == -1;
    return follow({client, blocker, partition, nullptr, replicated, Message::Direction::kRequest});
  }
  const Cause cause = of_producer(client, partition);
  // Its transaction cannot end without this very partition.
  if (cause.via == ref && cause.step == Cause::Step::kTransaction)
    return with_needed_logs(client, of_high_watermark(ref));
  // Its records wait for memory, unless they share a connection with those that use it up.
  const PartitionState* other =
      cause.via && cause.step == Cause::Step::kRecords ? scene_.state.find(*cause.via) : nullptr;
  const std::optional<NodeIndex> leader = leader_of(*partition);
  if (other != nullptr && is_full(client) &&
      (other->leader != partition->leader || !blocks_connection(cause, leader)))
    return of_buffer(client, ref);
  const bool healthy =
      cause.why == Why::kUnknown ||
      (cause.why == Why::kFollower && cause.advice.setting.empty() && leader && runs(*cause.node) &&
       !unwritable(partition) && !silent(*leader, *cause.node));
  if (auto limit = healthy ? write_limit(id, *partition) : std::nullopt) return *limit;
  // The producer refused the record itself, or has given its batch up already.
  if (cause.why != Why::kUnknown && cause.why != Why::kLinger) return cause;
  std::int16_t error = writer.last_error;
  // Its last record may have gone to another partition.
  if (const auto& waiters = history_.partitions().at(ref).waiters;
      error == 0 && waiters.contains(id) && waiters.at(id).failing())
    error = waiters.at(id).last_error;
  if (error == 0)
    return cause.why == Why::kUnknown && !cause.in_transit ? of_buffer(client, ref) : cause;
  Advice advice;
  if (const client::ClientNode* node = library(client); node != nullptr && leader)
    advice = request_limit(scene_, writer, *node->setup()->producer_config(),
                           checkers::partition_at(scene_.world, ref, *leader));
  const bool in_transaction =
      scene_.world.application(client)->transaction_history() != nullptr && advice.setting.empty();
  if (const Cause more = in_transaction ? of_transaction(client) : Cause{};
      more.why != Why::kUnknown)
    return more;
  return {Why::kRefused, {}, advice, static_cast<ErrorCode>(error)};
}

bool Blame::is_full(NodeIndex producer) const {
  const client::ClientNode* node = library(producer);
  return node != nullptr && node->buffer_is_full();
}

// More memory does not help records that would then wait for their own partition.
Cause Blame::of_buffer(NodeIndex producer, PartitionRef ref) const {
  if (!is_full(producer)) return {};
  const ProducerConfig& config = *library(producer)->setup()->producer_config();
  if (const PartitionState* partition = scene_.state.find(ref); partition && !partition->deleted) {
    const bool replicated = config.acks_number() == -1;
    if (auto cause = unserved(*partition, replicated)) return with_needed_logs(producer, *cause);
    if (auto cause = silent(producer, *leader_of(*partition))) return *cause;
    if (auto cause = replicated ? absent_follower(*partition) : std::nullopt) return *cause;
  }
  if (auto cause = sparse_batches(producer)) return *cause;
  const std::int64_t bytes = config.buffer_memory;
  return {Why::kBufferFull, {}, {"buffer.memory", Advice::Scope::kClient, bytes, 16 * bytes}};
}

}  // namespace logarium::run
