#pragma once
// Consumer of assigned partitions: positions (seek to an offset, a time, the beginning, the end;
// auto.offset.reset), fetch sessions (KIP-227), reading from the closest replica (KIP-392),
// validation of positions when a partition's leader epoch changes (KIP-320). With
// isolation.level=read_committed brokers serve stable records only, and the consumer leaves out
// those of aborted transactions (aborted_transactions.hpp). With a group.id it can be a member of a
// group, of either protocol, and commit offsets (group_side.hpp).
//
// A partition's states:
//   kReset     the position is asked for (ListOffsets, or the group's OffsetFetch) -> kFetching
//   kValidate  the position is checked (OffsetForLeaderEpoch)   -> kFetching, kReset, kFailed
//   kFetching  records are fetched from the position            -> kValidate, kReset, kFailed
//   kFailed    an error was raised; a seek gets it going again  -> kReset, kValidate, kFetching

#include <cstdint>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "engine/base/note_values.hpp"
#include "engine/base/ring.hpp"
#include "engine/client/aborted_transactions.hpp"
#include "engine/client/command.hpp"
#include "engine/client/context.hpp"
#include "engine/client/fetch_session.hpp"
#include "engine/client/group_side.hpp"
#include "engine/config/client_config.hpp"
#include "engine/config/rule_set.hpp"
#include "engine/protocol/messages/fetch.hpp"
#include "engine/rpc/backoff.hpp"

namespace logarium::client {

class Consumer {
 public:
  Consumer(const ConsumerConfig& config, const Rules& rules);

  void assign(Context& c, CommandId id, const Assign& call);
  void seek(Context& c, CommandId id, const Seek& call);
  void poll(Context& c, CommandId id, const Poll& call);
  void pause(Context& c, CommandId id, const Pause& call);
  // REQUIRES for both: the config has a group.id.
  void subscribe(Context& c, CommandId id, const Subscribe& call);
  void commit(Context& c, CommandId id, const Commit& call);
  // An orderly stop: the last commit, and the group is told. closed() says when that is done.
  void close(Context& c, Duration within);
  [[nodiscard]] bool closed() const;
  void on_reply(Context& c, const rpc::Reply& reply);
  void on_timer(Context& c, Cookie cookie);
  // metadata.version() has grown.
  void on_metadata(Context& c);
  // Where it reads next, by partition.
  [[nodiscard]] std::vector<std::pair<PartitionRef, Offset>> positions() const;
  // What it waits for to read the partition; to join its group or commit.
  [[nodiscard]] Blocker blocker(const Outlook& view, PartitionRef partition) const;
  [[nodiscard]] Blocker coordinator_blocker(const Outlook& view) const;
  [[nodiscard]] bool commits_offsets() const { return group_ && group_->commits.pending(); }
  [[nodiscard]] bool must_join() const {
    return group_ && group_->member().subscribed() && group_->member().generation() < 0;
  }
  void describe(StateVisitor& v) const;

 private:
  static constexpr std::uint8_t kFetchReply = Metadata::kFirstFree;
  static constexpr std::uint8_t kListReply = Metadata::kFirstFree + 1;
  static constexpr std::uint8_t kEpochReply = Metadata::kFirstFree + 2;
  static constexpr std::uint8_t kWorkTimer = Metadata::kFirstFree + 3;
  static constexpr std::uint8_t kCommittedReply = Metadata::kFirstFree + 4;
  static constexpr std::uint8_t kFirstOfGroup = Metadata::kFirstFree + 5;

  enum class State : std::uint8_t { kUnassigned, kReset, kValidate, kFetching, kFailed };

