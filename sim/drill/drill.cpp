#include "sim/drill/drill.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <set>
#include <tuple>
#include <utility>

#include "engine/config/client_config.hpp"
#include "engine/config/value_text.hpp"
#include "engine/group/coordinator.hpp"
#include "engine/metadata/partition.hpp"
#include "engine/txn/records.hpp"
#include "sim/experiments/experiments.hpp"
#include "sim/explore/pool.hpp"
#include "sim/scenario/clients.hpp"
#include "sim/scenario/config_names.hpp"
#include "sim/scenario/sample.hpp"
#include "sim/scenario/sample_resolution.hpp"
#include "sim/scenario/scenario_file.hpp"
#include "sim/scenario/servers.hpp"
#include "sim/scenario/target.hpp"

namespace logarium::drill {
namespace {

constexpr std::int64_t kNoiseMs = 1000;

struct DrillJob {
  std::size_t failure = 0;
  bool fixed = false;  // with the topics at risk fixed
  Wanted wanted;
  Duration extended_to = {};
};

// By job; those that did not run are missing.
std::map<std::size_t, Measured> run_round(const Drill& drill, const std::vector<DrillJob>& jobs,
                                          std::string_view round, const DrillOptions& options) {
  std::uint64_t given = 0;
  const explore::NextNumber next = [&]() -> std::optional<std::uint64_t> {
    if (given == jobs.size() || (options.stop && options.stop())) return std::nullopt;
    return given++;
  };
  const auto work = [&](std::uint64_t number) {
    const DrillJob& job = jobs[number];
    const Failure& failure = drill.failures[job.failure];
    const scenario::Model model =
        with_failure(job.fixed ? drill.risks.fixed : drill.steady,
                     job.extended_to.ns > 0 ? lasting(failure, job.extended_to) : failure);
    return to_result(measure(model, drill.seed, drill.layout, failure.warm_up, job.wanted), number);
  };
  std::map<std::size_t, Measured> out;
  if (options.progress && !jobs.empty()) options.progress(round, 0, jobs.size());
  static_cast<void>(explore::run_jobs(next, options.jobs, work, [&](const auto& result) {
    out[result.seed] = from_result(result);
    if (options.progress) options.progress(round, out.size(), jobs.size());
  }));
  return out;
}

// Loss comes first, and a run that says nothing is not ranked as harmless.
auto severity(const Measured& one) {
  std::int64_t missed = 0;  // the counts overlap
  for (const char* name : kMissed) {
    if (one.records.contains(name)) missed = std::max(missed, one.records.at(name));
  }
  return std::tuple(one.all.lost, one.verdict == run::Verdict::kFail, missed,
                    one.verdict == run::Verdict::kInconclusive, one.failed, one.outage_ms,
                    one.all.commits_ms, one.p99_write_ms);
}

ClientImpact impact_on(const Measured& measured, const std::string& topic) {
  const auto found = measured.topics.find(topic);
  return found == measured.topics.end() ? ClientImpact{} : found->second;
}

// Whether the failure can show the topic's risk. One that takes no broker's power hits one at a
// time.
bool exposes(const Failure& failure, const Layout& layout, const Layout::Topic& topic) {
  if (failure.kind == "consumer" || failure.kind == "disk" || failure.kind == kNoFailure)
    return false;
  if (!failure.without_power.empty()) return topic.is_unavailable_without(failure.without_power);
  return std::ranges::any_of(layout.brokers, [&topic](const auto& broker) {
    return topic.is_unavailable_without({broker.first});
  });
}

// For each topic with a fix that a failure hit.
std::map<std::string, Findings::FixTest> fixes_to_test(const Drill& drill,
                                                       const Findings& findings) {
  std::map<std::string, Findings::FixTest> out;
  for (const Risk& risk : drill.risks.topics) {
    Findings::FixTest worst;
    // No placement of replicas shortens a wait for the quorum, so other failures show more. So do
    // those that the fixed topic withstands.
    const auto rank = [&](std::size_t failure, const ClientImpact& impact, std::int64_t more_ms) {
      const bool shows = impact.longest_ms() > 0 && !drill.failures[failure].loses_quorum;
      const bool withstood = (shows || impact.missing() > 0) &&
                             !exposes(drill.failures[failure], drill.layout, risk.fixed);
      return std::tuple(withstood, impact.missing(), shows, impact.longest_ms() + more_ms);
    };
    for (const Findings::Row& row : findings.rows) {
      if (!exposes(drill.failures[row.failure], drill.layout, drill.layout.topics.at(risk.topic)))
        continue;
      const ClientImpact impact = impact_on(row.measured, risk.topic);
      // Of about equal waits, that of the worst failure counts.
      const std::int64_t noise = worst.before.longest_ms() > 0 ? kNoiseMs : 0;
      if (rank(row.failure, impact, 0) > rank(worst.failure, worst.before, noise)) {
        worst = {row.failure, impact, {}, {}};
      }
    }
    const bool hit = worst.before.missing() > 0 || worst.before.longest_ms() > 0;
    if (hit && !risk.fix.empty()) out[risk.topic] = worst;
  }
  return out;
}

// Each setting is tested once, in the failure in which it had its greatest part.
std::vector<DrillJob> settings_to_test(const Findings& findings) {
  std::map<std::string, std::pair<std::int64_t, std::size_t>> greatest;
  for (const Findings::Row& row : findings.rows) {
    for (const auto& [setting, ms] : row.measured.settings) {
      if (ms > greatest[setting].first) greatest[setting] = {ms, row.failure};
    }
  }
  std::map<std::size_t, std::vector<std::string>> by_failure;
  for (const auto& [setting, claim] : greatest) by_failure[claim.second].push_back(setting);
  std::vector<DrillJob> out;
  for (auto& [failure, settings] : by_failure)
    out.push_back({failure, false, {std::move(settings)}});
  return out;
}

// With those whose other value the trial changes in the same direction.
std::vector<std::string> owners_of(const Trial& trial, const Findings& findings) {
  const std::optional<std::int64_t> from = whole_number(trial.from), to = whole_number(trial.to);
  std::set<std::string> out;
  for (const Findings::Row& row : findings.rows) {
    if (!row.measured.owners.contains(trial.setting)) continue;
    for (const auto& [value, owners] : row.measured.owners.at(trial.setting)) {
      const std::optional<std::int64_t> own = whole_number(value);
      const bool alike = own && from && to && own != to && (own < to) == (from < to);
      if (value == trial.from) {
        out.insert(owners.begin(), owners.end());
      } else if (alike) {
        for (const std::string& owner : owners)
          out.insert(fmt::format("{} (now {})", owner, value));
      }
    }
  }
  return {out.begin(), out.end()};
}

void add_fixed_run(const Drill& drill, const Risk& risk, const Measured& measured,
                   Findings::FixTest& test) {
  test.after = impact_on(measured, risk.topic);
  // The transactions that waited for an internal topic may now wait for something else.
  if (const ClientImpact& other = measured.transactions;
      test.before.stalls_transactions && other.commits_ms > test.after.commits_ms) {
    test.after.commits_ms = other.commits_ms;
    test.after.cause = other.cause;
  }
  test.loses_all_replicas = risk.fixed.depends_on(drill.failures[test.failure].without_power);
  // A run that ends with an explained loss has still measured its waits.
  if (measured.verdict != run::Verdict::kPass && measured.all.lost == 0 &&
      !measured.may_miss_loss) {
    test.problem = measured.reason;
  } else if (test.after.lost == 0 && measured.possible_losses.contains(risk.topic)) {
    test.problem = measured.possible_losses.at(risk.topic);
  }
  if (test.problem.empty() && drill.failures[test.failure].loses_quorum && !test.helps() &&
      test.after.lost <= test.before.lost)
    test.problem = "no leader or ISR can change without the quorum, so fix that first";
  const Findings::FixTest::Waits waits = test.waits();
  if (test.problem.empty() && test.after.missing() == test.before.missing()) {
    test.problem = scenario::too_coarse_for(drill.steady, risk.topic,
                                            milliseconds(waits.before_ms - waits.after_ms));
  }
}

// However well a topic is replicated, clients wait for a lost broker until its session and their
// requests time out. A fix can show its gain only in a failure that lasts much longer. A client may
// try several lost brokers in turn, and an application that writes and reads waits for both.
Duration length_to_show_gain(const scenario::Model& model, std::int64_t lost_brokers = 1) {
  const auto value = [](const scenario::ConfigMap& config, const char* name) {
    return milliseconds(scenario::config_number(config, name, 0));
  };
  Duration timeout = std::max(value(model.cluster.config, "broker.session.timeout.ms"),
                              value(model.cluster.config, "zookeeper.session.timeout.ms"));
  bool in_turn = lost_brokers > 1;
  for (const scenario::Client& client : model.clients) {
    in_turn = in_turn || client.kind == scenario::ClientKind::kCopier ||
              scenario::is_transactional(client);
    timeout = std::max({timeout, value(client.config, "request.timeout.ms"),
                        value(client.producer_config, "request.timeout.ms")});
  }
  return std::max(timeout, milliseconds(ClientConfig{}.request_timeout_ms)) * (in_turn ? 4 : 2);
}

bool is_shorter(const Failure& failure, Duration length) {
  return failure.lasts.ns > 0 && failure.lasts < length;
}

// Whether the wait has become shorter by about as much as the timer. No longer failure adds to
// that.
bool has_full_effect(const Trial& trial) {
  if (!trial.setting.ends_with(".ms")) return false;
  const std::int64_t change = std::stoll(trial.from) - std::stoll(trial.to);
  return change > 0 && (trial.before_ms - trial.after_ms) * 10 >= change * 9;
}

// Repeats the tests of fixes that showed no gain in a shorter failure.
void extend_fix_tests(const Drill& drill, const DrillOptions& options, Findings& findings) {
  const bool has_copier = std::ranges::contains(drill.steady.clients, scenario::ClientKind::kCopier,
                                                &scenario::Client::kind);
  const auto length = [&](std::size_t index) {
    const Failure& failure = drill.failures[index];
    // A copier has nothing to commit while the producers of its input wait.
    const auto row = std::ranges::find(findings.rows, index, &Findings::Row::failure);
    const Duration idle =
        milliseconds(row == findings.rows.end() ? 0 : row->measured.all.writes_ms);
    return length_to_show_gain(drill.steady, std::ssize(failure.without_power)) +
           (has_copier && idle * 2 > failure.lasts && idle < failure.lasts
                ? seconds(idle.whole_ms() / 1000)
                : Duration{});
  };
  std::vector<DrillJob> jobs;
  std::map<std::size_t, std::size_t> job_before;  // by failure; the run with the fixes follows it
  const auto too_short = [&](const Findings::FixTest& test) {
    return is_shorter(drill.failures[test.failure], length(test.failure)) && !test.helps() &&
           test.problem.empty() && test.after.lost <= test.before.lost;
  };
  for (const auto& [topic, test] : findings.fixes) {
    if (!too_short(test) || !job_before.emplace(test.failure, jobs.size()).second) continue;
    for (const bool fixed : {false, true})
      jobs.push_back({test.failure, fixed, {}, length(test.failure)});
  }
  if (jobs.empty()) return;
  const auto results = run_round(drill, jobs, "extended tests", options);
  findings.complete = results.size() == jobs.size();
  for (const Risk& risk : drill.risks.topics) {
    const auto found = findings.fixes.find(risk.topic);
    if (!findings.complete || found == findings.fixes.end() || !too_short(found->second)) continue;
    const std::size_t job = job_before.at(found->second.failure);
    Findings::FixTest test{
        jobs[job].failure, impact_on(results.at(job), risk.topic), {}, {}, jobs[job].extended_to};
    add_fixed_run(drill, risk, results.at(job + 1), test);
    if (test.problem.empty()) found->second = std::move(test);
  }
}

void test_advice(const Drill& drill, const DrillOptions& options, Findings& findings) {
  const std::map<std::string, Findings::FixTest> wanted = fixes_to_test(drill, findings);
  std::vector<DrillJob> jobs = settings_to_test(findings);
  std::set<std::size_t> failures;
  for (const auto& [topic, test] : wanted) {
    if (failures.insert(test.failure).second) jobs.push_back({test.failure, true, {}});
  }
  const auto results = run_round(drill, jobs, "tests of advice", options);
  findings.advice_tested = findings.complete = results.size() == jobs.size();
  const Duration length = length_to_show_gain(drill.steady);
  for (const auto& [number, measured] : results) {
    const DrillJob& job = jobs[number];
    for (const Trial& trial : measured.trials) {
      const bool no_gain = !trial.helps && !trial.harmful && trial.problem.empty();
      const bool in_doubt =
          no_gain && !has_full_effect(trial) && is_shorter(drill.failures[job.failure], length);
      findings.settings.push_back(
          {job.failure, trial, owners_of(trial, findings), in_doubt ? length : Duration{}});
    }
    for (const Risk& risk : drill.risks.topics) {
      const auto found = wanted.find(risk.topic);
      if (!job.fixed || found == wanted.end() || found->second.failure != job.failure) continue;
      add_fixed_run(drill, risk, measured, findings.fixes[risk.topic] = found->second);
    }
  }
  const auto gain = [](const Findings::SettingTest& one) {
    return one.trial.helps ? one.trial.before_ms - one.trial.after_ms : 0;
  };
  std::stable_sort(findings.settings.begin(), findings.settings.end(),
                   [&gain](const auto& a, const auto& b) { return gain(a) > gain(b); });
}

// Empty when a file may say this.
std::string problem_of(const scenario::Model& model) {
  const scenario::ReadResult read = scenario::read(scenario::write(model), model.name);
  return read.ok() ? "" : read.problems.front().message;
}

void note_brokers_without_rack(Drill& drill) {
  std::vector<std::int64_t> ids;
  for (const auto& [id, broker] : drill.layout.brokers) {
    if (broker.rack.empty()) ids.push_back(broker.real_id);
  }
  if (ids.empty() || ids.size() == drill.layout.brokers.size()) return;
  drill.notes.push_back(fmt::format(
      "no rack's loss or risk includes the brokers without a rack: {}", fmt::join(ids, ", ")));
}

void note_weak_acks(Drill& drill) {
  std::set<std::int64_t> acks;
  for (const scenario::Client& client : drill.steady.clients)
    acks.insert(scenario::config_number(scenario::producer_configs(client), "acks", -1));
  if (acks.contains(0))
    drill.notes.emplace_back(
        "records with acks=0 show as \"not stored\", not in \"lost\" or \"produce p99\"; "
        "in \"writes\" only once the send buffer is full");
  if (acks.contains(1)) {
    drill.notes.emplace_back(
        "with acks=1 any failure of a leader can lose acknowledged records, also where this seed "
        "lost none; use acks=all");
  }
}

void note_transactions(Drill& drill) {
  const auto has_them = [](const scenario::Client& client) {
    return scenario::transaction_duration_of(client).has_value();
  };
  if (std::ranges::none_of(drill.steady.clients, has_them)) return;
  drill.notes.emplace_back(
      "a producer sends nothing while its transaction is stalled, so \"produce p99\" lacks that "
      "wait");
}

// Without clients that need such a topic, no failure and no risk shows how it would be created.
void note_unused_internal_topics(Drill& drill) {
  const scenario::ConfigMap& config = drill.steady.cluster.config;
  const auto add = [&](std::string_view topic, const char* name, const char* min_name,
                       std::int64_t usual_min, std::string_view users) {
    const std::int64_t min_isr = scenario::config_number(config, min_name, usual_min);
    std::int64_t factor = INT32_MAX;
    for (const auto& [id, own] : broker_values(drill.steady.cluster, name, INT32_MAX))
      factor = std::min(factor, own);
    if (factor == INT32_MAX || drill.layout.topics.contains(std::string(topic))) return;
    const std::int64_t racks = std::ssize(drill.layout.racks());
    const std::int64_t in_one_rack = racks > 1 ? (factor + racks - 1) / racks : 1;
    if (factor - in_one_rack >= min_isr) return;
    drill.notes.push_back(fmt::format(
        "with {}={} and {}={} the loss of one {} can stop {}; this scenario has none to show it",
        name, factor, min_name, min_isr, factor > min_isr ? "rack" : "broker", users));
  };
  if (const auto state = drill.layout.topics.find(std::string(txn::kStateTopic));
      state != drill.layout.topics.end() && state->second.in_use.empty())
    drill.notes.emplace_back(
        "no client has transactions, so waits for __transaction_state do not show; a client "
        "\"transfers\" or \"copier\" shows them");
  add(txn::kStateTopic, "transaction.state.log.replication.factor", "transaction.state.log.min.isr",
      2, "transactions");
  add(group::kOffsetsTopic, "offsets.topic.replication.factor", "min.insync.replicas", 1,
      "consumer groups");
}

void note_topics(Drill& drill, std::string_view note, std::vector<std::string> names) {
  constexpr std::size_t kNamed = 10;
  if (names.empty()) return;
  const std::size_t more = names.size() - std::min(names.size(), kNamed);
  names.resize(names.size() - more);
  drill.notes.push_back(fmt::format("{}: {}{}", note, fmt::join(names, ", "),
                                    more > 0 ? fmt::format(" and {} more", more) : ""));
}

// Their producers do not wait for followers, so only a reader would.
void note_unread_topics(Drill& drill) {
  std::set<std::string> names;
  for (const scenario::Client& client : drill.steady.clients) {
    if (scenario::config_number(scenario::producer_configs(client), "acks", -1) != -1)
      names.insert(client.topic);
  }
  for (const scenario::Client& client : drill.steady.clients) {
    for (const std::string& read : client.group.empty() ? client.assign : client.topics) {
      const auto partition = scenario::parse_partition(read);
      names.erase(partition && !drill.layout.topics.contains(read) ? partition->topic : read);
    }
  }
  note_topics(drill,
              "acknowledged records can stay unreadable without showing, since a topic has "
              "acks=0 or 1 and no consumer",
              {names.begin(), names.end()});
}

void note_unclean_elections(Drill& drill) {
  const std::string name = "unclean.leader.election.enable";
  const auto allows = [&name](const scenario::ConfigMap& config) {
    return config.contains(name) && lower_case(config.at(name).text) == "true";
  };
  // Elections follow the file of the active controller, which may be a broker.
  const scenario::Cluster& cluster = drill.steady.cluster;
  const auto elects_uncleanly = [&](const scenario::BrokerOverride& one) {
    return allows(one.config) &&
           (cluster.has_zookeeper() ||
            std::ranges::count(scenario::controller_ids(cluster), one.broker) > 0);
  };
  const bool by_default =
      allows(cluster.config) || std::ranges::any_of(cluster.per_broker, elects_uncleanly);
  std::vector<std::string> topics;
  for (const scenario::Topic& topic : drill.steady.topics) {
    if ((topic.config.contains(name) ? allows(topic.config) : by_default) && !topic.implied &&
        (topic.assignment.empty() ? topic.replication_factor.value() > 1
                                  : topic.assignment.front().size() > 1))
      topics.push_back(topic.name);
  }
  note_topics(drill, name + "=true lets two failures in a row lose acknowledged records in",
              std::move(topics));
}

// Records without a key stay with one partition for batch.size bytes.
void note_idle_topics(Drill& drill, Duration failure) {
  std::map<std::string, double> choices;  // of a partition during a failure, by topic
  for (const scenario::Client& client : drill.steady.clients) {
    if (client.kind != scenario::ClientKind::kProducer) continue;
    const bool sticky = !client.has_keys() && drill.layout.topics.contains(client.topic) &&
                        drill.layout.topics.at(client.topic).assignment.size() > 1;
    const std::int64_t together =
        sticky ? scenario::config_number(client.config, "batch.size", ProducerConfig{}.batch_size) /
                     client.value_size.value()
               : 1;
    choices[client.topic] += static_cast<double>(client.rate.value()) *
                             static_cast<double>(failure.whole_ms()) / 3'600'000 /
                             static_cast<double>(std::max(together, drill.steady.sample));
  }
  constexpr double kChoicesPerPartition = 5;
  std::vector<std::string> unwritten, idle;
  for (const auto& [name, topic] : drill.layout.topics) {
    if (!topic.written && !metadata::is_internal(name)) unwritten.push_back(name);
    if (choices.contains(name) &&
        choices[name] < kChoicesPerPartition * static_cast<double>(topic.assignment.size()))
      idle.push_back(name);
  }
  note_topics(drill, "an outage of a topic without a producer does not show", std::move(unwritten));
  note_topics(drill,
              "a failure may hit idle partitions and show too little, since records are few or "
              "have no keys in",
              std::move(idle));
}

}  // namespace

Result<Drill> prepare(const scenario::Model& model, std::uint64_t seed,
                      const FailureOptions& options) {
  Drill drill;
  drill.seed = seed;
  drill.steady = steady_model(model, seed, drill.notes);
  const auto writes = [](const scenario::Client& client) { return !client.topic.empty(); };
  if (std::none_of(drill.steady.clients.begin(), drill.steady.clients.end(), writes))
    return Error{"the scenario has no producer, so no failure would have an impact to measure"};
  if (const std::string problem = problem_of(drill.steady); !problem.empty())
    return Error{"without its own faults the scenario is not valid: " + problem};
  Result<Layout> layout = layout_of(drill.steady, seed);
  if (!layout) return Error{"the cluster does not start: " + layout.error().message};
  drill.layout = std::move(layout).value();
  drill.failures = failures_of(drill.steady, drill.layout, options, drill.notes);
  if (drill.failures.size() == 1) return Error{drill.notes.back()};
  for (const Failure& failure : drill.failures) {
    const std::string problem = problem_of(with_failure(drill.steady, failure));
    if (!problem.empty()) return Error{failure.title + ": " + problem};
  }
  drill.risks = risks_of(drill.steady, drill.layout);
  note_idle_topics(drill, options.lasts);
  note_brokers_without_rack(drill);
  note_weak_acks(drill);
  note_transactions(drill);
  note_unread_topics(drill);
  note_unclean_elections(drill);
  if (const std::string_view tight = scenario::tight_setting(drill.steady); !tight.empty())
    drill.notes.push_back(scenario::batches_notice(tight));
  if (drill.steady.sample > 1 && scenario::has_small_buffer(drill.steady))
    drill.notes.push_back(scenario::batches_notice(scenario::kFullBuffer));
  note_unused_internal_topics(drill);
  return drill;
}

Findings::FixTest::Waits Findings::FixTest::waits() const {
  const Waits longest{"", before.longest_ms(), after.longest_ms()};
  if (std::abs(longest.before_ms - longest.after_ms) > kNoiseMs) return longest;
  if (after.reads_ms + kNoiseMs < before.reads_ms && after.writes_ms <= before.writes_ms + kNoiseMs)
    return {" for reads", before.reads_ms, after.reads_ms};
  if (after.writes_ms + kNoiseMs < before.writes_ms && after.reads_ms <= before.reads_ms + kNoiseMs)
    return {" for writes", before.writes_ms, after.writes_ms};
  return longest;
}

bool Findings::FixTest::shortens_wait() const {
  return waits().after_ms + std::max(kNoiseMs, waits().before_ms / 20) < waits().before_ms;
}

bool Findings::FixTest::helps() const {
  if (!problem.empty() || after.lost > before.lost || after.not_stored > 2 * before.not_stored)
    return false;
  // Records with acks=0 that a failure catches on their way are missing with any fix.
  const bool saves = after.lost < before.lost || 2 * after.not_stored < before.not_stored ||
                     (before.explained_losses > 0 && after.explained_losses == 0);
  return (saves && !loses_all_replicas) || shortens_wait();
}

Findings run_drill(const Drill& drill, const DrillOptions& options) {
  std::vector<DrillJob> jobs;
  for (std::size_t i = 0; i < drill.failures.size(); ++i)
    jobs.push_back({i, false, {{}, options.plots}});
  Findings findings;
  for (auto& [number, measured] : run_round(drill, jobs, "failures", options))
    findings.rows.push_back({number, std::move(measured)});
  findings.complete = findings.rows.size() == jobs.size();
  std::stable_sort(findings.rows.begin(), findings.rows.end(), [](const auto& a, const auto& b) {
    return std::pair(severity(a.measured), a.failure != 0) >
           std::pair(severity(b.measured), b.failure != 0);
  });
  if (options.advice && findings.complete) test_advice(drill, options, findings);
  if (findings.complete) extend_fix_tests(drill, options, findings);
  return findings;
}

std::string_view cost_of(const Trial& trial) {
  const std::string& name = trial.setting;
  if (!name.ends_with("timeout.ms") && name != "replica.lag.time.max.ms") return run::risk_of(name);
  if (std::stoll(trial.to) > std::stoll(trial.from))
    return name.starts_with("transaction.")
               ? "a dead producer then blocks read_committed consumers for longer"
               : "";
  return name == "delivery.timeout.ms" ? "records then fail sooner"
                                       : "a short pause then counts as a failure";
}

}  // namespace logarium::drill
