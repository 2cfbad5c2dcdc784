// The control plane of KRaft: the metadata quorum, the loader, the controller and a broker's
// lifecycle.

#include <utility>
#include <variant>

#include "engine/base/state_visitor.hpp"
#include "engine/controller/controller.hpp"
#include "engine/log/config.hpp"
#include "engine/raft/quorum.hpp"
#include "engine/security/settings.hpp"
#include "engine/server/asks.hpp"
#include "engine/server/control_plane.hpp"
#include "engine/server/directory_assigner.hpp"
#include "engine/server/lifecycle.hpp"
#include "engine/server/loader.hpp"

namespace logarium::server {
namespace {

class KraftPlane final : public ControlPlane {
 public:
  KraftPlane(StepContext& ctx, std::shared_ptr<const ServerSetup> setup)
      : setup_(std::move(setup)),
        incarnation_(ctx.random().uuid()),
        loader_(setup_->empty_image, setup_->config.broker, setup_->rules),
        directories_(setup_->node_id) {}
  [[nodiscard]] std::unique_ptr<ControlPlane> clone() const override {
    return std::make_unique<KraftPlane>(*this);
  }

  void start(Call call) override {
    for (const auto& [node, endpoint] : setup_->voters) {
      call.port.outbound.set_endpoint(call.port.step, node, endpoint, rpc::Door::kController);
    }
    call.owner.cluster_known(call.port, setup_->cluster_id);
  }

  void identified(Call call, Uuid directory) override {
    raft::Options options;
    options.self = {setup_->node_id, directory};
    std::vector<raft::ReplicaKey> voters;
    // controller.quorum.voters names no directories: of the others none is known, as in Kafka.
    for (const auto& [node, endpoint] : setup_->voters) {
      voters.push_back({node, node == setup_->node_id ? directory : kZeroUuid});
    }
    options.voters = raft::VoterSet(std::move(voters));
    options.endpoints = setup_->voters;
    for (const Listener& listener : setup_->listeners) {
      if (listener.serves.controller) options.listener = listener.name;
    }
    options.cluster_id = setup_->cluster_id;
    options.config = setup_->config.broker;
    options.rules = setup_->rules;
    quorum_.emplace(std::move(options));
    quorum_->start(call.port);
    if (setup_->roles.controller) {
      controller_.emplace(controller::Options{setup_->node_id, setup_->cluster_id, setup_->config,
                                              setup_->rules, setup_->security});
    }
    if (setup_->roles.broker) lifecycle_.emplace(*setup_);
  }

  void logs_recovered(Call call, const replica::Recovered& logs) override {
    directories_.set_directory(logs.directory);
    lifecycle_->start(call.port, incarnation_, logs.directory, logs.previous_broker_epoch);
    lifecycle_->logs_recovered(call.port);
  }
  void request_shutdown(Call call) override { lifecycle_->request_shutdown(call.port); }
  void stop(Call call) override { quorum_->resign(call.port); }
  [[nodiscard]] bool stopped() const override { return quorum_->resigned(); }

  // A Fetch of the metadata log goes to the quorum, and what a broker would forward stays here when
  // this very process is the active controller.
  [[nodiscard]] protocol::ApiOwner owner_for(const rpc::Request& request,
                                             const protocol::ApiEntry& api, Roles roles,
                                             protocol::ApiOwner owner) const override {
    if (request.forwarded) return api.on_controller;
    if (api.key == protocol::ApiKey::kFetch && roles.controller &&
        raft::Quorum::is_metadata_fetch(*request.body)) {
      return protocol::ApiOwner::kQuorum;
    }
    if (owner != protocol::ApiOwner::kForward || !setup_->roles.controller) return owner;
    // What this process asks of itself is refused while its controller is not active, and tried
    // again: forwarded once more it would come back at once, over and over.
    const bool own = request.connection == ConnectionId{};
    return quorum_->active_epoch() || own ? api.on_controller : owner;
  }

