#include "viz/app/offer.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <string_view>
#include <vector>

#include "sim/scenario/library.hpp"
#include "sim/scenario/scenario_file.hpp"

namespace logarium::viz {
namespace {

constexpr std::size_t kRunsShown = 8;
constexpr int kFilesMax = 2000;  // looked at

// One of each kind of story.
constexpr std::string_view kScenarios[] = {
    "scenarios/failover/leader-crash.json", "scenarios/loss/unclean-election.json",
    "scenarios/groups/storm-eager.json", "scenarios/chaos/chaos.json"};

std::vector<std::string> runs_in(const std::string& folder) {
  std::vector<std::string> out;
  std::error_code error;
  int left = kFilesMax;
  for (auto at = std::filesystem::directory_iterator(folder, error);
       !error && at != std::filesystem::directory_iterator() && left > 0; at.increment(error)) {
    --left;
    if (at->is_regular_file(error) && is_run_file(at->path().string())) {
      out.push_back(at->path().filename().string());
    }
  }
  std::sort(out.begin(), out.end());
  return out;
}

}  // namespace

bool is_run_file(const std::string& path) {
  constexpr std::string_view kMagic = "SQLite format 3";
  std::ifstream file(path, std::ios::binary);
  std::string begin(kMagic.size(), '\0');
  file.read(begin.data(), static_cast<std::streamsize>(begin.size()));
  return begin == kMagic;
}

std::string offer(const std::string& folder) {
  std::string out = "logarium-viewer: name a run file, or a scenario to run.\n";
  const std::vector<std::string> runs = runs_in(folder);
  if (!runs.empty()) out += "\nRun files in this folder:\n";
  for (std::size_t i = 0; i < std::min(runs.size(), kRunsShown); ++i) {
    out +=
        fmt::format("  {} view {}\n", scenario::program_command(), scenario::shell_word(runs[i]));
  }
  if (runs.size() > kRunsShown) out += fmt::format("  and {} more\n", runs.size() - kRunsShown);
  std::string scenarios;
  for (const std::string_view path : kScenarios) {
    std::string file = (std::filesystem::path(folder) / path).string();
    if (!std::ifstream(file)) file = scenario::find_scenario(std::string(path));
    if (!std::ifstream(file)) continue;
    const scenario::ReadResult read = scenario::read_file(file);
    if (!read.ok()) continue;
    const std::string& story = read.model.story;
    scenarios += fmt::format("  {} view {}\n      {}\n", scenario::program_command(), path,
                             story.substr(0, story.find(". ") + 1));
  }
  if (!scenarios.empty()) out += "\nExample scenarios (more in scenarios/):\n" + scenarios;
  if (runs.empty()) {
    out += fmt::format("\nTo record a run file: {} run SCENARIO --record FILE.run\n",
                       scenario::program_command());
  }
  return out;
}

}  // namespace logarium::viz
