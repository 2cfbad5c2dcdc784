#include "sim/cluster/committed.hpp"

#include <catch2/catch_test_macros.hpp>

using namespace logarium;
using namespace logarium::cluster;

namespace {

const PartitionRef kOrders{Uuid{1, 2}, PartitionIndex(0)};

void elect(Controllers& controllers, std::uint32_t node, int epoch) {
  controllers.apply(
      node, note::QuorumRoleChanged{note::QuorumRole::kLeader, QuorumEpoch(epoch), NodeId(1)});
}

}  // namespace

TEST_CASE("a set of replicas is read by the places of the assignment") {
  Partition partition;
  partition.apply(note::ReplicaPlaced{kOrders, 0, 2, NodeId(7)});
  partition.apply(note::ReplicaPlaced{kOrders, 1, 2, NodeId(4)});
  partition.apply(note::PartitionCommitted{kOrders, NodeId(-1), LeaderEpoch(3), PartitionEpoch(5),
                                           ReplicaSet(2), ReplicaSet(1),
                                           note::ElectionKind::kNoLeader});
  CHECK_FALSE(partition.leader);
  CHECK(partition.members(partition.isr) == std::vector{NodeId(4)});
  CHECK(partition.in(partition.elr, NodeId(7)));
  CHECK_FALSE(partition.in(partition.isr, NodeId(7)));
  CHECK_FALSE(partition.in(ReplicaSet(3), NodeId(5)));
}

TEST_CASE("a place that no assignment can have changes nothing") {
  Partition partition;
  partition.apply(note::ReplicaPlaced{kOrders, 2, 2, NodeId(1)});
  partition.apply(note::ReplicaPlaced{kOrders, -1, 2, NodeId(1)});
  partition.apply(note::ReplicaPlaced{kOrders, 0, 33, NodeId(1)});
  CHECK(partition.replicas.empty());
}

TEST_CASE("what a deposed controller reports is outdated until it is elected again") {
  const Note fenced = note::BrokerFenced{};
  Controllers controllers;
  elect(controllers, 0, 1);
  controllers.apply(0, note::ControllerActive{QuorumEpoch(1)});
  CHECK_FALSE(controllers.outdated(0, fenced));

  elect(controllers, 1, 2);
  controllers.apply(1, note::ControllerActive{QuorumEpoch(2)});
  CHECK(controllers.active() == 1U);
  CHECK(controllers.outdated(0, fenced));
  CHECK_FALSE(controllers.outdated(0, note::VoteRefused{}));
  CHECK_FALSE(controllers.outdated(1, fenced));

  // It reports what it has missed before it says that it is active.
  elect(controllers, 0, 3);
  CHECK_FALSE(controllers.outdated(0, fenced));
}
