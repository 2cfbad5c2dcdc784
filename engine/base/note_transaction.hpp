#pragma once
// Notes of transactions: of their coordinator (engine/txn), of the partitions that they
// write to, and of the producer. note.hpp says what notes are.
//
// A transactional id is told by its hash (TransactionRef). Its transactions follow each other; with
// transaction.version 2 each has a producer epoch of its own.

#include <cstdint>

#include "engine/base/ids.hpp"
#include "engine/base/note.hpp"
#include "engine/base/note_values.hpp"

namespace logarium::note {

// ---- the coordinator ----------------------------------------------------------------------------

// The broker coordinates the transactional ids of this partition of __transaction_state now, and
// has read it.
struct TransactionCoordinatorLoaded {
  static constexpr NoteKind kKind{70, "transaction coordinator loaded"};
  PartitionRef partition;
  LeaderEpoch leader_epoch;
  std::int32_t transactional_ids = 0;  // that it found there
  template <class V>
  void fields(V&& v) const {
    v("partition", partition), v("leader epoch", leader_epoch),
        v("transactional ids", transactional_ids);
  }
};
// It does so no more. Follows TransactionCoordinatorLoaded only.
struct TransactionCoordinatorUnloaded {
  static constexpr NoteKind kKind{71, "transaction coordinator unloaded"};
  PartitionRef partition;
  template <class V>
  void fields(V&& v) const {
    v("partition", partition);
  }
};
// The coordinator's record of the id is replicated: the new state holds from now on.
struct TransactionChanged {
  static constexpr NoteKind kKind{72, "transaction state"};
  TransactionRef transaction;
  ProducerId producer;
  ProducerEpoch epoch;
  TransactionState state = TransactionState::kEmpty;
  TransactionCause cause = TransactionCause::kProducer;
  std::int32_t partitions = 0;  // that the transaction writes to and that are not told yet
  template <class V>
  void fields(V&& v) const {
    v("transaction", transaction), v("producer", producer), v("epoch", epoch), v("state", state),
        v("cause", cause), v("partitions", partitions);
  }
};
// The partition is in the transaction, by a record that is replicated.
struct TransactionJoined {
  static constexpr NoteKind kKind{73, "transaction joined"};
  PartitionRef partition;
  TransactionRef transaction;
  ProducerId producer;
  ProducerEpoch epoch;
  template <class V>
  void fields(V&& v) const {
    v("partition", partition), v("transaction", transaction), v("producer", producer),
        v("epoch", epoch);
  }
};
// The controller refuses the topic __transaction_state, so that there are no transactions.
struct TransactionTopicRefused {
  static constexpr NoteKind kKind{74, "transaction topic refused"};
  std::int16_t error = 0;
  template <class V>
  void fields(V&& v) const {
    v("error", error);
  }
};

// ---- a partition's log --------------------------------------------------------------------------

// The first batch of a transaction is appended. Read_committed consumers wait before it.
struct TransactionBegan {
  static constexpr NoteKind kKind{75, "transaction began"};
  PartitionRef partition;
  ProducerId producer;
  ProducerEpoch epoch;
  Offset first;
  Role role = Role::kFollower;
  template <class V>
  void fields(V&& v) const {
    v("partition", partition), v("producer", producer), v("epoch", epoch), v("first", first),
        v("role", role);
  }
};
// A marker is appended. It counts once it is below the high watermark.
struct TransactionEnded {
  static constexpr NoteKind kKind{76, "transaction ended"};
  PartitionRef partition;
  ProducerId producer;
  ProducerEpoch epoch;
  Offset first;  // -1: the transaction had written nothing here
  Offset marker;
  TransactionOutcome outcome = TransactionOutcome::kAborted;
  std::int32_t coordinator_epoch = 0;
  Role role = Role::kFollower;
  template <class V>
  void fields(V&& v) const {
    v("partition", partition), v("producer", producer), v("epoch", epoch), v("first", first),
        v("marker", marker), v("outcome", outcome), v("coordinator epoch", coordinator_epoch),
        v("role", role);
  }
};

// The replica's last stable offset is the lesser of `first` and its high watermark from now on.
// `first` begins the oldest transaction that is open, or whose marker is not below the high
// watermark; -1: there is none, as after ReplicaOpened.
struct UnstableFrom {
  static constexpr NoteKind kKind{78, "unstable from"};
  PartitionRef partition;
  Offset first;
  ProducerId producer;  // of that transaction
  template <class V>
  void fields(V&& v) const {
    v("partition", partition), v("first", first), v("producer", producer);
  }
};

// ---- the producer -------------------------------------------------------------------------------

// The producer knows what became of its transaction, or that it will never know.
struct TransactionAnswered {
  static constexpr NoteKind kKind{77, "transaction answered"};
  TransactionRef transaction;
  ProducerId producer;
  ProducerEpoch epoch;  // in which it wrote
  TransactionOutcome outcome = TransactionOutcome::kUnknown;
  template <class V>
  void fields(V&& v) const {
    v("transaction", transaction), v("producer", producer), v("epoch", epoch),
        v("outcome", outcome);
  }
};

}  // namespace logarium::note
