#include "engine/group/protocol_change.hpp"

#include <algorithm>
#include <utility>

#include "engine/base/mark.hpp"
#include "engine/group/consumer_draft.hpp"
#include "engine/metadata/image.hpp"
#include "engine/protocol/codec/prefixed.hpp"

namespace logarium::group {

PartitionSet by_id(const std::vector<protocol::ConsumerTopicPartitions>& topics,
                   const metadata::Image* image) {
  PartitionSet partitions;
  for (const auto& one : topics) {
    const metadata::Topic* topic = image == nullptr ? nullptr : image->topic(one.topic);
    if (topic == nullptr) continue;
    for (const std::int32_t number : one.partitions) {
      partitions.push_back({topic->id, PartitionIndex(number)});
    }
  }
  tidy(partitions);
  return partitions;
}

std::vector<protocol::ConsumerTopicPartitions> by_name(const PartitionSet& partitions,
                                                       const metadata::Image* image) {
  std::vector<protocol::ConsumerTopicPartitions> topics;
  for (auto& stored : to_topics<StoredPartitions>(partitions)) {
    const metadata::Topic* topic = image == nullptr ? nullptr : image->topic(stored.topic_id);
    if (topic != nullptr) topics.push_back({topic->name, std::move(stored.partitions)});
  }
  return topics;
}

Bytes assignment_for(const Bytes& subscription, const PartitionSet& partitions,
                     const metadata::Image* image) {
  constexpr protocol::VersionRange kKnown = protocol::ConsumerProtocolAssignment::kVersions;
  const std::int16_t version = protocol::prefix_of(subscription).value_or(kKnown.min);
  protocol::ConsumerProtocolAssignment assignment;
  assignment.assigned_partitions = by_name(partitions, image);
  return protocol::encode_assignment(assignment, std::clamp(version, kKnown.min, kKnown.max));
}

// ---- to the newer protocol ----------------------------------------------------------------------

std::optional<std::string_view> upgrade_obstacle(const Scene& scene, const Group& classic) {
  if (!scene.config.may_upgrade) return "group.consumer.migration.policy does not allow it";
  if (!classic.is_of_consumers()) return "its members are not consumers";
  // Subscriptions are read when the first rebalance has chosen a protocol.
  if (classic.protocol() && !classic.subscriptions_known()) return "a subscription is malformed";
  if (classic.members().size() > static_cast<std::size_t>(scene.config.consumer_size_max)) {
    return "it has more members than group.consumer.max.size";
  }
  for (const auto& [number, member] : classic.members().all()) {
    if (member.assignment.empty()) continue;
    const auto assignment = protocol::decode_assignment(member.assignment);
    if (!assignment) return "an assignment is malformed";
    const std::optional<Bytes>& user_data = assignment.value().user_data;
    if (user_data && !user_data->empty()) return "the user data of its assignor would be lost";
  }
  return std::nullopt;
}

namespace {

MemberValue about(const Member& member, const std::string& protocol) {
  MemberValue value;
  value.instance_id = member.instance_id;
  value.client_id = member.client_id;
  value.client_host = member.client_host;
  value.rebalance_timeout_ms = member.rebalance_timeout_ms;
  if (const auto told = protocol::decode_subscription(member.metadata(protocol))) {
    value.subscribed_topic_names = told.value().topics;
    value.rack_id = told.value().rack_id;
  }
  ClassicMemberValue& classic = value.classic_member_metadata.emplace();
  classic.session_timeout_ms = member.session_timeout_ms;
  for (const MemberProtocol& one : member.protocols) {
    classic.supported_protocols.push_back({one.name, one.metadata});
  }
  return value;
}

}  // namespace

std::vector<Change> in_newer_protocol(const Scene& scene, const Group& classic) {
  const std::string protocol = classic.protocol().value_or(std::string());
  std::vector<Change> changes{GroupMetadataRecord{{classic.id()}, std::nullopt}};
  if (classic.members().empty()) return changes;
  MARK("group: a group changes to the KIP-848 protocol");
  for (const auto& [number, member] : classic.members().all()) {
    Reading reading;
    reading.epoch = reading.previous_epoch = classic.generation();
    if (const auto told = protocol::decode_assignment(member.assignment)) {
      reading.assigned = by_id(told.value().assigned_partitions, scene.image);
    }
    changes.push_back(MemberRecord{{classic.id(), member.id}, about(member, protocol)});
    changes.push_back(stored_target(classic.id(), member.id, reading.assigned));
    changes.push_back(stored(classic.id(), member.id, reading));
  }
  GroupEpochValue epoch;
  epoch.epoch = classic.generation();
  changes.push_back(GroupEpochRecord{{classic.id()}, epoch});
  TargetEpochValue target;
  target.assignment_epoch = classic.generation();
  changes.push_back(TargetEpochRecord{{classic.id()}, target});
  return changes;
}

// ---- to the classic protocol --------------------------------------------------------------------

std::vector<RemainingMember> members_except(const ConsumerGroup& group,
                                            const std::set<std::string>& gone) {
  std::vector<RemainingMember> members;
  for (const auto& [id, member] : group.members()) {
    if (!gone.contains(id)) members.push_back({id, member.about, member.target});
  }
  return members;
}

bool may_become_classic(const Scene& scene, const std::vector<RemainingMember>& members) {
  return scene.config.may_downgrade && !members.empty() &&
         members.size() <= static_cast<std::size_t>(scene.config.size_max) &&
         std::all_of(members.begin(), members.end(), [](const RemainingMember& member) {
           return member.about.classic_member_metadata.has_value();
         });
}

namespace {

using Protocols = std::vector<ClassicMemberValue::Protocol>;

const ClassicMemberValue::Protocol* find(const Protocols& protocols, const std::string& name) {
  const auto at = std::find_if(protocols.begin(), protocols.end(),
                               [&name](const auto& one) { return one.name == name; });
  return at == protocols.end() ? nullptr : &*at;
}

// The first that all of them support: whoever joined was asked for one.
std::string common_protocol(const std::vector<RemainingMember>& members) {
  for (const auto& one : members.front().about.classic_member_metadata->supported_protocols) {
    const auto supports = [&one](const RemainingMember& member) {
      return find(member.about.classic_member_metadata->supported_protocols, one.name) != nullptr;
    };
    if (std::all_of(members.begin(), members.end(), supports)) return one.name;
  }
  return {};
}

}  // namespace

GroupMetadataRecord in_classic_protocol(const Scene& scene, const ConsumerGroup& group,
                                        const std::vector<RemainingMember>& members) {
  GroupMetadataValue value;
  value.protocol_type = std::string(protocol::kConsumerProtocolType);
  value.generation = group.epoch();
  value.protocol = common_protocol(members);
  value.current_state_timestamp = scene.step.wall().unix_ms();
  value.leader = members.front().id;
  for (const RemainingMember& member : members) {
    const ClassicMemberValue& classic = *member.about.classic_member_metadata;
    const auto* protocol = find(classic.supported_protocols, *value.protocol);
    GroupMetadataValue::MemberMetadata& one = value.members.emplace_back();
    one.member_id = member.id;
    one.group_instance_id = member.about.instance_id;
    one.client_id = member.about.client_id;
    one.client_host = member.about.client_host;
    one.rebalance_timeout = member.about.rebalance_timeout_ms;
    one.session_timeout = classic.session_timeout_ms;
    if (protocol != nullptr) one.subscription = protocol->metadata;
    one.assignment = assignment_for(one.subscription, member.target, scene.image);
  }
  return {{group.id()}, std::move(value)};
}

}  // namespace logarium::group
