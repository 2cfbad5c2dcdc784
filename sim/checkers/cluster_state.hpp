#pragma once
// ClusterState: what the notes of a run say about the cluster, folded once, O(what changed) per
// note; all checkers read it. Beside the state of every replica it keeps the *ghost*: per
// partition the reference log of what was ever committed. A batch enters the ghost when a
// legitimate leader moves its high watermark past it: the broker that leads in the newest committed
// leader epoch whose leader has taken office, or in a later one.
//
// Logs are compared by hash chains: a chain folds (base, leader epoch, content) over all batches
// from the log's start, so two logs agree below a batch boundary when their chains there are equal.

#include <algorithm>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "engine/base/flat_map.hpp"
#include "engine/base/note.hpp"
#include "engine/base/note_values.hpp"
#include "sim/archive/packed.hpp"
#include "sim/checkers/compacted_records.hpp"
#include "sim/checkers/excuses.hpp"
#include "sim/checkers/group_state.hpp"
#include "sim/checkers/producer_expiry.hpp"
#include "sim/checkers/removed_state.hpp"
#include "sim/checkers/sends.hpp"
#include "sim/checkers/transaction_ledger.hpp"
#include "sim/checkers/verdict.hpp"
#include "sim/cluster/committed.hpp"
#include "sim/world/disk.hpp"
#include "sim/world/types.hpp"

namespace logarium {
class StateVisitor;
}

