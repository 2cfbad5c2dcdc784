#include "engine/live/environment.hpp"

#include <catch2/catch_test_macros.hpp>

namespace logarium::live {

TEST_CASE("variables are named as in Kafka's container image") {
  Properties configs;
  for (const EnvironmentSetting& setting : settings_in({{"KAFKA_NUM_PARTITIONS", "3"},
                                                        {"KAFKA_A__B___C____D", "x"},
                                                        {"CLUSTER_ID", "id"},
                                                        {"KAFKA_", "no"},
                                                        {"KAFKA_HEAP_OPTS", "no"},
                                                        {"KAFKA_JMX_PORT", "no"},
                                                        {"KAFKA_LOG4J_LOGGERS", "no"},
                                                        {"MY_KAFKA_NODE_ID", "no"}})) {
    configs[setting.name] = setting.value;
  }
  CHECK(configs ==
        Properties{{"num.partitions", "3"}, {"a_b-c-.d", "x"}, {"logarium.cluster.id", "id"}});
}

TEST_CASE("advertised listeners give listeners at all addresses") {
  CHECK(listeners_for("A://kafka:1,B://[::1]:2,C://:3") ==
        "A://0.0.0.0:1,B://0.0.0.0:2,C://0.0.0.0:3");
  // What is no address stays, and is refused where it is read.
  CHECK(listeners_for("A://kafka,B://b:2") == "A://kafka,B://0.0.0.0:2");
}

}  // namespace logarium::live
