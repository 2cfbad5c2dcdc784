// Log: what transactions add to it: who may open one, the last stable offset, and their notes.

#include <algorithm>

#include "engine/base/note_transaction.hpp"
#include "engine/log/log.hpp"
#include "engine/protocol/control.hpp"

namespace logarium::log {

using protocol::ErrorCode;

std::optional<Guard> Log::guard(const Opening& opening, WallTime now) {
  if (producers_.in_transaction(opening.producer, opening.epoch) ||
      producers_.fenced(opening.producer, opening.epoch, identity_.rules)) {
    return std::nullopt;
  }
  return verifications_.begin(opening, now.unix_ms());
}

ErrorCode Log::check_transaction(const protocol::Batch& batch, std::optional<Guard> guard) const {
  if (!batch.is_transactional()) return ErrorCode::kNone;
  if (producers_.fenced(batch.producer_id, batch.producer_epoch, identity_.rules)) {
    return ErrorCode::kInvalidProducerEpoch;
  }
  const bool known = !guard || verifications_.holds(batch.producer_id, *guard) ||
                     producers_.in_transaction(batch.producer_id, batch.producer_epoch);
  return known ? ErrorCode::kNone : ErrorCode::kInvalidTxnState;
}

Offset Log::last_stable_offset() const {
  const auto oldest = producers_.unstable().oldest();
  return oldest ? std::min(std::max(oldest->first, log_start_), high_watermark_) : high_watermark_;
}

void Log::note_transaction(StepContext& ctx, const TailEntry& entry) {
  const protocol::Batch& batch = entry.batch;
  if (const auto marker = protocol::marker_of(batch)) {
    using Outcome = note::TransactionOutcome;
    ctx.note(note::TransactionEnded{identity_.partition, batch.producer_id, batch.producer_epoch,
                                    entry.transaction_first, batch.base_offset,
                                    marker->commits() ? Outcome::kCommitted : Outcome::kAborted,
                                    marker->coordinator_epoch, entry.role});
  } else if (entry.transaction_first == batch.base_offset) {
    ctx.note(note::TransactionBegan{identity_.partition, batch.producer_id, batch.producer_epoch,
                                    batch.base_offset, entry.role});
    update_stable_offset(ctx);
  }
}

void Log::note_open_transactions(StepContext& ctx) {
  for (const auto& [first, producer] : producers_.unstable().open()) {
    if (first >= log_end_) break;  // it is told when it is written
    ctx.note(note::TransactionBegan{identity_.partition, producer,
                                    producers_.producers().at(producer).epoch, first,
                                    note::Role::kFollower});
  }
  update_stable_offset(ctx);
}

void Log::update_stable_offset(StepContext& ctx) {
  producers_.committed_to(high_watermark_);
  const auto oldest = producers_.unstable().oldest().value_or(
      Unstable::Transaction{Offset(-1), protocol::kNoProducerId});
  if (oldest.first == noted_unstable_) return;
  noted_unstable_ = oldest.first;
  ctx.note(note::UnstableFrom{identity_.partition, oldest.first, oldest.producer});
}

}  // namespace logarium::log
