#pragma once
// Roles: from the words of a scenario (targets, clients, topics) to nodes of a world.

#include <map>
#include <set>
#include <string>
#include <vector>

#include "engine/base/random.hpp"
#include "sim/scenario/build.hpp"
#include "sim/scenario/target.hpp"
#include "sim/scenario/watch.hpp"
#include "sim/workload/admin_actions.hpp"

namespace logarium::scenario {

[[nodiscard]] workload::TopicSpec topic_spec(const Topic& topic);

// What roles are filled from.
struct Situation {
  const Roster& roster;
  const Watch& watch;
  // Nodes that a labelled fault was last applied to.
  const std::map<std::string, std::vector<world::NodeIndex>>& labels;
  // Members of groups that have left, or not come yet.
  const std::set<world::NodeIndex>& away;
  // Members that have left `for` a while. Only the index of `members` passes them over.
  const std::set<world::NodeIndex>& on_leave;
  // Shuffled at their first use, so that `minority` and `majority` of one fault do not overlap.
  mutable std::vector<world::NodeIndex> voters = {};
};

// The nodes that a target names now, each once, in order of index; none when it names nothing.
// Random choices draw from `random`.
[[nodiscard]] std::vector<world::NodeIndex> nodes_of(const Target& target,
                                                     const Situation& situation, Random& random);
// `unmatched` gets the targets that name no node.
[[nodiscard]] std::vector<world::NodeIndex> nodes_of(const std::vector<std::string>& targets,
                                                     const Situation& situation, Random& random,
                                                     std::vector<std::string>* unmatched = nullptr);
// Whether the targets name a real client with this client.id, whenever it comes; without an id:
// whether they may name any.
[[nodiscard]] bool names_foreign(const std::vector<std::string>& targets,
                                 const std::optional<std::string>& client_id);
// Of targets that are known before the start.
[[nodiscard]] std::vector<world::NodeIndex> static_nodes(const std::vector<std::string>& targets,
                                                         const Roster& roster);
// "broker(2)", "controller(1001)", "client(producer-1)": a target that names this node only.
[[nodiscard]] std::string target_of(world::NodeIndex node, const Roster& roster);

}  // namespace logarium::scenario
