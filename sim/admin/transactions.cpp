#include "sim/admin/transactions.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>
#include <span>
#include <tuple>
#include <utility>

#include "engine/base/printable.hpp"
#include "engine/protocol/messages/init_producer_id.hpp"
#include "engine/protocol/messages/write_txn_markers.hpp"

namespace logarium::admin {
namespace {

using protocol::DescribeTransactionsRequest;
using protocol::DescribeTransactionsResponse;
using protocol::ErrorCode;
using ByBroker = std::map<NodeId, std::vector<TopicPartition>>;

constexpr std::size_t kPartitionsPerRequestMax = 500;
constexpr const char* kStateTopic = "__transaction_state";

// An error of a response as the end of an attempt.
Attempt attempt_failed(const std::string& what, ErrorCode error) {
  std::string text = fmt::format("{}: {}", what, name_of(error));
  if (protocol::is_retriable(error)) return Retry{std::move(text)};
  return Error{std::move(text)};
}

bool succeeded(const Attempt& attempt) { return std::holds_alternative<Ok>(attempt); }

// The next attempt needs some time too, or its own failure would hide the obstacle.
Result<> persist(Client& admin, const std::function<Attempt()>& attempt) {
  return admin.retry(admin.deadline() - 2 * Client::kPause, attempt,
                     [&](const std::string& obstacle) {
                       return fmt::format("{}; gave up after {} ms (--timeout-ms)", obstacle,
                                          admin.target().options.timeout_ms);
                     });
}

// Sends the request to the coordinator of the id until `use` accepts the response.
Result<> persist_at_coordinator(Client& admin, const std::string& id, const MessageRef& request,
                                const std::function<Attempt(NodeId, const MessageRef&)>& use) {
  return persist(admin, [&]() -> Attempt {
    const auto broker = admin.coordinator_of(id, Client::KeyType::kTransaction);
    if (!broker) return broker.error();
    return admin.try_ask(request, broker.value(), std::bind_front(use, broker.value()));
  });
}

// Tells one open transaction of a partition from all others.
auto transaction_key(const PartitionProducer& producer) {
  return std::tie(producer.partition, producer.told.producer_id,
                  producer.told.current_txn_start_offset);
}
bool by_transaction(const PartitionProducer& a, const PartitionProducer& b) {
  return transaction_key(a) < transaction_key(b);
}

template <class Transaction>
void sort_by_id(std::vector<Transaction>& all) {
  std::sort(all.begin(), all.end(), [](const Transaction& a, const Transaction& b) {
    return a.told.transactional_id < b.told.transactional_id;
  });
}

Attempt try_list(Client& admin, const MessageRef& request, std::vector<ListedTransaction>& out) {
  const auto take = [&out](NodeId broker, const MessageRef& answer) -> Attempt {
    const auto& told = protocol::as<protocol::ListTransactionsResponse>(answer);
    if (told.error_code != ErrorCode::kNone) {
      return attempt_failed(fmt::format("broker {} cannot list its transactions", broker.value()),
                            told.error_code);
    }
    for (const auto& transaction : told.transaction_states) out.push_back({broker, transaction});
    return Ok{};
  };
  return admin.try_ask_coordinators(request, kStateTopic, "transactions", take);
}

Attempt locate(Client& admin, const ReplicaScope& scope, ByBroker& out) {
  const auto topics = admin.topics(scope.topic);
  if (!topics) return topics.error();
  for (const auto& topic : topics.value()) {
    const std::string name = topic.name.value_or("");
    if (topic.error_code != ErrorCode::kNone) {
      return attempt_failed("topic " + printable(name), topic.error_code);
    }
    for (const auto& told : topic.partitions) {
      if (scope.partition && *scope.partition != told.partition_index) continue;
      const auto& replicas = told.replica_nodes;
      if (scope.broker && std::count(replicas.begin(), replicas.end(), *scope.broker) == 0)
        continue;
      const TopicPartition partition{name, PartitionIndex(told.partition_index)};
      const std::int32_t broker = scope.broker.value_or(told.leader_id);
      if (broker < 0) return Retry{to_string(partition) + " has no leader"};
      out[NodeId(broker)].push_back(partition);
    }
  }
  if (out.empty() && scope.broker) {
    return Error{
        fmt::format("broker {} has no such replica; `logarium topics describe` lists the replicas",
                    *scope.broker)};
  }
  return Ok{};
}

Attempt try_producers(Client& admin, NodeId broker, std::span<const TopicPartition> partitions,
                      std::vector<PartitionProducer>& out) {
  auto request = std::make_shared<protocol::DescribeProducersRequest>();
  for (const TopicPartition& partition : partitions) {
    if (request->topics.empty() || request->topics.back().name != partition.topic) {
      request->topics.push_back({partition.topic, {}});
    }
    request->topics.back().partition_indexes.push_back(partition.partition.value());
  }
  return admin.try_ask(request, broker, [&](const MessageRef& answer) -> Attempt {
    for (const auto& topic : protocol::as<protocol::DescribeProducersResponse>(answer).topics) {
      for (const auto& told : topic.partitions) {
        const TopicPartition partition{topic.name, PartitionIndex(told.partition_index)};
        if (told.error_code != ErrorCode::kNone) {
          return attempt_failed(fmt::format("broker {} cannot describe the producers of {}",
                                            broker.value(), to_string(partition)),
                                told.error_code);
        }
        for (const auto& producer : told.active_producers) out.push_back({partition, producer});
      }
    }
    return Ok{};
  });
}

}  // namespace

bool DescribedTransaction::open() const {
  return told.transaction_state == "Ongoing" || told.transaction_state.starts_with("Prepare");
}

std::vector<TopicPartition> DescribedTransaction::partitions() const {
  std::vector<TopicPartition> all;
  for (const auto& topic : told.topics) {
    for (const std::int32_t index : topic.partitions) {
      all.push_back({topic.topic, PartitionIndex(index)});
    }
  }
  std::sort(all.begin(), all.end());
  return all;
}

// ---- coordinators -------------------------------------------------------------------------------

Result<std::vector<ListedTransaction>> list_transactions(
    Client& admin, const std::vector<std::string>& states,
    const std::vector<std::int64_t>& producers) {
  auto request = std::make_shared<protocol::ListTransactionsRequest>();
  request->state_filters = states;
  request->producer_id_filters = producers;
  std::vector<ListedTransaction> all;
  const auto done = persist(admin, [&] {
    all.clear();
    return try_list(admin, request, all);
  });
  if (!done) return done.error();
  sort_by_id(all);
  return all;
}

Result<std::optional<DescribedTransaction>> describe_transaction(Client& admin,
                                                                 const std::string& id) {
  auto request = std::make_shared<DescribeTransactionsRequest>();
  request->transactional_ids = {id};
  std::optional<DescribedTransaction> found;
  const auto done = persist_at_coordinator(
      admin, id, request, [&](NodeId broker, const MessageRef& answer) -> Attempt {
        for (const auto& told :
             protocol::as<DescribeTransactionsResponse>(answer).transaction_states) {
          if (told.error_code == ErrorCode::kTransactionalIdNotFound) continue;
          if (told.error_code != ErrorCode::kNone) {
            return attempt_failed(fmt::format("cannot describe '{}'", printable(id)),
                                  told.error_code);
          }
          found = DescribedTransaction{broker, told};
        }
        return Ok{};
      });
  if (!done) return done.error();
  return found;
}

Result<std::vector<DescribedTransaction>> describe_transactions(
    Client& admin, const std::vector<ListedTransaction>& listed) {
  std::map<NodeId, std::vector<std::string>> ids;
  std::set<std::string> left;
  for (const ListedTransaction& one : listed) {
    ids[one.coordinator].push_back(one.told.transactional_id);
    left.insert(one.told.transactional_id);
  }
  std::vector<DescribedTransaction> all;
  for (auto& entry : ids) {
    const NodeId broker = entry.first;
    auto request = std::make_shared<DescribeTransactionsRequest>();
    request->transactional_ids = std::move(entry.second);
    const Attempt made = admin.try_ask(request, broker, [&](const MessageRef& answer) -> Attempt {
      for (const auto& told :
           protocol::as<DescribeTransactionsResponse>(answer).transaction_states) {
        if (told.error_code != ErrorCode::kNone || left.erase(told.transactional_id) == 0) continue;
        all.push_back({broker, told});
      }
      return Ok{};
    });
    if (const auto* error = std::get_if<Error>(&made)) return *error;
  }
  // Their coordinators have changed since they were listed.
  for (const std::string& id : left) {
    const auto one = describe_transaction(admin, id);
    if (!one) return one.error();
    if (one.value()) all.push_back(*one.value());
  }
  sort_by_id(all);
  return all;
}

Result<> fence(Client& admin, const DescribedTransaction& transaction) {
  const std::string& id = transaction.told.transactional_id;
  auto request = std::make_shared<protocol::InitProducerIdRequest>();
  request->transactional_id = id;
  request->transaction_timeout_ms = transaction.told.transaction_timeout_ms;
  return persist_at_coordinator(
      admin, id, request, [&](NodeId, const MessageRef& answer) -> Attempt {
        const ErrorCode error = protocol::as<protocol::InitProducerIdResponse>(answer).error_code;
        if (error == ErrorCode::kNone) return Ok{};
        if (error == ErrorCode::kConcurrentTransactions) {
          return Retry{fmt::format("some partitions of '{}' have no marker yet", printable(id))};
        }
        return attempt_failed(fmt::format("cannot fence '{}'", printable(id)), error);
      });
}

// ---- partitions ---------------------------------------------------------------------------------

Result<std::vector<PartitionProducer>> describe_producers(Client& admin,
                                                          const ReplicaScope& scope) {
  std::vector<PartitionProducer> all;
  const auto done = persist(admin, [&]() -> Attempt {
    all.clear();
    ByBroker places;
    if (auto made = locate(admin, scope, places); !succeeded(made)) return made;
    for (const auto& [broker, partitions] : places) {
      for (std::span rest(partitions); !rest.empty();) {
        const std::size_t count = std::min(rest.size(), kPartitionsPerRequestMax);
        if (auto made = try_producers(admin, broker, rest.first(count), all); !succeeded(made))
          return made;
        rest = rest.subspan(count);
      }
    }
    return Ok{};
  });
  if (!done) return done.error();
  std::sort(all.begin(), all.end(), by_transaction);
  return all;
}

Result<std::vector<std::optional<std::string>>> find_owners(
    Client& admin, const std::vector<PartitionProducer>& open) {
  std::vector<std::optional<std::string>> found;
  if (open.empty()) return found;  // an empty filter would list all
  std::set<std::int64_t> ids;
  for (const PartitionProducer& one : open) ids.insert(one.told.producer_id);
  const auto listed = list_transactions(admin, {}, {ids.begin(), ids.end()});
  if (!listed) return listed.error();
  const auto described = describe_transactions(admin, listed.value());
  if (!described) return described.error();
  std::map<std::pair<std::int64_t, TopicPartition>, std::optional<std::string>> known;
  for (const DescribedTransaction& transaction : described.value()) {
    for (const TopicPartition& partition : transaction.partitions()) {
      known[{transaction.told.producer_id, partition}] = transaction.told.transactional_id;
    }
  }
  for (const PartitionProducer& one : open) {
    found.push_back(known[{one.told.producer_id, one.partition}]);
  }
  return found;
}

Result<std::vector<PartitionProducer>> find_hanging(Client& admin, const ReplicaScope& scope) {
  auto open = describe_producers(admin, scope);
  if (!open) return open;
  std::erase_if(open.value(),
                [](const auto& one) { return one.told.current_txn_start_offset < 0; });
  const auto owned = find_owners(admin, open.value());
  if (!owned) return owned.error();
  std::vector<PartitionProducer> suspects;
  for (std::size_t i = 0; i < open.value().size(); ++i) {
    if (!owned.value()[i]) suspects.push_back(open.value()[i]);
  }
  if (suspects.empty()) return suspects;
  // A transaction that ended between the two questions has no owner either, but it is not open now.
  auto still = describe_producers(admin, scope);
  if (!still) return still;
  std::erase_if(still.value(), [&suspects](const PartitionProducer& one) {
    return !std::binary_search(suspects.begin(), suspects.end(), one, by_transaction);
  });
  return still;
}

Result<> write_abort_marker(Client& admin, const PartitionProducer& open) {
  const std::int32_t index = open.partition.partition.value();
  auto request = std::make_shared<protocol::WriteTxnMarkersRequest>();
  auto& marker = request->markers.emplace_back();
  marker.producer_id = open.told.producer_id;
  marker.producer_epoch = static_cast<std::int16_t>(open.told.producer_epoch);
  // It is -1 before the producer's first marker. 0 fences no coordinator.
  marker.coordinator_epoch = std::max(open.told.coordinator_epoch, 0);
  marker.topics.push_back({open.partition.topic, {index}});
  const std::string failure = to_string(open.partition) + " did not accept the marker";
  const auto check = [&](const MessageRef& answer) -> Attempt {
    const auto& told = protocol::as<protocol::WriteTxnMarkersResponse>(answer).markers;
    if (told.empty() || told[0].topics.empty() || told[0].topics[0].partitions.empty()) {
      return Error{failure + ": its leader's response is empty"};
    }
    const ErrorCode error = told[0].topics[0].partitions[0].error_code;
    if (error != ErrorCode::kNone) return attempt_failed(failure, error);
    return Ok{};
  };
  return persist(admin, [&]() -> Attempt {
    ByBroker places;
    const ReplicaScope scope{open.partition.topic, index, std::nullopt};
    if (auto made = locate(admin, scope, places); !succeeded(made)) return made;
    if (places.empty()) return attempt_failed(failure, ErrorCode::kUnknownTopicOrPartition);
    return admin.try_ask(request, places.begin()->first, check);
  });
}

}  // namespace logarium::admin
