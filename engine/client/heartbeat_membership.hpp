#pragma once
// HeartbeatMembership: a consumer's place in its group by the newer protocol (KIP-848,
// group.protocol=consumer). Heartbeats do all: they join, tell what the member reads and has, bring
// what it is to have, and leave. The coordinator shares out the partitions, and gives one to its
// next owner only after the former one has acknowledged that it is gone.
//
//   kOutside  -- join() --------------------------------------> kJoining (heartbeats of epoch 0)
//   kJoining  -- the coordinator gives it an epoch ------------> kMember
//   kJoining, kMember -- fenced, unknown, polls too late ------> kOutside
//   kJoining, kMember -- an error that trying on cannot mend --> kFailed
//
// What the application has to do with a new assignment is the owner's business: to_reconcile()
// gives the assignment, and reconciled() says that it is done. (Kafka: AbstractMembershipManager,
// AbstractHeartbeatRequestManager.)

#include <cstdint>
#include <optional>
#include <string_view>
#include <vector>

#include "engine/client/member.hpp"
#include "engine/protocol/messages/consumer_group_heartbeat.hpp"

namespace logarium::client {

class HeartbeatMembership final : public Member {
 public:
  enum class State : std::uint8_t { kOutside, kJoining, kMember, kFailed };
  // Cookie.what of its requests.
  struct Cookies {
    std::uint8_t heartbeat = 0, leave = 0;
  };

  HeartbeatMembership(const ConsumerConfig& config, Cookies cookies);

  void run(Context& c, CoordinatorLink& link, Application application) override;
  // Whether join() is what it waits for. The owner first lets go of all partitions. Who reads no
  // topic yet is not let in.
  [[nodiscard]] bool wants_to_join() const {
    return subscribed() && !topics_.empty() && state_ == State::kOutside;
  }
  void join(Context& c, CoordinatorLink& link);
  // What the member is to have, ascending, if it may have anything else. The coordinator can change
  // its mind until reconciled(). Topics whose ids the metadata does not know yet come later.
  [[nodiscard]] const std::vector<TopicPartition>* to_reconcile(Context& c);
  // The member has what the last to_reconcile() gave, and nothing else; the coordinator learns it
  // at once.
  void reconciled(Context& c, CoordinatorLink& link);

  // A static member keeps its partitions until it is back or its session ends.
  bool leave(Context& c, CoordinatorLink& link, std::string_view reason) override;
  bool on_reply(Context& c, CoordinatorLink& link, const rpc::Reply& reply) override;
  // Nothing: heartbeats tell what became of the member.
  void refused(Context&, protocol::ErrorCode) override {}
  void on_metadata(Context& c, CoordinatorLink& link) override;

  [[nodiscard]] State state() const { return state_; }
  [[nodiscard]] bool uses_topic_ids() const override { return true; }
  [[nodiscard]] protocol::ErrorCode commit_refusal() const override {
    return generation_ < 0 ? ErrorCode::kUnknownMemberId : ErrorCode::kNone;
  }
  [[nodiscard]] Instant next_deadline(const CoordinatorLink& link, Instant now) const override;
  void describe(StateVisitor& v) const override;

 private:
  using Partitions = std::vector<protocol::ConsumerGroupTopicPartitions>;  // ascending
  struct Wanted {
    Partitions by_id;
    std::vector<TopicPartition> by_name;  // the same, ascending
  };

  // A new subscription is a new start.
  void subscription_set() override {
    if (state_ == State::kFailed) forget_place(State::kOutside);
  }
  [[nodiscard]] bool in_group() const {
    return state_ == State::kJoining || state_ == State::kMember;
  }
  void heartbeat_if_due(Context& c, CoordinatorLink& link);
  void send_heartbeat(Context& c, CoordinatorLink& link);
  // The next heartbeat tells all: nobody knows what became of the last one.
  void repeat_at(Instant when);
  void accepted(Context& c, const protocol::ConsumerGroupHeartbeatResponse& response);
  void heartbeat_refused(Context& c, CoordinatorLink& link, ErrorCode error);
  void forget_place(State state);
  void resolve_target(Context& c);

  Cookies cookies_;
  State state_ = State::kOutside;
  // What the next heartbeat tells besides that the member is alive.
  bool all_due_ = true;
  bool owned_due_ = false;                // it leaves at once: an acknowledgement
  std::vector<std::string> told_topics_;  // by the last heartbeat that told them
  bool in_flight_ = false;
  // Until the coordinator has answered what the member said it has, it may give all else to others.
  bool owned_unconfirmed_ = false;
  std::uint32_t heartbeats_ = 0;  // answers to any but the last are passed over
  Duration interval_{0};          // as the coordinator wants it
  Instant heartbeat_at_{0};
  Partitions target_;  // the coordinator's last assignment
  bool news_ = false;  // target_, or what is known of its topics, has changed
  bool unresolved_ = false;
  Wanted wanted_;                    // of target_, what the metadata knows
  bool reconciling_ = false;         // until the member has that
  std::optional<Partitions> owned_;  // as of the last reconciliation; empty: none since it joined
};

}  // namespace logarium::client
