#include "engine/client/client_node.hpp"

#include <utility>

#include "engine/base/state_visitor.hpp"
#include "engine/client/admin.hpp"
#include "engine/client/consumer.hpp"
#include "engine/client/producer.hpp"

namespace logarium::client {
namespace {

// Cookie.what of the process's own timer: the end of an orderly stop.
constexpr std::uint8_t kCloseTimer = 1;

const ClientConfig& shared_part(const ClientConfigVariant& config) {
  return std::visit([](const auto& c) -> const ClientConfig& { return c.client; }, config);
}

rpc::OutboundOptions outbound_options(const ClientConfig& config, const ClientSetup& setup,
                                      std::uint8_t number) {
  rpc::OutboundOptions options;
  options.client_id =
      config.client_id.empty() ? shared_part(setup.config).client_id : config.client_id;
  options.number = number;
  options.reconnect_backoff = {milliseconds(config.reconnect_backoff_ms),
                               milliseconds(config.reconnect_backoff_max_ms)};
  options.connection_setup_timeout = {milliseconds(config.socket_connection_setup_timeout_ms),
                                      milliseconds(config.socket_connection_setup_timeout_max_ms)};
  options.handshake_timeout_max = milliseconds(config.request_timeout_ms);
  options.first_handshake_timeout = setup.first_handshake_timeout;
  options.models_tls = setup.models_tls;
  options.reports_changes = true;
  options.logins = {setup.login, setup.login};
  return options;
}

using MachineVariant = std::variant<Producer, Consumer, Admin>;

MachineVariant make_machine(const ClientConfigVariant& config, const Rules& rules) {
  if (const auto* producer = std::get_if<ProducerConfig>(&config)) {
    return Producer(*producer, rules);
  }
  if (const auto* consumer = std::get_if<ConsumerConfig>(&config)) {
    return Consumer(*consumer, rules);
  }
  return Admin(std::get<AdminConfig>(config));
}

Metadata::Options metadata_options(const ClientConfigVariant& config) {
  using AutoCreate = Metadata::AutoCreate;
  if (const auto* producer = std::get_if<ProducerConfig>(&config)) {
    return {Machine::kProducer, AutoCreate::kYes,
            static_cast<std::size_t>(producer->max_in_flight_requests_per_connection)};
  }
  if (const auto* consumer = std::get_if<ConsumerConfig>(&config)) {
    const bool creates = consumer->allow_auto_create_topics;
    return {Machine::kConsumer, creates ? AutoCreate::kYes : AutoCreate::kNo};
  }
  return {Machine::kAdmin, AutoCreate::kNo};
}

// A producer, a consumer or an admin client, with its connections and its view of the cluster.
struct OneClient {
  OneClient(const ClientConfigVariant& config, const ClientSetup& setup, std::uint8_t number)
      : outbound(outbound_options(shared_part(config), setup, number)),
        metadata(metadata_options(config), shared_part(config), setup.bootstrap),
        machine(make_machine(config, setup.rules)) {}

  rpc::Inbound inbound;  // a client serves nobody; outbound wants one for its loopback
  rpc::Outbound outbound;
  Metadata metadata;
  MachineVariant machine;
  std::uint64_t metadata_seen = 0;

