#pragma once
// The sites of a scenario with several clusters, side by side at one instant, and the lag of the
// mirrors between them. Their common clock counts from the moment at which each was ready.

#include <memory>
#include <string>
#include <vector>

#include "sim/outcome/outcome.hpp"
#include "viz/model/cluster.hpp"
#include "viz/model/run_index.hpp"

namespace logarium::viz {

struct SiteRuns {
  std::vector<std::shared_ptr<const RunIndex>> indexes;  // in the order of the outcome's sites
  run::Outcome outcome;

  [[nodiscard]] const std::string& name_of(std::size_t site) const;
  // On the site's own clock, and within its run.
  [[nodiscard]] Instant time_at(std::size_t site, Duration since_ready) const;
  [[nodiscard]] Duration since_ready(std::size_t site, Instant time) const;
};

struct SiteCard {
  std::string name;
  std::string headline;  // that of its cluster panel
  bool down = false;     // no broker runs
  std::vector<ServerBox> brokers;
  std::string topics;  // "orders 4200, payments 12": the sums of their high watermarks
};

struct MirrorLag {
  std::string name;
  std::string text;               // "lag 12 records": the greatest in this second
  std::vector<std::int64_t> lag;  // the greatest in each second
  std::int64_t greatest = 0;
};

struct SitesModel {
  struct Mark {
    Duration at;
    std::string text;
  };
  std::string verdict;  // of the whole run: "pass", "fail: M1 a mirror keeps content and order"
  bool failed = false;
  std::string figures;  // "RPO 4 records, RTO 10.1 s, 212 read twice, 0 never read"
  std::size_t shown = 0;
  std::vector<SiteCard> sites;  // empty with one cluster
  std::vector<MirrorLag> mirrors;
  std::vector<Mark> faults;  // of sites, links and mirrors, and failovers
  Duration now, length;
};

// `time` is on the clock of the site that is shown.
[[nodiscard]] Result<SitesModel> make_sites(const SiteRuns& runs, std::size_t shown, Instant time);
// A line for the run, each site and each mirror; empty with one cluster.
[[nodiscard]] std::string dump(const SitesModel& model);

}  // namespace logarium::viz
