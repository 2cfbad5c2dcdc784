#include "sim/workload/transactional_producer.hpp"

#include <algorithm>
#include <utility>

#include "engine/base/state_visitor.hpp"

namespace logarium::workload {

TransactionalProducer::TransactionalProducer(const ProducerLoad& records, TransactionLoad load,
                                             Random random)
    : records_(records, random),
      application_(records.application),
      load_(std::move(load)),
      random_(random.derive("transactions")),
      transactor_(TransactionHistory(load_.transactional_id)) {}

// Also when the load is over: that ends what the process before has left open.
void TransactionalProducer::started(const Now& now, Calls& out) {
  records_.started(now, out);
  initialise(out);
}

void TransactionalProducer::ended(const Now& now) {
  backlog_ = backlog(now.monotonic);
  records_.ended(now);
  transactor_.process_ended(now.monotonic);
  task_ = Task::kDone;
  stopping_ = broken_ = false;
}

bool TransactionalProducer::stop(const Now& now) {
  backlog_ = backlog(now.monotonic);
  stopping_ = records_.stop(now);
  next_at_ = now.monotonic;
  if (!transactor_.history().open()) task_ = Task::kDone;
  return may_stop();
}

void TransactionalProducer::instructed(const Now& now, const Instruction& instruction, Calls& out) {
  if (!stopping_) records_.instructed(now, instruction, out);
}

void TransactionalProducer::end_load_at(Instant end) {
  load_end_ = end;
  records_.end_load_at(end);
}

Instant TransactionalProducer::next_deadline() const {
  if (task_ == Task::kIdle) return records_.next_deadline();
  if (task_ == Task::kSending) return std::min({records_.next_deadline(), next_at_, load_end_});
  return task_ == Task::kBroken ? next_at_ : kNever;
}

bool TransactionalProducer::has_transactions_left() const {
  return task_ != Task::kDone && (task_ != Task::kIdle || !records_.stopped());
}

bool TransactionalProducer::awaits_restart(Instant now) const {
  return broken_ && now < load_end_ && !records_.stopped();
}

TransactionalProducer::Backlog TransactionalProducer::backlog(Instant now) const {
  if (stays_fenced() || records_.overdue(now - seconds(1)) == 0) return backlog_;
  return {std::max(backlog_.longest, now - records_.next_deadline()),
          backlog_.unsent + records_.overdue(now)};
}

void TransactionalProducer::initialise(Calls& out) {
  task_ = Task::kInitialising;
  broken_ = fenced_ = false;
  transactor_.initialise(out);
}

void TransactionalProducer::wake(const Now& now, Calls& out) {
  if (next_deadline() > now.monotonic) return;
  if (task_ == Task::kBroken) return initialise(out);
  if (task_ == Task::kIdle) begin(now.monotonic, out);
  if (const Instant due = records_.next_deadline(); due <= now.monotonic)
    backlog_.longest = std::max(backlog_.longest, now.monotonic - due);
  records_.catch_up(now, load_.backlog_max, out);
  // The rest goes into the next transaction.
  if (records_.next_deadline() <= now.monotonic) next_at_ = now.monotonic;
  go_on(now.monotonic, out);
}

void TransactionalProducer::begin(Instant now, Calls& out) {
  transactor_.begin(make_uid(application_, history()->begun()), now, out);
  task_ = Task::kSending;
  next_at_ = now + load_.duration.draw(random_);
}

void TransactionalProducer::go_on(Instant now, Calls& out) {
  const TransactionOp& open = *transactor_.history().open();
  transactor_.history().sent(
      static_cast<std::uint32_t>(history()->begun() - counter_of(open.first_uid) - open.records));
  if (task_ == Task::kSending && now >= std::min(next_at_, load_end_)) {
    task_ = Task::kFlushing;
    transactor_.flush(out);
  }
  if (task_ != Task::kFlushing || history()->unended() > 0) return;
  const bool aborts = random_.chance_ppm(load_.aborts_ppm);
  transactor_.end(aborts ? TransactionOp::Asked::kAbort : TransactionOp::Asked::kCommit, out);
  task_ = Task::kEnding;
}

void TransactionalProducer::on_answer(const Now& now, CommandId id, const CommandResultRef& result,
                                      Calls& out) {
  if (const auto* called = dynamic_cast<const client::TransactResult*>(result.get()))
    return take(transactor_.take(*called, now.monotonic, out), now, out);
  const auto* sent = dynamic_cast<const client::ProduceResult*>(result.get());
  if (sent == nullptr) return;
  records_.on_answer(now, id, result, out);
  if (task_ != Task::kSending && task_ != Task::kFlushing) return;
  // After a failed record every send would fail. The commit raises its error.
  if (sent->error != protocol::ErrorCode::kNone) next_at_ = now.monotonic;
  go_on(now.monotonic, out);
}

void TransactionalProducer::take(Transactor::News news, const Now& now, Calls& out) {
  using News = Transactor::News;
  if (stopping_ && news != News::kNone) {
    task_ = Task::kDone;
    return;
  }
  switch (news) {
    case News::kNone:
    case News::kOffsetsSent:
      return;
    case News::kInitialised:
    case News::kCommitted:
    case News::kAborted:
      task_ = Task::kIdle;
      return wake(now, out);
    case News::kFenced:
      fenced_ = true;
      return restart_at(now.monotonic + load_.restart_after.draw(random_));
    case News::kFailed: {
      // Its transaction may be open: a new producer ends it, even if the load is over.
      const bool goes_on = task_ != Task::kInitialising || now.monotonic < load_end_;
      restart_at(now.monotonic + kPauseAfterFailure);
      if (goes_on) task_ = Task::kBroken;
      return;
    }
  }
}

void TransactionalProducer::restart_at(Instant at) {
  broken_ = true;
  next_at_ = at;
  task_ = awaits_restart(at) ? Task::kBroken : Task::kDone;
}

std::unique_ptr<Application> TransactionalProducer::clone() const {
  return std::make_unique<TransactionalProducer>(*this);
}

std::uint64_t TransactionalProducer::random_fingerprint() const {
  return records_.random_fingerprint() ^ random_.fingerprint();
}

void TransactionalProducer::describe(StateVisitor& v) const {
  records_.describe(v);
  visit(v, "transactor", transactor_);
  visit(v, "task", task_);
  visit(v, "stopping", stopping_);
  visit(v, "broken", broken_);
  visit(v, "commit or restart at", next_at_);
}

}  // namespace logarium::workload
