#pragma once
// GroupCoordinators: which broker coordinates a consumer group, by the committed leaders of the
// offsets topic. A deposed coordinator goes on expiring members until it learns of its successor,
// and its notes do not describe the group.

#include <map>
#include <optional>
#include <set>
#include <string>

#include "engine/base/note_group.hpp"
#include "sim/cluster/committed.hpp"

namespace logarium::trace {

class GroupCoordinators {
 public:
  // `topics`: the names of the run's topics.
  explicit GroupCoordinators(const std::map<Uuid, std::string>& topics);

  void apply(const note::PartitionCommitted& committed);
  // The group's partition of the offsets topic. Empty when `name` is only a placeholder.
  [[nodiscard]] std::optional<PartitionRef> home_of(GroupRef group, const std::string& name) const;
  // True also when the coordinator is not known.
  [[nodiscard]] bool coordinates(NodeId broker, GroupRef group, const std::string& name) const;

 private:
  std::set<Uuid> offsets_topics_;
  std::map<PartitionRef, NodeId> leaders_;
};

}  // namespace logarium::trace
