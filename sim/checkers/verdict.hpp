#pragma once
// What checkers say: a violation of a property, or a loss that the configuration and the faults
// explain. Both carry a chain of causes. Plain data; reports print it.

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <tuple>
#include <vector>

#include "engine/base/ids.hpp"
#include "engine/base/time.hpp"
#include "sim/world/types.hpp"

namespace logarium::checkers {

// A property: R1..R24 replication and log, Q1..Q5 quorum, C1..C4 controller, G1..G10 consumer
// groups, T1..T6 transactions, L1..L12 liveness, K1.. what clients observe. `meaning` is one
// sentence a user of Kafka understands.
struct Property {
  std::string_view id;
  std::string_view name;
  std::string_view meaning;
};

// An event of a run.
struct EventAt {
  std::uint64_t event = 0;
  Instant time;
  world::NodeIndex node;
  Now clocks = {};  // the node's own
  static auto columns(auto& self) {
    auto& [a, b, c, d] = self;
    return std::tie(a, b, c, d.monotonic, d.wall);
  }
};

// How often a property was checked, and how many checks each excuse set aside, by its name.
struct Tally {
  std::uint64_t checked = 0;
  std::map<std::string, std::uint64_t> excuses;

  [[nodiscard]] std::uint64_t excused() const {
    std::uint64_t sum = 0;
    for (const auto& [name, count] : excuses) sum += count;
    return sum;
  }
};

struct PropertyResult {
  std::string_view id;
  Tally tally;
  bool violated = false;
  std::string not_judged;  // why a property was switched off, which makes the run inconclusive

  // Excuses that end leave the verdict alone, even if they cover every check.
  [[nodiscard]] std::string_view status() const {
    if (violated) return "violated";
    if (not_judged.empty() && tally.checked == 0) return "did not apply";
    return not_judged.empty() && tally.excused() < tally.checked ? "held" : "not judged";
  }
};

// One step of an explanation: what happened, where and when.
struct Cause {
  std::uint64_t event = 0;
  Instant time;
  world::NodeIndex node;
  std::string text;
};

// What a log holds where it parts from another one.
struct ForkSide {
  struct Batch {
    Offset base, next;
    LeaderEpoch leader_epoch;
    std::uint64_t event = 0;  // when it was written there; 0: not known
    std::optional<world::NodeIndex> producer;
    std::uint64_t order = 0;  // among all that its producer sent, from 1
  };
  std::string log;             // "broker-2"
  std::optional<Batch> batch;  // none: the log ends there
};
// Up to `at` two logs hold the same records.
struct Fork {
  Offset at;
  ForkSide one, other;
};

struct Violation {
  Property property;
  std::uint64_t event = 0;
  Instant time;
  world::NodeIndex node;  // where it showed
  std::string explanation;
  std::string expected;
  std::string seen;
  std::vector<Cause> causes;
  std::optional<Fork> fork{};   // of properties that compare logs
  std::optional<Cause> loss{};  // by which the replica concerned lost the records that it lacks
};

// What is known when a leader starts without committed records. Which setting would have kept them
// also depends on later failures, so sim/outcome/loss_remedies.hpp decides that from these facts.
struct LossFacts {
  std::string failure;  // "2 replicas lost data ..."; empty if only an unclean election explains it
  std::string limit;    // "replication factor 3 tolerates ...", if no setting raises that limit
  std::int64_t min_isr = 1, replication_factor = 1;
  bool unclean_enabled = false;
  std::map<NodeId, Offset> copies;  // log ends of the replicas that had the first lost record
};

struct SettingChange {
  std::string scope;  // as `--set` takes it: "topic:orders:"
  std::string name, from, to;
};

// Records that are gone for a reason that the protocol allows: acks=1, an unclean election that
// the configuration permits, power lost by as many replicas as min.insync.replicas promises.
struct ExplainedLoss {
  PartitionRef partition;
  Offset base, next;
  std::uint64_t event = 0;
  Instant time;
  std::string explanation;
  std::vector<Cause> causes;
  // Whether acks=1 alone acknowledged them, which promises nothing.
  bool acks_one = false;
  // The judge adds these: the changes that keep records if all of them are made, and a line that
  // lists them or else says what became of the last copy.
  std::vector<SettingChange> remedy = {};
  std::string advice = {};
};

}  // namespace logarium::checkers
