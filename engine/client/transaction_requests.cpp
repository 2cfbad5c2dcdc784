// TransactionManager, what it asks of the coordinators and what their answers mean.

#include <algorithm>

#include "engine/base/mark.hpp"
#include "engine/base/note_client.hpp"
#include "engine/client/transaction_manager.hpp"
#include "engine/config/narrow.hpp"
#include "engine/protocol/messages/add_offsets_to_txn.hpp"
#include "engine/protocol/messages/add_partitions_to_txn.hpp"
#include "engine/protocol/messages/end_txn.hpp"
#include "engine/protocol/messages/init_producer_id.hpp"
#include "engine/protocol/messages/txn_offset_commit.hpp"

namespace logarium::client {
namespace {

// Newer versions tell a broker that the producer follows transaction.version 2 (KIP-890).
constexpr std::int16_t kNewestProduceOfVersion1 = 11;
constexpr std::int16_t kNewestEndOfVersion1 = 4;
constexpr std::int16_t kNewestOffsetsOfVersion1 = 4;
// Newer versions are for brokers.
constexpr std::int16_t kNewestAddOfClients = 3;
constexpr std::int16_t kFirstInitWithEpoch = 3;
// The markers of the transaction before are on their way, which takes a moment only.
constexpr Duration kPauseForMarkers = milliseconds(20);

template <class Topics>
auto& last_topic(Topics& topics, const std::string& name) {
  if (topics.empty() || topics.back().name != name) topics.emplace_back().name = name;
  return topics.back();
}

template <class R>
std::shared_ptr<R> request_of(const std::string& id, const ProducerIdentity& identity) {
  auto request = std::make_shared<R>();
  request->transactional_id = id;
  request->producer_id = identity.id.value();
  request->producer_epoch = identity.epoch.value();
  return request;
}

MessageRef add_partitions_request(const std::string& id, const ProducerIdentity& identity,
                                  const std::map<std::uint32_t, TopicPartition>& by_slot) {
  auto request = std::make_shared<protocol::AddPartitionsToTxnRequest>();
  request->v3_and_below_transactional_id = id;
  request->v3_and_below_producer_id = identity.id.value();
  request->v3_and_below_producer_epoch = identity.epoch.value();
  std::set<TopicPartition> ascending;
  for (const auto& [slot, partition] : by_slot) ascending.insert(partition);
  for (const TopicPartition& one : ascending) {
    last_topic(request->v3_and_below_topics, one.topic).partitions.push_back(one.partition.value());
  }
  return request;
}

MessageRef commit_offsets_request(const std::string& id, const ProducerIdentity& identity,
                                  const Transact& call) {
  auto request = request_of<protocol::TxnOffsetCommitRequest>(id, identity);
  request->group_id = call.group.group_id;
  request->generation_id = call.group.generation;
  request->member_id = call.group.member_id;
  request->group_instance_id = call.group.instance_id;
  std::map<TopicPartition, const CommittedOffset*> ascending;
  for (const CommittedOffset& one : call.offsets) ascending[one.partition] = &one;
  for (const auto& [name, one] : ascending) {
    last_topic(request->topics, name.topic)
        .partitions.push_back({name.partition.value(), one->next.value(),
                               one->epoch ? one->epoch->value() : -1, std::string()});
  }
  return request;
}

// Of two partitions' errors, the one that decides about their request.
ErrorCode graver(ErrorCode a, ErrorCode b) {
  const auto weight = [](ErrorCode error) {
    if (error == ErrorCode::kNone) return 0;
    if (error == ErrorCode::kOperationNotAttempted) return 1;
    return protocol::is_retriable(error) ? 2 : 3;
  };
  return weight(b) > weight(a) ? b : a;
}

}  // namespace

std::optional<std::int16_t> TransactionManager::produce_version() const {
  return version_2_ ? std::nullopt : std::optional(kNewestProduceOfVersion1);
}

std::optional<std::int16_t> TransactionManager::version_of(Request request) const {
  if (version_2_) return std::nullopt;
  if (request == Request::kAddPartitions) return kNewestAddOfClients;
  if (request == Request::kCommitOffsets) return kNewestOffsetsOfVersion1;
  if (request == Request::kEnd) return kNewestEndOfVersion1;
  return std::nullopt;
}

std::optional<TransactionManager::Request> TransactionManager::next_request(Batches batches) const {
  if (state_ == State::kInitialising) return Request::kInit;
  if (!in_transaction() || state_ == State::kAbortable) return std::nullopt;
  if (!new_.empty() || !adding_.empty()) return Request::kAddPartitions;
  if (offsets_) return group_added_ ? Request::kCommitOffsets : Request::kAddOffsets;
  if (state_ != State::kOpen && batches == Batches::kEnded) return Request::kEnd;
  return std::nullopt;
}

CoordinatorLink& TransactionManager::link_for(Request request) {
  if (request != Request::kFindGroup && request != Request::kCommitOffsets) return coordinator_;
  ENSURE(group_.has_value());
  return *group_;
}

void TransactionManager::send(Context& c, Request request) {
  CoordinatorLink& link = link_for(request);
  if (link.known() && link.backs_off(c)) link.lose(c);
  link.find(c);
  if (!link.known()) return;
  if (request == Request::kAddPartitions) adding_.merge(new_);
  in_flight_ = next_number_++;
  link.send(c, make(request),
            Cookie{Machine::kProducer, static_cast<std::uint8_t>(request), 0, *in_flight_},
            milliseconds(config_.client.request_timeout_ms), version_of(request));
}

MessageRef TransactionManager::make(Request request) const {
  const std::string& id = config_.transactional_id;
  if (request == Request::kAddPartitions) return add_partitions_request(id, identity_, adding_);
  if (request == Request::kCommitOffsets) return commit_offsets_request(id, identity_, *offsets_);
  if (request == Request::kInit) {
    auto init = request_of<protocol::InitProducerIdRequest>(id, identity_);
    init->transaction_timeout_ms = capped_int32(config_.transaction_timeout_ms);
    return init;
  }
  if (request == Request::kAddOffsets) {
    auto offsets = request_of<protocol::AddOffsetsToTxnRequest>(id, identity_);
    offsets->group_id = offsets_->group.group_id;
    return offsets;
  }
  ENSURE(request == Request::kEnd);
  auto end = request_of<protocol::EndTxnRequest>(id, identity_);
  end->committed = committing();
  return end;
}

ErrorCode TransactionManager::error_of(Request request, const rpc::Reply& reply) {
  using protocol::as;
  if (reply.outcome == rpc::Outcome::kUnsupportedVersion) return ErrorCode::kUnsupportedVersion;
  if (reply.outcome != rpc::Outcome::kAnswered) return ErrorCode::kNetworkException;
  if (request == Request::kInit) return as<protocol::InitProducerIdResponse>(reply.body).error_code;
  if (request == Request::kEnd) return as<protocol::EndTxnResponse>(reply.body).error_code;
  if (request == Request::kAddOffsets) {
    return as<protocol::AddOffsetsToTxnResponse>(reply.body).error_code;
  }
  ErrorCode error = ErrorCode::kNone;
  if (request == Request::kAddPartitions) {
    const auto& response = as<protocol::AddPartitionsToTxnResponse>(reply.body);
    for (const auto& topic : response.results_by_topic_v3_and_below) {
      for (const auto& one : topic.results_by_partition) {
        error = graver(error, one.partition_error_code);
      }
    }
    return error;
  }
  for (const auto& topic : as<protocol::TxnOffsetCommitResponse>(reply.body).topics) {
    for (const auto& one : topic.partitions) error = graver(error, one.error_code);
  }
  return error;
}

void TransactionManager::on_reply(Context& c, const rpc::Reply& reply) {
  const auto request = static_cast<Request>(reply.cookie.what);
  if (request == Request::kFindCoordinator || request == Request::kFindGroup) {
    link_for(request).on_reply(c, reply);
    const ErrorCode error = link_for(request).take_error();
    if (error != ErrorCode::kNone) refused(c, request, error);
    return;
  }
  if (in_flight_ != reply.cookie.value) return;
  in_flight_.reset();
  const ErrorCode error = error_of(request, reply);
  last_error_ = error;
  if (error == ErrorCode::kNone) {
    succeeded(c, request, reply);
  } else if (protocol::is_retriable(error)) {
    retry(c, request, error);
  } else {
    refused(c, request, error);
  }
}

void TransactionManager::succeeded(Context& c, Request request, const rpc::Reply& reply) {
  const auto take_identity = [&](const auto& response) {
    identity_ = {ProducerId(response.producer_id), ProducerEpoch(response.producer_epoch)};
    c.step().note(note::ProducerIdAssigned{identity_.id, identity_.epoch});
  };
  if (request == Request::kInit) {
    take_identity(protocol::as<protocol::InitProducerIdResponse>(reply.body));
    version_2_ = c.port.outbound.transaction_version(reply.from) >= 2;
    can_bump_ = reply.api_version >= kFirstInitWithEpoch;
    state_ = State::kReady;
    finish_call(c, Failure::kNone);
  } else if (request == Request::kAddPartitions) {
    for (const auto& [slot, partition] : adding_) added_.insert(slot);
    adding_.clear();
    started_ = true;
  } else if (request == Request::kAddOffsets) {
    group_added_ = true;
    started_ = true;
  } else if (request == Request::kEnd) {
    complete(c);
    const auto& response = protocol::as<protocol::EndTxnResponse>(reply.body);
    if (reply.api_version > kNewestEndOfVersion1 && response.producer_id >= 0) {
      take_identity(response);
    }
  } else if (offsets_) {
    offsets_.reset();
    if (state_ == State::kOpen) finish_call(c, Failure::kNone);
  }
}

void TransactionManager::retry(Context& c, Request request, ErrorCode error) {
  const bool moved = error == ErrorCode::kNetworkException || error == ErrorCode::kNotCoordinator ||
                     error == ErrorCode::kCoordinatorNotAvailable ||
                     (error == ErrorCode::kRequestTimedOut && request == Request::kCommitOffsets);
  MARK_IF(moved && request == Request::kEnd, "client: EndTxn is sent again");
  if (moved) link_for(request).lose(c, error);
  Duration pause = milliseconds(config_.client.retry_backoff_ms);
  const bool first = request == Request::kAddPartitions && added_.empty();
  if (first && error == ErrorCode::kConcurrentTransactions) {
    pause = std::min(pause, kPauseForMarkers);
  }
  retry_at_ = c.now() + pause;
}

void TransactionManager::refused(Context& c, Request request, ErrorCode error) {
  if (error == ErrorCode::kProducerFenced || error == ErrorCode::kInvalidProducerEpoch) {
    MARK("client: a producer learns that it is fenced");
    return fail_producer(c, ErrorCode::kProducerFenced);
  }
  // No abort can help where the abort is refused, or where there is nothing to abort.
  if (!in_transaction() || (request == Request::kEnd && !committing())) {
    return fail_producer(c, error);
  }
  if (request == Request::kAddPartitions) adding_.clear();
  switch (error) {
    case ErrorCode::kUnknownProducerId:
      return fail_with_new_epoch(c, error);
    case ErrorCode::kTransactionAbortable:
    case ErrorCode::kGroupAuthorizationFailed:
    case ErrorCode::kFencedInstanceId:
    case ErrorCode::kUnknownMemberId:
    case ErrorCode::kIllegalGeneration:
      MARK("client: a transaction must be aborted");
      return fail_transaction(c, error);
    case ErrorCode::kInvalidTxnState:
    case ErrorCode::kInvalidProducerIdMapping:
    case ErrorCode::kTransactionalIdAuthorizationFailed:
    case ErrorCode::kUnsupportedVersion:
      return fail_producer(c, error);
    default:
      return request == Request::kAddPartitions ? fail_transaction(c, error)
                                                : fail_producer(c, error);
  }
}

}  // namespace logarium::client
