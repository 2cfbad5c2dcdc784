#include "engine/server/server_node.hpp"

#include "engine/base/state_visitor.hpp"
#include "engine/server/expire.hpp"
#include "engine/server/process.hpp"

namespace logarium::server {

ServerNode::ServerNode() = default;
ServerNode::~ServerNode() = default;
ServerNode::ServerNode(const ServerNode& other)
    : Node(other),
      core_(other.core_),
      process_(other.process_ ? std::make_unique<Process>(*other.process_) : nullptr) {}
ServerNode& ServerNode::operator=(const ServerNode& other) {
  if (this != &other) {
    core_ = other.core_;
    process_ = other.process_ ? std::make_unique<Process>(*other.process_) : nullptr;
  }
  return *this;
}

void ServerNode::step(const Now& now, const Input& input, Effects& out) {
  StepContext ctx(now, core_, out);
  if (const auto* started = std::get_if<Started>(&input)) {
    ENSURE(!process_);
    core_.random = Random(started->seed);
    auto setup = std::dynamic_pointer_cast<const ServerSetup>(started->setup);
    ENSURE(setup);
    process_ = std::make_unique<Process>(ctx, std::move(setup));
    process_->start(ctx);
    return;
  }
  if (const auto* command = std::get_if<CommandInput>(&input); command != nullptr && !process_) {
    ctx.act(Answer{command->id, std::make_shared<Expired>()});
    return;
  }
  ENSURE(process_);
  process_->take(ctx, input);
}

Instant ServerNode::next_deadline() const { return core_.timers.next_deadline(); }

std::unique_ptr<Node> ServerNode::clone() const { return std::make_unique<ServerNode>(*this); }

void ServerNode::describe(StateVisitor& v) const {
  visit(v, "core", core_);
  if (process_) visit(v, "process", *process_);
}

std::uint64_t ServerNode::random_fingerprint() const { return core_.random.fingerprint(); }

bool ServerNode::listens(std::uint16_t listener) const {
  return process_ && process_->listens(listener);
}

std::size_t ServerNode::unanswered(ConnectionId connection) const {
  return process_ ? process_->unanswered(connection) : 0;
}

bool ServerNode::has_queued_requests(ConnectionId connection) const {
  return process_ && process_->has_queued_requests(connection);
}

std::optional<std::size_t> ServerNode::frame_limit(ConnectionId connection) const {
  return process_ ? process_->frame_limit(connection) : std::nullopt;
}

const ServerSetup* ServerNode::setup() const { return process_ ? &process_->setup() : nullptr; }
const rpc::Caller* ServerNode::caller(ConnectionId connection) const {
  return process_ ? process_->caller(connection) : nullptr;
}
const raft::Quorum* ServerNode::quorum() const {
  return process_ ? process_->plane().quorum() : nullptr;
}
const controller::Controller* ServerNode::controller() const {
  return process_ ? process_->plane().controller() : nullptr;
}
const replica::Manager* ServerNode::replicas() const {
  return process_ ? process_->replicas() : nullptr;
}
rpc::Queue ServerNode::queued_writes(std::string_view client_id) const {
  constexpr auto kProduce = static_cast<std::int16_t>(protocol::ApiKey::kProduce);
  return process_ ? process_->inbound().queue_of(kProduce, client_id) : rpc::Queue::kEmpty;
}
const group::Coordinator* ServerNode::groups() const {
  return process_ ? process_->groups() : nullptr;
}
const txn::Coordinator* ServerNode::transactions() const {
  return process_ ? process_->transactions() : nullptr;
}
const BrokerLifecycle* ServerNode::lifecycle() const {
  return process_ ? process_->plane().lifecycle() : nullptr;
}
const zk_mode::Broker* ServerNode::zookeeper_mode() const {
  return process_ ? process_->plane().zookeeper_mode() : nullptr;
}
std::shared_ptr<const metadata::Image> ServerNode::committed_image() const {
  return process_ ? process_->plane().committed_image() : nullptr;
}
std::optional<NodeId> ServerNode::controller_id() const {
  return process_ ? process_->plane().controller_id() : std::nullopt;
}
std::optional<note::BrokerState> ServerNode::broker_state() const {
  return process_ ? process_->plane().broker_state() : std::nullopt;
}
bool ServerNode::lacks_producer_ids() const { return process_ && process_->lacks_producer_ids(); }
std::optional<NodeId> ServerNode::forwards_to() const {
  return process_ ? process_->forwards_to() : std::nullopt;
}
std::shared_ptr<const metadata::Image> ServerNode::image() const {
  return process_ ? process_->image() : nullptr;
}

}  // namespace logarium::server
