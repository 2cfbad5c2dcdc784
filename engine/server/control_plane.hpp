#pragma once
// ControlPlane: how a process learns the cluster's metadata, joins the cluster and leaves it, and
// who its controller is. There is one for KRaft and one for ZooKeeper mode. The replica manager,
// both coordinators and the request handlers are the same with either.

#include <memory>
#include <optional>
#include <string>

#include "engine/base/note_values.hpp"
#include "engine/protocol/api_table.hpp"
#include "engine/replica/manager.hpp"
#include "engine/server/server_node.hpp"

namespace logarium::server {

class Loader;

class ControlPlane {
 public:
  // What a control plane asks of its process.
  class Owner {
   public:
    // The process checks its data directory against the id, and then calls identified().
    virtual void cluster_known(rpc::Port& port, const std::string& id) = 0;
    virtual void controller_changed(std::optional<NodeId> controller) = 0;
    virtual void registered(BrokerEpoch epoch) = 0;
    virtual void publish(rpc::Port& port, const metadata::ImageRef& image,
                         const metadata::Delta& delta) = 0;
    // The wait for the controller is over, whether it has granted the shutdown or not.
    virtual void close_logs(rpc::Port& port) = 0;
    virtual void exit(rpc::Port& port, Exit exit) = 0;
    // Null unless the process is a broker that is identified.
    [[nodiscard]] virtual replica::Manager* replica_manager() = 0;

   protected:
    Owner() = default;
    Owner(const Owner&) = default;
    Owner& operator=(const Owner&) = default;
    ~Owner() = default;
  };
  struct Call {
    rpc::Port& port;
    Owner& owner;
  };

  virtual ~ControlPlane() = default;
  [[nodiscard]] virtual std::unique_ptr<ControlPlane> clone() const = 0;

  // ---- the life of the process, in this order ---------------------------------------------------
  virtual void start(Call call) = 0;
  virtual void identified(Call call, Uuid directory) = 0;
  virtual void logs_recovered(Call call, const replica::Recovered& logs) = 0;
  // Of a broker; ends in Owner::close_logs.
  virtual void request_shutdown(Call call) = 0;
  // The last step before the exit, which need not wait any longer once stopped() is true.
  virtual void stop(Call call) = 0;
  [[nodiscard]] virtual bool stopped() const = 0;

  // ---- inputs -----------------------------------------------------------------------------------
  // Who answers a request that `owner` would answer by the table of APIs.
  [[nodiscard]] virtual protocol::ApiOwner owner_for(const rpc::Request& request,
                                                     const protocol::ApiEntry& api, Roles roles,
                                                     protocol::ApiOwner owner) const = 0;
  // For the owners kQuorum, kController and kZooKeeperMode.
  virtual void handle(Call call, protocol::ApiOwner owner, const rpc::Request& request) = 0;
  // Whether the input was about a connection of its own, outside rpc::Outbound.
  [[nodiscard]] virtual bool take(Call /*call*/, const Input& /*input*/) { return false; }
  // All timers, replies and file operations that the process has no machine for.
  virtual void on_timer(Call call, Cookie cookie) = 0;
  virtual void on_reply(Call call, const rpc::Reply& reply) = 0;
  virtual void on_io(Call /*call*/, const IoDone& /*done*/) {}
  // Each hands on one event; false when there is none. The process takes the events of its data
  // plane between the two.
  [[nodiscard]] virtual bool drain_metadata(Call call) = 0;
  [[nodiscard]] virtual bool drain_lifecycle(Call /*call*/) { return false; }
  // As controller::Controller::end_session. Empty where ZooKeeper keeps the sessions.
  [[nodiscard]] virtual std::optional<Duration> end_session(Call /*call*/, NodeId /*broker*/) {
    return std::nullopt;
  }

  // ---- read-only, as in ServerNode --------------------------------------------------------------
  // Whether a broker's listeners take connections.
  [[nodiscard]] virtual bool serves() const = 0;
  [[nodiscard]] virtual std::optional<NodeId> controller_id() const = 0;
  [[nodiscard]] virtual metadata::ImageRef committed_image() const = 0;
  [[nodiscard]] virtual std::optional<note::BrokerState> broker_state() const = 0;
  [[nodiscard]] virtual const Loader* loader() const { return nullptr; }
  [[nodiscard]] virtual const raft::Quorum* quorum() const { return nullptr; }
  [[nodiscard]] virtual const controller::Controller* controller() const { return nullptr; }
  [[nodiscard]] virtual const BrokerLifecycle* lifecycle() const { return nullptr; }
  [[nodiscard]] virtual const zk_mode::Broker* zookeeper_mode() const { return nullptr; }
  virtual void describe(StateVisitor& v) const = 0;

 protected:
  ControlPlane() = default;
  ControlPlane(const ControlPlane&) = default;
  ControlPlane& operator=(const ControlPlane&) = default;
};

// A control plane as a value: a copy has its own.
class AnyControlPlane {
 public:
  explicit AnyControlPlane(std::unique_ptr<ControlPlane> plane) : plane_(std::move(plane)) {}
  AnyControlPlane(const AnyControlPlane& other) : plane_(other.plane_->clone()) {}
  AnyControlPlane& operator=(const AnyControlPlane&) = delete;
  ~AnyControlPlane() = default;
  [[nodiscard]] ControlPlane* operator->() { return plane_.get(); }
  [[nodiscard]] const ControlPlane* operator->() const { return plane_.get(); }
  [[nodiscard]] const ControlPlane& operator*() const { return *plane_; }

 private:
  std::unique_ptr<ControlPlane> plane_;
};

[[nodiscard]] std::unique_ptr<ControlPlane> make_kraft_plane(
    StepContext& ctx, std::shared_ptr<const ServerSetup> setup);
[[nodiscard]] std::unique_ptr<ControlPlane> make_zookeeper_plane(const ServerSetup& setup);

// What to do with each alternative of a variant; one that is left out does not compile.
template <class... Functions>
struct EachOf : Functions... {
  using Functions::operator()...;
};
template <class... Functions>
EachOf(Functions...) -> EachOf<Functions...>;

}  // namespace logarium::server