  void handle(Call call, protocol::ApiOwner owner, const rpc::Request& request) override {
    if (owner == protocol::ApiOwner::kQuorum) return quorum_->handle(call.port, request);
    controller_->handle(call.port, request);
  }

  void on_timer(Call call, Cookie cookie) override {
    if (cookie.machine == Machine::kController) return controller_->on_timer(call.port, cookie);
    if (cookie.machine == Machine::kLifecycle) return lifecycle_->on_timer(call.port, cookie);
    if (cookie.machine == Machine::kHandler) return directories_.on_timer(call.port);
    ENSURE(cookie.machine == Machine::kRaft || cookie.slot == log::kMetadataLogSlot);
    quorum_->on_timer(call.port, cookie);
  }
  void on_reply(Call call, const rpc::Reply& reply) override {
    const Machine machine = reply.cookie.machine;
    if (machine == Machine::kLifecycle) return lifecycle_->on_reply(call.port, reply);
    if (machine == Machine::kHandler) return directories_.on_reply(call.port, reply);
    ENSURE(machine == Machine::kRaft);
    quorum_->on_reply(call.port, reply);
  }
  void on_io(Call call, const IoDone& done) override { quorum_->on_io(call.port, done); }

  [[nodiscard]] bool drain_metadata(Call call) override {
    if (!quorum_) return false;
    if (auto event = quorum_->next_event()) {
      on_quorum(call, *event);
      return true;
    }
    auto event = controller_ ? controller_->next_event() : std::nullopt;
    if (!event) return false;
    auto& append = std::get<controller::event::Append>(*event);
    if (const auto last = quorum_->append(call.port, std::move(append.records))) {
      controller_->appended(*last);
    } else {
      controller_->append_refused(call.port);
    }
    return true;
  }

  [[nodiscard]] bool drain_lifecycle(Call call) override {
    const auto event = lifecycle_ ? lifecycle_->next_event() : std::nullopt;
    if (!event) return false;
    switch (*event) {
      case BrokerLifecycle::Event::kRegistered:
        call.owner.registered(*lifecycle_->epoch());
        directories_.set_broker_epoch(*lifecycle_->epoch());
        publish(call);
        break;
      case BrokerLifecycle::Event::kShutdownGranted:
        call.owner.close_logs(call.port);
        break;
      case BrokerLifecycle::Event::kGivenUp:
        call.owner.exit(call.port, {false,
                                    "no controller registered this broker in time "
                                    "(initial.broker.registration.timeout.ms)"});
        break;
    }
    return true;
  }

  [[nodiscard]] std::optional<Duration> end_session(Call call, NodeId broker) override {
    return controller_ ? controller_->end_session(call.port, broker) : std::nullopt;
  }

  // A broker opens its listeners when the controller has unfenced it (Kafka: BrokerServer.startup).
  // Before, it knows the cluster as it was, or none, and whoever asked it would rely on that.
  [[nodiscard]] bool serves() const override { return lifecycle_ && lifecycle_->serves(); }
  [[nodiscard]] std::optional<NodeId> controller_id() const override {
    return quorum_ ? quorum_->leader() : std::nullopt;
  }
  [[nodiscard]] metadata::ImageRef committed_image() const override {
    return controller_ ? controller_->committed_image() : nullptr;
  }
  [[nodiscard]] std::optional<note::BrokerState> broker_state() const override {
    return lifecycle_ ? std::optional(lifecycle_->state()) : std::nullopt;
  }
  [[nodiscard]] const Loader* loader() const override { return &loader_; }
  [[nodiscard]] const raft::Quorum* quorum() const override {
    return quorum_ ? &*quorum_ : nullptr;
  }
  [[nodiscard]] const controller::Controller* controller() const override {
    return controller_ ? &*controller_ : nullptr;
  }
  [[nodiscard]] const BrokerLifecycle* lifecycle() const override {
    return lifecycle_ ? &*lifecycle_ : nullptr;
  }