  // Calls `take` with the machine and its context, if the machine is an M.
  template <class M, class Take>
  void if_is(StepContext& step, const Take& take) {
    rpc::Port port{step, inbound, outbound};
    Context c{port, metadata};
    if (M* m = std::get_if<M>(&machine)) take(*m, c);
  }
  // A command fits the client it is given to.
  template <class M>
  M& as() {
    ENSURE(std::holds_alternative<M>(machine));
    return *std::get_if<M>(&machine);
  }
  void start(StepContext& step);
  void on_command(StepContext& step, const CommandInput& input);
  void on_timer(StepContext& step, Cookie cookie);
  bool on_network(StepContext& step, const Input& input);
  void drain(StepContext& step);
  void describe(StateVisitor& v) const {
    visit(v, "outbound", outbound);
    visit(v, "metadata", metadata);
    std::visit([&](const auto& m) { visit(v, "machine", m); }, machine);
    visit(v, "metadata seen", metadata_seen);
  }
};

void OneClient::start(StepContext& step) {
  rpc::Port port{step, inbound, outbound};
  metadata.start(port);
  if_is<Producer>(step, [](Producer& m, Context& c) { m.run(c); });
}

void OneClient::on_timer(StepContext& step, Cookie cookie) {
  if (cookie.machine == Machine::kRpc) return outbound.on_timer(step, cookie);
  rpc::Port port{step, inbound, outbound};
  Context c{port, metadata};
  if (!metadata.on_timer(port, cookie))
    std::visit([&](auto& m) { m.on_timer(c, cookie); }, machine);
}

// True when the input is about one of this client's connections.
bool OneClient::on_network(StepContext& step, const Input& input) {
  if (const auto* received = std::get_if<Received>(&input)) {
    return outbound.received(step, received->connection, received->frame);
  }
  if (const auto* connected = std::get_if<Connected>(&input)) {
    return outbound.connected(step, connected->connection);
  }
  if (const auto* failed = std::get_if<ConnectFailed>(&input)) {
    return outbound.connect_failed(step, failed->connection);
  }
  const auto* gone = std::get_if<Disconnected>(&input);
  return gone != nullptr && outbound.disconnected(step, gone->connection);
}

// Hands out replies, changes of connections and news until nothing is left of this step.
void OneClient::drain(StepContext& step) {
  rpc::Port port{step, inbound, outbound};
  Context c{port, metadata};
  for (;;) {
    if (const auto reply = outbound.next_reply()) {
      if (metadata.on_reply(port, *reply)) continue;
      metadata.use_free_slot(port);
      std::visit([&](auto& m) { m.on_reply(c, *reply); }, machine);
    } else if (const auto change = outbound.next_change()) {
      metadata.on_connection(port, *change);  // as in Kafka its request goes first
      outbound.send_queued(step, change->peer);
      if (auto* producer = std::get_if<Producer>(&machine)) producer->run(c);
    } else if (metadata.version() != metadata_seen) {
      metadata_seen = metadata.version();
      std::visit([&](auto& m) { m.on_metadata(c); }, machine);
    } else {
      return;
    }
  }
}

void OneClient::on_command(StepContext& step, const CommandInput& input) {
  // Client nodes are given client commands only; their kind tells the rest.
  const auto& command = static_cast<const ClientCommand&>(*input.command);
  rpc::Port port{step, inbound, outbound};
  Context c{port, metadata};
  switch (command.kind) {
    case CommandKind::kProduce:
      as<Producer>().produce(c, input.id, std::static_pointer_cast<const Produce>(input.command));
      break;
    case CommandKind::kFlush:
      as<Producer>().flush(c, input.id);
      break;
    case CommandKind::kTransact:
      as<Producer>().transact(c, input.id, std::static_pointer_cast<const Transact>(input.command));
      break;
    case CommandKind::kAssign:
      as<Consumer>().assign(c, input.id, static_cast<const Assign&>(command));
      break;
    case CommandKind::kSeek:
      as<Consumer>().seek(c, input.id, static_cast<const Seek&>(command));
      break;
    case CommandKind::kPoll:
      as<Consumer>().poll(c, input.id, static_cast<const Poll&>(command));
      break;
    case CommandKind::kSubscribe:
      as<Consumer>().subscribe(c, input.id, static_cast<const Subscribe&>(command));
      break;
    case CommandKind::kCommit:
      as<Consumer>().commit(c, input.id, static_cast<const Commit&>(command));
      break;
    case CommandKind::kPause:
      as<Consumer>().pause(c, input.id, static_cast<const Pause&>(command));
      break;
    case CommandKind::kAdmin:
      as<Admin>().call(c, input.id, std::static_pointer_cast<const AdminCall>(input.command));
      break;
  }
}

// A wait for metadata, a producer id or a coordinator names no node: any broker could end it.
Blocker with_shared_causes(Blocker blocker, const Outlook& view) {
  blocker.metadata_from = view.metadata.asked_broker();
  for (const NodeId broker : view.metadata.brokers()) {
    const rpc::Outbound::Status status = view.outbound.status({broker});
    if (status == rpc::Outbound::Status::kUp) {
      blocker.lookups_wait_for.reset();
      break;
    }
    if (status == rpc::Outbound::Status::kConnecting) blocker.lookups_wait_for = broker;
  }
  const rpc::AuthenticationFailure* failure = view.outbound.authentication_failure();
  if (failure != nullptr && !blocker.node && blocker.kind != Blocker::Kind::kNothing) {
    blocker.error = static_cast<ErrorCode>(failure->error);
  }
  return blocker;
}

}  // namespace

struct ClientNode::State {
  explicit State(std::shared_ptr<const ClientSetup> s)
      : setup(std::move(s)), main(setup->config, *setup, 0) {
    if (setup->producer) beside.emplace(*setup->producer, *setup, 1);
  }

