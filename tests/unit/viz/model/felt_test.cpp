// What clients felt: read from a run's outcome, asked for an instant, and told in the models beside
// what the controller believes.

#include <catch2/catch_test_macros.hpp>

#include "engine/base/note_cluster.hpp"
#include "tests/support/event_source.hpp"
#include "tests/unit/viz/model/orders.hpp"
#include "viz/model/cluster.hpp"
#include "viz/model/felt_lane.hpp"
#include "viz/model/timeline.hpp"
#include "viz/model/topics.hpp"

namespace logarium::viz {
namespace {

constexpr Instant at_ms(std::int64_t ms) { return Instant{ms * 1'000'000}; }

const std::string kOutcome = R"({"availability": {
  "without_writes": [
    {"topic": "orders", "partition": 1, "total_s": 20, "why": "under min ISR", "stretches": [
      {"from_s": 10.0, "to_s": 30.0, "why": "under min ISR", "goes_on": false}]},
    {"topic": "orders", "partition": 0, "total_s": 25.5, "why": "under min ISR", "stretches": [
      {"from_s": 10.5, "to_s": 30.5, "why": "under min ISR", "goes_on": false},
      {"from_s": 54.5, "to_s": 60.0, "why": "no leader", "goes_on": true}]}],
  "without_reads": [
    {"topic": "orders", "partition": 0, "reader": "billing", "total_s": 3, "why": "no leader",
     "stretches": [{"from_s": 40, "to_s": 43, "why": "no leader", "goes_on": false}]}]}})";

// Two partitions that the controller believes to be well.
trace::View all_well(Instant now) {
  trace::View view({{"broker-1", "broker", NodeId(1)}});
  view.nodes()[0].up = true;
  view.nodes()[0].fenced = false;
  view.nodes()[0].broker_state = note::BrokerState::kRunning;
  for (int i = 0; i < 3; ++i) {
    trace::PartitionView& one = view.partition({kOrders, PartitionIndex(i)});
    one.replicas = {NodeId(1)};
    one.leader = NodeId(1);
    one.isr = ReplicaSet(1);
  }
  view.apply(1, now, 0, {});
  return view;
}

const Labels kFeltNames({{"broker-1", "broker", NodeId(1)}}, {{kOrders, "orders"}});

FeltStretch stretch(std::int64_t from_ms, std::int64_t to_ms, std::string why) {
  return {at_ms(from_ms), at_ms(to_ms), std::move(why)};
}

}  // namespace

