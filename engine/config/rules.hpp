#pragma once
// The load-bearing comparisons of the protocol as named rules. All are on by default; a scenario
// may switch one off to show what it protects from. In the code a rule reads as the condition it
// is: `if (rules.on(Rule::kFenceOldLeaderEpoch) && asked < epoch) return FENCED_LEADER_EPOCH;`
// The table with meanings and sources is rules.cpp; `logarium rules` prints it.

#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <string_view>

#include "engine/config/rule_set.hpp"

namespace logarium {

enum class Rule : std::uint8_t {
  // replication: followers
  kTruncateByLeaderEpoch,         // off: a follower truncates to its own high watermark
  kFollowerResetOnEpochChange,    // leader forgets follower state on a new leader epoch
  kRestartFetcherOnNewEpochOnly,  // "new leader epoch > local" before fetchers restart
  kMatchFetchOffset,              // a fetch response counts only for the offset it was asked at
  kMatchFetchEpoch,               // ... and only in the leader epoch it was asked in
  kAppendOnlyFetchedEpoch,        // batches of a later epoch than the fetch's are not appended
  kClampFollowerHighWatermark,    // a follower's HW stays within its own log
  kFollowLeaderHighWatermark,     // off: a follower's HW is its log end
  // replication: leaders
  kFenceOldLeaderEpoch,          // FENCED_LEADER_EPOCH
  kRefuseNewerLeaderEpoch,       // UNKNOWN_LEADER_EPOCH
  kCheckLastFetchedEpoch,        // a fetch from a log that differs is told where
  kHighWatermarkOverMaximalIsr,  // off: HW over the committed ISR only
  kLeavingReplicasCount,         // ... and over those whose removal is in flight
  kHighWatermarkNeedsMinIsr,     // HW stands still below min.insync.replicas
  kMinIsrBeforeAppend,           // NOT_ENOUGH_REPLICAS
  kMinIsrBeforeAnswer,           // NOT_ENOUGH_REPLICAS_AFTER_APPEND
  kExpandNeedsHighWatermark,     // a joining replica has reached the HW ...
  kExpandNeedsEpochStart,        // ... and the start of the leader epoch
  kExpandNeedsEligibility,       // ... and is unfenced, not stopping, of the registered epoch
  kExpandWhenUnfenced,           // a replica whose broker came back may join again
  kSameEndIsInSync,              // who has all of the log is in sync, however long ago it fetched
  kResendIsrChange,              // an ISR change is sent until it is answered
  kCheckFollowerBrokerEpoch,     // broker epoch of a fetch equals the registered one (KIP-903)
  kMonotonicHighWatermark,       // a leader's HW never falls
  kIdempotentSequences,          // duplicate and gap checks per producer
  kBeginAtSequenceZero,          // ... and none may begin late in a partition without records
  kProduceToLeaderOnly,          // NOT_LEADER_OR_FOLLOWER
  kReadBelowHighWatermark,       // consumers see committed records only
  kWaitAboveHighWatermark,       // a position beyond the HW is not out of range
  kLatestNeedsHighWatermark,     // OFFSET_NOT_AVAILABLE until a new leader knows the HW
  kRetentionBelowHighWatermark,  // retention deletes committed segments only
  kAnswerAfterHighWatermark,     // acks=all waits for the HW
  kExpireWaitingProduces,        // ... no longer than the producer asked for
  kAnswerProducesOfLostLeader,   // ... and no longer than this broker leads
  // log
  kRecoverUncleanLog,          // scan and cut damaged tails after an unclean stop
  kVerifyBatchCrc,             // refuse batches whose CRC does not match
  kKeepEpochZero,              // epoch cache entries of epoch 0 survive recovery
  kRemoveCleanMarkerAtStart,   // the clean-shutdown marker goes as soon as it was read
  kSyncNewFilesIntoDirectory,  // a new segment is durable with its name
  kTruncateProducerState,      // a truncation rebuilds what is known of producers
  kKeepLastBatchOfProducer,    // compaction leaves each producer's last sequence
  kTombstonesAgeFromCleaning,  // ... and tombstones until slow readers have passed
  // quorum
  kVoteOncePerEpoch,
  kPersistVoteBeforeAnswer,
  kVoteNeedsUpToDateLog,
  kPreVote,  // KIP-996
  kCheckQuorum,
  kResignAfterRestart,        // an ex-leader never leads again in the same epoch
  kCommitOnlyOwnEpoch,        // quorum HW must pass the leader's epoch start
  kQuorumCountsSyncedOnly,    // a leader counts its own synced end only
  kSyncBeforeFetch,           // a voter syncs before its next fetch acknowledges
  kRediscoverQuorumLeader,    // a follower of a deposed leader believes who tells it so
  kSnapshotReplacesMetadata,  // what a snapshot does not hold is gone
  // controller
  kCheckIncarnation,  // DUPLICATE_BROKER_REGISTRATION, ISR leave on new incarnation
  kAlterPartitionChecksBrokerEpoch,
  kAlterPartitionChecksPartitionEpoch,
  kAlterPartitionChecksLeaderEpoch,
  kAlterPartitionChecksEligibility,
  kFenceStaleSessions,  // brokers without heartbeats are fenced
  kFencedLeaveIsr,      // fenced brokers leave every ISR and lead nothing
  kElectFromIsrOnly,    // clean elections choose ISR (or ELR) members
  kReassignmentNeedsTargetInIsr,
  kShutdownWaitsForMetadata,  // a stopping broker waits until active brokers know
  kFixShutdownOffset,         // ... what was true when it began to stop
  kUnfenceNeedsCaughtUpMetadata,
  kElectOnUnfence,  // partitions without leader get one when a broker comes back
  kElr,             // KIP-966 eligible leader replicas
  // clients
  kFetchEpochValidation,     // consumers validate positions on a new leader epoch (KIP-320)
  kDeliveryTimeout,          // producers give a record up after delivery.timeout.ms
  kUnansweredSendIsOpen,     // a batch without an answer may be in the log
  kPositionFollowsDelivery,  // a position moves past delivered records only
  kMatchFetchPosition,       // an answer counts only for the position asked
  // consumer groups: their coordinator
  kCommitInCurrentGeneration,  // UNKNOWN_MEMBER_ID, ILLEGAL_GENERATION for who was expelled
  kAnswerStoredCommits,        // a commit is answered when it is replicated
  kLoadGroupsBeforeServing,    // COORDINATOR_LOAD_IN_PROGRESS
  kExpireSilentMembers,        // without heartbeats a member's place is given up
  kExpectSyncs,                // ... and when it never asks for its assignment
  kWaitForRevokedPartitions,   // KIP-848: one member has given up before the next is given
  kMemberIdFirst,              // MEMBER_ID_REQUIRED
  kLoadBeforeExpiring,         // what is old is known when all is read
  kKeepWaitingMembers,         // a session does not expire while JoinGroup or SyncGroup waits
  kAcceptPreviousMemberEpoch,  // KIP-848: the response with the new epoch may have been lost
  kKeepSubscribedOffsets,      // KIP-211: offsets of subscribed topics do not expire
  // consumer groups: members
  kGiveUpBeforeJoining,       // partitions that others may get are given up first
  kAutoCommitInPolls,         // automatic commits are of records that were dealt with
  kRebalanceOnNewPartitions,  // the leader sees that its topics have grown
  kNewestClaimCounts,         // sticky assignors: who had a partition last
  kRediscoverCoordinator,     // NOT_COORDINATOR: another broker has the group now
  kCommitLeaderEpoch,         // so that who reads on sees whether the log was cut
  // transactions: partitions
  kReadBelowLastStableOffset,  // read_committed consumers see what is decided only
  kFenceOldProducerEpoch,      // INVALID_PRODUCER_EPOCH
  kVerifyTransactions,         // a batch waits until the coordinator knows of its transaction
  kRememberUnverified,         // ... and the batches behind a refused one are refused, too
  kRepeatMarkers,              // a marker that is there already may come again
  kFenceOldCoordinator,        // TRANSACTION_COORDINATOR_FENCED
  kTellAbortedTransactions,    // read_committed consumers learn what to leave out
  kCompactByCommittedRecords,  // an aborted record supersedes no other
  // transactions: their coordinator
  kStoreDecisionFirst,         // partitions are told what is replicated
  kEndTransactionOfOwnEpoch,   // PRODUCER_FENCED for a late EndTxn
  kBumpFencedEpochOnce,        // a fencing that could not be stored is tried again as it was
  kFinishDecidedTransactions,  // a new coordinator tells partitions what the old one decided
  kAbortOverdueTransactions,   // transaction.timeout.ms
  kOffsetsWaitForTransaction,  // a group's offsets count when their transaction has committed
  kRefuseUnstableOffsets,      // UNSTABLE_OFFSET_COMMIT
  kCheckMemberInTransaction,   // TxnOffsetCommit names its generation
  // transactions: producers
  kRestartAllSequences,  // a new epoch begins at 0 in every partition
  // security
  kAuthorizeRequests,  // off: the authorizer's denials are ignored
  // ZooKeeper mode
  kAcceptRepeatedIsrChange,       // a leader that missed the answer learns the new version
  kFenceControllerWrites,         // each write checks the version of /controller_epoch
  kCompareBrokerEpochs,           // a broker that restarted between two reads is noticed
  kCheckRegistrationOwner,        // a registration counts only in the broker's own session
  kAbortEventWhenDeposed,         // what ZooKeeper refused is not sent to brokers
  kStopReplicaChecksLeaderEpoch,  // a late StopReplica deletes nothing
  // transactions, again: a rule keeps its number
  kMarkersWaitForLeader,  // off: a partition without a leader counts as deleted
  kCount,
};

inline constexpr std::size_t kRuleCount = static_cast<std::size_t>(Rule::kCount);
static_assert(kRuleCount <= kRulesMax);

// One row of the table.
struct RuleInfo {
  Rule rule;
  std::string_view name;     // as in scenarios: "truncate-by-leader-epoch"
  std::string_view meaning;  // one sentence: what must hold, and what it protects from
  std::string_view source;   // KIP, JIRA, TLA+ spec
};

[[nodiscard]] std::span<const RuleInfo> rule_table();
// Empty when there is no rule of this name.
[[nodiscard]] std::optional<Rule> find_rule(std::string_view name);

}  // namespace logarium
