// Two runs are compared: by hand-made events of which one field is changed, and by whole runs in
// which a node does something else once.

#include "sim/explore/diff.hpp"
#include "engine/base/note_cluster.hpp"
#include "engine/base/note_host.hpp"
#include "engine/base/note_replica.hpp"

#include <catch2/catch_test_macros.hpp>
#include <functional>
#include <memory>
#include <optional>
#include <vector>

#include "engine/client/client_node.hpp"
#include "engine/protocol/messages/produce.hpp"
#include "sim/scenario/scenario_file.hpp"
#include "tests/support/event_source.hpp"

using namespace logarium;
using namespace logarium::explore;

namespace {

constexpr PartitionRef kOrders{Uuid{1, 2}, PartitionIndex(0)};

trace::RunInfo info_of_three() {
  trace::RunInfo info;
  info.nodes = {{"broker-1", "broker", NodeId(1)},
                {"broker-2", "broker", NodeId(2)},
                {"controller-1001", "controller", NodeId(1001)}};
  info.topics[kOrders.topic] = "orders";
  info.digest = 1;
  info.verdict = "pass";
  return info;
}

// Events one millisecond apart, all of them timers.
std::vector<trace::Event> timers(std::size_t count) {
  std::vector<trace::Event> out(count);
  for (std::size_t i = 0; i < count; ++i) {
    out[i].number = i + 1;
    out[i].time = Instant{static_cast<std::int64_t>(i + 1) * 1'000'000};
    out[i].node = static_cast<std::uint32_t>(i % 2);
    out[i].input.kind = trace::InputKind::kWake;
  }
  return out;
}

void renumber(std::vector<trace::Event>& events) {
  for (std::size_t i = 0; i < events.size(); ++i) events[i].number = i + 1;
}

trace::Event fault_news(Instant time, const Note& note) {
  trace::Event out;
  out.time = time;
  out.input.kind = trace::InputKind::kHost;
  out.notes = {note};
  return out;
}

DiffRun recorded(std::string name, const trace::RunSource& file, std::uint64_t seed = 1) {
  DiffRun out;
  out.name = std::move(name);
  out.file = &file;
  out.seed = seed;
  return out;
}

RunDiff compared(const std::vector<trace::Event>& a, const std::vector<trace::Event>& b,
                 std::uint64_t seed_of_b = 1) {
  const test::EventSource file_a(info_of_three(), a, 7), file_b(info_of_three(), b, 5);
  const Result<RunDiff> found =
      diff(recorded("a.run", file_a), recorded("b.run", file_b, seed_of_b));
  REQUIRE(found.ok());
  return found.value();
}

std::vector<FieldDifference> fields_of_parting(const RunDiff& diff) {
  return differences(fields_of(*diff.parting->a.event, diff.a.names),
                     fields_of(*diff.parting->b.event, diff.b.names));
}

note::PartitionCommitted committed(std::int32_t leader, std::uint32_t isr) {
  return {kOrders, NodeId(leader), LeaderEpoch(0), PartitionEpoch(0), ReplicaSet(isr), {}};
}

scenario::PlanRef small_plan() {
  const scenario::ReadResult read = scenario::read(R"json({
    "name": "small", "duration": "11s",
    "topics": [ { "name": "orders" } ],
    "clients": [ { "producer": { "name": "writer", "topic": "orders", "rate": "50/s" } } ],
    "phases": [ { "chaos": "1s" }, { "heal": "all" }, { "quiesce": { "within": "10s" } } ]
  })json",
                                                   "small.json");
  for (const scenario::Problem& problem : read.problems) FAIL(to_string(problem));
  return std::make_shared<const scenario::Plan>(scenario::resolve(read.model, 3));
}

// A client that sends its tenth Produce request with another timeout.
class HastyClient final : public client::ClientNode {
 public:
  void step(const Now& now, const Input& input, Effects& out) override {
    client::ClientNode::step(now, input, out);
    for (Action& action : out.actions) {
      auto* send = std::get_if<Send>(&action);
      if (send == nullptr) continue;
      const auto* request = dynamic_cast<const protocol::ProduceRequest*>(send->frame.body.get());
      if (request == nullptr || ++produces_ != 10) continue;
      auto changed = std::make_shared<protocol::ProduceRequest>(*request);
      changed->timeout_ms = 17;
      send->frame.body = std::move(changed);
    }
  }
  [[nodiscard]] std::unique_ptr<Node> clone() const override {
    return std::make_unique<HastyClient>(*this);
  }

