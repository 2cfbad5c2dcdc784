#include <algorithm>
#include <catch2/catch_test_macros.hpp>

#include "engine/protocol/records.hpp"
#include "sim/workload/group_consumer_application.hpp"
#include "sim/workload/record_value.hpp"

namespace logarium::workload {
namespace {

using client::OwnershipChange;
using client::PollResult;
using Commits = GroupLoad::Commits;

const TopicPartition kFirst{"t", PartitionIndex(0)};

Now after(Duration since_start) { return {Instant{} + since_start, WallTime{since_start.ns}}; }

// An application with what it asked its client for last.
struct Member {
  explicit Member(GroupLoad load) : app(std::move(load), Random(1)) {}

  void answer(Duration at, const CommandResultRef& result) {
    calls.clear();
    app.on_answer(after(at), CommandId(1), result, calls);
  }
  void owns(OwnershipChange::Kind kind, Duration at) {
    auto result = std::make_shared<PollResult>();
    result->changes.push_back({kind, 4, {kFirst}});
    answer(at, result);
  }
  void reads(std::int64_t base, Duration at) {
    protocol::BatchBuilder builder;
    const Bytes value = make_value(make_uid(1, static_cast<std::uint64_t>(base)), 20);
    builder.append({.timestamp = 1, .value = value.view()});
    protocol::Batch batch = builder.build();
    batch.restamp(Offset(base), LeaderEpoch(3));
    auto result = std::make_shared<PollResult>();
    result->batches.push_back(
        {kFirst, {Uuid{1, 2}, PartitionIndex(0)}, batch.base_offset, batch.next_offset(), batch});
    result->records = 1;
    answer(at, result);
  }
  void committed(client::ErrorCode error, Duration at) {
    auto result = std::make_shared<client::CommitResult>();
    result->error = error;
    answer(at, result);
  }
  void wake() {
    calls.clear();
    const Instant due = app.next_deadline();
    app.wake({due, WallTime{due.ns}}, calls);
  }
  template <class T>
  [[nodiscard]] const T* asks() const {
    return calls.calls.empty() ? nullptr : dynamic_cast<const T*>(calls.calls.back().command.get());
  }

