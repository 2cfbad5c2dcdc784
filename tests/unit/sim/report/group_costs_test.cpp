// What a run with consumer groups tells of each rebalance.

#include "sim/observers/group_costs.hpp"
#include "engine/base/note_group.hpp"

#include <algorithm>
#include <catch2/catch_test_macros.hpp>
#include <memory>
#include <string>

#include "sim/judge/judge.hpp"
#include "sim/report/sections.hpp"
#include "sim/scenario/scenario_file.hpp"

using namespace logarium;
using namespace logarium::run;

namespace {

run::Run group_run(const std::string& faults, const std::string& consumer = "",
                   const std::string& expect = "{}") {
  const scenario::ReadResult read = scenario::read(
      R"J({"name": "small", "duration": "60s",
        "cluster": {"config": {"offsets.topic.num.partitions": 4,
                               "group.initial.rebalance.delay.ms": 0}},
        "topics": [{"name": "t", "partitions": 4}, {"name": "u", "partitions": 2}],
        "clients": [{"producer": {"topic": "t", "rate": "50/s"}},
                    {"consumer": {"name": "worker", "group": "billing", "topics": "t", "count": 2,
                                  "commit": "after processing",
                                  "config": {"session.timeout.ms": 6000})J" +
          consumer +
          R"J(}}],
        "phases": [{"chaos": "40s"}, {"heal": "all"}, {"quiesce": "20s"}],
        "faults": [)J" +
          faults + R"J(], "expect": )J" + expect + "}",
      "small.json");
  for (const scenario::Problem& problem : read.problems) FAIL(to_string(problem));
  return run::Run(std::make_shared<const scenario::Plan>(scenario::resolve(read.model, 1)));
}

const GroupReport& only_group(const Outcome& outcome) {
  REQUIRE(outcome.groups.size() == 1);
  CHECK(outcome.groups.front().group == "billing");
  return outcome.groups.front();
}

// The same sum found by looking at every owner after each event, from the first member on. It knows
// nothing of members that were put out.
struct Looked {
  Duration partition_time, any_time;

  void to_end(run::Run& run) {
    Instant before = run.world().now();
    std::int64_t without = 0;
    constexpr std::size_t kPartitions = 4;
    std::set<PartitionRef> had;
    bool began = false;
    while (run.step()) {
      const Instant now = run.world().now();
      partition_time = partition_time + (now - before) * without;
      if (without > 0) any_time = any_time + (now - before);
      before = now;
      without = 0;
      for (const checkers::GroupState& group : run.suite().state().groups().all()) {
        for (const checkers::GroupPartition& one : group.partitions) {
          if (!one.owners.empty()) had.insert(one.ref);
          if (one.owners.empty() && had.contains(one.ref)) ++without;
        }
        began = began || group.state != note::GroupState::kEmpty;
        if (began) without += static_cast<std::int64_t>(kPartitions - had.size());
      }
    }
  }
};

}  // namespace

TEST_CASE("a group that only starts has one rebalance") {
  run::Run run = group_run("");
  run.to_end();
  const Outcome outcome = judge(run);
  CHECK(outcome.verdict == Verdict::kPass);
  const GroupReport& group = only_group(outcome);
  REQUIRE_FALSE(group.rebalances.empty());
  CHECK(group.rebalances.front().reasons.front().what == "member joined");
  CHECK(group.rebalances.front().reasons.front().member.starts_with("worker-"));
  CHECK(group.rebalances.back().end == "stable");
  CHECK(group.rebalances.back().members == 2);
  CHECK(outcome.counts.at("rebalances") == static_cast<std::int64_t>(group.rebalances.size()));
}

TEST_CASE("a member's death leaves its partitions alone until its session is over") {
  run::Run run = group_run(R"J({"at": "10s", "crash": "client(worker-2)", "for": "15s"})J", "",
                           R"J({"at most": {"partition-seconds without owner": 3}})J");
  Looked looked;
  looked.to_end(run);
  const Outcome outcome = judge(run);
  const GroupReport& group = only_group(outcome);
  const auto expired =
      std::find_if(group.rebalances.begin(), group.rebalances.end(),
                   [](const auto& one) { return one.reasons.front().what == "session expired"; });
  REQUIRE(expired != group.rebalances.end());
  CHECK(expired->reasons.front().member == "worker-2");
  CHECK(expired->moved == 2);
  // It comes back and gets two partitions of the four.
  REQUIRE(std::next(expired) != group.rebalances.end());
  CHECK(std::next(expired)->reasons.front().member == "worker-2");
  CHECK(std::next(expired)->moved == 2);
  CHECK(group.partition_time > seconds(2 * 4));
  CHECK(group.any_time > seconds(4));
  // Besides the time until the group's first members had something to read.
  CHECK(group.any_time - group.rebalances.front().took < seconds(10));
  CHECK(group.partition_time == looked.partition_time);
  CHECK(group.any_time == looked.any_time);
  // What came in about ten seconds, to one partition or to all.
  CHECK(group.lag >= 50);
  CHECK(group.lag < 600);
  CHECK(group.lag_partition.starts_with("t-"));
  CHECK(outcome.counts.at("partitions moved") == group.moved);
  CHECK(outcome.counts.at("greatest lag") == group.lag);
  CHECK(outcome.counts.at("time without owner") == group.any_time.whole_ms());
  CHECK(outcome.counts.at("duplicates") == group.repeated);
  const std::int64_t whole = outcome.counts.at("partition-seconds without owner");
  CHECK(seconds(whole) >= group.partition_time);
  CHECK(seconds(whole - 1) < group.partition_time);
  CHECK_FALSE(outcome.as_expected);
  REQUIRE(outcome.reasons.size() == 1);
  CHECK(outcome.reasons.front().text().starts_with(
      "expected at most 3 partition-seconds without an owner, saw "));
}

TEST_CASE("a member that is out of its group has no partitions, although it works on") {
  run::Run run = group_run(
      R"J({"at": "12s", "pause": "client(worker-1)", "for": "1s"})J",
      R"J(}}, {"consumer": {"name": "stuck", "group": "billing", "topics": "t", "start": "5s",
               "commit": "after processing", "processing": {"per poll": "25s"},
               "config": {"max.poll.interval.ms": 6000, "session.timeout.ms": 6000})J");
  run.to_end();
  const Outcome outcome = judge(run);
  const GroupReport& group = only_group(outcome);
  const auto left =
      std::find_if(group.rebalances.begin(), group.rebalances.end(),
                   [](const auto& one) { return one.reasons.front().what == "member left"; });
  REQUIRE(left != group.rebalances.end());
  CHECK(left->reasons.front().member == "stuck-1");
  CHECK(left->moved >= 1);
  CHECK(group.partition_time > Duration{});
}

TEST_CASE("a topic that nobody reads any more needs no owner") {
  run::Run run =
      group_run(R"J({"at": "10s", "subscribe": {"target": "members(billing)", "topics": ["u"]}})J");
  run.to_end();
  const Outcome outcome = judge(run);
  CHECK(only_group(outcome).any_time < seconds(2));
}

TEST_CASE("of many rebalances a report shows the longest and says how many more there are") {
  GroupReport group;
  group.group = "billing";
  for (int i = 1; i <= 25; ++i) {
    GroupReport::Rebalance& one = group.rebalances.emplace_back();
    one.at = Instant{seconds(i).ns};
    one.took = milliseconds(i == 3 ? 9000 : i);
    one.end = "stable";
    one.reasons = {{one.at, "session expired", "worker-7"}, {one.at, "member joined", "worker-8"}};
    one.waited_for = "worker-9";
    one.waited = milliseconds(i);
  }
  Outcome outcome;
  outcome.groups = {group};
  const std::string text = groups_text(outcome);
  CHECK(text.find("14 shorter ones; --json lists them") != std::string::npos);
  CHECK(text.find("  3.0 s       9.000 s") != std::string::npos);
  CHECK(text.find(" 25.0 s       0.025 s") != std::string::npos);
  CHECK(text.find(" 16.0 s") == std::string::npos);
  CHECK(text.find("session expired: worker-7, and 1 more reason\n") != std::string::npos);
  CHECK(groups_text(Outcome{}).empty());
}

TEST_CASE("where coordinators do not tell generations a completed rebalance is over") {
  Rebalances all;
  const GroupRef group = group_ref("g");
  all.apply({1, Instant{0}},
            note::RebalanceStarted{group, Generation(-1), note::RebalanceReason::kMemberLeft,
                                   MemberRef(7)});
  all.apply(
      {2, Instant{seconds(1).ns}},
      note::RebalanceCompleted{group, Generation(-1), 1, MemberRef(0), seconds(1), Duration{}});
  REQUIRE(all.all().size() == 1);
  CHECK(all.all().front().end == Rebalance::End::kStable);
  CHECK(all.all().front().reasons.size() == 1);
}
