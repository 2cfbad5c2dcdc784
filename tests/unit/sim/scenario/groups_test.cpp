// Consumer groups in scenario files.

#include <catch2/catch_test_macros.hpp>
#include <string>

#include "sim/scenario/plan.hpp"
#include "sim/scenario/scenario_file.hpp"
#include "sim/scenario/writer.hpp"

using namespace logarium;
using namespace logarium::scenario;

namespace {

std::string with_member(const std::string& keys) {
  return "{\"name\": \"x\", \"topics\": [{\"name\": \"orders\"}, {\"name\": \"payments\"}],\n"
         "\"clients\": [{\"consumer\": {" +
         keys + "}}]}";
}

std::string group_problem(const std::string& keys) {
  const ReadResult result = read(with_member(keys), "x.json");
  return result.problems.empty() ? "fine" : result.problems.front().message;
}

bool says(const std::string& text, const std::string& part) {
  INFO(text);
  return text.find(part) != std::string::npos;
}

}  // namespace

TEST_CASE("a member of a group says what its group reads, and how it works") {
  const ReadResult result =
      read(with_member(R"J("group": "billing", "topics": ["orders", "payments"], "count": 3,
      "assignor": "cooperative-sticky", "static": true, "commit": "after processing",
      "processing": {"per record": "1ms", "per poll": {"exponential": "20ms"},
                     "more per minute": "1s"})J"),
           "x.json");
  REQUIRE(result.problems.empty());
  const Client& member = result.model.clients.front();
  CHECK(member.group == "billing");
  CHECK(member.topics.size() == 2);
  CHECK(member.assignors == std::vector<std::string>{"cooperative-sticky"});
  CHECK(member.is_static);
  CHECK(member.commit == CommitKind::kAfterProcessing);
  CHECK(member.processing.per_record == Number::of(milliseconds(1)));
  CHECK(member.processing.more_per_minute == Number::of(seconds(1)));

  SECTION("which a file written anew says again") {
    const ReadResult again = read(write(result.model), "again.json");
    REQUIRE(again.problems.empty());
    CHECK(again.model.clients.front().processing == member.processing);
    CHECK(write(again.model) == write(result.model));
  }
  SECTION("and an explanation tells it in one line") {
    CHECK(says(explain(result.model),
               "3 x consumer in group billing, reading orders, payments from the beginning, "
               "static, assignor cooperative-sticky, commit after processing, processing"));
  }
}

TEST_CASE("a mistake about a group is told by its cause") {
  const std::string member = R"J("group": "billing", "topics": "orders")J";
  CHECK(group_problem(member) == "fine");
  CHECK(says(group_problem(R"J("group": "billing")J"), "\"topics\" is missing"));
  CHECK(says(group_problem(R"J("group": "billing", "assign": "orders")J"),
             "a group assigns the partitions of its members"));
  CHECK(says(group_problem(R"J("topics": "orders")J"), "\"topics\" requires \"group\""));
  CHECK(says(group_problem(R"J("assign": "orders", "static": true)J"),
             "\"static\" requires \"group\""));
  CHECK(says(group_problem(R"J("count": 2)J"), "missing: assign, group"));
  CHECK(says(group_problem(R"J("group": "billing", "topics": "order")J"),
             "did you mean \"orders\"?"));
  CHECK(says(group_problem(R"J("group": "billing", "topics": ["orders", "orders"])J"),
             "a topic is listed twice"));
  CHECK(says(group_problem(member + R"J(, "assignor": "roundrobbin")J"),
             "did you mean \"roundrobin\"?"));
  CHECK(says(group_problem(member + R"J(, "assignor": "fair")J"),
             "valid values are range, roundrobin, sticky, cooperative-sticky"));
}

TEST_CASE("when members commit may be drawn with the seed") {
  const ReadResult result = read(with_member(R"J("group": "billing", "topics": "orders",
      "commit": {"pick": ["automatic", "before processing"]})J"),
                                 "x.json");
  REQUIRE(result.problems.empty());
  bool automatic = false;
  bool before = false;
  for (std::uint64_t seed = 1; seed <= 20; ++seed) {
    const CommitKind drawn = resolve(result.model, seed).model.clients.front().commit;
    automatic = automatic || drawn == CommitKind::kAutomatic;
    before = before || drawn == CommitKind::kBeforeProcessing;
    CHECK(drawn != CommitKind::kAfterProcessing);
  }
  CHECK(automatic);
  CHECK(before);
}

