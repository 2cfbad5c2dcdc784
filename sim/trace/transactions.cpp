#include "sim/trace/transactions.hpp"

#include <algorithm>
#include <array>
#include <utility>

namespace logarium::trace {

// ---- in a log -----------------------------------------------------------------------------------

const TransactionRange* LogTransactions::find(ProducerId producer, Offset first) const {
  for (const auto* ranges : {&open, &before_cut}) {
    const auto at = ranges->find(producer);
    if (at != ranges->end() && at->second.first == first) return &at->second;
  }
  for (const TransactionRange& one : ended) {
    if (one.producer == producer && one.first == first) return &one;
  }
  return nullptr;
}

void LogTransactions::begin(const TransactionRange& range) {
  used = true;
  open[range.producer] = range;
  before_cut.erase(range.producer);
}

void LogTransactions::end(const note::TransactionEnded& told, Instant now) {
  used = true;
  const Offset first = told.first < Offset(0) ? told.marker : told.first;
  TransactionRange range{told.producer, told.epoch, first, told.marker, false, now, false};
  if (const auto was = open.extract(told.producer)) range = was.mapped();
  range.marker = told.marker;
  range.committed = told.outcome == note::TransactionOutcome::kCommitted;
  ended.push_back(range);
  if (ended.size() <= kEndedMax) return;
  // The marker that a stray batch came too late for explains it, so it stays while that is open.
  const auto explains = [this](const TransactionRange& one) {
    const auto next = open.find(one.producer);
    return next != open.end() && next->second.stray &&
           std::none_of(ended.begin(), ended.end(), [&one](const TransactionRange& other) {
             return other.producer == one.producer && other.marker > one.marker;
           });
  };
  ended.erase(std::find_if_not(ended.begin(), ended.end() - 1, explains));
}

void LogTransactions::hold(const note::UnstableFrom& told, Instant now) {
  used = used || told.first >= Offset(0);
  if (!used) return;
  if (told.first != unstable_from) unstable_since = now;
  unstable_from = told.first;
  holder = told.producer;
}

void LogTransactions::cut(Offset log_end) {
  before_cut = std::exchange(open, {});
  for (; !ended.empty() && ended.back().marker >= log_end; ended.pop_back()) {
    before_cut[ended.back().producer] = ended.back();
  }
  std::erase_if(before_cut, [log_end](const auto& one) { return one.second.first >= log_end; });
}

void LogTransactions::drop_below(Offset log_start) {
  std::erase_if(ended, [log_start](const auto& one) { return one.marker < log_start; });
}

// ---- at the coordinator -------------------------------------------------------------------------

bool TransactionalIdView::active() const {
  using note::TransactionState;
  return state == TransactionState::kOngoing || state == TransactionState::kPrepareCommit ||
         state == TransactionState::kPrepareAbort || state == TransactionState::kPrepareEpochFence;
}

bool TransactionalIdView::covers(PartitionRef partition) const {
  return active() && (joined.contains(partition) || std::ssize(joined) < partitions);
}

const TransactionalIdView* TransactionalIds::find(ProducerId producer) const {
  const auto ref = by_producer.find(producer);
  const auto at = ref == by_producer.end() ? by_ref.end() : by_ref.find(ref->second);
  return at == by_ref.end() ? nullptr : &at->second;
}

bool TransactionalIds::excludes(ProducerId producer, PartitionRef partition) const {
  const TransactionalIdView* id = find(producer);
  return id != nullptr && id->current && !id->covers(partition);
}

void TransactionalIds::change(const note::TransactionChanged& told, std::uint32_t node,
                              Instant now) {
  TransactionalIdView& id = by_ref[told.transaction];
  by_producer.erase(id.producer);
  if (told.state == note::TransactionState::kDead) {
    by_ref.erase(told.transaction);
    return;
  }
  by_producer[told.producer] = told.transaction;
  if (id.state != told.state || !id.active()) id.since = now;
  id.ref = told.transaction;
  id.producer = told.producer;
  id.epoch = told.epoch;
  id.state = told.state;
  id.coordinator = node;
  id.current = true;
  id.partitions = told.partitions;
  if (!id.active()) id.joined.clear();
}

void TransactionalIds::join(const note::TransactionJoined& told) {
  const auto at = by_ref.find(told.transaction);
  if (at != by_ref.end()) at->second.joined.insert(told.partition);
}

// A hash does not tell in which partition of __transaction_state its id is kept.
void TransactionalIds::load(const note::TransactionCoordinatorLoaded& told) {
  if (told.transactional_ids == 0) return;
  for (auto& [ref, id] : by_ref) id.current = false;
}

std::string_view state_name(note::TransactionState state) {
  static constexpr std::array<std::string_view, 8> kNames = {
      "Empty",          "Ongoing",       "PrepareCommit", "PrepareAbort",
      "CompleteCommit", "CompleteAbort", "Dead",          "PrepareEpochFence"};
  const auto index = static_cast<std::size_t>(state);
  return index < kNames.size() ? kNames[index] : "?";
}

}  // namespace logarium::trace
