// The timing of a broker's requests to a controller that does not respond.

#include "engine/server/lifecycle.hpp"

#include <catch2/catch_test_macros.hpp>

#include "engine/protocol/messages/broker_registration.hpp"

namespace logarium::test {
namespace {

// A broker with Kafka's defaults whose connections never come up.
struct UnansweredBroker {
  UnansweredBroker() {
    act([&](rpc::Port& port) {
      for (const NodeId id : {NodeId(1), NodeId(2)}) {
        outbound.set_endpoint(port.step, id, {"controller", 9093}, rpc::Door::kController);
      }
      lifecycle.start(port, Uuid{1, 1}, Uuid{2, 2}, std::nullopt);
    });
    elect(1);
  }
  static server::ServerSetup setup() {
    server::ServerSetup setup;
    setup.node_id = NodeId(3);
    setup.listeners = {{"PLAINTEXT", {"broker", 9092}, {.broker = true, .controller = false}}};
    return setup;
  }
  void act(const auto& action) {
    Effects effects;
    StepContext step({now, WallTime{}}, core, effects);
    rpc::Port port{step, inbound, outbound};
    action(port);
    while (const auto reply = outbound.next_reply()) lifecycle.on_reply(port, *reply);
  }
  void elect(int controller) {
    act([&](rpc::Port& port) { lifecycle.set_controller(port, NodeId(controller)); });
  }
  void run_to(std::int64_t ms) {
    const Instant end = Instant{0} + milliseconds(ms);
    while (core.timers.due(end)) {
      now = core.timers.next_deadline();
      const Cookie cookie = core.timers.fire();
      act([&](rpc::Port& port) {
        if (cookie.machine == Machine::kRpc) return outbound.on_timer(port.step, cookie);
        lifecycle.on_timer(port, cookie);
      });
    }
    now = end;
  }
  // Whether a request to this controller is in flight at that time.
  bool waits_for(int controller, std::int64_t at_ms) {
    run_to(at_ms);
    return outbound.in_flight({NodeId(controller), rpc::Lane::kControl, 0}) > 0;
  }

  Instant now{0};
  NodeCore core;
  rpc::Inbound inbound;
  rpc::Outbound outbound{rpc::OutboundOptions{}};
  server::BrokerLifecycle lifecycle{setup()};
};

TEST_CASE("a request to the controller times out after one interval, and is retried after two") {
  UnansweredBroker broker;
  SECTION("a registration") {}
  SECTION("a heartbeat") {
    const auto accepted = std::make_shared<protocol::BrokerRegistrationResponse>();
    accepted->broker_epoch = 7;
    broker.act([&](rpc::Port& port) {
      broker.lifecycle.on_reply(port, {{}, rpc::Outcome::kAnswered, {}, accepted});
    });
    REQUIRE(broker.lifecycle.epoch() == BrokerEpoch(7));
  }
  CHECK(broker.waits_for(1, 1'999));
  CHECK_FALSE(broker.waits_for(1, 2'000));
  CHECK_FALSE(broker.waits_for(1, 3'999));
  CHECK(broker.waits_for(1, 4'000));
}

TEST_CASE("the controller that is known at a timeout gets the next request, after a full pause") {
  for (const auto& [elected_ms, asked_ms] : {std::pair(1'000, 4'000), std::pair(3'000, 8'000)}) {
    UnansweredBroker broker;
    broker.run_to(elected_ms);
    broker.elect(2);
    CHECK_FALSE(broker.waits_for(2, asked_ms - 1));
    CHECK(broker.waits_for(2, asked_ms));
  }
}

}  // namespace
}  // namespace logarium::test
