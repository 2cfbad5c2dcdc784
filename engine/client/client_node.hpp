#pragma once
// ClientNode: one client process (a producer, a consumer, both, or an admin client) as a Node.
// The embedding application calls it through Commands (command.hpp) and gets Answers.
//
// The process ends at ShutdownRequested after a producer has ended its records and its
// transaction, and a member has left its group, at the latest after close_timeout.

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "engine/base/node.hpp"
#include "engine/client/blocker.hpp"
#include "engine/config/client_config.hpp"
#include "engine/config/rule_set.hpp"
#include "engine/rpc/outbound.hpp"

namespace logarium::client {

using ClientConfigVariant = std::variant<ProducerConfig, ConsumerConfig, AdminConfig>;

// What a client process is started with.
struct ClientSetup final : NodeSetup {
  ClientConfigVariant config;       // decides what the client is
  std::vector<Endpoint> bootstrap;  // bootstrap.servers, at least one
  Rules rules;
  Duration close_timeout = seconds(30);
  // A producer beside the consumer of `config`. It has its own connections and metadata; without
  // a client.id it takes the consumer's.
  std::optional<ProducerConfig> producer;
  std::shared_ptr<const security::Login> login;     // null: no SASL
  std::optional<Duration> first_handshake_timeout;  // see rpc::OutboundOptions
  bool models_tls = false;                          // likewise

  // Of its producer, alone or beside a consumer; null without one.
  [[nodiscard]] const ProducerConfig* producer_config() const {
    return producer ? &*producer : std::get_if<ProducerConfig>(&config);
  }
};

class ClientNode : public Node {
 public:
  ClientNode();
  ClientNode(const ClientNode& other);
  ClientNode& operator=(const ClientNode&) = delete;
  ~ClientNode() override;

  void step(const Now& now, const Input& input, Effects& out) override;
  [[nodiscard]] Instant next_deadline() const override;
  [[nodiscard]] std::unique_ptr<Node> clone() const override;
  void describe(StateVisitor& v) const override;
  [[nodiscard]] std::uint64_t random_fingerprint() const override;
  // What it was started with, for checkers; null before Started.
  [[nodiscard]] const ClientSetup* setup() const;
  // Where a consumer reads next, by partition, as far as it knows; empty for other clients.
  [[nodiscard]] std::vector<std::pair<PartitionRef, Offset>> positions() const;
  // The batches that a producer has sent and that are neither acknowledged nor given up.
  struct SentBatch {
    PartitionRef partition;  // to which it was sent last
    std::uint64_t content = 0;
    std::int32_t records = 0;
    std::int32_t attempts = 0;
  };
  [[nodiscard]] std::vector<SentBatch> in_flight() const;
  // Of each partition for which a producer holds records, the tag of the oldest, sent or not.
  [[nodiscard]] std::vector<std::pair<PartitionRef, std::uint64_t>> oldest_records() const;
  // What it waits for; `now` is by its own clock. REQUIRES: it has started.
  // To write to the partition; without one, to go on with its transaction.
  [[nodiscard]] Blocker write_blocker(std::optional<PartitionRef> partition, Instant now) const;
  // To read the partition; without one, to join its group or commit offsets.
  [[nodiscard]] Blocker read_blocker(std::optional<PartitionRef> partition, Instant now) const;
  // Whether an OffsetCommit waits to be sent or for its response.
  [[nodiscard]] bool commits_offsets() const;
  // Whether it has subscribed and knows that it is no member of its group.
  [[nodiscard]] bool must_join() const;
  [[nodiscard]] bool buffer_is_full() const;
  // Of its producer or its consumer, whichever had the last one.
  [[nodiscard]] rpc::Timeouts timeouts() const;
  // The last refusal of its login since a broker accepted it; null without one. Valid until the
  // next step.
  [[nodiscard]] const rpc::AuthenticationFailure* authentication_failure() const;

 private:
  struct State;
  std::unique_ptr<State> state_;  // null before Started
};

}  // namespace logarium::client
