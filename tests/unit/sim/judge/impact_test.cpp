// The client impact of an outage: for how long nothing could be written or read, and why.

#include "sim/impact/impact.hpp"

#include <algorithm>
#include <catch2/catch_test_macros.hpp>
#include <memory>
#include <string>

#include "sim/history/latencies.hpp"
#include "sim/judge/judge.hpp"
#include "sim/scenario/scenario_file.hpp"

using namespace logarium;
using namespace logarium::run;

namespace {

Outcome judged_run(const std::string& scenario) {
  const scenario::ReadResult read = scenario::read(scenario, "small.json");
  for (const scenario::Problem& problem : read.problems) FAIL(to_string(problem));
  run::Run run(std::make_shared<const scenario::Plan>(scenario::resolve(read.model, 1)));
  run.to_end();
  return judge(run);
}

Outcome outage(const std::string& topic_config, const std::string& faults,
               const std::string& clients = "") {
  return judged_run(
      R"J({"name": "small", "duration": "50s",
        "topics": [{"name": "t", "partitions": 2, "config": {)J" +
      topic_config + R"J(}}],
        "clients": [{"producer": {"topic": "t", "rate": "40/s", "keys": {"uniform": [0, 99]}}},
                    {"consumer": {"assign": ["t"]}})J" +
      clients + R"J(],
        "faults": [)J" +
      faults + "]}");
}

// The group "g" has two members and a session of 8 s.
Outcome outage_of_member(const std::string& fault, const std::string& why) {
  Outcome outcome =
      outage("", R"J({"at": "15s", ")J" + fault + R"J(": "members(g)[0]", "for": "30s"})J",
             R"(, {"consumer": {"name": "w", "group": "g", "topics": ["t"], "count": 2,
           "config": {"session.timeout.ms": 8000}}})");
  const auto& reads = outcome.impact.unreadable;
  const auto found =
      std::find_if(reads.begin(), reads.end(), [](const auto& one) { return one.who == "g"; });
  REQUIRE(found != reads.end());
  CHECK(found->why() == why);
  CHECK(found->total > seconds(5));
  CHECK(found->total < seconds(12));
  return outcome;
}

}  // namespace

TEST_CASE("a run without faults has no time without writes or reads") {
  const Outcome outcome = outage("", "");
  CHECK(outcome.impact.unwritable.empty());
  CHECK(outcome.impact.unreadable.empty());
  CHECK(outcome.impact.writes.records == static_cast<std::uint64_t>(outcome.counts.at("acked")));
  CHECK(outcome.impact.writes.p50 < milliseconds(100));
  CHECK(outcome.counts.at("seconds without writes") == 0);
}

