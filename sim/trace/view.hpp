#pragma once
// View: what can be seen of the whole cluster at one instant: the fold of a run's notes up to an
// event. Processes and their roles, who controls, the committed state of every partition, every
// replica's log by its offsets and the leader epochs of its records, what the clients have done,
// and which faults go on. It comes from notes alone, so it can be shown for a run file of any
// program version; a test compares it with the live nodes after every event.
//
// Nodes are named by their place in RunInfo::nodes. A node's logs stay when its process ends, since
// they lie on its disk: they are then as they were last told, and not `open`.

#include <algorithm>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "engine/base/bytes.hpp"
#include "engine/base/flat_map.hpp"
#include "engine/base/note.hpp"
#include "engine/base/note_values.hpp"
#include "engine/base/note_zookeeper.hpp"
#include "engine/base/result.hpp"
#include "sim/cluster/committed.hpp"
#include "sim/trace/event.hpp"
#include "sim/trace/transactions.hpp"

namespace logarium {
class StateVisitor;
}

namespace logarium::trace {

// A node of a run.
struct NodeInfo {
  std::string name;
  std::string kind;  // "broker", "controller", "combined", "zookeeper", "client"
  NodeId id;         // of a broker or controller; others have none of their own
};
// Whether the run has ZooKeeper servers.
[[nodiscard]] bool has_zookeeper(const std::vector<NodeInfo>& nodes);

// How a process ended that nobody could look into: it does not answer any more.
inline constexpr auto kEndUnknown =
    static_cast<note::EndCause>(static_cast<int>(note::EndCause::kEnsure) + 1);

// Records from `start` on, up to the next range or the log's end, were written in `epoch`.
struct EpochRange {
  LeaderEpoch epoch;
  Offset start;
  bool operator==(const EpochRange&) const = default;
  void describe(StateVisitor& v) const;
};

// Compaction has gone over [from, to). It always begins at the log's start, so there is one range.
struct CleanedRange {
  Offset from, to;
  std::uint64_t removed = 0;  // records, by all compactions of the log so far
  Instant at;                 // of the last
  void describe(StateVisitor& v) const;
};

// One replica's log on one node.
struct LogView {
  std::uint32_t node = 0;
  bool open = false;             // its process runs and has read it
  bool leading = false;          // its node believes to lead
  LeaderEpoch leader_epoch{-1};  // by which its node acts; -1: none
  Offset log_start, log_end, high_watermark;
  Offset synced_end;            // everything below survives a power loss; at most log_end
  Instant caught_up;            // a follower: when it last had all that the leader had
  ReplicaSet isr, maximal_isr;  // as the leader sees them
  // In order, the first at or below log_start; none when the log is empty.
  std::vector<EpochRange> epochs;
  LogTransactions transactions;
  std::optional<CleanedRange> cleaned;

  // Consumers with isolation.level=read_committed read below it.
  [[nodiscard]] Offset last_stable() const;
  void cut(Offset end);
  void drop_below(Offset start);
  void trim_cleaned();  // to what the log holds
  void append(Offset base, LeaderEpoch epoch);
  void describe(StateVisitor& v) const;
};

struct PartitionView : cluster::Partition {
  PartitionRef ref;
  bool deleted = false;
  std::vector<LogView> logs;  // in the order of nodes

