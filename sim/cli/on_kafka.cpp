#include "sim/cli/on_kafka.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>
#include <optional>

#include "sim/command/chosen_model.hpp"
#include "sim/command/interrupt.hpp"
#include "sim/command/output.hpp"
#include "sim/explore/sweep.hpp"
#include "sim/judge/judge.hpp"
#include "sim/kafka/figures.hpp"
#include "sim/kafka/real_time.hpp"
#include "sim/kafka/support.hpp"
#include "sim/lab/lab.hpp"

namespace logarium::cli {
namespace {

constexpr std::uint64_t kPredictionsMax = 1000;
// That of a broker's pings to ZooKeeper; heartbeats have a shorter one.
constexpr Duration kLongestPeriod = seconds(6);
constexpr Duration kFaultLateness = milliseconds(50);

bool chose(const std::vector<std::string>& words, std::string_view word) {
  return std::ranges::count(words, word) > 0;
}

Result<kafka::ClusterOptions> kafka_of(const KafkaChoice& choice) {
  if (!choice.data.empty() && !chose(choice.on, "kafka"))
    return Error{"--kafka-data requires --on kafka"};
  if (!choice.needs_java()) return Error{"--kafka-home requires --on kafka or --clients java"};
  if (choice.home.empty()) {
    return Error{
        "--kafka-home DIR is required: a distribution of Apache Kafka, or a folder of its jars; "
        "docs/how-to/run-on-kafka.md says how to get them"};
  }
  std::error_code error;
  if (std::filesystem::exists(choice.data, error) &&
      !(std::filesystem::is_directory(choice.data, error) &&
        std::filesystem::is_empty(choice.data, error)))
    return Error{"--kafka-data " + shell_word(choice.data) + ": expected a new or empty folder"};
  Result<kafka::Installation> installation = kafka::Installation::find(choice.home);
  if (!installation) return installation.error();
  return kafka::ClusterOptions{std::move(installation).value(), "", choice.data};
}

// The scenario is refused first, so that this needs no Java.
Result<> make_possible(const std::vector<std::string>& impossible, const std::string& scenario,
                       const std::string& how, kafka::ClusterOptions& kafka) {
  if (!impossible.empty()) {
    std::string text = fmt::format("{} cannot run {}:", scenario, how);
    for (const std::string& line : impossible) text += "\n  " + line;
    return Error{text};
  }
  const Result<std::string> java = kafka::find_java();
  if (!java) return java.error();
  kafka.java = java.value();
  return Ok{};
}

std::string real_parts(const kafka::RealTime& how) {
  return fmt::format("{}{}{}", how.servers ? "on " + how.kafka.installation.name() : "",
                     how.servers && how.clients ? " " : "", how.clients ? "with Java clients" : "");
}

Result<> make_possible(const scenario::Plan& plan, kafka::RealTime& how) {
  if (plan.model.sample > 1) {
    return Error{"real clients and servers cannot be sampled; add --sample 1 for the full rates"};
  }
  return make_possible(kafka::impossible_in(plan, how), plan.model.name, real_parts(how),
                       how.kafka);
}

ExitCode ended_with(std::string_view verb, ExitCode code, const Error& error) {
  complain(fmt::format("{}: {}", verb, error.message));
  return code;
}

Result<run::Outcome> run_announced(std::string_view verb, const scenario::PlanRef& plan,
                                   const kafka::RealTime& how) {
  complain(fmt::format("{}: {} with seed {} runs {}, for at least {} of real time", verb,
                       plan->model.name, plan->seed, real_parts(how), to_string(plan->chaos)));
  return kafka::run_in_real_time(plan, how);
}

scenario::PlanRef plan_with_seed(const scenario::Model& model, std::uint64_t seed) {
  return std::make_shared<const scenario::Plan>(scenario::resolve(model, seed));
}

// On real servers the periodic timers have any phase when the scenario begins, and a fault comes
// a little late. In the simulator both would be nearly the same with every seed.
scenario::PlanRef plan_with_any_phase(const scenario::Model& model, std::uint64_t seed) {
  scenario::Plan plan = scenario::resolve(model, seed);
  Random random = Random(seed).derive("phase");
  const Duration begin = random.between(Duration{}, kLongestPeriod);
  const Duration late = begin + random.between(Duration{}, kFaultLateness);
  for (scenario::Client& client : plan.model.clients)
    client.start = scenario::Number::of(client.start.duration() + begin);
  for (scenario::Fault& fault : plan.model.faults) {
    if (fault.at) fault.at = scenario::Number::of(fault.at->duration() + late);
  }
  plan.chaos = plan.chaos + late;
  return std::make_shared<const scenario::Plan>(std::move(plan));
}

// Raises `code` to that of the worst run.
Result<kafka::Column> measure_column(const scenario::Model& model, kafka::RealTime how,
                                     explore::SeedRange seeds, std::uint32_t runs, ExitCode& code) {
  const bool real = how.servers || how.clients;
  kafka::Column column{how.servers ? how.kafka.installation.name() : "simulator",
                       how.clients ? "java" : "simulated",
                       {}};
  for (std::uint64_t i = 0; i < (real ? runs : seeds.size()); ++i) {
    const scenario::PlanRef plan =
        (real ? plan_with_seed : plan_with_any_phase)(model, seeds.first + i);
    kafka::Meter meter;
    const auto add = [&](const run::Outcome& outcome) {
      column.runs.push_back(meter.measure(outcome));
      if (!outcome.as_expected && code != ExitCode::kNotAsExpected) code = exit_code_of(outcome);
    };
    if (real) {
      how.before_start = [&meter](run::Run& run) { meter.watch(run); };
      const Result<run::Outcome> outcome = run_announced("compare", plan, how);
      if (!outcome) return outcome.error();
      add(outcome.value());
      continue;
    }
    run::Run simulated(plan);
    meter.watch(simulated);
    simulated.to_end();
    add(run::judge(simulated));
  }
  return column;
}

Result<std::vector<kafka::RealTime>> columns_wanted(const scenario::Model& model,
                                                    std::uint64_t seed, const KafkaChoice& choice) {
  Result<kafka::ClusterOptions> kafka = kafka::ClusterOptions{};
  if (choice.given()) kafka = kafka_of(choice);
  if (!kafka) return kafka.error();
  std::vector<kafka::RealTime> all;
  for (const std::string_view on : {"simulator", "kafka"}) {
    for (const std::string_view clients : {"simulated", "java"}) {
      if (!chose(choice.on, on) || !chose(choice.clients, clients)) continue;
      kafka::RealTime& how =
          all.emplace_back(kafka::RealTime{kafka.value(), on == "kafka", clients == "java"});
      for (std::uint32_t i = 0; i < choice.runs && (how.servers || how.clients); ++i) {
        const Result<> possible = make_possible(*plan_with_seed(model, seed + i), how);
        if (!possible) return possible.error();
      }
    }
  }
  return all;
}

Result<explore::SeedRange> seeds_to_compare(const CompareVerb& verb, const scenario::Model& model) {
  const std::uint64_t seed = verb.seed.value_or(static_cast<std::uint64_t>(model.seed));
  if (verb.seeds.empty()) return explore::SeedRange{seed, seed};
  const std::optional<explore::SeedRange> seeds = explore::parse_seeds(verb.seeds);
  if (seeds && seeds->size() <= kPredictionsMax) return *seeds;
  return Error{fmt::format("--seeds {}: expected a range such as 1..20, of at most {} seeds",
                           verb.seeds, kPredictionsMax)};
}

void adopt_start_time(const std::vector<kafka::Column>& columns, scenario::Model& model) {
  const std::optional<Duration> measured = kafka::measured_start_time(columns);
  if (!measured || model.cluster.start_time.greatest() > 0) return;
  model.cluster.start_time = scenario::Number::of(*measured);
  complain(
      fmt::format("compare: the simulator runs with \"start time\": \"{}ms\", as measured on Kafka",
                  measured->whole_ms()));
}

}  // namespace

bool KafkaChoice::needs_java() const { return chose(on, "kafka") || chose(clients, "java"); }

ExitCode run_on_kafka(RunVerb verb, const KafkaChoice& choice) {
  const auto refuse = [](const Error& error) {
    return ended_with("run", ExitCode::kBadInput, error);
  };
  const Result<kafka::ClusterOptions> kafka = kafka_of(choice);
  if (!kafka) return refuse(kafka.error());
  const kafka::RealTime wanted{.kafka = kafka.value(),
                               .servers = chose(choice.on, "kafka"),
                               .clients = chose(choice.clients, "java"),
                               .record = verb.record,
                               .plots = !verb.html.empty()};
  if (verb.verify || verb.explains() || verb.wire)
    return refuse(
        {"--verify, --explain, --explain-faults and --wire need a run that is all simulated"});
  if (wanted.clients && !verb.record.empty()) return refuse({"--record needs simulated clients"});
  verb.elsewhere_arguments =
      fmt::format("{}{} --kafka-home {}", wanted.servers ? " --on kafka" : "",
                  wanted.clients ? " --clients java" : "", shell_word(choice.home));
  verb.elsewhere = [&](const scenario::PlanRef& plan,
                       const std::string& text) -> RunVerb::Elsewhere {
    kafka::RealTime how = wanted;
    how.scenario_text = text;
    // While the servers start, there is nothing to report, and Ctrl-C ends the program.
    std::optional<Interrupt> interrupt;
    how.interrupted = [&interrupt] {
      if (!interrupt) interrupt.emplace();
      return Interrupt::asked();
    };
    if (const Result<> possible = make_possible(*plan, how); !possible)
      return refuse(possible.error());
    Result<run::Outcome> outcome = run_announced("run", plan, how);
    if (!outcome) return ended_with("run", ExitCode::kOwnFailure, outcome.error());
    return std::move(outcome).value();
  };
  return run(verb);
}

ExitCode compare_on_kafka(const CompareVerb& verb, const KafkaChoice& choice) {
  const auto refuse = [](const Error& error) {
    return ended_with("compare", ExitCode::kBadInput, error);
  };
  const bool plain = verb.format == Format::kText || verb.format == Format::kJson;
  if (verb.scenarios.size() != 1 || !verb.vary.empty() || !plain)
    return refuse({"--on and --clients take one scenario, and not --vary, --csv or --html"});
  const std::optional<scenario::Model> model =
      chosen_model({"compare", verb.scenarios.front(), verb.settings});
  if (!model) return ExitCode::kBadInput;
  const Result<explore::SeedRange> seeds = seeds_to_compare(verb, *model);
  if (!seeds) return refuse(seeds.error());
  const auto wanted = columns_wanted(*model, seeds.value().first, choice);
  if (!wanted) return refuse(wanted.error());
  // Kafka runs first, since the simulator needs to know how long its servers take to start.
  std::vector<kafka::Column> columns;
  ExitCode code = ExitCode::kAsExpected;
  scenario::Model timed = *model;
  for (auto how = wanted.value().rbegin(); how != wanted.value().rend(); ++how) {
    if (!how->servers) adopt_start_time(columns, timed);
    Result<kafka::Column> column = measure_column(timed, *how, seeds.value(), choice.runs, code);
    if (!column) return ended_with("compare", ExitCode::kOwnFailure, column.error());
    columns.insert(columns.begin(), std::move(column).value());
  }
  const bool printed = print(verb.format == Format::kJson ? kafka::to_json(model->name, columns)
                                                          : kafka::to_text(model->name, columns));
  return printed ? code : ExitCode::kOwnFailure;
}

Result<> put_lab_on_kafka(lab::LabOptions& options, const KafkaChoice& choice) {
  Result<kafka::ClusterOptions> kafka = kafka_of(choice);
  if (!kafka) return kafka.error();
  if (!options.record.empty()) return Error{"--record needs simulated servers"};
  const kafka::Installation& installation = kafka.value().installation;
  const Result<> possible =
      make_possible(kafka::impossible_in(*options.plan, installation), options.plan->model.name,
                    "on " + installation.name(), kafka.value());
  kafka.value().real_clients = true;
  if (possible) options.servers = kafka::kafka_servers(kafka.value());
  return possible;
}

}  // namespace logarium::cli
