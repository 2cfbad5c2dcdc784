// A consumer as a member of a group of the newer protocol (KIP-848): what its heartbeats tell the
// coordinator, and what its application is told, step by step.

#include "engine/base/note_group.hpp"
#include "engine/protocol/messages/consumer_group_heartbeat.hpp"
#include "tests/unit/engine/client/group_test.hpp"

namespace logarium::client {
namespace {

using protocol::as;
using protocol::ConsumerGroupHeartbeatRequest;
using protocol::ConsumerGroupHeartbeatResponse;
using Kind = OwnershipChange::Kind;
using Numbers = std::vector<std::int32_t>;

Properties newer(Properties properties) {
  properties.emplace("group.protocol", "consumer");
  return properties;
}

struct HeartbeatTest : GroupTest {
  explicit HeartbeatTest(const Properties& properties = {}) : GroupTest(newer(properties)) {}

  // Answers the waiting heartbeat, and gives what it told. `partitions`: a new assignment.
  ConsumerGroupHeartbeatRequest accept(std::int32_t epoch,
                                       const std::optional<Numbers>& partitions = {},
                                       Uuid topic = Uuid{7, 7}) {
    const Request request = next<ConsumerGroupHeartbeatRequest>();
    auto response = std::make_shared<ConsumerGroupHeartbeatResponse>();
    response->member_id = as<ConsumerGroupHeartbeatRequest>(request.frame.body).member_id;
    response->member_epoch = epoch;
    response->heartbeat_interval_ms = 5000;
    if (partitions) response->assignment.emplace();
    if (partitions && !partitions->empty()) {
      response->assignment->topic_partitions.push_back({topic, *partitions});
    }
    answer(request, response);
    return as<ConsumerGroupHeartbeatRequest>(request.frame.body);
  }
  ConsumerGroupHeartbeatRequest refuse(ErrorCode error) {
    const Request request = next<ConsumerGroupHeartbeatRequest>();
    auto response = std::make_shared<ConsumerGroupHeartbeatResponse>();
    response->error_code = error;
    answer(request, response);
    return as<ConsumerGroupHeartbeatRequest>(request.frame.body);
  }
  [[nodiscard]] bool beats() const { return waits<ConsumerGroupHeartbeatRequest>(); }
  // A member of epoch 1 that reads both partitions from offset 5, and has acknowledged them.
  void join() {
    subscribe();
    poll();
    name_coordinator();
    accept(1, Numbers{0, 1});
    changes();
    accept(1);
    tell_committed(5);
  }
};

// What the heartbeat says that the member has of topic t; empty when it says nothing.
std::optional<Numbers> owned(const ConsumerGroupHeartbeatRequest& heartbeat) {
  if (!heartbeat.topic_partitions) return std::nullopt;
  return heartbeat.topic_partitions->empty() ? Numbers{}
                                             : heartbeat.topic_partitions->front().partitions;
}
bool tells_all(const ConsumerGroupHeartbeatRequest& heartbeat) {
  return heartbeat.rebalance_timeout_ms > 0 && heartbeat.subscribed_topic_names &&
         heartbeat.topic_partitions;
}

TEST_CASE("a member names itself, tells all to join, and acknowledges what it got") {
  HeartbeatTest test(Properties{{"group.remote.assignor", "range"}, {"client.rack", "r"}});
  test.subscribe();
  CHECK_FALSE(test.waits<protocol::FindCoordinatorRequest>());  // it joins within a poll
  test.poll();
  test.name_coordinator();
  const auto joins = test.accept(3, Numbers{0, 1});
  CHECK(parse_uuid(joins.member_id).has_value());
  CHECK(joins.member_epoch == 0);
  CHECK(joins.rebalance_timeout_ms == 300'000);
  CHECK(joins.subscribed_topic_names == std::vector<std::string>{"t"});
  CHECK(joins.server_assignor == "range");
  CHECK(joins.rack_id == "r");
  CHECK(owned(joins) == Numbers{});
  const auto changes = test.changes();
  REQUIRE(changes.size() == 1);
  CHECK(changes[0].kind == Kind::kAssigned);
  CHECK(changes[0].generation == 3);
  CHECK(changes[0].partitions == kBoth);
  const auto acknowledges = test.accept(3);
  CHECK(acknowledges.member_id == joins.member_id);
  CHECK(acknowledges.member_epoch == 3);
  CHECK(owned(acknowledges) == Numbers{0, 1});
  CHECK_FALSE(acknowledges.subscribed_topic_names);

  const auto asked = test.next<protocol::OffsetFetchRequest>();
  const auto& group = as<protocol::OffsetFetchRequest>(asked.frame.body).groups[0];
  CHECK(group.member_id == joins.member_id);
  CHECK(group.member_epoch == 3);

  const auto joined = test.noted<note::MemberJoined>();
  REQUIRE(joined.size() == 1);
  CHECK(joined[0].generation == Generation(3));
  CHECK(test.noted<note::PartitionAssigned>().size() == 2);
}

TEST_CASE("heartbeats go on at the coordinator's pace, and tell only what has changed") {
  HeartbeatTest test;
  test.join();
  test.advance(milliseconds(4999));
  CHECK_FALSE(test.beats());
  test.advance(milliseconds(1));
  const auto idle = test.accept(1);
  CHECK_FALSE(owned(idle));
  CHECK_FALSE(idle.subscribed_topic_names);
  CHECK(idle.rebalance_timeout_ms == -1);
  test.subscribe({"t", "u"});
  CHECK_FALSE(test.beats());
  test.advance(seconds(5));
  const auto changed = test.accept(1);
  CHECK(changed.subscribed_topic_names == std::vector<std::string>{"t", "u"});
  CHECK_FALSE(owned(changed));
}

TEST_CASE("a member gives partitions up within polls, and acknowledges when that is dealt with") {
  HeartbeatTest test;
  test.join();
  test.advance(seconds(5));
  test.accept(1, Numbers{0});
  // The application is busy: nothing is taken from it, and heartbeats go on.
  test.advance(seconds(5));
  CHECK_FALSE(owned(test.accept(1)));
  test.poll();
  const auto revoked = test.changes();
  REQUIRE(revoked.size() == 1);
  CHECK(revoked[0].kind == Kind::kRevoked);
  CHECK(revoked[0].partitions == std::vector<TopicPartition>{kBoth[1]});
  test.command(std::make_shared<Commit>());
  test.answer_commit(ErrorCode::kNone);
  CHECK(test.result<CommitResult>()->error == ErrorCode::kNone);
  CHECK_FALSE(test.beats());
  CHECK(test.noted<note::PartitionRevoked>().empty());
  test.poll();
  CHECK(test.noted<note::PartitionRevoked>().size() == 1);
  CHECK(owned(test.accept(2)) == Numbers{0});
  CHECK(test.noted<note::MemberJoined>().back().generation == Generation(2));
  CHECK(test.changes().at(0).partitions.empty());
  // New partitions come afterwards.
  test.advance(seconds(5));
  test.accept(3, Numbers{0, 1});
  test.poll();
  CHECK(test.changes().at(0).partitions == std::vector<TopicPartition>{kBoth[1]});
  CHECK(owned(test.accept(3)) == Numbers{0, 1});
}

TEST_CASE("a commit before a revocation is repeated with the newest epoch") {
  HeartbeatTest test(Properties{{"enable.auto.commit", "true"}});
  test.join();
  test.advance(seconds(5));
  test.accept(1, Numbers{0});
  test.poll();
  const auto commit = [&test](ErrorCode error) {
    const auto request = test.next<protocol::OffsetCommitRequest>();
    test.requests.push_front(request);
    test.answer_commit(error);
    return as<protocol::OffsetCommitRequest>(request.frame.body);
  };
  const auto stale = commit(ErrorCode::kStaleMemberEpoch);
  CHECK(stale.generation_id_or_member_epoch == 1);
  CHECK_FALSE(stale.member_id.empty());
  // Meanwhile it reads on in what it keeps, and not in what it gives up.
  test.serve_record(1);
  CHECK(test.answers.empty());
  test.serve_record(0);
  CHECK(test.result<PollResult>()->records == 1);
  test.advance(seconds(5));
  CHECK(commit(ErrorCode::kStaleMemberEpoch).generation_id_or_member_epoch == 1);
  test.accept(2);
  test.advance(seconds(1));
  CHECK(commit(ErrorCode::kNone).generation_id_or_member_epoch == 2);
  CHECK(test.noted<note::CommitAcked>().back().generation == Generation(2));
}

TEST_CASE("a fenced or unknown member has lost its partitions, and joins again as itself") {
  for (const ErrorCode error : {ErrorCode::kFencedMemberEpoch, ErrorCode::kUnknownMemberId}) {
    HeartbeatTest test;
    test.join();
    test.advance(seconds(5));
    const auto before = test.refuse(error);
    test.command(std::make_shared<Commit>());
    CHECK(test.result<CommitResult>()->error == ErrorCode::kUnknownMemberId);
    test.poll();
    const auto lost = test.changes();
    REQUIRE(lost.size() == 1);
    CHECK(lost[0].kind == Kind::kLost);
    CHECK(lost[0].partitions == kBoth);
    CHECK_FALSE(test.beats());
    test.poll();
    const auto joins = test.accept(4, Numbers{1});
    CHECK(joins.member_epoch == 0);
    CHECK(joins.member_id == before.member_id);
    CHECK(tells_all(joins));
    CHECK(owned(joins) == Numbers{});
    CHECK(test.changes().at(0).partitions == std::vector<TopicPartition>{kBoth[1]});
  }
}

TEST_CASE("an error that trying on cannot mend is told once; the member stays out") {
  for (const ErrorCode error :
       {ErrorCode::kUnreleasedInstanceId, ErrorCode::kFencedInstanceId,
        ErrorCode::kUnsupportedVersion, ErrorCode::kGroupMaxSizeReached,
        ErrorCode::kUnsupportedAssignor, ErrorCode::kInvalidRegularExpression,
        ErrorCode::kInvalidRequest, ErrorCode::kGroupAuthorizationFailed}) {
    HeartbeatTest test(Properties{{"group.instance.id", "i"}});
    test.join();
    test.poll();
    test.advance(seconds(5));
    test.changes();  // the first poll's time is over
    test.poll();
    test.refuse(error);
    const auto told = test.result<PollResult>();
    CHECK(told->group_error == error);
    REQUIRE(told->changes.size() == 1);
    CHECK(told->changes[0].kind == Kind::kLost);
    CHECK(test.noted<note::PartitionRevoked>().size() == 2);
    test.poll();
    test.advance(seconds(20));
    CHECK(test.result<PollResult>()->group_error == ErrorCode::kNone);
    CHECK_FALSE(test.beats());
  }
}

TEST_CASE("a cluster without the newer protocol says so at once") {
  HeartbeatTest test;
  test.missing = protocol::ApiKey::kConsumerGroupHeartbeat;
  test.subscribe();
  test.poll();
  test.name_coordinator();
  CHECK(test.result<PollResult>()->group_error == ErrorCode::kUnsupportedVersion);
}

TEST_CASE("after an error of the coordinator's own a member tells all again") {
  HeartbeatTest test;
  test.join();
  test.advance(seconds(5));
  test.refuse(ErrorCode::kCoordinatorLoadInProgress);
  CHECK_FALSE(test.beats());
  test.advance(milliseconds(200));
  const auto again = test.refuse(ErrorCode::kNotCoordinator);
  CHECK(tells_all(again));
  CHECK(again.member_epoch == 1);
  CHECK(owned(again) == Numbers{0, 1});
  test.advance(seconds(1));
  test.name_coordinator(1);
  const auto at_next = test.next<ConsumerGroupHeartbeatRequest>();
  CHECK(at_next.broker == "b1");
  CHECK(tells_all(as<ConsumerGroupHeartbeatRequest>(at_next.frame.body)));
  // The same for an answer that never comes.
  test.disconnect(at_next.connection);
  test.advance(seconds(1));
  test.name_coordinator();
  CHECK(tells_all(test.accept(1, Numbers{0, 1})));
  test.poll();
  test.advance(seconds(1));
  CHECK(test.answers.empty());  // it has these
}

TEST_CASE("who does not poll for max.poll.interval.ms leaves, and joins anew with its next poll") {
  HeartbeatTest test(Properties{{"max.poll.interval.ms", "12000"}});
  test.join();
  test.advance(seconds(5));
  test.accept(1);
  test.advance(seconds(5));
  test.accept(1);
  test.advance(seconds(2));
  CHECK(test.accept(-1).member_epoch == -1);
  test.advance(seconds(20));
  CHECK_FALSE(test.beats());
  test.poll();
  CHECK(test.changes().at(0).kind == Kind::kLost);
  test.poll();
  CHECK(test.accept(2, Numbers{}).member_epoch == 0);
  CHECK(test.changes().at(0).partitions.empty());
}

TEST_CASE("partitions of a topic that the metadata does not know yet come later") {
  HeartbeatTest test;
  test.subscribe({"t", "later"});
  test.poll();
  test.name_coordinator();
  test.accept(1, Numbers{0}, Uuid{9, 9});
  CHECK(test.changes().at(0).partitions.empty());
  CHECK(owned(test.accept(1)) == Numbers{});
  test.poll();
  test.topics["later"] = {Uuid{9, 9}, {{1, 0}}};
  test.advance(seconds(2));
  CHECK(test.changes().at(0).partitions ==
        std::vector<TopicPartition>{{"later", PartitionIndex(0)}});
  CHECK(owned(test.accept(1)) == Numbers{0});
}

TEST_CASE("what a member said that it does not have may belong to others by now") {
  HeartbeatTest test;
  test.subscribe({"t", "later"});
  test.poll();
  test.name_coordinator();
  test.accept(1, Numbers{0}, Uuid{9, 9});
  test.changes();
  // It has said that it has nothing, and does not know yet what that led to.
  test.poll();
  test.topics["later"] = {Uuid{9, 9}, {{1, 0}}};
  test.advance(seconds(2));
  CHECK(test.answers.empty());
  CHECK(owned(test.accept(2, Numbers{})) == Numbers{});
  test.advance(seconds(2));
  CHECK(test.changes().at(0).partitions.empty());
  CHECK(test.noted<note::PartitionAssigned>().empty());
}

TEST_CASE(
    "a member keeps the partitions of a re-created topic until the coordinator revokes them") {
  HeartbeatTest test(Properties{{"metadata.max.age.ms", "1000"}, {"enable.auto.commit", "false"}});
  test.join();
  test.topics["t"].id = Uuid{8, 8};
  test.poll();
  test.advance(seconds(1));
  CHECK(test.answers.empty());
  CHECK(test.noted<note::PartitionAssigned>().size() == 4);
  test.advance(seconds(4));
  test.answers.clear();  // the poll has timed out
  test.accept(2, Numbers{1}, Uuid{8, 8});
  test.poll();
  const auto revoked = test.changes();
  CHECK(revoked.at(0).kind == Kind::kRevoked);
  CHECK(revoked.at(0).partitions == std::vector<TopicPartition>{kBoth[0]});
}

TEST_CASE("a member with a pattern tells the names of the topics that match") {
  HeartbeatTest test(Properties{{"metadata.max.age.ms", "1000"}});
  auto call = std::make_shared<Subscribe>();
  call->pattern = TopicPattern::parse("n.*").value();
  test.command(call);
  test.result<AssignResult>();
  test.poll();
  CHECK_FALSE(test.waits<protocol::FindCoordinatorRequest>());  // there is nothing to read yet
  test.topics["n1"] = {Uuid{8, 8}, {{1, 0}}};
  test.advance(seconds(1));
  test.name_coordinator();
  const auto joins = test.accept(1, Numbers{0}, Uuid{8, 8});
  CHECK(joins.subscribed_topic_names == std::vector<std::string>{"n1"});
  test.changes();
  test.accept(1);
  test.tell_committed(5);
  test.topics["n2"] = {Uuid{9, 9}, {{1, 0}}};
  test.advance(seconds(5));
  CHECK(test.accept(1).subscribed_topic_names == std::vector<std::string>{"n1", "n2"});
}

TEST_CASE("an orderly stop commits and leaves; a static member says that it will be back") {
  for (const bool is_static : {false, true}) {
    Properties properties{{"enable.auto.commit", "true"}};
    if (is_static) properties["group.instance.id"] = "i";
    HeartbeatTest test(properties);
    test.join();
    test.input(ShutdownRequested{});
    CHECK_FALSE(test.beats());
    test.answer_commit(ErrorCode::kNone);
    CHECK_FALSE(test.exited);
    const auto leaves = test.accept(-1);
    CHECK(leaves.member_epoch == (is_static ? -2 : -1));
    CHECK(leaves.instance_id.has_value() == is_static);
    CHECK(test.exited);
    CHECK(test.noted<note::PartitionRevoked>().size() == 2);
  }
}

TEST_CASE("a consumer that assigns its partitions itself keeps them") {
  HeartbeatTest test;
  auto call = std::make_shared<Assign>();
  call->partitions.push_back({kBoth[0], {SeekTarget::Kind::kOffset, 3, std::nullopt}});
  test.command(call);
  test.result<AssignResult>();
  test.poll();
  CHECK(test.waits<protocol::FetchRequest>());
  CHECK(test.answers.empty());
  CHECK_FALSE(test.beats());
}

TEST_CASE("a member is told that a topic is denied, and joins when it may") {
  HeartbeatTest test;
  test.subscribe();
  test.poll();
  test.name_coordinator();
  test.refuse(ErrorCode::kTopicAuthorizationFailed);
  CHECK(test.result<PollResult>()->group_error == ErrorCode::kTopicAuthorizationFailed);
  test.poll();
  test.advance(seconds(2));
  CHECK(tells_all(test.accept(1, Numbers{0, 1})));
  CHECK(test.changes().at(0).partitions == kBoth);
}

}  // namespace
}  // namespace logarium::client
