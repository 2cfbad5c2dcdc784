// The graceful shutdown of whole servers.

#include <catch2/catch_test_macros.hpp>

#include "engine/base/note_cluster.hpp"
#include "tests/unit/engine/server/requests.hpp"

namespace logarium::test {
namespace {

TEST_CASE("with quick restarts, a broker that stops as it is unfenced holds up no other") {
  using note::BrokerState;
  for (const bool quick : {true, false}) {
    Servers servers({3, {{"logarium.quick.restart.enable", quick ? "true" : "false"}}});
    const auto is = [&](int n, BrokerState state) {
      return servers.node(n).broker_state() == state;
    };
    REQUIRE(servers.run_until([&] {
      const auto image = servers.node(1).committed_image();
      return image && image->active(NodeId(3));
    }));
    REQUIRE(is(3, BrokerState::kRecovery));
    servers.request_shutdown(3);
    REQUIRE(servers.run_until([&] { return is(2, BrokerState::kRunning); }));
    servers.request_shutdown(2);
    REQUIRE(servers.run_until([&] { return is(2, BrokerState::kShuttingDown); }));
    CHECK(servers.noted<note::SessionExpired>(1).size() == (quick ? 0U : 1U));
  }
}

TEST_CASE("a broker that has never served does not wait long for a dead controller") {
  using note::BrokerState;
  Servers servers({2, {{"logarium.quick.restart.enable", "true"}}});
  REQUIRE(servers.run_until([&] {
    const auto image = servers.node(1).committed_image();
    return image && image->active(NodeId(2));
  }));
  servers.request_shutdown(2);
  servers.stop(1);
  REQUIRE(servers.node(2).broker_state() == BrokerState::kPendingControlledShutdown);
  servers.run_for(seconds(5));
  CHECK(servers.node(2).broker_state() == BrokerState::kShuttingDown);
}

}  // namespace
}  // namespace logarium::test
