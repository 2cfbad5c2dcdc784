#include "sim/lab/offset_conflicts.hpp"

#include <algorithm>
#include <map>
#include <vector>

#include "engine/protocol/records.hpp"
#include "sim/lab/fates.hpp"

namespace logarium::lab {
namespace {

// A batch, and where a client was told that it is.
struct Sighting {
  Offset base;
  const protocol::Batch* batch = nullptr;
  run::Evidence::OffsetConflict::Witness witness;

  [[nodiscard]] Offset next() const { return base + (batch->next_offset() - batch->base_offset); }
};

// Timestamps are left out: a broker may replace them, and so may a client that retries.
std::map<Offset, std::uint64_t> records_of(const Sighting& sighting) {
  std::map<Offset, std::uint64_t> out;
  protocol::RecordReader reader(*sighting.batch);
  for (protocol::RecordView record; reader.next(record);)
    out[sighting.base + (record.offset - sighting.batch->base_offset)] = hash_of_content(0, record);
  return out;
}

void compare(PartitionRef ref, const Sighting& first, const Sighting& second,
             run::Evidence& evidence) {
  if (first.base == second.base && first.batch->content() == second.batch->content()) return;
  const std::map<Offset, std::uint64_t> known = records_of(first);
  for (const auto& [offset, record] : records_of(second)) {
    const auto other = known.find(offset);
    if (other != known.end() && other->second != record)
      evidence.offset_conflicts.push_back({ref, offset, first.witness, second.witness});
  }
}

}  // namespace

void add_offset_conflicts(const run::Run& run, const Ledger& ledger, run::Evidence& evidence) {
  std::map<PartitionRef, std::vector<Sighting>> sightings;
  for (const Attempt& one : ledger.attempts()) {
    // With acks=1 an offset is not final.
    if (one.outcome == Attempt::Outcome::kAcked && one.acks == -1 && one.base >= Offset(0))
      sightings[one.partition].push_back({one.base, &one.batch, {one.client->node.value(), true}});
  }
  for (const auto& [key, one] : ledger.fetched()) {
    sightings[std::get<PartitionRef>(key)].push_back(
        {one.batch.base_offset, &one.batch, {one.client.value(), false}});
  }
  for (auto& [ref, all] : sightings) {
    const std::string* topic = run.driver().watch().name_of(ref.topic);
    if (topic == nullptr || !evidence.covers(*topic)) continue;
    // A client rejects a corrupt batch itself, or not; the wire does not show which.
    std::erase_if(all, [](const Sighting& one) { return !one.batch->crc_matches(); });
    std::ranges::stable_sort(all, {}, &Sighting::base);
    for (auto one = all.begin(); one != all.end(); ++one) {
      evidence.offsets_compared += static_cast<std::uint64_t>(one->batch->record_count);
      for (auto later = one + 1; later != all.end() && later->base < one->next(); ++later)
        compare(ref, *one, *later, evidence);
    }
  }
}

}  // namespace logarium::lab