TEST_CASE("members join, leave and read other topics as faults say, by the names that there are") {
  const auto fault = [](const std::string& keys) {
    const ReadResult result = read(R"J({"name": "x", "topics": [{"name": "orders"}], "clients": [
          {"producer": {"topic": "orders"}},
          {"consumer": {"name": "worker", "group": "billing", "topics": "orders", "count": 2}}],
          "faults": [{"at": "1s", )J" + keys +
                                       "}]}",
                                   "x.json");
    return result.problems.empty() ? "fine" : result.problems.front().message;
  };
  CHECK(fault(R"J("join": "billing")J") == "fine");
  CHECK(fault(R"J("join": {"group": "billing", "members": 3})J") == "fine");
  CHECK(says(fault(R"J("join": "bilings")J"), "did you mean \"billing\"?"));
  CHECK(fault(R"J("leave": "members(billing)[1]", "for": "5s")J") == "fine");
  CHECK(fault(R"J("leave": ["client(worker-2)", "random(members(billing))"])J") == "fine");
  CHECK(says(fault(R"J("leave": "client(producer-1)")J"), "must name members"));
  CHECK(says(fault(R"J("leave": "broker(1)")J"), "must name members"));
  CHECK(says(fault(R"J("leave": "client(worker-3)")J"), "there is no client"));
  CHECK(fault(R"J("subscribe": {"target": "members(billing)", "topics": "orders"})J") == "fine");
  CHECK(says(fault(R"J("subscribe": {"target": "members(billing)", "topics": "order"})J"),
             "did you mean \"orders\"?"));
  CHECK(fault(R"J("crash": "coordinator(billing)")J") == "fine");
  CHECK(says(fault(R"J("crash": "coordinator(audit)")J"), "there is no consumer group \"audit\""));
  CHECK(says(fault(R"J("crash": "coordinator(billing)[1]")J"), "takes no index"));
}

TEST_CASE("a scenario with groups has the offsets topic as Kafka makes it, others do not") {
  const auto offsets = [](const std::string& group, const std::string& rest) {
    const ReadResult result =
        read(R"J({"name": "x", "topics": [{"name": "orders"}], "clients": [{"consumer": {)J" +
                 group + "}}]" + rest + "}",
             "x.json");
    REQUIRE(result.problems.empty());
    std::vector<Topic> topics = resolve(result.model, 1).model.topics;
    topics.erase(topics.begin());
    return topics;
  };
  const std::string member = R"J("group": "billing", "topics": "orders")J";
  CHECK(offsets(R"J("assign": "orders")J", "").empty());
  const std::vector<Topic> usual = offsets(member, "");
  REQUIRE(usual.size() == 1);
  CHECK(usual[0].name == "__consumer_offsets");
  CHECK(usual[0].partitions.value() == 50);
  CHECK(usual[0].replication_factor.value() == 3);
  CHECK(usual[0].config.at("cleanup.policy").text == "compact");
  CHECK_FALSE(usual[0].config.contains("min.insync.replicas"));
  const auto small = offsets(member, R"J(, "budget": "keep", "cluster": {"brokers": 4, "config": {
      "offsets.topic.num.partitions": 4, "offsets.topic.replication.factor": 2}})J");
  CHECK(small[0].partitions.value() == 4);
  CHECK(small[0].replication_factor.value() == 2);
  CHECK(small[0].config.at("min.insync.replicas").text == "2");
}

TEST_CASE("a fault may wait for a state of a group, or for what is said of it") {
  const auto when = [](const std::string& keys) {
    const ReadResult result = read(R"J({"name": "x", "topics": [{"name": "orders"}], "clients": [
          {"consumer": {"group": "billing", "topics": "orders"}}],
          "faults": [{"crash": "broker(1)", "when": {)J" +
                                       keys + "}}]}",
                                   "x.json");
    return result.problems.empty() ? "fine" : result.problems.front().message;
  };
  CHECK(when(R"J("group": "billing", "state": "stable", "generation": 2, "members": 1)J") ==
        "fine");
  CHECK(says(when(R"J("group": "biling", "state": "stable")J"), "did you mean \"billing\"?"));
  CHECK(says(when(R"J("group": "any")J"), "needs the name of a consumer group"));
  CHECK(says(when(R"J("group": "billing", "state": "calm")J"), "is not one of"));
  CHECK(says(when(R"J("isr": "orders-0", "members": 1)J"), "\"members\" applies only to group"));
  CHECK(when(R"J("rebalance started": "billing")J") == "fine");
  CHECK(says(when(R"J("rebalance started": "orders-0")J"), "there is no consumer group"));
  CHECK(when(R"J("offset committed": "billing")J") == "fine");
  CHECK(when(R"J("offset committed": "orders-0")J") == "fine");
  CHECK(says(when(R"J("appended": "billing")J"), "is not a partition"));
}
