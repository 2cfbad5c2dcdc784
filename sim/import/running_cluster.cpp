#include "sim/import/running_cluster.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <numeric>
#include <thread>
#include <utility>

#include "engine/protocol/consumer_protocol.hpp"
#include "engine/protocol/messages/api_versions.hpp"
#include "engine/protocol/messages/describe_client_quotas.hpp"
#include "engine/protocol/messages/describe_configs.hpp"
#include "engine/protocol/messages/describe_log_dirs.hpp"
#include "engine/protocol/messages/describe_quorum.hpp"
#include "engine/protocol/messages/list_groups.hpp"
#include "engine/protocol/messages/list_offsets.hpp"
#include "engine/protocol/messages/list_partition_reassignments.hpp"
#include "sim/admin/groups.hpp"
#include "sim/import/configs.hpp"
#include "sim/import/properties.hpp"
#include "sim/import/topic_lines.hpp"

namespace logarium::importer {
namespace {

using protocol::ErrorCode;
using PartitionName = std::pair<std::string, std::int32_t>;
using ByPartition = std::map<PartitionName, std::int64_t>;

// The requests of one step share a deadline.
struct Step {
  explicit Step(const admin::Target& target) : admin(loop, log, target) {}
  live::Loop loop;
  live::LogLines log;
  admin::Client admin;
};

// By partition: the records that were added during the observation, and those that are stored.
struct Traffic {
  std::vector<double> added, stored;
  // Of the partitions whose logs have grown, and of those whose size is known.
  double grown_records = 0, grown_bytes = 0, stored_bytes = 0;
};

struct Logs {
  admin::Client::Clock::time_point time;
  ByPartition bytes, ends, starts;
  [[nodiscard]] bool has(const PartitionName& key) const {
    return bytes.contains(key) && ends.contains(key) && starts.contains(key);
  }
};

double sum_of(const std::vector<double>& all) {
  return std::accumulate(all.begin(), all.end(), 0.0);
}

// Empty unless one partition gets twice as many records as the others do on average. Records
// without a key stay with one partition for a whole batch, so that takes many batches to tell.
std::vector<double> uneven_shares(const Traffic& traffic, double record_bytes) {
  constexpr double kRecordsMin = 50, kBytesMin = kRecordsMin * 16'384;
  const std::vector<double>& added = traffic.added;
  const auto hot = static_cast<std::size_t>(std::ranges::max_element(added) - added.begin());
  const auto stands_out = [hot](const std::vector<double>& records) {
    const auto others = static_cast<double>(records.size() - 1);
    return others > 0 && records[hot] >= kRecordsMin &&
           records[hot] * others >= 2 * (sum_of(records) - records[hot]);
  };
  const auto is_certain = [&](const std::vector<double>& records) {
    return stands_out(records) && records[hot] * record_bytes >= kBytesMin;
  };
  if (!stands_out(added) || !(is_certain(added) || is_certain(traffic.stored))) return {};
  std::vector<double> out = added;
  for (const double all = sum_of(added); double& one : out) one /= all;
  return out;
}

// Retention and compaction hide a log's growth. They move its start, or make it shrink.
void add_growth(const PartitionName& key, const Logs& before, const Logs& after, Traffic& out) {
  if (!before.has(key) || !after.has(key) || before.starts.at(key) != after.starts.at(key) ||
      after.bytes.at(key) < before.bytes.at(key))
    return;
  out.grown_records += static_cast<double>(after.ends.at(key) - before.ends.at(key));
  out.grown_bytes += static_cast<double>(after.bytes.at(key) - before.bytes.at(key));
}

Traffic traffic_of(const std::string& name, const TopicFacts& topic, const std::vector<Logs>& all) {
  Traffic out;
  const Logs &first = all.front(), &last = all.back();
  for (const auto& [index, replicas] : topic.replicas) {
    const PartitionName key{name, index};
    if (!first.ends.contains(key) || !last.ends.contains(key)) continue;
    const auto since = [end = last.ends.at(key)](std::int64_t offset) {
      return static_cast<double>(std::max<std::int64_t>(0, end - offset));
    };
    out.added.push_back(since(first.ends.at(key)));
    out.stored.push_back(last.has(key) ? since(last.starts.at(key)) : 0);
    if (last.has(key)) out.stored_bytes += static_cast<double>(last.bytes.at(key));
    for (std::size_t i = 1; i < all.size(); ++i) add_growth(key, all[i - 1], all[i], out);
  }
  return out;
}

// The average of a log is the last resort: its first segment may hold records that were deleted.
void set_load(const Traffic& traffic, double hours, TopicFacts& topic) {
  constexpr double kMost = 1e12;
  topic.records_per_hour =
      static_cast<std::int64_t>(std::min(kMost, sum_of(traffic.added) / hours));
  topic.size_observed = traffic.grown_records > 0 && traffic.grown_bytes > 0;
  const double records = topic.size_observed ? traffic.grown_records : sum_of(traffic.stored);
  const double bytes = topic.size_observed ? traffic.grown_bytes : traffic.stored_bytes;
  if (records == 0 || bytes == 0) return;
  topic.record_bytes = static_cast<std::int64_t>(std::min(kMost, bytes / records));
  if (std::ssize(traffic.added) == topic.partitions)
    topic.partition_shares = uneven_shares(traffic, bytes / records);
}

class ClusterReader {
 public:
  ClusterReader(const admin::Target& target, Facts& facts) : target_(target), facts_(facts) {}

