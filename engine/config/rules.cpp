#include "engine/config/rules.hpp"

#include <array>

#include "engine/base/state_visitor.hpp"

namespace logarium {
namespace {

constexpr std::array<RuleInfo, kRuleCount> kTable = {{
    {Rule::kTruncateByLeaderEpoch, "truncate-by-leader-epoch",
     "A follower truncates where its log leaves the leader's history, not to its own "
     "high watermark, which lags and would cut acknowledged records.",
     "KIP-101, KIP-279, KIP-595"},
    {Rule::kFollowerResetOnEpochChange, "reset-follower-state",
     "A leader forgets what it knew of its followers when its leader epoch changes, so"
     " that stale log ends do not move the high watermark.",
     "Vanlightly kafka-tlaplus"},
    {Rule::kRestartFetcherOnNewEpochOnly, "restart-fetcher-on-new-epoch",
     "A follower restarts its fetcher only for a leader epoch newer than its own, so "
     "that an old leader is not followed again.",
     "Vanlightly kafka-tlaplus"},
    {Rule::kMatchFetchOffset, "match-fetch-offset",
     "A fetch response counts only if the replica still stands at the offset that was "
     "asked for.",
     "Vanlightly kafka-tlaplus"},
    {Rule::kMatchFetchEpoch, "match-fetch-epoch",
     "A fetch response counts only in the leader epoch in which it was asked for.", "KAFKA-7786"},
    {Rule::kAppendOnlyFetchedEpoch, "append-only-fetched-epoch",
     "A follower appends no batch of a later leader epoch than that of its fetch.",
     "KAFKA-17862, KIP-320"},
    {Rule::kClampFollowerHighWatermark, "clamp-follower-high-watermark",
     "A follower takes over its leader's high watermark only as far as its own log reaches.",
     "Kafka UnifiedLog.updateHighWatermark"},
    {Rule::kFenceOldLeaderEpoch, "fence-old-leader-epoch",
     "A request with an older leader epoch is refused with FENCED_LEADER_EPOCH.", "KIP-320"},
    {Rule::kRefuseNewerLeaderEpoch, "refuse-newer-leader-epoch",
     "A request with a newer leader epoch than the replica's is refused with "
     "UNKNOWN_LEADER_EPOCH, so that a deposed leader serves nobody who knows better.",
     "KIP-320"},
    {Rule::kCheckLastFetchedEpoch, "check-last-fetched-epoch",
     "A leader compares the epoch of a follower's last record with its own history and answers "
     "where the two part, not with records to append behind them.",
     "KIP-595"},
    {Rule::kHighWatermarkOverMaximalIsr, "hw-over-maximal-isr",
     "The high watermark waits for replicas whose addition to the ISR is in flight, "
     "since the controller may already have committed it.",
     "KIP-497, KAFKA-8836"},
    {Rule::kLeavingReplicasCount, "leaving-replicas-count",
     "The high watermark waits for replicas whose removal from the ISR is in flight, since the "
     "controller may refuse it.",
     "KIP-497"},
    {Rule::kHighWatermarkNeedsMinIsr, "hw-needs-min-isr",
     "The high watermark stands still while the ISR is smaller than "
     "min.insync.replicas.",
     "KIP-966"},
    {Rule::kMinIsrBeforeAppend, "min-isr-before-append",
     "With acks=all nothing is appended while the ISR is smaller than "
     "min.insync.replicas (NOT_ENOUGH_REPLICAS).",
     "Kafka Partition.appendRecordsToLeader"},
    {Rule::kMinIsrBeforeAnswer, "min-isr-before-answer",
     "An acks=all produce is answered NOT_ENOUGH_REPLICAS_AFTER_APPEND when the ISR "
     "shrank below min.insync.replicas meanwhile.",
     "Kafka Partition.checkEnoughReplicasReachOffset"},
    {Rule::kExpandNeedsHighWatermark, "expand-needs-high-watermark",
     "A replica joins the ISR only after it has reached the leader's high watermark.",
     "Vanlightly kafka-tlaplus"},
    {Rule::kExpandNeedsEpochStart, "expand-needs-epoch-start",
     "A replica joins the ISR only after it has reached the start of the leader's "
     "epoch.",
     "KAFKA-7128"},
    {Rule::kExpandNeedsEligibility, "expand-needs-eligibility",
     "Only an unfenced broker that is not shutting down joins an ISR.", "KIP-841"},
    {Rule::kExpandWhenUnfenced, "expand-when-unfenced",
     "A replica that fell out of the ISR is proposed for it again when it has caught up and its "
     "broker is unfenced; nobody else would ever take it in.",
     "KIP-497, KIP-841"},
    {Rule::kSameEndIsInSync, "same-end-is-in-sync",
     "A follower whose log ends where the leader's does is in sync however long ago it fetched, "
     "so that idle partitions keep their ISR.",
     "Kafka Replica.isCaughtUp"},
    {Rule::kResendIsrChange, "resend-isr-change",
     "A leader sends an ISR change again when its request is lost or the controller could not "
     "decide it, since no other change is possible meanwhile.",
     "KIP-497"},
    {Rule::kCheckFollowerBrokerEpoch, "check-follower-broker-epoch",
     "A follower's fetch carries its broker epoch and counts only while that is the "
     "registered one, so that a wiped and restarted broker is not taken for its former"
     " self.",
     "KIP-903"},
    {Rule::kMonotonicHighWatermark, "monotonic-high-watermark",
     "A leader's high watermark never falls within its epoch.", "KIP-207"},
    {Rule::kIdempotentSequences, "idempotent-sequences",
     "Batches of an idempotent producer are appended once and in sequence.", "KIP-98"},
    {Rule::kBeginAtSequenceZero, "begin-at-sequence-zero",
     "A partition that never held a record takes an idempotent producer's first batch first: one "
     "that overtook it would shut it out for good.",
     "KAFKA-15591"},
    {Rule::kProduceToLeaderOnly, "produce-to-leader-only",
     "Only the leader of a partition takes what producers send; others answer "
     "NOT_LEADER_OR_FOLLOWER.",
     "Kafka Partition.appendRecordsToLeader"},
    {Rule::kReadBelowHighWatermark, "read-below-high-watermark",
     "Consumers are served records below the high watermark only.", "Kafka Partition.readRecords"},
    {Rule::kWaitAboveHighWatermark, "wait-above-high-watermark",
     "A consumer whose position lies between the high watermark and the log end waits there: a new "
     "leader or a follower may not know yet that what it has read is committed.",
     "KAFKA-9952, KIP-392"},
    {Rule::kLatestNeedsHighWatermark, "latest-needs-high-watermark",
     "A new leader names the latest offset only when its high watermark has reached the start of "
     "its epoch (OFFSET_NOT_AVAILABLE), or consumers would be sent back.",
     "KIP-207"},
    {Rule::kRetentionBelowHighWatermark, "retention-below-high-watermark",
     "Retention deletes only segments that lie wholly below the high watermark.", "KAFKA-5634"},
    {Rule::kAnswerAfterHighWatermark, "answer-after-high-watermark",
     "An acks=all produce is answered only when the high watermark has passed its last"
     " record.",
     "Kafka DelayedProduce"},
    {Rule::kExpireWaitingProduces, "expire-waiting-produces",
     "A produce that waits longer than its own timeout is answered REQUEST_TIMED_OUT.",
     "Kafka DelayedOperation"},
    {Rule::kAnswerProducesOfLostLeader, "answer-produces-of-lost-leader",
     "A broker that leads no longer answers the produces that wait there with "
     "NOT_LEADER_OR_FOLLOWER, since nothing else will release them.",
     "Kafka ReplicaManager.completeDelayedOperationsWhenNotPartitionLeader"},
    {Rule::kRecoverUncleanLog, "recover-unclean-log",
     "After an unclean stop the log is scanned from the recovery point and cut at the "
     "first damaged batch.",
     "Kafka LogLoader"},
    {Rule::kVerifyBatchCrc, "verify-batch-crc",
     "A batch whose CRC-32C does not match its bytes is refused.", "Kafka record format v2"},
    {Rule::kKeepEpochZero, "keep-epoch-zero",
     "Entries of leader epoch 0 survive recovery of the leader-epoch cache.", "KAFKA-10432"},
    {Rule::kRemoveCleanMarkerAtStart, "remove-clean-marker-at-start",
     "The marker of a clean shutdown is removed as soon as it has been read.", "KAFKA-10471"},
    {Rule::kSyncNewFilesIntoDirectory, "sync-new-files-into-directory",
     "Before a log counts as synced its directory is synced too, or a power loss takes a whole new "
     "segment with its name.",
     "KAFKA-10471, Kafka LocalLog.flush"},
    {Rule::kKeepLastBatchOfProducer, "keep-last-batch-of-producer",
     "Compaction leaves the last batch of each producer, if need be without records, since a log "
     "that is read anew learns from it which sequence comes next.",
     "KAFKA-5490"},
    {Rule::kTombstonesAgeFromCleaning, "tombstones-age-from-cleaning",
     "A tombstone stays for delete.retention.ms from the first compaction that met it, so that "
     "whoever reads from the start meanwhile learns of the deletion.",
     "KAFKA-8522, KIP-534"},
    {Rule::kVoteOncePerEpoch, "vote-once-per-epoch", "A voter gives one vote per quorum epoch.",
     "Raft 5.2, KIP-595"},
    {Rule::kPersistVoteBeforeAnswer, "persist-vote-before-answer",
     "A vote is on stable storage before it is answered.", "Raft 5.2, KIP-595"},
    {Rule::kVoteNeedsUpToDateLog, "vote-needs-up-to-date-log",
     "A vote goes only to a candidate whose log is at least as up to date as the "
     "voter's.",
     "Raft 5.4.1"},
    {Rule::kPreVote, "pre-vote",
     "A voter asks whether it would win before it raises the epoch, so that one cut "
     "off does not depose a healthy leader.",
     "KIP-996"},
    {Rule::kCheckQuorum, "check-quorum",
     "A quorum leader that a majority has not fetched from in time resigns.",
     "KAFKA-15489, KIP-853"},
    {Rule::kResignAfterRestart, "resign-after-restart",
     "A quorum leader that restarts never leads again in the same epoch, since its "
     "unsynced tail may be gone.",
     "KAFKA-10527"},
    {Rule::kCommitOnlyOwnEpoch, "commit-only-own-epoch",
     "The quorum's high watermark moves only past the start of the leader's own epoch.",
     "Raft 5.4.2"},
    {Rule::kQuorumCountsSyncedOnly, "quorum-counts-synced-only",
     "A quorum leader counts its own log only as far as it is synced.", "KIP-595"},
    {Rule::kSyncBeforeFetch, "sync-before-fetch",
     "A voter syncs what it has appended before its next fetch acknowledges it.", "KIP-595"},
    {Rule::kRediscoverQuorumLeader, "rediscover-quorum-leader",
     "A member that follows a quorum leader believes an answer that names a newer epoch or "
     "another leader, lest it ask a deposed leader for ever.",
     "KAFKA-17030, KIP-595"},
    {Rule::kSnapshotReplacesMetadata, "snapshot-replaces-metadata",
     "A snapshot of the metadata replaces all that a node knew: what it does not hold was "
     "deleted.",
     "KIP-630, Kafka MetadataDelta.finishSnapshot"},
    {Rule::kCheckIncarnation, "check-incarnation",
     "A registration from another incarnation while a session lives is refused, and a "
     "new incarnation leaves every ISR first.",
     "KIP-631, Vanlightly kafka-tlaplus"},
    {Rule::kAlterPartitionChecksBrokerEpoch, "alter-partition-checks-broker-epoch",
     "AlterPartition is refused when a proposed ISR member's or the caller's broker "
     "epoch is not the registered one.",
     "KIP-903"},
    {Rule::kAlterPartitionChecksPartitionEpoch, "alter-partition-checks-partition-epoch",
     "AlterPartition is a compare-and-set on the partition epoch.", "KIP-497"},
    {Rule::kAlterPartitionChecksLeaderEpoch, "alter-partition-checks-leader-epoch",
     "AlterPartition is accepted from the current leader in its current epoch only.", "KIP-497"},
    {Rule::kAlterPartitionChecksEligibility, "alter-partition-checks-eligibility",
     "No fenced or stopping broker is accepted into an ISR (INELIGIBLE_REPLICA).", "KIP-841"},
    {Rule::kFenceStaleSessions, "fence-stale-sessions",
     "A broker whose heartbeats stay away for broker.session.timeout.ms is fenced.", "KIP-631"},
    {Rule::kFencedLeaveIsr, "fenced-leave-isr",
     "A fenced broker leaves every ISR and leads nothing, in the same batch of "
     "records.",
     "KIP-631"},
    {Rule::kElectFromIsrOnly, "elect-from-isr-only",
     "Unless unclean elections are allowed a leader comes from the ISR or the ELR.", "KIP-966"},
    {Rule::kReassignmentNeedsTargetInIsr, "reassignment-needs-target-in-isr",
     "A reassignment completes only when every target replica is in the ISR.", "KIP-455"},
    {Rule::kShutdownWaitsForMetadata, "shutdown-waits-for-metadata",
     "A stopping broker is let go only when every active broker knows that it leads "
     "nothing.",
     "KAFKA-14238, KIP-631"},
    {Rule::kFixShutdownOffset, "fix-shutdown-offset",
     "What active brokers must have read before a broker may stop is fixed when its shutdown "
     "begins, or it would run away from them.",
     "KAFKA-14292"},
    {Rule::kUnfenceNeedsCaughtUpMetadata, "unfence-needs-caught-up-metadata",
     "A broker is unfenced only after it has read the metadata up to its own "
     "registration.",
     "KIP-631"},
    {Rule::kElectOnUnfence, "elect-on-unfence",
     "When a broker is unfenced, partitions without a leader that it may lead get one in the same "
     "batch of records.",
     "KIP-631, Kafka ReplicationControlManager.handleBrokerUnfenced"},
    {Rule::kElr, "eligible-leader-replicas",
     "Replicas that leave the ISR below min.insync.replicas stay eligible to lead, "
     "unless they stopped uncleanly.",
     "KIP-966"},
    {Rule::kFetchEpochValidation, "fetch-epoch-validation",
     "A consumer checks its position against the new leader's epochs before it goes on"
     " fetching.",
     "KIP-320"},
    {Rule::kDeliveryTimeout, "delivery-timeout",
     "A producer reports an error for a record that is not acknowledged within "
     "delivery.timeout.ms.",
     "KIP-91"},
    {Rule::kUnansweredSendIsOpen, "unanswered-send-is-open",
     "A producer that gives up a batch whose request got no answer does not say that it failed for "
     "certain: it may be in the log.",
     "KIP-91, Jepsen kafka"},
    {Rule::kPositionFollowsDelivery, "position-follows-delivery",
     "A consumer's position is behind the last record that it gave to the application, not behind "
     "all that it has fetched.",
     "Kafka FetchCollector.fetchRecords"},
    {Rule::kMatchFetchPosition, "match-fetch-position",
     "A fetch response counts only if the consumer still stands at the offset that was asked for "
     "and reads from that broker.",
     "Kafka FetchCollector.handleInitializeSuccess"},
    {Rule::kCommitInCurrentGeneration, "commit-in-current-generation",
     "Only members of a group's current generation commit offsets: one that was expelled and has "
     "not heard of it must not move the offsets of its successor.",
     "KAFKA-2596, Kafka GroupCoordinator.validateOffsetCommit"},
    {Rule::kAnswerStoredCommits, "answer-stored-commits",
     "A commit is answered when the in-sync replicas of the offsets topic have it, or the next "
     "coordinator may not know it.",
     "Kafka GroupMetadataManager.storeOffsets"},
    {Rule::kLoadGroupsBeforeServing, "load-groups-before-serving",
     "A new coordinator reads its partition of the offsets topic before it answers for the groups "
     "there (COORDINATOR_LOAD_IN_PROGRESS).",
     "Kafka GroupMetadataManager.loadGroupsAndOffsets"},
    {Rule::kExpireSilentMembers, "expire-silent-members",
     "A member without heartbeats for session.timeout.ms leaves the group, so that others read its "
     "partitions. The same holds for a new one whose JoinGroup has waited for 5 min.",
     "KIP-62, KAFKA-9752"},
    {Rule::kExpectSyncs, "expect-syncs",
     "A member that is told of a generation and never asks for its assignment leaves the group "
     "after the rebalance timeout; nobody has partitions before the leader has given them out.",
     "KAFKA-12890"},
    {Rule::kWaitForRevokedPartitions, "wait-for-revoked-partitions",
     "In a group of the newer protocol a partition is given to a member when the one that had it "
     "has said that it gave it up, or was expelled.",
     "KIP-848"},
    {Rule::kMemberIdFirst, "member-id-first",
     "A new member is told its id before it joins (MEMBER_ID_REQUIRED). Otherwise each JoinGroup "
     "that is repeated for want of an answer leaves a member behind that is nobody.",
     "KIP-394, KAFKA-7610"},
    {Rule::kLoadBeforeExpiring, "load-before-expiring",
     "A coordinator lets offsets expire only once it has read its whole partition of the offsets "
     "topic: behind an old offset there may be a newer one, which the removal would take as well.",
     "Koshy, Kafkaesque Days at LinkedIn (2016)"},
    {Rule::kGiveUpBeforeJoining, "give-up-before-joining",
     "Before it joins the next generation a member gives up the partitions that others may get "
     "there.",
     "KIP-429, KAFKA-14639"},
    {Rule::kAutoCommitInPolls, "auto-commit-in-polls",
     "Automatic commits happen within polls, when the application has dealt with what the last one "
     "gave it.",
     "Kafka ConsumerCoordinator.maybeAutoCommitOffsetsAsync"},
    {Rule::kRebalanceOnNewPartitions, "rebalance-on-new-partitions",
     "The leader of a group asks for a rebalance when partitions come to a topic that the group "
     "reads; nobody else would give them to a member.",
     "Kafka ConsumerCoordinator.rejoinNeededOrPending"},
    {Rule::kNewestClaimCounts, "newest-claim-counts",
     "When several members claim a partition, the sticky assignors believe the claim of the newest "
     "generation: who was away claims what others have had since.",
     "KIP-341, KAFKA-7026, KAFKA-12984"},
    {Rule::kRediscoverCoordinator, "rediscover-coordinator",
     "A client that is answered NOT_COORDINATOR asks which broker coordinates its group now.",
     "KAFKA-4362, KAFKA-13563"},
    {Rule::kCommitLeaderEpoch, "commit-leader-epoch",
     "A committed offset names the leader epoch of the record before it, so that who reads on "
     "there finds out whether the log was cut meanwhile.",
     "KIP-320, KAFKA-20507"},
    {Rule::kReadBelowLastStableOffset, "read-below-last-stable-offset",
     "A read_committed consumer is given nothing beyond the first record of a transaction that is "
     "not decided yet.",
     "KIP-98"},
    {Rule::kFenceOldProducerEpoch, "fence-old-producer-epoch",
     "A partition refuses the records of a producer when it has seen a newer epoch of its id.",
     "KIP-98"},
    {Rule::kVerifyTransactions, "verify-transactions",
     "The first batch of a transaction in a partition is appended when the coordinator has "
     "confirmed that the partition is in the transaction. A late batch would open one that nobody "
     "ends.",
     "KIP-890, KAFKA-14402"},
    {Rule::kRememberUnverified, "remember-unverified",
     "While a transaction's first batch in a partition is not confirmed, batches behind it are "
     "refused: one that was taken would shut the first one out for ever.",
     "KAFKA-14920, KAFKA-16386"},
    {Rule::kRepeatMarkers, "repeat-markers",
     "A partition takes a marker again that it has already, since a coordinator that got no answer "
     "sends it once more.",
     "KAFKA-19999"},
    {Rule::kFenceOldCoordinator, "fence-old-coordinator",
     "A partition refuses a producer's marker when it has one from a later coordinator.", "KIP-98"},
    {Rule::kTellAbortedTransactions, "tell-aborted-transactions",
     "A fetch tells a read_committed consumer which transactions among its records were aborted.",
     "KIP-98"},
    {Rule::kCompactByCommittedRecords, "compact-by-committed-records",
     "Compaction removes aborted records, and lets none of them supersede an older record of its "
     "key.",
     "KIP-98"},
    {Rule::kStoreDecisionFirst, "store-decision-first",
     "A coordinator tells partitions to commit or abort when that decision is replicated; the next "
     "coordinator might decide otherwise.",
     "KIP-98"},
    {Rule::kEndTransactionOfOwnEpoch, "end-transaction-of-own-epoch",
     "EndTxn ends the transaction of the epoch that it names, and no other.",
     "KAFKA-9600, KAFKA-17754, KIP-890"},
    {Rule::kBumpFencedEpochOnce, "bump-fenced-epoch-once",
     "A coordinator that could not store a producer's new epoch tries again with the same one; "
     "otherwise each attempt takes one of the 32,767 that there are.",
     "KAFKA-9666"},
    {Rule::kFinishDecidedTransactions, "finish-decided-transactions",
     "A new coordinator tells the partitions of each transaction that the old one had decided and "
     "not finished.",
     "KIP-98"},
    {Rule::kAbortOverdueTransactions, "abort-overdue-transactions",
     "A coordinator aborts a transaction that is open for longer than its transaction.timeout.ms; "
     "read_committed consumers wait for it.",
     "KIP-98"},
    {Rule::kOffsetsWaitForTransaction, "offsets-wait-for-transaction",
     "Offsets that were committed within a transaction count for the group when the transaction "
     "has committed, and are forgotten when it has aborted.",
     "KIP-98"},
    {Rule::kRefuseUnstableOffsets, "refuse-unstable-offsets",
     "A consumer that asks for stable offsets waits while an open transaction has committed one "
     "for the partition; it would read again what that transaction has processed.",
     "KIP-447"},
    {Rule::kCheckMemberInTransaction, "check-member-in-transaction",
     "Offsets in a transaction are taken from a member of the group's present generation only.",
     "KIP-447"},
    {Rule::kRestartAllSequences, "restart-all-sequences",
     "With a new epoch a producer's sequences begin at 0 in every partition, also where nothing "
     "was on its way.",
     "KAFKA-12152, KAFKA-14359"},
}};

}  // namespace

std::span<const RuleInfo> rule_table() { return kTable; }

std::optional<Rule> find_rule(std::string_view name) {
  for (const RuleInfo& info : kTable) {
    if (info.name == name) return info.rule;
  }
  return std::nullopt;
}

void Rules::describe(StateVisitor& v) const {
  for (const std::uint64_t word : off_) visit(v, "off", word);
}

}  // namespace logarium
