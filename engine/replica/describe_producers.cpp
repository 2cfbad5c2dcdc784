#include "engine/replica/describe_producers.hpp"

#include <utility>

#include "engine/protocol/messages/describe_producers.hpp"

namespace logarium::replica {
namespace {

protocol::DescribeProducersResponse::PartitionResponse producers_of(const Env& env,
                                                                    const std::string& topic,
                                                                    std::int32_t index) {
  const Located place = locate(env, topic, kZeroUuid, PartitionIndex(index));
  protocol::DescribeProducersResponse::PartitionResponse answer{.partition_index = index,
                                                                .error_code = place.error};
  if (!place.slot) return answer;
  const Partition& partition = env.replicas.get(*place.slot);
  answer.error_code = partition.check(env.setup, std::nullopt, Partition::Serves::kAnyReplica);
  if (answer.error_code != protocol::ErrorCode::kNone) return answer;
  for (const auto& [id, entry] : partition.log().producers().producers()) {
    answer.active_producers.push_back(
        {.producer_id = id.value(),
         .producer_epoch = entry.epoch.value(),
         .last_sequence = entry.count > 0 ? entry.last().last_sequence.value() : -1,
         .last_timestamp = entry.last_timestamp_ms,
         .coordinator_epoch = entry.coordinator_epoch,
         .current_txn_start_offset = entry.transaction_first.value_or(Offset(-1)).value()});
  }
  return answer;
}

}  // namespace

void describe_producers(Env& env, const rpc::Request& request) {
  auto response = std::make_shared<protocol::DescribeProducersResponse>();
  for (const auto& topic : protocol::as<protocol::DescribeProducersRequest>(request.body).topics) {
    auto& answered = response->topics.emplace_back();
    answered.name = topic.name;
    for (const std::int32_t index : topic.partition_indexes) {
      answered.partitions.push_back(producers_of(env, topic.name, index));
    }
  }
  env.port.answer(request.id, std::move(response));
}

}  // namespace logarium::replica
