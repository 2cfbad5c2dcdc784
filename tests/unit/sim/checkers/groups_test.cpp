// Consumer groups: streams of notes of two members that read orders-0 for the group billing, and of
// the broker that coordinates it.

#include <catch2/catch_test_macros.hpp>

#include <memory>
#include <string>
#include <vector>

#include "engine/base/note_client.hpp"
#include "engine/base/note_group.hpp"
#include "engine/client/client_node.hpp"
#include "sim/workload/application.hpp"
#include "sim/workload/group_history.hpp"
#include "sim/workload/history.hpp"
#include "tests/unit/sim/checkers/stream.hpp"

using namespace logarium;
using namespace logarium::checkers;
using workload::GroupHistory;
using workload::History;

namespace {

const GroupRef kBilling = group_ref("billing");
constexpr PartitionRef kOffsets{Uuid{9, 9}, PartitionIndex(0)};
constexpr std::uint32_t kFirst = Stream::kProducer;  // the two members
constexpr std::uint32_t kSecond = Stream::kConsumer;
constexpr std::uint32_t kCoordinator = 0;

void begins(Stream& s) {
  s.lead_orders();
  for (std::uint64_t i = 0; i < 100; ++i) s.replicate(11 + i);
  s.raise(0, 100);
  s.tell(kCoordinator, note::GroupCoordinatorLoaded{kOffsets, LeaderEpoch(0), 0, 0});
}
void completes(Stream& s, std::int32_t generation) {
  s.tell(kCoordinator,
         note::GroupStateChanged{kBilling, note::GroupState::kStable, Generation(generation), 1},
         note::RebalanceCompleted{kBilling, Generation(generation), 1, {}, {}, {}});
}
void joins(Stream& s, std::uint32_t node, std::int32_t generation) {
  s.tell(node, note::MemberJoined{kBilling, MemberRef(node), Generation(generation)});
}
void gets(Stream& s, std::uint32_t node, std::int32_t generation) {
  s.tell(node, note::PartitionAssigned{kBilling, kOrders, Generation(generation), Offset(-1)});
}
void gives_up(Stream& s, std::uint32_t node, std::int32_t generation,
              note::RevokeCause cause = note::RevokeCause::kRevoked) {
  s.tell(node, note::PartitionRevoked{kBilling, kOrders, Generation(generation), cause});
}
void reads_from(Stream& s, std::uint32_t node, std::int64_t offset) {
  s.tell(node, note::PositionFromCommit{kBilling, kOrders, Offset(offset)});
}
void writes(Stream& s, std::int64_t offset, std::int32_t generation) {
  s.tell(kCoordinator,
         note::OffsetCommitted{kBilling, kOrders, Offset(offset), Generation(generation)});
}
void commits(Stream& s, std::uint32_t node, std::int64_t offset, std::int32_t generation) {
  writes(s, offset, generation);
  s.tell(node, note::CommitAcked{kBilling, kOrders, Offset(offset), Generation(generation)});
}

// The first member reads up to 50 in generation 1, the second one goes on in generation 2.
void handed_on(Stream& s) {
  begins(s);
  completes(s, 1);
  joins(s, kFirst, 1);
  gets(s, kFirst, 1);
  reads_from(s, kFirst, -1);
  commits(s, kFirst, 50, 1);
  gives_up(s, kFirst, 1);
  completes(s, 2);
  joins(s, kFirst, 2);
  joins(s, kSecond, 2);
  gets(s, kSecond, 2);
  reads_from(s, kSecond, 50);
  commits(s, kSecond, 70, 2);
}
// The first member is cut off: the second one gets its partition, and it finds out at last.
void expelled(Stream& s) {
  begins(s);
  completes(s, 1);
  joins(s, kFirst, 1);
  gets(s, kFirst, 1);
  commits(s, kFirst, 50, 1);
  completes(s, 2);
  joins(s, kSecond, 2);
  gets(s, kSecond, 2);
  reads_from(s, kSecond, 50);
  commits(s, kSecond, 70, 2);
  // An old answer that was long on its way.
  reads_from(s, kFirst, 50);
  gives_up(s, kFirst, 1, note::RevokeCause::kLost);
  completes(s, 3);
  joins(s, kFirst, 3);
}

// The first member keeps its partition from generation 1 to 2, and commits in generation 1.
void commits_late(Stream& s, note::GroupState before_stable) {
  begins(s);
  completes(s, 1);
  joins(s, kFirst, 1);
  gets(s, kFirst, 1);
  s.tell(kCoordinator, note::GroupStateChanged{kBilling, before_stable, Generation(2), 1});
  completes(s, 2);
  joins(s, kFirst, 2);
  writes(s, 50, 1);
}

const PropertyCase kGroupCases[] = {
    {"G1", "only KIP-848 takes an older generation's commit from the owner",
     [](Stream& s) { commits_late(s, note::GroupState::kReconciling); },
     [](Stream& s) { commits_late(s, note::GroupState::kCompletingRebalance); }},
    {"G1", "an expelled member's commit is taken", expelled,
     [](Stream& s) {
       expelled(s);
       writes(s, 80, 1);
     }},
    {"G1", "a generation gives a partition to two members", handed_on,
     [](Stream& s) {
       handed_on(s);
       joins(s, kFirst, 2);
       gets(s, kFirst, 2);
     }},
    {"G3", "the next coordinator counts anew", handed_on,
     [](Stream& s) {
       handed_on(s);
       completes(s, 1);
     }},
    {"G3", "a member goes back to an earlier generation", expelled,
     [](Stream& s) {
       expelled(s);
       joins(s, kFirst, 2);
     }},
    {"G4", "the group does not know of an acknowledged commit", expelled,
     [](Stream& s) {
       handed_on(s);
       reads_from(s, kSecond, 50);
     }},
    {"G4", "a commit is gone",
     [](Stream& s) {
       handed_on(s);
       s.tell(kCoordinator, note::OffsetForgotten{kBilling, kOrders, note::ForgetCause::kExpired});
       reads_from(s, kSecond, -1);
     },
     [](Stream& s) {
       handed_on(s);
       reads_from(s, kSecond, -1);
     }},
    {"G4", "an offset expires before its coordinator has read all",
     [](Stream& s) {
       handed_on(s);
       s.tell(kCoordinator, note::OffsetForgotten{kBilling, kOrders, note::ForgetCause::kExpired});
       reads_from(s, kSecond, -1);
     },
     [](Stream& s) {
       handed_on(s);
       s.tell(kCoordinator + 1,
              note::OffsetForgotten{kBilling, kOrders, note::ForgetCause::kExpired});
       reads_from(s, kSecond, -1);
     }},
    {"G5", "a member commits less than its predecessor, and was not reset",
     [](Stream& s) {
       handed_on(s);
       s.tell(kSecond,
              note::PositionReset{kOrders, Offset(70), Offset(60), note::ResetCause::kSeek});
       commits(s, kSecond, 65, 2);
     },
     [](Stream& s) {
       handed_on(s);
       commits(s, kSecond, 65, 2);
     }},
    {"G5", "the committed offset lies beyond the log", handed_on,
     [](Stream& s) {
       handed_on(s);
       commits(s, kSecond, 101, 2);
     }},
    {"G7", "a partition is handed on while its owner is of the same generation", handed_on,
     [](Stream& s) {
       handed_on(s);
       completes(s, 3);
       joins(s, kSecond, 3);
       joins(s, kFirst, 3);
       gets(s, kFirst, 3);
     }},
    {"G7", "the former owner hears later than its successor", handed_on,
     [](Stream& s) {
       handed_on(s);
       completes(s, 3);
       joins(s, kFirst, 3);
       gets(s, kFirst, 3);
       joins(s, kSecond, 3);
     }},
    {"G7", "a partition is handed on in the generation in which it is given up", handed_on,
     [](Stream& s) {
       handed_on(s);
       completes(s, 3);
       joins(s, kSecond, 3);
       gives_up(s, kSecond, 2);
       joins(s, kFirst, 3);
       gets(s, kFirst, 3);
     }},
    {"G8", "two brokers coordinate a group in one leader epoch",
     [](Stream& s) {
       handed_on(s);
       s.tell(1, note::GroupCoordinatorLoaded{kOffsets, LeaderEpoch(1), 1, 1});
     },
     [](Stream& s) {
       handed_on(s);
       s.tell(1, note::GroupCoordinatorLoaded{kOffsets, LeaderEpoch(0), 1, 1});
     }},
};

// ---- what the members' applications did ---------------------------------------------------------

class Member final : public workload::Application {
 public:
  void started(const Now&, workload::Calls&) override {}
  void ended(const Now&) override {}
  void on_answer(const Now&, CommandId, const CommandResultRef&, workload::Calls&) override {}
  void wake(const Now&, workload::Calls&) override {}
  [[nodiscard]] Instant next_deadline() const override { return kNever; }
  [[nodiscard]] const History* history() const override { return &reads; }
  [[nodiscard]] const GroupHistory* group_history() const override { return &group; }
  [[nodiscard]] std::unique_ptr<Application> clone() const override {
    return std::make_unique<Member>(*this);
  }
  void describe(StateVisitor&) const override {}
  [[nodiscard]] std::uint64_t random_fingerprint() const override { return 0; }

