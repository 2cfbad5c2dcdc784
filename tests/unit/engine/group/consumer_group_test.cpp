// Groups of the newer protocol (KIP-848) as their members see them.

#include <catch2/catch_test_macros.hpp>
#include <catch2/generators/catch_generators.hpp>

#include "engine/base/note_group.hpp"
#include "engine/protocol/messages/consumer_group_describe.hpp"
#include "engine/protocol/messages/consumer_group_heartbeat.hpp"
#include "engine/protocol/messages/delete_groups.hpp"
#include "engine/protocol/messages/list_groups.hpp"
#include "tests/unit/engine/group/house.hpp"
#include "tests/unit/engine/group/reader.hpp"

namespace logarium::group {
namespace {

using protocol::ConsumerGroupDescribeResponse;

ConsumerGroupDescribeResponse::DescribedGroup described(House& house) {
  auto request = std::make_shared<protocol::ConsumerGroupDescribeRequest>();
  request->group_ids = {"readers"};
  return house.answer<ConsumerGroupDescribeResponse>(house.ask(std::move(request), 1))
      ->groups.at(0);
}

std::string state(House& house) { return described(house).group_state; }

}  // namespace

TEST_CASE("the first consumer gets all partitions with its first heartbeat") {
  House house;
  house.grow("orders", 4);
  Reader a(house, "a");
  REQUIRE(a.join() == ErrorCode::kNone);
  CHECK(a.epoch() == 1);
  CHECK(a.owned() == Numbers{0, 1, 2, 3});
  CHECK(state(house) == "Stable");
  const auto completed = house.notes<note::RebalanceCompleted>();
  REQUIRE(completed.size() == 1);
  CHECK(completed[0].generation == Generation(1));
}

TEST_CASE("a group rebalances when a static member returns with another assignor") {
  House house;
  Reader a(house, "a");
  a.instance = "static";
  const auto epoch_with = [&a](const std::string& assignor) {
    a.leave(kLeavesForAWhile);
    a.assignor = assignor;
    REQUIRE(a.join() == ErrorCode::kNone);
    return a.epoch();
  };
  a.join();
  CHECK(epoch_with("uniform") == 1);  // the default
  CHECK(epoch_with("range") == 2);
}

TEST_CASE("a member is described with a partition until it has revoked it") {
  House house;
  Reader a(house, "a");
  a.join();
  a.want({});
  a.tell_all();
  CHECK(described(house).members.at(0).assignment.topic_partitions.size() == 1);
  a.beat();
  CHECK(described(house).members.at(0).assignment.topic_partitions.empty());
}

TEST_CASE("a partition is given to another member when the first has given it up") {
  House house;
  house.grow("orders", 4);
  Reader a(house, "a"), b(house, "b");
  a.join();
  REQUIRE(b.join() == ErrorCode::kNone);
  CHECK(b.epoch() == 2);
  CHECK(b.owned().empty());
  CHECK(state(house) == "Reconciling");
  // It hears what it has to give up, in its old epoch.
  a.beat();
  CHECK(a.epoch() == 1);
  CHECK(a.owned().size() == 2);
  b.beat();
  CHECK(b.owned().empty());
  house.pass(seconds(1));
  a.beat();  // tells that it did
  CHECK(a.epoch() == 2);
  b.beat();
  CHECK(b.owned().size() == 2);
  CHECK(state(house) == "Stable");
  for (const std::int32_t number : a.owned()) CHECK_FALSE(b.owned().contains(number));
  const auto completed = house.notes<note::RebalanceCompleted>();
  CHECK(completed.back().slowest == member_ref("a"));
}

TEST_CASE("a rebalance that is committed after its group was deleted is not reported") {
  House house;
  house.hold_commits();
  Reader a(house, "a");
  auto join = a.begin();
  join->rebalance_timeout_ms = 60'000;
  join->subscribed_topic_names = {"orders"};
  join->topic_partitions.emplace();
  house.ask(std::move(join), 1);
  auto leave = a.begin();
  leave->member_epoch = -1;
  house.ask(std::move(leave), 1);
  const bool deleted = GENERATE(false, true);
  if (deleted) {
    auto request = std::make_shared<protocol::DeleteGroupsRequest>();
    request->groups_names = {"readers"};
    house.ask(std::move(request), 2);
  }
  house.commit_all();
  CHECK(house.notes<note::RebalanceCompleted>().size() == (deleted ? 0 : 1));
}

TEST_CASE("a consumer that does not name itself gets an id") {
  House house;
  Reader a(house, "");
  auto request = a.begin();
  request->rebalance_timeout_ms = 60'000;
  request->subscribed_topic_names = std::vector<std::string>{"orders"};
  const auto* answer = house.answer<ConsumerGroupHeartbeatResponse>(house.ask(request, 0));
  CHECK(answer->member_epoch == 1);
  REQUIRE(answer->member_id);
  CHECK(answer->member_id->size() == 22);
}

TEST_CASE("who does not give its partitions up in time is expelled") {
  House house;
  house.grow("orders", 2);
  Reader a(house, "a"), b(house, "b");
  a.join();
  b.join();
  a.stubborn = true;
  for (int i = 0; i < 13; ++i) {
    house.pass(seconds(5));
    b.beat();
    if (i < 11) CHECK(a.beat() == ErrorCode::kNone);
  }
  CHECK(a.beat() == ErrorCode::kUnknownMemberId);
  b.beat();
  CHECK(b.owned() == Numbers{0, 1});
  const auto started = house.notes<note::RebalanceStarted>();
  CHECK(started.back().reason == note::RebalanceReason::kNotRevokedInTime);
}

TEST_CASE("a silent consumer is expelled after its session") {
  House house;
  house.grow("orders", 2);
  Reader a(house, "a"), b(house, "b");
  a.join();
  b.join();
  a.beat(), a.beat(), b.beat();
  REQUIRE(b.owned().size() == 1);
  for (int i = 0; i < 10; ++i) house.pass(seconds(5)), b.beat();
  CHECK(b.owned() == Numbers{0, 1});
  CHECK(a.beat() == ErrorCode::kUnknownMemberId);
  CHECK(a.join() == ErrorCode::kNone);
}

TEST_CASE("a group may have a session and an interval of its own") {
  House house;
  Reader a(house, "a");
  a.join();
  house.configure("consumer.heartbeat.interval.ms", "9000");
  house.configure("consumer.session.timeout.ms", "60000");
  const CallId call = house.ask(a.begin(), 1);
  CHECK(house.answer<ConsumerGroupHeartbeatResponse>(call)->heartbeat_interval_ms == 9000);
  house.pass(seconds(59));
  CHECK(a.beat() == ErrorCode::kNone);
  house.pass(seconds(61));
  CHECK(a.beat() == ErrorCode::kUnknownMemberId);
}

TEST_CASE("a heartbeat whose answer was lost is answered again") {
  House house;
  Reader a(house, "a");
  const auto first = a.begin();
  first->rebalance_timeout_ms = 60'000;
  first->subscribed_topic_names = std::vector<std::string>{"orders"};
  house.ask(first, 1);
  const CallId again = house.ask(first, 1);
  const auto* answer = house.answer<ConsumerGroupHeartbeatResponse>(again);
  CHECK(answer->error_code == ErrorCode::kNone);
  CHECK(answer->member_epoch == 1);
  REQUIRE(answer->assignment);
  CHECK(answer->assignment->topic_partitions.size() == 1);
}

TEST_CASE("epochs that the group does not know are fenced") {
  House house;
  Reader a(house, "a");
  a.join();
  auto request = a.begin();
  request->member_epoch = 5;
  CHECK(house.answer<ConsumerGroupHeartbeatResponse>(house.ask(request, 1))->error_code ==
        ErrorCode::kFencedMemberEpoch);
}

TEST_CASE("the group follows topics that come and grow") {
  House house;
  Reader a(house, "a", {"orders", "bills"});
  a.join();
  CHECK(a.owned() == Numbers{0});
  house.grow("orders", 3);
  house.grow("bills", 2);
  a.beat();
  CHECK(a.epoch() == 2);
  CHECK(a.owned() == Numbers{0, 1, 2});
  CHECK(a.owned("bills") == Numbers{0, 1});
  CHECK(house.notes<note::RebalanceStarted>().back().reason ==
        note::RebalanceReason::kTopicsChanged);
  // Others do not matter.
  house.grow("letters", 2);
  a.beat();
  CHECK(a.epoch() == 2);
}

TEST_CASE("a pattern finds topics by their whole names") {
  House house;
  house.grow("orders-eu", 1);
  house.grow("reorders-eu", 1);
  Reader a(house, "a", {});
  a.pattern = "orders.*";
  REQUIRE(a.join() == ErrorCode::kNone);
  CHECK(a.owned() == Numbers{0});
  CHECK(a.owned("orders-eu") == Numbers{0});
  CHECK(a.owned("reorders-eu").empty());
  house.grow("orders-us", 2);
  a.beat();
  CHECK(a.owned("orders-us") == Numbers{0, 1});
  Reader b(house, "b", {});
  b.pattern = "orders(";
  CHECK(b.join() == ErrorCode::kInvalidRegularExpression);
}

TEST_CASE("a member that wants other topics gets them") {
  House house;
  house.grow("bills", 2);
  Reader a(house, "a");
  a.join();
  a.want({"bills"});
  a.tell_all();
  a.beat();
  CHECK(a.owned().empty());
  CHECK(a.owned("bills") == Numbers{0, 1});
}

TEST_CASE("a static consumer that is restarted finds its partitions again") {
  House house;
  house.grow("orders", 4);
  Reader a(house, "a"), b(house, "b");
  a.instance = "left", b.instance = "right";
  a.join(), b.join();
  a.beat(), a.beat(), b.beat();
  const Numbers had = a.owned();
  Reader impostor(house, "c");
  impostor.instance = "left";
  CHECK(impostor.join() == ErrorCode::kUnreleasedInstanceId);
  REQUIRE(a.leave(kLeavesForAWhile) == ErrorCode::kNone);
  const std::size_t rebalances = house.notes<note::RebalanceStarted>().size();
  Reader again(house, "a2");
  again.instance = "left";
  REQUIRE(again.join() == ErrorCode::kNone);
  CHECK(again.owned() == had);
  CHECK(house.notes<note::RebalanceStarted>().size() == rebalances);
  CHECK(a.beat() == ErrorCode::kUnknownMemberId);
  CHECK(state(house) == "Stable");
}

TEST_CASE("a static consumer whose join response was lost joins again with its own member id") {
  House house;
  house.grow("orders", 4);
  Reader a(house, "a"), same(house, "a");
  a.instance = same.instance = "left";
  REQUIRE(a.join() == ErrorCode::kNone);
  REQUIRE(same.join() == ErrorCode::kNone);
  CHECK(same.owned() == Numbers{0, 1, 2, 3});
  CHECK(house.notes<note::RebalanceStarted>().size() == 1);
}

TEST_CASE("a member that joins again under another instance id releases the first") {
  House house;
  Reader a(house, "a"), b(house, "b");
  a.instance = "left";
  REQUIRE(a.join() == ErrorCode::kNone);
  a.instance = "right";
  REQUIRE(a.join() == ErrorCode::kNone);
  REQUIRE(a.leave() == ErrorCode::kNone);
  b.instance = "left";
  CHECK(b.join() == ErrorCode::kNone);
  CHECK(described(house).members.size() == 1);
}

TEST_CASE("a new coordinator knows the group as it was") {
  House house;
  house.grow("orders", 4);
  Reader a(house, "a"), b(house, "b");
  a.join(), b.join();
  a.beat();  // told to give two partitions up
  const auto before = described(house);
  house.fail_over();
  CHECK(described(house) == before);
  a.beat(), b.beat();
  CHECK(a.epoch() == 2);
  CHECK(b.owned().size() == 2);
  // Sessions begin anew with the coordinator.
  house.pass(seconds(46));
  CHECK(a.beat() == ErrorCode::kUnknownMemberId);
}

TEST_CASE("nobody is told of a decision that is not replicated") {
  House house;
  Reader a(house, "a");
  house.hold_commits();
  auto first = a.begin();
  first->rebalance_timeout_ms = 60'000;
  first->subscribed_topic_names = std::vector<std::string>{"orders"};
  const CallId call = house.ask(first, 1);
  CHECK(house.answer<ConsumerGroupHeartbeatResponse>(call) == nullptr);
  // Also not by way of a request that changes nothing itself.
  auto second = std::make_shared<ConsumerGroupHeartbeatRequest>(*first);
  second->member_epoch = 1;
  second->rebalance_timeout_ms = -1;
  second->subscribed_topic_names.reset();
  second->topic_partitions.reset();
  const CallId later = house.ask(second, 1);
  CHECK(house.answer<ConsumerGroupHeartbeatResponse>(later) == nullptr);
  house.commit_all();
  CHECK(house.answer<ConsumerGroupHeartbeatResponse>(call)->member_epoch == 1);
  CHECK(house.answer<ConsumerGroupHeartbeatResponse>(later)->member_epoch == 1);
}

TEST_CASE("nobody is told of a decision that was loaded and is not replicated") {
  House house;
  Reader a(house, "a"), b(house, "b");
  REQUIRE(a.join() == ErrorCode::kNone);
  REQUIRE(b.join() == ErrorCode::kNone);
  REQUIRE(a.beat() == ErrorCode::kNone);
  const std::int32_t committed = a.epoch();
  house.hold_commits();
  auto leaves = b.begin();
  leaves->member_epoch = -1;
  house.ask(leaves, 1);
  house.ask(a.begin(), 1);
  house.fail_over();
  const std::size_t loaded = house.log_size();
  const CallId call = house.ask(a.begin(), 1);
  REQUIRE(house.log_size() == loaded);
  CHECK(house.answer<ConsumerGroupHeartbeatResponse>(call) == nullptr);
  house.commit_all();
  CHECK(house.answer<ConsumerGroupHeartbeatResponse>(call)->member_epoch == committed + 1);
}

TEST_CASE("a join that cannot be written leaves no group") {
  House house;
  Reader a(house, "a");
  house.refuse_appends(ErrorCode::kNotEnoughReplicas);
  CHECK(a.join() == ErrorCode::kCoordinatorNotAvailable);
  CHECK(described(house).error_code == ErrorCode::kGroupIdNotFound);
}

TEST_CASE("a member may join without topics, but not without a subscription") {
  House house;
  Reader a(house, "a", {}), b(house, "b");
  auto request = a.begin();
  request->rebalance_timeout_ms = 60'000;
  CHECK(house.answer<ConsumerGroupHeartbeatResponse>(house.ask(request, 1))->error_code ==
        ErrorCode::kInvalidRequest);
  a.pattern = GENERATE(std::optional<std::string>(), std::optional<std::string>(""));
  a.assignor = GENERATE("uniform", "range");
  REQUIRE(a.join() == ErrorCode::kNone);
  CHECK(a.epoch() > 0);
  CHECK(state(house) == "Stable");
  REQUIRE(b.join() == ErrorCode::kNone);
  CHECK(b.owned() == Numbers{0});
  house.fail_over();
  house.grow("bills", 1);
  a.want({"bills"});
  REQUIRE(a.tell_all() == ErrorCode::kNone);
  CHECK(a.owned("bills") == Numbers{0});
}

TEST_CASE("a known member that rejoins with epoch 0 is taken back at once") {
  House house;
  house.grow("orders", 2);
  Reader a(house, "a"), b(house, "b");
  a.join(), b.join();
  a.beat(), a.beat(), b.beat();
  const Numbers had = a.owned();
  REQUIRE(a.join() == ErrorCode::kNone);
  CHECK(a.epoch() == 2);
  CHECK(a.owned() == had);
  CHECK(state(house) == "Stable");
}

TEST_CASE("a full heartbeat with a pattern and no names gets the assignment") {
  House house;
  Reader a(house, "a", {});
  a.pattern = "ord.*";
  a.join();
  auto request = a.begin();
  request->rebalance_timeout_ms = 60'000;
  request->subscribed_topic_regex = a.pattern;
  const auto* answer = house.answer<ConsumerGroupHeartbeatResponse>(house.ask(request, 1));
  REQUIRE(answer->assignment);
  CHECK(answer->assignment->topic_partitions.size() == 1);
}

TEST_CASE("a member that unsubscribes while it revokes loses that topic too") {
  House house;
  house.grow("orders", 2);
  house.grow("bills", 1);
  Reader a(house, "a", {"orders", "bills"}), b(house, "b");
  a.join(), b.join();
  a.stubborn = true;
  a.beat();
  a.want({"orders"});
  a.stubborn = false;
  a.tell_all();
  CHECK(a.epoch() == 1);
  CHECK(a.owned("bills").empty());
  b.beat();
  CHECK(b.owned().empty());
  a.beat(), b.beat();
  CHECK(a.owned().size() == 1);
  CHECK(b.owned().size() == 1);
  CHECK(state(house) == "Stable");
}

TEST_CASE("a member keeps its epoch through two revocations in a row") {
  House house;
  house.grow("orders", 6);
  Reader a(house, "a"), b(house, "b"), c(house, "c");
  a.join(), b.join();
  a.beat();
  c.join();
  a.beat();
  CHECK(a.owned().size() == 2);
  CHECK(a.epoch() == 1);
}

TEST_CASE("a member gets back at once what it has revoked for one that left") {
  House house;
  house.grow("orders", 2);
  Reader a(house, "a"), b(house, "b");
  a.join(), b.join();
  a.beat();
  b.leave();
  a.beat();
  CHECK(a.owned() == Numbers{0, 1});
}

TEST_CASE("a static member that leaves while it revokes has its whole session to return") {
  House house;
  house.grow("orders", 2);
  house.configure("consumer.session.timeout.ms", "120000");
  Reader a(house, "a"), b(house, "b");
  a.instance = "left";
  a.join(), b.join();
  a.beat();
  a.leave(kLeavesForAWhile);
  house.pass(seconds(100));
  CHECK(described(house).members.size() == 2);
}

TEST_CASE("LeaveGroup removes members of the KIP-848 protocol, in one epoch") {
  House house;
  house.grow("orders", 3);
  Reader a(house, "a"), b(house, "b"), c(house, "c");
  a.instance = "left", c.instance = "right";
  a.join(), b.join(), c.join();
  auto request = std::make_shared<protocol::LeaveGroupRequest>();
  request->group_id = "readers";
  request->members = {{"", "left"}, {"b"}, {"a"}, {"other", "right"}, {"", "nobody"}};
  house.hold_commits();
  const CallId call = house.ask(request, 5);
  CHECK(house.answer<protocol::LeaveGroupResponse>(call) == nullptr);
  house.commit_all();
  // Java's admin client finds each result by the ids that it has sent.
  const Group::Left expected{{"", "left"},
                             {"b"},
                             {"a"},
                             {"other", "right", ErrorCode::kFencedInstanceId},
                             {"", "nobody", ErrorCode::kUnknownMemberId}};
  REQUIRE(house.answer<protocol::LeaveGroupResponse>(call) != nullptr);
  CHECK(house.answer<protocol::LeaveGroupResponse>(call)->members == expected);
  house.fail_over();
  CHECK(a.beat() == ErrorCode::kUnknownMemberId);
  c.beat();
  CHECK(c.epoch() == 4);
  CHECK(c.owned() == Numbers{0, 1, 2});
}

TEST_CASE("a group changes its protocol when nobody is there, and keeps its offsets") {
  House house;
  const House::Member old = house.enter();
  house.pass(seconds(3));
  house.sync(old.id, 1, {{old.id, "all"}});
  house.commit({.member = old.id, .generation = 1, .offset = 5});
  REQUIRE(house.leave(old.id) == ErrorCode::kNone);
  Reader a(house, "a");
  REQUIRE(a.join() == ErrorCode::kNone);
  CHECK(house.group() == nullptr);
  CHECK(house.offset() == 5);
  house.fail_over();
  CHECK(house.offset() == 5);
  a.beat();
  a.leave();
  CHECK(state(house) == "Empty");
  const House::Member back = house.enter();
  house.pass(seconds(3));
  CHECK(house.group() != nullptr);
  CHECK(described(house).error_code == ErrorCode::kGroupIdNotFound);
  CHECK(house.offset() == 5);
}

TEST_CASE("groups of the newer protocol are listed and deleted") {
  House house;
  Reader a(house, "a");
  a.join();
  const auto list = [&] {
    auto request = std::make_shared<protocol::ListGroupsRequest>();
    request->types_filter = {"Consumer"};
    return house.answer<protocol::ListGroupsResponse>(house.ask(std::move(request), 5))->groups;
  };
  REQUIRE(list().size() == 1);
  CHECK(list()[0].group_type == "consumer");
  CHECK(list()[0].group_state == "Stable");
  const auto remove = [&] {
    auto request = std::make_shared<protocol::DeleteGroupsRequest>();
    request->groups_names = {"readers"};
    return house.answer<protocol::DeleteGroupsResponse>(house.ask(std::move(request), 2))
        ->results.at(0)
        .error_code;
  };
  CHECK(remove() == ErrorCode::kNonEmptyGroup);
  a.leave();
  CHECK(remove() == ErrorCode::kNone);
  CHECK(list().empty());
  house.fail_over();
  CHECK(list().empty());
}

}  // namespace logarium::group
