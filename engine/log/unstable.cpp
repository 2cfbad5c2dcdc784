#include "engine/log/unstable.hpp"

#include "engine/base/state_visitor.hpp"

namespace logarium::log {

void Unstable::end(const Transaction& transaction, Offset marker) {
  open_.erase(transaction.first);
  while (!ended_.empty() && ended_.back().transaction.first > transaction.first) {
    ended_.erase(ended_.size() - 1);
  }
  ended_.push_back({transaction, marker});
}

void Unstable::committed_to(Offset high_watermark) {
  while (!ended_.empty() && ended_.front().marker < high_watermark) ended_.pop_front();
}

std::optional<Unstable::Transaction> Unstable::oldest() const {
  if (!ended_.empty() &&
      (open_.empty() || ended_.front().transaction.first < open_.begin()->first)) {
    return ended_.front().transaction;
  }
  if (open_.empty()) return std::nullopt;
  return Transaction{open_.begin()->first, open_.begin()->second};
}

void Unstable::Ended::describe(StateVisitor& v) const {
  visit(v, "first", transaction.first), visit(v, "marker", marker);
}

void Unstable::describe(StateVisitor& v) const {
  visit(v, "open", open_), visit(v, "ended", ended_);
}

}  // namespace logarium::log
