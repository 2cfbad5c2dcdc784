#include "sim/workload/transaction_history.hpp"

#include <utility>

#include "engine/base/ensure.hpp"
#include "engine/base/state_visitor.hpp"

namespace logarium::workload {

TransactionHistory::TransactionHistory(std::string transactional_id,
                                       std::optional<Accounts> accounts)
    : transactional_id_(std::move(transactional_id)), accounts_(std::move(accounts)) {}

void TransactionHistory::begin(Uid first_uid, Instant at) {
  ENSURE(!open_.has_value());
  open_.emplace();
  open_->first_uid = first_uid;
  open_->began = at;
}

void TransactionHistory::sent(std::uint32_t records) {
  ENSURE(open_.has_value());
  open_->records += records;
}

void TransactionHistory::processed(std::vector<InputRange> inputs) {
  ENSURE(open_.has_value());
  open_->inputs = std::move(inputs);
}

void TransactionHistory::transfers(std::int64_t amount) {
  ENSURE(open_.has_value());
  open_->amount = amount;
}

void TransactionHistory::ask(TransactionOp::Asked asked) {
  ENSURE(open_.has_value());
  open_->asked = asked;
}

void TransactionHistory::end(note::TransactionOutcome learned, Instant at) {
  ENSURE(open_.has_value());
  open_->learned = learned;
  open_->ended = at;
  ended_.push_back(std::move(*open_));
  open_.reset();
  if (learned == note::TransactionOutcome::kCommitted) last_error_ = protocol::ErrorCode::kNone;
}

void TransactionHistory::raised(protocol::ErrorCode error) {
  last_error_ = error;
  ++errors_;
  if (open_) open_->error = error;
}

const TransactionOp* TransactionHistory::find(Uid uid) const {
  const auto sent_it = [uid](const TransactionOp& op) {
    return uid >= op.first_uid && uid < op.first_uid + op.records;
  };
  if (open_ && sent_it(*open_)) return &*open_;
  std::size_t low = 0;
  std::size_t high = ended_.size();
  while (low < high) {
    const std::size_t middle = low + (high - low) / 2;
    if (ended_[middle].first_uid <= uid) {
      low = middle + 1;
    } else {
      high = middle;
    }
  }
  return low > 0 && sent_it(ended_[low - 1]) ? &ended_[low - 1] : nullptr;
}

void TransactionHistory::describe(StateVisitor& v) const {
  visit(v, "transactional id", transactional_id_);
  visit(v, "ended", ended_.size());
  visit(v, "open", open_.has_value());
  visit(v, "audits", audits_.size());
  visit(v, "last error", last_error_);
}

}  // namespace logarium::workload
