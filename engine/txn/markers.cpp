#include "engine/txn/markers.hpp"

#include <algorithm>

#include "engine/base/ensure.hpp"
#include "engine/base/mark.hpp"
#include "engine/base/state_visitor.hpp"
#include "engine/config/rules.hpp"
#include "engine/metadata/lookup.hpp"
#include "engine/protocol/messages/write_txn_markers.hpp"
#include "engine/txn/timer.hpp"

namespace logarium::txn {
namespace {

void add_marker(protocol::WriteTxnMarkersRequest& request, const Markers::Decision& decision,
                const TopicPartition& partition) {
  const Producer producer = decision.producer;
  if (request.markers.empty() || request.markers.back().producer_id != producer.id.value()) {
    request.markers.push_back(
        {.producer_id = producer.id.value(),
         .producer_epoch = producer.epoch.value(),
         .transaction_result = decision.commits,
         .coordinator_epoch = decision.coordinator_epoch.value(),
         .transaction_version = static_cast<std::int8_t>(decision.transaction_version)});
  }
  auto& topics = request.markers.back().topics;
  if (topics.empty() || topics.back().name != partition.topic)
    topics.push_back({partition.topic, {}});
  topics.back().partition_indexes.push_back(partition.partition.value());
}

}  // namespace

void Markers::metadata_applied(StepContext& step, metadata::ImageRef image) {
  image_ = std::move(image);
  // As in Kafka, markers stay behind a request in flight, also if their partition has a new leader.
  for (auto& [broker, markers] : std::exchange(queued_, {})) {
    if (in_flight_.contains(broker)) {
      queued_[broker].merge(markers);
    } else {
      route(step, markers);
    }
  }
}

void Markers::send(StepContext& step, Decision decision, const Partitions& partitions) {
  const auto shared = std::make_shared<const Decision>(std::move(decision));
  Queue markers;
  for (const TopicPartition& one : partitions) markers[{shared->producer.id, one}] = shared;
  route(step, markers);
}

// A partition joins a transaction only when the coordinator's metadata has it, and a later
// coordinator has later metadata. So one that is missing was deleted.
void Markers::route(StepContext& step, const Queue& markers) {
  ENSURE(image_ != nullptr);
  for (const auto& marker : markers) {
    const metadata::Partition* partition = metadata::find_partition(*image_, marker.first.second);
    if (partition == nullptr) {
      MARK("txn: a marker's partition was deleted");
      delivered_.push_back({marker.second, marker.first.second});
    } else if (partition->leader) {
      queued_[*partition->leader].insert(marker);
    } else if (rules_.on(Rule::kMarkersWaitForLeader)) {
      MARK("txn: a marker's partition has no leader");
      delay(step, marker);
    } else {
      delivered_.push_back({marker.second, marker.first.second});
    }
  }
}

void Markers::delay(StepContext& step, const Queue::value_type& marker) {
  if (delayed_.empty()) step.rearm(retry_timer_, kRetryBackoff, timer_cookie(Timer::kRetryMarkers));
  delayed_.insert(marker);
}

void Markers::retry(StepContext& step) { route(step, std::exchange(delayed_, {})); }

void Markers::forget(PartitionIndex home) {
  const auto lives_there = [&](const auto& marker) { return marker.second->home == home; };
  for (auto& [broker, markers] : queued_) std::erase_if(markers, lives_there);
  std::erase_if(queued_, [](const auto& queue) { return queue.second.empty(); });
  for (auto& [broker, markers] : in_flight_) std::erase_if(markers, lives_there);
  std::erase_if(delayed_, lives_there);
}

std::optional<Markers::Request> Markers::next_request() {
  const auto at = std::find_if(queued_.begin(), queued_.end(), [&](const auto& queue) {
    return !in_flight_.contains(queue.first);
  });
  if (at == queued_.end()) return std::nullopt;
  const NodeId broker = at->first;
  Queue& sent = in_flight_[broker];
  auto request = std::make_shared<protocol::WriteTxnMarkersRequest>();
  while (!at->second.empty() && sent.size() < kPerRequestMax) {
    const auto marker = at->second.begin();
    add_marker(*request, *marker->second, marker->first.second);
    sent.insert(at->second.extract(marker));
  }
  if (at->second.empty()) queued_.erase(at);
  return Request{broker, std::move(request)};
}

void Markers::answered(StepContext& step, NodeId broker, const MessageRef& response) {
  Queue& sent = in_flight_.at(broker);
  if (response != nullptr) {
    for (const auto& marker : protocol::as<protocol::WriteTxnMarkersResponse>(response).markers) {
      for (const auto& topic : marker.topics) {
        for (const auto& result : topic.partitions) {
          const TopicPartition partition{topic.name, PartitionIndex(result.partition_index)};
          const auto at = sent.find({ProducerId(marker.producer_id), partition});
          if (at == sent.end() || result.error_code != protocol::ErrorCode::kNone) continue;
          delivered_.push_back({at->second, partition});
          sent.erase(at);
        }
      }
    }
  }
  MARK_IF(!sent.empty(), "txn: a marker is sent again");
  for (const auto& marker : sent) delay(step, marker);
  in_flight_.erase(broker);
  if (const auto behind = queued_.extract(broker)) route(step, behind.mapped());
}

std::optional<Markers::Delivered> Markers::next_delivered() {
  if (delivered_.empty()) return std::nullopt;
  return delivered_.pop_front();
}

bool Markers::will_send(const Timers& timers, ProducerId producer,
                        const TopicPartition& partition) const {
  const Queue::key_type key{producer, partition};
  const auto has = [&key](const auto& of_broker) { return of_broker.second.contains(key); };
  return std::ranges::any_of(queued_, has) || std::ranges::any_of(in_flight_, has) ||
         (delayed_.contains(key) && timers.armed(retry_timer_));
}

void Markers::Decision::describe(StateVisitor& v) const {
  visit(v, "transactional id", transactional_id), visit(v, "coordinator epoch", coordinator_epoch);
  visit(v, "producer", producer), visit(v, "commits", commits);
}

void Markers::describe(StateVisitor& v) const {
  visit(v, "queued", queued_), visit(v, "in flight", in_flight_), visit(v, "delayed", delayed_);
}

}  // namespace logarium::txn
