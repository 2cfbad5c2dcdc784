#include "sim/scenario/settings.hpp"

#include <catch2/catch_test_macros.hpp>

#include "sim/scenario/faults/admin.hpp"
#include "sim/scenario/scenario_file.hpp"

using namespace logarium;
using namespace logarium::scenario;

namespace {

Model model() {
  const ReadResult read = scenario::read(R"({ "name": "small", "duration": "30s",
    "cluster": { "config": { "broker.session.timeout.ms": 9000 } },
    "topics": [ { "name": "a", "config": { "min.insync.replicas": 2 } }, { "name": "b" } ],
    "clients": [ { "producer": { "topic": "a" } },
                 { "producer": { "name": "other", "topic": "b", "config": { "linger.ms": 0 } } },
                 { "consumer": { "assign": ["a"] } } ] })",
                                         "small.json");
  for (const Problem& problem : read.problems) FAIL(to_string(problem));
  return read.model;
}

Model with(const std::vector<std::string>& settings) {
  Result<Model> out = with_settings(model(), settings);
  if (!out) FAIL(out.error().message);
  return std::move(out).value();
}

std::string refused(const std::string& setting) {
  const Result<Model> out = with_settings(model(), {setting});
  REQUIRE_FALSE(out.ok());
  return out.error().message;
}

std::string text_in(const ConfigMap& config, const std::string& name) {
  const auto found = config.find(name);
  return found == config.end() ? "none" : found->second.text;
}

}  // namespace

TEST_CASE("a setting beats what the file says anywhere") {
  const Model out = with({"min.insync.replicas=1"});
  CHECK(text_in(out.cluster.config, "min.insync.replicas") == "1");
  CHECK(text_in(out.topics[0].config, "min.insync.replicas") == "1");
  CHECK(text_in(out.topics[1].config, "min.insync.replicas") == "none");
}

TEST_CASE("a scope narrows a setting") {
  const Model topics = with({"topic:min.insync.replicas=3"});
  CHECK(text_in(topics.cluster.config, "min.insync.replicas") == "none");
  CHECK(text_in(topics.topics[1].config, "min.insync.replicas") == "3");
  const Model one = with({"topic:b:min.insync.replicas=3"});
  CHECK(text_in(one.topics[0].config, "min.insync.replicas") == "2");
  CHECK(text_in(one.topics[1].config, "min.insync.replicas") == "3");
  const Model brokers = with({"broker:min.insync.replicas=3"});
  CHECK(text_in(brokers.cluster.config, "min.insync.replicas") == "3");
  CHECK(text_in(brokers.topics[0].config, "min.insync.replicas") == "2");
  const Model client = with({"client:other:linger.ms=20"});
  CHECK(text_in(client.clients[0].config, "linger.ms") == "none");
  CHECK(text_in(client.clients[1].config, "linger.ms") == "20");
}

TEST_CASE("times and sizes may have units, and a topic's config the server's name") {
  CHECK(text_in(with({"broker.session.timeout.ms=3s"}).cluster.config,
                "broker.session.timeout.ms") == "3000");
  CHECK(text_in(with({"topic:segment.bytes=1MiB"}).topics[0].config, "segment.bytes") == "1048576");
  CHECK(text_in(with({"log.retention.ms=1h"}).cluster.config, "log.retention.ms") == "3600000");
}

TEST_CASE("what changes nothing, is not known or not allowed is refused with the reason") {
  CHECK(refused("broker.session.timeout.ms=9s").ends_with("is already 9000"));
  CHECK(refused("linger.m=5").find("did you mean linger.ms?") != std::string::npos);
  CHECK(refused("min.isr=1").find("min.insync.replicas") != std::string::npos);
  CHECK(refused("min.insync.replicas=many").find("allowed is") != std::string::npos);
  CHECK(refused("topic:c:min.insync.replicas=1").find("no topic \"c\"") != std::string::npos);
  CHECK(refused("client:acks").find("expected NAME=VALUE") != std::string::npos);
  CHECK(refused("broker:acks=1").find("brokers have no config acks") != std::string::npos);
  // It excludes the time that one request may take.
  CHECK_FALSE(refused("delivery.timeout.ms=1").empty());
  const Result<Setting> same = parse_setting("broker.session.timeout.ms=9s");
  Model unchanged = model();
  CHECK(apply_setting(unchanged, same.value(), SameValue::kFine).ok());
}

