#include "engine/live/kafka_passed_over.hpp"

#include <fmt/format.h>

#include <functional>
#include <map>

#include "engine/base/some_of.hpp"
#include "engine/config/dynamic_config.hpp"
#include "engine/config/kafka_names.hpp"
#include "engine/coordinator/state_topic.hpp"
#include "engine/group/records.hpp"
#include "engine/live/segment_file.hpp"
#include "engine/log/paths.hpp"
#include "engine/protocol/records.hpp"
#include "engine/txn/records.hpp"

namespace logarium::live {
namespace {

namespace fs = std::filesystem;
using Lines = std::vector<std::string>;

constexpr metadata::ResourceType kClientMetrics{16};  // KIP-714
constexpr std::size_t kNamesMax = 10;

void tell_count(Lines& lines, std::size_t number, std::string_view noun,
                std::string_view consequence) {
  if (number == 0) return;
  lines.push_back(
      fmt::format("passed over {} {}{}: {}", number, noun, number == 1 ? "" : "s", consequence));
}

void tell_names(Lines& lines, std::string_view what, const std::set<std::string>& names) {
  if (!names.empty()) lines.push_back(fmt::format("{}: {}", what, some_of(names, kNamesMax)));
}

bool is_taken(const metadata::ConfigResource& of, const std::string& config,
              const std::string& value) {
  if (of.type == metadata::ResourceType::kTopic)
    return parse_topic_config({}, {{config, value}}).ok();
  const ConfigScope scope = of.name.empty() ? ConfigScope::kCluster : ConfigScope::kBroker;
  return of.type != metadata::ResourceType::kBroker ||
         check_dynamic_config(config, value, scope).ok();
}

void tell_configs(Lines& lines, const metadata::Image& image) {
  std::size_t subscriptions = 0;
  std::set<std::string> tiered, without_effect, invalid;
  for (const auto& entry : image.configs()) {
    const metadata::ResourceType type = entry.key.type;
    if (type == kClientMetrics) {
      ++subscriptions;
      continue;
    }
    const bool of_topic = type == metadata::ResourceType::kTopic;
    const bool of_broker = type == metadata::ResourceType::kBroker;
    const auto table = of_topic    ? kafka_topic_configs()
                       : of_broker ? kafka_server_configs()
                                   : kafka_group_configs();
    for (const auto& [config, value] : *entry.value) {
      const KafkaConfig* known = find_in(table, config);
      if (of_topic && config == "remote.storage.enable") {
        if (value == "true") tiered.insert(entry.key.name);
      } else if (known == nullptr || !can_have_effect(known->use)) {
        without_effect.insert(config);
      } else if (!is_taken(entry.key, config, value)) {
        invalid.insert(fmt::format("{} of {}", config, of_topic ? entry.key.name : "brokers"));
      }
    }
  }
  tell_count(lines, subscriptions, "client metrics subscription", "there is no client telemetry");
  tell_names(lines, "records in tiered storage cannot be read, only local ones, of the topics",
             tiered);
  tell_names(lines, "stored configs without effect here", without_effect);
  tell_names(lines, "stored configs whose values are not taken here, so that defaults hold",
             invalid);
}

// The records with a key of all partitions of the topic that lie in the directory.
void for_each_record(const fs::path& directory, std::string_view topic,
                     const std::function<void(const group::RecordBytes&)>& take) {
  for (const std::string& folder : names_in(directory)) {
    const auto partition = log::parse_partition_directory(folder);
    if (!partition || partition->topic != topic) continue;
    for (const auto& [base, path] : segments_in(directory / folder)) {
      SegmentFile file(path);
      while (const auto batch = file.next()) {
        protocol::RecordReader reader(*batch);
        protocol::RecordView record;
        while (!batch->is_control() && reader.next(record)) {
          if (!record.key) continue;
          group::RecordBytes bytes{reader.share(*record.key), std::nullopt};
          if (record.value) bytes.value = reader.share(*record.value);
          take(bytes);
        }
      }
    }
  }
}

void tell_coordinators(Lines& lines, const fs::path& directory) {
  // The keys that have a value, by the name of their type. A group has one record "...Metadata".
  std::map<std::string_view, std::set<std::string>> others;
  std::size_t unreadable = 0;
  std::set<std::string> causes;
  const auto refused = [&](const Error& error) {
    ++unreadable;
    causes.insert(error.message);
  };
  for_each_record(directory, coordinator::kOffsetsTopic, [&](const group::RecordBytes& bytes) {
    const Result<group::Record> record = group::decode_record(bytes);
    if (!record) return refused(record.error());
    const auto* other = std::get_if<group::OtherRecord>(&record.value());
    if (other == nullptr) return;
    std::set<std::string>& keys = others[group::record_type_name(other->type)];
    const std::string key(text_of(bytes.key.view()));
    keys.erase(key);
    if (bytes.value) keys.insert(key);
  });
  for_each_record(directory, txn::kStateTopic, [&](const group::RecordBytes& bytes) {
    if (const auto key = txn::decode_key(bytes.key); !key) return refused(key.error());
    if (!bytes.value) return;
    if (const auto value = txn::decode_value(*bytes.value); !value) refused(value.error());
  });
  tell_count(lines, others["ShareGroupMetadata"].size(), "share group", "there are none here");
  tell_count(lines, others["StreamsGroupMetadata"].size(), "streams group",
             "committed offsets stay, for group.protocol=classic");
  tell_count(lines, others["unknown"].size(), "group record", "the type is not known");
  tell_names(lines, fmt::format("passed over {} unreadable records of coordinators", unreadable),
             causes);
}

}  // namespace

Lines passed_over(const fs::path& directory, const KafkaMetadata& metadata) {
  Lines lines;
  tell_count(lines, metadata.tokens.size(), "delegation token", "they authenticate no client");
  tell_configs(lines, *metadata.image);
  tell_coordinators(lines, directory);
  return lines;
}

}  // namespace logarium::live
