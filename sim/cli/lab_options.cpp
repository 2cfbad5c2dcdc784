#include <CLI/CLI.hpp>
#include <memory>

#include "sim/cli/lab_verb.hpp"
#include "sim/cli/options.hpp"

namespace logarium::cli {
namespace {

void add_cluster_of_lab(CLI::App& app, LabVerb& verb) {
  CLI::Option& scenario =
      add_scenarios(app, "SCENARIO", verb.scenario, "Its cluster, topics and faults, in real time");
  app.add_option("--brokers", verb.brokers, "How many, beside three controllers")
      ->check(CLI::Range(1, 100))
      ->capture_default_str()
      ->excludes(&scenario);
  app.add_option("--topic", verb.topics, "A topic that is there from the start; may be repeated")
      ->type_name("NAME[:PARTITIONS]")
      ->allow_extra_args(false)
      ->excludes(&scenario);
  add_settings(app, verb.settings);
  add_seed(app, verb.seed, "Of random targets and shares; by default 1, or the scenario's",
           kWrittenSeedMax);
  app.add_flag("--clients", verb.clients,
               "Run the scenario's own clients, and end with its verdict")
      ->needs(&scenario);
  app.add_option("--memory", verb.memory, "How much of records the lab keeps; then it refuses more")
      ->capture_default_str();
}

void add_addresses_of_lab(CLI::App& app, LabVerb& verb) {
  app.add_option("--host", verb.host, "Where it listens; beyond loopback only with --token-file")
      ->capture_default_str();
  app.add_option("--advertised-host", verb.advertised_host,
                 "Host name that brokers advertise, if it is not --host");
  app.add_option("--port", verb.port, "Of the first broker; by default any free ports")
      ->check(CLI::Range(0, 65'535));
  app.add_option("--control-port", verb.control_port, "Of the control port; by default a free one")
      ->check(CLI::Range(0, 65'535));
  app.add_option("--token-file", verb.token_file,
                 "Its first line must come with each request, as a Bearer token");
}

}  // namespace

void add_lab(CLI::App& app, ChosenVerb& chosen, std::vector<std::string> command) {
  const auto verb = std::make_shared<LabVerb>();
  verb->command = std::move(command);
  CLI::App& sub = *app.add_subcommand("lab", "Run a cluster with fault injection for a test");
  sub.footer(
      "It prints one line of JSON with \"bootstrap\" and \"control\", and ends when stdin closes.\n"
      "`lab ... -- COMMAND` runs the command with KAFKA_BOOTSTRAP_SERVERS and LOGARIUM_CONTROL "
      "set,\n"
      "and ends with its exit code or, when that is 0, with the verdict's. See docs/lab.md.");
  add_cluster_of_lab(sub, *verb);
  add_addresses_of_lab(sub, *verb);
  sub.add_option("--expect", verb->expect, "What the verdict is compared with, as in a scenario")
      ->type_name("JSON");
  sub.add_option("--unique", verb->unique, "Records are duplicates by key, value or header:NAME");
  sub.add_option("--record", verb->record,
                 "Write below this directory what `replay` and `view` show");
  sub.add_flag("--detach", verb->detach, "Go on in the background, whatever becomes of stdin");
  sub.add_option("--idle", verb->idle, "End when nobody has asked for so long; with --detach 10m");
  sub.add_flag("--verbose", verb->verbose, "Log faults and server events to stderr");
  sub.add_flag_callback(
      "--json", [verb] { verb->format = Format::kJson; },
      "Print the last verdict as JSON on stdout");
  sub.callback([verb, &chosen] { chosen = [verb] { return run_lab(*verb); }; });
}

}  // namespace logarium::cli
