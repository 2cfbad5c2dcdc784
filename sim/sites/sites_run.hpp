#pragma once
// SitesRun: one run of a scenario with several sites. Each site is a run of its own. Whichever has
// the earliest event steps next, and the agenda acts when all have passed its time.
//
// The run ends when all sites have converged and the mirrors have caught up, or at a deadline.

#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "sim/outcome/outcome.hpp"
#include "sim/sites/failovers.hpp"

namespace logarium::sites {

class SitesRun {
 public:
  // A time in which all servers of a site are down.
  struct Outage {
    std::size_t site = 0;
    Duration from, to;
  };

  SitesRun(const scenario::Sites& model, std::uint64_t seed, const run::RunOptions& options = {});
  SitesRun(const SitesRun&) = delete;
  SitesRun& operator=(const SitesRun&) = delete;
  SitesRun(SitesRun&&) = delete;
  SitesRun& operator=(SitesRun&&) = delete;
  ~SitesRun() = default;

  // Lets one thing happen. False when the run is over.
  bool step();
  void to_end();
  // Ends the run as it stands.
  void conclude(const std::string& why);

  [[nodiscard]] std::uint64_t digest() const;
  [[nodiscard]] std::uint64_t events() const;
  [[nodiscard]] const scenario::SitesPlan& plan() const { return plan_; }
  [[nodiscard]] const SiteList& sites() const { return sites_; }
  // To add observers before the first step.
  [[nodiscard]] run::Run& run_of(std::size_t site) { return sites_[site].run(); }
  // None when a site never got ready.
  [[nodiscard]] const MirrorList& mirrors() const { return mirrors_; }
  [[nodiscard]] const Failovers& failovers() const { return failovers_; }
  [[nodiscard]] const std::vector<Outage>& outages() const { return outages_; }
  [[nodiscard]] const std::vector<run::Happening>& timeline() const { return timeline_; }
  // The plan's faults that had no effect, in words.
  [[nodiscard]] std::vector<std::string> idle_faults() const;

 private:
  bool start();
  void fired(const std::string& label, Duration at);
  void fire(std::size_t index);
  void take_down(const scenario::SiteFault& fault, Duration end);
  bool cut(const scenario::SiteFault& fault);
  void hold(Mirror& mirror, Duration end);
  void heal();
  void look();

  scenario::SitesPlan plan_;
  Agenda agenda_;
  SiteList sites_;
  MirrorList mirrors_;
  Failovers failovers_{plan_, sites_, mirrors_};
  std::vector<Outage> outages_;
  std::vector<run::Happening> timeline_;
  std::set<std::size_t> triggered_, applied_;  // faults
  bool started_ = false;
  bool ending_ = false;  // a site is over, so the others finish by themselves
};

}  // namespace logarium::sites