  [[nodiscard]] const LogView* log(std::uint32_t node) const;
  // The log that leads in the highest epoch. Null when none leads, or when another log has records
  // of a later epoch: a deposed leader may not know of its successor.
  [[nodiscard]] const LogView* leader_log() const;
  // The highest high watermark, without the records that an unclean election has lost. Empty when
  // the partition is deleted or has no log.
  [[nodiscard]] std::optional<Offset> committed_end() const;
  void describe(StateVisitor& v) const;
};

struct PositionView {
  PartitionRef partition;
  Offset next;  // to be read
  void describe(StateVisitor& v) const;
};

// What a consumer group has committed: where it reads on, as its coordinator wrote it last. A
// failover may lose the very last of it without a word (note::OffsetCommitted).
struct CommittedView {
  GroupRef group;
  std::vector<PositionView> offsets;  // by partition
  void describe(StateVisitor& v) const;
};

// A batch that left its producer and was neither acknowledged nor given up yet.
struct InFlightView {
  PartitionRef partition;
  std::uint64_t content = 0;
  std::int32_t records = 0;
  std::int32_t attempt = 0;  // from 1
  Instant sent;              // when it first left
  void describe(StateVisitor& v) const;
};

// When a follower last asked a server for records (a Fetch request came from it).
struct HeardView {
  std::uint32_t from = 0;  // node
  Instant at;
  void describe(StateVisitor& v) const;
};

struct VoteView {
  QuorumEpoch epoch;
  NodeId candidate;
  void describe(StateVisitor& v) const;
};

// What has happened so far, all nodes together.
struct CountsView {
  std::uint64_t records_in = 0;         // appended by leaders
  std::uint64_t requests = 0;           // that servers received
  std::uint64_t failed_produces = 0;    // answered with an error, by partition
  std::uint64_t isr_shrinks = 0;        // committed while the leader stayed
  std::uint64_t isr_expands = 0;        // the same
  std::uint64_t elections = 0;          // of partitions, without the first of each
  std::uint64_t unclean_elections = 0;  // among them
  std::uint64_t controllers = 0;        // that became active
  std::uint64_t truncations = 0;
  std::uint64_t falls = 0;  // of a high watermark
  std::uint64_t batches_acked = 0;
  std::uint64_t ack_ns = 0;  // from the first leaving of those batches to their acknowledgement
  std::uint64_t messages_lost = 0;
  void describe(StateVisitor& v) const;
};

// A quorum member's role, in force since it was told.
struct QuorumView {
  note::QuorumRole role = note::QuorumRole::kUnattached;
  QuorumEpoch epoch;
  std::optional<NodeId> leader;
  void describe(StateVisitor& v) const;
};

// A ZooKeeper server, in this incarnation.
struct ZooKeeperView {
  note::ZooKeeperRole role = note::ZooKeeperRole::kLooking;
  std::int32_t epoch = 0;             // 0 while it is looking
  std::optional<std::uint64_t> zxid;  // the last one applied; empty until it has read its disk
  void take(const note::ZooKeeperRoleChanged& changed);
  void describe(StateVisitor& v) const;
};
// "looking", "follower", "leader".
[[nodiscard]] std::string_view role_name(note::ZooKeeperRole role);

struct NodeView : cluster::Broker {
  bool up = false;
  Instant since;                                  // of being up, or down
  note::EndCause ended = note::EndCause::kClean;  // how its last process ended
  Incarnation incarnation;
  note::BrokerState broker_state = note::BrokerState::kNotRunning;
  std::optional<QuorumView> quorum;        // empty before its first word in this incarnation
  std::optional<QuorumEpoch> controls;     // the epoch in which it is the active controller
  Offset metadata_next;                    // it acts by the metadata below
  std::optional<VoteView> vote;            // the last that it gave
  std::optional<ZooKeeperView> zookeeper;  // set for exactly the nodes of that kind
  // Clients, over all incarnations.
  std::uint64_t acked = 0;      // records
  std::uint64_t failed = 0;     // records that the producer gave up
  std::uint64_t delivered = 0;  // records
  // Of this incarnation.
  std::vector<PositionView> positions;  // by partition
  std::vector<InFlightView> in_flight;  // in the order of their first leaving
  std::vector<HeardView> heard;         // by node
  void describe(StateVisitor& v) const;
};

// A fault that was told to have begun on some nodes and not to have ended on all of them. One that
// strikes in a moment (a crash) has no end of its own and is not here.
struct FaultView {
  std::int32_t fault = 0;            // its number in the schedule
  std::int32_t kind = 0;             // world::FaultKind
  std::uint64_t since = 0;           // event
  std::vector<std::uint32_t> nodes;  // ends of its links, for a fault of links
  // Of a fault of links: its sides; one on which no node stands is all nodes.
  bool one_way = false;
  std::vector<std::uint32_t> from, to;
  std::int32_t untold = 0;  // nodes of its sides that are not told yet
  void describe(StateVisitor& v) const;
};

class View {
 public:
  View() = default;
  // Before the first event.
  explicit View(const std::vector<NodeInfo>& nodes);
  // Of a run whose nodes are not all known at its beginning: one more, which did nothing yet.
  void add_node(const NodeInfo& node);

