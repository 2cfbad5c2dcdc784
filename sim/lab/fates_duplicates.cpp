// Fates: the stored records that count as duplicates.
#include <fmt/format.h>

#include <algorithm>
#include <set>
#include <unordered_map>

#include "engine/base/hash.hpp"
#include "engine/base/printable.hpp"
#include "sim/lab/fates.hpp"

namespace logarium::lab {
namespace {

using protocol::RecordView;

constexpr std::size_t kExamplesMax = 3;
constexpr std::size_t kShownBytesMax = 60;

std::optional<ByteView> unique_part(const RecordView& record, const Unique& unique) {
  if (unique.by != Unique::By::kHeader)
    return unique.by == Unique::By::kKey ? record.key : record.value;
  const auto last = std::find_if(record.headers.rbegin(), record.headers.rend(),
                                 [&unique](const auto& one) { return one.key == unique.header; });
  return last == record.headers.rend() ? std::nullopt : last->value;
}

// A re-created topic has a new id, and may reuse keys.
std::uint64_t kind_of(const StoredRecord& stored, const std::optional<ByteView>& unique) {
  const Uuid topic = stored.partition.ref.topic;
  return fold(fold(topic.high, topic.low), unique ? hash_bytes(*unique) : stored.identity);
}

std::string shortened(ByteView bytes) {
  const std::string_view text = text_of(bytes);
  return '"' + printable(text.substr(0, kShownBytesMax)) +
         (text.size() > kShownBytesMax ? "...\"" : "\"");
}

struct Place {
  PartitionIndex partition;
  Offset offset;
  bool tombstone = false;
};

// By the part that repeats.
std::string name_of(const RecordView& record, const std::optional<Unique>& unique) {
  if (const auto part = unique ? unique_part(record, *unique) : std::nullopt) {
    return fmt::format("{} {}",
                       unique->by == Unique::By::kKey     ? "key"
                       : unique->by == Unique::By::kValue ? "value"
                                                          : "header " + printable(unique->header),
                       shortened(*part));
  }
  return record.key     ? "key " + shortened(*record.key)
         : record.value ? "value " + shortened(*record.value)
                        : std::string("a record");
}

std::string twice_text(const StoredRecord& stored, const std::optional<Unique>& unique, Place first,
                       const Fate* repeated) {
  const RecordView& record = stored.record;
  const std::string what = name_of(record, unique);
  const std::string why =
      repeated == nullptr && first.tombstone == record.value.has_value()
          ? "one of them is a tombstone"
      : repeated == nullptr
          ? "it was sent again as a new record, which an idempotent producer cannot detect"
      : repeated->last->batch.has_producer_id()
          ? "its producer sent it again with a different producer id or epoch"
          : "its client sent it again, and is not idempotent (enable.idempotence)";
  return fmt::format("{} is in {}-{} at offset {} and in {}-{} at offset {}: {}", what,
                     stored.topic, first.partition.value(), first.offset.value(), stored.topic,
                     stored.partition.ref.partition.value(), record.offset.value(), why);
}

}  // namespace

std::optional<Unique> parse_unique(const std::string& text) {
  constexpr std::string_view kHeader = "header:";
  if (text == "key") return Unique{Unique::By::kKey, ""};
  if (text == "value") return Unique{Unique::By::kValue, ""};
  if (!text.starts_with(kHeader) || text.size() == kHeader.size()) return std::nullopt;
  return Unique{Unique::By::kHeader, text.substr(kHeader.size())};
}

Fates::Duplicates Fates::duplicates(const std::optional<Unique>& unique) const {
  Duplicates out;
  const auto is_doubled = [](const Fate& fate) {
    return fate.stored > fate.sent() && !fate.doubtful();
  };
  if (!unique && std::none_of(fates_.begin(), fates_.end(), is_doubled)) return out;
  struct Seen {
    Place first;
    std::int32_t times = 0;
  };
  std::unordered_map<std::uint64_t, Seen> seen;
  std::unordered_map<std::uint64_t, std::int32_t> alike;  // by identity, of repeated records
  std::vector<std::uint64_t> kinds;                       // of the copies
  each_stored([&](const StoredRecord& stored) {
    if (!stored.visible) return;
    const Fate* fate = find(stored.identity);
    const Fate* repeated = fate != nullptr && is_doubled(*fate) ? fate : nullptr;
    const std::optional<ByteView> part =
        unique ? unique_part(stored.record, *unique) : std::nullopt;
    if (unique) ++(part ? out.compared : out.without)[stored.topic];
    if (!part && repeated == nullptr) return;
    const std::uint64_t kind = kind_of(stored, part);
    const bool retry = repeated != nullptr && ++alike[stored.identity] > repeated->sent();
    const Place here{stored.partition.ref.partition, stored.record.offset, !stored.record.value};
    Seen& one = seen.try_emplace(kind, Seen{here}).first->second;
    if (++one.times <= (part ? 1 : repeated->sent())) return;
    out.copies.push_back({stored.partition.ref, stored.record.offset, {}, retry});
    kinds.push_back(kind);
    if (out.examples.size() < kExamplesMax) {
      out.examples.push_back(twice_text(stored, unique, one.first, repeated));
    }
  });
  if (!kinds.empty()) add_writers(unique, kinds, out);
  return out;
}

// Copies in different partitions have no order, so each counts for all who sent its kind.
void Fates::add_writers(const std::optional<Unique>& unique,
                        const std::vector<std::uint64_t>& kinds, Duplicates& out) const {
  std::map<std::uint64_t, std::set<history::ClientId>> writers;
  for (const std::uint64_t kind : kinds) writers[kind];
  std::set<std::uint64_t> identities;
  each_stored([&](const StoredRecord& stored) {
    const auto part = unique ? unique_part(stored.record, *unique) : std::nullopt;
    const auto of_kind = writers.find(kind_of(stored, part));
    if (!stored.visible || of_kind == writers.end() ||
        !identities.insert(fold(of_kind->first, stored.identity)).second)
      return;
    const auto identity_of = [](const Record& record) { return record.last.identity; };
    auto one = std::ranges::lower_bound(records_, stored.identity, {}, identity_of);
    for (; one != records_.end() && identity_of(*one) == stored.identity; ++one)
      of_kind->second.insert(attempt_of(one->last).client->node.value());
  });
  for (std::size_t i = 0; i < kinds.size(); ++i) out.copies[i].writers = writers.at(kinds[i]);
}

}  // namespace logarium::lab
