// DescribeTransactions and ListTransactions (KIP-664).

#include <algorithm>
#include <set>
#include <utility>

#include "engine/protocol/error_response.hpp"
#include "engine/protocol/messages/describe_transactions.hpp"
#include "engine/protocol/messages/list_transactions.hpp"
#include "engine/protocol/topic_pattern.hpp"
#include "engine/txn/coordinator.hpp"

namespace logarium::txn {

MessageRef Coordinator::describe_transactions(const Call& call) const {
  const auto& request = protocol::as<protocol::DescribeTransactionsRequest>(call.body);
  auto response = std::make_shared<protocol::DescribeTransactionsResponse>();
  for (const std::string& id : request.transactional_ids) {
    auto& told = response->transaction_states.emplace_back();
    told.transactional_id = id;
    const Found found = look_up(id);
    if (found.stored == nullptr) {
      told.error_code =
          found.error == ErrorCode::kNone ? ErrorCode::kTransactionalIdNotFound : found.error;
      continue;
    }
    const Transaction& stored = *found.stored;
    told.transaction_state = state_name(stored.state);
    told.transaction_timeout_ms = stored.timeout_ms;
    told.transaction_start_time_ms = stored.started_ms.value_or(-1);
    told.producer_id = stored.producer.id.value();
    told.producer_epoch = stored.producer.epoch.value();
    for (const TopicPartition& one : stored.decided() ? found.entry->unmarked : stored.partitions) {
      if (told.topics.empty() || told.topics.back().topic != one.topic) {
        told.topics.push_back({one.topic, {}});
      }
      told.topics.back().partitions.push_back(one.partition.value());
    }
  }
  return response;
}

MessageRef Coordinator::list_transactions(const Call& call, std::int64_t now_ms) const {
  const auto& request = protocol::as<protocol::ListTransactionsRequest>(call.body);
  const auto loads = [](const auto& shard) { return shard.second.loading(); };
  if (std::any_of(shards_.begin(), shards_.end(), loads)) {
    return protocol::error_response(request, call.version, ErrorCode::kCoordinatorLoadInProgress);
  }
  std::optional<protocol::TopicPattern> pattern;
  if (request.transactional_id_pattern && !request.transactional_id_pattern->empty()) {
    auto parsed = protocol::TopicPattern::parse(*request.transactional_id_pattern);
    if (!parsed)
      return protocol::error_response(request, call.version, ErrorCode::kInvalidRegularExpression);
    pattern = std::move(parsed).value();
  }
  auto response = std::make_shared<protocol::ListTransactionsResponse>();
  std::set<State> states;
  for (const std::string& name : request.state_filters) {
    if (const std::optional<State> state = state_named(name)) {
      states.insert(*state);
    } else {
      response->unknown_state_filters.push_back(name);
    }
  }
  const std::set<std::int64_t> producers(request.producer_id_filters.begin(),
                                         request.producer_id_filters.end());
  const auto wanted = [&](const Transaction& one) {
    return (request.state_filters.empty() || states.contains(one.state)) &&
           (producers.empty() || producers.contains(one.producer.id.value())) &&
           (request.duration_filter < 0 ||
            now_ms - one.started_ms.value_or(-1) > request.duration_filter);
  };
  for (const auto& [partition, shard] : shards_) {
    for (const auto& [id, entry] : shard.ids()) {
      if (!entry.stored || !wanted(*entry.stored) || (pattern && !pattern->matches(id))) continue;
      response->transaction_states.push_back(
          {id, entry.stored->producer.id.value(), std::string(state_name(entry.stored->state))});
    }
  }
  return response;
}

}  // namespace logarium::txn
