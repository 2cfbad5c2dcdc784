#pragma once
// FailoverLog: what the controller has committed about brokers and ISRs, in order. It grows with
// failures, not with records. sim/outcome/failover_replay.hpp replays it under other settings.

#include <cstdint>
#include <map>
#include <optional>
#include <vector>

#include "sim/observers/scene.hpp"

namespace logarium::run {

class FailoverLog {
 public:
  struct BrokerChange {
    std::uint64_t event = 0;
    NodeId broker;
    bool active = false;      // unfenced, and not in controlled shutdown
    bool registered = false;  // with a new epoch, in this event
  };
  struct IsrChange {
    std::uint64_t event = 0;
    Instant time;
    std::vector<NodeId> replicas, isr, elr;
    std::optional<NodeId> leader;
    bool unclean = false;  // the election
    Offset committed;      // until then
  };

  void on_event(const Scene& scene, const world::EventView& event);
  [[nodiscard]] const std::vector<BrokerChange>& brokers() const { return brokers_; }
  // REQUIRES: a state of the partition was committed.
  [[nodiscard]] const std::vector<IsrChange>& of(PartitionRef ref) const { return isrs_.at(ref); }

 private:
  std::map<NodeId, cluster::Broker> known_;
  std::vector<BrokerChange> brokers_;
  std::map<PartitionRef, std::vector<IsrChange>> isrs_;
};

}  // namespace logarium::run