namespace logarium::checkers {

// A batch as logs and the ghost know it. `chain` is the chain after it.
struct LogEntry {
  Offset base, next;
  LeaderEpoch leader_epoch;
  ContentNumber sent =
      kNoContent;  // among the Sends of its partition; of what leaders wrote and of the ghost
  std::uint64_t content = 0;
  std::uint64_t chain = 0;  // computed here, from the log's start, across restarts
  std::uint64_t event = 0;  // when it was written; once it is committed, by that leader
  void describe(StateVisitor& v) const;
  static auto columns(auto& self) {
    auto& [a, b, c, d, e, f, g] = self;
    return std::tie(a, b, c, d, e, f, g);
  }
};
using LogEntries = archive::PackedVector<LogEntry>;

// Number of entries that end at or below `offset`. O(log n), O(1) near the end.
[[nodiscard]] std::size_t search_entries_below(const LogEntries& entries, Offset offset);
[[nodiscard]] inline std::size_t entries_below(const LogEntries& entries, Offset offset) {
  // Questions are mostly about the end.
  if (entries.empty() || entries.back().next <= offset) return entries.size();
  return search_entries_below(entries, offset);
}
// The same for who has a guess: O(1) when that is right. Logs of one partition mostly hold the same
// batches at the same places. A guess is not worth unpacking a chunk.
[[nodiscard]] std::size_t entries_below(const LogEntries& entries, Offset offset,
                                        std::size_t guess);
// Index of the entry that holds `offset`; entries.size() when none does. O(log n).
[[nodiscard]] std::size_t entry_at(const LogEntries& entries, Offset offset);
// Drops the entries that reach above `offset`.
void cut(LogEntries& entries, Offset offset);
// Drops the entries wholly below `offset`; `first_chain` is then the chain where the rest begins.
void drop_below(LogEntries& entries, std::uint64_t& first_chain, Offset offset);
// The chain up to the end of `entry`, which comes next.
[[nodiscard]] std::uint64_t chain_after(const LogEntries& entries, std::uint64_t first_chain,
                                        const LogEntry& entry);
// The entry that begins at `base`; empty when none does. With a guess as above.
[[nodiscard]] std::optional<LogEntry> entry_from(const LogEntries& entries, Offset base,
                                                 std::size_t guess);

// One replica on one node, as its notes say. It survives the process: what is on disk stays.
struct ReplicaState {
  NodeIndex node;
  NodeId id;
  bool open = false;  // since the node's last start
  note::Role role = note::Role::kFollower;
  bool leading = false;
  LeaderEpoch leader_epoch{-1};
  PartitionEpoch partition_epoch{-1};
  Offset log_start, log_end, high_watermark;
  Offset removed_below;          // by its own retention, DeleteRecords or a snapshot
  Offset dropped_below;          // by whatever moved its start; a crash may bring it back
  Offset synced_end;             // on stable storage, whatever the node knows of it
  Offset emptied_synced;         // synced_end when its disk was last emptied
  Offset agreed;                 // held the ghost's records below when it last truncated
  std::uint64_t told_chain = 0;  // the log's own hash chain at its end, as last told
  // What it has written, oldest first, from log_start on.
  LogEntries entries;
  std::uint64_t first_chain = 0;  // chain before the first entry
  LogEntries returned;            // found by the recovery under way below the first entry
  Instant written;                // when the last batch was appended
  bool has_led = false;           // since its disk was last empty
  std::uint64_t joined_isr = 0;   // event at which the committed ISR last took it in
  std::map<ProducerId, Offset> open_transactions;  // by their first offsets
  // As leader.
  ReplicaSet isr, maximal_isr;
  Instant isr_changed;  // when `isr` or `maximal_isr` was last told
  void describe(StateVisitor& v) const;
};

// Something that cost a replica bytes, or took the promise away: candidates for explanations.
struct LossEvent {
  enum class Kind : std::uint8_t {
    kPowerLoss,
    kUncleanStop,  // of the process alone; what was written is still there
    kWipe,
    kElection,  // clean; part of an explanation, never a cause by itself
    kUncleanElection,
    kLastKnownElection,  // KIP-966: ISR and ELR empty
    kTruncation,
    kRecoveryCut,
    kRetention,
    kDeleteRecords,
    kMisread,
  };
  Kind kind = Kind::kPowerLoss;
  Cause cause;
  std::optional<NodeId> replica;
  Offset from;       // offsets at and above were touched, where that is known
  Offset held = {};  // the replica's log end before a crash, power loss or wipe
  // It explains no further loss: the replica is back in the ISR with all committed records, or a
  // leader has taken office after the election.
  bool over = false;
  // The replica's broker has registered again, and the replica has joined the ISR or was elected.
  bool rejoined = false;
};

struct LossJudgement {
  bool explained = false;
  std::string reason;
  std::vector<Cause> causes;
  std::optional<LossFacts> facts = {};
};

// What keeps the committed records safe.
struct Protection {
  // The last ISR that had min.insync.replicas members, and those that have joined it since. The
  // failure of another replica explains no loss.
  std::vector<NodeId> replicas;
  // Fewer replicas than min.insync.replicas are eligible, although none of them has failed.
  struct Weakened {
    std::int64_t copies;
    std::string_view when;  // a literal: "min.insync.replicas changed"
  };
  std::optional<Weakened> weakened;
  // The last leader whose log was compared with the ghost, at which event, and its log end then.
  NodeId leader{-1};
  std::uint64_t since = 0;
  Offset log_end;

  [[nodiscard]] bool has(NodeId id) const { return std::ranges::count(replicas, id) > 0; }
  void add(NodeId id) {
    if (!has(id)) replicas.push_back(id);
  }
};

// Where the ghost ended early, because a legitimate leader took office without committed records or
// without the place of removed ones.
struct GhostCut {
  Offset from, to;          // the committed records that it lacked; none when it began too low only
  std::uint64_t event = 0;  // when the leader took office
  Instant time;
  NodeId leader;
  LeaderEpoch leader_epoch;
  std::uint64_t oldest_write = 0;  // event at which the first lost record was written
  // Up to where any replica's log went then, or, of one that agreed with the cut only later, went
  // before that: clients may have seen two records at the offsets [from, reach), and at no others.
  Offset reach;
  LogEntries lost;  // what was taken from the ghost, removed records too
  // From where on the leader's log is the reference. Below `from` when it also lacks offsets whose
  // records had been removed (by retention, say), or holds others there: it gives those once more.
  Offset anew;
  // The last event in which a leader from before the cut stepped down, or a lost record was
  // delivered.
  std::uint64_t deposed_until = 0;
  // When the leader before took office, and its log end then.
  std::uint64_t previous_since = 0;
  Offset previous_end = {};
  LossJudgement judgement = {};  // by the configuration of that time

