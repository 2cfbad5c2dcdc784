#pragma once
// Group history: what became of each consumer group of a run: who coordinated it, its rebalances,
// who its members were, and who had which partition when. Made once from a run's highlights; the
// panel of groups shows one instant of it, the timeline a lane.
//
// What has not happened yet at an instant is known here as well, so that a rebalance can be shown
// as what it does: which member is about to give a partition up, and which one will get it.

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "engine/base/ids.hpp"
#include "engine/base/note_values.hpp"
#include "engine/base/time.hpp"
#include "sim/observers/rebalances.hpp"
#include "sim/trace/summary.hpp"
#include "viz/model/labels.hpp"

namespace logarium::viz {

enum class HoldingEnd : std::uint8_t {
  kGoesOn,
  kGivenUp,  // revoked by a rebalance
  kLost,     // the member heard that it is out of the group
  kClosed,   // its consumer closes
  kDown,     // its process ended
  kPutOut,   // the coordinator has put the member out, which may not know it yet
  kDeleted,  // the topic is gone
};

// One member's time with a partition: from its assignment until it may no longer read it.
struct Holding {
  std::uint32_t node = 0;
  Generation generation;  // in which it was assigned
  std::uint64_t first = 0;
  std::uint64_t last = 0;  // event; 0: it goes on
  Instant from, to;
  HoldingEnd end = HoldingEnd::kGoesOn;
  // When the member itself let go: later than `last` where it was put out; 0: not yet.
  std::uint64_t let_go = 0;

  [[nodiscard]] bool has_at(std::uint64_t event) const {
    return first <= event && (last == 0 || event < last);
  }
  // Reads on although another one may have the partition already.
  [[nodiscard]] bool outdated_at(std::uint64_t event) const {
    return end == HoldingEnd::kPutOut && last <= event && (let_go == 0 || event < let_go);
  }
};

// A stretch in which a member's process stood still, paused from outside: it keeps what it has and
// reads nothing, and its coordinator does not know until its session times out.
struct Silence {
  std::uint32_t node = 0;
  std::uint64_t first = 0, last = 0;  // events; last is 0 while it goes on
  Instant from, to;

  [[nodiscard]] bool at(std::uint64_t event) const {
    return first <= event && (last == 0 || event < last);
  }
};

// A stretch in which nobody read a partition: nobody had it, or who had it stood still.
struct ReadGap {
  const Holding* before = nullptr;    // the last reader's; null: the group's first assembly
  const Holding* after = nullptr;     // the next reader's; null: there was none in this run
  const Silence* silence = nullptr;   // with which it began; null: `before` ended
  std::uint64_t first = 0, last = 0;  // events; last is 0 while it goes on
  Instant from, to;
  bool added = false;  // it begins when the partition is added to a topic that the group reads

  [[nodiscard]] bool at(std::uint64_t event) const {
    return first <= event && (last == 0 || event < last);
  }
};

struct Membership {
  std::uint32_t node = 0;
  MemberRef id;
  std::uint64_t first = 0;  // the coordinator's first word of it, else its own
  std::uint64_t last = 0;   // it left or was put out; 0: it goes on
  Instant from, to;
  struct Step {
    std::uint64_t event = 0;
    Generation generation;
  };
  std::vector<Step> steps;  // the generations that it belonged to, in order
};

struct GroupHistory {
  GroupRef ref;
  std::string name;                  // its id, or a part of its number
  std::optional<PartitionRef> home;  // the partition of __consumer_offsets that keeps it
  run::Rebalances rebalances;
  struct State {
    std::uint64_t event = 0;
    Instant time;
    note::GroupState state = note::GroupState::kEmpty;
    Generation generation;
    std::int32_t members = 0;
    std::uint32_t coordinator = 0;  // node that told it
  };
  std::vector<State> states;
  std::vector<Membership> members;                          // by beginning
  std::vector<Silence> silences;                            // of all clients, by beginning
  std::map<PartitionRef, std::vector<Holding>> partitions;  // by beginning
  std::map<PartitionRef, run::Rebalances::At> added;        // to a topic that it was reading

  // The state in force after that event; null: the group was not there yet.
  [[nodiscard]] const State* state_at(std::uint64_t event) const;
  // The rebalance that goes on after that event; null: none does.
  [[nodiscard]] const run::Rebalance* rebalance_at(std::uint64_t event) const;
  // The member's silence at that event; null: it goes on working.
  [[nodiscard]] const Silence* silence_at(std::uint32_t node, std::uint64_t event) const;
  // The rebalance by which all members had their partitions for the first time; null: none yet, or
  // it was before the beginning, as in a running cluster.
  [[nodiscard]] const run::Rebalance* first_assembly() const;
  // Since when a partition without a reader counts as trouble; nothing: not yet at that event.
  [[nodiscard]] std::optional<Instant> counts_since(std::uint64_t event) const;
  // In order. They point into this, which must outlive them.
  [[nodiscard]] std::vector<ReadGap> gaps(PartitionRef partition) const;
};

// In the order in which they showed up.
[[nodiscard]] std::vector<GroupHistory> make_group_histories(const trace::Summary& summary,
                                                             const Labels& labels);

// "w3 joined"; "a member" of one that is not known; the words alone where it is about no member.
[[nodiscard]] std::string reason_of(const run::RebalanceReason& reason, const Labels& labels);
// "w3 sent no heartbeat within its session timeout, and 2 reasons more".
[[nodiscard]] std::string reasons_of(const run::Rebalance& rebalance, const Labels& labels);

}  // namespace logarium::viz
