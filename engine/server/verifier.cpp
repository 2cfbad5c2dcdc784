#include "engine/server/verifier.hpp"

#include <algorithm>
#include <utility>

#include "engine/base/state_visitor.hpp"
#include "engine/protocol/messages/add_partitions_to_txn.hpp"
#include "engine/server/asks.hpp"
#include "engine/txn/records.hpp"

namespace logarium::server {

using protocol::AddPartitionsToTxnRequest;
using protocol::AddPartitionsToTxnResponse;
using protocol::ErrorCode;

namespace {

AddPartitionsToTxnRequest::AddPartitionsToTxnTransaction addition_of(
    const replica::VerificationWanted& wanted) {
  AddPartitionsToTxnRequest::AddPartitionsToTxnTransaction addition{
      .transactional_id = wanted.transactional_id,
      .producer_id = wanted.producer.value(),
      .producer_epoch = wanted.epoch.value(),
      .verify_only = !wanted.adds};
  for (const TopicPartition& one : wanted.partitions) {
    if (addition.topics.empty() || addition.topics.back().name != one.topic) {
      addition.topics.push_back({one.topic, {}});
    }
    addition.topics.back().partitions.push_back(one.partition.value());
  }
  return addition;
}

std::vector<ErrorCode> errors_of(const AddPartitionsToTxnResponse::AddPartitionsToTxnResult& result,
                                 const std::vector<TopicPartition>& partitions) {
  std::map<TopicPartition, ErrorCode> told;
  for (const auto& topic : result.topic_results) {
    for (const auto& one : topic.results_by_partition) {
      told[{topic.name, PartitionIndex(one.partition_index)}] = one.partition_error_code;
    }
  }
  std::vector<ErrorCode> errors;
  for (const TopicPartition& partition : partitions) {
    const auto at = told.find(partition);
    // The coordinator's metadata may lack a new topic for a moment: the producer is to try again.
    const bool undecided = at == told.end() || at->second == ErrorCode::kUnknownTopicOrPartition ||
                           at->second == ErrorCode::kOperationNotAttempted;
    errors.push_back(undecided ? ErrorCode::kCoordinatorNotAvailable : at->second);
  }
  return errors;
}

}  // namespace

void Verifier::ask(rpc::Port& port, Asker asker, replica::VerificationWanted wanted) {
  route(port, {asker, std::move(wanted), port.step.now()});
}

std::optional<NodeId> Verifier::coordinator_of(const std::string& transactional_id) const {
  const metadata::Topic* topic = image_ ? image_->topic(std::string(txn::kStateTopic)) : nullptr;
  if (topic == nullptr) return std::nullopt;
  const auto count = static_cast<std::int32_t>(topic->partitions.size());
  const metadata::Partition* home = topic->partition(txn::partition_for(transactional_id, count));
  return home == nullptr ? std::nullopt : home->leader;
}

void Verifier::route(rpc::Port& port, Question question) {
  const std::optional<NodeId> coordinator = coordinator_of(question.wanted.transactional_id);
  if (!coordinator) return fail(question, ErrorCode::kCoordinatorNotAvailable);
  channels_[*coordinator].queued.push_back(std::move(question));
  send(port, *coordinator);
}

void Verifier::send(rpc::Port& port, NodeId coordinator) {
  Channel& channel = channels_.at(coordinator);
  if (!channel.in_flight.empty() || channel.queued.empty()) return;
  auto request = std::make_shared<AddPartitionsToTxnRequest>();
  for (Question& question : std::exchange(channel.queued, {})) {
    if (channel.in_flight.contains(question.wanted.transactional_id)) {
      channel.queued.push_back(std::move(question));
    } else {
      request->transactions.push_back(addition_of(question.wanted));
      channel.in_flight.emplace(request->transactions.back().transactional_id, std::move(question));
    }
  }
  port.send({coordinator, rpc::Lane::kTransaction, 0}, std::move(request),
            handler_cookie(HandlerAsk::kVerify, 0), {.timeout = kTimeout});
}

void Verifier::on_reply(rpc::Port& port, const rpc::Reply& reply) {
  Channel& channel = channels_.at(reply.from.node);
  if (reply.body == nullptr) {
    // Kafka fails these too: its send thread drops a request whose connection is in reconnect
    // backoff (InterBrokerSendThread.checkDisconnects).
    for (const Question& question : std::exchange(channel.queued, {}))
      fail(question, ErrorCode::kNetworkException);
  } else {
    for (const auto& result :
         protocol::as<AddPartitionsToTxnResponse>(reply.body).results_by_transaction) {
      const auto at = channel.in_flight.find(result.transactional_id);
      if (at == channel.in_flight.end()) continue;
      std::vector<ErrorCode> errors = errors_of(result, at->second.wanted.partitions);
      answered(port, std::move(at->second), std::move(errors));
      channel.in_flight.erase(at);
    }
  }
  for (const auto& [id, question] : channel.in_flight) fail(question, ErrorCode::kNetworkException);
  channel.in_flight.clear();
  send(port, reply.from.node);
}

void Verifier::answered(rpc::Port& port, Question question, std::vector<ErrorCode> errors) {
  const bool busy =
      std::count(errors.begin(), errors.end(), ErrorCode::kConcurrentTransactions) > 0;
  if (busy && question.wanted.adds && port.step.now() < question.asked + kRetryFor) {
    delayed_.push_back(std::move(question));
    port.step.arm(kRetryBackoff, handler_cookie(HandlerAsk::kVerify, 0));
  } else {
    verdicts_.push_back({question.asker, question.wanted.ticket, std::move(errors)});
  }
}

void Verifier::on_timer(rpc::Port& port) { route(port, delayed_.pop_front()); }

void Verifier::fail(const Question& question, ErrorCode error) {
  verdicts_.push_back({question.asker, question.wanted.ticket,
                       std::vector<ErrorCode>(question.wanted.partitions.size(), error)});
}

void Verifier::Question::describe(StateVisitor& v) const {
  visit(v, "transactional id", wanted.transactional_id), visit(v, "partitions", wanted.partitions);
  visit(v, "asked", asked);
}

void Verifier::Channel::describe(StateVisitor& v) const {
  visit(v, "queued", queued), visit(v, "in flight", in_flight);
}

void Verifier::describe(StateVisitor& v) const {
  visit(v, "channels", channels_), visit(v, "delayed", delayed_.size());
}

}  // namespace logarium::server
