#include <CLI/CLI.hpp>
#include <memory>

#include "sim/cli/import_verb.hpp"
#include "sim/cli/options.hpp"
#include "sim/tools/options.hpp"

namespace logarium::cli {

void add_import(CLI::App& scenario, ChosenVerb& chosen) {
  const auto verb = std::make_shared<ImportVerb>();
  CLI::App& command = *scenario.add_subcommand(
      "import", "Write a scenario from a running cluster, or from the output of Kafka's tools");
  add_cluster(command, verb->cluster);
  command.get_option("--bootstrap-server")->default_str("");
  command
      .add_option("--observe", verb->observe, "Measure the cluster's rates for so long; 0s: not")
      ->type_name("TIME")
      ->capture_default_str();
  command
      .add_option("--max-rate", verb->rate_max,
                  "Sample the measured rates down to so many records, and KiB, in all")
      ->type_name("RATE")
      ->capture_default_str();
  const auto add_list = [&command](const char* name, std::vector<std::string>& list,
                                   const char* type, const std::string& help) {
    command.add_option(name, list, help + "; may be repeated")
        ->type_name(type)
        ->allow_extra_args(false);
  };
  add_list("--describe", verb->described, "FILE",
           "Output of kafka-topics --describe or kafka-consumer-groups --describe, or "
           "reassignment JSON; - is stdin");
  add_list("--server-properties", verb->servers, "FILE",
           "Configs of servers, or Strimzi's resources");
  add_list("--client-properties", verb->clients, "FILE", "Configs of producers or consumers");
  add_list("--rack", verb->options.racks, "NAME=ID,...", "The brokers and controllers of a rack");
  add_list("--topic", verb->options.topics, "NAME", "Import only this topic, or with NAME* these");
  command.add_option("--out", verb->out, "Scenario file to write; by default stdout")
      ->type_name("FILE");
  command.callback([&chosen, &command, verb] {
    verb->from_cluster = verb->cluster.bootstrap_given || !verb->cluster.command_config.empty();
    for (const char* name : {"--timeout-ms", "--observe", "--max-rate"}) {
      if (!verb->from_cluster && command.count(name) > 0)
        throw CLI::RequiresError(name, "--bootstrap-server");
    }
    chosen = [verb] { return import_scenario(*verb); };
  });
}

}  // namespace logarium::cli
