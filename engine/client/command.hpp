#pragma once
// What an application may ask of a client node, and what it gets back. A Command goes in as
// CommandInput; each CommandResult comes out as an Answer effect with the command's id.

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "engine/base/effect.hpp"
#include "engine/base/ids.hpp"
#include "engine/base/input.hpp"
#include "engine/base/message.hpp"
#include "engine/base/time.hpp"
#include "engine/protocol/batch.hpp"
#include "engine/protocol/error_code.hpp"
#include "engine/protocol/topic_pattern.hpp"

namespace logarium::client {

using protocol::ErrorCode;
using protocol::TopicPattern;

enum class CommandKind : std::uint8_t {
  kProduce,
  kFlush,
  kAssign,
  kSeek,
  kPoll,
  kAdmin,
  kSubscribe,
  kCommit,
  kPause,
  kTransact,
};

struct ClientCommand : Command {
  explicit ClientCommand(CommandKind k) : kind(k) {}
  CommandKind kind;
};

// ---- producer -----------------------------------------------------------------------------------

struct ProduceRecord {
  std::uint64_t tag = 0;  // the application's name for the record; not on the wire
  std::optional<Bytes> key;
  std::optional<Bytes> value;  // none: a tombstone
  struct Header {
    std::string key;
    Bytes value;
  };
  std::vector<Header> headers{};
};

// Answered by ProduceResults, one for each batch that the records end up in.
struct Produce final : ClientCommand {
  Produce() : ClientCommand(CommandKind::kProduce) {}
  std::string topic;
  std::optional<PartitionIndex> partition;   // empty: the partitioner decides
  std::optional<std::int64_t> timestamp_ms;  // empty: the client's wall clock
  std::vector<ProduceRecord> records;
  [[nodiscard]] std::uint64_t hash() const override;
};

// The end of one batch, or of records that never got into one. Answers the command of the batch's
// first record; `tags` name all of its records in order.
struct ProduceResult final : CommandResult {
  PartitionRef partition;  // topic zero and partition -1 when it was never known
  ErrorCode error = ErrorCode::kNone;
  // Whether it is known what became of the records. After some errors they may be in the log all
  // the same; with acks=0 nobody says that they are.
  enum class Certainty : std::uint8_t { kCertain, kUnknown } certainty = Certainty::kCertain;
  // Of the first record; empty with acks=0, on failure, and for a duplicate whose place the broker
  // no longer knows. Record i of the batch is at base + i.
  std::optional<Offset> base;
  std::vector<std::uint64_t> tags;
  [[nodiscard]] std::uint64_t hash() const override;
};

// Sends what is buffered without waiting for linger; answered by a FlushResult when no record is
// outstanding any more, later ones included.
struct Flush final : ClientCommand {
  Flush() : ClientCommand(CommandKind::kFlush) {}
  [[nodiscard]] std::uint64_t hash() const override;
};
struct FlushResult final : CommandResult {
  [[nodiscard]] std::uint64_t hash() const override;
};

// ---- consumer -----------------------------------------------------------------------------------

// Where to read on.
struct SeekTarget {
  enum class Kind : std::uint8_t {
    kOffset,
    kTime,       // the first record at or after value ms since 1970; the end when there is none
    kBeginning,  // log start
    kEnd,        // high watermark (last stable offset with read_committed)
    kPolicy,     // auto.offset.reset decides
    kCommitted,  // what the group of group.id committed last; auto.offset.reset without that
  };
  Kind kind = Kind::kPolicy;
  std::int64_t value = 0;                   // an offset or a time in ms
  std::optional<LeaderEpoch> offset_epoch;  // of the record before a known offset (KIP-320)
  std::optional<Offset> uncommitted = {};   // with kCommitted: in place of auto.offset.reset
};

// Replaces the assignment; partitions that stay keep their positions. Answered by AssignResult.
struct Assign final : ClientCommand {
  Assign() : ClientCommand(CommandKind::kAssign) {}
  struct Entry {
    TopicPartition partition;
    SeekTarget from;
  };
  std::vector<Entry> partitions;
  [[nodiscard]] std::uint64_t hash() const override;
};
struct AssignResult final : CommandResult {
  [[nodiscard]] std::uint64_t hash() const override;
};

// Moves the position of an assigned partition. Answered by AssignResult; a partition that is not
// assigned is passed over.
struct Seek final : ClientCommand {
  Seek() : ClientCommand(CommandKind::kSeek) {}
  TopicPartition partition;
  SeekTarget to;
  [[nodiscard]] std::uint64_t hash() const override;
};

// Stops or resumes the reading of assigned partitions; the group does not learn of it. Answered by
// AssignResult.
struct Pause final : ClientCommand {
  Pause() : ClientCommand(CommandKind::kPause) {}
  enum class Flow : std::uint8_t { kStopped, kResumed };
  std::vector<TopicPartition> partitions;
  Flow flow = Flow::kStopped;
  [[nodiscard]] std::uint64_t hash() const override;
};

// Makes the consumer a member of the group of its group.id (classic protocol), or changes what a
// member reads. Without topics it leaves the group. Answered by AssignResult at once; what the
// member gets comes with its polls, which also drive it through each rebalance. With a pattern it
// reads every topic that matches, also those that are made later.
struct Subscribe final : ClientCommand {
  Subscribe() : ClientCommand(CommandKind::kSubscribe) {}
  std::vector<std::string> topics;
  std::optional<TopicPattern> pattern;  // in place of topics
  [[nodiscard]] std::uint64_t hash() const override;
};

// Where a group reads on in one partition.
struct CommittedOffset {
  TopicPartition partition;
  Offset next;                       // the first record that is not done yet
  std::optional<LeaderEpoch> epoch;  // of the record before it
  // The topic that was read. Zero: whichever has the name; if that was made anew meanwhile, the
  // offset means nothing there.
  Uuid topic = {};
};
// Stores offsets for the group. Answered by a CommitResult.
struct Commit final : ClientCommand {
  Commit() : ClientCommand(CommandKind::kCommit) {}
  std::vector<CommittedOffset> offsets;  // empty: the positions of all assigned partitions
  bool unvalidated = false;              // also positions that a new leader has yet to confirm
  [[nodiscard]] std::uint64_t hash() const override;
};
struct CommitResult final : CommandResult {
  // kRebalanceInProgress, kUnknownMemberId, kIllegalGeneration: the member may have lost the
  // partitions, and whoever has them now reads the records again.
  ErrorCode error = ErrorCode::kNone;
  [[nodiscard]] std::uint64_t hash() const override;
};

// Answered by one PollResult as soon as there is a record or an error, or empty after the wait.
// One poll at a time: a new one answers the one that waits with nothing.
//
// A member of a group is told by a PollResult of its own what it gives up and gets; its next poll
// says that it has dealt with that, e.g. committed what it had processed (Kafka's
// ConsumerRebalanceListener, whose calls happen inside poll).
struct Poll final : ClientCommand {
  Poll() : ClientCommand(CommandKind::kPoll) {}
  // It stands for as many of Java's polls, each with `timeout`, as fit into `wait`.
  Duration wait = seconds(5);
  Duration timeout = milliseconds(100);
  [[nodiscard]] std::uint64_t hash() const override;
};

// Records [from, next) of one fetched batch.
struct PolledBatch {
  TopicPartition partition;
  PartitionRef ref;
  Offset from, next;
  protocol::Batch batch;
};
// Where the log that a consumer has read and the leader's part: the first offset known to differ,
// and the epoch of the record before it. Whoever seeks there gives both, so that the position is
// checked again when the next leader comes.
struct Divergence {
  Offset offset;
  LeaderEpoch epoch;
};
// What a poll raises for one partition (Kafka: NoOffsetForPartitionException,
// OffsetOutOfRangeException, LogTruncationException, and fatal fetch errors).
struct PollError {
  enum class Kind : std::uint8_t { kNoOffset, kOutOfRange, kTruncated, kFatal };
  Kind kind = Kind::kFatal;
  TopicPartition partition;
  ErrorCode error = ErrorCode::kNone;
  std::optional<Offset> position;
  std::optional<Divergence> divergent;  // kTruncated: where that is known
};
// What a rebalance changed for this member.
struct OwnershipChange {
  enum class Kind : std::uint8_t {
    kRevoked,   // the member gives them up; what it commits now still counts
    kLost,      // others may have them already; its commits fail
    kAssigned,  // the member reads them from now on
  };
  Kind kind = Kind::kAssigned;
  std::int32_t generation = -1;
  std::vector<TopicPartition> partitions;
};
// A member's place in its group, by which the coordinator fences zombies (KIP-447).
struct GroupMetadata {
  std::string group_id;
  std::int32_t generation = -1;  // or the member's epoch
  std::string member_id;
  std::optional<std::string> instance_id;
};
struct PollResult final : CommandResult {
  std::vector<PolledBatch> batches;
  std::vector<PollError> errors;
  std::int32_t records = 0;
  std::vector<OwnershipChange> changes;  // in order; with them there are no batches
  // Why the consumer is no member of its group, when it cannot become one by trying on.
  ErrorCode group_error = ErrorCode::kNone;
  GroupMetadata group;  // in which a member was given these batches; for Transact
  [[nodiscard]] std::uint64_t hash() const override;
};

// ---- transactions -------------------------------------------------------------------------------

// One step of a producer with a transactional.id, answered by a TransactResult within max.block.ms.
// One at a time. Such a producer takes records between kBegin and kCommit or kAbort only.
struct Transact final : ClientCommand {
  enum class Step : std::uint8_t {
    // Fences earlier producers of the id and ends their transaction. When it is called again, the
    // producer gives up all it has, as if it were closed and a new one made.
    kInit,
    kBegin,
    kSendOffsets,  // they count for the group when the transaction commits
    kCommit,       // after all records are acknowledged
    kAbort,        // records that were not sent yet fail
  };
  explicit Transact(Step s) : ClientCommand(CommandKind::kTransact), step(s) {}
  Step step;
  std::vector<CommittedOffset> offsets;  // of kSendOffsets, as `group`
  GroupMetadata group;
  [[nodiscard]] std::uint64_t hash() const override;
};
struct TransactResult final : CommandResult {
  // Each with what the application may do next.
  enum class Failure : std::uint8_t {
    kNone,
    kAbortable,  // the transaction cannot commit: kAbort
    kFenced,     // a newer producer has the id, or the transaction has timed out: kInit
    kFatal,      // kInit
    kTimedOut,   // the step goes on: the same step again, or kInit
    kMisplaced,  // the step does not fit the producer's state, and nothing has changed
  };
  Transact::Step step = Transact::Step::kInit;
  Failure failure = Failure::kNone;
  ErrorCode error = ErrorCode::kNone;
  [[nodiscard]] std::uint64_t hash() const override;
};
[[nodiscard]] CommandResultRef transact_result(Transact::Step step, TransactResult::Failure failure,
                                               ErrorCode error);

// ---- admin --------------------------------------------------------------------------------------

// One administrative request, in the protocol's own structs: CreateTopics, DeleteTopics,
// CreatePartitions, DescribeConfigs, IncrementalAlterConfigs, ElectLeaders,
// Alter/ListPartitionReassignments, DescribeCluster, DescribeQuorum, UnregisterBroker, Metadata,
// and DeleteRecords and ListOffsets, which are split over the partitions' leaders. Repeated until
// it succeeds, fails for good, or the time is over.
struct AdminCall final : ClientCommand {
  AdminCall() : ClientCommand(CommandKind::kAdmin) {}
  MessageRef request;
  std::optional<Duration> timeout;  // empty: default.api.timeout.ms
  // Empty: the controller, any broker, or the leaders, as the API needs. Set: that broker.
  std::optional<NodeId> broker;
  // The newest version that `request` is good for; empty: any.
  std::optional<std::int16_t> version;
  // With ListOffsets: the offsets that it finds are committed for a group that has no members.
  struct Reset {
    std::string group;
    std::optional<Duration> back;  // from the client's clock, in place of the request's times
  };
  std::optional<Reset> reset;
  [[nodiscard]] std::uint64_t hash() const override;
};
struct AdminResult final : CommandResult {
  // Of the call as a whole; the parts' own errors are in the response. kRequestTimedOut when the
  // time is over; then `response` is the last one there was, if any.
  ErrorCode error = ErrorCode::kNone;
  MessageRef response;
  // Of `response`, whose other fields mean nothing. Empty: it was merged from several.
  std::optional<std::int16_t> version;
  [[nodiscard]] std::uint64_t hash() const override;
};

}  // namespace logarium::client
