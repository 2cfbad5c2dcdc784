#pragma once
// The properties with their ids, names and meanings, and the function that makes each checker.
// R: replication and log. Q: metadata quorum. C: controller. G: consumer groups. L: liveness. K:
// what clients observe. A: authorization. F: notes against state.

#include <memory>

#include "sim/checkers/checker.hpp"

namespace logarium::checkers {

inline constexpr Property kCommittedPrefix{
    "R1", "in-sync replicas hold what was committed",
    "Every in-sync replica that knows the current leader holds exactly the committed records below "
    "its log end."};
inline constexpr Property kValidHighWatermark{
    "R2", "the high watermark is held by every in-sync replica",
    "A leader commits a record only when every replica that may succeed it has the record."};
inline constexpr Property kNoAcknowledgedLoss{
    "R3", "no acknowledged record is lost",
    "Every acknowledged record is in the log of the current leader, unless retention or "
    "DeleteRecords removed it or its loss is explained."};
inline constexpr Property kLeaderCompleteness{"R4", "a new leader has all committed records",
                                              "A replica that becomes leader in a clean election "
                                              "holds every record that was ever committed."};
inline constexpr Property kCandidateCompleteness{
    "R5", "whoever may be elected has all committed records",
    "Every active member of the ISR and the ELR has a log that reaches the last committed record."};
inline constexpr Property kOneLeaderPerEpoch{
    "R6", "one leader per leader epoch",
    "In a leader epoch, only the broker that the controller elected appends as leader."};
inline constexpr Property kLogMatching{
    "R7", "logs match",
    "Two replicas that hold a batch of the same leader epoch at the same offset hold the same "
    "records there and below."};
inline constexpr Property kLogShape{
    "R8", "logs are well formed",
    "The offsets of a log increase, its leader epochs never decrease, and no batch has an epoch "
    "that the replica does not know."};
inline constexpr Property kBounds{"R9", "offsets of a replica are in order",
                                  "Log start <= last stable offset <= high watermark <= log end, "
                                  "and a checkpoint holds only a high watermark that was reached."};
inline constexpr Property kMonotonicHighWatermark{
    "R10", "the high watermark never falls",
    "Within a leader epoch, the leader's high watermark never decreases."};
inline constexpr Property kMembership{
    "R11", "ISR, ELR and leader are possible",
    "The leader is in the ISR, the ISR is a subset of the replicas, ISR and ELR are disjoint, no "
    "fenced or stopping broker is in an ISR, and epochs never decrease."};
inline constexpr Property kQuorumSuperset{
    "R12", "the leader waits for the whole committed ISR",
    "The replicas a leader waits for include every member of the committed ISR."};
inline constexpr Property kReadConsistency{
    "R13", "reads are of committed records",
    "A consumer gets a committed record at the offset at which it was committed; with "
    "read_committed, below the last stable offset."};
inline constexpr Property kProducerOrder{"R14",
                                         "records stand in the order in which they were sent",
                                         "In each partition, the batches of an idempotent producer "
                                         "are committed in the order in which they were sent."};
inline constexpr Property kIdempotence{
    "R15", "an idempotent producer's record is committed once",
    "No batch of an idempotent producer is stored twice in a partition."};
inline constexpr Property kJustifiedOutOfRange{
    "R16", "OFFSET_OUT_OF_RANGE has a cause",
    "A consumer's position is rejected or reset only when it is outside the log. A consumer that "
    "starts from a committed offset detects no truncation where there was none."};
inline constexpr Property kRetention{
    "R17", "retention deletes committed records only",
    "Retention deletes a segment only below the high watermark, and only when the topic's configs "
    "allow it. Otherwise a log start moves only for a DeleteRecords request."};
inline constexpr Property kCompaction{"R18", "compaction keeps the last value of each key",
                                      "Compaction does not change the latest value of any key, and "
                                      "tombstones stay for delete.retention.ms."};
inline constexpr Property kRecovery{
    "R19", "a restart keeps what the disk kept",
    "All written records survive a crash, and all synced records survive a power loss. A broker "
    "takes records for synced only when the disk has them, and their file's name."};
inline constexpr Property kTruncation{"R20", "in-sync replicas do not cut committed records",
                                      "A member of the ISR never truncates committed records."};
inline constexpr Property kTrueEnds{
    "R21", "consumers are told the true ends of a log",
    "The latest offset that a leader returns is its high watermark, and is not below its log end "
    "when it became leader. The earliest offset is its log start."};
inline constexpr Property kLogStarts{
    "R22", "followers begin where their leader does",
    "A follower's log start is not below its leader's, once the leader has reported it. It is "
    "above only by the follower's own retention, or that of an earlier leader."};
inline constexpr Property kFollowerHighWatermark{
    "R23", "a follower's high watermark covers only committed records",
    "Every record below a follower's high watermark has been committed by a leader."};
inline constexpr Property kProducerState{
    "R24", "producer state matches the log",
    "After a restart or a truncation, a replica's producer and coordinator epochs, sequences, "
    "timestamps, and open and aborted transactions agree with the last 32 batches of its log, or "
    "128 with transactions. Compaction keeps a producer's last batch, and each marker whose "
    "transaction has a batch left."};
inline constexpr Property kResponsesMatchLog{
    "R25", "responses match the log",
    "A broker's responses to ListOffsets, OffsetForLeaderEpoch, DeleteRecords and WriteTxnMarkers, "
    "and to a fuzzer's Produce and Fetch, agree with its log. "
    "A fuzzer's batch is accepted in sequence and only so, and a segment without timestamps ages "
    "from its last append. "
    "The header of a stored batch has the greatest timestamp of its records."};
inline constexpr Property kLogMatchesFiles{
    "R26", "a log's indexes and configs are current",
    "A log has no gap or damaged batch, its indexes and leader epochs agree with their batches, "
    "and it uses its topic's current configs, also to sync and to roll. Its files end with its "
    "last "
    "batch, which has the same CRC on all replicas. Its checkpoints of epochs and of the cleaner "
    "are true, and neither recovery nor a truncation leaves a file of a removed segment."};
inline constexpr Property kOneQuorumLeader{
    "Q1", "one quorum leader per epoch",
    "The metadata quorum has at most one leader in an epoch, and no node's epoch decreases. A "
    "leader from which no majority fetches resigns."};
inline constexpr Property kOneVote{
    "Q2", "one vote per epoch",
    "A voter casts at most one vote in an epoch, even across restarts."};
inline constexpr Property kQuorumLogKept{
    "Q3", "committed metadata is never truncated",
    "Nothing below the quorum's high watermark is truncated, and a restarted leader does not lead "
    "the same epoch again. ZooKeeper servers commit the same transactions in the same order."};
inline constexpr Property kQuorumDurability{
    "Q4", "committed metadata is on a majority's stable storage",
    "Committed metadata is synced to disk by a majority of the voters, and every new leader has "
    "it. A log continues its snapshot. The controller answers brokers from committed metadata."};
inline constexpr Property kEqualImages{
    "Q5", "equal metadata at equal offsets",
    "Nodes that applied the metadata log up to the same offset have the same metadata."};
inline constexpr Property kFencedLeadNothing{
    "C1", "fenced brokers lead nothing",
    "The metadata batch that fences a broker also removes it as leader of its partitions."};
inline constexpr Property kAlterPartitionByLeader{
    "C2", "only the leader changes the ISR",
    "An ISR change is accepted only from the leader of the epoch that it names, and only during "
    "that epoch."};
inline constexpr Property kReassignmentComplete{
    "C3", "a reassignment completes with its new replicas in sync",
    "A reassignment completes only when the added replicas are in the ISR, and all target replicas "
    "if the replication factor falls. Replicas are on distinct brokers."};
inline constexpr Property kSafeShutdown{"C4", "a broker that may stop leads nothing",
                                        "The controller lets a broker shut down only when it leads "
                                        "no partition and every active broker knows that."};
inline constexpr Property kNewestControllerRules{
    "Z1", "only the newest controller changes the cluster",
    "ZooKeeper stores no partition state of a controller after a newer one was elected. Brokers "
    "act only on "
    "what ZooKeeper has stored, and on no command that a newer one has replaced."};
inline constexpr Property kRegistrationsAgree{
    "Z2", "registrations follow sessions",
    "In a healed cluster each running broker owns its znode under /brokers/ids, and the controller "
    "knows these registrations."};

inline constexpr Property kOneOwner{"G1", "one member owns a partition",
                                    "In a group's newest generation, one member owns a partition. "
                                    "Offset commits from former owners are rejected."};
inline constexpr Property kWholeAssignment{
    "G2", "a stable group shares its partitions",
    "At the end of the run, each partition of a stable group's subscribed topics has one owner. If "
    "all members have the same subscription, the assignment is balanced."};
inline constexpr Property kRisingGenerations{
    "G3", "generations of a group rise",
    "A group never repeats a generation, even after its coordinator changes."};
inline constexpr Property kCommitsKept{
    "G4", "committed offsets are kept",
    "A member that fetches its committed offset gets the newest acknowledged one, whichever broker "
    "coordinates the group. No offset expires before offsets.retention.minutes."};
inline constexpr Property kCommitsRise{
    "G5", "committed offsets do not go back",
    "A group's committed offset decreases only after a member's position was reset, and is never "
    "beyond the end of the log."};
inline constexpr Property kAtLeastOnce{
    "G6", "a group deals with every record",
    "A member of the group has read and processed every record below the committed offset. A "
    "record may be read again after a rebalance."};
inline constexpr Property kGivenUpFirst{
    "G7", "a partition is given up before it is handed on",
    "A partition gets a new owner one generation after the former owner revoked it, and one "
    "process at a time holds a group.instance.id."};
inline constexpr Property kCoordinatorState{
    "G8", "a coordinator knows what its log says",
    "A coordinator's groups and offsets equal those that its successor would load from the log, "
    "and one broker coordinates a group."};
inline constexpr Property kFencedForCause{
    "G9", "a live member is fenced only for a cause",
    "A coordinator expels or fences a member only if it left, was replaced, missed a timeout, or "
    "sent a member epoch that is no longer valid."};
inline constexpr Property kOffsetsExpireByRule{
    "G10", "offsets expire only when Kafka's rules allow",
    "No offset expires while a member subscribes to its topic, while a classic group rebalances, "
    "or while a transaction has a pending offset for its partition. OffsetDelete spares subscribed "
    "topics, too. "
    "A commit renews the retention before it is replicated."};

inline constexpr Property kGroupAnswersCommitted{
    "G11", "a group coordinator answers from its committed log",
    "A coordinator acknowledges a commit, a deletion or a KIP-848 heartbeat only when its records "
    "are committed. OffsetFetch returns the offsets of the committed log, and no unstable one "
    "where that is asked for. A commit whose write fails can be retried, and a deleted group has "
    "no offsets. Each offset is stored with the time of its commit. "
    "A topic's offsets go with it, and a coordinator follows its partition's leader epoch. "
    "It resigns when its broker becomes a follower, even during a load."};
inline constexpr Property kMembershipFollowed{
    "G12", "a group follows its members and topics",
    "A group rebalances when its members, their subscriptions or its partitions change. It accepts "
    "no heartbeat or commit from a former member or generation, nor a tool's commit while it has "
    "members. A KIP-848 member is sent each change of its assignment, and keeps its instance id, "
    "its assignment epochs and the partitions that it reports. It gets none that another member "
    "still has. Each member can time out. A classic member may commit until its group completes a "
    "rebalance, which it does once all have joined. "
    "The leader of a new generation is a member that has joined. "
    "Each member supports the selected protocol and gets the assignment that the leader sent. In a "
    "KIP-848 group, a classic member that must revoke partitions may complete SyncGroup."};
inline constexpr Property kOneOutcome{
    "T1", "a transaction has one outcome",
    "All records of a transaction are committed or none is, and the outcome matches the producer's "
    "request and the response."};
inline constexpr Property kReadCommitted{"T2", "read_committed sees committed transactions, whole",
                                         "A read_committed consumer gets no aborted record, and "
                                         "the balances of transfers always add up."};
inline constexpr Property kWithinTransaction{"T3", "each batch stays in its transaction",
                                             "No batch becomes part of another transaction, or "
                                             "opens one that its coordinator does not know."};
inline constexpr Property kZombiesFenced{
    "T4", "a fenced producer writes no more",
    "Once a producer has a new epoch, no batch or offset written in an older epoch takes effect."};
inline constexpr Property kExactlyOnce{
    "T5", "each input is processed exactly once",
    "Offsets take effect when their transaction commits, and each input has one committed output."};
inline constexpr Property kRisingEpochs{
    "T6", "epochs of transactions only rise",
    "A producer's epoch increases in steps of one, the coordinator epoch of markers never "
    "decreases, and no producer id is assigned twice."};

inline constexpr Property kTransactionStates{
    "T7", "a transaction coordinator follows its log",
    "A coordinator's state and responses agree with its committed log, whose records follow "
    "Kafka's state machine. It aborts a transaction only in a new epoch. It does so soon after "
    "its timeout, and not before. It sends each marker until it is written, and waits for it. "
    "A verification adds no partition."};
inline constexpr Property kQuorumLeaderKnown{
    "L1", "the quorum finds a leader",
    "Soon after the last fault, the metadata quorum has a leader that every running server knows."};
inline constexpr Property kPartitionLeaderKnown{
    "L2", "every partition finds a leader",
    "Soon after the last fault, every partition with a running eligible replica has an active "
    "leader that every broker knows."};
inline constexpr Property kReplicasCatchUp{"L3", "replicas come back in sync",
                                           "Soon after the last fault, every running replica is in "
                                           "the ISR and all records are committed."};
inline constexpr Property kSendsEnd{
    "L4", "every send has an outcome",
    "A producer reports success or failure for every record within delivery.timeout.ms."};
inline constexpr Property kIsrChangeResolves{
    "L5", "ISR changes are answered",
    "After the last fault, no ISR change waits forever for its response."};
inline constexpr Property kGroupsSettle{
    "L6", "groups come to rest",
    "Soon after the last fault, every consumer group is stable and includes every running member."};
inline constexpr Property kLagDrains{
    "L7", "a group's lag drains",
    "After the last fault, the members of a group read each partition to its end."};
inline constexpr Property kTransactionsEnd{
    "L8", "transactions end",
    "After the last fault, each transaction ends no later than shortly after its timeout, and the "
    "last stable offset reaches the high watermark."};
inline constexpr Property kNothingParked{"L9", "nothing waits for ever",
                                         "No Produce with acks=all is held beyond its timeout, a "
                                         "converged cluster holds no Produce, and a started "
                                         "broker is unfenced."};
inline constexpr Property kAdminWorkEnds{"L10", "reassignments, deletions and shutdowns end",
                                         "After the last fault, reassignments complete, deleted "
                                         "replicas are removed, and controlled shutdowns finish."};
inline constexpr Property kQuietTail{
    "L11", "a healed cluster comes to rest",
    "Long after the last fault, there are no more elections, ISR changes, fencings, resets or "
    "rebalances, and idle nodes do not keep each other busy."};

inline constexpr Property kHealthyUnfenced{
    "L12", "healthy brokers are not fenced",
    "A running broker's session expires only if a fault was active somewhere in the cluster within "
    "the session timeout."};
inline constexpr Property kSessionsExpire{
    "L13", "every session can expire",
    "Each unfenced broker, and each group member that does not wait for its group, has a running "
    "session. Periodic tasks keep running, and a former coordinator holds no request."};
inline constexpr Property kLostWrite{
    "K1", "no acknowledged record is passed over",
    "A consumer that reads beyond an acknowledged record's offset gets the record (Jepsen: "
    "lost-write)."};
inline constexpr Property kSeen{"K2", "acknowledged records are read in the end",
                                "When the cluster has converged, consumers have read every "
                                "acknowledged record (Jepsen: unseen)."};
inline constexpr Property kConsistentOffsets{
    "K3", "an offset holds one record",
    "Producers and consumers see the same record at an offset (Jepsen: inconsistent-offsets)."};
inline constexpr Property kNoDuplicate{
    "K4", "an idempotent producer's record is read at one offset",
    "No record of an idempotent producer is read at two offsets (Jepsen: duplicate)."};
inline constexpr Property kIntactValues{"K5", "values arrive as they were sent",
                                        "No consumer receives a corrupt value."};
inline constexpr Property kNoFailedRead{
    "K6", "a failed record is not read",
    "A record whose send failed with a definite error is never read (Jepsen: G1a)."};
inline constexpr Property kNoPollSkip{"K7", "consumers skip nothing",
                                      "A consumer continues where its last poll ended, or at the "
                                      "position of its last seek or reset (Jepsen: poll-skip)."};
inline constexpr Property kMonotonicPoll{
    "K8", "consumers do not go back",
    "A consumer's position decreases only when it is reset (Jepsen: nonmonotonic-poll)."};
inline constexpr Property kMonotonicSend{"K9", "acknowledged offsets follow the order of sending",
                                         "An idempotent producer's records get increasing offsets "
                                         "in a partition (Jepsen: nonmonotonic-send)."};

inline constexpr Property kOnlyAllowedServed{
    "A1", "no request is served that the ACLs deny",
    "A broker serves a producer's or consumer's request for a topic, a group or a transactional id "
    "only if the ACLs that it knows allow it. Of admin requests, only DeleteRecords is judged."};

inline constexpr Property kNotesAgree{
    "F1", "notes agree with the nodes' state",
    "The notes of each node match its state, so a missing note cannot hide a bug."};

[[nodiscard]] std::unique_ptr<Checker> make_authorization();
[[nodiscard]] std::unique_ptr<Checker> make_notes_agree();
[[nodiscard]] std::unique_ptr<Checker> make_direct_view();
[[nodiscard]] std::unique_ptr<Checker> make_controller_view();
[[nodiscard]] std::unique_ptr<Checker> make_client_records();
[[nodiscard]] std::unique_ptr<Checker> make_client_order();

[[nodiscard]] std::unique_ptr<Checker> make_group_owners();
[[nodiscard]] std::unique_ptr<Checker> make_group_assignment();
[[nodiscard]] std::unique_ptr<Checker> make_group_generations();
[[nodiscard]] std::unique_ptr<Checker> make_group_offsets();
[[nodiscard]] std::unique_ptr<Checker> make_at_least_once();
[[nodiscard]] std::unique_ptr<Checker> make_coordinator_state();
[[nodiscard]] std::unique_ptr<Checker> make_groups_at_work();
[[nodiscard]] std::unique_ptr<Checker> make_fenced_for_cause();
[[nodiscard]] std::unique_ptr<Checker> make_offset_expiry();

[[nodiscard]] std::unique_ptr<Checker> make_transaction_outcomes();
[[nodiscard]] std::unique_ptr<Checker> make_read_committed();
[[nodiscard]] std::unique_ptr<Checker> make_producer_epochs();
[[nodiscard]] std::unique_ptr<Checker> make_exactly_once();
[[nodiscard]] std::unique_ptr<Checker> make_transactions_end();

[[nodiscard]] std::unique_ptr<Checker> make_quorum_leader_known();
[[nodiscard]] std::unique_ptr<Checker> make_partition_leader_known();
[[nodiscard]] std::unique_ptr<Checker> make_replicas_catch_up();
[[nodiscard]] std::unique_ptr<Checker> make_sends_end();
[[nodiscard]] std::unique_ptr<Checker> make_isr_change_resolves();
[[nodiscard]] std::unique_ptr<Checker> make_nothing_parked();
[[nodiscard]] std::unique_ptr<Checker> make_admin_work_ends();
[[nodiscard]] std::unique_ptr<Checker> make_quiet_tail();
[[nodiscard]] std::unique_ptr<Checker> make_healthy_unfenced();

[[nodiscard]] std::unique_ptr<Checker> make_committed_prefix();
[[nodiscard]] std::unique_ptr<Checker> make_valid_high_watermark();
[[nodiscard]] std::unique_ptr<Checker> make_no_acknowledged_loss();
[[nodiscard]] std::unique_ptr<Checker> make_leader_completeness();
[[nodiscard]] std::unique_ptr<Checker> make_candidate_completeness();
[[nodiscard]] std::unique_ptr<Checker> make_one_leader_per_epoch();
[[nodiscard]] std::unique_ptr<Checker> make_log_matching();
[[nodiscard]] std::unique_ptr<Checker> make_log_shape();
[[nodiscard]] std::unique_ptr<Checker> make_bounds();
[[nodiscard]] std::unique_ptr<Checker> make_monotonic_high_watermark();
[[nodiscard]] std::unique_ptr<Checker> make_membership();
[[nodiscard]] std::unique_ptr<Checker> make_quorum_superset();
[[nodiscard]] std::unique_ptr<Checker> make_read_consistency();
[[nodiscard]] std::unique_ptr<Checker> make_producer_order();
[[nodiscard]] std::unique_ptr<Checker> make_idempotence();
[[nodiscard]] std::unique_ptr<Checker> make_justified_out_of_range();
[[nodiscard]] std::unique_ptr<Checker> make_retention();
[[nodiscard]] std::unique_ptr<Checker> make_recovery();
[[nodiscard]] std::unique_ptr<Checker> make_truncation();
[[nodiscard]] std::unique_ptr<Checker> make_true_ends();
[[nodiscard]] std::unique_ptr<Checker> make_compaction();
[[nodiscard]] std::unique_ptr<Checker> make_log_starts();
[[nodiscard]] std::unique_ptr<Checker> make_follower_high_watermark();
[[nodiscard]] std::unique_ptr<Checker> make_producer_state();
[[nodiscard]] std::unique_ptr<Checker> make_responses_match_log();
[[nodiscard]] std::unique_ptr<Checker> make_log_matches_files();
[[nodiscard]] std::unique_ptr<Checker> make_group_answers();
[[nodiscard]] std::unique_ptr<Checker> make_group_membership();
[[nodiscard]] std::unique_ptr<Checker> make_transaction_states();
[[nodiscard]] std::unique_ptr<Checker> make_sessions_expire();
[[nodiscard]] std::unique_ptr<Checker> make_one_quorum_leader();
[[nodiscard]] std::unique_ptr<Checker> make_one_vote();
[[nodiscard]] std::unique_ptr<Checker> make_quorum_log_kept();
[[nodiscard]] std::unique_ptr<Checker> make_quorum_durability();
[[nodiscard]] std::unique_ptr<Checker> make_equal_images();
[[nodiscard]] std::unique_ptr<Checker> make_fenced_lead_nothing();
[[nodiscard]] std::unique_ptr<Checker> make_alter_partition_by_leader();
[[nodiscard]] std::unique_ptr<Checker> make_reassignment_complete();
[[nodiscard]] std::unique_ptr<Checker> make_safe_shutdown();
[[nodiscard]] std::unique_ptr<Checker> make_newest_controller_rules();
[[nodiscard]] std::unique_ptr<Checker> make_registrations_agree();

}  // namespace logarium::checkers
