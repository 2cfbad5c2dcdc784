// The command that makes one deadline come now, at whole servers.

#include "engine/server/expire.hpp"
#include "engine/base/note_cluster.hpp"
#include "engine/base/note_replica.hpp"

#include <catch2/catch_test_macros.hpp>
#include <limits>

#include "engine/group/coordinator.hpp"
#include "engine/protocol/messages/consumer_group_heartbeat.hpp"
#include "engine/protocol/messages/find_coordinator.hpp"
#include "engine/replica/manager.hpp"
#include "engine/replica/partition.hpp"
#include "tests/unit/engine/server/requests.hpp"

namespace logarium::test {
namespace {

using Deadline = server::Expire::What;

server::Expire session_of_broker(int broker) {
  server::Expire expire;
  expire.broker = NodeId(broker);
  return expire;
}

server::Expire deadline_of(Deadline what, const std::string& name, Duration by = {}) {
  server::Expire expire;
  expire.what = what;
  expire.name = name;
  expire.by = by;
  return expire;
}

TEST_CASE("the controller fences a living broker on command, and its heartbeats bring it back") {
  Servers servers({.nodes = 3});
  servers.ready();
  CHECK(servers.expire(3, session_of_broker(2)).deadlines == 0);
  const server::Expired expired = servers.expire(1, session_of_broker(2));
  CHECK(expired.deadlines == 1);
  CHECK(expired.early >= seconds(7));
  CHECK(expired.early <= seconds(9));
  CHECK(servers.run_until([&] { return !servers.node(3).image()->active(NodeId(2)); }, seconds(1)));
  CHECK(servers.run_until([&] { return servers.node(3).image()->active(NodeId(2)); }, seconds(3)));
  CHECK(servers.noted<note::SessionExpired>(1).size() == 1);
}

TEST_CASE("a server that has not started, or stops, answers that no deadline came") {
  Effects out;
  server::ServerNode().step({}, CommandInput{CommandId(1), std::make_shared<server::Expire>()},
                            out);
  REQUIRE(out.actions.size() == 1);
  CHECK(std::get<Answer>(out.actions[0]).command == CommandId(1));

  Servers servers({.nodes = 2});
  for (const Deadline what : {Deadline::kBrokerSession, Deadline::kMemberSession,
                              Deadline::kTransaction, Deadline::kRetention}) {
    CHECK(servers.expire(1, deadline_of(what, "orders")).deadlines == 0);
  }
  servers.ready();
  servers.request_shutdown(1);
  CHECK(servers.expire(1, session_of_broker(2)).deadlines == 0);
}

TEST_CASE("all members of one client go in one step, each in a group epoch of its own") {
  Servers servers(
      {1, {{"offsets.topic.num.partitions", "2"}, {"offsets.topic.replication.factor", "1"}}});
  servers.ready();
  make_topic(servers, create_topic("orders", 2));
  auto find = std::make_shared<protocol::FindCoordinatorRequest>();
  find->key = "a";
  servers.connect().call<protocol::FindCoordinatorResponse>(find, 3);
  servers.run_for(seconds(2));
  for (const auto& [group, member] : {std::pair{"a", "one"}, {"a", "two"}, {"b", "three"}}) {
    auto join = std::make_shared<protocol::ConsumerGroupHeartbeatRequest>();
    join->group_id = group;
    join->member_id = member;
    join->instance_id = member;
    join->rebalance_timeout_ms = 60'000;
    join->subscribed_topic_names = std::vector<std::string>{"orders"};
    join->topic_partitions.emplace();
    REQUIRE(servers.connect().call<protocol::ConsumerGroupHeartbeatResponse>(join, 1)->error_code ==
            protocol::ErrorCode::kNone);
  }
  const auto epochs = [&] {
    std::int32_t sum = 0;
    for (const auto& [partition, shard] : servers.node(1).groups()->shards()) {
      for (const auto& [id, group] : shard.consumers()) sum += group.epoch();
    }
    return sum;
  };
  const std::int32_t before = epochs();
  CHECK(servers.expire(1, deadline_of(Deadline::kMemberSession, "other")).deadlines == 0);
  const server::Expired expired = servers.expire(1, deadline_of(Deadline::kMemberSession, "test"));
  CHECK(expired.deadlines == 3);
  CHECK(expired.early > seconds(44));
  CHECK(servers.node(1).groups()->members_of("test").empty());
  CHECK(epochs() == before + 3);
  servers.run_for(seconds(60));  // no timer of theirs is left
  CHECK(epochs() == before + 3);
}

TEST_CASE("retention ahead of its time rolls and deletes what would be too old, in one topic") {
  const Duration hour = seconds(3600);
  Servers servers({});
  servers.ready();
  for (const std::string topic : {"orders", "others"}) {
    make_topic(servers, create_topic(topic, 2));
    servers.connect().call<protocol::ProduceResponse>(produce(topic, {batch_of({"x", "y"})}), 9);
  }
  const auto start_of = [&](const std::string& topic) {
    const PartitionRef ref{servers.node(1).image()->topic(topic)->id, PartitionIndex(0)};
    return servers.node(1).replicas()->find(ref)->log_start();
  };
  const auto pass = [&](const std::string& topic, Duration by) {
    return servers.expire(1, deadline_of(Deadline::kRetention, topic, by));
  };
  CHECK(pass("orders", hour * 167).deadlines == 0);
  const server::Expired expired = pass("orders", hour * 200);
  CHECK(expired.deadlines == 1);  // the other partition is empty
  CHECK(expired.early == hour * 168 - milliseconds(servers.now().ns / 1'000'000));
  CHECK(start_of("orders") == Offset(2));
  CHECK(start_of("others") == Offset(0));
  CHECK(servers.noted<note::SegmentDeleted>(1).at(0).cause == note::DeleteCause::kTime);

  // The clock has not moved: what is written now stays through the ordinary passes.
  const auto written =
      servers.connect().call<protocol::ProduceResponse>(produce("orders", {batch_of({"z"})}), 9);
  CHECK(written->responses.at(0).partition_responses.at(0).base_offset == 2);
  servers.run_for(seconds(400));
  CHECK(start_of("orders") == Offset(2));
  CHECK(pass("others", {std::numeric_limits<std::int64_t>::max()}).deadlines == 1);
}

}  // namespace
}  // namespace logarium::test
