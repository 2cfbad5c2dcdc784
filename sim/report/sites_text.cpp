// The report of a scenario with several sites: the figures across them, then each site's own.
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <span>

#include "engine/base/printable.hpp"
#include "engine/base/time_text.hpp"
#include "sim/outcome/sites_outcome.hpp"
#include "sim/report/report.hpp"
#include "sim/report/sections.hpp"

namespace logarium::run {
namespace {

std::string span_text(Duration span) {
  return span < seconds(1) ? fmt::format("{} ms", (span + microseconds(500)).whole_ms())
                           : in_seconds(span, 1) + " s";
}

std::string number_of_records(std::int64_t records) {
  return fmt::format("{} {}", records, records == 1 ? "record" : "records");
}

// "greatest lag in each 10 s: 5 5 812 3"
std::string lag_series_text(const std::vector<std::int64_t>& lag) {
  constexpr std::size_t kIntervalsMax = 14;
  std::size_t width = 5;
  while (lag.size() > width * kIntervalsMax) width *= 2;
  std::string out = fmt::format("greatest lag in each {} s:", width);
  for (std::size_t from = 0; from < lag.size(); from += width)
    out += fmt::format(
        " {}", std::ranges::max(std::span(lag).subspan(from, std::min(width, lag.size() - from))));
  return out;
}

std::string mirror_text(const SitesOutcome::Mirror& mirror) {
  constexpr std::size_t kTopicsShown = 4;
  const std::size_t shown = std::min(kTopicsShown, mirror.topics.size());
  const std::size_t more = mirror.topics.size() - shown;
  return fmt::format(
      "\nMirror {}\n  records  {} mirrored to {}{}; {} mirrored twice, {} never\n"
      "{}  lag      {}\n",
      mirror.name, mirror.mirrored, fmt::join(std::span(mirror.topics).first(shown), ", "),
      more == 0 ? "" : fmt::format(" and {} more", more), mirror.twice, mirror.never,
      mirror.mirrored == 0
          ? ""
          : fmt::format("  delay    p50 {}, max {}\n", span_text(mirror.median_delay),
                        span_text(mirror.longest_delay)),
      lag_series_text(mirror.lag));
}

std::string point_text(const SitesOutcome::RecoveryPoint& point) {
  std::string out =
      fmt::format("  RPO      {} at {} s: {} lacked {} that {} had acknowledged",
                  point.of_failover ? "failover" : "end of the outage", in_seconds(point.at, 1),
                  point.to, number_of_records(point.records), point.from);
  if (point.records > 0) out += " in its last " + span_text(point.span);
  if (!point.unmirrored.empty())
    out += fmt::format("; no mirror copies {}", fmt::join(point.unmirrored, ", "));
  if (!point.left_out.empty()) {
    out += fmt::format("\n{:11}not counted, because no mirror copies them: the records of {}", "",
                       fmt::join(point.left_out, ", "));
  }
  return out + '\n';
}

std::string recovery_text(const SitesOutcome& across) {
  constexpr std::size_t kLinesShown = 8;
  std::string out;
  const auto add = [&out](const auto& all, const auto& text) {
    for (std::size_t i = 0; i < all.size() && i < kLinesShown; ++i) out += text(all[i]);
    if (all.size() > kLinesShown)
      out += fmt::format("{:11}{} more; --json lists them\n", "", all.size() - kLinesShown);
  };
  add(across.recovery_points, point_text);
  add(across.recovery_times, [](const SitesOutcome::RecoveryTime& time) {
    return fmt::format("  RTO      {}, moved to {} at {} s: {} {}\n", printable(time.client),
                       time.to, in_seconds(time.at, 1),
                       time.recovered ? "worked again after" : "did not work for at least",
                       span_text(time.took));
  });
  add(across.groups, [](const SitesOutcome::Group& group) {
    return fmt::format("  reads    {}: {} read, {} read twice, {} never read\n",
                       printable(group.name), number_of_records(group.read), group.twice,
                       group.never);
  });
  return out.empty() ? out : "\nRecovery\n" + out;
}

std::string mirror_violations_text(const Outcome& outcome) {
  constexpr std::size_t kViolationsShown = 3;
  const std::size_t all = outcome.sites->own_violations;
  std::string out;
  for (std::size_t i = 0; i < all && i < kViolationsShown; ++i) {
    const checkers::Violation& one = outcome.violations[i];
    out += fmt::format("\n{}  {}\n  {}\n  seed {}, {} s, {}\n  {}\n", one.property.id,
                       one.property.name, one.property.meaning, outcome.seed, in_seconds(one.time),
                       node_name(outcome, one.node), one.explanation);
  }
  if (all > kViolationsShown)
    out += fmt::format("\n{} more violations; --json lists them.\n", all - kViolationsShown);
  return out;
}

std::string mirror_checks_text(const Outcome& outcome) {
  std::vector<std::string> parts;
  for (const checkers::PropertyResult& result : outcome.properties) {
    const std::uint64_t excused = result.tally.excused();
    parts.push_back(fmt::format("{} {}{}", result.id,
                                result.violated ? "was violated" : result.status(),
                                excused == 0 ? "" : fmt::format(" ({} excused)", excused)));
  }
  return fmt::format("\nChecks   {}\n", fmt::join(parts, ", "));
}

// Such a group skips at one site what it has read at another.
bool has_moved(const Outcome& outcome, const std::string& group) {
  const auto has_it = [&group](const Outcome& site) {
    return std::ranges::any_of(site.records.consumers,
                               [&group](const auto& one) { return one.reader.group == group; });
  };
  return outcome.lab
             ? !group.empty() && std::ranges::count_if(outcome.sites->sites, has_it) > 1
             : std::ranges::count(outcome.sites->groups, group, &SitesOutcome::Group::name) > 0;
}

}  // namespace

std::string sites_head_text(const Outcome& outcome) {
  std::string out;
  const auto add = [&out](const std::string& what, std::int64_t records) {
    if (records > 0) out += fmt::format("  {} {}\n", printable(what), number_of_records(records));
  };
  for (const SitesOutcome::Mirror& mirror : outcome.sites->mirrors)
    add(mirror.name + " NEVER MIRRORED", mirror.never);
  for (const SitesOutcome::Group& group : outcome.sites->groups)
    add("group " + group.name + " NEVER READ", group.never);
  for (const Outcome& site : outcome.sites->sites) {
    std::int64_t skipped = 0;
    for (const auto& one : site.records.consumers) {
      const auto owns_it = [&one](const SitesOutcome::Mirror& mirror) {
        return one.reader.name == mirror.name + "-reader-1";
      };
      if (!has_moved(outcome, one.reader.group) &&
          std::ranges::none_of(outcome.sites->mirrors, owns_it))
        skipped += one.account.skipped();
    }
    add("consumers at " + site.scenario + " SKIPPED", skipped);
  }
  return out;
}

std::string sites_text(const Outcome& outcome) {
  const SitesOutcome& across = *outcome.sites;
  std::string out = mirror_violations_text(outcome) + timeline_text(outcome);
  for (const SitesOutcome::Mirror& mirror : across.mirrors) out += mirror_text(mirror);
  out += recovery_text(across) + mirror_checks_text(outcome) + notes_text(outcome);
  for (const Outcome& site : across.sites) {
    out += fmt::format("\n==== Site {}: {}\n", site.scenario, to_string(site.verdict));
    for (const Reason& reason : site.reasons) out += "  " + reason.text() + '\n';
    out += lost_text(site.counts.at("lost")) + body_text(site);
  }
  return out;
}

}  // namespace logarium::run