  Result<> read(Duration observe) {
    if (const Result<> done = read_metadata(); !done) return done;
    read_reassignments();
    read_configs();
    if (!facts_.zookeeper) read_quorum();
    read_features();
    read_quotas();
    if (observe > Duration{}) read_traffic(observe);
    read_groups();  // last, so that a group which has just started has its assignment
    return Ok{};
  }

 private:
  void unread(std::string_view what, std::string_view why, std::string subject = {}) {
    facts_.unread.emplace(what);
    facts_.notes.add(Notes::Kind::kLeftOut,
                     fmt::format("{}, which could not be read ({})", what, why),
                     std::move(subject));
  }

  Result<> read_metadata() {
    const auto answer = Step(target_).admin.ask(admin::metadata_request(std::nullopt));
    if (!answer) return answer.error();
    const auto& metadata = protocol::as<protocol::MetadataResponse>(answer.value());
    for (const auto& broker : metadata.brokers) {
      facts_.brokers[broker.node_id].rack = broker.rack.value_or("");
      live_.insert(broker.node_id);
    }
    for (const auto& topic : metadata.topics) {
      const std::string name = topic.name.value_or("");
      if (topic.error_code != ErrorCode::kNone) unread("topics", name_of(topic.error_code), name);
      ids_[name] = topic.topic_id;
      for (const auto& partition : topic.partitions) {
        if (const Result<> added = add_partition(name, partition); !added) return added;
      }
    }
    for (const auto& [id, broker] : facts_.brokers) {
      if (live_.contains(id)) continue;
      facts_.notes.add(Notes::Kind::kAssumed, "brokers that are down run again, in no rack",
                       std::to_string(id));
    }
    return Ok{};
  }

  Result<> add_partition(const std::string& topic,
                         const protocol::MetadataResponse::MetadataResponsePartition& partition) {
    const std::int32_t index = partition.partition_index;
    const std::string problem = partition_problem(topic, index, partition.replica_nodes);
    if (!problem.empty()) return Error{"the cluster's metadata: " + problem};
    facts_.place(topic, index, partition.replica_nodes);
    facts_.topics[topic].replication_factor =
        static_cast<std::int32_t>(partition.replica_nodes.size());
    if (live_.contains(partition.leader_id)) leaders_[{topic, index}] = partition.leader_id;
    if (partition.leader_id < 0 || partition.isr_nodes.size() < partition.replica_nodes.size()) {
      facts_.notes.add(Notes::Kind::kAssumed, kRecovered, fmt::format("{}-{}", topic, index));
    }
    return Ok{};
  }

  // Metadata lists the old and the new replicas of a partition that moves.
  void read_reassignments() {
    const auto answer =
        Step(target_).admin.ask(std::make_shared<protocol::ListPartitionReassignmentsRequest>());
    if (!answer) return unread("reassignments in progress", answer.error().message);
    const auto& moves = protocol::as<protocol::ListPartitionReassignmentsResponse>(answer.value());
    if (moves.error_code != ErrorCode::kNone)
      return unread("reassignments in progress", name_of(moves.error_code));
    for (const auto& topic : moves.topics) {
      for (const auto& partition : topic.partitions) {
        const auto known = facts_.topics.find(topic.name);
        if (known == facts_.topics.end()) continue;
        const auto replicas = known->second.replicas.find(partition.partition_index);
        if (replicas == known->second.replicas.end()) continue;
        const bool adds = !partition.adding_replicas.empty();
        if (!remove_replicas(replicas->second, partition.removing_replicas) && !adds) continue;
        known->second.moving = known->second.moving || adds;
        facts_.notes.add(Notes::Kind::kAssumed, kReassigned,
                         fmt::format("{}-{}", topic.name, partition.partition_index));
      }
    }
  }

