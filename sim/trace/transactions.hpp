#pragma once
// Transactions in a view: those in one replica's log, and what coordinators say of transactional
// ids. Both are folds of notes. Their size follows the number of producers, not the run's length.

#include <cstdint>
#include <map>
#include <set>
#include <string_view>
#include <vector>

#include "engine/base/note_transaction.hpp"
#include "engine/base/time.hpp"

namespace logarium {
class StateVisitor;
}

namespace logarium::trace {

// One transaction in one log. Records of other producers may lie between its own.
struct TransactionRange {
  ProducerId producer;
  ProducerEpoch epoch;     // of its first batch
  Offset first;            // equal to `marker` where it wrote nothing here
  Offset marker{-1};       // -1: it is open
  bool committed = false;  // by its marker
  Instant began;           // when the first replica wrote its first batch
  bool stray = false;      // its coordinator had no transaction in this partition then

  [[nodiscard]] bool open() const { return marker < Offset(0); }
  void describe(StateVisitor& v) const;
};

struct LogTransactions {
  static constexpr std::size_t kEndedMax = 16;

  bool used = false;  // a transaction was told of in this log
  std::map<ProducerId, TransactionRange> open;
  std::vector<TransactionRange> ended;  // the last kEndedMax, by marker
  // Those that may be open after the last cut, until the replica tells them again.
  std::map<ProducerId, TransactionRange> before_cut;
  Offset unstable_from{-1};  // see note::UnstableFrom
  ProducerId holder{-1};     // of the transaction that begins there; -1: not known
  Instant unstable_since;    // when that was told

  // The producer's transaction that begins at `first`; null: none is remembered.
  [[nodiscard]] const TransactionRange* find(ProducerId producer, Offset first) const;
  void begin(const TransactionRange& range);
  void end(const note::TransactionEnded& told, Instant now);
  void hold(const note::UnstableFrom& told, Instant now);
  // The log was opened or truncated, and ends there.
  void cut(Offset log_end);
  void drop_below(Offset log_start);
  void describe(StateVisitor& v) const;
};

// A transactional id as its coordinator told it last.
struct TransactionalIdView {
  TransactionRef ref;
  ProducerId producer{-1};
  ProducerEpoch epoch;
  note::TransactionState state = note::TransactionState::kEmpty;
  Instant since;                  // of the state
  std::uint32_t coordinator = 0;  // node
  // False since a coordinator was loaded: it may have found a change that nobody told.
  bool current = true;
  std::int32_t partitions = 0;    // of its transaction
  std::set<PartitionRef> joined;  // those of them that were told

  // A transaction is open, or its markers are being written.
  [[nodiscard]] bool active() const;
  // Whether the coordinator may have a marker to write to the partition.
  [[nodiscard]] bool covers(PartitionRef partition) const;
  void describe(StateVisitor& v) const;
};

struct TransactionalIds {
  std::map<TransactionRef, TransactionalIdView> by_ref;
  std::map<ProducerId, TransactionRef> by_producer;  // an index of by_ref

  // Null: no coordinator has told of the producer id, or it is forgotten.
  [[nodiscard]] const TransactionalIdView* find(ProducerId producer) const;
  // Whether it is sure that the producer's coordinator has no transaction in the partition.
  [[nodiscard]] bool excludes(ProducerId producer, PartitionRef partition) const;
  void change(const note::TransactionChanged& told, std::uint32_t node, Instant now);
  void join(const note::TransactionJoined& told);
  // O(ids).
  void load(const note::TransactionCoordinatorLoaded& told);
};

// Kafka's name of the state: "Ongoing", "PrepareCommit".
[[nodiscard]] std::string_view state_name(note::TransactionState state);

}  // namespace logarium::trace
