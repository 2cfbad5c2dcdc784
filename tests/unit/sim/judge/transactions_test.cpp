// Transfers and copiers in whole runs: what is counted, what clients feel, and what cures the
// stories.

#include <catch2/catch_test_macros.hpp>
#include <memory>
#include <string>

#include "sim/judge/judge.hpp"
#include "sim/scenario/library.hpp"
#include "sim/scenario/scenario_file.hpp"
#include "sim/scenario/settings.hpp"
#include "sim/workload/transaction_history.hpp"

namespace logarium::run::transactions_test {
namespace {

Run finished(const scenario::Model& model) {
  Run whole(std::make_shared<const scenario::Plan>(scenario::resolve(model, 1)));
  whole.to_end();
  return whole;
}

scenario::Model model_in(const scenario::ReadResult& read) {
  for (const scenario::Problem& problem : read.problems) FAIL(to_string(problem));
  return read.model;
}

// Two banks write to one partition, for 12 s.
Run banks(const std::string& faults, const std::string& timeout = "4s") {
  return finished(model_in(scenario::read(
      R"({"name": "x", "duration": "32s", "phases": [{"chaos": "12s"}, {"quiesce": "20s"}],
          "cluster": {"config": {"transaction.state.log.num.partitions": 1,
            "transaction.abort.timed.out.transaction.cleanup.interval.ms": 500}},
          "topics": [{"name": "t"}], "expect": {"read back": "all acked"},
          "clients": [
            {"consumer": {"assign": "t", "config": {"isolation.level": "read_committed"}}},
            {"consumer": {"assign": "t", "config": {"isolation.level": "read_committed"},
                          "start": "12s"}},
            {"transfers": {"topic": "t", "count": 2, "rate": "4/s", "pause": "100ms",
              "aborts": "50%", "producer config": {"transaction.timeout.ms": ")" +
          timeout + R"("}}}], "faults": [)" + faults + "]}",
      "x.json")));
}

scenario::Model story(const std::string& name) {
  return model_in(scenario::read_file(scenario::find_scenario("transactions/" + name + ".json")));
}

Verdict verdict_with(const std::string& name, const std::string& setting) {
  return judge(finished(scenario::with_settings(story(name), {setting}).value())).verdict;
}

}  // namespace

TEST_CASE("aborted records are neither losses nor waits") {
  const Outcome outcome = judge(banks(""));
  CHECK(outcome.verdict == Verdict::kPass);
  CHECK(outcome.counts.at("aborted transfers") > 10);
  CHECK(outcome.counts.at("acked") - outcome.counts.at("acked read back") ==
        2 * outcome.counts.at("aborted transfers"));
  CHECK(outcome.impact.unreadable.empty());
  CHECK(outcome.impact.uncommitted.empty());
}

TEST_CASE("readers wait behind a dead producer's transaction, and its balances are restored") {
  const Run whole = banks(R"J({"when": {"transaction joined": "transfers-1", "nth": 6},
      "delay": "50ms", "crash": "client(transfers-1)", "for": "6s"})J");
  const Outcome outcome = judge(whole);
  CHECK(outcome.verdict == Verdict::kPass);
  CHECK(outcome.counts.at("unknown transactions") == 1);
  CHECK(outcome.counts.at("duplicates") == 0);
  REQUIRE(outcome.impact.unreadable.size() == 1);
  CHECK(outcome.impact.unreadable[0].why() == "behind an open transaction");
  CHECK(outcome.impact.unreadable[0].setting() == "transaction.timeout.ms");
  const world::NodeIndex node = whole.driver().roster().by_name.at("transfers-1");
  const auto& audits = whole.world().application(node)->transaction_history()->audits();
  REQUIRE(audits.size() == 2);
  CHECK(audits.back().sum == 10'000);
}

TEST_CASE("nobody commits while the coordinator is dead, and the report says why") {
  const Outcome outcome =
      judge(banks(R"J({"at": "2s", "crash": "transaction coordinator(transfers-1)"})J", "1m"));
  REQUIRE(outcome.impact.uncommitted.size() == 2);
  CHECK(outcome.impact.uncommitted[0].why() == "__transaction_state: leader down");
  CHECK(outcome.counts.at("seconds without commits") > 5);
}

TEST_CASE("a transaction timeout that brokers refuse makes a run inconclusive") {
  const Outcome outcome = judge(banks("", "1h"));
  CHECK(outcome.verdict == Verdict::kInconclusive);
  REQUIRE_FALSE(outcome.impact.uncommitted.empty());
  CHECK(outcome.impact.uncommitted[0].setting() == "transaction.max.timeout.ms");
}

TEST_CASE("a copier that dies before it hears of its commit has processed those inputs once") {
  const Outcome outcome = judge(finished(model_in(scenario::read(
      R"J({"name": "x", "duration": "15s", "topics": [{"name": "a"}, {"name": "b"}],
        "cluster": {"config": {"transaction.state.log.num.partitions": 1,
                               "offsets.topic.num.partitions": 1}},
        "clients": [{"producer": {"topic": "a", "rate": "5/s"}},
          {"copier": {"group": "g", "from": "a", "to": "b", "static": true}},
          {"consumer": {"assign": "b", "config": {"isolation.level": "read_committed"}}}],
        "faults": [{"when": {"transaction state": "copier-1", "becomes": "prepare commit",
                             "nth": 3}, "crash": "client(copier-1)", "for": "1s"}]})J",
      "x.json"))));
  CHECK(outcome.verdict == Verdict::kPass);
  CHECK(outcome.counts.at("unknown transactions") == 1);
  CHECK(outcome.counts.at("duplicates") == 0);
  CHECK(outcome.counts.at("inputs lost in b") == 0);
}

TEST_CASE("the stories of transactions pass with what they name as the cure") {
  CHECK(verdict_with("torn-transfer", "logarium.transaction.version=2") == Verdict::kPass);
  CHECK(verdict_with("never-ends", "logarium.transaction.version=2") == Verdict::kPass);
  CHECK(verdict_with("never-ends", "transaction.partition.verification.enable=true") ==
        Verdict::kPass);
  scenario::Model rewinding = story("no-rewind");
  rewinding.clients.at(1).rewind = true;
  rewinding.expect = {};
  const Outcome outcome = judge(finished(rewinding));
  CHECK(outcome.verdict == Verdict::kPass);
  CHECK(outcome.counts.at("aborted transactions") > 0);
  CHECK(outcome.counts.at("inputs lost in invoices") == 0);
}

}  // namespace logarium::run::transactions_test
