#include "sim/trace/group_coordinators.hpp"

#include "engine/group/changes.hpp"
#include "engine/group/coordinator.hpp"

namespace logarium::trace {

GroupCoordinators::GroupCoordinators(const std::map<Uuid, std::string>& topics) {
  for (const auto& [id, name] : topics) {
    if (name == group::kOffsetsTopic) offsets_topics_.insert(id);
  }
}

void GroupCoordinators::apply(const note::PartitionCommitted& committed) {
  if (offsets_topics_.contains(committed.partition.topic))
    leaders_[committed.partition] = committed.leader;
}

std::optional<PartitionRef> GroupCoordinators::home_of(GroupRef group,
                                                       const std::string& name) const {
  if (leaders_.empty() || group_ref(name) != group) return std::nullopt;
  const auto count = static_cast<std::int32_t>(leaders_.size());
  return PartitionRef{leaders_.begin()->first.topic, group::partition_for(name, count)};
}

bool GroupCoordinators::coordinates(NodeId broker, GroupRef group, const std::string& name) const {
  const std::optional<PartitionRef> home = home_of(group, name);
  const auto leader = home ? leaders_.find(*home) : leaders_.end();
  return leader == leaders_.end() || leader->second == broker;
}

}  // namespace logarium::trace
