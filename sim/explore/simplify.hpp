#pragma once
// simplify: the ways in which a scenario can be made smaller or plainer, one small step at a time.
// Whether it still fails after a step is for shrink.hpp to find out.

#include <cstddef>
#include <functional>
#include <string_view>
#include <vector>

#include "sim/explore/scenario_tree.hpp"

namespace logarium::explore {

// Steps of one kind. After a step that was taken the same number stands for the next one.
struct Simplification {
  std::string_view of;  // what gets less: "faults"
  std::function<std::size_t(const Tree& tree)> steps;
  // Carries out a step; false when it would change nothing.
  std::function<bool(Tree& tree, std::size_t step)> take;
};

// Takes out so many neighbours of a list of the scenario at once.
[[nodiscard]] Simplification fewer(std::string_view list, std::size_t at_once);
// Takes out settings, whole groups of them first, so that defaults hold. `depth` is how far down:
// 1 is all of "network", 2 is "network.latency". A fault without a setting may be more severe.
[[nodiscard]] Simplification fewer_settings(std::size_t depth, bool of_faults = true);
// Takes out a broker; the last one gets its number.
[[nodiscard]] Simplification fewer_brokers();
[[nodiscard]] Simplification fewer_controllers();
// Smaller counts: partitions, clients of a kind, ...
[[nodiscard]] Simplification smaller_counts();
// Fewer records per second.
[[nodiscard]] Simplification lower_rates();
// Less time between one fault and the next.
[[nodiscard]] Simplification shorter_waits();
// One word for a list of nodes ("brokers"), or a shorter list.
[[nodiscard]] Simplification plainer_targets(bool may_grow = true);
// "5s" for "5123981312ns".
[[nodiscard]] Simplification round_amounts(bool may_grow = true);

}  // namespace logarium::explore