TEST_CASE("a cluster's setting that every topic overrides changes nothing, and says so") {
  Model own = model();
  own.topics.pop_back();
  const Result<Model> out = with_settings(own, {"broker:min.insync.replicas=1"});
  REQUIRE_FALSE(out.ok());
  CHECK(out.error().message.find("use topic:min.insync.replicas=1") != std::string::npos);
}

TEST_CASE("partitions and replicas of topics are set like configs") {
  const Model all = with({"topic:replication.factor=2", "partitions=4"});
  CHECK(all.topics[0].replication_factor == Number::constant(2));
  CHECK(all.topics[1].replication_factor == Number::constant(2));
  CHECK(all.topics[1].partitions == Number::constant(4));
  const Model one = with({"topic:b:partitions=4"});
  CHECK(one.topics[0].partitions == Number::constant(1));
  CHECK(one.topics[1].partitions == Number::constant(4));
  CHECK(refused("replication.factor=3").find("is already 3") != std::string::npos);
  CHECK(refused("replication.factor=5").find("larger than the number of brokers") !=
        std::string::npos);
  CHECK(refused("partitions=many").find("not a whole number") != std::string::npos);
  CHECK(refused("topic:c:partitions=4").find("no topic \"c\"") != std::string::npos);
  CHECK(refused("broker:partitions=4").find("use topic:partitions=4") != std::string::npos);
}

TEST_CASE("a topic whose brokers are named keeps them") {
  Model placed = model();
  for (Topic& topic : placed.topics) topic.assignment = {{1, 2, 3}};
  const Result<Model> out = with_settings(placed, {"replication.factor=2"}, SameValue::kFine);
  REQUIRE_FALSE(out.ok());
  CHECK(out.error().message.find("\"assignment\" decides it") != std::string::npos);
}

TEST_CASE("what nothing in the scenario would notice is refused, also when it is varied") {
  for (const SameValue same : {SameValue::kRefused, SameValue::kFine}) {
    const auto why = [same](const std::string& setting) {
      const Result<Model> out = with_settings(model(), {setting}, same);
      return out ? "taken" : out.error().message;
    };
    CHECK(why("default.replication.factor=5").find("use topic:replication.factor=5") !=
          std::string::npos);
    CHECK(why("broker:num.partitions=5").find("use topic:partitions=5") != std::string::npos);
    CHECK(why("group.max.size=5").find("has no consumer group") != std::string::npos);
    CHECK(why("client:consumer:session.timeout.ms=7s").find("consumer is in none") !=
          std::string::npos);
  }
  // Clients may have the brokers make a topic that is gone.
  Model deleted = model();
  Fault fault;
  fault.at = Number::of(seconds(5));
  fault.action = scenario::Action(faults::DeleteTopic());
  fault.action.as<faults::DeleteTopic>()->topic = "a";
  deleted.faults.push_back(fault);
  CHECK(with_settings(deleted, {"default.replication.factor=2"}).ok());
}

TEST_CASE("a setting for the wrong thing names the right one") {
  CHECK(refused("client:min.insync.replicas=1").find("use topic:min.insync.replicas=1") !=
        std::string::npos);
  CHECK(refused("topic:broker.session.timeout.ms=3s")
            .find("use broker:broker.session.timeout.ms=3s") != std::string::npos);
  CHECK(refused("topic:acks=1").find("use client:acks=1") != std::string::npos);
  CHECK(refused("client:other:max.poll.records=1").find("is a config of consumers") !=
        std::string::npos);
  CHECK(refused("num.network.threads=1").find("has no effect here") != std::string::npos);
}
