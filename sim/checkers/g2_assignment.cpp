#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "engine/group/shard.hpp"
#include "engine/metadata/image.hpp"
#include "engine/protocol/consumer_protocol.hpp"
#include "engine/server/server_node.hpp"
#include "sim/checkers/foreign_server.hpp"
#include "sim/checkers/group_bounds.hpp"
#include "sim/checkers/group_judgement.hpp"
#include "sim/checkers/liveness.hpp"
#include "sim/checkers/properties.hpp"
#include "sim/world/world.hpp"

namespace logarium::checkers {
namespace {

// A member of either protocol.
struct Member {
  std::string id;
  std::vector<std::string> topics;  // that it reads, ascending
  std::vector<protocol::ConsumerTopicPartitions> assigned;
  std::map<std::string, std::size_t> counts;  // of partitions, by topic
  std::size_t total = 0;
};
struct Readers {
  std::string group;
  std::string assignor;
  std::vector<Member> members;
};

// Nothing when members speak of other things than subscriptions.
std::optional<Readers> readers_of(const group::Group& group) {
  const auto described = group.described();
  Readers readers{group.id(), described.protocol_data, {}};
  for (const auto& one : described.members) {
    const auto said = protocol::decode_subscription(one.member_metadata);
    const auto given = protocol::decode_assignment(one.member_assignment);
    if (!said || (!given && !one.member_assignment.empty())) return std::nullopt;
    Member& member = readers.members.emplace_back();
    member.id = one.member_id;
    member.topics = said.value().topics;
    std::sort(member.topics.begin(), member.topics.end());
    if (given) member.assigned = given.value().assigned_partitions;
  }
  return readers;
}

Readers readers_of(const group::ConsumerGroup& group, const metadata::Image& image,
                   const BrokerConfig& config) {
  const auto described =
      group.described(&image, group::default_assignor(config.group_consumer_assignors));
  Readers readers{group.id(), described.assignor_name, {}};
  for (const auto& one : described.members) {
    Member& member = readers.members.emplace_back();
    member.id = one.member_id;
    member.topics = group.topics_of(one.member_id, image);
    for (const auto& topic : one.assignment.topic_partitions) {
      member.assigned.push_back({topic.topic_name, topic.partitions});
    }
  }
  return readers;
}

// Property G2, read from the coordinator. In a stable group no partition has two owners, and each
// owner subscribes to it. That each has one, and that members have equally many, is so when the
// rebalances that follow each other (KIP-429) are over, and the leader has heard of new partitions.
class GroupAssignment final : public CheckerOf<GroupAssignment> {
 public:
  [[nodiscard]] Property property() const override { return kWholeAssignment; }
  void check_fully(const ClusterState& state, const world::World& world, const Moment& moment,
                   Findings& findings) override {
    if (state.groups().all().empty()) return;
    for (const Coordinated& one : coordinated(state, world)) {
      const metadata::ImageRef image = server_at(world, one.node)->image();
      if (image == nullptr) continue;
      for (const auto& [id, group] : one.shard.groups()) {
        if (group.state() != group::Group::State::kStable || !group.is_of_consumers()) continue;
        if (state.is_fuzzed(group_ref(id))) continue;  // its leader assigns at random
        if (auto readers = readers_of(group)) {
          check_group(state, world, moment, one.node, *std::move(readers), findings);
        }
      }
      for (const auto& [id, group] : one.shard.consumers()) {
        if (group.state() != group::ConsumerGroup::State::kStable) continue;
        check_group(state, world, moment, one.node,
                    readers_of(group, *image, *broker_config_at(world, one.node)), findings);
      }
    }
  }

 private:
  struct Case {
    const Readers& group;
    const metadata::Image& image;
    ClusterState::At at;
    bool settled = false;
    const world::World& world;
    const GroupState& told;
    const ClusterState& state;
  };

  void check_group(const ClusterState& state, const world::World& world, const Moment& moment,
                   NodeIndex node, Readers readers, Findings& findings) const {
    const GroupState* told = state.groups().find(group_ref(readers.group));
    if (told == nullptr) return;
    const metadata::ImageRef image = server_at(world, node)->image();
    findings.checked(kWholeAssignment);
    const Duration bound = GroupBounds::of(world, readers.group).rebalance;
    const Instant since =
        std::max({told->completed.time, told->changed, last_placed(state, *image, readers)});
    // Static members that have stopped keep their places until their sessions expire.
    const bool any_runs = std::ranges::any_of(
        told->members, [&](const GroupMember& one) { return state.node(one.node).up; });
    const bool settled = (moment.quiescent && any_runs) || overdue(moment, since, bound);
    check({readers, *image, moment_of(moment, node), settled, world, *told, state}, readers.members,
          findings);
  }

