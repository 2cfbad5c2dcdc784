// Producer, what its transactions mean for its batches.

#include "engine/client/producer.hpp"

namespace logarium::client {

void Producer::transact(Context& c, CommandId id, const std::shared_ptr<const Transact>& call) {
  if (!transactions_) {
    c.step().act(Answer{id, transact_result(call->step, TransactResult::Failure::kMisplaced,
                                            ErrorCode::kInvalidTxnState)});
    return;
  }
  if (call->step == Transact::Step::kInit && !closing_) {
    give_up_all(c, ErrorCode::kTransactionAbortable);
    for (PartitionQueue& queue : partitions_) queue.restart_sequences({});
  }
  transactions_->call(c, id, call);
  if (transactions_->committing()) list_all(c);
  run(c);
}

void Producer::run_transactions(Context& c) {
  // A call that times out may fail the transaction, and its batches with it.
  transactions_->expire_call(c);
  const ErrorCode doom = transactions_->doom();
  if (doom != ErrorCode::kNone && !idle()) {
    if (transactions_->failed()) {
      give_up_all(c, doom);
    } else {
      give_up_unsent(c, doom);
    }
  }
  using Batches = TransactionManager::Batches;
  transactions_->run(c, idle() ? Batches::kEnded : Batches::kOutstanding);
  identity_ = transactions_->identity();
}

// What has a sequence goes on, so that the partition sees no gap.
void Producer::give_up_unsent(Context& c, ErrorCode error) {
  refuse_line(c, error);
  for (PartitionQueue& queue : partitions_) {
    while (!queue.waiting.empty() && !queue.waiting.back().has_sequence()) {
      answer_failed(c, queue, queue.waiting.erase(queue.waiting.size() - 1), error);
    }
  }
}

// Only the coordinator gives a new epoch, so a gap in the sequences fails the transaction.
bool Producer::can_retry_in_transaction(const PartitionQueue& queue, const OutBatch& batch,
                                        const Verdict& verdict) {
  if (verdict.error == ErrorCode::kUnknownProducerId) return !verdict.log_start;
  if (verdict.error == ErrorCode::kOutOfOrderSequenceNumber) {
    return !queue.unresolved && !queue.is_next(batch.built->base_sequence);
  }
  return protocol::is_retriable(verdict.error);
}

}  // namespace logarium::client
