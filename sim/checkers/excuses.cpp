#include "sim/checkers/excuses.hpp"

#include <algorithm>
#include <array>

#include "engine/base/ensure.hpp"

namespace logarium::checkers {
namespace {

constexpr std::array kExcuses = {
    ExcuseRow{Excuse::kLostRecords, "lost-records",
              "R5 R9 R13 R14 R15 R16 R18 R19 G5 G6 T1 T2 T3 T4 T5 L7 L8 K1 K3 K4 K7 K9",
              "A new leader lacks records that its predecessor wrote. R3 and R4 judge that loss.",
              "The offsets that the old leader wrote, and the transactions and compacted keys with "
              "records there. Of new transactions at those offsets, each producer's first. For G6, "
              "T5 and K7, readers that started before the loss.",
              "scenarios/loss/unclean-election.json"},
    ExcuseRow{Excuse::kAcksOne, "acks-one", "K1",
              "A record that was acknowledged with acks=1 was never committed. R3 reports it.",
              "That record.", "scenarios/loss/acks-one.json"},
    ExcuseRow{
        Excuse::kRemoved, "removed-records",
        "R1 R3 R9 R13 R14 R15 R19 G6 G8 G11 T1 T2 T3 T4 T5 T7 L8 K1 K2 K4 K7",
        "Retention or DeleteRecords removed the record. R17 judges the removal.",
        "Offsets below the log start; for G6 and T5, at the time of the commit. For G8, G11 and "
        "T7, a coordinator whose log lacks its start. For R14, R15 and K4, a retry that another "
        "leader wrote, or that followed a refused sequence.",
        "scenarios/excuses/removed-records.json"},
    ExcuseRow{Excuse::kCompacted, "compacted-records", "R13 R18 G6 T5 K1 K2 K7",
              "Compaction removed the record. R18 checks the remaining records.",
              "Offsets that any replica's log cleaner has removed; for G6, T5 and K7, by the time "
              "of the commit or poll. For R13, the batches that a cleaner has processed.",
              "scenarios/loss/missed-deletion.json"},
    ExcuseRow{
        Excuse::kDeletedTopic, "deleted-topic",
        "R3 R9 R13 R16 R19 G1 G4 G5 G6 G7 T1 T2 T3 T4 T5 K1 K2 K3 K7", "The topic was deleted.",
        "Its partitions, the transactions that were open there, a commit of an offset from it "
        "and the lower commit that replaces that, a commit that a coordinator stored for it, and a "
        "KIP-848 member's partition of that name until it is revoked. For K3 in a lab, the "
        "partitions of all topics that had its name.",
        "scenarios/regression/topic-recreated.json"},
    ExcuseRow{
        Excuse::kPositionReset, "position-reset", "K1 K2",
        "auto.offset.reset, a seek or a late commit for a deleted topic moved every consumer "
        "past the record.",
        "The offsets between the old and the new position, and those below it that a new leader "
        "replaced before the consumer read again.",
        "scenarios/regression/inputs-passed-over.json"},
    ExcuseRow{Excuse::kSentAgain, "sent-in-new-epoch", "R14 R15 K4 K9",
              "A leader did not know the producer's sequence, so the producer sent its batches "
              "again in a new epoch (KIP-360).",
              "That producer's batches in flight to the partition.",
              "scenarios/excuses/sent-in-new-epoch.json"},
    ExcuseRow{Excuse::kExpiredProducer, "expired-producer-id", "R14 R15 T6 K4 K9",
              "The producer's last batch was older than producer.id.expiration.ms, so the leader "
              "could not recognise a retry, or the marker of a former coordinator.",
              "That batch.", "scenarios/excuses/expired-producer-id.json"},
    ExcuseRow{Excuse::kExpelledMember, "expelled-member", "G1 G4",
              "A member does not know yet that its group has removed it.",
              "That member, until it rejoins.", "scenarios/excuses/expelled-member.json"},
    ExcuseRow{Excuse::kOvertakenCommit, "overtaken-commit", "G5",
              "The network delivered a commit after a newer one of the same member.",
              "That commit, unless its generation is outdated.",
              "scenarios/excuses/overtaken-commit.json"},
    ExcuseRow{Excuse::kReplacedMember, "replaced-static-member", "G1 G7",
              "Another process has taken over a group.instance.id (KIP-345).",
              "The two processes, until the cluster has converged.",
              "scenarios/excuses/replaced-static-member.json"},
    ExcuseRow{Excuse::kLostGroupState, "lost-group-state", "G1 G2 G3 G4 G5 G7 G12 T5 L6",
              "The group's partition of __consumer_offsets lost records, or an operator removed "
              "them. R4 and R17 judge that.",
              "Assignments and commits of that group from before the loss.",
              "scenarios/excuses/lost-group-state.json"},
    ExcuseRow{
        Excuse::kPausedProcess, "paused-process", "R18 L4",
        "The process that enforces a timeout was paused or slowed, or its clock was wrong.",
        "That process, until the timeout has passed again after a pause, or for as long as its "
        "inputs waited. For R18, as much time as the clocks differed.",
        "scenarios/excuses/paused-process.json"},
    ExcuseRow{
        Excuse::kBitRot, "bit-rot",
        "R9 R16 R17 R18 R19 R20 R22 R24 R25 R26 G2 G3 G8 G9 G11 G12 T7 L1 L3 L6 L7 L8 L10 K3",
        "A bit flipped in a file of the replica.",
        "That replica; for a file that is no segment, from the broker's next start, and for a "
        "checkpoint then all its replicas. For R26, which reads those files, at once. For R24, "
        "without a start, while the segment exists. "
        "R9 and R19 excuse one difference for each bit, R19 not for a bit that "
        "is still in its segment. For R17, the age of the segment whose time index has the "
        "bit. For L3, L7, L8 and L10, a reader that has not passed the bit. For L6 and L7, the "
        "groups of a coordinator that cannot load its log. For L1, a quorum whose majority needs "
        "a voter that cannot start. For K3 in a lab, its partition.",
        "scenarios/excuses/bit-rot.json"},
    ExcuseRow{Excuse::kNoLeader, "no-leader", "R3 T3 L6 L7 L8 K2",
              "A partition has no leader at the end. L2 and the verdict report that.",
              "That partition, and the groups and transactions that wait for it.",
              "scenarios/excuses/no-leader.json"},
    ExcuseRow{Excuse::kUnreportedChange, "unreported-change", "R1 R2 R12 C3",
              "The controller has not reported a change of the partition yet, or reports several "
              "as one.",
              "That partition, for one event.", "scenarios/excuses/unreported-change.json"},
    ExcuseRow{Excuse::kUnreliableNetwork, "unreliable-network", "L11 L12",
              "The network itself loses messages, or is too slow for a broker's session.",
              "These two liveness properties.", "scenarios/excuses/unreliable-network.json"},
    ExcuseRow{Excuse::kCorruptHeader, "corrupt-header",
              "R1 R5 R7 R8 R9 R13 R14 R15 R16 R19 R23 R24 R25 R26 G1 G3 G4 G5 G6 G7 G11 T1 T2 T3 "
              "T4 T5 T7 L7 L8 K1 K2 K3 K4 K7 K9 Q4",
              "A bit flipped where no checksum covers it, and log recovery accepted the batch.",
              "That partition, until the replica is wiped and in sync again. It does not end if "
              "the replica led or served a consumer before.",
              "scenarios/excuses/corrupt-header.json", true},
    ExcuseRow{Excuse::kLostTransactionState, "lost-transaction-state",
              "T1 T2 T3 T4 T5 T6 L7 L8 K1 K4 K9",
              "A partition of __transaction_state lost records, or an operator removed an open "
              "transaction. R4 and R17 judge that.",
              "Its transactional ids, from the loss on. It does not end.",
              "scenarios/excuses/lost-transaction-state.json", true},
    ExcuseRow{Excuse::kLostQuorum, "lost-quorum", "all",
              "The metadata quorum lost committed records with the disks of its voters.",
              "The whole cluster, from then on. It does not end.",
              "scenarios/loss/forgotten-quorum.json", true},
    ExcuseRow{Excuse::kUnstoredEmptyGroup, "unstored-empty-group", "G8",
              "In ZooKeeper mode the last member left a group while its partition of "
              "__consumer_offsets was under min ISR. The refused write is not repeated.",
              "That group at that coordinator, while it stays empty.",
              "scenarios/excuses/unstored-empty-group.json"},
    ExcuseRow{
        Excuse::kNoCheckQuorum, "no-check-quorum", "Q1",
        "The rule check-quorum is off, so a quorum leader without a majority does not resign.",
        "That leader, until it learns of its successor.", "scenarios/rules/check-quorum.json"},
};

}  // namespace

std::span<const ExcuseRow> all_excuses() { return kExcuses; }

const ExcuseRow& row_of(Excuse excuse) {
  const auto row = std::find_if(kExcuses.begin(), kExcuses.end(),
                                [excuse](const ExcuseRow& one) { return one.excuse == excuse; });
  ENSURE(row != kExcuses.end());
  return *row;
}

}  // namespace logarium::checkers
