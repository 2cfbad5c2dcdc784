// Mistakes that people make who know JSON's relatives, or who trust a file that is valid: each is
// named by its cause.

#include <catch2/catch_test_macros.hpp>
#include <string>

#include "sim/scenario/check.hpp"
#include "sim/scenario/notices.hpp"
#include "sim/scenario/scenario_file.hpp"

using namespace logarium;
using namespace logarium::scenario;

namespace {

Problem first_mistake(const std::string& text) {
  const ReadResult read = scenario::read(text, "x.json");
  REQUIRE_FALSE(read.problems.empty());
  return read.problems.front();
}

bool names_cause(const std::string& text, const std::string& words) {
  const Problem problem = first_mistake(text);
  INFO(to_string(problem));
  return problem.message.find(words) != std::string::npos;
}

std::string with_fault(const std::string& fault, const std::string& more = "") {
  return R"J({"name": "x", "duration": "60s", "topics": [{"name": "t"}],
              "clients": [{"producer": {"topic": "t"}}], )J" +
         more + R"J("faults": [)J" + fault + "]}";
}

}  // namespace

TEST_CASE("a quota that could limit nobody is a mistake") {
  const auto with_quota = [](const std::string& keys) {
    return with_fault(R"J({"at": "1s", "set quota": {)J" + keys + "}}");
  };
  CHECK(names_cause(with_quota(R"J("request_percentage": 1)J"),
                    "a quota needs \"client.id\" or \"user\""));
  CHECK(names_cause(with_quota(R"J("user": "alice", "request_percentage": 1)J"), "ANONYMOUS"));
  CHECK(names_cause(with_quota(R"J("client.id": "a")J"), "a quota is missing"));
}

TEST_CASE("what is missing from the JSON is named") {
  CHECK(names_cause("{ \"name\" \"x\" }", "invalid JSON: a colon is missing"));
  CHECK(names_cause("{ \"name\": \"x\"\n \"seed\": 1 }", "a comma or } is missing"));
  CHECK(names_cause("{ \"name\": x }", "a string needs quotes"));
}

TEST_CASE("a number that is not whole, and a text for an object, are answered with an example") {
  CHECK(names_cause(with_fault(R"J({"at": "5s", "crash": "broker(1)", "for": 1.5})J"), "\"1.5s\""));
  CHECK(names_cause(with_fault(R"J({"at": "5s", "cut": "broker(1)"})J"),
                    R"J(such as { "from": "broker(1)" })J"));
}

TEST_CASE("a fault that chaos cuts short is told, and wrong in a strict scenario") {
  const std::string cut = R"J({"at": "10s", "crash": "broker(1)", "for": "90s"})J";
  const ReadResult lax = scenario::read(with_fault(cut), "x.json");
  REQUIRE(lax.ok());
  const auto found = cut_short(lax.model, lax.model.faults.front());
  REQUIRE(found);
  CHECK(found->left == seconds(30));
  CHECK(found->needed == seconds(120));
  CHECK(explain(lax.model).find("needs a duration of 120 s") != std::string::npos);
  CHECK(names_cause(with_fault(cut, R"("strict": true, )"), "give it a duration of 120 s"));
  const std::string optional =
      R"J({"at": "10s", "crash": "broker(1)", "for": "90s", "optional": true})J";
  CHECK(scenario::read(with_fault(optional, R"("strict": true, )"), "x.json").ok());
  CHECK_FALSE(cut_short(lax.model, Fault{}));
}

TEST_CASE("a config at the wrong place is sent to the right one") {
  const auto cluster = [](const std::string& config) {
    return R"J({"name": "x", "cluster": {"config": {)J" + config + "}}}";
  };
  const auto topic = [](const std::string& config) {
    return R"J({"name": "x", "topics": [{"name": "t", "config": {)J" + config + "}}]}";
  };
  const auto client = [](const std::string& kind, const std::string& config) {
    const std::string reads = kind == "producer" ? R"("topic": "t")" : R"("assign": "t")";
    return R"J({"name": "x", "topics": [{"name": "t"}], "clients": [{")J" + kind + "\": {" + reads +
           R"J(, "config": {)J" + config + "}}}]}";
  };
  CHECK(names_cause(cluster(R"("acks": "all")"),
                    "acks is a config of producers: it belongs in a producer's \"config\""));
  CHECK(names_cause(cluster(R"("session.timeout.ms": 9000)"), "a config of consumers"));
  CHECK(names_cause(cluster(R"("replication.factor": 5)"), "next to the topic's \"name\""));
  CHECK(names_cause(cluster(R"("retention.ms": 5)"),
                    "the broker config for its default is log.retention.ms"));
  CHECK(
      names_cause(cluster(R"("node.id": 5)"), "node.id cannot be set: the simulator controls it"));
  CHECK(names_cause(topic(R"("log.retention.ms": 5)"), "the topic config is retention.ms"));
  CHECK(names_cause(topic(R"("broker.session.timeout.ms": 5)"), "a config of brokers"));
  CHECK(names_cause(client("producer", R"("min.insync.replicas": 2)"), "a config of topics"));
  CHECK(names_cause(client("producer", R"("session.timeout.ms": 2)"), "a config of consumers"));
  CHECK(names_cause(client("consumer", R"("broker.session.timeout.ms": 2)"),
                    "a config of brokers: it belongs in the \"config\" of \"cluster\""));
}

