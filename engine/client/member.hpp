#pragma once
// Member: a consumer's place in its group, whichever protocol the group has: Membership (classic)
// or HeartbeatMembership (KIP-848). What is the same for both is here, and what commits and offset
// fetches need of a member.

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "engine/client/context.hpp"
#include "engine/client/coordinator_link.hpp"
#include "engine/config/client_config.hpp"
#include "engine/rpc/backoff.hpp"

namespace logarium::client {

class Member {
 public:
  virtual ~Member() = default;

  // What it reads from now on; with a pattern that may be nothing yet.
  void subscribe(std::vector<std::string> topics);
  // It wants no place in the group any more.
  void unsubscribe();
  [[nodiscard]] bool subscribed() const { return subscribed_; }
  [[nodiscard]] const std::vector<std::string>& topics() const { return topics_; }

  // What is due: heartbeats, ends of sessions. `polling`: the application waits in a poll.
  enum class Application : std::uint8_t { kBusy, kPolling };
  virtual void run(Context& c, CoordinatorLink& link, Application application) = 0;
  // Leaves the group: others get the partitions at once, unless the member is a static one
  // (KIP-345). True when an answer will come.
  virtual bool leave(Context& c, CoordinatorLink& link, std::string_view reason) = 0;
  // False when the cookie is none of its own.
  virtual bool on_reply(Context& c, CoordinatorLink& link, const rpc::Reply& reply) = 0;
  // The coordinator refused a commit for this reason.
  virtual void refused(Context& c, protocol::ErrorCode error) = 0;
  // metadata.version() has grown.
  virtual void on_metadata(Context& c, CoordinatorLink& link) = 0;

  // Why it may not commit now; kNone when it may.
  [[nodiscard]] virtual protocol::ErrorCode commit_refusal() const = 0;
  // Java's classic consumer names topics in OffsetCommit and OffsetFetch; that of KIP-848 uses ids.
  [[nodiscard]] virtual bool uses_topic_ids() const { return false; }
  [[nodiscard]] bool leaving() const { return leaving_; }
  // The generation, or the member's epoch. -1: it is no member, or is one no more.
  [[nodiscard]] std::int32_t generation() const { return generation_; }
  [[nodiscard]] const std::string& member_id() const { return member_id_; }
  [[nodiscard]] std::optional<std::string> instance_id() const;
  // Why it cannot become a member, told once.
  [[nodiscard]] protocol::ErrorCode take_error();
  // Without a coordinator there is nothing for it to do in time.
  [[nodiscard]] virtual Instant next_deadline(const CoordinatorLink& link, Instant now) const = 0;
  virtual void describe(StateVisitor& v) const = 0;

 protected:
  using ErrorCode = protocol::ErrorCode;

  explicit Member(const ConsumerConfig& config);
  Member(const Member&) = default;
  Member(Member&&) = default;
  Member& operator=(const Member&) = default;
  Member& operator=(Member&&) = default;

  // topics_ was set.
  virtual void subscription_set() {}
  // When the application has to have polled again.
  [[nodiscard]] Instant poll_due() const {
    return last_poll_ + milliseconds(config_.max_poll_interval_ms);
  }
  void try_later(Context& c);

  ConsumerConfig config_;
  rpc::Backoff backoff_;
  bool subscribed_ = false;
  std::vector<std::string> topics_;  // ascending
  std::string member_id_;
  std::int32_t generation_ = -1;
  std::uint64_t attempt_ = 0;  // answers to older requests are passed over
  Instant last_poll_{0}, retry_at_{0};
  bool leaving_ = false;
  std::int32_t failures_ = 0;
  ErrorCode error_ = ErrorCode::kNone;
};

}  // namespace logarium::client
