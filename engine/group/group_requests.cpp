// DescribeGroups, ListGroups and DeleteGroups.

#include <algorithm>
#include <cctype>
#include <utility>

#include "engine/base/ensure.hpp"
#include "engine/base/note_values.hpp"
#include "engine/group/authorized.hpp"
#include "engine/group/coordinator.hpp"
#include "engine/protocol/messages/delete_groups.hpp"
#include "engine/protocol/messages/list_groups.hpp"

namespace logarium::group {

using protocol::DeleteGroupsResponse;
using protocol::DescribeGroupsResponse;
using protocol::ListGroupsResponse;

namespace {

constexpr std::int16_t kGroupIdNotFoundFrom = 6;                          // KIP-1043
constexpr std::string_view kClassic = "classic", kConsumer = "consumer";  // types of groups
constexpr std::size_t kToldOfIdMax = 249;                                 // in a text

bool equal_but_for_case(std::string_view a, std::string_view b) {
  const auto lower = [](char c) { return std::tolower(static_cast<unsigned char>(c)); };
  return std::equal(a.begin(), a.end(), b.begin(), b.end(),
                    [&](char x, char y) { return lower(x) == lower(y); });
}

// No filter lets everything through.
bool admits(const std::vector<std::string>& filter, std::string_view value) {
  return filter.empty() || std::any_of(filter.begin(), filter.end(), [&](const std::string& one) {
           return equal_but_for_case(one, value);
         });
}

}  // namespace

void Coordinator::describe_groups(const Call& call) {
  const auto& request = protocol::as<protocol::DescribeGroupsRequest>(call.body);
  DescribeGroupsResponse response;
  for (const std::string& id : request.groups) {
    const Place place = place_of(id);
    const Group* group = place.shard == nullptr ? nullptr : place.shard->find(id);
    if (group != nullptr) {
      response.groups.push_back(group->described());
      continue;
    }
    auto& told = response.groups.emplace_back();
    told.group_id = id;
    told.error_code = place.error;
    if (place.shard == nullptr) continue;
    told.group_state = "Dead";
    if (call.version < kGroupIdNotFoundFrom) continue;
    told.error_code = ErrorCode::kGroupIdNotFound;
    const bool newer = place.shard->find_consumers(id) != nullptr;
    told.error_message = "Group " + id.substr(0, kToldOfIdMax) +
                         (newer ? " is not a classic group." : " not found.");
  }
  if (request.include_authorized_operations) allow_everything(response.groups);
  out_.answer(call.id, std::move(response));
  flush();
}

void Coordinator::list_groups(const Call& call) {
  const auto& request = protocol::as<protocol::ListGroupsRequest>(call.body);
  ListGroupsResponse response;
  for (const auto& [partition, shard] : shards_) {
    if (shard.loading()) return answer_error(call, ErrorCode::kCoordinatorLoadInProgress);
    const auto list = [&](const std::string& id, std::string_view state, std::string_view type,
                          std::string protocol_type) {
      if (!admits(request.states_filter, state) || !admits(request.types_filter, type)) return;
      response.groups.push_back(
          {id, std::move(protocol_type), std::string(state), std::string(type)});
    };
    for (const auto& [id, group] : shard.groups()) {
      list(id, name_of(group.state()), kClassic, group.protocol_type().value_or(std::string()));
    }
    for (const auto& [id, group] : shard.consumers()) {
      list(id, name_of(group.state()), kConsumer, std::string(kConsumer));
    }
  }
  out_.answer(call.id, std::move(response));
  flush();
}

// ---- delete -------------------------------------------------------------------------------------

// The groups of one request may live in several partitions: it is answered when the last of them
// is gone.
void Coordinator::delete_groups(StepContext& step, const Call& call) {
  const auto& request = protocol::as<protocol::DeleteGroupsRequest>(call.body);
  Deleting& deleting = deleting_[call.id];
  deleting.left = request.groups_names.size();
  for (const std::string& id : request.groups_names) deleting.results.emplace_back().group_id = id;
  for (std::size_t i = 0; i < request.groups_names.size(); ++i) {
    const std::string& id = request.groups_names[i];
    const DeletedGroup result{call.id, i, ErrorCode::kNone};
    const Place place = place_of(id);
    const Group* group = place.shard == nullptr ? nullptr : place.shard->find(id);
    const ConsumerGroup* newer = place.shard == nullptr ? nullptr : place.shard->find_consumers(id);
    const bool there = group != nullptr || newer != nullptr;
    const bool empty = group != nullptr ? group->state() == Group::State::kEmpty
                                        : newer != nullptr && newer->members().empty();
    if (!empty) {
      const ErrorCode missing = place.shard == nullptr ? place.error : ErrorCode::kGroupIdNotFound;
      out_.deleted.push_back({call.id, i, there ? ErrorCode::kNonEmptyGroup : missing});
      flush();
      continue;
    }
    Write write{{}, result};
    if (const OffsetTable::Offsets* offsets = place.shard->offsets().of(id)) {
      for (const auto& [partition, entry] : *offsets) {
        if (entry.exists()) forget(write, id, partition, note::ForgetCause::kDeleted);
      }
    }
    remove_group(write, *place.shard, id);
    out_.writes.push_back(std::move(write));
    flush(step, *place.shard);
  }
  if (request.groups_names.empty()) finish_deleting(call.id);
}

void Coordinator::remove_group(Write& write, Shard& shard, const std::string& id) {
  if (const ConsumerGroup* newer = shard.find_consumers(id)) {
    for (Change& change : newer->tombstones()) write.changes.push_back(std::move(change));
  } else {
    write.changes.push_back(GroupMetadataRecord{{id}, std::nullopt});
  }
}

void Coordinator::deleted(const DeletedGroup& group) {
  const auto at = deleting_.find(group.call);
  ENSURE(at != deleting_.end());
  at->second.results[group.index].error_code = group.error;
  if (--at->second.left == 0) finish_deleting(group.call);
}

void Coordinator::finish_deleting(CallId call) {
  const auto at = deleting_.find(call);
  auto response = std::make_shared<DeleteGroupsResponse>();
  response->results = std::move(at->second.results);
  deleting_.erase(at);
  events_.push_back(event::Answer{call, std::move(response)});
}

}  // namespace logarium::group
