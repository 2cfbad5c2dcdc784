// The suite on a running cluster: what it counts, and notes that no server should have written.

#include <catch2/catch_test_macros.hpp>
#include <memory>
#include <string>
#include <vector>

#include "engine/base/note_group.hpp"
#include "engine/protocol/messages/delete_records.hpp"
#include "sim/checkers/base_checker.hpp"
#include "tests/unit/sim/checkers/cluster.hpp"

namespace logarium::checkers::suite_test {
namespace {

// Counts a check for each event with an append, and looks at no acknowledgement.
class CountsAppends final : public CheckerOf<CountsAppends> {
 public:
  [[nodiscard]] Property property() const override { return kLogShape; }
  [[nodiscard]] NoteSet interests() const override { return NoteSet::of<note::Appended>(); }
  void on_note(const ClusterState&, const ClusterState::At&, const Note&, Findings&) override {}
  void after_event(const ClusterState&, const ClusterState::At&, Findings& findings) override {
    findings.checked(kLogShape);
  }
};

Suite run_with(std::size_t count) {
  Cluster cluster({});
  std::vector<std::unique_ptr<Checker>> checkers;
  for (std::size_t i = 0; i < count; ++i) checkers.push_back(std::make_unique<CountsAppends>());
  cluster.suite = Suite(std::move(checkers));
  cluster.suite.start(cluster.world);
  cluster.run_for(seconds(5));
  cluster.end();
  return cluster.suite;
}

std::string not_judged(const Suite& suite, std::string_view id) {
  for (const PropertyResult& result : suite.results()) {
    if (result.id == id) return result.not_judged;
  }
  return "no result";
}

// A cluster with committed records, whose leader of one partition says what a test wants.
struct LyingBroker {
  LyingBroker() {
    cluster.run_for(seconds(8));
    for (const PartitionState& one : cluster.suite.state().partitions()) {
      if (one.ref == kMetadataPartition || one.ghost.empty()) continue;
      ref = one.ref;
      end = one.ghost_end;
      node = one.replica(*one.leader)->node;
    }
    REQUIRE(end > Offset(2));
    REQUIRE(cluster.first().empty());
  }
  void says(const std::vector<Note>& notes, const Input& input = Wake{}) {
    Effects effects;
    effects.notes = notes;
    Now now = cluster.world.clock(node);
    now.wall = now.wall + later;
    cluster.suite.on_event(cluster.world, {cluster.world.events() + ++said, cluster.world.now(),
                                           now, node, &input, &effects});
  }
  void gets_delete_records(std::int64_t offset) {
    auto request = std::make_shared<protocol::DeleteRecordsRequest>();
    request->topics.push_back({"orders", {{ref.partition.value(), offset}}});
    Received received;
    received.frame.body = request;
    says({}, received);
  }
  void moves_start(std::int64_t to, note::StartCause cause) {
    says({note::LogStartMoved{ref, Offset(to), cause}});
  }

  Cluster cluster{Cluster::Options{}};
  PartitionRef ref;
  Offset end;
  NodeIndex node;
  Duration later;  // than the broker's clock
  std::uint64_t said = 0;
};

constexpr Duration kDay = seconds(86'400);

}  // namespace

TEST_CASE("a suite takes more than 64 checkers, and calls each") {
  const std::uint64_t of_one = run_with(1).findings().checks_of(kLogShape);
  CHECK(of_one > 0);
  CHECK(run_with(100).findings().checks_of(kLogShape) == 100 * of_one);
}

TEST_CASE("a safety property that applied and was never checked is not judged") {
  const Suite blind = run_with(1);
  CHECK(not_judged(blind, "R3") == "never checked");
  CHECK(not_judged(blind, "R8").empty());
  CHECK(not_judged(blind, "R20").empty());  // nothing was truncated
}

TEST_CASE("R17: retention is judged by the topic's configs and the records, not by the note") {
  LyingBroker broker;
  const auto deletes = [&broker](note::DeleteCause cause) {
    broker.says({note::SegmentDeleted{broker.ref, Offset(0), broker.end, cause, WallTime{}},
                 note::LogStartMoved{broker.ref, broker.end, note::StartCause::kRetention}});
    return broker.cluster.found("R17");
  };
  SECTION("records that are older than retention.ms may go") {
    broker.later = kDay * 8;
    CHECK_FALSE(deletes(note::DeleteCause::kTime));
  }
  SECTION("younger ones may not") {
    broker.later = kDay * 6;
    CHECK(deletes(note::DeleteCause::kTime));
  }
  SECTION("there is no retention.bytes") { CHECK(deletes(note::DeleteCause::kSize)); }
  SECTION("the segment is not below the log start") {
    CHECK(deletes(note::DeleteCause::kStartOffset));
  }
  SECTION("a log start does not move without a deleted segment") {
    broker.moves_start(1, note::StartCause::kRetention);
    CHECK(broker.cluster.found("R17"));
  }
}

TEST_CASE("R17: DeleteRecords is judged by the requests that the broker got") {
  LyingBroker broker;
  SECTION("there was none") {}
  SECTION("it named another offset") { broker.gets_delete_records(1); }
  SECTION("it has been carried out already") {
    broker.gets_delete_records(-1);
    broker.moves_start(1, note::StartCause::kDeleteRecords);
    CHECK_FALSE(broker.cluster.found("R17"));
  }
  broker.moves_start(2, note::StartCause::kDeleteRecords);
  CHECK(broker.cluster.found("R17"));
}

TEST_CASE("G4: an offset expires by the clock and the config, not by its coordinator's word") {
  LyingBroker broker;
  const GroupRef group = group_ref("billing");
  const auto becomes = [&](note::GroupState state) {
    broker.says({note::GroupStateChanged{group, state, Generation(1), 1}});
  };
  const auto expires_on_day = [&](std::int64_t day) {
    broker.later = kDay * day;
    broker.says({note::OffsetForgotten{group, broker.ref, note::ForgetCause::kExpired}});
    return broker.cluster.found("G4");
  };
  becomes(note::GroupState::kCompletingRebalance);
  becomes(note::GroupState::kStable);
  broker.says({note::OffsetCommitted{group, broker.ref, Offset(1), Generation(1)}});
  SECTION("after offsets.retention.minutes") { CHECK_FALSE(expires_on_day(7)); }
  SECTION("not before") { CHECK(expires_on_day(6)); }
  SECTION("which count from when the last member left") {
    broker.later = kDay * 3;
    becomes(note::GroupState::kEmpty);
    CHECK_FALSE(expires_on_day(10));
    CHECK(expires_on_day(9));
  }
  SECTION("not while a member reads the partition") {
    broker.says({note::MemberJoined{group, MemberRef(1), Generation(1)},
                 note::PartitionAssigned{group, broker.ref, Generation(1), Offset(-1)}});
    CHECK(expires_on_day(8));
  }
}

TEST_CASE("a loss with acks=all is listed after any number of losses with acks=1") {
  Findings findings;
  ExplainedLoss loss;
  loss.next = Offset(1);
  loss.acks_one = true;
  for (std::size_t i = 0; i <= Findings::kExplainedMax; ++i) findings.explained(loss);
  loss.acks_one = false;
  for (int i = 0; i < 2; ++i) findings.explained(loss);
  CHECK(findings.explained_losses().size() == Findings::kExplainedMax + 1);
  CHECK(!findings.explained_losses().back().acks_one);
}

}  // namespace logarium::checkers::suite_test
