#include "sim/checkers/member_steps.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "engine/metadata/image.hpp"
#include "engine/protocol/consumer_protocol.hpp"
#include "engine/server/server_node.hpp"
#include "sim/checkers/member_exchange.hpp"

namespace logarium::checkers {
namespace {

bool claims(const group::Reading& reading, PartitionRef partition) {
  return std::ranges::binary_search(reading.assigned, partition) ||
         std::ranges::binary_search(reading.revoking, partition);
}

std::set<PartitionRef> owned_in(const Exchange& e, const protocol::JoinGroupRequest& request) {
  std::set<PartitionRef> out;
  if (request.protocols.empty()) return out;
  const auto told = protocol::decode_subscription(request.protocols.front().metadata);
  if (!told) return out;
  for (const auto& one : told.value().owned_partitions) {
    const metadata::Topic* topic = e.server.image()->topic(one.topic);
    for (const std::int32_t index : one.partitions) {
      if (topic != nullptr) out.insert({topic->id, PartitionIndex(index)});
    }
  }
  return out;
}

// A partition stays with its member until a request no longer lists it.
std::optional<Words> check_released(const std::string& group, const std::set<PartitionRef>& owned,
                                    const group::Reading& before, const group::Reading& now) {
  for (const PartitionRef partition : owned) {
    if (!claims(before, partition) || claims(now, partition)) continue;
    return Words{fmt::format("group {} released {} while a member reported that it owns it", group,
                             name_of(partition)),
                 "the partition is assigned or being revoked", "it is free for another member"};
  }
  return std::nullopt;
}

std::optional<Words> check_acquired(const group::ConsumerGroup& group, const std::string& id,
                                    const group::Reading& before) {
  for (const PartitionRef partition : group.members().at(id).reading.assigned) {
    if (claims(before, partition)) continue;
    for (const auto& [other, member] : group.members()) {
      if (other == id || member.is_classic() || !claims(member.reading, partition)) continue;
      return Words{fmt::format("group {} assigned {} before its owner had revoked it", group.id(),
                               name_of(partition)),
                   "one member with the partition", "two"};
    }
  }
  return std::nullopt;
}

// A member whose last response was lost repeats its previous epoch, and owns nothing new. That
// does not hold for a static member that has left, whose epoch is negative.
bool has_valid_epoch(const Exchange& e, const group::Reading& stored) {
  const MemberRequest request = member_requests(*e.request.frame.body).front();
  return request.epoch == stored.epoch ||
         (request.epoch == stored.previous_epoch && request.epoch < stored.epoch && request.owned &&
          std::ranges::includes(stored.assigned, *request.owned));
}

}  // namespace

// Removing a member starts a new group epoch, unless a static member replaces it.
std::optional<Words> MemberSteps::check_instance(Group& known, const group::ConsumerGroup& group,
                                                 const std::string& id) {
  const group::ConsumerMember& member = group.members().at(id);
  if (!member.about.instance_id) return std::nullopt;
  const auto [holder, epoch] =
      std::exchange(known.holders[*member.about.instance_id], {id, group.epoch()});
  const auto former = known.members.find(holder);
  if (epoch != group.epoch() || group.members().contains(holder) || former == known.members.end() ||
      former->second.reading.epoch == group::kLeavesForAWhile)
    return std::nullopt;
  return Words{fmt::format("group {} replaced a static member that had not left", group.id()),
               "UNRELEASED_INSTANCE_ID", "a new member with its instance id"};
}

std::optional<Words> MemberSteps::classic_member_joins(const Exchange& e,
                                                       const group::ConsumerGroup* group) {
  const auto& request = e.asked<protocol::JoinGroupRequest>();
  // It may take over an id or an instance id.
  groups_.erase(request.group_id);
  if (e.response != nullptr) return std::nullopt;
  auto& members = classic_[request.group_id];
  if (group == nullptr || !queued_.empty() || members.size() > 2 * group->members().size())
    members.clear();
  if (group == nullptr) return std::nullopt;
  const group::Reading& now = group->members().at(request.member_id).reading;
  const group::Reading before = std::exchange(members[request.member_id], now);
  if (before.epoch != now.epoch && before.epoch != now.previous_epoch) return std::nullopt;
  return check_released(group->id(), owned_in(e, request), before, now);
}

std::optional<Words> MemberSteps::arrived(const Exchange& e, const group::ConsumerGroup& group) {
  if (!queued_.empty()) groups_.clear(), classic_.clear();
  std::erase_if(queued_, [&e](ConnectionId one) { return !e.server.has_queued_requests(one); });
  const auto& request = e.asked<protocol::ConsumerGroupHeartbeatRequest>();
  const group::ConsumerMember& member = group.members().at(request.member_id);
  if (member.is_classic()) return std::nullopt;
  Group& known = groups_[request.group_id];
  if (known.number != group.number() || known.members.size() > 2 * group.members().size())
    known = {group.number(), {}, {}};
  Member& last = known.members[request.member_id];
  last.event = e.at.event;
  last.changed = false;
  const bool same_epoch = std::exchange(last.group_epoch, group.epoch()) == group.epoch();
  if (const auto& topics = member.about.subscribed_topic_names; topics != last.topics) {
    const std::vector<std::string> former = std::exchange(last.topics, topics);
    if (same_epoch &&
        std::set(former.begin(), former.end()) != std::set(topics.begin(), topics.end()))
      return Words{fmt::format("group {} ignored a member's new subscription", group.id()),
                   "a new group epoch", fmt::format("still epoch {}", group.epoch())};
  }
  const group::Reading& now = member.reading;
  if (last.reading == now) return check_instance(known, group, request.member_id);
  const group::Reading before = std::exchange(last.reading, now);
  if (auto wrong = check_acquired(group, request.member_id, before)) return wrong;
  if (request.member_epoch > 0 && before.epoch > 0) {
    last.changed = before.assigned != now.assigned;
    const auto owned = member_requests(request).front().owned.value_or(std::set<PartitionRef>{});
    if (auto wrong = check_released(group.id(), owned, before, now)) return wrong;
    for (const PartitionRef partition : before.assigned) {
      const auto since = before.assignment_epoch(partition), seen = now.assignment_epoch(partition);
      if (!since || !seen || since == seen) continue;
      return Words{fmt::format("group {} forgot since when a member owns {}", group.id(),
                               name_of(partition)),
                   fmt::format("assignment epoch {}", *since), fmt::format("{}", *seen)};
    }
  }
  return check_instance(known, group, request.member_id);
}

std::optional<Words> MemberSteps::answered(const Exchange& e, const group::ConsumerGroup& group) {
  const auto& request = e.asked<protocol::ConsumerGroupHeartbeatRequest>();
  const auto& members = groups_[request.group_id].members;
  const auto last = members.find(request.member_id);
  if (request.member_epoch < 0 || last == members.end() || last->second.event != e.request.arrived)
    return std::nullopt;
  const MemberResponse told = member_response(MemberRequest::Kind::kConsumerHeartbeat, *e.response);
  const group::Reading& stored = last->second.reading;
  if (told.error == protocol::ErrorCode::kFencedMemberEpoch && has_valid_epoch(e, stored))
    return Words{fmt::format("group {} fenced a member with a valid epoch", group.id()),
                 fmt::format("success for epoch {}", request.member_epoch), "FENCED_MEMBER_EPOCH"};
  const bool informed = told.assigned ? std::ranges::equal(*told.assigned, stored.assigned)
                                      : !last->second.changed && request.member_epoch > 0;
  if (told.error != protocol::ErrorCode::kNone || (informed && told.epoch == stored.epoch))
    return std::nullopt;
  const auto text = [](std::int32_t epoch, const auto& partitions) {
    std::string out = fmt::format("epoch {} with {} partitions", epoch, partitions.size());
    for (const PartitionRef partition : partitions) out += ", " + name_of(partition);
    return out;
  };
  return Words{fmt::format("group {} did not send a member its current assignment", group.id()),
               text(stored.epoch, stored.assigned),
               told.assigned ? text(told.epoch, *told.assigned)
                             : fmt::format("epoch {} and no assignment", told.epoch)};
}

}  // namespace logarium::checkers
