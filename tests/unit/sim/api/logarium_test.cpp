#include "sim/api/include/logarium/logarium.hpp"

#include <algorithm>
#include <catch2/catch_test_macros.hpp>
#include <stdexcept>
#include <string>

using namespace logarium;
using namespace std::chrono_literals;

namespace {

constexpr const char* kCrash = R"json({
  "name": "crash", "seed": 3, "duration": "30s", "cluster": { "brokers": 3 },
  "topics": [ { "name": "orders", "partitions": 2 } ],
  "clients": [ { "producer": { "topic": "orders", "rate": "50/s" } },
               { "consumer": { "assign": ["orders"] } } ],
  "faults": [ { "at": "5s", "crash": "leader(orders-0)", "for": "12s" } ],
  "phases": [ { "chaos": "20s" }, { "heal": "all" }, { "quiesce": { "within": "10s" } } ]
})json";

std::string complaint(const char* text) {
  try {
    static_cast<void>(Scenario::from_text(text));
  } catch (const std::invalid_argument& error) {
    return error.what();
  }
  return {};
}

std::int64_t running(const Cluster& cluster) {
  return std::count_if(cluster.servers.begin(), cluster.servers.end(),
                       [](const Server& server) { return server.running; });
}

}  // namespace

TEST_CASE("the same scenario and seed give the same run, another seed another one") {
  const Scenario scenario = Scenario::from_text(kCrash);
  const Outcome own = scenario.run().outcome();
  CHECK(own.verdict == Verdict::kPass);
  CHECK(own.as_expected);
  CHECK(own.seed == 3);
  CHECK(own.counts.at("acked") > 500);
  CHECK(scenario.run(3).outcome().digest == own.digest);
  CHECK(scenario.run(4).outcome().digest != own.digest);
}

TEST_CASE("a file's run has the digest and the report of the program") {
  const Run run = Scenario::from_file("scenarios/loss/unclean-election.json").run();
  CHECK(run.outcome().as_expected);
  CHECK(run.outcome().report.starts_with("unclean-election: "));
}

TEST_CASE("every mistake of a scenario is told with its place") {
  const std::string told = complaint("{ \"name\": \"x\",\n  \"topicz\": [],\n  \"seeed\": 1 }");
  CHECK(told.find("scenario:2:3: unknown key \"topicz\"") != std::string::npos);
  CHECK(told.find("\nscenario:3:3: unknown key \"seeed\"") != std::string::npos);
  CHECK_THROWS_AS(Scenario::from_file("no/such/file.json"), std::invalid_argument);
}

TEST_CASE("a violated property is named, and the report explains it") {
  const Run run = Scenario::from_file("scenarios/rules/truncate-to-high-watermark.json").run();
  CHECK(run.outcome().verdict == Verdict::kFail);
  CHECK_FALSE(run.outcome().violated.empty());
}

TEST_CASE("the cluster is read at any instant, in any order") {
  const Run run = Scenario::from_text(kCrash).run();
  const Cluster before = run.cluster_at(4s);
  const Cluster during = run.cluster_at(10s);
  const Cluster after = run.cluster_at(1h);
  CHECK(running(before) == static_cast<std::int64_t>(before.servers.size()));
  CHECK(running(during) < running(before));
  CHECK(running(after) == running(before));
  CHECK(after.event <= run.outcome().events);
  CHECK(after.time < 1h);

  REQUIRE(before.partitions.size() == 2);
  const Partition& first = before.partitions.front();
  CHECK(first.topic == "orders");
  CHECK(first.partition == 0);
  REQUIRE(first.replicas.size() == 3);
  CHECK(first.leader_epoch < after.partitions.front().leader_epoch);
  CHECK(first.replicas.front().log_end < after.partitions.front().replicas.front().log_end);

  const Cluster again = run.cluster_at(4s);
  CHECK(again.event == before.event);
  CHECK(again.partitions.front().replicas.front().log_end == first.replicas.front().log_end);
  CHECK(run.cluster_at(-1h).event == 0);
  CHECK(run.cluster_at(std::chrono::nanoseconds::max()).event == after.event);
}

TEST_CASE("times are those of the scenario: a server that dies at 5 s runs until then") {
  const Run run = Scenario::from_text(kCrash).run();
  const Cluster before = run.cluster_at(4990ms);
  CHECK(before.time == 4990ms);
  CHECK(running(before) == static_cast<std::int64_t>(before.servers.size()));
  CHECK(running(run.cluster_at(5010ms)) == running(before) - 1);
}

TEST_CASE("a topic that is re-created later has its own name until then") {
  constexpr const char* kAnew = R"json({
    "name": "anew", "topics": [ { "name": "t" } ], "phases": [ { "chaos": "4s" } ],
    "faults": [ { "at": "2s", "delete topic": "t" },
                { "at": "3s", "create topic": { "name": "t" } } ] })json";
  const Cluster before = Scenario::from_text(kAnew).run().cluster_at(1s);
  CHECK(before.partitions.at(0).topic == "t");
}

TEST_CASE("at the end every acknowledged record lies on every replica") {
  const Run run = Scenario::from_text(kCrash).run();
  std::int64_t records = 0;
  for (const Partition& partition : run.cluster_at(1h).partitions) {
    for (const Replica& replica : partition.replicas) {
      CHECK(replica.in_sync);
      CHECK(replica.log_end == partition.replicas.front().log_end);
      CHECK(replica.high_watermark == replica.log_end);
    }
    records += partition.replicas.front().log_end;
  }
  CHECK(records >= run.outcome().counts.at("acked"));
}
