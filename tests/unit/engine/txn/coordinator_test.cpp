// The life of a transactional id at its coordinator.

#include <catch2/catch_test_macros.hpp>

#include "engine/config/rules.hpp"
#include "engine/protocol/messages/describe_transactions.hpp"
#include "engine/protocol/messages/list_transactions.hpp"
#include "tests/unit/engine/txn/desk.hpp"

namespace logarium::txn {
namespace {

Producer bumped(Producer producer) { return {producer.id, producer.epoch.next()}; }

Config without(Rule rule) {
  Config config;
  config.rules.switch_off(rule);
  return config;
}

TEST_CASE("a commit is answered when it is stored, and complete when all partitions know") {
  Desk desk;
  const Producer producer = desk.begin();
  desk.holds_commits = true;
  CHECK(!desk.commit(producer));
  CHECK(desk.in_flight.empty());
  desk.commit_log();
  CHECK(desk.told()->producer == bumped(producer));
  CHECK(desk.markers_to(1).at(0).transaction_result);
  CHECK(desk.markers_to(2).at(0).producer_epoch == 1);
  CHECK(desk.markers_to(2).at(0).transaction_version == 2);
  CHECK(desk.commit(producer)->error == ErrorCode::kConcurrentTransactions);
  CHECK(desk.add(bumped(producer))->error == ErrorCode::kConcurrentTransactions);
  CHECK(!desk.coordinator().at_rest());
  desk.answer_markers();
  CHECK(desk.stored().state == State::kCompleteCommit);
  CHECK(desk.coordinator().at_rest());
  desk.fail_over();
  CHECK(desk.commit(producer)->producer == bumped(producer));
  CHECK(desk.abort(producer)->error == ErrorCode::kInvalidTxnState);
}

TEST_CASE("before version 5 EndTxn keeps the epoch and needs a transaction") {
  Desk desk;
  const Producer producer = desk.init()->producer;
  CHECK(desk.abort(producer, 4)->error == ErrorCode::kInvalidTxnState);
  desk.add(producer);
  CHECK(desk.abort(producer, 4)->error == ErrorCode::kNone);
  CHECK(desk.markers_to(1).at(0).producer_epoch == 0);
  desk.answer_markers();
  CHECK(desk.abort(producer, 4)->error == ErrorCode::kNone);
  CHECK(desk.commit(producer, 4)->error == ErrorCode::kInvalidTxnState);
  CHECK(desk.commit(producer)->error == ErrorCode::kInvalidTxnState);
  CHECK(desk.abort(producer)->producer == bumped(producer));
}

TEST_CASE("a late EndTxn does not end the next transaction") {
  const auto late_commit = [](const Config& config) {
    Desk desk(config);
    const Producer producer = desk.begin();
    desk.commit(producer);
    desk.answer_markers();
    desk.add(bumped(producer));
    return desk.commit(producer)->error;
  };
  CHECK(late_commit({}) == ErrorCode::kProducerFenced);
  CHECK(late_commit(without(Rule::kEndTransactionOfOwnEpoch)) == ErrorCode::kNone);
}

TEST_CASE("a new producer aborts the transaction of the old one and fences it") {
  Desk desk;
  const Producer old = desk.begin();
  CHECK(desk.init()->error == ErrorCode::kConcurrentTransactions);
  CHECK(!desk.markers_to(1).at(0).transaction_result);
  desk.answer_markers();
  CHECK(desk.begin() == bumped(bumped(old)));
  CHECK(desk.add(old)->error == ErrorCode::kProducerFenced);
  CHECK(desk.commit(old, 2)->error == ErrorCode::kProducerFenced);
  CHECK(desk.commit(old, 1)->error == ErrorCode::kInvalidProducerEpoch);
  CHECK(desk.init(old, 4)->error == ErrorCode::kProducerFenced);
  CHECK(desk.init(old, 3)->error == ErrorCode::kInvalidProducerEpoch);
  CHECK(desk.stored().state == State::kOngoing);
}

TEST_CASE("a producer that repeats its wish for a new epoch gets the same one") {
  Desk desk;
  const Producer producer = desk.init()->producer;
  CHECK(desk.init(producer)->producer == bumped(producer));
  CHECK(desk.init(producer)->producer == bumped(producer));
  desk.init();
  CHECK(desk.init(bumped(producer))->error == ErrorCode::kProducerFenced);
}

TEST_CASE("InitProducerId with the previous epoch makes the state Empty and keeps the epoch") {
  Desk desk;
  const Producer producer = desk.begin();
  SECTION("after a commit") { desk.commit(producer); }
  SECTION("after a timeout") { desk.pass(seconds(70)); }
  desk.answer_markers();
  desk.timeout_ms = 5000;
  CHECK(desk.init(producer)->producer == bumped(producer));
  CHECK(desk.init(producer)->producer == bumped(producer));
  desk.fail_over();
  CHECK(desk.stored().state == State::kEmpty);
  CHECK(desk.stored().timeout_ms == 5000);
}

TEST_CASE("a new coordinator fences InitProducerId with the previous epoch") {
  Desk desk;
  const Producer producer = desk.begin();
  desk.pass(seconds(70));
  desk.answer_markers();
  desk.fail_over();
  CHECK(desk.init(producer)->error == ErrorCode::kProducerFenced);
  const Producer next = bumped(producer);
  CHECK(desk.abort(producer)->producer == next);
  // It knows the epochs that it has bumped itself.
  desk.abort(next);
  desk.answer_markers();
  CHECK(desk.init(next)->producer == bumped(next));
}

TEST_CASE("after the last epoch comes a new producer id") {
  Desk desk({.first_epoch = kLastEpoch});
  const Producer last = desk.begin();
  const Producer next{last.id.next(), ProducerEpoch(0)};
  SECTION("by EndTxn, also across failovers") {
    CHECK(desk.commit(last)->producer == next);
    desk.fail_over();
    CHECK(desk.markers_to(1).at(0).producer_id == last.id.value());
    CHECK(desk.markers_to(1).at(0).producer_epoch == 32'767);
    CHECK(desk.add(next)->error == ErrorCode::kConcurrentTransactions);
    desk.answer_markers();
    desk.fail_over();
    CHECK(desk.commit(last)->producer == next);
  }
  SECTION("by a timeout") {
    desk.pass(seconds(70));
    desk.answer_markers();
    CHECK(desk.abort(last)->producer == next);
  }
  SECTION("by InitProducerId") {
    desk.commit(last, 4);
    desk.answer_markers();
    desk.has_producer_ids = false;
    CHECK(desk.init(last)->error == ErrorCode::kCoordinatorLoadInProgress);
    desk.has_producer_ids = true;
    CHECK(desk.init(last)->producer == next);
    CHECK(desk.init(last)->producer == next);
  }
  CHECK(desk.add(next)->error == ErrorCode::kNone);
}

TEST_CASE("a decision whose request has timed out still holds when its record commits") {
  Desk desk;
  const Producer producer = desk.begin();
  desk.holds_commits = true;
  desk.commit(producer);
  desk.pass(seconds(100));
  CHECK(desk.told()->error == ErrorCode::kCoordinatorNotAvailable);
  CHECK(desk.abort(producer)->error == ErrorCode::kConcurrentTransactions);
  desk.commit_log();
  CHECK(desk.stored().state == State::kPrepareCommit);
}

TEST_CASE("a new coordinator acts on a decision only when it is committed") {
  Desk desk;
  const Producer producer = desk.begin();
  desk.holds_commits = true;
  desk.commit(producer);
  desk.fail_over();
  CHECK(desk.told()->error == ErrorCode::kNotCoordinator);
  CHECK(desk.commit(producer)->error == ErrorCode::kCoordinatorLoadInProgress);
  CHECK(desk.in_flight.empty());
  desk.commit_log();
  CHECK(desk.markers_to(1).at(0).coordinator_epoch == 2);
}

TEST_CASE("an overdue transaction is aborted in the next epoch, however often that fails") {
  const auto after_refusals = [](const Config& config) {
    Desk desk(config);
    desk.begin();
    desk.pass(seconds(60));
    CHECK(desk.stored().state == State::kOngoing);
    desk.refuses_appends = true;
    desk.pass(seconds(30));
    desk.refuses_appends = false;
    desk.pass(seconds(10));
    return desk.stored();
  };
  CHECK(after_refusals({}).state == State::kPrepareAbort);
  CHECK(after_refusals({}).producer.epoch == ProducerEpoch(1));
  CHECK(after_refusals(without(Rule::kBumpFencedEpochOnce)).producer.epoch == ProducerEpoch(4));
  CHECK(after_refusals(without(Rule::kAbortOverdueTransactions)).state == State::kOngoing);
}

TEST_CASE("a transaction times out on command, after the record that is on its way") {
  Desk desk;
  const Producer producer = desk.init()->producer;
  desk.add(producer, {0});
  desk.pass(seconds(1));
  desk.holds_commits = true;
  desk.add(producer, {1});
  CHECK(desk.time_out() == seconds(59));
  desk.commit_log();
  desk.pass({});
  CHECK(desk.stored().state == State::kPrepareAbort);
  CHECK(desk.stored().producer == bumped(producer));
  CHECK(desk.in_flight.size() == 2);
  desk.answer_markers();
  // The next transaction has its whole time.
  desk.begin();
  desk.pass(seconds(50));
  CHECK(desk.stored().state == State::kOngoing);
}

TEST_CASE("a commit that is on its way does not time out on command") {
  Desk desk;
  CHECK_FALSE(desk.time_out());
  const Producer producer = desk.begin();
  desk.holds_commits = true;
  desk.commit(producer);
  CHECK_FALSE(desk.time_out());
  desk.commit_log();
  CHECK_FALSE(desk.time_out());
  CHECK(desk.stored().state == State::kPrepareCommit);
}

TEST_CASE("without their rules markers go out too early, or never") {
  Desk hasty(without(Rule::kStoreDecisionFirst));
  const Producer producer = hasty.begin();
  hasty.holds_commits = true;
  hasty.commit(producer);
  CHECK(hasty.in_flight.size() == 2);
  hasty.answer_markers();
  hasty.commit_log();
  CHECK(hasty.stored().state == State::kCompleteCommit);

  Desk idle(without(Rule::kFinishDecidedTransactions));
  idle.commit(idle.begin());
  idle.fail_over();
  CHECK(idle.in_flight.empty());
}

TEST_CASE("a decided transaction completes") {
  Desk desk;
  desk.commit(desk.begin());
  SECTION("after markers were refused") {
    desk.answer_markers(ErrorCode::kNotLeaderOrFollower);
    CHECK(desk.in_flight.empty());
  }
  SECTION("when its topic is deleted") {
    desk.delete_orders();
    desk.answer_markers(ErrorCode::kUnknownTopicOrPartition);
  }
  SECTION("in a new leader epoch") {
    desk.lead_on();
    desk.answer_markers();
    CHECK(desk.markers_to(1).at(0).coordinator_epoch == 2);
  }
  SECTION("after its last record was refused") {
    desk.refuses_appends = true;
    desk.answer_markers();
    desk.pass(seconds(1));
    desk.refuses_appends = false;
  }
  CHECK(desk.stored().state == State::kPrepareCommit);
  desk.pass(seconds(1));
  desk.answer_markers();
  CHECK(desk.stored().state == State::kCompleteCommit);
}

TEST_CASE("markers that gather while a broker is asked go out in one request") {
  Desk desk;
  for (const char* id : {"a", "b", "c"}) {
    desk.id = id;
    desk.commit(desk.begin());
  }
  desk.answer_markers();
  CHECK(desk.markers_to(1).size() == 2);
  desk.answer_markers();
  CHECK(desk.coordinator().at_rest());
}

TEST_CASE("an idle id expires for good, one with a transaction does not") {
  Desk desk({.id_expiration_ms = 5000, .expiry_interval = seconds(1)});
  desk.begin();
  desk.id = "idle";
  const Producer producer = desk.init()->producer;
  desk.pass(seconds(4));
  CHECK(desk.coordinator().find("idle") != nullptr);
  desk.pass(seconds(1));
  CHECK(desk.coordinator().find("idle") == nullptr);
  desk.fail_over();
  CHECK(desk.add(producer)->error == ErrorCode::kInvalidProducerIdMapping);
  CHECK(desk.coordinator().find("teller") != nullptr);
}

TEST_CASE("wrong requests change nothing") {
  Desk desk;
  const Producer producer = desk.init()->producer;
  const Transaction before = desk.stored();
  CHECK(desk.add(producer, {-1, 0})->error == ErrorCode::kUnknownTopicOrPartition);
  CHECK(desk.add(producer, {0, 2})->error == ErrorCode::kOperationNotAttempted);
  CHECK(desk.add({producer.id.next(), producer.epoch})->error ==
        ErrorCode::kInvalidProducerIdMapping);
  CHECK(desk.init(Producer{producer.id, ProducerEpoch(-1)})->error == ErrorCode::kInvalidRequest);
  for (const std::int32_t timeout_ms : {0, 900'001}) {
    desk.timeout_ms = timeout_ms;
    CHECK(desk.init()->error == ErrorCode::kInvalidTransactionTimeout);
  }
  CHECK(desk.stored() == before);
  desk.id.clear();
  CHECK(desk.commit(producer)->error == ErrorCode::kInvalidRequest);
}

TEST_CASE("a broker verifies one transaction and adds to another in one request") {
  Desk desk;
  const Producer teller = desk.init()->producer;
  desk.add(teller, {0});
  desk.id = "clerk";
  const Producer clerk = desk.init()->producer;
  auto request = std::make_shared<protocol::AddPartitionsToTxnRequest>();
  request->transactions = {{"teller", teller.id.value(), 0, true, {{"orders", {0, 1}}}},
                           {"clerk", clerk.id.value(), 0, false, {{"orders", {1}}}}};
  const MessageRef answer = desk.ask(request, 5);
  const auto& results =
      protocol::as<protocol::AddPartitionsToTxnResponse>(answer).results_by_transaction;
  const auto& verified = results.at(0).topic_results.at(0).results_by_partition;
  CHECK(verified.at(0).partition_error_code == ErrorCode::kNone);
  CHECK(verified.at(1).partition_error_code == ErrorCode::kTransactionAbortable);
  CHECK(results.at(1).transactional_id == "clerk");
  CHECK(desk.stored().partitions == Partitions{{"orders", PartitionIndex(1)}});
}

TEST_CASE("transactions are described, and listed by state, producer, age and name") {
  Desk desk;
  const Producer teller = desk.begin();
  desk.pass(seconds(10));
  desk.id = "clerk";
  desk.commit(desk.begin());
  auto describe = std::make_shared<protocol::DescribeTransactionsRequest>();
  describe->transactional_ids = {"teller", "nobody"};
  const MessageRef described = desk.ask(describe, 0);
  const auto& states =
      protocol::as<protocol::DescribeTransactionsResponse>(described).transaction_states;
  CHECK(states.at(0).transaction_state == "Ongoing");
  CHECK(states.at(0).topics.at(0).partitions == std::vector<std::int32_t>{0, 1});
  CHECK(states.at(1).error_code == ErrorCode::kTransactionalIdNotFound);

  auto request = std::make_shared<protocol::ListTransactionsRequest>();
  const auto list = [&] {
    return protocol::as<protocol::ListTransactionsResponse>(desk.ask(request, 2));
  };
  CHECK(list().transaction_states.size() == 2);
  SECTION("state") {
    request->state_filters = {"Ongoing", "Asleep"};
    CHECK(list().unknown_state_filters == std::vector<std::string>{"Asleep"});
  }
  SECTION("producer") { request->producer_id_filters = {teller.id.value()}; }
  SECTION("age") { request->duration_filter = 5000; }
  SECTION("name") {
    request->transactional_id_pattern = "(";
    CHECK(list().error_code == ErrorCode::kInvalidRegularExpression);
    request->transactional_id_pattern = "t.*";
  }
  REQUIRE(list().transaction_states.size() == 1);
  CHECK(list().transaction_states[0].transactional_id == "teller");
}

}  // namespace
}  // namespace logarium::txn
