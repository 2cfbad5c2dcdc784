// Following things with few keys: one record from its producer to the acknowledgement, an election
// back to the crash; and the word that is said where there is nothing to go to.

#include <algorithm>
#include <catch2/catch_test_macros.hpp>

#include "tests/unit/viz/app/recorded.hpp"
#include "viz/model/causes.hpp"

namespace logarium::viz {
namespace {

// The first event after `from` whose kind is this one.
std::uint64_t next_of_kind(const Show& show, std::uint64_t from, EventKind kind) {
  const RunIndex& index = show.viewer.index();
  for (std::uint64_t event = from + 1; event <= index.events(); ++event) {
    if (kind_of(index.event(event).value()) == kind) return event;
  }
  return 0;
}

void go(Show& show, std::uint64_t event) {
  show.viewer.act(action::Scrub{TimeAxis::kEvents, static_cast<std::int64_t>(event)});
  show.settle();
}

}  // namespace

TEST_CASE("a click on an event about a record and one key list all that happened to it") {
  Show show(kFails);
  const std::uint64_t sent = next_of_kind(show, 3000, EventKind::kSend);
  go(show, sent);
  show.click("events/" + std::to_string(sent));
  REQUIRE(show.state().selection.offset);
  show.type("\\");
  CHECK(show.state().filter.starts_with("record=orders-0/"));
  const std::vector<EventRow> rows = show.viewer.shown().events.rows;
  std::vector<EventKind> kinds;
  for (const EventRow& row : rows) kinds.push_back(row.kind);
  for (const EventKind kind : {EventKind::kSend, EventKind::kAppend, EventKind::kAnswer,
                               EventKind::kAck, EventKind::kRead, EventKind::kHw}) {
    INFO(word(kind));
    CHECK(std::find(kinds.begin(), kinds.end(), kind) != kinds.end());
  }
  // The keys of the flow walk along the list, and say where it ends.
  for (std::size_t i = 1; i < rows.size(); ++i) {
    show.type("]");
    CHECK(show.state().event == rows[i].event);
  }
  show.type("]");
  CHECK(show.state().event == rows.back().event);
  CHECK(show.viewer.told().find("no later event for record orders-0/") != std::string::npos);
  show.type("[");
  CHECK(show.state().event == rows[rows.size() - 2].event);
}

TEST_CASE("a click on a record offers to follow it") {
  Show show(kFails);
  show.click("replicas/b2", 0.4F);
  REQUIRE(show.state().selection.offset);
  const std::int64_t offset = show.state().selection.offset->value();
  show.click("replicas/follow");
  CHECK(show.state().filter == "record=orders-0/" + std::to_string(offset));
  // Another node is selected: its events are meant, not the record's.
  show.click("cluster/b1", 0.9F);
  show.type("\\");
  CHECK(show.state().filter == "node=b1 part=orders-0");
}

TEST_CASE("without a filter the flow leads from a sending to its acknowledgement") {
  Show show(kFails);
  const std::uint64_t sent = next_of_kind(show, 3000, EventKind::kSend);
  go(show, sent);
  std::uint64_t last = 0;
  bool acknowledged = false;
  while (show.state().event != last) {
    last = show.state().event;
    const auto event = show.viewer.index().event(last).value();
    acknowledged = acknowledged || kind_of(event) == EventKind::kAck;
    show.type("]");
  }
  CHECK(acknowledged);
}

TEST_CASE("a command that finds nothing to go to says so") {
  Show show(kFails);
  show.key(Key::kEnd);
  for (const char* key : {"n", "b", "o", "i", "v", "'", "R"}) {
    show.viewer.tell("");
    const std::uint64_t event = show.state().event;
    show.type(key);
    INFO(key);
    CHECK(show.state().event == event);
    CHECK_FALSE(show.viewer.told().empty());
  }
  show.key(Key::kHome);
  show.type("B");
  CHECK(show.viewer.told() == "no fault before this instant");
}

TEST_CASE("the panel of replicas shows the partition of the event that was jumped to") {
  Show show("failover/leader-crash");
  show.key(Key::kHome);
  const RunIndex& index = show.viewer.index();
  std::vector<PartitionRef> seen;
  for (int i = 0; i < 6; ++i) {
    show.type("i");
    const auto shown = show.viewer.shown().partition;
    REQUIRE(shown);
    const bool about =
        std::any_of(index.notables().begin(), index.notables().end(), [&](const Notable& one) {
          return one.event == show.state().event && one.kind == NotableKind::kIsrChange &&
                 one.partition == shown;
        });
    CHECK(about);
    seen.push_back(*shown);
  }
  // A click pins another one, and a click lets go of it.
  const PartitionRow row = show.viewer.shown().topics.rows.back();
  show.click("topics/" + row.name);
  show.key(Key::kHome);
  for (const char* key : {"o", "i", "i", "b"}) {
    show.type(key);
    CHECK(show.viewer.shown().partition == row.ref);
  }
  CHECK(show.state().pinned == row.ref);
  show.click("replicas/pin");
  CHECK_FALSE(show.state().pinned);
  CHECK(show.viewer.shown().partition == row.ref);
}

TEST_CASE("no time goes by during the tour, and its first caption is the run's story") {
  Show show(kFails);
  show.viewer.log_texts(true);
  show.key(Key::kHome);
  show.type("5");
  show.click("bar/play");
  show.type("T");
  show.viewer.pass(milliseconds(500));
  CHECK(show.state().time.ns == 0);
  const std::string& story = show.viewer.shown().run.story;
  REQUIRE_FALSE(story.empty());
  std::string said;
  for (const DrawnText& text : show.viewer.texts()) said += text.text + " ";
  CHECK(said.find(story.substr(0, story.find(' ', 20))) != std::string::npos);
  show.key(Key::kEscape);
  show.viewer.pass(milliseconds(500));
  CHECK(show.state().time.ns == 500'000'000);
  // Looking elsewhere stops it, wherever that is.
  show.key(Key::kHome);
  CHECK_FALSE(show.state().playing);
}

TEST_CASE("for reading, what all nodes do all the time is left out and controllers share a lane") {
  Show show(kFails);
  const auto has_lane = [&](const std::string& id) {
    const auto& lanes = show.viewer.shown().timeline.lanes;
    return std::any_of(lanes.begin(), lanes.end(), [&](const Lane& lane) { return lane.id == id; });
  };
  const auto routine = [&] {
    const auto& rows = show.viewer.shown().events.rows;
    return std::count_if(rows.begin(), rows.end(), [&](const EventRow& row) {
      return row.event != show.state().event && (set_of(row.kind) & kRoutine) != 0;
    });
  };
  CHECK(has_lane("c1001"));
  CHECK(routine() > 0);
  show.viewer.open_to_read();
  show.settle();
  CHECK(routine() == 0);
  CHECK_FALSE(has_lane("c1001"));
  show.click("timeline/lane/controllers");
  CHECK(has_lane("c1001"));
  show.click("events/routine");
  CHECK(routine() > 0);
  // A filter that asks for such events gets them.
  show.click("events/routine");
  show.viewer.act(action::SetFilter{"kind=TIMER"});
  show.settle();
  CHECK(routine() > 0);
}

}  // namespace logarium::viz
