#pragma once
// The metrics that are read from a server's state between two of its steps: replicas, controller,
// quorum and groups. They cost nothing until somebody asks.

#include <span>

#include "engine/live/metrics_page.hpp"

namespace logarium::server {
class ServerNode;
}

namespace logarium::live {

// `process`: all running nodes of this process. The lag of a group is known for the partitions
// that one of them leads.
void report_state(MetricsPage& page, const server::ServerNode& node,
                  std::span<const server::ServerNode* const> process);

}  // namespace logarium::live
