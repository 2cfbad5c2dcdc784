#pragma once
// ClientHost: one client of the engine (producer, consumer or admin) on real sockets, for programs
// that wait for their answers. Commands go in, answers come out (engine/client/command.hpp); the
// loop runs inside of call(), run() and pause(). A program that runs the loop itself uses give()
// and close() alone, and may then have any number of clients on it.
//
// What it does not do: threads.

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "engine/client/client_node.hpp"
#include "engine/client/command.hpp"
#include "engine/live/node_host.hpp"

namespace logarium::live {

struct ClientPlan {
  std::string name;                    // in log lines
  client::ClientConfigVariant config;  // decides what the client is
  std::vector<Endpoint> bootstrap;     // at least one
  Duration close_timeout = seconds(30);
  tls::ContextRef tls = {};                              // null: plaintext
  std::shared_ptr<const security::Login> login = {};     // null: no SASL
  std::optional<Duration> first_handshake_timeout = {};  // see rpc::OutboundOptions
};

// How far a client got with the cluster, for error messages.
struct Reach {
  std::vector<Endpoint> refused;  // could not be connected to, each once, in order
  bool connected = false;         // some broker was
  bool answered = false;          // some broker sent a whole response
  bool controller = false;        // the newest Metadata response named a broker that is it
  std::int32_t throttle_ms = 0;   // the longest that a quota told it to wait
  // Why it has given up: TLS or SASL failed, or a broker expects them. The loop was stopped then,
  // and call(), run() and pause() return at once.
  std::string denied;
};

class ClientHost final : public NodeWatcher {
 public:
  struct Callbacks {
    // An answer to a command that give() took. May give more commands.
    std::function<void(CommandId, const CommandResultRef&)> on_answer;
    // An endpoint could not be connected to; once for each.
    std::function<void(const Endpoint&)> on_refused;
    // After close(): everything has ended.
    std::function<void()> on_end;
    // With it, a denial stops nothing and is not in Reach: each is reported here, and the client
    // tries on.
    std::function<void(const std::string&)> on_denied = {};
  };

  // REQUIRES: loop and log outlive it.
  ClientHost(Loop& loop, LogLines& log, ClientPlan plan, Callbacks callbacks);

  // Its answers go to on_answer.
  CommandId give(CommandRef command);
  // Gives the command and runs the loop until its first answer; null when the loop was stopped.
  [[nodiscard]] CommandResultRef call(CommandRef command);
  // Runs the loop until it is stopped.
  void run();
  // Runs the loop for that long.
  void pause(Duration time);
  // Lets the client end in an orderly way: a producer delivers what is outstanding, for
  // close_timeout at most. on_end follows.
  void close() { host_->request_shutdown(); }

  [[nodiscard]] const Reach& reach() const { return *reach_; }
  // Where a consumer reads next, by partition, as far as it knows.
  [[nodiscard]] std::vector<std::pair<PartitionRef, Offset>> positions() const;

 private:
  void on_notes(NodeHost&, std::span<const Note>) override {}
  void on_answer(NodeHost& node, const Answer& answer) override;
  void on_turned_away(NodeHost& node, const Connection& connection,
                      const std::string& reason) override;
  void on_step(const NodeHost& node, const Input& input, const std::vector<Note>& notes) override;
  void deny(std::string why);
  void on_exit(NodeHost& node, const Exit& exit) override;

  Loop& loop_;
  Callbacks callbacks_;
  std::shared_ptr<Reach> reach_;
  LoopTimer pause_;
  bool has_login_;
  // Signs of the wrong security protocol; they count until a broker has served a request.
  int handshakes_ended_ = 0, closed_after_versions_ = 0;
  bool served_ = false;
  std::uint64_t next_command_ = 1;
  std::optional<CommandId> awaited_;
  CommandResultRef result_;
  std::unique_ptr<NodeHost> host_;
};

}  // namespace logarium::live
