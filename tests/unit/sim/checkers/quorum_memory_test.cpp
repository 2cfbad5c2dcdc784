#include <catch2/catch_test_macros.hpp>

#include "engine/base/note_cluster.hpp"
#include "engine/base/note_host.hpp"
#include "engine/base/note_replica.hpp"
#include "sim/checkers/quorum_memory.hpp"

using namespace logarium;
using namespace logarium::checkers;

namespace {

// Three controllers that know the metadata to be committed below 10, and have synced it.
struct Quorum {
  Quorum() {
    for (std::uint32_t i = 0; i < 3; ++i) {
      state.add_node(world::NodeIndex(i), NodeId(static_cast<std::int32_t>(1001 + i)),
                     world::NodeKind::kController);
      tell(i, note::ReplicaOpened{kMetadataPartition, Offset(0), Offset(10), Offset(10), 0});
      tell(i, note::Synced{kMetadataPartition, Offset(10)});
    }
  }
  std::optional<ExplainedLoss> tell(std::uint32_t node, const Note& note) {
    const ClusterState::At at{++event, Instant{0}, world::NodeIndex(node)};
    state.apply(at, note);
    if (!QuorumMemory::kInterests.has(note.index())) return std::nullopt;
    return memory.hear(state, at, note);
  }
  std::optional<ExplainedLoss> wipe(std::uint32_t node) { return tell(node, note::DiskWiped{1}); }
  // The voter has read the metadata again, up to `end`.
  void read(std::uint32_t node, std::int64_t end) {
    tell(node, note::ReplicaOpened{kMetadataPartition, Offset(0), Offset(0), Offset(0), 0});
    tell(node, note::Synced{kMetadataPartition, Offset(end)});
  }

  ClusterState state;
  QuorumMemory memory;
  std::uint64_t event = 0;
};

}  // namespace

TEST_CASE("a quorum forgets when most voters have lost their disks and not read all again") {
  Quorum quorum;
  CHECK_FALSE(quorum.wipe(0));
  quorum.read(0, 9);
  const auto loss = quorum.wipe(1);
  REQUIRE(loss);
  CHECK(loss->partition == kMetadataPartition);
  CHECK(loss->next == Offset(10));
  CHECK(loss->causes.size() == 2);
  CHECK(quorum.memory.lost());
  CHECK_FALSE(quorum.wipe(2));  // it is told once
}

TEST_CASE("voters whose disks are emptied one after the other remember for each other") {
  Quorum quorum;
  for (const std::uint32_t node : {0U, 1U, 2U, 0U}) {
    CHECK_FALSE(quorum.wipe(node));
    quorum.read(node, 10);
  }
  CHECK_FALSE(quorum.memory.lost());
}

TEST_CASE("one emptied disk is enough to elect a voter that lagged") {
  Quorum quorum;
  const auto leads = [&](std::uint32_t node) {
    return quorum.tell(node, note::QuorumRoleChanged{note::QuorumRole::kLeader, QuorumEpoch(2),
                                                     NodeId(static_cast<int>(1001 + node))});
  };
  for (const std::uint32_t node : {0U, 1U}) {
    quorum.tell(node, note::Synced{kMetadataPartition, Offset(12)});
    quorum.tell(node, note::HighWatermarkMoved{kMetadataPartition, Offset(12), LeaderEpoch(1),
                                               note::Role::kLeader, 0});
  }
  CHECK_FALSE(leads(2));  // against a majority that remembers: a bug, for Q4 to tell
  CHECK_FALSE(quorum.wipe(0));
  CHECK_FALSE(leads(1));
  const auto loss = leads(2);
  REQUIRE(loss);
  CHECK(loss->next == Offset(12));
  CHECK(quorum.memory.lost());
}
