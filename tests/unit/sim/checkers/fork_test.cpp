// Where two logs part, as violations tell it.

#include "sim/checkers/fork.hpp"
#include "engine/base/note_client.hpp"
#include "engine/base/note_replica.hpp"

#include <catch2/catch_test_macros.hpp>

#include "sim/checkers/names.hpp"
#include "tests/unit/sim/checkers/stream.hpp"

using namespace logarium;
using namespace logarium::checkers;

namespace {

// Two common records on brokers 1 and 2, and behind them another one on each.
void part(Stream& s) {
  s.lead_orders();
  s.tell(Stream::kProducer, note::BatchSent{kOrders, 11, 1, 1, Sequence(0)},
         note::BatchSent{kOrders, 13, 1, 1, Sequence(1)});
  s.replicate(11);
  s.replicate(12);
  s.append(0, 13, 0, note::Role::kLeader);
  s.append(1, 14);
}

const Violation* first_of(const Stream& s, std::string_view id) {
  for (const Violation& violation : s.findings().violations()) {
    if (violation.property.id == id) return &violation;
  }
  return nullptr;
}

std::optional<Fork> fork_of(Stream& s, std::uint32_t one, std::uint32_t other) {
  const PartitionState& partition = *s.state().find(kOrders);
  const auto log = [&](std::uint32_t node) {
    const ReplicaState& replica = *partition.replica(s.state().node(NodeIndex(node)).id);
    return NamedLog{name_of(replica.id), replica.entries, replica.log_end};
  };
  return checkers::fork_of(s.state(), kOrders, log(one), log(other));
}

}  // namespace

TEST_CASE("a violation of log matching tells where the logs part, and what stands there") {
  Stream s;
  part(s);
  const Violation* violation = first_of(s, "R7");
  REQUIRE(violation != nullptr);
  REQUIRE(violation->fork);
  const Fork& fork = *violation->fork;
  CHECK(fork.at == Offset(2));
  CHECK(fork.one.log == "broker-2");
  CHECK(fork.other.log == "broker-1");
  REQUIRE(fork.one.batch);
  REQUIRE(fork.other.batch);
  CHECK(fork.other.batch->base == Offset(2));
  CHECK(fork.other.batch->next == Offset(3));
  CHECK(fork.other.batch->event < fork.one.batch->event);
  // Nobody told of having sent the follower's record.
  CHECK_FALSE(fork.one.batch->producer);
  CHECK(fork.other.batch->producer == NodeIndex(Stream::kProducer));
  CHECK(fork.other.batch->order == 2);
}

TEST_CASE("a log that ends where another goes on parts from it there; equal logs do not part") {
  Stream s;
  part(s);
  const std::optional<Fork> fork = fork_of(s, 2, 0);
  REQUIRE(fork);
  CHECK(fork->at == Offset(2));
  CHECK_FALSE(fork->one.batch);
  CHECK(fork->other.batch);
  s.truncate(0, 2);
  CHECK_FALSE(fork_of(s, 2, 0));
  // What one has removed from its start was the same.
  s.tell(0, note::LogStartMoved{kOrders, Offset(1), note::StartCause::kRetention});
  CHECK_FALSE(fork_of(s, 2, 0));
  CHECK_FALSE(fork_of(s, 0, 2));
  // Also when that was all.
  s.tell(0, note::LogStartMoved{kOrders, Offset(2), note::StartCause::kRetention});
  CHECK_FALSE(fork_of(s, 0, 2));
  s.append(2, 15);
  const std::optional<Fork> longer = fork_of(s, 0, 2);
  REQUIRE(longer);
  CHECK(longer->at == Offset(2));
  CHECK_FALSE(longer->one.batch);
}

TEST_CASE("a leader without committed records is compared with what was committed") {
  Stream s;
  s.lead_orders();
  for (const std::uint64_t content : {11U, 12U, 13U}) s.replicate(content);
  s.raise(0, 2);
  s.truncate(1, 1);
  s.commit(2, 1, 1);
  s.become(1, 1, 1);
  const Violation* violation = first_of(s, "R4");
  REQUIRE(violation != nullptr);
  REQUIRE(violation->fork);
  CHECK(violation->fork->at == Offset(1));
  CHECK_FALSE(violation->fork->one.batch);
  CHECK(violation->fork->other.log == kCommittedLog);
  REQUIRE(violation->fork->other.batch);
  CHECK(violation->fork->other.batch->base == Offset(1));
}
