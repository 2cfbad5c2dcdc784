#pragma once
// A run made by hand, event by event, of four nodes: b1, b2, c1001 and p1.

#include <catch2/catch_test_macros.hpp>
#include <memory>

#include "engine/protocol/api_key.hpp"
#include "tests/support/event_source.hpp"
#include "tests/unit/viz/model/orders.hpp"
#include "viz/model/run_index.hpp"

namespace logarium::viz {

inline constexpr std::uint32_t kLeads = 0, kFollows = 1, kControls = 2, kProduces = 3;

// Adds events to a run whose nodes are b1, b2, c1001 and p1.
class Course {
 public:
  trace::Event& add(std::uint32_t node, std::vector<Note> notes = {}) {
    trace::Event& out = list_.emplace_back();
    out.number = list_.size();
    out.time = Instant{static_cast<std::int64_t>(list_.size()) * 1'000'000};
    out.node = node;
    out.notes = std::move(notes);
    return out;
  }
  void produce_request(std::uint64_t sent) {
    trace::Event& out = add(kLeads);
    out.input.kind = trace::InputKind::kReceived;
    out.input.api_key = static_cast<std::int16_t>(protocol::ApiKey::kProduce);
    out.input.sender = kProduces;
    out.input.sent = sent;
  }
  void idle(int events) {
    for (int i = 0; i < events; ++i) add(kControls);
  }
  [[nodiscard]] std::unique_ptr<RunIndex> index(const std::string& outcome = "") const {
    trace::RunInfo info;
    info.outcome = outcome;
    info.nodes = {{"broker-1", "broker", NodeId(1)},
                  {"broker-2", "broker", NodeId(2)},
                  {"controller-1001", "controller", NodeId(1001)},
                  {"producer-1", "client", NodeId(-1)}};
    info.topics = {{kOrders, "orders"}};
    info.transactional_ids = {"bank"};
    auto made = RunIndex::make(std::make_shared<test::EventSource>(std::move(info), list_, 8));
    REQUIRE(made.ok());
    return std::move(made).value();
  }

 private:
  std::vector<trace::Event> list_;
};

}  // namespace logarium::viz
