#pragma once
// ServerNode: one server process, a broker, a controller or both. It owns every machine by value,
// hands each input to the machine it is for, and drains what the machines leave for each other to
// a fixed point before the step ends.
//
// Start: identity file -> quorum, and on brokers the logs -> registration -> metadata -> serving.
// Stop:  controlled shutdown of the broker -> logs closed -> quorum leadership handed over -> Exit.
//        A second ShutdownRequested ends the wait for the controller; the logs are still closed.

#include <memory>
#include <optional>

#include "engine/base/node.hpp"
#include "engine/rpc/request.hpp"
#include "engine/server/setup.hpp"

namespace logarium {
namespace controller {
class Controller;
}
namespace txn {
class Coordinator;
}
namespace group {
class Coordinator;
}
namespace metadata {
class Image;
}
namespace rpc {
struct Caller;
}
namespace raft {
class Quorum;
}
namespace replica {
class Manager;
}
namespace zk_mode {
class Broker;
}
namespace note {
enum class BrokerState : std::uint8_t;
}
}  // namespace logarium

namespace logarium::server {

class BrokerLifecycle;

class ServerNode : public Node {
 public:
  ServerNode();
  ~ServerNode() override;
  ServerNode(const ServerNode& other);
  ServerNode& operator=(const ServerNode& other);

  void step(const Now& now, const Input& input, Effects& out) override;
  [[nodiscard]] Instant next_deadline() const override;
  [[nodiscard]] std::unique_ptr<Node> clone() const override;
  void describe(StateVisitor& v) const override;
  [[nodiscard]] bool listens(std::uint16_t listener) const override;
  [[nodiscard]] std::size_t unanswered(ConnectionId connection) const override;
  [[nodiscard]] std::optional<std::size_t> frame_limit(ConnectionId connection) const override;
  [[nodiscard]] std::uint64_t random_fingerprint() const override;

  // ---- read-only, for checkers and the viewer; null while the machine does not exist ------------
  [[nodiscard]] const ServerSetup* setup() const;
  // In KRaft mode.
  [[nodiscard]] const raft::Quorum* quorum() const;
  [[nodiscard]] const controller::Controller* controller() const;
  [[nodiscard]] const BrokerLifecycle* lifecycle() const;
  // In ZooKeeper mode.
  [[nodiscard]] const zk_mode::Broker* zookeeper_mode() const;
  // In both. What this process has committed as the active controller; null while it is not.
  [[nodiscard]] std::shared_ptr<const metadata::Image> committed_image() const;
  // The active controller, as far as this process knows.
  [[nodiscard]] std::optional<NodeId> controller_id() const;
  // Empty unless it is a broker.
  [[nodiscard]] std::optional<note::BrokerState> broker_state() const;
  [[nodiscard]] const replica::Manager* replicas() const;
  [[nodiscard]] const group::Coordinator* groups() const;
  [[nodiscard]] const txn::Coordinator* transactions() const;
  // The Produce requests of this client that it has received and not begun to handle.
  [[nodiscard]] rpc::Queue queued_writes(std::string_view client_id) const;
  // The same of any API, on one connection.
  [[nodiscard]] bool has_queued_requests(ConnectionId connection) const;
  [[nodiscard]] const Timers& timers() const { return core_.timers; }
  // Null when there is no such accepted connection.
  [[nodiscard]] const rpc::Caller* caller(ConnectionId connection) const;
  // The committed metadata this process acts by; null before the first.
  [[nodiscard]] std::shared_ptr<const metadata::Image> image() const;
  [[nodiscard]] bool lacks_producer_ids() const;
  // The controller that it asks for producer ids. That may be a former one.
  [[nodiscard]] std::optional<NodeId> forwards_to() const;

 protected:
  NodeCore core_;

 private:
  std::unique_ptr<class Process> process_;  // set by Started
};

}  // namespace logarium::server
