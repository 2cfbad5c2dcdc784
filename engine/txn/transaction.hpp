#pragma once
// Transaction: what a coordinator stores of one transactional id (Kafka's TransactionMetadata).

#include <cstdint>
#include <optional>
#include <set>
#include <string_view>

#include "engine/base/ids.hpp"
#include "engine/base/note_values.hpp"

namespace logarium {
class StateVisitor;
}

namespace logarium::txn {

//   Empty, Complete*  -> Empty          InitProducerId
//                     -> Ongoing        the first partition is added
//                     -> PrepareAbort   EndTxn 5 aborts a transaction without partitions
//                     -> Dead           the id expires; stored as a tombstone
//   Ongoing           -> Ongoing        more partitions
//                     -> Prepare*       EndTxn; PrepareAbort also by timeout or InitProducerId
//   Prepare*          -> Complete*      all partitions have the marker
// PrepareEpochFence is never stored: the new epoch and the abort are one record.
using State = note::TransactionState;

// Kafka's names: "PrepareCommit".
[[nodiscard]] std::string_view state_name(State state);
[[nodiscard]] std::optional<State> state_named(std::string_view name);

// The last epoch that a producer gets. The one after it is for the markers that fence it.
inline constexpr ProducerEpoch kLastEpoch{32'766};
// From this transaction.version on the end of a transaction raises the epoch (KIP-890).
inline constexpr std::int16_t kEpochPerTransaction = 2;

struct Producer {
  ProducerId id{};
  ProducerEpoch epoch{};
  bool operator==(const Producer&) const = default;
  void describe(StateVisitor& v) const;
};

using Partitions = std::set<TopicPartition>;

struct Transaction {
  Producer producer{};
  // What the producer was before, while it may repeat the request that changed it (KIP-360).
  std::optional<Producer> previous{};
  // `previous` was derived from the log. It then serves a repeated EndTxn, but no InitProducerId.
  bool previous_is_loaded = false;
  // The epochs are used up: this id takes over when the transaction is complete.
  std::optional<ProducerId> next_id{};
  State state = State::kEmpty;
  Partitions partitions{};  // empty unless ongoing or decided
  std::int32_t timeout_ms = 0;
  std::optional<std::int64_t> started_ms{};  // since 1970; empty in State::kEmpty
  std::int64_t updated_ms = 0;
  std::int16_t client_version = 0;  // the transaction.version by which it last changed

  [[nodiscard]] bool decided() const {
    return state == State::kPrepareCommit || state == State::kPrepareAbort;
  }
  [[nodiscard]] bool complete() const {
    return state == State::kCompleteCommit || state == State::kCompleteAbort;
  }
  [[nodiscard]] bool commits() const {
    return state == State::kPrepareCommit || state == State::kCompleteCommit;
  }
  [[nodiscard]] bool open() const { return state == State::kOngoing || decided(); }
  // What the producer goes on with.
  [[nodiscard]] Producer next_producer() const {
    return next_id ? Producer{*next_id, ProducerEpoch(0)} : producer;
  }
  bool operator==(const Transaction&) const = default;
  void describe(StateVisitor& v) const;
};

}  // namespace logarium::txn
