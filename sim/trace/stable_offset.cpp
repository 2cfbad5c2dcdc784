#include "sim/trace/stable_offset.hpp"

namespace logarium::trace {

// Another replica may only lack a marker that the leader has.
bool hangs(const View& view, const PartitionView& partition, const TransactionRange& range) {
  const auto node = partition.leader ? view.server(*partition.leader) : std::nullopt;
  const LogView* leader = node ? partition.log(*node) : nullptr;
  if (leader == nullptr || !range.open()) return false;
  const auto open = leader->transactions.open.find(range.producer);
  if (open == leader->transactions.open.end() || open->second.first != range.first) return false;
  const TransactionalIds& ids = view.transactional_ids();
  const TransactionalIdView* id = ids.find(range.producer);
  if (id != nullptr && id->covers(partition.ref)) return false;
  return open->second.stray || ids.excludes(range.producer, partition.ref);
}

std::optional<Hold> hold_of(const View& view, const PartitionView& partition, const LogView& log) {
  if (log.last_stable() >= log.high_watermark) return std::nullopt;
  const LogTransactions& all = log.transactions;
  Hold out{all.holder, all.unstable_since, all.find(all.holder, all.unstable_from), false};
  if (out.range == nullptr) return out;
  out.since = out.range->began;
  out.hangs = hangs(view, partition, *out.range);
  return out;
}

}  // namespace logarium::trace
