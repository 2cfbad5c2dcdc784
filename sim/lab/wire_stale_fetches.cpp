#include "sim/lab/wire_stale_fetches.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "engine/base/printable.hpp"

namespace logarium::lab {

void StaleFetches::sent(Sent records, history::ReaderId reader, PartitionRef ref, bool stale,
                        Offset furthest) {
  if (!stale && !doubtful_.contains({reader, ref})) return;
  std::vector<Sent>& all = doubtful_[{reader, ref}];
  // The group has had the records below `sure` before.
  Offset sure = furthest;
  for (Sent& one : all) {
    if (one.from < records.from || one.from >= records.next) continue;
    sure = std::min(sure, one.from);
    one.from = records.next;
  }
  std::erase_if(all, [](const Sent& one) { return one.from >= one.next; });
  records.from = std::max(records.from, sure);
  if (!stale || records.from >= records.next) return;
  if (all.empty() || all.back().line != records.line || all.back().next != records.from ||
      all.back().passed)
    return all.push_back(records);
  all.back().next = records.next;
}

void StaleFetches::fetches(Ledger::Line line, history::ReaderId reader, PartitionRef ref,
                           Offset from, bool continues) {
  const auto found = doubtful_.find({reader, ref});
  if (found == doubtful_.end()) return;
  std::erase_if(found->second,
                [&](const Sent& one) { return continues && one.line == line && !one.passed; });
  for (Sent& one : found->second) one.passed = one.passed || (!continues && from > one.from);
}

void StaleFetches::commits(history::ReaderId reader, PartitionRef ref, Offset offset) {
  const auto found = doubtful_.find({reader, ref});
  if (found == doubtful_.end()) return;
  for (Sent& one : found->second) {
    if (!one.passed) one.from = std::max(one.from, offset);
  }
  std::erase_if(found->second, [](const Sent& one) { return one.from >= one.next; });
}

void StaleFetches::add_to(const history::History& history, run::Evidence& evidence) const {
  for (const auto& [key, all] : doubtful_) {
    const auto& [reader, ref] = key;
    const history::Partition& partition = history.partitions().at(ref);
    if (all.empty() || partition.deleted || !evidence.covers(partition.topic)) continue;
    const std::string& group = history.readers()[reader].group;
    const Offset committed = partition.readings.at(reader).last_commit;
    run::Evidence::HiddenMisses misses{all.front().client, reader, group, partition.topic};
    for (const Sent& one : all) {
      (one.passed || committed > one.from ? misses.skipped : misses.undelivered) +=
          one.next - one.from;
    }
    evidence.hidden_misses.push_back(misses);
    evidence.remarks.push_back(printable(fmt::format(
        "group {} may have {} {} records of {}-{} from offset {}: they were sent only to a member "
        "that was giving up the partition, and clients discard such a response",
        group, misses.skipped > 0 ? "skipped" : "missed", misses.skipped + misses.undelivered,
        partition.topic, ref.partition.value(), all.front().from.value())));
  }
}

}  // namespace logarium::lab
