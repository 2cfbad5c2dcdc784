#pragma once
// TransactionLedger: what the ghosts hold of transactions: their batches and markers, and the
// records of their coordinators. Batches are read from the replicas' logs when they enter a ghost,
// so the ledger depends on no broker's opinion of what is open or aborted. It costs nothing before
// a transaction coordinator exists.

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "engine/base/note.hpp"
#include "engine/base/note_transaction.hpp"
#include "engine/protocol/batch.hpp"
#include "sim/archive/packed.hpp"
#include "sim/checkers/excuses.hpp"
#include "sim/checkers/verdict.hpp"
#include "sim/world/content.hpp"
#include "sim/world/types.hpp"

namespace logarium::world {
class World;
}

namespace logarium::checkers {

class ClusterState;
struct PartitionState;

// A producer's batches in one partition, from the first one after a marker to the next marker.
struct Bracket {
  ProducerId producer;
  Offset first;
  EventAt began;
  std::optional<Offset> marker{};
  note::TransactionOutcome outcome = note::TransactionOutcome::kUnknown;  // while it is open
  EventAt ended{};
  static auto columns(auto& self) {
    auto& [a, b, c, d, e, f] = self;
    return std::tuple_cat(std::tie(a, b, d, e), EventAt::columns(c), EventAt::columns(f));
  }
};

struct LedgerBatch {
  enum class Kind : std::uint8_t {
    kRecords,  // of a transaction
    kCommit,
    kAbort,
    kEmptiedMarker,  // by compaction
    kState,          // records of a coordinator
  };
  Kind kind = Kind::kRecords;
  ProducerEpoch epoch;
  std::int32_t coordinator_epoch = 0;  // of a marker
  ProducerId producer;
  Offset base, next;
  EventAt committed;
  std::uint64_t written = 0;  // event
  std::size_t bracket = 0;    // of a transaction's records
  std::int64_t position = 0;  // in PartitionLedger::bytes

  [[nodiscard]] bool is_marker() const { return kind == Kind::kCommit || kind == Kind::kAbort; }
  [[nodiscard]] bool is_control() const { return is_marker() || kind == Kind::kEmptiedMarker; }
  static auto columns(auto& self) {
    auto& [a, b, c, d, e, f, at, g, h, i] = self;
    return std::tuple_cat(std::tie(a, b, c, d, e, f, g, h, i), EventAt::columns(at));
  }
};

struct PartitionLedger {
  struct Open {
    Offset first;
    std::size_t bracket = 0;
    auto operator<=>(const Open&) const = default;
  };
  // By offset: those of transactions, markers included; of __transaction_state all. The chunks are
  // small, since consumers that lag read at several places.
  archive::PackedVector<LedgerBatch, 64> batches;
  archive::PackedVector<Bracket, 64> brackets;
  world::Content bytes;  // the batches without control batches, as in a segment file
  std::map<ProducerId, Open> open;
  std::size_t read = 0, cuts = 0;  // of the ghost, taken in
  // Offsets, first to last, whose batches the ledger may lack, and since which event.
  struct Hole {
    Offset first, last;
    std::uint64_t event = 0;
    Excuse excuse = Excuse::kRemoved;
  };
  std::vector<Hole> holes;
  // In __transaction_state: the ids whose last state is an open one, with their partitions.
  std::map<std::string, std::set<TopicPartition>> unfinished;

  // Empty when no batch of the ledger holds the offset. O(log n).
  [[nodiscard]] std::optional<LedgerBatch> at(Offset offset) const;
  // The transaction that wrote the record there, if one did.
  [[nodiscard]] std::optional<Bracket> bracket_at(Offset offset) const;
  // Cheap in the order of offsets. REQUIRES: it is no control batch.
  [[nodiscard]] protocol::Batch records_of(const LedgerBatch& batch) const;
};

class TransactionLedger {
 public:
  void hear(const ClusterState& state, const world::World& world, const EventAt& at,
            const Note& note) {
    if (active() || note.is<note::TransactionCoordinatorLoaded>()) take(state, world, at, note);
  }

  [[nodiscard]] bool active() const { return state_topic_.has_value(); }
  [[nodiscard]] bool of_coordinators(PartitionRef partition) const {
    return state_topic_ == partition.topic;
  }
  // Why the ledger may not have what clients saw at the offset, or of the transaction with a record
  // there. Whether committed records may be gone, R3 and R4 judge. New records in the place of lost
  // ones mislead only a reader that has seen those: `reader_started` is the event of its first
  // start.
  [[nodiscard]] std::optional<Excuse> damage(
      const PartitionState& partition, Offset offset,
      std::optional<std::uint64_t> reader_started = {}) const;
  // The same of any offset, when the damage reaches back to `event`, and a client that first
  // started at `since` can have met it.
  [[nodiscard]] std::optional<Excuse> damage_by(const PartitionState& partition,
                                                std::uint64_t event, std::uint64_t since = 0) const;
  [[nodiscard]] const PartitionLedger& of(const PartitionState& partition) const;
  [[nodiscard]] bool any_open() const;
  [[nodiscard]] bool reads_committed(world::NodeIndex reader) const {
    return committed_readers_.contains(reader);
  }

  // Of the transaction that wrote the record there; kCommitted for what is in none.
  [[nodiscard]] note::TransactionOutcome outcome_at(const PartitionState& partition,
                                                    Offset offset) const;
  // The first offset of an open transaction, or the ghost's end.
  [[nodiscard]] Offset stable_end(const PartitionState& partition) const;
  // The first offset from `from` on that the reader does not pass over, as it does markers and,
  // with read_committed, aborted records. Without a reader: with read_committed.
  [[nodiscard]] Offset next_visible(const PartitionState& partition, Offset from,
                                    std::optional<world::NodeIndex> reader = {}) const;
  // The same below `to`, also past what compaction had removed by that time. At least `to` without
  // one.
  [[nodiscard]] Offset next_kept(const PartitionState& partition, Offset from, Offset to,
                                 Instant by, std::optional<world::NodeIndex> reader = {}) const;

 private:
  void take(const ClusterState& state, const world::World& world, const EventAt& at,
            const Note& note);
  void hear_of_reader(const world::World& world, world::NodeIndex node);
  PartitionLedger& edit(const PartitionState& partition);
  void follow(const PartitionState& partition, const world::World& world, const EventAt& at);
  void follow_cuts(const PartitionState& partition);

  std::optional<Uuid> state_topic_;
  std::vector<PartitionLedger> partitions_;  // by PartitionState::index
  std::set<world::NodeIndex> readers_, committed_readers_;
};

}  // namespace logarium::checkers
