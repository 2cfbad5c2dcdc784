// Producer, from calls to batches.

#include "engine/client/producer.hpp"

#include <algorithm>
#include <ranges>
#include <utility>

#include "engine/protocol/codec.hpp"

namespace logarium::client {
namespace {

protocol::Codec codec_of(const std::string& name) {
  if (name == "gzip") return protocol::Codec::kGzip;
  if (name == "snappy") return protocol::Codec::kSnappy;
  if (name == "lz4") return protocol::Codec::kLz4;
  if (name == "zstd") return protocol::Codec::kZstd;
  return protocol::Codec::kNone;
}

}  // namespace

Producer::Producer(const ProducerConfig& config, const Rules& rules)
    : config_(config),
      rules_(rules),
      acks_(config.acks_number()),
      backoff_{milliseconds(config.client.retry_backoff_ms),
               milliseconds(config.client.retry_backoff_max_ms)},
      codec_(codec_of(config.compression_type)) {
  if (!config.transactional_id.empty()) transactions_.emplace(config, rules);
}

void Producer::produce(Context& c, CommandId id, std::shared_ptr<const Produce> call) {
  InLine in_line;
  in_line.command = id;
  in_line.call = std::move(call);
  in_line.deadline = c.now() + milliseconds(config_.max_block_ms);
  in_line.metadata_version = c.metadata.version();
  ErrorCode error = transactions_ ? transactions_->refusal() : ErrorCode::kNone;
  if (closing_ || fatal_) error = fatal_.value_or(ErrorCode::kInvalidRequest);
  if (error != ErrorCode::kNone) {
    for (const ProduceRecord& record : in_line.call->records) {
      refuse(c, in_line, record.tag, error);
    }
    return;
  }
  const std::size_t topics_before = topics_.size();
  in_line.topic = topic_index(in_line.call->topic);
  if (topics_.size() > topics_before) c.metadata.want(c.port, in_line.call->topic);
  line_.push_back(std::move(in_line));
  run(c);
}

void Producer::flush(Context& c, CommandId id) {
  flushes_.push_back(id);
  list_all(c);
  run(c);
}

void Producer::close(Context& c) {
  closing_ = true;
  if (transactions_) transactions_->close();
  list_all(c);
  run(c);
}

void Producer::abort(Context& c) {
  closing_ = true;
  give_up_all(c, ErrorCode::kRequestTimedOut);
}

void Producer::refuse_line(Context& c, ErrorCode error) {
  while (!line_.empty()) {
    const InLine in_line = line_.pop_front();
    for (std::size_t i = in_line.next; i < in_line.call->records.size(); ++i) {
      refuse(c, in_line, in_line.call->records[i].tag, error);
    }
  }
}

void Producer::give_up_all(Context& c, ErrorCode error) {
  refuse_line(c, error);
  for (PartitionQueue& queue : partitions_) {
    while (!queue.on_wire.empty()) {
      OutBatch batch = *queue.take_from_wire(queue.on_wire.front().number);
      batch.maybe_in_log = true;
      answer_failed(c, queue, batch, error);
    }
    while (!queue.waiting.empty()) {
      answer_failed(c, queue, queue.waiting.pop_front(), error);
    }
  }
}

void Producer::on_timer(Context& c, Cookie cookie) {
  if (cookie.what != kWorkTimer) return;
  timer_ = TimerHandle{};
  run(c);
}

void Producer::on_metadata(Context& c) {
  // Leaders may have moved: every listed partition goes to the lane of its present leader.
  std::vector<std::uint32_t> slots = std::move(strays_);
  strays_.clear();
  for (Lane& lane : lanes_) {
    while (!lane.ready.empty()) slots.push_back(lane.ready.pop_front());
  }
  for (const std::uint32_t slot : slots) {
    partitions_[slot].listed = false;
    list(c, slot);
  }
  // A new leader ends the backoff of a retry.
  for (std::uint32_t slot = 0; slot < partitions_.size(); ++slot) {
    const Ring<OutBatch>& waiting = partitions_[slot].waiting;
    if (!waiting.empty() && waiting.front().retry_at > c.now()) list(c, slot);
  }
  run(c);
}

// Everything that may be done now, in an order in which nothing has to be done twice.
void Producer::run(Context& c) {
  take_due(c);
  // A call that may not wait at all is already due, and still gets its one attempt.
  if (config_.max_block_ms == 0) admit(c);
  expire_line(c);
  expire_batches(c);
  admit(c);
  if (transactions_) run_transactions(c);
  maybe_resolve(c);
  maybe_bump(c);
  ask_for_id(c);
  drain(c);
  finish_flushes(c);
  arm_timer(c);
}

void Producer::admit(Context& c) {
  while (!line_.empty()) {
    InLine& front = line_.front();
    const auto count = static_cast<std::uint32_t>(front.call->records.size());
    while (front.next < count) {
      if (append(c, front, front.call->records[front.next]) == Admitted::kWait) return;
      ++front.next;
    }
    line_.pop_front();
  }
}

void Producer::expire_line(Context& c) {
  while (!line_.empty() && line_.front().deadline <= c.now()) {
    const InLine late = line_.pop_front();
    for (std::size_t i = late.next; i < late.call->records.size(); ++i) {
      reject(c, late, late.call->records[i].tag, ErrorCode::kRequestTimedOut);
    }
  }
}

void Producer::refuse(Context& c, const InLine& from, std::uint64_t tag, ErrorCode error) {
  auto result = std::make_shared<ProduceResult>();
  result->partition = {kZeroUuid, PartitionIndex(-1)};
  result->error = error;
  result->tags.push_back(tag);
  c.step().act(Answer{from.command, std::move(result)});
}

void Producer::reject(Context& c, const InLine& from, std::uint64_t tag, ErrorCode error) {
  refuse(c, from, tag, error);
  if (transactions_) transactions_->send_failed(c, error);
}

bool Producer::hurried() const {
  return closing_ || !flushes_.empty() || (transactions_ && transactions_->committing());
}

protocol::BatchBuilder Producer::new_builder() {
  protocol::BatchOptions options;
  options.codec = codec_;
  if (transactions_) options.kind = protocol::BatchOptions::Kind::kTransactional;
  spare_.restart(options);
  return std::exchange(spare_, {});
}

std::uint32_t Producer::topic_index(const std::string& name) {
  for (std::size_t i = 0; i < topics_.size(); ++i) {
    if (topics_[i].name == name) return static_cast<std::uint32_t>(i);
  }
  const bool in_turn = config_.logarium_partitioner == "round-robin";
  using Kind = KeylessPartitioner::Kind;
  topics_.push_back({name,
                     KeylessPartitioner(in_turn ? Kind::kRoundRobin : Kind::kSticky),
                     CompressionEstimate(codec_),
                     {}});
  return static_cast<std::uint32_t>(topics_.size() - 1);
}

std::uint32_t Producer::slot_of(std::uint32_t topic, PartitionIndex partition) {
  std::vector<std::uint32_t>& slots = topics_[topic].slots;
  const auto index = static_cast<std::size_t>(partition.value());
  if (index >= slots.size()) slots.resize(index + 1, kNoSlot);
  if (slots[index] == kNoSlot) {
    slots[index] = static_cast<std::uint32_t>(partitions_.size());
    PartitionQueue queue;
    queue.topic = topics_[topic].name;
    queue.partition = partition;
    queue.identity = identity_;
    partitions_.push_back(std::move(queue));
  }
  return slots[index];
}

std::optional<PartitionIndex> Producer::choose(Context& c, const InLine& from,
                                               const protocol::NewRecord& record,
                                               const TopicInfo& topic) {
  const auto count = static_cast<std::int32_t>(topic.partitions.size());
  if (from.call->partition) {
    const std::int32_t asked = from.call->partition->value();
    if (asked >= 0 && asked < count) return *from.call->partition;
    c.metadata.request_update(c.port);
    return std::nullopt;
  }
  if (record.key && !config_.partitioner_ignore_keys) {
    return partition_of_key(*record.key, count);
  }
  TopicState& state = topics_[from.topic];
  // Kafka: RecordAccumulator.partitionChanged.
  const std::int64_t switch_bytes = std::max<std::int64_t>(config_.batch_size, 1);
  if (const auto sticky = state.partitioner.overdue(switch_bytes)) {
    if (batch_with_room(c, slot_of(from.topic, *sticky), record) == nullptr)
      state.partitioner.appended(0, switch_bytes, KeylessPartitioner::BatchState::kComplete);
  }
  loads_.clear();
  if ((config_.partitioner_adaptive_partitioning_enable || config_.partitioner_rack_aware) &&
      state.partitioner.will_draw(topic)) {
    measure_loads(c.now(), state, topic);
    if (config_.partitioner_rack_aware) prefer_own_rack(c.metadata, topic);
  }
  return state.partitioner.pick(c.step().random(), topic, loads_);
}

// KIP-794. Unlike Kafka's producer it does not wait until every partition has had a record.
void Producer::measure_loads(Instant now, const TopicState& state, const TopicInfo& topic) {
  const Duration timeout = milliseconds(config_.partitioner_availability_timeout_ms);
  const bool adapts = config_.partitioner_adaptive_partitioning_enable;
  for (std::size_t i = 0; i < topic.partitions.size(); ++i) {
    std::optional<std::uint32_t>& load = loads_.emplace_back();
    const std::optional<NodeId> leader = topic.partitions[i].leader;
    if (!leader) continue;
    const std::uint32_t slot = adapts && i < state.slots.size() ? state.slots[i] : kNoSlot;
    load = slot == kNoSlot ? 0 : static_cast<std::uint32_t>(partitions_[slot].waiting.size());
    // As in Kafka, a partition without batches is never avoided.
    const Instant stalled = timeout.ns > 0 && *load > 0 ? lane_of(*leader).stalled_since : kNever;
    if (stalled != kNever && now - stalled > timeout) load.reset();
  }
}

// KIP-1123: the other racks get records only while its own has no partition to offer.
void Producer::prefer_own_rack(const Metadata& metadata, const TopicInfo& topic) {
  const auto is_near = [&](std::size_t i) {
    return loads_[i] && metadata.rack_of(*topic.partitions[i].leader) == config_.client_rack;
  };
  const auto all = std::views::iota(std::size_t{0}, loads_.size());
  if (std::ranges::none_of(all, is_near)) return;
  for (const std::size_t i : all) {
    if (!is_near(i)) loads_[i].reset();
  }
}

Producer::Admitted Producer::append(Context& c, const InLine& from, const ProduceRecord& record) {
  const TopicInfo* topic = c.metadata.find(topics_[from.topic].name);
  // The denial must be newer than the call, since the ACLs may have changed.
  if (topic != nullptr && topic->error == ErrorCode::kTopicAuthorizationFailed) {
    if (c.metadata.version() == from.metadata_version) {
      c.metadata.request_update(c.port);
      return Admitted::kWait;
    }
    reject(c, from, record.tag, topic->error);
    return Admitted::kRefused;
  }
  // A deleted topic takes no more records: one that is made again may have other partitions (Kafka:
  // KafkaProducer.waitOnMetadata).
  const bool gone = topic != nullptr && topic->error == ErrorCode::kUnknownTopicOrPartition;
  if (topic == nullptr || topic->partitions.empty() || gone) {
    if (topic == nullptr || topic->error == ErrorCode::kNone ||
        protocol::is_retriable(topic->error)) {
      return Admitted::kWait;
    }
    reject(c, from, record.tag, topic->error);
    return Admitted::kRefused;
  }
  protocol::NewRecord encoded;
  encoded.timestamp = from.call->timestamp_ms.value_or(c.step().wall().unix_ms());
  if (record.key) encoded.key = record.key->view();
  if (record.value) encoded.value = record.value->view();
  std::vector<protocol::HeaderView> headers;
  for (const ProduceRecord::Header& header : record.headers) {
    headers.push_back({header.key, header.value.view()});
  }
  encoded.headers = headers;
  const std::size_t bytes = protocol::BatchBuilder::upper_bound(encoded);
  const auto alone = static_cast<std::int64_t>(bytes + protocol::kBatchHeaderBytes);
  if (alone > config_.max_request_size ||
      std::max(alone, config_.batch_size) > config_.buffer_memory) {
    reject(c, from, record.tag, ErrorCode::kMessageTooLarge);
    return Admitted::kRefused;
  }
  const auto partition = choose(c, from, encoded, *topic);
  if (!partition) return Admitted::kWait;
  const std::uint32_t slot = slot_of(from.topic, *partition);
  OutBatch* batch = batch_with_room(c, slot, encoded);
  if (batch == nullptr) batch = open_batch(c, slot, from, bytes);
  if (batch == nullptr) {
    // Memory is short: what waits may go at once, linger or not.
    list_all(c);
    return Admitted::kWait;
  }
  const auto before = weighed(batch->size_bytes());
  batch->builder.append(encoded);
  batch->tags.push_back(record.tag);
  const auto after = weighed(batch->size_bytes());
  // The records that one sampled record stands for come one by one, and linger.
  const bool lingers = config_.record_weight > 1 && batch->records() == 1;
  batch->full = after >= config_.batch_size && !lingers;
  const bool full = batch->full;
  if (full) list(c, slot);
  if (from.call->partition) return Admitted::kYes;
  TopicState& state = topics_[from.topic];
  const bool keyless = !record.key || config_.partitioner_ignore_keys;
  const std::int64_t switch_bytes = std::max<std::int64_t>(config_.batch_size, 1);
  using State = KeylessPartitioner::BatchState;
  const State progress = full ? State::kComplete : State::kFilling;
  if (keyless) state.partitioner.appended(after - before, switch_bytes, progress);
  if (config_.record_weight > 1) {
    const bool sticky = keyless && state.partitioner.kind() == KeylessPartitioner::Kind::kSticky;
    connect_for_sample(c, state, *topic, sticky ? (after - before) / switch_bytes : INT64_MAX);
  }
  return Admitted::kYes;
}

// The records that a sampled one stands for go to so many partitions, so the exact run connects to
// their leaders. It matters when one stops answering: a connect times out sooner than a request.
void Producer::connect_for_sample(Context& c, TopicState& state, const TopicInfo& topic,
                                  std::int64_t partitions) {
  partitions = std::min(partitions, config_.record_weight);
  if (partitions >= std::ssize(lanes_)) probe_for_sample(c, state);
  for (; partitions > 0 && state.connected < topic.partitions.size(); --partitions) {
    const std::optional<NodeId> leader = topic.partitions[state.connected++].leader;
    if (leader) connected(c, lane_of(*leader));
  }
}

// The exact run always has a request at each of those brokers, so its timeouts begin with an
// outage. A late response is the sign of one.
void Producer::probe_for_sample(Context& c, TopicState& state) {
  constexpr Duration kLate = milliseconds(500);
  if (requests_.empty() || c.now() - requests_.front().sent < kLate || c.now() < state.next_probe)
    return;
  const Duration timeout = milliseconds(config_.client.request_timeout_ms);
  state.next_probe = c.now() + timeout;
  for (const Lane& lane : lanes_) {
    const rpc::Peer peer{lane.node};
    if (lane.in_flight > 0 || c.port.outbound.status(peer) != rpc::Outbound::Status::kUp) continue;
    c.port.send(peer, rpc::api_versions_request(), Cookie{Machine::kProducer, kProbeReply, 0, 0},
                {.timeout = timeout});
  }
}

// The partition's last batch, if the record fits. Otherwise that batch is full, and this is null.
OutBatch* Producer::batch_with_room(Context& c, std::uint32_t slot,
                                    const protocol::NewRecord& record) {
  if (partitions_[slot].waiting.empty()) return nullptr;
  OutBatch& last = partitions_[slot].waiting.back();
  if (last.built || last.full) return nullptr;
  // The new record counts uncompressed. Of those that a sampled one stands for, only the last does.
  const auto with = static_cast<std::int64_t>(last.builder.size_with(record));
  const std::int64_t expected = last.estimate.of(with);
  const std::int64_t saved =
      with - static_cast<std::int64_t>(last.builder.size_bytes()) - (expected - last.size_bytes());
  const bool unpacks = codec_ == protocol::Codec::kNone ||
                       std::cmp_less_equal(with, protocol::kDecompressedBytesMax);
  if (unpacks && weighed(expected) + saved <= config_.batch_size) return &last;
  last.full = true;
  list(c, slot);
  return nullptr;
}

// Null when there is no memory for a new batch.
OutBatch* Producer::open_batch(Context& c, std::uint32_t slot, const InLine& from,
                               std::size_t record_bytes) {
  PartitionQueue& queue = partitions_[slot];
  const CompressionEstimate& estimate = topics_[from.topic].compression;
  const auto plain = static_cast<std::int64_t>(record_bytes + protocol::kBatchHeaderBytes);
  const std::int64_t expected = estimate.of(plain);
  const std::int64_t alone = weighed(expected) + plain - expected;
  std::int64_t reserve = std::max(config_.batch_size, alone);
  // The exact run would fill the room that is too small for one more sampled record.
  if (config_.record_weight > 1) reserve -= reserve % alone;
  if (memory_used_ + reserve > config_.buffer_memory) return nullptr;
  memory_used_ += reserve;
  ++outstanding_;
  OutBatch batch;
  batch.number = next_batch_++;
  batch.command = from.command;
  batch.estimate = estimate;
  batch.created = c.now();
  batch.reserved_bytes = reserve;
  batch.builder = new_builder();
  if (transactions_) transactions_->add(slot, queue);
  add_due(c.now() + milliseconds(config_.linger_ms), slot, batch.number);
  expiry_.push_back({delivery_deadline(batch), slot, batch.number});
  queue.waiting.push_back(std::move(batch));
  if (config_.linger_ms == 0 || hurried()) {
    list(c, slot);
  } else if (const auto leader = leader_of(c, queue)) {
    let_linger(lane_of(*leader), slot);
  }
  return &queue.waiting.back();
}

}  // namespace logarium::client
