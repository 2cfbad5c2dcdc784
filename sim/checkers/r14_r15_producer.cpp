#include <fmt/format.h>

#include <algorithm>
#include <utility>
#include <vector>

#include "engine/base/note_replica.hpp"
#include "sim/checkers/base_checker.hpp"
#include "sim/checkers/properties.hpp"

namespace logarium::checkers {
namespace {

// Properties R14 and R15: the batches of an idempotent producer stand in the ghost in the order in
// which they were first sent, each once. Two properties, so two small classes.

// Follows each partition's ghost as it grows and hands every new batch out once; what stands where
// a cut took others is new.
class GhostReader {
 public:
  template <class Visit>
  void read(const PartitionState& partition, Visit&& visit) {
    if (places_.size() <= partition.index) places_.resize(partition.index + 1);
    Place& place = places_[partition.index];
    for (; place.cuts < partition.cuts.size(); ++place.cuts) {
      const Offset anew = partition.cuts[place.cuts].anew;
      place.next = std::min(place.next, entries_below(partition.ghost, anew));
    }
    for (; place.next < partition.ghost.size(); ++place.next) visit(partition.ghost[place.next]);
  }

 private:
  struct Place {
    std::size_t next = 0;
    std::size_t cuts = 0;  // that were taken into account
  };
  std::vector<Place> places_;  // by PartitionState::index
};

// What both look at: each batch of an idempotent producer, once, when it stands in the ghost.
template <class Self>
class ProducerChecker : public CheckerOf<Self> {
 public:
  [[nodiscard]] NoteSet interests() const override {
    return NoteSet::of<note::HighWatermarkMoved>();
  }
  [[nodiscard]] NoteSet of_leaders_only() const override {
    return NoteSet::of<note::HighWatermarkMoved>();
  }
  void on_note(const ClusterState& state, const ClusterState::At& at, const Note& note,
               Findings& findings) override {
    const auto& moved = note.get<note::HighWatermarkMoved>();
    if (moved.partition == kMetadataPartition) return;
    const PartitionState& partition = *state.find(moved.partition);
    const Sends& sends = state.sends();
    ghost_.read(partition, [&](const LogEntry& entry) {
      if (entry.sent == kNoContent) return;
      const SentBatch batch = sends.at(partition.ref, entry.sent);
      if (!batch.idempotent) return;
      findings.checked(static_cast<Self&>(*this).property());
      static_cast<Self&>(*this).judge({partition, entry, batch, state, at, findings});
    });
  }

 protected:
  struct Case {
    const PartitionState& partition;
    const LogEntry& entry;
    const SentBatch& batch;
    const ClusterState& state;
    const ClusterState::At& at;
    Findings& findings;

    // `earlier` is where the batch stands with which this one conflicts. A leader that never held
    // a removed batch cannot know of it.
    [[nodiscard]] bool excused(const Property& property, Offset earlier) const {
      if (earlier < partition.ghost_start && !state.sends().leader_knew(partition, earlier, entry))
        return excused(property, Excuse::kRemoved);
      if (state.producer_expiry().explains(partition.ref, entry))
        return excused(property, Excuse::kExpiredProducer);
      return state.sends().sent_anew(partition.ref, batch) && excused(property, Excuse::kSentAgain);
    }
    [[nodiscard]] bool excused(const Property& property, Excuse excuse) const {
      return findings.excuse(property, excuse, {at.event, partition.ref, entry.base});
    }
  };

 private:
  GhostReader ghost_;
};

class ProducerOrder final : public ProducerChecker<ProducerOrder> {
 public:
  [[nodiscard]] Property property() const override { return kProducerOrder; }
  void judge(const Case& c) {
    Last& last = last_of(c.partition, c.batch.producer, c.batch.life);
    if (c.batch.order < last.order && !c.excused(kProducerOrder, last.base) &&
        !(concerned_by_cut(c) && c.excused(kProducerOrder, Excuse::kLostRecords))) {
      report(c.findings, c.at,
             {fmt::format("batches of one idempotent producer are stored in {} out of send order",
                          name_of(c.partition.ref)),
              fmt::format("batch {} before batch {}", c.batch.order, last.order),
              fmt::format("batch {} at offset {}, after batch {}", c.batch.order,
                          c.entry.base.value(), last.order),
              records_of(c.partition)});
    }
    if (c.batch.order >= last.order)
      last = {last.producer, c.batch.order, c.entry.base, c.batch.life};
  }