  // When the newest partition came to a topic that the group reads.
  static Instant last_placed(const ClusterState& state, const metadata::Image& image,
                             const Readers& group) {
    const auto reads = [&group](const std::string& topic) {
      return std::any_of(group.members.begin(), group.members.end(), [&](const Member& member) {
        return std::binary_search(member.topics.begin(), member.topics.end(), topic);
      });
    };
    Instant last{0};
    for (const PartitionState& partition : state.partitions()) {
      const metadata::Topic* topic = image.topic(partition.ref.topic);
      if (topic == nullptr || !reads(topic->name)) continue;
      if (partition.replicas.empty()) continue;
      last = std::max(last, partition.placed);
    }
    return last;
  }

  void check(const Case& c, std::vector<Member>& members, Findings& findings) const {
    std::map<TopicPartition, std::string> owners;
    for (Member& member : members) {
      for (const auto& topic : member.assigned) {
        if (!std::binary_search(member.topics.begin(), member.topics.end(), topic.topic)) {
          if (lacks_lost_records(property(), c.state, c.group.group, c.at.event, findings)) return;
          tell_group(c, findings,
                     "a member has partitions of a topic that it does not subscribe to",
                     "partitions of its subscribed topics", topic.topic + " for " + member.id);
          return;
        }
        member.counts[topic.topic] = topic.partitions.size();
        member.total += topic.partitions.size();
        for (const std::int32_t partition : topic.partitions) {
          const TopicPartition name{topic.topic, PartitionIndex(partition)};
          const auto [owner, fresh] = owners.try_emplace(name, member.id);
          if (fresh) continue;
          tell_group(c, findings, fmt::format("{} has two owners", to_string(name)), "one owner",
                     owner->second + " and " + member.id);
          return;
        }
      }
    }
    if (!c.settled) return;
    check_all_owned(c, members, owners, findings);
    check_balance(c, members, findings);
  }

  void check_all_owned(const Case& c, const std::vector<Member>& members,
                       const std::map<TopicPartition, std::string>& owners,
                       Findings& findings) const {
    for (const Member& member : members) {
      for (const std::string& name : member.topics) {
        const metadata::Topic* topic = c.image.topic(name);
        const std::size_t count = topic == nullptr ? 0 : topic->partitions.size();
        for (std::size_t i = 0; i < count; ++i) {
          const TopicPartition partition{name, PartitionIndex(static_cast<std::int32_t>(i))};
          if (owners.contains(partition)) continue;
          tell_group(
              c, findings, fmt::format("no member owns {}", to_string(partition)),
              "an owner for each partition of the subscribed topics",
              fmt::format("{} members without it{}", members.size(),
                          why_overlooked(c.world, &c.told, {topic->id, partition.partition})));
          return;
        }
      }
    }
  }

  // Members that read the same have equally many, but for one: of all partitions together, or with
  // the range assignor of each topic.
  void check_balance(const Case& c, const std::vector<Member>& members, Findings& findings) const {
    if (members.empty()) return;
    const bool equal = std::all_of(members.begin(), members.end(), [&](const Member& member) {
      return member.topics == members.front().topics;
    });
    if (!equal) return;
    const auto check_counts = [&](const std::string& of, auto&& count_of) {
      const auto [least, most] = std::minmax_element(
          members.begin(), members.end(),
          [&](const auto& a, const auto& b) { return count_of(a) < count_of(b); });
      if (count_of(*most) <= count_of(*least) + 1) return;
      tell_group(c, findings, "the assignment is not balanced",
                 fmt::format("{}: at most one more than any other member", of),
                 fmt::format("{} and {}", count_of(*least), count_of(*most)));
    };
    if (c.group.assignor != "range") {
      check_counts("all topics", [](const Member& member) { return member.total; });
      return;
    }
    for (const std::string& topic : members.front().topics) {
      check_counts(topic, [&topic](const Member& member) {
        const auto found = member.counts.find(topic);
        return found == member.counts.end() ? 0 : found->second;
      });
    }
  }

  void tell_group(const Case& c, Findings& findings, const std::string& what, std::string expected,
                  std::string seen) const {
    tell(property(), c.state, c.told.ref, c.at, findings,
         {fmt::format("group {}: {}", c.group.group, what), std::move(expected), std::move(seen)});
  }
};

}  // namespace

std::unique_ptr<Checker> make_group_assignment() { return std::make_unique<GroupAssignment>(); }

}  // namespace logarium::checkers
