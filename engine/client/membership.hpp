#pragma once
// Membership: a consumer's place in its group by the classic protocol: joins, assigns when it is
// the group's leader, and keeps its session alive. What the application has to do with a rebalance
// (give partitions up, commit) is its owner's business, which calls join() when that is done.
//
//   kOutside  -- join() ----------------------------> kJoining
//   kJoining  -- a place in the next generation -----> kSyncing; leader: first kAssigning
//   kSyncing  -- the member's assignment ------------> kMember
//   kMember   -- the group rebalances; join() -------> kJoining
//   any       -- an error, a session that ended -----> kOutside
//
// A member that the group no longer knows, or that did not poll for max.poll.interval.ms, has no
// generation any more: others may own its partitions.

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "engine/client/assignor.hpp"
#include "engine/client/member.hpp"
#include "engine/config/rule_set.hpp"
#include "engine/protocol/consumer_protocol.hpp"
#include "engine/protocol/messages/join_group.hpp"

namespace logarium::client {

using OwnedPartitions = std::vector<protocol::ConsumerTopicPartitions>;
[[nodiscard]] OwnedPartitions grouped(const std::vector<TopicPartition>& ascending);

class Membership final : public Member {
 public:
  enum class State : std::uint8_t { kOutside, kJoining, kAssigning, kSyncing, kMember };
  // Cookie.what of its requests.
  struct Cookies {
    std::uint8_t join = 0, sync = 0, heartbeat = 0, leave = 0;
  };

  Membership(const ConsumerConfig& config, Cookies cookies, const Rules& rules);

  void run(Context& c, CoordinatorLink& link, Application application) override;
  // Whether join() is what the group waits for. The owner first lets go of what it must.
  [[nodiscard]] bool wants_to_join() const;
  [[nodiscard]] bool joining() const { return state_ == State::kJoining; }
  [[nodiscard]] bool rebalances() const {
    return state_ != State::kMember || rejoin_ || assignment_.has_value();
  }
  // Whether the coordinator waits for its heartbeats.
  [[nodiscard]] bool has_session() const {
    return state_ != State::kOutside && state_ != State::kJoining;
  }
  // It is a static leader that returned and took the group's assignment as current (KIP-814).
  [[nodiscard]] bool skipped_assignment() const {
    return skipped_assignment_ && state_ == State::kMember && !rejoin_;
  }
  // The member needs another rebalance.
  void rejoin(std::string_view reason);
  // Asks for a place in the next generation, as soon as a coordinator and the pause after a failure
  // allow. `owned`: what the member keeps meanwhile.
  void join(Context& c, CoordinatorLink& link, const OwnedPartitions& owned);
  // The assignment of a new generation, once.
  [[nodiscard]] std::optional<OwnedPartitions> take_assignment();
  // A static member tells nobody: it keeps its place until its session ends.
  bool leave(Context& c, CoordinatorLink& link, std::string_view reason) override;

  bool on_reply(Context& c, CoordinatorLink& link, const rpc::Reply& reply) override;
  // The member learns of it as from a heartbeat.
  void refused(Context& c, protocol::ErrorCode error) override;
  // When partitions came to a topic that the group reads, the leader has it rebalance.
  void on_metadata(Context& c, CoordinatorLink& link) override;

  // Before a member has an assignment, nobody knows what it may commit.
  [[nodiscard]] protocol::ErrorCode commit_refusal() const override;
  // Whether members keep partitions during a rebalance (KIP-429).
  [[nodiscard]] bool cooperative() const;
  [[nodiscard]] Instant next_deadline(const CoordinatorLink& link, Instant now) const override;
  void describe(StateVisitor& v) const override;

 private:
  void subscription_set() override;
  void join_answered(Context& c, CoordinatorLink& link, const rpc::Reply& reply);
  void admitted(Context& c, CoordinatorLink& link, const protocol::JoinGroupResponse& response);
  void sync_answered(Context& c, CoordinatorLink& link, const rpc::Reply& reply);
  void heartbeat_answered(Context& c, CoordinatorLink& link, const rpc::Reply& reply);
  // What an error of any of the group's requests means for the member.
  void failed(Context& c, CoordinatorLink& link, ErrorCode error);
  void send_heartbeat(Context& c, CoordinatorLink& link);
  void forget_heartbeat(Instant now);
  void send_sync(Context& c, CoordinatorLink& link,
                 std::vector<std::pair<std::string, Bytes>> assignments);
  // The leader's part; waits until all topics of the group are known.
  void assign_if_known(Context& c, CoordinatorLink& link);
  [[nodiscard]] std::optional<PartitionCounts> counts(const Metadata& metadata) const;
  enum class Keep : std::uint8_t { kNothing, kMemberId };
  void forget_generation(Keep keep);

  Rules rules_;
  Cookies cookies_;
  std::vector<AssignorKind> assignors_;     // the one it likes best first
  std::vector<std::string> joined_topics_;  // of the last JoinGroup
  State state_ = State::kOutside;
  bool rejoin_ = false;
  std::string reason_;                         // for the coordinator's log (KIP-800)
  std::optional<OwnedPartitions> assignment_;  // not taken yet
  OwnedPartitions last_assignment_;            // for the sticky assignor
  std::int32_t last_generation_ = -1;
  // Of the group's leader.
  std::string protocol_;
  std::vector<GroupMember> members_;
  std::vector<std::string> group_topics_;  // of all members
  std::optional<PartitionCounts> assigned_for_;
  bool skipped_assignment_ = false;
  // Timers.
  Instant session_ends_{0}, heartbeat_at_{0};
  bool heartbeat_sent_ = false;
  std::uint32_t heartbeats_ = 0;  // answers to any but the last are passed over
  bool fenced_ = false;           // another process has its group.instance.id
};

}  // namespace logarium::client
