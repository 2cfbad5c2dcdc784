#pragma once
// Notes: the closed list of facts that nodes and the simulated host emit. Checkers, triggers, the
// run file and the viewer read them; nodes never do. Each note is fixed in size and names every
// field once in `fields`, from which its hash, its record in a run file and its text are made.
//
// A set of replicas is a ReplicaSet: bit i stands for the i-th replica in the assignment order
// that the latest ReplicaPlaced notes gave (an assignment has at most 32 replicas).

#include <cstdint>
#include <string>
#include <string_view>
#include <variant>

#include "engine/base/note_client.hpp"
#include "engine/base/note_cluster.hpp"
#include "engine/base/note_group.hpp"
#include "engine/base/note_host.hpp"
#include "engine/base/note_replica.hpp"
#include "engine/base/note_transaction.hpp"

namespace logarium {

// A run file stores a note's place in this list, so a new kind goes to the end.
using Note = std::variant<
    note::ReplicaOpened, note::ReplicaDeleted, note::BecameLeader, note::BecameFollower,
    note::Appended, note::Synced, note::Truncated, note::LogStartMoved, note::HighWatermarkMoved,
    note::EpochStarted, note::SegmentRolled, note::SegmentDeleted, note::IsrState,
    note::ProduceAnswered, note::OutOfRange, note::DirectoryOffline, note::BrokerStateChanged,
    note::MetadataApplied, note::QuorumRoleChanged, note::VotePersisted, note::VoteRefused,
    note::SnapshotWritten, note::SnapshotLoaded, note::ControllerActive, note::TopicCreated,
    note::TopicDeleted, note::ReplicaPlaced, note::PartitionCommitted, note::BrokerRegistered,
    note::BrokerFenced, note::BrokerUnfenced, note::BrokerInControlledShutdown,
    note::ShutdownGranted, note::ReassignmentCompleted, note::AlterPartitionAnswered,
    note::ProducerIdAssigned, note::BatchSent, note::BatchAcked, note::BatchFailed, note::Delivered,
    note::PositionReset, note::TruncationDetected, note::ProcessStarted, note::ProcessEnded,
    note::BytesLost, note::DiskWiped, note::FaultBegan, note::FaultEnded, note::ClockChanged,
    note::BatchRecovered, note::RequestRefused, note::ErrorInjected, note::FaultSide,
    note::SessionExpired, note::OffsetsTopicRefused, note::GroupCoordinatorLoaded,
    note::GroupCoordinatorUnloaded, note::GroupStateChanged, note::RebalanceStarted,
    note::RebalanceCompleted, note::OffsetCommitted, note::OffsetForgotten, note::MemberJoined,
    note::PartitionAssigned, note::PartitionRevoked, note::CommitAcked, note::PositionFromCommit,
    note::EndTold, note::SegmentCompacted, note::CompactionRefused,
    note::TransactionCoordinatorLoaded, note::TransactionCoordinatorUnloaded,
    note::TransactionChanged, note::TransactionJoined, note::TransactionTopicRefused,
    note::TransactionBegan, note::TransactionEnded, note::TransactionAnswered, note::UnstableFrom>;

// "appended", "became leader", ...: what scenarios, reports and run files call the note.
[[nodiscard]] std::string_view note_name(const Note& note);
[[nodiscard]] std::string_view note_name(std::size_t index);
[[nodiscard]] std::uint64_t note_hash(const Note& note);
// "appended partition=...-0 base=12 next=15 ..."
[[nodiscard]] std::string to_string(const Note& note);

}  // namespace logarium