 private:
  // A log that lost records lost what it knew of their producers too: a batch that was in flight
  // then may be taken behind a later one, and one that was cut may come back when its replica lost
  // its power before the cut was durable. That records were lost at all is R3's business.
  static bool concerned_by_cut(const Case& c) {
    const auto& cuts = c.partition.cuts;
    return std::any_of(cuts.begin(), cuts.end(), [&](const GhostCut& cut) {
      const bool here = cut.anew <= c.entry.base && c.entry.base < cut.reach;
      return (c.batch.event < cut.event && here) ||
             (!cut.took_nothing() && c.batch.in_flight(cut.event));
    });
  }

  struct Last {
    NodeIndex producer;
    std::uint64_t order = 0;
    Offset base;
    Incarnation life{};
  };
  // A restarted process is another producer. Requests of the former one may still be on their way.
  Last& last_of(const PartitionState& partition, NodeIndex producer, Incarnation life) {
    if (last_.size() <= partition.index) last_.resize(partition.index + 1);
    std::vector<Last>& all = last_[partition.index];
    for (Last& one : all) {
      if (one.producer == producer && one.life == life) return one;
    }
    return all.emplace_back(Last{producer, 0, {}, life});
  }

  std::vector<std::vector<Last>> last_;  // by PartitionState::index
};

class Idempotence final : public ProducerChecker<Idempotence> {
 public:
  [[nodiscard]] Property property() const override { return kIdempotence; }
  void judge(const Case& c) {
    if (seen_.size() <= c.partition.index) seen_.resize(c.partition.index + 1);
    Seen& seen = seen_[c.partition.index];
    if (seen.before.size() <= c.entry.sent) seen.before.resize(std::size_t{c.entry.sent} + 64);
    std::size_t at = seen.places.size();
    seen.places.push_back({c.entry.sent, c.entry.base, c.at.event});
    if (seen.before[c.entry.sent]) {
      while (seen.places[at - 1].batch != c.entry.sent) --at;
    } else {
      seen.before[c.entry.sent] = true;
      at = c.state.sends().whole_of(c.batch.content) ? after_whole(c, seen) : 0;
      if (at == 0) return;
    }
    const Place before = seen.places[at - 1];
    // The first one may be gone: a cut took it.
    const bool gone = std::any_of(
        c.partition.cuts.begin(), c.partition.cuts.end(),
        [&](const GhostCut& cut) { return cut.event > before.event && cut.anew <= before.base; });
    if (gone && c.excused(kIdempotence, Excuse::kLostRecords)) return;
    if (c.excused(kIdempotence, before.base)) return;
    report(c.findings, c.at,
           {fmt::format("a batch of an idempotent producer was committed twice in {}",
                        name_of(c.partition.ref)),
            fmt::format("once, at offset {}", before.base.value()),
            fmt::format("again at offset {}", c.entry.base.value()), records_of(c.partition)});
  }

 private:
  // Where a batch was seen in the ghost.
  struct Place {
    ContentNumber batch = 0;
    Offset base;
    std::uint64_t event = 0;
    static auto columns(auto& self) {
      auto& [a, b, c] = self;
      return std::tie(a, b, c);
    }
  };
  struct Seen {
    std::vector<bool> before;             // by LogEntry::sent
    archive::PackedVector<Place> places;  // in order of their events
  };
  // The place after that of a batch of which this one is a part; 0 if none is stored.
  static std::size_t after_whole(const Case& c, const Seen& seen) {
    for (std::size_t at = seen.places.size(); at > 0 && seen.places[at - 1].event > c.batch.event;
         --at) {
      const Sends& sends = c.state.sends();
      const SentBatch one = sends.at(c.partition.ref, seen.places[at - 1].batch);
      for (auto whole = sends.whole_of(c.batch.content); whole; whole = sends.whole_of(*whole)) {
        if (whole == one.content) return at;
      }
    }
    return 0;
  }

  std::vector<Seen> seen_;  // by PartitionState::index
};

}  // namespace

std::unique_ptr<Checker> make_producer_order() { return std::make_unique<ProducerOrder>(); }
std::unique_ptr<Checker> make_idempotence() { return std::make_unique<Idempotence>(); }

}  // namespace logarium::checkers
