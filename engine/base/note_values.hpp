#pragma once
// The values of those fields of notes that are one of a few words; note.cpp has the words.
// Much of the tree includes this file: the enum of a new note belongs in the header of its theme.

#include <cstdint>

#include "engine/base/tagged.hpp"

namespace logarium {

using ReplicaSet = Tagged<struct ReplicaSetTag, std::uint32_t>;

namespace note {

enum class Role : std::uint8_t { kLeader, kFollower };
enum class TruncateCause : std::uint8_t {
  kDivergingEpoch,  // the leader's answer to a fetch or an OffsetForLeaderEpoch
  kHighWatermark,   // rule switched off: truncation to the own high watermark
  kOutOfRange,      // the leader's log ends before ours, or starts after it
  kRecovery,        // damaged or torn bytes found at start
  kSnapshot,        // replaced by a snapshot
};
enum class StartCause : std::uint8_t { kRetention, kDeleteRecords, kLeader, kSnapshot, kRecovery };
enum class DeleteCause : std::uint8_t { kTime, kSize, kStartOffset, kTruncation };
enum class CompactionObstacle : std::uint8_t {
  kDamage,
  kTransactions,  // whose markers may go is not known
  kTooManyKeys,   // in one batch, for log.cleaner.dedupe.buffer.size
};
enum class ElectionKind : std::uint8_t {
  kInitial,
  kKeep,
  kClean,
  kPreferred,
  kElr,
  kLastKnown,
  kUnclean,
  kNoLeader,
};
enum class QuorumRole : std::uint8_t {
  kUnattached,
  kProspective,
  kCandidate,
  kLeader,
  kFollower,
  kResigned,
  kObserver,
};
enum class BrokerState : std::uint8_t {
  kNotRunning,
  kStarting,
  kRecovery,
  kRunning,
  kPendingControlledShutdown,
  kShuttingDown,
};
enum class EndCause : std::uint8_t { kClean, kCrash, kPowerLoss, kOwnFault, kEnsure };
enum class LinkSide : std::uint8_t { kFrom, kTo, kBoth };
enum class ResetCause : std::uint8_t { kOutOfRange, kTruncation, kNoPosition, kSeek, kRecreated };

// ---- groups: Kafka's states of a classic group ----
enum class GroupState : std::uint8_t {
  kEmpty,
  kPreparingRebalance,
  kCompletingRebalance,
  kStable,
  kDead,
  kAssigning,    // of the newer protocol: members have yet to be told what to read
  kReconciling,  // ... and are on their way to it
};
[[nodiscard]] constexpr bool rebalances(GroupState state) {
  return state == GroupState::kPreparingRebalance || state == GroupState::kCompletingRebalance ||
         state == GroupState::kAssigning || state == GroupState::kReconciling;
}
enum class RebalanceReason : std::uint8_t {
  kMemberJoined,
  kMemberLeft,
  kSessionExpired,
  kSubscriptionChanged,   // a member rejoined with other topics, or other assignors
  kLeaderRejoined,        // it wants to assign anew
  kStaticMemberReplaced,  // a static member was restarted while the group was assembling, or with
                          // other assignors
  kNoSyncInTime,          // a member never asked for its assignment
  kAssignmentNotStored,   // the leader's assignment could not be written
  kGroupTooLarge,         // loaded with more members than group.max.size
  kTopicsChanged,         // a topic that the group reads came, went or grew
  kNotRevokedInTime,      // a member did not give its partitions up
  kProtocolChanged,       // the last member of the newer protocol left the others alone
  kPartitionsGivenUp,     // a member rejoined with the same wishes and other partitions (KIP-429)
};
enum class ForgetCause : std::uint8_t { kExpired, kDeleted, kTopicDeleted };
enum class RevokeCause : std::uint8_t { kRevoked, kLost, kClosed };

// ---- transactions: Kafka's states of a transactional id, under the numbers that its log has ----
enum class TransactionState : std::uint8_t {
  kEmpty,          // no transaction since the producer was initialised
  kOngoing,        // partitions were added
  kPrepareCommit,  // decided; the partitions are told
  kPrepareAbort,
  kCompleteCommit,  // all partitions know
  kCompleteAbort,
  kDead,               // forgotten
  kPrepareEpochFence,  // about to be aborted in a new epoch
};
enum class TransactionCause : std::uint8_t {
  kProducer,     // it asked for that
  kTimedOut,     // transaction.timeout.ms was over
  kNewProducer,  // another producer was initialised with the id
  kExpired,      // the id was idle for transactional.id.expiration.ms
  kMarkers,      // all partitions have the decision
};
// What became of a transaction, as a partition's marker or the producer has it.
enum class TransactionOutcome : std::uint8_t {
  kAborted,
  kCommitted,
  kFenced,   // another producer has taken over: the coordinator aborts it, or has
  kUnknown,  // the decision was asked for, and no answer came
};

}  // namespace note
}  // namespace logarium
