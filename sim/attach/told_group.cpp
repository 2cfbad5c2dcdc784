// What coordinators say of a group, in one form for both protocols.

#include <array>
#include <string_view>
#include <utility>

#include "engine/base/note_values.hpp"
#include "engine/protocol/consumer_protocol.hpp"
#include "sim/attach/groups_observer.hpp"

namespace logarium::attach {
namespace {

std::optional<note::GroupState> state_named(std::string_view name) {
  using note::GroupState;
  static constexpr std::array<std::pair<std::string_view, GroupState>, 7> kStates = {{
      {"Empty", GroupState::kEmpty},
      {"PreparingRebalance", GroupState::kPreparingRebalance},
      {"CompletingRebalance", GroupState::kCompletingRebalance},
      {"Stable", GroupState::kStable},
      {"Dead", GroupState::kDead},
      {"Assigning", GroupState::kAssigning},
      {"Reconciling", GroupState::kReconciling},
  }};
  for (const auto& [word, state] : kStates) {
    if (word == name) return state;
  }
  return std::nullopt;
}

template <class Topics, class Name>
std::set<TopicPartition> partitions_in(const Topics& topics, Name&& name_of) {
  std::set<TopicPartition> out;
  for (const auto& topic : topics) {
    for (const std::int32_t partition : topic.partitions) {
      out.insert({name_of(topic), PartitionIndex(partition)});
    }
  }
  return out;
}

}  // namespace

std::optional<ToldGroup> told_group(const protocol::DescribeGroupsResponse::DescribedGroup& group) {
  const auto state = state_named(group.group_state);
  if (group.error_code != protocol::ErrorCode::kNone || !state) return std::nullopt;
  if (*state == note::GroupState::kDead) return std::nullopt;
  ToldGroup out;
  out.name = group.group_id;
  out.state = *state;
  out.tells_partitions = !note::rebalances(*state);
  for (const auto& member : group.members) {
    ToldMember& one = out.members.emplace_back();
    one.id = member.member_id;
    one.client_id = member.client_id;
    // Groups of other programs (Kafka Connect) have assignments of their own.
    if (group.protocol_type != protocol::kConsumerProtocolType) continue;
    const auto assignment = protocol::decode_assignment(member.member_assignment);
    if (!assignment) continue;
    one.partitions = partitions_in(assignment.value().assigned_partitions,
                                   [](const auto& topic) { return topic.topic; });
  }
  return out;
}

std::optional<ToldGroup> told_group(
    const protocol::ConsumerGroupDescribeResponse::DescribedGroup& group) {
  const auto state = state_named(group.group_state);
  if (group.error_code != protocol::ErrorCode::kNone || !state) return std::nullopt;
  ToldGroup out;
  out.name = group.group_id;
  out.state = *state;
  out.generation = Generation(group.group_epoch);
  for (const auto& member : group.members) {
    out.members.push_back({member.member_id, member.client_id,
                           partitions_in(member.assignment.topic_partitions,
                                         [](const auto& topic) { return topic.topic_name; })});
  }
  return out;
}

}  // namespace logarium::attach
