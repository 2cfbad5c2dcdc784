// Producer, what brokers answer and how batches end.

#include <algorithm>

#include "engine/base/mark.hpp"
#include "engine/base/note_client.hpp"
#include "engine/client/producer.hpp"
#include "engine/config/rules.hpp"
#include "engine/protocol/records.hpp"

namespace logarium::client {
namespace {

using protocol::ProduceResponse;

// Errors by which the broker says that this attempt appended nothing. After any other one the
// batch may be in the log: a leader that is deposed, or whose partition is deleted, while a produce
// waits for followers answers NOT_LEADER_OR_FOLLOWER or UNKNOWN_TOPIC_OR_PARTITION.
bool refused_before_append(ErrorCode error) {
  switch (error) {
    case ErrorCode::kInconsistentTopicId:
    case ErrorCode::kFencedLeaderEpoch:
    case ErrorCode::kUnknownLeaderEpoch:
    case ErrorCode::kLeaderNotAvailable:
    case ErrorCode::kNotEnoughReplicas:
    case ErrorCode::kMessageTooLarge:
    case ErrorCode::kRecordListTooLarge:
    case ErrorCode::kCorruptMessage:
    case ErrorCode::kInvalidRecord:
    case ErrorCode::kInvalidTimestamp:
    case ErrorCode::kInvalidRequiredAcks:
    case ErrorCode::kInvalidRequest:
    case ErrorCode::kUnsupportedVersion:
    case ErrorCode::kUnsupportedCompressionType:
    case ErrorCode::kUnsupportedForMessageFormat:
    case ErrorCode::kOutOfOrderSequenceNumber:
    case ErrorCode::kUnknownProducerId:
    case ErrorCode::kInvalidProducerEpoch:
    case ErrorCode::kProducerFenced:
    case ErrorCode::kInvalidTxnState:
    case ErrorCode::kInvalidProducerIdMapping:
    case ErrorCode::kTransactionAbortable:
    case ErrorCode::kConcurrentTransactions:
    case ErrorCode::kTopicAuthorizationFailed:
    case ErrorCode::kClusterAuthorizationFailed:
    case ErrorCode::kTransactionalIdAuthorizationFailed:
    case ErrorCode::kInvalidTopicException:
      return true;
    default:
      return false;
  }
}

bool is_fatal(ErrorCode error) {
  return error == ErrorCode::kProducerFenced || error == ErrorCode::kClusterAuthorizationFailed ||
         error == ErrorCode::kUnsupportedVersion;
}

// `topic`: as the request named it. Metadata may know another topic of that name by now (Kafka:
// KAFKA-19397).
const ProduceResponse::PartitionProduceResponse* find_answer(const ProduceResponse& response,
                                                             Uuid topic,
                                                             const PartitionQueue& queue) {
  for (const auto& answered : response.responses) {
    const bool same =
        answered.topic_id.is_zero() ? answered.name == queue.topic : answered.topic_id == topic;
    if (!same) continue;
    for (const auto& partition : answered.partition_responses) {
      if (partition.index == queue.partition.value()) return &partition;
    }
  }
  return nullptr;
}

}  // namespace

void Producer::on_reply(Context& c, const rpc::Reply& reply) {
  if (reply.cookie.what == kProduceReply) produce_answered(c, reply);
  if (reply.cookie.what == kProbeReply) probe_answered(c, reply);
  if (reply.cookie.what == kInitReply) id_answered(c, reply);
  if (transactions_ && reply.cookie.what >= TransactionManager::kFirstCookie) {
    transactions_->on_reply(c, reply);
    if (!idle()) list_all(c);  // their partitions may be in the transaction now
  }
  run(c);
}

void Producer::produce_answered(Context& c, const rpc::Reply& reply) {
  const auto at = std::find_if(requests_.begin(), requests_.end(), [&](const SentRequest& r) {
    return r.number == reply.cookie.value;
  });
  ENSURE(at != requests_.end());
  const SentRequest request = std::move(*at);
  requests_.erase(at);
  --lane_of(request.node).in_flight;
  const ProduceResponse* response = nullptr;
  if (reply.outcome == rpc::Outcome::kAnswered && reply.body != nullptr) {
    response = &protocol::as<ProduceResponse>(reply.body);
    c.metadata.learn_endpoints(c.port, *response);
  }
  for (const SentBatch& sent : request.batches) {
    const PartitionQueue& queue = partitions_[sent.slot];
    Verdict verdict;
    if (response != nullptr) {
      const auto* answer = find_answer(*response, sent.topic, queue);
      if (answer == nullptr) {
        verdict.error = ErrorCode::kUnknownServerError;
      } else {
        verdict.error = answer->error_code;
        if (answer->base_offset >= 0) verdict.base = Offset(answer->base_offset);
        if (answer->log_start_offset >= 0) verdict.log_start = Offset(answer->log_start_offset);
        // KIP-951: the broker that is no longer the leader knows who is.
        const TopicInfo* topic = c.metadata.find(queue.topic);
        if (topic != nullptr && topic->id == sent.topic) {
          c.metadata.learn_leader(queue.topic, queue.partition,
                                  NodeId(answer->current_leader.leader_id),
                                  LeaderEpoch(answer->current_leader.leader_epoch));
        }
      }
    } else if (reply.outcome == rpc::Outcome::kUnsupportedVersion) {
      verdict.error = ErrorCode::kUnsupportedVersion;
    } else if (reply.outcome == rpc::Outcome::kTimedOut) {
      verdict.error = ErrorCode::kRequestTimedOut;
    } else if (reply.outcome != rpc::Outcome::kAnswered) {
      verdict.error = ErrorCode::kNetworkException;
    }
    settle(c, sent, verdict);
  }
}

void Producer::settle(Context& c, const SentBatch& sent, const Verdict& verdict) {
  PartitionQueue& queue = partitions_[sent.slot];
  queue.last_error = verdict.error;
  auto taken = queue.take_from_wire(sent.number);
  batches_left_ = true;
  if (protocol::is_stale_metadata(verdict.error)) c.metadata.request_update(c.port);
  if (!taken) {
    MARK("client: a response arrives for an expired batch");
    list(c, sent.slot);  // expired before; others may go now
    return;
  }
  OutBatch batch = std::move(*taken);
  const ErrorCode error = verdict.error;
  if (error != ErrorCode::kNone && !refused_before_append(error)) batch.maybe_in_log = true;
  if (error == ErrorCode::kNone) {
    complete(c, queue, batch, verdict.base);
  } else if (error == ErrorCode::kMessageTooLarge && batch.records() > 1) {
    MARK("client: a batch is split");
    split(c, sent.slot, std::move(batch));
  } else if (can_retry(c, queue, batch, verdict)) {
    MARK_IF(batch.maybe_in_log, "client: a batch is retried that may be in the log");
    retry(c, sent.slot, std::move(batch));
  } else if (error == ErrorCode::kDuplicateSequenceNumber) {
    // It is in the log; the broker no longer remembers where.
    complete(c, queue, batch, std::nullopt);
  } else {
    // After the last attempt nobody knows whether the sequence was used: it is not given again. If
    // that left a gap, the next batch is refused for it, and its end bumps the epoch.
    const bool gap =
        error == ErrorCode::kOutOfOrderSequenceNumber || error == ErrorCode::kUnknownProducerId;
    const bool given_up = batch.attempts > config_.retries && !gap;
    // A request may time out at the very moment at which its batch expires.
    const bool expired =
        batch.has_sequence() && batch.maybe_in_log && !gap && c.now() >= delivery_deadline(batch);
    if (transactions_ || expired) doubt(sent.slot, batch);
    fail(c, queue, batch, error,
         given_up || expired ? AdjustSequences::kNo : AdjustSequences::kYes);
  }
  list(c, sent.slot);
}

// Kafka: Sender.canRetry and TransactionManager.canRetry. There an answer may be to a sequence that
// the batch no longer has; here none gets a new one while it is on the wire.
bool Producer::can_retry(Context& c, PartitionQueue& queue, const OutBatch& batch,
                         const Verdict& verdict) {
  const bool late = c.now() >= delivery_deadline(batch);
  if (late || fatal_ || batch.attempts > config_.retries) return false;
  if (transactions_) return can_retry_in_transaction(queue, batch, verdict);
  if (config_.enable_idempotence && verdict.error == ErrorCode::kUnknownProducerId) {
    if (verdict.log_start) request_bump(queue);
    return true;
  }
  if (config_.enable_idempotence && verdict.error == ErrorCode::kOutOfOrderSequenceNumber) {
    const Sequence first = batch.built->base_sequence;
    // Not the next one: an earlier batch failed, and this one waits until that has gone through.
    if (!queue.unresolved && !queue.is_next(first)) return true;
    // A gap for certain: either nothing is open, or this batch follows the open one directly.
    if (!queue.unresolved || *queue.unresolved == first) request_bump(queue);
    return true;
  }
  return protocol::is_retriable(verdict.error);
}

void Producer::retry(Context& c, std::uint32_t slot, OutBatch batch) {
  const Duration pause = backoff_.pause(c.step().random(), batch.attempts);
  batch.retry_at = c.now() + pause;
  add_due(batch.retry_at, slot, batch.number);
  partitions_[slot].put_back(std::move(batch));
}

// The batch exceeds what the broker or topic takes: its records go in smaller batches, each with
// its part of the sequence.
void Producer::split(Context& c, std::uint32_t slot, OutBatch batch) {
  const protocol::Batch whole = *batch.built;
  const auto half = static_cast<std::int64_t>(whole.size_bytes() / 2);
  const std::int64_t limit = std::max<std::int64_t>(std::min(config_.batch_size, half), 1);
  protocol::RecordReader reader(whole);
  protocol::RecordView record;
  std::vector<OutBatch> parts;
  std::size_t at = 0;
  const auto close_part = [&](OutBatch& part) {
    part.built = part.builder.build();
    part.builder = {};
  };
  while (at < batch.tags.size() && reader.next(record)) {
    const protocol::NewRecord copy{record.timestamp, record.key, record.value, record.headers};
    const std::size_t bytes = protocol::BatchBuilder::upper_bound(copy);
    if (parts.empty() ||
        static_cast<std::int64_t>(parts.back().builder.size_bytes() + bytes) > limit) {
      if (!parts.empty()) close_part(parts.back());
      OutBatch part;
      part.number = next_batch_++;
      part.command = batch.command;
      part.created = batch.created;
      part.attempts = batch.attempts;
      part.maybe_in_log = batch.maybe_in_log;
      part.topic = batch.topic;
      part.full = true;
      part.builder = new_builder();
      parts.push_back(std::move(part));
    }
    parts.back().builder.append(copy);
    parts.back().tags.push_back(batch.tags[at++]);
  }
  ENSURE(at == batch.tags.size());
  close_part(parts.back());
  parts.front().reserved_bytes = batch.reserved_bytes;
  outstanding_ += static_cast<std::int64_t>(parts.size()) - 1;
  PartitionQueue& queue = partitions_[slot];
  topics_[topic_index(queue.topic)].compression.reset();
  Sequence sequence = whole.base_sequence;
  for (OutBatch& part : parts) {
    c.step().note(note::BatchSplit{
        {batch.topic, queue.partition}, whole.content(), part.built->content(), part.records()});
    if (!batch.has_sequence()) continue;
    part.stamp({whole.producer_id, whole.producer_epoch}, sequence);
    sequence = advance(sequence, part.records());
  }
  const Instant deadline = delivery_deadline(batch);
  for (auto part = parts.rbegin(); part != parts.rend(); ++part) {
    expiry_.push_front({deadline, slot, part->number});
    queue.put_back(std::move(*part));
  }
  list(c, slot);
}

void Producer::release(const OutBatch& batch) {
  batches_left_ = true;
  memory_used_ -= batch.reserved_bytes;
  --outstanding_;
  ENSURE(memory_used_ >= 0 && outstanding_ >= 0);
  ENSURE(outstanding_ > 0 || memory_used_ == 0);
}

void Producer::complete(Context& c, PartitionQueue& queue, const OutBatch& batch,
                        std::optional<Offset> base) {
  release(batch);
  const PartitionRef ref{batch.topic, queue.partition};
  const ProducerIdentity sent_as{batch.built->producer_id, batch.built->producer_epoch};
  if (config_.enable_idempotence && sent_as == queue.identity) {
    const Sequence last = batch.built->last_sequence();
    if (!queue.last_acked || precedes(*queue.last_acked, last)) queue.last_acked = last;
    if (base) queue.last_acked_offset = *base + (batch.records() - 1LL);
  }
  c.step().note(note::BatchAcked{ref, base.value_or(Offset(-1)), batch.records(), acks_,
                                 batch.built->content()});
  auto result = std::make_shared<ProduceResult>();
  result->partition = ref;
  result->base = base;
  if (acks_ == 0) result->certainty = ProduceResult::Certainty::kUnknown;
  result->tags = batch.tags;
  c.step().act(Answer{batch.command, std::move(result)});
}

void Producer::answer_failed(Context& c, const PartitionQueue& queue, const OutBatch& batch,
                             ErrorCode error) {
  release(batch);
  const TopicInfo* topic = c.metadata.find(queue.topic);
  const bool unsent = batch.topic.is_zero() && topic != nullptr;
  const PartitionRef ref{unsent ? topic->id : batch.topic, queue.partition};
  c.step().note(note::BatchFailed{ref, batch.built ? batch.built->content() : 0, batch.records(),
                                  static_cast<std::int16_t>(error)});
  auto result = std::make_shared<ProduceResult>();
  result->partition = ref;
  result->error = error;
  // Nobody knows whether a request that was not answered was carried out.
  if (batch.maybe_in_log && rules_.on(Rule::kUnansweredSendIsOpen))
    result->certainty = ProduceResult::Certainty::kUnknown;
  result->tags = batch.tags;
  c.step().act(Answer{batch.command, std::move(result)});
}

void Producer::fail(Context& c, PartitionQueue& queue, const OutBatch& batch, ErrorCode error,
                    AdjustSequences adjust) {
  answer_failed(c, queue, batch, error);
  if (transactions_) return transactions_->send_failed(c, error);
  if (!config_.enable_idempotence || !batch.has_sequence()) return;
  if (is_fatal(error)) {
    fatal_ = error;
  } else if (adjust == AdjustSequences::kYes) {
    request_bump(queue);
  }
}

// KIP-91: from when the batch was begun, whatever happens to it.
Instant Producer::delivery_deadline(const OutBatch& batch) const {
  if (!rules_.on(Rule::kDeliveryTimeout)) return kNever;
  return batch.created + milliseconds(config_.delivery_timeout_ms);
}

void Producer::expire_batches(Context& c) {
  while (!expiry_.empty()) {
    const Expiry first = expiry_.front();
    if (first.when > c.now() && !batches_left_) return;
    const bool ended = !partitions_[first.slot].holds(first.number);
    if (!ended && first.when > c.now()) return;
    expiry_.pop_front();
    if (!ended) expire(c, first);
  }
}

// delivery.timeout.ms is over. A batch that was sent leaves its sequence in doubt: nothing new is
// sent to the partition until what was sent with it has been settled.
void Producer::expire(Context& c, const Expiry& expiry) {
  PartitionQueue& queue = partitions_[expiry.slot];
  std::optional<OutBatch> batch = queue.take_from_wire(expiry.number);
  MARK_IF(batch.has_value(), "client: a batch expires in flight");
  if (batch) batch->maybe_in_log = true;
  for (std::size_t i = 0; !batch && i < queue.waiting.size(); ++i) {
    if (queue.waiting[i].number == expiry.number) batch = queue.waiting.erase(i);
  }
  ENSURE(batch.has_value());
  if (batch->has_sequence()) doubt(expiry.slot, *batch);
  fail(c, queue, *batch, ErrorCode::kRequestTimedOut, AdjustSequences::kNo);
  list(c, expiry.slot);
}

void Producer::doubt(std::uint32_t slot, const OutBatch& batch) {
  PartitionQueue& queue = partitions_[slot];
  const Sequence after = advance(batch.built->base_sequence, batch.records());
  if (!queue.unresolved) doubtful_.push_back(slot);
  if (!queue.unresolved || precedes(*queue.unresolved, after)) queue.unresolved = after;
}

void Producer::finish_flushes(Context& c) {
  if (!idle()) return;
  for (const CommandId id : flushes_) {
    c.step().act(Answer{id, std::make_shared<FlushResult>()});
  }
  flushes_.clear();
}

}  // namespace logarium::client
