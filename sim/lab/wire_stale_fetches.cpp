#include "sim/lab/wire_stale_fetches.hpp"

#include <algorithm>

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
  if (all.empty() || all.back().client != records.client || all.back().next != records.from ||
      all.back().passed)
    return all.push_back(records);
  all.back().next = records.next;
}

void StaleFetches::fetches(history::ClientId client, history::ReaderId reader, PartitionRef ref,
                           Offset from, bool anew) {
  const auto found = doubtful_.find({reader, ref});
  if (found == doubtful_.end()) return;
  std::erase_if(found->second, [&](const Sent& one) {
    return !anew && one.client == client && from >= one.next && !one.passed;
  });
  for (Sent& one : found->second) one.passed = one.passed || (anew && from > one.from);
}

void StaleFetches::commits(history::ReaderId reader, PartitionRef ref, Offset offset) {
  const auto found = doubtful_.find({reader, ref});
  if (found == doubtful_.end()) return;
  for (Sent& one : found->second) {
    if (!one.passed) one.from = std::max(one.from, offset);
  }
  std::erase_if(found->second, [](const Sent& one) { return one.from >= one.next; });
}

}  // namespace logarium::lab
