#include "sim/cli/options.hpp"

#include <CLI/CLI.hpp>

namespace logarium::cli {

void add_cluster(CLI::App& app, ClusterOptions& cluster) {
  app.add_option("--bootstrap-server", cluster.bootstrap, "Brokers: HOST:PORT[,HOST:PORT]")
      ->capture_default_str();
  app.add_option("--timeout-ms", cluster.timeout_ms, "Maximum time to wait for a response")
      ->check(CLI::Range(1, 86'400'000))
      ->capture_default_str();
}

}  // namespace logarium::cli
