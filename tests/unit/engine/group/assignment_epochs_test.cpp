// In which member epochs a member of a KIP-848 group may commit offsets.

#include <catch2/catch_test_macros.hpp>
#include <catch2/generators/catch_generators.hpp>

#include "engine/group/reconcile.hpp"
#include "engine/protocol/messages/txn_offset_commit.hpp"
#include "tests/unit/engine/group/house.hpp"
#include "tests/unit/engine/group/reader.hpp"

namespace logarium::group {
namespace {

// Sends each commit both with OffsetCommit and with TxnOffsetCommit, which must agree.
bool accepts_commit(House& house, const std::string& member, std::int32_t epoch,
                    const Numbers& partitions) {
  const std::size_t log_size = house.log_size();
  const ErrorCode plain =
      house.committed(house.commit({.member = member,
                                    .generation = epoch,
                                    .partitions = {partitions.begin(), partitions.end()},
                                    .version = 9}));
  auto request = std::make_shared<protocol::TxnOffsetCommitRequest>();
  request->group_id = "readers";
  request->member_id = member;
  request->generation_id = epoch;
  auto& topic = request->topics.emplace_back();
  topic.name = "orders";
  for (const std::int32_t index : partitions) topic.partitions.push_back({index});
  const auto* told = house.answer<protocol::TxnOffsetCommitResponse>(house.ask(request, 5));
  REQUIRE(told != nullptr);
  const bool accepted = plain == ErrorCode::kNone;
  CHECK(plain == (accepted ? ErrorCode::kNone : ErrorCode::kStaleMemberEpoch));
  CHECK(told->topics.at(0).partitions.at(0).error_code ==
        (accepted ? ErrorCode::kNone : ErrorCode::kIllegalGeneration));
  CHECK(house.log_size() == log_size + (accepted ? 2U : 0U));
  return accepted;
}

TEST_CASE("an older epoch commits the partitions that the member has owned since then") {
  const bool fails_over = GENERATE(false, true);
  House house;
  house.grow("orders", 2);
  Reader a(house, "a"), b(house, "b");
  a.join(), b.join();
  a.beat(), a.beat(), b.beat();
  REQUIRE(a.epoch() == 2);
  const Numbers kept = a.owned(), lost = b.owned();
  if (fails_over) house.fail_over();
  CHECK(accepts_commit(house, "a", 1, kept));
  CHECK(!accepts_commit(house, "a", 0, kept));
  CHECK(!accepts_commit(house, "a", 3, kept));
  CHECK(!accepts_commit(house, "a", 1, lost));
  CHECK(!accepts_commit(house, "a", 1, {0, 1}));
  CHECK(!accepts_commit(house, "b", 1, lost));
  // The current epoch is not checked against the assignment.
  CHECK(accepts_commit(house, "a", 2, lost));

  b.leave(), a.beat();
  REQUIRE(a.owned() == Numbers{0, 1});
  if (fails_over) house.fail_over();
  CHECK(accepts_commit(house, "a", 1, kept));
  CHECK(!accepts_commit(house, "a", 2, lost));
}

TEST_CASE("an older epoch commits a partition until the member has revoked it") {
  House house;
  house.grow("orders", 2);
  Reader a(house, "a"), idle(house, "idle", {}), b(house, "b");
  a.join(), idle.join(), a.beat();
  b.join(), a.beat();
  REQUIRE(a.epoch() == 2);
  REQUIRE(a.owned().size() == 1);
  house.fail_over();
  CHECK(accepts_commit(house, "a", 1, {0, 1}));
  // It revokes a partition and gets it back with one heartbeat.
  b.leave(), a.beat();
  REQUIRE(a.owned().size() == 2);
  CHECK(!accepts_commit(house, "a", 2, {0, 1}));
}

TEST_CASE("a restarted static member owns its partitions from epoch 0") {
  House house;
  Reader a(house, "a"), again(house, "again");
  a.instance = again.instance = "left";
  a.join();
  a.leave(kLeavesForAWhile);
  CHECK(!accepts_commit(house, "a", 1, {0}));
  again.join();
  CHECK(accepts_commit(house, "again", 0, {0}));
}

TEST_CASE("partitions that were stored without assignment epochs get the member epoch") {
  const PartitionRef assigned{Uuid{1, 1}, PartitionIndex(4)};
  const PartitionRef revoking{Uuid{1, 1}, PartitionIndex(2)};
  CurrentAssignmentValue value;
  value.member_epoch = 7;
  value.assigned_partitions = {{assigned.topic, {4}}};
  value.partitions_pending_revocation = {{revoking.topic, {2}, std::vector<std::int32_t>{1, 2}}};
  CHECK(reading_of(value).assignment_epoch(assigned) == 7);
  CHECK(reading_of(value).assignment_epoch(revoking) == 7);
  value.member_epoch = kLeavesForAWhile;
  CHECK(reading_of(value).assignment_epoch(assigned) == 0);
}

TEST_CASE("only members of a KIP-848 group commit, and with OffsetCommit version 9 or later") {
  House house;
  Reader a(house, "a");
  a.join();
  const auto commit = [&](const std::string& member, std::int16_t version) {
    return house.committed(
        house.commit({.member = member, .generation = 1, .offset = 3, .version = version}));
  };
  CHECK(commit("b", 9) == ErrorCode::kUnknownMemberId);
  CHECK(commit("a", 8) == ErrorCode::kUnsupportedVersion);
  CHECK(house.offset() == -1);
  CHECK(commit("a", 9) == ErrorCode::kNone);
  CHECK(house.offset() == 3);
  auto request = std::make_shared<protocol::TxnOffsetCommitRequest>();
  request->group_id = "readers";
  request->member_id = "b";
  request->generation_id = 1;
  request->topics = {{"orders", {{.committed_offset = 5}}}};
  const auto* told = house.answer<protocol::TxnOffsetCommitResponse>(house.ask(request, 5));
  CHECK(told->topics.at(0).partitions.at(0).error_code == ErrorCode::kUnknownMemberId);
}

}  // namespace
}  // namespace logarium::group
