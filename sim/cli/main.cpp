// The program `logarium`: reads the command line, carries out one verb.

#include <CLI/CLI.hpp>
#include <algorithm>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "sim/cli/options.hpp"
#include "sim/cli/verbs.hpp"
#include "sim/command/output.hpp"
#include "sim/explore/diff.hpp"
#include "sim/tools/options.hpp"

namespace {

using namespace logarium::cli;

struct Verbs {
  RunVerb run;
  CompareVerb compare;
  ServeVerb serve;
  ScenarioVerb scenario;
  RulesVerb rules;
  MarksVerb marks;
  ConfigsVerb configs;
  PropertiesVerb properties;
  ProtocolVerb protocol;
  TraceVerb trace;
  ViewVerb view;
  ReplayVerb replay;
  BenchVerb bench;
  BenchHuntVerb bench_hunt;
  BenchLiveVerb bench_live;
  BenchGroupsVerb bench_groups;
  ChosenVerb chosen;
  ClientVerbs clients{chosen};
};

void add_compare(CLI::App& app, Verbs& verbs) {
  CLI::App& compare =
      *app.add_subcommand("compare", "Run several scenarios with the same seeds, side by side");
  add_scenarios(compare, "SCENARIO", verbs.compare.scenarios, "Scenario files").required();
  CLI::Option& seed =
      add_seed(compare, verbs.compare.seed, "Seed; by default that of the first scenario");
  compare
      .add_option("--seeds", verbs.compare.seeds,
                  "Seeds from..to: 1..20; shows the median and the worst")
      ->excludes(&seed);
  add_jobs(compare, verbs.compare.jobs);
  add_memory(compare);
  add_settings(compare, verbs.compare.settings);
  compare
      .add_option(
          "--vary", verbs.compare.vary,
          "A config with several values, side by side: NAME=VALUE,VALUE. Values with commas "
          "as JSON: NAME=[\"a,b\",\"c\"]")
      ->type_name("NAME=VALUE,...")
      ->allow_extra_args(false);
  compare
      .add_flag("--each-alone", verbs.compare.each_alone,
                "With several --vary: one change at a time, against the first value of each")
      ->needs("--vary");
  add_json(compare, verbs.compare.format);
  compare.add_flag_callback(
      "--csv", [&verbs] { verbs.compare.format = Format::kCsv; },
      "Print a line for each count and variant");
  compare.add_flag_callback(
      "--html", [&verbs] { verbs.compare.format = Format::kHtml; },
      "Print a self-contained HTML page with plots");
  compare.parse_complete_callback([&compare] {
    if (compare.count("--json") + compare.count("--csv") + compare.count("--html") < 2) return;
    complain(compare.count("--html") > 0
                 ? "compare: note: only one format is printed, that of --html"
                 : "compare: note: only one format is printed, that of --csv");
  });
  add_kafka_to_compare(compare, verbs.compare, verbs.chosen);
}

void add_serve_metadata(CLI::App& serve, ServeVerb& verb) {
  serve
      .add_option("--metadata", verb.metadata,
                  "The control plane: kraft (default), or zookeeper with a ZooKeeper server in "
                  "this process")
      ->transform(CLI::IsMember({"kraft", "zookeeper"}, CLI::ignore_case));
  serve
      .add_option("--zookeeper-port", verb.zookeeper_port,
                  "Port of that server; by default 2181 with --port 9092, else any free one")
      ->check(CLI::Range(0, 65'535));
}

// As from a shell variable that is not set.
auto warn_if_empty(std::string_view warning) {
  return [warning](const std::string& value) {
    if (value.empty()) complain(warning);
  };
}

void add_serve(CLI::App& app, Verbs& verbs) {
  CLI::App& serve = *app.add_subcommand("serve", "Run a live cluster on real sockets");
  CLI::Option& brokers =
      *serve
           .add_option("--brokers", verbs.serve.brokers,
                       "Number of nodes in this process; each is broker and controller")
           ->check(CLI::Range(1, 100))
           ->capture_default_str();
  CLI::Option& port =
      *serve.add_option("--port", verbs.serve.port, "Port of the first broker; 0: any free ports")
           ->check(CLI::Range(0, 65'535))
           ->capture_default_str();
  serve
      .add_option("--data", verbs.serve.data,
                  "Data directory; by default a temporary one, removed at the end")
      ->each(warn_if_empty("warning: --data is empty, so it is ignored"));
  add_serve_metadata(serve, verbs.serve);
  CLI::Option& config =
      *serve
           .add_option("--config", verbs.serve.configs,
                       "Run one node from a server.properties file; may be repeated")
           ->each(warn_if_empty("warning: --config is empty, so it is ignored"))
           ->allow_extra_args(false);
  serve.add_flag("--env", verbs.serve.environment,
                 "Run one node from the KAFKA_... variables of Kafka's container image");
  serve
      .add_option("--security", verbs.serve.security,
                  "Secure all listeners with a generated CA and user")
      ->check(CLI::IsMember({"sasl-ssl", "sasl", "ssl", "mtls"}));
  serve
      .add_option("--add-scram", verbs.serve.scram,
                  "A user of a new cluster: SCRAM-SHA-256=[name=N,password=P]; may be repeated")
      ->allow_extra_args(false);
  serve.add_option("--node", verbs.serve.node, "The node.id, if the file does not set it")
      ->check(CLI::Range(0, 2'147'483'647));
  serve.add_option("--set", verbs.serve.settings, "NAME=VALUE of a server config; may be repeated")
      ->allow_extra_args(false);
  serve
      .add_option("--first-sequence", verbs.serve.first_sequence,
                  "First sequence number that an empty partition accepts: any (Kafka 4.0 to 4.4) "
                  "or zero (4.5)")
      ->check(CLI::IsMember({"any", "zero"}))
      ->capture_default_str();
  serve
      .add_option("--record", verbs.serve.record,
                  "Record every node's inputs in this directory, for `replay`")
      ->each(warn_if_empty("warning: --record is empty, so nothing is recorded"));
  serve.add_flag("--view", verbs.serve.view, "Show the cluster and all its events in the viewer");
  CLI::Option* metrics =
      serve.add_option("--metrics-port", verbs.serve.metrics_port,
                       "Serve /metrics for Prometheus at this port; 0: any free one");
  serve
      .add_option("--metrics-host", verbs.serve.metrics_host,
                  "The address at which /metrics is served")
      ->needs(metrics)
      ->capture_default_str();
  add_rest_port(serve, verbs.serve.rest);
  config.excludes(&brokers)->excludes(&port);
  add_json(serve, verbs.serve.format);
  serve.callback([&verbs, &brokers, &port] {
    for (const CLI::Option* other : {&brokers, &port}) {
      if (verbs.serve.environment && other->count() > 0) {
        throw CLI::ExcludesError("--env", other->get_name());
      }
    }
    verbs.chosen = [&verbs] { return logarium::cli::serve(verbs.serve); };
  });
}

void add_scenario(CLI::App& app, Verbs& verbs) {
  CLI::App& scenario =
      *app.add_subcommand("scenario", "List, validate, explain, export and import scenario files");
  scenario.require_subcommand(1);
  const auto add = [&](const char* name, const char* help, ScenarioVerb::What what) -> CLI::App& {
    CLI::App& verb = *scenario.add_subcommand(name, help);
    verb.callback([&verbs, what] {
      verbs.scenario.what = what;
      verbs.chosen = [&verbs] { return logarium::cli::scenario(verbs.scenario); };
    });
    return verb;
  };
  CLI::App& list = add("list", "List the scenarios below a folder", ScenarioVerb::What::kList);
  add_scenarios(list, "FOLDER", verbs.scenario.paths, "Folders; by default scenarios");
  add_json(list, verbs.scenario.format);
  const auto add_files = [&](CLI::App& verb) {
    add_scenarios(verb, "FILE", verbs.scenario.paths, "Scenario files").required();
  };
  add_files(add("validate", "Check scenario files", ScenarioVerb::What::kValidate));
  add_files(add("explain", "Describe a scenario in plain text", ScenarioVerb::What::kExplain));
  add("schema", "Print the JSON Schema of scenario files", ScenarioVerb::What::kSchema);
  CLI::App& exported =
      add("export", "Print a scenario with its random values drawn", ScenarioVerb::What::kExport);
  add_files(exported);
  add_seed(exported, verbs.scenario.seed, "Seed; by default the scenario's", kWrittenSeedMax);
  add_import(scenario, verbs.chosen);
}

void add_documents(CLI::App& app, Verbs& verbs) {
  CLI::App& rules = *app.add_subcommand("rules", "List the protocol's rules");
  add_json(rules, verbs.rules.format);
  rules.callback(
      [&verbs] { verbs.chosen = [&verbs] { return logarium::cli::rules(verbs.rules); }; });

  CLI::App& marks = *app.add_subcommand("marks", "List the rare situations that the engine marks");
  add_json(marks, verbs.marks.format);
  marks.callback(
      [&verbs] { verbs.chosen = [&verbs] { return logarium::cli::marks(verbs.marks); }; });

  CLI::App& configs = *app.add_subcommand("configs", "List Kafka's configs and their effect here");
  configs.add_option("TEXT", verbs.configs.part, "List only configs whose name contains this text");
  add_json(configs, verbs.configs.format);
  configs.callback(
      [&verbs] { verbs.chosen = [&verbs] { return logarium::cli::configs(verbs.configs); }; });

  CLI::App& properties = *app.add_subcommand(
      "properties", "List the properties (invariants) that every run is checked against");
  CLI::Option& prove = *properties.add_flag(
      "--prove", verbs.properties.prove,
      "Check that each property's scenario violates it with its rules off and passes with them on");
  properties.add_option("ID", verbs.properties.ids, "Prove these only")->needs(&prove);
  properties.add_option("--scenarios", verbs.properties.folder, "Folder of the scenarios")
      ->needs(&prove)
      ->capture_default_str();
  properties.add_option("--jobs", verbs.properties.jobs, "Worker processes; 0: one per CPU")
      ->check(CLI::Range(0, 1024))
      ->needs(&prove);
  properties
      .add_flag("--excuses", verbs.properties.excuses,
                "List the reasons for which a property may be excused")
      ->excludes(&prove);
  add_json(properties, verbs.properties.format);
  properties.callback([&verbs] {
    verbs.chosen = [&verbs] { return logarium::cli::properties(verbs.properties); };
  });

  CLI::App& protocol = *app.add_subcommand("protocol", "Describe the wire messages");
  protocol.add_option("API", verbs.protocol.api, "Name or key; by default all");
  add_json(protocol, verbs.protocol.format);
  protocol.callback(
      [&verbs] { verbs.chosen = [&verbs] { return logarium::cli::protocol(verbs.protocol); }; });
}

void add_trace(CLI::App& app, Verbs& verbs) {
  CLI::App& trace = *app.add_subcommand("trace", "Inspect run files");
  trace.require_subcommand(1);
  const auto add = [&](const char* name, const char* help, TraceVerb::What what) -> CLI::App& {
    CLI::App& verb = *trace.add_subcommand(name, help);
    verb.add_option("FILE", verbs.trace.file, "Run file")->required();
    verb.callback([&verbs, what] {
      verbs.trace.what = what;
      verbs.chosen = [&verbs] { return logarium::cli::trace(verbs.trace); };
    });
    return verb;
  };
  add_json(add("info", "Print a summary of a run file", TraceVerb::What::kInfo),
           verbs.trace.format);
  CLI::App& show =
      add("show", "Print the cluster's state at one event or time", TraceVerb::What::kShow);
  show.add_option(
      "--at", verbs.trace.at,
      "Event (8412), time (12.48s), or a scenario's time (+12.48s after ready); by default "
      "the end");
  show.add_flag("--exact", verbs.trace.exact,
                "Also print the event's full effects, by running the scenario again");
  add_json(show, verbs.trace.format);
  add("export", "Write a run file's events as rows of a SQLite database", TraceVerb::What::kExport)
      .add_option("--out", verbs.trace.out, "Database to write")
      ->required();
}

// The viewer has options of its own, --help among them.
void add_view(CLI::App& app, Verbs& verbs) {
  CLI::App& view =
      *app.add_subcommand("view", "Open a run file or a running scenario in the viewer");
  view.set_help_flag();
  view.prefix_command();
  view.callback([&view, &verbs] {
    verbs.view.arguments = view.remaining();
    verbs.chosen = [&verbs] { return logarium::cli::view(verbs.view); };
  });
}

void add_replay(CLI::App& app, Verbs& verbs) {
  CLI::App& replay = *app.add_subcommand("replay", "Replay a recording of live nodes");
  replay.add_option("RECORDING", verbs.replay.directory, "Directory that serve --record wrote")
      ->required();
  replay
      .add_option("--rules-off", verbs.replay.rules_off,
                  "Protocol rules to switch off in the replay")
      ->delimiter(',');
  add_json(replay, verbs.replay.format);
  replay.callback(
      [&verbs] { verbs.chosen = [&verbs] { return logarium::cli::replay(verbs.replay); }; });
}

void add_bench(CLI::App& app, Verbs& verbs) {
  CLI::App& bench =
      *app.add_subcommand("bench", "Benchmark the program against its performance goals");
  bench.add_option("GOAL", verbs.bench.goals, "G1, G2, G4, G5, G6; by default all");
  add_json(bench, verbs.bench.format);
  CLI::App& live = *bench.add_subcommand(
      "live", "Benchmark a live cluster against others (librdkafka's mock cluster, kfake, Kafka)");
  live.add_option("--rounds", verbs.bench_live.rounds, "Alternating runs; medians are shown")
      ->check(CLI::Range(1, 1000))
      ->capture_default_str();
  live.add_option("--scale", verbs.bench_live.scale, "Number of records, in percent of the default")
      ->check(CLI::Range(1, 10'000))
      ->capture_default_str();
  live.add_option("--peers", verbs.bench_live.peers,
                  "mock, kfake, kafka (by default these), logarium-tls, kafka-tls")
      ->delimiter(',');
  add_json(live, verbs.bench_live.format);
  CLI::App& groups = *bench.add_subcommand(
      "groups", "Measure a large consumer group, compared with Apache Kafka if that is installed");
  const auto add_count = [&groups](const char* name, int& count, const char* help) {
    groups.add_option(name, count, help)->check(CLI::Range(1, 100'000))->capture_default_str();
  };
  add_count("--members", verbs.bench_groups.members, "Members of the group");
  add_count("--partitions", verbs.bench_groups.partitions, "Partitions that they share");
  groups.add_option("--rounds", verbs.bench_groups.rounds, "Alternating runs; medians are shown")
      ->check(CLI::Range(1, 1000))
      ->capture_default_str();
  add_json(groups, verbs.bench_groups.format);
  CLI::App& hunt = *bench.add_subcommand(
      "hunt", "Switch each protocol rule off, and measure how soon a sweep detects it");
  hunt.add_option("RULE", verbs.bench_hunt.rules, "Names of rules; by default all");
  hunt.add_option("--scenarios", verbs.bench_hunt.folder, "Folder of the scenarios to sweep")
      ->capture_default_str();
  hunt.add_option("--seconds", verbs.bench_hunt.seconds, "CPU time for each rule")
      ->check(CLI::Range(0.1, 1e6))
      ->capture_default_str();
  add_jobs(hunt, verbs.bench_hunt.jobs);
  add_memory(hunt);
  add_json(hunt, verbs.bench_hunt.format);
  bench.callback([&verbs, &live, &groups, &hunt] {
    verbs.chosen = [&verbs, &live, &groups, &hunt] {
      if (hunt.parsed()) return logarium::cli::bench_hunt(verbs.bench_hunt);
      if (groups.parsed()) return logarium::cli::bench_groups(verbs.bench_groups);
      return live.parsed() ? logarium::cli::bench_live(verbs.bench_live)
                           : logarium::cli::bench(verbs.bench);
    };
  });
}

// Takes "-- COMMAND..." off the end of the arguments of `lab`; none of it is an option of ours.
std::vector<std::string> take_lab_command(int& argc, char** argv) {
  if (argc < 2 || std::string_view(argv[1]) != "lab") return {};
  char** const end = argv + argc;
  char** const dashes = std::find(argv, end, std::string_view("--"));
  if (dashes == end) return {};
  argc = static_cast<int>(dashes - argv);
  return {dashes + 1, end};
}

void add_commands(CLI::App& app, Verbs& verbs, const std::vector<std::string>& command) {
  verbs.run.first_difference = logarium::explore::first_difference;
  add_run(app, verbs.run, verbs.chosen);
  add_kafka_to_run(*app.get_subcommand("run"), verbs.run, verbs.chosen);
  add_sweep(app, verbs.chosen);
  add_shrink(app, verbs.chosen);
  add_compare(app, verbs);
  add_drill(app, verbs.chosen);
  add_diff(app, verbs.chosen);
  add_serve(app, verbs);
  add_zookeeper(app, verbs.chosen);
  add_lab(app, verbs.chosen, command);
  add_client_commands(app, verbs.clients);
  add_rest(app, verbs.chosen);
  add_scenario(app, verbs);
  add_documents(app, verbs);
  add_trace(app, verbs);
  add_view(app, verbs);
  add_replay(app, verbs);
  add_bench(app, verbs);
}

}  // namespace

int main(int argc, char** argv) {
  const std::vector<std::string> command = take_lab_command(argc, argv);
  Verbs verbs;
  return run_program(argc, argv, verbs.chosen,
                     [&](CLI::App& app) { add_commands(app, verbs, command); });
}
