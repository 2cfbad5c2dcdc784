// Faults that choose requests, deadlines that come early, and what ends a fault, in whole runs.

#include <catch2/catch_test_macros.hpp>
#include <memory>
#include <string>

#include "sim/judge/judge.hpp"
#include "sim/report/report.hpp"
#include "sim/scenario/scenario_file.hpp"

using namespace logarium;
using namespace logarium::run;

namespace {

// Each record is a request of its own.
constexpr std::string_view kPlainShop = R"({"producer": {"name": "shop", "topic": "orders",
    "rate": "5/s", "records": 10, "config": {"enable.idempotence": false}}},
    {"consumer": {"assign": "orders"}})";
constexpr std::string_view kBilledShop = R"({"producer": {"name": "shop", "topic": "orders"}},
    {"consumer": {"name": "worker", "group": "billing", "topics": "orders", "count": 2,
                  "commit": "after processing"}})";

Outcome shop_outcome(const std::string& faults, std::string_view clients = kPlainShop) {
  const scenario::ReadResult read = scenario::read(
      R"({"name": "words", "duration": "80s",
        "cluster": {"config": {"offsets.topic.num.partitions": 1}},
        "topics": [{"name": "orders", "config": {"min.insync.replicas": 2}}, {"name": "idle"}],
        "phases": [{"chaos": "20s"}, {"heal": "all"}, {"quiesce": "60s"}],
        "clients": [)" +
          std::string(clients) + "], \"faults\": [" + faults + "]}",
      "words.json");
  for (const scenario::Problem& problem : read.problems) FAIL(to_string(problem));
  run::Run run(std::make_shared<const scenario::Plan>(scenario::resolve(read.model, 1)));
  run.to_end();
  Outcome outcome = judge(run);
  INFO(to_text(outcome));
  REQUIRE(outcome.violations.empty());
  REQUIRE(outcome.verdict != Verdict::kInconclusive);
  return outcome;
}

std::string produce_error(const std::string& keys) {
  return R"({"at": "0s", "error code": {"api": "Produce", "error": "REQUEST_TIMED_OUT", )" + keys +
         "}}";
}

}  // namespace

TEST_CASE("a request that is handled in spite of its error is stored twice") {
  CHECK(shop_outcome(produce_error(R"("count": 1)")).counts.at("duplicates") == 0);
  CHECK(shop_outcome(produce_error(R"("count": 1, "handled": true)")).counts.at("duplicates") == 1);
}

TEST_CASE("all keys of a selection must match") {
  const auto errors = [](const std::string& keys) {
    return shop_outcome(produce_error(R"("count": 3, )" + keys)).counts.at("error code");
  };
  CHECK(errors(R"J("partition": "orders-0", "from": "client(shop*)", "versions": "3..99")J") == 3);
  CHECK(errors(R"("topic": "idle")") == 0);
  CHECK(errors(R"("versions": "3..4")") == 0);
  CHECK(errors(R"J("from": "client(consumer-1)")J") == 0);
  CHECK(errors(R"J("to": "follower(orders-0)")J") == 0);
  CHECK(errors(R"("nth": 10)") == 3);
  CHECK(errors(R"("nth": 11)") == 0);
}

TEST_CASE("two faults are not spent on one request") {
  const std::string lost =
      R"({"at": "0s", "filter": {"api": "Produce", "messages": "response", "count": 1}})";
  CHECK(shop_outcome(lost + "," + lost).counts.at("duplicates") >= 2);
  // The older one takes all; the error would have come first on the request's way.
  const std::string all_lost =
      R"({"at": "0s", "for": "5s", "filter": {"api": "Produce", "messages": "response"}},
         {"at": "0s", "for": "4s",
          "error code": {"api": "Produce", "error": "REQUEST_TIMED_OUT"}})";
  CHECK(shop_outcome(all_lost).counts.at("error code") == 0);
}

TEST_CASE("a delay that is never spent keeps no request from an error") {
  const Outcome outcome =
      shop_outcome(R"({"at": "0s", "latency": {"api": "Produce", "by": "9ms"}},)" +
                   produce_error(R"("count": 2)"));
  CHECK(outcome.counts.at("error code") == 2);
  CHECK(outcome.counts.at("delay") >= 20);
}

TEST_CASE("a silent filter leaves the client to its own timeout") {
  const auto waited_ms = [](const std::string& silent) {
    return shop_outcome(R"({"at": "0s", "filter": {"api": "Produce", "count": 1, "silent": )" +
                        silent + "}}")
        .counts.at("longest write latency");
  };
  CHECK(waited_ms("false") < 2000);
  CHECK(waited_ms("true") >= 30'000);
}

TEST_CASE("an expired session has a leader elected at once, and until brings the dead one back") {
  const std::string kill = R"J({"label": "kill", "at": "500ms", "crash": "leader(orders-0)",
                                "until": {"high watermark": "orders-0", "at least": 10}})J";
  CHECK(shop_outcome(kill).counts.at("longest write latency") > 6000);
  const Outcome outcome = shop_outcome(kill + R"(, {"at": "500ms", "expire": "kill.target"},
      {"when": {"broker registered": "any"}, "crash": "controller", "for": "1s"})");
  CHECK(outcome.counts.at("longest write latency") < 2000);
  CHECK(outcome.counts.at("crash") == 2);
}

TEST_CASE("a leader that is named moves each time") {
  const auto changes = [](const std::string& to) {
    return shop_outcome(R"({"every": "2s", "times": 4, "move leader": {"partition": "orders-0")" +
                        to + "}}")
        .counts.at("leader changes");
  };
  CHECK(changes("") == 0);
  CHECK(changes(R"J(, "to": "random(follower(orders-0))")J") == 4);
}

TEST_CASE("an unclean election that an operator asks for explains what it loses") {
  const Outcome outcome = shop_outcome(R"J(
      {"label": "behind", "at": "300ms", "crash": "replicas(orders-0)[2]", "for": "4s"},
      {"at": "300ms", "expire": "behind.target"},
      {"label": "both", "at": "4s", "crash": ["replicas(orders-0)[0]", "replicas(orders-0)[1]"]},
      {"at": "4s", "expire": "both.target"},
      {"at": "8s", "move leader": {"partition": "orders-0", "election": "unclean"}})J");
  // All but the one that the replica got before its crash.
  CHECK(outcome.counts.at("lost") == 9);
  CHECK(outcome.explained.at(0).explanation.starts_with("an operator's unclean election"));
}

TEST_CASE("a request sets off the move of a coordinator, and nothing is skipped") {
  const auto moved_at = [](const std::string& api) {
    return shop_outcome(R"({"when": {"request": ")" + api + R"J(", "from": "client(worker*)",
                            "nth": 3}, "move coordinator": "billing"})J",
                        kBilledShop);
  };
  const Outcome outcome = moved_at("OffsetCommit");
  CHECK(outcome.counts.at("coordinator changes") == 1);
  CHECK(outcome.counts.at("skipped") == 0);
  CHECK(moved_at("Produce").counts.at("coordinator changes") == 0);
}

TEST_CASE("an expired session of a member begins a rebalance") {
  const std::int64_t usual = shop_outcome("", kBilledShop).counts.at("rebalances");
  const Outcome outcome =
      shop_outcome(R"J({"at": "10s", "expire": "client(worker-1)"})J", kBilledShop);
  CHECK(outcome.counts.at("rebalances") > usual);
}
