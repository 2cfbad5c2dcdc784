#include <catch2/catch_test_macros.hpp>

#include "engine/base/note_transaction.hpp"
#include "engine/protocol/messages/describe_producers.hpp"
#include "engine/protocol/messages/write_txn_markers.hpp"
#include "engine/protocol/records.hpp"
#include "tests/unit/engine/replica/cluster.hpp"

namespace logarium::replica::test::transactions {
namespace {

using protocol::ErrorCode;

// Producer 7 writes to orders-0, which broker 1 leads.
struct Writing : Cluster {
  Writing() { create_orders({1, 2, 3}), run_ms(100); }
  Token send(MessageRef request, std::int16_t version) {
    const Token token = ask(1, std::move(request), version);
    run_ms(100);
    return token;
  }
  Token write(std::int32_t sequence, std::int16_t version = 11) {
    protocol::BatchBuilder builder({.producer_id = ProducerId(7),
                                    .producer_epoch = ProducerEpoch(0),
                                    .base_sequence = Sequence(sequence),
                                    .kind = protocol::BatchOptions::Kind::kTransactional});
    builder.append({.value = view_of("x")});
    auto request = std::make_shared<protocol::ProduceRequest>();
    request->transactional_id = "bank";
    request->acks = -1;
    request->timeout_ms = 1000;
    auto& topic = request->topic_data.emplace_back();
    topic.name = "orders";
    topic.partition_data.push_back({.index = 0, .records = protocol::Records{builder.build()}});
    return send(request, version);
  }
  Token abort() {
    auto request = std::make_shared<protocol::WriteTxnMarkersRequest>();
    request->markers.push_back({.producer_id = 7, .topics = {{"orders", {0, 5}}}});
    return send(request, 1);
  }
  const protocol::FetchResponse::PartitionData& read_committed() {
    auto request = std::make_shared<protocol::FetchRequest>();
    request->isolation_level = 1;
    auto& topic = request->topics.emplace_back();
    topic.topic_id = kOrders;
    topic.partitions.emplace_back().partition_max_bytes = 1000;
    return fetched(send(request, 13));
  }
  VerificationWanted wanted() { return std::get<VerificationWanted>(events(1).back()); }
  void coordinator_says(ErrorCode error) { verified(1, wanted().ticket, error), run_ms(100); }
};

TEST_CASE("the first batch of a transaction waits for its coordinator, and the next one does not") {
  Writing c;
  const auto first = c.write(0, 12);
  CHECK(c.leo(1) == 0);
  CHECK(c.wanted().adds);
  CHECK(c.wanted().transactional_id == "bank");
  c.coordinator_says(ErrorCode::kNone);
  CHECK(c.produced(first) == ErrorCode::kNone);
  CHECK(c.produced(c.write(1, 12)) == ErrorCode::kNone);
}

TEST_CASE("a batch that its coordinator has not confirmed in time is not appended") {
  Writing c;
  const auto token = c.write(0, 10);
  SECTION("it is in no transaction") {
    c.coordinator_says(ErrorCode::kTransactionAbortable);
    CHECK(c.produced(token) == ErrorCode::kInvalidTxnState);
  }
  SECTION("the coordinator has moved") {
    c.coordinator_says(ErrorCode::kNotCoordinator);
    CHECK(c.produced(token) == ErrorCode::kNotEnoughReplicas);
  }
  SECTION("the transaction ended meanwhile") {
    c.abort(), c.coordinator_says(ErrorCode::kNone);
    CHECK(c.produced(token) == ErrorCode::kInvalidTxnState);
  }
  SECTION("the request timed out") {
    c.run_ms(1000), c.coordinator_says(ErrorCode::kNone);
    CHECK(c.produced(token) == ErrorCode::kRequestTimedOut);
  }
  SECTION("the topic was deleted") {
    c.delete_orders(), c.run_ms(100), c.coordinator_says(ErrorCode::kNone);
    CHECK(c.produced(token) == ErrorCode::kNotLeaderOrFollower);
  }
  CHECK(c.noted<note::TransactionBegan>(1).empty());
}

TEST_CASE("a marker counts, and is answered, when it is replicated") {
  Writing c;
  c.write(0), c.coordinator_says(ErrorCode::kNone);
  auto describe = std::make_shared<protocol::DescribeProducersRequest>();
  describe->topics = {{"orders", {0}}};
  const auto described =
      protocol::as<protocol::DescribeProducersResponse>(c.answer(c.send(describe, 0)));
  CHECK(described.topics.at(0).partitions.at(0).active_producers.at(0).current_txn_start_offset ==
        0);
  c.hold_disk(3);
  const auto token = c.abort();
  CHECK(c.answer(token) == nullptr);
  CHECK(c.read_committed().records->empty());
  c.hold_disk(3, false), c.run_ms(100);
  const auto told =
      protocol::as<protocol::WriteTxnMarkersResponse>(c.answer(token)).markers.at(0).topics.at(0);
  CHECK(told.partitions.at(0).error_code == ErrorCode::kNone);
  CHECK(told.partitions.at(1).error_code == ErrorCode::kUnknownTopicOrPartition);
  const auto read = c.read_committed();
  CHECK(read.last_stable_offset == 2);
  CHECK(read.aborted_transactions ==
        std::vector<protocol::FetchResponse::AbortedTransaction>{{7, 0}});
}

}  // namespace
}  // namespace logarium::replica::test::transactions
