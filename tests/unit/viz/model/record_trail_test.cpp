// What became of one record, on a run made by hand: a producer that connects first, two replicas,
// another batch in between, a truncation.

#include "viz/model/record_trail.hpp"
#include "engine/base/note_client.hpp"
#include "engine/base/note_cluster.hpp"
#include "engine/base/note_host.hpp"
#include "engine/base/note_replica.hpp"

#include <catch2/catch_test_macros.hpp>

#include "tests/unit/viz/model/course.hpp"
#include "viz/model/causes.hpp"
#include "viz/model/events.hpp"

namespace logarium::viz {
namespace {

note::BatchSent sends(std::uint64_t content) { return {kOrders0, content, 2, 1, Sequence(0)}; }
note::Appended writes(std::int64_t base, std::uint64_t content, note::Role role) {
  return {kOrders0, Offset(base), Offset(base + 2), LeaderEpoch(0), role, content, 0};
}
note::HighWatermarkMoved commits(std::int64_t to, note::Role role) {
  return {kOrders0, Offset(to), LeaderEpoch(0), role, 0};
}

Course life_of_a_record() {
  Course out;
  out.add(kProduces, {sends(70)});                            // 1: it has to connect
  out.add(kProduces);                                         // 2: and does
  out.produce_request(2);                                     // 3
  out.add(kLeads, {writes(0, 70, note::Role::kLeader)});      // 4
  out.add(kProduces, {sends(71)});                            // 5: another batch
  out.produce_request(5);                                     // 6
  out.add(kLeads, {writes(2, 71, note::Role::kLeader)});      // 7
  out.add(kFollows, {writes(0, 70, note::Role::kFollower)});  // 8
  out.add(kLeads, {commits(2, note::Role::kLeader),
                   note::ProduceAnswered{kOrders0, Offset(0), Offset(2), 0}});  // 9
  out.add(kProduces, {note::BatchAcked{kOrders0, Offset(0), 2, -1, 70}});       // 10
  out.add(kLeads, {commits(4, note::Role::kLeader)});                           // 11
  out.add(kFollows, {commits(2, note::Role::kFollower)});                       // 12
  out.idle(8);                                                                  // 13 to 20
  out.add(kFollows, {note::Truncated{kOrders0, Offset(2), Offset(1),
                                     note::TruncateCause::kDivergingEpoch, 0}});  // 21
  return out;
}

std::vector<std::uint64_t> trail_of(const RunIndex& index, std::int64_t offset,
                                    std::uint64_t look_max = RecordTrail::kLookMax) {
  RecordTrail trail({kOrders0, Offset(offset)});
  REQUIRE(trail.look(index, look_max));
  return trail.events();
}

}  // namespace

TEST_CASE("a record's trail goes from its producer to the acknowledgement and beyond") {
  const auto index = life_of_a_record().index();
  CHECK(trail_of(*index, 1) == std::vector<std::uint64_t>{1, 3, 4, 8, 9, 10, 12, 21});
  CHECK(trail_of(*index, 0) == std::vector<std::uint64_t>{1, 3, 4, 8, 9, 10, 12});
  CHECK(trail_of(*index, 2) == std::vector<std::uint64_t>{5, 6, 7, 11});
  CHECK(trail_of(*index, 99).empty());
}

TEST_CASE("a filter by a record lists its trail, and each line says what happened to it") {
  const auto index = life_of_a_record().index();
  const Filter parsed = Filter::parse("record=orders-0/1", index->labels()).filter;
  REQUIRE(parsed.records() == std::vector<RecordRef>{{kOrders0, Offset(1)}});
  Trails trails;
  const Filter filter = follow_records(parsed, *index, trails).value();
  CHECK(filter.text() == "record=orders-0/1");
  EventsRequest request;
  request.anchor = 9;
  const EventsModel model = make_events(*index, filter, request).value();
  std::string told;
  for (const EventRow& row : model.rows) told += row.kind_text + " " + row.text + "\n";
  CHECK(told ==
        "SEND sends 2 records to orders-0\n"
        "MESSAGE Produce request 0 from p1\n"
        "APPEND wrote [0, 2) of orders-0, epoch 0, as leader\n"
        "APPEND wrote [0, 2) of orders-0, epoch 0\n"
        "ANSWER high watermark of orders-0 to 2; acknowledged [0, 2) of orders-0\n"
        "ACK got the ack for [0, 2) of orders-0\n"
        "HW high watermark of orders-0 to 2\n"
        "TRUNCATE truncated orders-0 from 2 to 1: the leader's epochs differ\n");
  CHECK_FALSE(model.more_before);
  CHECK_FALSE(model.more_after);
  const Filter other = Filter::parse("record=orders-0/1 node=b2", index->labels()).filter;
  const Filter narrow = follow_records(other, *index, trails).value();
  CHECK(make_events(*index, narrow, request).value().rows.size() == 3);
}

TEST_CASE("of a long run the part around the record's first writing is looked at, and it says so") {
  Course course;
  course.idle(100);
  course.add(kProduces, {sends(70)});                        // 101
  course.add(kLeads, {writes(0, 70, note::Role::kLeader)});  // 102
  course.idle(100);
  course.add(kProduces, {note::BatchAcked{kOrders0, Offset(0), 2, -1, 70}});  // 203
  course.idle(40);
  const auto index = course.index();
  RecordTrail trail({kOrders0, Offset(1)});
  REQUIRE(trail.look(*index, 40));
  CHECK(trail.events() == std::vector<std::uint64_t>{101, 102});
  CHECK(trail.from() > 1);
  CHECK(trail.to() < 203);
  CHECK(trail.to() - trail.from() + 1 == 40);
  // Asked again it goes on where it stopped.
  REQUIRE(trail.look(*index));
  CHECK(trail.events() == std::vector<std::uint64_t>{101, 102, 203});
}

TEST_CASE("an event about records tells which one, also before the batch has a place") {
  const auto index = life_of_a_record().index();
  const auto at = [&](std::uint64_t event) { return record_of(*index, event, {}).value(); };
  CHECK(at(1) == RecordRef{kOrders0, Offset(0)});
  CHECK(at(5) == RecordRef{kOrders0, Offset(2)});
  CHECK(at(9) == RecordRef{kOrders0, Offset(0)});
  CHECK_FALSE(at(2));
  CHECK_FALSE(at(0));
}

TEST_CASE("an election leads back to the session that timed out and to the crash") {
  Course course;
  const auto committed = [](int leader, int epoch, std::uint32_t isr, note::ElectionKind kind) {
    return note::PartitionCommitted{kOrders0,
                                    NodeId(leader),
                                    LeaderEpoch(epoch),
                                    PartitionEpoch(epoch),
                                    ReplicaSet(isr),
                                    ReplicaSet(0),
                                    kind};
  };
  course.add(kControls, {note::ReplicaPlaced{kOrders0, 0, 2, NodeId(1)},
                         note::ReplicaPlaced{kOrders0, 1, 2, NodeId(2)},
                         committed(1, 0, 3, note::ElectionKind::kInitial)});
  course.idle(3);
  course.add(kLeads, {note::ProcessEnded{Incarnation(1), note::EndCause::kCrash}});  // 5
  course.add(kFollows, {note::Synced{kOrders0, Offset(0)}});
  course.add(kControls, {note::SessionExpired{NodeId(1), BrokerEpoch(1)}});  // 7
  course.idle(2);
  course.add(kControls, {committed(2, 1, 2, note::ElectionKind::kClean),
                         note::BrokerFenced{NodeId(1), BrokerEpoch(1)}});  // 10
  course.add(kLeads, {note::ProcessStarted{Incarnation(2)}});              // 11
  course.add(kControls, {committed(2, 1, 3, note::ElectionKind::kKeep)});  // 12
  const auto index = course.index();
  CHECK(cause_of(*index, 10) == 7U);
  CHECK(cause_of(*index, 7) == 5U);
  CHECK_FALSE(cause_of(*index, 5));
  CHECK(cause_of(*index, 12) == 11U);
  CHECK(effect_of(*index, 5) == 7U);
  CHECK(effect_of(*index, 7) == 10U);
  CHECK_FALSE(effect_of(*index, 12));
}

}  // namespace logarium::viz
