#pragma once
// Application: a simulated program on top of one client node, as a pure state machine. It lives
// beside its node in the world: the host tells it when its process runs, when a command was
// answered and when its own deadline has come; it replies with further commands.
//
// What it does not do: touch the network, or see anything but what the client library answers.
// Its clock is the clock of its client's process. It owns a Random derived for it by name, so its
// draws shift nobody else's. Copyable through clone(): a copy continues identically.

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "engine/base/effect.hpp"
#include "engine/base/input.hpp"
#include "engine/base/random.hpp"
#include "engine/base/time.hpp"

namespace logarium {

class StateVisitor;

namespace workload {

class History;
class GroupHistory;
class TransactionHistory;
struct CopyHistory;

// Applications number their commands below this; whoever owns the world (a scenario's admin
// actions) numbers the commands it gives to a client directly from here on.
inline constexpr std::uint64_t kFirstOwnerCommand = std::uint64_t{1} << 32;

// The commands that an application gives during one event, in order. The host delivers each to
// the node as a CommandInput of its own, at the same instant or later, never inside the node's
// running step. Ids are chosen by the application and used once in its life.
struct Calls {
  struct Call {
    CommandId id;
    CommandRef command;
  };
  std::vector<Call> calls;

  void add(CommandId id, CommandRef command) { calls.push_back({id, std::move(command)}); }
  void clear() { calls.clear(); }
};

// What a running application can be told by its operator.
struct Instruction {
  std::vector<std::string> topics;        // a member of a consumer group reads these from now on
  std::optional<Duration> send_for = {};  // a producer sends for so long from now
  Calls::Call call = {};                  // a RelayApplication makes this call
};

class Application {
 public:
  virtual ~Application() = default;

  // The client's process has made its first step (again, after a crash: state of the library is
  // gone, commands without an answer will never get one, their outcome is unknown).
  virtual void started(const Now& now, Calls& out) = 0;
  // The client's process ended; until the next started() nothing else is called.
  virtual void ended(const Now& now) = 0;
  // Answer to a command. One command may get several answers (Produce: one per batch).
  virtual void on_answer(const Now& now, CommandId id, const CommandResultRef& result,
                         Calls& out) = 0;
  // Its process is asked to stop. False: it finishes first what it works on, as a service does that
  // is told to end; may_stop() says when that is done.
  [[nodiscard]] virtual bool stop(const Now&) { return true; }
  [[nodiscard]] virtual bool may_stop() const { return true; }
  // next_deadline() has come.
  virtual void wake(const Now& now, Calls& out) = 0;
  // Whoever operates the program wants something else of it; the process runs. Passed over by
  // applications that take no such instruction.
  virtual void instructed(const Now&, const Instruction&, Calls&) {}
  // It makes no new load from then on, by the process's monotonic clock. The process need not run.
  virtual void end_load_at(Instant) {}
  // By the process's monotonic clock; kNever when nothing is planned.
  [[nodiscard]] virtual Instant next_deadline() const = 0;

  // What it sent and read so far, for the checkers; null for applications that do neither.
  [[nodiscard]] virtual const History* history() const { return nullptr; }
  // What it owned and committed as a member of a consumer group; null for all others.
  [[nodiscard]] virtual const GroupHistory* group_history() const { return nullptr; }
  // What became of its transactions; null for applications that make none.
  [[nodiscard]] virtual const TransactionHistory* transaction_history() const { return nullptr; }
  // When its load has the next record to send. Copiers follow their inputs instead.
  [[nodiscard]] virtual Instant next_record_at() const { return kNever; }
  // Whether it has a transaction to end, or load for more. Copiers follow their inputs instead.
  [[nodiscard]] virtual bool has_transactions_left() const { return false; }
  // Whether it has load for more transactions at that time, and no usable producer.
  [[nodiscard]] virtual bool awaits_restart(Instant) const { return false; }
  // Which input each of its outputs was made from; null for all but copiers.
  [[nodiscard]] virtual const CopyHistory* copy_history() const { return nullptr; }
  [[nodiscard]] virtual std::unique_ptr<Application> clone() const = 0;
  virtual void describe(StateVisitor& v) const = 0;
  // Position of its random stream; part of the run's digest.
  [[nodiscard]] virtual std::uint64_t random_fingerprint() const = 0;

 protected:
  Application() = default;
  Application(const Application&) = default;
  Application& operator=(const Application&) = default;
};

}  // namespace workload
}  // namespace logarium
