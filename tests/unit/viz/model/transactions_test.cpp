#include <catch2/catch_test_macros.hpp>
#include <catch2/matchers/catch_matchers_string.hpp>

#include "engine/base/note_cluster.hpp"
#include "engine/base/note_host.hpp"
#include "engine/base/note_replica.hpp"
#include "engine/base/note_transaction.hpp"
#include "engine/base/state_json.hpp"
#include "tests/unit/viz/model/course.hpp"
#include "viz/model/replicas.hpp"
#include "viz/model/timeline.hpp"
#include "viz/model/topics.hpp"

namespace logarium::viz {
namespace {

using Catch::Matchers::ContainsSubstring;
using note::TransactionCause;
using note::TransactionOutcome;
using note::TransactionState;

// The transactional id "bank" writes to orders-0, which b1 leads; b2 is its coordinator.
class Bank {
 public:
  static constexpr ProducerId kId{7};
  static constexpr ProducerEpoch kEpoch{3};
  const TransactionRef ref = transaction_ref("bank");
  Course course;

  Bank() {
    course.add(kControls, {note::ReplicaPlaced{kOrders0, 0, 2, NodeId(1)},
                           note::ReplicaPlaced{kOrders0, 1, 2, NodeId(2)},
                           note::PartitionCommitted{kOrders0, NodeId(1), LeaderEpoch(0),
                                                    PartitionEpoch(0), ReplicaSet(3), ReplicaSet(0),
                                                    note::ElectionKind::kInitial}});
    for (const std::uint32_t node : {kLeads, kFollows}) {
      course.add(node, {note::ProcessStarted{Incarnation(1)}, opened(0)});
    }
  }
  static Note opened(std::int64_t end) {
    return note::ReplicaOpened{kOrders0, Offset(0), Offset(end), Offset(end), 0};
  }
  static Note began(std::int64_t first, note::Role role = note::Role::kFollower) {
    return note::TransactionBegan{kOrders0, kId, kEpoch, Offset(first), role};
  }
  void state(TransactionState state, TransactionCause cause = TransactionCause::kProducer) {
    trace::Event& event =
        course.add(kFollows, {note::TransactionChanged{ref, kId, kEpoch, state, cause, 1}});
    if (state != TransactionState::kOngoing) return;
    event.notes.emplace_back(note::TransactionJoined{kOrders0, ref, kId, kEpoch});
  }
  // One record, which is below the high watermark at once.
  void append(std::vector<Note> notes = {}) {
    const Offset base(end_++);
    notes.emplace_back(
        note::Appended{kOrders0, base, base + 1, LeaderEpoch(0), note::Role::kLeader, 0, 0});
    notes.emplace_back(
        note::HighWatermarkMoved{kOrders0, base + 1, LeaderEpoch(0), note::Role::kLeader, 0});
    course.add(kLeads, std::move(notes));
  }
  void write() {
    first_ = Offset(end_);
    append({began(end_, note::Role::kLeader), note::UnstableFrom{kOrders0, first_, kId}});
  }
  void marker_of_another() {
    append({note::TransactionEnded{kOrders0, ProducerId(8), kEpoch, Offset(-1), Offset(end_),
                                   TransactionOutcome::kCommitted, 0, note::Role::kLeader}});
  }
  // Five events and two offsets.
  void transaction(TransactionOutcome outcome,
                   TransactionCause cause = TransactionCause::kProducer) {
    const bool commits = outcome == TransactionOutcome::kCommitted;
    state(TransactionState::kOngoing);
    write();
    state(commits ? TransactionState::kPrepareCommit : TransactionState::kPrepareAbort, cause);
    append({note::TransactionEnded{kOrders0, kId, kEpoch, first_, Offset(end_), outcome, 0,
                                   note::Role::kLeader},
            note::UnstableFrom{kOrders0, Offset(-1), ProducerId(-1)}});
    state(commits ? TransactionState::kCompleteCommit : TransactionState::kCompleteAbort,
          TransactionCause::kMarkers);
  }

