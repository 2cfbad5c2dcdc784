// Quotas through whole servers, on a clock that the test turns.

#include <catch2/catch_test_macros.hpp>

#include "engine/protocol/messages/alter_client_quotas.hpp"
#include "engine/protocol/messages/alter_partition_reassignments.hpp"
#include "engine/protocol/messages/create_partitions.hpp"
#include "engine/protocol/messages/delete_topics.hpp"
#include "engine/protocol/messages/fetch.hpp"
#include "engine/protocol/messages/incremental_alter_configs.hpp"
#include "tests/unit/engine/server/requests.hpp"

namespace logarium::test {
namespace {

using protocol::ErrorCode;
using QuotaEntityData = protocol::AlterClientQuotasRequest::EntityData;

struct QuotaLab {
  explicit QuotaLab(int nodes = 1) : servers({.nodes = nodes}) {
    servers.ready();
    auto request = create_topic("orders", -1, -1);
    request->topics[0].assignments.push_back({0, {1}});
    make_topic(servers, request, nodes);
  }
  // 0 removes the quota.
  void set(const QuotaEntityData& entity, const std::string& key, std::int64_t value) {
    auto request = std::make_shared<protocol::AlterClientQuotasRequest>();
    request->entries.push_back({{entity}, {{key, protocol::float64_of(value), value == 0}}});
    const auto answer = servers.connect().call<protocol::AlterClientQuotasResponse>(request, 1);
    REQUIRE(answer->entries.at(0).error_code == ErrorCode::kNone);
    servers.run_for(seconds(1));
  }
  void configure(std::int8_t type, const std::string& resource, const std::string& name,
                 const std::optional<std::string>& value) {
    auto request = std::make_shared<protocol::IncrementalAlterConfigsRequest>();
    const auto operation = static_cast<std::int8_t>(value ? 0 : 1);
    request->resources.push_back({type, resource, {{name, operation, value}}});
    const auto answer =
        servers.connect().call<protocol::IncrementalAlterConfigsResponse>(request, 1);
    REQUIRE(answer->responses.at(0).error_code == ErrorCode::kNone);
    servers.run_for(seconds(1));
  }
  static MessageRef kilobytes(std::size_t count, std::int16_t acks = -1) {
    return produce("orders", {batch_of({std::string(count * 1000, 'x')})}, acks);
  }
  // The throttle time.
  static std::int32_t put(Servers::Client& client, std::size_t count) {
    const auto answer = client.call<protocol::ProduceResponse>(kilobytes(count), 9);
    REQUIRE(answer != nullptr);
    REQUIRE(answer->responses.at(0).partition_responses.at(0).error_code == ErrorCode::kNone);
    return answer->throttle_time_ms;
  }
  // How long the client's next request takes.
  Duration next_answer(Servers::Client& client) {
    const Instant before = servers.now();
    REQUIRE(client.await(client.send(ask_metadata({}), 12)) != nullptr);
    return servers.now() - before;
  }
  struct Fetched {
    std::size_t batches = 0;
    std::int32_t throttle_ms = 0;
  };
  static Fetched get(Servers::Client& client, std::int64_t offset) {
    auto request = std::make_shared<protocol::FetchRequest>();
    request->session_epoch = -1;
    request->topics.emplace_back().topic = "orders";
    auto& partition = request->topics[0].partitions.emplace_back();
    partition.fetch_offset = offset;
    partition.partition_max_bytes = 1 << 20;
    const auto answer = client.call<protocol::FetchResponse>(request, 12);
    REQUIRE(answer != nullptr);
    return {answer->responses.at(0).partitions.at(0).records->size(), answer->throttle_time_ms};
  }
  void add_second_replica() {
    auto request = std::make_shared<protocol::AlterPartitionReassignmentsRequest>();
    request->timeout_ms = 10'000;
    request->topics.push_back({"orders", {{0, std::vector<std::int32_t>{1, 2}}}});
    Servers::Client& admin = servers.connect();
    REQUIRE(admin.await(admin.send(request, 0)) != nullptr);
  }
  [[nodiscard]] std::size_t in_sync() const {
    return servers.node(1).image()->topic("orders")->partitions[0]->isr.size();
  }

