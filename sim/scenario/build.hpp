#pragma once
// From a plan to a world: server nodes, client nodes with their applications, the admin client,
// links, disks and clocks. Nothing runs yet; the Driver (driver.hpp) starts it.

#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "sim/scenario/plan.hpp"
#include "sim/world/world.hpp"

namespace logarium::scenario {

inline constexpr std::string_view kClusterId = "logarium-simulation-00";

// Gives a broker its next address; empty when there is none to be had.
using NewAddressOf = std::function<std::optional<Endpoint>(NodeId)>;

// Who is who in a world built from a plan. Names: "broker-1", "controller-1001", "producer-1",
// "consumer-1", "admin".
struct Roster {
  std::vector<world::NodeIndex> brokers;      // with the role broker, by id
  std::vector<world::NodeIndex> controllers;  // voters, by id; the same nodes when combined
  std::vector<world::NodeIndex> zookeepers;   // in ZooKeeper mode, which has no voters
  std::vector<world::NodeIndex> servers;      // each process once
  std::vector<world::NodeIndex> clients;      // producers and consumers, without admin
  world::NodeIndex admin;
  std::vector<world::NodeIndex> fuzzers;
  std::map<world::NodeIndex, std::size_t> client_of;             // index into the model's clients
  std::map<std::string, std::vector<world::NodeIndex>> members;  // of consumer groups
  std::set<world::NodeIndex> to_join;  // they start when a "join" or a failover asks for them
  std::map<world::NodeIndex, std::string> racks;
  std::map<NodeId, world::NodeIndex> by_id;  // servers
  std::map<std::string, world::NodeIndex> by_name;
  // Of a lab: the nodes that stand for real clients, by client.id, and their consumer groups.
  std::map<std::string, world::NodeIndex> foreign;
  std::map<std::string, std::vector<world::NodeIndex>> foreign_members;
  std::string secret;        // BuildOptions::secret
  NewAddressOf new_address;  // BuildOptions::new_address

  // The nodes of which a majority must run: the voters, or the ensemble.
  [[nodiscard]] const std::vector<world::NodeIndex>& quorum() const {
    return zookeepers.empty() ? controllers : zookeepers;
  }
  // Null unless the node stands for a real client.
  [[nodiscard]] const std::string* client_id_of(world::NodeIndex node) const;
};
using RosterRef = std::shared_ptr<const Roster>;

struct Built {
  world::World world;
  RosterRef roster;
};

// The plan's world. With `wire`, messages go through bytes although the scenario does not ask; with
// a codec they go through that one instead of Kafka's format (tests plant faults with it).
struct BuildOptions {
  bool wire = false;
  std::shared_ptr<const world::WireCodec> codec = nullptr;
  // What brokers advertise in place of their names.
  std::map<NodeId, Endpoint> addresses = {};
  // The users' passwords are derived from it (security.hpp).
  std::string secret = {};
  // With it, the caller replaces the servers' programs before the first step.
  std::shared_ptr<const world::ForeignServers> foreign = nullptr;
  // For the fault "new address". Null: the addresses are made-up names.
  NewAddressOf new_address = nullptr;
};
[[nodiscard]] Built build(const Plan& plan, const BuildOptions& options = {});

// Gives a real client, which comes later, the `network.links` that name it.
void set_links_of(world::World& world, const Model& model, const Roster& roster,
                  const std::string& client_id);

}  // namespace logarium::scenario
