#include <fmt/format.h>
#include <unistd.h>

#include <cerrno>
#include <filesystem>
#include <string>
#include <system_error>
#include <vector>

#include "sim/cli/verbs.hpp"
#include "sim/command/output.hpp"

namespace logarium::cli {

namespace {

// librdkafka drives the load, and this program is not linked with it: the driver is a program of
// its own, which the launcher builds for these verbs.
ExitCode drive(const std::string& verb, const std::vector<std::string>& options) {
  std::error_code failure;
  const std::filesystem::path self = std::filesystem::read_symlink("/proc/self/exe", failure);
  const std::string driver = (self.parent_path() / "live_bench").string();
  if (failure || ::access(driver.c_str(), X_OK) != 0) {
    complain(fmt::format(
        "{0}: there is no {1}; in a checkout `./logarium {0}` builds it. To build it manually, "
        "install librdkafka-dev, run cmake again, then `cmake --build BUILD --target live_bench`",
        verb, driver));
    return ExitCode::kOwnFailure;
  }
  std::vector<std::string> words{driver, self.string()};
  words.insert(words.end(), options.begin(), options.end());
  std::vector<char*> argv;
  for (std::string& word : words) argv.push_back(word.data());
  argv.push_back(nullptr);
  ::execv(driver.c_str(), argv.data());
  complain(fmt::format("{}: cannot run {}: {}", verb, driver,
                       std::error_code(errno, std::generic_category()).message()));
  return ExitCode::kOwnFailure;
}

}  // namespace

ExitCode bench_live(const BenchLiveVerb& verb) {
  std::vector<std::string> options{"--rounds", std::to_string(verb.rounds), "--scale",
                                   std::to_string(verb.scale)};
  if (!verb.peers.empty()) {
    options.emplace_back("--peers");
    options.push_back(fmt::format("{}", fmt::join(verb.peers, ",")));
  }
  if (verb.format == Format::kJson) options.emplace_back("--json");
  return drive("bench live", options);
}

ExitCode bench_groups(const BenchGroupsVerb& verb) {
  std::vector<std::string> options{"--groups",
                                   "--members",
                                   std::to_string(verb.members),
                                   "--partitions",
                                   std::to_string(verb.partitions),
                                   "--rounds",
                                   std::to_string(verb.rounds)};
  if (verb.format == Format::kJson) options.emplace_back("--json");
  return drive("bench groups", options);
}

}  // namespace logarium::cli
