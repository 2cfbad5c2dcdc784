#pragma once
// ConsumerGroup: one group of the newer protocol (KIP-848). Each member has its own way from what
// it reads to what it shall read, told in heartbeats; nobody waits for the group as a whole.
//
//   group epoch    counts the reasons to divide the partitions anew (members, wishes, topics)
//   target epoch   the group epoch for which they were divided last: what each member shall read
//   member epoch   how far the member has followed
//
// Everything that must survive is changed by apply() alone, with a record of the offsets topic:
// when it was appended, and when a new coordinator reads it. A request is therefore decided by
// looking at the group and saying which records would follow, all in one batch.
//
// Members of the classic protocol may belong to such a group while its applications are being
// updated: consumer_classic.cpp speaks their language.

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "engine/group/interests.hpp"
#include "engine/group/outbox.hpp"
#include "engine/group/rebalance.hpp"
#include "engine/group/reconcile.hpp"
#include "engine/group/server_assignor.hpp"
#include "engine/protocol/messages/consumer_group_describe.hpp"
#include "engine/protocol/messages/consumer_group_heartbeat.hpp"
#include "engine/protocol/messages/heartbeat.hpp"
#include "engine/protocol/messages/join_group.hpp"
#include "engine/protocol/messages/leave_group.hpp"
#include "engine/protocol/messages/sync_group.hpp"

namespace logarium::group {

// In place of a member's epoch: a static member is being restarted and comes back.
inline constexpr std::int32_t kLeavesForAWhile = -2;

struct ConsumerMember {
  using Number = std::uint32_t;

  Number number = 0;  // in timers
  MemberValue about;  // who it is and what it wants
  Interests::Number interest = 0;
  PartitionSet target;  // what it shall read
  Reading reading;
  TimerHandle session;
  TimerHandle task;  // the time to do what it was asked for is over: to give partitions up, or, of
                     // the classic protocol, to join again or to ask for its assignment
  [[nodiscard]] bool is_classic() const { return about.classic_member_metadata.has_value(); }
  void describe(StateVisitor& v) const;
};

class ConsumerGroup {
 public:
  enum class State : std::uint8_t { kEmpty, kAssigning, kReconciling, kStable };
  using Members = std::map<std::string, ConsumerMember>;
  using Number = ConsumerMember::Number;

  ConsumerGroup(std::string id, GroupNumber number);

  [[nodiscard]] const std::string& id() const { return id_; }
  [[nodiscard]] GroupRef ref() const { return ref_; }
  [[nodiscard]] GroupNumber number() const { return number_; }
  [[nodiscard]] State state() const { return state_; }
  [[nodiscard]] std::int32_t epoch() const { return epoch_; }
  [[nodiscard]] std::int32_t target_epoch() const { return target_epoch_; }
  // When the target assignment was computed, in Unix milliseconds; 0 if that is not known.
  [[nodiscard]] std::int64_t target_timestamp() const { return target_timestamp_; }
  [[nodiscard]] const Members& members() const { return members_; }
  [[nodiscard]] const Rebalance& last_rebalance() const { return rebalance_; }
  // What the member reads today, by name; ascending. REQUIRES: it is there.
  [[nodiscard]] std::vector<std::string> topics_of(const std::string& member,
                                                   const metadata::Image& image) const;
  [[nodiscard]] bool subscribes(const std::string& topic) const {
    return interests_.includes(topic);
  }

  // ---- requests. Each is answered through the scene, now or later ------------------------------
  using HeartbeatRequest = protocol::ConsumerGroupHeartbeatRequest;
  // REQUIRES: the request is complete in itself: see Coordinator::consumer_heartbeat.
  void heartbeat(const Scene& scene, const Call& call, const HeartbeatRequest& request);
  // Members of the classic protocol: consumer_classic.cpp.
  void join(const Scene& scene, const Call& call, const protocol::JoinGroupRequest& request);
  void sync(const Scene& scene, const Call& call, const protocol::SyncGroupRequest& request);
  [[nodiscard]] protocol::ErrorCode heartbeat(const Scene& scene,
                                              const protocol::HeartbeatRequest& request);
  // Removes members of either protocol, in one write.
  void leave(const Scene& scene, const Call& call,
             const std::vector<protocol::LeaveGroupRequest::MemberIdentity>& leaving);
  // Whether this is a member, in its current epoch.
  [[nodiscard]] protocol::ErrorCode admit(const std::string& member, std::int32_t epoch) const;
  // An older epoch may also commit, if the member has owned all these partitions since then.
  [[nodiscard]] protocol::ErrorCode admit_commit(const std::string& member, std::int32_t epoch,
                                                 const std::vector<PartitionRef>& partitions) const;
  using Described = protocol::ConsumerGroupDescribeResponse::DescribedGroup;
  [[nodiscard]] Described described(const metadata::Image* image, ServerAssignor usual) const;

  // ---- timers and news -------------------------------------------------------------------------
  void on_timer(const Scene& scene, GroupTimer timer, Number member);
  // Topics came, went or grew: the next heartbeat looks whether the group reads them.
  void topics_changed() { topics_changed_ = true; }

  // ---- records ---------------------------------------------------------------------------------
  // REQUIRES: it is a record of such groups, and does not remove the group as a whole.
  void apply(Change change, const metadata::Image* image);
  // After the records of one decision were written: timers, and what there is to tell.
  void settle(const Scene& scene);
  // Whether any record of the group is in the log.
  [[nodiscard]] bool written() const { return written_; }
  // Whether both come from the same records.
  [[nodiscard]] bool same_as(const ConsumerGroup& other) const;
  // A member could not be expelled, since the records were refused. Its timer fires again.
  void not_removed(const Scene& scene, Number member);

