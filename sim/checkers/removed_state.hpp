#pragma once
// RemovedState: the records of __consumer_offsets and __transaction_state that coordinators lack
// because of retention, DeleteRecords or DeleteTopics. A removal that R17 objects to, or a deletion
// that nobody requested, explains nothing.

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "engine/base/note_set.hpp"
#include "sim/checkers/verdict.hpp"

namespace logarium::protocol {
struct DeleteTopicsRequest;
}

namespace logarium::checkers {

class ClusterState;
class Findings;
struct PartitionState;

class RemovedState {
 public:
  static const NoteSet kInterests;
  void hear(const protocol::DeleteTopicsRequest& request);
  // After the state has folded the note.
  void hear(const ClusterState& state, const Findings& findings, const EventAt& at,
            const Note& note);

  // Whether an operator's action explains that the log starts there.
  [[nodiscard]] bool explains_start(PartitionRef partition, Offset start,
                                    const Findings& findings) const;
  // Whether by the event `by` a coordinator may lack what the group stored at `event`.
  [[nodiscard]] bool took_group(const std::string& group, std::uint64_t event,
                                std::uint64_t by) const;
  // The same for an open transaction of this transactional id.
  [[nodiscard]] bool took_transaction(const std::string& id, std::uint64_t by) const;
  [[nodiscard]] bool took_anything() const;
  // Adds an explained loss for each removal that took an open transaction, or that a check of a
  // group has noticed.
  void report(const ClusterState& state, Findings& findings) const;

 private:
  struct Loss {
    PartitionRef partition;
    std::int32_t partitions = 0;  // of its topic
    bool of_groups = false;
    Offset below;
    Cause action;
    std::uint64_t stored_by = 0;      // it has taken nothing that was stored after this event
    EventAt at;                       // from when on a coordinator lacks the records
    std::set<std::string> open = {};  // transactional ids
    mutable bool missed = false;      // took_group() has named it
    [[nodiscard]] bool keeps(const std::string& group) const;
  };
  void loaded(const ClusterState& state, const Findings& findings, const EventAt& at,
              PartitionRef ref);
  void deleted(const ClusterState& state, const EventAt& at, Uuid topic);
  void add(const ClusterState& state, const EventAt& at, const PartitionState& home, Offset below,
           const Cause& action);

  std::map<PartitionRef, std::map<Offset, Cause>> starts_;
  std::set<std::string> names_to_delete_;
  std::set<Uuid> ids_to_delete_, deleted_;
  std::vector<Loss> losses_;
};

}  // namespace logarium::checkers
