#include "engine/live/metrics_port.hpp"

#include <algorithm>

#include "engine/live/node_meters.hpp"
#include "engine/live/state_metrics.hpp"

namespace logarium::live {

Result<std::unique_ptr<MetricsPort>> MetricsPort::open(Loop& loop, const Endpoint& at,
                                                       const Cluster& cluster) {
  auto server = HttpServer::open(loop, at);
  if (!server) return Error{"metrics: " + server.error().message};
  return std::make_unique<MetricsPort>(std::move(server).value(), cluster);
}

MetricsPort::MetricsPort(std::unique_ptr<HttpServer> server, const Cluster& cluster)
    : server_(std::move(server)), cluster_(cluster) {
  const auto on_request = [this](HttpServer::Ticket ticket, const HttpRequest& request) {
    server_->answer(ticket, respond(request));
  };
  server_->start({on_request, [](HttpServer::Ticket) {}});
}

std::string MetricsPort::url() const {
  return "http://" + to_string(server_->endpoint()) + "/metrics";
}

HttpResponse MetricsPort::respond(const HttpRequest& request) const {
  if (request.path != "/metrics") return http_error(404, "this port serves /metrics only");
  if (request.method != "GET" && request.method != "HEAD") {
    HttpResponse refusal = http_error(405, "/metrics allows only GET and HEAD");
    refusal.headers.emplace_back("Allow", "GET, HEAD");
    return refusal;
  }
  std::vector<Cluster::Metered> nodes = cluster_.metered_nodes();
  std::vector<const server::ServerNode*> process;
  for (const Cluster::Metered& node : nodes) process.push_back(node.node);
  for (const auto& parameter : request.query) {
    if (parameter.first != "node") continue;
    std::erase_if(nodes, [&](const Cluster::Metered& node) {
      return std::to_string(node.id.value()) != parameter.second;
    });
    if (nodes.empty()) return http_error(404, "no node " + parameter.second + " runs here");
  }
  MetricsPage page;
  for (const Cluster::Metered& node : nodes) {
    page.begin_node(node.id);
    report_state(page, *node.node, process);
    node.meters->report(page);
  }
  return {200, page.text(), std::string(MetricsPage::kContentType)};
}

}  // namespace logarium::live
