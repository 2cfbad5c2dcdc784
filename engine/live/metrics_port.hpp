#pragma once
// MetricsPort: answers GET /metrics for the nodes of a cluster, and /metrics?node=ID for one of
// them. It runs on the nodes' loop, so it sees every node between two steps and needs no lock; the
// nodes wait while a page is made.

#include <memory>
#include <string>

#include "engine/live/cluster.hpp"
#include "engine/live/http_server.hpp"

namespace logarium::live {

class MetricsPort {
 public:
  // Error: the address cannot be had. REQUIRES: loop and cluster outlive it; the cluster's plan is
  // `metered`.
  [[nodiscard]] static Result<std::unique_ptr<MetricsPort>> open(Loop& loop, const Endpoint& at,
                                                                 const Cluster& cluster);
  MetricsPort(std::unique_ptr<HttpServer> server, const Cluster& cluster);

  // "http://127.0.0.1:9404/metrics"
  [[nodiscard]] std::string url() const;

 private:
  [[nodiscard]] HttpResponse respond(const HttpRequest& request) const;

  std::unique_ptr<HttpServer> server_;
  const Cluster& cluster_;
};

}  // namespace logarium::live
