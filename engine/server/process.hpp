#pragma once
// Process: everything a server process is once it was started. Private to engine/server; what
// others see of it is ServerNode.

#include <memory>
#include <optional>
#include <vector>

#include "engine/metadata/image.hpp"
#include "engine/replica/manager.hpp"
#include "engine/rpc/controller_target.hpp"
#include "engine/rpc/inbound.hpp"
#include "engine/rpc/outbound.hpp"
#include "engine/server/authenticator.hpp"
#include "engine/server/authorization/authorization.hpp"
#include "engine/server/auto_topics.hpp"
#include "engine/server/client_quotas.hpp"
#include "engine/server/control_plane.hpp"
#include "engine/server/forwarder.hpp"
#include "engine/server/groups.hpp"
#include "engine/server/handlers/handlers.hpp"
#include "engine/server/handlers/metadata.hpp"
#include "engine/server/identity_file.hpp"
#include "engine/server/producer_ids.hpp"
#include "engine/server/setup.hpp"
#include "engine/server/transactions.hpp"
#include "engine/server/verifier.hpp"

namespace logarium::server {

struct Expire;

class Process final : private ControlPlane::Owner {
 public:
  Process(StepContext& ctx, std::shared_ptr<const ServerSetup> setup);

  // Hands one input (not Started) to the machine it is for, then settles.
  void take(StepContext& ctx, const Input& input);
  void start(StepContext& ctx);
  void describe(StateVisitor& v) const;

  [[nodiscard]] const ServerSetup& setup() const { return *setup_; }
  [[nodiscard]] const rpc::Caller* caller(ConnectionId id) const { return inbound_.caller(id); }
  [[nodiscard]] const ControlPlane& plane() const { return *plane_; }
  [[nodiscard]] const rpc::Inbound& inbound() const { return inbound_; }
  [[nodiscard]] const replica::Manager* replicas() const {
    return replicas_ ? &*replicas_ : nullptr;
  }
  [[nodiscard]] const group::Coordinator* groups() const {
    return groups_ ? &groups_->coordinator() : nullptr;
  }
  [[nodiscard]] const txn::Coordinator* transactions() const {
    return transactions_ ? &transactions_->coordinator() : nullptr;
  }
  // Node::listens.
  [[nodiscard]] bool listens(std::uint16_t listener) const;
  [[nodiscard]] std::size_t unanswered(ConnectionId connection) const {
    return inbound_.unanswered(connection);
  }
  [[nodiscard]] bool has_queued_requests(ConnectionId connection) const {
    return inbound_.has_waiting(connection);
  }
  [[nodiscard]] std::optional<std::size_t> frame_limit(ConnectionId connection) const {
    return authenticator_ ? authenticator_->frame_limit(connection) : std::nullopt;
  }
  [[nodiscard]] metadata::ImageRef image() const { return image_; }
  [[nodiscard]] bool lacks_producer_ids() const { return producer_ids_.asking(); }
  [[nodiscard]] std::optional<NodeId> forwards_to() const { return forwarding_.get(); }

 private:
  enum class Timer : std::uint8_t { kExit = 100, kShutdownTimeout };
  enum class Stopping : std::uint8_t { kNo, kBroker, kLogs, kPlane, kExited };
  // Machines are drained until none has anything left; more rounds than this is a livelock.
  static constexpr int kRoundsMax = 1'000'000;

  // inputs
  void received(rpc::Port& port, const Received& input);
  void disconnected(rpc::Port& port, ConnectionId connection);
  void timer_fired(rpc::Port& port);
  void handler_timer_fired(rpc::Port& port, Cookie cookie);
  void own_timer_fired(rpc::Port& port, Timer timer);
  void io_done(rpc::Port& port, const IoDone& done);
  void shutdown_requested(rpc::Port& port);
  // draining
  void settle(rpc::Port& port);
  void drain_rpc(rpc::Port& port);
  // Hands on one event of a machine; false when none has any.
  bool drain_machines(rpc::Port& port);
  void route(rpc::Port& port, const rpc::Reply& reply);
  void follow_forwarded(const rpc::Reply& reply);
  void aim_forwarding();
  void route_to_handler(rpc::Port& port, const rpc::Reply& reply);
  // process_requests.cpp
  void provide_topics(rpc::Port& port, const Message& request);
  // Null while the cluster has none.
  [[nodiscard]] const metadata::Quotas* quotas() const;
  void handle(rpc::Port& port, rpc::Request& request);
  void open_envelope(rpc::Port& port, const rpc::Request& envelope);
  void answer_in_envelope(rpc::Port& port, rpc::Inbound::HeldAnswer held);
  void answer_with_error(rpc::Port& port, const rpc::Request& request);
  [[nodiscard]] Roles roles_for(const rpc::Request& request) const;
  [[nodiscard]] protocol::ApiOwner owner_for(const rpc::Request& request) const;
  [[nodiscard]] HandlerContext context_for(const rpc::Request& request) const;
  // process_expire.cpp
  void take_command(rpc::Port& port, const CommandInput& input);
  // For each deadline that came: how long before its time.
  [[nodiscard]] std::vector<Duration> expire(rpc::Port& port, const Expire& command);
  // events of the machines
  void on_identity(rpc::Port& port, const IdentityFile::Outcome& outcome);
  void on_replicas(rpc::Port& port, const replica::Event& event);
  void on_verdict(rpc::Port& port, const Verifier::Verdict& verdict);
  void stop_plane(rpc::Port& port);
  // ControlPlane::Owner
  void cluster_known(rpc::Port& port, const std::string& id) override;
  void controller_changed(std::optional<NodeId> controller) override;
  void registered(BrokerEpoch epoch) override;
  void publish(rpc::Port& port, const metadata::ImageRef& image,
               const metadata::Delta& delta) override;
  void close_logs(rpc::Port& port) override;
  void exit(rpc::Port& port, Exit exit) override;
  [[nodiscard]] replica::Manager* replica_manager() override {
    return replicas_ ? &*replicas_ : nullptr;
  }

  std::shared_ptr<const ServerSetup> setup_;
  rpc::Inbound inbound_;
  rpc::Outbound outbound_;
  IdentityFile identity_;
  bool identified_ = false;
  AnyControlPlane plane_;
  metadata::ImageRef image_;  // what the process acts by; null before the first
  MetadataAnswers metadata_;
  rpc::ControllerTarget forwarding_;  // of the next three, which share a connection
  Forwarder forwarder_;
  AutoTopics auto_topics_;
  ProducerIds producer_ids_;
  Verifier verifier_;
  ClientQuotas client_quotas_{setup_->config.broker.record_weight};
  Authorization authorization_;
  std::optional<Authenticator> authenticator_;  // with ServerSetup::security
  std::optional<replica::Manager> replicas_;
  std::optional<Groups> groups_;
  std::optional<Transactions> transactions_;
  Stopping stopping_ = Stopping::kNo;
};

}  // namespace logarium::server
