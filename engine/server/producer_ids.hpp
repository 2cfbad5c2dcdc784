#pragma once
// ProducerIds: hands out producer ids from blocks of 1,000 that the controller allocates
// (AllocateProducerIds, KIP-730). Unused ids of a block are skipped, never reused.

#include <cstdint>
#include <deque>
#include <optional>

#include "engine/rpc/outbound.hpp"

namespace logarium::server {

class ProducerIds {
 public:
  static constexpr Duration kRetryBackoff = milliseconds(100);
  // Kafka refuses a request at once while it has no ids. A usual allocation takes less than this.
  static constexpr Duration kHoldMax = milliseconds(500);
  static constexpr std::size_t kWaitingMax = 100'000;

  explicit ProducerIds(NodeId self) : self_(self) {}
  void set_controller(std::optional<NodeId> controller) { controller_ = controller; }
  void set_broker_epoch(BrokerEpoch epoch) { epoch_ = epoch; }

  // Answers an InitProducerId request without a transactional id, now or when a block has come.
  void handle(rpc::Port& port, const rpc::Request& request);
  // An id for the transaction coordinator. Empty when there is none: a block is asked for then.
  [[nodiscard]] std::optional<ProducerId> take(rpc::Port& port);
  void on_reply(rpc::Port& port, const rpc::Reply& reply);
  void on_timer(rpc::Port& port, Cookie cookie);
  // Whether it is out of ids, and has been asked for one.
  [[nodiscard]] bool asking() const { return asking_; }
  void describe(StateVisitor& v) const;

 private:
  static constexpr std::uint64_t kRetryTimer = 0, kHoldTimer = 1;
  void ask_for_block(rpc::Port& port);
  void serve(rpc::Port& port);

  NodeId self_;
  std::optional<NodeId> controller_;
  std::optional<BrokerEpoch> epoch_;
  std::int64_t next_ = 0;
  std::int64_t end_ = 0;  // first id after the block
  bool asking_ = false;
  std::deque<rpc::RequestId> waiting_;
  TimerHandle hold_timer_;
};

}  // namespace logarium::server