TEST_CASE("records above the high watermark are a stall of reads, not of writes") {
  const Felt felt = Felt::read(R"({"availability": {"without_replication": [{"topic": "orders",
    "partition": 0, "stretches": [{"from_s": 2, "to_s": 40, "why": "under min ISR"}]}]}})");
  CHECK_FALSE(felt.writes("orders-0", at_ms(10'000)));
  CHECK(words_of(felt.reads("orders-0", at_ms(10'000)).value()) ==
        "reads of new records stalled for 8 s (under min ISR)");
}

TEST_CASE("the cause at an instant is the one that applied then, not the longest") {
  const Felt felt = Felt::read(R"({"availability": {"without_writes": [
    {"topic": "orders", "partition": 0, "stretches": [{"from_s": 2, "to_s": 40,
      "why": "under min ISR",
      "phases": [{"from_s": 2, "why": "leader down"}, {"from_s": 11, "why": "under min ISR"},
                 {"from_s": 39.5, "why": "retry backoff"}]}]}]}})");
  CHECK(words_of(*felt.writes("orders-0", at_ms(10'000))) ==
        "writes unavailable for 8 s (leader down)");
  CHECK(felt.writes("orders-0", at_ms(11'000))->why == "under min ISR");
  const auto between = [&felt](std::int64_t from_ms, std::int64_t to_ms) {
    FeltCauses causes;
    felt.without_writes("orders-0").front().add_causes(at_ms(from_ms), at_ms(to_ms), causes);
    return words_of(causes);
  };
  CHECK(between(2'000, 40'000) == "leader down; under min ISR");
  CHECK(between(20'000, 40'000) == "under min ISR");
}

TEST_CASE("what clients felt is told for an instant, from the first to before the last") {
  const Felt felt = Felt::read(kOutcome);
  REQUIRE_FALSE(felt.empty());
  CHECK_FALSE(felt.writes("orders-0", at_ms(10'499)));
  REQUIRE(felt.writes("orders-0", at_ms(10'500)));
  CHECK(words_of(*felt.writes("orders-0", at_ms(22'600))) ==
        "writes unavailable for 12 s (under min ISR)");
  CHECK_FALSE(felt.writes("orders-0", at_ms(30'500)));
  CHECK_FALSE(felt.writes("orders-2", at_ms(20'000)));
  CHECK_FALSE(felt.reads("orders-0", at_ms(20'000)));
  CHECK(words_of(*felt.reads("orders-0", at_ms(42'000))) ==
        "reads of billing stalled for 2 s (no leader)");
  // What went on when the run ended goes on at its very end.
  CHECK(felt.writes("orders-0", at_ms(60'000)));
  CHECK(words_of(*longest_without_writes(felt)) ==
        "writes to orders-0 were unavailable for 20 s; also affected: 1 other partition");
}

TEST_CASE("an outcome that tells nothing of clients, or is broken, is no trouble") {
  for (const char* outcome :
       {"", "{", "[]", "null", "{}", R"({"availability": 3})", R"({"availability": {}})",
        R"({"availability": {"without_writes": {"topic": 1}}})",
        R"({"availability": {"without_writes": [7, null, {"topic": "t"}]}})",
        R"({"availability": {"without_writes": [{"topic": "t", "partition": 0}]}})",
        R"({"availability": {"without_writes": [{"partition": 0, "stretches": [
            1, {}, {"from_s": "a", "to_s": 2}, {"from_s": 3, "to_s": 2},
            {"from_s": -1, "to_s": 1e300}]}]}})"}) {
    INFO(outcome);
    const Felt felt = Felt::read(outcome);
    CHECK(felt.empty());
    CHECK_FALSE(felt.writes("t-0", at_ms(1)));
    CHECK_FALSE(longest_without_writes(felt));
  }
}

TEST_CASE("two topics that had one name one after the other are asked as one") {
  const Felt felt(
      {{"t-0", "", {stretch(5'000, 8'000, "no leader")}},
       {"t-0", "c1", {stretch(1'000, 9'000, "no leader")}},
       {"t-0", "", {stretch(1'000, 3'000, "leader down"), stretch(7'000, 9'000, "x")}}});
  CHECK(felt.writes("t-0", at_ms(2'000))->why == "leader down");
  CHECK_FALSE(felt.writes("t-0", at_ms(4'000)));
  CHECK(felt.writes("t-0", at_ms(7'500))->why == "no leader");
  CHECK(felt.writes("t-0", at_ms(8'500))->why == "x");
}

TEST_CASE("partitions that take no writes come first, whatever the controller believes") {
  const Felt felt = Felt::read(kOutcome);
  const trace::View view = all_well(at_ms(22'500));
  const TopicsModel model = make_topics(view, kFeltNames, {}, felt);
  CHECK(model.headline == "3 partitions: 2 unavailable for writes");
  CHECK(model.rows[0].name == "orders-0");
  CHECK(model.rows[0].unwritable);
  CHECK(model.rows[0].felt == "writes unavailable for 12 s (under min ISR)");
  CHECK(model.rows[2].felt.empty());
  CHECK(dump(model).find("  writes unavailable for 12 s (under min ISR)\n") != std::string::npos);
  CHECK(make_cluster(view, kFeltNames, {}, felt).headline ==
        "1 of 1 brokers serve; writes unavailable on 2 of 3 partitions, no active controller");
  CHECK(make_cluster(view, kFeltNames, {}, felt).brief_headline ==
        "1 of 1 serve; writes unavailable: 2 of 3 partitions");
  const trace::View later = all_well(at_ms(35'000));
  CHECK(make_topics(later, kFeltNames, {}, felt).headline == "3 partitions");
  CHECK(make_cluster(later, kFeltNames, {}, felt).headline ==
        "1 of 1 brokers serve, no active controller");
  // A reader's trouble is told without moving the partition up.
  const TopicsModel reading = make_topics(all_well(at_ms(41'000)), kFeltNames, {}, felt);
  CHECK(reading.headline == "3 partitions");
  CHECK(reading.rows[0].felt == "reads of billing stalled for 1 s (no leader)");
}

TEST_CASE("the clients' lane tells of partitions together whose trouble is one") {
  const LaneHistory lane = make_felt_lane(Felt::read(kOutcome), RunClock());
  REQUIRE(lane.stays.size() == 3);
  CHECK(lane.stays[0].text == "writes unavailable: 2 partitions (under min ISR)");
  CHECK(lane.stays[0].from == at_ms(10'000));
  CHECK(lane.stays[0].to == at_ms(30'500));
  CHECK(lane.stays[0].more ==
        std::vector<std::string>{
            "writes unavailable on orders-0 for 20 s, 10.500 s to 30.500 s (under min ISR)",
            "writes unavailable on orders-1 for 20 s, 10.000 s to 30.000 s (under min ISR)"});
  CHECK_FALSE(lane.stays[0].open);
  CHECK(lane.stays[1].kind == SpanKind::kNoReads);
  CHECK(lane.stays[1].text == "reads stalled: orders-0 (no leader)");
  CHECK(lane.stays[2].text == "writes unavailable: orders-0 (no leader)");
  CHECK(lane.stays[2].open);
}

TEST_CASE("a long outage of one partition is not told as one of many") {
  std::vector<FeltPartition> all{{"t-0", "", {stretch(0, 300'000, "no leader")}}};
  for (int i = 1; i < 12; ++i) {
    all.push_back({"t-" + std::to_string(i), "", {stretch(100'000, 101'200, "under min ISR")}});
  }
  const LaneHistory lane = make_felt_lane(Felt(std::move(all)), RunClock());
  REQUIRE(lane.stays.size() == 3);
  CHECK(lane.stays[0].text == "writes unavailable: t-0 (no leader)");
  CHECK(lane.stays[1].text == "writes unavailable: 12 partitions (under min ISR)");
  CHECK(lane.stays[1].more.size() == 9);
  CHECK(lane.stays[1].more.back() == "and 4 more");
  CHECK(lane.stays[2].text == "writes unavailable: t-0 (no leader)");
  CHECK(lane.stays[2].from == at_ms(101'200));
}

TEST_CASE("the timeline has the clients' lane after the faults, and what a partition felt") {
  trace::RunInfo info;
  info.nodes = {{"broker-1", "broker", NodeId(1)}, {"controller-9", "controller", NodeId(9)}};
  info.topics = {{kOrders, "orders"}};
  info.outcome = kOutcome;
  std::vector<trace::Event> events(60);
  for (std::size_t i = 0; i < events.size(); ++i) {
    events[i].number = i + 1;
    events[i].time = at_ms(static_cast<std::int64_t>(i + 1) * 1'000);
    events[i].node = 1;
  }
  events[1].notes = {
      note::ControllerActive{QuorumEpoch(1)},
      note::PartitionCommitted{kOrders0, NodeId(1), LeaderEpoch(0), PartitionEpoch(0),
                               ReplicaSet(1), ReplicaSet(0), note::ElectionKind::kInitial}};
  const auto index = RunIndex::make(std::make_shared<test::EventSource>(info, events, 8));
  REQUIRE(index.ok());
  for (const TimeAxis axis : {TimeAxis::kTime, TimeAxis::kEvents}) {
    TimelineRequest request;
    request.window = whole_run(*index.value(), axis);
    request.partitions = {kOrders0};
    const auto made = make_timeline(*index.value(), {}, request);
    REQUIRE(made.ok());
    const std::vector<Lane>& lanes = made.value().lanes;
    CHECK(lanes[0].id == "faults");
    CHECK(lanes[1].id == "clients");
    REQUIRE(lanes[1].spans.size() == 3);
    CHECK(lanes[1].spans[0].x0 > 100);
    CHECK(lanes[1].spans[0].x1 < 600);
    REQUIRE(lanes[3].felt.size() == 2);
    CHECK(lanes[3].felt[0].text == "writes unavailable, under min ISR");
    const std::string text = dump(made.value());
    CHECK(
        text.find("writes unavailable: 2 partitions (under min ISR): 10.000 s to 30.500 s (21 s)\n"
                  "             writes unavailable on orders-0 for 20 s") != std::string::npos);
    CHECK(text.find("writes unavailable, no leader: 54.500 s to the end, 60.000 s") !=
          std::string::npos);
  }
}

}  // namespace logarium::viz
