#pragma once
// Layout: the brokers, replicas and traffic of a scenario when its cluster is ready. The controller
// places topics without an assignment, so the scenario runs until then.

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "engine/base/result.hpp"
#include "sim/scenario/model.hpp"

namespace logarium::drill {

using Assignment = std::vector<std::vector<std::int64_t>>;

struct Layout {
  struct Server {
    std::string rack;
    // Older imports renumbered the brokers and wrote "broker(1)=103" in the story; else its own.
    std::int64_t real_id = 0;
  };
  struct Topic {
    Assignment assignment;
    std::int64_t min_insync_replicas = 1;  // as configured; Kafka caps it at the replication factor
    std::map<std::int64_t, std::int64_t> lower_min_isr;  // by broker that has less when it leads
    double bytes_per_hour = 0;
    bool written = false;
    // Partitions that are written, with their bytes per hour. Of an internal topic: those of the
    // clients' coordinators.
    std::map<std::size_t, double> in_use;

    // The highest that applies while one of them leads.
    [[nodiscard]] std::int64_t min_isr_of(const std::vector<std::int64_t>& leaders) const;
    // Whether these brokers have all replicas of a partition in use.
    [[nodiscard]] bool depends_on(const std::vector<std::int64_t>& some) const;
    // Whether a partition in use has too few replicas without them.
    [[nodiscard]] bool is_unavailable_without(const std::vector<std::int64_t>& some) const;
  };
  std::map<std::int64_t, Server> brokers;
  std::map<std::int64_t, Server> controllers;  // that are no brokers
  std::vector<std::string> quorum_racks;       // of each voter, or of each ZooKeeper server
  std::vector<std::int64_t> voting_brokers;
  std::map<std::string, Topic> topics;

  // The one that leads the most bytes, and then the most partitions.
  [[nodiscard]] std::int64_t busiest_broker() const;
  // Whether the quorum has no majority without the rack.
  [[nodiscard]] bool quorum_needs(const std::string& rack) const;
  // The brokers of each rack.
  [[nodiscard]] std::map<std::string, std::vector<std::int64_t>> racks() const;
};

// A config of the brokers or a default of topics, by broker.
[[nodiscard]] std::map<std::int64_t, std::int64_t> broker_values(const scenario::Cluster& cluster,
                                                                 const std::string& name,
                                                                 std::int64_t otherwise);

// REQUIRES: a resolved model. Error: the cluster does not become ready.
[[nodiscard]] Result<Layout> layout_of(const scenario::Model& model, std::uint64_t seed);

}  // namespace logarium::drill
