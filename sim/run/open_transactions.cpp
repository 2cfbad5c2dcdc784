#include "sim/run/open_transactions.hpp"

#include <algorithm>

#include "engine/base/note_replica.hpp"
#include "engine/base/note_transaction.hpp"

namespace logarium::run {
namespace {

// Shorter transactions are the usual course of things.
constexpr Duration kLongTransaction = milliseconds(500);

}  // namespace

void OpenTransactions::on_note(world::NodeIndex node, const Note& note, Instant now) {
  if (const auto* unstable = note.get_if<note::UnstableFrom>()) {
    const auto [found, fresh] = partitions_.try_emplace(unstable->partition);
    // Followers have a partition's first transaction from its leader.
    if (fresh) found->second.leader = node;
    found->second.unstable[node] = unstable->first;
    look(found->second, now);
  } else if (const auto* leads = note.get_if<note::BecameLeader>()) {
    const auto found = partitions_.find(leads->partition);
    if (found == partitions_.end()) return;
    found->second.leader = node;
    look(found->second, now);
  } else if (const auto* opened = note.get_if<note::ReplicaOpened>()) {
    const auto found = partitions_.find(opened->partition);
    if (found != partitions_.end()) found->second.unstable.erase(node);
  }
}

void OpenTransactions::look(OfPartition& partition, Instant now) {
  const auto found = partition.unstable.find(partition.leader);
  const Offset first = found == partition.unstable.end() ? Offset(-1) : found->second;
  if (first == partition.first) return;
  if (partition.first.value() >= 0 && now - partition.since > kLongTransaction) {
    partition.over.push_back({partition.since, now});
  }
  partition.first = first;
  partition.since = now;
}

Duration OpenTransactions::held(PartitionRef partition, Instant from, Instant to) const {
  const auto found = partitions_.find(partition);
  if (found == partitions_.end()) return {};
  const OfPartition& one = found->second;
  Duration sum = one.first.value() >= 0 ? to - std::max(one.since, from) : Duration{};
  for (auto past = one.over.rbegin(); past != one.over.rend() && past->to > from; ++past) {
    sum = sum + (past->to - std::max(past->from, from));
  }
  return sum;
}

}  // namespace logarium::run
