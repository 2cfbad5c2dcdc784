// One consumer group at any instant of a run made by hand: two members share two partitions, one of
// them dies, the group waits for its session, and the other one gets what it had.

#include "viz/model/groups.hpp"
#include "engine/base/note_group.hpp"
#include "engine/base/note_host.hpp"
#include "engine/base/note_replica.hpp"

#include <catch2/catch_test_macros.hpp>

#include "sim/world/types.hpp"
#include "tests/support/event_source.hpp"
#include "tests/unit/viz/model/orders.hpp"

namespace logarium::viz {
namespace {

using note::GroupState;
using note::RebalanceReason;

constexpr PartitionRef kOrders1{kOrders, PartitionIndex(1)};
constexpr std::uint32_t kBroker = 0, kFirst = 1, kSecond = 2;

struct GroupRun {
  GroupRef group = group_ref("billing");
  MemberRef first = member_ref("first"), second = member_ref("second");
  std::vector<trace::Event> events;

  std::uint64_t add(std::int64_t ms, std::uint32_t node, std::vector<Note> notes) {
    trace::Event& out = events.emplace_back();
    out.number = events.size();
    out.time = Instant{ms * 1'000'000};
    out.node = node;
    out.notes = std::move(notes);
    return out.number;
  }
  std::uint64_t state(std::int64_t ms, GroupState now, int generation, int members) {
    return add(ms, kBroker, {note::GroupStateChanged{group, now, Generation(generation), members}});
  }
  std::uint64_t begin(std::int64_t ms, RebalanceReason why, MemberRef of, int ends) {
    return add(ms, kBroker, {note::RebalanceStarted{group, Generation(ends), why, of}});
  }
  std::uint64_t complete(std::int64_t ms, int generation, int members, std::int64_t took) {
    return add(
        ms, kBroker,
        {note::RebalanceCompleted{group, Generation(generation), members, first, milliseconds(took),
                                  milliseconds(took)},
         note::GroupStateChanged{group, GroupState::kStable, Generation(generation), members}});
  }
  std::uint64_t get(std::int64_t ms, std::uint32_t node, int generation,
                    std::vector<PartitionRef> partitions) {
    std::vector<Note> notes{
        note::MemberJoined{group, node == kFirst ? first : second, Generation(generation)}};
    for (const PartitionRef one : partitions) {
      notes.emplace_back(note::PartitionAssigned{group, one, Generation(generation), Offset(0)});
    }
    return add(ms, node, std::move(notes));
  }

  [[nodiscard]] std::unique_ptr<RunIndex> index() const {
    trace::RunInfo info;
    info.scenario_name = "by hand";
    info.scenario = R"({ "name": "by-hand", "topics": [ { "name": "orders", "partitions": 2 } ],
      "duration": "60s", "clients": [ { "consumer": { "name": "w", "group": "billing",
      "topics": ["orders"], "count": 2, "config": { "session.timeout.ms": 10000 } } } ] })";
    info.nodes = {{"broker-1", "broker", NodeId(1)},
                  {"w-1", "client", NodeId(-1)},
                  {"w-2", "client", NodeId(-1)}};
    info.topics = {{kOrders, "orders"}};
    auto made = RunIndex::make(std::make_shared<test::EventSource>(info, events, 4));
    REQUIRE(made.ok());
    return std::move(made).value();
  }
};