  struct Partition {
    TopicPartition name;
    Uuid topic_id;  // zero until the topic is known
    State state = State::kUnassigned;
    // Grows with every change of position that is not reading on; answers of an older one are
    // dropped.
    std::uint64_t generation = 0;
    SeekTarget reset;  // in kReset
    note::ResetCause reset_cause = note::ResetCause::kNoPosition;
    std::optional<Offset> position;
    // Where it was before a reset that is told once the topic's id is known.
    std::optional<Offset> untold_from;
    std::optional<LeaderEpoch> offset_epoch;  // of the last record before the position
    std::optional<LeaderEpoch> leader_epoch;  // that the position was checked against
    std::optional<NodeId> leader;             // in that epoch
    std::optional<NodeId> preferred;          // replica to read from (KIP-392)
    Instant preferred_until{0};
    std::optional<NodeId> session;       // whose fetch session has the partition
    std::optional<Offset> asked_offset;  // in the last fetch request
    std::uint64_t asked_generation = 0;
    NodeId asked_replica;
    bool asking = false;  // a request for its position is in flight
    bool paused = false;  // by the application
    // Before the records that the last poll gave, which the application may still work on.
    std::optional<Offset> dealt_with;
    std::optional<LeaderEpoch> dealt_with_epoch;
    std::uint64_t read_in_poll = 0;
    // Of the group, when it gave this member the partition.
    std::optional<Generation> owned_since;
    bool dirty = false;       // is in dirty_
    bool unsettled = false;   // is in unsettled_
    bool in_changed = false;  // is in its session's `changed`
    bool free = false;        // is in free_slots_
    Instant retry_at{0};      // not asked or fetched before
    std::int32_t failures = 0;
    ErrorCode last_error = ErrorCode::kNone;  // for Blocker alone
    NodeId asked;  // the same: the leader that was last asked for its position
    [[nodiscard]] bool needs_committed() const {
      return state == State::kReset && reset.kind == SeekTarget::Kind::kCommitted;
    }
    void describe(StateVisitor& v) const;
  };
  // What one fetch brought for one partition.
  struct Fetched {
    std::uint32_t slot = 0;
    std::uint64_t generation = 0;
    NodeId from;
    std::size_t next = 0;  // batch
    protocol::Records batches;
    AbortedTransactions aborted;  // with read_committed
    void describe(StateVisitor& v) const;
  };
  // A ListOffsets, OffsetForLeaderEpoch or OffsetFetch in flight.
  struct Question {
    std::uint64_t number = 0;
    struct About {
      std::uint32_t slot = 0;
      std::uint64_t generation = 0;
      std::optional<LeaderEpoch> leader_epoch;  // that was asked in
    };
    std::vector<About> about;
    void describe(StateVisitor& v) const;
  };
  struct Waiting {
    CommandId id;
    Instant deadline;
    Instant began;
    Duration timeout;
    std::optional<Instant> blocked_until = {};  // see blocks_poll()
    void describe(StateVisitor& v) const;
  };

  // consumer.cpp: calls and polls
  void run(Context& c);
  void add(Context& c, const Assign::Entry& entry);
  void drop(Context& c, std::uint32_t slot, note::RevokeCause cause = note::RevokeCause::kRevoked);
  void move(Context& c, std::uint32_t slot, const SeekTarget& target, note::ResetCause cause);
  std::optional<std::uint32_t> find(const TopicPartition& partition) const;
  std::optional<std::uint32_t> find(PartitionRef partition) const;
  void learn_topic(Context& c, std::uint32_t slot);
  // Returns whether the poll took anything that was fetched.
  bool answer_poll(Context& c);
  bool blocks_poll(Context& c);
  void take_fetched(Context& c, PollResult& result);
  bool take_batch(Context& c, Fetched& fetched, PollResult& result);
  // Whether the application is not to see the batch; empty when the batch is damaged.
  [[nodiscard]] std::optional<bool> hidden(const protocol::Batch& batch,
                                           AbortedTransactions& aborted) const;
  void set_flow(std::uint32_t slot, Pause::Flow flow);
  void raise(std::uint32_t slot, PollError::Kind kind, ErrorCode error,
             std::optional<Divergence> divergent = std::nullopt);
  // Once until the application has polled. Partition -1 stands for a topic as a whole.
  void raise_denial(const TopicPartition& partition, std::optional<Offset> position);
  void raise_denied_topics(Context& c);
  void arm_timer(Context& c);

  // consumer_positions.cpp: where to read
  void unsettle(std::uint32_t slot);
  void settle_positions(Context& c);
  [[nodiscard]] std::optional<SeekTarget> policy() const;
  void lose_position(Context& c, std::uint32_t slot, note::ResetCause cause, PollError::Kind raised,
                     std::optional<Divergence> divergent = std::nullopt);
  void set_position(Context& c, std::uint32_t slot, Offset to, std::optional<LeaderEpoch> epoch);
  void check_leader(Context& c, std::uint32_t slot);
  void ask_offsets(Context& c, NodeId leader, const std::vector<std::uint32_t>& slots);
  void ask_epochs(Context& c, NodeId leader, const std::vector<std::uint32_t>& slots);
  Question take_question(std::uint64_t number);
  void offsets_answered(Context& c, const rpc::Reply& reply);
  void epochs_answered(Context& c, const rpc::Reply& reply);
  void epoch_answered(Context& c, const Question::About& about, Offset end,
                      std::optional<LeaderEpoch> epoch);
  void again_later(Context& c, std::uint32_t slot, ErrorCode error);

