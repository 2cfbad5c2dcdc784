#pragma once
// Results for continuous integration: JUnit's XML, which Jenkins, GitLab and most others read, and
// the lines that GitHub shows beside a change.

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "sim/outcome/outcome.hpp"

namespace logarium::run {

struct CheckedRun {
  std::string scenario;  // its name
  std::string file;
  std::optional<std::uint64_t> seed;  // empty: it stands for seeds that did not run
  Verdict verdict = Verdict::kPass;
  bool as_expected = false;
  std::string reason;               // why it is not as expected
  std::string command;              // that shows it again
  bool expectation_failed = false;  // as in the Outcome
};

// A test case for each run; those that are not as expected have a failure, or an error where they
// are only inconclusive.
[[nodiscard]] std::string to_junit(const std::vector<CheckedRun>& runs);
// "::error file=...::..." for each that is not as expected; empty without any.
[[nodiscard]] std::string to_annotations(const std::vector<CheckedRun>& runs);

}  // namespace logarium::run
