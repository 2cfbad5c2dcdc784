#include "sim/lab/fates.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <tuple>
#include <unordered_map>

#include "engine/base/hash.hpp"
#include "engine/base/note_values.hpp"
#include "engine/base/printable.hpp"
#include "engine/metadata/partition.hpp"

namespace logarium::lab {
namespace {

using protocol::RecordView;

constexpr std::size_t kExamplesMax = 3;
constexpr std::size_t kShownBytesMax = 60;

std::uint64_t hash_of_part(const std::optional<ByteView>& part) {
  return part ? hash_bytes(*part) : 0;
}

// Calls `take` with each record and its identity, with and without its timestamp. Offsets, and
// times that a leader stamped, have no part in that.
template <class Take>
void each_record(protocol::Batch batch, const std::string& topic, PartitionIndex partition,
                 Take&& take) {
  if (!batch.readable() || batch.is_control()) return;
  batch.attributes = static_cast<std::int16_t>(batch.attributes & ~protocol::Batch::kAppendTimeBit);
  const std::uint64_t place = fold(hash_text(topic), static_cast<std::uint64_t>(partition.value()));
  protocol::RecordReader reader(batch);
  for (RecordView record; reader.next(record);) {
    std::uint64_t identity =
        fold(fold(place, hash_of_part(record.key)), hash_of_part(record.value));
    for (const protocol::HeaderView& header : record.headers) {
      identity = fold(fold(identity, hash_text(header.key)), hash_of_part(header.value));
    }
    take(record, fold(identity, static_cast<std::uint64_t>(record.timestamp)), identity);
  }
}

std::optional<ByteView> unique_part(const RecordView& record, const Unique& unique) {
  if (unique.by != Unique::By::kHeader)
    return unique.by == Unique::By::kKey ? record.key : record.value;
  const auto last = std::find_if(record.headers.rbegin(), record.headers.rend(),
                                 [&unique](const auto& one) { return one.key == unique.header; });
  return last == record.headers.rend() ? std::nullopt : last->value;
}

std::string shortened(ByteView bytes) {
  const std::string_view text = text_of(bytes);
  return '"' + printable(text.substr(0, kShownBytesMax)) +
         (text.size() > kShownBytesMax ? "...\"" : "\"");
}

struct Place {
  PartitionIndex partition;
  Offset offset;
};

std::string twice_text(const StoredRecord& stored, Place first, const Fate* repeated) {
  const RecordView& record = stored.record;
  const std::string what = record.key     ? "key " + shortened(*record.key)
                           : record.value ? "value " + shortened(*record.value)
                                          : std::string("a record");
  const std::string why =
      repeated == nullptr
          ? "it was sent as a new record, which no idempotent producer can recognise"
      : repeated->last->batch.has_producer_id()
          ? "its producer sent it again under another id or epoch"
          : "its client sent it again, and is not idempotent (enable.idempotence)";
  return fmt::format("{} is in {}-{} at offset {} and in {}-{} at offset {}: {}", what,
                     stored.topic, first.partition.value(), first.offset.value(), stored.topic,
                     stored.partition.ref.partition.value(), record.offset.value(), why);
}

// One record in one attempt.
struct Sending {
  std::uint64_t identity = 0;
  std::size_t attempt = 0;
  auto operator<=>(const Sending&) const = default;
};

void count_outcome(const Attempt& attempt, Fate& fate) {
  switch (attempt.outcome) {
    case Attempt::Outcome::kAcked:
      ++fate.acked;
      return;
    case Attempt::Outcome::kRefused:
      ++fate.failed;
      return;
    case Attempt::Outcome::kUnanswered:
      ++fate.unanswered;
      return;
    case Attempt::Outcome::kOpen:
    case Attempt::Outcome::kUnknown:
      ++fate.unknown;
      return;
  }
}

auto sequence_of(const Attempt& attempt) {
  const protocol::Batch& batch = attempt.batch;
  return std::tuple(batch.producer_id, batch.producer_epoch, batch.base_sequence);
}

// Of the sendings of one identity, in their order. A record's outcome is that of its last attempt.
Fate fate_of(std::span<const Sending> sendings, const Ledger& ledger) {
  Fate fate{.identity = sendings.front().identity};
  fate.last = &ledger.attempts()[sendings.back().attempt];
  if (sendings.size() == 1) {
    count_outcome(*fate.last, fate);
    return fate;
  }
  // The last attempts of each client's records, by when they may be repeated.
  using Records = std::multimap<std::pair<NodeIndex, Instant>, const Attempt*>;
  Records records;
  std::multimap<decltype(sequence_of(*fate.last)), Records::iterator> sequenced;
  const auto forget = [&](Records::iterator record) {
    const auto [first, last] = sequenced.equal_range(sequence_of(*record->second));
    const auto same =
        std::find_if(first, last, [&](const auto& one) { return one.second == record; });
    if (same != last) sequenced.erase(same);
    records.erase(record);
  };
  for (const Sending& sending : sendings) {
    const Attempt& attempt = ledger.attempts()[sending.attempt];
    const NodeIndex client = attempt.client->node;
    const auto twin = sequenced.lower_bound(sequence_of(attempt));
    const auto earlier = records.lower_bound({client, Instant{0}});
    if (twin != sequenced.end() && twin->first == sequence_of(attempt)) {
      if (twin->second->second != &attempt) forget(twin->second);
    } else if (earlier != records.end() && earlier->first <= std::pair(client, attempt.sent) &&
               earlier->second != &attempt) {
      forget(earlier);
    }
    const auto record =
        records.emplace(std::pair(client, ledger.repeatable_from(attempt)), &attempt);
    if (attempt.batch.has_producer_id()) sequenced.emplace(sequence_of(attempt), record);
  }
  for (const auto& [from, attempt] : records) count_outcome(*attempt, fate);
  return fate;
}

}  // namespace

bool fits_any(const std::vector<std::string>& patterns, const std::string& name) {
  return patterns.empty() ||
         std::any_of(patterns.begin(), patterns.end(),
                     [&](const auto& pattern) { return scenario::fits_pattern(pattern, name); });
}

std::optional<Unique> parse_unique(const std::string& text) {
  constexpr std::string_view kHeader = "header:";
  if (text == "key") return Unique{Unique::By::kKey, ""};
  if (text == "value") return Unique{Unique::By::kValue, ""};
  if (!text.starts_with(kHeader) || text.size() == kHeader.size()) return std::nullopt;
  return Unique{Unique::By::kHeader, text.substr(kHeader.size())};
}

const char* Fate::outcome() const {
  return unknown > 0 ? "unknown" : acked > 0 ? "acked" : unanswered > 0 ? "acks=0" : "failed";
}

Fates::Fates(const run::Run& run, const Ledger& ledger, std::vector<std::string> topics)
    : run_(run), ledger_(ledger), topics_(std::move(topics)) {
  gather_sent();
  if (!fates_.empty()) count_stored();
}

void Fates::each_sent(const Attempt& attempt,
                      const std::function<void(const RecordView&, std::uint64_t)>& take) {
  each_record(attempt.batch, *attempt.topic, attempt.partition.partition,
              [&](const RecordView& record, std::uint64_t stamped, std::uint64_t plain) {
                take(record, attempt.restamped ? plain : stamped);
              });
}

void Fates::gather_sent() {
  std::vector<Sending> all;
  for (std::size_t i = 0; i < ledger_.attempts().size(); ++i) {
    const Attempt& attempt = ledger_.attempts()[i];
    if (!fits_any(topics_, *attempt.topic)) continue;
    each_sent(attempt, [&](const RecordView&, std::uint64_t identity) {
      all.push_back({identity, i});
    });
  }
  std::sort(all.begin(), all.end());
  for (auto from = all.begin(); from != all.end();) {
    const auto differs = [from](const Sending& one) { return one.identity != from->identity; };
    const auto to = std::find_if(from, all.end(), differs);
    fates_.push_back(fate_of({from, to}, ledger_));
    from = to;
  }
}

void Fates::count_stored() {
  each_stored([this](const StoredRecord& stored) {
    const Fate* fate = stored.visible ? find(stored.identity) : nullptr;
    if (fate != nullptr) ++fates_[static_cast<std::size_t>(fate - fates_.data())].stored;
  });
  // An error does not say that nothing was stored.
  for (Fate& fate : fates_) {
    const std::int32_t beyond = fate.stored - fate.acked - fate.unanswered - fate.unknown;
    const std::int32_t misled = std::clamp(beyond, 0, fate.failed);
    fate.failed -= misled;
    fate.unknown += misled;
  }
}

const Fate* Fates::find(std::uint64_t identity) const {
  const auto found = std::lower_bound(
      fates_.begin(), fates_.end(), identity,
      [](const Fate& fate, std::uint64_t wanted) { return fate.identity < wanted; });
  return found != fates_.end() && found->identity == identity ? &*found : nullptr;
}

void Fates::each_stored(const std::function<void(const StoredRecord&)>& take) const {
  const checkers::ClusterState& state = run_.suite().state();
  for (const auto& [ref, placed] : run_.driver().watch().partitions()) {
    const std::string* topic = run_.driver().watch().name_of(ref.topic);
    const checkers::PartitionState* partition = state.find(ref);
    if (topic == nullptr || partition == nullptr) continue;
    if (metadata::is_internal(*topic) || !fits_any(topics_, *topic)) continue;
    for (const checkers::LogEntry& entry : partition->ghost) {
      std::optional<protocol::Batch> batch = ledger_.stored(*partition, entry);
      if (!batch) continue;
      const bool visible =
          !batch->is_transactional() || state.transactions().outcome_at(*partition, entry.base) ==
                                            note::TransactionOutcome::kCommitted;
      each_record(*std::move(batch), *topic, ref.partition,
                  [&](const RecordView& record, std::uint64_t stamped, std::uint64_t plain) {
                    take({*topic, *partition, record, find(stamped) ? stamped : plain, visible});
                  });
    }
  }
}

Fates::Duplicates Fates::duplicates(const std::optional<Unique>& unique) const {
  Duplicates out;
  const auto is_doubled = [](const Fate& fate) { return fate.stored > fate.sent(); };
  if (!unique && std::none_of(fates_.begin(), fates_.end(), is_doubled)) return out;
  struct Seen {
    Place first;
    std::int32_t times = 0;
  };
  std::unordered_map<std::uint64_t, Seen> seen;
  each_stored([&](const StoredRecord& stored) {
    if (!stored.visible) return;
    const Fate* fate = find(stored.identity);
    const Fate* repeated = fate != nullptr && is_doubled(*fate) ? fate : nullptr;
    const std::optional<ByteView> part =
        unique ? unique_part(stored.record, *unique) : std::nullopt;
    if (unique) ++(part ? out.compared : out.without);
    if (!part && repeated == nullptr) return;
    const std::uint64_t kind =
        part ? fold(hash_text(stored.topic), hash_bytes(*part)) : stored.identity;
    const Place here{stored.partition.ref.partition, stored.record.offset};
    Seen& one = seen.try_emplace(kind, Seen{here}).first->second;
    if (++one.times <= (part ? 1 : repeated->sent())) return;
    ++out.records;
    if (out.examples.size() < kExamplesMax) {
      out.examples.push_back(twice_text(stored, one.first, repeated));
    }
  });
  return out;
}

}  // namespace logarium::lab
