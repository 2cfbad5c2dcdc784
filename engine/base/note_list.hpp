#pragma once
// The list of all kinds of notes, for code that handles every kind. A new kind rebuilds whatever
// includes this file, so headers include note.hpp or the header of one theme instead.

#include <cstddef>

#include "engine/base/note.hpp"
#include "engine/base/note_client.hpp"
#include "engine/base/note_cluster.hpp"
#include "engine/base/note_group.hpp"
#include "engine/base/note_host.hpp"
#include "engine/base/note_replica.hpp"
#include "engine/base/note_security.hpp"
#include "engine/base/note_transaction.hpp"
#include "engine/base/note_zookeeper.hpp"

namespace logarium {

template <class... Kinds>
struct NoteTypes {};

// In the order of their numbers.
using AllNotes = NoteTypes<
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
    note::TransactionBegan, note::TransactionEnded, note::TransactionAnswered, note::UnstableFrom,
    note::AuthenticationFailed, note::RequestDenied, note::ZooKeeperRoleChanged,
    note::ZooKeeperSynced, note::ZooKeeperCommitted, note::ZooKeeperSessionChanged,
    note::ControllerKnown, note::BatchSplit>;

template <class... Kinds>
consteval std::size_t count_numbered(NoteTypes<Kinds...>) {
  std::size_t count = 0;
  return ((Kinds::kKind.index == count++) && ...) ? count : 0;
}
inline constexpr std::size_t kNoteKinds = count_numbered(AllNotes{});
static_assert(kNoteKinds > 0, "the number of a note is not its place in AllNotes");

template <class Returned, class Kind, class Visitor>
Returned visit_as(Visitor& visitor, const Note& note) {
  return visitor(note.unchecked<Kind>());
}

template <class Visitor, class... Kinds>
decltype(auto) visit_one_of(Visitor& visitor, const Note& note, NoteTypes<Kinds...>) {
  using Returned = decltype(visitor(note.unchecked<note::ReplicaOpened>()));
  static constexpr Returned (*kCalls[])(Visitor&,
                                        const Note&) = {&visit_as<Returned, Kinds, Visitor>...};
  return kCalls[note.index()](visitor, note);
}

// Calls `visitor` with the struct that the note holds.
template <class Visitor>
decltype(auto) visit_note(Visitor&& visitor, const Note& note) {
  return visit_one_of(visitor, note, AllNotes{});
}

}  // namespace logarium
