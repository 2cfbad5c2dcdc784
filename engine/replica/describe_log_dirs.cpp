#include "engine/replica/describe_log_dirs.hpp"

#include <map>
#include <set>
#include <string_view>
#include <utility>
#include <vector>

#include "engine/protocol/messages/describe_log_dirs.hpp"

namespace logarium::replica {

void describe_log_dirs(Env& env, const rpc::Request& request) {
  using protocol::DescribeLogDirsResponse;
  const auto& asked = protocol::as<protocol::DescribeLogDirsRequest>(request.body);
  std::set<std::pair<std::string_view, std::int32_t>> named;
  if (asked.topics) {
    for (const auto& topic : *asked.topics) {
      for (const std::int32_t index : topic.partitions) named.emplace(topic.topic, index);
    }
  }
  std::map<std::string_view, std::vector<DescribeLogDirsResponse::DescribeLogDirsPartition>> found;
  for (const auto& [ref, slot] : env.replicas.ordered()) {
    const Partition& partition = env.replicas.get(slot);
    const std::string_view topic = partition.topic().name;
    if (asked.topics && !named.contains({topic, ref.partition.value()})) continue;
    // The lag is that of the log end behind this replica's own high watermark: 0, as there is no
    // second directory to which a replica could be on its way.
    found[topic].push_back(
        {.partition_index = ref.partition.value(), .partition_size = partition.log().size_bytes()});
  }
  auto response = std::make_shared<DescribeLogDirsResponse>();
  auto& directory = response->results.emplace_back();
  directory.log_dir = env.setup.config->logarium_log_advertised_directory;
  for (auto& [topic, partitions] : found) {
    directory.topics.push_back({std::string(topic), std::move(partitions)});
  }
  env.port.answer(request.id, std::move(response));
}

}  // namespace logarium::replica