  void poll(std::int64_t from, std::int64_t next) {
    reads.begin_poll();
    reads.begin_anew();
    for (std::int64_t i = from; i < next; ++i) {
      reads.add_read(workload::make_uid(1, static_cast<std::uint64_t>(i)));
    }
    reads.end_batch(kOrders, Offset(from), Offset(next), {});
  }

  History reads;
  GroupHistory group;
};

struct Group {
  Stream s;
  Member first, second;

  // The end of the run in a world with the two members.
  void finish(Moment moment = {}) {
    world::World world({});
    auto setup = std::make_shared<client::ClientSetup>();
    ConsumerConfig config;
    config.group_id = "billing";
    config.session_timeout_ms = 6000;
    config.max_poll_interval_ms = 6000;
    config.client.metadata_max_age_ms = 1000;
    setup->config = config;
    setup->bootstrap = {{"nobody", 9092}};
    for (std::uint32_t i = 0; i <= kSecond; ++i) {
      world::NodeOptions node;
      node.name = "node-" + std::to_string(i);
      node.kind = world::NodeKind::kClient;
      node.prototype = std::make_shared<const client::ClientNode>();
      node.setup = setup;
      world.add_node(node);
    }
    world.attach(NodeIndex(kFirst), std::make_unique<Member>(first));
    world.attach(NodeIndex(kSecond), std::make_unique<Member>(second));
    world.start(NodeIndex(kFirst));
    world.start(NodeIndex(kSecond));
    s.end(world, moment);
  }
};

// Long after the heal: the clients have the usual timeouts, and none of them has begun to run.
void finish_late(Group& g) {
  g.s.wait(seconds(2000));
  Moment moment;
  moment.healed_since = Instant{0};
  g.finish(moment);
}

}  // namespace

