// Offsets that groups commit: who may, who is told of them when, and when they go.

#include <catch2/catch_test_macros.hpp>

#include "engine/config/rules.hpp"
#include "engine/group/changes.hpp"
#include "engine/metadata/apply.hpp"
#include "engine/metadata/delta.hpp"
#include "engine/metadata/image.hpp"
#include "tests/unit/engine/group/house.hpp"

namespace logarium::group {
namespace {

using protocol::ErrorCode;

TEST_CASE("an offset that is committed by topic name is stored with the topic id") {
  House house;
  house.commit({.offset = 3});
  house.fail_over();
  const auto* offsets = house.coordinator().shards().begin()->second.offsets().of("readers");
  REQUIRE(offsets != nullptr);
  CHECK(offsets->begin()->second.committed->topic_id == house.topic_id("orders"));
}

TEST_CASE("a committed offset is read back, also from the next coordinator") {
  House house;
  CHECK(house.offset() == -1);
  CHECK(house.committed(house.commit({.offset = 42})) == ErrorCode::kNone);
  CHECK(house.offset() == 42);
  CHECK(house.state() == "Empty");
  house.fail_over();
  CHECK(house.offset() == 42);
}

TEST_CASE("an offset is answered and told when its record is committed") {
  House house;
  house.commit({.offset = 1});
  house.hold_commits();
  const CallId call = house.commit({.offset = 2});
  CHECK(house.answer<protocol::OffsetCommitResponse>(call) == nullptr);
  CHECK(house.offset() == 1);
  house.commit_all();
  CHECK(house.committed(call) == ErrorCode::kNone);
  CHECK(house.offset() == 2);
}

TEST_CASE("a commit that replicas do not confirm fails after offsets.commit.timeout.ms") {
  House house;
  house.hold_commits();
  const CallId call = house.commit({.offset = 2});
  house.pass(seconds(5));
  CHECK(house.committed(call) == ErrorCode::kCoordinatorNotAvailable);
  // It is in the log all the same.
  house.commit_all();
  CHECK(house.offset() == 2);
}

TEST_CASE("members commit in their generation, strangers only while nobody is there") {
  House house;
  const House::Member member = house.enter();
  house.pass(seconds(6));
  CHECK(house.committed(house.commit({member.id, 1, "orders", 5})) ==
        ErrorCode::kRebalanceInProgress);
  house.sync(member.id, 1, {{member.id, "all"}});
  CHECK(house.committed(house.commit({member.id, 1, "orders", 5})) == ErrorCode::kNone);
  CHECK(house.committed(house.commit({member.id, 0, "orders", 6})) ==
        ErrorCode::kIllegalGeneration);
  CHECK(house.committed(house.commit({"nobody", 1, "orders", 6})) == ErrorCode::kUnknownMemberId);
  CHECK(house.committed(house.commit({.offset = 6})) == ErrorCode::kUnknownMemberId);
  CHECK(house.offset() == 5);
}

// Of the topic "orders" by its id.
std::int64_t offset_by_id(House& house, Uuid topic) {
  auto request = std::make_shared<protocol::OffsetFetchRequest>();
  auto& group = request->groups.emplace_back();
  group.group_id = "readers";
  group.topics->push_back({{}, topic, {0}});
  const CallId call = house.ask(std::move(request), 10);
  const auto& told = house.answer<protocol::OffsetFetchResponse>(call)->groups.at(0);
  return told.topics.at(0).partitions.at(0).committed_offset;
}

TEST_CASE("an offset of a deleted topic is none of the next topic of its name") {
  constexpr Uuid kBefore{7, 101};
  constexpr Uuid kNow{8, 1};
  House house;
  auto request = std::make_shared<protocol::OffsetCommitRequest>();
  request->group_id = "readers";
  request->topics.emplace_back().topic_id = kBefore;
  request->topics.back().partitions.emplace_back().committed_offset = 42;
  CHECK(house.committed(house.ask(std::move(request), 10)) == ErrorCode::kNone);
  CHECK(offset_by_id(house, kBefore) == 42);
  // Nobody coordinated the group when the topic went.
  std::vector<metadata::Record> records;
  for (const metadata::TopicRecord& topic :
       {metadata::TopicRecord{std::string(kOffsetsTopic), Uuid{7, 100}},
        metadata::TopicRecord{"orders", kNow}}) {
    records.emplace_back(topic);
    metadata::PartitionRecord partition;
    partition.topic_id = topic.topic_id;
    partition.partition_id = 0;
    partition.replicas = partition.isr = {1};
    partition.leader = 1;
    partition.leader_epoch = partition.partition_epoch = 0;
    records.emplace_back(partition);
  }
  const auto applied = metadata::apply_records(metadata::Image::empty(), records, {});
  REQUIRE(applied);
  house.coordinator().metadata_applied({}, applied.value().next, {});
  CHECK(offset_by_id(house, kNow) == -1);
  CHECK(house.offset() == 42);
}

TEST_CASE("offsets of unknown topics are refused one by one") {
  House house;
  CHECK(house.committed(house.commit({.topic = "nowhere", .offset = 1})) ==
        ErrorCode::kUnknownTopicOrPartition);
}

TEST_CASE("who asks for all offsets of a group gets them in every version") {
  House house;
  house.commit({.offset = 42});
  for (std::int16_t version = 2; version <= 10; ++version) {
    INFO("version " << version);
    auto request = std::make_shared<protocol::OffsetFetchRequest>();
    request->group_id = "readers";
    request->topics.reset();
    auto& asked = request->groups.emplace_back();
    asked.group_id = "readers";
    asked.topics.reset();
    const CallId call = house.ask(std::move(request), version);
    const auto* told = house.answer<protocol::OffsetFetchResponse>(call);
    REQUIRE(told != nullptr);
    if (version < 8) {
      REQUIRE(told->topics.size() == 1);
      CHECK(told->topics[0].partitions.at(0).committed_offset == 42);
    } else {
      REQUIRE(told->groups.at(0).topics.size() == 1);
      CHECK(told->groups[0].topics[0].partitions.at(0).committed_offset == 42);
    }
  }
}

TEST_CASE("offsets go when their group has been empty for offsets.retention.minutes") {
  Config config;
  config.retention = seconds(3600);
  House house(config);
  house.commit({.offset = 1});
  house.pass(seconds(3000));
  CHECK(house.offset() == 1);
  house.pass(seconds(1200));
  CHECK(house.offset() == -1);
  CHECK(house.group() == nullptr);
  house.fail_over();
  CHECK(house.group() == nullptr);
}

TEST_CASE("an offset expires only when the coordinator has read what came after it") {
  const auto offset_after_load = [](Rules rules) {
    Config config;
    config.retention = seconds(600);
    config.retention_check_interval = seconds(10);
    config.rules = rules;
    House house(config);
    house.commit({.offset = 1});
    house.pass(seconds(595));
    house.commit({.offset = 2});
    house.pass(seconds(20));
    house.fail_over_slowly();
    house.load_batch();
    house.pass(seconds(10));
    while (house.loading()) house.load_batch();
    return house.offset();
  };
  CHECK(offset_after_load({}) == 2);
  Rules off;
  off.switch_off(Rule::kLoadBeforeExpiring);
  CHECK(offset_after_load(off) == -1);
}

TEST_CASE("offsets of topics that members read stay") {
  Config config;
  config.retention = seconds(600);
  House house(config);
  const House::Member member = house.enter({.session_ms = 1'800'000});
  house.pass(seconds(6));
  house.sync(member.id, 1, {{member.id, "all"}});
  house.commit({member.id, 1, "orders", 5});
  house.pass(seconds(1500));
  CHECK(house.offset() == 5);
}

TEST_CASE("a deleted group is gone with its offsets, one with members stays") {
  const auto remove = [](House& house) {
    auto request = std::make_shared<protocol::DeleteGroupsRequest>();
    request->groups_names = {"readers", "nobody"};
    const CallId call = house.ask(request, 2);
    return house.answer<protocol::DeleteGroupsResponse>(call)->results;
  };
  House house;
  house.commit({.offset = 1});
  const auto gone = remove(house);
  CHECK(gone.at(0).error_code == ErrorCode::kNone);
  CHECK(gone.at(1).error_code == ErrorCode::kGroupIdNotFound);
  CHECK(house.offset() == -1);
  const House::Member member = house.enter();
  CHECK(remove(house).at(0).error_code == ErrorCode::kNonEmptyGroup);
  house.pass(seconds(6));
  CHECK(house.answer<protocol::JoinGroupResponse>(member.call) != nullptr);
}

TEST_CASE("a deleted group leaves no timer of an id that was never used") {
  House house;
  house.join();
  auto request = std::make_shared<protocol::DeleteGroupsRequest>();
  request->groups_names = {"readers"};
  house.ask(request, 2);
  CHECK(house.group() == nullptr);
  house.pass(seconds(20));
}

// Facts of java.lang.String.hashCode and of Kafka's Utils.abs.
TEST_CASE("a group lives where Java's hash of its id says") {
  CHECK(partition_for("", 50).value() == 0);
  CHECK(partition_for("a", 50).value() == 97 % 50);
  CHECK(partition_for("ab", 1000).value() == (97 * 31 + 98) % 1000);
  // "polygenelubricants" hashes to the least int there is, which has no absolute value.
  CHECK(partition_for("polygenelubricants", 50).value() == 0);
  // Beyond ASCII UTF-16 units count: U+00E9 is 233, U+1F600 is D83D DE00.
  CHECK(partition_for("\xc3\xa9", 1000).value() == 233);
  CHECK(partition_for("\xf0\x9f\x98\x80", 100'000'000).value() == 0xd83d * 31 + 0xde00);
}

}  // namespace
}  // namespace logarium::group