  // Whether an acknowledgement before the cut was for records that had been removed already.
  [[nodiscard]] bool concerns_removed(Offset next, std::uint64_t acked) const {
    return anew < next && next <= from && acked < event;
  }
  // Whether it took, or may have taken, what stood at the offset.
  [[nodiscard]] bool covers(Offset offset) const { return anew <= offset && offset < reach; }
  // Its leader had all that any replica has written. It excuses nothing.
  [[nodiscard]] bool took_nothing() const { return reach <= anew; }
};

// A batch that recovery took for sound although its log never wrote it there: a bit flipped where
// no checksum covers it. The CRC of a batch leaves out its base offset and its leader epoch, so
// that brokers can set them without computing it anew; Kafka cannot tell either. Or a log that was
// not found again: nothing checks the topic id beside it, and after an orderly stop the controller
// trusts the broker to have all it had.
struct Misread {
  Cause cause;
  NodeId replica;
  Offset base, next;  // the batch; of a log that was not found, where it ends now and had ended
  bool missed = false;
  bool spread =
      false;  // the replica has led or served a wrong record since, or another one misread
  std::uint64_t ended = 0;  // the event in which the replica was removed before that; 0: none
  [[nodiscard]] std::string what() const;
};

// The replica's transaction stays open, or ends with the producer's next marker.
struct MissedMarker {
  NodeId replica;
  Offset first, marker;  // of the transaction
  Cause cause;
};

// What a topic's configuration promises, as far as checkers judge by it.
struct TopicPromise {
  std::int64_t min_insync_replicas = 1;
  bool unclean_leader_election = false;
  std::string name = {};             // empty while it is not known
  std::string min_isr_entries = {};  // its dynamic configs, also those that others override
};

// How far a client has handed a partition's records to its application.
struct Reader {
  NodeIndex node;
  Offset next;
  Offset delivered{-1};                   // the end of the last batch that it was given
  std::optional<LeaderEpoch> epoch = {};  // of that batch, while `next` is its end
};

struct PartitionState : cluster::Partition {
  PartitionRef ref;
  // Below, some replica was compacted: logs hold what is left there, and what is told of them here
  // is the history that it stands for.
  Offset compacted_below;
  std::size_t index = 0;  // place in ClusterState::partitions(): a key for checkers' own tables
  // Every assignment there was, by the partition epoch that brought it.
  std::map<PartitionEpoch, std::vector<NodeId>> assignments;
  // Partition epochs that no note told of, first to last: a controller that becomes active tells
  // all that its predecessors left untold as one change.
  std::map<PartitionEpoch, PartitionEpoch> untold;
  std::uint32_t leader_changes = 0, isr_changes = 0;  // committed
  bool deleted = false;
  Instant changed;  // when the committed state, or that the topic is deleted, became known
  Instant placed;   // when the assignment became known
  TopicPromise promise;
  bool unclean_asked =
      false;  // an operator has asked for an unclean election, which needs no config
  // Who led in each committed leader epoch.
  std::map<LeaderEpoch, NodeId> leaders;
  // Those that an election from outside the ISR began, with Protection::since of that time.
  std::map<LeaderEpoch, std::uint64_t> outsiders;
  // Whether these are the ISR that was committed last, whose assignment may have been another.
  [[nodiscard]] bool has_isr(const std::vector<NodeId>& nodes) const;
  void follow_outsider(const note::PartitionCommitted& committed);
  // The leader, or the fenced replica that an unclean election has left as the only eligible one.
  [[nodiscard]] std::optional<NodeId> heir(const note::PartitionCommitted& committed) const;
  LeaderEpoch office{-1};  // the newest of them whose leader has taken office
  Offset office_end;       // where that leader's log ended then
  // Committed records.
  LogEntries ghost;
  Offset ghost_start;  // raised by retention and DeleteRecords
  Offset ghost_end;    // the highest high watermark of any legitimate leader
  std::uint64_t ghost_first_chain = 0;
  std::vector<GhostCut> cuts;
  // Committed records that no replica held any more when the topic was deleted. It has no leader.
  std::optional<GhostCut> lost_before_deletion;
  std::vector<ReplicaState> states;                 // in the order in which they showed up
  std::shared_ptr<const ReplicaState> kept_leader;  // see keep_last_leader()
  LeaderEpoch kept_office{-1};
  std::vector<LossEvent> losses;
  Protection protection;
  std::optional<Misread> misread;  // until it ends, what the logs hold is not judged
  std::vector<MissedMarker> missed_markers;
  std::vector<Reader> readers;  // in the order in which they showed up
  // Each log start that removed more than any replica had before, with its event.
  std::map<Offset, std::uint64_t> removals;
  CompactedRecords compacted;  // below compacted_below

