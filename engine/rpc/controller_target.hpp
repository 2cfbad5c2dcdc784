#pragma once
// ControllerTarget: the controller to which one of a broker's channels sends. As in Kafka, a
// channel keeps its controller until a request fails, however long ago another one was elected. So
// the first request after a failover waits for its timeout if the former controller is silent.

#include <optional>

#include "engine/base/ids.hpp"
#include "engine/base/state_visitor.hpp"

namespace logarium::rpc {

class ControllerTarget {
 public:
  // The broker's view of the active controller has changed.
  void learn(std::optional<NodeId> active) {
    active_ = active;
    keep();
  }
  // A request has failed: the channel follows the broker's view until the next keep() or learn().
  void lose() { kept_.reset(); }
  void keep() { kept_ = get(); }
  [[nodiscard]] std::optional<NodeId> get() const { return kept_ ? kept_ : active_; }
  [[nodiscard]] std::optional<NodeId> active() const { return active_; }
  void describe(StateVisitor& v) const { visit(v, "active", active_), visit(v, "kept", kept_); }

 private:
  std::optional<NodeId> active_, kept_;
};

}  // namespace logarium::rpc
