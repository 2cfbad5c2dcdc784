// Transfers and copiers in scenario files.

#include <catch2/catch_test_macros.hpp>
#include <catch2/matchers/catch_matchers_string.hpp>
#include <string>

#include "sim/scenario/clients.hpp"
#include "sim/scenario/plan.hpp"
#include "sim/scenario/scenario_file.hpp"
#include "sim/scenario/settings.hpp"

namespace logarium::scenario::transactions_test {
namespace {

constexpr const char* kTransfers = R"({"transfers": {"topic": "a", "count": 2}})";

ReadResult with_clients(const std::string& clients, const std::string& more = "") {
  return read(R"({"name": "x", "topics": [{"name": "a"}, {"name": "b"}], "clients": [)" + clients +
                  "]" + (more.empty() ? "" : ", " + more) + "}",
              "x.json");
}

std::string copier(const std::string& keys) {
  return R"({"copier": {"group": "g", "from": "a", "to": "b")" + keys + "}}";
}

void refused(const ReadResult& result, const std::string& words) {
  INFO(words);
  REQUIRE(result.problems.size() == 1);
  CHECK_THAT(result.problems.front().message, Catch::Matchers::ContainsSubstring(words));
}

}  // namespace

TEST_CASE("transactional ids are the nodes' names, unless twins share one") {
  const ReadResult result = with_clients(
      copier(R"(, "count": 2, "producer config": {"transactional.id": "one"})") + "," + kTransfers);
  REQUIRE(result.ok());
  CHECK(transactional_ids(result.model) ==
        std::vector<std::string>{"one", "transfers-1", "transfers-2"});
}

TEST_CASE("only a scenario with transactions has their topic") {
  const Topic topic = resolve(with_clients(kTransfers).model, 1).model.topics.back();
  CHECK(topic.name == "__transaction_state");
  CHECK(topic.partitions.value() == 50);
  CHECK(topic.config.at("min.insync.replicas").text == "2");
  const Model plain = with_clients(copier(R"(, "guarantee": "at least once")")).model;
  CHECK(resolve(plain, 1).model.topics.back().name == "__consumer_offsets");
}

TEST_CASE("mistakes in transactional clients are told") {
  refused(with_clients(R"({"producer": {"topic": "a", "aborts": "1%"}})"),
          "requires \"transaction duration\"");
  refused(with_clients(copier(R"(, "producer config": {"acks": {"pick": ["all", "1"]}})")),
          "acks=all");
  refused(with_clients(copier(R"(, "producer config": {"transactional.id": ""})")),
          "a single name");
  refused(with_clients(copier(R"(, "guarantee": "at most once", "aborts": "1%")")),
          "requires \"guarantee\"");
  refused(with_clients(copier(R"(, "consumer config": {"enable.auto.commit": true})")),
          "already sets this config");
  refused(with_clients(R"({"copier": {"group": "g", "from": "a", "to": "a"}})"), "forever");
  refused(with_clients(copier("") + R"(, {"consumer": {"group": "g", "topics": "a"}})"),
          "must be copiers");
  refused(with_clients(copier(R"(, "producer config": {"transactional.id": "transfers-2"})") + "," +
                       kTransfers),
          "both need");
  refused(with_clients(copier(""), R"("expect": {"at most": {"inputs lost": 0}})"),
          "read_committed");
}

TEST_CASE("faults name transactional ids that there are") {
  const auto with_fault = [](const std::string& fault) {
    return with_clients(kTransfers, R"("faults": [{)" + fault + "}]");
  };
  refused(with_fault(R"J("at": "1s", "crash": "transaction coordinator(transfer-1)")J"),
          "did you mean \"transfers-1\"");
  refused(with_fault(R"("when": {"transaction answered": "a-0"}, "crash": "brokers")"),
          "no transactional id");
  refused(with_fault(R"("when": {"appended": "a-0", "becomes": "ongoing"}, "crash": "brokers")"),
          "applies only to transaction state");
}

TEST_CASE("a setting reaches the producer and the consumer of one client") {
  const Result<Model> model =
      with_settings(with_clients(copier("")).model,
                    {"transaction.timeout.ms=5s", "isolation.level=read_uncommitted"});
  REQUIRE(model.ok());
  const Client& client = model.value().clients.front();
  CHECK(client.producer_config.at("transaction.timeout.ms").text == "5000");
  CHECK_FALSE(reads_committed(client));
}

}  // namespace logarium::scenario::transactions_test
