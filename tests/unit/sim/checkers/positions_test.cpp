// Where consumers continue after a reset, and where followers start their logs.

#include <catch2/catch_test_macros.hpp>
#include <catch2/generators/catch_generators.hpp>

#include "tests/unit/sim/checkers/stream.hpp"

namespace logarium::checkers {
namespace {

struct GrowingPartition : Stream {
  GrowingPartition() { lead_orders(); }
  void grow_to(std::int64_t end) {
    while (log_end(0) < Offset(end)) replicate(static_cast<std::uint64_t>(log_end(0).value()) + 1);
    raise(0, end);
  }
  void reset(std::int64_t from, std::int64_t to, note::ResetCause cause) {
    tell(kConsumer, note::PositionReset{kOrders, Offset(from), Offset(to), cause});
  }
};

TEST_CASE("a consumer continues at the offset of its seek") {
  const std::int64_t read = GENERATE(1, 2, 3);
  GrowingPartition s;
  s.grow_to(5);
  s.reset(3, 2, note::ResetCause::kSeek);
  s.tell(Stream::kConsumer, note::Delivered{kOrders, Offset(read), Offset(read + 1), LeaderEpoch(0),
                                            static_cast<std::uint64_t>(read) + 1});
  s.end();
  CHECK((s.count("K7") == 1) == (read > 2));
  CHECK((s.count("K8") == 1) == (read < 2));
}

TEST_CASE("a position may be out of range if the log was shorter when a broker refused it") {
  const bool refused = GENERATE(false, true);
  GrowingPartition s;
  s.grow_to(2);
  s.reset(-1, 3, note::ResetCause::kSeek);
  if (refused)
    s.tell(0, note::OutOfRange{kOrders, Offset(3), Offset(0), Offset(2), LeaderEpoch(0)});
  s.grow_to(5);
  s.reset(3, 5, note::ResetCause::kOutOfRange);
  CHECK((s.count("R16") == 0) == refused);
  s.reset(5, 3, note::ResetCause::kSeek);
  s.reset(3, 5, note::ResetCause::kOutOfRange);
  CHECK(s.count("R16") > 0);
}

TEST_CASE("a follower starts its log no higher than its leader") {
  const std::int64_t start = GENERATE(2, 3);
  GrowingPartition s;
  s.grow_to(5);
  s.tell(0, note::LogStartMoved{kOrders, Offset(2), note::StartCause::kDeleteRecords});
  s.tell(1, note::LogStartMoved{kOrders, Offset(start), note::StartCause::kLeader});
  CHECK((s.count("R22") == 1) == (start == 3));
}

}  // namespace
}  // namespace logarium::checkers
