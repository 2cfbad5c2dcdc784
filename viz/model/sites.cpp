#include "viz/model/sites.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <map>

#include "engine/base/time_text.hpp"
#include "sim/outcome/sites_outcome.hpp"
#include "sim/scenario/sites/layout.hpp"
#include "viz/model/topics.hpp"

namespace logarium::viz {
namespace {

std::string verdict_across_sites(const run::Outcome& outcome) {
  std::string out(to_string(outcome.verdict));
  if (!outcome.violations.empty()) {
    const checkers::Property& property = outcome.violations.front().property;
    return fmt::format("{}: {} {}", out, property.id, property.name);
  }
  if (outcome.reasons.empty()) return out;
  return (outcome.verdict == run::Verdict::kPass ? "not as expected" : out) + ": " +
         outcome.reasons.front().what;
}

std::string figures_across_sites(const std::map<std::string, std::int64_t>& counts) {
  std::vector<std::string> parts;
  if (counts.contains("rpo records"))
    parts.push_back(fmt::format("RPO {} records", counts.at("rpo records")));
  if (counts.contains("rto"))
    parts.push_back(fmt::format("RTO {} s", in_seconds(milliseconds(counts.at("rto")), 1)));
  for (const char* name : {"read twice", "never read", "mirrored twice", "never mirrored"}) {
    if (counts.contains(name)) parts.push_back(fmt::format("{} {}", counts.at(name), name));
  }
  return fmt::to_string(fmt::join(parts, ", "));
}

std::string high_watermarks_text(const TopicsModel& topics) {
  std::map<std::string, std::int64_t> sums;
  for (const PartitionRow& row : topics.rows) {
    const std::string topic = row.name.substr(0, row.name.rfind('-'));
    if (!scenario::is_housekeeping(topic)) sums[topic] += row.high_watermark.value();
  }
  std::vector<std::string> parts;
  parts.reserve(sums.size());
  for (const auto& [topic, sum] : sums) parts.push_back(fmt::format("{} {}", topic, sum));
  return fmt::to_string(fmt::join(parts, ", "));
}

Result<SiteCard> card_of_site(const SiteRuns& runs, std::size_t site, Duration now) {
  const RunIndex& index = *runs.indexes[site];
  const Result<std::uint64_t> event = index.event_at(runs.time_at(site, now));
  if (!event) return event.error();
  const Result<SnapshotRef> snapshot = index.at(event.value());
  if (!snapshot) return snapshot.error();
  const trace::View& view = snapshot.value()->view;
  ClusterModel cluster = make_cluster(view, index.labels(), {}, index.felt());
  std::erase_if(cluster.servers, [](const ServerBox& box) { return !box.broker; });
  const bool down = std::ranges::all_of(
      cluster.servers, [](const ServerBox& box) { return box.state == ServerState::kDown; });
  return SiteCard{
      runs.name_of(site), cluster.headline, down, std::move(cluster.servers),
      high_watermarks_text(make_topics(view, index.labels(), index.min_isr(view.time())))};
}

MirrorLag lag_of_mirror(const run::SitesOutcome::Mirror& mirror, Duration now) {
  const auto second = static_cast<std::size_t>(std::max<std::int64_t>(now.whole_ms() / 1000, 0));
  const std::int64_t lag =
      now < Duration{} ? 0 : mirror.lag[std::min(second, mirror.lag.size() - 1)];
  return {mirror.name, fmt::format("lag {} {}", lag, lag == 1 ? "record" : "records"), mirror.lag,
          std::ranges::max(mirror.lag)};
}

}  // namespace

const std::string& SiteRuns::name_of(std::size_t site) const {
  return outcome.sites->sites[site].scenario;
}

Instant SiteRuns::time_at(std::size_t site, Duration since_ready) const {
  const Instant ready = outcome.sites->sites[site].ready.value_or(Instant{0});
  return std::clamp(ready + since_ready, Instant{0}, indexes[site]->end());
}

Duration SiteRuns::since_ready(std::size_t site, Instant time) const {
  return time - outcome.sites->sites[site].ready.value_or(Instant{0});
}

Result<SitesModel> make_sites(const SiteRuns& runs, std::size_t shown, Instant time) {
  SitesModel out;
  out.verdict = verdict_across_sites(runs.outcome);
  out.failed = runs.outcome.verdict == run::Verdict::kFail;
  out.figures = figures_across_sites(runs.outcome.counts);
  out.shown = shown;
  out.now = runs.since_ready(shown, time);
  out.length = seconds(1);
  for (std::size_t i = 0; i < runs.indexes.size(); ++i) {
    Result<SiteCard> card = card_of_site(runs, i, out.now);
    if (!card) return card.error();
    out.sites.push_back(std::move(card).value());
    out.length = std::max(out.length, runs.since_ready(i, runs.indexes[i]->end()));
  }
  for (const run::SitesOutcome::Mirror& mirror : runs.outcome.sites->mirrors)
    out.mirrors.push_back(lag_of_mirror(mirror, out.now));
  for (const run::Happening& one : runs.outcome.timeline)
    out.faults.push_back({one.at - Instant{0}, one.text});
  return out;
}

std::string dump(const SitesModel& model) {
  if (model.sites.empty()) return "";
  std::string out = fmt::format("sites: {}; {}\n", model.verdict, model.figures);
  for (const SiteCard& site : model.sites) {
    out += fmt::format("site {}{}: {}; {}\n", site.name,
                       &site == &model.sites[model.shown] ? " (shown)" : "", site.headline,
                       site.topics);
  }
  for (const MirrorLag& mirror : model.mirrors)
    out += fmt::format("mirror {}: {}, greatest {}\n", mirror.name, mirror.text, mirror.greatest);
  return out;
}

}  // namespace logarium::viz
