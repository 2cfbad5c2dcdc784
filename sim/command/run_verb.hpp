#pragma once
// The command `run`, and the options that other commands share with it.

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <variant>
#include <vector>

#include "sim/command/exit_code.hpp"

namespace logarium::run {
struct Outcome;
class Run;
}  // namespace logarium::run

namespace logarium::scenario {
struct Plan;
}

namespace logarium::cli {

// How a verb prints its result.
enum class Format : std::uint8_t { kText, kJson, kCsv, kHtml };  // the last two: compare alone

// Where results go besides: for continuous integration.
struct CiOutput {
  std::string junit;    // XML file to write; empty: none
  bool github = false;  // annotations on stderr
  [[nodiscard]] bool wanted() const { return github || !junit.empty(); }
};

[[nodiscard]] ExitCode exit_code_of(const logarium::run::Outcome& outcome);

struct RunVerb {
  std::string scenario;               // a file, or a folder: every scenario below it
  std::optional<std::uint64_t> seed;  // empty: the scenario's own
  std::string record;                 // run file to write; empty: none
  std::string html;                   // page to write; empty: none
  bool verify = false;                // run twice and compare digests
  bool explain = false;               // run again with each setting that the report names
  bool explain_faults = false;        // run again without each fault
  bool wire = false;                  // serialise every message
  bool rules_on = false;              // whatever the scenario switches off
  bool brief = false;                 // one line when it is as expected
  std::vector<std::string> settings;  // configs over the scenario's (sim/scenario/settings.hpp)
  // With `verify`: says where two runs diverge. Null in logarium-run, which lacks sim/explore.
  std::string (*first_difference)(logarium::run::Run, logarium::run::Run) = nullptr;
  // Set by `--on kafka` and `--clients java`, which logarium-run lacks: runs the plan in real time.
  // `text` is the scenario for a run file. It has complained when it returns an exit code.
  using Elsewhere = std::variant<logarium::run::Outcome, ExitCode>;
  std::function<Elsewhere(std::shared_ptr<const scenario::Plan>, const std::string& text)>
      elsewhere;
  std::string elsewhere_arguments;  // " --on kafka --kafka-home DIR"
  CiOutput ci;
  Format format = Format::kText;

  [[nodiscard]] bool explains() const { return explain || explain_faults; }
};
[[nodiscard]] ExitCode run(const RunVerb& verb);

}  // namespace logarium::cli
