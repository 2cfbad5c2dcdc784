#include "sim/command/ci_output.hpp"

#include <algorithm>
#include <cstdio>
#include <filesystem>
#include <fstream>

#include "sim/command/output.hpp"

namespace logarium::cli {

bool write_for_ci(const CiOutput& ci, const std::vector<run::CheckedRun>& runs) {
  if (ci.github) {
    const std::string lines = run::to_annotations(runs);
    std::fwrite(lines.data(), 1, lines.size(), stderr);
  }
  if (ci.junit.empty()) return true;
  std::ofstream file(ci.junit, std::ios::binary);
  file << run::to_junit(runs);
  file.close();
  if (!file) complain("--junit " + ci.junit + ": cannot be written");
  return file.good();
}

run::CheckedRun own_failure_case(const std::string& file) {
  return {file,
          file,
          std::nullopt,
          run::Verdict::kInconclusive,
          false,
          "the command itself has failed; its output has the cause",
          ""};
}

ExitCode refuse_for_ci(const CiOutput& ci, const std::string& file, ExitCode code) {
  // With swapped arguments, --junit names an input.
  if (const int first = std::ifstream(ci.junit).peek(); first != EOF && first != '<') return code;
  (void)write_for_ci(ci, {{file, file, std::nullopt, run::Verdict::kInconclusive, false,
                           "no seed was run; the command's output has the cause", ""}});
  return code;
}

bool junit_overwrites(const CiOutput& ci, const std::vector<std::string>& files) {
  return !ci.junit.empty() && std::ranges::any_of(files, [&ci](const std::string& file) {
    std::error_code error;
    const auto resolved = [&error](const std::string& path) {
      return std::filesystem::weakly_canonical(std::filesystem::absolute(path, error), error);
    };
    if (file.empty() || resolved(ci.junit) != resolved(file) || error) return false;
    complain("--junit " + ci.junit + " would overwrite another file of this command");
    return true;
  });
}

}  // namespace logarium::cli