  // ---- loading and unloading -------------------------------------------------------------------
  // Every member of a loaded group gets a fresh session.
  void begin_sessions(const Scene& scene);
  // For whoever watches: what another coordinator said meanwhile does not hold.
  void tell_state(const Scene& scene) const;
  // Disarms the timers. The group is not used again.
  void end(const Scene& scene);
  // The same for one whose records are removed.
  void die(const Scene& scene);
  // What removes the group from the log.
  [[nodiscard]] std::vector<Change> tombstones() const;

  void describe(StateVisitor& v) const;

 private:
  using ErrorCode = protocol::ErrorCode;
  struct Draft;  // a member as one request will change it: consumer_draft.hpp

  // consumer_classic.cpp
  [[nodiscard]] bool supports(const protocol::JoinGroupRequest& request) const;
  [[nodiscard]] ErrorCode begin(Draft& draft, const protocol::JoinGroupRequest& request) const;
  [[nodiscard]] ErrorCode check_classic(const std::string& member,
                                        const std::optional<std::string>& instance,
                                        std::int32_t generation) const;
  // False if the group stays as it is.
  [[nodiscard]] bool downgrade_with(const Scene& scene, const Call& call, const Draft& draft);
  bool has_other_topics(const Scene& scene);
  [[nodiscard]] bool is_behind(const Scene& scene, const ConsumerMember& member) const;
  void expect(const Scene& scene, ConsumerMember& member, GroupTimer task);

  // consumer_heartbeat.cpp
  [[nodiscard]] ErrorCode begin(const Rules& rules, Draft& draft, const HeartbeatRequest& request,
                                const std::optional<PartitionSet>& owned) const;
  void restrict_patterns(const Call& call, const std::string& member);
  [[nodiscard]] bool may_assign(const Scene& scene) const;
  void plan(const Scene& scene, Draft& draft);
  void assign_anew(const Scene& scene, Draft& draft, Interests::Number interest,
                   const Interests::PartitionCounts& partitions);
  // What most members want; `draft` counts in place of the member that it will be.
  [[nodiscard]] ServerAssignor assignor_for(ServerAssignor usual,
                                            const Draft* draft = nullptr) const;
  void answer(const Scene& scene, const Call& call, const HeartbeatRequest& request, Draft& draft,
              bool reading_changed);
  void new_epoch(Write& write, std::int64_t hash) const;
  void tell_start(Write& write, const Cause& cause);
  void leave(const Scene& scene, const Call& call, const HeartbeatRequest& request);
  // REQUIRES: each cause names another member, and there is one at least.
  void remove_from(const Scene& scene, Write& write, const std::vector<Cause>& causes);

  // consumer_group.cpp
  void take(GroupEpochRecord record);
  void take(MemberRecord record, const metadata::Image* image);
  void take(TargetEpochRecord record);
  void take(TargetMemberRecord record);
  void take(CurrentAssignmentRecord record);
  [[nodiscard]] ConsumerMember* find(Number member);
  // Makes one that wants nothing yet: its records may come in any order after compaction.
  ConsumerMember& member_of(const std::string& id);
  [[nodiscard]] const std::string* holder_of(const std::optional<std::string>& instance) const;
  [[nodiscard]] ErrorCode check_member(const std::string& id,
                                       const std::optional<std::string>& instance) const;
  void remove(const std::string& member);
  [[nodiscard]] GroupConfig config(const Scene& scene) const;
  [[nodiscard]] Duration session_of(const Scene& scene, const ConsumerMember& member) const;
  void renew_session(const Scene& scene, ConsumerMember& member);
  void count_arrived();
  void time_rebalance(Instant now);
  [[nodiscard]] bool has_arrived(const ConsumerMember& member) const {
    return member.reading.state == MemberState::kStable && member.reading.epoch == target_epoch_;
  }
  [[nodiscard]] State state_now() const;

  std::string id_;
  GroupRef ref_;
  GroupNumber number_;
  State state_ = State::kEmpty;
  std::int32_t epoch_ = 0, target_epoch_ = 0;
  std::int64_t target_timestamp_ = 0;
  std::int64_t topics_hash_ = 0;  // as of the group epoch
  Members members_;               // by id
  std::map<Number, std::string> numbers_;
  std::map<std::string, std::string> instances_;  // static members by instance id
  Number next_member_ = 1;
  Interests interests_;
  Claims claims_;
  std::size_t arrived_ = 0;  // members that read what they shall read
  bool topics_changed_ = false;
  bool written_ = false;
  Rebalance rebalance_;
  std::map<std::int32_t, Instant> epoch_starts_;  // of that rebalance
  Instant last_release_;
  // Since settle() was called last.
  std::vector<Number> changed_;
  struct Awaited {
    std::string member;
    std::int32_t epoch = 0;  // the first that it held up
    bool blocked = false, releases = false;
  };
  std::vector<Awaited> waited_for_;  // they have caught up or were removed
  std::vector<TimerHandle> disarm_;
  std::int32_t told_epoch_ = -1, completed_epoch_ = -1;
};

[[nodiscard]] Wish wish_of(const MemberValue& about);

// As Kafka prints it: "Reconciling".
[[nodiscard]] std::string_view name_of(ConsumerGroup::State state);

}  // namespace logarium::group
