// A group whose applications are updated one by one, from the classic protocol to the newer one and
// back (KIP-848).

#include <catch2/catch_test_macros.hpp>
#include <catch2/generators/catch_generators.hpp>
#include <string_view>

#include "engine/base/note_group.hpp"
#include "engine/protocol/consumer_protocol.hpp"
#include "engine/protocol/messages/consumer_group_heartbeat.hpp"
#include "tests/unit/engine/group/house.hpp"
#include "tests/unit/engine/group/reader.hpp"

namespace logarium::group {
namespace {

using protocol::ConsumerGroupHeartbeatRequest;
using protocol::ConsumerGroupHeartbeatResponse;
using protocol::ErrorCode;
using protocol::JoinGroupResponse;
using protocol::SyncGroupResponse;

Numbers numbers_in(const Bytes& assignment) {
  Numbers numbers;
  const auto decoded = protocol::decode_assignment(assignment);
  for (const auto& topic : decoded.value().assigned_partitions) {
    CHECK(topic.topic == "orders");
    numbers.insert(topic.partitions.begin(), topic.partitions.end());
  }
  return numbers;
}

std::string assignment_of(std::vector<std::int32_t> numbers, std::string_view user_data = {}) {
  protocol::ConsumerProtocolAssignment assignment;
  assignment.user_data = Bytes::copy_of(user_data);
  assignment.assigned_partitions = {{"orders", std::move(numbers)}};
  const Bytes bytes = protocol::encode_assignment(assignment);
  return {reinterpret_cast<const char*>(bytes.view().data()), bytes.size()};
}

// An eager member of the classic protocol: it gives everything up before it joins.
struct Classic {
  House& house;
  std::string id;
  std::int32_t generation = 0;
  Numbers owned{};

  void join() {
    owned.clear();
    const auto* joined = house.answer<JoinGroupResponse>(house.join({.member = id}));
    REQUIRE(joined != nullptr);
    REQUIRE(joined->error_code == ErrorCode::kNone);
    CHECK(joined->protocol_name == "range");
    generation = joined->generation_id;
  }
  void sync() {
    const auto* synced = house.answer<SyncGroupResponse>(house.sync(id, generation));
    REQUIRE(synced != nullptr);
    REQUIRE(synced->error_code == ErrorCode::kNone);
    owned = numbers_in(synced->assignment);
  }
  // As a client does it with its heartbeats.
  void live() {
    const ErrorCode told = house.beat(id, generation);
    if (told == ErrorCode::kNone) return;
    REQUIRE(told == ErrorCode::kRebalanceInProgress);
    join();
    sync();
  }
};

struct Newer {
  House& house;
  std::int32_t epoch = 0;
  Numbers owned{};

  ErrorCode beat() {
    auto request = std::make_shared<ConsumerGroupHeartbeatRequest>();
    request->group_id = "readers";
    request->member_id = "newer";
    request->member_epoch = epoch;
    if (epoch == 0) {
      request->rebalance_timeout_ms = 60'000;
      request->subscribed_topic_names = std::vector<std::string>{"orders"};
      request->topic_partitions.emplace();
    }
    const auto* told =
        house.answer<ConsumerGroupHeartbeatResponse>(house.ask(std::move(request), 1));
    REQUIRE(told != nullptr);
    if (told->error_code != ErrorCode::kNone) return told->error_code;
    epoch = told->member_epoch;
    if (!told->assignment) return ErrorCode::kNone;
    owned.clear();
    for (const auto& topic : told->assignment->topic_partitions) {
      owned.insert(topic.partitions.begin(), topic.partitions.end());
    }
    return ErrorCode::kNone;
  }
};

TEST_CASE("the tombstone of a classic group removes older KIP-848 records") {
  House house;
  REQUIRE(Newer{house}.beat() == ErrorCode::kNone);
  const std::size_t copied = house.log_size();
  house.pass(seconds(50));
  house.enter();
  house.pass(seconds(1500));
  REQUIRE(house.state() == "Dead");
  house.miss_from(copied);
  house.fail_over();
  CHECK(house.notes<note::GroupCoordinatorLoaded>().back().groups == 0);
}

// Two classic members with two partitions each.
std::pair<Classic, Classic> two_members(House& house) {
  house.grow("orders", 4);
  const House::Member a = house.enter(), b = house.enter();
  house.pass(seconds(6));
  house.sync(b.id, 1);
  house.sync(a.id, 1, {{a.id, assignment_of({0, 1})}, {b.id, assignment_of({2, 3})}});
  REQUIRE(house.state() == "Stable");
  return {Classic{house, a.id, 1, {0, 1}}, Classic{house, b.id, 1, {2, 3}}};
}

void check_shared(const Classic& a, const Classic& b, const Newer& c) {
  Numbers all = a.owned;
  all.insert(b.owned.begin(), b.owned.end());
  all.insert(c.owned.begin(), c.owned.end());
  CHECK(all == Numbers{0, 1, 2, 3});
  CHECK(a.owned.size() + b.owned.size() + c.owned.size() == 4);
}

// Two classic members and a static KIP-848 member with the instance id "third".
struct MixedGroup {
  House house;
  std::pair<Classic, Classic> classic = two_members(house);
  Classic& a = classic.first;
  Classic& b = classic.second;
  Reader c{house, "newer"};

