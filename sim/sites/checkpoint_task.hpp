#pragma once
// CheckpointTask: stores offset syncs, translates the offsets of groups into checkpoints, and may
// commit those at the target. What a cluster has acknowledged outlives the process.

#include <map>
#include <set>
#include <string>
#include <vector>

#include "sim/sites/group_offsets.hpp"
#include "sim/sites/offset_syncs.hpp"
#include "sim/sites/worker.hpp"

namespace logarium::sites {

struct Checkpoint {
  std::string group;
  TopicPartition partition;  // at the source
  Sync offsets;
  Duration at;
};

class CheckpointTask {
 public:
  explicit CheckpointTask(Worker& worker);

  void start();
  // The target has the copy of a record for good.
  void copied(const TopicPartition& partition, const Sync& copy);
  // Stores the newest pair of each partition, so that a quiet topic is translated to its end.
  void flush_syncs();

  // The newest checkpoints, by the partitions of the target.
  [[nodiscard]] Offsets translated(const std::string& group) const;
  [[nodiscard]] const std::vector<Checkpoint>& stored() const { return stored_; }

 private:
  static constexpr int kSyncsInFlightMax = 10;
  void send_syncs();
  void emit_all(const std::string& group, Duration give_up_at);
  void emit(const std::string& group, const TopicPartition& partition, Offset committed);

  Worker& worker_;
  std::set<std::string> groups_;
  std::map<TopicPartition, SyncStore> stores_;
  std::vector<Checkpoint> stored_;
  std::map<std::string, std::map<TopicPartition, Sync>> newest_;
  // Of this life of the process.
  std::map<TopicPartition, SyncRule> rules_;
  std::map<TopicPartition, Sync> due_, deferred_;
  int syncs_in_flight_ = 0;
};

}  // namespace logarium::sites
