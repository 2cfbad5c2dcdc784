#pragma once
// Group: one group of the classic protocol, from JoinGroup to an assignment (KIP-62, KIP-134,
// KIP-345, KIP-394, KIP-814). A state machine over its members; offsets are not its business.
//
//   Empty               -- somebody joins -----------------------------> PreparingRebalance
//   PreparingRebalance  -- all rejoined, or the time for it is over ---> CompletingRebalance
//                       -- nobody is left -----------------------------> Empty
//   CompletingRebalance -- the leader's assignment is committed -------> Stable
//                       -- somebody joins, leaves, expires, no sync ---> PreparingRebalance
//   Stable              -- somebody joins, leaves, expires, changes ---> PreparingRebalance
//
// Kafka's fifth state, Dead, is a group that is not there. What is parked is answered when the
// state moves on. Members are removed when their session ends, except while they wait for the
// group themselves.

#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "engine/base/note_values.hpp"
#include "engine/base/time.hpp"
#include "engine/group/outbox.hpp"
#include "engine/group/rebalance.hpp"
#include "engine/protocol/error_code.hpp"
#include "engine/protocol/messages/describe_groups.hpp"
#include "engine/protocol/messages/heartbeat.hpp"
#include "engine/protocol/messages/join_group.hpp"
#include "engine/protocol/messages/leave_group.hpp"
#include "engine/protocol/messages/offset_commit.hpp"
#include "engine/protocol/messages/sync_group.hpp"

namespace logarium::group {

class Group {
 public:
  enum class State : std::uint8_t { kEmpty, kPreparingRebalance, kCompletingRebalance, kStable };

  Group(std::string id, GroupNumber number, WallTime now);
  // As its record says. Sessions begin anew with begin_sessions().
  Group(std::string id, GroupNumber number, const GroupMetadataValue& stored);

  [[nodiscard]] const std::string& id() const { return id_; }
  [[nodiscard]] GroupRef ref() const { return ref_; }
  [[nodiscard]] GroupNumber number() const { return number_; }
  [[nodiscard]] State state() const { return state_; }
  [[nodiscard]] std::int32_t generation() const { return generation_; }
  [[nodiscard]] const Members& members() const { return members_; }
  [[nodiscard]] const Rebalance& last_rebalance() const { return rebalance_; }
  // Absent: nobody ever joined; somebody keeps offsets here without being a member.
  [[nodiscard]] const std::optional<std::string>& protocol_type() const { return protocol_type_; }
  [[nodiscard]] bool is_of_consumers() const;
  // The assignor of this generation.
  [[nodiscard]] const std::optional<std::string>& protocol() const { return protocol_; }
  // Below 1970 when its record does not say.
  [[nodiscard]] WallTime state_since() const { return state_since_; }
  // Whether members read the topic; of consumers whose subscriptions cannot be read: any topic.
  [[nodiscard]] bool subscribes(const std::string& topic) const;
  // Whether the subscriptions are known, so that offsets of other topics may expire.
  [[nodiscard]] bool subscriptions_known() const { return topics_.has_value(); }

  // ---- requests. Each is answered through the scene, now or later ------------------------------
  void join(const Scene& scene, const Call& call, const protocol::JoinGroupRequest& request);
  void sync(const Scene& scene, const Call& call, const protocol::SyncGroupRequest& request);
  [[nodiscard]] protocol::ErrorCode heartbeat(const Scene& scene,
                                              const protocol::HeartbeatRequest& request);
  // One result per member named.
  using Leaving = std::vector<protocol::LeaveGroupRequest::MemberIdentity>;
  using Left = std::vector<protocol::LeaveGroupResponse::MemberResponse>;
  [[nodiscard]] Left leave(const Scene& scene, const Leaving& leaving);
  // Whether this is a member, and of the current generation.
  [[nodiscard]] protocol::ErrorCode admit(const std::string& member,
                                          const std::optional<std::string>& instance,
                                          std::int32_t generation) const;
  // Whether these offsets may be committed now; keeps the member's session alive.
  [[nodiscard]] protocol::ErrorCode admit_commit(const Scene& scene,
                                                 const protocol::OffsetCommitRequest& request);
  [[nodiscard]] protocol::DescribeGroupsResponse::DescribedGroup described() const;

