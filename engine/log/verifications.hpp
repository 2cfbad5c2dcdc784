#pragma once
// Verifications: producers whose first batch of a transaction waits while the leader asks their
// coordinator (KIP-890). The coordinator's answer may be outdated when it arrives, so the leader
// takes a guard before it asks; a marker that is appended meanwhile makes the guard void.

#include <cstdint>
#include <map>

#include "engine/base/ids.hpp"
#include "engine/protocol/batch.hpp"

namespace logarium {
class StateVisitor;
}

namespace logarium::log {

using Guard = Tagged<struct GuardTag, std::uint64_t>;

// How a partition becomes part of a transaction.
enum class Joining : std::uint8_t {
  kByClient,        // AddPartitionsToTxn; the leader only asks whether that has happened
  kWithFirstBatch,  // transaction.version 2: the leader adds it, and sequences begin at 0
};

// The first batch of a transaction, before it is appended.
struct Opening {
  ProducerId producer;
  ProducerEpoch epoch;
  Sequence sequence;
  Joining joining = Joining::kByClient;
};

class Verifications {
 public:
  [[nodiscard]] Guard begin(const Opening& opening, std::int64_t now_ms);
  [[nodiscard]] bool holds(ProducerId producer, Guard guard) const;
  // Whether an earlier batch of the producer was seen, or must exist, and is not appended.
  [[nodiscard]] bool overtakes(const protocol::Batch& batch) const;
  // A batch or a marker of a transaction is appended.
  void appended(const protocol::Batch& batch);
  // Forgets those that were last begun at or before `before_ms`.
  void expire(std::int64_t before_ms);
  void clear() { waiting_.clear(); }
  void describe(StateVisitor& v) const;

 private:
  struct Waiting {
    Guard guard;
    Opening lowest;  // of the newest epoch
    std::int64_t begun_ms = 0;
    void describe(StateVisitor& v) const;
  };

  std::map<ProducerId, Waiting> waiting_;
  std::uint64_t guards_ = 0;
};

}  // namespace logarium::log