TEST_CASE("each property of groups passes a clean stream and fires on a broken one") {
  check_each(kGroupCases);
}

TEST_CASE("a group deals with all records that it commits past, whoever of it does") {
  Group g;
  handed_on(g.s);
  g.first.poll(0, 50);
  SECTION("as here, where some are read twice") {
    g.second.poll(40, 70);
    g.finish();
    CHECK(g.s.first() == "");
  }
  SECTION("but nobody read some of them") {
    g.second.poll(55, 70);
    g.finish();
    CHECK(g.s.count("G6") == 1);
  }
  SECTION("but a member died at work on some of them") {
    g.second.poll(50, 60);
    g.second.poll(60, 70);
    g.second.group.abandoned(1);
    g.finish();
    CHECK(g.s.count("G6") == 1);
  }
  SECTION("or committed them before it began to work") {
    g.second.poll(50, 70);
    g.second.group.begin_commit(1);
    g.second.group.end_commit();
    g.second.group.abandoned(1);
    g.finish();
    CHECK(g.s.count("G6") == 0);
  }
}

TEST_CASE("a group whose cluster is healed becomes stable and reads on") {
  Group g;
  handed_on(g.s);
  g.first.poll(0, 50);
  g.second.poll(50, 100);
  SECTION("as here") {
    g.s.tell(kSecond, note::Delivered{kOrders, Offset(50), Offset(100), LeaderEpoch(0), 1});
    finish_late(g);
    CHECK(g.s.count("L6") + g.s.count("L7") == 0);
  }
  SECTION("but it never has all members") {
    g.s.tell(kCoordinator, note::GroupStateChanged{kBilling, note::GroupState::kPreparingRebalance,
                                                   Generation(2), 2});
    finish_late(g);
    CHECK(g.s.count("L6") == 1);
  }
  SECTION("but a member does not hear of the newest generation") {
    completes(g.s, 3);
    joins(g.s, kSecond, 3);
    finish_late(g);
    CHECK(g.s.count("L6") == 1);
  }
  SECTION("but it stops to read") {
    g.s.tell(kSecond, note::Delivered{kOrders, Offset(50), Offset(90), LeaderEpoch(0), 1});
    finish_late(g);
    CHECK(g.s.count("L7") == 1);
  }
}