  void read_quorum() {
    auto request = std::make_shared<protocol::DescribeQuorumRequest>();
    request->topics.push_back({"__cluster_metadata", {{0}}});
    const auto answer = Step(target_).admin.ask(std::move(request));
    if (!answer) return unread("the controllers", answer.error().message);
    const auto& quorum = protocol::as<protocol::DescribeQuorumResponse>(answer.value());
    if (quorum.error_code != ErrorCode::kNone)
      return unread("the controllers", name_of(quorum.error_code));
    for (const auto& topic : quorum.topics) {
      for (const auto& partition : topic.partitions) {
        for (const auto& voter : partition.current_voters) facts_.voters.insert(voter.replica_id);
      }
    }
  }

  // A cluster does not show which clients a quota limits. The names of users are not copied.
  void read_quotas() {
    const auto answer =
        Step(target_).admin.ask(std::make_shared<protocol::DescribeClientQuotasRequest>());
    if (!answer) return unread("client quotas", answer.error().message);
    const auto& quotas = protocol::as<protocol::DescribeClientQuotasResponse>(answer.value());
    if (quotas.error_code != ErrorCode::kNone)
      return unread("client quotas", name_of(quotas.error_code));
    if (!quotas.entries) return;
    for (const auto& entry : *quotas.entries) {
      for (const auto& quota : entry.values)
        facts_.notes.add(Notes::Kind::kLeftOut, kQuotas, quota.key);
    }
  }

  void read_features() {
    auto request = std::make_shared<protocol::ApiVersionsRequest>();
    request->client_software_name = "logarium";
    request->client_software_version = "import";
    const auto answer = Step(target_).admin.ask(std::move(request));
    if (!answer) return;
    const auto& versions = protocol::as<protocol::ApiVersionsResponse>(answer.value());
    if (versions.error_code != ErrorCode::kNone) return;
    const auto& features = versions.finalized_features;
    facts_.elr = std::any_of(features.begin(), features.end(), [](const auto& feature) {
      return feature.name == "eligible.leader.replicas.version" && feature.max_version_level > 0;
    });
  }

  // ---- configs ----------------------------------------------------------------------------------

  static constexpr std::int8_t kTopicResource = 2, kBrokerResource = 4, kGroupResource = 32;
  static constexpr std::int8_t kFromTopic = 1, kFromBroker = 2, kFromAllBrokers = 3,
                               kFromDefault = 5, kFromGroup = 8;  // sources of a value

  void add_dynamic(Properties& to, const std::string& name, const std::string& value) {
    to.merge(usable_configs(scenario::ConfigKind::kServer, {{name, value}}, facts_.notes));
  }

  // The values that a topic or group has from the brokers' configs.
  enum class Inherited : std::uint8_t { kKept, kDropped };
  // By resource, without defaults.
  std::map<std::string, Properties> describe(std::int8_t type,
                                             const std::vector<std::string>& names,
                                             std::optional<NodeId> broker, Inherited inherited) {
    const char* what = type == kTopicResource   ? "configs of topics"
                       : type == kGroupResource ? "configs of groups"
                                                : "configs of brokers";
    auto request = std::make_shared<protocol::DescribeConfigsRequest>();
    for (const std::string& name : names) request->resources.push_back({type, name, std::nullopt});
    const auto answer = Step(target_).admin.ask(std::move(request), broker);
    std::map<std::string, Properties> out;
    if (!answer) {
      unread(what, answer.error().message);
      return out;
    }
    const auto& response = protocol::as<protocol::DescribeConfigsResponse>(answer.value());
    for (const auto& result : response.results) {
      if (result.error_code != ErrorCode::kNone) {
        unread(what, name_of(result.error_code), result.resource_name);
        continue;
      }
      Properties& configs = out[result.resource_name];
      for (const auto& config : result.configs) {
        if (config.is_default || config.config_source == kFromDefault) continue;
        const bool own = config.config_source <= kFromTopic || config.config_source == kFromGroup;
        if (inherited == Inherited::kDropped && !own) continue;
        if (config.is_sensitive || !config.value) continue;
        configs[config.name] = *config.value;
        if (broker && config.config_source == kFromBroker)
          add_dynamic(facts_.brokers[broker->value()].dynamic, config.name, *config.value);
        if (broker && config.config_source == kFromAllBrokers)
          add_dynamic(facts_.dynamic_defaults, config.name, *config.value);
      }
    }
    return out;
  }

