#pragma once
// Outcome: what came of one run, as plain data. sim/report renders it, and reads
// nothing else. The verdict is the raw one; `as_expected` compares it with the scenario's `expect`.

#include <algorithm>
#include <array>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "engine/base/time.hpp"
#include "engine/base/uuid.hpp"
#include "sim/checkers/excuses.hpp"
#include "sim/checkers/unavailability.hpp"
#include "sim/checkers/verdict.hpp"
#include "sim/impact/impact.hpp"
#include "sim/outcome/group_report.hpp"
#include "sim/outcome/outputs.hpp"
#include "sim/outcome/reason.hpp"
#include "sim/outcome/records.hpp"
#include "sim/scenario/idle.hpp"
#include "sim/world/types.hpp"

namespace logarium::run {

enum class Verdict : std::uint8_t {
  kPass,
  kFail,          // a property was violated, or an ENSURE failed
  kInconclusive,  // too little happened, the deadline passed, or a property was not judged
};
[[nodiscard]] std::string_view to_string(Verdict verdict);

// The last events that may have to do with a violation, one line each.
struct EventLine {
  std::uint64_t event = 0;
  Instant time;
  std::string node;
  std::string text;
};

// What a fault asked for as an administrator and the cluster did not do.
struct Refusal {
  std::string action;       // "create topic orders"
  std::string error;        // Kafka's name
  std::string message;      // the cluster's words; may be empty
  std::uint64_t times = 1;  // with this error and message
  // A topic that was to be made or deleted, and no later attempt succeeded.
  bool for_good = false;
};
// "create topic orders was refused: INVALID_REPLICATION_FACTOR (...)"
[[nodiscard]] std::string to_string(const Refusal& refusal);

struct IdleFault {
  using Kind = scenario::Idle;
  std::string name;
  Kind kind = Kind::kNeverFired;
  bool required = false;  // the run is inconclusive without it
  bool partly = false;    // it had an effect, but may not have done all that it says

