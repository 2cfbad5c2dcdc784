#pragma once
// diff: where two runs part, and what came of it. There are two answers. Event by event: the first
// event that is not the same, which names the cause when one thing was changed. And by what the
// cluster did (cluster_changes.hpp), which does not depend on microseconds and tells something of
// runs with different seeds, too.
//
// Memory does not grow with the length of the runs.

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "sim/explore/cluster_changes.hpp"
#include "sim/explore/event_stream.hpp"
#include "sim/explore/lockstep.hpp"
#include "sim/run/run.hpp"
#include "sim/scenario/plan.hpp"

namespace logarium::explore {

// One of the two runs: recorded, or to be made now.
struct DiffRun {
  std::string name;  // "small.json, seed 7"
  const trace::RunSource* file = nullptr;
  bool tells_senders = true;  // a file of format 2 does not
  scenario::PlanRef plan;     // null: this program cannot make the recorded run again
  std::string why_not;        // then
  std::uint64_t seed = 0;
  std::map<GroupRef, std::string> groups;
};

// What came of one run.
struct DiffedRun {
  std::string name;
  std::uint64_t seed = 0;
  RunNames names;
  Ending ending;
  std::map<std::string, std::int64_t> high_watermarks;
};

struct RunDiff {
  DiffedRun a, b;
  std::optional<Parting> parting;  // none: all events are the same
  // Without a parting: the faults that only one run has, and whether reruns have shown that what
  // run files do not hold is the same, too.
  Parting idle;
  bool same_deeds = false;
  std::uint64_t same_changes = 0, same_subjects = 0;
  std::vector<SubjectDifference> changes;
  std::vector<std::string> remarks;  // what a reader must know
  // Also what no event shows, as far as it is known.
  [[nodiscard]] bool equal() const { return !parting && a.ending.digest == b.ending.digest; }
};

// Fails on a damaged run file.
[[nodiscard]] Result<RunDiff> diff(const DiffRun& a, const DiffRun& b);

// Where two runs that should be the same part, in one line: "event 4711 (broker-1): sent Fetch
// request: MaxWaitMs is 500, then 501". Empty when they are the same.
// REQUIRES: neither has begun.
[[nodiscard]] std::string first_difference(run::Run a, run::Run b);

[[nodiscard]] std::string to_text(const RunDiff& diff);
[[nodiscard]] std::string to_json(const RunDiff& diff);

}  // namespace logarium::explore
