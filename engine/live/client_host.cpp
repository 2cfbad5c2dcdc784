#include "engine/live/client_host.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <utility>

#include "engine/base/printable.hpp"
#include "engine/live/system.hpp"
#include "engine/protocol/message_base.hpp"
#include "engine/protocol/messages/api_versions.hpp"
#include "engine/protocol/messages/metadata.hpp"
#include "engine/rpc/outbound.hpp"

namespace logarium::live {
namespace {

// A broker that stops may close one connection at a suspicious moment, but not this many.
constexpr int kSuspiciousClosesMax = 3;

// A client and what became of its connections.
class WatchedClient final : public Node {
 public:
  WatchedClient(std::shared_ptr<Reach> reach, std::function<void(const Endpoint&)> on_refused)
      : reach_(std::move(reach)), on_refused_(std::move(on_refused)) {}

  void step(const Now& now, const Input& input, Effects& out) override {
    observe(input);
    const std::size_t before = out.actions.size();
    out.hashes_records = false;
    client_.step(now, input, out);
    for (std::size_t i = before; i < out.actions.size(); ++i) {
      if (const auto* connect = std::get_if<Connect>(&out.actions[i])) {
        dialling_[connect->connection.value()] = connect->to;
      }
    }
  }
  [[nodiscard]] Instant next_deadline() const override { return client_.next_deadline(); }
  [[nodiscard]] std::unique_ptr<Node> clone() const override {
    return std::make_unique<WatchedClient>(*this);
  }
  void describe(StateVisitor& v) const override { client_.describe(v); }
  [[nodiscard]] std::uint64_t random_fingerprint() const override {
    return client_.random_fingerprint();
  }
  [[nodiscard]] const client::ClientNode& client() const { return client_; }

 private:
  void observe(const Input& input) {
    if (const auto* received = std::get_if<Received>(&input)) observe(*received->frame.body);
    if (const auto* connected = std::get_if<Connected>(&input)) {
      reach_->connected = true;
      dialling_.erase(connected->connection.value());
    }
    const auto* failed = std::get_if<ConnectFailed>(&input);
    if (failed == nullptr) return;
    const auto at = dialling_.find(failed->connection.value());
    if (at == dialling_.end()) return;
    const Endpoint endpoint = at->second;
    dialling_.erase(at);
    auto& refused = reach_->refused;
    if (std::find(refused.begin(), refused.end(), endpoint) != refused.end()) return;
    refused.push_back(endpoint);
    if (on_refused_) on_refused_(endpoint);
  }
  void observe(const Message& response) {
    reach_->answered = true;
    reach_->throttle_ms = std::max(reach_->throttle_ms, response.throttle_ms());
    if (!protocol::is<protocol::MetadataResponse>(response)) return;
    const auto& told = protocol::as<protocol::MetadataResponse>(response);
    reach_->controller =
        std::any_of(told.brokers.begin(), told.brokers.end(),
                    [&](const auto& broker) { return broker.node_id == told.controller_id; });
  }

  client::ClientNode client_;
  std::shared_ptr<Reach> reach_;
  std::function<void(const Endpoint&)> on_refused_;
  std::map<std::uint64_t, Endpoint> dialling_;  // by connection
};

}  // namespace

ClientHost::ClientHost(Loop& loop, LogLines& log, ClientPlan plan, Callbacks callbacks)
    : loop_(loop),
      callbacks_(std::move(callbacks)),
      reach_(std::make_shared<Reach>()),
      pause_(loop),
      has_login_(plan.login != nullptr) {
  auto setup = std::make_shared<client::ClientSetup>();
  setup->config = std::move(plan.config);
  setup->bootstrap = std::move(plan.bootstrap);
  setup->close_timeout = plan.close_timeout;
  setup->first_handshake_timeout = plan.first_handshake_timeout;
  setup->login = std::move(plan.login);
  NodeOptions options;
  options.transport.calling = [context = plan.tls](const Endpoint&) { return context; };
  options.name = std::move(plan.name);
  options.node = std::make_unique<WatchedClient>(reach_, callbacks_.on_refused);
  options.setup = std::move(setup);
  options.seed = draw_seed();
  host_ = std::make_unique<NodeHost>(loop, log, *this, std::move(options));
  host_->start();
}

CommandId ClientHost::give(CommandRef command) {
  const CommandId id(next_command_++);
  host_->command(id, std::move(command));
  return id;
}

CommandResultRef ClientHost::call(CommandRef command) {
  if (!reach_->denied.empty()) return nullptr;
  result_.reset();
  // The answer may come before the command has been given completely.
  awaited_ = CommandId(next_command_);
  give(std::move(command));
  if (awaited_) run();
  awaited_.reset();
  return std::exchange(result_, nullptr);
}

void ClientHost::run() {
  if (!reach_->denied.empty()) return;
  loop_.restart();
  loop_.run();
}

void ClientHost::pause(Duration time) {
  pause_.arm(std::chrono::steady_clock::now() + std::chrono::nanoseconds(time.ns),
             [this] { loop_.stop(); });
  run();
  pause_.cancel();
}

std::vector<std::pair<PartitionRef, Offset>> ClientHost::positions() const {
  return static_cast<const WatchedClient&>(host_->node()).client().positions();
}

void ClientHost::on_answer(NodeHost&, const Answer& answer) {
  if (awaited_ == answer.command) {
    awaited_.reset();
    result_ = answer.result;
    loop_.stop();
    return;
  }
  if (callbacks_.on_answer) callbacks_.on_answer(answer.command, answer.result);
}

void ClientHost::deny(std::string why) {
  if (callbacks_.on_denied) return callbacks_.on_denied(why);
  if (!reach_->denied.empty()) return;
  reach_->denied = std::move(why);
  loop_.stop();
}

void ClientHost::on_turned_away(NodeHost&, const Connection& connection,
                                const std::string& reason) {
  const std::string text = fmt::format("cannot connect to {}: {}", connection.peer(), reason);
  if (connection.refused()) return deny(text);
  if (served_ || ++handshakes_ended_ < kSuspiciousClosesMax) return;
  deny(text + "; does the listener use TLS?");
}

// A SASL listener answers ApiVersions, and closes the connection at any other request.
void ClientHost::on_step(const NodeHost& node, const Input& input, const std::vector<Note>&) {
  const client::ClientNode& client = static_cast<const WatchedClient&>(node.node()).client();
  if (const auto* failure = has_login_ ? client.authentication_failure() : nullptr) {
    return deny(fmt::format("authentication failed: {} ({})", printable(failure->message),
                            name_of(static_cast<protocol::ErrorCode>(failure->error))));
  }
  if (const auto* received = std::get_if<Received>(&input)) {
    served_ |= !protocol::is<protocol::ApiVersionsResponse>(*received->frame.body);
  }
  if (served_ || has_login_ || !reach_->answered || !std::holds_alternative<Disconnected>(input)) {
    return;
  }
  if (++closed_after_versions_ < kSuspiciousClosesMax) return;
  deny("the broker closes the connection after ApiVersions; does the listener use SASL?");
}

void ClientHost::on_exit(NodeHost&, const Exit&) {
  if (callbacks_.on_end) callbacks_.on_end();
}

}  // namespace logarium::live
