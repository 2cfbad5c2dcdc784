#pragma once
// What the log says when administrators have changed quotas or the dynamic configs of brokers.

#include <string>
#include <vector>

#include "engine/live/cluster.hpp"
#include "engine/metadata/image.hpp"

namespace logarium::live {

// One line for each value that was set or removed. It warns of those that have no effect here.
[[nodiscard]] std::vector<NoteLine> setting_lines(const metadata::Image& before,
                                                  const metadata::Image& after);

// Names a segment size that Kafka 4 refuses, in a server's defaults or in the cluster's dynamic
// configs; empty when there is none.
[[nodiscard]] std::string small_segments_line(const TopicConfig& defaults);
[[nodiscard]] std::string small_segments_line(const metadata::Image& image);

}  // namespace logarium::live
