#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <optional>
#include <set>
#include <utility>

#include "engine/base/note_client.hpp"
#include "engine/metadata/image.hpp"
#include "engine/protocol/messages/allocate_producer_ids.hpp"
#include "engine/server/server_node.hpp"
#include "sim/checkers/base_checker.hpp"
#include "sim/checkers/coordinator_log.hpp"
#include "sim/checkers/properties.hpp"
#include "sim/checkers/stored_batch.hpp"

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
  // The next controller would give out a block of ids again whose record is not committed.
  void on_exchange(const Exchange& e, Findings& findings) override {
    if (e.response == nullptr || e.request.api() != protocol::ApiKey::kAllocateProducerIds) return;
    const auto& block = protocol::as<protocol::AllocateProducerIdsResponse>(*e.response);
    const metadata::ImageRef image = e.state.has_zookeeper() ? nullptr : e.server.committed_image();
    if (image == nullptr || block.error_code != protocol::ErrorCode::kNone) return;
    findings.checked(kRisingEpochs);
    const std::int64_t end = block.producer_id_start + block.producer_id_len;
    if (end <= image->next_producer_id().value()) return;
    tell(kRisingEpochs, e.at, findings,
         {"the controller gave out producer ids before it had committed their record",
          fmt::format("ids below {}", image->next_producer_id().value()),
          fmt::format("ids up to {}", end - 1)});
  }
  void at_end(const ClusterState& state, const world::World& world, const Moment&,
              Findings& findings) override {
    const Case c{state, world, findings};
    const Holders holders = check_holders(c);
    if (!state.transactions().active()) return;
    check_stored(c);
    for (const PartitionState& partition : state.partitions()) {
      check_batches(c, partition, state.transactions().of(partition), holders);
      check_markers(c, partition, state.transactions().of(partition));
    }
  }

 private:
  struct Case {
    const ClusterState& state;
    const world::World& world;
    Findings& findings;
    mutable std::optional<CoordinatorLog> log = {};  // read when an excuse is needed

    [[nodiscard]] bool excused(const Property& property, ProducerId producer,
                               const EventAt& at) const {
      if (!log) log = coordinator_log(state);
      return findings.excuse(property, forgotten(state, *log, producer, at.event),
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
    std::map<std::string, std::optional<txn::Producer>> last;
    for_each_stored(c.state, [&](const std::string& id, const StoredTransaction& record) {
      c.findings.checked(kRisingEpochs);
      const txn::Producer& now = record.transaction.producer;
      const std::optional<txn::Producer> before = std::exchange(last[id], now);
      const bool same = before && before->id == now.id;
      const int step = same ? now.epoch.value() - before->epoch.value() : 0;
      if (!same && !used.insert(now.id).second) {
        tell(kRisingEpochs, record.at, c.findings,
             {fmt::format("\"{}\" got a producer id that was in use before", id), "a new one",
              fmt::format("{}", now.id.value())});
      } else if ((step < 0 || step > 1) && !c.excused(kRisingEpochs, now.id, record.at)) {
        tell(kRisingEpochs, record.at, c.findings,
             {fmt::format("the producer epoch of \"{}\" {}", id, step < 0 ? "decreased" : "jumped"),
              fmt::format("{} or the next one", now.epoch.value() - step),
              fmt::format("{}", now.epoch.value()), causes_in(*record.home)});
      }
    });
  }

  // With KIP-890 a commit gives its producer the next epoch before the markers are written. That
  // fences nobody: a retried request of the transaction may still arrive ahead of its marker.
  static bool ends_own_transaction(const PartitionLedger& ledger, const LedgerBatch& stored,
                                   const Holders& holders, const Holders::value_type& next) {
    const Bracket& bracket = ledger.brackets[stored.bracket];
    const std::optional<LedgerBatch> first = ledger.at(bracket.first);
    const std::optional<LedgerBatch> marker =
        bracket.marker ? ledger.at(*bracket.marker) : std::nullopt;
    const auto writer = holders.find({stored.producer, stored.epoch});
    return first && marker && writer != holders.end() && writer->second.node == next.second.node &&
           first->written < next.second.event && marker->epoch == next.first.second;
  }

  void check_batches(const Case& c, const PartitionState& partition, const PartitionLedger& ledger,
                     const Holders& holders) const {
    std::map<ProducerId, ProducerEpoch> newest;
    for (const LedgerBatch& stored : ledger.batches) {
      if (stored.kind == LedgerBatch::Kind::kState) continue;
      c.findings.checked(kZombiesFenced);
      ProducerEpoch known = newest[stored.producer] =
          std::max(newest[stored.producer], stored.epoch);
      // A partition may not know of the new epoch yet; then the batch is aborted.
      if (!stored.is_control() &&
          ledger.brackets[stored.bracket].outcome == note::TransactionOutcome::kCommitted) {
        const auto next = holders.upper_bound({stored.producer, stored.epoch});
        if (next != holders.end() && next->first.first == stored.producer &&
            next->second.event < stored.written &&
            !ends_own_transaction(ledger, stored, holders, *next))
          known = next->first.second;
      }
      if (known == stored.epoch) continue;
      const Scope scope{stored.committed.event, partition.ref, stored.base};
      if (c.findings.excuse(kZombiesFenced, c.state.transactions().damage(partition, stored.base),
                            scope) ||
          c.excused(kZombiesFenced, stored.producer, stored.committed))
        continue;
      report(c.findings, stored.committed,
             {fmt::format("producer {} wrote to {} at offset {} after it was fenced",
                          stored.producer.value(), name_of(partition.ref), stored.base.value()),
              fmt::format("epoch {} or a later one", known.value()),
              fmt::format("epoch {}", stored.epoch.value())});
    }
  }

  // A leader forgets the epochs of a producer whose id expires, as in Kafka.
  static bool expired_between(const Case& c, const PartitionState& partition,
                              const LedgerBatch& earlier, const LedgerBatch& later) {
    const std::optional<LogEntry> entry = entry_from(partition.ghost, earlier.base, 0);
    const auto batch = entry ? stored_batch(c.world, partition, *entry) : std::nullopt;
    return c.state.producer_expiry().may_have_expired(
        c.world, later.committed,
        batch ? batch->max_timestamp : earlier.committed.clocks.wall.unix_ms());
  }

  static void check_markers(const Case& c, const PartitionState& partition,
                            const PartitionLedger& ledger) {
    std::map<ProducerId, LedgerBatch> newest;
    // The producer's first batch since that marker. An id does not expire during a transaction.
    std::map<ProducerId, LedgerBatch> following;
    for (const LedgerBatch& stored : ledger.batches) {
      following.try_emplace(stored.producer, stored);
      if (!stored.is_marker()) continue;
      const LedgerBatch next = following.extract(stored.producer).mapped();
      const LedgerBatch before = std::exchange(newest[stored.producer], stored);
      if (before.coordinator_epoch <= stored.coordinator_epoch) continue;
      if (before.is_marker() && expired_between(c, partition, before, next) &&
          c.findings.excuse(kRisingEpochs, Excuse::kExpiredProducer,
                            {stored.committed.event, partition.ref, stored.base}))
        continue;
      tell(kRisingEpochs, stored.committed, c.findings,
           {fmt::format("a fenced coordinator wrote the marker at offset {} of {}",
                        stored.base.value(), name_of(partition.ref)),
            fmt::format("coordinator epoch {} or a later one", before.coordinator_epoch),
            fmt::format("{}", stored.coordinator_epoch)});
    }
  }

  struct Assigned {
    note::ProducerIdAssigned got;
    EventAt at;
    static auto columns(auto& self) {
      auto& [a, b] = self;
      return std::tuple_cat(std::tie(a.id, a.epoch), EventAt::columns(b));
    }
  };
  archive::PackedVector<Assigned> assigned_;
};

}  // namespace

std::unique_ptr<Checker> make_producer_epochs() { return std::make_unique<ProducerEpochs>(); }

}  // namespace logarium::checkers