struct Crash {
  GroupRun run;
  std::uint64_t stable = 0, died = 0, noticed = 0, completed = 0, taken = 0;
  Crash() {
    for (const std::uint32_t node : {kBroker, kFirst, kSecond}) {
      run.add(0, node, {note::ProcessStarted{Incarnation(1)}});
    }
    run.begin(1'000, RebalanceReason::kMemberJoined, run.first, 0);
    run.complete(4'000, 1, 2, 3'000);
    run.get(4'001, kFirst, 1, {kOrders0});
    run.get(4'002, kSecond, 1, {kOrders1});
    stable = run.add(5'000, kBroker,
                     {note::OffsetCommitted{run.group, kOrders1, Offset(70), Generation(1)}});
    died = run.add(10'000, kSecond, {note::ProcessEnded{Incarnation(1), note::EndCause::kCrash}});
    noticed = run.begin(20'000, RebalanceReason::kSessionExpired, run.second, 1);
    completed = run.complete(22'000, 2, 1, 2'000);
    taken = run.get(22'001, kFirst, 2, {kOrders0, kOrders1});
    run.add(30'000, kBroker, {});
  }
};

GroupModel at(const RunIndex& index, std::uint64_t event,
              std::optional<PartitionRef> selected = {}) {
  const Result<SnapshotRef> now = index.at(event);
  REQUIRE(now.ok());
  const GroupsModel model = make_groups(index, *now.value(), {}, selected);
  REQUIRE(model.shown);
  return *model.shown;
}

bool tells(const std::vector<std::string>& lines, std::string_view words) {
  for (const std::string& line : lines) {
    if (line.find(words) != std::string::npos) return true;
  }
  return false;
}

}  // namespace

TEST_CASE("a stable group tells who has what, and how far it is read") {
  const Crash crash;
  const GroupModel group = at(*crash.run.index(), crash.stable);
  CHECK(group.name == "billing");
  CHECK(group.headline.starts_with("generation 1, stable, 2 members"));
  REQUIRE(group.partitions.size() == 2);
  CHECK(group.partitions[0].owner == kFirst);
  CHECK(group.partitions[1].owner == kSecond);
  CHECK_FALSE(group.partitions[1].unread);
  // Its first owner came 3.002 s after the first member: no trouble, and no sum counts it.
  CHECK(group.partitions[1].unread_in_all == Duration{});
  CHECK(group.partitions[1].assembly == milliseconds(3'002));
  CHECK(group.assembly.starts_with("the first rebalance took 3 s"));
  CHECK(group.assembly.find("group.initial.rebalance.delay.ms") != std::string::npos);
  CHECK(group.partitions[1].committed == Offset(70));
  REQUIRE(group.partitions[1].cells.size() == 1);
  CHECK(group.partitions[1].cells[0].state == CellState::kOwned);
}

TEST_CASE("a dead member's partition has no owner from its death until another one gets it") {
  const Crash crash;
  const auto index = crash.run.index();
  const GroupModel waiting = at(*index, crash.noticed);
  CHECK(waiting.rebalances);
  CHECK(waiting.partitions[1].owner_name == "nobody");
  CHECK(waiting.partitions[1].unread == seconds(10));
  // The first member gets it by this rebalance, and keeps its own.
  REQUIRE(waiting.partitions[1].cells.size() == 1);
  CHECK(waiting.partitions[1].cells[0].state == CellState::kComing);
  CHECK(waiting.members[waiting.partitions[1].cells[0].member].node == kFirst);
  const GroupModel after = at(*index, crash.taken);
  CHECK(after.partitions[1].owner == kFirst);
  CHECK(after.partitions[1].unread_in_all == milliseconds(12'001));
}

TEST_CASE("the story of a partition without an owner names its events and the settings") {
  const Crash crash;
  const GroupModel group = at(*crash.run.index(), crash.noticed, kOrders1);
  CHECK(group.told == kOrders1);
  CHECK(group.told_headline == "orders-1 has had no owner for 10 s");
  REQUIRE(group.story.size() == 4);
  CHECK(group.story[0].event == crash.died);
  CHECK(group.story[1].event == crash.noticed);
  CHECK(group.story[2].event == crash.completed);
  CHECK(group.story[3].event == crash.taken);
  CHECK(tells(group.advice, "session.timeout.ms = 10000"));
  CHECK(tells(group.advice, "max.poll.interval.ms"));
}

TEST_CASE("a member that is out without knowing it is shown as reading in vain") {
  GroupRun run;
  for (const std::uint32_t node : {kBroker, kFirst, kSecond}) {
    run.add(0, node, {note::ProcessStarted{Incarnation(1)}});
  }
  run.begin(10, RebalanceReason::kMemberJoined, run.first, 0);
  run.complete(20, 1, 2, 10);
  run.get(21, kFirst, 1, {kOrders0});
  run.begin(100, RebalanceReason::kSessionExpired, run.first, 1);
  run.complete(110, 2, 1, 10);
  const std::uint64_t both = run.get(111, kSecond, 2, {kOrders0});
  const std::uint64_t heard = run.add(
      500, kFirst,
      {note::PartitionRevoked{run.group, kOrders0, Generation(1), note::RevokeCause::kLost}});
  const auto index = run.index();
  const GroupModel group = at(*index, both);
  CHECK(group.partitions[0].owner == kSecond);
  REQUIRE(group.partitions[0].cells.size() == 2);
  CHECK(group.partitions[0].cells[0].state == CellState::kOutdated);
  CHECK(group.members[group.partitions[0].cells[0].member].node == kFirst);
  CHECK(at(*index, heard).partitions[0].cells.size() == 1);
}

namespace {

// The second member stands still from 10 s to 40 s; the group puts it out at 20 s.
struct Pause {
  static constexpr auto kKind = static_cast<std::int32_t>(world::FaultKind::kPause);
  GroupRun run;
  std::uint64_t hangs = 0, silent = 0, expired = 0, taken = 0, out = 0, woke = 0;
  Pause() {
    for (const std::uint32_t node : {kBroker, kFirst, kSecond}) {
      run.add(0, node, {note::ProcessStarted{Incarnation(1)}});
    }
    run.begin(1'000, RebalanceReason::kMemberJoined, run.first, 0);
    run.complete(4'000, 1, 2, 3'000);
    run.get(4'001, kFirst, 1, {kOrders0});
    run.get(4'002, kSecond, 1, {kOrders1});
    hangs = run.add(10'000, kSecond, {note::FaultBegan{0, kKind}});
    silent = run.add(18'000, kBroker, {});
    expired = run.begin(20'000, RebalanceReason::kSessionExpired, run.second, 1);
    run.complete(20'010, 2, 1, 10);
    taken = run.get(20'011, kFirst, 2, {kOrders1});
    out = run.add(30'000, kBroker, {});
    woke = run.add(40'000, kSecond, {note::FaultEnded{0, kKind}});
  }
};

}  // namespace

TEST_CASE("a member that hangs has its partitions, and nobody reads them") {
  const Pause pause;
  const auto index = pause.run.index();
  const GroupModel group = at(*index, pause.silent);
  CHECK(group.headline.starts_with("generation 1, stable, 2 members, but w2 is silent"));
  REQUIRE(group.members.size() == 2);
  CHECK_FALSE(group.members[0].troubled);
  CHECK(group.members[1].troubled);
  CHECK(group.members[1].doing == "silent for 8 s");
  const GroupPartition& hers = group.partitions[1];
  CHECK(hers.owner == kSecond);
  REQUIRE(hers.cells.size() == 1);
  CHECK(hers.cells[0].state == CellState::kSilent);
  CHECK(hers.unread == seconds(8));
  CHECK_FALSE(group.partitions[0].unread);
  CHECK(group.told == kOrders1);
  CHECK(group.told_headline == "reads of orders-1 have been stalled for 8 s");
  REQUIRE_FALSE(group.story.empty());
  CHECK(group.story.front().event == pause.hangs);
  CHECK(tells(group.advice,
              "w2 hangs since 10.000 s; session.timeout.ms = 10000 removes it at 20.000 s"));
}

TEST_CASE("a member that hangs beyond its session is out and does not know it") {
  const Pause pause;
  const auto index = pause.run.index();
  const GroupModel group = at(*index, pause.out);
  REQUIRE(group.members.size() == 2);
  CHECK(group.members[1].doing ==
        "was removed from the group and does not know it: silent for 20 s");
  const GroupPartition& taken = group.partitions[1];
  CHECK(taken.owner == kFirst);
  CHECK_FALSE(taken.unread);
  CHECK(taken.unread_in_all == milliseconds(10'011));
  // It is told of without being chosen, since nothing else has waited as long.
  CHECK(group.told_headline == "reads of orders-1 stalled for 10 s, until 20.011 s");
  CHECK(at(*index, pause.woke).members[1].doing.ends_with("still reads"));
}

TEST_CASE("a group that was stable when it was first seen has no first assembly") {
  GroupRun run;
  run.add(0, kFirst, {note::ProcessStarted{Incarnation(1)}});
  run.state(10, GroupState::kStable, 7, 1);
  run.get(10, kFirst, 7, {kOrders0});
  run.add(1'000, kFirst,
          {note::PartitionRevoked{run.group, kOrders0, Generation(7), note::RevokeCause::kClosed}});
  run.begin(1'000, RebalanceReason::kMemberJoined, run.second, 7);
  run.complete(5'000, 8, 1, 4'000);
  const std::uint64_t taken = run.get(5'000, kSecond, 8, {kOrders0});
  const GroupModel group = at(*run.index(), taken);
  CHECK(group.assembly.empty());
  CHECK(group.partitions[0].unread_in_all == seconds(4));
}

TEST_CASE("names longer than a column make it wider, by letters") {
  GroupModel group;
  group.members = {{1, "verwaltungsprüfer", "joins", "joins", false},
                   {2, "w2", "joins", "joins", false}};
  for (const char* name : {"zahlungen-für-köln-0", "a-1"}) {
    GroupPartition& one = group.partitions.emplace_back();
    one.name = name;
    one.owner_name = name == std::string("a-1") ? "w2" : "verwaltungsprüfer";
  }
  GroupsModel model;
  model.shown = group;
  const std::string text = dump(model);
  CHECK(text.find("  verwaltungsprüfer joins\n  w2                joins\n") != std::string::npos);
  CHECK(text.find("zahlungen-für-köln-0 verwaltungsprüfer          -") != std::string::npos);
  CHECK(text.find("a-1                  w2                         -") != std::string::npos);
}

TEST_CASE("a rebalance shows who gives up what, also where the same member gets it back") {
  GroupRun run;
  run.add(0, kFirst, {note::ProcessStarted{Incarnation(1)}});
  run.begin(10, RebalanceReason::kMemberJoined, run.first, 0);
  run.complete(20, 1, 1, 10);
  run.get(21, kFirst, 1, {kOrders0, kOrders1});
  const std::uint64_t begun = run.begin(100, RebalanceReason::kMemberJoined, run.second, 1);
  run.add(
      3'000, kFirst,
      {note::PartitionRevoked{run.group, kOrders0, Generation(1), note::RevokeCause::kRevoked},
       note::PartitionRevoked{run.group, kOrders1, Generation(1), note::RevokeCause::kRevoked}});
  run.complete(4'000, 2, 2, 3'900);
  run.get(4'001, kFirst, 2, {kOrders0});
  run.get(4'001, kSecond, 2, {kOrders1});
  const auto index = run.index();
  const GroupModel group = at(*index, begun);
  REQUIRE(group.partitions[0].cells.size() == 1);
  CHECK(group.partitions[0].cells[0].state == CellState::kLeaving);
  REQUIRE(group.partitions[1].cells.size() == 2);
  CHECK(group.partitions[1].cells[1].state == CellState::kComing);
  CHECK(tells(at(*index, run.events.size(), kOrders0).advice, "cooperative-sticky"));
}

TEST_CASE("of many partitions those without an owner come first, then those that lag") {
  GroupRun run;
  run.add(0, kFirst, {note::ProcessStarted{Incarnation(1)}});
  run.begin(10, RebalanceReason::kMemberJoined, run.first, 0);
  run.complete(20, 1, 1, 10);
  std::vector<PartitionRef> all;
  for (int i = 0; i < 300; ++i) all.push_back({kOrders, PartitionIndex(i)});
  run.get(21, kFirst, 1, all);
  run.add(30, kBroker,
          {note::HighWatermarkMoved{all[200], Offset(50), {}},
           note::OffsetCommitted{run.group, all[200], Offset(10), Generation(1)}});
  const std::uint64_t last = run.add(
      40, kFirst,
      {note::PartitionRevoked{run.group, all[250], Generation(1), note::RevokeCause::kRevoked}});
  const GroupModel group = at(*run.index(), last);
  REQUIRE(group.partitions.size() == 300);
  CHECK(group.partitions[0].ref == all[250]);
  CHECK(group.partitions[1].ref == all[200]);
  CHECK(group.partitions[1].lag == 40);
}

TEST_CASE("a run without groups says so") {
  GroupRun run;
  run.add(0, kBroker, {note::ProcessStarted{Incarnation(1)}});
  const auto index = run.index();
  const GroupsModel model = make_groups(*index, *index->at(1).value(), {}, {});
  CHECK_FALSE(model.shown);
  CHECK(dump(model) == "this run has no consumer group\n");
}

}  // namespace logarium::viz
