#include "sim/world/subjects.hpp"

#include <algorithm>
#include <memory>
#include <type_traits>

#include "engine/protocol/api_table.hpp"
#include "engine/protocol/error_response.hpp"
#include "engine/protocol/messages/add_offsets_to_txn.hpp"
#include "engine/protocol/messages/consumer_group_heartbeat.hpp"
#include "engine/protocol/messages/delete_records.hpp"
#include "engine/protocol/messages/fetch.hpp"
#include "engine/protocol/messages/find_coordinator.hpp"
#include "engine/protocol/messages/heartbeat.hpp"
#include "engine/protocol/messages/join_group.hpp"
#include "engine/protocol/messages/leave_group.hpp"
#include "engine/protocol/messages/list_offsets.hpp"
#include "engine/protocol/messages/metadata.hpp"
#include "engine/protocol/messages/offset_commit.hpp"
#include "engine/protocol/messages/offset_fetch.hpp"
#include "engine/protocol/messages/offset_for_leader_epoch.hpp"
#include "engine/protocol/messages/produce.hpp"
#include "engine/protocol/messages/sync_group.hpp"
#include "engine/protocol/messages/txn_offset_commit.hpp"

namespace logarium::world {
namespace {

using protocol::ApiKey;
using protocol::as;

// The last version in which a refused Fetch has the error in each partition.
constexpr std::int16_t kFetchWithEntries = 12;
// FindCoordinator's key_type of consumer groups.
constexpr std::int8_t kGroupKey = 0;

// ---- the same shape under different names: topics that hold partitions --------------------------

template <class M>
auto& topics_in(M& message) {
  if constexpr (requires { message.topic_data; }) {
    return message.topic_data;
  } else if constexpr (requires { message.responses; }) {
    return message.responses;
  } else {
    return message.topics;
  }
}

template <class T>
auto& partitions_in(T& topic) {
  if constexpr (requires { topic.partition_data; }) {
    return topic.partition_data;
  } else if constexpr (requires { topic.partition_responses; }) {
    return topic.partition_responses;
  } else {
    return topic.partitions;
  }
}

template <class T>
const std::string& name_in(const T& topic) {
  if constexpr (requires { topic.name; }) {
    return topic.name;
  } else {
    return topic.topic;
  }
}

template <class T>
Uuid id_in(const T& topic) {
  if constexpr (requires { topic.topic_id; }) {
    return topic.topic_id;
  } else {
    return kZeroUuid;
  }
}

template <class P>
std::int32_t index_in(const P& partition) {
  if constexpr (requires { partition.index; }) {
    return partition.index;
  } else if constexpr (requires { partition.partition_index; }) {
    return partition.partition_index;
  } else {
    return partition.partition;
  }
}

template <class Q, class R>
struct Api {
  using Request = Q;
  using Response = R;
};

// Calls `use` with the structs of an API of that shape; false for any other API.
template <class Use>
bool with_structs(std::int16_t api_key, Use&& use) {
  switch (static_cast<ApiKey>(api_key)) {
    case ApiKey::kProduce:
      return use(Api<protocol::ProduceRequest, protocol::ProduceResponse>{});
    case ApiKey::kFetch:
      return use(Api<protocol::FetchRequest, protocol::FetchResponse>{});
    case ApiKey::kListOffsets:
      return use(Api<protocol::ListOffsetsRequest, protocol::ListOffsetsResponse>{});
    case ApiKey::kOffsetCommit:
      return use(Api<protocol::OffsetCommitRequest, protocol::OffsetCommitResponse>{});
    case ApiKey::kTxnOffsetCommit:
      return use(Api<protocol::TxnOffsetCommitRequest, protocol::TxnOffsetCommitResponse>{});
    case ApiKey::kOffsetForLeaderEpoch:
      return use(
          Api<protocol::OffsetForLeaderEpochRequest, protocol::OffsetForLeaderEpochResponse>{});
    case ApiKey::kDeleteRecords:
      return use(Api<protocol::DeleteRecordsRequest, protocol::DeleteRecordsResponse>{});
    default:
      return false;
  }
}

bool only_reads(std::int16_t api_key) {
  const auto key = static_cast<ApiKey>(api_key);
  return key == ApiKey::kFetch || key == ApiKey::kListOffsets || key == ApiKey::kMetadata ||
         key == ApiKey::kOffsetForLeaderEpoch;
}

template <class M>
void add_subjects(const M& message, std::vector<Subject>& out) {
  for (const auto& topic : topics_in(message)) {
    for (const auto& partition : partitions_in(topic)) {
      out.push_back({name_in(topic), id_in(topic), index_in(partition)});
    }
  }
}

// Leaves out the partitions for which `goes` says so, and topics that have none left.
template <class M, class Goes>
void erase_partitions(M& message, Goes&& goes) {
  for (auto& topic : topics_in(message)) {
    std::erase_if(partitions_in(topic), [&](const auto& partition) {
      return goes(Subject{name_in(topic), id_in(topic), index_in(partition)});
    });
  }
  std::erase_if(topics_in(message), [](const auto& topic) { return partitions_in(topic).empty(); });
}

// Puts the entries of `errors` in the place of those that `response` has for the same partitions.
template <class R>
void overwrite(R& response, const R& errors) {
  auto& topics = topics_in(response);
  for (const auto& refused : topics_in(errors)) {
    const auto same = std::find_if(topics.begin(), topics.end(), [&](const auto& topic) {
      // A message that has not been through bytes may have both, and its answer only one.
      return (id_in(refused) != kZeroUuid && id_in(topic) == id_in(refused)) ||
             (!name_in(refused).empty() && name_in(topic) == name_in(refused));
    });
    if (same == topics.end()) {
      topics.push_back(refused);
      continue;
    }
    for (const auto& entry : partitions_in(refused)) {
      std::erase_if(partitions_in(*same),
                    [&](const auto& partition) { return index_in(partition) == index_in(entry); });
      partitions_in(*same).push_back(entry);
    }
  }
}

// A partition with an error has no leader; a topic with one has no partitions.
MessageRef metadata_with_error(const Message& message, const PartitionChoice& choice,
                               protocol::ErrorCode error) {
  auto response =
      std::make_shared<protocol::MetadataResponse>(as<protocol::MetadataResponse>(message));
  for (auto& topic : response->topics) {
    if (!choice.has_topic(topic.name.value_or(""), topic.topic_id)) continue;
    if (!choice.partition) {
      topic.error_code = error;
      topic.partitions.clear();
    }
    for (auto& partition : topic.partitions) {
      if (partition.partition_index != choice.partition) continue;
      partition.error_code = error;
      partition.leader_id = -1;
    }
  }
  return response;
}

std::vector<Subject> subjects_of_metadata(const Message& message) {
  std::vector<Subject> out;
  if (!protocol::is<protocol::MetadataRequest>(message)) return out;
  const auto& topics = as<protocol::MetadataRequest>(message).topics;
  if (!topics) return out;
  for (const auto& topic : *topics) out.push_back({topic.name.value_or(""), topic.topic_id, {}});
  return out;
}

std::vector<std::string> groups_asked_for(const protocol::FindCoordinatorRequest& request) {
  if (request.key_type != kGroupKey) return {};
  return request.coordinator_keys.empty() ? std::vector{request.key} : request.coordinator_keys;
}

std::vector<std::string> groups_asked_for(const protocol::OffsetFetchRequest& request) {
  if (request.groups.empty()) return {request.group_id};
  std::vector<std::string> out;
  for (const auto& group : request.groups) out.push_back(group.group_id);
  return out;
}

}  // namespace

bool PartitionChoice::has_topic(const std::string& name, Uuid id) const {
  return name.empty() ? std::find(ids.begin(), ids.end(), id) != ids.end() : name == topic;
}

bool PartitionChoice::has(const Subject& subject) const {
  const bool whole = !partition || !subject.partition;
  return has_topic(subject.topic, subject.id) && (whole || partition == subject.partition);
}

bool names_partitions(std::int16_t api_key) {
  return static_cast<ApiKey>(api_key) == ApiKey::kMetadata ||
         with_structs(api_key, [](auto) { return true; });
}

// An empty request names the group without a name.
bool names_groups(std::int16_t api_key) {
  const protocol::ApiEntry* api = protocol::find_api(static_cast<ApiKey>(api_key));
  return api != nullptr && !groups_of(*api->new_request()).empty();
}

std::vector<Subject> subjects_of(const Message& message) {
  std::vector<Subject> out = subjects_of_metadata(message);
  with_structs(message.api_key(), [&]<class A>(A) {
    if (protocol::is<typename A::Request>(message)) {
      add_subjects(as<typename A::Request>(message), out);
    } else {
      add_subjects(as<typename A::Response>(message), out);
    }
    return true;
  });
  return out;
}

bool is_about(const Message& message, const PartitionChoice& choice) {
  if (protocol::is<protocol::MetadataRequest>(message) &&
      !as<protocol::MetadataRequest>(message).topics) {
    return true;
  }
  const std::vector<Subject> subjects = subjects_of(message);
  return std::any_of(subjects.begin(), subjects.end(),
                     [&choice](const Subject& subject) { return choice.has(subject); });
}

std::vector<std::string> groups_of(const Message& request) {
  if (request.direction() != Message::Direction::kRequest) return {};
  switch (static_cast<ApiKey>(request.api_key())) {
    case ApiKey::kFindCoordinator:
      return groups_asked_for(as<protocol::FindCoordinatorRequest>(request));
    case ApiKey::kOffsetFetch:
      return groups_asked_for(as<protocol::OffsetFetchRequest>(request));
    case ApiKey::kJoinGroup:
      return {as<protocol::JoinGroupRequest>(request).group_id};
    case ApiKey::kSyncGroup:
      return {as<protocol::SyncGroupRequest>(request).group_id};
    case ApiKey::kHeartbeat:
      return {as<protocol::HeartbeatRequest>(request).group_id};
    case ApiKey::kLeaveGroup:
      return {as<protocol::LeaveGroupRequest>(request).group_id};
    case ApiKey::kConsumerGroupHeartbeat:
      return {as<protocol::ConsumerGroupHeartbeatRequest>(request).group_id};
    case ApiKey::kOffsetCommit:
      return {as<protocol::OffsetCommitRequest>(request).group_id};
    case ApiKey::kAddOffsetsToTxn:
      return {as<protocol::AddOffsetsToTxnRequest>(request).group_id};
    case ApiKey::kTxnOffsetCommit:
      return {as<protocol::TxnOffsetCommitRequest>(request).group_id};
    default:
      return {};
  }
}

MessageRef without(const MessageRef& request, const PartitionChoice& choice) {
  if (only_reads(request->api_key())) return request;
  MessageRef out;
  const bool known = with_structs(request->api_key(), [&]<class A>(A) {
    auto rest = std::make_shared<typename A::Request>(as<typename A::Request>(request));
    erase_partitions(*rest, [&choice](const Subject& subject) { return choice.has(subject); });
    if (!topics_in(*rest).empty()) out = std::move(rest);
    return true;
  });
  ENSURE(known);
  return out;
}

MessageRef with_error(const Message& response, const Frame& request, const PartitionChoice& choice,
                      std::int16_t error) {
  const auto code = static_cast<protocol::ErrorCode>(error);
  const auto key = static_cast<ApiKey>(response.api_key());
  if (key == ApiKey::kMetadata) return metadata_with_error(response, choice, code);
  const std::int16_t version = key == ApiKey::kFetch ? kFetchWithEntries : request.api_version;
  const MessageRef refusal = protocol::error_response(*request.body, version, code);
  MessageRef out;
  const bool known = with_structs(response.api_key(), [&]<class A>(A) {
    auto errors = as<typename A::Response>(refusal);
    erase_partitions(errors, [&choice](const Subject& subject) { return !choice.has(subject); });
    auto amended = std::make_shared<typename A::Response>(as<typename A::Response>(response));
    overwrite(*amended, errors);
    out = std::move(amended);
    return true;
  });
  ENSURE(known);
  return out;
}

}  // namespace logarium::world
