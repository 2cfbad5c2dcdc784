// What checkers make of a topic that is deleted and made again under its name: its partitions are
// others, and what a producer could not deliver to the old ones goes to them.

#include <catch2/catch_test_macros.hpp>
#include <catch2/generators/catch_generators.hpp>

#include "engine/base/note_client.hpp"
#include "engine/base/note_cluster.hpp"
#include "engine/base/note_replica.hpp"
#include "sim/checkers/properties.hpp"
#include "tests/unit/sim/checkers/watch.hpp"

namespace logarium::checkers {
namespace {

constexpr PartitionRef kRemade{{5, 5}, PartitionIndex(0)};

// Batches are named by their content. Broker 1 leads whatever partition there is.
struct Remaking {
  Watch watch;
  std::map<PartitionRef, std::int64_t> ends;

  explicit Remaking(std::unique_ptr<Checker> checker) : watch(std::move(checker)) {
    lead(kOrders);
    send(kOrders, 1, 1);
    send(kOrders, 2, 1);
    commit(kOrders, 1);
  }
  void lead(PartitionRef partition) {
    watch.tell(kController,
               note::PartitionCommitted{partition, NodeId(1), LeaderEpoch(0), PartitionEpoch(0),
                                        ReplicaSet(7), ReplicaSet(0), note::ElectionKind::kClean});
    watch.tell(0, note::ReplicaOpened{partition, Offset(0), Offset(0), Offset(0), 0});
    watch.tell(0, note::BecameLeader{partition, LeaderEpoch(0), PartitionEpoch(0), Offset(0)});
  }
  void remake() {
    watch.tell(kController, note::TopicDeleted{kOrders.topic});
    lead(kRemade);
  }
  void send(PartitionRef partition, std::uint64_t content, std::int32_t attempt) {
    watch.tell(kProducer, note::BatchSent{partition, content, 1, attempt,
                                          Sequence(static_cast<std::int32_t>(content))});
  }
  void commit(PartitionRef partition, std::uint64_t content) {
    const Offset base(ends[partition]++);
    watch.tell(0, note::Appended{partition, base, base + 1, LeaderEpoch(0), note::Role::kLeader,
                                 content, 0});
    watch.tell(
        0, note::HighWatermarkMoved{partition, base + 1, LeaderEpoch(0), note::Role::kLeader, 0});
  }
};

TEST_CASE("R14, R15: what the old topic did not acknowledge goes to the new one before the rest") {
  const bool order = GENERATE(true, false);
  Remaking r(order ? make_producer_order() : make_idempotence());
  // Both are in the old topic; only the producer does not know.
  r.commit(kOrders, 2);
  r.remake();
  r.send(kRemade, 1, 2);
  r.send(kRemade, 2, 2);
  r.send(kRemade, 3, 1);
  for (const std::uint64_t content : {1U, 2U, 3U}) r.commit(kRemade, content);
  CHECK(r.watch.violations() == 0);
}

TEST_CASE("R14: batches that overtake each other in the new topic are a violation") {
  Remaking r(make_producer_order());
  r.remake();
  r.send(kRemade, 2, 2);
  r.send(kRemade, 3, 1);
  r.commit(kRemade, 3);
  r.commit(kRemade, 2);
  CHECK(r.watch.violations() == 1);
}

TEST_CASE("R15: a batch that stands twice in the new topic is a violation") {
  Remaking r(make_idempotence());
  r.remake();
  r.send(kRemade, 1, 2);
  r.commit(kRemade, 1);
  r.commit(kRemade, 1);
  CHECK(r.watch.violations() == 1);
}

TEST_CASE("R14: what a broker still writes to the old topic is judged there") {
  Remaking r(make_producer_order());
  r.remake();
  r.send(kRemade, 2, 2);
  r.send(kRemade, 3, 1);
  r.commit(kRemade, 2);
  r.commit(kOrders, 2);
  r.commit(kRemade, 3);
  CHECK(r.watch.violations() == 0);
}

}  // namespace
}  // namespace logarium::checkers
