#pragma once
// Servers: the processes of a scenario's cluster, with their ids, roles, names and racks.

#include <cstdint>
#include <limits>
#include <string>
#include <vector>

#include "engine/base/ids.hpp"
#include "sim/scenario/model.hpp"

namespace logarium::scenario {

class Findings;

inline constexpr std::int64_t kBrokersMax = 100;
inline constexpr std::int64_t kControllersMax = 15;
inline constexpr std::int64_t kNodeIdMax = std::numeric_limits<std::int32_t>::max();

struct Server {
  NodeId id;
  bool broker = false, controller = false;
  std::string name;  // "broker-2", "controller-1001"
  std::string rack;  // from `racks`, `controller racks` and `per broker`; empty: none
};

// Where a number of servers is a distribution, these functions take its greatest value.

// In the file's order; by default 1, 2, ...
[[nodiscard]] std::vector<std::int64_t> broker_ids(const Cluster& cluster);
// By default 1001, 1002, ... without the ids of brokers; with combined roles the first brokers.
// None in ZooKeeper mode.
[[nodiscard]] std::vector<std::int64_t> controller_ids(const Cluster& cluster);
// Brokers by id, then the processes that are only controllers, by id.
[[nodiscard]] std::vector<Server> servers_of(const Cluster& cluster);

// "1 to 3", "103, 145, 147"
[[nodiscard]] std::string ids_text(std::vector<std::int64_t> ids);

// Completes a model that was just read: lists of ids give the numbers of servers, and assignments
// give the ids of brokers if the file says nothing else about them. Reports what does not fit.
void complete_servers(Model& model, Findings& findings);

// Whether the controller stores the cluster's value, which then overrides that of a broker's file.
[[nodiscard]] bool is_cluster_wide(const Cluster& cluster, std::string_view config);
// The cluster's config with the broker's own entries.
[[nodiscard]] ConfigMap broker_config(const Cluster& cluster, std::int64_t broker);
// The cluster's config with the entries that all brokers have in common.
[[nodiscard]] ConfigMap common_broker_config(const Cluster& cluster);

}  // namespace logarium::scenario