  void read_configs() {
    Inherited inherited = Inherited::kDropped;
    for (const BrokerId id : live_) {
      auto configs = describe(kBrokerResource, {std::to_string(id)}, NodeId(id), Inherited::kKept);
      if (configs.empty()) {
        inherited = Inherited::kKept;
        continue;
      }
      Properties& given = configs.begin()->second;
      take_zookeeper(given, facts_);
      for (const char* known : {"broker.rack", "broker.id", "node.id", "process.roles"})
        given.erase(known);
      facts_.brokers[id].config =
          usable_configs(scenario::ConfigKind::kServer, given, facts_.notes);
      for (const auto& [name, value] : *facts_.brokers[id].config)
        facts_.in_broker_files.insert(name);
    }
    std::vector<std::string> names;
    for (const auto& [name, topic] : facts_.topics) names.push_back(name);
    if (names.empty()) return;
    for (const auto& [name, given] : describe(kTopicResource, names, std::nullopt, inherited)) {
      if (const auto topic = facts_.topics.find(name); topic != facts_.topics.end())
        topic->second.config = usable_configs(scenario::ConfigKind::kTopic, given, facts_.notes);
    }
  }

  // ---- groups -----------------------------------------------------------------------------------

  void read_groups() {
    for (const BrokerId id : live_) {
      Step step(target_);
      const auto answer =
          step.admin.ask(std::make_shared<protocol::ListGroupsRequest>(), NodeId(id));
      const auto* listed =
          answer ? &protocol::as<protocol::ListGroupsResponse>(answer.value()) : nullptr;
      if (listed == nullptr || listed->error_code != ErrorCode::kNone) {
        unread("the groups of brokers",
               answer ? std::string(name_of(listed->error_code)) : answer.error().message,
               std::to_string(id));
        continue;
      }
      facts_.knows_groups = true;
      for (const auto& group : listed->groups) {
        if (group.protocol_type.empty() || group.group_state == "Empty") {
          facts_.groups.try_emplace(group.group_id);
        } else if (group.protocol_type == protocol::kConsumerProtocolType) {
          read_group(step.admin, group.group_id);
        } else {
          facts_.notes.add(Notes::Kind::kLeftOut, "groups that are not consumer groups",
                           group.group_id);
        }
      }
    }
  }

  void read_group(admin::Client& admin, const std::string& id) {
    const auto found = admin::describe_group(admin, id);
    if (!found || !found.value())
      return unread("groups",
                    found ? "the coordinator did not describe them" : found.error().message, id);
    const admin::GroupFacts& described = *found.value();
    const bool classic = described.type == "classic";
    GroupFacts& group = facts_.groups[id];
    set_assignor(group, classic ? GroupProtocol::kClassic : GroupProtocol::kConsumer,
                 described.protocol_data, facts_.notes);
    if (!classic) {
      const Properties given =
          describe(kGroupResource, {id}, std::nullopt, Inherited::kDropped)[id];
      group.at_coordinator = usable_configs(scenario::ConfigKind::kGroup, given, facts_.notes);
    }
    for (const auto& member : described.members) {
      group.members.insert(member.member_id);
      (member.group_instance_id ? group.has_static : group.has_dynamic) = true;
      const auto assignment = protocol::decode_assignment(member.member_assignment);
      if (!assignment) continue;
      for (const auto& topic : assignment.value().assigned_partitions)
        group.topics.insert(topic.topic);
    }
  }

  // ---- traffic ----------------------------------------------------------------------------------

