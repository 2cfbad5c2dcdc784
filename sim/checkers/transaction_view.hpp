#pragma once
// The transactions that applications made, each with what the logs hold of it. Built at the end of
// a run, O(history); it points into the run.

#include <optional>
#include <string>
#include <vector>

#include "engine/base/note_values.hpp"
#include "sim/checkers/base_checker.hpp"
#include "sim/workload/transaction_history.hpp"

namespace logarium::checkers {

struct SeenTransaction {
  struct Piece {
    const PartitionState* partition = nullptr;
    Offset base;
    Offset first;               // of its bracket
    std::uint64_t written = 0;  // event
    std::int32_t records = 0;
    note::TransactionOutcome outcome = note::TransactionOutcome::kUnknown;
    EventAt ended;                                                     // by its marker
    std::vector<std::pair<std::int32_t, std::int64_t>> balances = {};  // account and amount

    [[nodiscard]] LedgerBatch stored(const ClusterState& state) const {
      return *state.transactions().of(*partition).at(base);
    }
  };
  NodeIndex node;
  const workload::TransactionHistory* history = nullptr;
  const workload::TransactionOp* op = nullptr;
  std::size_t ordinal = 0;    // among those of its application, from 1
  std::vector<Piece> pieces;  // per partition by offset

  // The first piece with that outcome; null when there is none.
  [[nodiscard]] const Piece* piece(note::TransactionOutcome outcome) const;
  // "transaction 17 of \"bank\"".
  [[nodiscard]] std::string text() const;
  // Why the logs may not show, by `event`, what became of it.
  [[nodiscard]] std::optional<Excuse> damage(const ClusterState& state, const world::World& world,
                                             std::uint64_t event) const;
  [[nodiscard]] Scope scope(std::uint64_t event) const {
    return {event, {}, {}, history->transactional_id()};
  }
  // Its batches and their markers, oldest first.
  [[nodiscard]] Origin origin(const ClusterState& state) const;
};

// By application, in the order in which each made them.
[[nodiscard]] std::vector<SeenTransaction> seen_transactions(const ClusterState& state,
                                                             const world::World& world);

}  // namespace logarium::checkers
