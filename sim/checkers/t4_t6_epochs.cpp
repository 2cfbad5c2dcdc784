#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>
#include <utility>

#include "engine/base/note_client.hpp"
#include "engine/protocol/control.hpp"
#include "sim/checkers/base_checker.hpp"
#include "sim/checkers/coordinator_log.hpp"
#include "sim/checkers/properties.hpp"

namespace logarium::checkers {
namespace {

// Properties T4 and T6: who has been replaced writes no more, and the numbers that say so only
// rise.
class ProducerEpochs final : public CheckerOf<ProducerEpochs> {
 public:
  [[nodiscard]] Property property() const override { return kZombiesFenced; }
  [[nodiscard]] NoteSet interests() const override {
    return NoteSet::of<note::ProducerIdAssigned>();
  }
  void on_note(const ClusterState&, const ClusterState::At& at, const Note& note,
               Findings&) override {
    assigned_.push_back({note.get<note::ProducerIdAssigned>(), at});
  }
  void at_end(const ClusterState& state, const world::World&, const Moment&,
              Findings& findings) override {
    if (!state.transactions().active()) return;
    const Case c{state, coordinator_log(state), findings};
    const Holders holders = check_holders(c);
    check_stored(c);
    for (const PartitionState& partition : state.partitions()) {
      check_batches(c, partition, state.transactions().of(partition), holders);
      check_markers(c, partition, state.transactions().of(partition));
    }
  }

 private:
  struct Case {
    const ClusterState& state;
    CoordinatorLog log;
    Findings& findings;

    [[nodiscard]] bool excused(const Property& property, ProducerId producer,
                               const EventAt& at) const {
      return findings.excuse(property, forgotten(state, log, producer, at.event),
                             {at.event, {}, {}, fmt::format("producer {}", producer.value())});
    }
  };
  // Who got each epoch, and when.
  using Holders = std::map<std::pair<ProducerId, ProducerEpoch>, EventAt>;

  Holders check_holders(const Case& c) const {
    Holders holders;
    for (const auto& [got, at] : assigned_) {
      if (holders.try_emplace({got.id, got.epoch}, at).first->second.node == at.node) continue;
      if (c.excused(kRisingEpochs, got.id, at)) continue;
      tell(kRisingEpochs, at, c.findings,
           {fmt::format("two clients have producer id {} and epoch {}", got.id.value(),
                        got.epoch.value()),
            "a distinct id and epoch for each client", "the same"});
    }
    return holders;
  }

  static void check_stored(const Case& c) {
    std::set<ProducerId> used;
    for (const auto& [id, records] : c.log) {
      c.findings.checked(kRisingEpochs, records.size());
      const txn::Producer* before = nullptr;
      for (const StoredTransaction& record : records) {
        const txn::Producer& now = record.transaction.producer;
        const bool same = before != nullptr && before->id == now.id;
        const int step = same ? now.epoch.value() - before->epoch.value() : 0;
        if (!same && !used.insert(now.id).second) {
          tell(kRisingEpochs, record.at, c.findings,
               {fmt::format("\"{}\" got a producer id that was in use before", id), "a new one",
                fmt::format("{}", now.id.value())});
        } else if ((step < 0 || step > 1) && !c.excused(kRisingEpochs, now.id, record.at)) {
          tell(kRisingEpochs, record.at, c.findings,
               {fmt::format("the producer epoch of \"{}\" {}", id,
                            step < 0 ? "decreased" : "jumped"),
                fmt::format("{} or the next one", now.epoch.value() - step),
                fmt::format("{}", now.epoch.value()), causes_in(*record.home)});
        }
        before = &now;
      }
    }
  }

  // With KIP-890 a commit gives its producer the next epoch before the markers are written. That
  // fences nobody: a retried request of the transaction may still arrive ahead of its marker.
  static bool ends_own_transaction(const PartitionLedger& ledger, const LedgerBatch& stored,
                                   const Holders& holders, const Holders::value_type& next) {
    const Bracket& bracket = ledger.brackets[stored.bracket];
    const LedgerBatch* first = ledger.at(bracket.first);
    const LedgerBatch* marker = bracket.marker ? ledger.at(*bracket.marker) : nullptr;
    const auto writer = holders.find({stored.batch.producer_id, stored.batch.producer_epoch});
    return first != nullptr && marker != nullptr && writer != holders.end() &&
           writer->second.node == next.second.node && first->written < next.second.event &&
           marker->batch.producer_epoch == next.first.second;
  }

  void check_batches(const Case& c, const PartitionState& partition, const PartitionLedger& ledger,
                     const Holders& holders) const {
    std::map<ProducerId, ProducerEpoch> newest;
    for (const LedgerBatch& stored : ledger.batches) {
      const protocol::Batch& batch = stored.batch;
      if (!batch.is_transactional()) continue;
      c.findings.checked(kZombiesFenced);
      ProducerEpoch known = newest[batch.producer_id] =
          std::max(newest[batch.producer_id], batch.producer_epoch);
      // A partition may not know of the new epoch yet; then the batch is aborted.
      if (!batch.is_control() &&
          ledger.brackets[stored.bracket].outcome == note::TransactionOutcome::kCommitted) {
        const auto next = holders.upper_bound({batch.producer_id, batch.producer_epoch});
        if (next != holders.end() && next->first.first == batch.producer_id &&
            next->second.event < stored.written &&
            !ends_own_transaction(ledger, stored, holders, *next))
          known = next->first.second;
      }
      if (known == batch.producer_epoch) continue;
      const Scope scope{stored.committed.event, partition.ref, batch.base_offset};
      if (c.findings.excuse(kZombiesFenced,
                            c.state.transactions().damage(partition, batch.base_offset), scope) ||
          c.excused(kZombiesFenced, batch.producer_id, stored.committed))
        continue;
      report(c.findings, stored.committed,
             {fmt::format("producer {} wrote to {} at offset {} after it was fenced",
                          batch.producer_id.value(), name_of(partition.ref),
                          batch.base_offset.value()),
              fmt::format("epoch {} or a later one", known.value()),
              fmt::format("epoch {}", batch.producer_epoch.value())});
    }
  }

  static void check_markers(const Case& c, const PartitionState& partition,
                            const PartitionLedger& ledger) {
    std::map<ProducerId, std::int32_t> newest;
    for (const LedgerBatch& stored : ledger.batches) {
      const auto marker = protocol::marker_of(stored.batch);
      if (!marker) continue;
      const std::int32_t before =
          std::exchange(newest[stored.batch.producer_id], marker->coordinator_epoch);
      if (before <= marker->coordinator_epoch) continue;
      tell(kRisingEpochs, stored.committed, c.findings,
           {fmt::format("a fenced coordinator wrote the marker at offset {} of {}",
                        stored.batch.base_offset.value(), name_of(partition.ref)),
            fmt::format("coordinator epoch {} or a later one", before),
            fmt::format("{}", marker->coordinator_epoch)});
    }
  }

  ChunkedVector<std::pair<note::ProducerIdAssigned, EventAt>, 32> assigned_;
};

}  // namespace

std::unique_ptr<Checker> make_producer_epochs() { return std::make_unique<ProducerEpochs>(); }

}  // namespace logarium::checkers
