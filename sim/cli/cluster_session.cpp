#include "sim/cli/cluster_session.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>
#include <utility>

#include "engine/client/admin.hpp"
#include "engine/protocol/api_table.hpp"
#include "engine/protocol/messages/create_topics.hpp"
#include "engine/protocol/messages/delete_groups.hpp"
#include "engine/protocol/messages/describe_groups.hpp"
#include "engine/protocol/messages/find_coordinator.hpp"
#include "engine/protocol/messages/list_offsets.hpp"
#include "engine/protocol/messages/offset_commit.hpp"
#include "engine/protocol/messages/offset_fetch.hpp"
#include "sim/command/output.hpp"

namespace logarium::cli {
namespace {

using protocol::ErrorCode;
using protocol::ListOffsetsRequest;
using protocol::ListOffsetsResponse;
using protocol::MetadataRequest;
using protocol::MetadataResponse;

constexpr Duration kPause = milliseconds(100);
// After this a coordinator that is silent is looked for again: it may have died.
constexpr Duration kCoordinatorPatience = seconds(3);
// How long an unknown topic may take to appear.
constexpr std::chrono::seconds kTopicPatience{3};

Result<Endpoint> parse_endpoint(std::string_view text, std::string_view option) {
  const Error error{fmt::format("{} {}: expected HOST:PORT[,HOST:PORT], for example 127.0.0.1:9092",
                                option, text)};
  const std::size_t colon = text.rfind(':');
  if (colon == std::string_view::npos || colon == 0) return error;
  std::string_view host = text.substr(0, colon);
  const std::string_view port = text.substr(colon + 1);
  if (host.front() == '[' && host.back() == ']') host = host.substr(1, host.size() - 2);
  if (host.empty() || (host.find(':') != std::string_view::npos && text.front() != '[')) {
    return error;
  }
  Endpoint endpoint{std::string(host), 0};
  const auto [end, failed] = std::from_chars(port.data(), port.data() + port.size(), endpoint.port);
  if (failed != std::errc() || end != port.data() + port.size() || endpoint.port == 0) return error;
  return endpoint;
}

live::ClientPlan plan_of(std::string verb, const ClusterOptions& options,
                         std::vector<Endpoint> bootstrap) {
  AdminConfig config;
  config.client.client_id = "logarium-" + verb;
  config.default_api_timeout_ms = options.timeout_ms;
  return {std::move(verb), std::move(config), std::move(bootstrap)};
}

// Which partitions a request to leaders got no answer for, as " for a-0, a-2"; empty for others.
std::string left_out(const MessageRef& response) {
  if (response == nullptr || !protocol::is<ListOffsetsResponse>(*response)) return "";
  std::string out;
  for (const auto& topic : protocol::as<ListOffsetsResponse>(response).topics) {
    for (const auto& partition : topic.partitions) {
      if (partition.error_code != ErrorCode::kRequestTimedOut) continue;
      out += fmt::format("{}{}-{}", out.empty() ? " for " : ", ", topic.name,
                         partition.partition_index);
    }
  }
  return out;
}

// What a coordinator says of the group as a whole.
ErrorCode group_error(const Message& response) {
  if (protocol::is<protocol::DescribeGroupsResponse>(response)) {
    const auto& told = static_cast<const protocol::DescribeGroupsResponse&>(response).groups;
    return told.empty() ? ErrorCode::kNone : told.front().error_code;
  }
  if (protocol::is<protocol::DeleteGroupsResponse>(response)) {
    const auto& told = static_cast<const protocol::DeleteGroupsResponse&>(response).results;
    return told.empty() ? ErrorCode::kNone : told.front().error_code;
  }
  if (protocol::is<protocol::OffsetFetchResponse>(response)) {
    const auto& told = static_cast<const protocol::OffsetFetchResponse&>(response);
    return told.groups.empty() ? told.error_code : told.groups.front().error_code;
  }
  if (protocol::is<protocol::OffsetCommitResponse>(response)) {
    const auto& told = static_cast<const protocol::OffsetCommitResponse&>(response).topics;
    const bool any = !told.empty() && !told.front().partitions.empty();
    return any ? told.front().partitions.front().error_code : ErrorCode::kNone;
  }
  return ErrorCode::kNone;
}

bool moves(ErrorCode error) {
  return error == ErrorCode::kCoordinatorLoadInProgress ||
         error == ErrorCode::kCoordinatorNotAvailable || error == ErrorCode::kNotCoordinator;
}

}  // namespace

Result<std::vector<Endpoint>> parse_bootstrap(const std::string& text, std::string_view option) {
  std::vector<Endpoint> endpoints;
  std::string_view rest = text;
  for (;;) {
    const std::size_t comma = rest.find(',');
    auto endpoint = parse_endpoint(rest.substr(0, comma), option);
    if (!endpoint) return endpoint.error();
    endpoints.push_back(std::move(endpoint).value());
    if (comma == std::string_view::npos) return endpoints;
    rest.remove_prefix(comma + 1);
  }
}

Result<Properties> parse_settings(const std::vector<std::string>& settings,
                                  std::string_view option) {
  Properties properties;
  for (const std::string& setting : settings) {
    const std::size_t equals = setting.find('=');
    if (equals == std::string::npos || equals == 0) {
      return Error{fmt::format("{} {}: expected NAME=VALUE", option, setting)};
    }
    properties[setting.substr(0, equals)] = setting.substr(equals + 1);
  }
  return properties;
}

std::string transactional_id_problem(const std::string& id) {
  constexpr std::size_t kBytesMax = 32'767;  // of a string on the wire
  if (!id.empty() && id.size() <= kBytesMax) return "";
  return fmt::format("a transactional id must have 1 to {} bytes, not {}", kBytesMax, id.size());
}

std::string unreachable(const live::Reach& reach, const ClusterOptions& options,
                        protocol::ApiKey asked, const MessageRef& partly) {
  const std::string within = fmt::format("within {} ms (--timeout-ms)", options.timeout_ms);
  if (reach.answered && !reach.controller && client::goes_to_controller(asked)) {
    return fmt::format("the cluster reported no controller for {} {}",
                       protocol::find_api(asked)->name, within);
  }
  if (reach.answered) {
    return fmt::format("the cluster sent no usable response to {}{} {}",
                       protocol::find_api(asked)->name, left_out(partly), within);
  }
  if (reach.connected) {
    return fmt::format("{} accepted the connection but sent no Kafka response {}",
                       options.bootstrap, within);
  }
  return fmt::format("cannot reach {} {}; --bootstrap-server takes HOST:PORT of a running broker",
                     options.bootstrap, within);
}

std::string throttle_remark(const live::Reach& reach) {
  if (reach.throttle_ms <= 0) return {};
  return fmt::format("; a quota throttled this client for up to {} ms", reach.throttle_ms);
}

std::function<void(const Endpoint&)> report_refused(std::string verb) {
  return [verb = std::move(verb)](const Endpoint& endpoint) {
    complain(
        fmt::format("{}: cannot connect to {}, trying again", verb, live::to_string(endpoint)));
  };
}

ClusterSession::ClusterSession(live::Loop& loop, live::LogLines& log, std::string verb,
                               const ClusterOptions& options, std::vector<Endpoint> bootstrap)
    : options_(options),
      deadline_(std::chrono::steady_clock::now() + std::chrono::milliseconds(options.timeout_ms)),
      host_(loop, log, plan_of(verb, options, std::move(bootstrap)),
            {.on_answer = {}, .on_refused = report_refused(verb), .on_end = {}}) {}

Duration ClusterSession::left() const {
  const auto left = std::chrono::duration_cast<std::chrono::nanoseconds>(
      deadline_ - std::chrono::steady_clock::now());
  return std::max(nanoseconds(left.count()), milliseconds(1));
}

CommandResultRef ClusterSession::call(MessageRef request, std::optional<NodeId> broker,
                                      std::optional<std::int16_t> newest, Duration within) {
  auto call = std::make_shared<client::AdminCall>();
  call->request = std::move(request);
  call->broker = broker;
  call->version = newest;
  call->timeout = within;
  return host_.call(std::move(call));
}

Result<MessageRef> ClusterSession::ask(MessageRef request, std::optional<NodeId> broker,
                                       std::optional<std::int16_t> newest) {
  const auto key = static_cast<protocol::ApiKey>(request->api_key());
  return response_of(key, call(std::move(request), broker, newest, left()));
}

Result<MessageRef> ClusterSession::ask_briefly(MessageRef request, NodeId broker) {
  const auto key = static_cast<protocol::ApiKey>(request->api_key());
  const CommandResultRef answer =
      call(std::move(request), broker, std::nullopt, std::min(left(), kCoordinatorPatience));
  const bool silent = answer != nullptr && static_cast<const client::AdminResult&>(*answer).error ==
                                               ErrorCode::kRequestTimedOut;
  if (silent) return MessageRef();
  return response_of(key, answer);
}

Result<> ClusterSession::pause_before_retry(const std::string& obstacle) {
  // The next attempt needs some time too, or its own failure would hide the obstacle.
  if (left() <= kPause + kPause) {
    return Error{
        fmt::format("{}; gave up after {} ms (--timeout-ms)", obstacle, options_.timeout_ms)};
  }
  host_.pause(kPause);
  return Ok{};
}

Result<MessageRef> ClusterSession::response_of(protocol::ApiKey key,
                                               const CommandResultRef& answer) {
  if (answer == nullptr) return Error{"interrupted"};
  const auto& result = static_cast<const client::AdminResult&>(*answer);
  unsupported_ = result.error == ErrorCode::kUnsupportedVersion;
  if (result.error == ErrorCode::kRequestTimedOut) {
    return Error{unreachable(host_.reach(), options_, key, result.response)};
  }
  if (unsupported_) {
    return Error{fmt::format("the broker and this client have no common version of {} ({})",
                             protocol::find_api(key)->name, name_of(result.error))};
  }
  if (result.error != ErrorCode::kNone) return Error{std::string(name_of(result.error))};
  return result.response;
}

// A broker that has just started may know of nobody yet: it is asked again.
Result<MessageRef> ClusterSession::metadata(std::shared_ptr<MetadataRequest> request) {
  for (;;) {
    auto answer = ask(request);
    if (!answer) return answer;
    if (!protocol::as<MetadataResponse>(answer.value()).brokers.empty()) return answer;
    host_.pause(kPause);
  }
}

Result<std::vector<NodeId>> ClusterSession::brokers() {
  const auto answer = metadata(std::make_shared<MetadataRequest>());
  if (!answer) return answer.error();
  std::vector<NodeId> nodes;
  for (const auto& broker : protocol::as<MetadataResponse>(answer.value()).brokers) {
    nodes.emplace_back(broker.node_id);
  }
  std::sort(nodes.begin(), nodes.end());
  return nodes;
}

Result<NodeId> ClusterSession::coordinator_of(const std::string& key, KeyType type) {
  auto request = std::make_shared<protocol::FindCoordinatorRequest>();
  // In either form: which one is sent depends on the version.
  request->key = key;
  request->coordinator_keys = {key};
  request->key_type = static_cast<std::int8_t>(type);
  for (;;) {
    const auto answer = ask(request);
    if (!answer) return answer.error();
    const auto& told = protocol::as<protocol::FindCoordinatorResponse>(answer.value());
    const bool many = !told.coordinators.empty();
    const ErrorCode error = many ? told.coordinators.front().error_code : told.error_code;
    if (error == ErrorCode::kNone) {
      return NodeId(many ? told.coordinators.front().node_id : told.node_id);
    }
    if (!protocol::is_retriable(error) || left() <= kPause) {
      const bool group = type == KeyType::kGroup;
      const std::string cause =
          fmt::format("; the topic {} has no leader, or cannot be created: see the brokers' logs",
                      group ? "__consumer_offsets" : "__transaction_state");
      return Error{fmt::format("{} {} has no coordinator: {}{}",
                               group ? "group" : "transactional id", key, name_of(error),
                               error == ErrorCode::kCoordinatorNotAvailable ? cause : "")};
    }
    host_.pause(kPause);
  }
}

Result<MessageRef> ClusterSession::ask_coordinator(const std::string& group,
                                                   const MessageRef& request,
                                                   std::optional<std::int16_t> newest) {
  for (;;) {
    const auto coordinator = coordinator_of(group);
    if (!coordinator) return coordinator.error();
    const CommandResultRef answer =
        call(request, coordinator.value(), newest, std::min(left(), kCoordinatorPatience));
    if (answer == nullptr) return Error{"interrupted"};
    const auto& result = static_cast<const client::AdminResult&>(*answer);
    const bool silent = result.error == ErrorCode::kRequestTimedOut;
    if (!silent && result.error != ErrorCode::kNone) {
      return Error{fmt::format("broker {}, the coordinator of group {}, returned {}",
                               coordinator.value().value(), group, name_of(result.error))};
    }
    if (!silent && !moves(group_error(*result.response))) return result.response;
    if (left() <= kPause) {
      return Error{
          fmt::format("broker {}, the coordinator of group {}, {} within {} ms (--timeout-ms)",
                      coordinator.value().value(), group,
                      silent ? "did not respond" : "was not ready", options_.timeout_ms)};
    }
    host_.pause(kPause);
  }
}

Result<ClusterSession::Topics> ClusterSession::all_topics() {
  auto request = std::make_shared<MetadataRequest>();
  request->topics.reset();
  request->allow_auto_topic_creation = false;
  const auto answer = metadata(std::move(request));
  if (!answer) return answer.error();
  Topics topics = protocol::as<MetadataResponse>(answer.value()).topics;
  std::sort(topics.begin(), topics.end(),
            [](const auto& a, const auto& b) { return a.name < b.name; });
  return topics;
}

Result<ClusterSession::Topics> ClusterSession::topic_named(const std::string& name) {
  auto request = std::make_shared<MetadataRequest>();
  request->topics->push_back({kZeroUuid, name});
  request->allow_auto_topic_creation = false;
  const auto answer = metadata(std::move(request));
  if (!answer) return answer.error();
  return protocol::as<MetadataResponse>(answer.value()).topics;
}

Result<std::int32_t> ClusterSession::partitions_of(const std::string& topic, AutoCreate create) {
  auto request = std::make_shared<MetadataRequest>();
  request->topics->push_back({kZeroUuid, topic});
  request->allow_auto_topic_creation = create == AutoCreate::kYes;
  const auto patience = std::min(deadline_, std::chrono::steady_clock::now() + kTopicPatience);
  for (;;) {
    const auto answer = metadata(request);
    if (!answer) return answer.error();
    ErrorCode error = ErrorCode::kUnknownTopicOrPartition;
    for (const auto& found : protocol::as<MetadataResponse>(answer.value()).topics) {
      if (found.name != topic) continue;
      error = found.error_code;
      if (error == ErrorCode::kNone) return static_cast<std::int32_t>(found.partitions.size());
    }
    if (!protocol::is_retriable(error)) {
      return Error{fmt::format("topic {}: {}", topic, name_of(error))};
    }
    if (std::chrono::steady_clock::now() < patience) {
      host_.pause(kPause);
      continue;
    }
    const std::string why = create == AutoCreate::kYes ? why_not_created(topic) : "";
    return Error{fmt::format("there is no topic {} ({}){}; `logarium topics create {}` creates it",
                             topic, name_of(error), why, topic)};
  }
}

std::string ClusterSession::why_not_created(const std::string& topic) {
  constexpr Duration kPatience = seconds(1);
  auto request = std::make_shared<protocol::CreateTopicsRequest>();
  request->validate_only = true;
  request->topics.push_back({topic, -1, -1});
  const auto answer = response_of(protocol::ApiKey::kCreateTopics,
                                  call(std::move(request), std::nullopt, std::nullopt, kPatience));
  if (!answer) return {};
  const auto& results = protocol::as<protocol::CreateTopicsResponse>(answer.value()).topics;
  if (results.empty() || results[0].error_code != ErrorCode::kInvalidReplicationFactor) return {};
  return ", and there are fewer brokers than default.replication.factor";
}

Result<std::vector<Offset>> ClusterSession::ends_of(const std::string& topic,
                                                    const std::vector<PartitionIndex>& partitions,
                                                    std::int8_t isolation_level) {
  return offsets_at(kAtEnd, topic, partitions, isolation_level);
}

Result<std::vector<Offset>> ClusterSession::offsets_at(
    std::int64_t time, const std::string& topic, const std::vector<PartitionIndex>& partitions,
    std::int8_t isolation_level) {
  auto request = std::make_shared<ListOffsetsRequest>();
  request->replica_id = -1;
  request->isolation_level = isolation_level;
  ListOffsetsRequest::ListOffsetsTopic asked{topic, {}};
  for (const PartitionIndex partition : partitions) {
    asked.partitions.emplace_back();
    asked.partitions.back().partition_index = partition.value();
    asked.partitions.back().timestamp = time;
  }
  request->topics.push_back(std::move(asked));
  const auto answer = ask(std::move(request));
  if (!answer) return answer.error();
  std::vector<Offset> offsets(partitions.size());
  bool some_at_end = false;
  for (const auto& found : protocol::as<ListOffsetsResponse>(answer.value()).topics) {
    for (const auto& partition : found.partitions) {
      if (partition.error_code != ErrorCode::kNone) {
        return Error{fmt::format("cannot get the {} of {}-{}: {}",
                                 time == kAtEnd ? "end" : "offset", topic,
                                 partition.partition_index, name_of(partition.error_code))};
      }
      const auto at = std::find(partitions.begin(), partitions.end(),
                                PartitionIndex(partition.partition_index));
      if (at == partitions.end()) continue;
      offsets[static_cast<std::size_t>(at - partitions.begin())] = Offset(partition.offset);
      some_at_end = some_at_end || partition.offset < 0;
    }
  }
  if (!some_at_end || time == kAtEnd) return offsets;
  const auto ends = offsets_at(kAtEnd, topic, partitions, isolation_level);
  if (!ends) return ends;
  for (std::size_t i = 0; i < offsets.size(); ++i) {
    if (offsets[i] < Offset(0)) offsets[i] = ends.value()[i];
  }
  return offsets;
}

}  // namespace logarium::cli