  // False for a partition that only a client has named.
  [[nodiscard]] bool exists() const { return !replicas.empty() || !states.empty(); }
  // Null when the node has none, or told nothing of it.
  [[nodiscard]] const ReplicaState* replica(NodeId id) const {
    for (const ReplicaState& one : states) {
      if (one.id == id) return &one;
    }
    return nullptr;
  }
  [[nodiscard]] ReplicaState* replica(NodeId id) {
    for (ReplicaState& one : states) {
      if (one.id == id) return &one;
    }
    return nullptr;
  }
  // Of the transaction from `first` on; null unless the replica has missed its marker.
  [[nodiscard]] const MissedMarker* missed_marker(NodeId id, Offset first) const;
  // Prefetches what the replication of a new batch will read.
  void prefetch_logs() const;
  // The replica that took office last, also after its deletion. Null when there is none.
  [[nodiscard]] const ReplicaState* last_leader() const;
  // If that is the replica of `id`, a deleted topic is judged by its log as it is now.
  void keep_last_leader(NodeId id);
  // The chain of a log that begins with `entry`: what lies below is taken to agree with whoever has
  // the same batch there, or else with the ghost.
  [[nodiscard]] std::uint64_t chain_below(const LogEntry& entry) const;
  void append(ReplicaState& replica, LogEntry entry) const;
  // What compaction has left of a log stands for all that was there, as long as it fits: whether it
  // says the same is R18's business. Then the replica counts as holding that. `start` is where its
  // first entry is to begin.
  void append_history(ReplicaState& replica, const LogEntry& left, Offset start) const;
  // Puts `returned` before the replica's entries, from `start` on: a restart may undo a removal.
  void bring_back(ReplicaState& replica, Offset start) const;
  // Whether a recovered batch is the written one, or what compaction has left of it.
  [[nodiscard]] bool reads_as(const LogEntry& found, const LogEntry& written) const;
  // A set of replicas by their places in the assignment of that partition epoch, by their places in
  // today's; who left the assignment is left out. Empty when no note told of that epoch: what the
  // places mean is not known then. That is so for an epoch that is newer than what was told, and
  // for one that a controller passed over (`untold`).
  [[nodiscard]] std::optional<ReplicaSet> placed_now(ReplicaSet set, PartitionEpoch epoch) const;
  // Whether what a leader wrote in that epoch may be gone because an election from outside the ISR
  // replaced it: until it hears of that, it may still acknowledge and serve what it alone has.
  [[nodiscard]] bool replaced_from_outside(LeaderEpoch written_in) const {
    return outsiders.upper_bound(written_in) != outsiders.end();
  }
  // Whether the replica acts by the newest committed leader epoch, in this incarnation.
  [[nodiscard]] bool current(const ReplicaState& replica) const {
    return replica.open && replica.leader_epoch == leader_epoch;
  }
  // Whether the replica is the leader that the newest committed metadata names.
  [[nodiscard]] bool legitimate(const ReplicaState& replica) const {
    return replica.leading && leader == replica.id && current(replica);
  }
  // Whether the replica leads in a committed leader epoch, and no leader of a later one has taken
  // office yet. That its successor is elected it may not have heard; until that takes office, the
  // whole ISR may still follow the replica, and has what it commits.
  [[nodiscard]] bool commits(const ReplicaState& replica) const;
  // Up to where a deposed leader still commits although its successor is in office: what the
  // successor brought with it, it had acknowledged. Zero when their logs differ there, which is so
  // after an election from outside the ISR.
  [[nodiscard]] Offset commits_below(const ReplicaState& deposed) const;
  // min(min.insync.replicas, replication factor).
  [[nodiscard]] std::int64_t effective_min_isr() const;
  // The log starts above all that is committed: it has outlived an election that went back, and
  // holds nothing of what was committed since.
  [[nodiscard]] bool begins_beyond(const ReplicaState& replica) const {
    return !ghost.empty() && replica.log_start > ghost_end;
  }
  // Whether two logs hold the same up to and with an entry of each. After a loss, removed records
  // are not compared: no truncation reaches below a leader's log start, and a crash may bring them
  // back.
  [[nodiscard]] bool same_up_to(const LogEntries& one, const LogEntry& last,
                                const LogEntries& other, const LogEntry& other_last) const;
  // These keep `protection`: after a committed change, after one that may leave too few replicas
  // eligible, and after a new leader was judged.
  void follow_isr();
  void weaken(std::string_view when);
  void protect_from(std::uint64_t event, const ReplicaState& new_leader);
  // Offset up to which the log agrees with the ghost: the end of the last common batch, at most
  // min(limit, ghost's end). Equals the ghost's boundary below `limit` when they agree.
  [[nodiscard]] bool agrees(const ReplicaState& replica, Offset limit) const;
  [[nodiscard]] Offset agreement(const ReplicaState& replica) const;
  // Whether a cut took, or may have taken, what stood at the offset: clients may have seen two
  // records there.
  [[nodiscard]] bool rewritten(Offset offset) const;
  // Whether a client that first started in this event may have seen the log from before the cut.
  [[nodiscard]] bool was_visible(const GhostCut& cut, std::uint64_t started) const;
  // Whether a later leader has replaced the last record that the consumer read (KIP-320).
  [[nodiscard]] bool has_diverged(NodeIndex consumer) const;
  [[nodiscard]] bool misled() const { return misread && misread->ended == 0; }
  // Why the record at the offset may be gone: it was removed or compacted, or its topic deleted.
  [[nodiscard]] std::optional<Excuse> gone(Offset offset) const;
  // From here on no replica's retention or DeleteRecords had removed a record by that event.
  [[nodiscard]] Offset retained_from(std::uint64_t event) const;
  // The replica leads no more in the epoch that it had, if it did.
  void steps_down(const ReplicaState& replica, std::uint64_t event);
  void replica_removed(NodeId id, std::uint64_t event) {
    if (misled() && misread->replica == id && !misread->spread) misread->ended = event;
  }
  void describe(StateVisitor& v) const;
};

struct NodeState : cluster::Broker {
  NodeId id;
  world::NodeKind kind = world::NodeKind::kClient;
  bool up = false;
  Incarnation incarnation;
  Instant started;                         // the present or last incarnation
  std::uint64_t first_started = 0;         // event
  bool orderly = false;                    // the last one that ended had been asked to
  std::int32_t disturbances = 0;           // that go on: it is paused, slowed, or has a wrong clock
  std::optional<Instant> disturbed_until;  // when the last one ended
  bool rotten = false;  // bits of its disk have flipped since that was last empty
  Instant rotten_since;
  std::vector<world::Disk::Rot> rot;  // where, as far as that is known
  std::optional<Cause> emptied;       // its disk, since it last registered
  std::optional<Cause> crashed;       // the same for an unclean stop
  note::BrokerState broker_state = note::BrokerState::kNotRunning;
  Instant broker_state_since;
  bool knows_epoch = true;  // that of its last registration
  // In ZooKeeper mode these three describe the controller that the broker knows.
  note::QuorumRole quorum_role = note::QuorumRole::kUnattached;
  QuorumEpoch quorum_epoch{-1};
  std::optional<NodeId> quorum_leader;
  bool leads_ensemble = false;  // a ZooKeeper server, as far as it knows
  Offset metadata_applied;      // acts by metadata below
  std::uint64_t image_hash = 0;
  bool silent = false;           // its session has expired since it was last unfenced
  Instant registration_changed;  // registered, fenced or unfenced
  // Producers: as their batches say.
  bool idempotent = false;
  std::optional<std::int16_t> acks;
  std::uint32_t acked = 0;  // records, as they were told; wraps around
  // Whether one of those bits is in the partition's files, or in one that all partitions share.
  [[nodiscard]] bool rot_in(const PartitionState& partition) const;
  [[nodiscard]] bool is_broker() const {
    return kind == world::NodeKind::kBroker || kind == world::NodeKind::kCombined;
  }
  // It leads the metadata quorum, or holds /controller, as far as it knows.
  [[nodiscard]] bool controls() const { return up && quorum_role == note::QuorumRole::kLeader; }
  // In the metadata quorum.
  [[nodiscard]] bool votes() const {
    return kind == world::NodeKind::kController || kind == world::NodeKind::kCombined;
  }
  void describe(StateVisitor& v) const;
};

// Whether a fault of this kind keeps a process from meeting its deadlines.
[[nodiscard]] inline bool disturbs(std::int32_t fault_kind) {
  const auto kind = static_cast<world::FaultKind>(fault_kind);
  return kind == world::FaultKind::kPause || kind == world::FaultKind::kSlowNode ||
         kind == world::FaultKind::kClock;
}

// Sums for the report; effects, not attempts.
struct Counts {
  std::uint64_t acked = 0;           // records
  std::uint64_t unanswered = 0;      // records sent with acks=0, which nobody acknowledges
  std::uint64_t failed = 0;          // records that producers gave up
  std::uint64_t consumed = 0;        // records delivered
  std::uint64_t leader_changes = 0;  // committed changes of a partition's leader
  std::uint64_t isr_changes = 0;     // committed
  std::uint64_t elections = 0;       // quorum leaders
  std::uint64_t unclean_elections = 0;
  std::uint64_t fenced = 0;  // brokers
  std::uint64_t truncations = 0;
  std::uint64_t records_truncated = 0;
  std::uint64_t internal_records_truncated = 0;  // of those
  std::uint64_t votes_refused = 0;
  std::uint64_t faults = 0;  // that took effect
  std::uint64_t resets = 0;  // of consumer positions
  std::int64_t bytes_lost = 0;
  void describe(StateVisitor& v) const;
};

class ClusterState {
 public:
  // What a note belongs to.
  using At = EventAt;