 private:
  int produces_ = 0;
};

}  // namespace

TEST_CASE("equal runs are equal, whatever their chunks are") {
  const RunDiff diff = compared(timers(40), timers(40));
  CHECK_FALSE(diff.parting);
  CHECK(diff.equal());
  CHECK(to_text(diff).find("The runs are equal: 40 events") != std::string::npos);
}

TEST_CASE("the first event that differs is named with its field") {
  std::vector<trace::Event> a = timers(40);
  a[22].notes = {note::Synced{kOrders, Offset(7)}, note::Synced{kOrders, Offset(8)}};
  std::vector<trace::Event> b = a;
  b[22].notes[1] = note::Synced{kOrders, Offset(9)};
  b[30].time = b[30].time + Duration{5};
  const RunDiff diff = compared(a, b);
  REQUIRE(diff.parting);
  CHECK(diff.parting->same_events == 22);
  CHECK(diff.parting->a.event->number == 23);
  CHECK(fields_of_parting(diff) == std::vector<FieldDifference>{{"note 2: end", "8", "9"}});
}

TEST_CASE("a run that ends earlier parts there") {
  const RunDiff diff = compared(timers(12), timers(9));
  REQUIRE(diff.parting);
  CHECK(diff.parting->same_events == 9);
  CHECK(diff.parting->a.event->number == 10);
  CHECK_FALSE(diff.parting->b.event);
}

TEST_CASE("a lost message is named, with what became of it in the other run") {
  std::vector<trace::Event> a = timers(20);
  trace::InputRecord& received = a[12].input;
  received = {.kind = trace::InputKind::kReceived,
              .number = 2,
              .api_key = 1,
              .direction = Message::Direction::kResponse,
              .correlation = 44,
              .sender = 1,
              .sent = 10};
  std::vector<trace::Event> b = timers(20);
  b[9].lost = {{1, 0, 10, b[9].time, 1, Message::Direction::kResponse, 44}};
  const RunDiff diff = compared(a, b);
  REQUIRE(diff.parting);
  CHECK(diff.parting->same_events == 9);
  REQUIRE(diff.parting->lost.size() == 1);
  const LostInOne& lost = diff.parting->lost.front();
  CHECK_FALSE(lost.in_a);
  CHECK(lost.elsewhere.kind == MessageFate::Kind::kArrived);
  CHECK(lost.elsewhere.event == 13);
  CHECK(to_text(diff).find("B loses a message at 0.010000 s: Fetch response, correlation 44, from "
                           "broker-2 to broker-1, sent in event 10.") != std::string::npos);
}

TEST_CASE("that a fault begins is no event of its own: the first thing that it changes is") {
  std::vector<trace::Event> a = timers(30);
  std::vector<trace::Event> b = a;
  b.insert(b.begin() + 10, fault_news(b[9].time, note::FaultBegan{0, 5}));
  renumber(b);
  // The same message, which has another number in B.
  for (auto* events : {&a, &b}) {
    const std::size_t shift = events == &b ? 1 : 0;
    trace::Event& event = (*events)[15 + shift];
    event.input = {.kind = trace::InputKind::kReceived, .sender = 1, .sent = 14 + shift};
  }
  const RunDiff same = compared(a, b);
  CHECK_FALSE(same.parting);
  b[21].node = 2;
  const RunDiff diff = compared(a, b);
  REQUIRE(diff.parting);
  CHECK(diff.parting->same_events == 20);
  CHECK(diff.parting->a.faults.empty());
  REQUIRE(diff.parting->b.faults.size() == 1);
  CHECK(diff.parting->b.faults.front().text() == "cut of broker-1 begins");
}

