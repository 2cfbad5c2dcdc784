#include "sim/workload/transactor.hpp"

#include "engine/base/note_values.hpp"
#include "engine/base/state_visitor.hpp"

namespace logarium::workload {

using client::Transact;
using note::TransactionOutcome;

void Transactor::call(Transact::Step step, Calls& out) {
  if (step != Transact::Step::kBegin) history_.called();
  out.add(CommandId(next_command_++), std::make_shared<Transact>(step));
}

void Transactor::initialise(Calls& out) { call(Transact::Step::kInit, out); }

void Transactor::begin(Uid first_uid, Instant now, Calls& out) {
  history_.begin(first_uid, now);
  call(Transact::Step::kBegin, out);
}

void Transactor::send_offsets(std::vector<client::CommittedOffset> offsets,
                              client::GroupMetadata group, Calls& out) {
  auto command = std::make_shared<Transact>(Transact::Step::kSendOffsets);
  command->offsets = std::move(offsets);
  command->group = std::move(group);
  history_.called();
  out.add(CommandId(next_command_++), std::move(command));
}

void Transactor::flush(Calls& out) {
  out.add(CommandId(next_command_++), std::make_shared<client::Flush>());
}

void Transactor::end(TransactionOp::Asked asked, Calls& out) {
  history_.ask(asked);
  call(asked == TransactionOp::Asked::kCommit ? Transact::Step::kCommit : Transact::Step::kAbort,
       out);
}

Transactor::News Transactor::take(const client::TransactResult& result, Instant now, Calls& out) {
  using Failure = client::TransactResult::Failure;
  // What keeps a transaction from beginning is raised again by the call that ends it.
  if (result.step == Transact::Step::kBegin) return News::kNone;
  history_.returned();
  if (result.failure == Failure::kNone) {
    if (result.step == Transact::Step::kInit) return News::kInitialised;
    if (result.step == Transact::Step::kSendOffsets) return News::kOffsetsSent;
    const bool committed = result.step == Transact::Step::kCommit;
    history_.end(committed ? TransactionOutcome::kCommitted : TransactionOutcome::kAborted, now);
    return committed ? News::kCommitted : News::kAborted;
  }
  history_.raised(result.error);
  if (result.failure == Failure::kAbortable) {
    end(TransactionOp::Asked::kAbort, out);
    return News::kNone;
  }
  const bool fenced = result.failure == Failure::kFenced;
  if (history_.open()) {
    history_.end(fenced ? TransactionOutcome::kFenced : TransactionOutcome::kUnknown, now);
  }
  return fenced ? News::kFenced : News::kFailed;
}

void Transactor::process_ended(Instant now) {
  history_.returned();
  if (history_.open()) history_.end(TransactionOutcome::kUnknown, now);
}

void Transactor::describe(StateVisitor& v) const {
  visit(v, "history", history_);
  visit(v, "next command", next_command_);
}

}  // namespace logarium::workload
