// Offsets that are committed within transactions.

#include <catch2/catch_test_macros.hpp>

#include "engine/base/note_group.hpp"
#include "engine/config/rules.hpp"
#include "engine/protocol/messages/txn_offset_commit.hpp"
#include "tests/unit/engine/group/house.hpp"

namespace logarium::group {
namespace {

using protocol::ControlType;
using protocol::ErrorCode;

constexpr ProducerId kTeller{7};
constexpr ProducerId kClerk{8};

ErrorCode commit_as(House& house, ProducerId producer, const House::Committing& committing) {
  auto request = std::make_shared<protocol::TxnOffsetCommitRequest>();
  request->group_id = "readers";
  request->producer_id = producer.value();
  request->member_id = committing.member;
  request->generation_id = committing.generation;
  request->topics = {{committing.topic, {{.committed_offset = committing.offset}}}};
  const auto* told = house.answer<protocol::TxnOffsetCommitResponse>(house.ask(request, 5));
  REQUIRE(told != nullptr);
  return told->topics.at(0).partitions.at(0).error_code;
}

bool offset_is_stable(House& house) {
  auto request = std::make_shared<protocol::OffsetFetchRequest>();
  request->group_id = "readers";
  request->topics.emplace().push_back({"orders", {0}});
  request->require_stable = true;
  const auto* told = house.answer<protocol::OffsetFetchResponse>(house.ask(request, 7));
  REQUIRE(told != nullptr);
  return told->topics.at(0).partitions.at(0).error_code != ErrorCode::kUnstableOffsetCommit;
}

TEST_CASE("the offset of a transaction counts when its commit marker is committed") {
  House house;
  CHECK(commit_as(house, kTeller, {.offset = 5}) == ErrorCode::kNone);
  house.hold_commits();
  SECTION("at the same coordinator") { house.mark(kTeller, ControlType::kCommit); }
  SECTION("the marker comes while another one loads") {
    house.fail_over_slowly();
    house.mark(kTeller, ControlType::kCommit);
    while (house.loading()) house.load_batch();
  }
  CHECK(house.offset() == -1);
  CHECK(!offset_is_stable(house));
  CHECK(house.notes<note::OffsetCommitted>().empty());
  house.commit_all();
  CHECK(house.offset() == 5);
  CHECK(offset_is_stable(house));
  house.fail_over();
  while (house.loading()) house.load_batch();
  CHECK(house.offset() == 5);
  CHECK(house.notes<note::OffsetCommitted>().size() == 1);
}

TEST_CASE("of offsets that were not aborted the one that stands last in the log wins") {
  House house;
  commit_as(house, kTeller, {.offset = 9});
  SECTION("one outside transactions") { house.commit({.offset = 3}); }
  SECTION("one of another producer") {
    commit_as(house, kClerk, {.offset = 3});
    house.mark(kClerk, ControlType::kCommit);
  }
  house.mark(kTeller, ControlType::kCommit);
  commit_as(house, kTeller, {.offset = 20});
  house.mark(kTeller, ControlType::kAbort);
  house.mark(kTeller, ControlType::kCommit);
  CHECK(house.offset() == 3);
  house.fail_over();
  CHECK(house.offset() == 3);
  CHECK(offset_is_stable(house));
}

TEST_CASE("a fetch of all stable offsets leaves out a partition with only a pending one") {
  House house;
  house.grow("bills", 1);
  house.commit({.offset = 3});
  commit_as(house, kTeller, {.offset = 9});
  commit_as(house, kTeller, {.topic = "bills", .offset = 9});
  auto request = std::make_shared<protocol::OffsetFetchRequest>();
  request->group_id = "readers";
  request->topics.reset();
  request->require_stable = true;
  const auto& topics = house.answer<protocol::OffsetFetchResponse>(house.ask(request, 7))->topics;
  REQUIRE(topics.size() == 1);
  CHECK(topics[0].name == "orders");
  CHECK(topics[0].partitions.at(0).error_code == ErrorCode::kUnstableOffsetCommit);
}

TEST_CASE("a pending offset does not expire, and goes with its group") {
  Config config;
  config.retention = config.retention_check_interval = seconds(1);
  House house(config);
  house.commit({.offset = 3});
  commit_as(house, kTeller, {.offset = 9});
  house.pass(seconds(5));
  CHECK(house.offset() == 3);
  auto request = std::make_shared<protocol::DeleteGroupsRequest>();
  request->groups_names = {"readers"};
  house.ask(request, 2);
  house.mark(kTeller, ControlType::kCommit);
  CHECK(house.offset() == -1);
  house.fail_over();
  CHECK(house.coordinator().shards().begin()->second.offsets().all().empty());
}

TEST_CASE("a transaction commits offsets for a current member, or for none") {
  House house;
  CHECK(commit_as(house, kTeller, {"gone", 1}) == ErrorCode::kIllegalGeneration);
  const std::string member = house.enter().id;
  house.pass(seconds(4));
  CHECK(commit_as(house, kTeller, {member, 1}) == ErrorCode::kNone);
  CHECK(commit_as(house, kTeller, {member, 0}) == ErrorCode::kIllegalGeneration);
  CHECK(commit_as(house, kTeller, {"gone", 1}) == ErrorCode::kUnknownMemberId);
  CHECK(commit_as(house, kTeller, {}) == ErrorCode::kNone);
  CHECK(commit_as(house, kTeller, {.topic = "none"}) == ErrorCode::kUnknownTopicOrPartition);
}

TEST_CASE("each rule of transactional offsets switches its own behaviour") {
  for (const Rule rule : {Rule::kOffsetsWaitForTransaction, Rule::kRefuseUnstableOffsets,
                          Rule::kCheckMemberInTransaction}) {
    Config config;
    config.rules.switch_off(rule);
    House house(config);
    commit_as(house, kTeller, {.offset = 5});
    CHECK((house.offset() == 5) == (rule == Rule::kOffsetsWaitForTransaction));
    CHECK(offset_is_stable(house) == (rule != Rule::kCheckMemberInTransaction));
    const bool taken = commit_as(house, kTeller, {"gone", 1}) == ErrorCode::kNone;
    CHECK(taken == (rule == Rule::kCheckMemberInTransaction));
  }
}

}  // namespace
}  // namespace logarium::group
