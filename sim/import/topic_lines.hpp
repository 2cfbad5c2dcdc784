#pragma once
// TopicLines: reads the output of kafka-topics --describe. It goes by the labels ("Replicas:"), not
// by columns or lines, because pasting changes tabs, joins lines and wraps them.

#include <map>
#include <set>
#include <string>
#include <string_view>

#include "engine/base/result.hpp"
#include "sim/import/facts.hpp"

namespace logarium::importer {

// What is wrong with this assignment; empty when nothing is. -1 stands for what is no number.
[[nodiscard]] std::string partition_problem(std::string_view topic, std::int32_t partition,
                                            const Replicas& replicas);

[[nodiscard]] std::size_t count_labels(std::string_view line);
[[nodiscard]] bool begins_with_label(std::string_view line);

// Errors begin with the number of a line.
class TopicLines {
 public:
  enum class Label : std::uint8_t {
    kTopic,
    kTopicId,
    kPartitionCount,
    kReplicationFactor,
    kConfigs,
    kPartition,
    kLeader,
    kReplicas,
    kIsr,
    kElr,
    kAdding,
    kRemoving,
    kObservers,
    kDeleted,
    kOther,
  };

  // Lines whose labels turn out to describe nothing are added to `skipped`. REQUIRES: both outlive
  // it.
  TopicLines(Facts& facts, std::set<std::size_t>& skipped) : facts_(facts), skipped_(skipped) {}
  // False: the line is not of this tool.
  [[nodiscard]] Result<bool> take(std::string_view line, std::size_t number);
  // Ends the entry that is being read.
  [[nodiscard]] Result<> finish();
  [[nodiscard]] bool found() const { return found_; }

 private:
  [[nodiscard]] bool continues_value(std::string_view text, std::size_t number) const;
  [[nodiscard]] std::string add_topic();
  [[nodiscard]] std::string add_partition();
  [[nodiscard]] bool has(Label label) const { return entry_.contains(label); }
  [[nodiscard]] std::string value(Label label) const;

  Facts& facts_;
  std::set<std::size_t>& skipped_;
  std::map<Label, std::string> entry_;  // a topic's head, or one partition
  Label last_ = Label::kOther;          // the latest label in `entry_`
  std::size_t first_line_ = 0, last_line_ = 0;
  std::size_t seen_line_ = 0;  // the latest line that it was given, of this tool or not
  std::string topic_;          // of the latest head, for partitions that name none
  bool found_ = false;
  bool has_isr_column_ = false;  // in the latest partition
};

}  // namespace logarium::importer
