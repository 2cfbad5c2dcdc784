#include "engine/log/producer_state.hpp"

#include <algorithm>
#include <map>
#include <utility>

#include "engine/base/ensure.hpp"
#include "engine/base/hash.hpp"
#include "engine/base/mark.hpp"
#include "engine/base/state_visitor.hpp"
#include "engine/config/rules.hpp"
#include "engine/log/big_endian.hpp"
#include "engine/protocol/control.hpp"

namespace logarium::log {
namespace {

using protocol::ErrorCode;

constexpr std::int16_t kSnapshotVersion = 1;
constexpr std::size_t kCrcAt = 2;
constexpr std::size_t kEntriesAt = 6;
constexpr std::size_t kEntryBytes = 46;
constexpr std::int64_t kSequenceSpace = 1LL << 31;

// `sequence` + n, wrapping from 2^31-1 to 0.
Sequence advanced(Sequence sequence, std::int64_t n) {
  const std::int64_t sum = (sequence.value() + n) % kSequenceSpace;
  return Sequence(static_cast<std::int32_t>(sum < 0 ? sum + kSequenceSpace : sum));
}

}  // namespace

Sequence ProducerBatch::first_sequence() const { return advanced(last_sequence, -offset_delta); }

void ProducerBatch::describe(StateVisitor& v) const {
  visit(v, "last sequence", last_sequence);
  visit(v, "offset delta", offset_delta);
  visit(v, "last offset", last_offset);
  visit(v, "timestamp", timestamp_ms);
}

void ProducerEntry::add(const ProducerBatch& batch) {
  if (count == kBatchesKept) {
    std::move(batches.begin() + 1, batches.end(), batches.begin());
    --count;
  }
  batches[count++] = batch;
  last_timestamp_ms = batch.timestamp_ms;
}

void ProducerEntry::describe(StateVisitor& v) const {
  visit(v, "epoch", epoch);
  v.open_list("batches", count);
  for (std::size_t i = 0; i < count; ++i) visit(v, "", batches[i]);
  v.close();
  visit(v, "last timestamp", last_timestamp_ms);
  visit(v, "coordinator epoch", coordinator_epoch);
  visit(v, "transaction first", transaction_first);
}

SequenceCheck ProducerState::check(const protocol::Batch& batch, const Rules& rules) const {
  if (!batch.has_producer_id() || batch.is_control() || !rules.on(Rule::kIdempotentSequences)) {
    return SequenceOk{};
  }
  const auto it = producers_.find(batch.producer_id);
  if (it == producers_.end()) {
    MARK_IF(batch.base_sequence != Sequence(0), "log: an unknown producer starts after sequence 0");
    return SequenceOk{};
  }
  const ProducerEntry& entry = it->second;
  if (batch.producer_epoch < entry.epoch) {
    MARK("log: a batch has a fenced producer epoch");
    if (rules.on(Rule::kFenceOldProducerEpoch)) return ErrorCode::kInvalidProducerEpoch;
    return SequenceOk{};
  }
  if (entry.transaction_first && !batch.is_transactional()) return ErrorCode::kInvalidTxnState;
  if (batch.producer_epoch > entry.epoch || entry.count == 0) {
    MARK_IF(batch.base_sequence != Sequence(0),
            "log: a new producer epoch starts after sequence 0");
    if (batch.base_sequence != Sequence(0)) return ErrorCode::kOutOfOrderSequenceNumber;
    return SequenceOk{};
  }
  for (std::size_t i = 0; i < entry.count; ++i) {
    const ProducerBatch& known = entry.batches[i];
    if (known.first_sequence() == batch.base_sequence &&
        known.last_sequence == batch.last_sequence()) {
      return SequenceDuplicate{known.first_offset(), known.timestamp_ms};
    }
  }
  if (batch.base_sequence != advanced(entry.last().last_sequence, 1)) {
    MARK("log: a sequence is out of order");
    return ErrorCode::kOutOfOrderSequenceNumber;
  }
  return SequenceOk{};
}

ErrorCode ProducerState::check(const NewMarker& marker, const Rules& rules) const {
  const auto it = producers_.find(marker.producer);
  if (it == producers_.end()) return ErrorCode::kNone;
  const ProducerEntry& entry = it->second;
  if (marker.epoch < entry.epoch) {
    MARK("log: a marker has a fenced producer epoch");
    return ErrorCode::kInvalidProducerEpoch;
  }
  // KIP-1228: this marker is here already. An open transaction is the next one, and not its to end.
  const bool repeated = marker.bumps_epoch && marker.epoch == entry.epoch;
  MARK_IF(repeated, "log: a marker is repeated");
  if (repeated && (entry.transaction_first || !rules.on(Rule::kRepeatMarkers))) {
    return ErrorCode::kInvalidProducerEpoch;
  }
  if (marker.coordinator_epoch < entry.coordinator_epoch && rules.on(Rule::kFenceOldCoordinator)) {
    MARK("log: a marker comes from a fenced coordinator");
    return ErrorCode::kTransactionCoordinatorFenced;
  }
  return ErrorCode::kNone;
}

bool ProducerState::fenced(ProducerId producer, ProducerEpoch epoch, const Rules& rules) const {
  const auto it = producers_.find(producer);
  return it != producers_.end() && epoch < it->second.epoch &&
         rules.on(Rule::kFenceOldProducerEpoch);
}

bool ProducerState::in_transaction(ProducerId producer, ProducerEpoch epoch) const {
  const auto it = producers_.find(producer);
  return it != producers_.end() && it->second.epoch == epoch && it->second.transaction_first;
}

TransactionStep ProducerState::append(const protocol::Batch& batch) {
  if (!batch.has_producer_id()) return {};
  ProducerEntry& entry = producers_[batch.producer_id];
  if (batch.producer_epoch != entry.epoch) {
    entry.epoch = batch.producer_epoch;
    entry.count = 0;
  }
  end_ = batch.next_offset();
  if (batch.is_control()) return end_transaction(entry, batch);
  entry.add(
      {batch.last_sequence(), batch.last_offset_delta, batch.last_offset(), batch.max_timestamp});
  if (!batch.is_transactional()) return {};
  if (!entry.transaction_first) begin_transaction(entry, {batch.base_offset, batch.producer_id});
  return {entry.transaction_first, std::nullopt};
}

const Unstable& ProducerState::unstable() const {
  static const Unstable kNone;
  return unstable_ ? *unstable_ : kNone;
}

void ProducerState::begin_transaction(ProducerEntry& entry,
                                      const Unstable::Transaction& transaction) {
  entry.transaction_first = transaction.first;
  if (!unstable_) unstable_.put({});
  unstable_->begin(transaction);
}

TransactionStep ProducerState::end_transaction(ProducerEntry& entry, const protocol::Batch& batch) {
  entry.last_timestamp_ms = batch.max_timestamp;
  const auto marker = protocol::marker_of(batch);
  if (!marker) return {};
  entry.coordinator_epoch = std::max(marker->coordinator_epoch, 0);
  const std::optional<Offset> first = std::exchange(entry.transaction_first, std::nullopt);
  if (!first) {
    MARK("log: a marker ends no transaction");
    return {};
  }
  unstable_->end({*first, batch.producer_id}, batch.base_offset);
  if (marker->commits()) return {first, std::nullopt};
  const auto& open = unstable_->open();
  const Offset stable = open.empty() ? batch.next_offset() : open.begin()->first;
  return {first, AbortedTransaction{batch.producer_id, *first, batch.base_offset, stable}};
}

bool ProducerState::reaches(Offset end) const { return end_ > end; }

void ProducerState::expire(std::int64_t now_ms, std::int64_t expiration_ms) {
  const std::size_t expired = producers_.erase_if([&](const auto& p) {
    const ProducerEntry& entry = p.second;
    return !entry.transaction_first && entry.last_timestamp_ms <= now_ms - expiration_ms;
  });
  MARK_IF(expired > 0, "log: a producer id expires");
}

Bytes ProducerState::encode() const {
  std::vector<std::byte> out;
  out.reserve(kEntriesAt + 4 + producers_.size() * kEntryBytes);
  put_big_endian<std::int16_t>(out, kSnapshotVersion);
  put_big_endian<std::uint32_t>(out, 0);
  put_big_endian<std::int32_t>(out, static_cast<std::int32_t>(producers_.size()));
  for (const auto& [id, entry] : producers_) {
    const ProducerBatch last =
        entry.count > 0 ? entry.last() : ProducerBatch{Sequence(-1), 0, Offset(-1), -1};
    put_big_endian<std::int64_t>(out, id.value());
    put_big_endian<std::int16_t>(out, entry.epoch.value());
    put_big_endian<std::int32_t>(out, last.last_sequence.value());
    put_big_endian<std::int64_t>(out, last.last_offset.value());
    put_big_endian<std::int32_t>(out, last.offset_delta);
    put_big_endian<std::int64_t>(out, entry.last_timestamp_ms);
    put_big_endian<std::int32_t>(out, entry.coordinator_epoch);
    put_big_endian<std::int64_t>(out, entry.transaction_first.value_or(Offset(-1)).value());
  }
  const std::uint32_t crc = crc32c(ByteView(out).subspan(kEntriesAt));
  set_big_endian<std::uint32_t>(out, kCrcAt, crc);
  return Bytes(std::move(out));
}

Result<ProducerState> ProducerState::decode(ByteView bytes, Offset end) {
  if (bytes.size() < kEntriesAt + 4) return Error{"a producer snapshot has at least 10 bytes"};
  if (get_big_endian<std::int16_t>(bytes, 0) != kSnapshotVersion) {
    return Error{"expected producer snapshot version 1"};
  }
  if (get_big_endian<std::uint32_t>(bytes, kCrcAt) != crc32c(bytes.subspan(kEntriesAt))) {
    return Error{"the CRC of the producer snapshot does not match"};
  }
  const auto count = get_big_endian<std::int32_t>(bytes, kEntriesAt);
  const std::size_t body = bytes.size() - kEntriesAt - 4;
  if (count < 0 || static_cast<std::size_t>(count) * kEntryBytes != body) {
    return Error{"the producer snapshot's length does not fit its number of entries"};
  }
  ProducerState state;
  // A producer that has expired is not in the snapshot, but its batches may be in the log.
  state.end_ = end;
  std::map<ProducerId, ProducerEntry> entries;  // Kafka writes them in any order
  for (std::size_t at = kEntriesAt + 4; at < bytes.size(); at += kEntryBytes) {
    ProducerEntry entry;
    entry.epoch = ProducerEpoch(get_big_endian<std::int16_t>(bytes, at + 8));
    const ProducerBatch last{Sequence(get_big_endian<std::int32_t>(bytes, at + 10)),
                             get_big_endian<std::int32_t>(bytes, at + 22),
                             Offset(get_big_endian<std::int64_t>(bytes, at + 14)),
                             get_big_endian<std::int64_t>(bytes, at + 26)};
    const bool has_batch = last.last_sequence >= Sequence(0) && last.last_offset >= Offset(0);
    if (has_batch && (last.offset_delta < 0 || last.offset_delta > last.last_offset.value())) {
      return Error{"a producer snapshot entry holds an impossible offset delta"};
    }
    if (has_batch) entry.add(last);
    entry.last_timestamp_ms = last.timestamp_ms;
    entry.coordinator_epoch = get_big_endian<std::int32_t>(bytes, at + 34);
    const auto first = get_big_endian<std::int64_t>(bytes, at + 38);
    const ProducerId producer(get_big_endian<std::int64_t>(bytes, at));
    if (first >= 0) state.begin_transaction(entry, {Offset(first), producer});
    if (!entries.emplace(producer, entry).second) {
      return Error{"the producer snapshot names a producer twice"};
    }
  }
  for (const auto& [producer, entry] : entries) state.producers_[producer] = entry;
  return state;
}

void ProducerState::describe(StateVisitor& v) const {
  visit(v, "producers", producers_);
  visit(v, "unstable", unstable());
  visit(v, "end", end_);
}

}  // namespace logarium::log
