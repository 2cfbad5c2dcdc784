// Property G12. G2 finds a missed rebalance only if no other one follows it, and under chaos one
// mostly does. So the coordinator's state is read right after the requests that must change it.

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>

#include "engine/base/note_group.hpp"
#include "engine/group/coordinator.hpp"
#include "engine/metadata/image.hpp"
#include "engine/server/server_node.hpp"
#include "sim/checkers/base_checker.hpp"
#include "sim/checkers/group_judgement.hpp"
#include "sim/checkers/properties.hpp"
#include "sim/world/world.hpp"

namespace logarium::checkers {
namespace {

class GroupMembership final : public CheckerOf<GroupMembership> {
 public:
  [[nodiscard]] Property property() const override { return kMembershipFollowed; }
  [[nodiscard]] NoteSet interests() const override {
    return NoteSet::of<note::GroupCoordinatorLoaded>();
  }
  void on_note(const ClusterState&, const ClusterState::At& at, const Note&, Findings&) override {
    coordinators_.erase(at.node);
  }
  void on_exchange(const Exchange& e, Findings& findings) override {
    using namespace protocol;
    const ApiKey api = e.request.api();
    if (!e.is_immediate()) return;
    if (api == ApiKey::kJoinGroup && e.response != nullptr) {
      if (as<JoinGroupResponse>(*e.response).error_code == ErrorCode::kNone)
        check_join(e, findings);
    } else if (api == ApiKey::kConsumerGroupHeartbeat && e.response != nullptr) {
      if (as<ConsumerGroupHeartbeatResponse>(*e.response).error_code == ErrorCode::kNone)
        check_target(e, findings);
    } else if (api == ApiKey::kOffsetCommit && e.response == nullptr) {
      check_commit(e, findings);
    }
  }
  void audit(const ServerStep& step, const OpenRequests&, Findings& findings) override {
    if (step.server.groups() == nullptr) return;
    Known& known = coordinators_[step.at.node];
    const auto before = std::exchange(known.generations, {});
    known.targets_checked.clear();
    for (const auto& [index, shard] : step.server.groups()->shards()) {
      for (const auto& [id, group] : shard.groups()) {
        using State = group::Group::State;
        const bool completing = group.state() == State::kCompletingRebalance;
        if (shard.loading() || (!completing && group.state() != State::kStable)) continue;
        const std::pair key(group.number(), group.generation());
        const std::size_t size = known.generations[key] = group.members().size();
        findings.checked(kMembershipFollowed);
        if (!before.contains(key) || before.at(key) == size) continue;
        report(findings, step.at,
               {fmt::format("the members of group {} changed without a rebalance", id),
                fmt::format("{} members in generation {}", before.at(key), key.second),
                fmt::format("{} members", size)});
      }
    }
  }

 private:
  // Since the last audit of a coordinator.
  struct Known {
    std::map<std::pair<group::GroupNumber, std::int32_t>, std::size_t> generations;  // their sizes
    std::set<GroupRef> targets_checked;
  };

  // Null unless the server coordinates such a KIP-848 group with this member.
  static const group::ConsumerGroup* group_with_member(const Exchange& e, const auto& request) {
    const group::Shard* shard = shard_of(e, request.group_id);
    if (shard == nullptr || !shard->consumers().contains(request.group_id)) return nullptr;
    const group::ConsumerGroup& group = shard->consumers().at(request.group_id);
    return group.members().contains(request.member_id) ? &group : nullptr;
  }

  void check_join(const Exchange& e, Findings& findings) const {
    const auto& request = e.asked<protocol::JoinGroupRequest>();
    const group::Shard* shard = shard_of(e, request.group_id);
    if (shard == nullptr || !shard->groups().contains(request.group_id)) return;
    const group::Members& members = shard->groups().at(request.group_id).members();
    const auto number = members.find(request.member_id);
    if (!number) return;
    findings.checked(kMembershipFollowed);
    const auto same = [](const auto& a, const auto& b) {
      return a.name == b.name && a.metadata == b.metadata;
    };
    if (std::ranges::equal(members.at(*number).protocols, request.protocols, same)) return;
    report(findings, e.at,
           {fmt::format("group {} accepted a JoinGroup and ignored its subscription",
                        request.group_id),
            "a rebalance with the new subscription", "the member's former subscription"});
  }

  void check_target(const Exchange& e, Findings& findings) {
    const auto& request = e.asked<protocol::ConsumerGroupHeartbeatRequest>();
    const group::ConsumerGroup* group = group_with_member(e, request);
    if (group == nullptr || request.member_epoch < 0 ||
        !coordinators_[e.at.node].targets_checked.insert(group->ref()).second)
      return;
    std::map<Uuid, std::size_t> assigned;
    for (const auto& [id, member] : group->members()) {
      for (const PartitionRef& partition : member.target) ++assigned[partition.topic];
    }
    findings.checked(kMembershipFollowed);
    for (const std::string& name :
         group->members().at(request.member_id).about.subscribed_topic_names) {
      const metadata::Topic* topic = e.server.image()->topic(name);
      if (topic == nullptr || assigned[topic->id] == topic->partitions.size()) continue;
      return report(findings, e.at,
                    {fmt::format("the target assignment of group {} does not follow topic {}",
                                 request.group_id, name),
                     fmt::format("{} assigned partitions", topic->partitions.size()),
                     fmt::format("{}", assigned[topic->id])});
    }
  }

  void check_commit(const Exchange& e, Findings& findings) const {
    const auto& request = e.asked<protocol::OffsetCommitRequest>();
    const group::ConsumerGroup* group = group_with_member(e, request);
    if (group == nullptr) return;
    const group::Reading& reading = group->members().at(request.member_id).reading;
    const std::int32_t epoch = request.generation_id_or_member_epoch;
    findings.checked(kMembershipFollowed);
    for (const Note& note : e.event.effects->notes) {
      const auto* stored = note.get_if<note::OffsetCommitted>();
      if (stored == nullptr || epoch == reading.epoch) continue;
      if (epoch < reading.epoch &&
          reading.assignment_epoch(stored->partition).value_or(INT32_MAX) <= epoch)
        continue;
      return report(findings, e.at,
                    {fmt::format("group {} stored an offset of {} from another member epoch",
                                 request.group_id, name_of(stored->partition)),
                     fmt::format("epoch {}, or one since which the member has owned the partition",
                                 reading.epoch),
                     fmt::format("epoch {}", epoch)});
    }
  }

  std::map<NodeIndex, Known> coordinators_;
};

}  // namespace

std::unique_ptr<Checker> make_group_membership() { return std::make_unique<GroupMembership>(); }

}  // namespace logarium::checkers
