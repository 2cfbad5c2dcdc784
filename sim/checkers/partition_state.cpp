// What the state of one partition answers.
#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "engine/base/hash.hpp"
#include "engine/base/note_values.hpp"
#include "engine/base/prefetch.hpp"
#include "engine/log/paths.hpp"
#include "sim/checkers/cluster_state.hpp"
#include "sim/checkers/names.hpp"

namespace logarium::checkers {

std::size_t search_entries_below(const LogEntries& entries, Offset offset) {
  std::size_t low = entries.first_unpacked();
  std::size_t high = entries.size();
  // From the end back in growing steps, then between the last two.
  for (std::size_t stride = 1;; stride *= 2) {
    const bool far = stride > 2 && low > 0 && entries[low - 1].next > offset;
    if (far || high < low + stride)
      return entries.partition_point([offset](const LogEntry& one) { return one.next <= offset; });
    const std::size_t probe = high - stride;
    if (entries[probe].next <= offset) {
      low = probe + 1;
      break;
    }
    high = probe;
  }
  while (low < high) {
    const std::size_t middle = low + (high - low) / 2;
    if (entries[middle].next <= offset) {
      low = middle + 1;
    } else {
      high = middle;
    }
  }
  return low;
}

std::size_t entries_below(const LogEntries& entries, Offset offset, std::size_t guess) {
  const bool right = guess >= entries.first_unpacked() && guess <= entries.size() &&
                     (guess == 0 || entries[guess - 1].next <= offset) &&
                     (guess == entries.size() || entries[guess].next > offset);
  return right ? guess : entries_below(entries, offset);
}

std::size_t entry_at(const LogEntries& entries, Offset offset) {
  const std::size_t at = entries_below(entries, offset);
  return at == entries.size() || entries[at].base > offset ? entries.size() : at;
}

std::optional<LogEntry> entry_from(const LogEntries& entries, Offset base, std::size_t guess) {
  if (entries.empty() || entries.back().base < base) return std::nullopt;
  if (guess >= entries.first_unpacked() && guess < entries.size() && entries[guess].base == base)
    return entries[guess];
  const std::size_t at = entry_at(entries, base);
  if (at == entries.size() || entries[at].base != base) return std::nullopt;
  return entries[at];
}

void cut(LogEntries& entries, Offset offset) {
  std::size_t keep = entries.size();
  while (keep > 0 && entries[keep - 1].next > offset) --keep;
  entries.truncate(keep);
}

void drop_below(LogEntries& entries, std::uint64_t& first_chain, Offset offset) {
  const std::size_t drop = entries_below(entries, offset);
  if (drop == 0) return;
  first_chain = entries[drop - 1].chain;
  entries.drop_front(drop);
}

std::uint64_t chain_after(const LogEntries& entries, std::uint64_t first, const LogEntry& entry) {
  const std::uint64_t before = entries.empty() ? first : entries.back().chain;
  // A sum, so that the difference of two chains stands for the entries between them.
  return before + fold(fold(fold(1, static_cast<std::uint64_t>(entry.base.value())),
                            static_cast<std::uint64_t>(entry.leader_epoch.value())),
                       entry.content);
}

bool PartitionState::same_up_to(const LogEntries& one, const LogEntry& last,
                                const LogEntries& other, const LogEntry& other_last) const {
  if (last.next == other_last.next && last.chain == other_last.chain) return true;
  if (cuts.empty()) return false;
  const Offset from = std::max({ghost_start, one.front().base, other.front().base});
  if (last.next <= from) return true;
  // The log start lies inside the batch.
  if (last.base < from) return chain_after({}, 0, last) == chain_after({}, 0, other_last);
  const auto first_of = [from](const LogEntries& entries) {
    const std::size_t at = entries_below(entries, from);
    return entries[at + (entries[at].base < from ? 1 : 0)];
  };
  if (last.base != other_last.base) return false;
  const LogEntry first = first_of(one), other_first = first_of(other);
  return chain_after({}, 0, first) == chain_after({}, 0, other_first) &&
         last.chain - first.chain == other_last.chain - other_first.chain;
}

void PartitionState::prefetch_logs() const {
  prefetch(*this);
  for (const ReplicaState& replica : states) prefetch(replica);
  ghost.prefetch_end();
  for (const ReplicaState& replica : states) replica.entries.prefetch_end();
}

bool PartitionState::commits(const ReplicaState& replica) const {
  if (!replica.leading || replica.leader_epoch < office) return false;
  const auto named = leaders.find(replica.leader_epoch);
  return named != leaders.end() && named->second == replica.id;
}

Offset PartitionState::commits_below(const ReplicaState& deposed) const {
  if (!deposed.leading) return Offset(0);
  const auto named = leaders.find(deposed.leader_epoch);
  const auto holder = leaders.find(office);
  if (named == leaders.end() || holder == leaders.end()) return Offset(0);
  const ReplicaState* successor = replica(holder->second);
  if (named->second != deposed.id || successor == nullptr || successor->id == deposed.id) {
    return Offset(0);
  }
  const Offset end = std::min(deposed.high_watermark, office_end);
  const std::size_t old_count = entries_below(deposed.entries, end);
  const std::size_t new_count = entries_below(successor->entries, end);
  if (old_count == 0 || new_count == 0) return Offset(0);
  const LogEntry& old_last = deposed.entries[old_count - 1];
  const LogEntry& new_last = successor->entries[new_count - 1];
  const bool same = old_last.next == new_last.next && old_last.chain == new_last.chain;
  return same ? old_last.next : Offset(0);
}

std::int64_t PartitionState::effective_min_isr() const {
  const auto count = static_cast<std::int64_t>(replicas.size());
  return std::min(promise.min_insync_replicas, count);
}

bool PartitionState::agrees(const ReplicaState& replica, Offset limit) const {
  const std::size_t count = entries_below(ghost, std::min(limit, replica.log_end));
  if (count == 0) return true;
  if (begins_beyond(replica)) return false;
  const LogEntry& entry = ghost[count - 1];
  if (entry.next <= replica.log_start) return true;
  // Mostly it stands at the same place in both logs.
  if (count >= replica.entries.first_unpacked() && count <= replica.entries.size()) {
    const LogEntry& same = replica.entries[count - 1];
    if (same.next == entry.next) return same_up_to(ghost, entry, replica.entries, same);
  }
  const std::size_t own = entries_below(replica.entries, entry.next);
  // Removed once, and back since a crash undid that: nobody told of it again.
  const bool unheard = replica.entries.empty() || entry.next <= replica.entries.front().base;
  if (unheard && entry.next <= replica.dropped_below) return true;
  if (own == 0) return !cuts.empty() && entry.next <= ghost_start;
  return same_up_to(ghost, entry, replica.entries, replica.entries[own - 1]);
}

Offset PartitionState::agreement(const ReplicaState& replica) const {
  std::size_t low = 0;  // this many entries of the ghost agree
  std::size_t high = entries_below(ghost, replica.log_end);
  while (low < high) {
    const std::size_t middle = (low + high + 1) / 2;
    if (agrees(replica, ghost[middle - 1].next)) {
      low = middle;
    } else {
      high = middle - 1;
    }
  }
  return low == 0 ? ghost_start : ghost[low - 1].next;
}

std::uint64_t PartitionState::chain_below(const LogEntry& entry) const {
  for (const ReplicaState& other : states) {
    const std::size_t i = entry_at(other.entries, entry.base);
    if (i == other.entries.size() || other.entries[i].base != entry.base) continue;
    const bool same = other.entries[i].content == entry.content &&
                      other.entries[i].leader_epoch == entry.leader_epoch;
    if (!same) continue;
    return i == 0 ? other.first_chain : other.entries[i - 1].chain;
  }
  const std::size_t below = entries_below(ghost, entry.base);
  return below == 0 ? ghost_first_chain : ghost[below - 1].chain;
}

void PartitionState::append(ReplicaState& replica, LogEntry entry) const {
  if (replica.entries.empty()) replica.first_chain = chain_below(entry);
  entry.chain = chain_after(replica.entries, replica.first_chain, entry);
  replica.entries.push_back(entry);
}

void PartitionState::append_history(ReplicaState& replica, const LogEntry& left,
                                    Offset start) const {
  if (left.next > compacted_below) return append(replica, left);
  const auto copy_from = [&](const LogEntries& whole) {
    const std::size_t last = entry_at(whole, left.base);
    if (last == whole.size()) return false;
    const LogEntry known = whole[last];
    if (known.base != left.base || known.next != left.next ||
        known.leader_epoch != left.leader_epoch)
      return false;
    const Offset from = replica.entries.empty() ? start : replica.entries.back().next;
    for (std::size_t i = std::min(entries_below(whole, from), last); i <= last; ++i) {
      LogEntry entry = whole[i];
      entry.event = left.event;
      append(replica, entry);
    }
    return true;
  };
  // Lost records may return, with a replica that has kept them or whose truncation was not durable.
  const auto returns = [&](const GhostCut& cut) { return copy_from(cut.lost); };
  if (!copy_from(ghost) && std::ranges::none_of(cuts, returns)) append(replica, left);
}

void PartitionState::bring_back(ReplicaState& replica, Offset start) const {
  if (replica.returned.empty()) return;
  const LogEntries returned = std::exchange(replica.returned, {});
  if (returned.back().next <= start) return;
  const LogEntries known = std::exchange(replica.entries, {});
  for (const LogEntry& entry : returned) {
    if (entry.next > start) append_history(replica, entry, start);
  }
  for (const LogEntry& entry : known) append_history(replica, entry, start);
}

bool PartitionState::reads_as(const LogEntry& found, const LogEntry& written) const {
  const bool cleaned = found.next <= compacted_below && found.next == written.next;
  return found.leader_epoch == written.leader_epoch &&
         (cleaned || found.content == written.content);
}

bool PartitionState::rewritten(Offset offset) const {
  return std::any_of(cuts.begin(), cuts.end(),
                     [offset](const GhostCut& cut) { return cut.covers(offset); });
}

bool PartitionState::was_visible(const GhostCut& cut, std::uint64_t started) const {
  return started <= std::max(cut.event, cut.deposed_until) ||
         std::ranges::any_of(states, [&cut](const ReplicaState& one) {
           return one.leading && one.leader_epoch < cut.leader_epoch;
         });
}

bool PartitionState::has_diverged(NodeIndex consumer) const {
  if (cuts.empty()) return false;
  const auto reader = std::ranges::find(readers, consumer, &Reader::node);
  if (reader == readers.end() || !reader->epoch) return false;
  const Offset last(reader->next.value() - 1);
  const std::size_t at = entry_at(ghost, last);
  return last >= ghost_start && rewritten(last) && at < ghost.size() &&
         ghost[at].leader_epoch > *reader->epoch;
}

std::optional<Excuse> PartitionState::gone(Offset offset) const {
  if (offset < ghost_start) return Excuse::kRemoved;
  if (compacted.has(offset)) return Excuse::kCompacted;
  if (deleted) return Excuse::kDeletedTopic;
  return std::nullopt;
}

Offset PartitionState::retained_from(std::uint64_t event) const {
  const auto last = std::find_if(removals.rbegin(), removals.rend(),
                                 [event](const auto& step) { return step.second <= event; });
  return last == removals.rend() ? Offset(0) : last->first;
}

void PartitionState::steps_down(const ReplicaState& replica, std::uint64_t event) {
  for (GhostCut& cut : cuts) {
    if (replica.leading && replica.leader_epoch < cut.leader_epoch) cut.deposed_until = event;
  }
}

bool NodeState::rot_in(const PartitionState& partition) const {
  const std::string name =
      partition.ref == kMetadataPartition ? std::string(kMetadataTopic) : partition.promise.name;
  if (!rotten || rot.empty() || name.empty()) return rotten;
  const std::string folder = fmt::format("/{}-{}/", name, partition.ref.partition.value());
  return std::any_of(rot.begin(), rot.end(), [&](const world::Disk::Rot& one) {
    // A producer snapshot has a CRC, so recovery must notice the bit.
    if (one.path.ends_with(".snapshot")) return false;
    // A broker reads all other files but its segments only when it starts.
    const bool segment = one.path.contains(log::kLogSuffix) || one.path.ends_with(".swap");
    if (!segment && started < rotten_since) return false;
    return one.path.ends_with("offset-checkpoint") ||
           ("/" + one.path).find(folder) != std::string::npos;
  });
}

bool PartitionState::has_isr(const std::vector<NodeId>& nodes) const {
  cluster::Partition then;
  then.replicas = assignments.empty() ? replicas : assignments.rbegin()->second;
  const std::vector<NodeId> before = then.members(isr);
  return std::is_permutation(before.begin(), before.end(), nodes.begin(), nodes.end());
}

void PartitionState::follow_outsider(const note::PartitionCommitted& committed) {
  const bool allowed = promise.unclean_leader_election || unclean_asked;
  if (committed.election == note::ElectionKind::kLastKnown ||
      (committed.election == note::ElectionKind::kUnclean && allowed))
    outsiders[committed.leader_epoch] = protection.since;
}

std::optional<NodeId> PartitionState::heir(const note::PartitionCommitted& committed) const {
  if (committed.leader.value() >= 0) return committed.leader;
  const std::vector<NodeId> left =
      members(committed.isr.value() != 0 ? committed.isr : committed.elr);
  if (committed.election != note::ElectionKind::kUnclean || left.empty()) return std::nullopt;
  return left.front();
}

std::optional<ReplicaSet> PartitionState::placed_now(ReplicaSet set, PartitionEpoch epoch) const {
  if (epoch > partition_epoch) return std::nullopt;
  const auto gap = untold.upper_bound(epoch);
  if (gap != untold.begin() && epoch <= std::prev(gap)->second) return std::nullopt;
  const auto next = assignments.upper_bound(epoch);
  if (next == assignments.end()) return set;
  if (next == assignments.begin()) return std::nullopt;
  const std::vector<NodeId>& then = std::prev(next)->second;
  std::uint32_t now = 0;
  for (std::size_t i = 0; i < then.size(); ++i) {
    if ((set.value() >> i & 1) == 0) continue;
    const auto at = std::find(replicas.begin(), replicas.end(), then[i]);
    if (at != replicas.end()) now |= 1U << (at - replicas.begin());
  }
  return ReplicaSet(now);
}

std::string Misread::what() const {
  if (missed) {
    return fmt::format(
        "bits flipped on the disk of {} where nothing checks them, so after a graceful shutdown "
        "its log ends at {} instead of {}",
        name_of(replica), base.value(), next.value());
  }
  return fmt::format(
      "bits flipped on the disk of {} outside the batch checksum (in the base offset or leader "
      "epoch), so recovery accepted a corrupt batch at offset {}",
      name_of(replica), base.value());
}

}  // namespace logarium::checkers
