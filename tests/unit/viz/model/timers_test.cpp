// Where time ran out the words name the setting and its value.

#include "engine/base/note_client.hpp"
#include "engine/base/note_cluster.hpp"
#include "tests/unit/viz/model/course.hpp"
#include "viz/model/events.hpp"

namespace logarium::viz {
namespace {

Labels with_settings() {
  Labels out({{"broker-1", "broker", NodeId(1)}, {"broker-2", "broker", NodeId(2)}},
             {{kOrders, "orders"}});
  out.name_settings({{"broker.session.timeout.ms", "9000"},
                     {"controller.quorum.fetch.timeout.ms", "2000"},
                     {"delivery.timeout.ms", "120000"},
                     {"retries", "2147483647"},
                     {"replica.lag.time.max.ms", "30000"}});
  return out;
}

note::PartitionCommitted in_sync(std::uint32_t isr, int epoch) {
  return {kOrders0,        NodeId(1),     LeaderEpoch(0),           PartitionEpoch(epoch),
          ReplicaSet(isr), ReplicaSet(0), note::ElectionKind::kKeep};
}

std::string isr_changes(const RunIndex& index) {
  std::string out;
  for (const Notable& one : index.notables()) {
    if (one.kind == NotableKind::kIsrChange) out += one.text + "\n";
  }
  return out;
}

}  // namespace

TEST_CASE("the end of a timer is told with its setting, and with its value where that is known") {
  const Labels known = with_settings();
  const Labels unknown({{"broker-1", "broker", NodeId(1)}}, {});
  const Note expired = note::SessionExpired{NodeId(1), BrokerEpoch(4)};
  CHECK(words_of(expired, known) ==
        "b1 sent no heartbeat within its session timeout (broker.session.timeout.ms, 9 s)");
  CHECK(words_of(expired, unknown) ==
        "b1 sent no heartbeat within its session timeout (broker.session.timeout.ms)");
  CHECK(words_of(note::BatchFailed{kOrders0, 1, 2, 7}, known)
            .ends_with("(delivery.timeout.ms, 120 s)"));
  CHECK(words_of(note::QuorumRoleChanged{note::QuorumRole::kProspective, QuorumEpoch(3), NodeId(2)},
                 known)
            .ends_with("it did not hear from b2 for controller.quorum.fetch.timeout.ms, 2 s"));
}

TEST_CASE("a replica that leaves the ISR did not keep up, unless its broker was gone") {
  Course course;
  course.add(kControls, {note::ReplicaPlaced{kOrders0, 0, 2, NodeId(1)},
                         note::ReplicaPlaced{kOrders0, 1, 2, NodeId(2)}, in_sync(3, 0),
                         note::BrokerUnfenced{NodeId(2), BrokerEpoch(2)}});
  course.add(kControls, {in_sync(1, 1)});
  course.add(kControls, {in_sync(3, 2)});
  course.add(kControls, {in_sync(1, 3), note::BrokerFenced{NodeId(2), BrokerEpoch(2)}});
  CHECK(isr_changes(*course.index()) ==
        "orders-0: ISR {b1,b2} -> {b1}; b2 did not keep up for replica.lag.time.max.ms\n"
        "orders-0: ISR {b1} -> {b1,b2}\n"
        "orders-0: ISR {b1,b2} -> {b1}\n");
}

TEST_CASE("a session that timed out stands out, and the broker's lane marks it") {
  Course course;
  course.idle(3);
  course.add(kControls, {note::SessionExpired{NodeId(2), BrokerEpoch(2)}});  // 4
  course.idle(3);
  const auto index = course.index();
  CHECK(index->next(0, kAnyNotable) == 4U);
  for (const LaneHistory& lane : index->history().lanes) {
    CHECK(lane.marks.size() == (lane.id == "b2" ? 1U : 0U));
  }
}

}  // namespace logarium::viz
