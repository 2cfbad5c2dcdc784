#pragma once
// Shard: what this broker knows as the leader of one partition of the offsets topic: the groups
// that live there, their offsets, and the writes on their way. It is made when the broker begins to
// lead, reads the partition from its start, and is thrown away as a whole when the broker stops to
// lead, with everything that was not committed.

#include <algorithm>
#include <cstdint>
#include <map>
#include <optional>
#include <string>

#include "engine/base/ring.hpp"
#include "engine/group/consumer_group.hpp"
#include "engine/group/group.hpp"
#include "engine/group/offsets.hpp"
#include "engine/group/outbox.hpp"

namespace logarium::group {

class Shard {
 public:
  Shard(PartitionRef partition, LeaderEpoch epoch) : partition_(partition), epoch_(epoch) {}

  [[nodiscard]] PartitionIndex partition() const { return partition_.partition; }
  [[nodiscard]] LeaderEpoch epoch() const { return epoch_; }
  [[nodiscard]] bool loading() const { return loading_; }

  // ---- loading ---------------------------------------------------------------------------------
  // Takes in what a batch of the partition says. Records that cannot be read are passed over.
  void replay(const Rules& rules, const metadata::Image* image, const protocol::Batch& batch,
              GroupNumber& next_group);
  // Settles the offsets that were replayed below `end` and were committed before this coordinator
  // took over, so that loading needs memory for each key and not for each commit.
  void replayed_to(Offset end) { offsets_.committed_to(std::min(end, inherited_.value_or(end))); }
  // `end`: of what was replayed, which need not be committed yet.
  void loaded(const Scene& scene, Offset end);
  // The same broker leads on, perhaps after another one had led in vain. REQUIRES: !loading().
  void lead_on(const Scene& scene, LeaderEpoch epoch);

  // ---- groups. An id is that of a classic group or of one of the newer protocol ----------------
  [[nodiscard]] Group* find(const std::string& id);
  [[nodiscard]] Group* find(GroupNumber number);
  [[nodiscard]] const std::map<std::string, Group>& groups() const { return groups_; }
  // REQUIRES: the group is not there.
  Group& make(const std::string& id, GroupNumber number, WallTime now);
  [[nodiscard]] ConsumerGroup* find_consumers(const std::string& id);
  [[nodiscard]] ConsumerGroup* find_consumers(GroupNumber number);
  [[nodiscard]] const std::map<std::string, ConsumerGroup>& consumers() const { return consumers_; }
  // The group of the newer protocol; made for a first member. An empty classic group of that id may
  // be there until the member's records are written.
  ConsumerGroup& make_consumers(const std::string& id, GroupNumber& next_group);
  // Forgets such a group again if no record of it was ever written.
  void drop_unwritten(const std::string& id);
  void topics_changed();
  [[nodiscard]] const OffsetTable& offsets() const { return offsets_; }

  // ---- writes ----------------------------------------------------------------------------------
  // Everything asked for in the scene becomes one Append each, in order.
  void send(Write write, WallTime now, Ring<Event>& events);
  // What waits only for the writes before it.
  void follow(const Scene& scene, Follows follows);
  // The outcome of the oldest Append. `base` is empty when it was refused.
  void appended(const Scene& scene, std::optional<Offset> base, protocol::ErrorCode error);
  void marker_appended(const OffsetTable::Marker& marker) { offsets_.end_transaction(marker); }
  void committed_to(const Scene& scene, Offset end);
  // The oldest write has waited for too long.
  void on_commit_timeout(const Scene& scene);
  // This broker leads no more: all that waits is answered with the error.
  void end(const Scene& scene, protocol::ErrorCode why);

  void describe(StateVisitor& v) const;

 private:
  struct Waiting {
    Offset end;
    Instant deadline;
    Follows follows;
  };
  void apply(const Rules& rules, const metadata::Image* image, Offset at, Change change,
             std::optional<InTransaction> transaction);
  void commit_offsets(const Scene& scene);
  void restore(GroupMetadataRecord change, GroupNumber& next_group);
  void succeed(const Scene& scene, Follows& follows);
  void fail(const Scene& scene, Follows& follows, protocol::ErrorCode why);
  void undo_protocol_change(const Scene& scene, const std::string& id, protocol::ErrorCode why);
  void arm_commit_timeout(const Scene& scene);
  void erase(const std::string& id);
  void erase_consumers(const std::string& id);

  PartitionRef partition_;
  LeaderEpoch epoch_;
  bool loading_ = true;
  Offset committed_;                 // everything below
  std::optional<Offset> inherited_;  // what was committed when this broker began to lead
  Offset end_;                       // of what this coordinator has loaded or written
  std::map<std::string, Group> groups_;
  std::map<std::string, ConsumerGroup> consumers_;
  std::map<GroupNumber, std::string> numbers_;
  OffsetTable offsets_;
  Ring<Write> sent_;       // the process has yet to say where they went
  Ring<Waiting> waiting_;  // appended and not committed, by offset
  TimerHandle commit_timer_;
};

}  // namespace logarium::group
