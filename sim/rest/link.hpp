#pragma once
// Link: one Kafka client whose answers can be awaited.

#include <chrono>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>

#include "sim/admin/connection.hpp"
#include "sim/rest/task.hpp"

namespace logarium::rest {

using Clock = std::chrono::steady_clock;

// The client.id of the producer and the admin client. A consumer's is "rest-" and its name.
inline constexpr std::string_view kClientId = "rest";
// An unused producer or admin client is closed after this, as Kafka's metadata.max.idle.ms.
inline constexpr std::chrono::minutes kLinkIdleMax{5};

// What all clients of a proxy share.
struct Upstream {
  live::Loop& loop;
  live::LogLines& log;
  admin::Target target;
  Tasks& tasks;
};

class Link {
 public:
  // With `on_result`, all answers go there, and call() is not to be used.
  using OnResult = std::function<void(const CommandResult&)>;
  Link(const Upstream& upstream, client::ClientConfigVariant config, Duration close_timeout,
       OnResult on_result = {});

  void give(CommandRef command) { host_->give(std::move(command)); }
  // REQUIRES: the command has one answer, and close() was not called.
  Task<CommandResultRef> call(CommandRef command);
  // Ends when the client has, after close_timeout at most.
  Task<> close();
  [[nodiscard]] const live::Reach& reach() const { return host_->reach(); }
  // Why a broker has turned the client away since the last call of this: TLS or SASL failed.
  [[nodiscard]] std::optional<Refusal> take_denial() {
    // The client keeps trying, so an old denial is over.
    if (Clock::now() - denied_ > std::chrono::seconds(3)) denial_.reset();
    return std::exchange(denial_, std::nullopt);
  }

 private:
  struct Awaited {
    CommandResultRef result;
    std::function<void()> raise;
  };
  void on_answer(CommandId id, const CommandResultRef& result);

  live::Loop& loop_;
  OnResult on_result_;
  std::map<std::uint64_t, std::shared_ptr<Awaited>> awaited_;  // by command
  CommandResultRef early_;  // an answer that came before its command's id was known
  std::optional<Refusal> denial_;
  Clock::time_point denied_;
  Signal ended_;
  std::unique_ptr<live::ClientHost> host_;
};

}  // namespace logarium::rest
