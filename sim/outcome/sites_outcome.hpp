#pragma once
// SitesOutcome: what came of a scenario with several sites, beside its Outcome. sim/sites makes it.
// Times count from ready.

#include <cstdint>
#include <string>
#include <vector>

#include "sim/outcome/outcome.hpp"

namespace logarium::run {

struct SitesOutcome {
  struct Mirror {
    std::string name;
    std::vector<std::string> topics;  // at the target
    std::int64_t mirrored = 0, twice = 0, never = 0, checkpoints = 0;
    std::int64_t aborted = 0;  // mirrored records of aborted transactions
    // Lag: records that the source has acknowledged and the target has not committed.
    std::vector<std::int64_t> lag;  // the greatest in each second
    Duration median_delay, longest_delay;
  };
  // What `from` had acknowledged and `to` lacked, at a failover or at the end of an outage.
  struct RecoveryPoint {
    std::string from, to;
    bool of_failover = false;
    Duration at;
    std::int64_t records = 0;
    Duration span;                        // the age of the oldest one when `from` stopped
    std::vector<std::string> unmirrored;  // topics that no mirror copies
    std::vector<std::string> left_out;    // such topics whose records do not count
  };
  // From a client's last success at one site to its first at the other.
  struct RecoveryTime {
    std::string client, from, to;
    Duration at, took;
    bool recovered = false;  // else `took` reaches to its next move or to the end of the run
    bool of_group = false;   // `client` names a group; a producer may have the same name
  };
  // A group that has failed over. A copy counts as the record that it was made from.
  struct Group {
    std::string name;
    std::int64_t read = 0, twice = 0, never = 0;
  };
  std::vector<Outcome> sites;  // each has its site's name as `scenario`
  std::vector<Mirror> mirrors;
  std::vector<RecoveryPoint> recovery_points;
  std::vector<RecoveryTime> recovery_times;
  std::vector<Group> groups;
  std::size_t own_violations = 0;  // the first of the Outcome's are of the mirrors' properties
};

}  // namespace logarium::run
