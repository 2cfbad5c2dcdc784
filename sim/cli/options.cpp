#include "sim/cli/options.hpp"

#include <fmt/format.h>

#include <CLI/CLI.hpp>
#include <charconv>

#include "engine/config/definition.hpp"
#include "sim/scenario/library.hpp"

namespace logarium::cli {
namespace {

// CLI11's own check takes "-1" and numbers that are too large for others, as strtoull does.
CLI::Validator seed_up_to(std::uint64_t greatest) {
  const auto problem = [greatest](std::string& text) -> std::string {
    std::uint64_t seed = 0;
    const char* const end = text.data() + text.size();
    const auto [stop, error] = std::from_chars(text.data(), end, seed);
    if (error == std::errc() && stop == end && seed <= greatest) return {};
    return "\"" + text + "\" is no whole number from 0 to " + std::to_string(greatest);
  };
  return {problem, "0 to " + std::to_string(greatest)};
}

CLI::Validator in_library() {
  return {[](std::string& path) {
            path = scenario::find_scenario(path);
            return std::string();
          },
          ""};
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

CLI::Option& add_seed(CLI::App& app, std::optional<std::uint64_t>& seed, const std::string& help,
                      std::uint64_t greatest) {
  return *app.add_option("--seed", seed, help)->check(seed_up_to(greatest));
}

void add_cluster(CLI::App& app, ClusterOptions& cluster) {
  app.add_option("--bootstrap-server", cluster.bootstrap, "Brokers: HOST:PORT[,HOST:PORT]")
      ->capture_default_str();
  app.add_option("--timeout-ms", cluster.timeout_ms, "How long an answer may take")
      ->check(CLI::Range(1, 86'400'000))
      ->capture_default_str();
}

CLI::Option& add_text(CLI::App& app, const std::string& name, std::optional<std::string>& text,
                      const std::string& help) {
  return *app.add_option_function<std::string>(
      name, [&text](const std::string& given) { text = given; }, help);
}

void add_jobs(CLI::App& app, std::uint32_t& jobs) {
  app.add_option("--jobs", jobs, "Worker processes; 0: one per processor")
      ->check(CLI::Range(0, 1024));
}

void add_settings(CLI::App& app, std::vector<std::string>& settings) {
  app.add_option("--set", settings,
                 "A config over the scenario's: NAME=VALUE, broker:NAME=VALUE, topic:NAME=VALUE, "
                 "client:NAME=VALUE")
      ->type_name("NAME=VALUE")
      ->allow_extra_args(false);
}

void add_rules_on(CLI::App& app, bool& rules_on) {
  app.add_flag("--rules-on", rules_on,
               "With the rules that the scenario switches off; it must pass then");
}

void add_ci(CLI::App& app, CiOutput& ci) {
  app.add_option("--junit", ci.junit, "Write the results as JUnit XML for continuous integration");
  app.add_flag("--github", ci.github, "Print what is not as expected as GitHub's annotations");
}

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

}  // namespace logarium::cli
