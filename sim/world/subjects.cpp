#include "sim/world/subjects.hpp"

#include <algorithm>
#include <memory>
#include <utility>

#include "engine/protocol/api_list.hpp"
#include "engine/protocol/error_response.hpp"
#include "engine/protocol/messages/delete_records.hpp"
#include "engine/protocol/messages/fetch.hpp"
#include "engine/protocol/messages/list_offsets.hpp"
#include "engine/protocol/messages/metadata.hpp"
#include "engine/protocol/messages/offset_commit.hpp"
#include "engine/protocol/messages/offset_for_leader_epoch.hpp"
#include "engine/protocol/messages/produce.hpp"
#include "engine/protocol/messages/txn_offset_commit.hpp"
#include "engine/protocol/topic_lists.hpp"

namespace logarium::world {
namespace {

using protocol::ApiKey;
using protocol::as;
using protocol::FaultFilter;
using protocol::id_in, protocol::index_in, protocol::name_in;
using protocol::partitions_in, protocol::topics_in;

// The last version in which a refused Fetch has the error in each partition.
constexpr std::int16_t kFetchWithEntries = 12;

enum class RequestAccess : std::uint8_t { kReads, kWrites };

template <class Q, class R, RequestAccess access>
struct Api {
  using Request = Q;
  using Response = R;
  static constexpr bool kOnlyReads = access == RequestAccess::kReads;
};

// Calls `use` with the structs of an API whose request and response both list partitions; false
// for any other API.
template <class Use>
bool with_structs(std::int16_t api_key, Use&& use) {
  using protocol::PartitionFilterApi;
  constexpr auto kReads = RequestAccess::kReads, kWrites = RequestAccess::kWrites;
  switch (static_cast<PartitionFilterApi>(api_key)) {
    case PartitionFilterApi::kProduce:
      return use(Api<protocol::ProduceRequest, protocol::ProduceResponse, kWrites>{});
    case PartitionFilterApi::kFetch:
      return use(Api<protocol::FetchRequest, protocol::FetchResponse, kReads>{});
    case PartitionFilterApi::kListOffsets:
      return use(Api<protocol::ListOffsetsRequest, protocol::ListOffsetsResponse, kReads>{});
    case PartitionFilterApi::kOffsetCommit:
      return use(Api<protocol::OffsetCommitRequest, protocol::OffsetCommitResponse, kWrites>{});
    case PartitionFilterApi::kTxnOffsetCommit:
      return use(
          Api<protocol::TxnOffsetCommitRequest, protocol::TxnOffsetCommitResponse, kWrites>{});
    case PartitionFilterApi::kOffsetForLeaderEpoch:
      return use(Api<protocol::OffsetForLeaderEpochRequest, protocol::OffsetForLeaderEpochResponse,
                     kReads>{});
    case PartitionFilterApi::kDeleteRecords:
      return use(Api<protocol::DeleteRecordsRequest, protocol::DeleteRecordsResponse, kWrites>{});
    case PartitionFilterApi::kMetadata:  // its request lists topics only
      break;
  }
  return false;
}

bool has_filter(std::int16_t api_key, FaultFilter filter) {
  const protocol::ApiEntry* api = protocol::find_api(static_cast<ApiKey>(api_key));
  return api != nullptr &&
         (api->fault_filter == filter || api->fault_filter == FaultFilter::kPartitionAndGroup);
}

protocol::TouchedResources topics_named_by(const Message& message) {
  protocol::TouchedResources out;
  if (!names_partitions(message.api_key())) return out;
  if (message.direction() == Message::Direction::kRequest) return protocol::touched_by(message);
  with_structs(message.api_key(), [&]<class A>(A) {
    protocol::add_topics(topics_in(as<typename A::Response>(message)), out);
    return true;
  });
  return out;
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

}  // namespace

bool PartitionChoice::has_topic(const std::string& name, Uuid id) const {
  if (topic.empty()) return true;
  return name.empty() ? std::find(ids.begin(), ids.end(), id) != ids.end() : name == topic;
}

bool PartitionChoice::has(const Subject& subject) const {
  const bool whole = !partition || !subject.partition;
  return has_topic(subject.topic, subject.id) && (whole || partition == subject.partition);
}

bool names_partitions(std::int16_t api_key) { return has_filter(api_key, FaultFilter::kPartition); }

bool names_groups(std::int16_t api_key) { return has_filter(api_key, FaultFilter::kGroup); }

std::vector<Subject> subjects_of(const Message& message) { return topics_named_by(message).topics; }

bool is_about(const Message& message, const PartitionChoice& choice) {
  const protocol::TouchedResources named = topics_named_by(message);
  return named.all_topics ||
         std::any_of(named.topics.begin(), named.topics.end(),
                     [&choice](const Subject& subject) { return choice.has(subject); });
}

std::vector<std::string> groups_of(const Message& request) {
  if (request.direction() != Message::Direction::kRequest) return {};
  if (!names_groups(request.api_key())) return {};
  return protocol::touched_by(request).groups;
}

MessageRef without(const MessageRef& request, const PartitionChoice& choice) {
  if (protocol::is<protocol::MetadataRequest>(*request)) return request;
  MessageRef out;
  const bool known = with_structs(request->api_key(), [&]<class A>(A) {
    if constexpr (A::kOnlyReads) {
      out = request;
    } else {
      auto rest = std::make_shared<typename A::Request>(as<typename A::Request>(request));
      erase_partitions(*rest, [&choice](const Subject& subject) { return choice.has(subject); });
      if (!topics_in(*rest).empty()) out = std::move(rest);
    }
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