  // At the end, by way of a keyframe.
  [[nodiscard]] trace::View view() const {
    const auto index = course.index();
    trace::View folded(index->info().nodes);
    for (std::uint64_t i = 1; i <= index->events(); ++i) folded.apply(index->event(i).value());
    auto read = trace::decode_keyframe(trace::encode_keyframe(folded), index->info().nodes);
    REQUIRE(read.ok());
    CHECK(state_json(read.value()) == state_json(folded));
    return std::move(read).value();
  }
  [[nodiscard]] ReplicasModel replicas() const {
    return *make_replicas(view(), course.index()->labels(), kOrders0);
  }
  [[nodiscard]] TimelineModel timeline(float width = 1000) const {
    const auto index = course.index();
    TimelineRequest request;
    request.window = whole_run(*index, TimeAxis::kTime);
    request.width = width;
    return make_timeline(*index, Filter(), request).value();
  }

 private:
  std::int64_t end_ = 0;
  Offset first_;
};

}  // namespace

TEST_CASE("an open transaction holds back the last stable offset, and ended ones have markers") {
  Bank bank;
  bank.transaction(TransactionOutcome::kCommitted);
  CHECK(bank.replicas().hold.who.empty());
  bank.state(TransactionState::kOngoing);
  bank.write();
  bank.marker_of_another();
  const ReplicasModel model = bank.replicas();
  CHECK(model.lanes[0].summary == "LSO 2  HW 4  LEO 4");
  CHECK(model.hold.who ==
        "LSO 2 is 2 behind the HW: held by bank (producer id 7, epoch 3) since 0.010 s, for 1 ms.");
  CHECK(model.hold.why == "Its coordinator b2 said Ongoing at 0.009 s.");
  const std::vector<Bracket>& brackets = model.lanes[0].brackets;
  REQUIRE(brackets.size() == 3);
  CHECK(brackets[0].detail == "bank (producer id 7, epoch 3): from 0, commit marker at 1");
  CHECK(brackets[1].state == BracketState::kOpen);
  CHECK(brackets[1].row == 0);
  CHECK(brackets[2].row == 1);
}

TEST_CASE("a batch after its transaction's marker hangs") {
  Bank bank;
  bank.transaction(TransactionOutcome::kAborted, TransactionCause::kTimedOut);
  bank.write();
  CHECK_THAT(bank.replicas().hold.why, ContainsSubstring("no coordinator knows of it"));
  CHECK(make_topics(bank.view(), bank.course.index()->labels(), {}).headline ==
        "1 partition: 1 with a hanging transaction");
  CHECK_THAT(
      dump(bank.timeline()),
      ContainsSubstring("aborted (timed out) in orders-0, producer id 7, epoch 3") &&
          ContainsSubstring("Ongoing 0.004 s on b2, PrepareAbort 0.006 s, CompleteAbort 0.008 s") &&
          ContainsSubstring("open in orders-0 from offset 2, unknown to its coordinator"));
  CHECK(bank.course.index()->next(6, set_of(NotableKind::kTransaction)) == 9);

  SECTION("and keeps its age over restarts") {
    bank.course.add(kFollows, {note::TransactionCoordinatorLoaded{kOrders0, LeaderEpoch(1), 1}});
    bank.course.add(kLeads, {Bank::opened(3), Bank::began(2),
                             note::UnstableFrom{kOrders0, Offset(2), Bank::kId}});
    CHECK(bank.replicas().hold.brief == "hangs: LSO 2 held by bank for 2 ms");
  }
  SECTION("until the producer's next transaction takes it in") {
    bank.state(TransactionState::kOngoing);
    CHECK_FALSE(bank.replicas().hold.hangs);
  }
  SECTION("and that marker stays among the few that are remembered") {
    for (int i = 0; i < 100; ++i) bank.marker_of_another();
    const ReplicasModel model = bank.replicas();
    CHECK(model.lanes[0].brackets.size() == trace::LogTransactions::kEndedMax + 1);
    CHECK(model.lanes[0].brackets[0].state == BracketState::kAborted);
  }
}

TEST_CASE(
    "nothing is said to hang that a new coordinator may know of, or that a follower lags with") {
  Bank bank;
  bank.transaction(TransactionOutcome::kCommitted);
  bank.course.add(kFollows, {Bank::began(0)});
  CHECK(bank.replicas().lanes[1].brackets.at(0).state == BracketState::kOpen);
  bank.course.add(kFollows, {note::TransactionCoordinatorLoaded{kOrders0, LeaderEpoch(1), 1}});
  bank.write();
  CHECK(bank.replicas().lanes[0].brackets.at(1).state == BracketState::kOpen);
}

TEST_CASE("a transaction whose marker is truncated is open again") {
  Bank bank;
  bank.transaction(TransactionOutcome::kCommitted);
  bank.transaction(TransactionOutcome::kCommitted);
  bank.course.add(kLeads, {note::Truncated{kOrders0, Offset(4), Offset(1),
                                           note::TruncateCause::kDivergingEpoch, 0},
                           Bank::began(0)});
  const ReplicasModel model = bank.replicas();
  REQUIRE(model.lanes[0].brackets.size() == 1);
  CHECK(model.lanes[0].brackets[0].detail ==
        "bank (producer id 7, epoch 3): open from 0 for 9 ms; it hangs");
}

TEST_CASE("a transaction's lane marks a fenced zombie, and an EndTxn only when it comes late") {
  Bank bank;
  bank.transaction(TransactionOutcome::kAborted, TransactionCause::kNewProducer);
  const std::uint64_t answered =
      bank.course
          .add(kProduces, {note::TransactionAnswered{bank.ref, Bank::kId, Bank::kEpoch,
                                                     TransactionOutcome::kFenced}})
          .number;
  for (const std::uint64_t sent : {answered - 1, answered}) {
    trace::InputRecord& input = bank.course.add(kFollows).input;
    input.kind = trace::InputKind::kReceived;
    input.api_key = static_cast<std::int16_t>(protocol::ApiKey::kEndTxn);
    input.sender = kProduces;
    input.sent = sent;
  }
  CHECK_THAT(dump(bank.timeline()), ContainsSubstring("aborted (fenced)") &&
                                        ContainsSubstring("zombie p1 fenced") &&
                                        ContainsSubstring("late EndTxn, sent at event 8"));
  const auto read = trace::decode_summary(trace::encode_summary(bank.course.index()->summary()), 4);
  REQUIRE(read.ok());
  REQUIRE(read.value().late_requests.size() == 1);
  CHECK(read.value().late_requests[0].event == 10);
  CHECK(read.value().late_requests[0].transaction == bank.ref);
}

TEST_CASE("more transactions than pixels are folded, and aborts still show") {
  Bank bank;
  for (int i = 0; i < 300; ++i) {
    bank.transaction(i % 2 == 0 ? TransactionOutcome::kCommitted : TransactionOutcome::kAborted);
  }
  const Lane lane = bank.timeline(30).lanes.at(2);
  REQUIRE(lane.id == "txn bank");
  CHECK(lane.spans.size() <= 11);
  CHECK(lane.spans.at(0).kind == SpanKind::kAborted);
}

TEST_CASE("the cleaned range grows with compactions and shrinks with the log") {
  Bank bank;
  for (int i = 0; i < 30; ++i) bank.append();
  bank.course.add(kLeads, {note::SegmentCompacted{kOrders0, Offset(0), Offset(10), 3, 7, 0, 0, 0}});
  bank.course.add(kLeads,
                  {note::SegmentCompacted{kOrders0, Offset(10), Offset(20), 8, 2, 0, 0, 0}});
  bank.course.add(kLeads, {note::LogStartMoved{kOrders0, Offset(5), note::StartCause::kRetention}});
  CHECK(bank.replicas().lanes[0].cleaning == "cleaned [5, 20): 9 records removed, last 1 ms ago");
  CHECK_FALSE(bank.replicas().lanes[1].cleaned);
  bank.course.add(kLeads, {note::Truncated{kOrders0, Offset(30), Offset(5),
                                           note::TruncateCause::kDivergingEpoch, 0}});
  CHECK_FALSE(bank.replicas().lanes[0].cleaned);
}

}  // namespace logarium::viz
