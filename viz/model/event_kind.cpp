#include "viz/model/event_kind.hpp"

#include <algorithm>
#include <variant>

#include "engine/base/note_list.hpp"
#include "engine/base/note_set.hpp"
#include "viz/model/labels.hpp"

namespace logarium::viz {
namespace {

struct KindWords {
  std::string_view word, meaning;
};
constexpr std::array<KindWords, kEventKinds> kKindWords = {{
    {"FAULT", "a fault was injected"},
    {"HEAL", "a fault ended"},
    {"CRASH", "a process ended"},
    {"START", "a process started"},
    {"DISK", "bytes were lost, a disk wiped or taken offline"},
    {"ELECT", "a partition's leader changed or is gone"},
    {"ISR", "the in-sync replicas of a partition changed"},
    {"CONTROL", "a controller became active"},
    {"QUORUM", "a member of the metadata quorum changed its role"},
    {"VOTE", "a vote was given or refused"},
    {"FENCE", "the controller fenced a broker"},
    {"UNFENCE", "the controller unfenced a broker"},
    {"BROKER", "a broker registered, changed its state or wants to stop"},
    {"TRUNCATE", "a log was truncated"},
    {"TOPIC", "a topic was created or deleted, a replica placed or moved"},
    {"GROUP", "a consumer group rebalances, or its members get or lose partitions"},
    {"TXN", "a transaction began, was decided or ended"},
    {"LEAD", "a replica became leader"},
    {"FOLLOW", "a replica became follower"},
    {"OPEN", "a log was opened, recovered or deleted"},
    {"FAIL", "a batch failed or a request was refused"},
    {"RESET", "a consumer's position was reset"},
    {"CLOCK", "a clock was changed"},
    {"RANGE", "a fetch was out of range, or a log's start moved"},
    {"SEGMENT", "a segment was rolled or deleted, a snapshot written"},
    {"ACK", "a producer got the ack for its batch"},
    {"COMMIT", "a group's offset was committed, read or removed"},
    {"ANSWER", "a leader or controller answered"},
    {"HW", "a high watermark moved"},
    {"APPEND", "records were written to a log"},
    {"SEND", "a producer sent a batch"},
    {"READ", "records were handed to a consumer's application"},
    {"SYNC", "records are on disk (fsync)"},
    {"APPLY", "a server applied newer metadata"},
    {"MESSAGE", "a request or a response arrived"},
    {"CONNECT", "a connection was opened or closed"},
    {"COMMAND", "a process received a command"},
    {"IO", "a file operation ended"},
    {"TIMER", "a timer fired"},
    {"LOST", "a request or response that was sent will never arrive"},
}};

struct OtherKindWords {
  EventKind kind;
  KindWords words;
};
constexpr std::array<OtherKindWords, 5> kZooKeeperKindWords = {{
    {EventKind::kControl, {"CONTROL", "a controller became active, resigned or became known"}},
    {EventKind::kQuorum, {"QUORUM", "a ZooKeeper server changed its role or caught up"}},
    {EventKind::kFence, {"LEAVE", "the controller saw that a broker's registration is gone"}},
    {EventKind::kUnfence, {"JOIN", "the controller saw a broker's registration"}},
    {EventKind::kBroker, {"BROKER", "a broker changed its state, or a session began or ended"}},
}};

const KindWords& words_of_kind(EventKind kind, const Labels& labels) {
  for (const OtherKindWords& other : kZooKeeperKindWords) {
    if (labels.zookeeper_mode() && other.kind == kind) return other.words;
  }
  return kKindWords[static_cast<std::size_t>(kind)];
}

using KindTable = std::array<EventKind, kNoteKinds>;
constexpr auto kNoKind = static_cast<EventKind>(kEventKinds);

template <class... Notes>
constexpr void put(KindTable& table, EventKind kind) {
  ((table[note_index<Notes>()] = kind), ...);
}

constexpr KindTable kinds_of_notes() {
  using namespace note;
  KindTable table{};
  table.fill(kNoKind);
  put<FaultBegan, FaultSide>(table, EventKind::kFault);
  put<FaultEnded>(table, EventKind::kHeal);
  put<ProcessEnded>(table, EventKind::kCrash);
  put<ProcessStarted>(table, EventKind::kStart);
  put<BytesLost, DiskWiped, DirectoryOffline>(table, EventKind::kDisk);
  put<IsrState>(table, EventKind::kIsr);
  put<ControllerActive, ControllerKnown>(table, EventKind::kControl);
  put<QuorumRoleChanged, ZooKeeperRoleChanged, ZooKeeperSynced>(table, EventKind::kQuorum);
  put<VotePersisted, VoteRefused>(table, EventKind::kVote);
  put<BrokerFenced>(table, EventKind::kFence);
  put<BrokerUnfenced>(table, EventKind::kUnfence);
  put<BrokerStateChanged, BrokerRegistered, BrokerInControlledShutdown, ShutdownGranted,
      SessionExpired, ZooKeeperSessionChanged>(table, EventKind::kBroker);
  put<Truncated>(table, EventKind::kTruncate);
  put<TopicCreated, TopicDeleted, ReplicaPlaced, ReassignmentCompleted>(table, EventKind::kTopic);
  put<GroupCoordinatorLoaded, GroupCoordinatorUnloaded, GroupStateChanged, RebalanceStarted,
      RebalanceCompleted, MemberJoined, PartitionAssigned, PartitionRevoked>(table,
                                                                             EventKind::kGroup);
  put<TransactionCoordinatorLoaded, TransactionCoordinatorUnloaded, TransactionChanged,
      TransactionJoined, TransactionBegan, TransactionEnded, TransactionAnswered, UnstableFrom>(
      table, EventKind::kTransaction);
  put<BecameLeader, EpochStarted>(table, EventKind::kLead);
  put<BecameFollower>(table, EventKind::kFollow);
  put<ReplicaOpened, ReplicaDeleted, BatchRecovered>(table, EventKind::kOpen);
  put<BatchFailed, RequestRefused, ErrorInjected, OffsetsTopicRefused, TransactionTopicRefused,
      AuthenticationFailed, RequestDenied>(table, EventKind::kFail);
  put<PositionReset, TruncationDetected>(table, EventKind::kReset);
  put<ClockChanged>(table, EventKind::kClock);
  put<OutOfRange, LogStartMoved, EndTold>(table, EventKind::kRange);
  put<SegmentRolled, SegmentDeleted, SegmentCompacted, CompactionRefused, SnapshotWritten,
      SnapshotLoaded>(table, EventKind::kSegment);
  put<BatchAcked>(table, EventKind::kAck);
  put<OffsetCommitted, OffsetForgotten, CommitAcked, PositionFromCommit>(table, EventKind::kCommit);
  put<ProduceAnswered, AlterPartitionAnswered>(table, EventKind::kAnswer);
  put<HighWatermarkMoved>(table, EventKind::kHw);
  put<Appended>(table, EventKind::kAppend);
  put<BatchSent, BatchSplit, ProducerIdAssigned>(table, EventKind::kSend);
  put<Delivered>(table, EventKind::kRead);
  put<Synced>(table, EventKind::kSync);
  put<PartitionCommitted>(table, EventKind::kElect);  // or kIsr, see kind_of
  put<MetadataApplied, ZooKeeperCommitted>(table, EventKind::kApply);
  return table;
}
constexpr KindTable kKindOfNote = kinds_of_notes();
static_assert(std::find(kKindOfNote.begin(), kKindOfNote.end(), kNoKind) == kKindOfNote.end(),
              "each kind of note has a kind of event");

EventKind kind_of_input(trace::InputKind input) {
  using trace::InputKind;
  switch (input) {
    case InputKind::kReceived:
      return EventKind::kMessage;
    case InputKind::kAccepted:
    case InputKind::kConnected:
    case InputKind::kConnectFailed:
    case InputKind::kDisconnected:
      return EventKind::kConnect;
    case InputKind::kStarted:
    case InputKind::kShutdownRequested:
    case InputKind::kCommand:
      return EventKind::kCommand;
    case InputKind::kIoDone:
      return EventKind::kIo;
    case InputKind::kWake:
    case InputKind::kHost:
      return EventKind::kTimer;
  }
  return EventKind::kTimer;
}

}  // namespace

std::string_view word(EventKind kind) { return kKindWords[static_cast<std::size_t>(kind)].word; }
std::string_view meaning(EventKind kind) {
  return kKindWords[static_cast<std::size_t>(kind)].meaning;
}

std::string_view word(EventKind kind, const Labels& labels) {
  return words_of_kind(kind, labels).word;
}
std::string_view meaning(EventKind kind, const Labels& labels) {
  return words_of_kind(kind, labels).meaning;
}

std::optional<EventKind> event_kind(std::string_view word) {
  const auto upper = [](char c) { return c >= 'a' && c <= 'z' ? static_cast<char>(c - 32) : c; };
  const auto is = [&](const KindWords& words) {
    return std::equal(word.begin(), word.end(), words.word.begin(), words.word.end(),
                      [upper](char a, char b) { return upper(a) == b; });
  };
  for (std::size_t i = 0; i < kEventKinds; ++i) {
    if (is(kKindWords[i])) return static_cast<EventKind>(i);
  }
  for (const OtherKindWords& other : kZooKeeperKindWords) {
    if (is(other.words)) return other.kind;
  }
  return std::nullopt;
}

EventKind kind_of(const Note& note) {
  const auto* committed = note.get_if<note::PartitionCommitted>();
  if (committed != nullptr && committed->election == note::ElectionKind::kKeep) {
    return EventKind::kIsr;
  }
  return kKindOfNote[note.index()];
}

EventKind kind_of(const trace::Event& event) {
  EventKind best = kind_of_input(event.input.kind);
  for (const Note& note : event.notes) best = std::min(best, kind_of(note));
  return best;
}

EventKindSet kinds_of(const trace::Event& event) {
  EventKindSet out = set_of(kind_of_input(event.input.kind));
  for (const Note& note : event.notes) out |= set_of(kind_of(note));
  if (!event.lost.empty()) out |= set_of(EventKind::kLost);
  return out;
}

}  // namespace logarium::viz
