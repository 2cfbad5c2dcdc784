#include "sim/explore/sweep_groups.hpp"

#include <algorithm>
#include <map>
#include <set>
#include <tuple>
#include <utility>

namespace logarium::explore {
namespace {

void gather(const std::vector<SeedResult>& results, std::vector<SweepGroup>& out) {
  std::map<std::string_view, SweepGroup> groups;
  for (const SeedResult& one : results) {
    SweepGroup& group = groups[one.signature];
    const bool cheaper = group.seeds.empty() || one.events < group.events;
    group.differ = group.differ || (!group.seeds.empty() && one.reason != group.reason);
    group.seeds.push_back(one.seed);
    group.lost += one.lost();
    if (one.lost() > 0) ++group.losing_seeds;
    if (!cheaper) continue;
    group.signature = one.signature;
    group.failed = one.failed();
    group.property = one.property;
    group.cheapest = one.seed;
    group.events = one.events;
    group.reason = one.reason;
    group.loss_behind = one.loss_behind;
  }
  const std::size_t before = out.size();
  for (auto& [signature, group] : groups) out.push_back(std::move(group));
  std::stable_sort(out.begin() + static_cast<std::ptrdiff_t>(before), out.end(),
                   [](const SweepGroup& a, const SweepGroup& b) {
                     return std::tuple(b.seeds.size(), a.seeds.front()) <
                            std::tuple(a.seeds.size(), b.seeds.front());
                   });
}

}  // namespace

std::vector<SweepGroup> groups_of(const SweepResult& result) {
  std::vector<SweepGroup> out;
  gather(result.failures, out);
  gather(result.unclear, out);
  return out;
}

std::vector<SweepGroup> varied(const std::vector<SweepGroup>& groups, std::size_t most) {
  std::set<std::pair<bool, std::string_view>> properties;
  std::vector<std::size_t> chosen, others;
  for (std::size_t i = 0; i < groups.size(); ++i) {
    const bool first = properties.emplace(groups[i].failed, groups[i].property).second;
    (first ? chosen : others).push_back(i);
  }
  chosen.insert(chosen.end(), others.begin(), others.end());
  chosen.resize(std::min(chosen.size(), most));
  std::sort(chosen.begin(), chosen.end());
  std::vector<SweepGroup> out;
  for (const std::size_t i : chosen) out.push_back(groups[i]);
  return out;
}

}  // namespace logarium::explore
