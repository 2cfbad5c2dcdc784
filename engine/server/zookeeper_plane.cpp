// The control plane of ZooKeeper mode: between engine/zk_mode and the process.

#include <set>
#include <utility>
#include <variant>

#include "engine/base/state_visitor.hpp"
#include "engine/config/rules.hpp"
#include "engine/server/control_plane.hpp"
#include "engine/server/handlers/handlers.hpp"
#include "engine/zk_mode/broker.hpp"

namespace logarium::server {
namespace {

zk_mode::Options zookeeper_options(const ServerSetup& setup) {
  zk_mode::Options options{.self = setup.node_id,
                           .listeners = {},
                           .inter_broker_listener = std::string(inter_broker_listener(setup)),
                           .cluster_id = setup.cluster_id,
                           .servers = setup.zookeepers,
                           .chroot = setup.zookeeper_chroot,
                           .config = setup.config,
                           .rules = setup.rules};
  options.rules.switch_off(Rule::kElr);
  for (const Listener& one : setup.listeners) {
    options.listeners.push_back(
        {one.name, one.advertised.host, one.advertised.port, one.security_protocol});
  }
  return options;
}

class ZooKeeperPlane final : public ControlPlane {
 public:
  explicit ZooKeeperPlane(const ServerSetup& setup) : broker_(zookeeper_options(setup)) {}
  [[nodiscard]] std::unique_ptr<ControlPlane> clone() const override {
    return std::make_unique<ZooKeeperPlane>(*this);
  }

  void start(Call call) override { broker_.start(call.port); }
  void identified(Call /*call*/, Uuid /*directory*/) override {}
  // The folder of the logs may be new, and a power loss must not take it once it holds records.
  void logs_recovered(Call call, const replica::Recovered& /*logs*/) override {
    call.port.step.issue(FileOpKind::kSyncDir, {Machine::kZooKeeperMode, 0, 0, 0});
  }
  void on_io(Call call, const IoDone& done) override {
    if (done.status == IoStatus::kOk) return broker_.logs_recovered(call.port);
    call.owner.exit(call.port, {false, "the data directory could not be synced"});
  }
  void request_shutdown(Call call) override {
    call.owner.replica_manager()->prepare_to_stop();
    broker_.request_shutdown(call.port);
  }
  void stop(Call call) override { broker_.stop(call.port); }
  [[nodiscard]] bool stopped() const override { return broker_.stopped(); }

  // As in KRaft mode, what this process asks of itself is never forwarded once more.
  [[nodiscard]] protocol::ApiOwner owner_for(const rpc::Request& request,
                                             const protocol::ApiEntry& api, Roles /*roles*/,
                                             protocol::ApiOwner owner) const override {
    if (!broker_.registration().epoch()) return protocol::ApiOwner::kNobody;
    const bool stays =
        request.forwarded || request.connection == ConnectionId{} || broker_.controller().elected();
    return owner == protocol::ApiOwner::kForward && stays ? api.on_controller : owner;
  }
  void handle(Call call, protocol::ApiOwner /*owner*/, const rpc::Request& request) override {
    broker_.handle(call.port, request);
  }
  [[nodiscard]] bool take(Call call, const Input& input) override {
    return broker_.take(call.port, input);
  }
  void on_timer(Call call, Cookie cookie) override { broker_.on_timer(call.port, cookie); }
  void on_reply(Call call, const rpc::Reply& reply) override { broker_.on_reply(call.port, reply); }

  [[nodiscard]] bool drain_metadata(Call call) override {
    namespace event = zk_mode::event;
    const std::optional<zk_mode::Event> next = broker_.next_event();
    if (!next) return false;
    Owner& owner = call.owner;
    rpc::Port& port = call.port;
    std::visit(
        EachOf{
            [&](const event::ClusterKnown& e) { owner.cluster_known(port, e.id); },
            [&](const event::Registered& e) { owner.registered(e.epoch); },
            [&](const event::ControllerChanged& e) {
              owner.controller_changed(e.controller);
              owner.replica_manager()->set_controller(port, e.controller);
            },
            [&](const event::Metadata& e) {
              image_ = e.image;
              owner.publish(port, e.image, *e.delta);
            },
            [&](const event::Place& e) { place(port, *owner.replica_manager(), e); },
            [&](const event::Remove& e) { owner.replica_manager()->remove(port, e.partition); },
            [&](const event::MayStop&) { owner.close_logs(port); },
            [&](const event::Failed& e) {
              owner.exit(port, {false, "ZooKeeper: " + e.reason});
            },
        },
        *next);
    return true;
  }

  [[nodiscard]] bool serves() const override {
    return broker_.registration().epoch() && broker_state() != note::BrokerState::kShuttingDown;
  }
  [[nodiscard]] std::optional<NodeId> controller_id() const override {
    return broker_.known_controller().id;
  }
  [[nodiscard]] metadata::ImageRef committed_image() const override {
    return broker_.controller().image();
  }
  [[nodiscard]] std::optional<note::BrokerState> broker_state() const override {
    return broker_.registration().state();
  }
  [[nodiscard]] const zk_mode::Broker* zookeeper_mode() const override { return &broker_; }
  void describe(StateVisitor& v) const override { visit(v, "zookeeper mode", broker_); }

 private:
  void place(rpc::Port& port, replica::Manager& replicas, const zk_mode::event::Place& command) {
    if (command.only_these) {
      std::set<PartitionRef> listed;
      for (const auto& replica : command.replicas) listed.insert(replica.first);
      for (const PartitionRef ref : replicas.partitions()) {
        if (!listed.contains(ref)) replicas.remove(port, ref);
      }
    }
    for (const auto& [ref, placement] : command.replicas) {
      replicas.place(port, *image_->topic(ref.topic), ref.partition, placement);
    }
  }

  zk_mode::Broker broker_;
  metadata::ImageRef image_;  // the last one that was published
};

}  // namespace

std::unique_ptr<ControlPlane> make_zookeeper_plane(const ServerSetup& setup) {
  return std::make_unique<ZooKeeperPlane>(setup);
}

}  // namespace logarium::server