TEST_CASE(
    "too few replicas in sync: nothing is written until one is back, and that is the reason") {
  const Outcome outcome = outage(R"("min.insync.replicas": 2)",
                                 R"J({"at": "5s", "crash": "broker(1)", "for": "20s"},
          {"at": "5s", "crash": "broker(2)", "for": "20s"})J");
  REQUIRE(outcome.impact.unwritable.size() == 2);
  for (const Impact::Wait& one : outcome.impact.unwritable) {
    CHECK(one.topic == "t");
    CHECK(one.why() == "under min ISR");
    CHECK(one.total > seconds(19));
    CHECK(one.total < seconds(30));
  }
  CHECK(outcome.counts.at("seconds without writes") >= 20);
  CHECK(outcome.counts.at("longest write latency") >= 19'000);
}

TEST_CASE("without its leader a partition is not read either, until another one is elected") {
  const Outcome outcome = outage("", R"J({"at": "5s", "crash": "leader(t-0)", "for": "25s"})J");
  const auto& writes = outcome.impact.unwritable;
  const auto found = std::find_if(writes.begin(), writes.end(),
                                  [](const auto& one) { return one.partition == 0; });
  REQUIRE(found != writes.end());
  CHECK(found->why() == "leader down");
  // The controller waits for the end of the broker's session, 9 s.
  CHECK(found->total > seconds(7));
  CHECK(found->total < seconds(11));
}

TEST_CASE("a leader that is back at once, or hangs, is waited for until its session is over") {
  for (const char* fault :
       {R"J("crash": "leader(t-0)", "for": "1s")J", R"J("pause": "leader(t-0)", "for": "20s")J"}) {
    const std::string acks_one = R"J({"name": "small", "duration": "40s", "topics": [{"name": "t"}],
        "clients": [{"producer": {"topic": "t", "config": {"acks": 1, "enable.idempotence": false,
                                                           "request.timeout.ms": 3000}}}],
        "faults": [{"at": "5s", )J" +
                                 std::string(fault) + "}]}";
    INFO(fault);
    const Outcome outcome = judged_run(acks_one);
    REQUIRE(outcome.impact.unwritable.size() == 1);
    CHECK(outcome.impact.unwritable.front().why() == "leader down");
    CHECK(outcome.impact.unwritable.front().setting() == "broker.session.timeout.ms");
  }
}

TEST_CASE("a member that waits for the answer to its commit reads nothing, and that is told") {
  const Outcome outcome = judged_run(
      R"J({"name": "small", "duration": "40s", "topics": [{"name": "t"}],
        "clients": [{"producer": {"topic": "t"}},
                    {"consumer": {"group": "g", "topics": "t", "commit": "after processing"}}],
        "faults": [{"at": "10s", "pause": "coordinator(g)", "for": "20s"}]})J");
  REQUIRE(outcome.impact.unreadable.size() == 1);
  const Impact::Wait& one = outcome.impact.unreadable.front();
  CHECK(one.who == "g");
  CHECK(one.why() == "waits for its commit");
  CHECK(one.total > seconds(5));
  CHECK(outcome.counts.at("seconds without reads") > 5);
}

TEST_CASE("a group that waits for a dead member's session cannot read what that had") {
  const Outcome outcome = outage_of_member("crash", "member died");
  CHECK(outcome.impact.longest_unread > seconds(5));
}

TEST_CASE("nobody reads what a member has that hangs, until its session ends") {
  const Outcome outcome = outage_of_member("pause", "member hangs");
  // What the member reads when it goes on, others have read long before.
  CHECK(outcome.impact.end_to_end.max < seconds(12));
}

TEST_CASE("a record's way to its reader ends with the first one, not with who checks it later") {
  const std::string auditor = R"J(, {"consumer": {"assign": ["t"], "start": "45s"}})J";
  const Outcome outcome = outage("", "", auditor);
  CHECK(outcome.counts.at("consumed") > outcome.counts.at("acked"));
  CHECK(outcome.impact.end_to_end.records ==
        static_cast<std::uint64_t>(outcome.counts.at("acked")));
  CHECK(outcome.impact.end_to_end.max < seconds(1));
}

TEST_CASE("percentiles are near, the longest is exact") {
  history::Latencies latencies;
  CHECK(latencies.percentile(99) == Duration{});
  for (int i = 1; i <= 1'000; ++i) latencies.add(milliseconds(i));
  CHECK(latencies.count() == 1'000);
  CHECK(latencies.longest() == seconds(1));
  for (const int percent : {1, 50, 90, 99}) {
    const Duration exact = milliseconds(percent * 10);
    CHECK(latencies.percentile(percent) >= exact);
    CHECK(latencies.percentile_at_least(percent) <= exact);
    CHECK(latencies.percentile_at_least(percent).ns >= exact.ns * 96 / 100);
    CHECK(latencies.percentile(percent).ns <= exact.ns * 104 / 100);
  }
  CHECK(latencies.percentile(100) == seconds(1));
}

TEST_CASE("a percentile of equal values is that value, also after histograms are added") {
  for (const Duration usual : {microseconds(40), milliseconds(2107), seconds(3)}) {
    history::Latencies most, outlier;
    most.add(usual, 200);
    outlier.add(usual * 2);
    outlier.add(most);
    CHECK(outlier.percentile(99) == usual);
    CHECK(outlier.percentile_at_least(99) == usual);
    CHECK(outlier.since(most).percentile(50) == usual * 2);
  }
}

TEST_CASE("a fault that never strikes is told, and makes a strict run inconclusive") {
  const auto judged = [](const std::string& strict) {
    const scenario::ReadResult read = scenario::read(
        R"J({"name": "small", "duration": "30s", "topics": [{"name": "t"}], )J" + strict +
            R"J("clients": [{"producer": {"topic": "t"}}, {"consumer": {"assign": ["t"]}}],
                "faults": [{"when": {"truncated": "t-0"}, "crash": "broker(1)"}]})J",
        "small.json");
    for (const scenario::Problem& problem : read.problems) FAIL(to_string(problem));
    run::Run run(std::make_shared<const scenario::Plan>(scenario::resolve(read.model, 1)));
    run.to_end();
    return judge(run);
  };
  const Outcome lax = judged("");
  CHECK(lax.verdict == Verdict::kPass);
  REQUIRE(lax.remarks.size() == 1);
  CHECK(lax.remarks.front() == "fault without effect: crash broker(1) (its trigger never came)");
  const Outcome strict = judged(R"("strict": true, )");
  CHECK(strict.verdict == Verdict::kInconclusive);
  std::vector<std::string> reasons;
  for (const run::Reason& reason : strict.reasons) reasons.push_back(reason.text());
  CHECK(reasons == lax.remarks);
  CHECK(strict.remarks.empty());
}
