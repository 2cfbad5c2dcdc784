#pragma once
// What coordinators and partitions know of transactions (KIP-664), and the two ways to abort one.
// Each call asks again while coordinators load or leaders change, until the client's deadline.

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "engine/protocol/messages/describe_producers.hpp"
#include "engine/protocol/messages/describe_transactions.hpp"
#include "engine/protocol/messages/list_transactions.hpp"
#include "sim/admin/client.hpp"

namespace logarium::admin {

struct ListedTransaction {
  NodeId coordinator;
  protocol::ListTransactionsResponse::TransactionState told;
};

struct DescribedTransaction {
  NodeId coordinator;
  protocol::DescribeTransactionsResponse::TransactionState told;
  // Whether a transaction has begun and some partition may still lack its marker.
  [[nodiscard]] bool open() const;
  // The partitions that the coordinator is going to send a marker to, ascending.
  [[nodiscard]] std::vector<TopicPartition> partitions() const;
};

// What one partition knows of one producer.
struct PartitionProducer {
  TopicPartition partition;
  protocol::DescribeProducersResponse::ProducerState told;
};

// The ids of all coordinators, ascending. A list that may be incomplete is an error.
[[nodiscard]] Result<std::vector<ListedTransaction>> list_transactions(
    Client& admin, const std::vector<std::string>& states,
    const std::vector<std::int64_t>& producers);
// Empty: the coordinator does not know the id.
[[nodiscard]] Result<std::optional<DescribedTransaction>> describe_transaction(
    Client& admin, const std::string& id);
// By id, without those that were forgotten since they were listed.
[[nodiscard]] Result<std::vector<DescribedTransaction>> describe_transactions(
    Client& admin, const std::vector<ListedTransaction>& listed);
// By partition and producer id.
[[nodiscard]] Result<std::vector<PartitionProducer>> describe_producers(Client& admin,
                                                                        const ReplicaScope& scope);
// For each of these open transactions, the transactional id whose coordinator is going to end it.
// Empty: there is none.
[[nodiscard]] Result<std::vector<std::optional<std::string>>> find_owners(
    Client& admin, const std::vector<PartitionProducer>& open);
// Transactions that are open in a partition and that no coordinator is going to end.
[[nodiscard]] Result<std::vector<PartitionProducer>> find_hanging(Client& admin,
                                                                  const ReplicaScope& scope);

// Writes an abort marker into one partition, without the coordinator.
[[nodiscard]] Result<> write_abort_marker(Client& admin, const PartitionProducer& open);
// Takes the id as a new producer would: the coordinator aborts its transaction in all partitions.
[[nodiscard]] Result<> fence(Client& admin, const DescribedTransaction& transaction);

}  // namespace logarium::admin
