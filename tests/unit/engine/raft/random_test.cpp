// Random schedules of faults: the invariants hold after every event, and after healing the quorum
// works again. Each rule switched off is caught by some seed.

#include <fmt/format.h>
#include <catch2/catch_test_macros.hpp>

#include "engine/config/rules.hpp"
#include "tests/unit/engine/raft/cluster.hpp"

namespace logarium::raft::test {
namespace {

struct Outcome {
  std::string violation;
  bool live = true;
  std::uint64_t truncations = 0, leaders = 0, snapshots = 0, events = 0;
  std::int64_t committed = 0;
  std::string story;  // its end, when recorded
};

struct Plan {
  int actions = 60;
  Rules rules = {};
  bool recording = false;
};

// One random fault, or its end, or work.
void act(Cluster& c, Random& random, int& wipes_left) {
  const auto any = [&] { return static_cast<int>(random.between(1, c.size())); };
  const int id = any();
  switch (random.below(17)) {
    case 0:
      c.crash(id);
      break;
    case 1:
      c.power_loss(id);
      break;
    case 2:
      for (int one = 1; one <= c.size(); ++one) c.power_loss(one);
      break;
    case 3:
    case 4:
    case 5:
      c.restart(id);
      c.restart(any());
      break;
    case 6:
      if (const int other = any(); other != id) c.cut_one_way(id, other);
      break;
    case 7:
      if (const int other = any(); other != id) c.cut(id, other);
      break;
    case 8:
      if (const auto leader = c.leader()) c.isolate(*leader);
      break;
    case 9:
    case 10:
      c.heal();
      break;
    case 11:
      c.snapshot(id);
      break;
    case 12:
      if (random.below(8) == 0 && wipes_left > 0 && c.is_voter(id)) {
        --wipes_left;
        c.crash(id);
        c.wipe(id);
      }
      break;
    case 13:
      if (const auto leader = c.leader()) c.power_loss(*leader);
      break;
    case 14:
      c.set_disk_delay(id, random.below(2) == 0 ? Duration{} : milliseconds(15));
      break;
    default:
      break;
  }
}

ClusterOptions options_of(std::uint64_t seed, const Plan& plan, Random& random) {
  ClusterOptions options;
  options.seed = seed;
  options.voters = static_cast<int>(random.between(1, 5));
  options.observers = static_cast<int>(random.below(3));
  options.rules = plan.rules;
  options.sync_high = random.below(3) == 0 ? milliseconds(30) : milliseconds(3);
  options.config.logarium_log_tail_bytes = random.below(2) == 0 ? 300 : 1024 * 1024;
  options.config.metadata_log_segment_bytes = random.below(2) == 0 ? 700 : 1024 * 1024;
  options.config.metadata_max_retention_bytes = random.below(2) == 0 ? 1000 : 1024 * 1024;
  return options;
}

Outcome run(std::uint64_t seed, const Plan& plan) {
  Random random = Random(seed).derive("plan");
  const ClusterOptions options = options_of(seed, plan, random);
  Cluster c(options);
  c.recording = plan.recording;
  if (random.below(2) == 0) c.set_resets_ppm(5'000);
  int wipes_left = (options.voters - 1) / 2;
  Outcome outcome;
  int appended = 0;
  const auto check = [&] {
    if (outcome.violation.empty() && !c.checks().violations().empty()) {
      outcome.violation = c.checks().violations().front();
    }
    return !outcome.violation.empty();
  };
  for (int i = 0; i < plan.actions && !check(); ++i) {
    c.run_for(random.between(milliseconds(1), milliseconds(60)));
    for (int id = 1; id <= c.size(); ++id) {
      // Every member that believes it leads is written to, stale or not.
      if (c.up(id) && c.quorum(id).active_epoch()) c.append_at(id, fmt::format("v{}", ++appended));
    }
    act(c, random, wipes_left);
  }
  if (!check()) {
    c.heal();
    c.set_resets_ppm(0);
    for (int id = 1; id <= c.size(); ++id) c.set_disk_delay(id, {});
    c.restart_all();
    // What a leader appends may be lost with it: then the next one is asked.
    std::optional<Offset> last;
    QuorumEpoch asked;
    outcome.live = c.run_until(
        [&] {
          if (check()) return true;
          const auto leader = c.leader();
          if (leader && (!last || c.quorum(*leader).epoch() > asked)) {
            asked = c.quorum(*leader).epoch();
            last = c.append("the end");
          }
          return last && c.all_applied(*last + 1);
        },
        seconds(5));
    check();
  }
  outcome.truncations = c.checks().truncations;
  outcome.leaders = c.checks().leaders;
  outcome.snapshots = c.checks().snapshots_loaded;
  outcome.events = c.events_done();
  outcome.committed = c.checks().committed_end().value();
  const std::size_t lines = c.lines().size();
  for (std::size_t i = lines > 400 ? lines - 400 : 0; i < lines; ++i) {
    outcome.story += c.lines()[i] + "\n";
  }
  if (plan.recording) {
    for (int id = 1; id <= c.size(); ++id) {
      if (!c.up(id)) continue;
      StateLines state;
      visit(state, fmt::format("n{}", id), c.quorum(id));
      for (const auto& line : state.lines()) {
        if (line.path.find("log.") == std::string::npos) {
          outcome.story += line.path + " = " + line.value + "\n";
        }
      }
    }
  }
  return outcome;
}

// The first seed whose run breaks an invariant or, where asked, does not come back to life.
std::optional<std::pair<std::uint64_t, Outcome>> first_caught(Rule off, std::uint64_t seeds) {
  Plan plan;
  plan.rules.switch_off(off);
  for (std::uint64_t seed = 1; seed <= seeds; ++seed) {
    const Outcome outcome = run(seed, plan);
    if (!outcome.violation.empty()) return std::pair(seed, outcome);
  }
  return std::nullopt;
}

}  // namespace

TEST_CASE("invariants hold under random faults, and the quorum comes back after healing") {
  Outcome sum;
  for (std::uint64_t seed = 1; seed <= 300; ++seed) {
    const Outcome outcome = run(seed, {});
    if (!outcome.violation.empty() || !outcome.live) {
      FAIL("seed " << seed << ": " << outcome.violation << "\n" << run(seed, {60, {}, true}).story);
    }
    REQUIRE(outcome.violation == "");
    REQUIRE(outcome.live);
    sum.truncations += outcome.truncations;
    sum.leaders += outcome.leaders;
    sum.snapshots += outcome.snapshots;
    sum.events += outcome.events;
    sum.committed += outcome.committed;
  }
  // The schedules reach what they are meant to reach.
  INFO(fmt::format("{} truncations, {} leaders, {} snapshots, {} events, {} committed",
                   sum.truncations, sum.leaders, sum.snapshots, sum.events, sum.committed));
  CHECK(sum.truncations > 50);
  CHECK(sum.leaders > 600);
  CHECK(sum.snapshots > 50);
  CHECK(sum.committed > 3'000);
}

TEST_CASE("a rule switched off is caught by some seed") {
  constexpr std::uint64_t kSeeds = 150;
  for (const Rule rule :
       {Rule::kVoteOncePerEpoch, Rule::kPersistVoteBeforeAnswer, Rule::kVoteNeedsUpToDateLog,
        Rule::kResignAfterRestart, Rule::kQuorumCountsSyncedOnly, Rule::kSyncBeforeFetch}) {
    const auto caught = first_caught(rule, kSeeds);
    INFO("rule " << rule_table()[static_cast<std::size_t>(rule)].name);
    CHECK(caught.has_value());
  }
}

}  // namespace logarium::raft::test