  void describe(StateVisitor& v) const override {
    visit(v, "incarnation", incarnation_);
    visit(v, "loader", loader_);
    visit(v, "directories", directories_);
    visit(v, "quorum", quorum_);
    visit(v, "controller", controller_);
    visit(v, "lifecycle", lifecycle_);
  }

 private:
  void on_quorum(Call call, raft::Event& event) {
    rpc::Port& port = call.port;
    std::visit(EachOf{
                   [](const raft::event::Opened&) {},
                   [&](const raft::event::Committed& e) { on_committed(call, e.batch); },
                   [&](const raft::event::SnapshotLoaded& e) { loaded(call, loader_.load(e)); },
                   [&](const raft::event::LeaderChanged& e) {
                     leader_changed(call, e.leader);
                     publish(call);
                   },
                   [&](const raft::event::BecameActive& e) {
                     if (!controller_) return;
                     controller_->activate(port, e.epoch, loader_.image(), quorum_->log_end());
                   },
                   [&](const raft::event::LostLeadership&) {
                     if (controller_ && controller_->active()) controller_->deactivate(port);
                   },
                   [&](const raft::event::Failed& e) {
                     call.owner.exit(port, {false, e.reason});
                   },
               },
               event);
  }

  void on_committed(Call call, const protocol::Batch& batch) {
    const Result<> result = loader_.apply(call.port.step, batch);
    // The controller first: it reports a commit before this process's broker applies it.
    if (result && controller_) {
      const metadata::DeltaRef delta = loader_.last_delta();
      controller_->committed(call.port, loader_.image(), *delta);
    }
    loaded(call, result);
  }

  void loaded(Call call, const Result<>& result) {
    if (!result)
      return call.owner.exit(call.port, {false, "metadata log: " + result.error().message});
    publish(call);
    if (auto records = loader_.snapshot_due(call.port.step)) {
      quorum_->write_snapshot(call.port, loader_.image()->position().next, std::move(*records));
    }
  }

  void leader_changed(Call call, std::optional<NodeId> leader) {
    if (controller_) controller_->leader_changed(leader);
    call.owner.controller_changed(leader);
    directories_.set_controller(call.port, leader);
    if (!lifecycle_) return;
    call.owner.replica_manager()->set_controller(call.port, leader);
    lifecycle_->set_controller(call.port, leader);
  }

  // The lifecycle gets metadata last, since its next heartbeat says that all others have it.
  void publish(Call call) {
    if (setup_->roles.broker && !knows_own_registration()) return;
    const std::optional<Loader::Publication> news = loader_.publish(call.port.step, *quorum_);
    if (!news) return;
    if (news->delta->acls_changed && !(setup_->security && setup_->security->authorizer) &&
        !news->image->acls().empty()) {
      call.port.step.warn(
          "the cluster has ACLs, but authorizer.class.name is not set: this node is open");
    }
    call.owner.publish(call.port, news->image, *news->delta);
    if (!lifecycle_) return;
    directories_.metadata_applied(call.port, *news->delta);
    lifecycle_->metadata_applied(call.port, news->image->position().next);
  }

  // A broker acts by no metadata from before its own registration: there it may still be the leader
  // of partitions whose records it has lost since (Kafka: BrokerServer waits for the initial
  // catch-up before it installs its metadata publishers).
  [[nodiscard]] bool knows_own_registration() const {
    const std::optional<BrokerEpoch> epoch = lifecycle_->epoch();
    return epoch && loader_.image()->position().next.value() > epoch->value();
  }

  std::shared_ptr<const ServerSetup> setup_;
  Uuid incarnation_;
  Loader loader_;
  DirectoryAssigner directories_;
  std::optional<raft::Quorum> quorum_;
  std::optional<controller::Controller> controller_;
  std::optional<BrokerLifecycle> lifecycle_;
};

}  // namespace

std::unique_ptr<ControlPlane> make_kraft_plane(StepContext& ctx,
                                               std::shared_ptr<const ServerSetup> setup) {
  return std::make_unique<KraftPlane>(ctx, std::move(setup));
}

}  // namespace logarium::server