  // The next event. O(what it changes).
  void apply(const Event& event);
  void apply(std::uint64_t number, Instant time, std::uint32_t node, const std::vector<Note>& notes,
             const InputRecord& input = {}, std::size_t messages_lost = 0);

  // Time has gone on to there; nothing happened.
  void pass(Instant time) { time_ = std::max(time_, time); }

  [[nodiscard]] std::uint64_t event() const { return event_; }
  [[nodiscard]] Instant time() const { return time_; }
  [[nodiscard]] const std::vector<NodeView>& nodes() const { return nodes_; }
  [[nodiscard]] const std::vector<PartitionView>& partitions() const { return partitions_; }
  [[nodiscard]] const std::vector<FaultView>& faults() const { return faults_; }
  [[nodiscard]] const CountsView& counts() const { return counts_; }
  [[nodiscard]] const std::vector<CommittedView>& committed() const { return committed_; }
  // What the group has committed for the partition; nothing: no offset.
  [[nodiscard]] std::optional<Offset> committed(GroupRef group, PartitionRef partition) const;
  [[nodiscard]] const TransactionalIds& transactional_ids() const { return ids_; }
  // Null before its first note.
  [[nodiscard]] const PartitionView* find(PartitionRef ref) const;
  // The metadata log, as a partition of its own.
  [[nodiscard]] const PartitionView* metadata_log() const { return find(kMetadataPartition); }
  [[nodiscard]] bool is_server(std::uint32_t node) const {
    return node < serves_.size() && serves_[node];
  }
  // The server process of this id.
  [[nodiscard]] std::optional<std::uint32_t> server(NodeId id) const;
  // The active controller of the newest epoch.
  [[nodiscard]] std::optional<std::uint32_t> controller() const;
  // Null unless the node is a ZooKeeper server.
  [[nodiscard]] const ZooKeeperView* zookeeper(std::uint32_t node) const;
  // The server that leads the ensemble in the newest epoch that any server is in.
  [[nodiscard]] std::optional<std::uint32_t> zookeeper_leader() const;
  void describe(StateVisitor& v) const;

  // A view may be completed from elsewhere (from live nodes, from a keyframe).
  [[nodiscard]] std::vector<NodeView>& nodes() { return nodes_; }
  [[nodiscard]] std::vector<PartitionView>& partitions() { return partitions_; }
  [[nodiscard]] std::vector<FaultView>& faults() { return faults_; }
  PartitionView& partition(PartitionRef ref);
  LogView& log(std::uint32_t node, PartitionRef ref);

 private:
  struct Folder;
  friend struct Folder;
  friend class KeyframeCoder;

  std::uint64_t event_ = 0;
  Instant time_;
  std::vector<NodeView> nodes_;
  std::vector<PartitionView> partitions_;  // in the order in which they showed up
  std::vector<FaultView> faults_;          // in the order in which they began
  Instant last_fault_;                     // when the last of them began
  CountsView counts_;
  std::vector<CommittedView> committed_;  // by group
  TransactionalIds ids_;
  FlatMap<PartitionRef, std::size_t> index_;
  std::map<NodeId, std::uint32_t> servers_;
  std::vector<bool> serves_;  // by node
  std::size_t last_ = 0;      // the partition asked for last
};

// Where the follower's log and the leader's part: records of the follower from there on were
// written in another epoch than the leader's, or beyond its end in an older epoch, and will be cut.
// Empty when they do not, or when one of them is not known.
struct Divergence {
  Offset from, to;
};
[[nodiscard]] std::optional<Divergence> divergence(const PartitionView& partition,
                                                   const LogView& follower);

// A view as bytes, and back: what a run file keeps every so often. About 30 bytes for a replica.
[[nodiscard]] std::vector<std::byte> encode_keyframe(const View& view);
// Those of run files of format 3 have no offsets of groups; up to format 4, no transactions and no
// cleaned ranges.
enum class KeyframeKind : std::uint8_t { kWithoutGroups, kWithoutTransactions, kWhole };
// Fails on bytes that encode_keyframe would not have written for these nodes.
[[nodiscard]] Result<View> decode_keyframe(ByteView bytes, const std::vector<NodeInfo>& nodes,
                                           KeyframeKind kind = KeyframeKind::kWhole);

}  // namespace logarium::trace
