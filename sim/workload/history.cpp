#include "sim/workload/history.hpp"

#include <algorithm>
#include <utility>

#include "engine/base/state_visitor.hpp"

namespace logarium::workload {

std::uint32_t History::partition_index(PartitionRef partition) {
  if (last_partition_ && last_partition_->first == partition) return last_partition_->second;
  const auto [index, fresh] = partition_indexes_.get(partition);
  if (fresh) {
    index = static_cast<std::uint32_t>(partitions_.size());
    partitions_.push_back(partition);
  }
  last_partition_.emplace(partition, index);
  return index;
}

void History::begin_send(Uid uid, Instant at) {
  ENSURE(open_.empty() || uid == open_.back().uid + 1);
  if (open_.size() > 2 * unended() + kEndedKeptMin) forget_ended();
  open_.push_back({uid, at, false});
  ++begun_;
  digest_.add(uid);
}

// One record that is stuck would otherwise keep all later ones here.
void History::forget_ended() {
  for (const OpenSend& open : std::exchange(open_, {})) {
    if (!open.ended) open_.push_back(open);
  }
}

History::OpenSend* History::find_open(Uid uid) {
  if (open_.empty() || uid < open_.front().uid || uid > open_.back().uid) return nullptr;
  // It is here unless there is a gap behind it.
  const std::size_t last = open_.size() - 1;
  std::size_t low = last - std::min<std::size_t>(open_.back().uid - uid, last);
  for (std::size_t high = open_[low].uid == uid ? low : last; low < high;) {
    const std::size_t middle = (low + high) / 2;
    if (open_[middle].uid < uid) {
      low = middle + 1;
    } else {
      high = middle;
    }
  }
  return open_[low].uid == uid ? &open_[low] : nullptr;
}

void History::record(const OpenSend& open, const End& end, Instant at) {
  SendOp op;
  op.uid = open.uid;
  op.offset = end.offset;
  op.sent = open.sent;
  op.ended = at;
  op.error = end.error;
  op.outcome = end.outcome;
  if (end.partition) op.partition = partition_index(*end.partition);
  switch (end.outcome) {
    case SendOutcome::kAcked:
      ++acked_;
      break;
    case SendOutcome::kFailed:
      ++failed_;
      break;
    case SendOutcome::kUnknown:
      ++unknown_;
      break;
  }
  digest_.add(op.uid);
  digest_.add(op.offset ? op.offset->value() : -1);
  digest_.add(static_cast<std::uint64_t>(op.outcome));
  sends_.push_back(op);
}

void History::end_send(Uid uid, const End& end, Instant at) {
  OpenSend* open = find_open(uid);
  if (open == nullptr || std::exchange(open->ended, true)) return;
  record(*open, end, at);
  while (!open_.empty() && open_.front().ended) open_.pop_front();
}

void History::abandon_open(Instant at) {
  while (!open_.empty()) {
    const OpenSend open = open_.pop_front();
    if (!open.ended) record(open, End{}, at);
  }
}

void History::add_read(Uid uid) {
  uids_.push_back(uid);
  digest_.add(uid);
}

void History::end_batch(PartitionRef partition, Offset from, Offset next, Instant at) {
  PollOp op;
  op.at = at;
  op.from = from;
  op.next = next;
  op.first_uid = batch_start_;
  op.records = static_cast<std::uint32_t>(uids_.size() - batch_start_);
  op.partition = partition_index(partition);
  op.poll = polls_made_;
  op.anew = std::exchange(anew_, false);
  polls_.push_back(op);
  batch_start_ = uids_.size();
  digest_.add(from.value());
  digest_.add(next.value());
}

void History::describe(StateVisitor& v) const {
  visit(v, "begun", begun_);
  visit(v, "acked", acked_);
  visit(v, "failed", failed_);
  visit(v, "unknown", unknown_);
  visit(v, "read", uids_.size());
  visit(v, "corrupt", corrupt_);
  visit(v, "polls", polls_made_);
  visit(v, "open", open_.size());
  visit(v, "digest", digest_.value());
}

}  // namespace logarium::workload
