#include <catch2/catch_test_macros.hpp>
#include <set>
#include <utility>

#include "engine/client/assignor.hpp"
#include "engine/config/rules.hpp"
#include "tests/support/batches/json_batch.hpp"

namespace logarium::client {
namespace {

using Owned = std::vector<protocol::ConsumerTopicPartitions>;
constexpr AssignorKind kCooperative = AssignorKind::kCooperativeSticky;

// A member of a cooperative group in generation 3.
GroupMember owner(std::string id, std::vector<std::string> topics, Owned owned) {
  GroupMember out;
  out.id = std::move(id);
  out.subscription.topics = std::move(topics);
  out.subscription.owned_partitions = std::move(owned);
  out.subscription.generation_id = 3;
  return out;
}

TEST_CASE("cooperative: a partition changes its owner in two rounds") {
  const PartitionCounts topics{{"t", 4}};
  std::vector<GroupMember> members{owner("a", {"t"}, {{"t", {0, 1, 2, 3}}}), owner("b", {"t"}, {})};
  auto got = assign(kCooperative, members, topics);
  CHECK(got.at("a").assigned_partitions == Owned{{"t", {0, 1}}});
  CHECK(got.at("b").assigned_partitions.empty());

  members[0].subscription.owned_partitions = got.at("a").assigned_partitions;
  got = assign(kCooperative, members, topics);
  CHECK(got.at("a").assigned_partitions == Owned{{"t", {0, 1}}});
  CHECK(got.at("b").assigned_partitions == Owned{{"t", {2, 3}}});
}

TEST_CASE("the newer of two generations has the partition; of one generation neither has it") {
  const PartitionCounts topics{{"t", 4}};
  std::vector<GroupMember> members{owner("a", {"t"}, {{"t", {0, 1}}}),
                                   owner("b", {"t"}, {{"t", {1, 2}}})};
  auto got = assign(kCooperative, members, topics);
  CHECK(got.at("a").assigned_partitions == Owned{{"t", {0}}});  // and 1, once both gave it up
  CHECK(got.at("b").assigned_partitions == Owned{{"t", {2, 3}}});

  members[0].subscription.generation_id = 2;
  got = assign(kCooperative, members, topics);
  CHECK(got.at("a").assigned_partitions == Owned{{"t", {0, 3}}});
  CHECK(got.at("b").assigned_partitions == Owned{{"t", {1, 2}}});
}

TEST_CASE("with the rule off an old claim counts as much as a new one") {
  Rules off;
  off.switch_off(Rule::kNewestClaimCounts);
  const PartitionCounts topics{{"t", 4}};
  std::vector<GroupMember> members{owner("a", {"t"}, {{"t", {0, 1}}}),
                                   owner("b", {"t"}, {{"t", {2, 3}}})};
  CHECK(assign(kCooperative, members, topics, off).at("b").assigned_partitions ==
        assign(kCooperative, members, topics).at("b").assigned_partitions);
  // b was away, and a has had all since.
  members[0].subscription.owned_partitions = {{"t", {0, 1, 2, 3}}};
  members[1].subscription.generation_id = 2;
  const auto got = assign(kCooperative, members, topics, off);
  CHECK(got.at("a").assigned_partitions == Owned{{"t", {0, 1}}});
  CHECK(got.at("b").assigned_partitions == Owned{{"t", {2, 3}}});
  members[1].subscription.owned_partitions = {{"t", {0, 1}}};
  CHECK(assign(kCooperative, members, topics, off).at("b").assigned_partitions ==
        Owned{{"t", {0, 1}}});
  CHECK(assign(kCooperative, members, topics).at("b").assigned_partitions.empty());
}

TEST_CASE("user data has the bytes of the Java client") {
  const Owned owned{{"t", {0, 2}}};
  CHECK(subscription_user_data(AssignorKind::kSticky, owned, 7) ==
        test::unhex("0000000100017400000002000000000000000200000007"));
  CHECK(subscription_user_data(kCooperative, owned, 7) == test::unhex("00000007"));
  CHECK(subscription_user_data(kCooperative, {}, -1) == test::unhex("ffffffff"));
  CHECK_FALSE(subscription_user_data(AssignorKind::kSticky, {}, -1));
  CHECK_FALSE(subscription_user_data(AssignorKind::kRange, owned, 7));
}

// The Java client fails, or assigns partitions that do not exist.
TEST_CASE("partitions that a topic has no more are nobody's") {
  auto got =
      assign(kCooperative,
             {owner("a", {"t", "u"}, {{"t", {0, 4}}}), owner("b", {"t", "u"}, {{"u", {0, 1}}})},
             {{"t", 3}, {"u", 3}});
  CHECK(got.at("a").assigned_partitions == Owned{{"t", {0, 1}}, {"u", {2}}});
  CHECK(got.at("b").assigned_partitions == Owned{{"t", {2}}, {"u", {0, 1}}});
  got = assign(kCooperative,
               {owner("a", {"t"}, {{"t", {0, 4, -1}}}), owner("b", {"t", "u"}, {{"u", {1}}})},
               {{"t", 2}, {"u", 2}});
  CHECK(got.at("a").assigned_partitions == Owned{{"t", {0, 1}}});
  CHECK(got.at("b").assigned_partitions == Owned{{"u", {0, 1}}});
}

// The Java client fails.
TEST_CASE("a member of an earlier generation that cannot take anything back is passed over") {
  GroupMember late = owner("a", {}, {{"t", {0, 1}}});
  late.subscription.generation_id = 1;
  const auto got = assign(kCooperative,
                          {owner("b", {"t"}, {{"t", {0, 1, 2, 3}}}), owner("c", {"t"}, {}), late,
                           owner("d", {"t", "u"}, {})},
                          {{"t", 4}, {"u", 1}});
  CHECK(got.at("a").assigned_partitions.empty());
  CHECK(got.at("b").assigned_partitions.at(0).partitions.size() == 2);
}

// The Java client does not: it moves partitions to their earlier owner, who does not subscribe to
// them any more, and back.
TEST_CASE("balancing ends") {
  const auto every = [](std::int32_t from, std::int32_t step, std::int32_t end) {
    std::vector<std::int32_t> out;
    for (; from < end; from += step) out.push_back(from);
    return out;
  };
  GroupMember late = owner("xpmlij", {"c", "b"}, {{"a", every(2, 3, 28)}});
  late.subscription.generation_id = -1;
  std::vector<std::int32_t> most = every(0, 3, 28);
  for (const std::int32_t i : every(2, 3, 28)) most.push_back(i);
  std::vector<std::int32_t> others = every(0, 3, 28);
  for (const std::int32_t i : every(1, 3, 28)) others.push_back(i);
  const auto got = assign(
      kCooperative,
      {owner("xjgl", {"b"}, {{"b", every(0, 1, 33)}}), late, owner("kyhidh", {"a"}, {{"a", most}}),
       owner("tvfso", {"a"}, {{"a", every(2, 3, 28)}}),
       owner("nkssf", {"a", "a"}, {{"a", others}})},
      {{"a", 28}, {"b", 33}, {"c", 3}});
  std::set<std::pair<std::string, std::int32_t>> assigned;
  for (const auto& [id, assignment] : got) {
    for (const auto& topic : assignment.assigned_partitions) {
      for (const std::int32_t i : topic.partitions) CHECK(assigned.emplace(topic.topic, i).second);
    }
  }
  CHECK(assigned.size() > 28);
}

TEST_CASE("a thousand members share ten thousand partitions and keep them when one more joins") {
  PartitionCounts topics;
  std::vector<std::string> names;
  for (int i = 0; i < 100; ++i) {
    names.push_back("topic-" + std::to_string(i));
    topics[names.back()] = 100;
  }
  std::vector<GroupMember> members;
  for (int i = 0; i < 1000; ++i) {
    members.push_back(owner("member-" + std::to_string(i), names, {}));
  }
  const auto first = assign(kCooperative, members, topics);
  for (GroupMember& member : members) {
    member.subscription.owned_partitions = first.at(member.id).assigned_partitions;
  }
  members.push_back(owner("one more", names, {}));
  std::size_t revoked = 0;
  for (const auto& [id, assignment] : assign(kCooperative, members, topics)) {
    std::size_t count = 0;
    for (const auto& topic : assignment.assigned_partitions) count += topic.partitions.size();
    if (id != "one more") revoked += 10 - count;
  }
  CHECK(revoked == 9);
}

}  // namespace
}  // namespace logarium::client
