#include "sim/import/topic_lines.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cctype>
#include <optional>
#include <utility>

#include "engine/config/value_text.hpp"
#include "sim/import/configs.hpp"
#include "sim/import/kafka_configs.hpp"

namespace logarium::importer {
namespace {

using Label = TopicLines::Label;

struct LabelRow {
  std::string_view text;
  Label label;
};
// A label stands before those that it ends with.
constexpr std::array<LabelRow, 20> kLabels = {{{"Topic", Label::kTopic},
                                               {"TopicId", Label::kTopicId},
                                               {"Topic Id", Label::kTopicId},
                                               {"PartitionCount", Label::kPartitionCount},
                                               {"Partition Count", Label::kPartitionCount},
                                               {"ReplicationFactor", Label::kReplicationFactor},
                                               {"Replication Factor", Label::kReplicationFactor},
                                               {"Configs", Label::kConfigs},
                                               {"MarkedForDeletion", Label::kDeleted},
                                               {"Partition", Label::kPartition},
                                               {"Leader", Label::kLeader},
                                               {"Adding Replicas", Label::kAdding},
                                               {"Removing Replicas", Label::kRemoving},
                                               {"Replicas", Label::kReplicas},
                                               {"Isr", Label::kIsr},
                                               {"LastKnownElr", Label::kOther},
                                               {"Elr", Label::kElr},
                                               {"Offline", Label::kOther},
                                               {"LiveObservers", Label::kOther},
                                               {"Observers", Label::kObservers}}};

struct FoundLabel {
  Label label;
  std::size_t from, value;  // where it begins, and what follows its colon
};

// A label in Kafka's spelling may follow a value directly: some pages drop the tabs.
std::optional<FoundLabel> label_before(std::string_view line, std::size_t colon) {
  std::string_view head = line.substr(0, colon);
  head = head.substr(0, head.find_last_not_of(' ') + 1);
  for (const LabelRow& row : kLabels) {
    if (head.size() < row.text.size()) continue;
    const std::size_t from = head.size() - row.text.size();
    const bool apart = from == 0 || head[from - 1] == ' ';
    if (head.ends_with(row.text) ||
        (apart && lower_case(head.substr(from)) == lower_case(row.text))) {
      return FoundLabel{row.label, from, colon + 1};
    }
  }
  return std::nullopt;
}

bool may_be_cut(BrokerId id, const Facts& facts) {
  return !facts.brokers.contains(id) || std::ranges::any_of(facts.brokers, [id](const auto& one) {
    return one.first != id && std::to_string(one.first).starts_with(std::to_string(id));
  });
}

std::vector<FoundLabel> labels_in(std::string_view line) {
  std::vector<FoundLabel> out;
  for (std::size_t at = line.find(':'); at != std::string_view::npos; at = line.find(':', at + 1)) {
    if (const auto found = label_before(line, at)) out.push_back(*found);
  }
  return out;
}

// -1 stands for what is no number.
Replicas ids_in(std::string_view text) {
  Replicas out;
  for (const std::string_view id : split(text, ", []")) out.push_back(to_index(id).value_or(-1));
  return out;
}

std::string topic_problem(std::string_view topic) {
  if (is_legal_name(topic)) return {};
  if (topic.empty()) return "the topic's name is missing";
  return "a topic's name has up to 249 letters, digits, '.', '_' and '-', and this one does not";
}

}  // namespace

std::string partition_problem(std::string_view topic, std::int32_t partition,
                              const Replicas& replicas) {
  constexpr std::size_t kReplicasMax = 32;
  if (std::string problem = topic_problem(topic); !problem.empty()) return problem;
  if (partition < 0 || partition >= kPartitionsMax)
    return fmt::format("a partition must be a number below {}", kPartitionsMax);
  const std::set<BrokerId> ids(replicas.begin(), replicas.end());
  const std::string_view problem = ids.empty()                     ? "no replicas"
                                   : *ids.begin() < 0              ? "a replica that is no number"
                                   : ids.size() != replicas.size() ? "a replica twice"
                                   : ids.size() > kReplicasMax     ? "more than 32 replicas"
                                                                   : "";
  return problem.empty() ? "" : fmt::format("{}-{} has {}", topic, partition, problem);
}

std::size_t count_labels(std::string_view line) { return labels_in(line).size(); }

bool begins_with_label(std::string_view line) {
  const std::vector<FoundLabel> labels = labels_in(line);
  return !labels.empty() && without_blanks(line.substr(0, labels.front().from)).empty();
}

std::string TopicLines::value(Label label) const {
  const auto found = entry_.find(label);
  if (found == entry_.end()) return {};
  const std::string& text = found->second;
  const std::size_t first = text.find_first_not_of(' ');
  if (first == std::string::npos) return {};
  return text.substr(first, text.find_last_not_of(" ,;") + 1 - first);
}

// Whether a line that begins with this text was wrapped in the latest value.
bool TopicLines::continues_value(std::string_view text, std::size_t number) const {
  // Lines that were joined leave empty ones behind.
  const bool follows =
      number == last_line_ + 1 || (last_ == Label::kConfigs && seen_line_ == last_line_);
  if (entry_.empty() || !follows || text.empty()) return false;
  const std::string_view so_far = without_blanks(entry_.at(last_));
  const bool one_word = text.find(' ') == std::string_view::npos;
  if (last_ == Label::kConfigs) {
    const bool has_name = so_far.find('=', so_far.rfind(',') + 1) != std::string_view::npos;
    const bool more = text.front() == ',' || text.find('=') != std::string_view::npos;
    return one_word && more && (!has_name || text.front() == ',');
  }
  if (last_ == Label::kTopic) return so_far.empty() && is_legal_name(text);
  if (last_ == Label::kElr && so_far.empty() && text == "N/A") return true;
  const bool open = so_far.empty() || so_far.back() == ',' || text.front() == ',';
  return open && text.find_first_not_of("0123456789, ") == std::string_view::npos;
}

Result<bool> TopicLines::take(std::string_view line, std::size_t number) {
  const std::vector<FoundLabel> labels = labels_in(line);
  const std::string_view start =
      without_blanks(line.substr(0, labels.empty() ? line.size() : labels.front().from));
  const bool wrapped = continues_value(start, number);
  seen_line_ = number;
  if (wrapped) {
    entry_[last_] = std::string(without_blanks(entry_[last_])) + std::string(start);
    last_line_ = number;
  }
  for (std::size_t i = 0; i < labels.size(); ++i) {
    const Label label = labels[i].label;
    const bool is_head = has(Label::kPartitionCount) || has(Label::kReplicationFactor);
    const bool begins = label == Label::kTopic || (label != Label::kOther && has(label)) ||
                        (label == Label::kPartition && is_head);
    // The labels of one entry stand on lines that follow each other.
    if (begins || number > last_line_ + 2) {
      if (const Result<> ended = finish(); !ended) return ended.error();
    }
    if (entry_.empty()) first_line_ = number;
    const std::size_t end = i + 1 < labels.size() ? labels[i + 1].from : line.size();
    entry_[label] = line.substr(labels[i].value, end - labels[i].value);
    last_ = label;
    last_line_ = number;
  }
  return wrapped || !labels.empty();
}

Result<> TopicLines::finish() {
  std::string problem;
  // Log lines and prose have single labels, too.
  const bool numbered = to_index(value(Label::kPartition)).has_value();
  if (has(Label::kPartition) && (has(Label::kReplicas) || (numbered && has(Label::kLeader)))) {
    problem = add_partition();
  } else if (has(Label::kPartitionCount) && has(Label::kTopic)) {
    problem = add_topic();
  } else if (has(Label::kReplicas) && has(Label::kLeader) && has(Label::kTopic)) {
    problem = "\"Partition:\" is missing; the line may be wrapped inside that word";
  } else if (!entry_.empty()) {
    if (has(Label::kTopic)) topic_ = value(Label::kTopic);
    for (std::size_t line = first_line_; line <= last_line_; ++line) skipped_.insert(line);
  }
  entry_.clear();
  if (problem.empty()) return Ok{};
  return Error{fmt::format("{}: {}", first_line_, problem)};
}

std::string TopicLines::add_topic() {
  topic_ = value(Label::kTopic);
  if (std::string problem = topic_problem(topic_); !problem.empty()) return problem;
  const std::int32_t partitions = to_index(value(Label::kPartitionCount)).value_or(0);
  if (partitions < 1 || partitions > kPartitionsMax)
    return fmt::format("PartitionCount must be a number from 1 to {}", kPartitionsMax);
  const std::int32_t factor = to_index(value(Label::kReplicationFactor)).value_or(0);
  if (factor < 1 || factor > 32) return "ReplicationFactor must be a number from 1 to 32";
  facts_.identify(topic_, value(Label::kTopicId));
  TopicFacts& topic = facts_.topics[topic_];
  const bool again = topic.described_partitions > 0;
  if (again && topic.described_partitions != partitions)
    facts_.notes.add(Notes::Kind::kAssumed, "of several partition counts, the greatest holds",
                     topic_);
  topic.partitions = std::max(topic.partitions, partitions);
  topic.described_partitions = std::max(topic.described_partitions, partitions);
  topic.replication_factor = factor;
  auto config = usable_configs(scenario::ConfigKind::kTopic, configs_in(value(Label::kConfigs)),
                               facts_.notes);
  if (again && config != topic.config)
    facts_.notes.add(Notes::Kind::kAssumed, "of several lists of configs, the last holds", topic_);
  topic.config = std::move(config);
  if (value(Label::kDeleted).starts_with("true"))
    facts_.notes.add(Notes::Kind::kAssumed, "topics that are marked for deletion stay", topic_);
  found_ = true;
  return {};
}

std::string TopicLines::add_partition() {
  const std::string topic = has(Label::kTopic) ? value(Label::kTopic) : topic_;
  const std::int32_t partition = to_index(value(Label::kPartition)).value_or(-1);
  Replicas replicas = ids_in(value(Label::kReplicas));
  if (std::string problem = partition_problem(topic, partition, replicas); !problem.empty())
    return problem;
  const std::string name = fmt::format("{}-{}", topic, partition);
  const auto is_replica = [&replicas](BrokerId id) {
    return id < 0 || std::ranges::count(replicas, id) > 0;
  };
  const bool whole =
      has(Label::kIsr) && std::ranges::all_of(ids_in(value(Label::kIsr)), is_replica);
  // A line that lacks the ISR of the others may end within its last id.
  const bool ends_early =
      has_isr_column_ && last_ == Label::kReplicas && may_be_cut(replicas.back(), facts_);
  has_isr_column_ = has(Label::kIsr);
  if (ends_early || (!whole && std::ssize(replicas) < facts_.topics[topic].replication_factor))
    return fmt::format("the replicas of {} are cut off", name);
  if (last_ == Label::kReplicas && has(Label::kLeader) && !has(Label::kIsr))
    facts_.notes.add(Notes::Kind::kAssumed, "lines that end before \"Isr:\" have whole ids", name);
  const auto remove = [&](Label label, const char* note) {
    if (remove_replicas(replicas, ids_in(value(label))))
      facts_.notes.add(Notes::Kind::kAssumed, note, name);
  };
  remove(Label::kRemoving, kReassigned);
  remove(Label::kObservers, "observers never become replicas");
  const Replicas adding = ids_in(value(Label::kAdding));
  if (!adding.empty() && adding.front() >= 0) {
    facts_.notes.add(Notes::Kind::kAssumed, kReassigned, name);
    facts_.topics[topic].moving = true;
  }
  const bool led = !has(Label::kLeader) || to_index(value(Label::kLeader));
  if (!led ||
      (has(Label::kIsr) && ids_in(value(Label::kIsr)).size() + adding.size() < replicas.size())) {
    facts_.notes.add(Notes::Kind::kAssumed, kRecovered, name);
  }
  if (has(Label::kIsr)) {
    const bool shown = has(Label::kElr) && !value(Label::kElr).starts_with("N/A");
    (shown ? facts_.lines_with_elr : facts_.lines_without_elr) = true;
  }
  facts_.place(topic, partition, std::move(replicas));
  found_ = true;
  return {};
}

}  // namespace logarium::importer
