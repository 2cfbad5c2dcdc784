// Whom a client asks for metadata, when, and how it finds a cluster whose brokers it has lost.

#include <algorithm>

#include "engine/protocol/messages/describe_cluster.hpp"
#include "engine/protocol/messages/init_producer_id.hpp"
#include "tests/unit/engine/client/fake_cluster.hpp"

namespace logarium::client {
namespace {

constexpr std::uint64_t kSeeds = 50;

AdminConfig admin_with(const Properties& properties) {
  const Result<AdminConfig> parsed = parse_admin_config(properties);
  REQUIRE(parsed.ok());
  return parsed.value();
}

void describe_cluster(FakeCluster& admin) {
  auto call = std::make_shared<AdminCall>();
  call->request = std::make_shared<protocol::DescribeClusterRequest>();
  admin.command(call);
}

// An admin client that is connected to one broker. Its bootstrap server is called "entry".
FakeCluster connected_admin(const Properties& properties) {
  FakeCluster admin(admin_with(properties), {}, {"entry"});
  admin.disconnect(admin.connections.begin()->first);
  admin.advance(seconds(1));
  REQUIRE(admin.metadata_asked == 2);  // the lost connection made it ask
  REQUIRE(admin.connections.size() == 1);
  return admin;
}

TEST_CASE("bootstrap servers that are down cost an admin call neither time nor retries") {
  for (std::uint64_t seed = 1; seed <= kSeeds; ++seed) {
    FakeCluster admin(admin_with({{"retries", "0"}}), {}, {"down1", "down2", "b1"}, seed);
    describe_cluster(admin);
    admin.take<protocol::DescribeClusterRequest>();
  }
}

TEST_CASE("each bootstrap server that is down is tried once before the one that is up") {
  for (std::uint64_t seed = 1; seed <= kSeeds; ++seed) {
    FakeCluster producer(ProducerConfig{}, {}, {"down1", "down2", "b1"}, seed);
    producer.advance(seconds(1));
    CHECK(producer.refused.size() <= 2);
    producer.answer(producer.take<protocol::InitProducerIdRequest>(),
                    std::make_shared<protocol::InitProducerIdResponse>());
    CHECK(producer.metadata_asked > 0);
  }
}

TEST_CASE("bootstrap servers that are all down are tried in turn, with pauses") {
  for (std::uint64_t seed = 1; seed <= kSeeds; ++seed) {
    FakeCluster f(AdminConfig{}, {}, {"down1", "down2", "down3"}, seed);
    f.advance(seconds(30));
    const auto tried = [&f](const char* host) {
      return std::count(f.refused.begin(), f.refused.end(), host);
    };
    // A second apart in the end: retry.backoff.max.ms.
    CHECK(f.refused.size() > 20);
    CHECK(f.refused.size() < 50);
    for (const char* host : {"down1", "down2", "down3"}) {
      CHECK(std::abs(tried(host) - tried("down1")) <= 1);
    }
  }
}

TEST_CASE("a client that reaches no broker returns to its bootstrap servers, if it may") {
  for (const std::string strategy : {"REBOOTSTRAP", "none"}) {
    FakeCluster admin = connected_admin({{"metadata.recovery.strategy", strategy}});
    admin.unreachable = {"b1", "b2"};
    while (!admin.connections.empty()) admin.disconnect(admin.connections.begin()->first);
    const int before = admin.metadata_asked;
    admin.advance(seconds(299));
    const bool early = admin.metadata_asked > before;
    admin.advance(seconds(5));
    CHECK((admin.metadata_asked > before) == (strategy != "none"));
    CHECK_FALSE(early);  // an attempt to connect was always possible
  }
}

TEST_CASE("a client rebootstraps at once when all its brokers are in reconnect backoff") {
  FakeCluster admin = connected_admin({{"reconnect.backoff.ms", "60000"}});
  admin.advance(seconds(60));
  for (const bool other_broker : {true, false}) {
    admin.disconnect(admin.connections.begin()->first);
    admin.advance(seconds(2));
    REQUIRE(admin.connections.size() == 1);
    CHECK((admin.connections.begin()->second != "entry") == other_broker);
  }
}

TEST_CASE("backoffs never exceed their maximum, and are constant without room to grow") {
  Random random(1);
  const rpc::Backoff usual{milliseconds(100), milliseconds(1000)};
  int at_maximum = 0;
  for (int i = 0; i < 200; ++i) {
    const Duration third = usual.pause(random, 3);
    CHECK((third >= milliseconds(320) && third <= milliseconds(480)));
    const Duration late = usual.pause(random, 1'000'000);
    CHECK((late >= milliseconds(800) && late <= milliseconds(1000)));
    at_maximum += late == milliseconds(1000) ? 1 : 0;
  }
  CHECK((at_maximum > 70 && at_maximum < 130));  // capped after the jitter: half of them
  CHECK(rpc::Backoff{seconds(2), seconds(1)}.pause(random, 1) == seconds(1));

  const ClientConfig alone = admin_with({{"reconnect.backoff.ms", "2000"}}).client;
  CHECK(alone.reconnect_backoff_max_ms == 2000);
  CHECK(alone.warnings().empty());
  CHECK(admin_with({{"retry.backoff.ms", "2000"}}).client.warnings().size() == 1);
  CHECK_FALSE(parse_admin_config({{"metadata.recovery.strategy", "retry"}}).ok());
}

}  // namespace
}  // namespace logarium::client
