#pragma once
// OffsetTable: the offsets that the groups of one partition have committed. A change is taken in
// when its record is appended; readers are told of it when the record is committed, so that nobody
// sees an offset that a failover could take back. Offsets of a transaction are pending until its
// marker is committed. The record that stands later in the log wins, as it does in compaction.

#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "engine/base/ids.hpp"
#include "engine/base/ring.hpp"
#include "engine/group/records.hpp"

namespace logarium {
class StateVisitor;
}

namespace logarium::group {

class OffsetTable {
 public:
  using ValueRef = std::shared_ptr<const OffsetCommitValue>;
  struct Entry {
    ValueRef latest;                         // null: removed
    ValueRef committed;                      // null: none yet, or its removal is committed
    Offset latest_at{-1}, committed_at{-1};  // of their records
    std::int32_t pending = 0;                // offsets in transactions that have not ended
    // Whether a tombstone has something to remove.
    [[nodiscard]] bool exists() const { return latest != nullptr || pending > 0; }
    void describe(StateVisitor& v) const;
  };
  using Offsets = std::map<TopicPartition, Entry>;
  struct Change {
    Offset at;
    std::string group;
    TopicPartition partition;
    ValueRef value;
  };
  struct Marker {
    Offset at;
    ProducerId producer;
    bool commits = false;
  };
  // An offset of a transaction that counts from now on.
  struct Settled {
    Offset marker;
    Change change;
  };

  // The record at this offset was appended; null removes.
  void apply(Offset at, const OffsetCommitKey& key, ValueRef value);
  // The same for a record of a transaction. REQUIRES: value is not null.
  void add_pending(ProducerId producer, Offset at, const OffsetCommitKey& key, ValueRef value);
  // A marker was appended. It may be told twice, and out of order with records.
  void end_transaction(const Marker& marker) { markers_.emplace(marker.at, marker); }
  // Records below `end` are committed.
  std::vector<Settled> committed_to(Offset end);

  // Null when the group has none.
  [[nodiscard]] const Offsets* of(const std::string& group) const;
  [[nodiscard]] const std::map<std::string, Offsets>& all() const { return groups_; }
  void describe(StateVisitor& v) const;

 private:
  void settle(const Marker& marker, std::vector<Settled>& settled);
  void erase_if_empty(const Change& change);

  std::map<std::string, Offsets> groups_;
  Ring<Change> uncommitted_;                    // by offset
  std::map<ProducerId, Ring<Change>> pending_;  // each by offset
  std::map<Offset, Marker> markers_;            // not committed
};

}  // namespace logarium::group