TEST_CASE("configs of times and sizes take units, as on the command line") {
  const ReadResult read = scenario::read(
      R"J({"name": "x", "cluster": {"config": {"broker.session.timeout.ms": "3s",
           "replica.lag.time.max.ms": {"pick": ["10s", 7]}, "log.retention.hours": "2h",
           "log.segment.bytes": "1MiB"}}})J",
      "x.json");
  for (const Problem& problem : read.problems) FAIL_CHECK(to_string(problem));
  const ConfigMap& config = read.model.cluster.config;
  CHECK(config.at("broker.session.timeout.ms").text == "3000");
  CHECK(config.at("replica.lag.time.max.ms").pick == std::vector<std::string>{"10000", "7"});
  CHECK(config.at("log.retention.hours").text == "2");
  CHECK(config.at("log.segment.bytes").text == "1048576");
  CHECK(names_cause(
      R"J({"name": "x", "cluster": {"config": {"broker.session.timeout.ms": "3 secx"}}})J",
      "is not a time such as"));
}

TEST_CASE("defaults that no topic is made with are noticed") {
  const auto noticed = [](const std::string& fault) {
    const std::string config = R"J("cluster": {"config": {"default.replication.factor": 2}}, )J";
    return notices(scenario::read(with_fault(fault, config), "x.json").model);
  };
  const std::vector<std::string> told = noticed(R"J({"at": "5s", "crash": "broker(1)"})J");
  REQUIRE(told.size() == 1);
  CHECK(told.front().starts_with("default.replication.factor has no effect"));
  CHECK(noticed(R"J({"at": "5s", "delete topic": "t"})J").empty());
}

TEST_CASE("nodes as reports write them are answered with the target") {
  const auto fault = [](const std::string& target) {
    return with_fault(R"J({"at": "5s", "crash": ")J" + target + "\"}");
  };
  CHECK(names_cause(fault("broker-3"), "did you mean \"broker(3)\"?"));
  CHECK(names_cause(fault("broker 3"), "did you mean \"broker(3)\"?"));
  CHECK(names_cause(fault("controller-1001"), "did you mean \"controller(1001)\"?"));
  CHECK(names_cause(fault("rack b"), "did you mean \"rack(b)\"?"));
  CHECK(names_cause(fault("leader t-0"), "did you mean \"leader(t-0)\"?"));
  CHECK(names_cause(fault("producer-1"), "\"client(producer-1)\""));
  CHECK(names_cause(fault("borkers"), "did you mean \"brokers\"?"));
}

TEST_CASE("a share without its unit, and times of counts in either spelling") {
  CHECK(names_cause(with_fault(R"J({"at": "5s", "crash": "broker(1)", "chance": 0.5})J"),
                    "write \"50%\" or \"0.5%\""));
  const auto expect = [](const std::string& most) {
    return R"J({"name": "x", "expect": {"at most": {)J" + most + "}}}";
  };
  for (const char* seconds : {"15", "\"15s\"", "\"15000ms\""}) {
    const ReadResult read =
        scenario::read(expect("\"seconds without writes\": " + std::string(seconds)), "x.json");
    REQUIRE(read.ok());
    CHECK(read.model.expect.at_most.at("seconds without writes") == 15);
  }
  CHECK(names_cause(expect(R"("seconds without writes": "1500ms")"), "in whole seconds"));
  CHECK(names_cause(expect(R"("longest write latency": 15)"), "write \"15s\" or \"15ms\""));
  CHECK(names_cause(expect(R"("acked": "15s")"), "a whole number"));
}
