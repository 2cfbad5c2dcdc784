#include "engine/config/rules.hpp"

#include <array>

#include "engine/base/state_visitor.hpp"

namespace logarium {
namespace {

constexpr std::array<RuleInfo, kRuleCount> kTable = {{
    {Rule::kTruncateByLeaderEpoch, "truncate-by-leader-epoch",
     "A follower truncates where its log diverges from the leader's. Truncating to its own high "
     "watermark, which lags, would lose acknowledged records.",
     "KIP-101, KIP-279, KIP-595"},
    {Rule::kFollowerResetOnEpochChange, "reset-follower-state",
     "A leader resets its follower state when its leader epoch changes, so that stale log end "
     "offsets do not advance the high watermark.",
     "Vanlightly kafka-tlaplus"},
    {Rule::kRestartFetcherOnNewEpochOnly, "restart-fetcher-on-new-epoch",
     "A follower restarts its fetcher only for a leader epoch newer than its own, so "
     "that an old leader is not followed again.",
     "Vanlightly kafka-tlaplus"},
    {Rule::kMatchFetchOffset, "match-fetch-offset",
     "A fetch response counts only if the replica is still at the requested offset.",
     "Vanlightly kafka-tlaplus"},
    {Rule::kMatchFetchEpoch, "match-fetch-epoch",
     "A fetch response counts only in the leader epoch in which it was requested.", "KAFKA-7786"},
    {Rule::kAppendOnlyFetchedEpoch, "append-only-fetched-epoch",
     "A follower appends no batch of a later leader epoch than that of its fetch.",
     "KAFKA-17862, KIP-320"},
    {Rule::kClampFollowerHighWatermark, "clamp-follower-high-watermark",
     "A follower adopts its leader's high watermark only up to its own log end offset.",
     "Kafka UnifiedLog.updateHighWatermark"},
    {Rule::kFollowLeaderHighWatermark, "follow-leader-high-watermark",
     "A follower takes its high watermark from its leader. Its own log end may include records "
     "that are never committed.",
     "KIP-392"},
    {Rule::kFenceOldLeaderEpoch, "fence-old-leader-epoch",
     "A request with an older leader epoch is refused with FENCED_LEADER_EPOCH.", "KIP-320"},
    {Rule::kRefuseNewerLeaderEpoch, "refuse-newer-leader-epoch",
     "A request with a newer leader epoch than the replica's is refused with UNKNOWN_LEADER_EPOCH, "
     "so that a deposed leader does not serve clients with newer metadata.",
     "KIP-320"},
    {Rule::kCheckLastFetchedEpoch, "check-last-fetched-epoch",
     "A leader compares the epoch of a follower's last record with its own history and returns the "
     "diverging epoch instead of records if they differ.",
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
     "The high watermark does not advance while the ISR is smaller than min.insync.replicas.",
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
     "broker is unfenced; only the leader can add it.",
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
     "A follower's fetch carries its broker epoch and counts only while that is the registered "
     "one, so that a wiped and restarted broker is not mistaken for its previous incarnation.",
     "KIP-903"},
    {Rule::kMonotonicHighWatermark, "monotonic-high-watermark",
     "A leader's high watermark never decreases within its epoch.", "KIP-207"},
    {Rule::kIdempotentSequences, "idempotent-sequences",
     "Batches of an idempotent producer are appended once and in sequence.", "KIP-98"},
    {Rule::kBeginAtSequenceZero, "begin-at-sequence-zero",
     "A partition that never held a record accepts only sequence 0 from an idempotent producer. "
     "Accepting a later batch first would block the first batch permanently.",
     "KAFKA-15591"},
    {Rule::kProduceToLeaderOnly, "produce-to-leader-only",
     "Only the leader of a partition accepts produce requests; other brokers return "
     "NOT_LEADER_OR_FOLLOWER.",
     "Kafka Partition.appendRecordsToLeader"},
    {Rule::kReadBelowHighWatermark, "read-below-high-watermark",
     "Consumers are served records below the high watermark only.", "Kafka Partition.readRecords"},
    {Rule::kWaitAboveHighWatermark, "wait-above-high-watermark",
     "A consumer whose position lies between the high watermark and the log end waits there: a new "
     "leader or a follower may not know yet that the consumed records are committed.",
     "KAFKA-9952, KIP-392"},
    {Rule::kLatestNeedsHighWatermark, "latest-needs-high-watermark",
     "A new leader returns the latest offset only when its high watermark has reached the start of "
     "its epoch (OFFSET_NOT_AVAILABLE), or consumers would see the offset decrease.",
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
     "A broker that loses leadership fails its waiting produce requests with "
     "NOT_LEADER_OR_FOLLOWER, since nothing else would complete them.",
     "Kafka ReplicaManager.completeDelayedOperationsWhenNotPartitionLeader"},
    {Rule::kRecoverUncleanLog, "recover-unclean-log",
     "After an unclean shutdown the log is scanned from the recovery point and truncated at the "
     "first corrupt batch.",
     "Kafka LogLoader"},
    {Rule::kVerifyBatchCrc, "verify-batch-crc",
     "A batch whose CRC-32C does not match its bytes is refused.", "Kafka record format v2"},
    {Rule::kKeepEpochZero, "keep-epoch-zero",
     "Entries of leader epoch 0 survive recovery of the leader-epoch cache.", "KAFKA-10432"},
    {Rule::kRemoveCleanMarkerAtStart, "remove-clean-marker-at-start",
     "The marker of a clean shutdown is removed as soon as it has been read.", "KAFKA-10471"},
    {Rule::kSyncNewFilesIntoDirectory, "sync-new-files-into-directory",
     "Before a log counts as synced its directory is synced too, or a power loss can lose a whole "
     "new segment file.",
     "KAFKA-10471, Kafka LocalLog.flush"},
    {Rule::kTruncateProducerState, "truncate-producer-state",
     "A truncation rebuilds the producer state, so that the retry of a truncated batch is not "
     "taken for a duplicate.",
     "KIP-98"},
    {Rule::kKeepLastBatchOfProducer, "keep-last-batch-of-producer",
     "Compaction keeps the last batch of each producer, even if it is empty, since reloading the "
     "log recovers the next sequence number from it.",
     "KAFKA-5490"},
    {Rule::kTombstonesAgeFromCleaning, "tombstones-age-from-cleaning",
     "A tombstone stays for delete.retention.ms from the first compaction that saw it, so that a "
     "consumer that reads from the start in that time sees the deletion.",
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
     "A voter asks whether it would win before it raises the epoch, so that a partitioned voter "
     "does not depose a healthy leader.",
     "KIP-996"},
    {Rule::kCheckQuorum, "check-quorum",
     "A quorum leader resigns if a majority has not fetched from it in time.",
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
     "A follower of the quorum leader accepts a response that names a newer epoch or another "
     "leader; otherwise it would fetch from a deposed leader forever.",
     "KAFKA-17030, KIP-595"},
    {Rule::kSnapshotReplacesMetadata, "snapshot-replaces-metadata",
     "A metadata snapshot replaces all of a node's metadata: anything that it lacks was deleted.",
     "KIP-630, Kafka MetadataDelta.finishSnapshot"},
    {Rule::kCheckIncarnation, "check-incarnation",
     "A registration from another incarnation while a session is active is refused, and a new "
     "incarnation leaves every ISR first.",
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
     "A broker that sends no heartbeat for broker.session.timeout.ms is fenced.", "KIP-631"},
    {Rule::kFencedLeaveIsr, "fenced-leave-isr",
     "A fenced broker leaves every ISR and leads nothing, in the same batch of "
     "records.",
     "KIP-631"},
    {Rule::kElectFromIsrOnly, "elect-from-isr-only",
     "Unless unclean elections are allowed a leader comes from the ISR or the ELR.", "KIP-966"},
    {Rule::kReassignmentNeedsTargetInIsr, "reassignment-needs-target-in-isr",
     "A reassignment completes only when the added replicas are in the ISR, and all target "
     "replicas if the replication factor falls or in ZooKeeper mode.",
     "KIP-455"},
    {Rule::kShutdownWaitsForMetadata, "shutdown-waits-for-metadata",
     "A controlled shutdown completes only when every active broker knows that the stopping broker "
     "leads nothing.",
     "KAFKA-14238, KIP-631"},
    {Rule::kFixShutdownOffset, "fix-shutdown-offset",
     "The metadata offset that active brokers must reach before a broker may stop is fixed when "
     "its shutdown begins; otherwise they might never catch up with it.",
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
     "A consumer checks its position against the new leader's epochs before it resumes fetching.",
     "KIP-320"},
    {Rule::kDeliveryTimeout, "delivery-timeout",
     "A producer reports an error for a record that is not acknowledged within "
     "delivery.timeout.ms.",
     "KIP-91"},
    {Rule::kUnansweredSendIsOpen, "unanswered-send-is-open",
     "A producer that gives up on a batch without a response reports an unknown outcome, not a "
     "definite failure: the batch may be in the log.",
     "KIP-91, Jepsen kafka"},
    {Rule::kPositionFollowsDelivery, "position-follows-delivery",
     "A consumer's position follows the last record that it returned to the application, not the "
     "last one that it fetched.",
     "Kafka FetchCollector.fetchRecords"},
    {Rule::kMatchFetchPosition, "match-fetch-position",
     "A fetch response counts only if the consumer is still at the requested offset and reads from "
     "that broker.",
     "Kafka FetchCollector.handleInitializeSuccess"},
    {Rule::kCommitInCurrentGeneration, "commit-in-current-generation",
     "Only members of a group's current generation commit offsets: a member that was removed "
     "without noticing must not move the offsets of its successor.",
     "KAFKA-2596, Kafka GroupCoordinator.validateOffsetCommit"},
    {Rule::kAnswerStoredCommits, "answer-stored-commits",
     "An offset commit is acknowledged only when the in-sync replicas of the offsets topic have "
     "it; otherwise the next coordinator may lack it.",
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
     "A member that joins a generation but never sends SyncGroup is removed after the rebalance "
     "timeout; no member has partitions until the leader sends the assignment.",
     "KAFKA-12890"},
    {Rule::kWaitForRevokedPartitions, "wait-for-revoked-partitions",
     "In a KIP-848 group a partition is assigned to a member only after its previous owner has "
     "confirmed the revocation or was removed.",
     "KIP-848"},
    {Rule::kMemberIdFirst, "member-id-first",
     "A new member receives its id before it joins (MEMBER_ID_REQUIRED). Otherwise each JoinGroup "
     "that is retried after a lost response leaves a phantom member.",
     "KIP-394, KAFKA-7610"},
    {Rule::kLoadBeforeExpiring, "load-before-expiring",
     "A coordinator expires offsets only after it has loaded its whole partition of the offsets "
     "topic: an old offset may be followed by a newer one, which the expiry would delete too.",
     "Koshy, Kafkaesque Days at LinkedIn (2016)"},
    {Rule::kKeepWaitingMembers, "keep-waiting-members",
     "A member's session does not expire while its JoinGroup or SyncGroup waits for the group, "
     "since it sends no heartbeats then.",
     "Kafka ClassicGroupMember.hasSatisfiedHeartbeat"},
    {Rule::kAcceptPreviousMemberEpoch, "accept-previous-member-epoch",
     "A heartbeat in the previous member epoch is accepted if the member owns only assigned "
     "partitions: the response with the new epoch may have been lost.",
     "KIP-848"},
    {Rule::kKeepSubscribedOffsets, "keep-subscribed-offsets",
     "The offsets of a topic do not expire while a member of the group subscribes to it.",
     "KIP-211, KAFKA-4682"},
    {Rule::kGiveUpBeforeJoining, "give-up-before-joining",
     "Before it joins the next generation, a member revokes the partitions that may be assigned to "
     "others.",
     "KIP-429, KAFKA-14639"},
    {Rule::kAutoCommitInPolls, "auto-commit-in-polls",
     "Automatic commits happen within polls, after the application has processed the records of "
     "the previous poll.",
     "Kafka ConsumerCoordinator.maybeAutoCommitOffsetsAsync"},
    {Rule::kRebalanceOnNewPartitions, "rebalance-on-new-partitions",
     "The group leader requests a rebalance when partitions are added to a subscribed topic; "
     "otherwise they would stay unassigned.",
     "Kafka ConsumerCoordinator.rejoinNeededOrPending"},
    {Rule::kNewestClaimCounts, "newest-claim-counts",
     "When several members claim a partition, the sticky assignors accept the claim of the newest "
     "generation: a returning member may claim partitions that were reassigned.",
     "KIP-341, KAFKA-7026, KAFKA-12984"},
    {Rule::kRediscoverCoordinator, "rediscover-coordinator",
     "A client that receives NOT_COORDINATOR looks up its group's coordinator again.",
     "KAFKA-4362, KAFKA-13563"},
    {Rule::kCommitLeaderEpoch, "commit-leader-epoch",
     "A committed offset includes the leader epoch of the record before it, so that a consumer "
     "that resumes there detects log truncation.",
     "KIP-320, KAFKA-20507"},
    {Rule::kReadBelowLastStableOffset, "read-below-last-stable-offset",
     "A read_committed consumer receives nothing beyond the first record of a transaction that is "
     "not decided yet.",
     "KIP-98"},
    {Rule::kFenceOldProducerEpoch, "fence-old-producer-epoch",
     "A partition refuses the records of a producer when it has seen a newer epoch of its id.",
     "KIP-98"},
    {Rule::kVerifyTransactions, "verify-transactions",
     "The first batch of a transaction in a partition is appended only after the coordinator has "
     "confirmed that the partition is in the transaction. A late batch would open a hanging "
     "transaction.",
     "KIP-890, KAFKA-14402"},
    {Rule::kRememberUnverified, "remember-unverified",
     "While a transaction's first batch in a partition is not confirmed, later batches are "
     "refused: accepting one would block the first batch permanently.",
     "KAFKA-14920, KAFKA-16386"},
    {Rule::kRepeatMarkers, "repeat-markers",
     "A partition accepts a duplicate marker, since a coordinator that got no response sends it "
     "again.",
     "KAFKA-19999"},
    {Rule::kFenceOldCoordinator, "fence-old-coordinator",
     "A partition refuses a producer's marker when it has one from a later coordinator.", "KIP-98"},
    {Rule::kTellAbortedTransactions, "tell-aborted-transactions",
     "A fetch response to a read_committed consumer lists the aborted transactions among its "
     "records.",
     "KIP-98"},
    {Rule::kCompactByCommittedRecords, "compact-by-committed-records",
     "Compaction removes aborted records, and lets none of them supersede an older record of its "
     "key.",
     "KIP-98"},
    {Rule::kStoreDecisionFirst, "store-decision-first",
     "A coordinator writes commit or abort markers only after its decision is replicated; "
     "otherwise the next coordinator might decide differently.",
     "KIP-98"},
    {Rule::kEndTransactionOfOwnEpoch, "end-transaction-of-own-epoch",
     "EndTxn ends the transaction of the epoch that it names, and no other.",
     "KAFKA-9600, KAFKA-17754, KIP-890"},
    {Rule::kBumpFencedEpochOnce, "bump-fenced-epoch-once",
     "A coordinator that could not store a producer's new epoch tries again with the same one; "
     "otherwise each attempt uses up one of the 32,767 epochs.",
     "KAFKA-9666"},
    {Rule::kFinishDecidedTransactions, "finish-decided-transactions",
     "A new coordinator writes the markers of each transaction that the old one had decided but "
     "not completed.",
     "KIP-98"},
    {Rule::kAbortOverdueTransactions, "abort-overdue-transactions",
     "A coordinator aborts a transaction that is open for longer than its transaction.timeout.ms; "
     "read_committed consumers wait for it.",
     "KIP-98"},
    {Rule::kOffsetsWaitForTransaction, "offsets-wait-for-transaction",
     "Offsets that were committed within a transaction count for the group when the transaction "
     "has committed, and are discarded when it has aborted.",
     "KIP-98"},
    {Rule::kRefuseUnstableOffsets, "refuse-unstable-offsets",
     "A consumer that asks for stable offsets waits while an open transaction has committed one "
     "for the partition; otherwise it would reprocess that transaction's input.",
     "KIP-447"},
    {Rule::kCheckMemberInTransaction, "check-member-in-transaction",
     "Offsets in a transaction are accepted only from a member of the group's current generation.",
     "KIP-447"},
    {Rule::kRestartAllSequences, "restart-all-sequences",
     "With a new epoch a producer's sequences begin at 0 in every partition, including those with "
     "no batch in flight.",
     "KAFKA-12152, KAFKA-14359"},
    {Rule::kAuthorizeRequests, "authorize-requests",
     "A server with an authorizer serves a request only if its ACLs allow it.", "KIP-11, KIP-801"},
    {Rule::kAcceptRepeatedIsrChange, "accept-repeated-isr-change",
     "In ZooKeeper mode, an ISR change that is stored already is answered with the current "
     "version. Otherwise a leader that missed the first answer keeps a stale version for ever.",
     "KAFKA-2729, KIP-497"},
    {Rule::kFenceControllerWrites, "fence-controller-writes",
     "In ZooKeeper mode, every write of a controller checks the version of /controller_epoch, and "
     "none is retried in a new session.",
     "KAFKA-6082"},
    {Rule::kCompareBrokerEpochs, "compare-broker-epochs",
     "In ZooKeeper mode, the controller compares broker epochs, so it notices a broker that "
     "restarted between two reads of /brokers/ids.",
     "KAFKA-1120, KIP-380"},
    {Rule::kCheckRegistrationOwner, "check-registration-owner",
     "In ZooKeeper mode, a broker is registered only if its own session owns its znode. The znode "
     "of an older session disappears when that expires.",
     "KAFKA-7165, KAFKA-1387"},
    {Rule::kAbortEventWhenDeposed, "abort-event-when-deposed",
     "In ZooKeeper mode, a controller that is deposed during an event drops it, and sends brokers "
     "nothing that ZooKeeper has not stored.",
     "KAFKA-3083"},
    {Rule::kStopReplicaChecksLeaderEpoch, "stop-replica-checks-leader-epoch",
     "In ZooKeeper mode, a broker ignores a StopReplica from before its replica's leader epoch.",
     "KIP-570, KAFKA-9539"},
    {Rule::kMarkersWaitForLeader, "markers-wait-for-leader",
     "A coordinator keeps the marker for a partition without a leader, and sends it to the next "
     "one. Kafka 4.3.0 to 4.4.0 drops it.",
     "KAFKA-20734"},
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
