#pragma once
// TopicTask: gives the target the topics, partitions and configs that the source has.

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>

#include "sim/sites/worker.hpp"

namespace logarium::sites {

using PartitionCounts = std::map<std::string, std::int32_t>;  // by topic

class TopicTask {
 public:
  // `found` gets the partitions of the source that the target has, too.
  TopicTask(Worker& worker, std::function<void(const PartitionCounts&)> found);

  void start();
  // It goes on until the target lacks nothing, or a cluster has not answered for kAdminTimeout.
  void refresh();
  [[nodiscard]] bool refreshing() const { return refreshing_; }
  // When a start first ended without an answer, so that nothing was copied until a refresh.
  [[nodiscard]] std::optional<Duration> failed_start() const { return failed_start_; }

 private:
  using Configs = std::map<std::string, std::string>;
  void attempt();
  void try_again();
  void ask_partitions(Line& admin, const std::function<void(const PartitionCounts&)>& done);
  void ask_configs(const std::string& topic, const std::function<void(const Configs*)>& done);
  void compare(const PartitionCounts& source, const PartitionCounts& target);
  void create(const Worker::Topic& topic, std::int32_t partitions);
  void sync_configs(const Worker::Topic& topic);

  Worker& worker_;
  std::function<void(const PartitionCounts&)> found_;
  bool refreshing_ = false, wanted_again_ = false;
  bool starting_ = false;  // no answer since start()
  Duration give_up_at_;
  std::optional<Duration> failed_start_;
  std::map<std::string, Configs> synced_;  // by source topic
};

}  // namespace logarium::sites
