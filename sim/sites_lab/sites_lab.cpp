#include "sim/sites_lab/sites_lab.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "sim/lab/verdict.hpp"
#include "sim/sites/verdict.hpp"

namespace logarium::sites_lab {

WireCopies SitesLab::copies_of(const scenario::Mirror& mirror) const {
  const Site& source = sites_[model().index_of(mirror.from)];
  const Site& target = sites_[model().index_of(mirror.to)];
  return compare_sites(mirror, {*source.lab, source.watch}, {*target.lab, target.watch});
}

bool SitesLab::mirrors_caught_up() const {
  return std::ranges::all_of(model().mirrors, [this](const scenario::Mirror& mirror) {
    return copies_of(mirror).copies.never == 0;
  });
}

void SitesLab::add_points(const scenario::Mirror& mirror, const WireCopies& found,
                          run::SitesOutcome& out) const {
  const std::size_t from = model().index_of(mirror.from);
  const SiteWatch& watch = sites_[from].watch;
  const auto add = [&](bool of_failover, Duration at) {
    out.recovery_points.push_back(
        {mirror.from, mirror.to, of_failover, at, 0, {}, {}, found.left_out});
    sites::count_missing(found.transits, watch.outages(), out.recovery_points.back());
  };
  for (const SitePlans::Failover& one : plans_.failovers) {
    if (one.from == from && one.to == model().index_of(mirror.to) && one.at <= watch.now())
      add(true, one.at);
  }
  for (const sites::Outage& one : watch.outages()) add(false, std::min(one.to, watch.now()));
  std::ranges::stable_sort(out.recovery_points, {}, &run::SitesOutcome::RecoveryPoint::at);
}

std::vector<run::Happening> SitesLab::timeline() const {
  std::vector<run::Happening> out;
  for (std::size_t i = 0; i < sites_.size(); ++i) {
    const std::string& name = model().sites[i].model.name;
    for (const sites::Outage& one : sites_[i].watch.outages()) {
      out.push_back({Instant{0} + one.from, "no broker of " + name + " runs"});
      if (one.to != sites::kForever) out.push_back({Instant{0} + one.to, name + " starts again"});
    }
  }
  std::ranges::stable_sort(out, {}, &run::Happening::at);
  return out;
}

run::Outcome SitesLab::verdict(std::vector<run::Outcome> outcomes,
                               const scenario::SitesExpect& expect) const {
  run::Outcome out = sites::begin_outcome(plans_.whole);
  out.lab = true;
  out.expected = expect.verdict;
  out.timeline = timeline();
  run::SitesOutcome across;
  across.sites = std::move(outcomes);
  sites::Unfinished left;
  const std::string never = "never mirrored";
  const bool may_lag = expect.at_most.contains(never) || expect.at_least.contains(never);
  for (const scenario::Mirror& mirror : model().mirrors) {
    const WireCopies found = copies_of(mirror);
    sites::add_mirror(mirror.title(), found.copies, out);
    run::SitesOutcome::Mirror& figures = across.mirrors.emplace_back(
        sites::figures_of(found.copies, found.transits, sites_.front().watch.now()));
    left.mirror_wait =
        std::max(left.mirror_wait, sites::longest_wait(found.transits, sites_.front().watch.now()));
    figures.name = mirror.title();
    figures.topics = found.topics;
    add_points(mirror, found, across);
    if (found.copies.never > 0 && !may_lag && found.copies.violations.empty()) {
      out.reasons.push_back(
          {figures.name + " has not caught up",
           fmt::format("{} records of {} have no copy at {}", found.copies.never, mirror.from,
                       mirror.to),
           "keep the mirror running until the verdict, or put a limit on \"never mirrored\""});
    }
  }
  if (!plans_.failovers.empty()) {
    out.remarks.emplace_back(
        "the lab moves no client: for \"fail over\" it only measures the RPO at that time");
  }
  sites::finish_outcome(expect, std::move(across), left, out);
  out.wall = out.simulated;
  return out;
}

run::Outcome SitesLab::verdict_now(const lab::Judging& judging, const std::string& unrest) const {
  std::vector<run::Outcome> outcomes;
  for (const Site& site : sites_) {
    site.lab->advance();
    outcomes.push_back(lab::verdict_of(*site.lab, judging, unrest));
  }
  return verdict(std::move(outcomes), model().expect);
}

}  // namespace logarium::sites_lab
