#pragma once
// The command line: options that several commands share, and the program that reads them.

#include <cstdint>
#include <functional>
#include <limits>
#include <optional>
#include <string>
#include <vector>

#include "sim/command/run_verb.hpp"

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
void add_html(CLI::App& app, std::string& path);
// Scenario files or folders by their paths, also those of the library (sim/scenario/library.hpp).
CLI::Option& add_scenarios(CLI::App& app, const std::string& name, std::string& path,
                           const std::string& help);
CLI::Option& add_scenarios(CLI::App& app, const std::string& name, std::vector<std::string>& paths,
                           const std::string& help);
CLI::Option& add_seed(CLI::App& app, std::optional<std::uint64_t>& seed, const std::string& help,
                      std::uint64_t greatest = kSeedMax);
// An empty text counts as given, which with CLI11's own optional values it does not.
CLI::Option& add_text(CLI::App& app, const std::string& name, std::optional<std::string>& text,
                      const std::string& help);
void add_jobs(CLI::App& app, std::uint32_t& jobs);
// Gives the command a memory limit (sim/run/memory.hpp): the default, or that of --memory. Old
// history then goes to a spill file (sim/archive/spill.hpp).
void add_memory(CLI::App& app);
// --set, and --sample.
void add_settings(CLI::App& app, std::vector<std::string>& settings);
void add_rules_on(CLI::App& app, bool& rules_on);
void add_ci(CLI::App& app, CiOutput& ci);

// The command `run`; its options are read into `verb`.
void add_run(CLI::App& app, RunVerb& verb, ChosenVerb& chosen);

// Reads the command line with the commands that `add_commands` declares, carries out the one that
// sets `chosen`, and returns the program's exit code.
[[nodiscard]] int run_program(int argc, char** argv, const ChosenVerb& chosen,
                              const std::function<void(CLI::App&)>& add_commands);
// The same with the command `run` alone.
[[nodiscard]] int run_short_program(int argc, char** argv);

}  // namespace logarium::cli
