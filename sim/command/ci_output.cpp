#include "sim/command/ci_output.hpp"

#include <cstdio>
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

}  // namespace logarium::cli
