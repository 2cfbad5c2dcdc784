#include "engine/group/offsets.hpp"

#include <utility>

#include "engine/base/mark.hpp"
#include "engine/base/state_visitor.hpp"

namespace logarium::group {

void OffsetTable::apply(Offset at, const OffsetCommitKey& key, ValueRef value) {
  const TopicPartition partition{key.topic, PartitionIndex(key.partition)};
  Entry& entry = groups_[key.group][partition];
  entry.latest = value;
  entry.latest_at = at;
  uncommitted_.push_back(Change{at, key.group, partition, std::move(value)});
}

void OffsetTable::add_pending(ProducerId producer, Offset at, const OffsetCommitKey& key,
                              ValueRef value) {
  const TopicPartition partition{key.topic, PartitionIndex(key.partition)};
  ++groups_[key.group][partition].pending;
  pending_[producer].push_back(Change{at, key.group, partition, std::move(value)});
}

std::vector<OffsetTable::Settled> OffsetTable::committed_to(Offset end) {
  while (!uncommitted_.empty() && uncommitted_.front().at < end) {
    const Change change = uncommitted_.pop_front();
    Entry& entry = groups_[change.group][change.partition];
    entry.committed = change.value;
    entry.committed_at = change.at;
    if (change.value) continue;
    // A tombstone also removes the pending offsets before it, so readers do not wait for them.
    for (auto& [producer, changes] : pending_) {
      if (entry.pending == 0) break;
      for (std::size_t left = changes.size(); left > 0; --left) {
        Change one = changes.pop_front();
        if (one.at < change.at && one.group == change.group && one.partition == change.partition) {
          --entry.pending;
        } else {
          changes.push_back(std::move(one));
        }
      }
    }
    erase_if_empty(change);
  }
  std::vector<Settled> settled;
  while (!markers_.empty() && markers_.begin()->first < end) {
    settle(markers_.begin()->second, settled);
    markers_.erase(markers_.begin());
  }
  return settled;
}

void OffsetTable::settle(const Marker& marker, std::vector<Settled>& settled) {
  const auto pending = pending_.find(marker.producer);
  if (pending == pending_.end()) return;
  Ring<Change>& changes = pending->second;
  while (!changes.empty() && changes.front().at < marker.at) {
    Change change = changes.pop_front();
    Entry& entry = groups_.at(change.group).at(change.partition);
    --entry.pending;
    MARK_IF(!marker.commits, "group: transactional offsets are aborted");
    MARK_IF(marker.commits && change.at < entry.committed_at,
            "group: a commit overtakes transactional offsets");
    if (!marker.commits || change.at < entry.committed_at) {
      erase_if_empty(change);
      continue;
    }
    entry.committed = change.value;
    entry.committed_at = change.at;
    if (change.at > entry.latest_at) {
      entry.latest = change.value;
      entry.latest_at = change.at;
    }
    settled.push_back({marker.at, std::move(change)});
  }
  if (changes.empty()) pending_.erase(pending);
}

// An entry stays as long as a record of it is uncommitted or pending.
void OffsetTable::erase_if_empty(const Change& change) {
  Offsets& offsets = groups_.at(change.group);
  const Entry& entry = offsets.at(change.partition);
  if (entry.exists() || entry.committed_at < entry.latest_at) return;
  offsets.erase(change.partition);
  if (offsets.empty()) groups_.erase(change.group);
}

const OffsetTable::Offsets* OffsetTable::of(const std::string& group) const {
  const auto at = groups_.find(group);
  return at == groups_.end() ? nullptr : &at->second;
}

void OffsetTable::Entry::describe(StateVisitor& v) const {
  const auto offset = [](const ValueRef& value) { return value ? value->offset : -1; };
  visit(v, "latest", offset(latest)), visit(v, "committed", offset(committed));
  visit(v, "pending", pending);
}

void OffsetTable::describe(StateVisitor& v) const {
  visit(v, "groups", groups_), visit(v, "uncommitted", uncommitted_.size());
  visit(v, "markers", markers_.size());
}

}  // namespace logarium::group
