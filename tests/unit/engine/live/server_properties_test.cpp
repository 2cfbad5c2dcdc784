#include "engine/live/server_properties.hpp"

#include <algorithm>
#include <catch2/catch_test_macros.hpp>
#include <fstream>
#include <sstream>

#include "engine/live/directory.hpp"

namespace logarium::live {
namespace {

constexpr std::string_view kCombined =
    "process.roles=broker,controller\n"
    "node.id=1\n"
    "controller.quorum.voters=1@localhost:9093,2@[::1]:9193\n"
    "listeners=PLAINTEXT://:9092,CONTROLLER://:9093\n"
    "advertised.listeners=PLAINTEXT://localhost:9092\n"
    "controller.listener.names=CONTROLLER\n"
    "listener.security.protocol.map=CONTROLLER:PLAINTEXT,PLAINTEXT:PLAINTEXT\n"
    "log.dirs=/tmp/kraft-combined-logs\n";

class File {
 public:
  explicit File(std::string_view text) { std::ofstream(path()) << text; }
  [[nodiscard]] std::string path() const { return directory_.path() + "/server.properties"; }
  [[nodiscard]] Result<ClusterPlan> plan() const { return plan_from_file({.path = path()}); }

 private:
  TemporaryDirectory directory_ = TemporaryDirectory::make().value();
};

// The error without the folder of the file.
std::string error_of(std::string_view text) {
  const File file(text);
  const auto plan = file.plan();
  REQUIRE_FALSE(plan.ok());
  const std::string& message = plan.error().message;
  return message.substr(message.find("server.properties"));
}

}  // namespace

TEST_CASE("an advertised listener that does not exist gets a warning") {
  CHECK(File(kCombined).plan().value().warnings.empty());
  const auto plan = File(std::string(kCombined) + "advertised.listeners=EXTERNAL://a:1\n").plan();
  REQUIRE(plan.value().warnings.size() == 1);
  CHECK(plan.value().warnings[0].find("has EXTERNAL") != std::string::npos);
}

TEST_CASE("a combined node's file becomes its plan") {
  const File file(std::string(kCombined) + "log.retention.hours=168\nnum.network.threads=3\n");
  const auto plan = file.plan();
  REQUIRE((plan.ok() ? "" : plan.error().message) == "");
  REQUIRE(plan.value().nodes.size() == 1);
  const NodePlan& node = plan.value().nodes.front();
  CHECK(node.id == NodeId(1));
  CHECK((node.roles.broker && node.roles.controller));
  CHECK(node.directory == "/tmp/kraft-combined-logs");
  REQUIRE(node.listeners.size() == 2);
  CHECK(node.listeners[0].serves.broker);
  CHECK_FALSE(node.listeners[0].serves.controller);
  CHECK(node.listeners[0].bind == Endpoint{"", 9092});
  CHECK(node.listeners[0].advertised == Endpoint{"localhost", 9092});
  CHECK(node.listeners[1].serves.controller);
  CHECK(plan.value().voters.at(NodeId(2)) == Endpoint{"::1", 9193});
  CHECK(node.config.topic_defaults.retention_ms == 168LL * 3600 * 1000);
  REQUIRE(plan.value().remarks.size() == 1);
  CHECK(plan.value().remarks.front().ends_with("ignored configs: num.network.threads"));
  CHECK(plan.value().warnings.empty());
}

TEST_CASE("what is wrong is named with file and line") {
  const std::string base(kCombined);
  CHECK(error_of(base + "num.partition=3\n") ==
        "server.properties:9: num.partition=3: unknown config; did you mean num.partitions?");
  CHECK(error_of(base + "NUM_PARTITIONS=3\n").ends_with("did you mean num.partitions?"));
  CHECK(error_of(base + "ssl.keystore.pasword=geheim\n") ==
        "server.properties:9: ssl.keystore.pasword=[hidden]: unknown config; did you mean "
        "ssl.keystore.password?");
  CHECK(error_of(base + "num.partitions=many\n")
            .starts_with("server.properties:9: num.partitions=many: "));
  CHECK(error_of(base + "process.roles=broker,boss\n") ==
        "server.properties:9: process.roles=broker,boss: expected broker, controller or "
        "broker,controller");
  CHECK(error_of(base + "controller.quorum.voters=1@localhost\n") ==
        "server.properties:9: controller.quorum.voters=1@localhost: expected ID@HOST:PORT, found "
        "1@localhost");
  CHECK(error_of(base + "controller.quorum.voters=2@localhost:9093\n")
            .ends_with("node 1 is a controller and must be among the voters"));
  CHECK(error_of(base + "log.dirs=/a,/b\n")
            .ends_with("only one log directory per node is supported"));
  CHECK(error_of(base + "listeners=PLAINTEXT://:99999,CONTROLLER://:9093\n")
            .ends_with("expected NAME://HOST:PORT, found PLAINTEXT://:99999"));
  CHECK(error_of(base + "broker.rack=\\u00g0\n").find("four hexadecimal digits") !=
        std::string::npos);
  CHECK(error_of(base + "broker.session.timeout.ms=1000\n") ==
        "server.properties:9: broker.session.timeout.ms=1000: config broker.session.timeout.ms "
        "(1000) must be greater than broker.heartbeat.interval.ms (2000)");
  CHECK(error_of(base + "broker.id=7\n") ==
        "server.properties:9: broker.id=7: must be the same as node.id=1 in line 2");
  CHECK(File(base + "broker.id=1\n").plan().ok());
  const auto missing = plan_from_file({.path = "/nowhere/server.properties"});
  REQUIRE_FALSE(missing.ok());
  CHECK(missing.error().message == "cannot read /nowhere/server.properties");
  const auto directory = plan_from_file({.path = "/"});
  REQUIRE_FALSE(directory.ok());
  CHECK(directory.error().message == "/ is a directory; expected a server.properties file");
}

TEST_CASE("all that is wrong with a file is said together, in the order of its lines") {
  const std::string message = error_of(
      "num.partitions=0\nprocess.roles=broker\nnum.partition=3\nlisteners=PLAINTEXT\n"
      "controller.quorum.voters=7@localhost:9093\nnum.partitions=none\n");
  std::vector<std::string> lines;
  std::istringstream in(message);
  for (std::string line; std::getline(in, line);) {
    lines.push_back(line.substr(line.find("server.properties")));
  }
  REQUIRE(lines.size() == 5);
  CHECK(lines[0].starts_with("server.properties:3: num.partition=3: "));
  CHECK(lines[1].starts_with("server.properties:4: listeners=PLAINTEXT: "));
  CHECK(lines[2].starts_with("server.properties:6: num.partitions=none: "));
  CHECK(lines[3].starts_with("server.properties: node.id is missing"));
  CHECK(lines[4].starts_with("server.properties: log.dirs is missing"));
}

TEST_CASE("security that cannot be had is refused by name") {
  const std::string base(kCombined);
  CHECK(error_of(base + "listeners=SSL://:9092,CONTROLLER://:9093\n")
            .ends_with("listener SSL: a key store is missing; set ssl.keystore.location"));
  CHECK(
      error_of(base + "listener.security.protocol.map=controller:tls\n")
          .ends_with("expected PLAINTEXT, SSL, SASL_PLAINTEXT or SASL_SSL, found controller:tls"));
  CHECK(error_of(base + "listener.security.protocol.map=controller:sasl_plaintext\n")
            .find("GSSAPI") != std::string::npos);
  CHECK(error_of(base + "security.inter.broker.protocol=SSL\n")
            .ends_with("the listener between brokers, PLAINTEXT, has the protocol PLAINTEXT"));
  CHECK(error_of(base + "listener.name.x.principal.builder.class=My\n")
            .ends_with("=My: is not supported"));
  CHECK(
      error_of(base + "delegation.token.secret.key=k\n").ends_with("=[hidden]: is not supported"));
}

TEST_CASE("a Java class for TLS is refused only where a listener has TLS") {
  const std::string base = std::string(kCombined) + "ssl.provider=SunJSSE\n";
  CHECK(File(base).plan().ok());
  CHECK(error_of(base + "listener.security.protocol.map=controller:ssl\n")
            .ends_with("ssl.provider=SunJSSE: is not supported"));
  CHECK(plan_quick_cluster({.data = "data", .config = {{"ssl.provider", "SunJSSE"}}}).ok());
}

TEST_CASE("a listener that a secured protocol map misses is warned of") {
  const File file(std::string(kCombined) + "listener.security.protocol.map=CONTROLER:SSL\n");
  const auto plan = file.plan();
  REQUIRE((plan.ok() ? "" : plan.error().message) == "");
  CHECK(std::ranges::count_if(plan.value().warnings, [](const std::string& line) {
          return line.ends_with(
              "listener CONTROLLER is not in listener.security.protocol.map, so it is PLAINTEXT");
        }) == 1);
}

TEST_CASE("security configs without an effect are warned of") {
  const File file(std::string(kCombined) +
                  "ssl.keystore.location=/k\nbroker.rack=${dir:init:rack}\n"
                  "listener.name.plaintext.ssl.truststore.location=/t\n"
                  "sasl.enabled.mechanisms=PLAIN\nsecurity.inter.broker.protocol=PLAINTEXT\n"
                  "create.topic.policy.class.name=My\nssl.provider=\n"
                  "log.cleanup.policy=compact\nmy.plugin.url=x\nnum.io.threads=3\n");
  const auto plan = file.plan();
  REQUIRE((plan.ok() ? "" : plan.error().message) == "");
  const auto has = [](const std::vector<std::string>& lines, std::string_view text) {
    return std::any_of(lines.begin(), lines.end(),
                       [&](const std::string& line) { return line.ends_with(text); });
  };
  const std::vector<std::string>& warnings = plan.value().warnings;
  CHECK(warnings.size() == 5);
  CHECK(has(warnings,
            ": no listener uses TLS; ignored configs: "
            "listener.name.plaintext.ssl.truststore.location, ssl.keystore.location"));
  CHECK(has(warnings, "no listener uses SASL; ignored configs: sasl.enabled.mechanisms"));
  CHECK(has(warnings, "their configs; ignored configs: create.topic.policy.class.name"));
  CHECK(has(warnings, "broker.rack is taken literally, since config.providers lacks its provider"));
  CHECK(has(warnings, "ignored as plugin configs: my.plugin.url"));
  REQUIRE(plan.value().remarks.size() == 1);
  CHECK(has(plan.value().remarks, ": num.io.threads, ssl.provider"));
}

TEST_CASE("a controller that knows itself alone is the quorum") {
  constexpr std::string_view kBase =
      "node.id=4\nlog.dirs=/d\ncontroller.listener.names=controller\n";
  const auto plan = [&](std::string_view text) {
    return File(std::string(kBase) + std::string(text)).plan();
  };
  const auto shipped = plan(
      "process.roles=broker,controller\nlisteners=PLAINTEXT://:9092,CONTROLLER://:9093\n"
      "controller.quorum.bootstrap.servers=localhost:9093\n");
  REQUIRE((shipped.ok() ? "" : shipped.error().message) == "");
  CHECK(shipped.value().voters ==
        std::map<NodeId, Endpoint>{{NodeId(4), Endpoint{"localhost", 9093}}});
  CHECK(plan("process.roles=controller\nlisteners=CONTROLLER://0.0.0.0:9093\n"
             "advertised.listeners=CONTROLLER://kafka:9093\n"
             "controller.quorum.bootstrap.servers=kafka:9093\n")
            .ok());
  // Another port, another machine (an address for documents), and no controller.
  for (const std::string_view other :
       {"process.roles=controller\nlisteners=CONTROLLER://:9093\n"
        "controller.quorum.bootstrap.servers=localhost:9094\n",
        "process.roles=controller\nlisteners=CONTROLLER://:9093\n"
        "controller.quorum.bootstrap.servers=localhost:9093,192.0.2.1:9093\n",
        "process.roles=broker\nlisteners=PLAINTEXT://:9092\n"
        "controller.quorum.bootstrap.servers=localhost:9093\n"}) {
    const auto refused = plan(other);
    REQUIRE_FALSE(refused.ok());
    CHECK(refused.error().message.find("also set controller.quorum.voters=ID@") !=
          std::string::npos);
  }
}

TEST_CASE("names of listeners and protocols are compared in capitals") {
  const File file(std::string(kCombined) +
                  "listeners=plaintext://:9092,Controller://:9093\n"
                  "inter.broker.listener.name=PlainText\n");
  const auto plan = file.plan();
  REQUIRE((plan.ok() ? "" : plan.error().message) == "");
  const NodePlan& node = plan.value().nodes.front();
  CHECK(node.listeners.at(0).name == "PLAINTEXT");
  CHECK(node.listeners.at(0).advertised == Endpoint{"localhost", 9092});
  CHECK(node.listeners.at(1).serves.controller);
  CHECK(node.inter_broker_listener == "PLAINTEXT");
}

TEST_CASE("logs.dir beside log.dir is no misspelling") {
  const std::string logs = std::string(kCombined) + "logs.dir=/opt/kafka/logs\n";
  CHECK_FALSE(File(logs).plan().ok());
  const auto plan = File(logs + "log.dir=/data\n").plan();
  REQUIRE(plan.ok());
  CHECK(plan.value().warnings.at(0).find("logs.dir") != std::string::npos);
}

TEST_CASE("a file keeps to Kafka's ranges, unless it switches that off") {
  const std::string small = std::string(kCombined) + "metadata.log.segment.bytes=1000\n";
  const std::string error = error_of(small);
  CHECK(error.starts_with("server.properties:9: metadata.log.segment.bytes=1000: "));
  CHECK(error.find("8388608 or more") != std::string::npos);
  CHECK(File(small + "logarium.kafka.ranges.enable=false\n").plan().ok());
}

TEST_CASE("a small log.segment.bytes is refused only on request") {
  const std::string small = std::string(kCombined) + "log.segment.bytes=1000\n";
  CHECK(File(small).plan().ok());
  const std::string error = error_of(small + "logarium.kafka.ranges.enable=TRUE\n");
  CHECK(error.starts_with("server.properties:9: log.segment.bytes=1000: "));
  CHECK(error.find("1048576 or more") != std::string::npos);
  const File file{kCombined};
  Properties set{{"log.segment.bytes", "1000"}};
  CHECK(plan_quick_cluster({.data = "data", .config = set}).ok());
  set["logarium.kafka.ranges.enable"] = "true";
  CHECK_FALSE(plan_quick_cluster({.data = "data", .config = set}).ok());
  CHECK_FALSE(plan_from_file({.path = file.path(), .overrides = set}).ok());
}

TEST_CASE("settings of the command line come after the file's") {
  const File file{kCombined};
  auto plan = plan_from_file(
      {.path = file.path(), .overrides = {{"num.partitions", "7"}}, .log_dir = "/elsewhere"});
  REQUIRE(plan.ok());
  CHECK(plan.value().nodes.front().config.broker.num_partitions == 7);
  CHECK(plan.value().nodes.front().directory == "/elsewhere");
  plan = plan_from_file({.path = file.path(), .overrides = {{"num.partitoins", "7"}}});
  REQUIRE_FALSE(plan.ok());
  CHECK(plan.error().message ==
        "--set num.partitoins=7: unknown config; did you mean num.partitions?");
  CHECK(plan_from_file({.path = file.path(), .overrides = {{"log.segment.bytes", "1000"}}}).ok());
  CHECK_FALSE(plan_from_file({.path = file.path(), .overrides = {{"my.plugin.url", "x"}}}).ok());
  plan = plan_from_file({.path = file.path(), .node = NodeId(2)});
  REQUIRE_FALSE(plan.ok());
  CHECK(plan.error().message.ends_with("conflicts with --node 2"));
}

TEST_CASE("a quick cluster has a port for every broker and at most five voters") {
  const auto plan = plan_quick_cluster({.brokers = 7, .port = 9092, .data = "/d"});
  REQUIRE(plan.ok());
  REQUIRE(plan.value().nodes.size() == 7);
  CHECK(plan.value().nodes[6].listeners.front().bind.port == 9098);
  CHECK(plan.value().nodes[4].roles.controller);
  CHECK_FALSE(plan.value().nodes[5].roles.controller);
  // Clients are not told of the quorum's port, which is any free one.
  CHECK_FALSE(plan.value().nodes[4].listeners[0].serves.controller);
  CHECK(plan.value().nodes[4].listeners[1].serves.controller);
  CHECK(plan.value().nodes[4].listeners[1].bind.port == 0);
  CHECK(plan.value().nodes[5].listeners.size() == 1);
  CHECK(plan.value().nodes[2].directory == "/d/node-3");
  CHECK_FALSE(plan_quick_cluster({.brokers = 3, .port = 65534}).ok());
  CHECK_FALSE(plan_quick_cluster({.config = {{"num.partitions", "x"}}}).ok());
  const auto threads = plan_quick_cluster({.config = {{"log.cleaner.threads", "2"}}});
  REQUIRE(threads.ok());
  CHECK(threads.value().remarks.size() == 1);
}

}  // namespace logarium::live
