#pragma once
// History: what lasted in a run and from when to when, lane by lane: faults, who controlled, which
// server was down or fenced, who led which partition. Made once from a run's highlights; the
// timeline shows a part of it.

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "engine/base/ids.hpp"
#include "engine/base/time.hpp"
#include "sim/trace/summary.hpp"
#include "viz/model/group_history.hpp"
#include "viz/model/labels.hpp"
#include "viz/model/notables.hpp"
#include "viz/model/story.hpp"

namespace logarium::viz {

enum class LaneKind : std::uint8_t {
  kPlannedFaults,
  kFaults,      // that took effect
  kFelt,        // when clients could not write or read
  kController,  // who is the active one
  kServer,
  kClient,
  kPartition,     // who leads it
  kGroup,         // its generations and rebalances
  kTransactions,  // of one transactional id
};

enum class SpanKind : std::uint8_t {
  kPlanned,    // a fault as the scenario plans it
  kFault,      // a fault that goes on
  kMoment,     // a fault that strikes once
  kReign,      // someone controls, or leads a partition
  kNobody,     // no controller, no leader
  kDown,       // a process does not run
  kStarting,   // starting, or reading its logs
  kFenced,     // runs, and the controller does not count on it
  kStopping,   // in controlled shutdown
  kStable,     // a group's members have their partitions
  kRebalance,  // they do not
  kNoWrites,   // clients could not write
  kNoReads,    // they could not read
  kOpen,       // a transaction that was not decided
  kCommitted,  // one that was
  kAborted,
  kHanging,  // one in a partition's log that no coordinator knows of
  kMishap,   // a moment: a producer was fenced, or its request came late
  kEvents,   // folded events
  kEvent,    // one event
};

// From one event to another; both ends by number and by time. A planned fault and what clients felt
// have times alone.
struct Stay {
  SpanKind kind = SpanKind::kReign;
  std::uint64_t first = 0, last = 0;
  Instant from, to;
  bool open = false;  // goes on beyond the end of the run
  int row = 0;        // where stays of a lane overlap
  std::string text;
  std::vector<std::string> more{};  // lines that say it in detail
  // Of a transaction: from this event on its markers were written; 0: it was not decided.
  std::uint64_t decided = 0;
  Instant decided_at{};
};

// How many replicas of a partition were in sync, from one event to another.
struct InSync {
  std::uint64_t first = 0, last = 0;
  Instant from, to;
  int in_sync = 0, assigned = 0;
};

struct LaneHistory {
  std::string id;
  LaneKind kind = LaneKind::kServer;
  std::string title;
  std::optional<std::uint32_t> node;
  std::vector<Stay> stays;        // by beginning
  std::vector<Stay> marks{};      // moments that explain a stay: its session timed out
  std::vector<InSync> in_sync{};  // of a partition, without gaps
  std::vector<Stay> felt{};       // of a partition: when clients could not write to it
  int rows = 1;
};

struct History {
  // Faults, what clients felt, controller, transactional ids, servers, groups, clients.
  std::vector<LaneHistory> lanes;
  std::map<PartitionRef, LaneHistory> partitions;
  std::vector<GroupHistory> groups;
  std::vector<Notable> of_transactions;  // what stood out in their lanes
};

// `ready` is when the story's own time began; without it planned faults are left out.
[[nodiscard]] History make_history(const trace::Summary& summary, const Labels& labels,
                                   const Story& story, std::optional<Instant> ready);

}  // namespace logarium::viz
