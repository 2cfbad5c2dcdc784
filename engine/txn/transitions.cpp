#include "engine/txn/transitions.hpp"

#include <algorithm>
#include <utility>

#include "engine/base/ensure.hpp"
#include "engine/base/mark.hpp"
#include "engine/config/rules.hpp"

namespace logarium::txn {

using protocol::ErrorCode;

namespace {

// What Kafka answers while it has no producer id to give; clients ask again.
constexpr ErrorCode kNoProducerIdYet = ErrorCode::kCoordinatorLoadInProgress;

// The markers get an epoch that no record of the transaction has.
Transition in_next_epoch(const Deciding& with, Transaction next) {
  if (next.producer.epoch >= kLastEpoch) {
    MARK("txn: a producer epoch is exhausted");
    next.next_id = with.new_id();
    if (!next.next_id) return kNoProducerIdYet;
  }
  if (next.client_version >= kEpochPerTransaction) next.previous = next.producer;
  next.previous_is_loaded = false;
  next.producer.epoch = std::min(next.producer.epoch, kLastEpoch).next();
  return next;
}

ErrorCode check_producer(const Transaction& current, Producer producer) {
  if (producer.id != current.producer.id) return ErrorCode::kInvalidProducerIdMapping;
  const bool valid = producer.epoch == current.producer.epoch && producer.epoch <= kLastEpoch;
  MARK_IF(!valid, "txn: a request has a fenced producer epoch");
  return valid ? ErrorCode::kNone : ErrorCode::kProducerFenced;
}

// Whether the request is about the transaction that was decided last.
bool repeats_decision(const Transaction& current, const Ending& ending) {
  if (!current.decided() && !current.complete()) return false;
  if (ending.client_version < kEpochPerTransaction) return ending.producer == current.producer;
  return ending.producer == current.previous;
}

}  // namespace

Transition initialize(const Deciding& with, const Transaction* current,
                      std::optional<Producer> expected, std::int32_t timeout_ms) {
  if (current != nullptr) {
    const bool repeats = expected && expected == current->previous && !current->previous_is_loaded;
    if (expected && !repeats && expected != current->producer) return ErrorCode::kProducerFenced;
    if (current->decided()) return ErrorCode::kConcurrentTransactions;
    // The epoch was bumped already, by the same request or at the end of a transaction.
    if (repeats && current->state != State::kOngoing) {
      MARK("txn: InitProducerId is repeated");
      return Transaction{
          .producer = current->producer, .previous = expected, .timeout_ms = timeout_ms};
    }
    if (current->state == State::kOngoing) {
      MARK("txn: a new producer aborts an open transaction");
      Transaction aborted = *current;
      aborted.previous = expected;
      return fence(with, aborted);
    }
  }
  Transaction next{.previous = expected, .timeout_ms = timeout_ms};
  if (current != nullptr && current->producer.epoch < kLastEpoch) {
    next.producer = {current->producer.id, current->producer.epoch.next()};
    return next;
  }
  const std::optional<ProducerId> id = with.new_id();
  if (!id) return kNoProducerIdYet;
  next.producer = {*id, current == nullptr ? with.config.first_epoch : ProducerEpoch(0)};
  return next;
}

ErrorCode check_writer(const Transaction& current, Producer producer) {
  // EndTxn tells a new producer id before the markers of the old one are written.
  if (current.decided() && producer == current.next_producer()) {
    return ErrorCode::kConcurrentTransactions;
  }
  return check_producer(current, producer);
}

Transition add(const Deciding& with, const Transaction& current, Producer producer,
               const Partitions& partitions, std::int16_t client_version) {
  const ErrorCode refused = check_writer(current, producer);
  if (refused != ErrorCode::kNone) return refused;
  const bool ongoing = current.state == State::kOngoing;
  const auto known = [&](const TopicPartition& one) { return current.partitions.contains(one); };
  if (ongoing && std::all_of(partitions.begin(), partitions.end(), known)) return ErrorCode::kNone;
  Transaction next = current;
  next.state = State::kOngoing;
  next.previous.reset();
  next.partitions.insert(partitions.begin(), partitions.end());
  next.client_version = client_version;
  if (!ongoing) next.started_ms = with.now_ms;
  return next;
}

Transition decide(const Deciding& with, const Transaction& current, const Ending& ending) {
  if (repeats_decision(current, ending)) {
    MARK("txn: EndTxn is repeated");
    if (ending.commits != current.commits()) return ErrorCode::kInvalidTxnState;
    return current.decided() ? ErrorCode::kConcurrentTransactions : ErrorCode::kNone;
  }
  const bool ongoing = current.state == State::kOngoing;
  Producer producer = ending.producer;
  if (ongoing && !with.config.rules.on(Rule::kEndTransactionOfOwnEpoch)) {
    producer.epoch = current.producer.epoch;
  }
  const ErrorCode refused = check_writer(current, producer);
  if (refused != ErrorCode::kNone) return refused;
  const bool bumps = ending.client_version >= kEpochPerTransaction;
  // Where leaders add partitions, a producer cannot know whether one was added: it may always
  // abort.
  if (!ongoing && (ending.commits || !bumps)) return ErrorCode::kInvalidTxnState;
  Transaction next = current;
  MARK_IF(!ongoing, "txn: an empty transaction is aborted");
  next.state = ending.commits ? State::kPrepareCommit : State::kPrepareAbort;
  next.client_version = ending.client_version;
  if (!ongoing) next.started_ms = with.now_ms;
  if (!bumps) return next;
  return in_next_epoch(with, std::move(next));
}

Transition fence(const Deciding& with, const Transaction& current) {
  ENSURE(current.state == State::kOngoing);
  Transaction next = current;
  next.state = State::kPrepareAbort;
  next.client_version = with.config.version;
  return in_next_epoch(with, std::move(next));
}

Transaction completed(const Transaction& current) {
  ENSURE(current.decided());
  Transaction next = current;
  next.state = current.commits() ? State::kCompleteCommit : State::kCompleteAbort;
  next.producer = current.next_producer();
  next.next_id.reset();
  next.partitions.clear();
  return next;
}

}  // namespace logarium::txn
