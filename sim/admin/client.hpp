#pragma once
// Client: admin requests to a running cluster, the retry loop, and the lookups of brokers,
// coordinators, topics and offsets. send() returns at once. All other calls run the loop until they
// are done, and share one deadline: the target's timeout from construction. Errors are sentences
// for users.

#include <chrono>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "engine/protocol/messages/metadata.hpp"
#include "sim/admin/connection.hpp"

namespace logarium::admin {

struct Call {
  MessageRef request;
  std::optional<NodeId> broker;  // empty: whoever serves the API
  Duration timeout;
  std::optional<std::int16_t> newest = std::nullopt;  // version that the request is good for
};
[[nodiscard]] CommandRef command_of(Call call);

// The outcome of one attempt: done, failed for good, or worth another attempt.
struct Retry {
  std::string obstacle;
};
using Attempt = std::variant<Ok, Error, Retry>;

// Metadata of one topic, or of all. It creates no topic.
[[nodiscard]] std::shared_ptr<protocol::MetadataRequest> metadata_request(
    const std::optional<std::string>& topic);

class Client {
 public:
  using Clock = std::chrono::steady_clock;
  // Between two attempts.
  static constexpr std::chrono::milliseconds kPause{100};

  // REQUIRES: loop and log outlive it.
  Client(live::Loop& loop, live::LogLines& log, Target target);

  [[nodiscard]] const Target& target() const { return target_; }
  [[nodiscard]] const live::Reach& reach() const { return host_->reach(); }
  [[nodiscard]] Clock::time_point deadline() const { return deadline_; }

  // Calls the handler in a later turn of the loop; with null when the call failed or timed out.
  using Handler = std::function<void(const MessageRef&)>;
  void send(Call call, Handler handler);
  // Null: the loop was stopped.
  [[nodiscard]] std::shared_ptr<const client::AdminResult> wait_for(Call call);
  // The timeout of a call whose caller can turn to another broker.
  [[nodiscard]] Duration brief_timeout() const;

  // The answer, which may hold errors of its own. Asked is who serves the API, or this broker.
  [[nodiscard]] Result<MessageRef> ask(MessageRef request,
                                       std::optional<NodeId> broker = std::nullopt);
  // One attempt with brief_timeout(): what `use` makes of the response, or Retry without one.
  [[nodiscard]] Attempt try_ask(MessageRef request, NodeId broker,
                                const std::function<Attempt(const MessageRef&)>& use);
  // One attempt to list the groups or transactions of all brokers. Retry: a partition of their
  // internal `topic` has no leader, so the list would be incomplete.
  [[nodiscard]] Attempt try_ask_coordinators(
      const MessageRef& request, const std::string& topic, std::string_view what,
      const std::function<Attempt(NodeId, const MessageRef&)>& use);
  // Repeats the attempt while it returns Retry before `until`. After that the error is the last
  // obstacle, or what `give_up` makes of it.
  [[nodiscard]] Result<> retry(Clock::time_point until, const std::function<Attempt()>& attempt,
                               const std::function<std::string(const std::string&)>& give_up = {});
  // Whether the latest error was that the cluster does not know the API.
  [[nodiscard]] bool unsupported() const { return unsupported_; }

  // All brokers, ascending.
  [[nodiscard]] Result<std::vector<NodeId>> brokers();
  // Waits while the group or the transactional id has no coordinator.
  enum class KeyType : std::int8_t { kGroup = 0, kTransaction = 1 };
  [[nodiscard]] Result<NodeId> coordinator_of(const std::string& key,
                                              KeyType type = KeyType::kGroup);

  using Topics = std::vector<protocol::MetadataResponse::MetadataResponseTopic>;
  // What Metadata says of one topic, which may be an error, or of all topics, by name.
  [[nodiscard]] Result<Topics> topics(const std::optional<std::string>& topic = std::nullopt);
  // How many partitions the topic has. A topic that is not known is asked for again for a short
  // while: another broker may have created it just now, or, with kYes, this request does.
  enum class AutoCreate : std::uint8_t { kNo, kYes };
  [[nodiscard]] Result<std::int32_t> partitions_of(const std::string& topic, AutoCreate create);
  // The first offset at or after a time in ms, or at one of ListOffsets' own times; the end where
  // there is no such record. With read_committed the end is the last stable offset.
  static constexpr std::int64_t kAtEnd = -1;
  static constexpr std::int64_t kAtStart = -2;
  [[nodiscard]] Result<std::vector<Offset>> offsets_at(
      std::int64_t time, const std::string& topic, const std::vector<PartitionIndex>& partitions,
      std::int8_t isolation_level = 0);
  // The end of each partition, or why it is not known. One partition that has no leader uses up the
  // time until the deadline, and does not affect the results of the others.
  using Ends = std::map<TopicPartition, Result<Offset>>;
  [[nodiscard]] Result<Ends> ends_of(const std::set<TopicPartition>& partitions);

 private:
  [[nodiscard]] Result<MessageRef> metadata(std::shared_ptr<protocol::MetadataRequest> request);
  [[nodiscard]] Result<MessageRef> response_of(protocol::ApiKey key,
                                               const client::AdminResult* result);
  [[nodiscard]] std::string no_response(protocol::ApiKey key, const MessageRef& partly) const;
  // Why brokers cannot create the topic by themselves; empty when nothing is known against it.
  [[nodiscard]] std::string why_not_created(const std::string& topic);
  [[nodiscard]] Duration left() const;
  void on_answer(CommandId id, const CommandResultRef& result);

  live::Loop& loop_;
  Target target_;
  Clock::time_point deadline_;
  bool unsupported_ = false;
  bool sending_ = false;                       // inside of send()
  std::map<std::uint64_t, Handler> handlers_;  // by command
  std::unique_ptr<live::ClientHost> host_;
};

}  // namespace logarium::admin
