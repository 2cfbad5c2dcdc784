// Authorization through whole servers: what a comparison of single answers with Kafka's
// (tests/live/permission_session.py) cannot show.

#include <catch2/catch_test_macros.hpp>
#include <map>
#include <set>

#include "engine/base/note_security.hpp"
#include "engine/config/rules.hpp"
#include "engine/protocol/messages/consumer_group_heartbeat.hpp"
#include "engine/protocol/messages/create_acls.hpp"
#include "engine/protocol/messages/delete_acls.hpp"
#include "engine/protocol/messages/fetch.hpp"
#include "engine/protocol/messages/find_coordinator.hpp"
#include "engine/security/settings.hpp"
#include "engine/server/authorization/api_checks.hpp"
#include "tests/unit/engine/server/requests.hpp"

namespace logarium::test::authorization_test {
namespace {

using protocol::ErrorCode;
using protocol::On;
using protocol::Op;
using security::Permission;

const rpc::Caller kAlice{"User:alice", "10.0.0.1"};

// The brokers and the test's plain connections are anonymous, and super users.
Servers::Options secured(int nodes, const Rules& rules = {}) {
  auto settings = std::make_shared<security::ServerSecurity>();
  settings->authorizer = std::make_shared<security::AuthorizerConfig>(
      security::AuthorizerConfig{{std::string(security::kAnonymous)}, false});
  return {
      .nodes = nodes,
      .config = {{"offsets.topic.replication.factor", "1"}, {"offsets.topic.num.partitions", "1"}},
      .security = settings,
      .rules = rules};
}

struct Secured : Servers {
  explicit Secured(int nodes = 1, const Rules& rules = {}) : Servers(secured(nodes, rules)) {
    ready();
    make_topic(*this, create_topic("open"), nodes);
    make_topic(*this, create_topic("closed"), nodes);
  }
  Client& alice(int at = 1) { return connect(at, ListenerAt::kBroker, kAlice); }
  void add(Permission permission, Op operation, On type, const std::string& name) {
    auto request = std::make_shared<protocol::CreateAclsRequest>();
    request->creations.push_back({static_cast<std::int8_t>(type), name, 3, kAlice.principal,
                                  kAlice.host, static_cast<std::int8_t>(operation),
                                  static_cast<std::int8_t>(permission)});
    const auto answer = connect().call<protocol::CreateAclsResponse>(request, 3);
    REQUIRE(answer->results.at(0).error_code == ErrorCode::kNone);
    run_for(seconds(1));
  }
  static std::shared_ptr<protocol::ProduceRequest> to_both(std::int16_t acks) {
    auto request = produce("open", {batch_of({"v"})}, acks);
    request->topic_data.push_back(produce("closed", {batch_of({"v"})})->topic_data[0]);
    return request;
  }
  // The offset of one more record.
  std::int64_t append_to(const std::string& topic) {
    const auto answer =
        connect().call<protocol::ProduceResponse>(produce(topic, {batch_of({"v"})}), 9);
    return answer->responses.at(0).partition_responses.at(0).base_offset;
  }
};

TEST_CASE("every permission in a row has its check") {
  for (const protocol::ApiEntry& api : protocol::api_table()) {
    CAPTURE(api.name);
    CHECK(server::is_checked(api));
  }
  protocol::ApiEntry unchecked = *protocol::find_api(protocol::ApiKey::kHeartbeat);
  unchecked.needs = {protocol::for_entry(Op::kRead, On::kGroup)};
  CHECK_FALSE(server::is_checked(unchecked));
}

TEST_CASE("a denial is noted and logged once per request, and a filtered listing not at all") {
  Secured cluster;
  auto all = ask_metadata({});
  all->topics.reset();
  CHECK(cluster.alice().call<protocol::MetadataResponse>(all, 12)->topics.empty());
  CHECK(cluster.noted<note::RequestDenied>(1).empty());
  CHECK(cluster.warnings(1).empty());
  cluster.alice().call<protocol::MetadataResponse>(ask_metadata({"a\nb", "open"}), 12);
  REQUIRE(cluster.noted<note::RequestDenied>(1).size() == 1);
  CHECK(cluster.noted<note::RequestDenied>(1)[0].error == 29);
  CHECK(cluster.warnings(1) ==
        std::vector<std::string>{
            "Metadata denied: User:alice from 10.0.0.1 may not Describe Topic:a\\x0ab"});
}

TEST_CASE("with the rule off nothing is denied") {
  Rules rules;
  rules.switch_off(Rule::kAuthorizeRequests);
  Secured cluster(1, rules);
  cluster.alice().call<protocol::ProduceResponse>(Secured::to_both(1), 9);
  CHECK(cluster.append_to("closed") == 1);
  CHECK(cluster.noted<note::RequestDenied>(1).empty());
}

TEST_CASE("with acks=0 the allowed records are appended, and the connection is closed") {
  Secured cluster;
  cluster.add(Permission::kAllow, Op::kWrite, On::kTopic, "open");
  Servers::Client& client = cluster.alice();
  client.send(produce("open", {batch_of({"v"})}, 0), 9);
  cluster.run_for(seconds(1));
  CHECK_FALSE(client.closed());
  client.send(Secured::to_both(0), 9);
  cluster.run_for(seconds(1));
  CHECK(client.closed());
  CHECK(client.answered().empty());
  CHECK(cluster.append_to("open") == 2);
  CHECK(cluster.append_to("closed") == 0);
}

TEST_CASE("each fetch is checked for the whole of its session, whoever began it") {
  Secured cluster;
  cluster.add(Permission::kAllow, Op::kRead, On::kTopic, "open");
  auto first = std::make_shared<protocol::FetchRequest>();
  first->session_epoch = 0;
  for (const char* name : {"open", "closed"}) {
    first->topics.emplace_back().topic = name;
    first->topics.back().partitions.emplace_back().partition_max_bytes = 1 << 20;
  }
  const std::int32_t session =
      cluster.connect().call<protocol::FetchResponse>(first, 12)->session_id;
  REQUIRE(session != 0);
  std::int32_t epoch = 0;
  using Told = std::map<std::string, std::pair<ErrorCode, std::size_t>>;
  const auto next = [&] {
    auto request = std::make_shared<protocol::FetchRequest>();
    request->session_id = session;
    request->session_epoch = ++epoch;
    const auto answer = cluster.alice().call<protocol::FetchResponse>(request, 12);
    Told told;
    for (const auto& topic : answer->responses) {
      told[topic.topic] = {topic.partitions.at(0).error_code, topic.partitions[0].records->size()};
    }
    return told;
  };
  const std::pair<ErrorCode, std::size_t> denied{ErrorCode::kTopicAuthorizationFailed, 0};
  CHECK(next() == Told{{"closed", denied}});
  cluster.append_to("open");
  cluster.append_to("closed");
  CHECK(next() == Told{{"open", {ErrorCode::kNone, 1}}, {"closed", denied}});
  cluster.add(Permission::kDeny, Op::kRead, On::kTopic, "open");
  cluster.add(Permission::kAllow, Op::kRead, On::kTopic, "closed");
  CHECK(next() == Told{{"open", denied}, {"closed", {ErrorCode::kNone, 1}}});
  CHECK(cluster.noted<note::RequestDenied>(1).size() == 3);
}

TEST_CASE("a denied partition does not end the wait of a fetch, unless no other is left") {
  Secured cluster;
  cluster.add(Permission::kAllow, Op::kRead, On::kTopic, "open");
  const auto is_held = [&](std::initializer_list<const char*> topics) {
    auto request = std::make_shared<protocol::FetchRequest>();
    request->max_wait_ms = 500;
    request->min_bytes = 1;
    for (const char* name : topics) {
      request->topics.emplace_back().topic = name;
      request->topics.back().partitions.emplace_back().partition_max_bytes = 1 << 20;
    }
    const Instant asked = cluster.now();
    const auto answer = cluster.alice().call<protocol::FetchResponse>(request, 12);
    CHECK(answer->responses.back().partitions.at(0).error_code ==
          ErrorCode::kTopicAuthorizationFailed);
    return cluster.now() - asked >= milliseconds(500);
  };
  CHECK(is_held({"open", "closed"}));
  CHECK_FALSE(is_held({"closed"}));
}

TEST_CASE("a regex subscription follows the ACLs") {
  Secured cluster;
  cluster.add(Permission::kAllow, Op::kRead, On::kGroup, "g");
  cluster.add(Permission::kAllow, Op::kDescribe, On::kTopic, "open");
  cluster.connect().call<protocol::FindCoordinatorResponse>(
      std::make_shared<protocol::FindCoordinatorRequest>(), 3);
  cluster.run_for(seconds(5));
  auto join = std::make_shared<protocol::ConsumerGroupHeartbeatRequest>();
  join->group_id = "g";
  join->member_id = "m";
  auto later = std::make_shared<protocol::ConsumerGroupHeartbeatRequest>(*join);
  join->rebalance_timeout_ms = 60'000;
  join->subscribed_topic_regex = "open|closed";
  join->topic_partitions.emplace();
  const auto topics_after = [&](const MessageRef& request) {
    const auto answer = cluster.alice().call<protocol::ConsumerGroupHeartbeatResponse>(request, 1);
    REQUIRE(answer->assignment);
    later->member_epoch = answer->member_epoch;
    std::set<std::string> names;
    for (const auto& topic : answer->assignment->topic_partitions) {
      names.insert(cluster.node(1).image()->topic(topic.topic_id)->name);
    }
    return names;
  };
  CHECK(topics_after(join) == std::set<std::string>{"open"});
  cluster.add(Permission::kAllow, Op::kRead, On::kTopic, "closed");
  CHECK(topics_after(later) == std::set<std::string>{"closed", "open"});
  cluster.add(Permission::kDeny, Op::kAll, On::kTopic, "open");
  CHECK(topics_after(later) == std::set<std::string>{"closed"});
}

TEST_CASE("the controller checks a forwarded request for its original caller and host") {
  Secured cluster(2);
  cluster.add(Permission::kAllow, Op::kCreate, On::kTopic, "new");
  const auto create = [](Servers::Client& client) {
    return client.call<protocol::CreateTopicsResponse>(create_topic("new"), 7)
        ->topics.at(0)
        .error_code;
  };
  CHECK(create(cluster.connect(2, ListenerAt::kBroker, {kAlice.principal, "10.0.0.2"})) ==
        ErrorCode::kTopicAuthorizationFailed);
  CHECK(cluster.noted<note::RequestDenied>(1).size() == 1);
  CHECK(cluster.noted<note::RequestDenied>(2).empty());
  CHECK(create(cluster.alice(2)) == ErrorCode::kNone);
}

TEST_CASE("brokers act by an ACL in place of super.users, and recover from its loss") {
  const rpc::Caller admin{"User:admin", ""};
  const std::string brokers(security::kAnonymous), name(security::kClusterResource);
  auto settings = std::make_shared<security::ServerSecurity>();
  settings->authorizer = std::make_shared<security::AuthorizerConfig>(
      security::AuthorizerConfig{{admin.principal}, false});
  settings->bootstrap.acls = {{On::kCluster, name, security::PatternType::kLiteral, brokers, "*",
                               Op::kClusterAction, Permission::kAllow}};
  Servers cluster({.nodes = 2, .security = settings});
  cluster.ready();
  const auto ask = [&](const MessageRef& request, std::int16_t version) {
    Servers::Client& client = cluster.connect(1, ListenerAt::kBroker, admin);
    REQUIRE(client.await(client.send(request, version)) != nullptr);
  };
  const auto in_sync = [&](std::size_t count) {
    return cluster.run_until([&] {
      const metadata::Topic* topic = cluster.node(1).image()->topic("t");
      return topic != nullptr && topic->partitions[0]->isr.size() == count;
    });
  };
  ask(create_topic("t", 1, 2), 7);
  REQUIRE(in_sync(2));
  auto deny = std::make_shared<protocol::CreateAclsRequest>();
  deny->creations.push_back({4, name, 3, brokers, "*", 9, 2});
  ask(deny, 3);
  CHECK(in_sync(1));
  auto undo = std::make_shared<protocol::DeleteAclsRequest>();
  undo->filters.push_back({4, name, 3, brokers, "*", 9, 2});
  ask(undo, 3);
  CHECK(in_sync(2));
}

TEST_CASE("before the metadata is loaded only super users may act") {
  auto config = std::make_shared<security::AuthorizerConfig>(
      security::AuthorizerConfig{{"User:admin"}, true});
  const auto may = [&](const std::string& principal, const metadata::ImageRef& image) {
    const server::Permissions permissions(
        config, image, std::make_shared<rpc::Caller>(rpc::Caller{principal, ""}));
    const bool allowed = permissions.allows(Op::kRead, On::kTopic, "t");
    CHECK((permissions.operations(On::kTopic, "t") != 0) == allowed);
    return allowed;
  };
  CHECK(may("User:admin", nullptr));
  CHECK_FALSE(may("User:alice", nullptr));
  CHECK(may("User:alice", metadata::Image::empty()));
}

}  // namespace
}  // namespace logarium::test::authorization_test
