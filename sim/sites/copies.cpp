#include "sim/sites/copies.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "engine/base/printable.hpp"
#include "sim/sites/agenda.hpp"

namespace logarium::sites {
namespace {

// A mirror that copies again passes over what compaction has removed meanwhile. The last copy of
// such a record is that of the next record of its key.
std::vector<Offset> with_successors(const MirroredPartition& partition,
                                    std::vector<Offset> last_copy) {
  if (partition.compacted_below <= Offset(0)) return last_copy;
  std::map<std::uint64_t, Offset> later;  // by key
  for (std::size_t i = last_copy.size(); i-- > 0;) {
    const MirroredPartition::Original& one = partition.originals[i];
    if (!one.key) continue;
    const auto [next, is_newest] = later.try_emplace(*one.key);
    if (!is_newest && one.removed && one.offset < partition.compacted_below)
      last_copy[i] = next->second;
    next->second = last_copy[i];
  }
  return last_copy;
}

}  // namespace

std::vector<Duration> arrivals_of(const MirroredPartition& partition) {
  std::vector<Duration> out(partition.originals.size(), kForever);
  for (const MirroredPartition::Copy& copy : partition.copies) {
    if (copy.original) out[*copy.original] = std::min(out[*copy.original], copy.at);
  }
  if (partition.compacted_below <= Offset(0)) return out;
  std::map<std::uint64_t, Duration> later;  // the arrival of the next record of each key
  for (std::size_t i = out.size(); i-- > 0;) {
    const MirroredPartition::Original& one = partition.originals[i];
    if (!one.key) continue;
    Duration& next = later.try_emplace(*one.key, kForever).first->second;
    if (out[i] == kForever && one.offset < partition.compacted_below) out[i] = next;
    next = out[i];
  }
  return out;
}

void Copies::add(const Partition& partition, std::optional<Duration> caught_up) {
  if (partition.unreadable) unreadable.insert(partition.name);
  if (partition.lost) excused.insert(partition.name);
  std::vector<Offset> last_copy(partition.originals.size(), Offset(-1));
  std::size_t next = 0;  // the first record after all that have a copy
  for (const Partition::Copy& copy : partition.copies) {
    ++tallies[kMirrorKeepsOrder.id].checked;
    if (!copy.original) {
      // The copy may be all that is left of the record.
      if (partition.lost) ++(copy.again ? twice : mirrored);
      violated(partition, kMirrorKeepsOrder, copy.at,
               fmt::format("the copy at offset {} differs from every record of {} in its key, "
                           "value, headers or timestamp",
                           copy.offset.value(), partition.name));
      continue;
    }
    check_gap(partition, next, *copy.original, copy.at);
    next = std::max(next, *copy.original + 1);
    count(partition, copy, std::exchange(last_copy[*copy.original], copy.offset) >= Offset(0));
  }
  if (caught_up) check_gap(partition, next, last_copy.size(), *caught_up);
  const std::vector<Duration> arrivals = arrivals_of(partition);
  for (std::size_t i = 0; i < arrivals.size(); ++i) {
    const Partition::Original& one = partition.originals[i];
    never += arrivals[i] == kForever && !(one.aborted && one.removed) ? 1 : 0;
  }
  check_translations(partition, with_successors(partition, std::move(last_copy)));
}

void Copies::count(const Partition& partition, const Partition::Copy& copy, bool again) {
  ++(again ? twice : mirrored);
  if (!again && partition.originals[copy.original.value()].aborted) ++aborted;
  if (!exactly_once_) return;
  ++tallies[kMirroredOnce.id].checked;
  if (!again) return;
  violated(partition, kMirroredOnce, copy.at,
           fmt::format("the record at offset {} of {} has a second copy, at offset {}",
                       partition.originals[copy.original.value()].offset.value(), partition.name,
                       copy.offset.value()));
}

void Copies::check_gap(const Partition& partition, std::size_t from, std::size_t to, Duration at) {
  if (from_latest_) {
    if (from < to) ++tallies[kMirrorKeepsOrder.id].excuses["auto.offset.reset=latest"];
    return;
  }
  for (std::size_t i = from; i < to; ++i) {
    if (partition.originals[i].removed) {
      ++tallies[kMirrorKeepsOrder.id].excuses["removed at the source"];
      continue;
    }
    return violated(partition, kMirrorKeepsOrder, at,
                    fmt::format("the mirror passed over {} {} from offset {} of {}", to - i,
                                to - i == 1 ? "record" : "records",
                                partition.originals[i].offset.value(), partition.name));
  }
}

void Copies::check_translations(const Partition& partition, const std::vector<Offset>& last_copy) {
  // Among the records from each one on, the one whose last copy comes first.
  const std::size_t size = last_copy.size();
  std::vector<std::size_t> lowest(size + 1, size);
  for (std::size_t i = size; i-- > 0;) {
    const bool lower = last_copy[i] >= Offset(0) &&
                       (lowest[i + 1] == size || last_copy[i] < last_copy[lowest[i + 1]]);
    lowest[i] = lower ? i : lowest[i + 1];
  }
  const std::vector<Partition::Original>& originals = partition.originals;
  for (const Partition::Translation& one : partition.translations) {
    ++checkpoints;
    ++tallies[kTranslationSkipsNothing.id].checked;
    const auto unread =
        std::ranges::lower_bound(originals, one.offsets.source, {}, &Partition::Original::offset);
    const std::size_t worst = lowest[static_cast<std::size_t>(unread - originals.begin())];
    if (worst == size || last_copy[worst] >= one.offsets.target) continue;
    violated(
        partition, kTranslationSkipsNothing, one.at,
        fmt::format("offset {} of {} in {} was translated to {}, but the unread record at offset "
                    "{} has its copy at {}",
                    one.offsets.source.value(), printable(one.group), partition.name,
                    one.offsets.target.value(), originals[worst].offset.value(),
                    last_copy[worst].value()));
  }
}

void Copies::violated(const Partition& partition, const checkers::Property& property, Duration at,
                      std::string text) {
  if (partition.lost || partition.unreadable) {
    ++tallies[property.id].excuses["committed records lost"];
    return;
  }
  if (!reported_.emplace(partition.name, property.id).second) return;
  checkers::Violation& violation = violations.emplace_back();
  violation.property = property;
  violation.time = Instant{0} + at;
  violation.explanation = std::move(text);
}

}  // namespace logarium::sites