  Servers servers;
};

TEST_CASE("a producer over its quota is answered at once, and then not heard for the time told") {
  QuotaLab lab;
  lab.set({"client-id", "greedy"}, "producer_byte_rate", 10'000);
  Servers::Client& greedy = lab.servers.connect().named("greedy");
  Servers::Client& modest = lab.servers.connect().named("modest");
  CHECK(QuotaLab::put(greedy, 90) == 0);
  const Instant before = lab.servers.now();
  const std::int32_t told = QuotaLab::put(greedy, 60);
  CHECK(lab.servers.now() - before < milliseconds(10));
  CHECK((told > 4950 && told < 5050));
  CHECK(QuotaLab::put(modest, 500) == 0);
  const Duration muted = lab.next_answer(greedy);
  CHECK((muted > milliseconds(told - 10) && muted < milliseconds(told + 10)));
  lab.set({"client-id", "greedy"}, "producer_byte_rate", 0);
  CHECK(QuotaLab::put(greedy, 500) == 0);
}

TEST_CASE("a producer that wants no answers is muted all the same") {
  QuotaLab lab;
  lab.set({"client-id", "test"}, "producer_byte_rate", 10'000);
  Servers::Client& client = lab.servers.connect();
  client.send(QuotaLab::kilobytes(150, 0), 9);
  CHECK(lab.next_answer(client) > seconds(4));
}

TEST_CASE("the quota of a user is shared by its clients, the default of client ids is not") {
  const auto second_is_throttled = [](const QuotaEntityData& entity) {
    QuotaLab lab;
    lab.set(entity, "producer_byte_rate", 10'000);
    CHECK(QuotaLab::put(lab.servers.connect().named("a"), 80) == 0);
    return QuotaLab::put(lab.servers.connect().named("b"), 80) > 0;
  };
  CHECK(second_is_throttled({"user", "ANONYMOUS"}));
  CHECK(second_is_throttled({"user", std::nullopt}));
  CHECK_FALSE(second_is_throttled({"client-id", std::nullopt}));
}

TEST_CASE("each user has its own share of a default quota, and no client id is exempt") {
  QuotaLab lab;
  lab.set({"user", std::nullopt}, "producer_byte_rate", 10'000);
  const auto as_user = [&lab](const std::string& name) -> Servers::Client& {
    return lab.servers.connect(1, ListenerAt::kBroker, {"User:" + name, ""});
  };
  CHECK(QuotaLab::put(as_user("ann"), 80) == 0);
  CHECK(QuotaLab::put(as_user("bob"), 80) == 0);
  CHECK(QuotaLab::put(as_user("ann").named("logarium-1"), 80) > 0);
  CHECK(QuotaLab::put(as_user("bob").named("logarium-1/x"), 80) > 0);
}

TEST_CASE("a consumer over its quota gets no records, and gets them later") {
  QuotaLab lab;
  Servers::Client& client = lab.servers.connect();
  for (int i = 0; i < 6; ++i) QuotaLab::put(client, 30);
  lab.set({"client-id", "test"}, "consumer_byte_rate", 10'000);
  const QuotaLab::Fetched first = QuotaLab::get(client, 0);
  CHECK(first.batches == 3);  // no more than 10 s of the quota
  CHECK(first.throttle_ms == 0);
  const QuotaLab::Fetched second = QuotaLab::get(client, 3);
  CHECK(second.batches == 0);
  CHECK((second.throttle_ms > 7900 && second.throttle_ms < 8200));
  lab.servers.run_for(seconds(11));
  CHECK(QuotaLab::get(client, 3).batches == 3);
}

TEST_CASE("a batch that is larger than a consumer's whole window is served, and paid for") {
  QuotaLab lab;
  Servers::Client& client = lab.servers.connect();
  QuotaLab::put(client, 150);
  lab.set({"client-id", "test"}, "consumer_byte_rate", 10'000);
  const QuotaLab::Fetched fetched = QuotaLab::get(client, 0);
  CHECK(fetched.batches == 1);
  CHECK(fetched.throttle_ms > 4900);
  CHECK(QuotaLab::get(lab.servers.connect(), 0).batches == 0);
}

TEST_CASE("request_percentage limits the number of requests, by a second at most") {
  QuotaLab lab;
  lab.set({"client-id", "test"}, "request_percentage", 1);
  Servers::Client& first = lab.servers.connect();
  const auto ask = [](Servers::Client& client) {
    return client.await(client.send(ask_metadata({}), 12))->throttle_ms();
  };
  for (int i = 0; i < 1000; ++i) REQUIRE(ask(first) == 0);
  for (int i = 0; i < 300; ++i) lab.servers.connect().send(ask_metadata({}), 12);
  CHECK(ask(lab.servers.connect()) == 1000);
  CHECK(ask(lab.servers.connect().named("other")) == 0);
}

TEST_CASE("a consumer over its request_percentage gets no records, and gets them later") {
  QuotaLab lab;
  Servers::Client& client = lab.servers.connect();
  QuotaLab::put(client, 1);
  lab.set({"client-id", "test"}, "request_percentage", 1);
  CHECK(QuotaLab::get(client, 0).batches == 1);
  for (int i = 0; i < 1300; ++i) lab.servers.connect().send(ask_metadata({}), 12);
  const QuotaLab::Fetched throttled = QuotaLab::get(lab.servers.connect(), 0);
  CHECK(throttled.throttle_ms == 1000);
  CHECK(throttled.batches == 0);
  lab.servers.run_for(seconds(12));
  CHECK(QuotaLab::get(client, 0).batches == 1);
}

TEST_CASE("a client has one bucket of mutations, whichever broker it asks") {
  QuotaLab lab(3);
  lab.set({"client-id", "test"}, "controller_mutation_rate", 1);
  const auto create = [&](int node, const std::string& id, const MessageRef& request,
                          std::int16_t version) {
    return lab.servers.connect(node).named(id).call<protocol::CreateTopicsResponse>(request,
                                                                                    version);
  };
  auto only_asked = create_topic("a", 100);
  only_asked->validate_only = true;
  CHECK(create(2, "test", only_asked, 7)->throttle_time_ms == 0);
  const auto first = create(2, "test", create_topic("a", 31), 7);
  CHECK(first->topics.at(0).error_code == ErrorCode::kNone);
  CHECK(first->throttle_time_ms == 0);
  for (const int node : {1, 2, 3}) {
    const auto refused = create(node, "test", create_topic("b"), 7);
    CHECK(refused->topics.at(0).error_code == ErrorCode::kThrottlingQuotaExceeded);
    CHECK((refused->throttle_time_ms > 19'000 && refused->throttle_time_ms <= 20'000));
  }
  // The broker's own connection to the controller is not muted.
  const Instant before = lab.servers.now();
  CHECK(create(3, "other", create_topic("c"), 7)->topics.at(0).error_code == ErrorCode::kNone);
  CHECK(lab.servers.now() - before < seconds(1));

  auto deletion = std::make_shared<protocol::DeleteTopicsRequest>();
  deletion->timeout_ms = 10'000;
  deletion->topic_names = {"a"};
  CHECK(lab.servers.connect(2)
            .call<protocol::DeleteTopicsResponse>(deletion, 5)
            ->responses.at(0)
            .error_code == ErrorCode::kThrottlingQuotaExceeded);
  auto more = std::make_shared<protocol::CreatePartitionsRequest>();
  more->timeout_ms = 10'000;
  more->topics.push_back({.name = "a", .count = 32, .assignments = std::nullopt});
  Servers::Client& client = lab.servers.connect(2);
  CHECK(client.call<protocol::CreatePartitionsResponse>(more, 3)->results.at(0).error_code ==
        ErrorCode::kThrottlingQuotaExceeded);

  const auto old = create(3, "test", create_topic("d", 2), 5);
  CHECK(old->topics.at(0).error_code == ErrorCode::kNone);
  CHECK(old->throttle_time_ms > 20'000);
  CHECK(lab.next_answer(client) > seconds(18));
  lab.servers.run_for(seconds(3));
  CHECK(create(2, "test", create_topic("b"), 7)->topics.at(0).error_code == ErrorCode::kNone);
}

TEST_CASE("a new replica catches up no faster than the throttle of its side allows") {
  for (const std::string side : {"leader", "follower"}) {
    INFO(side);
    QuotaLab lab(2);
    Servers::Client& client = lab.servers.connect();
    for (int i = 0; i < 80; ++i) QuotaLab::put(client, 100);
    // No quota of clients applies to the brokers themselves.
    lab.set({"user", std::nullopt}, "consumer_byte_rate", 1);
    const std::string broker = side == "leader" ? "1" : "2";
    lab.configure(4, broker, side + ".replication.throttled.rate", "200000");
    lab.configure(2, "orders", side + ".replication.throttled.replicas", "7:1,0:" + broker);
    lab.add_second_replica();
    CHECK_FALSE(lab.servers.run_until([&] { return lab.in_sync() == 2; }, seconds(20)));
    CHECK(lab.servers.run_until([&] { return lab.in_sync() == 2; }, seconds(30)));
    // In sync it is not held back, whatever the rate.
    const Instant before = lab.servers.now();
    for (int i = 0; i < 80; ++i) QuotaLab::put(client, 100);
    CHECK(lab.servers.now() - before < seconds(2));
  }
}

TEST_CASE("a replica that its topic does not list, or no longer, catches up at once") {
  QuotaLab lab(2);
  Servers::Client& client = lab.servers.connect();
  for (int i = 0; i < 80; ++i) QuotaLab::put(client, 100);
  lab.configure(4, "", "leader.replication.throttled.rate", "1000");
  lab.configure(2, "orders", "leader.replication.throttled.replicas", "*");
  lab.add_second_replica();
  CHECK_FALSE(lab.servers.run_until([&] { return lab.in_sync() == 2; }, seconds(5)));
  lab.configure(2, "orders", "leader.replication.throttled.replicas", "0:2,1:1");
  CHECK(lab.servers.run_until([&] { return lab.in_sync() == 2; }, seconds(1)));
}

}  // namespace
}  // namespace logarium::test