  // ---- timers ----------------------------------------------------------------------------------
  void on_timer(const Scene& scene, GroupTimer timer, Members::Number member);

  // ---- what became of a write ------------------------------------------------------------------
  void assigned(const Scene& scene, const AssignmentFollows& written);
  void not_assigned(const Scene& scene, const AssignmentFollows& written, protocol::ErrorCode why);
  void refuse_waiting(const Scene& scene, CallId call, protocol::ErrorCode why) const;
  void rejoined(const Scene& scene, const RejoinFollows& written);
  void not_rejoined(const Scene& scene, const RejoinFollows& written, protocol::ErrorCode why);

  // ---- loading and unloading -------------------------------------------------------------------
  // Every member of a loaded group gets a fresh session.
  void begin_sessions(const Scene& scene);
  // For whoever watches: what another coordinator said meanwhile does not hold.
  void tell_state(const Scene& scene) const;
  // Answers all that is parked with the error and disarms the timers. The group is not used again.
  void end(const Scene& scene, protocol::ErrorCode why);
  // The same for a group whose record is removed.
  void die(const Scene& scene);
  // Has all members join anew: the group has just become one of the classic protocol.
  void gather(const Scene& scene);

  void describe(StateVisitor& v) const;

 private:
  using Number = Members::Number;
  using JoinRequest = protocol::JoinGroupRequest;

  // group_join.cpp
  [[nodiscard]] bool has_room(const Scene& scene, const std::string& member_id) const;
  [[nodiscard]] bool supports(const JoinRequest& request) const;
  void join_anew(const Scene& scene, const Call& call, const JoinRequest& request);
  void join_again(const Scene& scene, const Call& call, const JoinRequest& request);
  void add(const Scene& scene, const Call& call, const JoinRequest& request, std::string id);
  void update(const Scene& scene, Number member, const Call& call, const JoinRequest& request);
  void replace_static(const Scene& scene, const Call& call, const JoinRequest& request,
                      std::string id);
  void fence(const Scene& scene, Number member);
  [[nodiscard]] bool awaits(const RejoinFollows& written) const;
  [[nodiscard]] protocol::JoinGroupResponse joined(Number member) const;

  // group_rebalance.cpp
  void rebalance(const Scene& scene, const Cause& cause);
  void prepare(const Scene& scene, const Cause& cause);
  void join_if_complete(const Scene& scene);
  void extend_initial_delay(const Scene& scene);
  void complete_join(const Scene& scene);
  void begin_generation(const Scene& scene);
  void propagate(const Scene& scene, protocol::ErrorCode error);
  void drop_late_syncs(const Scene& scene);
  void forget_owed_sync(const Scene& scene, Number member);
  void clear_owed_syncs(const Scene& scene);

  // group.cpp
  [[nodiscard]] protocol::ErrorCode check_member(const std::string& id,
                                                 const std::optional<std::string>& instance) const;
  void expire_session(const Scene& scene, Number member);
  void remove(const Scene& scene, Number member);
  void renew_session(const Scene& scene, Number member);
  void enter(const Scene& scene, State state);
  void note_state(const Scene& scene, note::GroupState state) const;
  void read_subscriptions();
  [[nodiscard]] GroupMetadataValue stored(const std::map<Number, Bytes>& assignment) const;

  std::string id_;
  GroupRef ref_;
  GroupNumber number_;
  State state_ = State::kEmpty;
  State previous_ = State::kEmpty;
  WallTime state_since_;
  std::int32_t generation_ = 0;
  std::optional<std::string> protocol_type_, protocol_;
  std::optional<std::set<std::string>> topics_;  // that members subscribe to
  Members members_;
  Rebalance rebalance_;
  std::size_t owed_syncs_ = 0;
  // Before the first rebalance: more time while new members keep coming.
  bool came_during_delay_ = false;
  Duration delay_, delay_left_;
  TimerHandle join_timer_, sync_timer_;
};

// Nobody is there, not even somebody who was just given an id.
[[nodiscard]] inline bool is_idle(const Group& group) {
  return group.state() == Group::State::kEmpty && group.members().pending_empty();
}

// As Kafka prints it: "PreparingRebalance".
[[nodiscard]] std::string_view name_of(Group::State state);

}  // namespace logarium::group
