#pragma once
// Coordinator: the group coordinator of one broker, for consumer groups of both protocols and the
// offsets that they commit. It coordinates the groups of those partitions of `__consumer_offsets`
// that this broker leads, and keeps their state there, so that the next leader can go on.
//
// It includes neither connections nor replicas: requests come in as calls, and what is to be
// answered, appended or read it leaves as events. The owner drains next_event() after every call,
// and does what an event says before it calls again.
//
// A pure state machine like the rest of the core: one owner, copyable.

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "engine/base/node.hpp"
#include "engine/base/note_values.hpp"
#include "engine/base/ring.hpp"
#include "engine/coordinator/state_topic.hpp"
#include "engine/group/call.hpp"
#include "engine/group/config.hpp"
#include "engine/group/shard.hpp"
#include "engine/protocol/messages/delete_groups.hpp"
#include "engine/protocol/messages/offset_fetch.hpp"

namespace logarium::metadata {
class Image;
struct Delta;
}  // namespace logarium::metadata

namespace logarium::group {

using coordinator::kOffsetsTopic;

class Coordinator {
 public:
  explicit Coordinator(const Config& config) : config_(config) {}

  // REQUIRES: the request's API is a protocol::GroupsApi.
  void handle(StepContext& step, const Call& call);
  void on_timer(StepContext& step, Cookie cookie);
  // Committed metadata: which partition a group lives in, and which topics are gone.
  void metadata_applied(WallTime now, const std::shared_ptr<const metadata::Image>& image,
                        const metadata::Delta& delta);
  void set_group_defaults(const GroupConfig& defaults) { config_.consumer = defaults; }

  // ---- sessions that end early: sessions.cpp ---------------------------------------------------
  struct MemberName {
    std::string group;
    std::string member;
  };
  // The members with this client id, in all groups that are served here.
  [[nodiscard]] std::vector<MemberName> members_of(const std::string& client_id) const;
  // Null unless the group is loaded here and uses the KIP-848 protocol.
  [[nodiscard]] const ConsumerGroup* consumer_group(const std::string& id) const;
  // Does now what the member's session timer would do, and says how long before its time. Empty
  // when the member is not there, or stays because it waits for its group.
  [[nodiscard]] std::optional<Duration> end_session(StepContext& step, const MemberName& name);

  // ---- transactions ----------------------------------------------------------------------------
  // The group's partition of the offsets topic; empty unless it is served here now.
  [[nodiscard]] std::optional<PartitionIndex> home_of(const std::string& group_id);
  // Answers a TxnOffsetCommit with an error, as its version knows it.
  void refuse_in_transaction(const Call& call, protocol::ErrorCode error);
  // To be told before the marker is committed.
  void marker_appended(PartitionIndex partition, const OffsetTable::Marker& marker);

  // ---- partitions of the offsets topic ---------------------------------------------------------
  // Also told when this broker leads on in a new epoch.
  void leadership_gained(StepContext& step, const PartitionRef& partition, LeaderEpoch epoch);
  void leadership_lost(StepContext& step, PartitionIndex partition);
  void committed_to(StepContext& step, PartitionIndex partition, Offset end);
  using Loaded = coordinator::Loaded;
  void loaded(StepContext& step, const Loaded& read);
  using Appended = coordinator::Appended;
  void appended(StepContext& step, const Appended& outcome);

  [[nodiscard]] std::optional<Event> next_event();

  // ---- read-only, for checkers, tests and inspection -------------------------------------------
  [[nodiscard]] const std::map<PartitionIndex, Shard>& shards() const { return shards_; }
  void describe(StateVisitor& v) const;

 private:
  using ErrorCode = protocol::ErrorCode;
  // Where a group's requests go, or why not here.
  struct Place {
    Shard* shard = nullptr;
    ErrorCode error = ErrorCode::kNone;
  };
  [[nodiscard]] Place place_of(const std::string& group_id);
  [[nodiscard]] Scene scene(StepContext& step, PartitionIndex partition) {
    return {step, config_, out_, partition, image_.get()};
  }
  // Turns what the last decisions left into events.
  void flush(StepContext& step, Shard& shard);
  // The same where nothing is to be written.
  void flush();
  void answer_error(const Call& call, ErrorCode error);

  // member_requests.cpp
  void join(StepContext& step, const Call& call);
  void sync(StepContext& step, const Call& call);
  void heartbeat(StepContext& step, const Call& call);
  void leave(StepContext& step, const Call& call);
  // consumer_requests.cpp
  void consumer_heartbeat(StepContext& step, const Call& call);
  void describe_consumer_groups(const Call& call);
  // offset_requests.cpp
  void commit_offsets(StepContext& step, const Call& call);
  [[nodiscard]] ErrorCode admit_commit(StepContext& step, Shard& shard, const Call& call,
                                       const std::vector<PartitionRef>& partitions);
  void fetch_offsets(const Call& call);
  void delete_offsets(StepContext& step, const Call& call);
  using AskedGroup = protocol::OffsetFetchRequest::OffsetFetchRequestGroup;
  using ToldGroup = protocol::OffsetFetchResponse::OffsetFetchResponseGroup;
  [[nodiscard]] ToldGroup offsets_of(const AskedGroup& asked, bool require_stable);
  // transactional_offsets.cpp
  void commit_in_transaction(StepContext& step, const Call& call);
  // group_requests.cpp
  void describe_groups(const Call& call);
  void list_groups(const Call& call);
  void delete_groups(StepContext& step, const Call& call);
  // Adds the removal of an empty group itself to the write.
  static void remove_group(Write& write, Shard& shard, const std::string& id);
  void deleted(const DeletedGroup& group);
  void finish_deleting(CallId call);
  // expiry.cpp
  void expire_offsets(StepContext& step);
  template <class Expires>
  void expire_group(Shard& shard, const std::string& id, bool idle, const Expires& expires);
  void drop_topics(WallTime now, const std::map<std::string, Uuid>& topics);
  // Adds the removal of a group's offset to the write.
  void forget(Write& write, const std::string& group, const TopicPartition& partition,
              note::ForgetCause cause) const;

  Config config_;
  std::shared_ptr<const metadata::Image> image_;
  std::int32_t partitions_ = 0;  // of the offsets topic; 0 while there is none
  std::map<PartitionIndex, Shard> shards_;
  GroupNumber next_group_{1};
  // A DeleteGroups request and what is known of its groups so far.
  struct Deleting {
    std::vector<protocol::DeleteGroupsResponse::DeletableGroupResult> results;
    std::size_t left = 0;
  };
  std::map<CallId, Deleting> deleting_;
  bool expires_ = false;  // the task that expires offsets runs
  Outbox out_;            // empty between calls
  Ring<Event> events_;
};

}  // namespace logarium::group
