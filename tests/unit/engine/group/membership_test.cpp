// Classic groups: how members come to a generation and an assignment, and what ends it.

#include <catch2/catch_test_macros.hpp>
#include <catch2/generators/catch_generators.hpp>

#include "engine/config/rules.hpp"
#include "tests/unit/engine/group/house.hpp"

namespace logarium::group {
namespace {

using protocol::ErrorCode;
using protocol::JoinGroupResponse;
using protocol::SyncGroupResponse;

// Two members with an assignment each; the first leads.
struct Pair {
  std::string leader, other;
  std::int32_t generation = 0;
};

Pair settle_two(House& house) {
  const House::Member first = house.enter();
  const House::Member second = house.enter();
  house.pass(seconds(6));
  const auto* led = house.answer<JoinGroupResponse>(first.call);
  REQUIRE(led != nullptr);
  REQUIRE(led->leader == first.id);
  const CallId waiting = house.sync(second.id, led->generation_id);
  CHECK(house.answer<SyncGroupResponse>(waiting) == nullptr);
  house.sync(first.id, led->generation_id, {{first.id, "one"}, {second.id, "two"}});
  REQUIRE(house.answer<SyncGroupResponse>(waiting) != nullptr);
  REQUIRE(house.state() == "Stable");
  return {first.id, second.id, led->generation_id};
}

std::string text(const Bytes& bytes) { return std::string(text_of(bytes.view())); }

TEST_CASE("a new dynamic member is given an id first and joins with it") {
  House house;
  const CallId first = house.join();
  const auto* told = house.answer<JoinGroupResponse>(first);
  REQUIRE(told != nullptr);
  CHECK(told->error_code == ErrorCode::kMemberIdRequired);
  CHECK(told->member_id.starts_with("app-"));
  CHECK(told->member_id.size() == std::string("app-").size() + 36);
  // Clients from before KIP-394 are taken in at once.
  const CallId old = house.join({.version = 3});
  CHECK(house.answer<JoinGroupResponse>(old) == nullptr);
}

TEST_CASE("a session ends on command, except while its member waits for the group") {
  House house;
  const Pair pair = settle_two(house);
  CHECK(house.coordinator().members_of("app").size() == 2);
  CHECK(house.coordinator().members_of("ap").empty());
  house.pass(seconds(1));
  const CallId waiting = house.join({.member = pair.leader});
  CHECK_FALSE(house.end_session(pair.leader));
  CHECK(house.end_session(pair.other) == seconds(9));
  CHECK(house.beat(pair.other, pair.generation) == ErrorCode::kUnknownMemberId);
  REQUIRE(house.answer<JoinGroupResponse>(waiting) != nullptr);
  CHECK(house.answer<JoinGroupResponse>(waiting)->members.size() == 1);
}

TEST_CASE("an id that is never used is forgotten with its session") {
  House house;
  house.join({.session_ms = 10'000});
  CHECK_FALSE(house.group()->members().pending_empty());
  house.pass(seconds(10));
  CHECK(house.group()->members().pending_empty());
}

TEST_CASE("without an id first each repeated JoinGroup leaves a member that is nobody") {
  const auto members_after_three = [](const Config& config) {
    House house(config);
    for (int i = 0; i < 3; ++i) house.join();
    return house.group()->members().size();
  };
  Config off;
  off.rules.switch_off(Rule::kMemberIdFirst);
  CHECK(members_after_three(off) == 3);
  CHECK(members_after_three({}) == 0);
}

TEST_CASE("a new member whose JoinGroup has waited for 5 min is given up") {
  const auto state_after = [](const Config& config) {
    House house(config);
    const House::Member first = house.enter({.session_ms = 1'800'000, .rebalance_ms = 900'000});
    house.pass(seconds(6));
    house.sync(first.id, 1, {{first.id, "all"}});
    const House::Member fresh = house.enter();
    house.pass(seconds(301));
    const auto* told = house.answer<JoinGroupResponse>(fresh.call);
    if (told != nullptr) CHECK(told->error_code == ErrorCode::kUnknownMemberId);
    return house.group()->members().size();
  };
  CHECK(state_after({}) == 1);
  Config off;
  off.rules.switch_off(Rule::kExpireSilentMembers);
  CHECK(state_after(off) == 2);
}

TEST_CASE("the first rebalance waits for members that come one after the other") {
  House house;
  const House::Member first = house.enter();
  house.pass(seconds(2));
  const House::Member second = house.enter();
  house.pass(seconds(1));
  CHECK(house.answer<JoinGroupResponse>(first.call) == nullptr);
  house.pass(seconds(3));
  const auto* led = house.answer<JoinGroupResponse>(first.call);
  REQUIRE(led != nullptr);
  CHECK(led->generation_id == 1);
  CHECK(led->members.size() == 2);
  const auto* followed = house.answer<JoinGroupResponse>(second.call);
  REQUIRE(followed != nullptr);
  CHECK(followed->leader == first.id);
  CHECK(followed->members.empty());
}

TEST_CASE("all members get their part when the leader's assignment is committed") {
  House house;
  const House::Member first = house.enter();
  const House::Member second = house.enter();
  house.pass(seconds(6));
  house.hold_commits();
  const CallId waiting = house.sync(second.id, 1);
  const CallId leading = house.sync(first.id, 1, {{first.id, "one"}, {second.id, "two"}});
  CHECK(house.answer<SyncGroupResponse>(leading) == nullptr);
  CHECK(house.state() == "CompletingRebalance");
  house.commit_all();
  CHECK(text(house.answer<SyncGroupResponse>(leading)->assignment) == "one");
  CHECK(text(house.answer<SyncGroupResponse>(waiting)->assignment) == "two");
  CHECK(house.state() == "Stable");
}

TEST_CASE("an assignment that cannot be written begins another rebalance") {
  House house;
  const House::Member first = house.enter();
  house.pass(seconds(6));
  house.refuse_appends(ErrorCode::kNotEnoughReplicas);
  const CallId leading = house.sync(first.id, 1, {{first.id, "one"}});
  CHECK(house.answer<SyncGroupResponse>(leading)->error_code ==
        ErrorCode::kCoordinatorNotAvailable);
  CHECK(house.state() == "PreparingRebalance");
}

TEST_CASE("who joins a stable group makes all others join again") {
  House house;
  const Pair pair = settle_two(house);
  const House::Member third = house.enter();
  CHECK(house.beat(pair.leader, pair.generation) == ErrorCode::kRebalanceInProgress);
  const CallId leader = house.join({.member = pair.leader});
  CHECK(house.answer<JoinGroupResponse>(leader) == nullptr);
  const CallId other = house.join({.member = pair.other});
  for (const CallId call : {leader, other, third.call}) {
    REQUIRE(house.answer<JoinGroupResponse>(call) != nullptr);
    CHECK(house.answer<JoinGroupResponse>(call)->generation_id == pair.generation + 1);
  }
  CHECK(house.answer<JoinGroupResponse>(leader)->members.size() == 3);
}

TEST_CASE("a member that does not join again is left behind when the time is over") {
  House house;
  const Pair pair = settle_two(house);
  const House::Member third = house.enter({.rebalance_ms = 20'000});
  const CallId leader = house.join({.member = pair.leader, .session_ms = 60'000});
  // The other one is alive, but does not poll.
  for (int i = 0; i < 12; ++i) {
    house.pass(seconds(5));
    (void)house.beat(pair.other, pair.generation);
  }
  REQUIRE(house.answer<JoinGroupResponse>(leader) != nullptr);
  CHECK(house.answer<JoinGroupResponse>(leader)->members.size() == 2);
  CHECK(house.answer<JoinGroupResponse>(third.call) != nullptr);
  CHECK(house.beat(pair.other, pair.generation) == ErrorCode::kUnknownMemberId);
}

TEST_CASE("a member without heartbeats is removed after its session") {
  House house;
  const Pair pair = settle_two(house);
  house.pass(seconds(9));
  CHECK(house.beat(pair.leader, pair.generation) == ErrorCode::kNone);
  house.pass(seconds(2));
  CHECK(house.group()->members().size() == 1);
  CHECK(house.state() == "PreparingRebalance");
}

TEST_CASE("heartbeats and syncs of another generation or of strangers are refused") {
  House house;
  const Pair pair = settle_two(house);
  CHECK(house.beat(pair.leader, pair.generation + 1) == ErrorCode::kIllegalGeneration);
  CHECK(house.beat("nobody", pair.generation) == ErrorCode::kUnknownMemberId);
  const CallId late = house.sync(pair.leader, pair.generation - 1);
  CHECK(house.answer<SyncGroupResponse>(late)->error_code == ErrorCode::kIllegalGeneration);
}

TEST_CASE("a leader that assigns again before its first assignment is committed") {
  House house;
  const House::Member only = house.enter();
  house.pass(seconds(6));
  house.hold_commits();
  house.sync(only.id, 1, {{only.id, "first"}});
  SECTION("starts a rebalance if the assignments differ") {
    house.sync(only.id, 1, {{only.id, "second"}});
    house.commit_all();
    CHECK(house.beat(only.id, 1) == ErrorCode::kRebalanceInProgress);
  }
  SECTION("leaves the group stable if they are equal") {
    house.sync(only.id, 1, {{only.id, "first"}});
    house.commit_all();
    CHECK(house.beat(only.id, 1) == ErrorCode::kNone);
  }
}

TEST_CASE("a waiting JoinGroup fails with an earlier write, and its member counts as joined") {
  const bool waits = GENERATE(true, false);
  Config config;
  config.members_wait = waits;
  House house(config);
  const Pair pair = settle_two(house);
  house.hold_commits();
  house.commit({.member = pair.leader, .generation = pair.generation});
  const House::Member third = house.enter();
  house.pass(milliseconds(4'999));
  CHECK(house.answer<JoinGroupResponse>(third.call) == nullptr);
  house.pass(milliseconds(1));
  const auto* refused = house.answer<JoinGroupResponse>(third.call);
  REQUIRE((refused != nullptr) == waits);
  if (waits) CHECK(refused->error_code == ErrorCode::kCoordinatorNotAvailable);
  house.join({.member = pair.other});
  const CallId leading = house.join({.member = pair.leader});
  CHECK(house.answer<JoinGroupResponse>(leading)->members.size() == 3);
}

TEST_CASE("a JoinGroup outlasts an earlier write that is committed in time") {
  House house;
  const Pair pair = settle_two(house);
  house.hold_commits();
  house.commit({.member = pair.leader, .generation = pair.generation});
  const House::Member third = house.enter();
  house.commit_all();
  house.pass(seconds(6));
  CHECK(house.answer<JoinGroupResponse>(third.call) == nullptr);
}

TEST_CASE("LeaveGroup takes effect at once, and its response waits for the writes before it") {
  House house;
  const Pair pair = settle_two(house);
  house.hold_commits();
  house.commit({.member = pair.leader, .generation = pair.generation});
  auto request = std::make_shared<protocol::LeaveGroupRequest>();
  request->group_id = house.group()->id();
  request->members.emplace_back().member_id = pair.other;
  const CallId call = house.ask(std::move(request), 5);
  CHECK(house.state() == "PreparingRebalance");
  CHECK(house.answer<protocol::LeaveGroupResponse>(call) == nullptr);
  const bool commits = GENERATE(true, false);
  commits ? house.commit_all() : house.pass(seconds(5));
  CHECK(house.answer<protocol::LeaveGroupResponse>(call)->error_code ==
        (commits ? ErrorCode::kNone : ErrorCode::kCoordinatorNotAvailable));
}

TEST_CASE("the last member to leave empties the group") {
  House house;
  const Pair pair = settle_two(house);
  CHECK(house.leave(pair.other) == ErrorCode::kNone);
  CHECK(house.leave(pair.leader) == ErrorCode::kNone);
  CHECK(house.state() == "Empty");
  CHECK(house.leave(pair.leader) == ErrorCode::kUnknownMemberId);
}

TEST_CASE("who never asks for an assignment is removed") {
  House house;
  const House::Member first = house.enter({.rebalance_ms = 15'000});
  const House::Member second = house.enter({.rebalance_ms = 15'000});
  house.pass(seconds(6));
  house.sync(first.id, 1, {{first.id, "all"}});
  for (int i = 0; i < 4; ++i) {
    house.pass(seconds(4));
    (void)house.beat(first.id, 1);
    (void)house.beat(second.id, 1);
  }
  CHECK(house.beat(second.id, 1) == ErrorCode::kUnknownMemberId);
  CHECK(house.state() == "PreparingRebalance");
}

TEST_CASE("all members must have a protocol in common, and the one most want wins") {
  House house;
  const House::Member first = house.enter({.protocols = {"a", "b"}});
  const House::Member second = house.enter({.protocols = {"b", "a"}});
  const House::Member third = house.enter({.protocols = {"b"}});
  const CallId stranger = house.join({.protocols = {"c"}});
  CHECK(house.answer<JoinGroupResponse>(stranger)->error_code ==
        ErrorCode::kInconsistentGroupProtocol);
  const CallId other_type = house.join({.protocols = {"b"}, .type = "connect"});
  CHECK(house.answer<JoinGroupResponse>(other_type)->error_code ==
        ErrorCode::kInconsistentGroupProtocol);
  house.pass(seconds(9));
  CHECK(house.answer<JoinGroupResponse>(first.call)->protocol_name == "b");
  CHECK(house.answer<JoinGroupResponse>(second.call) != nullptr);
  CHECK(house.answer<JoinGroupResponse>(third.call) != nullptr);
}

TEST_CASE("a full group turns new members away") {
  Config config;
  config.size_max = 1;
  House house(config);
  const House::Member first = house.enter();
  const CallId second = house.join();
  CHECK(house.answer<JoinGroupResponse>(second)->error_code == ErrorCode::kGroupMaxSizeReached);
  house.pass(seconds(6));
  CHECK(house.answer<JoinGroupResponse>(first.call)->members.size() == 1);
}

TEST_CASE("requests that can never be right are refused at once") {
  House house;
  const CallId hasty = house.join({.session_ms = 100});
  CHECK(house.answer<JoinGroupResponse>(hasty)->error_code == ErrorCode::kInvalidSessionTimeout);
  const CallId unknown = house.join({.member = "nobody"});
  CHECK(house.answer<JoinGroupResponse>(unknown)->error_code == ErrorCode::kUnknownMemberId);
  auto nameless = std::make_shared<protocol::JoinGroupRequest>();
  const CallId call = house.ask(nameless, 9);
  CHECK(house.answer<JoinGroupResponse>(call)->error_code == ErrorCode::kInvalidGroupId);
}

// ---- static members -----------------------------------------------------------------------------

TEST_CASE("an absent static member with a rebalance timeout of 0 does not stop time") {
  House house;
  const CallId joined = house.join({.instance = "i-1", .rebalance_ms = 0});
  house.pass(seconds(3));
  const auto* first = house.answer<JoinGroupResponse>(joined);
  REQUIRE(first != nullptr);
  house.sync(first->member_id, 1, {{first->member_id, "all"}});
  const House::Member other = house.enter({.rebalance_ms = 0});
  REQUIRE(house.leave(other.id) == ErrorCode::kNone);
  house.pass(seconds(1));
  CHECK(house.state() == "PreparingRebalance");
  house.pass(seconds(10));
  CHECK(house.state() == "Empty");
}

TEST_CASE("a restarted static member takes its place without a rebalance") {
  House house;
  const CallId joined = house.join({.instance = "i-1"});
  house.pass(seconds(6));
  const auto* before = house.answer<JoinGroupResponse>(joined);
  REQUIRE(before != nullptr);
  house.sync(before->member_id, 1, {{before->member_id, "all"}});
  const CallId again = house.join({.instance = "i-1"});
  const auto* after = house.answer<JoinGroupResponse>(again);
  REQUIRE(after != nullptr);
  CHECK(after->error_code == ErrorCode::kNone);
  CHECK(after->generation_id == 1);
  CHECK(after->skip_assignment);
  CHECK(after->member_id != before->member_id);
  CHECK(house.state() == "Stable");
  CHECK(text(house.answer<SyncGroupResponse>(house.sync(after->member_id, 1))->assignment) ==
        "all");
  // Whoever still has the old id is fenced.
  auto old = std::make_shared<protocol::HeartbeatRequest>();
  old->group_id = "readers";
  old->member_id = before->member_id;
  old->group_instance_id = "i-1";
  old->generation_id = 1;
  CHECK(house.answer<protocol::HeartbeatResponse>(house.ask(old, 4))->error_code ==
        ErrorCode::kFencedInstanceId);
}

TEST_CASE("a static member's new id is taken back when it cannot be kept") {
  House house;
  const CallId joined = house.join({.instance = "i-1"});
  house.pass(seconds(6));
  const std::string id = house.answer<JoinGroupResponse>(joined)->member_id;
  house.sync(id, 1, {{id, "all"}});
  house.refuse_appends(ErrorCode::kNotLeaderOrFollower);
  const CallId again = house.join({.instance = "i-1"});
  CHECK(house.answer<JoinGroupResponse>(again)->error_code == ErrorCode::kNotCoordinator);
  CHECK(house.beat(id, 1) == ErrorCode::kNone);
}

TEST_CASE("a rebalance that answered a returning static member makes its new id hold") {
  House house;
  const CallId joined = house.join({.instance = "i-1"});
  house.pass(seconds(6));
  const std::string id = house.answer<JoinGroupResponse>(joined)->member_id;
  house.sync(id, 1, {{id, "all"}});
  house.hold_commits();
  const CallId again = house.join({.instance = "i-1"});
  const House::Member other = house.enter();
  const auto* after = house.answer<JoinGroupResponse>(again);
  REQUIRE(after != nullptr);
  CHECK(after->generation_id == 2);
  CHECK(house.answer<JoinGroupResponse>(other.call) != nullptr);
  // The record of its return is given up only now.
  house.pass(seconds(5));
  house.commit_all();
  CHECK(house.beat(after->member_id, 2) == ErrorCode::kNone);
}

TEST_CASE("names as long as the protocol allows are cut in member ids") {
  House house;
  const CallId call = house.join({.instance = std::string(32'767, 'x'), .version = 9});
  house.pass(seconds(6));
  CHECK(house.answer<JoinGroupResponse>(call)->member_id.size() == 32'767);
}

// ---- another coordinator ------------------------------------------------------------------------

TEST_CASE("the next coordinator knows members, generation and assignment") {
  House house;
  const Pair pair = settle_two(house);
  house.fail_over();
  CHECK(house.state() == "Stable");
  CHECK(house.beat(pair.leader, pair.generation) == ErrorCode::kNone);
  CHECK(
      text(house.answer<SyncGroupResponse>(house.sync(pair.other, pair.generation))->assignment) ==
      "two");
  // Sessions begin anew, and end as before.
  house.pass(seconds(10));
  CHECK(house.group()->members().empty());
}

TEST_CASE("a coordinator that loses its partition answers all who wait") {
  House house;
  const House::Member member = house.enter();
  house.lose_leadership();
  CHECK(house.answer<JoinGroupResponse>(member.call)->error_code == ErrorCode::kNotCoordinator);
  CHECK(house.beat(member.id, 0) == ErrorCode::kNotCoordinator);
  house.pass(seconds(600));
}

}  // namespace
}  // namespace logarium::group