  std::shared_ptr<const ClientSetup> setup;
  NodeCore core;
  OneClient main;
  std::optional<OneClient> beside;  // a producer beside a consumer
  bool closing = false;
  bool ended = false;
  TimerHandle close_timer;

  // The one that produces, if any does.
  OneClient& writer() { return beside ? *beside : main; }
  Producer* find_producer() { return std::get_if<Producer>(&writer().machine); }
  void on_command(StepContext& step, const CommandInput& input);
  void on_wake(StepContext& step);
  void on_shutdown(StepContext& step);
  void drain(StepContext& step);
};

void ClientNode::State::on_command(StepContext& step, const CommandInput& input) {
  ENSURE(input.command != nullptr);
  const CommandKind kind = static_cast<const ClientCommand&>(*input.command).kind;
  const bool writes = kind == CommandKind::kProduce || kind == CommandKind::kFlush ||
                      kind == CommandKind::kTransact;
  (writes ? writer() : main).on_command(step, input);
}

void ClientNode::State::on_wake(StepContext& step) {
  if (!core.timers.due(step.now())) return;
  const Cookie cookie = core.timers.fire();
  if (cookie.machine == Machine::kProcess) {
    close_timer = TimerHandle{};
    writer().if_is<Producer>(step, [](Producer& m, Context& c) { m.abort(c); });
    step.act(Exit{true, "closed; not everything was delivered in time"});
    ended = true;
    return;
  }
  const bool of_writer =
      cookie.machine == Machine::kRpc ? cookie.what == 1 : cookie.machine == Machine::kProducer;
  (of_writer ? writer() : main).on_timer(step, cookie);
}

void ClientNode::State::on_shutdown(StepContext& step) {
  if (closing) return;
  closing = true;
  const Duration within = setup->close_timeout;
  close_timer = step.arm(within, Cookie{Machine::kProcess, kCloseTimer, 0, 0});
  writer().if_is<Producer>(step, [](Producer& m, Context& c) { m.close(c); });
  main.if_is<Consumer>(step, [&](Consumer& m, Context& c) { m.close(c, within); });
}

void ClientNode::State::drain(StepContext& step) {
  main.drain(step);
  if (beside) beside->drain(step);
  if (!closing || ended) return;
  const auto* producer = find_producer();
  if (producer != nullptr && !producer->closed()) return;
  const auto* consumer = std::get_if<Consumer>(&main.machine);
  if (consumer != nullptr && !consumer->closed()) return;
  step.act(Exit{true, "closed"});
  ended = true;
}

ClientNode::ClientNode() = default;
ClientNode::~ClientNode() = default;
ClientNode::ClientNode(const ClientNode& other)
    : Node(other), state_(other.state_ ? std::make_unique<State>(*other.state_) : nullptr) {}

void ClientNode::step(const Now& now, const Input& input, Effects& out) {
  if (const auto* started = std::get_if<Started>(&input)) {
    auto setup = std::dynamic_pointer_cast<const ClientSetup>(started->setup);
    ENSURE(setup != nullptr);
    state_ = std::make_unique<State>(std::move(setup));
    state_->core.random = Random(started->seed);
  }
  ENSURE(state_ != nullptr);
  State& s = *state_;
  if (s.ended) return;
  StepContext step(now, s.core, out);
  if (std::holds_alternative<Started>(input)) {
    s.main.start(step);
    if (s.beside) s.beside->start(step);
  } else if (const auto* command = std::get_if<CommandInput>(&input)) {
    s.on_command(step, *command);
  } else if (std::holds_alternative<Wake>(input)) {
    s.on_wake(step);
  } else if (std::holds_alternative<ShutdownRequested>(input)) {
    s.on_shutdown(step);
  } else if (const auto* accepted = std::get_if<Accepted>(&input)) {
    step.act(Disconnect{accepted->connection});
  } else if (!s.main.on_network(step, input) && s.beside) {
    s.beside->on_network(step, input);
  }
  s.drain(step);
}

Instant ClientNode::next_deadline() const {
  return state_ && !state_->ended ? state_->core.timers.next_deadline() : kNever;
}

std::unique_ptr<Node> ClientNode::clone() const { return std::make_unique<ClientNode>(*this); }

const ClientSetup* ClientNode::setup() const { return state_ ? state_->setup.get() : nullptr; }

std::vector<std::pair<PartitionRef, Offset>> ClientNode::positions() const {
  const auto* consumer = state_ ? std::get_if<Consumer>(&state_->main.machine) : nullptr;
  return consumer == nullptr ? std::vector<std::pair<PartitionRef, Offset>>{}
                             : consumer->positions();
}

std::vector<ClientNode::SentBatch> ClientNode::in_flight() const {
  std::vector<SentBatch> out;
  const auto* producer = state_ ? state_->find_producer() : nullptr;
  if (producer == nullptr) return out;
  const auto add = [&out](const PartitionQueue& queue, const OutBatch& batch) {
    if (batch.attempts == 0 || !batch.built) return;
    out.push_back(
        {{batch.topic, queue.partition}, batch.built->content(), batch.records(), batch.attempts});
  };
  for (const PartitionQueue& queue : producer->queues()) {
    for (const OutBatch& batch : queue.on_wire) add(queue, batch);
    for (std::size_t i = 0; i < queue.waiting.size(); ++i) add(queue, queue.waiting[i]);
  }
  return out;
}

std::vector<std::pair<PartitionRef, std::uint64_t>> ClientNode::oldest_records() const {
  std::vector<std::pair<PartitionRef, std::uint64_t>> out;
  const auto* producer = state_ ? state_->find_producer() : nullptr;
  if (producer == nullptr) return out;
  for (const PartitionQueue& queue : producer->queues()) {
    const OutBatch* oldest = queue.waiting.empty() ? nullptr : &queue.waiting.front();
    for (const OutBatch& batch : queue.on_wire) {
      if (oldest == nullptr || batch.created < oldest->created) oldest = &batch;
    }
    if (oldest == nullptr || oldest->tags.empty()) continue;
    const TopicInfo* topic = state_->writer().metadata.find(queue.topic);
    if (topic != nullptr) out.push_back({{topic->id, queue.partition}, oldest->tags.front()});
  }
  return out;
}

Blocker ClientNode::write_blocker(std::optional<PartitionRef> partition, Instant now) const {
  const OneClient& one = state_->writer();
  const auto* producer = std::get_if<Producer>(&one.machine);
  if (producer == nullptr) return {};
  const Outlook view{one.outbound, one.metadata, now};
  return with_shared_causes(producer->blocker(view, partition), view);
}

Blocker ClientNode::read_blocker(std::optional<PartitionRef> partition, Instant now) const {
  const auto* consumer = std::get_if<Consumer>(&state_->main.machine);
  if (consumer == nullptr) return {};
  const Outlook view{state_->main.outbound, state_->main.metadata, now};
  Blocker out =
      partition ? consumer->blocker(view, *partition) : consumer->coordinator_blocker(view);
  out.closes = state_->closing && !consumer->closed();
  return with_shared_causes(std::move(out), view);
}

bool ClientNode::buffer_is_full() const {
  const auto* producer = state_ ? state_->find_producer() : nullptr;
  return producer != nullptr && producer->is_full();
}

rpc::Timeouts ClientNode::timeouts() const {
  const rpc::Timeouts &own = state_->main.outbound.timeouts(),
                      &other = state_->writer().outbound.timeouts();
  return own.last > other.last ? own : other;
}

bool ClientNode::commits_offsets() const {
  const auto* consumer = state_ ? std::get_if<Consumer>(&state_->main.machine) : nullptr;
  return consumer != nullptr && consumer->commits_offsets();
}

bool ClientNode::must_join() const {
  const auto* consumer = state_ ? std::get_if<Consumer>(&state_->main.machine) : nullptr;
  return consumer != nullptr && consumer->must_join();
}

const rpc::AuthenticationFailure* ClientNode::authentication_failure() const {
  if (!state_) return nullptr;
  const rpc::AuthenticationFailure* failure = state_->main.outbound.authentication_failure();
  return failure != nullptr ? failure : state_->writer().outbound.authentication_failure();
}

std::uint64_t ClientNode::random_fingerprint() const {
  return state_ ? state_->core.random.fingerprint() : 0;
}

void ClientNode::describe(StateVisitor& v) const {
  if (!state_) {
    v.absent("state");
    return;
  }
  visit(v, "core", state_->core);
  state_->main.describe(v);
  if (state_->beside) visit(v, "producer", *state_->beside);
  visit(v, "closing", state_->closing);
  visit(v, "ended", state_->ended);
}

}  // namespace logarium::client
