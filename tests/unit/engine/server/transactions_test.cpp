// Transactions across whole servers: coordinator, partition leader and group coordinator together.

#include <catch2/catch_test_macros.hpp>

#include "engine/base/note_group.hpp"
#include "engine/base/note_transaction.hpp"
#include "engine/protocol/messages/add_offsets_to_txn.hpp"
#include "engine/protocol/messages/end_txn.hpp"
#include "engine/protocol/messages/find_coordinator.hpp"
#include "engine/protocol/messages/init_producer_id.hpp"
#include "engine/protocol/messages/txn_offset_commit.hpp"
#include "engine/txn/coordinator.hpp"
#include "tests/unit/engine/server/requests.hpp"

namespace logarium::test {
namespace {

using protocol::ErrorCode;

// Three brokers, and a producer "teller" that writes to "orders", which another broker leads than
// its coordinator.
struct TellerLab {
  TellerLab()
      : servers({3,
                 {{"transaction.state.log.num.partitions", "1"},
                  {"offsets.topic.num.partitions", "1"}}}) {
    servers.ready();
    coordinator = find(1, "teller");
    leader = coordinator % 3 + 1;
    const auto topic = create_topic("orders", -1, -1);
    topic->topics[0].assignments = {{0, {leader}}};
    make_topic(servers, topic, 3);
    auto request = std::make_shared<protocol::InitProducerIdRequest>();
    request->transactional_id = "teller";
    request->transaction_timeout_ms = 60'000;
    producer.id =
        ProducerId(retry<protocol::InitProducerIdResponse>(coordinator, request, 5).producer_id);
  }
  template <class Response>
  Response call(int node, const MessageRef& request, std::int16_t version) {
    const auto answer = servers.connect(node).call<Response>(request, version);
    REQUIRE(answer != nullptr);
    return *answer;
  }
  // For requests whose first attempt has a topic created or producer ids fetched.
  template <class Response>
  Response retry(int node, const MessageRef& request, std::int16_t version) {
    call<Response>(node, request, version);
    servers.run_for(seconds(2));
    Response answer = call<Response>(node, request, version);
    REQUIRE(answer.error_code == ErrorCode::kNone);
    return answer;
  }
  int find(std::int8_t type, const std::string& key) {
    auto request = std::make_shared<protocol::FindCoordinatorRequest>();
    request->key_type = type;
    request->key = key;
    return retry<protocol::FindCoordinatorResponse>(1, request, 3).node_id;
  }
  template <class Request>
  std::shared_ptr<Request> own() const {
    auto request = std::make_shared<Request>();
    request->transactional_id = "teller";
    request->producer_id = producer.id.value();
    request->producer_epoch = producer.epoch.value();
    return request;
  }
  ErrorCode write(std::int16_t version) {
    const protocol::BatchOptions options{.producer_id = producer.id,
                                         .producer_epoch = producer.epoch,
                                         .base_sequence = Sequence(0),
                                         .kind = protocol::BatchOptions::Kind::kTransactional};
    const auto request = produce("orders", {batch_of({"x"}, options)});
    request->transactional_id = "teller";
    const auto answer = call<protocol::ProduceResponse>(leader, request, version);
    return answer.responses.at(0).partition_responses.at(0).error_code;
  }
  ErrorCode commit_offset(int node, std::int16_t version) {
    const auto request = own<protocol::TxnOffsetCommitRequest>();
    request->group_id = "readers";
    request->topics = {{"orders", {{.committed_offset = 5}}}};
    const auto answer = call<protocol::TxnOffsetCommitResponse>(node, request, version);
    return answer.topics.at(0).partitions.at(0).error_code;
  }
  ErrorCode commit(std::int16_t version) {
    const auto request = own<protocol::EndTxnRequest>();
    request->committed = true;
    return call<protocol::EndTxnResponse>(coordinator, request, version).error_code;
  }
  bool comes_to_rest() {
    return servers.run_until([&] { return servers.node(coordinator).transactions()->at_rest(); });
  }

  Servers servers;
  int coordinator = 0, leader = 0;
  txn::Producer producer;
};

TEST_CASE("partitions and offsets join a transaction with their first write") {
  TellerLab lab;
  const int group = lab.find(0, "readers");
  CHECK(lab.write(12) == ErrorCode::kNone);
  CHECK(lab.commit_offset(group, 5) == ErrorCode::kNone);
  CHECK(lab.servers.noted<note::TransactionJoined>(lab.coordinator).size() == 2);
  CHECK(lab.servers.noted<note::OffsetCommitted>(group).empty());
  CHECK(lab.commit(5) == ErrorCode::kNone);
  // The next transaction begins while the markers of this one are on their way.
  lab.producer.epoch = ProducerEpoch(1);
  CHECK(lab.write(12) == ErrorCode::kNone);
  CHECK(lab.commit(5) == ErrorCode::kNone);
  CHECK(lab.comes_to_rest());
  CHECK(lab.servers.noted<note::OffsetCommitted>(group).size() == 1);
  CHECK(lab.write(12) == ErrorCode::kInvalidProducerEpoch);
  CHECK(lab.commit_offset(group, 5) == ErrorCode::kInvalidProducerEpoch);
}

TEST_CASE("a transaction that times out on command is aborted, and its producer is fenced") {
  TellerLab lab;
  server::Expire expire;
  expire.what = server::Expire::What::kTransaction;
  expire.name = "teller";
  CHECK(lab.servers.expire(lab.coordinator, expire).deadlines == 0);
  REQUIRE(lab.write(12) == ErrorCode::kNone);
  CHECK(lab.servers.expire(lab.leader, expire).deadlines == 0);
  CHECK(lab.servers.expire(lab.coordinator, expire).deadlines == 1);
  lab.servers.run_for(milliseconds(200));
  CHECK(lab.servers.node(lab.coordinator).transactions()->find("teller")->state ==
        txn::State::kCompleteAbort);
  CHECK(lab.write(12) == ErrorCode::kInvalidProducerEpoch);
}

TEST_CASE("older producers write only where they have told the coordinator") {
  TellerLab lab;
  CHECK(lab.write(11) == ErrorCode::kTransactionAbortable);
  CHECK(lab.write(10) == ErrorCode::kInvalidTxnState);
  const auto add = lab.own<protocol::AddOffsetsToTxnRequest>();
  add->group_id = "readers";
  lab.retry<protocol::AddOffsetsToTxnResponse>(lab.coordinator, add, 3);
  const int group = lab.find(0, "readers");
  CHECK(lab.commit_offset(group, 3) == ErrorCode::kNone);
  CHECK(lab.commit(3) == ErrorCode::kNone);
  CHECK(lab.comes_to_rest());
  CHECK(lab.servers.noted<note::OffsetCommitted>(group).size() == 1);
  CHECK(lab.commit_offset(group, 4) == ErrorCode::kTransactionAbortable);
  CHECK(lab.commit_offset(group, 3) == ErrorCode::kInvalidTxnState);
}

TEST_CASE("a first batch may be sent again when its coordinator cannot be reached") {
  TellerLab lab;
  lab.servers.stop(lab.coordinator);
  CHECK(lab.write(12) == ErrorCode::kNotEnoughReplicas);
}

}  // namespace
}  // namespace logarium::test
