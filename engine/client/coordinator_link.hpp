#pragma once
// CoordinatorLink: finds the broker that coordinates one group or transactional id, and sends
// requests to it. As in Kafka a consumer has a second connection for that, since a JoinGroup may
// wait there for minutes; a producer uses its one connection to that broker.

#include <cstdint>
#include <optional>
#include <string>

#include "engine/client/blocker.hpp"
#include "engine/client/context.hpp"
#include "engine/config/client_config.hpp"
#include "engine/config/rule_set.hpp"
#include "engine/rpc/backoff.hpp"

namespace logarium::client {

class CoordinatorLink {
 public:
  enum class Use : std::uint8_t {
    kClassicGroup,          // a consumer's
    kConsumerGroup,         // a consumer's, with group.protocol=consumer
    kTransaction,           // a producer's; `group` is its transactional id
    kOffsetsOfTransaction,  // a producer's, to a group's coordinator
  };
  // Its requests have the cookie {kConsumer or kProducer, what}.
  CoordinatorLink(std::string group, const ClientConfig& config, std::uint8_t what,
                  const Rules& rules, Use use);

  // Looks for the coordinator unless it is known or being looked for; honours the pause between
  // attempts.
  void find(Context& c);
  // Whether find() asks again if a lookup takes two retry backoffs, as Kafka's heartbeat thread
  // does.
  void repeat_slow_lookups(bool repeats) { repeats_ = repeats; }
  // Whether the connection to the coordinator has failed, and may not be opened again yet.
  // REQUIRES: known().
  [[nodiscard]] bool backs_off(Context& c) const;
  [[nodiscard]] bool known() const { return node_.has_value(); }
  // It coordinates the group no more, or cannot be reached. `told`: what it answered, if it did.
  // A classic member closes the connection, which ends the requests that wait there.
  void lose(Context& c, protocol::ErrorCode told = protocol::ErrorCode::kNone);
  // The newest versions of OffsetFetch and OffsetCommit that name topics by name.
  static constexpr std::int16_t kNewestFetchByName = 9, kNewestCommitByName = 9;
  // `version`: see rpc::SendOptions. REQUIRES: known().
  void send(Context& c, MessageRef request, Cookie cookie, Duration timeout,
            std::optional<std::int16_t> version = std::nullopt) const;
  // As send(), but does not wait behind a JoinGroup that the coordinator holds.
  void send_past(Context& c, MessageRef request, Cookie cookie, Duration timeout) const;
  void on_reply(Context& c, const rpc::Reply& reply);
  // When find() has something to do; kNever while it only waits for an answer, or knows.
  [[nodiscard]] Instant next_deadline() const;
  // Why no broker ever coordinates this group, told once (e.g. an invalid name).
  [[nodiscard]] protocol::ErrorCode take_error();
  [[nodiscard]] Blocker blocker(const rpc::Outbound& outbound, Instant now) const;
  [[nodiscard]] const std::string& group() const { return group_; }
  void describe(StateVisitor& v) const;

 private:
  void try_later(Context& c);
  [[nodiscard]] rpc::Peer peer() const {
    return {*node_, of_consumer() ? rpc::Lane::kGroup : rpc::Lane::kMain};
  }
  [[nodiscard]] bool of_consumer() const {
    return use_ == Use::kClassicGroup || use_ == Use::kConsumerGroup;
  }

  std::string group_;
  Rules rules_;
  Duration request_timeout_;
  rpc::Backoff backoff_;
  std::uint8_t what_;
  Use use_;
  std::optional<NodeId> node_;
  bool asking_ = false, repeats_ = false;
  NodeId asked_;  // last
  Instant asked_at_{0};
  std::int32_t failures_ = 0;
  Instant retry_at_{0};
  protocol::ErrorCode error_ = protocol::ErrorCode::kNone;
};

}  // namespace logarium::client
