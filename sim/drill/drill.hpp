#pragma once
// drill: the standard failures against one cluster, each in a run of its own with the same seed,
// and advice that is tested by running a failure again. The runs take place in worker processes
// (sim/explore/pool.hpp); the result does not depend on their number.

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "sim/drill/failures.hpp"
#include "sim/drill/measured.hpp"
#include "sim/drill/risks.hpp"

namespace logarium::drill {

// What is known before the first failure runs.
struct Drill {
  std::uint64_t seed = 1;
  scenario::Model steady;
  Layout layout;
  std::vector<Failure> failures;
  Risks risks;
  std::vector<std::string> notes;
};
// Error: nothing is produced, the cluster does not start, or there is no failure to run.
[[nodiscard]] Result<Drill> prepare(const scenario::Model& model, std::uint64_t seed,
                                    const FailureOptions& options);

struct Findings {
  struct Row {
    std::size_t failure = 0;  // an index into Drill::failures, here and below
    Measured measured;
  };
  // A topic in the failure that hit it hardest, without and with the fixes of all topics.
  struct FixTest {
    std::size_t failure = 0;
    ClientImpact before, after;
    std::string problem;        // why the run with the fixes shows nothing; else empty
    Duration extended_to = {};  // the failure's length in both runs, if its own was too short
    // Also with the fix. What a partition loses then depends on when its disks last wrote back.
    bool loses_all_replicas = false;
    // The longest waits or, if those are alike, the kind of wait that got shorter.
    struct Waits {
      std::string_view kind;
      std::int64_t before_ms = 0, after_ms = 0;
    };
    [[nodiscard]] Waits waits() const;
    [[nodiscard]] bool shortens_wait() const;
    [[nodiscard]] bool helps() const;
  };
  struct SettingTest {
    std::size_t failure = 0;
    Trial trial;
    std::vector<std::string> where;  // its owners in all failures; see Measured::owners
    Duration needs = {};  // a longer failure than this test's, if it showed no gain in a short one
  };
  std::vector<Row> rows;                 // the worst first
  std::map<std::string, FixTest> fixes;  // by topic
  std::vector<SettingTest> settings;     // the greatest gain first
  bool advice_tested = false;
  bool complete = true;  // false: it was stopped, or no worker could be started
};

struct DrillOptions {
  std::uint32_t jobs = 1;
  bool advice = true;
  bool plots = false;  // for to_html()
  // Called before a round and after each of its jobs: "failures", "tests of advice", and
  // "extended tests" if a failure was too short for one.
  std::function<void(std::string_view round, std::uint64_t done, std::uint64_t total)> progress;
  // Asked before each job: once it says true, none begins any more.
  std::function<bool()> stop;
};
[[nodiscard]] Findings run_drill(const Drill& drill, const DrillOptions& options);

// What a setting's change costs; empty where there is nothing to warn of.
[[nodiscard]] std::string_view cost_of(const Trial& trial);

[[nodiscard]] std::string to_text(const Drill& drill, const Findings& findings);
[[nodiscard]] std::string to_html(const Drill& drill, const Findings& findings);
[[nodiscard]] std::string to_json(const Drill& drill, const Findings& findings);

}  // namespace logarium::drill
