#include "sim/command/options.hpp"

#include <fmt/format.h>

#include <CLI/CLI.hpp>
#include <algorithm>
#include <charconv>
#include <exception>
#include <filesystem>
#include <fstream>
#include <new>

#include "engine/config/definition.hpp"
#include "sim/archive/spill.hpp"
#include "sim/command/huge_pages.hpp"
#include "sim/command/output.hpp"
#include "sim/run/memory.hpp"
#include "sim/scenario/library.hpp"
#include "sim/scenario/number.hpp"
#include "sim/scenario/scenario_file.hpp"

namespace logarium::cli {
namespace {

// CLI11's own check takes "-1" and numbers that are too large for others, as strtoull does.
CLI::Validator seed_up_to(std::uint64_t greatest) {
  const auto problem = [greatest](std::string& text) -> std::string {
    std::uint64_t seed = 0;
    const char* const end = text.data() + text.size();
    const auto [stop, error] = std::from_chars(text.data(), end, seed);
    if (error == std::errc() && stop == end && seed <= greatest) return {};
    return "\"" + text + "\" is not a whole number from 0 to " + std::to_string(greatest);
  };
  return {problem, "0 to " + std::to_string(greatest)};
}

void limit_memory(std::int64_t bytes) {
  run::set_memory_limit(
      {bytes, [](const run::OutOfMemory& failure) { throw failure; }, advise_huge_pages});
}

void limit_memory_to(const std::string& text) {
  constexpr std::int64_t kLeast = std::int64_t{1} << 20;
  const scenario::UnitValue size = parse_unit(scenario::Unit::kBytes, text);
  if (size.ok && size.value >= kLeast) return limit_memory(size.value);
  throw CLI::ValidationError(
      "--memory", fmt::format("\"{}\" is not {}", text, size.ok ? "1MiB or more" : size.error));
}

CLI::Validator in_library() {
  return {[](std::string& path) {
            path = scenario::find_scenario(path);
            return std::string();
          },
          ""};
}

// If the name of the JUnit file is forgotten, the next argument, an input, takes its place.
std::string overwritten_input(const std::string& path) {
  std::error_code error;
  if (!std::filesystem::is_regular_file(path, error)) return {};
  std::string start(16, '\0');
  std::ifstream(path, std::ios::binary).read(start.data(), std::ssize(start));
  if (start.starts_with("SQLite format 3"))
    return "this would overwrite the results file or run file " + path;
  const bool is_json = scenario::has_scenario_suffix(path) && start.find('<') == std::string::npos;
  return is_json ? "this would overwrite " + path + ", which may be a scenario" : "";
}

// CLI11 would read 010 as an octal number.
void read_numbers_as_decimal(CLI::App& app) {
  for (CLI::Option* option : app.get_options()) {
    const std::string type = option->get_type_name().substr(0, option->get_type_name().find(':'));
    if (type != "INT" && type != "UINT" && type != "N") continue;
    option->transform([](std::string text) {
      const std::size_t sign = text.starts_with('-') || text.starts_with('+') ? 1 : 0;
      if (text.find_first_not_of("0123456789", sign) != std::string::npos) return text;
      while (text.size() > sign + 1 && text[sign] == '0') text.erase(sign, 1);
      return text;
    });
  }
  for (CLI::App* command : app.get_subcommands([](CLI::App*) { return true; }))
    read_numbers_as_decimal(*command);
}

// "logarium sweep: there is no option --sheeds; did you mean --seeds?", of an option that the
// parsed command does not have. Empty when there is none, or none that looks like it.
std::string misspelt_option(const CLI::App& app) {
  std::string command = app.get_name();
  const CLI::App* verb = &app;
  while (!verb->get_subcommands().empty()) {
    verb = verb->get_subcommands().front();
    command += " " + verb->get_name();
  }
  std::vector<std::string> names;
  for (const CLI::Option* option : verb->get_options()) {
    for (const std::string& name : option->get_lnames()) names.push_back("--" + name);
  }
  for (const std::string& given : app.remaining(true)) {
    const std::size_t letters = given.find_first_not_of('-');
    if (letters == 0 || letters == std::string::npos) continue;
    const std::string asked = given.substr(0, given.find('='));
    const std::string near = nearest_name("--" + asked.substr(letters), names);
    if (!near.empty()) {
      return fmt::format("{}: there is no option {}; did you mean {}?", command, asked, near);
    }
  }
  return {};
}

// What is wrong with the command's name; CLI11 would only say that one is missing.
std::string unknown_command(const CLI::App& app, int argc, char** argv) {
  const std::string given = argc < 2 ? "-" : argv[1];
  if (given.starts_with('-')) return {};
  std::vector<std::string> names;
  for (const CLI::App* verb : app.get_subcommands([](const CLI::App*) { return true; })) {
    if (verb->get_name() == given) return {};
    names.push_back(verb->get_name());
  }
  const std::string near = nearest_name(given, names);
  return "logarium: there is no command \"" + given + "\"; " +
         (near.empty() ? "--help lists them" : "did you mean \"" + near + "\"?");
}

// Kafka's tools take the action as an option, and CLI11 would only say that one is missing.
std::string missing_subcommand(const CLI::App& app) {
  if (app.get_subcommands().empty()) return {};
  const CLI::App& verb = *app.get_subcommands().front();
  if (verb.get_require_subcommand_min() == 0 || !verb.get_subcommands().empty()) return {};
  std::string names;
  for (const CLI::App* one : verb.get_subcommands([](const CLI::App*) { return true; })) {
    names += (names.empty() ? "" : ", ") + one->get_name();
  }
  return fmt::format("logarium {}: a subcommand is required: {}", verb.get_name(), names);
}

// As an unset variable in a script gives them.
void warn_of_empty_values(const CLI::App& app) {
  for (const CLI::Option* option : app.get_options()) {
    const std::string type = option->get_type_name();
    const bool names_something =
        type == "FILE" || type == "TIME" || type == "I/N" || option->check_lname("junit");
    if (option->nonpositional() && names_something && option->results() == CLI::results_t{""})
      complain(fmt::format("warning: the value of {} is empty", option->get_name()));
  }
  for (const CLI::App* verb : app.get_subcommands()) warn_of_empty_values(*verb);
}

int parse_and_run(CLI::App& app, int argc, char** argv, const ChosenVerb& chosen) {
  if (const std::string problem = unknown_command(app, argc, argv); !problem.empty()) {
    complain(problem);
    return static_cast<int>(ExitCode::kBadInput);
  }
  try {
    app.parse(argc, argv);
  } catch (const CLI::ParseError& error) {
    // What is misspelt may also be what is missing.
    const bool unknown = dynamic_cast<const CLI::ExtrasError*>(&error) != nullptr ||
                         dynamic_cast<const CLI::RequiredError*>(&error) != nullptr;
    std::string hint = unknown ? missing_subcommand(app) : "";
    if (unknown && hint.empty()) hint = misspelt_option(app);
    if (!hint.empty()) {
      complain(hint);
      return static_cast<int>(ExitCode::kBadInput);
    }
    return app.exit(error) == 0 ? 0 : static_cast<int>(ExitCode::kBadInput);
  }
  warn_of_empty_values(app);
  return static_cast<int>(chosen());
}

}  // namespace

CLI::Option& add_scenarios(CLI::App& app, const std::string& name, std::string& path,
                           const std::string& help) {
  return *app.add_option(name, path, help)->transform(in_library());
}

CLI::Option& add_scenarios(CLI::App& app, const std::string& name, std::vector<std::string>& paths,
                           const std::string& help) {
  return *app.add_option(name, paths, help)->transform(in_library());
}

void add_json(CLI::App& app, Format& format) {
  app.add_flag_callback(
      "--json", [&format] { format = Format::kJson; }, "Print one JSON value instead of text");
}

void add_html(CLI::App& app, std::string& path) {
  app.add_option("--html", path, "Also write the report as one page, with plots over time")
      ->type_name("FILE")
      ->check([](const std::string& given) { return given.empty() ? "a path is required" : ""; });
}

CLI::Option& add_seed(CLI::App& app, std::optional<std::uint64_t>& seed, const std::string& help,
                      std::uint64_t greatest) {
  return *app.add_option("--seed", seed, help)->check(seed_up_to(greatest));
}

CLI::Option& add_text(CLI::App& app, const std::string& name, std::optional<std::string>& text,
                      const std::string& help) {
  return *app.add_option_function<std::string>(
      name, [&text](const std::string& given) { text = given; }, help);
}

void add_jobs(CLI::App& app, std::uint32_t& jobs) {
  app.add_option("--jobs", jobs, "Worker processes; 0: one per CPU")->check(CLI::Range(0, 1024));
}

void add_memory(CLI::App& app) {
  app.preparse_callback([](std::size_t) {
    limit_memory(run::default_memory_limit());
    archive::set_spill(
        {.folder = archive::default_spill_folder(), .plain_bytes_max = std::size_t{24} << 20});
  });
  app.add_option_function<std::string>(
         "--memory", limit_memory_to,
         "Memory limit of all runs together, such as 4GiB; by default 80% of the machine's")
      ->type_name("SIZE");
}

void add_settings(CLI::App& app, std::vector<std::string>& settings) {
  app.add_option("--set", settings,
                 "Override a config of the scenario: NAME=VALUE, broker:NAME=VALUE, "
                 "topic:NAME=VALUE, client:NAME=VALUE")
      ->type_name("NAME=VALUE")
      ->allow_extra_args(false);
  app.add_option_function<std::string>(
         "--metadata",
         [&settings](const std::string& mode) {
           settings.insert(settings.begin(), "metadata=" + mode);
         },
         "The control plane, kraft or zookeeper; the same as --set metadata=MODE")
      ->type_name("MODE");
  // As a setting it reaches every command that repeats a run.
  app.add_option_function<std::string>(
         "--sample", [&settings](const std::string& n) { settings.push_back("sample=" + n); },
         "Simulate one record in N, with N times the weight; short for --set sample=N")
      ->type_name("N");
}

void add_rules_on(CLI::App& app, bool& rules_on) {
  app.add_flag("--rules-on", rules_on,
               "Switch on the rules that the scenario switches off; the run must then pass");
}

void add_ci(CLI::App& app, CiOutput& ci) {
  app.add_option("--junit", ci.junit, "Write the results as JUnit XML for continuous integration")
      ->check(overwritten_input);
  app.add_flag("--github", ci.github, "Print unexpected results as GitHub Actions annotations");
}

void add_run(CLI::App& app, RunVerb& verb, ChosenVerb& chosen) {
  CLI::App& run = *app.add_subcommand("run", "Run a scenario and print its verdict");
  add_scenarios(run, "SCENARIO", verb.scenario, "Scenario file, or a folder of them").required();
  add_seed(run, verb.seed, "Seed; by default the scenario's");
  run.add_option("--record", verb.record, "Write a run file for the viewer");
  add_html(run, verb.html);
  run.add_flag("--verify", verb.verify, "Run twice and compare the digests");
  run.add_flag("--explain", verb.explain,
               "Test the report's advice: run again with each setting that it names changed");
  run.add_flag("--explain-faults", verb.explain_faults,
               "Find out which fault causes what: run again without each of them");
  run.add_flag("--wire", verb.wire, "Serialise and parse every message");
  add_rules_on(run, verb.rules_on);
  add_settings(run, verb.settings);
  add_memory(run);
  add_ci(run, verb.ci);
  add_json(run, verb.format);
  run.callback([&verb, &chosen] { chosen = [&verb] { return cli::run(verb); }; });
}

int run_program(int argc, char** argv, const ChosenVerb& chosen,
                const std::function<void(CLI::App&)>& add_commands) {
  try {
    CLI::App app(
        "Logarium: a deterministic simulation and test harness for Kafka-compatible clusters",
        "logarium");
    app.set_version_flag("--version", "logarium " LOGARIUM_VERSION);
    app.require_subcommand(1);
    add_commands(app);
    read_numbers_as_decimal(app);
    return parse_and_run(app, argc, argv, chosen);
  } catch (const std::bad_alloc& failure) {
    // Only commands that run scenarios have a limit.
    const bool of_scenario = run::memory_limit().bytes > 0;
    complain("logarium: " + (of_scenario ? run::memory_advice(failure) : "out of memory"));
    return static_cast<int>(of_scenario ? ExitCode::kBadInput : ExitCode::kOwnFailure);
  } catch (const std::exception& error) {
    complain(std::string("logarium: internal error: ") + error.what());
    return static_cast<int>(ExitCode::kOwnFailure);
  }
}

int run_short_program(int argc, char** argv) {
  RunVerb verb;
  ChosenVerb chosen;
  return run_program(argc, argv, chosen, [&](CLI::App& app) {
    add_run(app, verb, chosen);
    app.get_subcommand("run")->footer(
        "`./logarium run --on kafka --help` also lists the options for Apache Kafka.");
  });
}

}  // namespace logarium::cli
