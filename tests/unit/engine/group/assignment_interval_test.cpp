// KIP-1263: a KIP-848 group gets at most one new target assignment per interval.

#include <catch2/catch_test_macros.hpp>
#include <catch2/generators/catch_generators.hpp>

#include "engine/base/note_group.hpp"
#include "tests/unit/engine/group/house.hpp"
#include "tests/unit/engine/group/reader.hpp"

namespace logarium::group {

TEST_CASE("the next assignment waits for the interval, also at a new coordinator") {
  House house;
  house.configure("consumer.assignment.interval.ms", "1000");
  Reader a(house, "a"), b(house, "b");
  a.join();
  CHECK(a.owned() == Numbers{0});
  REQUIRE(b.join() == ErrorCode::kNone);
  a.leave();
  CHECK(b.epoch() == 1);
  if (GENERATE(false, true)) house.fail_over();
  house.pass(milliseconds(999));
  REQUIRE(b.beat() == ErrorCode::kNone);
  CHECK(b.owned().empty());
  house.pass(milliseconds(1));
  b.beat();
  CHECK(b.epoch() == 3);
  CHECK(b.owned() == Numbers{0});
  CHECK(house.notes<note::RebalanceCompleted>().back().waited <= milliseconds(1));
}

TEST_CASE("the assignment interval does not apply to a group that has become empty") {
  House house;
  house.configure("consumer.assignment.interval.ms", "1000");
  Reader a(house, "a"), b(house, "b");
  a.join();
  a.leave();
  b.join();
  CHECK(b.owned() == Numbers{0});
}

TEST_CASE("within the assignment interval a member loses a topic at once, and gains none") {
  House house;
  house.grow("refunds", 1);
  house.configure("consumer.assignment.interval.ms", "1000");
  Reader a(house, "a");
  a.join();
  a.want({"refunds"});
  a.tell_all();
  CHECK(a.owned().empty());
  a.beat();
  CHECK(a.owned().empty());
  CHECK(a.owned("refunds").empty());
  house.pass(seconds(1));
  a.beat();
  CHECK(a.owned("refunds") == Numbers{0});
}

}  // namespace logarium::group
