#include "sim/rest/cluster.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "engine/protocol/api_table.hpp"
#include "engine/protocol/consumer_protocol.hpp"
#include "engine/protocol/messages/consumer_group_describe.hpp"
#include "engine/protocol/messages/find_coordinator.hpp"
#include "engine/protocol/messages/list_groups.hpp"
#include "engine/protocol/messages/list_offsets.hpp"
#include "engine/protocol/messages/offset_fetch.hpp"
#include "sim/rest/fields.hpp"

namespace logarium::rest {
namespace {

constexpr std::chrono::milliseconds kRetryPause{25};
// How long a change, or a topic that a request creates, may take to reach a broker.
constexpr std::chrono::milliseconds kSettleMax{3000};

Refusal no_topic(const std::string& name) {
  return {Reason::kNoTopic, fmt::format("Topic not found: {}", shown(name))};
}

template <class Topics>
void add_committed(const Topics& topics, std::map<TopicPartition, Cluster::Committed>& out) {
  for (const auto& topic : topics) {
    for (const auto& one : topic.partitions) {
      if (one.error_code != ErrorCode::kNone || one.committed_offset < 0) continue;
      out[{topic.name, PartitionIndex(one.partition_index)}] = {one.committed_offset,
                                                                one.metadata.value_or("")};
    }
  }
}

}  // namespace

MessageRef configs_request(ConfigOwner owner, const std::string& name) {
  auto request = std::make_shared<protocol::DescribeConfigsRequest>();
  request->resources.push_back({static_cast<std::int8_t>(owner), name, std::nullopt});
  request->include_synonyms = true;
  return request;
}

const PartitionFacts* find_partition(const TopicFacts& topic, std::int32_t index) {
  const auto found = std::ranges::find(topic.partitions, index, &PartitionFacts::partition_index);
  return found == topic.partitions.end() ? nullptr : &*found;
}

Refusal no_partition(const std::string& topic, std::int32_t index) {
  return {Reason::kNoPartition, fmt::format("Partition not found: {}-{}", topic, index)};
}

// ---- requests -----------------------------------------------------------------------------------

Clock::time_point Cluster::deadline() const {
  return Clock::now() + std::chrono::milliseconds(upstream_.target.options.timeout_ms);
}

Duration Cluster::brief_timeout() const {
  return std::min(milliseconds(upstream_.target.options.timeout_ms), seconds(3));
}

void Cluster::close_if_idle() {
  if (Clock::now() - used_ > kLinkIdleMax) link_.reset();
}

Task<Cluster::Outcome> Cluster::call(const admin::Call& call) {
  if (!link_) {
    AdminConfig config = upstream_.target.admin;
    if (config.client.client_id.empty()) config.client.client_id = kClientId;
    link_ = std::make_shared<Link>(upstream_, std::move(config), seconds(0));
  }
  used_ = Clock::now();
  const std::shared_ptr<Link> link = link_;
  const CommandResultRef result = co_await link->call(admin::command_of(call));
  Outcome outcome = std::static_pointer_cast<const client::AdminResult>(result);
  const std::optional<Refusal> denial = link->take_denial();
  if (denial && outcome->error != ErrorCode::kNone) co_return *denial;
  co_return outcome;
}

Refusal Cluster::failure(ErrorCode error, const Message& request) const {
  const auto api = protocol::find_api(static_cast<protocol::ApiKey>(request.api_key()))->name;
  if (error != ErrorCode::kRequestTimedOut) return kafka_refusal(error, api);
  if (link_ && !link_->reach().answered) {
    return {Reason::kKafkaRetriable, admin::unreachable(link_->reach(), upstream_.target)};
  }
  return {Reason::kKafkaRetriable, fmt::format("the cluster sent no usable response to {} {}", api,
                                               admin::within_timeout(upstream_.target))};
}

Task<MessageRef> Cluster::change(MessageRef request) {
  const admin::Call once{request, std::nullopt, milliseconds(upstream_.target.options.timeout_ms)};
  const Outcome outcome = co_await call(once);
  if (outcome->error != ErrorCode::kNone) co_return failure(outcome->error, *request);
  co_return outcome->response;
}

Task<MessageRef> Cluster::read(MessageRef request, std::optional<NodeId> broker) {
  const admin::Call brief{request, broker, brief_timeout()};
  for (const Clock::time_point until = deadline();;) {
    const Outcome outcome = co_await call(brief);
    if (outcome->error == ErrorCode::kNone) co_return outcome->response;
    if (outcome->error != ErrorCode::kRequestTimedOut || Clock::now() >= until) {
      co_return failure(outcome->error, *request);
    }
  }
}

Task<> Cluster::settle(MessageRef request, const std::function<bool(const Message&)>& is_right) {
  const Clock::time_point until = Clock::now() + kSettleMax;
  // The change is made, whatever happens here.
  std::optional<Refusal> ignored;
  Task<MetadataRef> lookup = brokers();
  const std::optional<MetadataRef> all = co_await lookup.attempt(ignored);
  if (!all) co_return Ok{};
  for (const auto& broker : (*all)->brokers) {
    const admin::Call ask{request, NodeId(broker.node_id), seconds(1)};
    while (Clock::now() < until) {
      Task<Outcome> asking = call(ask);
      const std::optional<Outcome> outcome = co_await asking.attempt(ignored);
      if (!outcome || (*outcome)->error != ErrorCode::kNone || is_right(*(*outcome)->response))
        break;
      co_await pause(upstream_.loop, kRetryPause);
    }
  }
  co_return Ok{};
}

// ---- topics -------------------------------------------------------------------------------------

// A broker that has just started may know of nobody yet.
Task<MetadataRef> Cluster::metadata(MessageRef request) {
  for (const Clock::time_point until = deadline(); Clock::now() < until;) {
    const MessageRef response = co_await read(request);
    auto told = std::static_pointer_cast<const protocol::MetadataResponse>(response);
    if (!told->brokers.empty()) co_return told;
    co_await pause(upstream_.loop, kRetryPause);
  }
  co_return failure(ErrorCode::kRequestTimedOut, *request);
}

Task<MetadataRef> Cluster::brokers() {
  return metadata(std::make_shared<protocol::MetadataRequest>());
}

Task<MetadataRef> Cluster::topics() {
  const MessageRef request = admin::metadata_request(std::nullopt);
  const MetadataRef told = co_await metadata(request);
  auto sorted = std::make_shared<protocol::MetadataResponse>(*told);
  std::ranges::sort(sorted->topics, {}, &TopicFacts::name);
  co_return MetadataRef(std::move(sorted));
}

// A broker that creates a topic first says that it does not know it, as one does that creates none.
Task<TopicFacts> Cluster::topic(const std::string& name, AutoCreate create) {
  if (!is_topic_name(name)) co_return no_topic(name);
  const auto request = admin::metadata_request(name);
  request->allow_auto_topic_creation = create == AutoCreate::kYes;
  for (const Clock::time_point until = Clock::now() + kSettleMax;;) {
    const MetadataRef told = co_await metadata(request);
    if (told->topics.empty()) co_return no_topic(name);
    TopicFacts found = told->topics.front();
    std::ranges::sort(found.partitions, {}, &PartitionFacts::partition_index);
    const ErrorCode error = found.error_code;
    if (error == ErrorCode::kNone) co_return found;
    const bool unknown = error == ErrorCode::kUnknownTopicOrPartition;
    const bool may_come = unknown ? create == AutoCreate::kYes : protocol::is_retriable(error);
    if (!may_come || Clock::now() >= until) {
      if (unknown) co_return no_topic(name);
      co_return kafka_refusal(error, "topic " + name);
    }
    co_await pause(upstream_.loop, kRetryPause);
  }
}

Task<PartitionFacts> Cluster::partition(const std::string& name, std::int32_t index) {
  const TopicFacts facts = co_await topic(name);
  if (const PartitionFacts* found = find_partition(facts, index)) co_return *found;
  co_return no_partition(name, index);
}

Task<std::vector<ConfigFacts>> Cluster::configs(ConfigOwner owner, const std::string& name) {
  std::optional<NodeId> broker;
  if (owner == ConfigOwner::kBroker) {
    broker = NodeId(static_cast<std::int32_t>(whole_number(name).value_or(0)));
  }
  const MessageRef request = configs_request(owner, name);
  const MessageRef response = co_await read(request, broker);
  std::vector<ConfigFacts> all;
  for (const auto& result : protocol::as<protocol::DescribeConfigsResponse>(response).results) {
    if (result.error_code != ErrorCode::kNone) {
      co_return kafka_refusal(result.error_code, "configs of " + name, result.error_message);
    }
    all = result.configs;
  }
  std::ranges::sort(all, {}, &ConfigFacts::name);
  co_return all;
}

Task<Cluster::Offsets> Cluster::offsets_at(std::int64_t time,
                                           const std::vector<TopicPartition>& partitions,
                                           std::int8_t isolation_level) {
  Offsets offsets;
  if (partitions.empty()) co_return offsets;
  const auto request = std::make_shared<protocol::ListOffsetsRequest>();
  request->replica_id = -1;
  request->isolation_level = isolation_level;
  for (const TopicPartition& partition : partitions) {
    if (request->topics.empty() || request->topics.back().name != partition.topic) {
      request->topics.emplace_back().name = partition.topic;
    }
    auto& asked = request->topics.back().partitions.emplace_back();
    asked.partition_index = partition.partition.value();
    asked.timestamp = time;
  }
  const MessageRef response = co_await read(request);
  for (const auto& found : protocol::as<protocol::ListOffsetsResponse>(response).topics) {
    for (const auto& one : found.partitions) {
      const TopicPartition partition{found.name, PartitionIndex(one.partition_index)};
      if (one.error_code != ErrorCode::kNone) {
        co_return kafka_refusal(one.error_code, "offsets of " + to_string(partition));
      }
      offsets[partition] = one.offset;
    }
  }
  co_return offsets;
}

// ---- groups -------------------------------------------------------------------------------------

Task<Cluster::Coordinated> Cluster::ask_coordinator(const std::string& group, MessageRef request,
                                                    std::optional<std::int16_t> newest) {
  const auto find = std::make_shared<protocol::FindCoordinatorRequest>();
  // In either form: which one is sent depends on the version.
  find->key = group;
  find->coordinator_keys.push_back(group);
  ErrorCode error = ErrorCode::kRequestTimedOut;
  for (const Clock::time_point until = deadline(); Clock::now() < until;) {
    const MessageRef found = co_await read(find);
    const auto& told = protocol::as<protocol::FindCoordinatorResponse>(found);
    const bool many = !told.coordinators.empty();
    const NodeId node(many ? told.coordinators.front().node_id : told.node_id);
    error = many ? told.coordinators.front().error_code : told.error_code;
    if (error == ErrorCode::kNone) {
      const admin::Call ask{request, node, brief_timeout(), newest};
      const Outcome outcome = co_await call(ask);
      error = outcome->error;
      if (error == ErrorCode::kUnsupportedVersion) co_return Coordinated{nullptr, node};
      if (error == ErrorCode::kNone) error = admin::group_error(*outcome->response);
      if (error == ErrorCode::kNone || error == ErrorCode::kGroupIdNotFound) {
        co_return Coordinated{outcome->response, node};
      }
    }
    if (!protocol::is_retriable(error)) break;
    co_await pause(upstream_.loop, kRetryPause);
  }
  co_return kafka_refusal(error, "group " + shown(group));
}

Task<std::optional<Cluster::Group>> Cluster::group(const std::string& id) {
  const auto classic = std::make_shared<protocol::DescribeGroupsRequest>();
  classic->groups.push_back(id);
  const auto newer = std::make_shared<protocol::ConsumerGroupDescribeRequest>();
  newer->group_ids.push_back(id);
  const std::vector<MessageRef> requests = {classic, newer};
  std::optional<Group> found;
  for (const MessageRef& request : requests) {
    const Coordinated answer = co_await ask_coordinator(id, request);
    const auto facts = answer.response ? admin::group_facts(*answer.response) : std::nullopt;
    if (!facts) continue;
    found = Group{*facts, answer.coordinator};
    break;
  }
  co_return found;
}

// A retry asks all brokers again, as groups may have moved.
Task<std::vector<std::string>> Cluster::group_ids() {
  const MessageRef lookup = admin::metadata_request(admin::kOffsetsTopic);
  const MessageRef request = std::make_shared<protocol::ListGroupsRequest>();
  const auto lacks_leader = [](const TopicFacts& topic) {
    return std::ranges::contains(topic.partitions, -1, &PartitionFacts::leader_id);
  };
  for (const Clock::time_point until = deadline();;) {
    const MetadataRef all = co_await metadata(lookup);
    ErrorCode error = std::ranges::any_of(all->topics, lacks_leader)
                          ? ErrorCode::kCoordinatorNotAvailable
                          : ErrorCode::kNone;
    std::set<std::string> ids;
    for (std::size_t i = 0; i < all->brokers.size() && error == ErrorCode::kNone; ++i) {
      const admin::Call ask{request, NodeId(all->brokers[i].node_id), brief_timeout()};
      const Outcome outcome = co_await call(ask);
      error = outcome->error;
      if (error != ErrorCode::kNone) break;
      const auto& told = protocol::as<protocol::ListGroupsResponse>(outcome->response);
      error = told.error_code;
      for (const auto& listed : told.groups) {
        const std::string& type = listed.protocol_type;
        if (type.empty() || type == protocol::kConsumerProtocolType) ids.insert(listed.group_id);
      }
    }
    if (error == ErrorCode::kNone) co_return std::vector<std::string>(ids.begin(), ids.end());
    if (!protocol::is_retriable(error) || Clock::now() >= until) co_return failure(error, *request);
    co_await pause(upstream_.loop, kRetryPause);
  }
}

Task<std::map<TopicPartition, Cluster::Committed>> Cluster::committed(const std::string& group) {
  const MessageRef request = admin::offset_fetch_request(group);
  const Coordinated answer = co_await ask_coordinator(group, request, admin::kNewestByName);
  if (!answer.response) co_return failure(ErrorCode::kUnsupportedVersion, *request);
  const auto& told = protocol::as<protocol::OffsetFetchResponse>(answer.response);
  std::map<TopicPartition, Committed> offsets;
  add_committed(told.topics, offsets);
  for (const auto& one : told.groups) add_committed(one.topics, offsets);
  co_return offsets;
}

}  // namespace logarium::rest
