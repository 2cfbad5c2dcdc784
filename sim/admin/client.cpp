#include "sim/admin/client.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "engine/client/admin.hpp"
#include "engine/protocol/api_table.hpp"
#include "engine/protocol/messages/create_topics.hpp"
#include "engine/protocol/messages/find_coordinator.hpp"
#include "engine/protocol/messages/list_offsets.hpp"

namespace logarium::admin {
namespace {

using protocol::ErrorCode;
using protocol::ListOffsetsRequest;
using protocol::ListOffsetsResponse;
using protocol::MetadataRequest;
using protocol::MetadataResponse;

// After this a silent coordinator or leader is looked up again: it may have died.
constexpr Duration kBriefTimeout = seconds(3);
// How long an unknown topic may take to appear.
constexpr std::chrono::seconds kTopicPatience{3};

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

MessageRef list_offsets_request(std::int64_t time, const std::set<TopicPartition>& partitions,
                                std::int8_t isolation_level) {
  auto request = std::make_shared<ListOffsetsRequest>();
  request->replica_id = -1;
  request->isolation_level = isolation_level;
  auto& topics = request->topics;
  for (const TopicPartition& one : partitions) {
    if (topics.empty() || topics.back().name != one.topic) topics.push_back({one.topic, {}});
    auto& asked = topics.back().partitions.emplace_back();
    asked.partition_index = one.partition.value();
    asked.timestamp = time;
  }
  return request;
}

}  // namespace

CommandRef command_of(Call call) {
  auto command = std::make_shared<client::AdminCall>();
  command->request = std::move(call.request);
  command->broker = call.broker;
  command->version = call.newest;
  command->timeout = call.timeout;
  return command;
}

std::shared_ptr<MetadataRequest> metadata_request(const std::optional<std::string>& topic) {
  auto request = std::make_shared<MetadataRequest>();
  request->allow_auto_topic_creation = false;
  request->topics.reset();
  if (topic) request->topics.emplace().push_back({kZeroUuid, *topic});
  return request;
}

Client::Client(live::Loop& loop, live::LogLines& log, Target target)
    : loop_(loop),
      target_(std::move(target)),
      deadline_(Clock::now() + std::chrono::milliseconds(target_.options.timeout_ms)) {
  AdminConfig config = target_.admin;
  if (config.client.client_id.empty()) config.client.client_id = "logarium-" + target_.command;
  live::ClientHost::Callbacks callbacks;
  callbacks.on_answer = std::bind_front(&Client::on_answer, this);
  host_ = connect(loop, log, target_, std::move(config), std::move(callbacks));
}

// ---- requests -----------------------------------------------------------------------------------

Duration Client::left() const {
  const auto left = std::chrono::duration_cast<std::chrono::nanoseconds>(deadline_ - Clock::now());
  return std::max(nanoseconds(left.count()), milliseconds(1));
}

// It grows with the time spent, so that a slow broker gets to answer.
Duration Client::brief_timeout() const {
  const Duration spent = milliseconds(target_.options.timeout_ms) - left();
  return std::min(left(), std::max(kBriefTimeout, spent / 2));
}

void Client::send(Call call, Handler handler) {
  sending_ = true;
  const CommandId id = host_->give(command_of(std::move(call)));
  sending_ = false;
  handlers_.emplace(id.value(), std::move(handler));
}

// An answer can come before send() knows its id. An interrupted wait_for() has no handler.
void Client::on_answer(CommandId id, const CommandResultRef& result) {
  if (!sending_ && !handlers_.contains(id.value())) return;
  loop_.post([this, id, result] {
    const auto sent = handlers_.extract(id.value());
    const auto& answer = static_cast<const client::AdminResult&>(*result);
    if (sent) sent.mapped()(answer.error == ErrorCode::kNone ? answer.response : nullptr);
  });
}

std::shared_ptr<const client::AdminResult> Client::wait_for(Call call) {
  auto result =
      std::static_pointer_cast<const client::AdminResult>(host_->call(command_of(std::move(call))));
  unsupported_ = result != nullptr && result->error == ErrorCode::kUnsupportedVersion;
  return result;
}

Result<MessageRef> Client::ask(MessageRef request, std::optional<NodeId> broker) {
  const auto key = static_cast<protocol::ApiKey>(request->api_key());
  return response_of(key, wait_for({std::move(request), broker, left()}).get());
}

Attempt Client::try_ask(MessageRef request, NodeId broker,
                        const std::function<Attempt(const MessageRef&)>& use) {
  const auto key = static_cast<protocol::ApiKey>(request->api_key());
  const auto result = wait_for({std::move(request), broker, brief_timeout()});
  if (result != nullptr && result->error == ErrorCode::kRequestTimedOut) {
    return Retry{fmt::format("broker {} does not respond", broker.value())};
  }
  const auto answer = response_of(key, result.get());
  return answer ? use(answer.value()) : answer.error();
}

Result<> Client::retry(Clock::time_point until, const std::function<Attempt()>& attempt,
                       const std::function<std::string(const std::string&)>& give_up) {
  for (;;) {
    const Attempt made = attempt();
    if (const auto* error = std::get_if<Error>(&made)) return *error;
    const auto* again = std::get_if<Retry>(&made);
    if (again == nullptr) return Ok{};
    if (Clock::now() >= until) return Error{give_up ? give_up(again->obstacle) : again->obstacle};
    host_->pause(milliseconds(kPause.count()));
  }
}

Result<MessageRef> Client::response_of(protocol::ApiKey key, const client::AdminResult* result) {
  if (result == nullptr) return Error{interruption(reach(), target_)};
  if (result->error == ErrorCode::kRequestTimedOut)
    return Error{no_response(key, result->response)};
  if (unsupported_) {
    return Error{fmt::format("the broker and this client have no common version of {} ({})",
                             protocol::find_api(key)->name, name_of(result->error))};
  }
  if (result->error != ErrorCode::kNone) return Error{std::string(name_of(result->error))};
  return result->response;
}

std::string Client::no_response(protocol::ApiKey key, const MessageRef& partly) const {
  if (!reach().answered) return unreachable(reach(), target_);
  if (!reach().controller && client::goes_to_controller(key)) {
    return fmt::format("the cluster reported no controller for {} {}",
                       protocol::find_api(key)->name, within_timeout(target_));
  }
  return fmt::format("the cluster sent no usable response to {}{} {}",
                     protocol::find_api(key)->name, left_out(partly), within_timeout(target_));
}

// ---- lookups ------------------------------------------------------------------------------------

// A broker that has just started may know of nobody yet: it is asked again.
Result<MessageRef> Client::metadata(std::shared_ptr<MetadataRequest> request) {
  MessageRef response;
  const auto done = retry(deadline_, [&]() -> Attempt {
    const auto answer = ask(request);
    if (!answer) return answer.error();
    response = answer.value();
    if (!protocol::as<MetadataResponse>(response).brokers.empty()) return Ok{};
    return Retry{no_response(protocol::ApiKey::kMetadata, nullptr)};
  });
  if (!done) return done.error();
  return response;
}

Result<std::vector<NodeId>> Client::brokers() {
  const auto answer = metadata(std::make_shared<MetadataRequest>());
  if (!answer) return answer.error();
  std::vector<NodeId> nodes;
  for (const auto& broker : protocol::as<MetadataResponse>(answer.value()).brokers) {
    nodes.emplace_back(broker.node_id);
  }
  std::sort(nodes.begin(), nodes.end());
  return nodes;
}

Attempt Client::try_ask_coordinators(const MessageRef& request, const std::string& topic,
                                     std::string_view what,
                                     const std::function<Attempt(NodeId, const MessageRef&)>& use) {
  const auto all = brokers();
  if (!all) return all.error();
  // A broker lists nothing of a partition until it learns that it leads it, and returns no error.
  std::map<std::int32_t, bool> claimed;  // by partition
  for (const NodeId broker : all.value()) {
    Attempt made = try_ask(metadata_request(topic), broker, [&](const MessageRef& view) -> Attempt {
      for (const auto& one : protocol::as<MetadataResponse>(view).topics) {
        for (const auto& partition : one.partitions)
          claimed[partition.partition_index] |= partition.leader_id == broker.value();
      }
      return Ok{};
    });
    if (std::holds_alternative<Ok>(made))
      made = try_ask(request, broker, std::bind_front(use, broker));
    if (!std::holds_alternative<Ok>(made)) return made;
  }
  for (const auto& [partition, led] : claimed) {
    if (led) continue;
    return Retry{
        fmt::format("some {} have no coordinator: {}-{} has no leader", what, topic, partition)};
  }
  return Ok{};
}

Result<NodeId> Client::coordinator_of(const std::string& key, KeyType type) {
  auto request = std::make_shared<protocol::FindCoordinatorRequest>();
  // In either form: which one is sent depends on the version.
  request->key = key;
  request->coordinator_keys = {key};
  request->key_type = static_cast<std::int8_t>(type);
  NodeId found;
  const auto done = retry(deadline_ - kPause, [&]() -> Attempt {
    const auto answer = ask(request);
    if (!answer) return answer.error();
    const auto& told = protocol::as<protocol::FindCoordinatorResponse>(answer.value());
    const bool many = !told.coordinators.empty();
    const ErrorCode error = many ? told.coordinators.front().error_code : told.error_code;
    if (error == ErrorCode::kNone) {
      found = NodeId(many ? told.coordinators.front().node_id : told.node_id);
      return Ok{};
    }
    const bool group = type == KeyType::kGroup;
    const std::string cause =
        fmt::format("; the topic {} has no leader, or cannot be created: see the brokers' logs",
                    group ? "__consumer_offsets" : "__transaction_state");
    const std::string text =
        fmt::format("{} {} has no coordinator: {}{}", group ? "group" : "transactional id", key,
                    name_of(error), error == ErrorCode::kCoordinatorNotAvailable ? cause : "");
    if (protocol::is_retriable(error)) return Retry{text};
    return Error{text};
  });
  if (!done) return done.error();
  return found;
}

Result<Client::Topics> Client::topics(const std::optional<std::string>& topic) {
  const auto answer = metadata(metadata_request(topic));
  if (!answer) return answer.error();
  Topics all = protocol::as<MetadataResponse>(answer.value()).topics;
  std::sort(all.begin(), all.end(), [](const auto& a, const auto& b) { return a.name < b.name; });
  return all;
}

Result<std::int32_t> Client::partitions_of(const std::string& topic, AutoCreate create) {
  const auto request = metadata_request(topic);
  request->allow_auto_topic_creation = create == AutoCreate::kYes;
  std::int32_t count = 0;
  const auto attempt = [&]() -> Attempt {
    const auto answer = metadata(request);
    if (!answer) return answer.error();
    ErrorCode error = ErrorCode::kUnknownTopicOrPartition;
    for (const auto& found : protocol::as<MetadataResponse>(answer.value()).topics) {
      if (found.name != topic) continue;
      error = found.error_code;
      count = static_cast<std::int32_t>(found.partitions.size());
      if (error == ErrorCode::kNone) return Ok{};
    }
    if (protocol::is_retriable(error)) return Retry{std::string(name_of(error))};
    return Error{fmt::format("topic {}: {}", topic, name_of(error))};
  };
  const auto give_up = [&](const std::string& obstacle) {
    const std::string why = create == AutoCreate::kYes ? why_not_created(topic) : "";
    return fmt::format("there is no topic {} ({}){}; `logarium topics create {}` creates it", topic,
                       obstacle, why, topic);
  };
  const auto done = retry(std::min(deadline_, Clock::now() + kTopicPatience), attempt, give_up);
  if (!done) return done.error();
  return count;
}

std::string Client::why_not_created(const std::string& topic) {
  constexpr Duration kPatience = seconds(1);
  auto request = std::make_shared<protocol::CreateTopicsRequest>();
  request->validate_only = true;
  request->topics.push_back({topic, -1, -1});
  const auto answer = response_of(protocol::ApiKey::kCreateTopics,
                                  wait_for({std::move(request), std::nullopt, kPatience}).get());
  if (!answer) return {};
  const auto& results = protocol::as<protocol::CreateTopicsResponse>(answer.value()).topics;
  if (results.empty() || results[0].error_code != ErrorCode::kInvalidReplicationFactor) return {};
  return ", and there are fewer brokers than default.replication.factor";
}

Result<std::vector<Offset>> Client::offsets_at(std::int64_t time, const std::string& topic,
                                               const std::vector<PartitionIndex>& partitions,
                                               std::int8_t isolation_level) {
  std::set<TopicPartition> asked;
  for (const PartitionIndex partition : partitions) asked.insert({topic, partition});
  const auto answer = ask(list_offsets_request(time, asked, isolation_level));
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

Result<Client::Ends> Client::ends_of(const std::set<TopicPartition>& partitions) {
  Ends ends;
  if (partitions.empty()) return ends;
  const auto result = wait_for({list_offsets_request(kAtEnd, partitions, 0), std::nullopt, left()});
  if (result == nullptr) return Error{interruption(reach(), target_)};
  // The client merges the leaders' responses into one with every partition, also after a timeout.
  for (const auto& topic : protocol::as<ListOffsetsResponse>(result->response).topics) {
    for (const auto& one : topic.partitions) {
      const TopicPartition partition{topic.name, PartitionIndex(one.partition_index)};
      if (one.error_code == ErrorCode::kNone) {
        ends.emplace(partition, Offset(one.offset));
      } else if (one.error_code == ErrorCode::kRequestTimedOut) {
        ends.emplace(partition, Error{"no leader responded " + within_timeout(target_)});
      } else {
        ends.emplace(partition, Error{std::string(name_of(one.error_code))});
      }
    }
  }
  return ends;
}

}  // namespace logarium::admin