  // consumer_group.cpp: the group's part. REQUIRES: group_, except where a bool is returned.
  [[nodiscard]] std::vector<TopicPartition> assigned() const;
  enum class Consumed : std::uint8_t { kGiven, kDealtWith, kAlsoUnvalidated };
  [[nodiscard]] std::vector<CommittedOffset> consumed(Consumed what = Consumed::kGiven) const;
  // An application that does not poll may still work on what the last poll gave.
  [[nodiscard]] std::vector<CommittedOffset> dealt_with() const {
    return consumed(waiting_ ? Consumed::kGiven : Consumed::kDealtWith);
  }
  void note_owned(Context& c, std::uint32_t slot);
  void note_given_up(Context& c, std::uint32_t slot, note::RevokeCause cause);
  void run_group(Context& c);
  bool rebalance(Context& c);
  void give_up(const Membership& member);
  void tell_given_up(std::vector<TopicPartition> leaving);
  void take_assignment(Context& c, Membership& member,
                       const std::vector<TopicPartition>& partitions);
  void take_over(Context& c, std::vector<TopicPartition> added);
  bool reconcile(Context& c, HeartbeatMembership& member);
  void drop_given_up(Context& c);
  [[nodiscard]] bool commits_while_busy() const;
  void commit_periodically(Context& c);
  void commit_done(Context& c, const OffsetCommits::Done& done);
  void close_group(Context& c);
  void leave_group(Context& c, std::string_view reason);
  void match_topics(Context& c);
  void group_answered(Context& c, const rpc::Reply& reply);
  void read_join_response(Context& c);
  // Null unless it has subscribed, with the classic protocol.
  [[nodiscard]] const Membership* classic_member() const;
  [[nodiscard]] Blocker::Deferred defers_positions() const;
  // A partition that waits for its committed offset; null if there is none.
  [[nodiscard]] const Partition* awaited_offset() const;
  bool holds_fetches(Context& c);
  [[nodiscard]] Instant group_deadline(Instant now) const;
  [[nodiscard]] std::shared_ptr<const PollResult> take_changes();
  void remember_place();
  [[nodiscard]] bool holds_back() const { return lacks_offset() || gives_up_all(); }
  [[nodiscard]] bool has_records() const;
  [[nodiscard]] bool lacks_offset() const;
  [[nodiscard]] bool gives_up_all() const;
  void ask_committed(Context& c, const std::vector<std::uint32_t>& slots);
  void committed_answered(Context& c, const rpc::Reply& reply);

  // blocker.cpp
  [[nodiscard]] Blocker request_blocker(const Outlook& view, const Partition& p) const;
  [[nodiscard]] std::optional<Blocker> behind_offsets(const Outlook& view,
                                                      const Partition& p) const;

  // consumer_fetch.cpp: what to read
  void mark(std::uint32_t slot);
  [[nodiscard]] std::optional<NodeId> fetch_node(Context& c, Partition& p) const;
  FetchSession& session_of(NodeId node);
  void sort_dirty(Context& c);
  void send_fetches(Context& c);
  void send_fetch(Context& c, FetchSession& session);
  [[nodiscard]] bool read_committed() const { return config_.isolation_level == "read_committed"; }
  void add_to_fetch(protocol::FetchRequest& request, Partition& p) const;
  void fetch_answered(Context& c, const rpc::Reply& reply);
  void partition_answered(Context& c, FetchSession& session,
                          const protocol::FetchResponse::PartitionData& data, std::uint32_t slot);
  void fetch_refused(Context& c, std::uint32_t slot, ErrorCode error, NodeId node);

  ConsumerConfig config_;
  Rules rules_;
  rpc::Backoff backoff_;
  std::vector<Partition> partitions_;  // by slot
  std::vector<std::uint32_t> free_slots_;
  std::vector<std::pair<PartitionRef, std::uint32_t>> by_ref_;  // ascending; topics that are known
  std::vector<FetchSession> sessions_;                          // ascending nodes
  std::vector<std::uint32_t> dirty_;      // may belong into another session, or changed
  std::vector<std::uint32_t> unsettled_;  // not to be fetched yet: position or pause
  std::vector<Question> questions_;
  Ring<Fetched> fetched_;
  std::vector<PollError> errors_;
  std::optional<Waiting> waiting_;
  std::uint64_t next_generation_ = 1;
  // Some topic had no id: from then on fetches name topics by name.
  bool names_only_ = false;
  std::uint64_t next_question_ = 1;
  TimerHandle timer_;
  std::uint64_t polls_ = 0;
  std::optional<GroupSide> group_;  // with a group.id
};

}  // namespace logarium::client
