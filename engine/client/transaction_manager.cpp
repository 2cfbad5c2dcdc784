// TransactionManager, the application's calls and the states that they lead to.

#include "engine/client/transaction_manager.hpp"

#include <algorithm>

#include "engine/base/note_transaction.hpp"
#include "engine/base/state_visitor.hpp"

namespace logarium::client {

using note::TransactionOutcome;

TransactionManager::TransactionManager(const ProducerConfig& config, const Rules& rules)
    : config_(config),
      rules_(rules),
      coordinator_(config.transactional_id, config.client, kFirstCookie, rules,
                   CoordinatorLink::Use::kTransaction) {}

bool TransactionManager::in_transaction() const {
  return state_ == State::kOpen || state_ == State::kAbortable || state_ == State::kCommitting ||
         state_ == State::kAborting;
}

TransactionManager::Failure TransactionManager::present_failure() const {
  if (state_ == State::kAbortable) return Failure::kAbortable;
  if (state_ != State::kFatal) return Failure::kNone;
  return error_ == ErrorCode::kProducerFenced ? Failure::kFenced : Failure::kFatal;
}

bool TransactionManager::allows(Step step) const {
  if (closing_ || (call_ && step != Step::kInit)) return false;
  switch (step) {
    case Step::kInit:
      return true;
    case Step::kBegin:
      return state_ == State::kReady;
    case Step::kSendOffsets:
    case Step::kCommit:
      return state_ == State::kOpen;
    case Step::kAbort:
      return state_ == State::kOpen || state_ == State::kAbortable;
  }
  return false;
}

void TransactionManager::call(Context& c, CommandId id,
                              const std::shared_ptr<const Transact>& command) {
  const Step step = command->step;
  const Instant deadline = c.now() + milliseconds(config_.max_block_ms);
  if (call_ && !call_->id && call_->step == step && step != Step::kInit) {
    call_->id = id;
    call_->deadline = deadline;
    if (call_->result) finish_call(c, *call_->result);
    return;
  }
  if (!allows(step)) {
    const bool misplaced = present_failure() == Failure::kNone || call_ || closing_;
    c.step().act(Answer{
        id, misplaced ? transact_result(step, Failure::kMisplaced, ErrorCode::kInvalidTxnState)
                      : transact_result(step, present_failure(), error_)});
    return;
  }
  // What the producer before had begun is left to the coordinator.
  if (step == Step::kInit) fail_producer(c, ErrorCode::kInvalidTxnState);
  call_ = Call{step, id, deadline, std::nullopt};
  perform(c, command);
}

void TransactionManager::perform(Context& c, const std::shared_ptr<const Transact>& command) {
  switch (command->step) {
    case Step::kInit:
      state_ = State::kInitialising;
      error_ = ErrorCode::kNone;
      identity_ = {};
      return;
    case Step::kBegin:
      state_ = State::kOpen;
      return finish_call(c, Failure::kNone);
    case Step::kSendOffsets:
      if (command->offsets.empty()) return finish_call(c, Failure::kNone);
      if (!group_ || group_->group() != command->group.group_id) {
        group_.emplace(command->group.group_id, config_.client,
                       static_cast<std::uint8_t>(Request::kFindGroup), rules_,
                       CoordinatorLink::Use::kOffsetsOfTransaction);
      }
      offsets_ = command;
      group_added_ = version_2_;
      started_ = started_ || version_2_;
      return;
    case Step::kCommit:
      state_ = State::kCommitting;
      return;
    case Step::kAbort:
      return begin_abort();
  }
}

void TransactionManager::begin_abort() {
  state_ = State::kAborting;
  error_ = ErrorCode::kNone;
  new_.clear();
}

void TransactionManager::finish_call(Context& c, Failure failure) {
  if (!call_) return;
  if (!call_->id) {
    call_->result = failure;
    return;
  }
  c.step().act(Answer{*call_->id, transact_result(call_->step, failure, error_)});
  call_.reset();
}

// The work goes on: a decision that may have reached the coordinator cannot be taken back.
void TransactionManager::expire_call(Context& c) {
  if (!call_ || !call_->id || call_->deadline > c.now()) return;
  if (call_->step == Step::kSendOffsets) {
    // As in Kafka, the abort has to wait for these offsets.
    const std::shared_ptr<const Transact> pending = offsets_;
    fail_transaction(c, ErrorCode::kRequestTimedOut);
    offsets_ = pending;
    return;
  }
  c.step().act(Answer{
      *call_->id, transact_result(call_->step, Failure::kTimedOut, ErrorCode::kRequestTimedOut)});
  call_->id.reset();
}

void TransactionManager::run(Context& c, Batches batches) {
  const bool undecided = (state_ == State::kOpen && !offsets_) || state_ == State::kAbortable;
  if (closing_ && undecided && batches == Batches::kEnded) begin_abort();
  if (in_flight_ || retry_at_ > c.now()) return;
  if (next_request(batches) == Request::kEnd && !started_) complete(c);
  if (const auto request = next_request(batches)) send(c, *request);
}

Instant TransactionManager::next_deadline(Instant now) const {
  Instant when = call_ && call_->id ? call_->deadline : kNever;
  for (const Instant one :
       {retry_at_, coordinator_.next_deadline(), group_ ? group_->next_deadline() : kNever}) {
    if (one > now) when = std::min(when, one);
  }
  return when;
}

ErrorCode TransactionManager::refusal() const {
  if (state_ == State::kOpen) return ErrorCode::kNone;
  return error_ == ErrorCode::kNone ? ErrorCode::kInvalidTxnState : error_;
}

ErrorCode TransactionManager::doom() const {
  return state_ == State::kAborting ? ErrorCode::kTransactionAbortable : error_;
}

void TransactionManager::add(std::uint32_t slot, const PartitionQueue& queue) {
  if (doom() != ErrorCode::kNone) return;
  if (version_2_) {
    // The partition's leader tells the coordinator.
    added_.insert(slot);
    started_ = true;
  } else if (!added_.contains(slot) && !adding_.contains(slot)) {
    new_.try_emplace(slot, TopicPartition{queue.topic, queue.partition});
  }
}

// INVALID_PRODUCER_EPOCH is no verdict yet: the coordinator says at the abort whether another
// producer has taken over (KIP-588).
void TransactionManager::send_failed(Context& c, ErrorCode error) {
  if (!in_transaction()) return;
  switch (error) {
    case ErrorCode::kProducerFenced:
    case ErrorCode::kInvalidProducerIdMapping:
    case ErrorCode::kUnsupportedVersion:
    case ErrorCode::kClusterAuthorizationFailed:
    case ErrorCode::kTransactionalIdAuthorizationFailed:
      return fail_producer(c, error);
    default:
      return fail_with_new_epoch(c, error);
  }
}

void TransactionManager::fail_with_new_epoch(Context& c, ErrorCode error) {
  if (!can_bump_) return fail_producer(c, error);
  needs_bump_ = !version_2_;
  fail_transaction(c, error);
}

void TransactionManager::fail_transaction(Context& c, ErrorCode error) {
  offsets_.reset();
  if (state_ != State::kOpen && state_ != State::kCommitting) return;
  state_ = State::kAbortable;
  error_ = error;
  finish_call(c, Failure::kAbortable);
}

void TransactionManager::fail_producer(Context& c, ErrorCode error) {
  if (in_transaction()) {
    const bool fenced = error == ErrorCode::kProducerFenced;
    forget_transaction(c, fenced ? TransactionOutcome::kFenced : TransactionOutcome::kUnknown);
  }
  state_ = State::kFatal;
  error_ = error;
  in_flight_.reset();
  finish_call(c, present_failure());
}

void TransactionManager::forget_transaction(Context& c, TransactionOutcome outcome) {
  // Of a transaction that has written nothing the cluster knows nothing.
  if (started_) {
    c.step().note(note::TransactionAnswered{transaction_ref(config_.transactional_id), identity_.id,
                                            identity_.epoch, outcome});
  }
  new_.clear();
  adding_.clear();
  added_.clear();
  offsets_.reset();
  started_ = false;
  needs_bump_ = false;
}

void TransactionManager::complete(Context& c) {
  ENSURE(state_ == State::kCommitting || state_ == State::kAborting);
  const bool bumps = needs_bump_;
  forget_transaction(c,
                     committing() ? TransactionOutcome::kCommitted : TransactionOutcome::kAborted);
  state_ = bumps ? State::kInitialising : State::kReady;
  if (!bumps) finish_call(c, Failure::kNone);
}

void TransactionManager::Call::describe(StateVisitor& v) const {
  visit(v, "step", step);
  visit(v, "id", id);
  visit(v, "deadline", deadline);
  visit(v, "result", result);
}

void TransactionManager::describe(StateVisitor& v) const {
  visit(v, "coordinator", coordinator_);
  visit(v, "group", group_);
  visit(v, "state", state_);
  visit(v, "error", error_);
  visit(v, "identity", identity_);
  visit(v, "version 2", version_2_);
  visit(v, "closing", closing_);
  visit(v, "call", call_);
  visit(v, "in flight", in_flight_);
  visit(v, "retry at", retry_at_);
  visit(v, "new", new_);
  visit(v, "adding", adding_);
  visit(v, "added", added_.size());
  visit(v, "offsets", offsets_ ? offsets_->hash() : 0);
  visit(v, "group added", group_added_);
  visit(v, "started", started_);
  visit(v, "needs bump", needs_bump_);
}

}  // namespace logarium::client
