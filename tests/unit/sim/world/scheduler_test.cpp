#include "sim/world/scheduler.hpp"

#include <catch2/catch_test_macros.hpp>
#include <map>

#include "engine/base/random.hpp"

namespace logarium::world::test {
namespace {

TEST_CASE("the scheduler yields events and wake-ups by time, then in the order of scheduling") {
  constexpr std::uint32_t kNodes = 20;
  Random random(1);
  Scheduler scheduler;
  for (std::uint32_t node = 0; node < kNodes; ++node) scheduler.add_node();
  // By time and step: a node, or kNodes for an event.
  std::map<std::pair<Instant, std::uint64_t>, std::uint32_t> expected;
  const auto set_wake = [&](std::uint32_t node, Instant when, std::uint64_t step) {
    if (scheduler.wake(node) == when) return scheduler.set_wake(node, when);
    std::erase_if(expected, [node](const auto& one) { return one.second == node; });
    if (when != kNever) expected[{when, step}] = node;
    scheduler.set_wake(node, when);
  };
  Instant now{0};
  for (std::uint64_t step = 0; step < 20'000; ++step) {
    const Instant when = now + Duration{random.between(0, 30)};
    const std::uint64_t what = random.below(10);
    if (what < 3) {
      scheduler.push(when).hash = step;
      expected[{when, step}] = kNodes;
    } else if (what < 7) {
      set_wake(static_cast<std::uint32_t>(random.below(kNodes)), what == 3 ? kNever : when, step);
    } else if (!expected.empty()) {
      const auto [key, node] = *expected.begin();
      const Scheduler::Due due = scheduler.next();
      now = due.time;
      REQUIRE(due.time == key.first);
      REQUIRE(due.wake == (node != kNodes));
      if (due.wake) {
        REQUIRE(due.which == node);
        set_wake(node, kNever, step);
      } else {
        REQUIRE(scheduler.take(due).hash == key.second);
        scheduler.release(due);
        expected.erase(key);
      }
    }
    REQUIRE(scheduler.size() == expected.size());
    REQUIRE(scheduler.next_time() == (expected.empty() ? kNever : expected.begin()->first.first));
  }
}

}  // namespace
}  // namespace logarium::world::test
