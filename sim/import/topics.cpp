#include "sim/import/topics.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <iterator>

#include "engine/metadata/partition.hpp"
#include "sim/import/configs.hpp"
#include "sim/scenario/target.hpp"

namespace logarium::importer {
namespace {

// 0 where it is not set.
std::int32_t number_of(const Properties& config, const std::string& name) {
  const auto found = config.find(name);
  return found == config.end() ? 0 : to_index(found->second).value_or(0);
}

Result<> keep_fitting(Facts& facts, const std::vector<std::string>& patterns) {
  std::set<std::string> unused(patterns.begin(), patterns.end());
  std::erase_if(facts.topics, [&](const auto& topic) {
    const std::string& name = topic.first;
    bool fits = patterns.empty() || name == kOffsetsTopic || name == kTransactionsTopic;
    for (const std::string& pattern : patterns) {
      if (!scenario::fits_pattern(pattern, name)) continue;
      fits = true;
      unused.erase(pattern);
    }
    const bool internal = name == "__share_group_state";
    if (internal) {
      facts.notes.add(Notes::Kind::kLeftOut, "internal topics that no imported client uses", name);
    } else if (!fits) {
      facts.notes.add(Notes::Kind::kLeftOut, "topics that --topic does not select", name);
    }
    return internal || !fits;
  });
  if (unused.empty()) return Ok{};
  return Error{fmt::format("--topic {}: there is no such topic", *unused.begin())};
}

void settle_factor(const std::string& name, TopicFacts& topic, std::int32_t otherwise,
                   Facts& facts) {
  Notes& notes = facts.notes;
  if (topic.replicas.empty()) {
    notes.add(Notes::Kind::kAssumed, "the simulated controller places the replicas of", name);
    if (!std::ranges::all_of(facts.brokers,
                             [](const auto& one) { return one.second.rack.empty(); }))
      notes.add(Notes::Kind::kAssumed, kOverRacks);
    if (topic.replication_factor > 0) return;
    topic.replication_factor = otherwise;
    notes.add(Notes::Kind::kAssumed,
              fmt::format("replication factor {} and default configs for", otherwise), name);
    return;
  }
  if (topic.replication_factor == 0)
    notes.add(Notes::Kind::kAssumed, "no more partitions than are listed, and default configs",
              name);
  for (const std::int32_t index : topic.reassigned) {
    if (topic.described_partitions > 0 && index >= topic.described_partitions)
      notes.add(Notes::Kind::kAssumed, "partitions that only a reassignment names have been added",
                fmt::format("{}-{}", name, index));
  }
  std::size_t least = SIZE_MAX, most = 0;
  for (const auto& [index, replicas] : topic.replicas) {
    least = std::min(least, replicas.size());
    most = std::max(most, replicas.size());
  }
  topic.replication_factor = static_cast<std::int32_t>(least);
  if (least == most || topic.moving) return;
  notes.add(Notes::Kind::kAssumed,
            "no reassignment is in progress where partitions differ in their number of replicas",
            fmt::format("{} has {} to {}", name, least, most));
}

}  // namespace

Result<std::size_t> select_topics(Facts& facts, const std::vector<std::string>& patterns) {
  if (const Result<> kept = keep_fitting(facts, patterns); !kept) return kept.error();
  const bool has_offsets = facts.topics.contains(std::string(kOffsetsTopic));
  const auto is_internal = [](const auto& topic) { return metadata::is_internal(topic.first); };
  if (std::ranges::all_of(facts.topics, is_internal)) {
    if (!facts.topics.empty())
      return Error{
          fmt::format("there is no topic to import but the internal {}; add the output of "
                      "kafka-topics --describe for your own topics",
                      facts.topics.begin()->first)};
    if (facts.knows_groups)
      return Error{
          "there is no topic to import, since no member of a group reads one; add the output of "
          "kafka-topics --describe"};
    return Error{
        "there is no topic to import; add --describe with the output of kafka-topics --describe"};
  }
  const Properties config = common_config(facts);
  std::int32_t factor = std::min(32, number_of(config, "default.replication.factor"));
  if (factor == 0) factor = 3;
  std::int64_t partitions = 0;
  std::int32_t brokers = has_offsets ? 0 : number_of(config, "offsets.topic.replication.factor");
  for (auto& [name, topic] : facts.topics) {
    if (topic.declared && topic.partitions == 0)
      topic.partitions = std::max(1, number_of(config, "num.partitions"));
    if (topic.declared && topic.replication_factor == 0)
      topic.replication_factor = std::max(1, number_of(config, "default.replication.factor"));
    settle_factor(name, topic, factor, facts);
    partitions += topic.partitions;
    brokers = std::max(brokers, topic.replication_factor);
  }
  if (partitions > kPartitionsMax) {
    return Error{
        fmt::format("{} partitions are more than the limit of {}; select some with --topic",
                    partitions, kPartitionsMax)};
  }
  return static_cast<std::size_t>(brokers);
}

std::vector<scenario::Topic> scenario_topics(Facts& facts) {
  std::vector<scenario::Topic> out;
  for (const auto& [name, known] : facts.topics) {
    scenario::Topic& topic = out.emplace_back();
    topic.name = name;
    topic.partitions = scenario::Number::constant(known.partitions);
    topic.replication_factor = scenario::Number::constant(known.replication_factor);
    topic.config =
        config_map(compatible_configs(scenario::ConfigKind::kTopic, {}, known.config, facts.notes));
    if (known.replicas.empty()) continue;
    auto stand_in = known.replicas.begin();
    for (std::int32_t index = 0; index < known.partitions; ++index) {
      auto found = known.replicas.find(index);
      if (found == known.replicas.end()) {
        found = stand_in;
        if (++stand_in == known.replicas.end()) stand_in = known.replicas.begin();
      }
      topic.assignment.emplace_back(found->second.begin(), found->second.end());
    }
    if (std::ssize(known.replicas) == known.partitions) continue;
    facts.notes.add(Notes::Kind::kAssumed,
                    "partitions that are not listed are placed like those that are",
                    fmt::format("{} of {}", known.partitions - std::ssize(known.replicas), name));
  }
  return out;
}

}  // namespace logarium::importer