  bool operator==(const IdleFault&) const = default;
};
[[nodiscard]] std::string_view to_string(IdleFault::Kind kind);
// "fault without effect: crash broker(1) (its trigger never came)"
[[nodiscard]] std::string to_string(const IdleFault& fault);

// A line of the timeline.
struct Happening {
  enum class Kind : std::uint8_t { kCluster, kFault, kHeal };
  Instant at;
  std::string text;
  Kind kind = Kind::kCluster;
};

// The inputs of a group of copiers, by the outputs that read_committed consumers saw in `topic`.
struct Copied {
  std::string group, topic;
  std::int64_t lost = 0, doubled = 0, pending = 0;
  std::int64_t unread = 0;            // outputs that no auditing consumer has reached
  std::int64_t possibly_doubled = 0;  // their outputs may have been removed before they were read
  std::int64_t possibly_lost = 0;     // compaction may have removed them before retention did
  std::int64_t aborted = 0;           // inputs of aborted transactions that have an output
  std::int64_t removed = 0;           // lost ones whose outputs were removed before they were read
};

// A loss that a sampled run may have missed.
struct PossibleLoss {
  std::string topic;
  Reason reason;
  bool acks_one = false;  // only records that no follower had may be lost
};

// The same run with one setting changed.
struct Experiment {
  std::string setting, from, to;
  std::vector<std::string> settings;  // as `--set` takes them
  std::string subject;                // "writes to orders-0"
  Duration before, after;             // that it waited in all
  bool of_longest = false;            // the totals are alike, so these are its longest periods
  bool effect = false;
  std::string problem;                    // why the scenario cannot run so; else empty
  bool harmful = false;                   // the verdict got worse
  std::vector<std::string> side_effects;  // that verdict, and the counts that got notably worse
  // Without an effect on `subject`: another wait that names the setting, and that got shorter.
  struct OtherWait {
    std::string subject;
    Duration before, after;
  };
  std::optional<OtherWait> other_wait;
};

// Settings that should bring a count of records to 0.
struct RecordAdvice {
  std::string count;
  std::vector<checkers::SettingChange> changes;
};

// The same run with those settings.
struct CountExperiment {
  RecordAdvice advice;
  std::int64_t before = 0, after = 0;
  std::string problem = {};  // why the scenario cannot run so; else empty
  std::vector<std::string> side_effects = {};
};

// A fault of the scenario, with each time that it was applied.
struct AppliedFault {
  struct Firing {
    Duration at;                                         // since ready
    std::array<std::vector<world::NodeIndex>, 3> nodes;  // its target, from and to
  };
  std::string name;
  std::vector<Firing> firings;
};

// What differs in the same run without one fault.
struct FaultExperiment {
  struct Wait {
    std::string subject;
    Duration before, after;  // in all; 0 if it never lasted for more than a second
    [[nodiscard]] Duration change() const { return std::max(before - after, after - before); }
  };
  struct Count {
    std::string name;
    std::int64_t before = 0, after = 0;
  };
  std::optional<std::size_t> origin;  // its place in the scenario; empty: all were left out
  std::string fault;
  std::vector<std::string_view> violations_gone = {}, violations_new = {};
  std::vector<Count> counts = {};
  // Waits of one kind that change in the same direction stand together, the greatest change first.
  std::vector<std::vector<Wait>> waits = {};
  std::vector<std::string> faults_gone = {}, faults_new = {}, faults_changed = {};
  Verdict verdict_before = Verdict::kPass, verdict = Verdict::kPass;  // apart from `expect`
};

inline constexpr checkers::Property kEnsure{
    "ENSURE", "an assertion of the program holds",
    "An internal assertion must hold. If one fails, Logarium itself has a bug."};

struct SitesOutcome;

struct Outcome {
  bool lab = false;
  std::string servers;        // "Apache Kafka 4.4.0"; empty: simulated ones
  std::string clients;        // of `run --clients`; empty: simulated ones, or those of a lab
  bool interrupted = false;   // by Ctrl-C; then it neither passes nor is as expected
  std::string scenario;       // its name
  std::string scenario_path;  // as given; for the commands that reproduce the run
  std::uint64_t seed = 0;
  bool rules_on = false;               // the caller put the scenario's rules in force again
  std::vector<std::string> rules_off;  // rules of the protocol that did not hold
  Verdict verdict = Verdict::kPass;
  bool as_expected = false;
  // When it is not as expected: the verdict itself is, and a count or a limit is not.
  bool verdict_fits = false;
  // A limit or a pipeline's outputs are not met, and more time would not change that.
  bool expectation_failed = false;
  std::string expected;          // the scenario's words: "pass", "fail: R3"
  std::vector<Reason> reasons;   // why it is inconclusive or not as expected
  bool not_read_back = false;    // it fails only because `"read back"` was not met
  bool loss_unexpected = false;  // it fails for an explained loss, and no reason says so
  std::uint64_t digest = 0;
  std::uint64_t events = 0;
  // One record in so many was simulated. Numbers of records are multiplied by it; offsets are not.
  std::int64_t sample = 1;
  // When the cluster was ready, from which a scenario's times count; empty when it never was.
  std::optional<Instant> ready;
  Duration simulated;  // since ready
  Duration wall;       // includes loading; the caller fills it in
  std::map<std::string, std::int64_t> counts;
  std::map<std::string, std::int64_t> start_up_counts;  // their part that the text leaves out
  std::map<std::string, std::uint64_t> fault_effects;   // by kind, those above 0
  std::vector<IdleFault> idle_faults;
  std::map<std::size_t, AppliedFault> applied_faults;  // by their place in the scenario
  std::vector<Happening> timeline;
  std::string plots;  // plots::encode(); empty unless a caller has collected them
  Impact impact;
  Records records;
  std::vector<Copied> copied;
  std::vector<PipelineResult> pipelines;
  std::optional<std::vector<Experiment>> experiments;  // of `run --explain`
  std::optional<CountExperiment> loss_experiment;      // the same, with the remedies of all losses
  std::vector<RecordAdvice> record_advice;
  std::vector<CountExperiment> record_experiments;                // the same, with each of those
  std::optional<std::vector<FaultExperiment>> fault_experiments;  // of `run --explain-faults`
  std::vector<GroupReport> groups;                                // of consumers
  std::uint64_t violation_count = 0;
  std::vector<checkers::Violation> violations;
  std::vector<checkers::PropertyResult> properties;  // empty when an ENSURE ended the run
  std::vector<checkers::ExcuseUse> excuses;
  std::vector<checkers::ExplainedLoss> explained;
  std::vector<PossibleLoss> possible_losses;
  std::vector<checkers::Unavailability> unavailable;  // partitions at the end, explained
  std::vector<Refusal> refused;                       // administrative actions
  std::vector<std::string> node_names;                // by NodeIndex
  std::map<Uuid, std::string> topic_names;            // as far as the run knows them
  std::vector<EventLine> last_events;                 // before the first violation
  std::vector<std::string> node_lines;                // the state of each node then
  std::vector<std::string> remarks;                   // "beyond TCP": what a reader must know
  std::shared_ptr<const SitesOutcome> sites;          // of a scenario with several clusters
};

[[nodiscard]] std::string topic_name(const Outcome& outcome, Uuid topic);
[[nodiscard]] std::string partition_name(const Outcome& outcome, PartitionRef partition);
[[nodiscard]] std::string node_name(const Outcome& outcome, world::NodeIndex node);
// "payments-0, -1, -4" or "payments-0 to -11".
[[nodiscard]] std::string partitions_text(const std::string& topic,
                                          std::vector<std::int32_t> numbers);
// The text with topics by name where it says their ids.
[[nodiscard]] std::string with_topic_names(std::string text,
                                           const std::map<Uuid, std::string>& names);

// Why the run is not as it should be: its first violation; else an unexpected loss or unavailable
// partition, the first reason, or the verdict that was expected; empty when all is well.
[[nodiscard]] Reason reason_of(const Outcome& outcome);

}  // namespace logarium::run