  void add_node(NodeIndex node, NodeId id, world::NodeKind kind);
  // Such a note is not to be folded.
  [[nodiscard]] bool outdated(const At& at, const Note& note) const {
    return controllers_.outdated(at.node.value(), note);
  }
  // Folds one note. Checkers see it after this.
  void apply(const At& at, const Note& note);
  void set_promise(Uuid topic, const TopicPromise& promise);
  void set_rot(NodeIndex node, const std::vector<world::Disk::Rot>& rot) {
    nodes_[node.value()].rot = rot;
  }
  void set_elr(bool enabled) { has_elr_ = enabled; }
  void add_fuzzer() { has_fuzzers_ = true; }
  // A failure of every replica on the broker, whose name replaces "{}" in the text.
  void loss_on(const At& at, NodeId broker, LossEvent::Kind kind, std::string_view text);
  void member_stopped(NodeIndex node) { groups_.process_ended(node); }
  void ask_unclean(std::size_t partition) { partitions_.at(partition).unclean_asked = true; }

  [[nodiscard]] const std::vector<PartitionState>& partitions() const { return partitions_; }
  // Null when no note named it yet.
  [[nodiscard]] const PartitionState* find(PartitionRef ref) const {
    return last_ref_ == ref ? partitions_.data() + last_partition_ : search(ref);
  }
  [[nodiscard]] const std::vector<NodeState>& nodes() const { return nodes_; }
  [[nodiscard]] const NodeState& node(NodeIndex index) const { return nodes_[index.value()]; }
  // The server process of this id; null for an unknown id.
  [[nodiscard]] const NodeState* server(NodeId id) const;
  [[nodiscard]] std::optional<NodeIndex> server_index(NodeId id) const;
  [[nodiscard]] bool has_zookeeper() const { return has_zookeeper_; }
  [[nodiscard]] bool has_elr() const { return has_elr_ && !has_zookeeper_; }
  [[nodiscard]] bool has_fuzzers() const { return has_fuzzers_; }
  // Whether it belongs to the run's fuzzers. Reports and most counts leave that out.
  [[nodiscard]] bool is_fuzzed(std::string_view topic) const;
  [[nodiscard]] bool is_fuzzed(GroupRef group) const;
  // The ISR has one member, which without an ELR stays in it whatever it loses.
  [[nodiscard]] bool last_standing(const PartitionState& partition) const;
  [[nodiscard]] const cluster::Controllers& controllers() const { return controllers_; }
  [[nodiscard]] const Counts& counts() const { return counts_; }
  [[nodiscard]] const Sends& sends() const { return sends_; }
  [[nodiscard]] const GroupStates& groups() const { return groups_; }
  [[nodiscard]] const TransactionLedger& transactions() const { return transactions_; }
  // After apply(), with the same note.
  void follow_transactions(const world::World& world, const At& at, const Note& note) {
    transactions_.hear(*this, world, at, note);
    if (transactions_.active()) follow_markers(at, note);
  }
  [[nodiscard]] const ProducerExpiry& producer_expiry() const { return producer_expiry_; }
  // After apply(), with the same note.
  void follow_producers(const world::World& world, const At& at, const Note& note) {
    producer_expiry_.hear(*this, sends_, world, at, note);
  }
  // After apply(), with the same note.
  void follow_compaction(const world::World& world, const At& at, const note::SegmentCompacted& n) {
    partition(n.partition)
        .compacted.add(n.base, n.next, left_by_cleaner(world, at.node, n), at.time);
  }
  [[nodiscard]] const RemovedState& removed() const { return removed_; }
  [[nodiscard]] RemovedState& removed() { return removed_; }
  // After apply(). A commit is lost if it did not reach the replica that leads now.
  void follow_load(const world::World& world, NodeIndex node, PartitionRef home);
  void mention_group(const std::string& id) { groups_.mention(id); }
  void introduce_member(NodeIndex node, const std::string& group, const std::string& instance,
                        bool newer) {
    groups_.introduce(node, group, instance, newer);
  }
  // The metadata log, as a partition of its own; null before its first note.
  [[nodiscard]] const PartitionState* metadata_log() const { return find(kMetadataPartition); }
  void describe(StateVisitor& v) const;

