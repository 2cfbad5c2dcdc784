// What the coordinator notes: why a group rebalances, whom its members waited for, and what becomes
// of offsets.

#include <catch2/catch_test_macros.hpp>

#include "engine/base/note_group.hpp"
#include "engine/protocol/messages/delete_groups.hpp"
#include "tests/unit/engine/group/house.hpp"

namespace logarium::group {
namespace {

using note::RebalanceReason;

constexpr PartitionRef kOffsets{{7, 100}, PartitionIndex(0)};
constexpr PartitionRef kOrders{{7, 101}, PartitionIndex(0)};

// Brings a group of two to generation 1.
struct Two {
  House house;
  std::string leader, other;

  explicit Two(const Joining& joining = {}) {
    leader = house.enter(joining).id;
    other = house.enter(joining).id;
    house.pass(seconds(6));
    assign(1);
  }
  void assign(std::int32_t generation) {
    house.sync(leader, generation, {{leader, "one"}, {other, "two"}});
    house.sync(other, generation);
    REQUIRE(house.state() == "Stable");
  }
  [[nodiscard]] note::RebalanceStarted started() const {
    return house.notes<note::RebalanceStarted>().back();
  }
  [[nodiscard]] note::RebalanceCompleted completed() const {
    return house.notes<note::RebalanceCompleted>().back();
  }
  void expect(RebalanceReason reason, const std::string& member) const {
    CHECK(started().reason == reason);
    CHECK(started().member == (member.empty() ? MemberRef() : member_ref(member)));
  }
};

TEST_CASE("the first rebalance of a group waits for a delay, not for a member") {
  const Two two;
  CHECK(two.started().generation == Generation(0));
  two.expect(RebalanceReason::kMemberJoined, two.leader);
  CHECK(two.house.notes<note::RebalanceStarted>().size() == 1);
  const note::RebalanceCompleted completed = two.completed();
  CHECK(completed.group == group_ref("readers"));
  CHECK(completed.generation == Generation(1));
  CHECK(completed.members == 2);
  CHECK(completed.slowest == MemberRef());
  CHECK(completed.waited == Duration{});
  CHECK(completed.took == seconds(6));
  std::vector<note::GroupState> states;
  for (const auto& changed : two.house.notes<note::GroupStateChanged>()) {
    states.push_back(changed.state);
  }
  CHECK(states == std::vector{note::GroupState::kPreparingRebalance,
                              note::GroupState::kCompletingRebalance, note::GroupState::kStable});
}

TEST_CASE("a rebalance names the member that rejoined last, and how long all waited for it") {
  Two two;
  const House::Member third = two.house.enter();
  two.expect(RebalanceReason::kMemberJoined, third.id);
  two.house.pass(seconds(1));
  two.house.join({.member = two.leader});
  two.house.pass(seconds(3));
  two.house.join({.member = two.other});
  two.house.pass(seconds(1));
  two.assign(2);
  CHECK(two.completed().slowest == member_ref(two.other));
  CHECK(two.completed().waited == seconds(4));
  CHECK(two.completed().took == seconds(5));
  CHECK(two.house.group()->last_rebalance().slowest == two.other);
}

TEST_CASE("a member that never rejoins is the one that all waited for") {
  Two two({.session_ms = 60'000, .rebalance_ms = 20'000});
  two.house.join({.member = two.leader, .session_ms = 60'000, .rebalance_ms = 20'000});
  two.expect(RebalanceReason::kLeaderRejoined, two.leader);
  two.house.pass(seconds(20));
  two.house.sync(two.leader, 2, {{two.leader, "all"}});
  CHECK(two.completed().members == 1);
  CHECK(two.completed().slowest == member_ref(two.other));
  CHECK(two.completed().waited == seconds(20));
}

TEST_CASE("members can wait for the leader's assignment, too") {
  Two two;
  two.house.join({.member = two.leader});
  two.house.pass(seconds(1));
  two.house.join({.member = two.other});
  two.house.pass(seconds(5));
  two.assign(2);
  CHECK(two.completed().slowest == member_ref(two.leader));
  CHECK(two.completed().waited == seconds(5));
}

TEST_CASE("each rebalance has its reason") {
  SECTION("a member left") {
    Two two;
    (void)two.house.leave(two.other);
    two.expect(RebalanceReason::kMemberLeft, two.other);
  }
  SECTION("a session expired") {
    Two two;
    two.house.pass(seconds(5));
    (void)two.house.beat(two.leader, 1);
    two.house.pass(seconds(6));
    two.expect(RebalanceReason::kSessionExpired, two.other);
  }
  SECTION("a member has another subscription") {
    Two two;
    two.house.join({.member = two.other, .topic = "payments"});
    two.expect(RebalanceReason::kSubscriptionChanged, two.other);
  }
  SECTION("a static member came back while the group was assembling") {
    House house;
    house.join({.instance = "desk"});
    house.pass(seconds(3));
    house.join({.instance = "desk"});
    const auto started = house.notes<note::RebalanceStarted>();
    REQUIRE(started.size() == 2);
    CHECK(started.back().reason == RebalanceReason::kStaticMemberReplaced);
  }
  SECTION("nobody asked for an assignment") {
    House house;
    const House::Member only = house.enter({.session_ms = 60'000, .rebalance_ms = 10'000});
    house.pass(seconds(3));
    house.pass(seconds(10));
    const auto started = house.notes<note::RebalanceStarted>();
    REQUIRE(started.size() == 2);
    CHECK(started.back().reason == RebalanceReason::kNoSyncInTime);
    CHECK(started.back().member == member_ref(only.id));
  }
  SECTION("the assignment could not be stored") {
    Two two;
    two.house.join({.member = two.leader});
    two.house.join({.member = two.other});
    two.house.refuse_appends(protocol::ErrorCode::kNotEnoughReplicas);
    two.house.sync(two.leader, 2, {});
    two.expect(RebalanceReason::kAssignmentNotStored, "");
  }
}

TEST_CASE("heartbeats leave no notes") {
  Two two;
  const std::size_t before = two.house.note_count();
  (void)two.house.beat(two.leader, 1);
  CHECK(two.house.note_count() == before);
}

TEST_CASE("offsets are noted when they are written and when they are forgotten") {
  House house({.retention = seconds(3600)});
  house.commit({.offset = 7});
  const auto committed = house.notes<note::OffsetCommitted>();
  REQUIRE(committed.size() == 1);
  CHECK(committed[0].group == group_ref("readers"));
  CHECK(committed[0].partition == kOrders);
  CHECK(committed[0].offset == Offset(7));
  CHECK(committed[0].generation == Generation(-1));
  note::ForgetCause cause = note::ForgetCause::kExpired;
  SECTION("expired") { house.pass(seconds(2 * 3600)); }
  SECTION("deleted") {
    cause = note::ForgetCause::kDeleted;
    auto request = std::make_shared<protocol::DeleteGroupsRequest>();
    request->groups_names = {"readers"};
    house.ask(request, 2);
  }
  const auto forgotten = house.notes<note::OffsetForgotten>();
  REQUIRE(forgotten.size() == 1);
  CHECK(forgotten[0].partition == kOrders);
  CHECK(forgotten[0].cause == cause);
  CHECK(house.notes<note::GroupStateChanged>().back().state == note::GroupState::kDead);
}

TEST_CASE("an offset that cannot be written is not noted") {
  House house;
  house.refuse_appends(protocol::ErrorCode::kNotEnoughReplicas);
  house.commit({.offset = 7});
  CHECK(house.notes<note::OffsetCommitted>().empty());
}

TEST_CASE("the next coordinator says what it loaded") {
  House house;
  house.commit({.offset = 7});
  house.fail_over();
  const auto loaded = house.notes<note::GroupCoordinatorLoaded>();
  REQUIRE(loaded.size() == 2);
  CHECK(loaded[0].groups == 0);
  CHECK(loaded[1].partition == kOffsets);
  CHECK(loaded[1].leader_epoch == LeaderEpoch(1));
  CHECK(loaded[1].groups == 1);
  CHECK(loaded[1].offsets == 1);
  CHECK(house.notes<note::GroupCoordinatorUnloaded>().empty());
  house.lose_leadership();
  CHECK(house.notes<note::GroupCoordinatorUnloaded>().size() == 1);
}

}  // namespace
}  // namespace logarium::group
