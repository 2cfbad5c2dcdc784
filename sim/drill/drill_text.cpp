// A drill as text for people.
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <span>
#include <tuple>

#include "engine/base/printable.hpp"
#include "engine/base/some_of.hpp"
#include "engine/base/time_text.hpp"
#include "sim/drill/drill.hpp"
#include "sim/experiments/experiments.hpp"

namespace logarium::drill {
namespace {

std::string wait_text(std::int64_t ms, std::string_view none = "-") {
  return ms == 0 ? std::string(none) : in_seconds(milliseconds(ms), 1) + " s";
}

std::string count_text(std::int64_t count) { return count == 0 ? "-" : std::to_string(count); }

std::string listed(const std::vector<std::string>& names, std::string_view hint = {}) {
  constexpr std::size_t kShown = 6;
  return fmt::format("{}{}", some_of(names, kShown), names.size() > kShown ? hint : "");
}

// ", 3 skipped, 4 inputs lost"
std::string records_text(const Measured& one, std::span<const char* const> names) {
  std::string out;
  for (const char* name : names) {
    if (one.records.contains(name)) out += fmt::format(", {} {}", one.records.at(name), name);
  }
  return out;
}

std::string table_text(const Drill& drill, const Findings& findings) {
  std::vector<std::vector<std::string>> rows = {{"failure", "lost", "failed", "partitions",
                                                 "writes", "reads", "commits", "produce p99",
                                                 "verdict"}};
  for (const auto& [failure, one] : findings.rows) {
    const auto figure = [&unended = one.unended](const char* name, std::int64_t ms) {
      return (unended.contains(name) ? "> " : "") + wait_text(ms);
    };
    rows.push_back(
        {printable(drill.failures[failure].title), count_text(one.all.lost), count_text(one.failed),
         count_text(one.all.partitions), figure("writes", one.all.writes_ms),
         figure("reads", one.all.reads_ms), figure("commits", one.all.commits_ms),
         one.p99_write_ms < 1000 && one.any_acked ? fmt::format("{} ms", one.p99_write_ms)
                                                  : wait_text(one.p99_write_ms),
         std::string(to_string(one.verdict)) + records_text(one, kMissed)});
  }
  std::vector<std::size_t> widths(rows.front().size());
  for (const auto& row : rows) {
    for (std::size_t i = 0; i < row.size(); ++i) widths[i] = std::max(widths[i], row[i].size());
  }
  std::string out = "\nFailures, the worst first\n";
  for (const auto& row : rows) {
    out += fmt::format("  {:<{}}", row.front(), widths.front());
    for (std::size_t i = 1; i + 1 < row.size(); ++i)
      out += fmt::format("  {:>{}}", row[i], widths[i]);
    out += "  " + row.back() + '\n';
  }
  return out +
         "  lost: acknowledged records; failed: sends with an error; partitions: those that "
         "waited;\n  writes, reads, commits: the total wait of the partition or client that waited "
         "most\n";
}

std::string details_text(const Drill& drill, const Findings& findings) {
  std::string out;
  for (const auto& [index, one] : findings.rows) {
    if (one.topics.empty() && one.reason.empty() && one.records.empty() && one.errors.empty() &&
        one.exits.empty())
      continue;
    const Failure& failure = drill.failures[index];
    out += "  " + printable(failure.title) + (failure.detail.empty() ? "" : ": ") + failure.detail +
           '\n';
    std::vector<std::pair<std::string, ClientImpact>> topics(one.topics.begin(), one.topics.end());
    std::stable_sort(topics.begin(), topics.end(), [](const auto& a, const auto& b) {
      return std::pair(a.second.missing(), a.second.longest_ms()) >
             std::pair(b.second.missing(), b.second.longest_ms());
    });
    std::vector<std::string> names;
    for (const auto& [name, impact] : topics) {
      names.push_back(fmt::format(
          "{} {}{}{}", name, wait_text(impact.longest_ms(), "no wait"),
          impact.lost > 0 ? fmt::format(" ({} lost)", impact.lost) : "",
          impact.not_stored > 0 ? fmt::format(" ({} not stored)", impact.not_stored) : ""));
    }
    if (!names.empty()) out += "    topics   " + listed(names) + '\n';
    for (const std::string& cause : one.causes) out += "    cause    " + printable(cause) + '\n';
    if (!one.unended.empty()) {
      out += fmt::format("    no end   {} still wait when the run ends\n",
                         fmt::join(one.unended, ", "));
    }
    for (const auto& [reason, servers] : one.exits) {
      out += fmt::format("    exits    {}: {}\n", listed({servers.begin(), servers.end()}),
                         printable(reason));
    }
    const std::string records = records_text(one, kMissed) + records_text(one, kDisordered);
    if (!records.empty()) out += "    records  " + records.substr(2) + '\n';
    if (!one.errors.empty()) out += "    errors   " + printable(one.errors) + '\n';
    if (!one.reason.empty()) out += "    verdict  " + printable(one.reason) + '\n';
  }
  return out.empty() ? "" : "\nImpact, and the causes of each longest wait\n" + out;
}

std::string fix_text(const Drill& drill, const std::string& topic, const Findings::FixTest& test) {
  std::string title = printable(drill.failures[test.failure].title);
  if (test.extended_to.ns > 0) title += ", extended to " + wait_text(test.extended_to.whole_ms());
  if (!test.problem.empty())
    return fmt::format("not tested ({}): {}", title, printable(test.problem));
  const bool loss = test.before.lost > 0 || test.after.lost > 0;
  std::string out = fmt::format(
      "{} ({}): {} waits {} instead of {}{}{}", test.helps() ? "tested" : "NO GAIN", title, topic,
      wait_text(test.waits().after_ms, "at most 1 s"),
      wait_text(test.waits().before_ms, "at most 1 s"), test.waits().kind,
      loss ? fmt::format(", and loses {} records instead of {}", test.after.lost, test.before.lost)
           : "");
  if (test.before.not_stored > 0 || test.after.not_stored > 0) {
    out += fmt::format("; {} records are not stored instead of {}", test.after.not_stored,
                       test.before.not_stored);
  }
  if (!loss && test.before.explained_losses > 0) {
    out += fmt::format("; {} committed records are lost instead of {}", test.after.explained_losses,
                       test.before.explained_losses);
  }
  if (test.after.partitions > test.before.partitions &&
      2 * test.after.partition_ms > 3 * test.before.partition_ms) {
    out += fmt::format("\n{:13}but {} partitions wait instead of {}", "", test.after.partitions,
                       test.before.partitions);
  }
  if ((!test.helps() || !test.shortens_wait()) && !test.after.cause.empty())
    out += fmt::format("\n{:13}with the fix, {}", "", printable(test.after.cause));
  return out;
}

// Empty if all partitions of the topics are at risk.
std::string partitions_text(const Drill& drill, const std::vector<std::string>& topics) {
  std::vector<std::string> names;
  bool all = true;
  for (const Risk& risk : drill.risks.topics) {
    if (!std::ranges::contains(topics, risk.topic)) continue;
    if (risk.partitions.size() == risk.fixed.assignment.size()) {
      names.push_back("all of " + risk.topic);
      continue;
    }
    all = false;
    for (const std::size_t i : risk.partitions)
      names.push_back(fmt::format("{}-{}", risk.topic, i));
  }
  return all ? "" : fmt::format("    in       {}\n", listed(names, " (--json lists them)"));
}

// Topics with the same risks, fix and result share an entry, which shows the one that was hit
// hardest.
std::string risks_text(const Drill& drill, const Findings& findings) {
  enum class Test : std::uint8_t { kHelps, kNoGain, kProblem, kNone };
  using Names = std::vector<std::string>;
  std::map<std::tuple<Names, std::string, Names, Test>, Names> alike;
  for (const Risk& risk : drill.risks.topics) {
    const auto test = findings.fixes.find(risk.topic);
    const Test result = test == findings.fixes.end()   ? Test::kNone
                        : test->second.helps()         ? Test::kHelps
                        : test->second.problem.empty() ? Test::kNoGain
                                                       : Test::kProblem;
    alike[{risk.kinds, risk.fix, risk.remaining, result}].push_back(risk.topic);
  }
  std::string out = "\nTopics at risk\n";
  if (const Names& needed = drill.risks.quorum_needs; !needed.empty()) {
    out += fmt::format(
        "  all with a replica that goes down with {}: no majority is left to elect leaders or "
        "change ISRs\n"
        "    advice   three {} in three racks\n",
        printable(fmt::format("{}", fmt::join(needed, " or "))),
        drill.steady.cluster.has_zookeeper() ? "ZooKeeper servers" : "controllers");
  } else if (alike.empty()) {
    const auto has_rack = [](const auto& broker) { return !broker.second.rack.empty(); };
    out += fmt::format("  none: each partition keeps enough replicas without any one broker{}\n",
                       std::ranges::all_of(drill.layout.brokers, has_rack) ? " or rack" : "");
  }
  for (const auto& [key, topics] : alike) {
    const auto& [kinds, fix, remaining, result] = key;
    out +=
        fmt::format("  {}: {}\n", listed(topics, " (--json lists them)"), fmt::join(kinds, "; "));
    out += partitions_text(drill, topics);
    out += fmt::format("    advice   {}\n", fix.empty() ? "add brokers or racks" : fix);
    for (const Risk& risk : drill.risks.topics) {
      if (!risk.remark.empty() && std::ranges::count(topics, risk.topic) > 0)
        out += fmt::format("             {}\n", risk.remark);
    }
    if (!fix.empty() && !remaining.empty()) {
      out += fmt::format("             still at risk without more brokers or racks: {}\n",
                         fmt::join(remaining, "; "));
    }
    if (result == Test::kNone) {
      out += "             not tested";
      if (findings.advice_tested && !fix.empty()) {
        out += drill.steady.sample > 1
                   ? ": no failure hit a simulated record of a partition at "
                     "risk; try a smaller --sample"
                   : ": no client waited for a partition at risk, or lost records there";
      }
      out += '\n';
      continue;
    }
    const std::string& worst =
        *std::max_element(topics.begin(), topics.end(), [&](const auto& a, const auto& b) {
          const ClientImpact &x = findings.fixes.at(a).before, &y = findings.fixes.at(b).before;
          return std::pair(x.missing(), x.longest_ms()) < std::pair(y.missing(), y.longest_ms());
        });
    out += "             " + fix_text(drill, worst, findings.fixes.at(worst)) + '\n';
  }
  return out;
}

std::string settings_text(const Drill& drill, const Findings& findings) {
  std::string out;
  for (const auto& [failure, trial, where, needs] : findings.settings) {
    const std::string_view cost = trial.helps ? cost_of(trial) : "";
    out += fmt::format("  {} instead of {}{}{}\n", run::tried_text(trial.setting, trial.to),
                       trial.from, cost.empty() ? "" : "; ", cost);
    if (!where.empty()) out += "    set on " + printable(listed(where)) + '\n';
    out += run::bound_text(trial.setting, trial.set);
    out += !trial.problem.empty()
               ? fmt::format("    not tested: {}\n", printable(trial.problem))
               : fmt::format("    {} ({}): {} wait {} instead of {}\n",
                             trial.helps     ? "tested"
                             : trial.harmful ? "HARMFUL"
                             : needs.ns > 0  ? "too short to tell"
                                             : "NO GAIN",
                             printable(drill.failures[failure].title), printable(trial.wait),
                             wait_text(trial.after_ms, "at most 1 s"), wait_text(trial.before_ms));
    if (needs.ns > 0)
      out += fmt::format("      test it with --for {}s\n", (needs.whole_ms() + 999) / 1000);
    for (const std::string& effect : trial.side_effects) out += "      but " + effect + '\n';
  }
  return out.empty() ? "" : "\nSettings, each changed alone\n" + out;
}

// Causes, verdicts and the files of --save have the scenario's numbers.
std::string renumbering_text(const Layout& layout) {
  std::vector<std::string> pairs;
  for (const auto& [id, broker] : layout.brokers) {
    if (broker.real_id != id) pairs.push_back(fmt::format("{} is broker-{}", broker.real_id, id));
  }
  if (pairs.empty()) return {};
  return fmt::format(
      "  note: \"broker N\" is the real id; in the scenario, causes and verdicts {}\n",
      fmt::join(pairs, ", "));
}

}  // namespace

std::string to_text(const Drill& drill, const Findings& findings) {
  const std::size_t failures = drill.failures.size() - 1;
  std::string out = fmt::format("{}: {} failure{}, seed {}\n", drill.steady.name, failures,
                                failures == 1 ? "" : "s", drill.seed);
  if (!drill.steady.story.empty()) out += "  " + printable(drill.steady.story) + '\n';
  out += table_text(drill, findings) + details_text(drill, findings) + risks_text(drill, findings) +
         settings_text(drill, findings);
  std::string notes = renumbering_text(drill.layout);
  for (const std::string& note : drill.notes) notes += "  note: " + printable(note) + '\n';
  for (const auto& [failure, one] : findings.rows) {
    // More than the start of a group takes.
    constexpr std::int64_t kBehindMs = 10'000;
    if (drill.failures[failure].kind != kNoFailure || one.p99_end_to_end_ms < kBehindMs) continue;
    notes += fmt::format(
        "  note: {} even without a failure: end-to-end p99 {}\n",
        2 * one.p99_write_ms > one.p99_end_to_end_ms ? "writes are slow" : "consumers lag",
        wait_text(one.p99_end_to_end_ms));
  }
  if (!findings.complete) notes += "  note: the drill was stopped before all runs were done\n";
  return notes.empty() ? out : out + '\n' + notes;
}

}  // namespace logarium::drill
