// KIP-881: members of a group get partitions with a replica in their own rack. What each assignor
// makes of racks in detail is held by assignment_vectors_test.cpp.

#include <algorithm>

#include "engine/client/assignor.hpp"
#include "engine/protocol/consumer_protocol.hpp"
#include "engine/protocol/messages/find_coordinator.hpp"
#include "engine/protocol/messages/heartbeat.hpp"
#include "engine/protocol/messages/join_group.hpp"
#include "engine/protocol/messages/sync_group.hpp"
#include "tests/unit/engine/client/fake_cluster.hpp"

namespace logarium::client {
namespace {

using Partitions = std::vector<protocol::ConsumerTopicPartitions>;

// The leader of a group of two, on a topic with partition 0 in rack x and partition 1 in rack y.
struct LeaderInRack : FakeCluster {
  explicit LeaderInRack(const std::string& rack) : FakeCluster(config_of(rack)) {
    racks = {{1, "x"}, {2, "y"}};
    topics.at("t").partitions = {{1, 0, {1}}, {2, 0, {2}}};
    auto call = std::make_shared<Subscribe>();
    call->topics = {"t"};
    command(call);
    command(std::make_shared<Poll>());
    auto found = std::make_shared<protocol::FindCoordinatorResponse>();
    found->coordinators.push_back({"g", 1, "b1", 9092, ErrorCode::kNone, {}});
    answer(take<protocol::FindCoordinatorRequest>(), found);
  }
  static ConsumerConfig config_of(const std::string& rack) {
    const auto parsed = parse_consumer_config(
        {{"group.id", "g"}, {"client.rack", rack}, {"metadata.max.age.ms", "1000"}});
    REQUIRE(parsed.ok());
    return parsed.value();
  }

  // What it gives to itself ("a") and to another member ("b").
  std::map<std::string, Partitions> lead(const std::string& others_rack) {
    const Request join = take<protocol::JoinGroupRequest>();
    const Bytes& own =
        protocol::as<protocol::JoinGroupRequest>(join.frame.body).protocols[0].metadata;
    auto other = protocol::decode_subscription(own).value();
    other.rack_id = others_rack;
    auto admitted = std::make_shared<protocol::JoinGroupResponse>();
    admitted->generation_id = 1;
    admitted->protocol_name = "range";
    admitted->leader = admitted->member_id = "a";
    admitted->members = {{"a", std::nullopt, own},
                         {"b", std::nullopt, protocol::encode_subscription(other)}};
    answer(join, admitted);
    const Request sync = take<protocol::SyncGroupRequest>();
    std::map<std::string, Partitions> given;
    auto response = std::make_shared<protocol::SyncGroupResponse>();
    for (const auto& entry :
         protocol::as<protocol::SyncGroupRequest>(sync.frame.body).assignments) {
      given[entry.member_id] =
          protocol::decode_assignment(entry.assignment).value().assigned_partitions;
      if (entry.member_id == "a") response->assignment = entry.assignment;
    }
    answer(sync, response);
    return given;
  }
  // Whether it joins anew once its metadata is as old as it may become.
  bool rejoins() {
    requests.clear();
    advance(seconds(2));
    command(std::make_shared<Poll>());
    return std::any_of(requests.begin(), requests.end(), [](const Request& request) {
      return protocol::is<protocol::JoinGroupRequest>(*request.frame.body);
    });
  }
};

TEST_CASE("a group's leader heeds the racks of members and replicas") {
  CHECK(LeaderInRack("x").lead("y") ==
        std::map<std::string, Partitions>{{"a", {{"t", {0}}}}, {"b", {{"t", {1}}}}});
  CHECK(LeaderInRack("y").lead("x") ==
        std::map<std::string, Partitions>{{"a", {{"t", {1}}}}, {"b", {{"t", {0}}}}});
  // Who names no rack takes what comes first, also where that is the other one's rack.
  CHECK(LeaderInRack("").lead("x").at("b") == Partitions{{"t", {1}}});
}

TEST_CASE("a leader that names its rack has the group rebalance when replicas change racks") {
  for (const std::string rack : {"x", ""}) {
    LeaderInRack leader(rack);
    leader.lead("y");
    CHECK_FALSE(leader.rejoins());
    leader.topics.at("t").partitions = {{1, 0, {2}}, {2, 0, {2}}};
    CHECK(leader.rejoins() == !rack.empty());
  }
}

TEST_CASE("a replica that goes offline or returns changes no rack") {
  const auto with = [](std::vector<std::string> racks) {
    return PartitionCounts{{"t", TopicPartitions(1, {std::move(racks)})}};
  };
  CHECK(are_alike(with({"x", "y"}), with({"", "y"}), "x"));
  CHECK(are_alike(with({"", "y"}), with({"x", "y"}), "x"));
  CHECK_FALSE(are_alike(with({"x", "y"}), with({"", "z"}), "x"));
}

}  // namespace
}  // namespace logarium::client
