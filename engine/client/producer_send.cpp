// Producer, from batches to requests.

#include <algorithm>
#include <utility>

#include "engine/base/note_client.hpp"
#include "engine/client/producer.hpp"
#include "engine/config/narrow.hpp"
#include "engine/config/rules.hpp"

namespace logarium::client {
namespace {

// Earliest first at the front of a std:: heap.
constexpr auto later = [](const auto& a, const auto& b) {
  return a.when != b.when ? a.when > b.when : a.order > b.order;
};

}  // namespace

void Producer::add_due(Instant when, std::uint32_t slot, std::uint64_t number) {
  due_.push_back({when, next_due_++, slot, number});
  std::push_heap(due_.begin(), due_.end(), later);
}

void Producer::take_due(Context& c) {
  while (!due_.empty()) {
    const Due due = due_.front();
    if (due.when > c.now() && !batches_left_) return;
    const bool void_now = due.slot != kNoSlot && !partitions_[due.slot].waits(due.number);
    if (due.when > c.now() && !void_now) return;
    std::pop_heap(due_.begin(), due_.end(), later);
    due_.pop_back();
    if (due.slot != kNoSlot && !void_now) list(c, due.slot);
  }
}

std::optional<NodeId> Producer::leader_of(const Context& c, const PartitionQueue& queue) const {
  const PartitionInfo* info = c.metadata.find(queue.topic, queue.partition);
  return info == nullptr ? std::nullopt : info->leader;
}

Producer::Lane& Producer::lane_of(NodeId node) {
  const auto at = std::lower_bound(lanes_.begin(), lanes_.end(), node,
                                   [](const Lane& lane, NodeId n) { return lane.node < n; });
  if (at != lanes_.end() && at->node == node) return *at;
  Lane lane;
  lane.node = node;
  return *lanes_.insert(at, std::move(lane));
}

// Puts the partition into the lane of its leader, unless it is in one or has nothing to send.
void Producer::list(Context& c, std::uint32_t slot) {
  PartitionQueue& queue = partitions_[slot];
  if (queue.listed || queue.waiting.empty()) return;
  queue.listed = true;
  if (const auto leader = leader_of(c, queue)) {
    lane_of(*leader).ready.push_back(slot);
    lanes_idle_ = false;
  } else {
    strays_.push_back(slot);
    c.metadata.request_update(c.port);
  }
}

void Producer::list_all(Context& c) {
  for (std::uint32_t slot = 0; slot < partitions_.size(); ++slot) list(c, slot);
}

// Whether sequence numbers let the partition's first batch go (Kafka: RecordAccumulator,
// shouldStopDrainBatchesForPartition).
bool Producer::sequences_allow(const PartitionQueue& queue) const {
  if (queue.rewrite) return false;
  const OutBatch& first = queue.waiting.front();
  if (!first.has_sequence()) {
    if (queue.has_sent_batches() && queue.identity != identity_) return false;
    return !queue.unresolved.has_value();
  }
  const auto unsettled = queue.first_unsettled();
  return !unsettled || *unsettled == first.built->base_sequence;
}

bool Producer::sendable(std::uint32_t slot, const PartitionInfo& info, Instant now) const {
  const PartitionQueue& queue = partitions_[slot];
  if (queue.waiting.empty()) return false;
  const OutBatch& first = queue.waiting.front();
  if (first.retry_at > now && info.leader_epoch <= first.leader_epoch) return false;
  // With one request in flight order is kept without sequences, also across a change of leader.
  if (config_.max_in_flight_requests_per_connection == 1 && !queue.on_wire.empty()) return false;
  if (config_.enable_idempotence && !sequences_allow(queue)) return false;
  return !transactions_ || transactions_->may_send(slot);
}

bool Producer::has_lingered(const PartitionQueue& queue, Instant now) const {
  const OutBatch& first = queue.waiting.front();
  const bool lingered = now >= first.created + milliseconds(config_.linger_ms);
  const bool pressed = hurried() || !line_.empty();
  return first.full || first.attempts > 0 || queue.waiting.size() > 1 || lingered || pressed;
}

void Producer::let_linger(Lane& lane, std::uint32_t slot) {
  if (std::exchange(partitions_[slot].lingers_at, lane.node) != lane.node)
    lane.lingering.push_back(slot);
}

// Whether a request is due. If one batch is, the broker's other batches go along, however young
// they are (Kafka: RecordAccumulator.drainBatchesForOneNode).
bool Producer::gather(Context& c, Lane& lane) {
  bool due = false;
  for (std::size_t i = 0; i < lane.ready.size() && !due; ++i) {
    const PartitionQueue& queue = partitions_[lane.ready[i]];
    const PartitionInfo* info = c.metadata.find(queue.topic, queue.partition);
    due = info != nullptr && info->leader == lane.node && sendable(lane.ready[i], *info, c.now()) &&
          has_lingered(queue, c.now());
  }
  if (!due) return false;
  for (const std::uint32_t slot : lane.lingering) {
    PartitionQueue& queue = partitions_[slot];
    if (queue.lingers_at != lane.node) continue;
    queue.lingers_at.reset();
    if (!queue.waiting.empty() && !std::exchange(queue.listed, true)) lane.ready.push_back(slot);
  }
  lane.lingering.clear();
  return true;
}

void Producer::drain(Context& c) {
  if (!may_send() || std::exchange(lanes_idle_, true)) return;
  const auto idle = [](const Lane& one) {
    return one.ready.empty() && one.stalled_since == kNever;
  };
  for (std::size_t lane = 0; lane < lanes_.size(); ++lane) {
    while (!idle(lanes_[lane]) && send_one(c, lane)) {
    }
    if (!idle(lanes_[lane])) lanes_idle_ = false;
  }
}

// One request to the lane's broker with a batch of each ready partition, up to max.request.size.
bool Producer::send_one(Context& c, std::size_t index) {
  Lane& lane = lanes_[index];
  const Instant now = c.now();
  lane.stalled_since = lane.ready.empty() ? kNever : std::min(lane.stalled_since, now);
  if (lane.ready.empty() || lane.in_flight >= config_.max_in_flight_requests_per_connection) {
    return false;
  }
  if (!has_room(c, lane) || !connected(c, lane)) return false;
  lane.stalled_since = kNever;
  lane.request_full = false;
  const bool due = gather(c, lane);
  std::vector<SentBatch> chosen;
  std::vector<std::uint32_t> moved;
  std::int64_t bytes = 0;
  for (std::size_t left = lane.ready.size(); left > 0; --left) {
    const std::uint32_t slot = lane.ready.pop_front();
    PartitionQueue& queue = partitions_[slot];
    const PartitionInfo* info = c.metadata.find(queue.topic, queue.partition);
    if (info == nullptr || info->leader != lane.node) {
      queue.listed = false;
      moved.push_back(slot);
      continue;
    }
    if (const bool may = sendable(slot, *info, now); !may || !due) {
      if (may) let_linger(lane, slot);
      queue.listed = false;
      continue;
    }
    const std::int64_t size = weighed(queue.waiting.front().size_bytes());
    if (!chosen.empty() && bytes + size > config_.max_request_size) {
      lane.ready.push_front(slot);
      lane.request_full = true;
      break;
    }
    OutBatch batch = queue.waiting.pop_front();
    batches_left_ = true;
    prepare(queue, batch);
    batch.leader_epoch = info->leader_epoch;
    bytes += size;
    chosen.push_back({slot, batch.number, {}});
    queue.on_wire.push_back(std::move(batch));
    queue.listed = !queue.waiting.empty();
    if (queue.listed) lane.ready.push_back(slot);
  }
  const NodeId node = lane.node;
  for (const std::uint32_t slot : moved) list(c, slot);  // may add lanes: `lane` ends here
  if (chosen.empty()) return false;
  send_request(c, node, std::move(chosen));
  if (acks_ == 0 && config_.models_send_buffer) fill_send_buffer(c, lane_of(node), bytes);
  return true;
}

std::int64_t Producer::send_buffer() const {
  constexpr std::int64_t kLinuxMax = 3 << 20;  // of the 4 MiB of tcp_wmem
  constexpr std::int64_t kLinuxMin = 2304;
  return config_.send_buffer_bytes < 0 ? kLinuxMax : std::max(config_.send_buffer_bytes, kLinuxMin);
}

// A full buffer from which the broker reads nothing times out, as Kafka's unfinished send does.
bool Producer::has_room(Context& c, Lane& lane) {
  if (lane.unread < send_buffer()) return true;
  lane.full_since = std::min(lane.full_since, c.now());
  const Instant deadline = lane.full_since + milliseconds(config_.client.request_timeout_ms);
  if (deadline <= c.now()) {
    c.port.outbound.disconnect(c.step(), rpc::Peer{lane.node});
  } else if (lane.checked_at <= c.now()) {
    lane.checked_at = deadline;
    add_due(deadline, kNoSlot, 0);
  }
  return false;
}

// Only a full socket slows a producer with acks=0, and hosts have no limit on what they take. A
// broker handles a connection's requests in order, so the response to a probe shows that it has
// read what came before.
void Producer::fill_send_buffer(Context& c, Lane& lane, std::int64_t bytes) {
  constexpr std::int64_t kRequestOverhead = 60;
  constexpr Duration kNoTimeout = seconds(365 * 24 * 3600);
  lane.unread += bytes + kRequestOverhead;
  lane.unprobed += bytes + kRequestOverhead;
  if (lane.unread < send_buffer() && lane.unprobed < send_buffer() / 4) return;
  const auto probed = static_cast<std::uint64_t>(std::exchange(lane.unprobed, 0));
  c.port.send(rpc::Peer{lane.node}, rpc::api_versions_request(),
              Cookie{Machine::kProducer, kProbeReply, 0, probed}, {.timeout = kNoTimeout});
}

void Producer::probe_answered(Context& c, const rpc::Reply& reply) {
  Lane& lane = lane_of(reply.from.node);
  lane.unread -= static_cast<std::int64_t>(reply.cookie.value);
  lane.full_since = kNever;
  if (reply.outcome != rpc::Outcome::kAnswered) c.metadata.request_update(c.port);
}

// Whether the connection to the lane's broker is up. If not, run() is called again when it may be.
bool Producer::connected(Context& c, Lane& lane) {
  rpc::Outbound& outbound = c.port.outbound;
  const rpc::Peer peer{lane.node};
  if (outbound.status(peer) == rpc::Outbound::Status::kUp) return true;
  const Instant reachable = outbound.ready_at(peer, c.now());
  if (reachable == c.now()) {
    outbound.open(c.step(), peer, milliseconds(config_.client.request_timeout_ms));
  } else if (reachable == kNever) {
    c.metadata.request_update(c.port);
  } else if (std::exchange(lane.woken_at, reachable) != reachable) {
    add_due(reachable, kNoSlot, 0);
  }
  return false;
}

// Builds the batch; with idempotence it gets the partition's next sequence.
void Producer::prepare(PartitionQueue& queue, OutBatch& batch) {
  ++batch.attempts;
  if (batch.built && (batch.has_sequence() || !config_.enable_idempotence)) return;
  if (!config_.enable_idempotence) return build(queue, batch, {}, protocol::kNoSequence);
  if (queue.identity != identity_) {
    // Of an older epoch, and all of its batches have ended: sequences start anew.
    ENSURE(!queue.has_sent_batches());
    if (rules_.on(Rule::kRestartAllSequences)) queue.restart_sequences(identity_);
    queue.identity = identity_;
  }
  const Sequence sequence = queue.next_sequence;
  if (batch.built) {
    batch.stamp(identity_, sequence);
  } else {
    build(queue, batch, identity_, sequence);
  }
  queue.next_sequence = advance(sequence, batch.records());
}

void Producer::build(const PartitionQueue& queue, OutBatch& batch, ProducerIdentity identity,
                     Sequence sequence) {
  const auto plain = static_cast<std::int64_t>(batch.builder.size_bytes());
  batch.built = batch.builder.build(identity.id, identity.epoch, sequence);
  spare_ = std::exchange(batch.builder, {});
  if (codec_ == protocol::Codec::kNone) return;
  // With several sampled records it has lingered or filled up, as one batch of the exact run does.
  const std::int64_t batches = batch.records() == 1 ? config_.record_weight : 1;
  topics_[topic_index(queue.topic)].compression.observe(plain, batch.size_bytes(), batches);
}

void Producer::send_request(Context& c, NodeId node, std::vector<SentBatch> batches) {
  auto request = std::make_shared<protocol::ProduceRequest>();
  request->acks = acks_;
  request->timeout_ms = capped_int32(config_.client.request_timeout_ms);
  rpc::SendOptions options{.timeout = milliseconds(config_.client.request_timeout_ms)};
  if (acks_ == 0) options.response = rpc::SendOptions::Response::kNone;
  for (SentBatch& sent : batches) {
    PartitionQueue& queue = partitions_[sent.slot];
    OutBatch& batch = queue.on_wire.back();
    ENSURE(batch.number == sent.number);
    const TopicInfo* topic = c.metadata.find(queue.topic);
    ENSURE(topic != nullptr);
    batch.topic = sent.topic = topic->id;
    if (is_stand_in(topic->id)) options.version = kNewestProduceByName;
    protocol::ProduceRequest::TopicProduceData* data = nullptr;
    for (auto& known : request->topic_data) {
      if (known.name == queue.topic) data = &known;
    }
    if (data == nullptr) {
      request->topic_data.push_back({queue.topic, is_stand_in(topic->id) ? Uuid() : topic->id, {}});
      data = &request->topic_data.back();
    }
    data->partition_data.push_back({queue.partition.value(), protocol::Records{*batch.built}});
    c.step().note(note::BatchSent{{topic->id, queue.partition},
                                  batch.built->content(),
                                  batch.records(),
                                  batch.attempts,
                                  batch.built->base_sequence});
  }
  if (transactions_) {
    request->transactional_id = config_.transactional_id;
    if (const auto version = transactions_->produce_version()) options.version = version;
  }
  const std::uint64_t number = next_request_++;
  requests_.push_back({number, node, std::move(batches), c.now()});
  ++lane_of(node).in_flight;
  c.port.send(rpc::Peer{node}, std::move(request),
              Cookie{Machine::kProducer, kProduceReply, 0, number}, options);
}

void Producer::arm_timer(Context& c) {
  take_due(c);
  batches_left_ = false;
  Instant when = kNever;
  if (!due_.empty()) when = std::min(when, due_.front().when);
  if (!expiry_.empty()) when = std::min(when, expiry_.front().when);
  if (!line_.empty()) when = std::min(when, line_.front().deadline);
  if (!may_send() && !id_asked_ && id_allowed_at_ > c.now()) when = std::min(when, id_allowed_at_);
  if (transactions_) when = std::min(when, transactions_->next_deadline(c.now()));
  Timers& timers = c.step().timers();
  if (when == kNever) {
    timers.cancel(timer_);
  } else if (timers.deadline(timer_) != when) {
    timers.rearm(timer_, when, Cookie{Machine::kProducer, kWorkTimer, 0, 0});
  }
}

}  // namespace logarium::client
