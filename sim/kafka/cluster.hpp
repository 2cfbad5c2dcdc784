#pragma once
// The cluster: Apache Kafka's processes as the servers of a lab. It joins the JVMs, the proxy and
// the watches.

#include <functional>
#include <memory>
#include <string>

#include "engine/live/loop.hpp"
#include "sim/kafka/installation.hpp"
#include "sim/lab/servers.hpp"

namespace logarium::kafka {

struct ClusterOptions {
  Installation installation;
  std::string java;  // the program
  std::string kept;  // a folder for configs, data and logs that stays; empty: a temporary one
  bool real_clients = false;  // they do not say how their transactions ended
};

// For lab::LabOptions::servers.
[[nodiscard]] std::function<Result<std::unique_ptr<lab::Servers>>(live::Loop&)> kafka_servers(
    ClusterOptions options);

}  // namespace logarium::kafka
