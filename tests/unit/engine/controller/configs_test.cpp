// Dynamic configs of brokers, and AlterConfigs. The error codes are those of Apache Kafka 4.1.1.

#include "engine/controller/configs.hpp"

#include "engine/controller/describe_configs.hpp"
#include "tests/unit/engine/controller/lab.hpp"

namespace logarium::controller {
namespace {

using protocol::ErrorCode;

class ConfigLab : public Lab {
 public:
  static constexpr std::int8_t kTopic = 2, kBroker = 4;
  static constexpr std::int8_t kSet = 0, kDelete = 1, kAppend = 2, kSubtract = 3;

  ConfigLab() {
    broker(1);
    broker(2);
    orders({nodes({1, 2}), nodes({1, 2}), 1});
  }
  ErrorCode change(std::int8_t type, const std::string& resource,
                   protocol::IncrementalAlterConfigsRequest::AlterableConfig entry) {
    protocol::IncrementalAlterConfigsRequest request;
    request.resources.push_back({type, resource, {std::move(entry)}});
    const Decision decision = alter_configs(view(), request);
    apply(decision);
    return response_of<protocol::IncrementalAlterConfigsResponse>(decision)
        .responses.at(0)
        .error_code;
  }
  ErrorCode set(const std::string& of_broker, const std::string& name, const std::string& value) {
    return change(kBroker, of_broker, {name, kSet, value});
  }
  ErrorCode replace(const protocol::AlterConfigsRequest& request) {
    const Decision decision = replace_configs(view(), request);
    apply(decision);
    return response_of<protocol::AlterConfigsResponse>(decision).responses.at(0).error_code;
  }
  [[nodiscard]] const Properties& of_orders() const {
    return image->config(metadata::ResourceType::kTopic, "orders");
  }
  // As broker 1 tells it.
  [[nodiscard]] auto told(std::int8_t type, const std::string& resource,
                          const std::string& name) const {
    protocol::DescribeConfigsRequest request;
    request.include_synonyms = true;
    request.resources.push_back({type, resource, std::vector{name}});
    return describe_configs(*image, {NodeId(1), config}, request)->results.at(0);
  }
};

TEST_CASE("configs that cannot change while a broker runs are refused") {
  ConfigLab lab;
  const std::uint64_t before = lab.image->hash();
  for (const std::string broker : {"", "1"}) {
    for (const char* name : {"num.partitions", "log.retention.hours", "node.id", "listeners",
                             "logarium.log.tail.bytes", "ssl.keystore.type"}) {
      CAPTURE(broker, name);
      CHECK(lab.set(broker, name, "6") == ErrorCode::kInvalidRequest);
    }
    CHECK(lab.set(broker, "num.io.threads", "many") == ErrorCode::kInvalidRequest);
    CHECK(lab.set(broker, "log.retention.ms", "-2") == ErrorCode::kInvalidRequest);
    CHECK(lab.set(broker, "log.retension.ms", "1") == ErrorCode::kInvalidConfig);
  }
  CHECK(lab.image->hash() == before);
}

TEST_CASE("some configs belong to one broker, and min.insync.replicas to all") {
  ConfigLab lab;
  for (const char* name : {"ssl.provider", "listener.name.plaintext.ssl.keystore.type"}) {
    CHECK(lab.set("", name, "x") == ErrorCode::kInvalidRequest);
    CHECK(lab.set("1", name, "x") == ErrorCode::kNone);
  }
  CHECK(lab.set("", "listener.name.plaintext.max.connections", "9") == ErrorCode::kNone);
  CHECK(lab.set("", "min.insync.replicas", "2") == ErrorCode::kNone);
  CHECK(lab.set("1", "min.insync.replicas", "2") == ErrorCode::kInvalidConfig);
  CHECK(lab.set("9", "log.retention.ms", "1") == ErrorCode::kBrokerIdNotRegistered);
  CHECK(lab.set("01", "log.retention.ms", "1") == ErrorCode::kInvalidRequest);
}

TEST_CASE("a read-only config that an earlier version stored blocks nothing and can be deleted") {
  ConfigLab lab;
  lab.apply({metadata::ConfigRecord{lab.kBroker, "", "num.partitions", "6"}});
  CHECK(lab.set("", "log.retention.ms", "5") == ErrorCode::kNone);
  CHECK(lab.told(lab.kBroker, "1", "num.partitions").configs.at(0).value == "1");
  CHECK(lab.told(lab.kBroker, "", "num.partitions").configs.size() == 1);
  CHECK(lab.change(lab.kBroker, "", {"num.partitions", lab.kDelete, {}}) == ErrorCode::kNone);
  CHECK(lab.told(lab.kBroker, "", "num.partitions").configs.empty());
}

TEST_CASE("only lists are appended to, and no value grows beyond a string of the protocol") {
  ConfigLab lab;
  for (const std::int8_t operation : {lab.kAppend, lab.kSubtract}) {
    CHECK(lab.change(lab.kTopic, "orders", {"compression.type", operation, ""}) ==
          ErrorCode::kInvalidConfig);
    CHECK(lab.change(lab.kBroker, "", {"log.retention.ms", operation, "1"}) ==
          ErrorCode::kInvalidConfig);
  }
  CHECK(lab.change(lab.kBroker, "", {"log.cleanup.policy", lab.kAppend, "compact"}) ==
        ErrorCode::kNone);
  CHECK(lab.view().topic_config("orders").cleanup_policy == "delete,compact");
  const std::string name = "leader.replication.throttled.replicas";
  const std::string half = std::string(20'000, '0') + ":";
  CHECK(lab.change(lab.kTopic, "orders", {name, lab.kAppend, half + "1"}) == ErrorCode::kNone);
  CHECK(lab.change(lab.kTopic, "orders", {name, lab.kAppend, half + "2"}) ==
        ErrorCode::kInvalidConfig);
}

TEST_CASE("AlterConfigs leaves a resource with the configs of the request and no others") {
  ConfigLab lab;
  lab.topic_config("retention.ms", "5");
  protocol::AlterConfigsRequest request;
  request.resources.push_back({lab.kTopic, "orders", {{"segment.ms", std::nullopt}}});
  CHECK(lab.replace(request) == ErrorCode::kInvalidRequest);
  request.resources[0].configs[0].value = "7";
  request.validate_only = true;
  CHECK(lab.replace(request) == ErrorCode::kNone);
  CHECK(lab.of_orders() == Properties{{"retention.ms", "5"}});
  request.validate_only = false;
  CHECK(lab.replace(request) == ErrorCode::kNone);
  CHECK(lab.of_orders() == Properties{{"segment.ms", "7"}});
}

TEST_CASE("a name that no topic can have is told apart from a topic that is not there") {
  ConfigLab lab;
  CHECK(lab.told(lab.kTopic, "a b", "x").error_code == ErrorCode::kInvalidTopicException);
  CHECK(lab.change(lab.kTopic, "a b", {"segment.ms", lab.kSet, "1"}) ==
        ErrorCode::kInvalidTopicException);
}

TEST_CASE("synonyms tell the value at each place, the one that counts first") {
  ConfigLab lab;
  lab.config.topic_defaults.retention_bytes = 4;
  lab.set("", "log.retention.bytes", "3");
  lab.set("1", "log.retention.bytes", "2");
  lab.set("2", "log.retention.bytes", "99");
  const auto of_broker = lab.told(lab.kBroker, "1", "log.retention.bytes").configs;
  REQUIRE(of_broker.size() == 1);
  CHECK(of_broker[0].value == "2");
  CHECK(lab.told(lab.kTopic, "orders", "retention.bytes").configs.at(0).value == "2");
  lab.topic_config("retention.bytes", "1");
  const auto of_topic = lab.told(lab.kTopic, "orders", "retention.bytes").configs.at(0);
  CHECK(of_topic.synonyms == decltype(of_topic.synonyms){{"retention.bytes", "1", 1},
                                                         {"log.retention.bytes", "2", 2},
                                                         {"log.retention.bytes", "3", 3},
                                                         {"log.retention.bytes", "4", 4},
                                                         {"log.retention.bytes", "-1", 5}});
  CHECK_FALSE(lab.told(lab.kBroker, "1", "log.cleaner.backoff.ms").configs.at(0).read_only);
  CHECK(lab.told(lab.kBroker, "1", "num.partitions").configs.at(0).read_only);
}

}  // namespace
}  // namespace logarium::controller
