#pragma once
// OldElections: a restarted controller notes every topic as created, with elections that are long
// over. Give it the notes of one step, in order.

#include <set>

#include "engine/base/note.hpp"
#include "engine/base/note_cluster.hpp"

namespace logarium::live {

class OldElections {
 public:
  [[nodiscard]] bool is_old(const Note& note) {
    if (const auto* topic = note.get_if<note::TopicCreated>()) created_.insert(topic->topic);
    const auto* partition = note.get_if<note::PartitionCommitted>();
    return partition != nullptr && created_.contains(partition->partition.topic);
  }

 private:
  std::set<Uuid> created_;
};

}  // namespace logarium::live
