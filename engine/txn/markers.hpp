#pragma once
// Markers: tells the partitions of decided transactions to commit or abort (WriteTxnMarkers). One
// request per broker is in flight, and what gathers meanwhile goes into the next. A marker is sent
// until its partition has it or is deleted.

#include <cstddef>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>

#include "engine/base/node.hpp"
#include "engine/base/ring.hpp"
#include "engine/config/rule_set.hpp"
#include "engine/metadata/image.hpp"
#include "engine/txn/transaction.hpp"

namespace logarium::txn {

class Markers {
 public:
  static constexpr Duration kRetryBackoff = milliseconds(100);
  static constexpr std::size_t kPerRequestMax = 10'000;

  struct Decision {
    std::string transactional_id;
    PartitionIndex home;  // the id's partition of the state topic
    LeaderEpoch coordinator_epoch;
    Producer producer;
    bool commits = false;
    std::int16_t transaction_version = 0;  // 2: the epoch is above that of the records (KIP-1228)
    void describe(StateVisitor& v) const;
  };
  using DecisionRef = std::shared_ptr<const Decision>;
  // The owner sends it, and calls answered() once.
  struct Request {
    NodeId broker;
    MessageRef body;
  };
  // The partition needs this marker no more.
  struct Delivered {
    DecisionRef decision;
    TopicPartition partition;
  };

  explicit Markers(const Rules& rules) : rules_(rules) {}

  void metadata_applied(StepContext& step, metadata::ImageRef image);
  // REQUIRES: metadata was applied.
  void send(StepContext& step, Decision decision, const Partitions& partitions);
  // Gives up the decisions of one partition of the state topic.
  void forget(PartitionIndex home);
  // `response` is null when none came.
  void answered(StepContext& step, NodeId broker, const MessageRef& response);
  // Timer::kRetryMarkers fired.
  void retry(StepContext& step);

  [[nodiscard]] std::optional<Request> next_request();
  [[nodiscard]] std::optional<Delivered> next_delivered();
  // Whether the marker is queued, in flight, or waits for a retry that will come.
  [[nodiscard]] bool will_send(const Timers& timers, ProducerId producer,
                               const TopicPartition& partition) const;
  void describe(StateVisitor& v) const;

 private:
  // In the order of a request.
  using Queue = std::map<std::pair<ProducerId, TopicPartition>, DecisionRef>;
  void route(StepContext& step, const Queue& markers);
  void delay(StepContext& step, const Queue::value_type& marker);

  Rules rules_;
  metadata::ImageRef image_;
  std::map<NodeId, Queue> queued_;     // by leader; no queue is empty
  std::map<NodeId, Queue> in_flight_;  // has the broker until it has answered
  Queue delayed_;                      // refused, or without a leader
  Ring<Delivered> delivered_;
  TimerHandle retry_timer_;
};

}  // namespace logarium::txn
