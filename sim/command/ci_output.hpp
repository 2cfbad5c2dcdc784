#pragma once
// What --junit and --github ask for.

#include <vector>

#include "sim/command/run_verb.hpp"
#include "sim/report/junit.hpp"

namespace logarium::cli {

// False, and complained of, when the file cannot be written.
[[nodiscard]] bool write_for_ci(const CiOutput& ci, const std::vector<run::CheckedRun>& runs);

// The error case that keeps a report from being green when the command exits with kOwnFailure.
[[nodiscard]] run::CheckedRun own_failure_case(const std::string& file);
// Replaces the report of an earlier command with an error. Returns `code`.
ExitCode refuse_for_ci(const CiOutput& ci, const std::string& file, ExitCode code);
// Whether --junit names one of the other files of the command; then it has been complained of.
[[nodiscard]] bool junit_overwrites(const CiOutput& ci, const std::vector<std::string>& files);

}  // namespace logarium::cli
