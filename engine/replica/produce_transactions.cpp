// Produces: batches that wait for their transaction's coordinator, and markers.

#include <utility>

#include "engine/base/ensure.hpp"
#include "engine/base/mark.hpp"
#include "engine/metadata/partition.hpp"
#include "engine/protocol/messages/write_txn_markers.hpp"
#include "engine/replica/produces.hpp"

namespace logarium::replica {

using protocol::ErrorCode;

namespace {

// KIP-890: from here on clients know TRANSACTION_ABORTABLE, and leave adding to the leader.
constexpr std::int16_t kAbortableProduceVersion = 11;
constexpr std::int16_t kJoiningProduceVersion = 12;
// WriteTxnMarkers has no timeout of its own. These are Kafka's defaults of a broker's
// request.timeout.ms, and of offsets.commit.timeout.ms for markers of __consumer_offsets.
constexpr Duration kMarkerTimeout = seconds(30), kOffsetsMarkerTimeout = seconds(5);

// What a producer is told of its coordinator's error.
ErrorCode for_producer(ErrorCode error, std::int16_t version) {
  switch (error) {
    case ErrorCode::kProducerFenced:
      return ErrorCode::kInvalidProducerEpoch;
    case ErrorCode::kTransactionAbortable:
      return version >= kAbortableProduceVersion ? error : ErrorCode::kInvalidTxnState;
    case ErrorCode::kConcurrentTransactions:
      return version >= kJoiningProduceVersion ? error : ErrorCode::kNotEnoughReplicas;
    // Every client sends again after this one, and none asks for metadata because of it.
    case ErrorCode::kNetworkException:
    case ErrorCode::kCoordinatorLoadInProgress:
    case ErrorCode::kCoordinatorNotAvailable:
    case ErrorCode::kNotCoordinator:
    case ErrorCode::kOperationNotAttempted:
      return ErrorCode::kNotEnoughReplicas;
    default:
      return error;
  }
}

template <class Part>
const protocol::Records& records_of(const protocol::ProduceRequest& asked, const Part& part) {
  return *asked.topic_data[part.topic_at].partition_data[part.partition_at].records;
}

}  // namespace

// ---- verification -------------------------------------------------------------------------------

void Produces::screen(Env& env, const protocol::ProduceRequest& asked, Operation& operation,
                      Part& part) {
  if (!asked.transactional_id) {
    return end(env, operation, part, ErrorCode::kTransactionalIdAuthorizationFailed);
  }
  const protocol::Batch& batch = records_of(asked, part).front();
  Partition& partition = env.replicas.quiet(*part.slot);
  // The append refuses these with their own errors.
  if (partition.leader() == nullptr || partition.topic().internal || !batch.has_producer_id())
    return;
  if (!operation.writer) operation.writer = {batch.producer_id, batch.producer_epoch};
  if (operation.writer != std::pair(batch.producer_id, batch.producer_epoch)) {
    return end(env, operation, part, ErrorCode::kInvalidProducerIdMapping);
  }
  const auto joining = operation.version >= kJoiningProduceVersion ? log::Joining::kWithFirstBatch
                                                                   : log::Joining::kByClient;
  part.guard = partition.guard(
      env.scene(), {batch.producer_id, batch.producer_epoch, batch.base_sequence, joining});
}

void Produces::ask_coordinator(const Env& env, std::uint64_t id, const Operation& operation) {
  VerificationWanted wanted{
      .ticket = id,
      .transactional_id = *protocol::as<protocol::ProduceRequest>(operation.asked).transactional_id,
      .producer = operation.writer->first,
      .epoch = operation.writer->second,
      .adds = operation.version >= kJoiningProduceVersion,
      .partitions = {}};
  for (const Part& part : operation.parts) {
    if (!part.guard) continue;
    wanted.partitions.push_back({env.replicas.get(*part.slot).topic().name, part.ref.partition});
  }
  events_.push_back(std::move(wanted));
}

void Produces::verified(Env& env, std::uint64_t ticket, const std::vector<ErrorCode>& errors) {
  const auto at = operations_.find(ticket);
  if (at == operations_.end()) {
    MARK("replica: a verification ends after its produce");
    return;  // it timed out
  }
  Operation& operation = at->second;
  const MessageRef request = std::exchange(operation.asked, nullptr);
  ENSURE(request != nullptr);
  std::size_t next = 0;
  for (std::uint32_t i = 0; i < operation.parts.size(); ++i) {
    Part& part = operation.parts[i];
    if (!part.guard) continue;
    ENSURE(next < errors.size());
    const ErrorCode error = errors[next++];
    if (env.replicas.find(part.ref) != part.slot) {
      end(env, operation, part, ErrorCode::kNotLeaderOrFollower);
    } else if (error != ErrorCode::kNone) {
      MARK("replica: a coordinator does not confirm a transaction");
      operation.response.responses[part.topic_at]
          .partition_responses[part.partition_at]
          .error_message = "The coordinator did not confirm the transaction: " +
                           std::string(protocol::name_of(error));
      end(env, operation, part, for_producer(error, operation.version));
    } else {
      append(env, operation, part,
             records_of(protocol::as<protocol::ProduceRequest>(request), part));
    }
    if (part.done) {
      --operation.remaining;
    } else {
      wait(env.setup, ticket, operation, i);
    }
  }
  if (operation.remaining > 0) return;
  answer(env, operation);
  operations_.erase(at);
}

// ---- markers ------------------------------------------------------------------------------------

bool Produces::Operation::writes_markers() const {
  return asked &&
         static_cast<protocol::ApiKey>(asked->api_key()) == protocol::ApiKey::kWriteTxnMarkers;
}

void Produces::write_markers(Env& env, const rpc::Request& request) {
  Operation operation;
  operation.request = request.id;
  operation.listener = request.listener;
  operation.acks = kAcksAll;
  operation.asked = request.body;
  auto& answers = operation.response.responses.emplace_back().partition_responses;
  Duration timeout = kOffsetsMarkerTimeout;
  for (const auto& asked : protocol::as<protocol::WriteTxnMarkersRequest>(request.body).markers) {
    const log::NewMarker marker{.producer = ProducerId(asked.producer_id),
                                .epoch = ProducerEpoch(asked.producer_epoch),
                                .coordinator_epoch = asked.coordinator_epoch,
                                .bumps_epoch = asked.transaction_version >= 2};
    const auto type =
        asked.transaction_result ? protocol::ControlType::kCommit : protocol::ControlType::kAbort;
    for (const auto& topic : asked.topics) {
      if (!metadata::is_internal(topic.name)) timeout = kMarkerTimeout;
      for (const std::int32_t index : topic.partition_indexes) {
        const Located place = locate(env, topic.name, kZeroUuid, PartitionIndex(index));
        Part part{.partition_at = static_cast<std::uint32_t>(answers.size()),
                  .slot = place.slot,
                  .ref = {place.topic, PartitionIndex(index)}};
        answers.emplace_back();
        const ErrorCode error = place.slot ? append_marker(env, marker, type, part) : place.error;
        if (error != ErrorCode::kNone) end(env, operation, part, error);
        if (!part.done) ++operation.remaining;
        operation.parts.push_back(part);
      }
    }
  }
  start(env, std::move(operation), timeout);
}

ErrorCode Produces::append_marker(Env& env, const log::NewMarker& marker,
                                  protocol::ControlType type, Part& part) {
  if (marker.producer < ProducerId(0) || marker.epoch < ProducerEpoch(0))
    return ErrorCode::kInvalidRequest;
  Partition& partition = env.replicas.touch(*part.slot);
  const ErrorCode door = partition.check(env.setup, std::nullopt, Partition::Serves::kLeaderOnly);
  if (door != ErrorCode::kNone) return door;
  log::Log& log = partition.log();
  if (!log.ready()) return ErrorCode::kNotLeaderOrFollower;
  if (partition.too_few_in_sync(env.setup)) {
    MARK("replica: a marker finds too few in-sync replicas");
    return ErrorCode::kNotEnoughReplicas;
  }
  const ErrorCode outdated = log.producers().check(marker, env.setup.rules);
  if (outdated != ErrorCode::kNone) return outdated;
  protocol::Batch batch = protocol::end_transaction_batch(
      type, {marker.coordinator_epoch},
      {.producer_id = marker.producer, .producer_epoch = marker.epoch},
      env.port.step.wall().unix_ms());
  const log::Appended appended =
      log.append_as_leader(env.port.step, std::move(batch), *partition.leader_epoch());
  part.base = appended.base;
  part.next = appended.next;
  if (partition.topic().internal) {
    events_.push_back(MarkerAppended{part.ref, marker.producer, part.base,
                                     type == protocol::ControlType::kCommit});
  }
  return ErrorCode::kNone;
}

MessageRef Produces::answer_to_markers(const Operation& operation) {
  auto response = std::make_shared<protocol::WriteTxnMarkersResponse>();
  auto answered = operation.response.responses.front().partition_responses.begin();
  for (const auto& asked :
       protocol::as<protocol::WriteTxnMarkersRequest>(operation.asked).markers) {
    auto& marker = response->markers.emplace_back();
    marker.producer_id = asked.producer_id;
    for (const auto& topic : asked.topics) {
      auto& result = marker.topics.emplace_back();
      result.name = topic.name;
      for (const std::int32_t index : topic.partition_indexes) {
        result.partitions.push_back({index, answered++->error_code});
      }
    }
  }
  return response;
}

}  // namespace logarium::replica