  GroupConsumerApplication app;
  Calls calls;
};

GroupLoad load_of(Commits commits) {
  GroupLoad load;
  load.topics = {"t"};
  load.commits = commits;
  load.per_poll = Delay::constant(seconds(2));
  return load;
}

TEST_CASE("a member commits what it has processed, and polls on when that is stored") {
  Member member(load_of(Commits::kAfterProcessing));
  member.app.started(after({}), member.calls);
  REQUIRE(member.calls.calls.size() == 2);
  CHECK(member.asks<client::Poll>() != nullptr);
  member.owns(OwnershipChange::Kind::kAssigned, seconds(1));
  CHECK(member.asks<client::Poll>() != nullptr);
  member.reads(7, seconds(2));
  CHECK(member.calls.calls.empty());
  CHECK(member.app.next_deadline() == Instant{} + seconds(4));
  member.wake();
  const auto* commit = member.asks<client::Commit>();
  REQUIRE(commit != nullptr);
  REQUIRE(commit->offsets.size() == 1);
  CHECK(commit->offsets[0].next == Offset(8));
  CHECK(commit->offsets[0].epoch == LeaderEpoch(3));
  CHECK(member.app.group_history()->commits_now());
  member.committed(client::ErrorCode::kNone, seconds(5));
  CHECK(member.asks<client::Poll>() != nullptr);
  const GroupHistory& group = *member.app.group_history();
  CHECK_FALSE(group.commits_now());
  member.reads(8, seconds(6));
  member.app.ended(after(seconds(7)));
  CHECK_FALSE(group.left_undone(2));
  CHECK(group.left_undone(3));
}

TEST_CASE("a member that commits before processing loses what it had not finished in a crash") {
  Member member(load_of(Commits::kBeforeProcessing));
  member.app.started(after({}), member.calls);
  member.owns(OwnershipChange::Kind::kAssigned, seconds(1));
  member.reads(7, seconds(2));
  REQUIRE(member.asks<client::Commit>() != nullptr);
  member.committed(client::ErrorCode::kNone, seconds(3));
  CHECK(member.calls.calls.empty());
  CHECK(member.app.next_deadline() == Instant{} + seconds(5));
  member.app.ended(after(seconds(4)));
  const GroupHistory& group = *member.app.group_history();
  CHECK(group.abandoned() == std::vector<std::uint32_t>{2});
  CHECK_FALSE(group.left_undone(2));
  CHECK(group.owned().empty());
  REQUIRE(group.ended().size() == 1);
  CHECK(group.ended()[0].end == Ownership::End::kProcessEnded);
  CHECK(group.ended()[0].until == Instant{} + seconds(4));
}

TEST_CASE("a partition that is taken away is committed first, and given up with the next poll") {
  Member member(load_of(Commits::kAfterProcessing));
  member.app.started(after({}), member.calls);
  member.owns(OwnershipChange::Kind::kAssigned, seconds(1));
  member.reads(7, seconds(2));
  member.wake();
  member.committed(client::ErrorCode::kRebalanceInProgress, seconds(5));
  CHECK(member.asks<client::Poll>() != nullptr);
  member.owns(OwnershipChange::Kind::kRevoked, seconds(6));
  CHECK(member.asks<client::Commit>() != nullptr);
  CHECK(member.app.group_history()->owned().size() == 1);
  member.committed(client::ErrorCode::kNone, seconds(7));
  CHECK(member.asks<client::Poll>() != nullptr);
  CHECK(member.app.group_history()->owned().empty());
  REQUIRE(member.app.group_history()->ended().size() == 1);
  const Ownership& owned = member.app.group_history()->ended()[0];
  CHECK(owned.generation == 4);
  CHECK(owned.from == Instant{} + seconds(1));
  CHECK(owned.until == Instant{} + seconds(7));
  CHECK(owned.end == Ownership::End::kRevoked);

  SECTION("nothing is committed for one that is lost") {
    member.owns(OwnershipChange::Kind::kAssigned, seconds(8));
    member.reads(8, seconds(9));
    member.wake();
    member.committed(client::ErrorCode::kUnknownMemberId, seconds(12));
    member.owns(OwnershipChange::Kind::kLost, seconds(13));
    CHECK(member.asks<client::Poll>() != nullptr);
    CHECK(member.app.group_history()->ended()[1].end == Ownership::End::kLost);
  }
}

TEST_CASE("a member's work takes longer the longer its process runs") {
  GroupLoad load = load_of(Commits::kAutomatic);
  load.more_per_minute = seconds(6);
  Member member(load);
  member.app.started(after(seconds(10)), member.calls);
  member.reads(7, seconds(10));
  CHECK(member.app.next_deadline() == Instant{} + seconds(12));
  member.wake();
  CHECK(member.asks<client::Poll>() != nullptr);
  member.reads(8, seconds(40));
  CHECK(member.app.next_deadline() == Instant{} + seconds(45));
}

TEST_CASE("a member that cannot be one stops, and reads other topics when it is told to") {
  Member member(load_of(Commits::kAutomatic));
  member.app.started(after({}), member.calls);
  member.calls.clear();
  member.app.instructed(after(seconds(1)), {{"u", "v"}}, member.calls);
  const auto* subscribe = member.asks<client::Subscribe>();
  REQUIRE(subscribe != nullptr);
  CHECK(subscribe->topics == std::vector<std::string>{"u", "v"});
  auto result = std::make_shared<PollResult>();
  result->group_error = client::ErrorCode::kInconsistentGroupProtocol;
  member.answer(seconds(2), result);
  CHECK(member.calls.calls.empty());
  CHECK(member.app.next_deadline() == kNever);
  CHECK(member.app.group_error() == client::ErrorCode::kInconsistentGroupProtocol);
}

}  // namespace
}  // namespace logarium::workload
