#include "engine/log/verifications.hpp"

#include "engine/base/state_visitor.hpp"

namespace logarium::log {

Guard Verifications::begin(const Opening& opening, std::int64_t now_ms) {
  const auto [at, fresh] = waiting_.try_emplace(opening.producer);
  Waiting& waiting = at->second;
  if (fresh) waiting.guard = Guard(++guards_);
  const bool lower =
      opening.epoch == waiting.lowest.epoch && opening.sequence < waiting.lowest.sequence;
  if (fresh || lower || opening.epoch > waiting.lowest.epoch) waiting.lowest = opening;
  waiting.begun_ms = now_ms;
  return waiting.guard;
}

bool Verifications::holds(ProducerId producer, Guard guard) const {
  const auto at = waiting_.find(producer);
  return at != waiting_.end() && at->second.guard == guard;
}

bool Verifications::overtakes(const protocol::Batch& batch) const {
  const auto at = waiting_.find(batch.producer_id);
  if (at == waiting_.end()) return false;
  const Opening& lowest = at->second.lowest;
  return batch.base_sequence >
         (lowest.joining == Joining::kByClient ? lowest.sequence : Sequence(0));
}

void Verifications::appended(const protocol::Batch& batch) {
  const auto at = waiting_.find(batch.producer_id);
  if (at == waiting_.end()) return;
  // With an epoch per transaction, such a marker ends a transaction before the one that waits.
  const Opening& next = at->second.lowest;
  const bool earlier = batch.is_control() && next.joining == Joining::kWithFirstBatch &&
                       batch.producer_epoch <= next.epoch;
  if (!earlier) waiting_.erase(at);
}

void Verifications::expire(std::int64_t before_ms) {
  std::erase_if(waiting_,
                [before_ms](const auto& one) { return one.second.begun_ms <= before_ms; });
}

void Verifications::Waiting::describe(StateVisitor& v) const {
  visit(v, "guard", guard), visit(v, "epoch", lowest.epoch), visit(v, "sequence", lowest.sequence);
  visit(v, "joining", lowest.joining), visit(v, "begun", begun_ms);
}

void Verifications::describe(StateVisitor& v) const {
  visit(v, "waiting", waiting_), visit(v, "guards", guards_);
}

}  // namespace logarium::log