  // Of the partitions whose leaders respond.
  ByPartition offsets(std::int64_t time) {
    if (leaders_.empty()) return {};
    auto request = std::make_shared<protocol::ListOffsetsRequest>();
    request->replica_id = -1;
    for (const auto& [name, leader] : leaders_) {
      if (request->topics.empty() || request->topics.back().name != name.first)
        request->topics.push_back({name.first, {}});
      auto& asked = request->topics.back().partitions.emplace_back();
      asked.partition_index = name.second;
      asked.timestamp = time;
    }
    const auto result = Step(target_).admin.wait_for(
        {std::move(request), std::nullopt, milliseconds(target_.options.timeout_ms)});
    ByPartition out;
    if (result == nullptr || result->response == nullptr) return out;
    for (const auto& topic : protocol::as<protocol::ListOffsetsResponse>(result->response).topics) {
      for (const auto& partition : topic.partitions) {
        if (partition.error_code == ErrorCode::kNone && partition.offset >= 0)
          out[{topic.name, partition.partition_index}] = partition.offset;
      }
    }
    return out;
  }

  // The bytes that each leader stores.
  ByPartition sizes() {
    ByPartition out;
    for (const BrokerId id : live_) {
      auto request = std::make_shared<protocol::DescribeLogDirsRequest>();
      request->topics.reset();
      const auto answer = Step(target_).admin.ask(std::move(request), NodeId(id));
      if (!answer) continue;
      const auto& response = protocol::as<protocol::DescribeLogDirsResponse>(answer.value());
      for (const auto& directory : response.results) {
        for (const auto& topic : directory.topics) {
          for (const auto& partition : topic.partitions) {
            const auto leader = leaders_.find({topic.name, partition.partition_index});
            if (leader != leaders_.end() && leader->second == id && !partition.is_future_key)
              out[leader->first] = partition.partition_size;
          }
        }
      }
    }
    return out;
  }

  // No leader would answer for a deleted topic, and a new one has other offsets.
  void forget_deleted_topics() {
    const auto answer = Step(target_).admin.ask(admin::metadata_request(std::nullopt));
    if (!answer) return;
    std::map<std::string, Uuid> now;
    for (const auto& topic : protocol::as<protocol::MetadataResponse>(answer.value()).topics)
      now[topic.name.value_or("")] = topic.topic_id;
    std::erase_if(ids_, [&](const auto& one) {
      const auto& [name, id] = one;
      if (now.contains(name) && now.at(name) == id) return false;
      if (!now.contains(name)) facts_.topics.erase(name);
      facts_.notes.add(Notes::Kind::kLeftOut,
                       now.contains(name) ? "the traffic of topics that were re-created meanwhile"
                                          : "topics that were deleted meanwhile",
                       name);
      return true;
    });
    std::erase_if(leaders_, [this](const auto& one) { return !ids_.contains(one.first.first); });
  }

  // A request that waits for one leader has the others' offsets from its beginning. So the sizes
  // come first, and the time is taken between the two.
  Logs logs() {
    Logs out{{}, sizes(), {}, {}};
    out.time = admin::Client::Clock::now();
    out.ends = offsets(admin::Client::kAtEnd);
    std::erase_if(leaders_, [&out](const auto& one) { return !out.ends.contains(one.first); });
    out.starts = offsets(admin::Client::kAtStart);
    return out;
  }

  // In two halves, so that one shows the growth if retention runs in the other.
  void read_traffic(Duration observe) {
    if (leaders_.empty()) return;
    std::vector<Logs> all{logs()};
    for (int half = 0; half < 2; ++half) {
      std::this_thread::sleep_for(std::chrono::nanoseconds(observe.ns / 2));
      forget_deleted_topics();
      all.push_back(logs());
    }
    const std::chrono::duration<double, std::ratio<3600>> hours =
        all.back().time - all.front().time;
    for (auto& [name, topic] : facts_.topics) {
      if (!ids_.contains(name)) continue;
      const Traffic traffic = traffic_of(name, topic, all);
      if (std::ssize(traffic.added) != topic.partitions)
        unread("offsets of partitions", "no leader responded", name);
      if (!traffic.added.empty()) set_load(traffic, hours.count(), topic);
    }
  }

  const admin::Target& target_;
  Facts& facts_;
  std::set<BrokerId> live_;
  std::map<PartitionName, BrokerId> leaders_;
  std::map<std::string, Uuid> ids_;  // of the topics
};

}  // namespace

Result<> read_cluster(const admin::Target& target, Duration observe, Facts& facts) {
  return ClusterReader(target, facts).read(observe);
}

}  // namespace logarium::importer
