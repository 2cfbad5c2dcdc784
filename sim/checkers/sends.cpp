#include "sim/checkers/sends.hpp"

#include <algorithm>

#include "engine/protocol/error_code.hpp"
#include "sim/checkers/cluster_state.hpp"

namespace logarium::checkers {

SentBatches& Sends::batches_of(PartitionRef partition) {
  const auto [place, fresh] = places_.get(partition);
  if (fresh) {
    place = sent_.size();
    sent_.emplace_back(partition, SentBatches());
  }
  return sent_[place].second;
}

ContentNumber Sends::number_of(PartitionRef partition, std::uint64_t content) const {
  const std::size_t* place = places_.find(partition);
  return place == nullptr ? kNoContent : sent_[*place].second.number_of(content);
}

SentBatch Sends::at(PartitionRef partition, ContentNumber number) const {
  const std::size_t* place = places_.find(partition);
  ENSURE(place != nullptr);
  return sent_[*place].second.at(number);
}

SentBatch* Sends::edit(PartitionRef partition, std::uint64_t content) {
  SentBatches& batches = batches_of(partition);
  const ContentNumber number = batches.number_of(content);
  return number == kNoContent ? nullptr : &batches.edit(number);
}

// Each record has a uid, so the content of a first attempt is that of no old batch.
void Sends::sent(NodeIndex node, Incarnation life, std::uint64_t event,
                 const note::BatchSent& note) {
  SentBatches& here = batches_of(note.partition);
  SentBatch batch{.content = note.content,
                  .producer = node,
                  .life = life,
                  .sequence = note.sequence,
                  .event = event,
                  .idempotent = note.sequence.value() >= 0};
  if (note.attempt == 1) {
    if (here.recent_number_of(note.content) != kNoContent) return;
    if (counts_.size() <= node.value()) counts_.resize(node.value() + 1);
    batch.order = ++counts_[node.value()];
    return here.add(batch);
  }
  if (SentBatch* known = edit(note.partition, note.content)) {
    known->sequence = note.sequence;
    return;
  }
  // It was sent to an earlier topic of this name.
  for (const auto& [ref, earlier] : sent_) {
    const ContentNumber number =
        ref.partition == note.partition.partition ? earlier.number_of(note.content) : kNoContent;
    if (number == kNoContent) continue;
    batch.order = earlier.at(number).order;
    break;
  }
  here.add(batch);
}

// The records of a part were first sent with the whole.
void Sends::split(const note::BatchSplit& note) {
  const std::optional<SentBatch> whole = find(note.partition, note.whole);
  if (!whole || note.content == note.whole) return;
  wholes_[note.content] = note.whole;
  batches_of(note.partition)
      .add({.content = note.content,
            .producer = whole->producer,
            .life = whole->life,
            .order = whole->order,
            .event = whole->event,
            .idempotent = whole->idempotent});
}

void Sends::acked(std::uint64_t event, std::uint32_t before, const note::BatchAcked& note) {
  SentBatch* batch = edit(note.partition, note.content);
  if (batch == nullptr || batch->acked != 0) return;
  batch->acked = event;
  batch->acked_before = before;
  if (batch->idempotent && batch->base < Offset(0)) unwritten_.emplace_back(note, event);
}

std::optional<std::uint64_t> Sends::acked_unwritten(PartitionRef partition, Offset offset) const {
  for (const auto& [ack, event] : unwritten_) {
    if (ack.partition == partition && ack.base <= offset && offset < ack.base + ack.records)
      return event;
  }
  return std::nullopt;
}

ContentNumber Sends::appended(std::uint64_t event, const note::Appended& note) {
  SentBatches& batches = batches_of(note.partition);
  const ContentNumber number = batches.number_of(note.content);
  if (number == kNoContent) return number;
  SentBatch& batch = batches.edit(number);
  batch.written_again = batch.base >= Offset(0);
  batch.base = note.base;
  batch.written_in = note.leader_epoch;
  batch.written_as = batch.sequence;
  if (const auto scans = scans_.find(note.partition); scans != scans_.end()) {
    for (auto& [leader, scan] : scans->second) {
      const auto first = scan.firsts.find(batch.producer);
      if (first == scan.firsts.end() || first->second.number != number) continue;
      first->second.written_as = batch.written_as;
    }
  }
  const auto begun = batch.idempotent ? begun_.find(note.partition) : begun_.end();
  if (begun != begun_.end() && begun->second.insert(batch.producer).second &&
      batch.written_as > Sequence(0)) {
    refused_[note.partition].push_back({event, batch.producer});
  }
  return number;
}

// A log that was cut at either end since the last time is read anew.
void Sends::read_on(Scan& scan, const PartitionState& partition, const ReplicaState& leader) const {
  const LogEntries& log = leader.entries;
  const bool same =
      scan.entries > 0 && scan.entries <= log.size() && log[scan.entries - 1].chain == scan.chain;
  if (!same) scan = {};
  for (; scan.entries < log.size(); ++scan.entries) {
    const LogEntry entry = log[scan.entries];
    scan.chain = entry.chain;
    ContentNumber number = entry.sent;
    if (number == kNoContent) {
      const auto committed = entry_from(partition.ghost, entry.base, scan.entries);
      if (committed && committed->content == entry.content) number = committed->sent;
    }
    if (number == kNoContent) number = number_of(partition.ref, entry.content);
    if (number == kNoContent) continue;
    const SentBatch batch = at(partition.ref, number);
    if (!batch.idempotent) continue;
    Scan::First& first = scan.firsts[batch.producer];
    if (first.number == kNoContent || first.life < batch.life)
      first = {number, batch.written_as, batch.life};
    scan.lasts[batch.producer] = {entry.base, entry.leader_epoch};
    if (!batch.ended()) scan.waiting.emplace_back(entry.base, number);
  }
}

// Idempotent producers whose committed batches were lost, and who have not written since: their
// next sequence leaves a gap in the scanned log.
std::set<NodeIndex> Sends::with_lost_sequences(const Scan& scan,
                                               const PartitionState& partition) const {
  std::set<NodeIndex> found;
  for (const GhostCut& cut : partition.cuts) {
    for (const LogEntry& entry : cut.lost) {
      if (entry.sent == kNoContent || entry.base < cut.from) continue;
      const SentBatch batch = at(partition.ref, entry.sent);
      const auto last = scan.lasts.find(batch.producer);
      // The new leader may have been writing the first of those batches when it was elected.
      const bool missing =
          last == scan.lasts.end() || last->second.base < cut.from ||
          (last->second.base < entry.base && last->second.epoch < cut.leader_epoch);
      if (batch.idempotent && missing) found.insert(batch.producer);
    }
  }
  return found;
}

void Sends::answered(NodeIndex node, std::uint64_t event, const note::ProduceAnswered& note,
                     const PartitionState* partition, const ReplicaState* leader) {
  const auto code = static_cast<protocol::ErrorCode>(note.error);
  if (code != protocol::ErrorCode::kOutOfOrderSequenceNumber &&
      code != protocol::ErrorCode::kUnknownProducerId) {
    return;
  }
  last_refused_[note.partition] = event;
  std::vector<Refusal>& refused = refused_[note.partition];
  const Offset loaded = loaded_[{node, note.partition}];
  if (partition == nullptr || leader == nullptr) return;
  if (leader->entries.empty()) begun_[note.partition].clear();
  Scan& scan = scans_[note.partition][node];
  read_on(scan, *partition, *leader);
  for (const auto& [producer, first] : scan.firsts) {
    if (first.written_as > Sequence(0)) refused.push_back({event, producer});
  }
  for (const NodeIndex producer : with_lost_sequences(scan, *partition)) {
    refused.push_back({event, producer});
  }
  // A deposed leader lacks the batches that its successors have committed.
  std::set<NodeIndex> ahead;
  for (std::size_t i = partition->ghost.size(); i-- > 0;) {
    const LogEntry entry = partition->ghost[i];
    if (entry.leader_epoch <= leader->leader_epoch) break;
    if (entry.sent != kNoContent) ahead.insert(at(note.partition, entry.sent).producer);
  }
  for (const NodeIndex producer : ahead) refused.push_back({event, producer});
  std::erase_if(scan.waiting,
                [&](const auto& one) { return at(note.partition, one.second).ended(); });
  for (const auto& [base, number] : scan.waiting) {
    if (base < loaded) refused.push_back({event, at(note.partition, number).producer});
  }
}

// Without the batch that failed there is a gap in the sequences, which a new epoch closes. One that
// took too long may be in the log; its producer first waits for all that is on its way.
void Sends::failed(NodeIndex node, std::uint64_t event, const note::BatchFailed& note) {
  SentBatch* batch = edit(note.partition, note.content);
  if (batch == nullptr) return;
  batch->failed = event;
  if (static_cast<protocol::ErrorCode>(note.error) == protocol::ErrorCode::kRequestTimedOut) return;
  if (batch->idempotent) refused_[note.partition].push_back({event, node});
}

bool Sends::leader_knew(const PartitionState& partition, Offset earlier,
                        const LogEntry& later) const {
  const std::size_t first = entry_at(partition.ghost, earlier);
  if (later.sent == kNoContent || first == partition.ghost.size() ||
      partition.ghost[first].leader_epoch != later.leader_epoch)
    return false;
  const auto refused = last_refused_.find(partition.ref);
  return refused == last_refused_.end() || refused->second < at(partition.ref, later.sent).event;
}

bool Sends::sent_anew(PartitionRef partition, const SentBatch& batch) const {
  const auto at = refused_.find(partition);
  if (at == refused_.end()) return false;
  const std::vector<Refusal>& refused = at->second;
  auto next = std::upper_bound(
      refused.begin(), refused.end(), batch.event,
      [](std::uint64_t event, const Refusal& refusal) { return event < refusal.event; });
  for (; next != refused.end() && batch.in_flight(next->event); ++next) {
    if (batch.failed != 0 && batch.failed < next->event) break;
    if (next->producer == batch.producer) return true;
  }
  return false;
}

}  // namespace logarium::checkers