TEST_CASE("long after the heal a group rebalances no more") {
  Group g;
  handed_on(g.s);
  g.first.poll(0, 50);
  g.second.poll(50, 100);
  g.s.wait(seconds(2000));
  const auto rebalances = [&g](std::int32_t count) {
    for (std::int32_t i = 0; i < count; ++i) {
      completes(g.s, 3 + i);
      joins(g.s, kFirst, 3 + i);
      joins(g.s, kSecond, 3 + i);
      // Each reads on from where the group is; that is no reset.
      g.s.tell(kSecond,
               note::PositionReset{kOrders, Offset(-1), Offset(70), note::ResetCause::kNoPosition});
    }
  };
  Moment moment;
  moment.healed_since = Instant{0};
  SECTION("but once") {
    rebalances(1);
    g.finish(moment);
    CHECK(g.s.count("L11") == 0);
  }
  SECTION("or it does for ever") {
    rebalances(5);
    g.finish(moment);
    CHECK(g.s.count("L11") == 1);
  }
}

TEST_CASE("members of a group read acknowledged records for each other") {
  Group g;
  handed_on(g.s);
  g.s.tell(kSecond,
           note::PositionReset{kOrders, Offset(-1), Offset(50), note::ResetCause::kNoPosition});
  g.s.ack(0, 11);
  for (std::uint64_t i = 0; i < 70; ++i) {
    const workload::Uid uid = workload::make_uid(1, i);
    g.first.reads.begin_send(uid, {});
    g.first.reads.end_send(
        uid, {workload::SendOutcome::kAcked, 0, kOrders, Offset(static_cast<std::int64_t>(i))}, {});
  }
  g.second.poll(50, 70);
  SECTION("all of them") {
    g.first.poll(0, 50);
    g.finish();
    CHECK(g.s.count("K1") == 0);
  }
  SECTION("but not those between where one ended and the other began") {
    g.first.poll(0, 45);
    g.finish();
    CHECK(g.s.count("K1") == 5);
  }
}

