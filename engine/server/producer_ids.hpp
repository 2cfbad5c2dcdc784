#pragma once
// ProducerIds: hands out producer ids from blocks of 1,000 that the controller allocates
// (AllocateProducerIds, KIP-730). Unused ids of a block are skipped, never reused. As in Kafka, the
// first block is requested when an id is needed, and each further one when 90% are used.

#include <cstdint>
#include <optional>

#include "engine/rpc/outbound.hpp"

namespace logarium::server {

class ProducerIds {
 public:
  static constexpr Duration kRetryBackoff = milliseconds(100);
  // How long Kafka's forwarding channel tries to reach the controller.
  static constexpr Duration kRetryFor = seconds(60);

  explicit ProducerIds(NodeId self) : self_(self) {}
  void set_controller(std::optional<NodeId> controller) { controller_ = controller; }
  void set_broker_epoch(BrokerEpoch epoch) { epoch_ = epoch; }

  // Answers an InitProducerId request without a transactional id at once, with
  // COORDINATOR_LOAD_IN_PROGRESS if there is no id.
  void handle(rpc::Port& port, const rpc::Request& request);
  // Empty when there is no id: a block is requested then.
  [[nodiscard]] std::optional<ProducerId> take(rpc::Port& port);
  // Requests the next block, unless it is here or on its way.
  void prefetch(rpc::Port& port);
  void on_reply(rpc::Port& port, const rpc::Reply& reply);
  void on_timer(rpc::Port& port);
  void describe(StateVisitor& v) const;

 private:
  struct Block {
    std::int64_t next = 0;
    std::int64_t end = 0;  // first id after the block
    std::int64_t prefetch_at = 0;
    [[nodiscard]] bool empty() const { return next >= end; }
    void describe(StateVisitor& v) const;
  };
  void ask_for_block(rpc::Port& port);

  NodeId self_;
  std::optional<NodeId> controller_;
  std::optional<BrokerEpoch> epoch_;
  Block current_, spare_;
  std::optional<Instant> asking_until_;  // set while a request or its backoff is pending
};

}  // namespace logarium::server
