#pragma once
// KafkaDirectory: takes over a data directory that Apache Kafka has written, in two steps.
// inspect() changes nothing, and refuses what a node could not run on or would lose records of.
// take_over() brings the files into our form (kafka_segments.hpp), and notes in the file kTakenOver
// what has no meaning here; later starts read that file alone. The metadata log stays as it is:
// nodes read Kafka's records themselves (engine/metadata/replay.hpp).
//
// For any other directory, and for one that is not there, both steps change nothing. inspect()
// refuses one in which a broker would delete a folder that is no log or a log without a topic id,
// and for a broker in ZooKeeper mode every directory with data that it did not write itself.

#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "engine/base/result.hpp"
#include "engine/live/kafka_metadata.hpp"
#include "engine/live/plan.hpp"
#include "engine/metadata/image.hpp"

namespace logarium::live {

class KafkaDirectory {
 public:
  static constexpr std::string_view kTakenOver = "taken-over-from-kafka";

  // `voters`: those that the node is configured with. Error: names the directory and the cause.
  [[nodiscard]] static Result<KafkaDirectory> inspect(const NodePlan& node,
                                                      const std::set<NodeId>& voters);
  // Returns the warnings for the log. It may be interrupted, and done again after a new inspect().
  // Error: the disk failed. REQUIRES: this process holds the directory's lock.
  [[nodiscard]] Result<std::vector<std::string>> take_over() &&;

  // Whether take_over() has partitions of Kafka to take.
  [[nodiscard]] bool is_kafkas() const { return image_ != nullptr; }
  // Whether it has a metadata log, whoever wrote it.
  [[nodiscard]] bool has_metadata() const { return has_metadata_; }
  // Where a controller's own metadata log is damaged; empty if it is not.
  [[nodiscard]] const std::string& damage() const { return damage_; }
  [[nodiscard]] bool has_partitions() const { return has_partitions_; }
  // What the node's controller writes into the log if it begins a new cluster.
  [[nodiscard]] const FormattedCredentials& credentials() const { return credentials_; }

 private:
  explicit KafkaDirectory(std::string path) : path_(std::move(path)) {}
  [[nodiscard]] Result<> read(const NodePlan& node, const std::set<NodeId>& voters);
  void change_partitions();

  std::string path_;
  std::string new_meta_;      // what meta.properties shall hold; empty: it stays
  metadata::ImageRef image_;  // null: the partitions are not Kafka's, or not any more
  FormattedCredentials credentials_;
  bool has_metadata_ = false, has_partitions_ = false;
  std::string damage_;
  NodeId node_;
  TopicConfig topic_defaults_;
  std::vector<std::string> warnings_;
};

}  // namespace logarium::live
