#pragma once
// ProducerState: what a partition remembers of each idempotent producer: its epoch and its last
// five batches. It tells duplicates and gaps (KIP-98). Rebuilt from the log after an unclean stop;
// snapshots at segment rolls and at a clean close bound the rebuilding.
// Of a transactional producer it also knows where its open transaction began, and which
// coordinator wrote its last marker.

#include <array>
#include <cstdint>
#include <optional>
#include <variant>
#include <vector>

#include "engine/base/bytes.hpp"
#include "engine/base/ids.hpp"
#include "engine/base/result.hpp"
#include "engine/base/sorted_map.hpp"
#include "engine/config/rule_set.hpp"
#include "engine/log/aborted_index.hpp"
#include "engine/log/box.hpp"
#include "engine/log/unstable.hpp"
#include "engine/protocol/batch.hpp"
#include "engine/protocol/error_code.hpp"

namespace logarium {
class StateVisitor;
}

namespace logarium::log {

// One batch that a producer wrote, as far as duplicates are concerned.
struct ProducerBatch {
  Sequence last_sequence;
  std::int32_t offset_delta = 0;  // last offset - first offset
  Offset last_offset;
  std::int64_t timestamp_ms = 0;  // the batch's max timestamp

  [[nodiscard]] Offset first_offset() const { return last_offset - offset_delta; }
  [[nodiscard]] Sequence first_sequence() const;
  constexpr bool operator==(const ProducerBatch&) const = default;
  void describe(StateVisitor& v) const;
};

struct ProducerEntry {
  static constexpr std::size_t kBatchesKept = 5;
  ProducerEpoch epoch{-1};
  std::uint8_t count = 0;  // batches in use, oldest first; 0 after a mere epoch bump
  std::array<ProducerBatch, kBatchesKept> batches{};
  std::int64_t last_timestamp_ms = -1;
  std::int32_t coordinator_epoch = -1;      // of the last transaction marker
  std::optional<Offset> transaction_first;  // of an open transaction

  void add(const ProducerBatch& batch);
  [[nodiscard]] const ProducerBatch& last() const { return batches[count - 1U]; }
  bool operator==(const ProducerEntry&) const = default;
  void describe(StateVisitor& v) const;
};

// The batch may be appended.
struct SequenceOk {};
// The batch is in the log already: answer with success and its first offset.
struct SequenceDuplicate {
  Offset base_offset;
  std::int64_t timestamp_ms = 0;
};
using SequenceCheck = std::variant<SequenceOk, SequenceDuplicate, protocol::ErrorCode>;

// A marker that a coordinator, or an administrator, wants appended.
struct NewMarker {
  ProducerId producer;
  ProducerEpoch epoch;
  std::int32_t coordinator_epoch = 0;
  bool bumps_epoch = false;  // transaction.version 2: `epoch` is that of the next transaction
};

// What a batch means for its producer's transaction.
struct TransactionStep {
  std::optional<Offset> first;                // of the transaction that it belongs to or ends
  std::optional<AbortedTransaction> aborted;  // for the index
};

class ProducerState {
 public:
  // INVALID_PRODUCER_EPOCH for an older epoch; OUT_OF_ORDER_SEQUENCE_NUMBER for a gap, or a new
  // epoch of a known producer that does not start at 0. An unknown producer may start anywhere.
  // INVALID_TXN_STATE for a batch outside the transaction that its producer has open.
  [[nodiscard]] SequenceCheck check(const protocol::Batch& batch, const Rules& rules) const;
  // INVALID_PRODUCER_EPOCH for the marker of an earlier transaction; TRANSACTION_COORDINATOR_FENCED
  // for that of an earlier coordinator.
  [[nodiscard]] protocol::ErrorCode check(const NewMarker& marker, const Rules& rules) const;
  // Whether a newer epoch of the producer is known.
  [[nodiscard]] bool fenced(ProducerId producer, ProducerEpoch epoch, const Rules& rules) const;
  [[nodiscard]] bool in_transaction(ProducerId producer, ProducerEpoch epoch) const;
  // Takes note of a batch that is appended (or replayed). Batches without a producer are ignored.
  TransactionStep append(const protocol::Batch& batch);
  void committed_to(Offset high_watermark) {
    if (unstable_) unstable_->committed_to(high_watermark);
  }
  // Whether a known batch reaches `end` or beyond, so that cutting there changes this state.
  [[nodiscard]] bool reaches(Offset end) const;
  // Forgets producers idle for longer than `expiration_ms`, except within a transaction.
  void expire(std::int64_t now_ms, std::int64_t expiration_ms);
  void clear() { *this = {}; }

  [[nodiscard]] const SortedMap<ProducerId, ProducerEntry>& producers() const { return producers_; }
  [[nodiscard]] const Unstable& unstable() const;
  // Kafka's snapshot file: version 1, CRC-32C, one entry with its last batch per producer.
  [[nodiscard]] Bytes encode() const;
  // `end`: the offset at which the snapshot was taken.
  [[nodiscard]] static Result<ProducerState> decode(ByteView bytes, Offset end);
  void describe(StateVisitor& v) const;

 private:
  void begin_transaction(ProducerEntry& entry, const Unstable::Transaction& transaction);
  TransactionStep end_transaction(ProducerEntry& entry, const protocol::Batch& batch);

  SortedMap<ProducerId, ProducerEntry> producers_;
  Box<Unstable> unstable_;  // from the first transaction on
  Offset end_;              // no batch of a producer ends above, not even of one that has expired
};

}  // namespace logarium::log
