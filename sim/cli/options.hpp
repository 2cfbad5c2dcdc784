#pragma once
// Options of the command line that several verbs share, and verbs whose options have a file of
// their own (*_options.cpp). The others are in main.cpp.

#include <cstdint>
#include <functional>
#include <limits>
#include <optional>
#include <string>
#include <vector>

#include "sim/cli/client_verbs.hpp"
#include "sim/cli/verbs.hpp"

namespace CLI {
class App;
class Option;
}  // namespace CLI

namespace logarium::cli {

// What the command line asks for; called once it has been read.
using ChosenVerb = std::function<ExitCode()>;

constexpr std::uint64_t kSeedMax = std::numeric_limits<std::uint64_t>::max();
constexpr std::uint64_t kWrittenSeedMax = (std::uint64_t{1} << 62) - 1;  // that a scenario can say

void add_json(CLI::App& app, Format& format);
// Scenario files or folders by their paths, also those of the library (sim/scenario/library.hpp).
CLI::Option& add_scenarios(CLI::App& app, const std::string& name, std::string& path,
                           const std::string& help);
CLI::Option& add_scenarios(CLI::App& app, const std::string& name, std::vector<std::string>& paths,
                           const std::string& help);
CLI::Option& add_seed(CLI::App& app, std::optional<std::uint64_t>& seed, const std::string& help,
                      std::uint64_t greatest = kSeedMax);
void add_cluster(CLI::App& app, ClusterOptions& cluster);
// An empty text counts as given, which with CLI11's own optional values it does not.
CLI::Option& add_text(CLI::App& app, const std::string& name, std::optional<std::string>& text,
                      const std::string& help);
void add_jobs(CLI::App& app, std::uint32_t& jobs);
void add_settings(CLI::App& app, std::vector<std::string>& settings);
void add_rules_on(CLI::App& app, bool& rules_on);
void add_ci(CLI::App& app, CiOutput& ci);

// "logarium sweep: there is no option --sheeds; did you mean --seeds?", of an option that the
// parsed command does not have. Empty when there is none, or none that looks like it.
[[nodiscard]] std::string misspelt_option(const CLI::App& app);

void add_sweep(CLI::App& app, ChosenVerb& chosen);
void add_diff(CLI::App& app, ChosenVerb& chosen);
// `command`: what stands after "--".
void add_lab(CLI::App& app, ChosenVerb& chosen, std::vector<std::string> command);
void add_shrink(CLI::App& app, ChosenVerb& chosen);
void add_transactions(CLI::App& app, ChosenVerb& chosen);

}  // namespace logarium::cli