TEST_CASE("histories are compared by subject and by place in the assignment") {
  std::vector<trace::Event> a = timers(30), b = timers(30);
  const auto placed = [](std::int32_t place, std::int32_t node) {
    return note::ReplicaPlaced{kOrders, place, 2, NodeId(node)};
  };
  a[3].notes = {committed(1, 3), placed(0, 1), placed(1, 2)};
  b[5].notes = {committed(2, 3), placed(0, 2), placed(1, 1)};
  // The preferred leader of each leaves the ISR.
  a[8].notes = {committed(2, 2)};
  b[7].notes = {committed(1, 2)};
  const RunDiff same = compared(a, b, 2);
  CHECK(same.parting);
  CHECK(same.changes.empty());
  CHECK(same.same_changes == 2);
  a[20].notes = {committed(2, 3)};
  const RunDiff diff = compared(a, b, 2);
  REQUIRE(diff.changes.size() == 1);
  CHECK(diff.changes.front().subject == "orders-0");
  CHECK(diff.changes.front().same == 2);
  REQUIRE(diff.changes.front().a.size() == 1);
  CHECK(diff.changes.front().a.front().text == "leader 2, ISR {1,2}");
  CHECK(diff.changes.front().b.empty());
}

TEST_CASE("a message that is sent with another field is named when it is sent") {
  run::Run plain(small_plan()), other(small_plan());
  const auto writer = other.world().find("writer-1");
  REQUIRE(writer);
  other.world().set_prototype(*writer, std::make_shared<HastyClient>());
  const std::string line = first_difference(std::move(plain), std::move(other));
  CHECK(line.ends_with(" (writer-1): sent Produce request: TimeoutMs is 30000, then 17"));
  CHECK(line.starts_with("event "));
}

TEST_CASE("a run that repeats itself has no difference") {
  CHECK(first_difference(run::Run(small_plan()), run::Run(small_plan())).empty());
}

TEST_CASE("times count from ready where both runs tell when that was") {
  trace::RunInfo info = info_of_three();
  std::vector<trace::Event> a = timers(40), b = a;
  b[30].node = 2;
  const auto text = [&](const char* outcome_a, const char* outcome_b) {
    info.outcome = outcome_a;
    const test::EventSource file_a(info, a);
    info.outcome = outcome_b;
    const test::EventSource file_b(info, b);
    const Result<RunDiff> found = diff(recorded("a.run", file_a), recorded("b.run", file_b));
    REQUIRE(found.ok());
    return to_text(found.value());
  };
  const std::string both = text(R"({"ready_s": 0.02})", R"({"ready_s": 0.02})");
  CHECK(both.find("event 31, 0.011000000 s, broker-1") != std::string::npos);
  CHECK(both.find("Times count") == std::string::npos);
  const std::string apart = text(R"({"ready_s": 0.033})", R"({"ready_s": 0.034})");
  CHECK(apart.find("event 31, 0.031000000 s after the start, broker-1") != std::string::npos);
  const std::string one = text(R"({"ready_s": 0.02})", R"({"ready_s": 1e300})");
  CHECK(one.find("event 31, 0.031000000 s, broker-1") != std::string::npos);
  CHECK(one.find("Times count from the start of the runs.") != std::string::npos);
}

TEST_CASE("a fault of links is named by its ends") {
  const auto told = [](note::LinkSide side, bool one_way) {
    trace::Event event;
    event.notes = {note::FaultBegan{0, 5}, note::FaultSide{side, one_way, 0}};
    return event;
  };
  FaultNodes cut;
  cut.add("broker-1", told(note::LinkSide::kTo, false));
  cut.add("broker-2", told(note::LinkSide::kFrom, false));
  cut.add("broker-3", told(note::LinkSide::kTo, false));
  CHECK(fault_text("cut", cut) == "cut between broker-2 and broker-1, broker-3");
  FaultNodes one_way;
  one_way.add("broker-1", told(note::LinkSide::kFrom, true));
  CHECK(fault_text("loss", one_way) == "loss from broker-1 to all nodes");
  FaultNodes all;
  for (const char* node : {"broker-1", "broker-2", "broker-3"}) {
    all.add(node, told(note::LinkSide::kBoth, false));
  }
  CHECK(fault_text("delay", all) == "delay of broker-1 and 2 more nodes");
}