  MixedGroup() {
    c.instance = "third";
    REQUIRE(c.join() == ErrorCode::kNone);
  }
  void converge() {
    for (int round = 0; round < 3; ++round) a.live(), b.live(), c.beat();
    REQUIRE(c.owned().size() == 1);
  }
  const JoinGroupResponse& replace_third(const std::string& topic) {
    const auto* joined =
        house.answer<JoinGroupResponse>(house.join({.instance = "third", .topic = topic}));
    REQUIRE(joined != nullptr);
    REQUIRE(joined->error_code == ErrorCode::kNone);
    return *joined;
  }
};

}  // namespace

TEST_CASE("a group becomes classic when a static member replaces its last KIP-848 member") {
  MixedGroup mixed;
  House& house = mixed.house;
  mixed.converge();
  mixed.c.leave(kLeavesForAWhile);
  const JoinGroupResponse& joined = mixed.replace_third("orders");
  if (GENERATE(false, true)) house.fail_over();
  REQUIRE(house.group() != nullptr);
  CHECK(house.state() == "Stable");
  Classic third{house, joined.member_id, joined.generation_id};
  third.sync();
  CHECK(third.owned == mixed.c.owned());
  CHECK(house.beat(mixed.a.id, mixed.a.generation) == ErrorCode::kNone);
  CHECK(house.group()->members().size() == 3);
  house.pass(seconds(11));
  CHECK(house.beat(third.id, third.generation) == ErrorCode::kUnknownMemberId);
}

TEST_CASE("that group rebalances if its assignment is not final") {
  MixedGroup mixed;
  SECTION("the others have yet to revoke") { mixed.replace_third("orders"); }
  SECTION("the subscription changes") {
    mixed.converge();
    mixed.replace_third("others");
  }
  CHECK(mixed.house.state() == "PreparingRebalance");
}

TEST_CASE("one LeaveGroup removes the last KIP-848 member and a classic one") {
  MixedGroup mixed;
  auto request = std::make_shared<protocol::LeaveGroupRequest>();
  request->group_id = "readers";
  request->members = {{"", "third"}, {mixed.a.id}};
  mixed.house.ask(request, 5);
  mixed.house.fail_over();
  REQUIRE(mixed.house.group() != nullptr);
  CHECK(mixed.house.group()->members().size() == 1);
  CHECK(mixed.house.group()->members().find(mixed.b.id));
}

TEST_CASE("a classic member of a KIP-848 group is fenced by its instance id") {
  House house;
  Reader newer(house, "newer");
  newer.join();
  const auto join = [&] {
    return *house.answer<JoinGroupResponse>(house.join({.instance = "static"}));
  };
  const JoinGroupResponse first = join();
  join();
  auto request = std::make_shared<protocol::HeartbeatRequest>();
  request->group_id = "readers";
  request->member_id = first.member_id;
  request->group_instance_id = "static";
  request->generation_id = first.generation_id;
  CHECK(house.answer<protocol::HeartbeatResponse>(house.ask(request, 4))->error_code ==
        ErrorCode::kFencedInstanceId);
  CHECK(house.beat("newer", 99) == ErrorCode::kUnknownMemberId);
}

TEST_CASE("a classic member of a KIP-848 group commits with any version") {
  MixedGroup mixed;
  mixed.converge();
  const auto commit = [&](std::int32_t generation) {
    return mixed.house.committed(mixed.house.commit({mixed.a.id, generation}));
  };
  CHECK(commit(mixed.a.generation) == ErrorCode::kNone);
  CHECK(commit(0) == ErrorCode::kIllegalGeneration);
}

TEST_CASE("with migration disabled no classic member joins a KIP-848 group") {
  Config config;
  config.may_upgrade = false;
  config.may_downgrade = GENERATE(false, true);
  House house(config);
  Reader newer(house, "newer");
  newer.join();
  CHECK(house.answer<JoinGroupResponse>(house.join())->error_code ==
        (config.may_downgrade ? ErrorCode::kMemberIdRequired
                              : ErrorCode::kInconsistentGroupProtocol));
}

TEST_CASE("a group is not upgraded if its assignments would lose data") {
  House house;
  const House::Member a = house.enter();
  house.pass(seconds(6));
  house.sync(a.id, 1, {{a.id, GENERATE(assignment_of({0}, "custom"), std::string("malformed"))}});
  CHECK(Newer{house}.beat() == ErrorCode::kGroupIdNotFound);
  CHECK(house.state() == "Stable");
}

TEST_CASE("a full classic group stays classic when it refuses a KIP-848 member") {
  Config config;
  config.consumer_size_max = 2;
  House house(config);
  two_members(house);
  CHECK(Newer{house}.beat() == ErrorCode::kGroupMaxSizeReached);
  CHECK(house.coordinator().shards().begin()->second.consumers().empty());
}

TEST_CASE("sessions end on command while their group becomes a classic one again") {
  House house;
  auto [a, b] = two_members(house);
  Newer c{house};
  REQUIRE(c.beat() == ErrorCode::kNone);
  CHECK(house.end_session("newer") == seconds(45));
  CHECK(house.end_session(a.id) == seconds(10));
  REQUIRE(house.group() != nullptr);
  CHECK(house.group()->members().size() == 1);
  CHECK(house.group()->members().find(b.id));
}

TEST_CASE("a classic group takes in a member of the newer protocol, and lets it go again") {
  House house;
  auto [a, b] = two_members(house);
  house.commit({.member = a.id, .generation = 1, .offset = 9});
  Newer c{house};
  REQUIRE(c.beat() == ErrorCode::kNone);
  CHECK(c.epoch == 2);
  CHECK(c.owned.empty());
  CHECK(house.group() == nullptr);
  for (int round = 0; round < 3; ++round) {
    a.live(), b.live();
    REQUIRE(c.beat() == ErrorCode::kNone);
  }
  CHECK(c.owned.size() == 1);
  check_shared(a, b, c);
  CHECK(house.offset() == 9);
  // The next coordinator speaks both protocols as well.
  house.fail_over();
  a.live(), b.live();
  REQUIRE(c.beat() == ErrorCode::kNone);
  check_shared(a, b, c);

  auto leaving = std::make_shared<ConsumerGroupHeartbeatRequest>();
  leaving->group_id = "readers";
  leaving->member_id = "newer";
  leaving->member_epoch = -1;
  house.ask(leaving, 1);
  REQUIRE(house.group() != nullptr);
  CHECK(house.state() == "PreparingRebalance");
  CHECK(house.group()->members().size() == 2);
  CHECK(house.beat(a.id, a.generation) != ErrorCode::kNone);
  const CallId first = house.join({.member = a.id}), second = house.join({.member = b.id});
  CHECK(house.answer<JoinGroupResponse>(first)->error_code == ErrorCode::kNone);
  CHECK(house.answer<JoinGroupResponse>(second)->generation_id ==
        house.answer<JoinGroupResponse>(first)->generation_id);
  CHECK(house.offset() == 9);
}

TEST_CASE("a member of the newer protocol waits until a classic group is stable") {
  House house;
  auto [a, b] = two_members(house);
  const CallId again = house.join({.member = a.id, .topic = "others"});
  REQUIRE(house.state() == "PreparingRebalance");
  Newer c{house};
  CHECK(c.beat() == ErrorCode::kCoordinatorLoadInProgress);
  CHECK(house.state() == "PreparingRebalance");
  CHECK(house.answer<JoinGroupResponse>(again) == nullptr);
}

TEST_CASE("a classic group in a rebalance is described with its last assignment") {
  House house;
  two_members(house);
  house.enter();
  REQUIRE(house.state() == "PreparingRebalance");
  const auto first = house.group()->described().members.at(0);
  REQUIRE(!first.member_assignment.empty());
  CHECK(numbers_in(first.member_assignment) == Numbers{0, 1});
}

TEST_CASE("a static member does not wait for a partition that its predecessor was revoking") {
  House house;
  Reader old(house, "old"), other(house, "other", {"others"});
  old.instance = "static";
  old.join(), other.join();
  old.want({});
  old.tell_all();
  const auto* joined = house.answer<JoinGroupResponse>(house.join({.instance = "static"}));
  REQUIRE(joined != nullptr);
  Classic successor{house, joined->member_id, joined->generation_id};
  successor.sync();
  CHECK(successor.owned == Numbers{0});
}

TEST_CASE("a classic member of a KIP-848 group must keep one of its assignors") {
  House house;
  Reader(house, "newer").join();
  const CallId call = house.join({.member = house.enter().id, .protocols = {"sticky"}});
  CHECK(house.answer<JoinGroupResponse>(call)->error_code == ErrorCode::kInconsistentGroupProtocol);
}

TEST_CASE("the policy may forbid that a group changes its protocol") {
  Config config;
  config.may_upgrade = false;
  House house(config);
  const auto [a, b] = two_members(house);
  Newer c{house};
  CHECK(c.beat() == ErrorCode::kGroupIdNotFound);
  CHECK(house.state() == "Stable");
}

TEST_CASE("a change of protocol that cannot be written leaves the group as it was") {
  House house;
  auto [a, b] = two_members(house);
  house.refuse_appends(ErrorCode::kNotEnoughReplicas);
  Newer c{house};
  CHECK(c.beat() == ErrorCode::kCoordinatorNotAvailable);
  CHECK(house.beat(a.id, 1) == ErrorCode::kNone);
  CHECK(house.state() == "Stable");
}

TEST_CASE("a classic member that could not replace an empty group leaves no group to expire") {
  Config config;
  config.retention = seconds(10);
  config.retention_check_interval = seconds(1);
  House house(config);
  Reader a(house, "a");
  REQUIRE(a.join() == ErrorCode::kNone);
  REQUIRE(a.leave() == ErrorCode::kNone);
  house.refuse_appends(ErrorCode::kNotEnoughReplicas);
  const bool is_static = GENERATE(false, true);
  const CallId call = house.join(is_static ? Joining{.instance = "old"} : Joining{});
  const auto* told = house.answer<JoinGroupResponse>(call);
  REQUIRE(told != nullptr);
  CHECK(told->error_code ==
        (is_static ? ErrorCode::kCoordinatorNotAvailable : ErrorCode::kMemberIdRequired));
  CHECK(house.group() == nullptr);

  house.accept_appends();
  REQUIRE(a.join() == ErrorCode::kNone);
  const CallId commit =
      house.commit({.member = "a", .generation = a.epoch(), .offset = 7, .version = 9});
  REQUIRE(house.committed(commit) == ErrorCode::kNone);
  for (int i = 0; i < 20; ++i) {
    house.pass(seconds(5));
    REQUIRE(a.beat() == ErrorCode::kNone);
  }
  CHECK(house.offset() == 7);
}

}  // namespace logarium::group
