#include "engine/server/process.hpp"

#include <utility>
#include <variant>

#include "engine/base/state_visitor.hpp"
#include "engine/config/rules.hpp"
#include "engine/log/config.hpp"
#include "engine/protocol/messages/allocate_producer_ids.hpp"
#include "engine/protocol/messages/envelope.hpp"
#include "engine/security/settings.hpp"
#include "engine/server/asks.hpp"
#include "engine/server/loader.hpp"

namespace logarium::server {
namespace {

// Kafka waits this long for the controller to let a stopping broker go.
constexpr Duration kControlledShutdownMax = seconds(300);
// A process that handed over its leadership gives its last messages this long to leave.
constexpr Duration kLastWords = milliseconds(100);

std::vector<std::string> listener_names(const ServerSetup& setup) {
  std::vector<std::string> names;
  for (const Listener& listener : setup.listeners) names.push_back(listener.name);
  return names;
}

rpc::OutboundOptions outbound_options(const ServerSetup& setup) {
  rpc::OutboundOptions options;
  options.client_id = "logarium-" + std::to_string(setup.node_id.value());
  options.self = setup.node_id;
  if (const auto& security = setup.security) {
    options.logins = {security->to_brokers,
                      setup.roles.zookeeper ? security->to_brokers : security->to_controllers};
  }
  return options;
}

bool has_missed_controller(const rpc::Reply& reply) {
  if (reply.outcome != rpc::Outcome::kAnswered)
    return reply.outcome != rpc::Outcome::kUnsupportedVersion;
  constexpr auto kNotController = protocol::ErrorCode::kNotController;
  const Message& body = *reply.body;
  if (protocol::is<protocol::EnvelopeResponse>(body))
    return protocol::as<protocol::EnvelopeResponse>(body).error_code == kNotController;
  if (protocol::is<protocol::AllocateProducerIdsResponse>(body))
    return protocol::as<protocol::AllocateProducerIdsResponse>(body).error_code == kNotController;
  return protocol::api_of(body).says_not_controller(body);
}

}  // namespace

Process::Process(StepContext& ctx, std::shared_ptr<const ServerSetup> setup)
    : setup_(std::move(setup)),
      outbound_(outbound_options(*setup_)),
      identity_(setup_->node_id, setup_->cluster_id),
      plane_(setup_->roles.zookeeper ? make_zookeeper_plane(*setup_)
                                     : make_kraft_plane(ctx, setup_)),
      forwarder_(plain_forwarding(*setup_)),
      auto_topics_(setup_->config.broker, plain_forwarding(*setup_)),
      producer_ids_(setup_->node_id) {}

void Process::start(StepContext& ctx) {
  rpc::Port port{ctx, inbound_, outbound_};
  if (setup_->security) authenticator_.emplace(setup_);
  plane_->start({port, *this});
  settle(port);
}

void Process::take(StepContext& ctx, const Input& input) {
  rpc::Port port{ctx, inbound_, outbound_};
  if (stopping_ == Stopping::kExited && !std::holds_alternative<CommandInput>(input)) return;
  if (setup_->roles.zookeeper && plane_->take({port, *this}, input)) return settle(port);
  std::visit(EachOf{
                 [&](const Received& in) { received(port, in); },
                 [&](const Wake&) { timer_fired(port); },
                 [&](const IoDone& done) { io_done(port, done); },
                 [&](const Accepted& in) {
                   inbound_.accepted(in.connection, in.listener, in.peer_host, in.principal);
                   if (authenticator_) authenticator_->accepted(port, in);
                 },
                 [&](const Connected& in) { outbound_.connected(ctx, in.connection); },
                 [&](const ConnectFailed& in) { outbound_.connect_failed(ctx, in.connection); },
                 [&](const Disconnected& in) { disconnected(port, in.connection); },
                 [&](const ShutdownRequested&) { shutdown_requested(port); },
                 [](const Started&) { ENSURE(false && "a process begins with start()"); },
                 [&](const CommandInput& in) { take_command(port, in); },
             },
             input);
  settle(port);
}

void Process::received(rpc::Port& port, const Received& input) {
  if (opened_by_node(input.connection)) {
    outbound_.received(port.step, input.connection, input.frame);
  } else if (!authenticator_ || !authenticator_->has_failed(input.connection)) {
    inbound_.received(port.step, input.connection, input.frame, input.injected_error);
  }
}

void Process::disconnected(rpc::Port& port, ConnectionId connection) {
  if (outbound_.disconnected(port.step, connection)) return;
  inbound_.disconnected(connection);
  if (authenticator_) authenticator_->disconnected(port.step, connection);
}

void Process::timer_fired(rpc::Port& port) {
  const Cookie cookie = port.step.timers().fire();
  switch (cookie.machine) {
    case Machine::kRpc:
      outbound_.on_timer(port.step, cookie);
      return;
    case Machine::kLog:
      if (cookie.slot == log::kMetadataLogSlot) {
        plane_->on_timer({port, *this}, cookie);
      } else {
        replicas_->on_timer(port, cookie);
      }
      return;
    case Machine::kReplica:
      replicas_->on_timer(port, cookie);
      return;
    case Machine::kTransaction:
      transactions_->on_timer({port, *replicas_}, cookie, producer_ids_);
      return;
    case Machine::kGroup:
      groups_->on_timer({port, *replicas_}, cookie);
      return;
    case Machine::kHandler:
      handler_timer_fired(port, cookie);
      return;
    case Machine::kProcess:
      own_timer_fired(port, static_cast<Timer>(cookie.what));
      return;
    default:
      plane_->on_timer({port, *this}, cookie);
  }
}

void Process::handler_timer_fired(rpc::Port& port, Cookie cookie) {
  switch (static_cast<HandlerAsk>(cookie.what)) {
    case HandlerAsk::kForward:
      forwarder_.on_timer(port, cookie);
      return;
    case HandlerAsk::kProducerIds:
      producer_ids_.on_timer(port, cookie);
      return;
    case HandlerAsk::kDirectories:
      plane_->on_timer({port, *this}, cookie);
      return;
    case HandlerAsk::kVerify:
      verifier_.on_timer(port);
      return;
    case HandlerAsk::kUnmute:
      ClientQuotas::on_timer(port, cookie);
      return;
    case HandlerAsk::kAuthenticate:
      authenticator_->on_timer(port, cookie);
      return;
    case HandlerAsk::kAutoCreate:  // arms none
      break;
  }
  ENSURE(false && "a timer of a handler that has none");
}

void Process::own_timer_fired(rpc::Port& port, Timer timer) {
  switch (timer) {
    case Timer::kShutdownTimeout:
      close_logs(port);
      return;
    case Timer::kExit:
      exit(port, {});
      return;
  }
  ENSURE(false && "a timer that no process has");
}

void Process::io_done(rpc::Port& port, const IoDone& done) {
  if (done.cookie.machine == Machine::kProcess) {
    identity_.on_io(port.step, done);
  } else if (done.cookie.machine == Machine::kRaft ||
             done.cookie.machine == Machine::kZooKeeperMode ||
             done.cookie.slot == log::kMetadataLogSlot) {
    plane_->on_io({port, *this}, done);
  } else {
    ENSURE(done.cookie.machine == Machine::kLog || done.cookie.machine == Machine::kReplica);
    replicas_->on_io(port, done);
  }
}

void Process::settle(rpc::Port& port) {
  for (int round = 0; round < kRoundsMax; ++round) {
    if (stopping_ == Stopping::kExited) return;
    drain_rpc(port);
    const bool moved = drain_machines(port);
    if (!moved && !inbound_.has_work() && !outbound_.has_replies()) return;
  }
  ENSURE(false && "the machines of a process come to rest");
}

void Process::drain_rpc(rpc::Port& port) {
  while (auto answer = inbound_.take_loopback()) outbound_.loopback_answered(*answer);
  while (auto reply = outbound_.next_reply()) route(port, *reply);
  while (auto request = inbound_.next()) handle(port, *request);
  while (auto held = inbound_.take_held()) {
    switch (held->holder) {
      case rpc::Inbound::Holder::kAuthorization:
        authorization_.release(port, std::move(*held));
        break;
      case rpc::Inbound::Holder::kQuotas:
        client_quotas_.release(port, image_->quotas(), std::move(*held));
        break;
      case rpc::Inbound::Holder::kEnvelope:
        answer_in_envelope(port, std::move(*held));
        break;
    }
  }
}

bool Process::drain_machines(rpc::Port& port) {
  if (auto outcome = identity_.take_outcome()) {
    on_identity(port, *outcome);
    return true;
  }
  if (plane_->drain_metadata({port, *this})) return true;
  if (replicas_) {
    if (auto event = replicas_->next_event()) {
      on_replicas(port, *event);
      return true;
    }
  }
  if (auto verdict = verifier_.next_verdict()) {
    on_verdict(port, *verdict);
    return true;
  }
  if (plane_->drain_lifecycle({port, *this})) return true;
  if (stopping_ == Stopping::kPlane && plane_->stopped()) {
    exit(port, {});
    return true;
  }
  return false;
}

void Process::route(rpc::Port& port, const rpc::Reply& reply) {
  switch (reply.cookie.machine) {
    case Machine::kReplica:
      replicas_->on_reply(port, reply);
      return;
    case Machine::kTransaction:
      transactions_->on_reply({port, *replicas_}, reply);
      return;
    case Machine::kHandler:
      route_to_handler(port, reply);
      return;
    default:
      plane_->on_reply({port, *this}, reply);
  }
}

void Process::route_to_handler(rpc::Port& port, const rpc::Reply& reply) {
  switch (static_cast<HandlerAsk>(reply.cookie.what)) {
    case HandlerAsk::kForward:
      follow_forwarded(reply);
      forwarder_.on_reply(port, reply);
      return;
    case HandlerAsk::kProducerIds:
      follow_forwarded(reply);
      producer_ids_.on_reply(port, reply);
      return;
    case HandlerAsk::kVerify:
      verifier_.on_reply(port, reply);
      return;
    case HandlerAsk::kAutoCreate:
      follow_forwarded(reply);
      auto_topics_.on_reply(port, reply);
      return;
    case HandlerAsk::kDirectories:
      plane_->on_reply({port, *this}, reply);
      return;
    case HandlerAsk::kUnmute:  // these ask nothing
    case HandlerAsk::kAuthenticate:
      break;
  }
  ENSURE(false && "a reply to a handler that asks nothing");
}

void Process::cluster_known(rpc::Port& port, const std::string& id) {
  if (id != setup_->cluster_id) {
    auto setup = std::make_shared<ServerSetup>(*setup_);
    setup->cluster_id = id;
    setup_ = std::move(setup);
  }
  identity_ = IdentityFile(
      setup_->node_id, id,
      setup_->roles.zookeeper ? IdentityFile::Mode::kZooKeeper : IdentityFile::Mode::kKraft);
  identity_.start(port.step);
}

void Process::on_identity(rpc::Port& port, const IdentityFile::Outcome& outcome) {
  if (const auto* refused = std::get_if<IdentityFile::Refused>(&outcome)) {
    exit(port, {.clean = false, .reason = refused->reason});
    return;
  }
  identified_ = true;
  plane_->identified({port, *this}, std::get<IdentityFile::Known>(outcome).directory);
  if (!setup_->roles.broker) return;
  // UpdateMetadata has no broker epochs, so in ZooKeeper mode only the controller compares them.
  Rules rules = setup_->rules;
  if (setup_->roles.zookeeper) rules.switch_off(Rule::kCheckFollowerBrokerEpoch);
  auto config = std::shared_ptr<const BrokerConfig>(setup_, &setup_->config.broker);
  replicas_.emplace(replica::Options{.self = setup_->node_id,
                                     .config = std::move(config),
                                     .topic_defaults = setup_->config.topic_defaults,
                                     .rules = rules,
                                     .cluster = cluster_uuid(setup_->cluster_id),
                                     .listeners = listener_names(*setup_),
                                     .directory = setup_->config.broker.logarium_log_directory,
                                     .by_command = setup_->roles.zookeeper});
  groups_.emplace(setup_->config.broker, setup_->rules, setup_->roles.zookeeper);
  transactions_.emplace(setup_->config.broker, setup_->rules);
  replicas_->start(port);
}

void Process::controller_changed(std::optional<NodeId> controller) {
  forwarding_.learn(controller);
  aim_forwarding();
}

void Process::follow_forwarded(const rpc::Reply& reply) {
  if (has_missed_controller(reply)) {
    forwarding_.lose();
  } else if (reply.from.node == forwarding_.get()) {
    forwarding_.keep();
  }
  aim_forwarding();
}

// In ZooKeeper mode Kafka uses this channel only for producer ids.
void Process::aim_forwarding() {
  const auto for_clients = setup_->roles.zookeeper ? forwarding_.active() : forwarding_.get();
  forwarder_.set_controller(for_clients);
  auto_topics_.set_controller(for_clients);
  producer_ids_.set_controller(forwarding_.get());
}

void Process::registered(BrokerEpoch epoch) {
  replicas_->set_broker_epoch(epoch);
  producer_ids_.set_broker_epoch(epoch);
}

// Addresses come first, so that the replica manager can reach its new leaders.
void Process::publish(rpc::Port& port, const metadata::ImageRef& image,
                      const metadata::Delta& delta) {
  image_ = image;
  if (!setup_->roles.broker) return;
  if (delta.quotas_changed) client_quotas_.quotas_changed(image->quotas());
  for (const auto& [node, endpoint] : changed_endpoints(delta, inter_broker_listener(*setup_))) {
    if (node == setup_->node_id) continue;
    outbound_.set_endpoint(port.step, node, endpoint, rpc::Door::kBroker);
  }
  replicas_->apply_metadata(port, image, delta);
  groups_->metadata_applied({port, *replicas_}, image, delta);
  transactions_->metadata_applied({port, *replicas_}, image);
  verifier_.metadata_applied(image);
}

void Process::on_replicas(rpc::Port& port, const replica::Event& event) {
  const auto tell_coordinators = [&] {
    groups_->take({port, *replicas_}, event);
    transactions_->take({port, *replicas_}, event);
  };
  std::visit(EachOf{
                 [&](const replica::Recovered& e) {
                   plane_->logs_recovered({port, *this}, e);
                 },
                 [&](const replica::DirectoryFailed& e) {
                   exit(port, {.clean = false, .reason = e.reason});
                 },
                 [&](const replica::Closed&) { stop_plane(port); },
                 [&](const replica::LeadershipGained&) { tell_coordinators(); },
                 [&](const replica::LeadershipLost&) { tell_coordinators(); },
                 [&](const replica::CommittedTo&) { tell_coordinators(); },
                 [&](const replica::LocalRead&) { tell_coordinators(); },
                 [&](const replica::MarkerAppended&) { tell_coordinators(); },
                 [&](const replica::VerificationWanted& wanted) {
                   verifier_.ask(port, Verifier::Asker::kReplicas, wanted);
                 },
             },
             event);
}

void Process::on_verdict(rpc::Port& port, const Verifier::Verdict& verdict) {
  switch (verdict.asker) {
    case Verifier::Asker::kReplicas:
      replicas_->verified(port, verdict.ticket, verdict.errors);
      return;
    case Verifier::Asker::kGroups:
      groups_->verified({port, *replicas_}, verdict);
      return;
  }
}

void Process::shutdown_requested(rpc::Port& port) {
  if (stopping_ != Stopping::kNo) {
    close_logs(port);
    return;
  }
  if (!identified_) {
    exit(port, {});
    return;
  }
  if (!replicas_) {
    stop_plane(port);
    return;
  }
  stopping_ = Stopping::kBroker;
  port.step.arm(kControlledShutdownMax,
                {Machine::kProcess, static_cast<std::uint8_t>(Timer::kShutdownTimeout), 0, 0});
  plane_->request_shutdown({port, *this});
}

void Process::close_logs(rpc::Port& port) {
  if (stopping_ != Stopping::kBroker) return;
  stopping_ = Stopping::kLogs;
  replicas_->close(port);
}

void Process::stop_plane(rpc::Port& port) {
  stopping_ = Stopping::kPlane;
  plane_->stop({port, *this});
  port.step.arm(kLastWords, {Machine::kProcess, static_cast<std::uint8_t>(Timer::kExit), 0, 0});
}

void Process::exit(rpc::Port& port, Exit exit) {
  if (stopping_ == Stopping::kExited) return;
  stopping_ = Stopping::kExited;
  port.step.act(std::move(exit));
}

void Process::describe(StateVisitor& v) const {
  visit(v, "inbound", inbound_);
  visit(v, "outbound", outbound_);
  visit(v, "identity", identity_);
  plane_->describe(v);
  visit(v, "forwarding", forwarding_);
  visit(v, "forwarder", forwarder_);
  visit(v, "auto topics", auto_topics_);
  visit(v, "producer ids", producer_ids_);
  visit(v, "replicas", replicas_);
  visit(v, "groups", groups_);
  visit(v, "transactions", transactions_);
  visit(v, "verifier", verifier_);
  client_quotas_.describe(v);
  authorization_.describe(v);
  if (authenticator_) authenticator_->describe(v);
  visit(v, "stopping", stopping_);
}

}  // namespace logarium::server