 private:
  struct Folder;
  friend struct Folder;
  [[nodiscard]] const PartitionState* search(PartitionRef ref) const;
  PartitionState& partition(PartitionRef ref);
  ReplicaState& replica(const At& at, PartitionRef ref) { return replica(at, partition(ref)); }
  ReplicaState& replica(const At& at, PartitionState& partition);
  void commit(PartitionState& partition, const ReplicaState& leader, Offset high_watermark);
  void follow_markers(const At& at, const Note& note);
  void share_chunk(PartitionState& partition) const;
  void take_office(const At& at, PartitionState& partition, const ReplicaState& leader);
  void cut_ghost(const At& at, PartitionState& partition, const ReplicaState& leader);

  FlatMap<PartitionRef, std::size_t> index_;
  std::vector<PartitionState> partitions_;
  std::vector<NodeState> nodes_;
  std::map<NodeId, NodeIndex> servers_;
  cluster::Controllers controllers_;
  bool has_elr_ = true;  // as the cluster is configured, even if the rule is off
  bool has_zookeeper_ = false;
  bool has_fuzzers_ = false;
  Counts counts_;
  Sends sends_;
  GroupStates groups_;
  TransactionLedger transactions_;
  ProducerExpiry producer_expiry_;
  RemovedState removed_;
  // The partition that a note was about last, for which all checkers ask, and its place.
  std::optional<PartitionRef> last_ref_;
  std::size_t last_partition_ = 0;
};

}  // namespace logarium::checkers