// The group is kept in orders-0 here, whose second leader lacks records.
TEST_CASE("a coordinator's lost records excuse the owners of that time, and no later ones") {
  Stream s;
  begins(s);
  s.state().introduce_member(NodeIndex(kFirst), "billing", "", false);
  s.tell(kCoordinator, note::GroupCoordinatorLoaded{kOrders, LeaderEpoch(0), 0, 0});
  joins(s, kFirst, 1);
  gets(s, kFirst, 1);
  s.truncate(1, 50);
  s.commit(2, 1, 1, 2, note::ElectionKind::kUnclean);
  s.become(1, 1, 1);
  joins(s, kSecond, 1);
  gets(s, kSecond, 1);
  CHECK(s.count("G1") + s.count("G7") == 0);
  gives_up(s, kFirst, 1, note::RevokeCause::kLost);
  joins(s, kFirst, 2);
  joins(s, kSecond, 2);
  SECTION("a partition is handed on too soon") {
    gets(s, kFirst, 2);
    CHECK(s.count("G7") == 1);
  }
  SECTION("a generation gives it to both") {
    gets(s, kSecond, 2);
    gets(s, kFirst, 2);
    CHECK(s.count("G1") == 1);
  }
}

TEST_CASE("G1: an expelled member of a KIP-848 group is excused until it has joined again") {
  Stream s;
  begins(s);
  for (const std::uint32_t node : {kFirst, kSecond}) {
    s.state().introduce_member(NodeIndex(node), "billing", "", true);
  }
  joins(s, kFirst, 1);
  gets(s, kFirst, 1);
  s.tell(kCoordinator,
         note::RebalanceStarted{kBilling, Generation(1), note::RebalanceReason::kSessionExpired,
                                MemberRef(kFirst)});
  joins(s, kSecond, 2);
  gets(s, kSecond, 2);
  CHECK(s.count("G1") == 0);
  gives_up(s, kFirst, 1, note::RevokeCause::kLost);
  joins(s, kFirst, 3);
  gets(s, kFirst, 3);
  CHECK(s.count("G1") == 1);
}

TEST_CASE("G7: generations of a deleted group are not those of the next one") {
  for (const bool joins_again : {false, true}) {
    Stream s;
    begins(s);
    completes(s, 1);
    joins(s, kFirst, 1);
    gets(s, kFirst, 1);
    s.tell(kCoordinator,
           note::GroupStateChanged{kBilling, note::GroupState::kDead, Generation(2), 0});
    completes(s, 1);
    if (joins_again) joins(s, kFirst, 1);
    gives_up(s, kFirst, 1);
    joins(s, kSecond, 1);
    gets(s, kSecond, 1);
    CHECK(s.count("G7") == (joins_again ? 1 : 0));
  }
}

TEST_CASE("G1: a group that was deleted to change its protocol counts its generations anew") {
  for (const bool deleted : {false, true}) {
    Stream s;
    begins(s);
    s.state().introduce_member(NodeIndex(kFirst), "billing", "", false);
    s.state().introduce_member(NodeIndex(kSecond), "billing", "", true);
    joins(s, kFirst, 1);
    gets(s, kFirst, 1);
    if (deleted) {
      s.tell(kCoordinator,
             note::GroupStateChanged{kBilling, note::GroupState::kDead, Generation(2), 0});
    }
    joins(s, kSecond, 1);
    gets(s, kSecond, 1);
    CHECK(s.count("G1") == (deleted ? 0 : 1));
  }
}

TEST_CASE("G5: a member may commit what a deposed leader has served, and no more") {
  Stream s;
  handed_on(s);
  s.commit(2, 1, 1);
  s.replicate(500);
  s.raise(0, 101);
  commits(s, kSecond, 101, 2);
  CHECK(s.count("G5") == 0);
  commits(s, kSecond, 102, 2);
  CHECK(s.count("G5") == 1);
}

TEST_CASE("G5: a reset excuses lower commits until the group has come past the old position") {
  Stream s;
  handed_on(s);
  s.tell(kSecond, note::PositionReset{kOrders, Offset(70), Offset(60), note::ResetCause::kSeek});
  commits(s, kSecond, 65, 2);
  commits(s, kSecond, 90, 2);
  CHECK(s.count("G5") == 0);
  commits(s, kSecond, 80, 2);
  CHECK(s.count("G5") == 1);
}
