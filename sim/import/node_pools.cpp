#include "sim/import/node_pools.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <ranges>
#include <utility>

#include "sim/import/configs.hpp"
#include "sim/scenario/servers.hpp"

namespace logarium::importer {
namespace {

// Each pool gets those of the `known` ids that have its roles, and then the lowest free ones.
std::vector<NodePool> with_ids(const Facts& facts, const std::set<BrokerId>& known) {
  std::vector<NodePool> pools = facts.pools;
  std::set<BrokerId> taken;
  for (const NodePool& pool : pools) taken.insert_range(pool.ids);
  for (NodePool& pool : pools) {
    const auto is_full = [&pool] { return std::ssize(pool.ids) >= pool.replicas; };
    for (const BrokerId id : known) {
      const bool fits = pool.broker == facts.brokers.contains(id) &&
                        (facts.voters.empty() || pool.controller == facts.voters.contains(id));
      if (fits && !is_full() && taken.insert(id).second) pool.ids.insert(id);
    }
    for (BrokerId id = pool.first_id; !is_full(); id = id == INT32_MAX ? 0 : id + 1) {
      if (!known.contains(id) && taken.insert(id).second) pool.ids.insert(id);
    }
  }
  return pools;
}

bool has_node(const std::vector<NodePool>& pools, bool NodePool::*role, BrokerId id) {
  return std::ranges::any_of(
      pools, [&](const NodePool& pool) { return pool.*role && pool.ids.contains(id); });
}

// The ids that the operator would give, unless another source contradicts them.
std::vector<NodePool> numbered_pools(const Facts& facts) {
  const std::vector<NodePool> usual = with_ids(facts, {});
  std::set<BrokerId> known = facts.voters;
  known.insert_range(std::views::keys(facts.brokers));
  const bool fits = std::ranges::all_of(known, [&](BrokerId id) {
    return has_node(usual, facts.voters.contains(id) ? &NodePool::controller : &NodePool::broker,
                    id);
  });
  return fits ? usual : with_ids(facts, known);
}

void add_pool(const NodePool& pool, Facts& facts) {
  if (pool.controller) facts.voters.insert_range(pool.ids);
  for (const BrokerId id : pool.broker ? pool.ids : std::set<BrokerId>()) {
    std::optional<Properties>& config = facts.brokers[id].config;
    if (pool.config && !config) config.emplace();
    if (pool.config) override_configs(*config, *pool.config, facts.notes);
  }
  if (pool.config && pool.broker)
    facts.in_broker_files.insert_range(std::views::keys(*pool.config));
  if (!pool.config || pool.broker) return;
  Properties config = *pool.config;
  for (const auto& shared : facts.server_config) {
    if (is_of_controllers(shared.first)) config.insert(shared);
  }
  add_controller(config, facts);
}

}  // namespace

Result<> apply_node_pools(Facts& facts) {
  // Strimzi ignores the replicas of a Kafka resource that has pools.
  const bool named = !std::ranges::all_of(facts.pools, &std::string::empty, &NodePool::name);
  std::erase_if(facts.pools, [&](const NodePool& pool) {
    if (pool.replicas == 0 && pool.config && !pool.config->empty())
      facts.notes.add(Notes::Kind::kLeftOut, "the configs of a pool without nodes", pool.name);
    return (named && pool.name.empty()) || (pool.replicas == 0 && pool.ids.empty());
  });
  if (facts.pools.empty()) return Ok{};
  std::int64_t nodes = 0;
  for (const NodePool& pool : facts.pools) nodes += pool.replicas;
  if (nodes > scenario::kBrokersMax + scenario::kControllersMax) {
    return Error{fmt::format("a scenario has at most {} brokers and {} controllers, not {} nodes",
                             scenario::kBrokersMax, scenario::kControllersMax, nodes)};
  }
  std::ranges::stable_sort(facts.pools, {}, &NodePool::name);
  const std::vector<NodePool> pools = numbered_pools(facts);
  for (const auto& [given, pool] : std::views::zip(facts.pools, pools)) {
    add_pool(pool, facts);
    if (given.ids == pool.ids) continue;
    facts.notes.add(Notes::Kind::kAssumed, "node ids",
                    fmt::format("{} in {}", fmt::join(pool.ids, " "), named ? pool.name : "kafka"));
  }
  for (const auto& [id, broker] : facts.brokers) {
    if (!has_node(pools, &NodePool::broker, id))
      facts.notes.add(Notes::Kind::kAssumed, "these brokers exist, although no pool has them",
                      std::to_string(id));
  }
  return Ok{};
}

}  // namespace logarium::importer
