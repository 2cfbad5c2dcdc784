// Budget: which copies count as lost or distrusted, by what the notes tell.

#include "sim/scenario/budget.hpp"
#include "engine/base/note_cluster.hpp"
#include "engine/base/note_host.hpp"

#include "sim/scenario/faults/config.hpp"
#include "sim/scenario/faults/process.hpp"
#include "tests/unit/sim/scenario/small_run.hpp"

namespace logarium::scenario {
namespace {

using test::small;
using world::NodeIndex;

constexpr Uuid kTopic{3, 4};
constexpr PartitionRef kFirst{kTopic, PartitionIndex(0)};
constexpr PartitionRef kSecond{kTopic, PartitionIndex(1)};

// Three brokers and the budget of a topic with min.insync.replicas 2, told of as a cluster would.
struct Told {
  Plan plan;
  Built built;
  Watch watch;
  Budget budget;

  static Plan keeping() {
    Model model = small("");
    model.budget = BudgetKind::kKeep;
    return resolve(model, 1);
  }
  Told() : plan(keeping()), built(build(plan)), budget(plan) {
    watch.name_topic(kTopic, "t");
    for (std::int32_t id = 1; id <= 3; ++id) registers(id, id);
    place(kFirst);
  }
  [[nodiscard]] NodeIndex node(std::int32_t id) const { return built.roster->by_id.at(NodeId(id)); }
  void tell(NodeIndex index, const Note& note) {
    watch.on_note(index, note);
    budget.on_note(index, note, *built.roster, watch);
  }
  void by_controller(const Note& note) { tell(built.roster->controllers[0], note); }
  void registers(std::int32_t id, std::int64_t epoch) {
    by_controller(note::BrokerRegistered{NodeId(id), BrokerEpoch(epoch)});
  }
  void isr(PartitionRef partition, int epoch, std::uint32_t places) {
    by_controller(note::PartitionCommitted{partition, NodeId(1), LeaderEpoch(0),
                                           PartitionEpoch(epoch), ReplicaSet(places), ReplicaSet(),
                                           note::ElectionKind::kKeep});
  }
  void place(PartitionRef partition) {
    for (std::int32_t i = 0; i < 3; ++i) {
      by_controller(note::ReplicaPlaced{partition, i, 3, NodeId(i + 1)});
    }
    isr(partition, 0, 7);
  }
  void crash(std::int32_t id) {
    tell(node(id), note::ProcessEnded{Incarnation(1), note::EndCause::kCrash});
  }
  void wipe(std::int32_t id) {
    crash(id);
    tell(node(id), note::DiskWiped{1});
    budget.struck(faults::Wipe::kDescriptor, node(id), *built.roster, watch);
  }
  void start(std::int32_t id) { tell(node(id), note::ProcessStarted{Incarnation(2)}); }
  [[nodiscard]] bool allows(const Descriptor& kind, std::int32_t id) const {
    return budget.allows(kind, node(id), *built.roster, watch, {});
  }
};

}  // namespace

TEST_CASE("a registration that is told again makes no copy sound") {
  for (const std::int64_t epoch : {3, 4}) {
    Told told;
    told.crash(3);
    CHECK_FALSE(told.allows(faults::Wipe::kDescriptor, 2));
    told.start(3);
    told.registers(3, epoch);
    // The ISR loses it and takes it back.
    told.isr(kFirst, 1, 3);
    CHECK_FALSE(told.allows(faults::Wipe::kDescriptor, 2));
    told.isr(kFirst, 2, 7);
    CHECK(told.allows(faults::Wipe::kDescriptor, 2) == (epoch == 4));
  }
}

TEST_CASE("what a broker is given after its disk was emptied counts as lost") {
  Told told;
  told.wipe(3);
  told.place(kSecond);
  told.start(3);
  // The older partition is sound again, the other one not.
  CHECK_FALSE(told.allows(faults::Crash::kDescriptor, 2));
  told.registers(3, 4);
  told.isr(kFirst, 1, 3);
  told.isr(kFirst, 2, 7);
  CHECK_FALSE(told.allows(faults::Crash::kDescriptor, 2));
  told.isr(kSecond, 1, 3);
  told.isr(kSecond, 2, 7);
  CHECK(told.allows(faults::Crash::kDescriptor, 2));
}

TEST_CASE("what a broker is given after it crashed is distrusted, and nothing of it is lost") {
  Told told;
  told.crash(3);
  told.place(kSecond);
  CHECK(told.allows(faults::Crash::kDescriptor, 2));
  told.start(3);
  told.registers(3, 4);
  told.isr(kFirst, 1, 3);
  told.isr(kFirst, 2, 7);
  CHECK_FALSE(told.allows(faults::Wipe::kDescriptor, 2));
  told.isr(kSecond, 1, 3);
  told.isr(kSecond, 2, 7);
  CHECK(told.allows(faults::Wipe::kDescriptor, 2));
  // And what it is given from now on is as good as any.
  told.place({kTopic, PartitionIndex(2)});
  CHECK(told.allows(faults::Wipe::kDescriptor, 2));
}

TEST_CASE("a graceful stop is unclean until the broker serves, also after its registration") {
  for (const bool serves : {false, true}) {
    Told told;
    told.start(3);
    told.registers(3, 4);
    if (serves) told.tell(told.node(3), note::BrokerStateChanged{note::BrokerState::kRunning});
    told.tell(told.node(3), note::ProcessEnded{Incarnation(2), note::EndCause::kClean});
    CHECK(told.allows(faults::Wipe::kDescriptor, 2) == serves);
  }
}

TEST_CASE("no partition is created while a broker may be given some whose disk was emptied") {
  Told told;
  told.crash(2);
  CHECK(told.budget.allows_placement());
  told.wipe(3);
  CHECK_FALSE(told.budget.allows_placement());
  told.start(3);
  CHECK_FALSE(told.budget.allows_placement());
  told.registers(3, 4);
  CHECK(told.budget.allows_placement());
}

TEST_CASE("a topic is as safe as the lowest min.insync.replicas that it is ever given") {
  for (const char* lowest : {"1", "2"}) {
    Model model = small("");
    model.budget = BudgetKind::kKeep;
    Fault lower;
    faults::ChangeConfig change;
    change.topic = "t";
    change.config["min.insync.replicas"].text = lowest;
    lower.action = scenario::Action(change);
    model.faults.push_back(lower);
    Told told;
    told.budget = Budget(resolve(model, 1));
    CHECK(told.allows(faults::Wipe::kDescriptor, 2) == (lowest[0] == '2'));
  }
}

}  // namespace logarium::scenario
